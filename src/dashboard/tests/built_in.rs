//! Dashboards that come with the product.

use super::{classic, hindered};
use crate::built_in;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_model::language::Language;

/// Every text with the name of its field, and every object.
fn walk<'v>(value: &'v Value, field: &'v str, see: &mut dyn FnMut(&'v str, &'v Value)) {
    see(field, value);
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, field, see)),
        Value::Object(fields) => fields.iter().for_each(|(name, value)| walk(value, name, see)),
        _ => {}
    }
}

#[test]
fn built_in_dashboards_speak_both_languages_and_are_drawn_whole() {
    let names: Vec<&str> = built_in::all().iter().map(|it| it.name).collect();
    assert_eq!(names, ["machines", "probes", "prometheus", "alertmanager", "watchkeep"]);
    for it in built_in::all() {
        let [en, zh] = [Language::En, Language::Zh].map(|language| it.model(language));
        assert_ne!(en, zh);
        for model in [&en, &zh] {
            assert_eq!(hindered(model), Vec::<String>::new(), "{}", it.name);
            assert_eq!(classic(model.clone()), *model, "{}", it.name);
            walk(model, "", &mut |field, value| {
                assert!(value.get("zh").is_none(), "{} {field}: {value}", it.name);
            });
        }
        let is_chinese = |text: &str| text.chars().any(|c| c > '\u{2e80}');
        walk(&en, "", &mut |_, value| assert!(!value.as_str().is_some_and(is_chinese), "{value}"));
        // Whatever people read was said twice: what is the same in both is a name.
        let mut said = BTreeSet::new();
        walk(&zh, "", &mut |field, value| {
            if ["title", "description", "label", "noValue"].contains(&field) {
                said.extend(value.as_str().filter(|&text| !is_chinese(text)));
            }
        });
        said.retain(|text| !["CPU", "Prometheus", "Alertmanager", "Watchkeep"].contains(text));
        assert_eq!(said, BTreeSet::new(), "{}", it.name);
    }
}
