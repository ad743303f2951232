//! Routes, policies, time intervals and inhibitions.

use super::{Code, Findings, duration, labels, matcher};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{
    spec::{Inhibition, Policy, PolicyStep, Route, TimeInterval},
    time_interval,
};

/// Three times Alertmanager's peer timeout: below that a node could send what another one has
/// already seen resolved.
pub const MIN_GROUP_INTERVAL: Duration = Duration::from_secs(7);
/// Alertmanager refuses zero.
pub(super) const MIN_REPEAT_INTERVAL: Duration = Duration::from_millis(1);

/// Nobody acknowledges an alert faster than this.
const MIN_STEP_DELAY: Duration = Duration::from_secs(60);
const MAX_STEPS: usize = 10;

/// Paths of the API below `/api/v1/routes/`.
const RESERVED: [&str; 2] = ["tree", "explain"];

pub(super) fn route(name: &str, route: &Route, findings: &mut Findings) {
    if RESERVED.contains(&name) {
        findings.object(
            "name",
            Code::BadName,
            "a route cannot have this name: it is a path of the API",
        );
    }
    matcher::check(findings, "matchers", &route.matchers);
    let timing = Timing {
        group_by: route.group_by.as_deref(),
        group_wait: route.group_wait.as_deref(),
        group_interval: route.group_interval.as_deref(),
        repeat_interval: route.repeat_interval.as_deref(),
    };
    timing.check(findings, "");
}

pub(super) fn policy(policy: &Policy, findings: &mut Findings) {
    matcher::check(findings, "matchers", &policy.matchers);
    let timing = Timing {
        group_by: policy.group_by.as_deref(),
        group_wait: policy.group_wait.as_deref(),
        group_interval: policy.group_interval.as_deref(),
        repeat_interval: policy.repeat_interval.as_deref(),
    };
    timing.check(findings, "");
    for (position, line) in policy.lines.iter().enumerate() {
        let prefix = format!("lines/{position}/");
        severities(findings, &prefix, &line.severities);
        matcher::check(findings, &format!("{prefix}matchers"), &line.matchers);
        let timing = Timing {
            group_by: line.group_by.as_deref(),
            group_wait: line.group_wait.as_deref(),
            group_interval: line.group_interval.as_deref(),
            repeat_interval: line.repeat_interval.as_deref(),
        };
        timing.check(findings, &prefix);
        steps(findings, &prefix, &line.steps);
    }
}

fn steps(findings: &mut Findings, prefix: &str, steps: &[PolicyStep]) {
    if steps.len() > MAX_STEPS {
        let message = format!("at most {MAX_STEPS} steps: a receiver may have several channels");
        findings.spec(format_args!("{prefix}steps"), Code::BadValue, message);
    }
    for (position, step) in steps.iter().enumerate() {
        let path = format!("{prefix}steps/{position}");
        duration::check(findings, &format!("{path}/after"), Some(&step.after), MIN_STEP_DELAY);
        if step.receiver.is_empty() == step.rotation.is_none() {
            let message = "name either a receiver or a rotation";
            findings.spec(format_args!("{path}/receiver"), Code::BadValue, message);
        }
    }
}

fn severities(findings: &mut Findings, prefix: &str, severities: &[String]) {
    let mut seen = BTreeSet::new();
    for (position, severity) in severities.iter().enumerate() {
        if severity.is_empty() || !seen.insert(severity) {
            let message = "each severity only once, and none empty";
            findings.spec(format_args!("{prefix}severities/{position}"), Code::BadValue, message);
        }
    }
}

pub(super) fn time_interval(interval: &TimeInterval, findings: &mut Findings) {
    for error in time_interval::read(interval).err().into_iter().flatten() {
        findings.spec(error.path, Code::BadValue, error.message);
    }
}

pub(super) fn inhibition(inhibition: &Inhibition, findings: &mut Findings) {
    for (field, texts) in [
        ("source_matchers", &inhibition.source_matchers),
        ("target_matchers", &inhibition.target_matchers),
    ] {
        if texts.is_empty() {
            findings.spec(field, Code::Matcher, "at least one matcher is required");
        }
        matcher::check(findings, field, texts);
    }
    for (position, name) in inhibition.equal.iter().enumerate() {
        findings.check(format_args!("equal/{position}"), Code::Label, labels::name(name));
    }
}

/// How a branch groups and repeats, as declared.
struct Timing<'a> {
    group_by: Option<&'a [String]>,
    group_wait: Option<&'a str>,
    group_interval: Option<&'a str>,
    repeat_interval: Option<&'a str>,
}

impl Timing<'_> {
    fn check(&self, findings: &mut Findings, prefix: &str) {
        group_by(findings, &format!("{prefix}group_by"), self.group_by.unwrap_or_default());
        let mut check = |field: &str, text: Option<&str>, min: Duration| {
            duration::check(findings, &format!("{prefix}{field}"), text, min);
        };
        check("group_wait", self.group_wait, Duration::ZERO);
        check("group_interval", self.group_interval, MIN_GROUP_INTERVAL);
        check("repeat_interval", self.repeat_interval, MIN_REPEAT_INTERVAL);
    }
}

/// Label names, each once; or `...` alone, which means all.
pub(super) fn group_by(findings: &mut Findings, path: &str, names: &[String]) {
    let mut seen = BTreeSet::new();
    for (position, name) in names.iter().enumerate() {
        let here = format!("{path}/{position}");
        if name == "..." {
            if names.len() > 1 {
                findings.spec(
                    here,
                    Code::Label,
                    "`...` means all labels and must be the only entry",
                );
            }
            continue;
        }
        findings.check(&here, Code::Label, labels::name(name));
        if !seen.insert(name) {
            findings.spec(here, Code::Label, format!("`{name}` is listed twice"));
        }
    }
}
