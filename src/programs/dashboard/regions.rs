//! Regions in Grafana: the uids of their datasources, and the variable by which a dashboard chooses one.

use super::{
    Fields,
    source::{PROMETHEUS, Source, for_each_user},
    uid,
};
use serde_json::{Value, json};
use watchkeep_model::language::Language;

/// The uid of the datasource for all regions.
pub const ALL: &str = "wk-regions";
const PREFIX: &str = "wk-region-";
const VARIABLE: &str = "wk_region";

/// The uid of a region's datasource.
#[must_use]
pub fn source_uid(region: &str) -> String {
    let plain = format!("{PREFIX}{region}");
    if uid::is_valid(&plain) { plain } else { format!("{PREFIX}{}", &uid::of_name(region)[..24]) }
}

pub(super) fn is_source(field: &Value) -> bool {
    field["uid"].as_str().is_some_and(|uid| uid == ALL || uid.starts_with(PREFIX))
}

/// Lets a variable choose the datasource wherever a dashboard reads this cluster.
pub fn add_variable(model: &mut Fields, language: Language) {
    // A dashboard that was exported from Grafana has it already.
    take_variable(model);
    let mut is_used = false;
    for_each_user(model, &mut |user| {
        if reads_this_cluster(user) {
            let source = json!({"type": PROMETHEUS, "uid": format!("${{{VARIABLE}}}")});
            user.insert("datasource".to_owned(), source);
            is_used = true;
        }
    });
    if !is_used {
        return;
    }
    let variable = json!({
        "type": "datasource",
        "name": VARIABLE,
        "label": if language == Language::Zh { "区域" } else { "Region" },
        "query": PROMETHEUS,
        "regex": "/^Prometheus$|^Regions?: /",
        "refresh": 1,
        "current": {"text": "Prometheus", "value": PROMETHEUS},
    });
    match variables(model) {
        Some(list) => list.insert(0, variable),
        None => drop(model.insert("templating".to_owned(), json!({"list": [variable]}))),
    }
}

/// Removes the variable from a dashboard that was saved in Grafana, since it is not part of the declared object.
pub fn take_variable(model: &mut Fields) {
    if let Some(list) = variables(model) {
        list.retain(|variable| variable["name"] != VARIABLE);
    }
    for_each_user(model, &mut |user| {
        if let Some(field) = user.get_mut("datasource")
            && Source::of(field) == Source::Variable(VARIABLE)
        {
            *field = json!({"type": PROMETHEUS, "uid": PROMETHEUS});
        }
    });
}

/// Without a datasource, a panel or variable uses the default one, and a query that of its panel.
fn reads_this_cluster(user: &Fields) -> bool {
    match user.get("datasource").filter(|field| !field.is_null()) {
        Some(field) => field["uid"] == PROMETHEUS,
        None => user.contains_key("targets") || user.get("type").is_some_and(|it| it == "query"),
    }
}

fn variables(model: &mut Fields) -> Option<&mut Vec<Value>> {
    model.get_mut("templating")?.get_mut("list")?.as_array_mut()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::rename_prometheus;

    #[test]
    fn saving_removes_the_variable_and_keeps_a_panels_own_region() {
        let panel = |uid: &str| json!({"datasource": {"type": "prometheus", "uid": uid}});
        let panels = [panel("prometheus"), panel(ALL), panel(&source_uid("eu")), panel("$ds")];
        let declared = json!({"panels": panels, "templating": {"list": []}});
        let mut model = declared.as_object().unwrap().clone();
        for _ in 0..2 {
            add_variable(&mut model, Language::En);
        }
        assert_eq!(model["panels"][0], panel("${wk_region}"));
        assert_eq!(variables(&mut model).unwrap().len(), 1);
        rename_prometheus(&mut model);
        take_variable(&mut model);
        assert_eq!(Value::Object(model), declared);
    }

    #[test]
    fn every_name_gives_a_valid_uid() {
        for name in ["eu", "eu.west", &"a".repeat(200)] {
            assert!(uid::is_valid(&source_uid(name)), "{name}");
        }
    }
}
