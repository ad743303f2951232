//! Imports of whole alertmanager.yml files: the resulting objects, errors and omissions.

use super::{super::RoutingImport, alertmanager};
use proptest::prelude::*;
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_admission::{Put, Request, plan};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    fixture,
    label::Labels,
    matcher::{Matcher, Op},
    process::RunOnce,
};
use watchkeep_render::{
    checkers,
    routing::{Matching, tree},
};

fn import(text: &str) -> RoutingImport {
    alertmanager(
        text,
        &crate::SetUp::default(),
        &crate::passwords::CredentialFiles::default(),
        &fixture::cluster(1),
    )
}

fn good(text: &str) -> RoutingImport {
    let imported = import(text);
    assert!(imported.errors.is_empty(), "{:?}", imported.errors);
    imported
}

fn spec<'a>(imported: &'a RoutingImport, kind: Kind, name: &str) -> &'a Value {
    let is_it = |put: &&Put| put.declared.kind == kind && put.declared.name.as_str() == name;
    let found = imported.puts.iter().find(is_it);
    &found.unwrap_or_else(|| panic!("{kind}/{name} in {:#?}", imported.puts)).declared.spec
}

/// Applies the import, which must pass admission.
fn applied(imported: &RoutingImport) -> DeclaredState {
    let request = Request { puts: imported.puts.clone(), ..Request::default() };
    let planned = plan(&fixture::cluster(1), &request);
    assert!(planned.errors.is_empty(), "{:?}", planned.errors);
    planned.candidate
}

/// Whether the real amtool accepts a file.
fn amtool_accepts(text: &str) -> bool {
    let program = checkers::programs().join("amtool");
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("alertmanager.yml");
    watchkeep_base::atomic_file::write(&file, text.as_bytes(), 0o644).unwrap();
    let output = checkers::run(&RunOnce {
        exe: program,
        args: vec!["check-config".to_owned(), file.display().to_string()],
        env: BTreeMap::new(),
        cwd: dir.path().to_owned(),
        binds: Vec::new(),
        run_as: None,
        timeout: Duration::from_secs(180),
        stdin: Vec::new(),
    });
    output.status.success()
}

const SITE: &str = r##"
global:
  smtp_smarthost: mx.example.org:587
  smtp_from: alerts@example.org
  smtp_auth_username: alerts
  smtp_auth_password: hush
route:
  receiver: Web Team
  group_by: [alertname]
  routes:
  - matchers: [severity="critical", 'team=~"db|infra"']
    receiver: pager
    continue: true
  - match: {team: db}
    receiver: dba
    group_wait: 10s
    active_time_intervals: [office]
    routes:
    - match_re: {severity: "info|none"}
      receiver: nobody
    - matchers: ['{tier=front,env!=test}']
      repeat_interval: 1h
      routes:
      - matchers: [country="de"]
        receiver: pager
receivers:
- name: Web Team
  webhook_configs: [{url: "http://chat.example/hook", max_alerts: 5}]
- name: pager
  webhook_configs: [{url: "https://pager.example/x", send_resolved: false, timeout: 5s}]
  opsgenie_configs: [{api_key: "#ops"}]
- name: dba
  email_configs: [{to: "a@example.org, b@example.org"}]
- name: nobody
inhibit_rules:
- source_matchers: [severity="critical"]
  target_match: {severity: warning}
  equal: [instance]
time_intervals:
- name: office
  time_intervals: [{weekdays: ["monday:friday"], location: Europe/Berlin}]
"##;

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_whole_file_becomes_objects_that_can_be_applied() {
    let imported = good(SITE);
    assert!(amtool_accepts(SITE));
    let state = applied(&imported);
    assert!(!format!("{imported:?}").contains("hush"), "no password is shown");
    let password = &imported.values[0];
    assert_eq!(
        (password.secret.as_str(), password.value.expose().as_str()),
        ("smtp-alerts", "hush")
    );
    let settings = &spec(&imported, Kind::Settings, "default")["alertmanager"];
    assert_eq!(
        (&settings["default_receiver"], &settings["group_wait"]),
        (&json!("web-team"), &json!("30s"))
    );
    assert_eq!(spec(&imported, Kind::Receiver, "web-team")["title"], "Web Team");
    let mail = spec(&imported, Kind::Channel, "dba");
    assert_eq!(mail["to"], json!(["a@example.org", "b@example.org"]));
    assert_eq!(
        (&mail["tls"], &mail["password_secret"]),
        (&json!("starttls"), &json!("smtp-alerts"))
    );
    assert_eq!(spec(&imported, Kind::Channel, "pager")["timeout_seconds"], 5);
    let inhibition = spec(&imported, Kind::Inhibition, "inhibition-01");
    assert_eq!(inhibition["target_matchers"], json!([r#"severity="warning""#]));
    let policy = spec(&imported, Kind::Policy, "route-002-dba");
    let lines = policy["lines"].as_array().unwrap();
    assert_eq!(lines[0]["mute_time_intervals"], json!(["always"]), "nobody is told");
    assert_eq!(
        lines[1]["matchers"],
        json!([r#"tier="front""#, r#"env!="test""#, r#"country="de""#])
    );
    assert_eq!(lines[1]["repeat_interval"], "1h");
    assert_eq!(lines[2]["receiver"], "dba", "inherited");
    assert_eq!(
        lines[3],
        json!({"title": "Everything else", "receiver": "dba", "active_time_intervals": ["office"]})
    );
    assert_eq!(policy.get("active_time_intervals"), None);
    let left_out: Vec<&str> = imported.left_out.iter().map(|it| it.path.as_str()).collect();
    assert_eq!(left_out, ["receivers/1/opsgenie_configs/0"]);
    assert_eq!(imported.left_out[0].line, Some(31));
    assert_eq!(state.of(Kind::TimeInterval).count(), 2);
}

#[test]
fn settings_that_only_affect_wording_give_a_note() {
    let imported = good(
        r##"
global: {slack_api_url: "https://slack.example/x", smtp_smarthost: "mx.example:25", smtp_from: a@example.org}
templates: [/etc/alertmanager/*.tmpl]
route: {receiver: a}
receivers:
- name: a
  email_configs: [{to: b@example.org, headers: {Subject: Alert}, html: '{{ template "x" . }}'}]
  slack_configs: [{channel: "#ops", title: x, text: y}, {channel: "#ops"}, {channel: "#db"}]
"##,
    );
    assert_eq!(imported.left_out, []);
    for end in ["templates", "/headers", "/html", "slack_configs/0"] {
        assert!(imported.to_do.iter().any(|it| it.path.ends_with(end)), "{end}");
    }
}

const SERVICES: &str = r##"
global: {slack_api_url: "https://slack.example/hush-all"}
route: {receiver: ops}
receivers:
- name: ops
  webhook_configs: [{url: "http://bot.example/", http_config: {authorization: {credentials: hush-1}}}]
  slack_configs:
  - {channel: "#ops", title: "{{ .Status }}"}
  - {api_url: "https://slack.example/hush-own", channel: "#ops", send_resolved: true}
  - {api_url: "https://slack.com/api/chat.postMessage", channel: "#ops"}
  msteamsv2_configs: [{webhook_url: "https://teams.example/hush"}]
  discord_configs: [{webhook_url_file: /etc/discord}]
  telegram_configs: [{bot_token: "1:hush", chat_id: -1001, message_thread_id: 7}]
  pagerduty_configs: [{routing_key: hush-2, url: "https://events.eu.pagerduty.com/v2/enqueue"}]
  wechat_configs: [{corp_id: ww01, agent_id: "1000002", api_secret: hush-3, to_user: "li|@all", to_party: "3"}]
"##;

#[test]
fn supported_services_become_channels_without_exposing_tokens() {
    let imported = good(SERVICES);
    applied(&imported);
    assert!(!format!("{imported:?}").contains("hush"), "{imported:?}");
    let is_channel = |put: &&Put| put.declared.kind == Kind::Channel;
    let channels = imported.puts.iter().filter(is_channel).map(|put| put.declared.spec.clone());
    assert_eq!(
        channels.collect::<Vec<_>>(),
        [
            json!({"type": "webhook", "url": "http://bot.example/", "format": "alertmanager",
                   "send_resolved": true, "secret_headers": {"Authorization": "webhook-ops"}}),
            json!({"type": "slack", "address_secret": "slack", "channel": "#ops", "send_resolved": false}),
            json!({"type": "slack", "address_secret": "slack-ops", "channel": "#ops", "send_resolved": true}),
            json!({"type": "teams", "address_secret": "teams-ops", "send_resolved": true}),
            json!({"type": "discord", "address_secret": "discord-ops", "send_resolved": true}),
            json!({"type": "telegram", "token_secret": "telegram-ops", "chat": "-1001", "thread": 7,
                   "send_resolved": true}),
            json!({"type": "pagerduty", "token_secret": "pagerduty-ops", "severity": "error",
                   "url": "https://events.eu.pagerduty.com", "send_resolved": true}),
            json!({"type": "wecom-app", "corp_id": "ww01", "agent_id": 1_000_002,
                   "app_secret": "wecom-app-ops", "users": ["li", "all"], "departments": [3],
                   "tags": [], "send_resolved": false}),
        ]
    );
    let values: Vec<_> = imported
        .values
        .iter()
        .map(|given| (given.secret.as_str(), given.value.expose().as_str()))
        .collect();
    assert_eq!(
        values,
        [
            ("webhook-ops", "Bearer hush-1"),
            ("slack", "https://slack.example/hush-all"),
            ("slack-ops", "https://slack.example/hush-own"),
            ("teams-ops", "https://teams.example/hush"),
            ("telegram-ops", "1:hush"),
            ("pagerduty-ops", "hush-2"),
            ("wecom-app-ops", "hush-3"),
        ]
    );
    let paths = |all: &[super::super::Omission]| {
        all.iter()
            .map(|it| it.path.trim_start_matches("receivers/0/").to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(paths(&imported.left_out), ["slack_configs/2"]);
    assert!(
        imported.to_do.iter().any(|it| it.message.contains("`watchkeep secret set discord-ops`"))
    );
}

#[test]
fn a_global_address_becomes_one_shared_secret() {
    for (common, n_missing) in [("<secret>", 2), ("https://slack.example/hush", 1)] {
        let imported = good(&format!(
            "global: {{slack_api_url: \"{common}\"}}
route: {{receiver: a}}
receivers:
- {{name: a, slack_configs: [{{send_resolved: true}}]}}
- {{name: b, slack_configs: [{{send_resolved: true}}]}}
- {{name: c, slack_configs: [{{api_url_file: /etc/c}}]}}
"
        ));
        let secret = |name| spec(&imported, Kind::Channel, name)["address_secret"].clone();
        assert_eq!(["a", "b", "c"].map(secret), ["slack", "slack", "slack-c"], "{common}");
        assert_eq!(imported.to_do.len(), n_missing, "{:?}", imported.to_do);
    }
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn files_that_alertmanager_rejects_are_rejected_with_a_path() {
    let with = |route: &str, rest: &str| {
        format!("route:\n  receiver: r\n{route}\nreceivers:\n- name: r\n{rest}")
    };
    for (text, path) in [
        ("receivers: []".to_owned(), "route"),
        ("route: {receiver: x}".to_owned(), "route/receiver"),
        (with("  colour: red", ""), "route/colour"),
        (with("  matchers: [a=b]", ""), "route"),
        (with("  continue: true", ""), "route"),
        (with("  routes: [{receiver: q}]", ""), "route/routes/0/receiver"),
        (with("  routes: [{matchers: ['a']}]", ""), "route/routes/0/matchers/0"),
        (with("  routes: [{match_re: {a: '('}}]", ""), "route/routes/0/match_re/a"),
        (
            with("  routes: [{mute_time_intervals: [x]}]", ""),
            "route/routes/0/mute_time_intervals/0",
        ),
        (with("  group_by: [a, a]", ""), "route/group_by/1"),
        (with("  group_by: [a, '...']", ""), "route/group_by/1"),
        (with("  group_interval: 0s", ""), "route/group_interval"),
        (with("  group_wait: 5x", ""), "route/group_wait"),
        (with("", "- name: r\n"), "receivers/1"),
        (with("", "- name: ''\n"), "receivers/1"),
        (with("", "- name: m\n  email_configs: [{to: a@b}]\n"), "receivers/1/email_configs/0"),
        (with("", "- name: w\n  webhook_configs: [{}]\n"), "receivers/1/webhook_configs/0"),
        (
            with("", "- name: w\n  webhook_configs: [{url: 'ftp://x'}]\n"),
            "receivers/1/webhook_configs/0/url",
        ),
        (
            with("", "inhibit_rules: [{source_matchers: ['x>1'], target_matchers: [a=b]}]\n"),
            "inhibit_rules/0/source_matchers/0",
        ),
        (
            with("", "time_intervals: [{name: x, time_intervals: [{weekdays: [mon]}]}]\n"),
            "time_intervals/0/time_intervals/0/weekdays/0",
        ),
        (with("", "unknown: 1\n"), "unknown"),
    ] {
        assert!(!amtool_accepts(&text), "{text}");
        let imported = import(&text);
        let paths: Vec<&str> = imported.errors.iter().map(|error| error.path.as_str()).collect();
        assert!(paths.contains(&path), "{text}\n{:?}", imported.errors);
        assert!(imported.puts.is_empty());
    }
    assert!(!import("route: [").errors.is_empty());
}

#[test]
fn unsupported_routes_are_reported_and_left_out() {
    let imported = good(
        "route:\n  receiver: r\n  routes:\n  - matchers: ['\"a.b\"=\"c\"']\n  - routes:\n    - matchers: [a=b]\n      routes: [{matchers: [c=d], continue: true}]\nreceivers: [{name: r, webhook_configs: [{url: 'http://x.example'}]}]\n",
    );
    assert!(
        imported.puts.iter().all(|put| !matches!(put.declared.kind, Kind::Route | Kind::Policy))
    );
    let left_out: Vec<&str> = imported.left_out.iter().map(|it| it.path.as_str()).collect();
    assert_eq!(
        left_out,
        [
            "route/routes/0/matchers",
            "route/routes/0",
            "route/routes/1/routes/0/routes/0",
            "route/routes/1"
        ]
    );
}

fn route(depth: u32) -> BoxedStrategy<Value> {
    let matcher = (
        prop::sample::select(vec!["a", "b"]),
        prop::sample::select(vec!["", "x", "y"]),
        any::<bool>(),
    )
        .prop_map(|(name, value, equal)| {
            Matcher::new(name, if equal { Op::Equal } else { Op::NotEqual }, value).to_string()
        });
    let own = (
        prop::collection::vec(matcher, 0..3),
        prop::sample::select(vec!["r1", "r2", "r3"]),
        any::<bool>(),
    );
    let children = match depth {
        0 => Just(Vec::new()).boxed(),
        depth => prop::collection::vec(route(depth - 1), 0..3).boxed(),
    };
    (own, children)
        .prop_map(|((matchers, receiver, continues), routes)| {
            json!({"matchers": matchers, "receiver": receiver, "continue": continues, "routes": routes})
        })
        .boxed()
}

/// Receivers that a route tree of a file finds, by Alertmanager's rules.
fn in_file(route: &Value, labels: &Labels) -> Option<Vec<String>> {
    let matchers = route["matchers"].as_array().into_iter().flatten();
    let holds = |text: &Value| {
        Matcher::parse(text.as_str().unwrap()).unwrap().test().unwrap().holds(labels)
    };
    if !matchers.clone().all(holds) {
        return None;
    }
    let mut found = Vec::new();
    for child in route["routes"].as_array().into_iter().flatten() {
        if let Some(of_child) = in_file(child, labels) {
            found.extend(of_child);
            if child["continue"] != true {
                break;
            }
        }
    }
    if found.is_empty() {
        found.push(route["receiver"].as_str().unwrap().to_owned());
    }
    Some(found)
}

proptest! {
    #[test]
    fn the_imported_tree_notifies_the_same_receivers(routes in prop::collection::vec(route(2), 0..4)) {
        let hook = json!([{"url": "http://chat.example/hook"}]);
        let receivers: Vec<Value> =
            ["root", "r1", "r2", "r3"].map(|name| json!({"name": name, "webhook_configs": hook})).into();
        let root = json!({"receiver": "root", "routes": routes});
        let imported = good(&json!({"route": root, "receivers": receivers}).to_string());
        prop_assume!(imported.left_out.is_empty());
        let state = applied(&imported);
        let tree = tree(&state).unwrap();
        let matching = Matching::of(&tree).unwrap();
        for a in ["", "x", "y"] {
            for b in ["", "x", "y"] {
                let labels: Labels = [("a", a), ("b", b)].map(|(n, v)| (n.to_owned(), v.to_owned())).into();
                let ours: Vec<String> = matching
                    .paths(&labels)
                    .iter()
                    .map(|path| path.last().unwrap().receiver.clone().unwrap())
                    .collect();
                prop_assert_eq!(Some(ours), in_file(&root, &labels), "{:?}", labels);
            }
        }
    }
}
