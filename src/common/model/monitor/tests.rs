use super::{select::host_of, *};
use crate::fixture::{empty, put};
use serde_json::json;

fn site() -> Arc<Monitors> {
    let mut state = empty();
    for project in ["shop", "bank"] {
        put(&mut state, Kind::Project, project, json!({}));
    }
    for (name, address) in [("db-1", "10.0.0.1"), ("db-2", "10.0.0.2")] {
        put(&mut state, Kind::Host, name, json!({"agent": name, "address": address}));
    }
    let redis = json!({"program": "redis_exporter", "hosts": ["db-1", "db-2"], "project": "shop"});
    put(&mut state, Kind::Exporter, "redis", redis);
    let snmp = json!({"program": "snmp_exporter", "hosts": ["db-1"],
        "asks": {"path": "/snmp", "targets": ["10.0.0.254"]}});
    put(&mut state, Kind::Exporter, "switches", snmp);
    let machine = json!({"job": "node", "project": "shop", "targets": ["10.0.0.3:9100"],
        "labels": {"host": "web-3"}});
    put(&mut state, Kind::Target, "10-0-0-3-9100", machine);
    let sites = ["http://10.0.0.3/", "https://WEB-3:8443/health", "http://10.0.0.1/"];
    let sites = json!({"job": "blackbox-http", "project": "shop", "targets": sites});
    put(&mut state, Kind::Target, "sites", sites);
    let foreign = json!({"job": "blackbox-tcp", "project": "bank", "targets": ["10.0.0.3:22"]});
    put(&mut state, Kind::Target, "ssh", foreign);
    all(&state)
}

fn names<'m>(monitors: impl IntoIterator<Item = &'m Monitor>) -> String {
    monitors.into_iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(" ")
}

#[test]
fn every_watched_thing_has_a_name_and_an_id_of_its_own() {
    let all = site();
    assert_eq!(
        names(all.iter()),
        "db-1 db-2 web-3 http://10.0.0.3/ https://WEB-3:8443/health http://10.0.0.1/ 10.0.0.3:22 \
         redis@db-1 redis@db-2 10.0.0.254"
    );
    let ids: BTreeSet<_> = all.iter().map(|it| &it.id).collect();
    assert_eq!(ids.len(), all.iter().count());
    assert!(ids.iter().all(|id| !id.contains(['/', '?', '#', '%'])), "{ids:?}");
}

#[test]
fn a_machine_covers_its_exporters_and_probes_within_the_project() {
    let all = site();
    let covers = |project, name: &str| names(all.covered(project, &[name.to_owned()]));
    assert_eq!(covers(Some("shop"), "web-3"), "web-3 http://10.0.0.3/ https://WEB-3:8443/health");
    assert!(covers(None, "web-3").ends_with(" 10.0.0.3:22"));
    // The switch is only queried from there.
    assert_eq!(covers(None, "host:db-1"), "db-1 http://10.0.0.1/ redis@db-1");
    assert_eq!(covers(Some("bank"), "web-3"), "");
    assert_eq!(covers(None, "http://10.0.0.3/"), "http://10.0.0.3/");
    assert_eq!(names(all.select(None, &["10.0.0.3:9100".to_owned()])), "web-3");
}

#[test]
fn the_host_is_found_in_every_form_of_address() {
    for address in ["h", "h:1", "http://h", "https://u:p@h:1/a:b?c", "h/x"] {
        assert_eq!(host_of(address), "h", "{address}");
    }
    for address in ["fd00::1", "[fd00::1]:9100", "http://[fd00::1]/"] {
        assert_eq!(host_of(address), "fd00::1", "{address}");
    }
}

#[test]
fn monitors_that_share_an_address_are_selected_apart() {
    let mut state = empty();
    let machines = json!({"job": "node", "project": "shop", "targets": ["gw:9101", "gw:9102"]});
    put(&mut state, Kind::Target, "forwarded", machines);
    for record in ["mail", "www"] {
        let labels = json!({"record": record, "__param_module": record});
        let spec = json!({"job": "dns", "project": "shop", "targets": ["ns:53"], "labels": labels});
        put(&mut state, Kind::Target, record, spec);
    }
    let all = all(&state);
    assert_eq!(names(all.covered(None, &["gw:9101".to_owned()])), "gw:9101");
    let [.., mail, www] = all.iter().collect::<Vec<_>>()[..] else { panic!("{all:?}") };
    assert_eq!(all.of_alert(&www.labels, &Paused::default()), Some(www));
    assert_eq!(mail.distinct, ["record"]);
    assert!(mail.owns(&mail.labels) && !mail.owns(&www.labels));
    let tests = crate::matcher::tests(&matcher_sets([mail])[0]).unwrap();
    assert_eq!([mail, www].map(|it| crate::matcher::all_hold(&tests, &it.labels)), [true, false]);
}

#[test]
fn a_title_is_shown_and_selects_nothing() {
    let mut state = crate::fixture::empty();
    let mut declare = |name: &str, title: &str, addresses: &[&str]| {
        let labels =
            [("pack", "http"), ("service", name)].map(|(a, b)| (a.to_owned(), b.to_owned()));
        let spec =
            serde_json::json!({"title": title, "job": "j", "project": "p", "targets": addresses});
        let name = name.parse().unwrap();
        let labels = labels.into();
        state.suppose(&crate::resource::Declared { kind: Kind::Target, name, labels, spec });
    };
    declare("a", "My Shop 商店", &["http://a/"]);
    declare("b", "Mirrors", &["http://b/", "http://c/"]);
    declare("gateway", "", &["http://d/"]);
    declare("http-e", "", &["http://e/"]);
    let all = all(&state);
    assert_eq!(
        all.iter().map(|it| it.title.as_str()).collect::<Vec<_>>(),
        ["My Shop 商店", "Mirrors (http://b/)", "Mirrors (http://c/)", "gateway", "http://e/"]
    );
    assert_eq!(all.select(None, &["My Shop 商店".to_owned()]).len(), 0);
    assert_eq!(all.select(None, &["http://a/".to_owned()]).len(), 1);
}

#[test]
fn an_alert_is_about_the_first_duplicate_that_is_not_paused() {
    let mut state = empty();
    put(&mut state, Kind::Project, "shop", json!({}));
    for name in ["cart", "cart-2"] {
        let spec = json!({"job": "probes", "project": "shop", "targets": ["cart:80"]});
        put(&mut state, Kind::Target, name, spec);
    }
    let all = all(&state);
    let first = all.at(0);
    let second = all.at(1);
    assert_eq!(all.of_alert(&first.labels, &Paused::of(&state)), Some(first));
    for (paused, expected) in [(first, second), (second, first)] {
        put(&mut state, Kind::Pause, paused.source.name.as_str(), json!(paused.pause()));
        assert_eq!(all.of_alert(&first.labels, &Paused::of(&state)), Some(expected));
    }
}
