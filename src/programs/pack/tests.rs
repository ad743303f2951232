//! The files of the packs. What they declare is tested in `admission`, which can plan it.

use super::{
    built_in::{self, all},
    *,
};
use std::collections::BTreeSet;

/// Every value with the name of its field.
fn walk<'v>(value: &'v Value, field: &'v str, see: &mut dyn FnMut(&'v str, &'v Value)) {
    see(field, value);
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, field, see)),
        Value::Object(fields) => fields.iter().for_each(|(name, value)| walk(value, name, see)),
        _ => {}
    }
}

/// What stands between `open` and `close`, sorted.
fn between<'t>(text: &'t str, open: &str, close: &str) -> Vec<&'t str> {
    let parts = text.split(open).skip(1).filter_map(|rest| Some(rest.split_once(close)?.0));
    let mut parts: Vec<&str> = parts.collect();
    parts.sort_unstable();
    parts
}

#[test]
fn every_file_is_a_pack_that_is_called_like_it() {
    for (name, text) in built_in::files() {
        let pack = built_in::parse(text).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(pack.name.as_str(), name);
        assert_eq!(pack.problems(&Packs::default()), [], "{name}");
        let job = pack.job().unwrap_or(name);
        let target = serde_json::json!({"job": job});
        assert!(Packs::default().in_use([(Kind::Target, &target)]).contains_key(name), "{name}");
    }
    let folder = watchkeep_base::testing::repository_path("bundles/packs");
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name());
    let files: BTreeSet<String> = files.map(|file| file.into_string().unwrap()).collect();
    assert_eq!(files, built_in::files().map(|(name, _)| format!("{name}.yaml")).collect());
    assert_eq!(all().len(), files.len());
}

#[test]
fn both_languages_have_the_same_in_them() {
    for (pack, text) in built_in::files() {
        let file: Value = serde_saphyr::from_str(text).unwrap();
        walk(&file, "", &mut |field, value| {
            let (Some(en), Some(zh)) = (value["en"].as_str(), value["zh"].as_str()) else {
                return;
            };
            assert!(!en.is_empty() && !zh.is_empty(), "{pack}: {field}");
            for (open, close) in [("{{", "}}"), ("${", "}")] {
                assert_eq!(between(en, open, close), between(zh, open, close), "{pack}: {en}");
            }
        });
        let manual = &file["manual"];
        let code = |language: &str| {
            let page = manual[language].as_str().unwrap();
            assert!(page.starts_with("# "), "{pack}");
            page.split("```").skip(1).step_by(2).map(str::to_owned).collect::<Vec<_>>()
        };
        assert_eq!(code("en"), code("zh"), "{pack}");
    }
}

#[test]
fn shared_objects_have_no_placeholders() {
    for pack in all() {
        assert!(pack.shared.iter().all(|it| !it.spec.to_string().contains("${")), "{}", pack.name);
    }
}

#[test]
fn a_password_that_the_exporter_would_misread_is_refused_by_its_character() {
    let errors = |password: &str| {
        let values = serde_json::from_value(serde_json::json!({"hosts": "db-1"})).unwrap();
        let secret = watchkeep_base::redact::Secret::new(password.to_owned());
        let form = crate::built_in::get("mysqld")
            .unwrap()
            .form_values(values, [("password".to_owned(), secret)].into());
        form.err().unwrap_or_default()
    };
    assert!(errors("Kx7?mQ2vLp9")[0].message.contains("`?`"));
    assert!(errors("100%sure(ly)").is_empty());
}
