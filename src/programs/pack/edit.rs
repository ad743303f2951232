//! Changes a service through its form, and keeps what people have changed in its objects beside that.

use super::{
    FieldError, InputValue, Pack,
    declare::set_title,
    merge::{Versions, merge},
    placement::{ADDRESS, keep_identity},
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Name, Resource,
    language::Language,
    resource::{Declared, Key},
};

/// Fields that are left out stay as they are; empty ones are cleared.
#[derive(Debug, Default)]
pub struct FormChange {
    pub title: Option<String>,
    pub values: BTreeMap<String, InputValue>,
    pub secrets: BTreeMap<String, Secret<String>>,
}

/// The writes that an edit results in.
#[derive(Debug, Default)]
pub struct Edit {
    pub puts: Vec<Declared>,
    pub deletes: Vec<Key>,
    /// New values of secrets, by their names.
    pub values: Vec<(Name, Secret<String>)>,
    /// Paths that were changed by hand in a way that the form cannot change.
    pub kept: Vec<String>,
}

impl Pack {
    /// `objects` are those of the service.
    ///
    /// # Errors
    /// The fields that are wrong after the change.
    pub fn edit(
        &self,
        service: &Name,
        objects: &[&Resource],
        mut change: FormChange,
        language: Language,
    ) -> Result<Edit, Vec<FieldError>> {
        self.clear_other_place(&mut change.values);
        let stored = self.stored_form(service.as_str(), objects);
        // A stored address stays as it is, since passwords are bound to it.
        if change.values.get(ADDRESS) != stored.values.get(ADDRESS) {
            self.complete_address(&mut change.values);
        }
        // A stored login is left to admission, which keeps the way that it is sent.
        if self.address(&change.values) != self.address(&stored.values) {
            self.move_login(&mut change.values, &mut change.secrets);
        }
        let touched: BTreeSet<&String> =
            change.values.keys().chain(change.secrets.keys()).collect();
        let untouched = self.own.iter().filter_map(|template| {
            let object = template.find(service.as_str(), objects)?;
            let fields = self.sealed_fields(template);
            let stays = template.value.is_some() && fields.iter().all(|it| !touched.contains(it));
            stays.then(|| (object.name.clone(), fields))
        });
        let mut unchanged_secrets: BTreeMap<Name, BTreeSet<String>> = untouched.collect();

        let mut values = stored.values;
        values.extend(change.values);
        // Clearing a user name also clears its password.
        let is_cleared = |name: &String| values.get(name).is_some_and(InputValue::is_empty);
        let needs = |name: &String| self.field(name)?.needs.as_ref();
        unchanged_secrets.retain(|_, fields| !fields.iter().filter_map(needs).any(is_cleared));
        let (mut form_values, mut errors) = self.read_form(values, change.secrets);
        for field in unchanged_secrets.values().flatten() {
            errors.retain(|it| it.field != *field);
            form_values.recover_secret(field);
        }
        if !errors.is_empty() {
            return Err(errors);
        }

        let declare = |form_values| {
            let invalid =
                |error| vec![FieldError { field: "name".to_owned(), message: format!("{error}") }];
            self.declare(service, form_values, language).map_err(invalid)
        };
        let old = declare(self.recovered(self, service.as_str(), objects))?.own;
        let mut new = declare(form_values)?;
        new.values.retain(|(name, _)| !unchanged_secrets.contains_key(name));
        let mut edit = Edit { values: new.values, ..Edit::default() };
        let has_key =
            |declared: &Declared, key: &Key| declared.kind == key.kind && declared.name == key.name;
        let gone = objects.iter().map(|it| it.key());
        edit.deletes = gone
            .filter(|key| {
                old.iter().any(|it| has_key(it, key)) && !new.own.iter().any(|it| has_key(it, key))
            })
            .collect();
        for mut declared in new.own {
            if let Some(current) = objects.iter().find(|it| has_key(&declared, &it.key())) {
                let old = old.iter().find(|it| has_key(it, &current.key())).map(|it| &it.spec);
                declared.spec = merged(old, current, &declared.spec, &mut edit.kept);
                keep_identity(&current.spec, &mut declared.spec);
                declared.labels.clone_from(&current.labels);
            } else {
                set_title(&mut declared, &stored.title);
            }
            change.title.iter().for_each(|title| set_title(&mut declared, title.trim()));
            edit.puts.push(declared);
        }
        Ok(edit)
    }
}

fn merged(old: Option<&Value>, current: &Resource, new: &Value, kept: &mut Vec<String>) -> Value {
    // A form leaves out a mapping whose fields are all empty, and people may have added to that mapping.
    let completed = |spec: &Value| {
        let mut spec = spec.clone();
        let mappings =
            current.spec.as_object().into_iter().flatten().filter(|(_, it)| it.is_object());
        if let Some(fields) = spec.as_object_mut() {
            for (name, _) in mappings {
                fields.entry(name).or_insert_with(|| Value::Object(serde_json::Map::new()));
            }
        }
        spec
    };
    let old = old.map(completed);
    let whole = completed(new);
    let versions = Versions { old: old.as_ref(), current: Some(&current.spec), new: Some(&whole) };
    let mut spec = merge(versions, &current.key().to_string(), kept).unwrap_or_default();
    if let Some(fields) = spec.as_object_mut() {
        let is_filler = |name: &String, value: &Value| {
            value.as_object().is_some_and(serde_json::Map::is_empty) && new.get(name).is_none()
        };
        fields.retain(|name, value| !is_filler(name, value));
    }
    spec
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{FieldKind, built_in};
    use serde_json::json;
    use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

    struct Service {
        pack: &'static Pack,
        state: DeclaredState,
    }

    fn secrets(given: Value) -> BTreeMap<String, Secret<String>> {
        let given: BTreeMap<String, String> = serde_json::from_value(given).unwrap();
        given.into_iter().map(|(field, value)| (field, Secret::new(value))).collect()
    }

    impl Service {
        fn new(pack: &'static Pack, form_values: crate::FormValues) -> Self {
            let mut state = fixture::empty();
            let made = pack.declare(&"it".parse().unwrap(), form_values, Language::En).unwrap();
            made.own.iter().for_each(|it| state.suppose(it));
            Self { pack, state }
        }

        fn of(pack: &str, values: Value, given: Value) -> Self {
            let pack = built_in::get(pack).unwrap();
            Self::new(
                pack,
                pack.form_values(serde_json::from_value(values).unwrap(), secrets(given)).unwrap(),
            )
        }

        fn objects(&self) -> Vec<&Resource> {
            self.pack.objects(&self.state).collect()
        }

        fn edit(&mut self, values: Value, given: Value) -> Result<Edit, Vec<FieldError>> {
            let values = serde_json::from_value(values).unwrap();
            let change = FormChange { title: None, values, secrets: secrets(given) };
            let edit =
                self.pack.edit(&"it".parse().unwrap(), &self.objects(), change, Language::En)?;
            self.state = self.state.without(&edit.deletes);
            edit.puts.iter().for_each(|it| self.state.suppose(it));
            Ok(edit)
        }

        fn spec(&self, kind: Kind) -> &Value {
            &self.state.get(kind, "it").unwrap().spec
        }
    }

    #[test]
    fn the_form_of_every_pack_is_read_back_and_saving_it_changes_nothing() {
        for (pack, with_optional) in built_in::all().iter().flat_map(|it| [(it, true), (it, false)])
        {
            let mut service = Service::new(pack, pack.example(with_optional).unwrap());
            let specs =
                |it: &Service| it.objects().iter().map(|it| it.spec.clone()).collect::<Vec<_>>();
            let before = specs(&service);
            let form = pack.stored_form("it", &service.objects());
            for field in pack.fields.iter().filter(|it| !it.optional && it.or.is_none()) {
                let is_known = form.values.get(&field.name).is_some_and(|it| !it.is_empty());
                assert!(
                    is_known || form.sealed.contains(&field.name),
                    "{} {}",
                    pack.name,
                    field.name
                );
            }
            assert!(form.values.keys().all(|it| pack.field(it).unwrap().kind != FieldKind::Secret));
            let edit = service.edit(json!(form.values), json!({})).unwrap();
            assert_eq!(specs(&service), before, "{}", pack.name);
            assert_eq!((edit.values.len(), edit.kept), (0, vec![]), "{}", pack.name);
        }
    }

    #[test]
    fn the_rule_for_a_senders_targets_follows_its_form() {
        let mut sender = Service::of("push", json!({"project": "shop"}), json!({}));
        assert!(!sender.pack.is_single());
        for (change, project) in [
            (json!({"grace": "1h"}), None),
            (json!({"alert_targets": "true"}), Some("shop")),
            (json!({"project": "bank"}), Some("bank")),
            (json!({"alert_targets": "false"}), None),
        ] {
            sender.edit(change, json!({})).unwrap();
            let group = sender.state.get(Kind::RuleGroup, "it-targets");
            let expr = group.and_then(|it| it.spec["rules"][0]["expr"].as_str());
            assert_eq!(expr.and_then(|it| it.split('"').nth(1)), project);
        }
    }

    #[test]
    fn a_password_stays_until_it_is_replaced_or_its_user_is_cleared() {
        let form =
            json!({"targets": "http://a/", "project": "shop", "user": "ann", "contains": "Hi"});
        let mut site = Service::of("http", form, json!({"password": "one"}));
        let edit = site.edit(json!({"contains": "", "status": "200, 401"}), json!({})).unwrap();
        assert_eq!((edit.values.len(), edit.deletes.len()), (0, 0));
        let login = json!({"username": "ann", "password_secret": "it-password"});
        assert_eq!(
            site.spec(Kind::Target)["check"],
            json!({"status": ["200", "401"], "basic_auth": login})
        );
        let edit = site.edit(json!({}), json!({"password": "two"})).unwrap();
        assert_eq!(edit.values[0].1.expose(), "two");
        let edit = site.edit(json!({"user": "", "status": ""}), json!({})).unwrap();
        assert_eq!(edit.deletes[0].to_string(), "secret/it-password");
        assert_eq!(site.spec(Kind::Target).get("check"), None);
        assert_eq!(site.edit(json!({"user": "bo"}), json!({})).unwrap_err()[0].field, "password");
    }

    #[test]
    fn what_was_added_by_hand_stays() {
        let mut java = Service::of(
            "java",
            json!({"targets": "a:1", "project": "shop", "path": "/m"}),
            json!({}),
        );
        let Resource { kind, name, labels, spec, .. } = java.objects()[0].clone();
        let mut spec = (*spec).clone();
        (spec["labels"]["rack"], spec["shard"]) = (json!("a1"), json!(1));
        java.state.suppose(&Declared { kind, name, labels, spec });
        java.edit(json!({"path": "", "targets": "b:1"}), json!({})).unwrap();
        assert_eq!(
            *java.spec(Kind::Target),
            json!({"job": "java", "project": "shop", "targets": ["b:1"], "labels": {"rack": "a1"}, "shard": 1})
        );
    }

    #[test]
    fn several_fields_are_read_from_one_text_and_a_login_is_replaced_whole() {
        let mut db = Service::of("postgres", json!({"hosts": "db-1"}), json!({"password": "x"}));
        db.edit(json!({"database": "shop"}), json!({})).unwrap();
        assert_eq!(
            db.spec(Kind::Exporter)["environment"]["DATA_SOURCE_URI"],
            "127.0.0.1:5432/shop?sslmode=disable"
        );

        let mut switch =
            Service::of("snmp", json!({"hosts": "a", "devices": "b"}), json!({"community": "x"}));
        assert_eq!(switch.edit(json!({"devices": "c"}), json!({})).unwrap().values.len(), 0);
        assert_eq!(
            switch.edit(json!({"user": "ann"}), json!({})).unwrap_err()[0].field,
            "password"
        );
        let edit = switch.edit(json!({"user": "ann"}), json!({"password": "y"})).unwrap();
        assert!(edit.values[0].1.expose().contains(r#""username":"ann""#));
    }

    #[test]
    fn a_move_between_one_host_and_the_nodes_remembers_the_first_place() {
        let mut cache = Service::of("redis", json!({"hosts": "a"}), json!({"password": "x"}));
        for (change, expected) in [
            (json!({"central": "true"}), json!([null, true, "a"])),
            (json!({"user": "ann"}), json!([null, true, "a"])),
            (json!({"hosts": "a"}), json!([["a"], null, null])),
            (json!({"hosts": "a, b"}), json!([["a", "b"], null, null])),
            (json!({"central": "true"}), json!([null, true, null])),
            (json!({"hosts": "b"}), json!([["b"], null, ""])),
            (json!({"hosts": "c"}), json!([["c"], null, null])),
        ] {
            assert!(cache.edit(change, json!({})).unwrap().kept.is_empty());
            let spec = cache.spec(Kind::Exporter);
            assert_eq!(json!([spec["hosts"], spec["central"], spec["moved_from"]]), expected);
        }
    }
}
