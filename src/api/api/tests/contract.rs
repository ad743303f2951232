//! The contract: every route declares who may use it, and the document is the committed one.

use super::*;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_admission::schema::schema;
use watchkeep_model::Kind;

#[test]
fn the_document_has_every_declared_route_with_its_policy() {
    let built = crate::build(&closed());
    let document = crate::described::document(crate::build(&closed()));
    let paths = document["paths"].as_object().unwrap();
    let mut documented = BTreeSet::new();
    for (path, item) in paths {
        for (method, operation) in item.as_object().unwrap() {
            let policy = operation["x-wk-policy"].as_str();
            assert!(policy.is_some(), "{method} {path} has no policy");
            let id = operation["operationId"].as_str().unwrap_or_default().to_owned();
            assert!(!id.is_empty() && documented.insert(id.clone()), "{method} {path}: id {id}");
        }
    }
    // The proxy's wildcards are expanded to single paths.
    let is_wild = |route: &&watchkeep_web::router::RoutePolicy| route.path.contains("{*path}");
    let (wild, plain): (Vec<_>, Vec<_>) = built.declared.iter().partition(is_wild);
    for route in plain {
        let pointer = route.path.replace("{*", "{").replace('/', "~1");
        let found = document.pointer(&format!("/paths/{pointer}/{}", route.method.to_lowercase()));
        assert!(found.is_some(), "{} {} is in no document", route.method, route.path);
    }
    for route in wild {
        let prefix = route.path.trim_end_matches("{*path}");
        let method = route.method.to_lowercase();
        let below = paths
            .iter()
            .filter(|(path, item)| path.starts_with(prefix) && item.get(&method).is_some());
        assert!(below.count() > 3, "{} {} is in no document", route.method, route.path);
    }
}

#[test]
fn every_operation_documents_its_responses() {
    let document = crate::described::document(crate::build(&closed()));
    for (path, item) in document["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let responses = operation["responses"].as_object().unwrap();
            let successes = responses.keys().filter(|status| status.starts_with(['2', '3']));
            assert!(successes.count() > 0, "{method} {path} never succeeds");
            let known = |status: &String| status == "503" || !status.starts_with(['5', 'd']);
            assert!(responses.keys().all(known), "{method} {path} may answer anything");
            assert!(
                responses.contains_key("4XX") && responses.contains_key("503"),
                "{method} {path}"
            );
        }
    }
}

#[test]
fn references_within_the_document_resolve() {
    fn walk(value: &Value, root: &Value, dangling: &mut BTreeSet<String>) {
        match value {
            Value::Object(fields) => {
                if let Some(Value::String(to)) = fields.get("$ref") {
                    let found = to.strip_prefix('#').and_then(|pointer| root.pointer(pointer));
                    if found.is_none() {
                        dangling.insert(to.clone());
                    }
                }
                fields.values().for_each(|value| walk(value, root, dangling));
            }
            Value::Array(items) => items.iter().for_each(|value| walk(value, root, dangling)),
            _ => {}
        }
    }
    let document = crate::described::document(crate::build(&closed()));
    let mut dangling = BTreeSet::new();
    walk(&document, &document, &mut dangling);
    assert!(dangling.is_empty(), "{dangling:?}");
}

#[test]
fn the_committed_document_matches_the_code() {
    assert_committed("openapi.json", &crate::described::document(crate::build(&closed())));
}

#[test]
fn the_committed_schemas_match_the_code() {
    let schemas = Kind::ALL.iter().map(|kind| (kind.singular().to_owned(), schema(*kind)));
    assert_committed("schemas.json", &Value::Object(schemas.collect()));
}

/// Fails unless the file `name` in `assets/api` equals `document`.
fn assert_committed(name: &str, document: &Value) {
    let path = watchkeep_base::testing::repository_path("assets/api").join(name);
    let text = format!("{}\n", serde_json::to_string_pretty(document).unwrap());
    if std::env::var_os("BLESS").is_some() {
        watchkeep_base::atomic_file::write(&path, text.as_bytes(), 0o644).unwrap();
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(
        committed == text,
        "assets/api/{name} differs from the code; bless with BLESS=1 and read the diff"
    );
}
