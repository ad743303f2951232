//! Merges the API responses of several shards into the one that a single Prometheus with all targets would give. Pure.

use bytes::Bytes;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};

const RULES: &str = "/api/v1/rules";
const ALERTS: &str = "/api/v1/alerts";
const TARGETS: &str = "/api/v1/targets";
/// The paths whose responses can be merged: each shard has a part, and the parts make the whole.
const PATHS: [&str; 9] = [
    RULES,
    TARGETS,
    ALERTS,
    "/api/v1/labels",
    "/api/v1/metadata",
    "/api/v1/query_exemplars",
    "/api/v1/series",
    "/api/v1/status/buildinfo",
    "/api/v1/targets/metadata",
];

pub(super) fn can_merge(path: &str) -> bool {
    PATHS.contains(&path) || path.starts_with("/api/v1/label/")
}

/// Whether Thanos Rule contributes to the response, too.
pub(super) fn is_about_rules(path: &str) -> bool {
    path == RULES || path == ALERTS
}

/// Merges the successful `responses` of one or more shards to `path`. `missing` are further warnings.
pub(super) fn join<'a>(
    path: &str,
    responses: impl Iterator<Item = &'a [u8]>,
    missing: impl Iterator<Item = String>,
) -> serde_json::Result<Bytes> {
    let mut parts = Vec::new();
    let mut warnings = Vec::new();
    for response in responses {
        let mut response: Map<String, Value> = serde_json::from_slice(response)?;
        if let Some(Value::Array(own_warnings)) = response.remove("warnings") {
            warnings.extend(own_warnings);
        }
        parts.extend(response.remove("data"));
    }
    warnings.extend(missing.map(Value::from));
    let mut joined = json!({"status": "success", "data": merge_data(path, parts)});
    if !warnings.is_empty() {
        joined["warnings"] = warnings.into();
    }
    Ok(joined.to_string().into())
}

fn merge_data(path: &str, parts: Vec<Value>) -> Value {
    match path {
        RULES => rules(parts),
        ALERTS => parts.into_iter().map(alerts).reduce(union).unwrap_or_default(),
        TARGETS => targets(parts),
        _ => parts.into_iter().reduce(union).unwrap_or_default(),
    }
}

/// The union of two lists, or of two objects field by field. For other values the first wins.
fn union(one: Value, other: Value) -> Value {
    match (one, other) {
        (Value::Array(mut one), Value::Array(other)) => {
            let mut known: HashSet<String> = one.iter().map(identity).collect();
            one.extend(other.into_iter().filter(|item| known.insert(identity(item))));
            one.into()
        }
        (Value::Object(mut one), Value::Object(other)) => {
            for (name, theirs) in other {
                let both = match one.remove(&name) {
                    Some(ours) => union(ours, theirs),
                    None => theirs,
                };
                one.insert(name, both);
            }
            one.into()
        }
        (one, _) => one,
    }
}

/// The key by which duplicates are found, without fields that change over time: the labels of an alert, the pool and the
/// discovered labels of a target, and the whole item otherwise.
fn identity(item: &Value) -> String {
    let part = |name: &str| item.get(name).filter(|part| part.is_object());
    match (part("discoveredLabels"), part("labels")) {
        (Some(discovered), _) => format!("{}{discovered}", item["scrapePool"]),
        (None, Some(labels)) => labels.to_string(),
        (None, None) => item.to_string(),
    }
}

/// Each shard drops the targets of the others, so a target counts as dropped only if all shards drop it.
fn targets(parts: Vec<Value>) -> Value {
    let list = |part: &Value, name: &str| part[name].as_array().cloned().unwrap_or_default();
    let discovered = |target: &Value| target["discoveredLabels"].to_string();
    let dropped = parts.iter().map(|part| list(part, "droppedTargets"));
    let dropped = dropped.reduce(|ours, theirs| {
        let theirs: BTreeSet<String> = theirs.iter().map(discovered).collect();
        ours.into_iter().filter(|target| theirs.contains(&discovered(target))).collect()
    });
    let dropped = dropped.unwrap_or_default();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for target in &dropped {
        let job = target["discoveredLabels"]["job"].as_str().unwrap_or_default();
        *counts.entry(job.to_owned()).or_default() += 1;
    }
    // A target that is moving to another shard is in that shard's list already.
    let stays =
        |target: &Value| !target["scrapePool"].as_str().is_some_and(watchkeep_render::is_moving);
    let active = parts
        .iter()
        .map(|part| -> Value { list(part, "activeTargets").into_iter().filter(stays).collect() });
    let active = active.reduce(union).unwrap_or_default();
    json!({"activeTargets": active, "droppedTargets": dropped, "droppedTargetCounts": counts})
}

/// Thanos Rule capitalises the field, and has `null` for an empty list.
fn alerts(mut part: Value) -> Value {
    let list =
        ["alerts", "Alerts"].into_iter().find_map(|name| part.get_mut(name).map(Value::take));
    json!({"alerts": list.filter(Value::is_array).unwrap_or_else(|| json!([]))})
}

/// Thanos Rule shows its external labels as those of each rule.
fn drop_external_labels(group: &mut Value) {
    let rules = group.get_mut("rules").and_then(Value::as_array_mut).into_iter().flatten();
    for labels in rules.filter_map(|rule| rule.get_mut("labels")?.as_object_mut()) {
        labels.retain(|name, _| watchkeep_render::entry::stripped_labels().all(|it| it != name));
    }
}

/// All shards have the same rules, and each the alerts of its own targets.
fn rules(parts: Vec<Value>) -> Value {
    let mut groups: Vec<Value> = Vec::new();
    let mut known: BTreeMap<String, usize> = BTreeMap::new();
    for mut part in parts {
        let Some(Value::Array(theirs)) = part.get_mut("groups").map(Value::take) else { continue };
        for mut group in theirs {
            drop_external_labels(&mut group);
            match known.get(&group["name"].to_string()) {
                Some(position) => merge_group(&mut groups[*position], &group),
                None => {
                    known.insert(group["name"].to_string(), groups.len());
                    groups.push(group);
                }
            }
        }
    }
    json!({ "groups": groups })
}

fn merge_group(ours: &mut Value, theirs: &Value) {
    let Some(rules) = ours.get_mut("rules").and_then(Value::as_array_mut) else { return };
    let theirs = theirs["rules"].as_array().into_iter().flatten();
    // While a change goes live one shard may have a rule that the other has not.
    for (ours, theirs) in rules.iter_mut().zip(theirs).filter(|(a, b)| a["name"] == b["name"]) {
        if ours.get("alerts").is_some() {
            ours["alerts"] = union(ours["alerts"].take(), theirs["alerts"].clone());
        }
        if severity(theirs) > severity(ours) {
            ours["state"] = theirs["state"].clone();
        }
        if theirs["health"] == "err" {
            (ours["health"], ours["lastError"]) =
                (theirs["health"].clone(), theirs["lastError"].clone());
        }
    }
}

fn severity(rule: &Value) -> usize {
    let states = ["inactive", "pending", "firing"];
    states.iter().position(|state| rule["state"] == *state).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn joined(path: &str, parts: [Value; 2]) -> Value {
        let bodies = parts.map(|data| json!({"status": "success", "data": data}).to_string());
        let bodies = bodies.iter().map(String::as_bytes);
        serde_json::from_slice(&join(path, bodies, std::iter::empty()).unwrap()).unwrap()
    }

    #[test]
    fn duplicates_are_merged() {
        let merged = joined("/api/v1/labels", [json!(["a", "job"]), json!(["b", "job"])]);
        assert_eq!(merged, json!({"status": "success", "data": ["a", "job", "b"]}));
        let alert = |name: &str, at: &str| json!({"labels": {"alertname": name}, "activeAt": at});
        let alerts = [
            json!({"alerts": [alert("Down", "1"), alert("X", "1")]}),
            json!({"alerts": [alert("Down", "2"), alert("Y", "2")]}),
        ];
        let merged = joined("/api/v1/alerts", alerts)["data"]["alerts"].clone();
        assert_eq!(merged, json!([alert("Down", "1"), alert("X", "1"), alert("Y", "2")]));
        let metadata = joined(
            "/api/v1/metadata",
            [json!({"up": [{"type": "gauge"}]}), json!({"up": [{"type": "gauge"}], "x": []})],
        );
        assert_eq!(metadata["data"], json!({"up": [{"type": "gauge"}], "x": []}));
    }

    #[test]
    fn a_target_that_another_shard_scrapes_is_not_dropped() {
        let target = |address: &str| json!({"discoveredLabels": {"__address__": address, "job": "node"}, "scrapePool": "node"});
        let part = |active: &[&str], dropped: &[&str]| {
            let all = |of: &[&str]| of.iter().map(|address| target(address)).collect::<Vec<_>>();
            json!({"activeTargets": all(active), "droppedTargets": all(dropped)})
        };
        let parts = [part(&["own", "a"], &["b", "off"]), part(&["own", "b"], &["a", "off"])];
        let merged = joined(TARGETS, parts)["data"].clone();
        assert_eq!(merged["activeTargets"], json!([target("own"), target("a"), target("b")]));
        assert_eq!(merged["droppedTargets"], json!([target("off")]));
        assert_eq!(merged["droppedTargetCounts"], json!({"node": 1}));
    }

    #[test]
    fn a_rule_has_the_alerts_of_all_shards_and_the_worst_of_their_states() {
        let part = |state: &str, alerts: &[&str], health: &str| {
            let alerts: Vec<_> = alerts.iter().map(|on| json!({"labels": {"on": on}})).collect();
            json!({"groups": [{"name": "g", "file": state, "rules": [
                {"name": "Down", "state": state, "alerts": alerts, "health": health}]}]})
        };
        let parts = [part("pending", &["a"], "ok"), part("firing", &["b", "c"], "err")];
        let merged = joined(RULES, parts)["data"]["groups"].clone();
        assert_eq!(merged.as_array().unwrap().len(), 1);
        let rule = &merged[0]["rules"][0];
        assert_eq!((&rule["state"], &rule["health"]), (&"firing".into(), &"err".into()));
        assert_eq!(rule["alerts"].as_array().unwrap().len(), 3);
    }

    #[test]
    fn a_missing_shard_is_a_warning_and_queries_cannot_be_merged() {
        let body = br#"{"status":"success","data":["a"],"warnings":["b"]}"#;
        let merged = join("/api/v1/labels", [&body[..]].into_iter(), ["c".to_owned()].into_iter());
        let merged: Value = serde_json::from_slice(&merged.unwrap()).unwrap();
        assert_eq!(merged["warnings"], json!(["b", "c"]));
        assert!(!can_merge("/api/v1/query") && !can_merge("/federate"));
    }
}
