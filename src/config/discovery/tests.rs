//! Source responses and the targets that they produce.

use super::{
    consul, dns,
    fetch::FetchResponse,
    list::{List, is_blocked, orphans, read},
};
use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_admission::sync::{Changes, SourceObject, SyncRecord, changes, may_remove};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{
    Kind, Name, cluster::DeclaredState, fixture, resource::Declared, spec::Source,
};

fn site() -> DeclaredState {
    let mut state = fixture::empty();
    fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "test"}));
    fixture::put(&mut state, Kind::Project, "bank", json!({}));
    fixture::put(&mut state, Kind::ScrapeJob, "node", json!({}));
    state
}

fn source(spec: Value) -> Source {
    serde_json::from_value(spec).unwrap()
}

fn csv() -> Source {
    source(
        json!({"type": "csv", "url": "http://cmdb/", "project": "shop", "job": "node", "port": 9100}),
    )
}

fn list(state: &DeclaredState, source: &Source, bytes: impl Into<Vec<u8>>) -> Result<List, String> {
    let response = FetchResponse { bytes: bytes.into(), index: None };
    read(&name("cmdb"), source, &response, &BTreeMap::new(), &Guard::of(state), state)
}

fn name(text: &str) -> Name {
    text.parse().unwrap()
}

fn targets(list: &List) -> Vec<String> {
    list.targets
        .values()
        .map(|object| object.spec["targets"][0].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn tables_of_any_kind_are_read_and_belong_to_the_project_of_the_source() {
    let state = site();
    let mut wide = vec![0xff, 0xfe];
    wide.extend("name\tip\r\ndb\t10.0.0.5\r\n".encode_utf16().flat_map(u16::to_le_bytes));
    for text in [
        "name,ip,environment\ndb,10.0.0.5,prod\n".into(),
        "\u{feff}name;ip;project\r\ndb;10.0.0.5;bank\r\n".into(),
        wide,
        br#"[{"name": "db", "ip": "10.0.0.5"}]"#.to_vec(),
        br#"[{"targets": ["10.0.0.5"], "labels": {"project": "bank", "__meta_x": "1"}}]"#.to_vec(),
    ] {
        let read = list(&state, &csv(), text.clone()).unwrap();
        assert_eq!(targets(&read), ["10.0.0.5:9100"], "{}", String::from_utf8_lossy(&text));
        let (_, object) = read.targets.first_key_value().unwrap();
        assert_eq!(
            (&object.spec["project"], &object.spec["job"]),
            (&json!("shop"), &json!("node"))
        );
        assert_eq!(object.labels["source"], "cmdb");
        let labels = object.spec.get("labels").cloned().unwrap_or_default().to_string();
        assert!(!labels.contains("environment") && !labels.contains("__meta"), "{labels}");
        assert!(read.dependencies.is_empty(), "nothing is made that the source does not need");
    }
}

#[test]
fn notes_cover_guessed_columns_only() {
    let mut state = site();
    let spec = json!({"job": "other", "project": "bank", "targets": ["10.0.0.5:9100"]});
    fixture::put(&mut state, Kind::Target, "theirs", spec);
    let read = list(&state, &csv(), "hostname,Netz\nweb01,10.0.0.5\n").unwrap();
    assert!(matches!(&*read.notes, [one] if one.contains("`Netz` is taken")), "{:?}", read.notes);
    let read = list(&state, &csv(), "name,ip\nweb01,10.0.0.5\n").unwrap();
    assert_eq!(read.notes, Vec::<String>::new());
}

#[test]
fn a_plain_list_may_begin_with_an_ipv6_address() {
    let state = site();
    for more in ["", "\n", "\n[fd00::6]:9100\n"] {
        let read = list(&state, &csv(), format!("[fd00::5]:9100{more}")).unwrap();
        assert_eq!(targets(&read)[0], "[fd00::5]:9100", "{more:?}");
    }
}

#[test]
fn a_non_list_is_refused_and_a_truncated_list_has_errors() {
    let state = site();
    for bad in [
        "<html><body>Sign in</body></html>",
        r#"[{"targets": ["10.0.0.5:1"]}, {"targ"#,
        "",
        "{}",
        "groups:\n- name: a\n  rules: []\n",
    ] {
        assert!(list(&state, &csv(), bad).is_err(), "{bad}");
    }
    assert!(list(&state, &csv(), " []\n").unwrap().targets.is_empty());
    let read = list(&state, &csv(), "name,ip\ndb,10.0.0.5\nweb,\"10.0.0.6").unwrap();
    assert!(!read.errors.is_empty(), "{read:?}");
}

#[test]
fn literal_quotes_do_not_count_as_truncation() {
    for text in [
        r#"[{"targets": ["10.0.0.5:1"], "labels": {"screen": "24\""}}]"#,
        "ip,screen\n10.0.0.5,24\"",
        "ip,screen\n10.0.0.5,\"24\"\"\"",
    ] {
        let read = list(&site(), &csv(), text).unwrap();
        assert_eq!((read.targets.len(), &read.errors), (1, &Vec::new()), "{text}");
    }
}

#[test]
fn internal_addresses_and_targets_declared_elsewhere_are_skipped() {
    let mut state = site();
    let spec = json!({"job": "node", "project": "shop", "targets": ["10.0.0.6:9100"]});
    fixture::put(&mut state, Kind::Target, "mine", spec);
    let text = "10.0.0.5\n10.0.0.6\n127.0.0.1\nlocalhost\n169.254.169.254\n";
    let read = list(&state, &csv(), text).unwrap();
    assert_eq!(targets(&read), ["10.0.0.5:9100"]);
    assert_eq!((read.elsewhere, read.blocked.len()), (1, 3), "{read:?}");
}

#[test]
fn a_job_with_a_password_gets_targets_only_if_the_source_names_it() {
    let mut state = site();
    let login = json!({"basic_auth": {"username": "u", "password_secret": "db"}});
    fixture::put(&mut state, Kind::ScrapeJob, "db", login);
    let entries = json!([{"targets": ["10.0.0.5:1"], "labels": {"job": "db"}}]).to_string();
    let found = |state: &DeclaredState, more: Value| {
        let mut spec = json!({"type": "consul", "url": "http://c", "project": "shop"});
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let read = list(state, &source(spec), entries.clone()).unwrap();
        (read.targets.len(), read.untrusted.len())
    };
    assert_eq!(found(&state, json!({})), (0, 1));
    assert_eq!(found(&state, json!({"services": ["db"]})), (1, 0));
    assert_eq!(found(&state, json!({"job": "db"})), (1, 0));
    // A job that gets a password keeps its targets.
    let named = list(
        &state,
        &source(json!({"type": "consul", "job": "db", "project": "shop"})),
        entries.clone(),
    );
    for (name, object) in named.unwrap().targets {
        fixture::put(&mut state, Kind::Target, name.as_str(), object.spec.into());
    }
    let known: BTreeMap<Name, SyncRecord> = state
        .of(Kind::Target)
        .map(|it| (it.name.clone(), SyncRecord { said: SourceObject::default(), made: true }))
        .collect();
    let response = FetchResponse { bytes: entries.into_bytes(), index: None };
    let all = source(json!({"type": "consul", "url": "http://c", "project": "shop"}));
    let read = read(&name("cmdb"), &all, &response, &known, &Guard::of(&state), &state).unwrap();
    assert_eq!((read.targets.len(), read.untrusted.len()), (1, 0));
}

#[test]
fn probe_urls_are_checked_too() {
    let guard = Guard::of(&site());
    for blocked in [
        "http://127.0.0.1:9090/x",
        "http://a@10.0.0.5/",
        "127.1:80",
        "::1",
        "a.localhost:1",
        "[::1]:1",
    ] {
        assert!(is_blocked(blocked, &guard), "{blocked}");
    }
    for outside in ["https://shop.example/a", "10.0.0.5:22", "2001:db8::1", "web-1"] {
        assert!(!is_blocked(outside, &guard), "{outside}");
    }
}

#[tokio::test]
async fn addresses_of_names_have_the_port_of_their_source() {
    for (record, name, wanted) in
        [("A", "10.0.0.5", "10.0.0.5:9100"), ("AAAA", "fd00::5", "[fd00::5]:9100")]
    {
        let entry = json!({"targets": [wanted], "labels": {"__meta_dns_name": name}});
        let names = json!({"type": "dns", "names": ["10.0.0.5", "fd00::5"], "record": record, "port": 9100});
        let response = dns::fetch(&source(names)).await.unwrap();
        assert_eq!(response, FetchResponse::list(vec![entry]));
    }
}

#[test]
fn instances_of_consul_are_entries_of_prometheus() {
    let instance = |service: Value| json!({"Node": {"Address": "10.0.0.1"}, "Service": service});
    let instances = json!([
        instance(
            json!({"Service": "web", "Address": "", "Port": 80, "Meta": {"rack-id": "r1", "__scheme__": "x"}})
        ),
        instance(json!({"Service": "web", "Address": "fd00::1", "Port": 80, "Meta": null})),
        instance(json!({"Service": "web", "Port": 0})),
        instance(json!({"Service": "web", "Port": 70_000})),
    ]);
    let instances: Vec<consul::Instance> = serde_json::from_value(instances).unwrap();
    let entries = consul::entries(&instances);
    let source = source(json!({"type": "consul", "url": "http://c", "project": "shop"}));
    let read = list(&site(), &source, json!(entries).to_string()).unwrap();
    let specs: Vec<_> = read.targets.values().map(|it| &it.spec).collect();
    let wanted = json!([
        {"job": "web", "project": "shop", "targets": ["10.0.0.1:80"], "labels": {"rack_id": "r1"}},
        {"job": "web", "project": "shop", "targets": ["[fd00::1]:80"]},
    ]);
    assert_eq!(json!(specs), wanted);
    assert_eq!(read.dependencies[0].key().to_string(), "scrape-job/web");
}

#[test]
fn targets_keep_the_meta_labels_that_their_job_reads() {
    let instances = json!([{"Node": {"Node": "n1", "Address": "10.0.0.1"},
        "Service": {"Service": "web", "Port": 80, "Tags": ["a", "paused"], "Meta": {"team": "pay", "x": "1"}},
        "Checks": [{"Status": "passing"}, {"Status": "warning"}]}]);
    let instances: Vec<consul::Instance> = serde_json::from_value(instances).unwrap();
    let wanted = json!({"__meta_consul_health": "warning", "__meta_consul_tags": ",a,paused,",
        "__meta_consul_service_metadata_team": "pay"});
    let names: Vec<_> = wanted.as_object().unwrap().keys().collect();
    let job = json!({"relabel_configs": [{"source_labels": names, "target_label": "all"}]});
    let mut state = site();
    fixture::put(&mut state, Kind::ScrapeJob, "services", job);
    let source = source(json!({"type": "consul", "job": "services", "project": "shop"}));
    let read = list(&state, &source, json!(consul::entries(&instances)).to_string()).unwrap();
    let labels: Vec<_> = read.targets.values().map(|it| &it.spec["labels"]).collect();
    assert_eq!(labels, [&wanted]);
}

#[test]
fn a_source_without_records_adopts_the_targets_that_it_once_made() {
    let mut state = site();
    let source = csv();
    let first = list(&state, &source, "10.0.0.1\n10.0.0.2\n").unwrap();
    let names: Vec<Name> = first.targets.keys().cloned().collect();
    for (name, SourceObject { mut labels, spec }) in first.targets {
        labels.insert("rack".to_owned(), "7".to_owned());
        state.suppose(&Declared { kind: Kind::Target, name, labels, spec: spec.into() });
    }
    let by_hand = json!({"job": "node", "project": "shop", "targets": ["10.0.0.9:1"]});
    fixture::put(&mut state, Kind::Target, "cmdb-server", by_hand);

    let known = orphans(&name("cmdb"), &state);
    let response = FetchResponse { bytes: b"10.0.0.1\n".to_vec(), index: None };
    let next = read(&name("cmdb"), &source, &response, &known, &Guard::of(&state), &state).unwrap();
    let changes = changes(Kind::Target, &state, &known, &next.targets, true).with_adopted(known);
    let deleted: Vec<&Name> = changes.deletes.iter().map(|it| &it.key.name).collect();
    assert_eq!((deleted, changes.puts.len()), (vec![&names[1]], 0));
    assert!(changes.known[&names[0]].is_some() && changes.known[&names[1]].is_none());
}

proptest! {
    /// Once applied, the same list in any order changes nothing; a partial list removes the rest.
    #[test]
    fn applying_a_list_is_idempotent(hosts in prop::collection::btree_set(1_u8..255, 2..20), rotation in 0_usize..20) {
        let mut state = site();
        let source = csv();
        let text = |hosts: &[u8]| {
            hosts.iter().map(|it| format!("10.0.0.{it}\n")).collect::<String>().into_bytes()
        };
        let mut hosts: Vec<u8> = hosts.into_iter().collect();
        let guard = Guard::of(&state);
        let first = list(&state, &source, text(&hosts)).unwrap();
        let mut known = BTreeMap::new();
        for (name, listed) in &first.targets {
            fixture::put(&mut state, Kind::Target, name.as_str(), listed.spec.clone().into());
            let object = state.resources.get_mut(&Kind::Target).unwrap().get_mut(name).unwrap();
            std::sync::Arc::make_mut(object).labels = listed.labels.clone();
            known.insert(name.clone(), SyncRecord { said: listed.clone(), made: true });
        }
        let n_hosts = hosts.len();
        hosts.rotate_left(rotation % n_hosts);
        let again = |hosts: &[u8]| {
            let response = FetchResponse { bytes: text(hosts), index: None };
            let read = read(&name("cmdb"), &source, &response, &known, &guard, &state).unwrap();
            changes(Kind::Target, &state, &known, &read.targets, true)
        };
        prop_assert_eq!(again(&hosts), Changes::default());
        let less = again(&hosts[1..]);
        prop_assert_eq!((less.deletes.len(), less.left_out, less.puts.len()), (1, 1, 0));
        prop_assert!(may_remove(less.left_out, known.len(), 20));
    }
}
