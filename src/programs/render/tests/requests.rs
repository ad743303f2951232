//! The alerts about requests with their recording rules, judged by the real promtool.

use super::thresholds::{Random, run_promtool};
use crate::{
    File,
    checkers::write,
    exemptions::Exemptions,
    fixture::{self, put},
    render,
};
use serde_json::{Value, json};
use std::{fmt::Write as _, fs, sync::Arc};
use watchkeep_base::testing::repository_path;
use watchkeep_model::{
    Kind, NodeId, UnixMs, cluster::DeclaredState, language::Language, level::FEATURE_LEVEL, monitor,
};
use watchkeep_pack::built_in;

/// Samples are half a minute apart.
const HOUR: usize = 120;

fn site(fallback: &Value) -> DeclaredState {
    let mut state = fixture::cluster(1);
    state.meta.feature_level = FEATURE_LEVEL;
    put(&mut state, Kind::Project, "shop", json!({}));
    put(&mut state, Kind::ScrapeJob, "java", json!({}));
    for (created, name) in [(1, "older"), (2, "newer")] {
        put(
            &mut state,
            Kind::Target,
            name,
            json!({"job": "java", "project": "shop", "targets": [name]}),
        );
        let target = state.resources.get_mut(&Kind::Target).unwrap().get_mut(name).unwrap();
        Arc::make_mut(target).created = UnixMs(created);
    }
    for mut group in built_in::get("requests").unwrap().alerts(Language::En).unwrap() {
        group.spec["fallback"] = fallback.clone();
        state.suppose(&group);
    }
    state
}

#[derive(Default)]
struct Case {
    input: Vec<Value>,
    expected: Vec<Value>,
}

impl Case {
    /// `series` is `name{labels}`, of the project `shop`, and by default of the job `java`.
    fn add(&mut self, instance: &str, series: &str, values: &str) {
        let job = if series.contains("job=") { "" } else { r#"job="java","# };
        let series =
            series.replacen('{', &format!(r#"{{project="shop",instance="{instance}",{job}"#), 1);
        self.input.push(json!({"series": series, "values": values}));
    }

    fn service(&mut self, instance: &str, succeeded: &str, failed: &str) {
        self.add(instance, "up{}", "1x120");
        self.add(instance, r#"http_server_requests_seconds_count{status="200"}"#, succeeded);
        self.add(instance, r#"http_server_requests_seconds_count{status="500"}"#, failed);
    }

    fn expect(&mut self, minute: usize, expression: &str, instances: &[&str]) {
        let samples: Value = instances
            .iter()
            .map(|it| json!({"labels": format!(r#"{{instance="{it}"}}"#), "value": 1}))
            .collect();
        let expression = format!("count by (instance) ({expression})");
        self.expected.push(
            json!({"expr": expression, "eval_time": format!("{minute}m"), "exp_samples": samples}),
        );
    }

    fn run(self, state: &DeclaredState) {
        self.run_every("30s", state);
    }

    fn run_every(self, interval: &str, state: &DeclaredState) {
        let mut files =
            render(state, NodeId(1), &fixture::facts()).unwrap().components["prometheus"]
                .files
                .clone();
        files.retain(|path, _| path.contains("requests") || path.contains("java"));
        let test = json!({"interval": interval, "input_series": self.input, "promql_expr_test": self.expected});
        let order = ["_requests", "_requests_routes", "_requests_usual", "requests", "java"];
        let file = json!({"rule_files": ["rules/*"], "evaluation_interval": interval, "group_eval_order": order, "tests": [test]});
        files.insert("test.yml".to_owned(), File::new(file.to_string().into_bytes(), None));
        let dir = tempfile::tempdir().unwrap();
        write(dir.path(), &files);
        run_promtool(dir.path());
    }
}

fn firing(alert: &str) -> String {
    format!(r#"ALERTS{{alertstate="firing",alertname=~"{alert}"}}"#)
}

#[test]
fn a_site_without_applications_has_no_such_rules() {
    let mut state = site(&json!({}));
    let has_rules = |state: &DeclaredState| {
        render(state, NodeId(1), &fixture::facts()).unwrap().components["prometheus"]
            .files
            .contains_key("rules/_requests.yml")
    };
    assert!(has_rules(&state));
    put(&mut state, Kind::ScrapeJob, "node", json!({}));
    for name in ["older", "newer"] {
        put(
            &mut state,
            Kind::Target,
            name,
            json!({"job": "node", "project": "shop", "targets": [name]}),
        );
    }
    assert!(!has_rules(&state));
}

#[test]
#[ignore = "needs promtool"]
fn the_output_of_each_library_gives_one_alert_and_the_true_share() {
    let mut case = Case::default();
    let mut libraries = Vec::new();
    for file in fs::read_dir(repository_path("tests/data/applications")).unwrap() {
        let path = file.unwrap().path();
        let library = path.file_stem().unwrap().to_str().unwrap().to_owned();
        case.add(&library, "up{}", "1x10");
        for line in fs::read_to_string(&path).unwrap().lines().filter(|it| !it.starts_with('#')) {
            let (series, value) = line.rsplit_once(' ').unwrap();
            let braces = if series.ends_with('}') { "" } else { "{}" };
            case.add(
                &library,
                &format!("{series}{braces}"),
                &format!("0+{}x10", value.parse::<f64>().unwrap()),
            );
        }
        libraries.push(library);
    }
    let mut libraries: Vec<&str> = libraries.iter().map(String::as_str).collect();
    assert!(libraries.len() >= 9, "{libraries:?}");
    case.expect(3, &firing(".+"), &libraries);
    case.expect(3, "max by (instance) (watchkeep:errors:ratio1m) > 0.349 < 0.351", &libraries);
    libraries.retain(|it| *it != "promhttp");
    case.expect(3, "count by (instance) (watchkeep:route_time:usual) == 2", &libraries);
    case.run(&site(&json!({})));
}

#[test]
#[ignore = "needs promtool"]
fn only_lasting_failures_alert_and_only_successes_end_that() {
    let mut case = Case::default();
    case.service("one-error-at-night", "0x120", "_x10 1x110");
    case.service("deployment", "0+300x9 2700 2700 0+300x108", "_x10 300 600 stale");
    case.service("quiet", "0x120", "0 0 1 1 2 2 3 3 4 4 5 5 6 6 7 7 8+0.5x104");
    case.service("mended", "0+65x120", "0+35x20 700x100");
    case.service("redeployed", "0+65x20 0+100x100", "0+35x20 stale");
    case.service("abandoned", "0+65x20 1300x100", "0+35x20 700x100");
    case.service("tried-once-more", "0+65x20 1300x100", "0+35x20 700x50 701x50");
    case.service("caller", "0+65x120", "0x120");
    case.add("caller", r#"payment_requests_total{status="500"}"#, "0+65x120");
    case.add("ids", "up{}", "1x120");
    for id in 1..20 {
        case.add(
            "ids",
            &format!(r#"gin_requests_total{{code="500",url="/orders/{id}"}}"#),
            &format!("_x{id} 1x120"),
        );
    }
    case.add("machine", r#"up{job="node"}"#, "1x120");
    case.add("machine", r#"http_requests_total{job="node",code="500"}"#, "0+65x120");
    let lasting = ["quiet", "abandoned", "tried-once-more", "ids"];
    let all = [&lasting[..], &["mended", "redeployed"]].concat();
    case.expect(8, &firing(".+"), &all);
    case.expect(17, &firing(".+"), &lasting);
    case.expect(55, &firing(".+"), &lasting);
    case.expect(55, &format!("max_over_time({}[1h])", firing(".+")), &all);
    case.run(&site(&json!({})));
}

#[test]
#[ignore = "needs promtool"]
fn an_alert_has_the_labels_of_its_monitor_also_for_containers_senders_and_own_conventions() {
    let mut state = site(&json!({}));
    let row = json!({"counter": "orders_total", "status": "result", "failed": "error"});
    let pack = json!({"title": "Own", "about": "Own", "manual": "# Own", "monitor": {"type": "application", "alert": "OwnDown"}, "requests": [row]});
    put(&mut state, Kind::PackDefinition, "own", pack);
    let mut case = Case::default();
    case.add("own", r#"up{team="a"}"#, "1x10");
    case.add("own", r#"orders_total{team="a",result="error"}"#, "0+9x10");
    case.add("host", r#"up{job="agent_application",exporter="cart"}"#, "1x10");
    case.add("host", r#"up{job="agent_application",exporter="healthy"}"#, "1x10");
    case.add("k8s", r#"up{job="watchkeep:senders",sender="k8s",environment="test"}"#, "1x10");
    for number in ["1", "2"] {
        let replica = format!(
            r#"http_requests_total{{job="agent_application",exporter="cart",container_number="{number}",code="500"}}"#
        );
        case.add("host", &replica, "0+9x10");
        case.add(number, r#"up{job="cart",sender="k8s"}"#, "1x10");
        case.add(
            number,
            r#"http_requests_total{job="cart",sender="k8s",endpoint="metrics",code="500"}"#,
            "0+9x10",
        );
    }
    case.expect(4, &firing(".+"), &["own", "host", "k8s"]);
    case.expect(4, r#"ALERTS{team="a"}"#, &["own"]);
    case.expect(4, r#"ALERTS{exporter="cart"}"#, &["host"]);
    case.expect(
        4,
        r#"ALERTS{job="watchkeep:senders",application="cart",environment="test"}"#,
        &["k8s"],
    );
    case.run(&state);
}

#[test]
#[ignore = "needs promtool"]
fn javas_own_alert_stays_for_the_monitors_that_lack_the_new_one() {
    for (fallback, with_new, with_own) in [
        (json!({"since": UnixMs(1)}), &["newer"][..], &["older"][..]),
        (json!({}), &["newer", "older"], &[]),
    ] {
        let mut state = site(&fallback);
        built_in::get("java")
            .unwrap()
            .alerts(Language::En)
            .unwrap()
            .iter()
            .for_each(|it| state.suppose(it));
        let mut case = Case::default();
        for monitor in monitor::all(&state).iter() {
            case.service(&monitor.name, "0+65x40", "0+35x40");
            let exemption =
                Exemptions::of(&state).find("java", "JavaRequestsFail", &monitor.labels);
            assert_eq!(exemption.is_none(), with_own.contains(&monitor.name.as_str()));
        }
        case.expect(15, &firing("RequestsFail"), with_new);
        case.expect(15, &firing("JavaRequestsFail"), with_own);
        case.run(&state);
    }
}

#[test]
#[ignore = "needs promtool"]
fn a_route_warns_if_it_becomes_much_slower_and_that_is_noticeable() {
    let mut case = Case::default();
    let route = r#"{route="/orders"}"#;
    // The time of ten requests, before and after the 40th minute.
    for (instance, metric, labels, before, after) in [
        ("slow", "http_request_duration_seconds", route, 0.5, 9.0),
        ("slow-in-ms", "http_server_duration_milliseconds", route, 500.0, 9_000.0),
        ("still-fast", "http_server_duration_milliseconds", route, 100.0, 2_000.0),
        ("always-slow", "http_request_duration_seconds", route, 50.0, 60.0),
        ("no-routes", "http_request_duration_seconds", "{}", 0.5, 9.0),
    ] {
        case.add(instance, "up{}", "1x120");
        case.add(instance, &format!("{metric}_count{labels}"), "0+10x120");
        case.add(
            instance,
            &format!("{metric}_sum{labels}"),
            &format!("0+{before}x79 {}+{after}x40", before * 80.0),
        );
    }
    case.expect(53, &firing("RequestsSlow"), &["slow", "slow-in-ms"]);
    case.run(&site(&json!({})));
}

#[test]
#[ignore = "needs promtool"]
fn a_threshold_makes_one_monitor_read_another_counter_or_none() {
    let mut state = site(&json!({}));
    let mut case = Case::default();
    for instance in ["older", "newer", "unchosen"] {
        case.service(instance, "0+65x20", "0+35x20");
        case.add(instance, r#"pay_requests_total{status="200"}"#, "0+65x20");
    }
    for (monitor, ignored) in [("older", "http_server_requests_seconds_count"), ("newer", ".+")] {
        let spec = json!({"project": "shop", "alert": "RequestsFail", "monitors": [monitor],
            "matchers": [format!(r#"source=~"{ignored}""#)], "never": true});
        put(&mut state, Kind::Threshold, monitor, spec);
    }
    case.expect(8, &firing(".+"), &["unchosen"]);
    case.expect(8, "watchkeep:sustained_errors:ratio", &["older", "unchosen"]);
    case.run(&state);
}

#[test]
#[ignore = "needs promtool"]
fn traffic_that_stops_alerts_where_that_is_switched_on_and_unusual() {
    type IsBusy = fn(usize) -> bool;
    const DAY: usize = 288;
    const STOP: usize = 7 * DAY + 120;
    let mut state = site(&json!({}));
    let spec = json!({"project": "shop", "alert": "RequestsStopped", "matchers": [r#"instance!="off""#], "value": 20});
    put(&mut state, Kind::Threshold, "stopped", spec);
    let cases: [(&str, IsBusy); 6] = [
        ("stopped", |step| step < STOP),
        ("resumed", |step| !(STOP..STOP + 12).contains(&step)),
        ("off", |step| step < STOP),
        ("office", |step| (20..120).contains(&(step % DAY))),
        ("holiday", |step| step < 7 * DAY && (20..200).contains(&(step % DAY))),
        ("hourly-batch", |step| step % 12 == 0),
    ];
    let mut case = Case::default();
    let last = STOP + 48;
    for (instance, is_busy) in cases {
        let mut total = 0;
        let value = |step| {
            total += 300 * usize::from(is_busy(step));
            total.to_string()
        };
        let values = Vec::from_iter((0..=last).map(value)).join(" ");
        case.add(instance, "up{}", &format!("1x{last}"));
        case.add(instance, r#"http_requests_total{code="200"}"#, &values);
    }
    case.expect(last * 5, &firing("RequestsStopped"), &["stopped"]);
    case.expect(
        last * 5,
        &format!("max_over_time({}[8d])", firing("RequestsStopped")),
        &["stopped", "resumed"],
    );
    case.run_every("5m", &state);
}

/// One route with random arrivals and times, of whose requests 1 % fail.
struct Simulated {
    instance: &'static str,
    route: &'static str,
    /// The mean number of requests in 50 minutes, by the hour of the day.
    load: fn(usize) -> usize,
    mean_ms: usize,
}

impl Simulated {
    /// Each day at three, all requests fail for half a minute, and then the counters begin anew.
    fn add_to(&self, case: &mut Case, n_steps: usize, random: &mut Random) {
        let mut counters = [0; 3];
        let mut texts = <[String; 3]>::default();
        for step in 0..n_steps {
            let is_deployed = step % (24 * HOUR) == 3 * HOUR;
            let n_requests =
                (0..(self.load)(step / HOUR % 24) / 10).filter(|_| random.below(10) == 0).count();
            for _ in 0..n_requests {
                let [succeeded, failed, time_ms] = &mut counters;
                *(if is_deployed || random.below(100) == 0 { failed } else { succeeded }) += 1;
                *time_ms += random.below(2 * self.mean_ms);
            }
            texts
                .iter_mut()
                .zip(counters)
                .for_each(|(text, value)| write!(text, " {value}").unwrap());
            if is_deployed {
                counters = [0; 3];
            }
        }
        for ((suffix, status), values) in
            [("count", 200), ("count", 500), ("sum", 200)].into_iter().zip(texts)
        {
            let series = format!(
                r#"http_server_duration_milliseconds_{suffix}{{http_status_code="{status}",http_target="{}"}}"#,
                self.route
            );
            case.add(self.instance, &series, values.trim());
        }
    }
}

/// A month with `--long`, else its first night.
#[test]
#[ignore = "needs promtool"]
fn healthy_traffic_alerts_nobody() {
    let is_long = std::env::var_os("WATCHKEEP_TEST_LONG").is_some_and(|it| !it.is_empty());
    // promtool evaluates the day's median at every step, and gets slower with the length of a run.
    let n_runs = if is_long { 15 } else { 1 };
    let hours = if is_long { 48 } else { 4 };
    let instances = ["quiet", "office", "busy", "batch"];
    let mut random = Random(1);
    for _ in 0..n_runs {
        let mut case = Case::default();
        for route in [
            Simulated { instance: "quiet", route: "/", load: |_| 50, mean_ms: 200 },
            Simulated {
                instance: "office",
                route: "/",
                load: |hour| if (8..18).contains(&hour) { 500 } else { 0 },
                mean_ms: 200,
            },
            Simulated { instance: "busy", route: "/", load: |_| 30_000, mean_ms: 50 },
            Simulated { instance: "batch", route: "/", load: |_| 3_000, mean_ms: 50 },
            Simulated {
                instance: "batch",
                route: "/export",
                load: |hour| if hour == 2 { 3_000 } else { 10 },
                mean_ms: 5_000,
            },
        ] {
            route.add_to(&mut case, hours * HOUR, &mut random);
        }
        instances.iter().for_each(|it| case.add(it, "up{}", &format!("1x{}", hours * HOUR)));
        case.expect(hours * 60, "watchkeep:sustained_errors:ratio", &instances);
        case.expect(hours * 60, &format!("max_over_time({}[{hours}h])", firing(".+")), &[]);
        case.run(&site(&json!({})));
    }
}
