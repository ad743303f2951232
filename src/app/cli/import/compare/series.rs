//! Pairs the series of the old server with those of the cluster. Pure.
//!
//! A series is the same if it has all the old one's labels, so whatever Watchkeep adds is set aside. So are
//! the spelling of `le` and `quantile`, and `exported_` or `target_` before a label that Watchkeep sets.

use std::{
    borrow::Cow,
    collections::{BTreeMap, HashMap},
};
use watchkeep_model::label::{DIMENSIONS, Labels, exported, normalised_bound, of_target};

/// How many series a message names.
const MAX_EXAMPLES: usize = 2;

/// For each old series, the position of its counterpart. No new series is used twice.
pub(super) fn pair(old: &[&Labels], new: &[&Labels]) -> Vec<Option<usize>> {
    let mut by_names: BTreeMap<Vec<&String>, Vec<usize>> = BTreeMap::new();
    for (position, labels) in old.iter().enumerate() {
        by_names.entry(labels.keys().collect()).or_default().push(position);
    }
    // Those with more labels go first, since their counterparts would also fit those with fewer.
    let mut groups: Vec<_> = by_names.into_iter().collect();
    groups.sort_by_key(|(names, _)| std::cmp::Reverse(names.len()));
    let mut pairs = vec![None; old.len()];
    let mut is_used = vec![false; new.len()];
    for (names, positions) in groups {
        let mut candidates: HashMap<Vec<Cow<'_, str>>, Vec<usize>> = HashMap::new();
        for (position, labels) in new.iter().enumerate().rev().filter(|(it, _)| !is_used[*it]) {
            if let Some(values) = values(&names, labels) {
                candidates.entry(values).or_default().push(position);
            }
        }
        for position in positions {
            let values = values(&names, old[position]).unwrap_or_default();
            pairs[position] = candidates.get_mut(&values).and_then(Vec::pop);
            pairs[position].into_iter().for_each(|it| is_used[it] = true);
        }
    }
    pairs
}

/// The values of these labels of an old series; `None` if one is missing.
fn values<'l>(names: &[&String], labels: &'l Labels) -> Option<Vec<Cow<'l, str>>> {
    let value = |name: &&String| {
        let moved = DIMENSIONS.contains(&name.as_str()).then(|| [of_target(name), exported(name)]);
        let moved = moved
            .into_iter()
            .flatten()
            .filter(|it| !names.contains(&it))
            .find_map(|it| labels.get(&it));
        let value = moved.or_else(|| labels.get(*name))?;
        Some(normalised_bound(name, value).map_or(Cow::from(value), Cow::from))
    };
    names.iter().map(value).collect()
}

/// The old series without a counterpart, and the new ones.
pub(super) fn unpaired<'a>(
    old: &[&'a Labels],
    new: &[&'a Labels],
) -> (Vec<&'a Labels>, Vec<&'a Labels>) {
    let pairs = pair(old, new);
    let mut extra: Vec<Option<&Labels>> = new.iter().copied().map(Some).collect();
    pairs.iter().flatten().for_each(|position| extra[*position] = None);
    let missing = old.iter().zip(pairs).filter(|(_, it)| it.is_none()).map(|(labels, _)| *labels);
    (missing.collect(), extra.into_iter().flatten().collect())
}

/// `{job="a"}, {job="b"} and 7 more`
pub(super) fn examples(series: &[&Labels]) -> String {
    let text = |labels: &&Labels| {
        let shown = labels.iter().filter(|(name, _)| *name != "__name__");
        format!(
            "{{{}}}",
            shown.map(|(name, value)| format!("{name}={value:?}")).collect::<Vec<_>>().join(", ")
        )
    };
    let named = series.iter().take(MAX_EXAMPLES).map(text).collect::<Vec<_>>().join(", ");
    match series.len().saturating_sub(MAX_EXAMPLES) {
        0 => named,
        more => format!("{named} and {more} more"),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// From `a=1 b=2`.
    pub(in super::super) fn labels(text: &str) -> Labels {
        text.split_whitespace()
            .filter_map(|it| it.split_once('='))
            .map(|(a, b)| (a.into(), b.into()))
            .collect()
    }

    #[test]
    fn added_labels_are_set_aside_and_no_series_stands_for_two() {
        let old = ["job=a", "job=a rack=1", "job=b", "job=c project=own"].map(labels);
        let new =
            ["job=a rack=1 project=x", "job=a project=x", "job=c project=x", "job=d"].map(labels);
        let old = old.each_ref();
        let new = new.each_ref();
        assert_eq!(pair(&old, &new), [Some(1), Some(0), None, None]);
        assert_eq!(unpaired(&old, &new), (old[2..].to_vec(), new[2..].to_vec()));
        let (own, moved) =
            (labels("project=own le=1"), labels("project=x exported_project=own le=1.0"));
        assert_eq!(pair(&[&own], &[&moved]), [Some(0)]);
        // An aggregate that the label `project` has split.
        let sum = labels("");
        let parts = ["project=x", "project=y"].map(labels);
        assert_eq!(unpaired(&[&sum], &parts.each_ref()), (vec![], vec![&parts[1]]));
        assert_eq!(examples(&old), r#"{job="a"}, {job="a", rack="1"} and 2 more"#);
    }
}
