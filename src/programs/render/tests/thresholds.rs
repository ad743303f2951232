//! Thresholds and `alert_after`, judged by the real promtool and Prometheus.

use super::servers::{Program, serve};
use crate::{
    File,
    checkers::{programs, run, write},
    fixture::{self, put},
    render,
    thresholds::link,
};
use serde_json::{Value, json};
use std::{cmp::Reverse, collections::BTreeMap, path::Path, time::Duration};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, process::RunOnce};

const PROJECTS: [&str; 2] = ["shop", "bank"];
/// Both projects have all of them.
const INSTANCES: [&str; 3] = ["a.b:1", "axb:1", "c:1"];
const MOUNTS: [&str; 3] = ["/", "/data", "/d\"x"];
type MountTest = fn(&str) -> bool;
const MATCHERS: [(&str, MountTest); 3] = [
    (r#"mount="/data""#, |mount| mount == "/data"),
    (r#"mount!="/d\"x""#, |mount| mount != "/d\"x"),
    (r#"mount=~"/d.+""#, |mount| mount != "/"),
];
/// Whether a series with this value, and `flag` set or not, passes this number.
type Passes = fn(u64, bool, u64) -> bool;
const RULES: [(&str, Passes); 6] = [
    ("v / ten * 10 < 45 and flag == 0", |v, flag, n| v < n && !flag),
    ("45 < sum without (cpu) (last_over_time(v[5m]))", |v, _, n| v > n),
    ("(v and flag == 1) >= 45 or (v * 2 unless flag == 1) >= 45", |v, flag, n| {
        n <= if flag { v } else { v * 2 }
    }),
    ("v * on (job) group_left () one > 45", |v, _, n| v > n),
    ("v < 45 > 0", |v, _, n| v < n && v > 0),
    ("v > 45 * ten / 10 unless flag == 1", |v, flag, n| v > n && !flag),
];

pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) fn below(&mut self, n: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(self.0 >> 33).unwrap() % n
    }

    fn some<T: Copy>(&mut self, all: &[T]) -> Vec<T> {
        all.iter().copied().filter(|_| self.below(3) == 0).collect()
    }
}

struct Series {
    project: &'static str,
    instance: &'static str,
    mount: &'static str,
    value: u64,
    flag: bool,
}

impl Series {
    fn labels(&self) -> String {
        let Self { project, instance, mount, .. } = self;
        format!("{{job=\"node\",project={project:?},instance={instance:?},mount={mount:?}}}")
    }
}

struct Exception {
    project: Option<&'static str>,
    monitors: Vec<&'static str>,
    matchers: Vec<(&'static str, MountTest)>,
    /// `None` = never.
    value: Option<u64>,
}

impl Exception {
    fn random(random: &mut Random) -> Self {
        Self {
            project: PROJECTS.get(random.below(3)).copied(),
            monitors: random.some(&INSTANCES),
            matchers: random.some(&MATCHERS),
            value: [5, 25, 65, 85].get(random.below(5)).copied(),
        }
    }

    fn matches(&self, series: &Series) -> bool {
        self.project.is_none_or(|project| project == series.project)
            && (self.monitors.is_empty() || self.monitors.contains(&series.instance))
            && self.matchers.iter().all(|(_, holds)| holds(series.mount))
    }

    /// The order that the manual gives.
    fn rank(&self) -> impl Ord + use<> {
        let Self { project, monitors, matchers, value } = self;
        (monitors.is_empty(), Reverse(matchers.len()), monitors.len(), project.is_none(), *value)
    }

    fn spec(&self, alert: &str) -> Value {
        let matchers: Vec<&str> = self.matchers.iter().map(|(text, _)| *text).collect();
        json!({"alert": alert, "project": self.project, "monitors": self.monitors,
            "matchers": matchers, "value": self.value, "never": self.value.is_none()})
    }
}

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    put(&mut state, Kind::ScrapeJob, "node", json!({}));
    for project in PROJECTS {
        put(&mut state, Kind::Project, project, json!({}));
        let target = json!({"job": "node", "project": project, "targets": INSTANCES});
        put(&mut state, Kind::Target, project, target);
    }
    state
}

/// Writes the rule file of the group `shared`.
fn write_rules(state: &DeclaredState, dir: &Path, other: (&str, &Value)) {
    let rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
    let rules = rendered.components["prometheus"].files["rules/shared.yml"].clone();
    let file = File::new(other.1.to_string().into_bytes(), None);
    write(dir, &BTreeMap::from([("rules.yml".to_owned(), rules), (other.0.to_owned(), file)]));
}

pub(super) fn promtool_test(state: &DeclaredState, input: &[Value], expected: &[Value]) {
    let dir = tempfile::tempdir().unwrap();
    let test = json!({"interval": "1m", "input_series": input, "promql_expr_test": expected});
    let file = json!({"rule_files": ["rules.yml"], "tests": [test]});
    write_rules(state, dir.path(), ("test.yml", &file));
    run_promtool(dir.path());
}

/// Runs `test.yml`.
pub(super) fn run_promtool(dir: &Path) {
    let output = run(&RunOnce {
        exe: programs().join("promtool"),
        args: ["test", "rules", "test.yml"].map(str::to_owned).to_vec(),
        env: BTreeMap::new(),
        cwd: dir.to_owned(),
        binds: Vec::new(),
        run_as: None,
        timeout: Duration::from_mins(3),
        stdin: Vec::new(),
    });
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

fn random_series(random: &mut Random) -> (Vec<Series>, Vec<Value>) {
    let mut all = Vec::new();
    let mut input = vec![json!({"series": "one{job=\"node\"}", "values": "1"})];
    for project in PROJECTS {
        for (instance, mount) in
            INSTANCES.into_iter().flat_map(|it| MOUNTS.map(|mount| (it, mount)))
        {
            let value = 10 * u64::try_from(random.below(10)).unwrap();
            let series = Series { project, instance, mount, value, flag: random.below(4) == 0 };
            for (name, value) in [("v", value), ("ten", 10), ("flag", series.flag.into())] {
                let name = format!("{name}{}", series.labels());
                input.push(json!({"series": name, "values": value.to_string()}));
            }
            all.push(series);
        }
    }
    (all, input)
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_series_fires_exactly_if_it_passes_the_first_threshold_that_matches_it() {
    let mut random = Random(28);
    let mut state = site();
    let (series, input) = random_series(&mut random);
    let mut rules = Vec::new();
    let mut expected = Vec::new();
    let mut n_changed = 0;
    for (case, (expr, passes)) in RULES.iter().cycle().take(240).enumerate() {
        let alert = format!("Case{case}");
        rules.push(json!({"alert": alert, "expr": expr}));
        let mut exceptions: Vec<_> =
            (0..=random.below(5)).map(|_| Exception::random(&mut random)).collect();
        for (n, exception) in exceptions.iter().enumerate() {
            put(&mut state, Kind::Threshold, &format!("case-{case}-{n}"), exception.spec(&alert));
        }
        exceptions.sort_by_key(Exception::rank);
        let mut firing = Vec::new();
        for it in &series {
            let number =
                exceptions.iter().find(|first| first.matches(it)).map_or(Some(45), |it| it.value);
            let fires = number.is_some_and(|number| passes(it.value, it.flag, number));
            n_changed += usize::from(fires != passes(it.value, it.flag, 45));
            firing.extend(fires.then(|| json!({"labels": it.labels(), "value": 1})));
        }
        let query =
            format!("sum without (alertname, alertstate) (ALERTS{{alertname=\"{alert}\"}})");
        expected.push(json!({"expr": query, "eval_time": "0m", "exp_samples": firing}));
    }
    assert!(n_changed > 400, "{n_changed}");
    put(&mut state, Kind::RuleGroup, "shared", json!({"rules": rules}));
    promtool_test(&state, &input, &expected);
}

#[test]
fn a_threshold_that_does_not_fit_or_is_another_projects_changes_nothing() {
    let mut state = site();
    let rules = json!([{"alert": "Sum", "expr": "sum by (job) (v) > 1"}, {"alert": "Down", "expr": "up == 0"}]);
    put(&mut state, Kind::RuleGroup, "shared", json!({"rules": rules}));
    let rules = json!([{"alert": "Own", "expr": "sum(v) > 1"}]);
    put(&mut state, Kind::RuleGroup, "bank", json!({"project": "bank", "rules": rules}));
    let rendered = |state: &DeclaredState| render(state, NodeId(1), &fixture::facts()).unwrap();
    let before = rendered(&state);
    for spec in [
        json!({"alert": "Sum", "project": "shop", "never": true}),
        json!({"alert": "Sum", "monitors": ["c:1"], "value": 2}),
        json!({"alert": "Down", "value": 2}),
        json!({"alert": "Down", "monitors": ["gone"], "never": true}),
        json!({"alert": "Down", "matchers": ["=="], "never": true}),
        json!({"alert": "Down", "matchers": ["alertname=\"Other\""], "never": true}),
        json!({"alert": "Own", "project": "shop", "never": true}),
        json!({"alert": "Gone", "never": true}),
        json!({"alert": 1}),
    ] {
        put(&mut state, Kind::Threshold, "t", spec.clone());
        assert!(rendered(&state) == before, "{spec}");
    }
    put(&mut state, Kind::Threshold, "t", json!({"alert": "Own", "project": "bank", "value": 2}));
    assert!(rendered(&state) != before);
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_website_alerts_after_its_own_delay_and_others_after_the_rules() {
    let mut state = site();
    let rule = |alert: &str, job: &str| json!({"alert": alert, "expr": format!("probe_success{{job=\"{job}\"}} == 0"), "for": "2m"});
    let rules = [rule("Down", "http"), rule("Closed", "tcp")];
    put(&mut state, Kind::RuleGroup, "shared", json!({"rules": rules}));
    for (site, delay) in [("fast", "0s"), ("slow", "5m"), ("off", "0s")] {
        let target = json!({"job": "http", "project": "shop", "targets": [site], "check": {"alert_after": delay}});
        put(&mut state, Kind::Target, site, target);
    }
    put(
        &mut state,
        Kind::Threshold,
        "off",
        json!({"alert": "Down", "monitors": ["off"], "never": true}),
    );
    let sites =
        [("shop", "fast", 0), ("shop", "slow", 5), ("bank", "slow", 2), ("shop", "off", 99)];
    let labels = |project: &str, site: &str| {
        format!("{{job=\"http\",project={project:?},instance={site:?}}}")
    };
    let input = sites.map(|(project, site, _)| {
        json!({"series": format!("probe_success{}", labels(project, site)), "values": "0x9"})
    });
    let expected = [0, 1, 2, 4, 5].map(|minute| {
        let firing = sites.iter().filter(|(.., delay)| *delay <= minute);
        let firing: Vec<_> =
            firing.map(|it| json!({"labels": labels(it.0, it.1), "value": 1})).collect();
        let query = "sum by (job, project, instance) (ALERTS{alertstate=\"firing\"})";
        json!({"expr": query, "eval_time": format!("{minute}m"), "exp_samples": firing})
    });
    promtool_test(&state, &input, &expected);
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn the_link_that_prometheus_sends_is_cut_down_to_the_rules_own_expression() {
    let mut state = site();
    let rules = json!([{"alert": "High", "expr": "(vector(7) > 9)"}]);
    put(&mut state, Kind::RuleGroup, "shared", json!({"rules": rules}));
    put(&mut state, Kind::Threshold, "t", json!({"alert": "High", "value": 5}));
    let (alertmanager, requests) = serve([127, 0, 0, 1], |_| ("200 OK".to_owned(), ""));
    let config = json!({"global": {"evaluation_interval": "200ms"}, "rule_files": ["rules.yml"],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager]}]}]}});
    let dir = tempfile::tempdir().unwrap();
    write_rules(&state, dir.path(), ("prometheus.yml", &config));
    let home = dir.path().display();
    let args = [
        format!("--config.file={home}/prometheus.yml"),
        format!("--storage.tsdb.path={home}/data"),
        "--rules.alert.resend-delay=0s".to_owned(),
    ];
    let _prometheus = Program::start("prometheus", &args);
    let request = requests.recv_timeout(Duration::from_mins(1)).unwrap();
    assert!(request.contains("unless") && request.contains(r#""value":"7""#), "{request}");
    let own = link::without_thresholds(&request);
    assert!(own.contains(r"g0.expr=%28vector%287%29+%3E+9%29\u0026g0.tab"), "{own}");
}
