//! Every `WK-…` code with its help page, in both languages: `p(…)` holds the English texts, `.zh(…)` behind it
//! the Chinese ones. A code that is used anywhere in the sources and has no page here fails a test, and so
//! does a page without its Chinese half.
//!
//! Ranges: 1xxx what is declared, 2xxx the API, 3xxx the cluster, 4xxx components,
//! 5xxx alerts.

mod alerts;
mod cluster;
mod declared;
mod refused;
mod request;
mod sign_in;

use watchkeep_model::language::Language;

/// One help page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page {
    /// `WK-1234`
    pub code: &'static str,
    en: Words,
    zh: Words,
}

/// What a page says in one language.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Words {
    /// One line.
    pub title: &'static str,
    /// What it means.
    pub meaning: &'static str,
    /// What to do about it.
    pub advice: &'static str,
}

impl Page {
    /// In one language.
    #[must_use]
    pub const fn of(&self, language: Language) -> &Words {
        match language {
            Language::En => &self.en,
            Language::Zh => &self.zh,
        }
    }

    const fn zh(
        mut self,
        title: &'static str,
        meaning: &'static str,
        advice: &'static str,
    ) -> Self {
        self.zh = Words { title, meaning, advice };
        self
    }
}

/// All pages, sorted by code.
pub fn pages() -> impl Iterator<Item = &'static Page> {
    [declared::PAGES, request::PAGES, sign_in::PAGES, refused::PAGES, cluster::PAGES, alerts::PAGES]
        .into_iter()
        .flatten()
}

/// The page of a code.
#[must_use]
pub fn page(code: &str) -> Option<&'static Page> {
    pages().find(|page| page.code == code)
}

const fn p(
    code: &'static str,
    title: &'static str,
    meaning: &'static str,
    advice: &'static str,
) -> Page {
    let none = Words { title: "", meaning: "", advice: "" };
    Page { code, en: Words { title, meaning, advice }, zh: none }
}
