//! The help page of every `WK-…` code: `p(…)` holds the English text and `.zh(…)` the Chinese one. A test fails if the
//! sources use a code that has no page, or if a page has no Chinese text.
//!
//! Ranges: 1xxx declared objects, 2xxx the API, 3xxx the cluster, 4xxx components, 5xxx alerts.

mod alerts;
mod cluster;
mod damage;
mod declared;
mod grafana;
mod limits;
mod refused;
mod request;
mod sign_in;
mod time;

use watchkeep_model::language::Language;

/// One help page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page {
    /// `WK-1234`
    pub code: &'static str,
    en: PageText,
    zh: PageText,
}

/// A page in one language.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PageText {
    /// One line.
    pub title: &'static str,
    pub meaning: &'static str,
    pub advice: &'static str,
}

impl Page {
    /// In one language.
    #[must_use]
    pub const fn of(&self, language: Language) -> &PageText {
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
        self.zh = PageText { title, meaning, advice };
        self
    }
}

/// All pages, sorted by code.
pub fn pages() -> impl Iterator<Item = &'static Page> {
    [
        declared::PAGES,
        limits::PAGES,
        request::PAGES,
        sign_in::PAGES,
        refused::PAGES,
        cluster::PAGES,
        damage::PAGES,
        time::PAGES,
        grafana::PAGES,
        alerts::PAGES,
    ]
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
    let none = PageText { title: "", meaning: "", advice: "" };
    Page { code, en: PageText { title, meaning, advice }, zh: none }
}
