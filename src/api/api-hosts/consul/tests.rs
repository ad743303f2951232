//! Registrations as clients send them, and the objects that they become.

use super::{
    checks::{Check, Status},
    query::ConsulQuery,
    register::{Origin, Registration, read, service},
    services::{Instance, instances},
};
use proptest::prelude::*;
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use watchkeep_admission::{Expect, Put};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, fixture, resource::Declared};
use watchkeep_scope::Projects;

fn site() -> DeclaredState {
    let mut state = fixture::empty();
    fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "test"}));
    fixture::put(&mut state, Kind::Project, "bank", json!({}));
    fixture::put(&mut state, Kind::ScrapeJob, "web", json!({}));
    state
}

fn read_json(body: &Value) -> Registration {
    read(body.to_string().as_bytes()).unwrap()
}

fn put_all(state: &mut DeclaredState, puts: Vec<Put>) {
    for Put { declared, .. } in puts {
        let Declared { kind, name, labels, spec } = declared;
        fixture::put(state, kind, name.as_str(), spec);
        let object = state.resources.get_mut(&kind).unwrap().get_mut(&name).unwrap();
        Arc::make_mut(object).labels = labels;
    }
}

fn register(state: &mut DeclaredState, body: &Value) -> Result<Vec<String>, String> {
    let own = Projects::only(["shop"]);
    let from = Some("10.0.0.9".parse().unwrap());
    let made = service(&read_json(body), state, &own, Origin::Agent(from))
        .map_err(|problem| problem.detail)?;
    let keys = made.puts.iter().map(|put| put.key().to_string()).collect();
    put_all(state, made.puts);
    Ok(keys)
}

fn instances_of(state: &DeclaredState, service: &str) -> Vec<Instance> {
    instances(state, Some(service), &BTreeMap::new())
}

#[test]
fn a_service_is_registered_in_either_spelling_and_found_again() {
    let mut state = site();
    let go = json!({"ID": "Web 1", "Name": "web", "Tags": ["a", "b"], "Port": 80,
        "Meta": {"rack": "r1", "environment": "own", "__address__": "x"}});
    assert_eq!(register(&mut state, &go), Ok(vec!["target/web-1".to_owned()]));
    let python =
        json!({"name": "cache", "address": "10.0.0.7", "port": 6379, "check": {"ttl": "10s"}});
    let made = ["scrape-job/cache", "target/cache"].map(str::to_owned).to_vec();
    assert_eq!(register(&mut state, &python), Ok(made));
    let [web] = &instances_of(&state, "web")[..] else { panic!("{state:?}") };
    assert_eq!((web.id.as_str(), web.host.as_str(), web.port), ("Web 1", "10.0.0.9", 80));
    assert!(web.has_tags(&["a".into(), "b".into()]) && !web.has_tags(&["c".into()]));
    let labels = json!({"rack": "r1", "environment": "test", "project": "shop"});
    assert_eq!(json!(web.meta), labels);
    // Once more, at another port: the same target.
    let again = json!({"id": "Web 1", "name": "web", "port": 81});
    assert_eq!(register(&mut state, &again), Ok(vec!["target/web-1".to_owned()]));
    assert_eq!(instances_of(&state, "web").len(), 1);
    // Another id that makes the same name is another target.
    let other = json!({"id": "web-1", "name": "web", "port": 82});
    assert_eq!(register(&mut state, &other), Ok(vec!["target/web-1-2".to_owned()]));
    for (bad, word) in [
        (json!({"port": 1}), "Missing service name"),
        (json!({"name": "web"}), "Port"),
        (json!({"name": "——", "port": 1}), "no letters"),
    ] {
        assert!(register(&mut state, &bad).unwrap_err().contains(word), "{bad}");
    }
    let several = service(&read_json(&python), &state, &Projects::All, Origin::Agent(None));
    assert!(several.unwrap_err().detail.contains("which project"));
}

#[test]
fn an_id_that_another_project_uses_is_free_for_this_one() {
    let mut state = site();
    let go = json!({"ID": "web", "Name": "web", "Address": "10.0.0.8", "Port": 80});
    let of_bank =
        service(&read_json(&go), &state, &Projects::only(["bank"]), Origin::Agent(None)).unwrap();
    put_all(&mut state, of_bank.puts);
    for _ in 0..2 {
        assert_eq!(register(&mut state, &go), Ok(vec!["target/web-2".to_owned()]));
    }
    let projects: Vec<_> =
        instances_of(&state, "web").into_iter().map(|it| it.meta["project"].clone()).collect();
    assert_eq!(projects, ["bank", "shop"]);
}

#[test]
fn a_target_that_was_declared_meanwhile_is_not_replaced() {
    let mut state = site();
    let cache = read_json(&json!({"name": "cache", "address": "10.0.0.7", "port": 6379}));
    let mut expected = || {
        let made = service(&cache, &state, &Projects::only(["shop"]), Origin::Agent(None)).unwrap();
        let expected: Vec<Expect> = made.puts.iter().map(|put| put.expect).collect();
        put_all(&mut state, made.puts);
        expected
    };
    assert_eq!(expected(), [Expect::Absent, Expect::Absent], "job and target");
    assert_eq!(expected(), [Expect::Any], "its own target once more");
}

#[test]
fn a_check_passes_until_its_ttl_expires() {
    let body = json!({"Name": "web", "Port": 1, "Checks": [{"TTL": "10s"}, {"HTTP": "http://x"}]});
    let checks = read_json(&body).checks("w", UnixMs(0), &BTreeMap::new());
    let (id, first) = checks.first_key_value().unwrap();
    assert_eq!((id.as_str(), checks.len(), first.status), ("service:w:1", 1, Status::Critical));
    let passing = Check { status: Status::Passing, ..first.clone() };
    assert_eq!(passing.status_at(UnixMs(10_000)), Status::Passing);
    assert_eq!(passing.status_at(UnixMs(10_001)), Status::Critical);
    assert!(passing.is_redundant(Status::Passing, "", UnixMs(3_000)));
    assert!(!passing.is_redundant(Status::Passing, "", UnixMs(4_000)));
    let known = BTreeMap::from([(id.clone(), passing.clone())]);
    assert_eq!(read_json(&body).checks("w", UnixMs(9), &known)[id].status, Status::Passing);
}

#[test]
fn a_service_with_thousands_of_checks_is_refused() {
    let body = |n| json!({"Name": "web", "Port": 1, "Checks": vec![json!({"TTL": "10s"}); n]});
    assert!(read(body(100).to_string().as_bytes()).is_ok());
    let refused = read(body(101).to_string().as_bytes()).unwrap_err();
    assert!(refused.detail.contains("at most 100 checks"), "{}", refused.detail);
}

#[test]
fn a_query_is_parsed_as_consul_parses_it() {
    let of = |pairs: &[(&str, &str)]| {
        let pairs: Vec<_> =
            pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        ConsulQuery::of(&pairs)
    };
    let query = of(&[("index", "7"), ("wait", "1m30s"), ("stale", ""), ("passing", "")]).unwrap();
    assert_eq!(
        (query.index, query.timeout(), query.passing),
        (Some(7), Duration::from_secs(90), true)
    );
    assert_eq!(of(&[("index", "0")]).unwrap().index, None);
    assert_eq!(of(&[("wait", "99h")]).unwrap().timeout(), Duration::from_mins(10));
    for bad in [("index", "x"), ("wait", "soon"), ("filter", "Service.Port == 1")] {
        assert!(of(&[bad]).is_err(), "{bad:?}");
    }
}

proptest! {
    #[test]
    fn any_id_becomes_a_target_that_is_found_by_it(ids in prop::collection::vec(".{1,40}", 1..6)) {
        let mut state = site();
        for id in &ids {
            let body = json!({"ID": id, "Name": "web", "Port": 80});
            prop_assert!(register(&mut state, &body).is_ok());
        }
        let mut wanted = ids;
        wanted.sort_unstable();
        wanted.dedup();
        let mut found: Vec<String> = instances_of(&state, "web").into_iter().map(|it| it.id).collect();
        found.sort_unstable();
        prop_assert_eq!(found, wanted);
    }
}
