use super::*;
use serde_json::json;
use watchkeep_model::spec::RoleName;
use watchkeep_scope::{Projects, testing};

const ISSUER: &str = "https://id.example";

fn state(grants: serde_json::Value) -> DeclaredState {
    let oidc = json!({"issuer": ISSUER, "client_id": "wk", "grants": grants});
    let settings = json!({"sign_in": {"oidc": oidc}}).to_string();
    testing::state(&[
        ("project/shop", "{}"),
        ("project/bank", "{}"),
        ("settings/default", &settings),
    ])
}

fn identity(groups: &[&str]) -> ExternalIdentity {
    ExternalIdentity {
        provider: Provider::Oidc,
        source: ISSUER.into(),
        subject: "248289761001".into(),
        name: "alice".into(),
        title: "Alice".into(),
        groups: groups.iter().map(ToString::to_string).collect(),
        sign_out: None,
    }
}

#[test]
fn groups_give_the_roles_they_are_mapped_to_and_no_others() {
    let state = state(json!([
        {"group": "everyone", "role": "viewer", "scope": ["project=\"bank\""]},
        {"group": "shop", "role": "developer", "scope": ["project=\"shop\""]},
        {"group": "root", "role": "admin"},
    ]));
    let settings = settings(&state).clone();
    let person = Person::of(&settings, identity(&["everyone", "shop", "chess"])).unwrap();
    assert_eq!(person.actor(), "oidc/alice");
    assert_eq!(person.groups, ["everyone", "shop"]);
    let access = person.access(&state).unwrap();
    assert_eq!(access.visible(), Projects::only(["bank", "shop"]));
    assert_eq!(access.within(RoleName::Developer), Projects::only(["shop"]));
    assert_eq!(access.highest(), Some(RoleName::Developer));
    let root = Person::of(&settings, identity(&["root"])).unwrap();
    assert!(root.access(&state).unwrap().is_everywhere(RoleName::Admin));
}

#[test]
fn a_user_without_a_mapped_group_is_rejected() {
    let state = state(json!([{"group": "shop", "role": "developer"}]));
    for groups in [&[][..], &["Shop"], &["shop "], &["chess"]] {
        assert_eq!(Person::of(settings(&state), identity(groups)), None, "{groups:?}");
    }
}

#[test]
fn access_needs_a_current_mapping_and_the_declared_issuer() {
    let mapped = state(json!([{"group": "shop", "role": "developer"}]));
    let person = Person::of(settings(&mapped), identity(&["shop"])).unwrap();
    assert!(person.access(&mapped).is_some());
    assert_eq!(person.access(&state(json!([{"group": "bank", "role": "admin"}]))), None);
    assert_eq!(person.access(&testing::state(&[])), None);
    let other = ExternalIdentity { source: "https://evil.example".into(), ..identity(&["shop"]) };
    assert_eq!(Person::of(settings(&mapped), other), None);
}

#[test]
fn names_are_limited_to_unambiguous_characters() {
    for good in ["alice", "Alice.B", "a@b.example", "x-1_y+z"] {
        assert!(is_name(good), "{good}");
    }
    let long = "a".repeat(129);
    for bad in ["", "a/b", "a b", "älice", "a\n", "a\u{200b}", "oidc/alice", &long] {
        assert!(!is_name(bad), "{bad}");
    }
}
