//! Responses of other releases, made up from the API document. `scripts/compat` sees to it that fields keep their types.

use super::*;
use serde_json::json;
use std::{collections::BTreeSet, fs};
use watchkeep_base::testing::repository_path;
use watchkeep_model::spec::{Settings, User};

/// Every release sends these. They are beside a flattened field, or have no empty value.
const ALWAYS_SENT: [(&str, &str); 4] = [
    ("Alerts", "missing"),
    ("Alerts", "outside"),
    ("MonitorOutcome", "service"),
    ("TopologyState", "kind"),
];

type Reader = fn(&Value) -> Result<(), Stop>;

macro_rules! readers {
    ($($name:ident)*) => {
        &[$((stringify!($name), |json| read::<$name>(json).map(drop))),*]
    };
}

type Monitors = Page<Monitor>;
type ObservedRules = Page<ObservedRule>;

const READERS: &[(&str, Reader)] = readers! {
    AlertHolder Alerts Applied AuditPage Backups BlockImportPlan ConfirmedClock DeploymentPlan Ended
    Explained History HostInstaller Imported JobStatus JoinTokens KeysStatus Level MadeJoinToken
    MadePassword MadeToken MaintenancePreview MaintenanceStates Members MissingAlerts MonitorOutcome
    Monitors ObservedHost ObservedRegion ObservedRemoteStorage ObservedRules ObservedSource OnCallList
    OnHosts PackLine PushedMessage Receipts Removal Retirement Reverted ServiceForm Session Sessions
    Shards Silences Status StatusPageList StorageChecked StorageState TokenUses TopologyState Upgrade
    UpgradeFile Verified WallLinks WaysBack WhyAnswer
};

struct Release<'a> {
    document: &'a Value,
    lacks: Option<&'a str>,
    fields: BTreeSet<&'a str>,
}

impl<'a> Release<'a> {
    /// Each object has one more field than the document, and each enum a value that it does not list.
    fn response(&mut self, schema: &'a Value) -> Value {
        if let Some(name) = schema["$ref"].as_str() {
            return self.response(self.document.pointer(&name[1..]).unwrap());
        }
        if let Some(choices) = schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
            return self.response(choices.iter().find(|it| it["type"] != "null").unwrap());
        }
        if let Some(parts) = schema["allOf"].as_array() {
            return parts
                .iter()
                .flat_map(|it| self.response(it).as_object().unwrap().clone())
                .collect();
        }
        match schema["type"].as_str().or(schema["type"][0].as_str()).unwrap_or("object") {
            // It is a kind, and a value of no other enum.
            "string" => json!("settings"),
            "integer" | "number" => json!(1),
            "boolean" => json!(true),
            "array" => json!([self.response(&schema["items"])]),
            _ => {
                let mut object = json!({});
                for (name, field) in schema["properties"].as_object().into_iter().flatten() {
                    self.fields.insert(name);
                    object["newer"] = json!([1]);
                    if self.lacks != Some(name) {
                        object[name] = self.response(field);
                    }
                }
                object
            }
        }
    }
}

#[test]
fn each_response_is_read_without_any_of_its_fields_and_with_newer_ones() {
    let text = fs::read_to_string(repository_path("assets/api/openapi.json")).unwrap();
    let document: Value = serde_json::from_str(&text).unwrap();
    for (name, read) in READERS {
        let schema = &document["components"]["schemas"][name];
        assert!(schema.is_object(), "{name} is not in the document");
        let mut release = Release { document: &document, lacks: None, fields: BTreeSet::new() };
        read(&release.response(schema)).expect(name);
        for field in release.fields.clone() {
            release.lacks = Some(field);
            let result = read(&release.response(schema));
            assert!(
                result.is_ok() || ALWAYS_SENT.contains(&(name, field)),
                "{name} without {field}: {result:?}"
            );
        }
    }
}

#[test]
fn a_value_of_another_type_is_an_error_and_no_blank() {
    for wrong in [json!("text"), json!({"nodes": {}}), json!({"cluster": {"quorum": "yes"}})] {
        assert!(read::<Status>(&wrong).is_err(), "{wrong}");
    }
}

#[test]
fn a_spec_of_a_newer_node_is_read_as_far_as_it_is_known() {
    let grant = json!({"role": "viewer", "scope": [], "newer": 1});
    let user = json!({"role": "admin", "newer": 1, "also": [grant]});
    assert_eq!(spec::<User>(&user).unwrap().also.len(), 1);
    let settings = json!({"bundles": {"trusted_keys": ["a"], "newer": 1},
        "storage": {"place": {"type": "newer"}}});
    assert_eq!(spec::<Settings>(&settings).unwrap().bundles.trusted_keys, ["a"]);
    assert!(spec::<User>(&json!({"title": "without a role"})).is_err());
}
