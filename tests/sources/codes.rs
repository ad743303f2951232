//! Every error code in the sources has a help page, in both languages.

use std::{collections::BTreeSet, path::Path};
use watchkeep_model::language::Language;
use watchkeep_text::codes::{PageText, pages};

pub(super) fn read(dir: &Path, into: &mut String) {
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            read(&path, into);
        } else if path.extension().is_some_and(|e| e == "rs") {
            into.push_str(&std::fs::read_to_string(&path).unwrap());
        }
    }
}

fn used() -> BTreeSet<String> {
    let mut text = String::new();
    read(&watchkeep_base::testing::repository_path("src"), &mut text);
    let pattern = regex::Regex::new(r"WK-[0-9]{4}").unwrap();
    let examples = ["WK-1234"];
    let found = pattern.find_iter(&text).map(|found| found.as_str().to_owned());
    found.filter(|code| !examples.contains(&code.as_str())).collect()
}

#[test]
fn every_code_in_the_sources_has_a_help_page() {
    let pages: BTreeSet<String> = pages().map(|page| page.code.to_owned()).collect();
    let missing: Vec<String> = used().difference(&pages).cloned().collect();
    assert!(missing.is_empty(), "codes without a page in assets/texts/codes.toml: {missing:?}");
}

#[test]
fn pages_are_sorted_and_unique() {
    assert!(pages().is_sorted_by(|a, b| a.code < b.code));
}

/// The commands and field names of a page: the texts between backticks.
fn code_spans(page_text: &PageText) -> BTreeSet<&'static str> {
    let texts = [page_text.title, page_text.meaning, page_text.advice];
    texts.into_iter().flat_map(|text| text.split('`').skip(1).step_by(2)).collect()
}

#[test]
fn every_page_says_the_same_in_both_languages() {
    let is_chinese = |text: &str| text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
    for page in pages() {
        let en = page.of(Language::En);
        let zh = page.of(Language::Zh);
        for text in [en.title, en.meaning, en.advice] {
            assert!(!text.is_empty() && !is_chinese(text), "{}: not English: {text:?}", page.code);
        }
        for text in [zh.title, zh.meaning, zh.advice] {
            assert!(is_chinese(text), "{}: no Chinese: {text:?}", page.code);
        }
        assert_eq!(code_spans(en), code_spans(zh), "{}: commands and fields differ", page.code);
    }
}
