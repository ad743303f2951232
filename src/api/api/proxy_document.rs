//! Expands the proxies' wildcard routes in the OpenAPI document to the paths and parameters of their allow lists.

use crate::described::set_error_format;
use serde_json::{Map, Value, json};
use watchkeep_api_query::REGION_PATHS;
use watchkeep_render::{ALERTMANAGER, PROMETHEUS};
use watchkeep_scope::paths::{ParameterKind, Path};
use watchkeep_web::error_format::ErrorFormat;

const FORM: &str = "application/x-www-form-urlencoded";

/// Replaces each program's wildcard; operations that are in the document already stay as they are.
pub(crate) fn expand(document: &mut Value) {
    let Some(all) = document["paths"].as_object_mut() else { return };
    for program in [&PROMETHEUS, &ALERTMANAGER] {
        let component = program.name();
        let Some(wildcard) = all.remove(&format!("/{component}/{{*path}}")) else { continue };
        let own = program.api.iter().map(|entry| (entry.path.to_owned(), entry));
        let of_regions = program.api.iter().filter(|entry| REGION_PATHS.contains(&entry.path));
        let of_regions = of_regions.map(|it| (format!("/regions/{{region}}{}", it.path), it));
        for (below, entry) in own.chain(of_regions) {
            let path = format!("/{component}{below}");
            let format = ErrorFormat::of(&path);
            let item = all.entry(path).or_insert_with(|| json!({}));
            for (method, wildcard) in wildcard.as_object().into_iter().flatten() {
                if (entry.form || method == "get") && item.get(method).is_none() {
                    item[method] = operation(method, wildcard, &below, entry);
                    set_error_format(&mut item[method]["responses"], format);
                }
            }
        }
    }
}

fn operation(method: &str, wildcard: &Value, path: &str, entry: &Path) -> Value {
    let mut operation = wildcard.clone();
    let words: Vec<&str> = path.split(|c: char| !c.is_ascii_alphanumeric()).collect();
    let words: Vec<&str> = words.into_iter().filter(|word| !word.is_empty()).collect();
    let id = wildcard["operationId"].as_str().unwrap_or_default();
    operation["operationId"] = format!("{id}_{}", words.join("_")).into();
    let mut parameters: Vec<Value> = in_path(path).collect();
    if method == "post" {
        operation["requestBody"] = form(entry);
    } else {
        parameters.extend(entry.parameters.iter().map(|(name, kind)| {
            json!({"name": name, "in": "query", "required": is_required(*kind), "schema": schema(*kind)})
        }));
    }
    operation["parameters"] = parameters.into();
    let media_type = if entry.path == "/federate" { "text/plain" } else { "application/json" };
    let responses = &mut operation["responses"];
    responses["200"] =
        json!({"description": "As the program answers", "content": {media_type: {}}});
    for status in ["4XX", "503"] {
        responses[status]["description"] = "A problem, or the program's own words".into();
        // Prometheus returns errors as JSON on its API, and as plain text elsewhere.
        responses[status]["content"][media_type] = json!({});
    }
    operation
}

/// `{name}` and the like.
fn in_path(path: &str) -> impl Iterator<Item = Value> + '_ {
    let names = path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    names.map(
        |name| json!({"name": name, "in": "path", "required": true, "schema": {"type": "string"}}),
    )
}

fn form(entry: &Path) -> Value {
    let fields = entry.parameters.iter();
    let properties: Map<String, Value> =
        fields.clone().map(|(name, kind)| ((*name).to_owned(), schema(*kind))).collect();
    let required: Vec<&str> =
        fields.filter(|(_, kind)| is_required(*kind)).map(|(name, _)| *name).collect();
    let schema = json!({"type": "object", "properties": properties, "required": required});
    json!({"required": !required.is_empty(), "content": {FORM: {"schema": schema}}})
}

const fn is_required(kind: ParameterKind) -> bool {
    matches!(kind, ParameterKind::Expression | ParameterKind::SelectorsNeeded)
}

fn schema(kind: ParameterKind) -> Value {
    match kind {
        ParameterKind::Expression | ParameterKind::Once => json!({"type": "string"}),
        ParameterKind::Selectors | ParameterKind::Often => {
            json!({"type": "array", "items": {"type": "string"}})
        }
        ParameterKind::SelectorsNeeded => {
            json!({"type": "array", "items": {"type": "string"}, "minItems": 1})
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_allowed_path_is_documented_with_its_parameters() {
        let wildcard = |methods: &[&str]| {
            let one = |method: &&str| {
                (
                    (*method).to_owned(),
                    json!({"operationId": method, "responses": {"4XX": {}, "503": {}}}),
                )
            };
            Value::Object(methods.iter().map(one).collect())
        };
        let mut document = json!({"paths": {
            "/prometheus/{*path}": wildcard(&["get", "post"]),
            "/alertmanager/{*path}": wildcard(&["get"]),
            "/alertmanager/api/v2/silences": {"get": "as it was"},
        }});
        expand(&mut document);
        let all = document["paths"].as_object().unwrap();
        assert_eq!(all.len(), PROMETHEUS.api.len() + REGION_PATHS.len() + ALERTMANAGER.api.len());
        assert_eq!(all["/alertmanager/api/v2/silences"]["get"], "as it was");
        let query = &all["/prometheus/api/v1/query"];
        assert_eq!(query["get"]["parameters"][0]["required"], true);
        let form = &query["post"]["requestBody"]["content"][FORM]["schema"];
        assert_eq!(form["required"], json!(["query"]));
        assert!(all["/prometheus/federate"].get("post").is_none());
        let values = &all["/prometheus/api/v1/label/{name}/values"]["get"];
        assert_eq!(values["parameters"][0]["in"], "path");
        assert_eq!(values["operationId"], "get_api_v1_label_name_values");
    }
}
