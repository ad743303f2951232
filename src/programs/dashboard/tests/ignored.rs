//! Settings that the portal does not apply.

use super::unsupported_panels;
use crate::{ignored, list};
use serde_json::{Value, json};

#[test]
fn the_import_names_the_same_settings_as_the_portal() {
    let examples = include_str!("../../../../assets/ui/src/parts/dashboard/ignored.examples.json");
    let examples: Value = serde_json::from_str(examples).unwrap();
    assert!(!list(&examples).is_empty());
    for example in list(&examples) {
        let found = ignored::settings(&example["panel"]);
        assert_eq!(json!(found), example["ignored"], "{}", example["about"]);
    }
}

#[test]
fn a_panel_with_an_ignored_setting_does_not_count_as_drawn() {
    let steps = json!([{"id": "merge"}, {"id": "transpose"}, {"id": "histogram"}]);
    let model = json!({"panels": [{"type": "table", "title": "T", "transformations": steps}]});
    let reason = "T: its values may differ from Grafana's: `transformation.histogram`, \
                  `transformation.transpose` ignored";
    assert_eq!(unsupported_panels(&model), [reason]);
}
