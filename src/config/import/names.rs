//! Derives object names from arbitrary text.

use std::collections::HashMap;
use watchkeep_model::Name;

/// Keeps the characters that a name may have, and replaces runs of others with a hyphen. May be empty.
pub fn slug(text: &str) -> String {
    slug_with(text, ".")
}

/// As [`slug`], with the signs that are kept inside it.
pub(super) fn slug_with(text: &str, signs: &str) -> String {
    let mut slug = String::new();
    for c in text.to_lowercase().chars().take(200) {
        if c.is_ascii_alphanumeric() || (signs.contains(c) && !slug.is_empty()) {
            slug.push(c);
        } else if !slug.is_empty() && !slug.ends_with('-') {
            slug.push('-');
        }
    }
    slug.trim_end_matches(['.', '_', '-']).to_owned()
}

/// The name of a file without its folder and endings.
pub(super) fn stem(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default().split('.').next().unwrap_or_default()
}

/// Longest prefix of a name that gets a numeric suffix.
const STEM_MAX: usize = 230;

/// The first candidate that is a valid, free name; else the last one with a numeric suffix.
pub(super) fn free(candidates: &[String], is_free: impl Fn(&str) -> bool) -> Name {
    Numbers::default().free(candidates, is_free)
}

/// The next suffix for each prefix, so that a list of many equal names is numbered in linear time.
#[derive(Default)]
pub(super) struct Numbers(HashMap<String, u64>);

impl Numbers {
    /// Like [`free`], but does not try a suffix twice.
    pub(super) fn free(&mut self, candidates: &[String], is_free: impl Fn(&str) -> bool) -> Name {
        let available = |text: &str| text.parse::<Name>().ok().filter(|_| is_free(text));
        if let Some(name) = candidates.iter().find_map(|text| available(text)) {
            return name;
        }
        let last = candidates.last().map_or("object", String::as_str);
        let stem = last.get(..STEM_MAX).unwrap_or(last);
        let next = self.0.entry(stem.to_owned()).or_insert(2);
        loop {
            let name = available(&format!("{stem}-{next}"));
            *next += 1;
            if let Some(name) = name {
                return name;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{cell::Cell, collections::BTreeSet};

    #[test]
    fn any_text_gives_a_name() {
        for (text, expected) in [
            ("Web-01", "web-01"),
            ("DB_01", "db-01"),
            ("10.0.0.5:9100", "10.0.0.5-9100"),
            ("_x-", "x"),
            ("主机", ""),
        ] {
            assert_eq!(slug(text), expected);
        }
        let taken = ["a", "a-b"];
        let name = free(&["a".into(), String::new(), "a-b".into()], |text| !taken.contains(&text));
        assert_eq!(name.as_str(), "a-b-2");
    }

    #[test]
    fn equal_names_are_numbered_in_linear_time() {
        let mut numbers = Numbers::default();
        let attempts = Cell::new(0);
        let mut taken = BTreeSet::from(["web".to_owned(), "web-3".to_owned()]);
        for _ in 0..1_000 {
            let name = numbers.free(&["web".to_owned()], |text| {
                attempts.set(attempts.get() + 1);
                !taken.contains(text)
            });
            assert!(taken.insert(name.to_string()));
        }
        assert!(taken.contains("web-1002") && attempts.get() < 3_000, "{}", attempts.get());
        let long = "a".repeat(250);
        assert!(free(std::slice::from_ref(&long), |text| text != long).as_str().ends_with("a-2"));
    }
}
