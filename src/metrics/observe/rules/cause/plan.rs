//! The queries about firings that have left: a rule's inputs, followed through recording rules, each with its times.

use super::{
    before,
    inputs::{Inputs, Usage},
    lookback_ms,
    scope::label_list,
};
use crate::{
    prometheus::UnixSeconds,
    rules::{RuleHealth, SeenRules},
};
use promql_parser::parser::{Expr, VectorSelector};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    limits::OVER_LIMIT,
    matcher::Matcher,
    monitor::{IDENTITY, UNREADABLE, relay_jobs},
    promql,
};
use watchkeep_pack::Packs;

/// With more instances than this, a query selects all.
const MAX_INSTANCES: usize = 1_000;
/// Beyond this, recording rules are not followed.
const MAX_INPUTS: usize = 100;
/// Besides [`IDENTITY`], the labels by which the source of a series is found.
const SOURCE_LABELS: [&str; 3] = ["component", "sender", "region"];

/// The times of the data that a rule read.
#[derive(Debug, Clone, Copy)]
pub(super) struct Times {
    /// When it last had the firings.
    pub(super) held: UnixMs,
    /// Their condition may have ended this much earlier.
    pub(super) spread_ms: u64,
    /// When it did not have them.
    pub(super) at: UnixMs,
}

impl Times {
    pub(super) fn map(self, change: impl Fn(UnixMs) -> UnixMs) -> Self {
        Self { held: change(self.held), at: change(self.at), ..self }
    }
}

#[derive(Debug)]
pub(super) struct Input {
    pub(super) selector: VectorSelector,
    pub(super) usage: Usage,
    pub(super) times: Times,
    pub(super) path: RecordingPath,
    /// A rule records it, and that rule's inputs are in the plan.
    pub(super) is_recorded: bool,
    pub(super) is_recording_failing: bool,
}

/// The recording rules between an input and the alert.
#[derive(Debug, Clone, Default)]
pub(super) struct RecordingPath {
    names: Vec<String>,
    /// What they set. The input concerns only firings with these labels.
    labels: Labels,
    /// The sum of their intervals.
    pub(super) delay_ms: u64,
}

impl RecordingPath {
    pub(super) fn leads_to(&self, firing: &Labels) -> bool {
        self.labels.iter().all(|(name, value)| firing.get(name).is_none_or(|it| it == value))
    }
}

pub(super) struct Plan<'a> {
    pub(super) state: &'a DeclaredState,
    pub(super) recordings: &'a SeenRules,
    pub(super) firings: &'a [&'a Labels],
    pub(super) inputs: Vec<Input>,
}

impl Plan<'_> {
    pub(super) fn add(&mut self, inputs: &Inputs, times: Times, path: &RecordingPath) {
        for (selector, usage) in inputs.selectors.iter().cloned() {
            let times = times.map(|it| before(it, usage.offset_ms));
            let path = path.clone();
            let mut input = Input {
                selector,
                usage,
                times,
                path,
                is_recorded: false,
                is_recording_failing: false,
            };
            self.follow(&mut input);
            self.inputs.push(input);
        }
    }

    fn follow(&mut self, input: &mut Input) {
        let name = input.selector.name.as_ref().filter(|it| !input.path.names.contains(it));
        for (group, seen) in &self.recordings.groups {
            for rule in seen.rules.iter().filter(|it| !it.alerting && Some(&it.name) == name) {
                let mut path = input.path.clone();
                path.names.push(rule.name.clone());
                path.labels.extend(input.usage.scope.select(&rule.labels));
                path.delay_ms += seen.interval_ms;
                let mut matchers = input.selector.matchers.matchers.iter();
                if !matchers
                    .all(|it| rule.labels.get(&it.name).is_none_or(|value| it.is_match(value)))
                    || !self.firings.iter().any(|it| path.leads_to(it))
                    || self.inputs.len() + path.names.len() > MAX_INPUTS
                {
                    continue;
                }
                input.is_recording_failing |= rule.health == RuleHealth::Failing;
                // Their results last exactly as long as there is data. The series of failures that they read go with the
                // restart that ends the failures.
                if group.starts_with(watchkeep_render::requests::GROUP) {
                    continue;
                }
                let Ok(tree) = promql::read(&rule.query) else { continue };
                input.is_recorded = true;
                let last = rule.last_evaluation.unwrap_or(input.times.at);
                let last = before(last, offset_ms(self.state, group));
                let step = seen.interval_ms.max(1);
                let times =
                    input.times.map(|it| before(last, last.since(it).next_multiple_of(step)));
                self.add(&input.through(&tree, &rule.labels), times, &path);
            }
        }
    }
}

/// The queries about one input, to be evaluated at its [`Times::at`].
pub(super) struct InputQueries {
    pub(super) present: String,
    /// What the rule read, and has no current sample.
    pub(super) lost: String,
    /// What has far fewer samples in its window than it used to have.
    pub(super) thin: Option<String>,
}

impl Input {
    /// The inputs of a rule that records this one. Each gets this one's matchers on the labels that it supplies.
    fn through(&self, tree: &Expr, labels: &Labels) -> Inputs {
        let scope = &self.usage.scope;
        let matchers = &self.selector.matchers.matchers;
        let names = || matchers.iter().map(|it| &it.name).filter(|it| !scope.has(it));
        let mut inputs = Inputs::of(
            tree,
            &Usage::new(scope.with(names()).below_rule(labels), self.usage.window_ms),
        );
        for (selector, usage) in &mut inputs.selectors {
            selector
                .matchers
                .matchers
                .extend(matchers.iter().filter(|it| usage.scope.has(&it.name)).cloned());
            usage.scope = usage.scope.without(names());
        }
        inputs
    }

    /// `started` is when the replica did. With `signals`, a series is lost, too, if its target's signal is 0.
    pub(super) fn queries(
        &self,
        firings: &[&Labels],
        relabelled: &BTreeSet<String>,
        started: Option<UnixMs>,
        signals: Option<&Signals>,
    ) -> Option<InputQueries> {
        let Usage { scope, window_ms, last_within_ms, .. } = &self.usage;
        let times = self.times;
        let instances = if scope.has("instance") { instances_of(firings) } else { String::new() };
        let x = promql::print_with(&Expr::VectorSelector(self.selector.clone()), &|matchers| {
            matchers.iter().map(promql::print_matcher).chain([instances.clone()]).collect()
        })
        .ok()?;
        // Relayed and pushed series get no stale markers, nor do those that an earlier process has scraped.
        let newer_than = started.filter(|it| (1..lookback_ms()).contains(&times.at.since(*it)));
        let newer_than = newer_than.max((*window_ms > 0).then_some(times.held));
        // Most functions fail on series that differ only in their names.
        let has_name = self.selector.name.is_some();
        let current = match newer_than {
            _ if *last_within_ms > 0 => format!("last_over_time({x}[{last_within_ms}ms])"),
            Some(at) if has_name => format!("timestamp({x}) > {}", UnixSeconds(at)),
            _ => x.clone(),
        };

        // `x @ held` would not do: a stale marker has the time at which the failed scrape began.
        let range = lookback_ms().max(window_ms + last_within_ms) + times.spread_ms;
        let held = UnixSeconds(times.held);
        let ignored = label_list(relabelled);
        let mut lost = format!(
            "last_over_time({x}[{range}ms] @ {held}) unless ignoring ({ignored}) {current}"
        );
        if let Some(signals) = signals {
            let on = IDENTITY.join(",");
            lost += &format!(" or {current} and on ({on}) ({})", signals.down(&instances, ""));
            if !scope.has("instance") {
                let earlier = format!("@ {}", UnixSeconds(before(times.held, range)));
                lost += &format!(" unless on ({on}) ({})", signals.down("", &earlier));
            }
        }
        let thin = (*window_ms > 0 && has_name).then(|| {
            let earlier = UnixSeconds(before(times.held, window_ms + times.spread_ms));
            let count = format!("count_over_time({x}[{window_ms}ms]");
            scope.group(&format!("{count}) < 0.9 * {count} @ {earlier}) - 1 and {current}"))
        });
        let lost = scope.with(IDENTITY).with(SOURCE_LABELS).without(relabelled).group(&lost);
        Some(InputQueries { present: scope.group(&current), lost, thin })
    }

    /// The query for the relays that are down, and were up while the rule held.
    pub(super) fn dead_relays(&self, state: &DeclaredState) -> Option<String> {
        let jobs = relay_jobs(state);
        let jobs: Vec<&str> = jobs.iter().map(String::as_str).collect();
        let range = self.usage.window_ms
            + self.usage.last_within_ms
            + self.times.spread_ms
            + 2 * lookback_ms();
        (!jobs.is_empty()).then(|| {
            let jobs = Matcher::any_of("job", &jobs);
            let held = UnixSeconds(self.times.held);
            format!("up{{{jobs}}} == 0 and max_over_time(up{{{jobs}}}[{range}ms] @ {held}) == 1")
        })
    }
}

/// The packs' metrics that are 0 while an exporter cannot reach what it watches.
pub(super) struct Signals(BTreeSet<String>);

impl Signals {
    pub(super) fn of(state: &DeclaredState) -> Self {
        Self(Packs::of(state).signals().into_iter().map(str::to_owned).collect())
    }

    /// For a rule that reads `up` or a signal, 0 is data.
    pub(super) fn is_read_by(&self, input: &Input) -> bool {
        let VectorSelector { name, matchers, .. } = &input.selector;
        self.0.iter().map(String::as_str).chain(["up"]).any(|signal| {
            name.as_deref() == Some(signal)
                || matchers.matchers.iter().any(|it| it.name == "__name__" && it.is_match(signal))
        })
    }

    /// Whether a result of [`Self::dead_sources`] leaves `input` without data. `up` goes on whatever fails, and a signal
    /// while it is 0, although both look lost between two checks.
    pub(super) fn interrupts(&self, dead_source: &Labels, input: &Input) -> bool {
        let is_signal = |name: &str| self.0.contains(name);
        // The aggregation has dropped the name of a signal.
        match (input.selector.name.as_deref(), dead_source.get("__name__").map(String::as_str)) {
            (Some("up"), Some("up") | None) => false,
            (Some(read), None) => !is_signal(read),
            _ => true,
        }
    }

    /// Some exporters have a signal for each of their collectors.
    fn down(&self, instances: &str, at: &str) -> String {
        let names =
            Matcher::any_of("__name__", &self.0.iter().map(String::as_str).collect::<Vec<_>>());
        format!("max by ({}) ({{{names},{instances}}} {at}) == 0", IDENTITY.join(","))
    }

    /// The query for targets without data, checks without a result, and senders whose last push was well before `held`.
    pub(super) fn dead_sources(&self, instances: &str, held: UnixMs) -> String {
        let signals = self.down(instances, "");
        let pushed = UnixSeconds(before(held, lookback_ms() / 2));
        format!(
            "up{{{instances}}} == 0 or {signals} or {UNREADABLE}{{{instances}}} \
             or {OVER_LIMIT}{{{instances}}} or watchkeep_check_state{{{instances}}} == 3 \
             or watchkeep_sender_last_push_timestamp_seconds{{{instances}}} < {pushed}"
        )
    }
}

/// A group's `query_offset`, which the rules API does not report.
pub(super) fn offset_ms(state: &DeclaredState, group: &str) -> u64 {
    let group = state.get(Kind::RuleGroup, group);
    group.and_then(|it| duration_ms(it.spec["query_offset"].as_str()?)).unwrap_or(0)
}

/// As [`instance_matcher`], and nothing if one of them has no instance.
pub(super) fn instances_of(all: &[&Labels]) -> String {
    let instances: Option<BTreeSet<_>> = all.iter().map(|it| it.get("instance").cloned()).collect();
    instances.as_ref().map(instance_matcher).unwrap_or_default()
}

/// A matcher for these instances, or nothing if they are too many.
pub(in crate::rules) fn instance_matcher(instances: &BTreeSet<String>) -> String {
    let instances: Vec<&str> = instances.iter().map(String::as_str).collect();
    match instances.len() {
        1..=MAX_INSTANCES => Matcher::any_of("instance", &instances).to_string(),
        _ => String::new(),
    }
}
