//! Dashboards that come with the product.

use super::{classic, unsupported_panels};
use crate::built_in;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_model::language::Language;

/// Visits every value, with the name of its field.
fn walk<'v>(value: &'v Value, field: &'v str, visit: &mut dyn FnMut(&'v str, &'v Value)) {
    visit(field, value);
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, field, visit)),
        Value::Object(fields) => fields.iter().for_each(|(name, value)| walk(value, name, visit)),
        _ => {}
    }
}

#[test]
fn built_in_dashboards_are_translated_and_fully_supported() {
    let names: Vec<&str> = built_in::all().iter().map(|it| it.name).collect();
    assert_eq!(names, ["machines", "probes", "prometheus", "series", "alertmanager", "watchkeep"]);
    for it in built_in::all() {
        let [en, zh] = [Language::En, Language::Zh].map(|language| it.model(language));
        assert_ne!(en, zh);
        for model in [&en, &zh] {
            assert_eq!(unsupported_panels(model), Vec::<String>::new(), "{}", it.name);
            assert_eq!(classic(model.clone()), *model, "{}", it.name);
            walk(model, "", &mut |field, value| {
                assert!(value.get("zh").is_none(), "{} {field}: {value}", it.name);
            });
        }
        let is_chinese = |text: &str| text.chars().any(|c| c > '\u{2e80}');
        walk(&en, "", &mut |_, value| assert!(!value.as_str().is_some_and(is_chinese), "{value}"));
        // Every display text is translated, except for product names.
        let mut untranslated = BTreeSet::new();
        walk(&zh, "", &mut |field, value| {
            if ["title", "description", "label", "noValue"].contains(&field) {
                untranslated.extend(value.as_str().filter(|&text| !is_chinese(text)));
            }
        });
        untranslated
            .retain(|text| !["CPU", "Prometheus", "Alertmanager", "Watchkeep"].contains(text));
        assert_eq!(untranslated, BTreeSet::new(), "{}", it.name);
    }
}
