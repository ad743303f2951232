//! A three-way merge of JSON: applies a pack's changes to an object that users may have changed.

use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// The keys that identify an item of a list: rules, panels, queries, variables, an exporter's secrets.
const KEYS: [&str; 6] = ["alert", "record", "id", "refId", "name", "secret"];

/// The three versions of one value; `None` = absent.
#[derive(Clone, Copy)]
pub(crate) struct Versions<'v> {
    pub(crate) old: Option<&'v Value>,
    pub(crate) current: Option<&'v Value>,
    pub(crate) new: Option<&'v Value>,
}

/// Where both sides have changed, the current value stays, and its path is added to `kept`.
pub(crate) fn merge(versions: Versions<'_>, path: &str, kept: &mut Vec<String>) -> Option<Value> {
    let Versions { old, current, new } = versions;
    if old == new || current == new {
        return current.cloned();
    }
    if old == current {
        return new.cloned();
    }
    let parts = [old, current, new].map(|value| value.and_then(parts));
    let ([Some(old), Some(present), Some(next)], true) =
        (parts, current.map(Value::is_array) == new.map(Value::is_array))
    else {
        kept.push(path.to_owned());
        return current.cloned();
    };
    let by_key = [&old, &present, &next].map(|parts| {
        parts.iter().map(|(key, value)| (key.as_str(), *value)).collect::<BTreeMap<_, _>>()
    });
    let added = next.iter().filter(|(key, _)| !by_key[1].contains_key(key.as_str()));
    let merged = present.iter().chain(added).filter_map(|(key, _)| {
        let [old, current, new] = by_key.each_ref().map(|it| it.get(key.as_str()).copied());
        let value = merge(Versions { old, current, new }, &format!("{path}/{key}"), kept)?;
        Some((key.clone(), value))
    });
    Some(match current {
        Some(Value::Array(_)) => merged.map(|(_, value)| value).collect(),
        _ => Value::Object(merged.collect::<Map<_, _>>()),
    })
}

/// The fields of a mapping, or the items of a list by their names. `None` = it is merged as a whole.
fn parts(value: &Value) -> Option<Vec<(String, &Value)>> {
    match value {
        Value::Object(fields) => Some(fields.iter().map(|(key, it)| (key.clone(), it)).collect()),
        Value::Array(items) => {
            let mut counts: BTreeMap<String, usize> = BTreeMap::new();
            let mut key = |item: &Value| {
                let name = KEYS.iter().find_map(|key| item.get(key))?;
                let name = name.as_str().map_or_else(|| name.to_string(), str::to_owned);
                // One alert may have a rule for each severity.
                let count =
                    *counts.entry(name.clone()).and_modify(|count| *count += 1).or_insert(1);
                Some(if count == 1 { name } else { format!("{name} ({count})") })
            };
            items.iter().map(|item| Some((key(item)?, item))).collect()
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn merged(old: &Value, current: &Value, new: &Value) -> (Value, Vec<String>) {
        let mut kept = Vec::new();
        let versions = Versions { old: Some(old), current: Some(current), new: Some(new) };
        (merge(versions, "", &mut kept).unwrap(), kept)
    }

    #[test]
    fn rules_are_merged_by_name_and_field_and_peoples_changes_win() {
        let rule = |alert: &str, expr: &str, wait: &str| json!({"alert": alert, "expr": expr, "for": wait});
        let old = json!([
            rule("Both", "a", "1m"),
            rule("Both", "b", "1m"),
            rule("Dropped", "a", "1m"),
            rule("Deleted", "a", "1m"),
            rule("Edited", "a", "1m"),
        ]);
        let current = json!([
            rule("Own", "a", "1m"),
            rule("Both", "a", "9m"),
            rule("Both", "mine", "1m"),
            rule("Dropped", "a", "1m"),
            rule("Edited", "a", "9m"),
        ]);
        let new = json!([
            rule("Both", "better", "1m"),
            rule("Both", "better", "2m"),
            rule("Deleted", "better", "1m"),
            rule("New", "a", "1m"),
        ]);
        let expected = json!([
            rule("Own", "a", "1m"),
            rule("Both", "better", "9m"),
            rule("Both", "mine", "2m"),
            rule("Edited", "a", "9m"),
            rule("New", "a", "1m"),
        ]);
        let kept = ["/Both (2)/expr", "/Edited", "/Deleted"].map(str::to_owned).to_vec();
        assert_eq!(merged(&old, &current, &new), (expected, kept));
    }

    #[test]
    fn a_list_without_names_and_a_value_of_another_type_are_kept_whole() {
        let old = json!({"hosts": ["a"], "x": {"name": 1}});
        let current = json!({"hosts": ["a", "b"], "x": [{"name": 1}]});
        let new = json!({"hosts": ["c"], "x": {"name": 2}});
        let kept = vec!["/hosts".to_owned(), "/x".to_owned()];
        assert_eq!(merged(&old, &current, &new), (current, kept));
    }
}
