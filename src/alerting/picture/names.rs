//! Short names that tell series apart.

use std::collections::{BTreeMap, BTreeSet};

/// A name for each label set: the value of one label that is unique to each set, preferably `instance`, or else the
/// values of all labels that differ.
pub(super) fn differing(sets: &[&BTreeMap<String, String>]) -> Vec<String> {
    let value =
        |set: &BTreeMap<String, String>, key: &str| set.get(key).cloned().unwrap_or_default();
    let all: BTreeSet<&String> = sets.iter().flat_map(|set| set.keys()).collect();
    let n_values =
        |key: &str| sets.iter().map(|set| value(set, key)).collect::<BTreeSet<_>>().len();
    let varying: Vec<&str> =
        all.into_iter().map(String::as_str).filter(|key| n_values(key) > 1).collect();
    let instance = varying.iter().find(|key| **key == "instance");
    let one = instance.into_iter().chain(&varying).find(|key| n_values(key) == sets.len());
    let keys = one.map_or(varying.as_slice(), std::slice::from_ref);
    let name = |set: &&BTreeMap<String, String>| {
        let values = keys.iter().map(|key| value(set, key)).filter(|value| !value.is_empty());
        values.collect::<Vec<_>>().join(" ")
    };
    sets.iter().map(name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(sets: &[&[(&str, &str)]]) -> Vec<String> {
        let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        let sets: Vec<BTreeMap<String, String>> =
            sets.iter().map(|set| set.iter().map(own).collect()).collect();
        differing(&sets.iter().collect::<Vec<_>>())
    }

    #[test]
    fn names_use_the_fewest_labels_that_differ() {
        let a = ("instance", "db-1");
        let b = ("instance", "db-2");
        let root = ("device", "sda");
        let data = ("device", "sdb");
        assert_eq!(named(&[&[a, root], &[b, data]]), ["db-1", "db-2"]);
        assert_eq!(named(&[&[a, root], &[a, data]]), ["sda", "sdb"]);
        assert_eq!(
            named(&[&[a, root], &[a, data], &[b, root]]),
            ["sda db-1", "sdb db-1", "sda db-2"]
        );
        assert_eq!(named(&[&[a], &[]]), ["db-1", ""]);
        assert_eq!(named(&[&[a]]), [""]);
        assert_eq!(named(&[]), Vec::<String>::new());
    }
}
