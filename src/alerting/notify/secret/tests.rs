//! Values of secrets in a store in memory, with a seal that can be looked through.

use super::*;
use crate::{
    cluster::Rows as _,
    testing::{Memory, PlainSeal, Shared},
};
use serde_json::json;
use std::time::Duration;
use watchkeep_model::fixture::Declared;

fn secrets(shared: &Arc<Shared>) -> Secrets {
    Secrets::new(Memory::node(shared, 1), Arc::new(PlainSeal))
}

async fn set(shared: &Arc<Shared>, name: &str, value: &str) {
    let (_, change) = secrets(shared).put(name, &Secret::new(value.to_owned()), "ann").unwrap();
    let deadline = Duration::from_secs(1);
    Memory::node(shared, 1).write("value", Vec::new(), vec![change], deadline).await.unwrap();
}

#[tokio::test]
async fn a_value_is_read_by_its_name_and_replaced_by_the_next() {
    let mut declared = Declared::new();
    declared.put(Kind::Secret, "smtp", json!({}));
    let shared = Shared::new(declared);
    let source = secrets(&shared).source();
    assert_eq!(source("smtp").unwrap_err().to_string(), "secret `smtp` has no value yet");
    set(&shared, "smtp", "one").await;
    assert_eq!(source("smtp").unwrap().expose(), "one");
    set(&shared, "smtp", "two").await;
    assert_eq!(source("smtp").unwrap().expose(), "two");
    assert_eq!(source("other").unwrap_err().to_string(), "there is no secret `other`");
}

#[tokio::test]
async fn a_secret_made_again_under_its_name_has_no_value() {
    let mut declared = Declared::new();
    declared.put(Kind::Secret, "smtp", json!({}));
    let shared = Shared::new(declared);
    set(&shared, "smtp", "one").await;
    let row = Memory::node(&shared, 1).row(Space::Secret, b"smtp").unwrap().unwrap().1;
    let key = Bytes::from_static(b"smtp");
    assert!(!is_orphan(&shared.declared.lock().unwrap().state(), &key, &row));
    {
        let mut declared = shared.declared.lock().unwrap();
        declared.remove(Kind::Secret, "smtp");
        assert!(is_orphan(&declared.state(), &key, &row));
        declared.put_created(Kind::Secret, "smtp", json!({}), UnixMs(77));
        assert!(is_orphan(&declared.state(), &key, &row));
    }
    assert_eq!(
        secrets(&shared).value("smtp").unwrap_err().to_string(),
        "secret `smtp` has no value yet"
    );
}

#[test]
fn an_empty_or_too_long_value_or_an_unknown_secret_is_refused() {
    let mut declared = Declared::new();
    declared.put(Kind::Secret, "smtp", json!({}));
    let secrets = secrets(&Shared::new(declared));
    let put =
        |name: &str, value: String| secrets.put(name, &Secret::new(value), "ann").unwrap_err();
    assert!(matches!(put("smtp", String::new()), SecretError::Length));
    assert!(matches!(put("smtp", "x".repeat(MAX_BYTES + 1)), SecretError::Length));
    assert!(matches!(put("none", "x".into()), SecretError::Missing(name) if name == "none"));
    assert!(
        matches!(put("NOT A NAME", "x".into()), SecretError::Missing(name) if name == "NOT A NAME")
    );
}

#[tokio::test]
async fn a_secret_may_come_with_its_value() {
    let shared = Shared::new(Declared::new());
    let name = "smtp".parse().unwrap();
    let spec = json!({"project": "shop"});
    let secret = watchkeep_model::resource::Declared {
        kind: Kind::Secret,
        name,
        labels: std::collections::BTreeMap::new(),
        spec: spec.clone(),
    };
    let first = |value: &str| {
        secrets(&shared).first(&secret, UnixMs(7), &Secret::new(value.to_owned()), "ann")
    };
    assert!(matches!(first("").unwrap_err(), SecretError::Length));
    let change = first("one").unwrap();
    let Change::PutRow(_, _, row) = &change else { panic!("{change:?}") };
    let shop = Giver { actor: "ann".to_owned(), project: Some("shop".to_owned()) };
    assert_eq!(Giver::of(row), shop);
    let deadline = Duration::from_secs(1);
    Memory::node(&shared, 1).write("value", Vec::new(), vec![change], deadline).await.unwrap();
    shared.declared.lock().unwrap().put_created(Kind::Secret, "smtp", spec, UnixMs(7));
    assert_eq!(secrets(&shared).source()("smtp").unwrap().expose(), "one");
}
