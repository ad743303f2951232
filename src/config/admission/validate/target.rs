//! Targets.

use super::{Code, Findings, address, http_check, labels, remote_storage};
use crate::shards;
use serde_json::Value;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    spec::{ScrapeJob, ScrapeOptions, ScrapeUrl, Target},
};
use watchkeep_render::scrape_urls::JOB_FIELDS;

/// The `__` labels that steer a scrape; the others are Prometheus' own.
const STEERING: [&str; 4] =
    ["__metrics_path__", "__scheme__", "__scrape_interval__", "__scrape_timeout__"];

pub(super) fn check(target: &Target, state: &DeclaredState, findings: &mut Findings) {
    if target.targets.is_empty() {
        findings.spec("targets", Code::BadValue, "at least one target is required");
    }
    let probed = probes(state, &target.job);
    let job = state.get(Kind::ScrapeJob, &target.job);
    let has_scheme = job.is_some_and(|job| job.spec["scheme"].is_string());
    for (position, address) in target.targets.iter().enumerate() {
        let path = format!("targets/{position}");
        if target.scrape.is_some() {
            let url = ScrapeUrl::parse(address).map_err(str::to_owned);
            findings.check(
                path,
                Code::TargetAddress,
                url.and_then(|it| address::check(&it.server)),
            );
        } else if !probed {
            // As in Prometheus, a host alone has the port of the scheme. Without a scheme, the port was forgotten.
            if has_scheme && address::check(&format!("{address}:80")).is_ok() {
                continue;
            }
            findings.check(path, Code::TargetAddress, address::check(address));
        } else if address.is_empty() || address.contains(char::is_whitespace) {
            findings.spec(path, Code::TargetAddress, "must not be empty or contain spaces");
        }
    }
    for name in target.labels.keys() {
        let is_reserved = name.starts_with("__") && !name.starts_with("__meta_");
        if (is_reserved && !steers_scrape(name)) || name == "job" {
            let message = format!("`{name}` is set by Prometheus and cannot be declared");
            findings.spec(format_args!("labels/{name}"), Code::Label, message);
        }
    }
    if let Some(options) = &target.scrape {
        check_scrape(options, state.spec(&target.job), findings);
    }
    shards::check_target(target, state, findings);
    let project: Labels = state.project_labels(&target.project);
    labels::check(findings, "labels", &target.labels, &project);
}

fn check_scrape(options: &ScrapeOptions, job: Option<&ScrapeJob>, findings: &mut Findings) {
    let mut fields = job.into_iter().flat_map(|ScrapeJob(job)| job.keys());
    if let Some(field) = fields.find(|it| !JOB_FIELDS.contains(&it.as_str())) {
        let message =
            format!("URLs need a job without settings, and this one has `{field}`; choose another");
        findings.spec("job", Code::BadValue, message);
    }
    remote_storage::login(
        "scrape/",
        options.basic_auth.as_ref(),
        options.authorization.as_ref(),
        findings,
    );
    http_check::authority("scrape", options.ca.as_deref(), options.insecure_skip_verify, findings);
}

/// Whether a label that begins with `__` may be declared, since it steers how its target is scraped.
#[must_use]
pub fn steers_scrape(name: &str) -> bool {
    STEERING.contains(&name) || name.starts_with("__param_")
}

/// A job that rewrites `__address__` takes what an exporter is to probe: a URL, for instance.
pub fn probes(state: &DeclaredState, job: &str) -> bool {
    let Some(ScrapeJob(job)) = state.spec(job) else { return false };
    let rules = job.get("relabel_configs").and_then(Value::as_array);
    rules
        .into_iter()
        .flatten()
        .any(|rule| rule.get("target_label").and_then(Value::as_str) == Some("__address__"))
}
