//! Tests every built-in pack as a whole.

use crate::{self as admission, Put, Request};
use serde_json::Value;
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_base::{atomic_file, redact::Secret};
use watchkeep_bundle::catalog;
use watchkeep_dashboard as dashboard;
use watchkeep_model::Kind;
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, fixture, language::Language, process::RunOnce, promql,
};
use watchkeep_pack::{
    built_in::{all, get},
    *,
};
use watchkeep_render::checkers;

/// Every value with the name of its field.
fn walk<'v>(value: &'v Value, field: &'v str, visit: &mut dyn FnMut(&'v str, &'v Value)) {
    visit(field, value);
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, field, visit)),
        Value::Object(fields) => fields.iter().for_each(|(name, value)| walk(value, name, visit)),
        _ => {}
    }
}

fn declared(pack: &Pack, is_full: bool, language: Language) -> Declaration {
    let form_values = pack.example(is_full).unwrap();
    let name = pack.usual_name(&form_values).parse().unwrap();
    pack.declare(&name, form_values, language).unwrap()
}

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    fixture::shop(&mut state);
    state
}

/// Rules of all groups of a pack.
pub(super) fn rules(pack: &Pack) -> Vec<Value> {
    let Declaration { own, shared, .. } = declared(pack, true, Language::En);
    let groups = own.into_iter().chain(shared).filter(|it| it.kind == Kind::RuleGroup);
    groups.flat_map(|group| group.spec["rules"].as_array().unwrap().clone()).collect()
}

#[test]
fn what_a_pack_declares_is_valid_and_holds_no_password() {
    for pack in all() {
        for (is_full, language, mut state) in
            [(true, Language::En, site()), (false, Language::Zh, fixture::two_shards())]
        {
            fixture::put(&mut state, Kind::Project, "example", json!({}));
            let Declaration { own, shared, values } = declared(pack, is_full, language);
            for secret in own.iter().filter(|it| it.kind == Kind::Secret) {
                assert!(values.iter().any(|(name, _)| *name == secret.name), "{}", secret.name);
            }
            let puts: Vec<Put> = own.into_iter().chain(shared).map(Put::new).collect();
            let text = format!("{puts:?}");
            assert!(!text.contains("pass\\\"word") && !text.contains("${"), "{text}");
            let labelled = puts.iter().all(|put| put.declared.labels[PACK] == pack.name.as_str());
            assert!(labelled, "{}", pack.name);
            let n_puts = puts.len();
            let request = Request { puts, request: 1, at: UnixMs(1), ..Request::default() };
            let plan = admission::plan(&state, &request);
            assert_eq!(plan.errors, [], "{}", pack.name);
            assert_eq!(plan.objects.len(), n_puts, "{}", pack.name);
        }
    }
}

#[test]
fn every_pack_has_a_dashboard_that_is_drawn_whole() {
    for pack in all() {
        let shared = declared(pack, true, Language::Zh).shared;
        let own = shared.iter().find(|it| it.kind == Kind::Dashboard);
        let built_in_name = pack.dashboard.as_deref();
        assert_ne!(own.is_some(), built_in_name.is_some(), "{}: one of the two", pack.name);
        let Some(dashboard) = own else {
            let built_in =
                dashboard::built_in::all().iter().find(|it| Some(it.name) == built_in_name);
            assert!(built_in.is_some(), "{}", pack.name);
            continue;
        };
        assert_eq!(dashboard.name, pack.name, "where the portal looks for it");
        let unsupported =
            dashboard::report(&dashboard.spec).into_iter().find(|it| it.unsupported.is_some());
        assert_eq!(unsupported, None, "{}", pack.name);
        let mut n_expressions = 0;
        walk(&dashboard.spec, "", &mut |field, value| {
            let Some(expr) = value.as_str().filter(|_| field == "expr") else { return };
            let expr = expr.replace("$__rate_interval", "5m").replace("$__range", "6h");
            assert_eq!(promql::check(&expr), Ok(()), "{}: {expr}", pack.name);
            n_expressions += 1;
        });
        assert!(n_expressions > 3, "{}", pack.name);
    }
}

#[test]
fn every_program_is_in_the_catalogue() {
    let entries = catalog::entries().unwrap();
    for program in all().iter().filter_map(|pack| pack.program()) {
        let is_known = entries.iter().any(|entry| entry.name.as_str() == program);
        assert!(is_known || watchkeep_model::spec::AGENT_PROGRAMS.contains(&program), "{program}");
    }
}

#[test]
fn every_alert_is_tested() {
    for pack in all() {
        let mut tested = BTreeSet::new();
        for test in &pack.tests {
            walk(test, "", &mut |field, value| {
                tested.extend(value.as_str().filter(|_| field == "alertname"));
            });
        }
        let rules = rules(pack);
        let alerts: BTreeSet<&str> =
            rules.iter().filter_map(|rule| rule["alert"].as_str()).collect();
        assert!(!alerts.is_empty(), "{}", pack.name);
        assert_eq!(tested, alerts, "{}", pack.name);
    }
}

#[test]
fn every_summary_says_where_in_one_line_and_has_no_prefix_for_small_numbers() {
    for rule in all().iter().flat_map(|pack| rules(pack)).filter(|it| it["alert"].is_string()) {
        let summary = rule["annotations"]["summary"].as_str().unwrap();
        assert!(summary.contains("$labels.instance") && !summary.contains('\n'), "{summary}");
        // `humanize` writes 0.17 as "170m".
        assert!(!summary.contains("humanize "), "{summary}");
    }
}

/// Has the real promtool check `groups` and run `tests` on them.
fn promtool(name: &str, groups: &Value, interval: &str, tests: &Value) {
    let dir = tempfile::tempdir().unwrap();
    // JSON is YAML.
    let write = |file: &str, content: Value| {
        atomic_file::write(&dir.path().join(file), content.to_string().as_bytes(), 0o644).unwrap();
    };
    write("rules.yml", json!({"groups": groups}));
    let order: Vec<&Value> = groups.as_array().unwrap().iter().map(|it| &it["name"]).collect();
    write(
        "rules_test.yml",
        json!({"rule_files": ["rules.yml"], "evaluation_interval": interval,
            "group_eval_order": order, "tests": tests}),
    );
    for args in [["check", "rules", "rules.yml"], ["test", "rules", "rules_test.yml"]] {
        let output = checkers::run(&RunOnce {
            exe: checkers::programs().join("promtool"),
            args: args.map(str::to_owned).to_vec(),
            env: BTreeMap::new(),
            cwd: dir.path().to_owned(),
            binds: Vec::new(),
            run_as: None,
            timeout: Duration::from_secs(180),
            stdin: Vec::new(),
        });
        let words = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{name}: {}", String::from_utf8_lossy(&words));
    }
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn the_real_promtool_finds_that_the_rules_do_what_they_should() {
    for pack in all() {
        let groups = json!([{"name": pack.name, "rules": rules(pack)}]);
        promtool(pack.name.as_str(), &groups, "1m", &json!(pack.tests));
    }
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_dead_host_is_one_alert_from_its_first_failed_scrape_to_its_last() {
    let built_in: Value = serde_saphyr::from_str(include_str!("../built_in/rules.yml")).unwrap();
    let built_in = &built_in["groups"][0];
    let node = json!({"name": "node", "rules": rules(get("node").unwrap())});
    let tests: Value = serde_saphyr::from_str(include_str!("dead_host.yml")).unwrap();
    // Prometheus evaluates the two groups at different moments.
    for groups in [json!([built_in, node]), json!([node, built_in])] {
        promtool("dead_host.yml", &groups, "15s", &tests);
    }
}

#[test]
fn an_invalid_form_is_refused_with_all_fields_but_no_values() {
    let pack = get("mysqld").unwrap();
    let values =
        json!({"hosts": [], "user": ["a", "b"], "password": "in the open", "colour": "red"});
    let secrets = BTreeMap::from([("user".to_owned(), Secret::new("hidden".to_owned()))]);
    let errors = pack.form_values(serde_json::from_value(values).unwrap(), secrets).unwrap_err();
    let fields: Vec<&str> = errors.iter().map(|it| it.field.as_str()).collect();
    assert_eq!(fields, ["user", "password", "hosts", "colour", "user"]);
    let text = format!("{errors:?}");
    assert!(!text.contains("open") && !text.contains("hidden") && !text.contains("red"), "{text}");
}

#[test]
fn an_snmp_login_is_a_community_or_a_user_with_the_level_that_its_passwords_give() {
    let login = |user: &str, passwords: &[&str]| {
        let pack = get("snmp").unwrap();
        let values = json!({"devices": "10.0.9.1", "hosts": "ops-1", "user": user});
        let secret = |name: &&str| ((*name).to_owned(), Secret::new(format!("canary {name}")));
        let secrets = passwords.iter().map(secret).collect();
        let form_values = pack.form_values(serde_json::from_value(values).unwrap(), secrets);
        let form_values = form_values.map_err(|errors| errors[0].field.clone())?;
        let declaration =
            pack.declare(&"core".parse().unwrap(), form_values, Language::En).unwrap();
        assert!(!format!("{:?}", declaration.own).contains("canary"));
        let value: Value = serde_json::from_str(declaration.values[0].1.expose()).unwrap();
        Ok::<_, String>(value["auths"]["site"].clone())
    };
    assert_eq!(
        login("", &["community"]),
        Ok(json!({"version": 2, "community": "canary community"}))
    );
    let mut expected = json!({"version": 3, "security_level": "authNoPriv", "username": "ann",
        "auth_protocol": "SHA", "password": "canary password"});
    assert_eq!(login("ann", &["password"]), Ok(expected.clone()));
    expected["security_level"] = "authPriv".into();
    expected["priv_protocol"] = "AES".into();
    expected["priv_password"] = "canary priv_password".into();
    assert_eq!(login("ann", &["password", "priv_password"]), Ok(expected));
    for (user, passwords, expected_field) in [
        ("", &[][..], "community"),
        ("ann", &["community", "password"], "community"),
        ("ann", &["priv_password"], "password"),
        ("", &["community", "priv_password"], "password"),
        ("", &["community", "password"], "user"),
    ] {
        assert_eq!(login(user, passwords), Err(expected_field.to_owned()), "{user} {passwords:?}");
    }
}

#[test]
fn a_service_is_called_after_its_place_unless_it_has_a_name() {
    let pack = get("mysqld").unwrap();
    let form_values = pack.example(false).unwrap();
    assert_eq!(pack.usual_name(&form_values), "mysqld-example");
    let declaration = pack.declare(&"orders".parse().unwrap(), form_values, Language::En).unwrap();
    let own: Vec<String> = declaration
        .own
        .iter()
        .map(|it| format!("{}/{} {}", it.kind, it.name, it.labels[SERVICE]))
        .collect();
    assert_eq!(own, ["secret/orders orders", "exporter/orders orders"]);
    assert_eq!(declaration.own[1].spec["hosts"], json!(["example"]));
    assert_eq!(declaration.own[1].spec.get("project"), None);
    assert!(declaration.shared.iter().all(|it| !it.labels.contains_key(SERVICE)));
}

#[test]
fn an_upgrade_keeps_the_language_the_form_and_the_password_of_a_service() {
    let old = get("redis").unwrap();
    let mut state = site();
    let Declaration { own, shared, .. } = declared(old, true, Language::Zh);
    let request = Request {
        puts: own.into_iter().chain(shared).map(Put::new).collect(),
        ..Request::default()
    };
    fixture::put(&mut state, Kind::Project, "example", json!({}));
    let state = admission::plan(&state, &request).candidate;
    assert_eq!(old.upgrade(old, &state).unwrap(), Upgrade::default());

    let text = include_str!("../../../../bundles/packs/redis.yaml")
        .replace("REDIS_USER: \"${user}\"", "USER: \"${user}\", LEVEL: \"${level}\"")
        .replace("fields:\n", "fields:\n  - {name: level, title: Level, default: warn}\n")
        .replace("variable: REDIS_PASSWORD", "variable: PASSWORD")
        .replace("Redis 无法连接", "Redis 已中断")
        .replace("kind: dashboard\n    name: redis", "kind: dashboard\n    name: valkey");
    let upgrade = old.upgrade(&serde_saphyr::from_str(&text).unwrap(), &state).unwrap();
    let spec = |kind| &upgrade.puts.iter().find(|it| it.kind == kind).unwrap().spec;
    let environment =
        json!({"REDIS_ADDR": "redis://127.0.0.1:6379", "USER": "example", "LEVEL": "warn"});
    assert_eq!(spec(Kind::Exporter)["environment"], environment);
    assert_eq!(
        spec(Kind::Exporter)["secrets"],
        json!([{"secret": "redis-example", "variable": "PASSWORD"}])
    );
    assert!(spec(Kind::RuleGroup).to_string().contains("Redis 已中断"));
    assert!(spec(Kind::Dashboard).to_string().contains("命中率"));
    assert_eq!(
        upgrade.deletes.iter().map(ToString::to_string).collect::<Vec<_>>(),
        ["dashboard/redis"]
    );
    assert_eq!((upgrade.puts.len(), &*upgrade.notes), (3, &[][..]));
}
