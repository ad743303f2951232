//! Scrape jobs: the checks that promtool cannot make. It checks everything else.

use super::{Code, Findings, duration, labels, regexp};
use serde_json::{Map, Value};
use std::time::Duration;
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{cluster::DeclaredState, spec};
use watchkeep_render::OWN_JOB;

/// Secret fields, which a job must not have. Files and references are recognised by their suffix.
const SECRETS: [&str; 8] = [
    "password",
    "credentials",
    "bearer_token",
    "client_secret",
    "client_certificate_key",
    "secrets",
    "files",
    "key",
];

/// Maps whose keys are chosen by the user.
pub(crate) const FREE_FORM_MAPS: [&str; 2] = ["params", "http_headers"];

/// Whether a field is a secret, names a file of the node, or refers to a secret of Prometheus' own.
pub fn is_forbidden_in_job(field: &str) -> bool {
    let is_file = field.ends_with("_file") && field != "ca_file";
    SECRETS.contains(&field) || is_file || field.ends_with("_ref")
}

/// Advice on what to use instead of a forbidden field.
fn advice(path: &str) -> &'static str {
    let (above, field) = path.rsplit_once('/').unwrap_or(("", path));
    match (above, field) {
        ("basic_auth", field) if field.starts_with("password") => {
            "put the password into a secret and name it in `password_secret`"
        }
        ("authorization", field) if field.starts_with("credentials") => {
            "put the token into a secret and name it in `credentials_secret`"
        }
        ("", "bearer_token" | "bearer_token_file") => {
            "put the token into a secret and name it in `credentials_secret` in `authorization`"
        }
        ("tls_config", "key" | "key_file") => {
            "put the key into a secret and name it in `key_secret`"
        }
        ("tls_config", "cert_file") => "put the certificate's text into `cert`",
        _ => "secrets and files of the node cannot be part of a scrape job",
    }
}

pub(super) fn check(
    name: &str,
    spec::ScrapeJob(job): &spec::ScrapeJob,
    state: &DeclaredState,
    findings: &mut Findings,
) {
    if name == OWN_JOB {
        findings.object("name", Code::BadName, format!("`{OWN_JOB}` is Watchkeep's own job"));
    }
    for field in job.keys() {
        if field == "job_name" {
            findings.spec(field, Code::UnknownField, "the job is named after the object");
        } else if field == "static_configs" || field.ends_with("_sd_configs") {
            let message = "targets are separate objects: declare a `target` with this job";
            findings.spec(field, Code::UnknownField, message);
        }
    }
    secrets(job, "", findings);
    intervals(job, state, findings);
    for list in ["relabel_configs", "metric_relabel_configs"] {
        let rules = job.get(list).and_then(Value::as_array);
        for (position, rule) in rules.into_iter().flatten().enumerate() {
            relabel(&format!("{list}/{position}"), rule, findings);
        }
    }
}

fn secrets(fields: &Map<String, Value>, path: &str, findings: &mut Findings) {
    for (name, value) in fields {
        let here = if path.is_empty() { name.clone() } else { format!("{path}/{name}") };
        if is_forbidden_in_job(name) && !FREE_FORM_MAPS.contains(&path) {
            findings.spec(&here, Code::UnknownField, advice(&here));
        } else if let Value::Object(inner) = value {
            secrets(inner, &here, findings);
        }
    }
}

/// The timeout must not be above the interval, whichever of the two is the global one.
fn intervals(job: &Map<String, Value>, state: &DeclaredState, findings: &mut Findings) {
    for field in ["scrape_interval", "scrape_timeout"] {
        if let Some(Value::Number(number)) = job.get(field) {
            let message = format!("{number} is missing its unit: write {number}s");
            findings.spec(field, Code::Duration, message);
        }
    }
    let min = Duration::from_millis(1);
    let mut own = |field: &str| {
        let text = job.get(field).and_then(Value::as_str);
        duration::check(findings, field, text, min).map(|duration| (duration, true))
    };
    let interval = own("scrape_interval");
    let timeout = own("scrape_timeout");
    let settings = state.settings();
    let global = |text: &str| parse_duration(text).ok().map(|duration| (duration, false));
    let interval = interval.or_else(|| global(&settings.prometheus.scrape_interval));
    let timeout = timeout.or_else(|| global(&settings.prometheus.scrape_timeout));
    let (Some((interval, own_interval)), Some((timeout, own_timeout))) = (interval, timeout) else {
        return;
    };
    // Prometheus shortens the global timeout by itself where a job has a shorter interval.
    if timeout > interval && own_timeout {
        let whose = if own_interval { "scrape_interval" } else { "global scrape_interval" };
        let message = format!("must not be above the {whose} of {} s", interval.as_secs_f64());
        findings.spec("scrape_timeout", Code::Duration, message);
    }
}

/// One rule of relabelling.
pub(super) fn relabel(path: &str, rule: &Value, findings: &mut Findings) {
    if let Some(pattern) = rule.get("regex").and_then(Value::as_str) {
        findings.check(format_args!("{path}/regex"), Code::Regex, regexp::check(pattern));
    }
    let sources = rule.get("source_labels").and_then(Value::as_array);
    for (position, label) in sources.into_iter().flatten().enumerate() {
        if let Some(label) = label.as_str() {
            let path = format!("{path}/source_labels/{position}");
            findings.check(path, Code::Label, labels::name(label));
        }
    }
}
