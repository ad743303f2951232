//! The help page of every `WK-…` code, from `assets/texts/codes.toml`.

use watchkeep_model::language::Language;

static PAGES: &[Page] = include!(concat!(env!("OUT_DIR"), "/codes.rs"));

/// One help page.
#[derive(Debug)]
pub struct Page {
    /// `WK-1234`
    pub code: &'static str,
    en: PageText,
    zh: PageText,
}

/// A page in one language.
#[derive(Debug)]
pub struct PageText {
    /// One line.
    pub title: &'static str,
    pub meaning: &'static str,
    pub advice: &'static str,
}

impl Page {
    #[must_use]
    pub const fn of(&self, language: Language) -> &PageText {
        match language {
            Language::En => &self.en,
            Language::Zh => &self.zh,
        }
    }
}

/// All pages, sorted by code.
pub fn pages() -> impl Iterator<Item = &'static Page> {
    PAGES.iter()
}

#[must_use]
pub fn page(code: &str) -> Option<&'static Page> {
    pages().find(|page| page.code == code)
}
