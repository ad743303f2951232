//! Names of objects from texts that may be anything.

use std::collections::HashMap;
use watchkeep_model::Name;

/// The letters that a name may have; the rest becomes single hyphens. Empty where nothing stays.
pub(super) fn slug(text: &str) -> String {
    let mut slug = String::new();
    for c in text.to_lowercase().chars().take(200) {
        if c.is_ascii_alphanumeric() || (c == '.' && !slug.is_empty()) {
            slug.push(c);
        } else if !slug.is_empty() && !slug.ends_with('-') {
            slug.push('-');
        }
    }
    slug.trim_end_matches(['.', '-']).to_owned()
}

/// Longest beginning of a name with a number behind.
const STEM_MAX: usize = 230;

/// The first of these texts, and then of the last one with a number behind, that is a name and free.
pub(super) fn free(candidates: &[String], is_free: impl Fn(&str) -> bool) -> Name {
    Numbers::default().free(candidates, is_free)
}

/// Numbers that were given behind names: in a list where all hosts are called alike, each one goes on from the
/// last.
#[derive(Default)]
pub(super) struct Numbers(HashMap<String, u64>);

impl Numbers {
    /// As [`free`], where what was given once is taken from then on.
    pub(super) fn free(&mut self, candidates: &[String], is_free: impl Fn(&str) -> bool) -> Name {
        let good = |text: &str| text.parse::<Name>().ok().filter(|_| is_free(text));
        if let Some(name) = candidates.iter().find_map(|text| good(text)) {
            return name;
        }
        let last = candidates.last().map_or("object", String::as_str);
        let stem = last.get(..STEM_MAX).unwrap_or(last);
        let next = self.0.entry(stem.to_owned()).or_insert(2);
        loop {
            let name = good(&format!("{stem}-{next}"));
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
    fn hosts_that_are_called_alike_are_numbered_without_counting_anew() {
        let (mut numbers, looked_at) = (Numbers::default(), Cell::new(0));
        let mut taken = BTreeSet::from(["web".to_owned(), "web-3".to_owned()]);
        for _ in 0..1_000 {
            let name = numbers.free(&["web".to_owned()], |text| {
                looked_at.set(looked_at.get() + 1);
                !taken.contains(text)
            });
            assert!(taken.insert(name.to_string()));
        }
        assert!(taken.contains("web-1002") && looked_at.get() < 3_000, "{}", looked_at.get());
        let long = "a".repeat(250);
        assert!(free(std::slice::from_ref(&long), |text| text != long).as_str().ends_with("a-2"));
    }
}
