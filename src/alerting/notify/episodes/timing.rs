//! When alerts are repeated, by the declared routes. Pure.

use super::external::Limits;
use watchkeep_model::{
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    spec::{Policy, Route},
};
use watchkeep_render::routing::{self, Matching, Timing};

/// Alertmanager tries one notification until `group_interval` and its peers' turns are over.
const TRY_MARGIN_MS: u64 = 30_000;
/// Used where a declared duration cannot be read; admission refuses those.
const DEFAULT_GROUP_INTERVAL_MS: u64 = 60_000;
const DEFAULT_REPEAT_INTERVAL_MS: u64 = 4 * 3_600_000;
/// A repeat may come this much early.
const EARLY_MS: u64 = 30_000;

/// How late a webhook may be, and after which silence an episode is over.
pub(crate) fn limits(state: &DeclaredState) -> Limits {
    let settings = &state.settings().alertmanager;
    let routes = branches(state);
    let longest = |root: &str, of: fn(&Branch) -> Option<u64>, default| {
        let declared = routes.iter().filter_map(of).chain(duration_ms(root));
        declared.max().unwrap_or(default)
    };
    let group =
        longest(&settings.group_interval, |branch| branch.group_ms, DEFAULT_GROUP_INTERVAL_MS);
    let repeat =
        longest(&settings.repeat_interval, |branch| branch.repeat_ms, DEFAULT_REPEAT_INTERVAL_MS);
    Limits { late_ms: group + TRY_MARGIN_MS, idle_ms: 2 * (repeat + group) + TRY_MARGIN_MS }
}

/// The routes by which an alert reaches `receiver`, each with the timing that it inherits.
pub(super) fn routes_to<'a>(
    matching: Option<&Matching<'a>>,
    receiver: &str,
    labels: &Labels,
) -> Vec<(&'a routing::Branch, Timing)> {
    let route = |path: Vec<&'a routing::Branch>| {
        let last = *path.last().filter(|it| it.receiver.as_deref() == Some(receiver))?;
        Some((last, path.iter().fold(Timing::default(), |above, it| it.timing.or(&above))))
    };
    matching.map(|it| it.paths(labels)).unwrap_or_default().into_iter().filter_map(route).collect()
}

/// Whether an alert is repeated to `receiver`, `since_ms` after its last notification. The shortest interval of the
/// routes to that receiver counts, or that of the root if none leads there any more.
#[must_use]
pub fn is_repeat_due(
    state: &DeclaredState,
    matching: Option<&Matching<'_>>,
    receiver: &str,
    labels: &Labels,
    since_ms: u64,
) -> bool {
    let routes = routes_to(matching, receiver, labels);
    let shortest =
        routes.iter().filter_map(|(_, it)| duration_ms(it.repeat_interval.as_ref()?)).min();
    let root = || duration_ms(&state.settings().alertmanager.repeat_interval);
    since_ms >= almost(shortest.or_else(root).unwrap_or(DEFAULT_REPEAT_INTERVAL_MS))
}

/// The shortest repeat interval of all routes.
#[must_use]
pub fn earliest_repeat_ms(state: &DeclaredState) -> u64 {
    let root = duration_ms(&state.settings().alertmanager.repeat_interval);
    let all = branches(state).into_iter().filter_map(|branch| branch.repeat_ms).chain(root);
    almost(all.min().unwrap_or(DEFAULT_REPEAT_INTERVAL_MS))
}

/// Alertmanager's clock ticks in group intervals: a moment early is better than a tick late.
fn almost(repeat_ms: u64) -> u64 {
    repeat_ms - (repeat_ms / 10).min(EARLY_MS)
}

/// The timing settings of a route, a policy or a policy's line, in milliseconds.
struct Branch {
    group_ms: Option<u64>,
    repeat_ms: Option<u64>,
}

impl Branch {
    fn new(group: Option<&String>, repeat: Option<&String>) -> Self {
        let ms = |text: Option<&String>| text.and_then(|text| duration_ms(text));
        Self { group_ms: ms(group), repeat_ms: ms(repeat) }
    }
}

/// A line inherits the settings that it lacks from its policy.
fn branches(state: &DeclaredState) -> Vec<Branch> {
    let mut branches = Vec::new();
    for route in state.specs::<Route>() {
        let group = route.group_interval.as_ref();
        let repeat = route.repeat_interval.as_ref();
        branches.push(Branch::new(group, repeat));
    }
    for policy in state.specs::<Policy>() {
        let group = policy.group_interval.as_ref();
        let repeat = policy.repeat_interval.as_ref();
        for line in &policy.lines {
            let group = line.group_interval.as_ref().or(group);
            let repeat = line.repeat_interval.as_ref().or(repeat);
            branches.push(Branch::new(group, repeat));
        }
        branches.push(Branch::new(group, repeat));
    }
    branches
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::Kind;
    use watchkeep_model::fixture::Declared;

    fn due_after(declared: &Declared, receiver: &str, severity: &str) -> u64 {
        let state = declared.state();
        let tree = routing::tree(&state).unwrap();
        let matching = Matching::of(&tree).unwrap();
        let labels = Labels::from([("severity".to_owned(), severity.to_owned())]);
        let due = |ms: &u64| is_repeat_due(&state, Some(&matching), receiver, &labels, *ms);
        let after = (0..=1_440).map(|minutes| minutes * 60_000).find(due).unwrap();
        assert!(earliest_repeat_ms(&state) <= after);
        after / 60_000
    }

    #[test]
    fn limits_follow_the_longest_intervals() {
        let mut declared = Declared::new();
        assert_eq!(limits(&declared.state()).late_ms, 90_000);
        declared.put(
            Kind::Route,
            "r",
            json!({"receiver": "ops", "group_interval": "10m", "repeat_interval": "2m"}),
        );
        let state = declared.state();
        assert_eq!(limits(&state).late_ms, 630_000);
        assert_eq!(limits(&state).idle_ms, 2 * (4 * 3_600_000 + 600_000) + 30_000);
    }

    #[test]
    fn repeats_follow_the_route_that_leads_to_the_receiver() {
        let mut declared = Declared::new();
        for receiver in ["ops", "night", "day"] {
            declared.put(Kind::Receiver, receiver, json!({"channels": []}));
        }
        assert_eq!(due_after(&declared, "ops", "critical"), 240);
        let matchers = |severity: &str| json!([format!("severity=\"{severity}\"")]);
        declared.put(
            Kind::Policy,
            "p",
            json!({
                "receiver": "ops", "repeat_interval": "6h", "group_interval": "2m",
                "lines": [
                    {"receiver": "night", "matchers": matchers("info")},
                    {"receiver": "day", "matchers": matchers("critical"), "repeat_interval": "30m",
                     "group_interval": "20m"},
                ],
            }),
        );
        assert_eq!(limits(&declared.state()).late_ms, 20 * 60_000 + 30_000);
        assert_eq!(due_after(&declared, "day", "critical"), 30);
        assert_eq!(due_after(&declared, "night", "info"), 360);
        assert_eq!(due_after(&declared, "ops", "warning"), 360);
        // Nothing leads there any more.
        assert_eq!(due_after(&declared, "day", "info"), 240);
    }
}
