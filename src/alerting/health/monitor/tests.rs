use super::{samples::Samples, *};
use serde_json::{Value, json};
use watchkeep_model::{fixture, language::Language};

const SITE: &str = "https://shop.example/";

fn catalog() -> Catalog {
    let mut state = fixture::empty();
    let target = |job: &str, project: &str, address: &str, labels: Value| json!({"job": job, "project": project, "targets": [address], "labels": labels});
    for (kind, name, spec) in [
        (Kind::Project, "shop", json!({})),
        (Kind::Project, "bank", json!({})),
        (Kind::Host, "db-1", json!({"agent": "a", "address": "10.0.0.1"})),
        (Kind::Exporter, "cache", json!({"program": "redis_exporter", "hosts": ["db-1"]})),
        (Kind::Exporter, "programs", json!({"program": "process_exporter", "hosts": ["db-1"]})),
        (Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})),
        (Kind::Target, "site", target("probes", "shop", SITE, json!({}))),
        (Kind::Target, "their-site", target("probes", "bank", SITE, json!({}))),
        (Kind::Target, "www", target("probes", "shop", "ns:53", json!({"record": "www"}))),
        (Kind::Target, "mail", target("probes", "shop", "ns:53", json!({"record": "mail"}))),
        (Kind::Target, "imported", target("databases", "shop", "db-2:9104", json!({}))),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    Catalog::of(&state)
}

/// Monitors are named by the objects that declare them.
#[derive(Default)]
struct Case<'a> {
    failed_scrapes: &'a [&'a str],
    signals: &'a [(&'a str, &'a str, &'a str)],
    alerts: &'a [(&'a str, &'a str, &'a str)],
}

impl Case<'_> {
    /// `STATE TYPE: REASON`
    fn of(&self, name: &str) -> String {
        let catalog = Arc::new(catalog());
        let is = |entry: &Entry, name: &str| entry.monitor.source.name.as_str() == name;
        let labels =
            |name: &str| catalog.entries.iter().find(|it| is(it, name)).unwrap().labels().clone();
        let scrapes = catalog.entries.iter().map(|entry| {
            let pool = match entry.monitor.source.kind {
                Kind::Target | Kind::Job => entry.scrape_job.as_str(),
                _ => "watchkeep:hosts",
            };
            let fails = self.failed_scrapes.iter().any(|name| is(entry, name));
            json!({"scrapePool": pool, "discoveredLabels": {"__address__": entry.monitor.address},
                "labels": entry.labels(), "health": if fails { "down" } else { "up" }})
        });
        let scrapes = json!({"data": {"activeTargets": scrapes.collect::<Vec<_>>()}}).to_string();
        let scrapes = [(watchkeep_model::NodeId(1), http::Response::new(scrapes.into()))];
        let signals = |samples: &[(&str, &str, &str)]| {
            let series = samples.iter().map(|(name, metric, value)| {
                let mut labels = labels(name);
                labels.insert("watchkeep_part".to_owned(), (*metric).to_owned());
                json!({"metric": labels, "value": [1, value]})
            });
            let body = json!({"data": {"result": series.collect::<Vec<_>>()}}).to_string();
            Arc::new(Signals(Samples::parse(body.as_bytes()).unwrap()))
        };
        let alerts = self.alerts.iter().map(|(name, severity, state)| KnownAlert {
            name: "Trouble".to_owned(),
            severity: (*severity).to_owned(),
            state: AlertState::parse(state).unwrap(),
            labels: labels(name),
            ..KnownAlert::default()
        });
        let alerts: Vec<KnownAlert> = alerts.collect();
        let observation = Observation {
            catalog: Arc::clone(&catalog),
            scrapes: Arc::new(ObservedScrapes::read(&scrapes)),
            signals: signals(self.signals),
            past_signals: signals(&[("site", "probe_success", "1")]),
        };
        let statuses = observation.statuses(Some(&alerts), UnixMs(0));
        let status = statuses.iter().find(|it| is(it.entry, name)).unwrap();
        let state = status.state().as_str();
        let monitor_type = status.monitor_type().as_str();
        format!("{state} {monitor_type}: {}", status.reason_text(Language::En))
    }
}

#[test]
fn a_scrape_alone_shows_neither_a_website_nor_a_database_to_be_up() {
    let case = Case::default();
    assert_eq!(case.of("site"), "unknown website: Not checked yet");
    assert_eq!(case.of("cache"), "unknown database: Not checked yet");
    assert_eq!(case.of("db-1"), "up machine: Responds");
    let case = Case { failed_scrapes: &["site", "cache"], ..Case::default() };
    assert_eq!(case.of("site"), "unknown website: Not checked: the prober does not respond");
    assert_eq!(case.of("cache"), "down database: Its metrics cannot be read");
    assert_eq!(case.of("db-1"), "up machine: Responds");
}

#[test]
fn a_job_that_is_neither_late_nor_failed_is_not_down() {
    let signals = [("backup", "watchkeep_job_up", "0"), ("backup", "watchkeep_job_late", "1")];
    let late = Case { signals: &signals, ..Case::default() }.of("backup");
    assert!(late.starts_with("down job"), "{late}");
    let case = Case { signals: &signals[..1], ..Case::default() };
    assert_eq!(case.of("backup"), "unknown job: Waiting for a report");
}

#[test]
fn a_failed_probe_says_why_and_concerns_its_own_monitor_only() {
    for (metric, value, reason) in [
        ("probe_http_status_code", "502", "HTTP 502"),
        ("probe_failed_due_to_cel", "1", "The response does not have the expected content"),
        ("probe_ip_protocol", "0", "The name cannot be resolved"),
        ("probe_duration_seconds", "5.001", "Timed out"),
        (
            "probe_http_status_code",
            "0",
            "The connection is refused, or the certificate is not trusted",
        ),
    ] {
        let signals = [
            ("site", "probe_success", "0"),
            ("site", metric, value),
            ("their-site", "probe_success", "1"),
        ];
        let case = Case { signals: &signals, ..Case::default() };
        assert_eq!(case.of("site"), format!("down website: {reason}"));
        assert_eq!(case.of("their-site"), "up website: Responds");
    }
    let signals = [("www", "probe_success", "0"), ("mail", "probe_success", "1")];
    let case =
        Case { signals: &signals, alerts: &[("www", "critical", "firing")], ..Case::default() };
    assert_eq!(
        [case.of("www"), case.of("mail")],
        ["down port: The check fails", "up port: Responds"]
    );
}

#[test]
fn an_exporter_in_a_job_of_another_name_is_known_by_its_metric() {
    assert_eq!(Case::default().of("imported"), "up application: Responds");
    let case = Case { signals: &[("imported", "mysql_up", "0")], ..Case::default() };
    assert!(case.of("imported").starts_with("down database"));
}

#[test]
fn programs_are_down_while_one_of_them_has_no_process() {
    let processes = |count| ("programs", "namedprocess_namegroup_num_procs", count);
    let case = Case { signals: &[processes("4"), processes("1")], ..Case::default() };
    assert_eq!(case.of("programs"), "up service: Responds");
    let case = Case { signals: &[processes("4"), processes("0")], ..Case::default() };
    assert_eq!(case.of("programs"), "down service: One of its programs is not running");
}

#[test]
fn an_alert_degrades_its_monitor_even_if_it_is_silenced() {
    for (severity, state, expected) in [
        ("warning", "firing", "degraded machine: Trouble"),
        ("critical", "silenced", "degraded machine: Trouble"),
        ("critical", "pending", "up machine: Responds"),
        ("info", "firing", "up machine: Responds"),
    ] {
        let alerts = [("db-1", severity, state)];
        let case =
            Case { alerts: &alerts, signals: &[("cache", "redis_up", "1")], ..Case::default() };
        assert_eq!(case.of("db-1"), expected);
        assert_eq!(case.of("cache"), "up database: Responds");
    }
}

#[test]
fn a_failed_scrape_without_its_error_claims_no_cause() {
    let case = Case { failed_scrapes: &["imported"], ..Case::default() };
    assert_eq!(case.of("imported"), "down application: Its metrics cannot be read");
}

#[test]
fn a_device_is_unknown_while_its_poller_is_down_on_a_host_or_on_the_nodes() {
    for (hosts, poller) in [(vec!["db-1"], "db-1"), (vec![], "switches")] {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Host, "db-1", json!({"agent": "a", "address": "10.0.0.1"}));
        let asks = json!({"path": "/snmp", "targets": ["switch-1"]});
        let spec = json!({"program": "snmp_exporter", "hosts": hosts, "central": hosts.is_empty(), "asks": asks});
        fixture::put(&mut state, Kind::Exporter, "switches", spec);
        let catalog = Arc::new(Catalog::of(&state));
        let scrape = |labels: Value, health: &str| json!({"scrapePool": "watchkeep:hosts", "discoveredLabels": {"__address__": "10.0.0.1:9100"}, "labels": labels, "health": health});
        for (health, expected) in [("up", State::Down), ("down", State::Unknown)] {
            let own = json!({"job": "snmp_exporter", "instance": poller, "exporter": "switches"});
            let targets = [scrape(json!(catalog.entries[1].labels()), "down"), scrape(own, health)];
            let response =
                http::Response::new(json!({"data": {"activeTargets": targets}}).to_string().into());
            let observation = Observation {
                catalog: Arc::clone(&catalog),
                scrapes: Arc::new(ObservedScrapes::read(&[(watchkeep_model::NodeId(1), response)])),
                signals: Arc::default(),
                past_signals: Arc::default(),
            };
            assert_eq!(observation.statuses(None, UnixMs(0))[1].state(), expected, "{poller}");
        }
    }
}
