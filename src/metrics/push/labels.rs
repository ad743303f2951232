//! Confines one series to its sender's project. Pure.

use crate::sender;
use std::borrow::Cow;
use watchkeep_model::label::{DIMENSIONS, Labels};

pub(crate) const NAME: &str = "__name__";
pub(crate) const MAX_LABELS: usize = 128;
const MAX_BYTES: usize = 16 << 10;
/// Prefixes of metrics that the cluster's own rules and pages trust.
const RESERVED_NAMES: [&str; 4] = ["ALERTS", "watchkeep_", "watchkeep:", "region:"];

pub(crate) type Label<'a> = (Cow<'a, str>, &'a str);

/// Leaves `labels` sorted, with `own` among them.
///
/// # Errors
/// Why the series is refused.
pub(crate) fn confine<'a>(
    labels: &mut Vec<Label<'a>>,
    own: &'a Labels,
) -> Result<(), &'static str> {
    labels.retain(|(_, value)| !value.is_empty());
    check(labels)?;
    labels.retain(|(name, value)| own.get(&**name).is_none_or(|own| own != value));
    for at in 0..labels.len() {
        if is_reserved(&labels[at].0) {
            let mut name = format!("exported_{}", labels[at].0);
            while labels.iter().any(|(taken, _)| *taken == name) {
                name.insert_str(0, "exported_");
            }
            labels[at].0 = name.into();
        }
    }
    labels.extend(own.iter().map(|(name, value)| (name.into(), value.as_str())));
    labels.sort_unstable();
    Ok(())
}

fn is_reserved(name: &str) -> bool {
    DIMENSIONS.contains(&name) || name == sender::LABEL || name.starts_with("watchkeep_")
}

fn check(labels: &mut [Label<'_>]) -> Result<(), &'static str> {
    let bytes: usize = labels.iter().map(|(name, value)| name.len() + value.len()).sum();
    if labels.len() > MAX_LABELS || bytes > MAX_BYTES {
        return Err("it has more than 128 labels, or more than 16 KiB of them");
    }
    labels.sort_unstable();
    if labels.windows(2).any(|pair| pair[0].0 == pair[1].0) {
        return Err("it has a label twice");
    }
    if labels.iter().any(|(name, _)| name.is_empty() || name.starts_with("__") && name != NAME) {
        return Err("the name of a label is empty, or begins with __");
    }
    let name = value(labels, NAME).ok_or("it has no name")?;
    if RESERVED_NAMES.iter().any(|prefix| name.starts_with(prefix)) {
        return Err("its name is reserved for the cluster's own series");
    }
    match value(labels, "job") {
        Some(job) if job == "watchkeep" || job.starts_with("watchkeep:") => {
            Err("its job is reserved for the cluster's own series")
        }
        _ => Ok(()),
    }
}

pub(crate) fn value<'a>(labels: &[Label<'a>], name: &str) -> Option<&'a str> {
    labels.iter().find(|(known, _)| known == name).map(|(_, value)| *value)
}

/// Shortens a name and removes control characters, for an error message.
pub(crate) fn shown(name: &str) -> String {
    name.chars().filter(|c| !c.is_control()).take(100).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection, prelude::*, sample::select, test_runner::RngSeed};

    fn own() -> Labels {
        [("project", "shop"), ("owner", "ann"), ("sender", "k8s")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into()
    }

    fn confined(series: &str) -> Result<String, &'static str> {
        let pairs = series.split(' ').map(|label| label.split_once('=').unwrap());
        let mut labels = pairs.map(|(name, value)| (name.into(), value)).collect();
        let own = own();
        confine(&mut labels, &own)?;
        Ok(labels
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect::<Vec<_>>()
            .join(" "))
    }

    #[test]
    fn conflicting_dimensions_are_renamed_and_matching_ones_are_not() {
        assert_eq!(
            confined("project=bank owner=ann exported_project=x department=it module= __name__=up")
                .unwrap(),
            "__name__=up exported_department=it exported_exported_project=bank exported_project=x \
             owner=ann project=shop sender=k8s"
        );
    }

    #[test]
    fn reserved_names_and_invalid_labels_are_refused() {
        for (series, reason) in [
            ("__name__=ALERTS", "name is reserved"),
            ("__name__=watchkeep_job_late", "name is reserved"),
            ("__name__=up job=watchkeep", "job is reserved"),
            ("__name__=up job=watchkeep:jobs", "job is reserved"),
            ("__name__=up project=shop project=bank", "twice"),
            ("__name__=up __replica__=a", "begins with __"),
            ("job=x", "no name"),
        ] {
            assert!(confined(series).unwrap_err().contains(reason), "{series}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_series_has_the_dimensions_of_its_project_and_no_others(
            sent in collection::btree_map(
                select(&["project", "exported_project", "owner", "module", "sender", "watchkeep_replica", "a"][..]),
                select(&["shop", "bank", "ann", ""][..]),
                0..7,
            )
        ) {
            let own = own();
            let mut labels: Vec<Label<'_>> = sent.into_iter().chain([(NAME, "up")]).map(|(name, value)| (name.into(), value)).collect();
            confine(&mut labels, &own).unwrap();
            prop_assert!(labels.windows(2).all(|pair| pair[0].0 < pair[1].0));
            let reserved = labels.iter().filter(|(name, _)| is_reserved(name));
            let reserved: Labels = reserved.map(|(name, value)| (name.to_string(), (*value).to_owned())).collect();
            prop_assert_eq!(reserved, own.clone());
        }
    }
}
