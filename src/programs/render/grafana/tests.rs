//! Grafana's rendered files. `tests/it/grafana` checks that Grafana accepts them.

use super::*;
use crate::{
    Component,
    fixture::{cluster, facts, put, with_grafana},
    render,
};
use serde_json::{Value, json};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, language::Language};

fn rendered(state: &DeclaredState) -> Component {
    render(state, NodeId(1), &with_grafana()).unwrap().components.remove(NAME).unwrap()
}

fn text(component: &Component, file: &str) -> String {
    String::from_utf8(component.files[file].bytes.to_vec()).unwrap()
}

#[test]
fn it_runs_only_on_the_lease_holder() {
    let grafana = rendered(&cluster(3));
    assert_eq!(grafana.process.args[1], "--homepath=/opt/builds/grafana");
    let mut others = with_grafana();
    others.leads.clear();
    for facts in [facts(), others] {
        let rendered = render(&cluster(3), NodeId(1), &facts).unwrap();
        assert!(!rendered.components.contains_key(NAME) && rendered.missing.is_empty());
    }
}

#[test]
fn it_listens_on_loopback_and_trusts_only_the_secret_header() {
    let settings = text(&rendered(&cluster(3)), settings::FILE);
    for line in [
        "http_addr = 127.0.0.1",
        "http_port = 3000",
        "root_url = https://10.0.0.1:8430/",
        "header_name = $__file{/var/lib/watchkeep/components/grafana.header}",
        "secret_key = $__file{/var/lib/watchkeep/components/grafana.key}",
        "dashboardNewLayouts = false",
    ] {
        assert!(settings.lines().any(|it| it == line), "{line}\n{settings}");
    }
}

#[test]
fn it_contacts_no_external_service() {
    let settings = text(&rendered(&cluster(3)), settings::FILE);
    let section = |name: &str| {
        let (_, rest) = settings.split_once(&format!("\n[{name}]\n")).unwrap();
        format!("{}\n", rest.split("\n[").next().unwrap())
    };
    for (name, line) in [
        ("analytics", "reporting_enabled = false"),
        ("analytics", "check_for_updates = false"),
        ("analytics", "check_for_plugin_updates = false"),
        ("cloud_migration", "enabled = false"),
        ("news", "news_feed_enabled = false"),
        ("plugins", "plugin_admin_enabled = false"),
        ("plugins", "preinstall_auto_update = false"),
        ("plugins", "preinstall_disabled = true"),
        ("plugins", "public_key_retrieval_disabled = true"),
        ("public_dashboards", "enabled = false"),
        ("security", "disable_gravatar = true"),
        ("snapshots", "external_enabled = false"),
    ] {
        assert!(section(name).contains(&format!("{line}\n")), "[{name}] {line}\n{settings}");
    }
    // Nor does a browser that shows it.
    let policy = section("security");
    let policy = policy.lines().find(|it| it.starts_with("content_security_policy_template"));
    assert!(policy.is_some_and(|it| it.contains("default-src 'self'") && !it.contains("://")));
}

#[test]
fn its_address_is_the_one_that_people_use() {
    let mut state = cluster(1);
    for (public_url, expected) in [
        ("https://mon.example.org/", "https://mon.example.org:8430/"),
        ("http://mon.example.org:8080/x", "http://mon.example.org:8430/"),
        ("https://[fd00::7]:8420", "https://[fd00::7]:8430/"),
    ] {
        put(&mut state, Kind::Settings, "default", json!({"public_url": public_url}));
        let settings = text(&rendered(&state), settings::FILE);
        assert!(settings.contains(&format!("root_url = {expected}\n")), "{settings}");
    }
}

#[test]
fn its_data_source_is_our_query_endpoint_with_the_users_cookie() {
    let sources = text(&rendered(&cluster(1)), provisioning::SOURCES);
    let sources: Value = serde_saphyr::from_str(&sources).unwrap();
    let source = &sources["datasources"][0];
    assert_eq!(source["url"], "http://127.0.0.1:8423/query");
    assert_eq!(source["jsonData"]["keepCookies"], json!([PERSON_COOKIE]));
    assert_eq!(source.get("version"), None, "Grafana would ignore later changes");
}

#[test]
fn its_scrape_interval_is_that_of_the_slowest_job_up_to_two_minutes() {
    let mut state = cluster(1);
    for (name, interval, expected) in [("meters", "1m30s", "90s"), ("backups", "1h", "90s")] {
        put(&mut state, Kind::ScrapeJob, name, json!({"scrape_interval": interval}));
        let sources = text(&rendered(&state), provisioning::SOURCES);
        let sources: Value = serde_saphyr::from_str(&sources).unwrap();
        assert_eq!(sources["datasources"][0]["jsonData"]["timeInterval"], expected, "{name}");
    }
}

#[test]
fn dashboards_are_files_in_folders_of_their_projects() {
    let mut state = cluster(1);
    for (name, spec) in [
        ("web", json!({"title": "Web", "project": "shop", "uid": "abc", "id": 7, "panels": []})),
        ("web-2", json!({"title": "Web", "project": "shop"})),
        ("web-3", json!({"title": "Web", "project": "bank"})),
        ("all", json!({"panels": []})),
    ] {
        put(&mut state, Kind::Dashboard, name, spec);
    }
    let mut files = dashboards(&state, Language::En);
    files.retain(|path, _| !path.starts_with("watchkeep-"));
    let model = |path: &str| -> Value { serde_json::from_slice(&files[path].bytes).unwrap() };
    assert_eq!(files.len(), 4);
    let mut web = model("shop/abc.json");
    assert_eq!(web["links"][0]["url"], "/watchkeep/alerts?project=shop");
    take_link(web.as_object_mut().unwrap());
    assert_eq!(web, json!({"title": "Web", "uid": "abc", "panels": []}));
    let own = json!([{"title": "Hosts", "url": "/watchkeep/hosts", "type": "link"}]);
    let mut linked = json!({"links": own.clone()});
    take_link(linked.as_object_mut().unwrap());
    assert_eq!(linked["links"], own, "somebody's own");
    assert_eq!(model("shop/web-2.json")["title"], "Web (web-2)");
    assert_eq!(model("bank/web-3.json")["title"], "Web");
    assert_eq!(model("all.json")["title"], "all");
}

#[test]
fn a_saved_dashboard_replaces_the_built_in_one_with_its_uid() {
    let mut state = cluster(1);
    let title = |state: &DeclaredState, language| {
        let file = dashboards(state, language).remove("watchkeep-machines.json").unwrap();
        let model: Value = serde_json::from_slice(&file.bytes).unwrap();
        assert_eq!(model["uid"], "watchkeep-machines");
        model["title"].as_str().unwrap().to_owned()
    };
    assert_eq!(title(&state, Language::En), "Machines");
    assert_eq!(title(&state, Language::Zh), "主机");
    put(&mut state, Kind::Dashboard, "other", json!({"title": "Machines"}));
    assert_eq!(title(&state, Language::En), "Machines (machines)");
    let saved = json!({"title": "Ours", "uid": "watchkeep-machines"});
    put(&mut state, Kind::Dashboard, "ours", saved);
    assert_eq!(title(&state, Language::En), "Ours");
}
