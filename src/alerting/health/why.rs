//! Explains why an alert was or was not notified at some time, stage by stage. Pure.
//!
//! ```text
//! rule ─► fired? ─► silenced? ─► inhibited? ─► routed, and not muted then? ─► delivered?
//! ```
//!
//! Firings and receipts come from the history. Silences and routes are read as they are declared today, and those that
//! were changed since are named.

mod held_back;
mod receipts;
mod step;

pub use step::{Step, Verdict};

use std::collections::HashSet;
use watchkeep_model::{
    Kind, Resource, UnixMs, cluster::DeclaredState, dependency, duration::duration_ms,
    fingerprint::Fingerprint, firing::EndReason, label::Labels, matcher::MatcherError,
    spec::RuleGroup,
};
use watchkeep_notify::{
    receipt::Receipt,
    record::{episode::Episode, handling::ActionRecord, person::is_subscription},
};
use watchkeep_observe::rules::{State, Transition};
use watchkeep_render::{
    routing::{self, MatchedRoute, Timing},
    suppression::Suppression,
};

/// The retention of receipts, and of changes of alert states.
pub const KEPT_MS: u64 = 30 * 86_400_000;
/// The clocks of Prometheus' node and of the leader may differ by this much.
pub const SKEW_MS: u64 = 5_000;
/// For an alert to pass from one program to the next. Prometheus sends it again every minute.
pub(crate) const MARGIN_MS: u64 = 90_000;
/// Receipts this close to the time count for a firing whose start and end are no longer known.
const NEARBY_MS: u64 = 300_000;
/// The most changed objects that are named.
const MAX_NAMED: usize = 5;

/// The alert and the time in question, and the records about them.
pub struct Evidence<'a> {
    /// The alert's labels, including those that its project adds.
    pub labels: &'a Labels,
    /// The time in question.
    pub at: UnixMs,
    pub now: UnixMs,
    /// The whole current state.
    pub state: &'a DeclaredState,
    /// The part of it that the caller may see, and that may therefore be named.
    pub visible: &'a DeclaredState,
    /// The state changes of all projects' alerts until `at`, newest first for each alert.
    pub history: &'a [Transition],
    /// The time from which `history` is complete.
    pub since: UnixMs,
    /// The first end of the alert after `at`.
    pub ended: Option<UnixMs>,
    /// The reason of that end, where it is known.
    pub end_reason: Option<EndReason>,
    /// It fires now, but its source has no data.
    pub no_data: bool,
    /// Prometheus no longer has it, and its end is being confirmed.
    pub is_ending: bool,
    /// False where the site's own Alertmanager gets the alerts.
    pub has_alertmanager: bool,
    /// The notifier's records of the alert's firings.
    pub episodes: &'a [Episode],
    /// The outcomes of its notifications, and of those that they were merged into.
    pub receipts: &'a [Receipt],
    /// Acknowledgements, assignments and comments.
    pub actions: &'a [ActionRecord],
}

impl Evidence<'_> {
    /// Whether the caller may see an alert or monitor with these labels.
    fn shows(&self, labels: &Labels) -> bool {
        match labels.get("project") {
            project if project == self.labels.get("project") => true,
            Some(project) => self.visible.get(Kind::Project, project).is_some(),
            None => std::ptr::eq(self.state, self.visible),
        }
    }
}

/// Why an alert was or was not notified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// In the order in which an alert passes them.
    pub steps: Vec<Step>,
    /// Whether anybody was notified; `None` = not known any more.
    pub notified: Option<bool>,
}

/// The alert that has the `given` labels: one that was firing, or else the one that changed last.
pub fn find_alert<'a>(history: &'a [Transition], given: &Labels) -> Option<&'a Transition> {
    let mut found = latest(history).filter(|transition| has_labels(transition, given));
    let first = found.next()?;
    let firing = std::iter::once(first).chain(found).find(|it| it.to == State::Firing);
    Some(firing.unwrap_or(first))
}

/// The end of the last firing with the `given` labels, unless such an alert is firing or pending now. A condition that was
/// true again afterwards, but too briefly to fire, does not hide it.
pub fn last_end<'a>(history: &'a [Transition], given: &Labels) -> Option<&'a Transition> {
    if matches!(find_alert(history, given)?.to, State::Firing | State::Pending) {
        return None;
    }
    history.iter().find(|it| it.to == State::Resolved && has_labels(it, given))
}

fn has_labels(transition: &Transition, given: &Labels) -> bool {
    given.iter().all(|(name, value)| transition.labels.get(name) == Some(value))
}

/// The last change of each alert.
fn latest(history: &[Transition]) -> impl Iterator<Item = &Transition> {
    let mut seen: HashSet<Fingerprint> = HashSet::new();
    history.iter().filter(move |transition| seen.insert(transition.fingerprint))
}

/// Follows the alert through all stages.
///
/// # Errors
/// A matcher is invalid, which admission prevents.
pub fn explain(evidence: &Evidence<'_>) -> Result<Explanation, MatcherError> {
    let mut steps = vec![rule(evidence)];
    let fired = fired(evidence);
    let since = fired.at.filter(|_| fired.what == "fired");
    let of_receipts = match since {
        Some(since) => Some(since.0..=evidence.ended.map_or(u64::MAX, |end| end.0)),
        // Receipts can outlast the history, and are then the only evidence.
        None if fired.what == "forgotten" => {
            Some(evidence.at.0.saturating_sub(NEARBY_MS)..=evidence.at.0 + NEARBY_MS)
        }
        None => None,
    };
    steps.push(fired);
    steps.extend(ending(evidence, since.is_some()));
    let tree = routing::tree(evidence.state).unwrap_or_default();
    let explained = routing::explain(evidence.state, &tree, evidence.labels, evidence.at)?;
    steps.extend(held_back::steps(evidence));
    steps.extend(explained.routes.iter().map(|route| route_step(evidence, route)));
    steps.extend(acknowledged(evidence, since));
    let sent = receipts::sent(evidence, of_receipts.as_ref());
    let has_cause = steps
        .iter()
        .any(|step| step.verdict == Verdict::Stopped && !matches!(step.what, "muted" | "outside"))
        || !explained.routes.iter().any(MatchedRoute::active);
    // Mail to subscribers does not explain why the receivers got nothing.
    let is_unsent = sent.iter().all(|it| it.what == "nothing_sent" || is_subscription(&it.name));
    if let Some(since) = since.filter(|_| is_unsent && !has_cause) {
        steps.push(cause(evidence, since, &explained.routes));
    }
    let is_notified = sent.iter().any(|step| matches!(step.what, "delivered" | "merged"));
    steps.extend(sent);
    steps.extend(changed(evidence));
    let is_stopped = steps.iter().any(|step| step.verdict == Verdict::Stopped);
    let is_known = is_stopped || steps.iter().all(|it| it.verdict != Verdict::Unknown);
    let notified = if is_notified { Some(true) } else { is_known.then_some(false) };
    Ok(Explanation { steps, notified })
}

/// The visible and shared groups that can raise the alert: first the one that did, then its project's, then shared ones.
fn rule_groups<'a>(evidence: &Evidence<'a>) -> Vec<(&'a str, &'a RuleGroup)> {
    let own = Fingerprint::of(evidence.labels);
    let project = evidence.labels.get("project");
    let raised_by =
        evidence.history.iter().find(|it| it.fingerprint == own).map(|it| it.group.as_str());
    let is_shared = |group: &&Resource| group.spec["project"].as_str().is_none_or(str::is_empty);
    let shared = evidence.state.of(Kind::RuleGroup).filter(is_shared);
    let objects = evidence.visible.of(Kind::RuleGroup).chain(shared);
    let mut groups: Vec<_> =
        objects.filter_map(|it| Some((it.name.as_str(), it.spec::<RuleGroup>()?))).collect();
    groups.retain(|(_, it)| {
        it.project.is_empty()
            || it.read_all_projects
            || project.is_none_or(|name| *name == it.project)
    });
    groups.sort_by_key(|(name, it)| {
        (Some(*name) != raised_by, Some(&it.project) != project, !it.project.is_empty())
    });
    groups
}

fn rule(evidence: &Evidence<'_>) -> Step {
    let Some(alert) = evidence.labels.get("alertname") else {
        return Step::new("rule_unnamed", Verdict::Unknown);
    };
    if evidence.labels.contains_key(dependency::PARENT_LABEL) && alert == dependency::ALERT {
        return Step::new("rule_dependency", Verdict::Passed);
    }
    let mut disabled = None;
    for (name, group) in rule_groups(evidence) {
        for rule in group.rules.iter().filter(|rule| rule.alert.as_ref() == Some(alert)) {
            // The rule's own labels must match the alert's. A template can have any value.
            let fits = |(name, value): (&String, &String)| {
                value.contains("{{") || evidence.labels.get(name).is_none_or(|it| it == value)
            };
            if !rule.labels.iter().chain(&group.labels).all(fits) {
                continue;
            }
            if !rule.disabled {
                return Step::new("rule", Verdict::Passed).about(name, alert);
            }
            disabled = Some(Step::new("rule_disabled", Verdict::Stopped).about(name, alert));
        }
    }
    // Alerts may also come from elsewhere.
    disabled.unwrap_or_else(|| Step::new("rule_missing", Verdict::Unknown).about(alert, ""))
}

fn fired(evidence: &Evidence<'_>) -> Step {
    let own = Fingerprint::of(evidence.labels);
    let last = latest(evidence.history).find(|transition| transition.fingerprint == own);
    if let Some(last) = last {
        let (what, verdict) = match last.to {
            State::Firing => ("fired", Verdict::Passed),
            State::Pending => ("pending", Verdict::Stopped),
            State::Resolved | State::Inactive => ("over", Verdict::Stopped),
        };
        let end = evidence.ended.filter(|_| last.to == State::Firing).map(|at| at.to_string());
        return Step::new(what, verdict).about("", end.unwrap_or_default()).since(last.at);
    }
    let spans = evidence.episodes.iter().map(|episode| &episode.span);
    let mut open = spans.filter(|span| {
        span.starts_at <= evidence.at && span.ends_at.is_none_or(|end| end >= evidence.at)
    });
    match open.next() {
        Some(span) => Step::new("fired", Verdict::Passed).since(span.starts_at),
        None if evidence.at < evidence.since => Step::new("forgotten", Verdict::Unknown),
        None => Step::new("quiet", Verdict::Stopped),
    }
}

/// Why the firing ended, or what keeps it open.
fn ending(evidence: &Evidence<'_>, was_firing: bool) -> Option<Step> {
    let (at, reason) = match (was_firing, evidence.ended) {
        (true, None) if evidence.is_ending => {
            return Some(Step::new("open_ending", Verdict::Passed));
        }
        (true, None) => {
            return evidence.no_data.then(|| Step::new("open_no_data", Verdict::Passed));
        }
        (true, Some(at)) => (at, evidence.end_reason?),
        (false, _) => {
            let own = Fingerprint::of(evidence.labels);
            let last = evidence.history.iter().find(|it| it.fingerprint == own)?;
            (last.at, last.reason?)
        }
    };
    let what = match reason {
        EndReason::Recovered => "ended_recovered",
        EndReason::Gone => "ended_gone",
        EndReason::Unmatched => "ended_unmatched",
        EndReason::Removed => "ended_removed",
        EndReason::Paused => "ended_paused",
        EndReason::Changed => "ended_changed",
        EndReason::Replaced => "ended_replaced",
    };
    Some(Step::new(what, Verdict::Passed).since(at))
}

fn route_step(evidence: &Evidence<'_>, route: &MatchedRoute<'_>) -> Step {
    let Some(receiver) = route.branch().receiver.as_deref() else {
        return Step::new("nobody", Verdict::Stopped);
    };
    let title = |name: &String| {
        let interval = evidence.visible.get(Kind::TimeInterval, name);
        interval.map_or_else(|| step::HIDDEN.to_owned(), |_| name.clone())
    };
    let names = |names: &[String]| names.iter().map(title).collect::<Vec<_>>().join(", ");
    if !route.muted_by.is_empty() {
        return Step::new("muted", Verdict::Stopped).about(receiver, names(&route.muted_by));
    }
    if !route.outside.is_empty() {
        return Step::new("outside", Verdict::Stopped).about(receiver, names(&route.outside));
    }
    let is_visible = route.path.iter().all(|branch| {
        let object = branch.source.object();
        object.is_none_or(|(kind, name)| evidence.visible.get(kind, name.as_str()).is_some())
    });
    let text = if is_visible { route.describe() } else { step::HIDDEN.to_owned() };
    Step::new("route", Verdict::Passed).about(receiver, text)
}

/// The person who had the alert at that time, which kept it from being repeated.
fn acknowledged(evidence: &Evidence<'_>, since: Option<UnixMs>) -> Option<Step> {
    use watchkeep_notify::record::handling::AlertAction::{
        Acknowledged, Assigned, Commented, Released,
    };
    let since = since?;
    let until_then = evidence.actions.iter().filter(|it| it.at >= since && it.at <= evidence.at);
    let last = until_then.filter(|it| it.what != Commented).max_by_key(|it| it.at)?;
    let person = match last.what {
        Acknowledged => &last.by,
        Assigned => last.to.as_ref()?,
        Commented | Released => return None,
    };
    Some(Step::new("acknowledged", Verdict::Passed).about(&*person.name, "").since(last.at))
}

/// How long a firing can wait for its message: for the first flush of a new group, or the next one of an existing group.
pub(crate) fn grouping_ms(timing: &Timing) -> u64 {
    let ms = |text: &Option<String>| text.as_deref().and_then(duration_ms).unwrap_or_default();
    ms(&timing.group_wait).max(ms(&timing.group_interval)) + MARGIN_MS
}

/// Why a firing that nothing suppressed has no notification.
fn cause(evidence: &Evidence<'_>, since: UnixMs, routes: &[MatchedRoute<'_>]) -> Step {
    let wait_ms = routes.iter().map(|it| grouping_ms(&it.timing)).max().unwrap_or_default()
        + dependency::start_delay_ms(evidence.state);
    let before = UnixMs(evidence.at.0.saturating_sub(wait_ms));
    let is_recent = evidence.ended.unwrap_or(evidence.now).since(since) <= wait_ms
        || Suppression::at(evidence.state, before).holds_back(evidence.labels);
    // Transitions that were read from Prometheus afterwards have no value.
    let own = Fingerprint::of(evidence.labels);
    let was_missed = evidence
        .history
        .iter()
        .find(|it| it.fingerprint == own)
        .is_some_and(|it| it.value.is_none());
    let what = match evidence.ended {
        _ if !evidence.has_alertmanager => "outside_alertmanager",
        Some(_) if is_recent => "too_short",
        Some(_) if was_missed => "unwatched",
        None if is_recent => "grouping",
        None if evidence.no_data => "no_data",
        _ => return Step::new("unexplained", Verdict::Unknown),
    };
    Step::new(what, Verdict::Stopped)
}

/// Names the objects that affect notifications and were changed after the time in question.
fn changed(evidence: &Evidence<'_>) -> Option<Step> {
    const KINDS: [Kind; 10] = [
        Kind::Settings,
        Kind::Route,
        Kind::Policy,
        Kind::TimeInterval,
        Kind::Inhibition,
        Kind::Silence,
        Kind::Maintenance,
        Kind::Dependency,
        Kind::Receiver,
        Kind::Team,
    ];
    let all = KINDS.iter().flat_map(|kind| evidence.visible.of(*kind));
    let later: Vec<String> =
        all.filter(|object| object.updated > evidence.at).map(|it| it.key().to_string()).collect();
    let more = later.len().saturating_sub(MAX_NAMED);
    let mut names = later.iter().take(MAX_NAMED).cloned().collect::<Vec<_>>().join(", ");
    if more > 0 {
        names.push_str(&format!(" … (+{more})"));
    }
    (!later.is_empty()).then(|| Step::new("changed", Verdict::Unknown).about(names, ""))
}

#[cfg(test)]
#[path = "why_tests.rs"]
mod tests;
