//! The options of a website check.

use super::{Code, Findings, duration, notification::check_certificates, remote_storage};
use std::time::Duration;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    duration::LONGEST_SCRAPE_INTERVAL,
    spec::{HttpCheck, Target},
};
use watchkeep_render::website_checks::{MODULE_LABEL, MODULE_PREFIX, is_website_job, status_codes};

const METHODS: [&str; 7] = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];
/// A probe may take this long.
const SHORTEST_INTERVAL: Duration = Duration::from_secs(5);

pub(super) fn check(name: &str, target: &Target, state: &DeclaredState, findings: &mut Findings) {
    let module = target.labels.get(MODULE_LABEL);
    if module.is_some_and(|module| target.check.is_some() || module.starts_with(MODULE_PREFIX)) {
        let message = "the module of a `check` is set by Watchkeep, for its own target only; remove this label";
        findings.spec(format_args!("labels/{MODULE_LABEL}"), Code::Label, message);
    }
    if target.scrape.is_some() {
        duplicates(name, target, "scrape", state, findings);
    }
    let Some(check) = &target.check else { return };
    if state.get(Kind::ScrapeJob, &target.job).is_some_and(|job| !is_website_job(&job.spec)) {
        let message = "needs a job that probes websites from the nodes, such as `blackbox-http` of the pack `http`";
        findings.spec("check", Code::BadValue, message);
    }
    duplicates(name, target, "check", state, findings);
    options("check", check, findings);
}

/// `at` is the path of the check in the spec.
pub(super) fn options(at: &str, check: &HttpCheck, findings: &mut Findings) {
    request(at, check, findings);
    response(at, check, findings);
    let interval = check.interval.as_deref();
    let interval =
        duration::check(findings, &format!("{at}/interval"), interval, SHORTEST_INTERVAL);
    if interval.is_some_and(|interval| interval > LONGEST_SCRAPE_INTERVAL) {
        let message = "must be at most 4m: Prometheus forgets a result after five minutes";
        findings.spec(format_args!("{at}/interval"), Code::Duration, message);
    }
    duration::check(
        findings,
        &format!("{at}/timeout"),
        check.timeout.as_deref(),
        Duration::from_millis(1),
    );
    duration::check(
        findings,
        &format!("{at}/alert_after"),
        check.alert_after.as_deref(),
        Duration::ZERO,
    );
}

/// Two targets with `field` and one address would write to the same series.
fn duplicates(
    name: &str,
    target: &Target,
    field: &str,
    state: &DeclaredState,
    findings: &mut Findings,
) {
    let others = state.of(Kind::Target).filter(|it| {
        it.spec[field].is_object()
            && it.spec["project"] == target.project
            && it.name.as_str() != name
            && it.spec["targets"]
                .as_array()
                .into_iter()
                .flatten()
                .any(|it| target.targets.iter().any(|own| it == own))
    });
    for object in others {
        let Some(other) = object.spec::<Target>() else { continue };
        let position = target.targets.iter().position(|it| other.targets.contains(it));
        if let Some(position) = position
            && other.job == target.job
            && other.labels == target.labels
        {
            let message = format!(
                "{} already checks this address; change that check, or add a label that tells them apart",
                object.key()
            );
            findings.spec(format_args!("targets/{position}"), Code::TargetAddress, message);
        }
    }
}

fn request(at: &str, check: &HttpCheck, findings: &mut Findings) {
    if check.method.as_deref().is_some_and(|method| !METHODS.contains(&method)) {
        findings.spec(
            format_args!("{at}/method"),
            Code::BadValue,
            format!("must be one of {}", METHODS.join(", ")),
        );
    }
    for (name, value) in &check.headers {
        let outcome = remote_storage::public_header(name, value);
        findings.check(format_args!("{at}/headers/{name}"), Code::BadValue, outcome);
    }
    remote_storage::login(
        &format!("{at}/"),
        check.basic_auth.as_ref(),
        check.authorization.as_ref(),
        findings,
    );
    authority(at, check.ca.as_deref(), check.insecure_skip_verify, findings);
}

pub(super) fn authority(at: &str, ca: Option<&str>, accepts_any: bool, findings: &mut Findings) {
    if let Some(ca) = ca {
        findings.check(format_args!("{at}/ca"), Code::BadValue, check_certificates(ca));
        if accepts_any {
            let message = "has no effect while any certificate is accepted; choose one";
            findings.spec(format_args!("{at}/ca"), Code::BadValue, message);
        }
    }
}

fn response(at: &str, check: &HttpCheck, findings: &mut Findings) {
    for (position, text) in check.status.iter().enumerate() {
        if status_codes(text).is_none() {
            let message = "must be a status code from 100 to 599, or a range such as 200-299";
            findings.spec(format_args!("{at}/status/{position}"), Code::BadValue, message);
        }
    }
    for (field, text) in [("contains", &check.contains), ("excludes", &check.excludes)] {
        if text.as_ref().is_some_and(String::is_empty) {
            findings.spec(format_args!("{at}/{field}"), Code::BadValue, "must not be empty");
        }
    }
    let has_text = check.contains.is_some() || check.excludes.is_some();
    if check.method.as_deref() == Some("HEAD") && (has_text || check.json.is_some()) {
        let message = "the response to HEAD has no body to check; use GET";
        findings.spec(format_args!("{at}/method"), Code::BadValue, message);
    }
    let Some(json) = &check.json else { return };
    if json.path.split('.').any(str::is_empty) {
        let message = "must be field names separated by dots, such as components.db.status";
        findings.spec(format_args!("{at}/json/path"), Code::BadValue, message);
    }
    // blackbox_exporter reads the body once: after a search for text, nothing is left to parse.
    if has_text {
        let message = "cannot be used together with `contains` or `excludes`; choose one";
        findings.spec(format_args!("{at}/json"), Code::BadValue, message);
    }
}
