//! The declared state as a confined client sees it.
//!
//! An object that belongs to projects is visible if all of them are in scope. A shared object (department, contact,
//! scrape job, shared receiver) is visible if a visible object refers to it, and only unconfined clients can change it.
//!
//! Of people who can see one of the projects, or are in its receivers and rotations, only the name is visible.

use super::{Owner, Projects, owner, people, responses::is_within};
use imbl::OrdMap;
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_model::{
    Kind, Name, Resource, cluster::DeclaredState, reference::references, resource::Key,
};

/// Whether all of an object's projects are in scope. A shared object lies only within [`Projects::All`].
#[must_use]
pub fn lies_within(
    kind: Kind,
    name: &str,
    spec: &Value,
    state: &DeclaredState,
    projects: &Projects,
) -> bool {
    if projects.is_all() {
        return true;
    }
    if kind == Kind::Silence {
        return owner::with_defaults(spec).is_some_and(|silence| is_within(&silence, projects));
    }
    match Owner::of(kind, name, spec, state) {
        Owner::Projects(owners) => owners.iter().all(|project| projects.holds(project)),
        Owner::Shared => false,
    }
}

/// Whether an object is visible in its own right, without a reference to it.
#[must_use]
pub fn is_shown(
    kind: Kind,
    name: &str,
    spec: &Value,
    state: &DeclaredState,
    projects: &Projects,
) -> bool {
    // A scope that selects no project, or is invalid, shows nothing.
    let has_projects = || projects.names().is_none_or(|names| !names.is_empty());
    lies_within(kind, name, spec, state, projects)
        || owner::is_for_everybody(kind)
            && has_projects()
            && Owner::of(kind, name, spec, state) == Owner::Shared
}

/// The part of the declared state that is in scope. Members and cluster facts stay: they name no
/// project.
#[must_use]
pub fn confine(state: &DeclaredState, projects: &Projects) -> DeclaredState {
    if projects.is_all() {
        return state.clone();
    }
    let mut visible: BTreeMap<Kind, OrdMap<Name, Arc<Resource>>> = BTreeMap::new();
    let mut referenced: Vec<Key> = Vec::new();
    for (kind, objects) in &state.resources {
        for (name, object) in objects {
            if is_shown(*kind, name.as_str(), &object.spec, state, projects) {
                add(&mut visible, &mut referenced, object);
            }
        }
    }
    while let Some(key) = referenced.pop() {
        let known = visible.get(&key.kind).is_some_and(|of_kind| of_kind.contains_key(&key.name));
        let found = state.resources.get(&key.kind).and_then(|of_kind| of_kind.get(&key.name));
        let Some(object) = found.filter(|_| !known) else { continue };
        // A reference never makes another project's object visible.
        let owner = Owner::of(key.kind, key.name.as_str(), &object.spec, state);
        if owner != Owner::Shared || key.kind == Kind::Silence {
            continue;
        }
        // A project's first target creates its job, so the author may belong to another project.
        let anonymous = (key.kind == Kind::ScrapeJob)
            .then(|| Arc::new(Resource { by: String::new(), ..Resource::clone(object) }));
        add(&mut visible, &mut referenced, anonymous.as_ref().unwrap_or(object));
    }
    let mut confined = DeclaredState { resources: visible, ..state.clone() };
    for name in colleagues(state, &confined, projects) {
        if let Some(contact) = state.get(Kind::Contact, &name) {
            let contacts = confined.resources.entry(Kind::Contact).or_default();
            contacts.entry(contact.name.clone()).or_insert_with(|| Arc::new(name_only(contact)));
        }
    }
    confined
}

/// Whether `confined`, a part of `state`, has all of a contact and not only their name.
#[must_use]
pub fn shows_addresses(state: &DeclaredState, confined: &DeclaredState, contact: &str) -> bool {
    let both = state.get(Kind::Contact, contact).zip(confined.get(Kind::Contact, contact));
    both.is_some_and(|(whole, shown)| std::ptr::eq(whole, shown))
}

/// The contacts whose account sees one of the projects, and those of the visible receivers and rotations.
fn colleagues(state: &DeclaredState, confined: &DeclaredState, projects: &Projects) -> Vec<String> {
    let rights = people::rights(state);
    let with_account = rights.0.iter().filter(|(_, access)| {
        access.visible().intersection(projects).names().is_some_and(|names| !names.is_empty())
    });
    let objects = confined.of(Kind::Receiver).chain(confined.of(Kind::Rotation));
    let named = objects.flat_map(|it| references(it.kind, &it.spec));
    let named = named.filter(|it| it.kind == Kind::Contact).map(|it| it.name);
    with_account.map(|(name, _)| name.to_string()).chain(named).collect()
}

fn name_only(contact: &Resource) -> Resource {
    let spec = json!({"title": contact.spec["title"].as_str().unwrap_or_default()});
    Resource { spec: spec.into(), labels: BTreeMap::new(), by: String::new(), ..contact.clone() }
}

fn add(
    visible: &mut BTreeMap<Kind, OrdMap<Name, Arc<Resource>>>,
    referenced: &mut Vec<Key>,
    object: &Arc<Resource>,
) {
    // Developers can name any colleague in these, which must not reveal the addresses.
    let hides_contacts = matches!(object.kind, Kind::Receiver | Kind::Rotation)
        && object.spec["project"].is_string();
    let keys = references(object.kind, &object.spec).into_iter().filter_map(|it| it.key());
    referenced.extend(keys.filter(|key| !(hides_contacts && key.kind == Kind::Contact)));
    visible.entry(object.kind).or_default().insert(object.name.clone(), Arc::clone(object));
}

#[cfg(test)]
mod tests {
    use super::{super::testing::state, *};

    fn silence(name: &str, value: &str, regex: bool) -> String {
        let matcher = match regex {
            // Written as people do, without the default fields.
            false => serde_json::json!({"name": name, "value": value}),
            true => serde_json::json!({"name": name, "value": value, "isRegex": true}),
        };
        let starts = "2026-01-01T00:00:00Z";
        let ends = "2036-01-01T00:00:00Z";
        let spec = serde_json::json!({
            "matchers": [matcher], "startsAt": starts, "endsAt": ends, "comment": "work"
        });
        spec.to_string()
    }

    fn site() -> DeclaredState {
        state(&[
            ("department/retail", r#"{"owner": "ann"}"#),
            ("department/finance", r#"{"owner": "bob"}"#),
            ("contact/ann", "{}"),
            ("contact/bob", "{}"),
            ("contact/eve", "{}"),
            ("team/web", r#"{"members": ["eve"], "receiver": "web"}"#),
            ("project/shop", r#"{"department": "retail", "team": "web"}"#),
            ("project/bank", r#"{"department": "finance"}"#),
            ("scrape-job/node", "{}"),
            ("scrape-job/ledger", "{}"),
            ("target/shop-1", r#"{"job": "node", "project": "shop", "targets": []}"#),
            ("target/bank-1", r#"{"job": "ledger", "project": "bank", "targets": []}"#),
            ("rule-group/shop", r#"{"project": "shop", "rules": []}"#),
            ("rule-group/bank", r#"{"project": "bank", "rules": []}"#),
            ("dashboard/shop", r#"{"title": "S", "project": "shop"}"#),
            ("dashboard/bank", r#"{"title": "B", "project": "bank"}"#),
            ("dashboard/all", r#"{"title": "A"}"#),
            ("rule-test/shop", r#"{"rule_groups": ["shop"], "tests": []}"#),
            ("rule-test/both", r#"{"rule_groups": ["shop", "bank"], "tests": []}"#),
            ("secret/smtp", "{}"),
            ("channel/web", r#"{"password_secret": "smtp"}"#),
            ("channel/ledger", "{}"),
            ("receiver/web", r#"{"channels": ["web"]}"#),
            ("receiver/ledger", r#"{"channels": ["ledger"]}"#),
            ("route/shop", r#"{"project": "shop", "receiver": "web"}"#),
            ("route/all", r#"{"matchers": [], "receiver": "ledger"}"#),
            ("policy/shop", r#"{"projects": ["shop"], "receiver": "web"}"#),
            ("policy/both", r#"{"projects": ["shop", "bank"], "receiver": "ledger"}"#),
            (
                "policy/wide",
                r#"{"projects": ["shop"], "departments": ["finance"], "receiver": "web"}"#,
            ),
            ("silence/s", &silence("project", "shop", false)),
            ("silence/t", &silence("project", "shop|bank", true)),
            ("silence/u", &silence("alertname", "Down", false)),
            ("user/root", r#"{"role": "admin"}"#),
            ("settings/default", r#"{"alertmanager": {"default_receiver": "ledger"}}"#),
        ])
    }

    fn names(state: &DeclaredState) -> Vec<String> {
        let all = state
            .resources
            .iter()
            .flat_map(|(kind, objects)| objects.keys().map(move |name| format!("{kind}/{name}")));
        all.collect()
    }

    #[test]
    fn only_objects_in_scope_and_those_they_refer_to_are_visible() {
        let visible = confine(&site(), &Projects::only(["shop"]));
        assert_eq!(
            names(&visible),
            [
                "department/retail",
                "contact/ann",
                "contact/eve",
                "team/web",
                "project/shop",
                "scrape-job/node",
                "target/shop-1",
                "rule-group/shop",
                "rule-test/shop",
                "dashboard/all",
                "dashboard/shop",
                "secret/smtp",
                "channel/web",
                "receiver/web",
                "route/shop",
                "policy/shop",
                "silence/s",
            ]
        );
    }

    #[test]
    fn an_empty_scope_sees_nothing_and_an_unconfined_client_everything() {
        assert_eq!(names(&confine(&site(), &Projects::only::<&str>([]))), Vec::<String>::new());
        assert_eq!(confine(&site(), &Projects::All), site());
    }

    #[test]
    fn a_shared_object_lies_within_no_scope() {
        let site = site();
        let shop = Projects::only(["shop"]);
        let within = |kind, name: &str| {
            let object = site.get(kind, name).unwrap();
            lies_within(kind, name, &object.spec, &site, &shop)
        };
        assert!(within(Kind::RuleGroup, "shop") && within(Kind::Silence, "s"));
        for (kind, name) in [
            (Kind::Receiver, "web"),
            (Kind::Department, "retail"),
            (Kind::Route, "all"),
            (Kind::Policy, "both"),
            (Kind::Policy, "wide"),
            (Kind::RuleTest, "both"),
            (Kind::Dashboard, "all"),
            (Kind::Silence, "t"),
            (Kind::Silence, "u"),
        ] {
            assert!(!within(kind, name), "{kind}/{name}");
        }
    }
}
