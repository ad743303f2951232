//! Filters responses of Prometheus and Alertmanager down to what is in scope.
//!
//! An item belongs to the project in its labels; without one it is hidden. The upper levels of a response are copied
//! field by field, so that a field added by a later version stays hidden until it is allowed here.

use super::{Projects, paths::ResponseFilter, projects::LABEL, request::Bounds};
use serde_json::{Map, Value, json};
use watchkeep_model::re2;

/// The response has an unknown structure, and so cannot be filtered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the answer has another form than is known, and so cannot be cut down to a scope")]
pub struct Unreadable;

/// The part of a response that is in scope; `None` if it is about a single item that is not. `is_visible` says whether
/// the name of a time interval may be shown. On an error nothing may be shown.
pub fn filter(
    kind: ResponseFilter,
    body: &[u8],
    bounds: &Bounds,
    projects: &Projects,
    is_visible: &dyn Fn(&str) -> bool,
) -> Result<Option<Vec<u8>>, Unreadable> {
    if kind == ResponseFilter::Confined || projects.is_all() {
        return Ok(Some(body.to_vec()));
    }
    let parsed: Value = serde_json::from_slice(body).map_err(|_| Unreadable)?;
    let Some(filtered) = filtered(kind, parsed, bounds, projects, is_visible)? else {
        return Ok(None);
    };
    serde_json::to_vec(&filtered).map(Some).map_err(|_| Unreadable)
}

fn filtered(
    kind: ResponseFilter,
    parsed: Value,
    bounds: &Bounds,
    projects: &Projects,
    is_visible: &dyn Fn(&str) -> bool,
) -> Result<Option<Value>, Unreadable> {
    let success = |data: Value| json!({"status": "success", "data": data});
    Ok(Some(match kind {
        ResponseFilter::Confined => return Err(Unreadable),
        ResponseFilter::Rules => success(rules(data(parsed)?, projects)?),
        ResponseFilter::Alerts => {
            let alerts = in_scope(list(&mut data(parsed)?, "alerts")?, "labels", projects);
            success(json!({ "alerts": alerts }))
        }
        ResponseFilter::Targets => success(targets(data(parsed)?, projects)?),
        ResponseFilter::TargetsMetadata => success(in_scope(data(parsed)?, "target", projects)),
        ResponseFilter::Metadata => {
            success(metadata(in_scope(data(parsed)?, "target", projects), bounds))
        }
        ResponseFilter::Received => {
            hide_time_intervals(in_scope(array(parsed)?, "labels", projects), is_visible)
        }
        ResponseFilter::Groups => groups(array(parsed)?, projects, is_visible)?,
        ResponseFilter::Silences => only(array(parsed)?, |silence| is_within(silence, projects)),
        ResponseFilter::Silence if parsed.is_object() => {
            return Ok(Some(parsed).filter(|silence| is_within(silence, projects)));
        }
        ResponseFilter::Silence => return Err(Unreadable),
    }))
}

/// The `data` of a successful response of Prometheus.
fn data(mut response: Value) -> Result<Value, Unreadable> {
    if response["status"] != "success" {
        return Err(Unreadable);
    }
    response.get_mut("data").map(Value::take).ok_or(Unreadable)
}

fn array(value: Value) -> Result<Value, Unreadable> {
    if value.is_array() { Ok(value) } else { Err(Unreadable) }
}

fn list(value: &mut Value, field: &str) -> Result<Value, Unreadable> {
    match value.get_mut(field).map(Value::take) {
        Some(Value::Null) => Ok(Value::Array(Vec::new())),
        Some(found) => array(found),
        None => Err(Unreadable),
    }
}

/// The items for which `keep` is true; none if `items` is not an array.
fn only(items: Value, keep: impl Fn(&Value) -> bool) -> Value {
    let items = if let Value::Array(items) = items { items } else { Vec::new() };
    Value::Array(items.into_iter().filter(|item| keep(item)).collect())
}

/// The items whose labels in `field` are in scope.
fn in_scope(items: Value, field: &str, projects: &Projects) -> Value {
    only(items, |item| item[field][LABEL].as_str().is_some_and(|name| projects.holds(name)))
}

/// The fields of an object that are in `names`.
fn fields(object: &mut Value, names: &[&str]) -> Map<String, Value> {
    let field = |name: &&str| Some(((*name).to_owned(), object.get_mut(*name)?.take()));
    names.iter().filter_map(field).collect()
}

fn rules(mut data: Value, projects: &Projects) -> Result<Value, Unreadable> {
    const GROUP: &[&str] =
        &["name", "file", "interval", "limit", "evaluationTime", "lastEvaluation"];
    let mut groups = Vec::new();
    for mut group in elements(list(&mut data, "groups")?) {
        let mut rules = in_scope(list(&mut group, "rules")?, "labels", projects);
        for rule in rules.as_array_mut().into_iter().flatten() {
            if let Some(alerts) = rule.get_mut("alerts") {
                *alerts = in_scope(alerts.take(), "labels", projects);
            }
        }
        if rules.as_array().is_some_and(|rules| !rules.is_empty()) {
            let mut filtered = fields(&mut group, GROUP);
            filtered.insert("rules".to_owned(), rules);
            groups.push(Value::Object(filtered));
        }
    }
    Ok(json!({ "groups": groups }))
}

fn elements(value: Value) -> Vec<Value> {
    if let Value::Array(items) = value { items } else { Vec::new() }
}

/// Omits the dropped targets, whose project is unknown, and the labels from service discovery.
fn targets(mut data: Value, projects: &Projects) -> Result<Value, Unreadable> {
    let mut active = in_scope(list(&mut data, "activeTargets")?, "labels", projects);
    for target in active.as_array_mut().into_iter().flatten() {
        target["discoveredLabels"] = json!({});
    }
    Ok(json!({ "activeTargets": active, "droppedTargets": [], "droppedTargetCounts": {} }))
}

/// `{metric: [{type, help, unit}]}`, each entry once.
fn metadata(items: Value, bounds: &Bounds) -> Value {
    let mut metrics = Map::new();
    for mut item in elements(items) {
        let named = item.get_mut("metric").map(Value::take).unwrap_or_default();
        let named = named.as_str().filter(|name| !name.is_empty()).map(str::to_owned);
        let Some(metric) = named.or_else(|| bounds.metric.clone()) else { continue };
        let entry = Value::Object(fields(&mut item, &["type", "help", "unit"]));
        let full = bounds.metrics.is_some_and(|max| metrics.len() >= max);
        if full && !metrics.contains_key(&metric) {
            continue;
        }
        let entries = metrics.entry(metric).or_insert_with(|| json!([]));
        let Value::Array(entries) = entries else { continue };
        let room = bounds.per_metric.is_none_or(|max| entries.len() < max);
        if room && !entries.contains(&entry) {
            entries.push(entry);
        }
    }
    Value::Object(metrics)
}

/// Removes the time intervals that the client may not see from each alert's `mutedBy`.
fn hide_time_intervals(mut alerts: Value, is_visible: &dyn Fn(&str) -> bool) -> Value {
    for alert in alerts.as_array_mut().into_iter().flatten() {
        if let Some(names) = alert.pointer_mut("/status/mutedBy") {
            *names = only(names.take(), |name| name.as_str().is_some_and(is_visible));
        }
    }
    alerts
}

fn groups(
    parsed: Value,
    projects: &Projects,
    is_visible: &dyn Fn(&str) -> bool,
) -> Result<Value, Unreadable> {
    let mut groups = Vec::new();
    for mut group in elements(parsed) {
        let alerts = hide_time_intervals(
            in_scope(list(&mut group, "alerts")?, "labels", projects),
            is_visible,
        );
        if alerts.as_array().is_some_and(|alerts| !alerts.is_empty()) {
            let mut filtered = fields(&mut group, &["labels", "receiver"]);
            filtered.insert("alerts".to_owned(), alerts);
            groups.push(Value::Object(filtered));
        }
    }
    Ok(Value::Array(groups))
}

/// Whether every alert that a silence could match is in scope: one of its matchers names only projects in scope.
pub(super) fn is_within(silence: &Value, projects: &Projects) -> bool {
    named_projects(silence).any(|names| names.iter().all(|name| projects.holds(name)))
}

/// For each matcher that restricts a silence to named projects, those projects. A regex counts only if it is a plain
/// list of names.
pub(super) fn named_projects(silence: &Value) -> impl Iterator<Item = Vec<String>> {
    let names = |matcher: &Value| {
        let value = matcher["value"].as_str()?;
        let selects = matcher["name"] == LABEL && matcher["isEqual"] != false;
        match matcher["isRegex"].as_bool()? {
            _ if !selects => None,
            false => Some(vec![value.to_owned()]),
            true => re2::alternatives(value),
        }
    };
    let matchers = silence["matchers"].as_array().map(Vec::as_slice).unwrap_or_default();
    matchers.iter().filter_map(names).filter(|names| !names.is_empty())
}

#[cfg(test)]
mod tests;
