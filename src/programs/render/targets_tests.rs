use crate::{fixture, render};
use serde_json::{Value, json};
use watchkeep_model::{Kind, NodeId, language::Language};
use watchkeep_pack::{Pack, built_in};

#[test]
fn each_host_is_scraped_for_the_exporters_it_should_run() {
    let mut state = fixture::cluster(1);
    let project = json!({"environment": "production"});
    fixture::put(&mut state, Kind::Project, "shop", project);
    for (name, last) in [("db-1", 1), ("web-1", 2)] {
        let host = json!({"agent": "0".repeat(32), "address": format!("10.0.1.{last}")});
        fixture::put(&mut state, Kind::Host, name, host);
    }
    let exporter = json!({"program": "mysqld_exporter", "hosts": ["db-1", "db-2"],
            "project": "shop", "labels": {"tier": "back"}});
    fixture::put(&mut state, Kind::Exporter, "mysql", exporter);
    let shared = json!({"program": "redis_exporter", "matchers": ["host=~\"web.*\""]});
    fixture::put(&mut state, Kind::Exporter, "redis", shared);
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let prometheus = &rendered.components["prometheus"];
    let entries = |file: &str| -> Vec<Value> {
        serde_json::from_slice(&prometheus.live_files[file].bytes).unwrap()
    };
    let hosts = entries("watchkeep:hosts.json");
    let seen = hosts.iter().map(|it| (&it["targets"][0], &it["labels"]["job"]));
    assert_eq!(
        seen.collect::<Vec<_>>(),
        [
            (&json!("10.0.1.1:8422"), &json!("node_exporter")),
            (&json!("10.0.1.2:8422"), &json!("node_exporter")),
            (&json!("10.0.1.2:8422"), &json!("redis_exporter")),
        ]
    );
    let labels = json!({
        "__metrics_path__": "/exporters/mysql/metrics", "environment": "production",
        "exporter": "mysql", "instance": "db-1", "job": "mysqld_exporter", "project": "shop",
        "tier": "back", "__param_watchkeep_up_metric": "mysql_up",
    });
    let owned = [json!({"targets": ["10.0.1.1:8422"], "labels": labels})];
    assert_eq!(entries("watchkeep:exporters.json"), owned);

    // An exporter without a project must not claim one.
    let config = &prometheus.files["prometheus.yml"].bytes;
    let config: Value = serde_saphyr::from_slice(config).unwrap();
    let jobs = config["scrape_configs"].as_array().unwrap().iter();
    let dropped = jobs.map(|job| (&job["job_name"], &job["metric_relabel_configs"][0]["regex"]));
    let dropped: Vec<_> = dropped.collect();
    assert!(dropped.contains(&(&json!("watchkeep:hosts"), &json!("project"))), "{dropped:?}");
    assert!(dropped.contains(&(&json!("watchkeep:exporters"), &Value::Null)), "{dropped:?}");
}

#[test]
fn each_prometheus_scrapes_the_exporters_of_its_own_node() {
    let mut state = fixture::cluster(2);
    fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "production"}));
    let mysql = json!({"program": "mysqld_exporter", "central": true, "project": "shop"});
    fixture::put(&mut state, Kind::Exporter, "mysql", mysql);
    let asks = json!({"path": "/snmp", "targets": ["sw1"]});
    let snmp = json!({"program": "snmp_exporter", "central": true, "asks": asks});
    fixture::put(&mut state, Kind::Exporter, "snmp.site", snmp);
    let of = |node: u64| {
        let rendered = render(&state, NodeId(node), &fixture::facts()).unwrap();
        let prometheus = &rendered.components["prometheus"];
        let entries = &prometheus.live_files["watchkeep:central.json"].bytes;
        let entries: Vec<Value> = serde_json::from_slice(entries).unwrap();
        let config = &prometheus.files["prometheus.yml"].bytes;
        let config: Value = serde_saphyr::from_slice(config).unwrap();
        let mut jobs = config["scrape_configs"].as_array().unwrap().clone().into_iter();
        (entries, jobs.find(|job| job["job_name"] == "watchkeep:central").unwrap())
    };
    let (entries, job) = of(1);
    let seen = |entries: &[Value], field: &str| -> Vec<Value> {
        entries.iter().map(|it| it["labels"][field].clone()).collect()
    };
    assert_eq!(seen(&entries, "instance"), ["mysql", "snmp.site", "sw1"]);
    assert_eq!(seen(&entries, "project"), [json!("shop"), Value::Null, Value::Null]);
    let rule = &job["metric_relabel_configs"][0];
    assert_eq!((&rule["regex"], &rule["replacement"]), (&json!("snmp\\.site"), &json!("")));
    let (others, _) = of(2);
    assert_eq!(others[0]["targets"], json!(["10.0.0.2:8422"]));
    assert_eq!(others[0]["labels"], entries[0]["labels"]);
}

#[test]
fn an_exporter_without_a_project_inherits_that_of_its_host() {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "production"}));
    for (name, labels) in [
        ("db-1", json!({"project": "shop", "module": "cart", "role": "db"})),
        ("db-2", json!({"project": "gone", "module": "cart"})),
    ] {
        let host = json!({"agent": "0".repeat(32), "address": "10.0.1.1"});
        fixture::put(&mut state, Kind::Host, name, host);
        let of_kind = state.resources.get_mut(&Kind::Host).unwrap();
        let host = of_kind.get_mut(name).unwrap();
        std::sync::Arc::make_mut(host).labels = serde_json::from_value(labels).unwrap();
    }
    let exporter = |more: Value| {
        let mut spec = json!({"program": "x", "matchers": ["host=~\".+\""]});
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        spec
    };
    fixture::put(&mut state, Kind::Exporter, "all", exporter(json!({})));
    fixture::put(&mut state, Kind::Project, "bank", json!({}));
    fixture::put(&mut state, Kind::Exporter, "own", exporter(json!({"project": "bank"})));
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let files = &rendered.components["prometheus"].live_files;
    let dimensions = |file: &str| -> Vec<String> {
        let entries: Vec<Value> = serde_json::from_slice(&files[file].bytes).unwrap();
        let text = |labels: &Value, name: &str| labels[name].as_str().unwrap_or("-").to_owned();
        let names = ["instance", "exporter", "project", "environment", "module", "role"];
        let line = |it: &Value| names.map(|name| text(&it["labels"], name)).join(" ");
        entries.iter().map(line).collect()
    };
    assert_eq!(dimensions("watchkeep:hosts.json"), ["db-2 - - - cart -", "db-2 all - - cart -"]);
    let owned = [
        "db-1 - shop production cart -",
        "db-1 all shop production cart -",
        "db-1 own bank - - -",
        "db-2 own bank - - -",
    ];
    assert_eq!(dimensions("watchkeep:exporters.json"), owned);
}

#[test]
fn a_machine_that_an_exporter_queries_is_a_target_of_its_own() {
    let mut state = fixture::cluster(1);
    let host = json!({"agent": "0".repeat(32), "address": "10.0.1.1"});
    fixture::put(&mut state, Kind::Host, "ops-1", host);
    let asks = json!({"path": "/snmp", "targets": ["10.0.9.1"], "params": {"module": "if_mib"}});
    let exporter = json!({"program": "snmp_exporter", "hosts": ["ops-1"], "asks": asks});
    fixture::put(&mut state, Kind::Exporter, "switches", exporter);
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let file = &rendered.components["prometheus"].live_files["watchkeep:hosts.json"];
    let entries: Vec<Value> = serde_json::from_slice(&file.bytes).unwrap();
    let of = |path: &str| {
        let path = format!("/exporters/{path}/metrics");
        entries.iter().find(|it| it["labels"]["__metrics_path__"] == path).unwrap()
    };
    assert_eq!(of("switches")["labels"]["instance"], "ops-1");
    assert_eq!(of("switches")["labels"]["exporter"], "switches");
    let remote = json!({"targets": ["10.0.1.1:8422"], "labels": {
        "__metrics_path__": "/exporters/switches:asked/metrics", "__param_module": "if_mib",
        "__param_target": "10.0.9.1", "host": "ops-1", "instance": "10.0.9.1",
        "job": "snmp_exporter", "via": "switches",
    }});
    assert_eq!(*of("switches:asked"), remote);
}

#[test]
fn every_monitor_has_the_labels_of_a_rendered_target() {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "production"}));
    fixture::put(
        &mut state,
        Kind::Host,
        "db-1",
        json!({"agent": "0".repeat(32), "address": "10.0.1.1"}),
    );
    let host = state.resources.get_mut(&Kind::Host).unwrap().get_mut("db-1").unwrap();
    std::sync::Arc::make_mut(host).labels.insert("project".to_owned(), "shop".to_owned());
    let redis =
        json!({"program": "redis_exporter", "hosts": ["db-1"], "central": true, "project": "shop"});
    fixture::put(&mut state, Kind::Exporter, "redis", redis);
    let snmp = json!({"program": "snmp_exporter", "hosts": ["db-1"], "central": true,
        "labels": {"site": "a"}, "asks": {"path": "/snmp", "targets": ["sw1"]}});
    fixture::put(&mut state, Kind::Exporter, "switches", snmp);
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let files = rendered.components["prometheus"].live_files.values();
    let entries = files.flat_map(|file| serde_json::from_slice::<Vec<Value>>(&file.bytes).unwrap());
    let mut labels: Vec<Value> = entries.map(|mut entry| entry["labels"].take()).collect();
    for labels in &mut labels {
        labels.as_object_mut().unwrap().retain(|name, _| !name.starts_with("__"));
    }
    let monitors = watchkeep_model::monitor::all(&state);
    assert_eq!(monitors.iter().count(), 5);
    // `DeviceDown` joins the two by their project.
    let device = monitors.iter().find(|it| it.label("via") == "switches").unwrap();
    assert_eq!([monitors.pollers()[0].project(), device.project()], ["", ""]);
    for monitor in monitors.iter().chain(monitors.pollers()) {
        assert!(labels.contains(&json!(monitor.labels)), "{monitor:?} is not among {labels:?}");
    }
}

#[test]
fn a_moved_exporter_keeps_its_series_and_its_monitor() {
    let identity = |mut spec: Value, asks: &Value| {
        let mut state = fixture::cluster(1);
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        let host = json!({"agent": "0".repeat(32), "address": "10.0.1.1"});
        fixture::put(&mut state, Kind::Host, "db-1", host);
        let host = state.resources.get_mut(&Kind::Host).unwrap().get_mut("db-1").unwrap();
        std::sync::Arc::make_mut(host).labels.insert("project".to_owned(), "shop".to_owned());
        (spec["program"], spec["asks"]) = (json!("x_exporter"), asks.clone());
        fixture::put(&mut state, Kind::Exporter, "cache", spec);
        let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
        let files = rendered.components["prometheus"].live_files.values();
        let entries = files.flat_map(|it| serde_json::from_slice::<Vec<Value>>(&it.bytes).unwrap());
        let mut series: Vec<Value> = entries.map(|mut entry| entry["labels"].take()).collect();
        series.retain(|it| it["job"] == "x_exporter");
        let monitors = watchkeep_model::monitor::all(&state);
        let monitor = monitors.iter().find(|it| it.label("job") == "x_exporter").unwrap();
        (series, monitor.id.clone(), monitor.labels.clone())
    };
    for asks in [Value::Null, json!({"path": "/snmp", "targets": ["sw1"]})] {
        let on_host = identity(json!({"hosts": ["db-1"]}), &asks);
        let on_nodes = identity(json!({"central": true}), &asks);
        assert_ne!(on_host, on_nodes);
        let moved =
            json!({"central": true, "moved_from": "db-1", "moved_labels": {"project": "shop"}});
        assert_eq!(identity(moved, &asks), on_host);
        assert_eq!(identity(json!({"hosts": ["db-1"], "moved_from": "db-2"}), &asks), on_host);
        assert_eq!(identity(json!({"hosts": ["db-1"], "moved_from": ""}), &asks), on_nodes);
    }
}

#[test]
fn a_pause_takes_its_monitor_out_of_the_lists_until_it_is_deleted() {
    let mut state = fixture::cluster(1);
    let asks = json!({"path": "/snmp", "targets": ["10.0.2.1", "10.0.2.2"]});
    for (kind, name, spec) in [
        (Kind::Project, "shop", json!({})),
        (Kind::ScrapeJob, "app", json!({})),
        (Kind::Target, "app", json!({"job": "app", "project": "shop", "targets": ["a:1", "b:1"]})),
        (Kind::Host, "db", json!({"agent": "0".repeat(32), "address": "10.0.1.1"})),
        (
            Kind::Exporter,
            "redis",
            json!({"program": "redis_exporter", "hosts": ["db"], "central": true}),
        ),
        (
            Kind::Exporter,
            "snmp",
            json!({"program": "snmp_exporter", "hosts": ["db"], "asks": asks}),
        ),
        (Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    let count = |state: &watchkeep_model::cluster::DeclaredState| -> usize {
        let rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
        let files = rendered.components["prometheus"].live_files.values();
        let entries = files.flat_map(|it| serde_json::from_slice::<Vec<Value>>(&it.bytes).unwrap());
        entries.map(|it| it["targets"].as_array().unwrap().len()).sum()
    };
    let all = count(&state);
    let monitors = watchkeep_model::monitor::all(&state);
    assert_eq!(monitors.shared().len(), 8);
    for monitor in monitors.iter() {
        fixture::put(&mut state, Kind::Pause, "one", json!({"monitor": monitor.id}));
        // The host takes its Redis along.
        assert_eq!(all - count(&state), 1 + usize::from(monitor.is_machine()), "{}", monitor.id);
    }
    state.resources.remove(&Kind::Pause);
    assert_eq!(count(&state), all);
}

#[test]
fn the_pool_of_jobs_stays_without_jobs() {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "shop", json!({}));
    let without = render(&state, NodeId(1), &fixture::facts()).unwrap();
    fixture::put(&mut state, Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"}));
    let with = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let with = &with.components["prometheus"];
    let without = &without.components["prometheus"];
    assert_eq!(with.files["prometheus.yml"].bytes, without.files["prometheus.yml"].bytes);
    let targets = &without.live_files["watchkeep:jobs.json"].bytes;
    assert_eq!(serde_json::from_slice::<Value>(targets).unwrap(), json!([]));
}

/// The parameters for the scrape port in the scrape of a pack's exporter, or of its device.
fn timeout_parameters(pack: &Pack, is_central: bool, machine: &str) -> String {
    let mut state = fixture::cluster(1);
    let host = json!({"agent": "0".repeat(32), "address": "10.0.1.1"});
    fixture::put(&mut state, Kind::Host, "db-1", host);
    let declared = pack.declare(&pack.name, pack.example(false).unwrap(), Language::En).unwrap();
    let Some(mut exporter) = declared.own.into_iter().find(|it| it.kind == Kind::Exporter) else {
        return String::new();
    };
    exporter.spec = exporter.spec.to_string().replace("127.0.0.1", machine).parse().unwrap();
    exporter.spec["hosts"] = if is_central { json!([]) } else { json!(["db-1"]) };
    exporter.spec["central"] = is_central.into();
    state.suppose(&exporter);
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let files = rendered.components["prometheus"].live_files.values();
    let entries = files.flat_map(|it| serde_json::from_slice::<Vec<Value>>(&it.bytes).unwrap());
    let labels = entries.flat_map(|it| it["labels"].as_object().unwrap().clone());
    let parameters = labels.filter_map(|(name, value)| {
        Some(format!("{}={}", name.strip_prefix("__param_watchkeep_")?, value.as_str()?))
    });
    parameters.collect::<Vec<_>>().join(" ")
}

#[test]
fn a_server_that_hangs_is_down_in_every_pack_and_place() {
    for pack in built_in::all() {
        let expected = match pack.name.as_str() {
            // Prometheus scrapes the server itself, so `up` is 0.
            "endpoint" | "haproxy" | "java" | "node" | "rabbitmq" | "windows" => String::new(),
            // The prober or the agent gives up first.
            "application" | "certificate" | "check" | "containers" | "dns" | "http" | "icmp"
            | "tcp" => String::new(),
            // No server is monitored.
            "job" | "process" | "push" | "requests" | "systemd" => String::new(),
            // The exporter gives up first.
            "snmp" => "unreadable=1".to_owned(),
            "kafka" => "server=db:9092 server_metric=kafka_brokers unreadable=1".to_owned(),
            _ => format!("up_metric={}", pack.monitor.up.as_ref().unwrap()),
        };
        assert_eq!(timeout_parameters(pack, false, "db"), expected, "{}", pack.name);
        if pack.offers_central() {
            assert_eq!(timeout_parameters(pack, true, "db"), expected, "{}", pack.name);
        }
        if pack.monitor.scrape.is_none() {
            assert_eq!(timeout_parameters(pack, false, "db.container"), expected, "{}", pack.name);
        }
    }
    let kafka = built_in::get("kafka").unwrap();
    assert_eq!(timeout_parameters(kafka, false, "user:secret@db"), "unreadable=1");
}
