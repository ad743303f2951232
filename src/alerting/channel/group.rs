//! Groups the alerts of a message by rule and state, and finds what they share and what distinguishes each. Pure.

use crate::{
    headline::{host, place, summary},
    message::{AlertView, Notification},
    order::sorted,
    text_format::shorten,
};
use std::{cmp::Reverse, collections::BTreeSet};
use watchkeep_model::{dependency::PARENT_LABEL, label::DIMENSIONS, monitor::IDENTITY};

/// Longest value of a label, in characters. Most names in DNS and Kubernetes have this limit.
const MAX_VALUE: usize = 63;
/// The most differences that are shown for one alert.
const MAX_COLUMNS: usize = 8;
/// The most labels that are compared: alerts are untrusted input.
const MAX_LABELS: usize = 100;
/// Labels that are shown in another way, or follow from the project.
const IMPLIED: [&str; 5] = ["alertname", "severity", "department", "owner", PARENT_LABEL];
/// Labels for which the place stands.
const OF_PLACE: [&str; 2] = ["instance", "host"];

/// Alerts with the same name and state; at least one. A pushed message is a group of its own.
pub(super) struct Group<'a> {
    pub(super) members: Vec<Member<'a>>,
}

pub(super) struct Member<'a> {
    pub(super) alert: &'a AlertView,
    /// Its place and labels, as far as they differ within the group: `db-1:9100`, `mountpoint=/data`.
    pub(super) differences: Vec<String>,
    /// How many of the first `differences` distinguish it from all others.
    pub(super) n_essential: usize,
    /// Only the values of those: `db-1 /data`.
    pub(super) short_name: String,
}

/// The place or a label, with its value in each alert of a group.
struct Column<'a> {
    label: Option<&'a str>,
    values: Vec<&'a str>,
}

/// `alerts` must be [`sorted`].
pub(super) fn groups<'a>(alerts: &[&'a AlertView]) -> Vec<Group<'a>> {
    let is_alike = |a: &&AlertView, b: &&AlertView| {
        !(a.extras.is_message || b.extras.is_message)
            && (a.status, a.extras.end_reason) == (b.status, b.extras.end_reason)
            && ["alertname", "severity"].iter().all(|it| a.labels.get(*it) == b.labels.get(*it))
    };
    alerts.chunk_by(is_alike).map(Group::of).collect()
}

/// Where the worst alert is, for messages that name only that one.
pub(super) fn place_of_worst(data: &Notification) -> Option<String> {
    let worst = groups(&sorted(&data.alerts)).into_iter().next()?.members.into_iter().next()?;
    let host = host(worst.alert).map(str::to_owned);
    Some(worst.short_name).filter(|it| !it.is_empty()).or(host)
}

impl<'a> Group<'a> {
    fn of(alerts: &[&'a AlertView]) -> Self {
        let columns = differing_columns(alerts);
        let n_rows = |n_columns: usize| {
            let row =
                |at: usize| columns[..n_columns].iter().map(|it| it.values[at]).collect::<Vec<_>>();
            n_distinct((0..alerts.len()).map(row))
        };
        let n_different = n_rows(columns.len());
        let n_essential =
            (0..columns.len()).find(|n| n_rows(*n) == n_different).unwrap_or(columns.len());
        let needs_port = n_distinct(alerts.iter().map(|it| host(it)))
            < n_distinct(alerts.iter().map(|it| place(it)));
        let member = |(at, alert): (usize, &'a AlertView)| {
            let values = columns[..n_essential].iter().map(|column| match column.label {
                None if !needs_port => host(alert).unwrap_or_default(),
                _ => column.values[at],
            });
            let short_name = shorten(&values.collect::<Vec<_>>().join(" "), 2 * MAX_VALUE);
            let differences = columns.iter().map(|column| column.text(at)).collect();
            Member { alert, differences, n_essential, short_name }
        };
        Self { members: alerts.iter().copied().enumerate().map(member).collect() }
    }

    pub(super) fn first(&self) -> &'a AlertView {
        self.members[0].alert
    }

    /// The value that `of` has for all its alerts, if it is the same.
    pub(super) fn shared<T: PartialEq>(
        &self,
        of: impl Fn(&'a AlertView) -> Option<T>,
    ) -> Option<T> {
        let value = of(self.first())?;
        self.members.iter().all(|it| of(it.alert).as_ref() == Some(&value)).then_some(value)
    }

    /// The labels that all its alerts have, and that say more than their place and summary: `namespace=shop`.
    pub(super) fn shared_labels(&self) -> Vec<String> {
        let first = self.first();
        if first.extras.is_message || first.extras.has_stock_summary {
            return Vec::new();
        }
        let common = [&IMPLIED[..], &OF_PLACE[..], &IDENTITY[..], &DIMENSIONS[..]].concat();
        let text = self.shared(summary).unwrap_or_default();
        first
            .labels
            .iter()
            .filter(|(name, value)| {
                !common.contains(&name.as_str()) && value.chars().count() <= MAX_VALUE
            })
            .filter(|(_, value)| !text.split_whitespace().any(|word| word == value.as_str()))
            .filter(|(name, _)| self.shared(|it| it.labels.get(*name)).is_some())
            .map(|(name, value)| format!("{name}={value}"))
            .collect()
    }
}

impl Column<'_> {
    /// Empty if that alert has no value.
    fn text(&self, at: usize) -> String {
        let value = shorten(self.values[at], 2 * MAX_VALUE);
        match self.label {
            Some(name) if !value.is_empty() => format!("{name}={value}"),
            _ => value,
        }
    }
}

/// The place first, then the labels with the most different values. Among those, a short name precedes a long ID.
fn differing_columns<'a>(alerts: &[&'a AlertView]) -> Vec<Column<'a>> {
    let column = |label: Option<&'a str>| {
        let value = |alert: &'a AlertView| match label {
            Some(name) => alert.labels.get(name).map_or("", String::as_str),
            None => place(alert).unwrap_or_default(),
        };
        Column { label, values: alerts.iter().copied().map(value).collect() }
    };
    let places = column(None);
    let n_places = n_distinct(&places.values);
    let names: BTreeSet<&str> =
        alerts.iter().flat_map(|it| it.labels.keys()).map(String::as_str).collect();
    let labels = names
        .into_iter()
        .filter(|name| !IMPLIED.contains(name))
        .take(MAX_LABELS)
        .map(|name| column(Some(name)));
    let mut columns: Vec<Column<'a>> = labels.chain([places]).collect();
    columns.retain(|it| {
        let is_of_place = it.label.is_some_and(|name| OF_PLACE.contains(&name));
        n_distinct(&it.values) > if is_of_place { n_places } else { 1 }
    });
    columns.sort_by_cached_key(|it| {
        (it.label.is_some(), Reverse(n_distinct(&it.values)), it.values[0].len())
    });
    columns.truncate(MAX_COLUMNS);
    columns
}

fn n_distinct<T: Ord>(values: impl IntoIterator<Item = T>) -> usize {
    values.into_iter().collect::<BTreeSet<_>>().len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::alert;

    fn short_names(rows: &[[&str; 3]]) -> Vec<String> {
        let labelled = |values: &[&str; 3]| {
            let mut alert = alert("Broken", "critical");
            let names = ["instance", "id", "pod"].map(str::to_owned);
            alert.labels.extend(names.into_iter().zip(values.map(str::to_owned)));
            alert
        };
        let alerts: Vec<AlertView> = rows.iter().map(labelled).collect();
        let group = groups(&sorted(&alerts)).remove(0);
        group.members.into_iter().map(|it| it.short_name).collect()
    }

    #[test]
    fn a_short_name_has_just_enough_to_identify_its_alert() {
        assert_eq!(short_names(&[["a:1", "1001", "x"], ["a:1", "1002", "y"]]), ["x", "y"]);
        assert_eq!(short_names(&[["a:1", "", "x"], ["b:1", "", "y"]]), ["a", "b"]);
        assert_eq!(short_names(&[["a:1", "", "x"], ["a:2", "", "x"]]), ["a:1", "a:2"]);
        assert_eq!(
            short_names(&[["a:1", "", "x"], ["a:1", "", "y"], ["b:1", "", "x"]]),
            ["a x", "a y", "b x"]
        );
    }
}
