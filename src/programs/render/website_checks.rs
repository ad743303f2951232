//! Website checks (`check` of a target): a module of `blackbox_exporter` for each, and a scrape pool for those of a job.
//!
//! A module may hold a login, so it must be used for its own target's addresses only. Hence the pool has none of the
//! job's relabelling, and every declared job that may query the exporter drops targets that name such a module.

use super::{
    Component, Context, blackbox_exporter, secrets, target_index::TargetIndex, web_config,
};
use serde_json::{Map, Value, json};
use std::{collections::BTreeSet, ops::RangeInclusive};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    re2,
    reference::references,
    spec::{HttpCheck, JsonCondition, ScrapeJob, Target},
};
use watchkeep_scope::owner;

/// How the names of the checks' modules begin.
pub const MODULE_PREFIX: &str = "check:";
/// The label that selects a module.
pub const MODULE_LABEL: &str = "__param_module";
/// A body that is searched is held in memory.
const BODY_LIMIT: &str = "10MB";

/// A target with a check.
pub(super) struct Website<'a> {
    pub(super) object: &'a Resource,
    pub(super) target: Target,
    pub(super) check: HttpCheck,
}

pub(super) fn all(state: &DeclaredState) -> impl Iterator<Item = Website<'_>> {
    TargetIndex::of(state).with_check.clone().into_iter().filter_map(|name| {
        let object = state.get(Kind::Target, name.as_str())?;
        let mut target: Target = object.spec().cloned()?;
        let check = *target.check.take()?;
        Some(Website { object, target, check })
    })
}

/// The module of the target with this name.
#[must_use]
pub fn module_name(target: &str) -> String {
    format!("{MODULE_PREFIX}{target}")
}

/// The status codes of `200` or `200-299`.
#[must_use]
pub fn status_codes(text: &str) -> Option<RangeInclusive<u16>> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let first = first.trim().parse().ok()?;
    let last = last.trim().parse().ok()?;
    (100 <= first && first <= last && last <= 599).then_some(first..=last)
}

/// Whether a scrape job probes websites through the nodes' exporter.
#[must_use]
pub fn is_website_job(job: &Value) -> bool {
    let mut rules = job["relabel_configs"].as_array().into_iter().flatten();
    job["params"]["module"][0]
        .as_str()
        .is_none_or(|module| module.split('@').next() == Some("http_2xx"))
        && rules.any(|it| {
            it["target_label"] == "__address__" && it["replacement"] == web_config::PROBER
        })
}

/// The jobs that have a pool for checks. It stays when its last check goes: Prometheus writes no stale markers for the
/// targets of a pool that is removed, so their last samples would raise alerts for five more minutes.
pub(super) fn jobs(state: &DeclaredState) -> impl Iterator<Item = &Resource> {
    let with_checks: BTreeSet<String> = all(state).map(|it| it.target.job).collect();
    state
        .of(Kind::ScrapeJob)
        .filter(move |job| is_website_job(&job.spec) || with_checks.contains(job.name.as_str()))
}

/// No project has this name, so it is no pool of [`super::claims`].
pub(super) fn pool_name(job: &str) -> String {
    format!("{job}@:checks")
}

/// The settings of the pool for a job's checks.
pub(super) fn pool(context: &Context<'_>, job: &Value, prober: &str) -> Map<String, Value> {
    let mut pool = Map::new();
    for field in ["scrape_interval", "scrape_timeout"] {
        pool.extend(job.get(field).map(|value| (field.to_owned(), value.clone())));
    }
    let steps = json!([
        {"source_labels": ["__address__"], "target_label": "__param_target"},
        {"source_labels": ["__address__"], "target_label": "instance"},
        {"replacement": prober, "target_label": "__address__"},
    ]);
    pool.extend([
        ("metrics_path".to_owned(), json!("/probe")),
        ("relabel_configs".to_owned(), steps),
        ("basic_auth".to_owned(), web_config::login(context)),
        ("follow_redirects".to_owned(), json!(false)),
    ]);
    blackbox_exporter::send_encoded(context, prober, &mut pool);
    pool
}

/// The labels that a target needs in that pool.
pub(super) fn labels(context: &Context<'_>, name: &str, job: &str, check: &HttpCheck) -> Labels {
    let declared = context.state.get(Kind::ScrapeJob, job);
    let label = declared.and_then(|it| ScrapeJob::label(&it.spec));
    let mut labels = Labels::from([
        ("job".to_owned(), label.unwrap_or_else(|| job.to_owned())),
        (MODULE_LABEL.to_owned(), module_name(name)),
    ]);
    if let Some(interval) = &check.interval {
        // Prometheus drops a target whose timeout is above its interval.
        let timeout = declared.and_then(|job| job.spec["scrape_timeout"].as_str());
        let timeout = timeout.unwrap_or(&context.settings.prometheus.scrape_timeout);
        if duration_ms(timeout) > duration_ms(interval) {
            labels.insert("__scrape_timeout__".to_owned(), interval.clone());
        }
        labels.insert("__scrape_interval__".to_owned(), interval.clone());
    }
    labels
}

/// The modules by name. Their secrets are added to `component`.
pub(super) fn modules(context: &Context<'_>, component: &mut Component) -> Map<String, Value> {
    let dir = context.facts.secrets_of(&component.name);
    let mut modules = Map::new();
    for Website { object, target, mut check } in all(context.state) {
        let name = object.name.as_str();
        // Admission refuses this, but two writes that were each valid alone can add up to it.
        if owner::misused(Kind::Target, name, &object.spec, context.state).is_empty() {
            let used = references(Kind::Target, &object.spec).into_iter();
            for secret in used.filter(|it| it.kind == Kind::Secret) {
                component.secret_projects.insert(secret.name.clone(), target.project.clone());
                component.secrets.insert(secret.name);
            }
        } else {
            (check.basic_auth, check.authorization) = (None, None);
        }
        let mut module = module(&check);
        if let Some(http) = module["http"].as_object_mut() {
            secrets::use_secret_files(http, &dir);
        }
        modules.insert(module_name(name), module);
    }
    component.secrets_dir = Some(dir);
    modules
}

/// Its login still names a secret.
pub(super) fn module(check: &HttpCheck) -> Value {
    let timeout = blackbox_exporter::timeout(check.timeout.as_deref());
    json!({"prober": "http", "timeout": timeout, "http": http(check)})
}

fn http(check: &HttpCheck) -> Map<String, Value> {
    let codes: Vec<u16> = check.status.iter().filter_map(|it| status_codes(it)).flatten().collect();
    let pattern = |text: &Option<String>| text.as_deref().map(|text| [re2::quote(text)]);
    let mut tls = json!({"insecure_skip_verify": check.insecure_skip_verify});
    if let Some(ca) = &check.ca {
        tls["ca"] = json!(ca);
    }
    let fields = json!({
        "preferred_ip_protocol": "ip4",
        "valid_status_codes": codes,
        "fail_if_body_not_matches_regexp": pattern(&check.contains),
        "fail_if_body_matches_regexp": pattern(&check.excludes),
        "fail_if_body_json_not_matches_cel": check.json.as_ref().map(cel),
        "body_size_limit": reads_body(check).then_some(BODY_LIMIT),
        "method": check.method,
        "body": check.body,
        "headers": check.headers,
        "basic_auth": check.basic_auth,
        "authorization": check.authorization,
        "follow_redirects": follows_redirects(check),
        "tls_config": tls,
    });
    let Value::Object(mut fields) = fields else { return Map::new() };
    fields.retain(|_, value| !value.is_null());
    fields
}

/// The exporter follows all redirects or none, and would take login, headers and body along. A condition on the body
/// would reveal whatever a redirect leads to, such as another project's exporter.
#[must_use]
pub fn follows_redirects(check: &HttpCheck) -> bool {
    let mut codes = check.status.iter().filter_map(|it| status_codes(it)).flatten();
    let expects_redirect = codes.any(|code| (300..400).contains(&code));
    is_plain_request(check) && !expects_redirect && !reads_body(check)
}

const fn reads_body(check: &HttpCheck) -> bool {
    check.contains.is_some() || check.excludes.is_some() || check.json.is_some()
}

fn is_plain_request(check: &HttpCheck) -> bool {
    matches!(check.method.as_deref(), None | Some("GET" | "HEAD"))
        && check.body.is_none()
        && check.headers.is_empty()
        && check.basic_auth.is_none()
        && check.authorization.is_none()
}

/// A condition in the exporter's expression language, in which JSON strings are valid literals.
fn cel(JsonCondition { path, equals }: &JsonCondition) -> String {
    let step = |part: &str| match part.parse::<u32>() {
        Ok(position) => format!("[{position}]"),
        Err(_) => format!("[{}]", json!(part)),
    };
    let value = format!("body{}", path.split('.').map(step).collect::<String>());
    let literal = match serde_json::from_str::<Value>(equals) {
        Ok(Value::Number(number)) => number.as_f64().map(|number| format!("{number:?}")),
        Ok(other @ (Value::Bool(_) | Value::Null)) => Some(other.to_string()),
        _ => None,
    };
    let as_text = format!("{value} == {}", json!(equals));
    literal.map_or_else(|| as_text.clone(), |literal| format!("{as_text} || {value} == {literal}"))
}
