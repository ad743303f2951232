use super::*;
use crate::{Delete, Expect, Put, plan, undo};
use serde_json::{Value, json};
use watchkeep_model::{
    UnixMs, fixture,
    label::Labels,
    monitor,
    resource::{Declared, Key},
};
use watchkeep_render::routing::{self, Matching};

struct Site(DeclaredState);

fn target(project: &str, address: &str) -> Value {
    json!({"job": "app", "project": project, "targets": [address]})
}

fn group(alert: &str) -> Value {
    json!({"project": "shop", "rules": [{"alert": alert, "expr": "up == 0"}]})
}

fn key(text: &str) -> Key {
    let (kind, name) = text.split_once('/').unwrap();
    Key { kind: kind.parse().unwrap(), name: name.parse().unwrap() }
}

/// A null spec deletes.
fn request(changes: &[(&str, Value)]) -> Request {
    let mut request = Request::default();
    for (text, spec) in changes {
        let Key { kind, name } = key(text);
        if spec.is_null() {
            request.deletes.push(Delete { key: key(text), expect: Expect::Any });
        } else {
            request.puts.push(Put::new(Declared {
                kind,
                name,
                labels: Labels::new(),
                spec: spec.clone(),
            }));
        }
    }
    request
}

fn choice(first: &str, next: &str) -> Choice {
    let list = |text: &str| text.split_whitespace().map(str::to_owned).collect();
    Choice { first: list(first), next: list(next), ..Choice::default() }
}

impl Site {
    fn new() -> Self {
        let mut state = fixture::cluster(1);
        for (text, spec) in [
            ("settings/default", json!({"alertmanager": {"default_receiver": "ops"}})),
            ("channel/mail", json!({"type": "mail", "host": "h", "from": "w@h", "to": ["ops@h"]})),
            ("receiver/ops", json!({"channels": ["mail"]})),
            ("contact/ann", json!({"mail": "ann@h"})),
            ("contact/bo", json!({"mail": "bo@h"})),
            ("project/shop", json!({})),
            ("project/bank", json!({})),
            (
                "rotation/night",
                json!({"project": "shop", "contacts": ["bo"], "starts": "2026-01-05"}),
            ),
            ("scrape-job/app", json!({})),
            ("target/web", target("shop", "web:80")),
            ("target/api", target("shop", "api:80")),
            ("host/vm", json!({"agent": "a1", "address": "10.0.0.9"})),
            (
                "exporter/db",
                json!({"program": "redis_exporter", "hosts": ["vm"], "project": "shop"}),
            ),
            ("job/backup", json!({"project": "shop", "schedule": "1d"})),
            ("rule-group/rules", group("Slow")),
        ] {
            let Key { kind, name } = key(text);
            fixture::put(&mut state, kind, name.as_str(), spec);
        }
        Self(state)
    }

    fn write(&mut self, mut request: Request) -> Result<(), String> {
        add_choices(&self.0, &Projects::All, &mut request).map_err(|it| it.message)?;
        follow(&self.0, &mut request);
        let plan = plan(&self.0, &request);
        assert!(plan.conflicts.is_empty());
        self.0 = plan.candidate;
        plan.errors.first().map_or(Ok(()), |it| Err(it.message.clone()))
    }

    fn choose(&mut self, subject: &str, first: &str, next: &str) -> Result<(), String> {
        let choices = vec![(Subject::parse(subject).unwrap(), choice(first, next))];
        self.write(Request { choices, ..Request::default() })
    }

    /// Who the real tree notifies of an alert about the monitor of `source`.
    fn notified(&self, source: &str, alert: &str) -> String {
        let monitors = monitor::all(&self.0);
        let mut labels =
            monitors.iter().find(|it| it.source == key(source)).unwrap().labels.clone();
        labels.insert("alertname".to_owned(), alert.to_owned());
        let tree = routing::tree(&self.0).unwrap();
        let routes = routing::explain(&self.0, &tree, &labels, UnixMs(0)).unwrap().routes;
        let branches = routes.iter().map(|it| it.branch());
        let names = branches
            .flat_map(|it| it.receiver.iter().chain(it.steps.iter().map(|step| &step.receiver)));
        names.map(|name| title(&self.0, Kind::Receiver, name)).collect::<Vec<_>>().join(" > ")
    }

    fn n_objects(&self) -> usize {
        self.0
            .of(Kind::Policy)
            .chain(self.0.of(Kind::Receiver))
            .filter(|it| it.labels.contains_key(LABEL))
            .count()
    }
}

#[test]
fn a_choice_takes_the_alerts_of_its_monitor_and_no_others() {
    let sources = ["target/web", "target/api", "host/vm", "exporter/db", "job/backup"];
    for source in sources {
        let mut site = Site::new();
        site.choose(source, "contact/ann channel/mail", "contact/bo").unwrap();
        for other in sources {
            let expected = if other == source { "ann, mail > bo" } else { "ops" };
            assert_eq!(site.notified(other, "Down"), expected, "{source}, {other}");
        }
        let stored = read(&site.0, &Subject::of(key(source)));
        assert_eq!(stored, Stored::Chosen(choice("contact/ann channel/mail", "contact/bo")));
        site.choose(source, "", "").unwrap();
        assert_eq!(site.n_objects(), 0);
    }
}

#[test]
fn the_narrower_choice_wins() {
    let mut site = Site::new();
    for (subject, recipient, expected) in [
        ("settings/default", "channel/mail", ["mail", "mail", "mail", "mail"]),
        ("target/web", "contact/ann", ["ann", "mail", "mail", "mail"]),
        ("rule-group/rules/Slow", "contact/bo", ["ann", "bo", "mail", "mail"]),
        ("project/shop", "rotation/night", ["ann", "bo", "night", "mail"]),
    ] {
        site.choose(subject, recipient, "").unwrap();
        let alerts = [
            ("target/web", "Slow"),
            ("target/api", "Slow"),
            ("target/api", "Down"),
            ("host/vm", "Slow"),
        ];
        assert_eq!(alerts.map(|(source, alert)| site.notified(source, alert)), expected);
    }
}

#[test]
fn a_choice_follows_its_subject() {
    let moved_rule = vec![("rule-group/rules", Value::Null), ("rule-group/other", group("Slow"))];
    for (subject, changes, alert, expected) in [
        ("target/web", vec![("target/web", target("shop", "new:80"))], "Down", "ann > bo"),
        ("target/web", vec![("target/web", target("bank", "web:80"))], "Down", "ann > bo"),
        ("target/web", vec![("contact/ann", json!({"title": "Ann Li"}))], "Down", "Ann Li > bo"),
        ("rule-group/rules/Slow", vec![("rule-group/rules", group("Late"))], "Late", "ann > bo"),
        ("rule-group/rules/Slow", moved_rule, "Slow", "ann > bo"),
    ] {
        let mut site = Site::new();
        site.choose(subject, "contact/ann", "contact/bo").unwrap();
        site.write(request(&changes)).unwrap();
        assert_eq!(
            (site.notified("target/web", alert).as_str(), site.n_objects()),
            (expected, 3),
            "{changes:?}"
        );
    }
}

#[test]
fn a_choice_follows_an_edited_export_and_a_stale_one_is_named() {
    let mut site = Site::new();
    site.choose("target/web", "contact/ann", "").unwrap();
    let mut file = request(&[("target/web", target("shop", "new:80"))]);
    let exported = site.0.of(Kind::Policy).chain(site.0.of(Kind::Receiver));
    file.puts.extend(exported.map(|it| Put::new(undo::declared(it))));
    site.write(file.clone()).unwrap();
    assert_eq!(site.notified("target/web", "Down"), "ann");
    let warnings = detached(&site.0, &plan(&site.0, &file));
    assert!(warnings.concat().contains("no longer follows target/web"), "{warnings:?}");
}

#[test]
fn a_choice_does_not_spread_to_another_project() {
    let mut site = Site::new();
    for (name, project) in [("vm", "shop"), ("vault", "bank")] {
        site.0.suppose(&Declared {
            kind: Kind::Host,
            name: name.parse().unwrap(),
            labels: Labels::from([("project".to_owned(), project.to_owned())]),
            spec: json!({"agent": name, "address": name}),
        });
    }
    let exporter = |hosts: &[&str]| json!({"program": "redis_exporter", "hosts": hosts});
    fixture::put(&mut site.0, Kind::Exporter, "db", exporter(&["vm"]));
    site.choose("exporter/db", "contact/ann", "").unwrap();
    let policy = site.0.get(Kind::Policy, "who.exporter.db").unwrap();
    assert_eq!(policy.spec["projects"], json!(["shop"]));
    let mut change = request(&[("exporter/db", exporter(&["vm", "vault"]))]);
    follow(&site.0, &mut change);
    assert_eq!((change.puts.len(), change.deletes.len()), (1, 0));
}

#[test]
fn a_partial_write_removes_a_choice_that_cannot_move() {
    let mut site = Site::new();
    site.choose("target/web", "rotation/night", "").unwrap();
    let moved = request(&[("target/web", target("bank", "web:80"))]);
    let mut moved = Request { partial: true, ..moved };
    follow(&site.0, &mut moved);
    let plan = plan(&site.0, &moved);
    let warnings = detached(&site.0, &plan).concat();
    assert!(warnings.contains("web:80 moves to another project and loses"), "{warnings}");
    site.0 = plan.candidate;
    assert_eq!((site.notified("target/web", "Down").as_str(), site.n_objects()), ("ops", 0));
}

#[test]
fn a_choice_is_removed_with_its_subject() {
    for subject in ["target/web", "job/backup", "project/bank", "rule-group/rules/Slow"] {
        let mut site = Site::new();
        site.choose(subject, "contact/ann", "contact/bo").unwrap();
        site.write(request(&[(subject.trim_end_matches("/Slow"), Value::Null)])).unwrap();
        assert_eq!(site.n_objects(), 0, "{subject}");
    }
}

#[test]
fn a_refused_change_leaves_the_choice_in_effect() {
    let mut site = Site::new();
    site.choose("target/web", "rotation/night", "").unwrap();
    let error = site.write(request(&[("target/web", target("bank", "web:80"))])).unwrap_err();
    assert_eq!(error, "rotation/night belongs to a different project");
    site.write(Request { partial: true, ..request(&[("target/web", json!({}))]) }).unwrap_err();
    for (first, next) in [
        ("", "contact/bo"),
        ("user/ann", ""),
        ("contact/gone", ""),
        ("rotation/night rotation/night", ""),
    ] {
        site.choose("target/web", first, next).unwrap_err();
    }
    assert_eq!(site.notified("target/web", "Down"), "night");
}

#[test]
fn a_policy_that_was_changed_by_hand_is_left_alone() {
    for (field, value) in [("repeat_interval", json!("1h")), ("projects", json!(["bank"]))] {
        let mut site = Site::new();
        site.choose("target/web", "contact/ann", "").unwrap();
        let mut policy = undo::declared(site.0.get(Kind::Policy, "who.target.web").unwrap());
        policy.spec[field] = value;
        site.0.suppose(&policy);
        assert!(site.choose("target/web", "contact/bo", "").unwrap_err().contains("by hand"));
        site.write(request(&[("target/web", target("shop", "new:80"))])).unwrap();
        assert_eq!(*site.0.get(Kind::Policy, "who.target.web").unwrap().spec, policy.spec);
    }
}

#[test]
fn the_routes_and_the_usage_agree_with_the_tree() {
    for (mut route, expected, is_earlier) in [
        (json!({"order": 10}), "ops", true),
        (json!({"order": 10, "continue": true}), "ops > night", true),
        (json!({}), "night", false),
    ] {
        let mut site = Site::new();
        assert!(!in_use(&site.0).has(Kind::Rotation, "night"));
        site.choose("project/shop", "rotation/night", "").unwrap();
        site.choose("target/api", "contact/ann", "").unwrap();
        route["receiver"] = json!("ops");
        site.write(request(&[("route/all", route)])).unwrap();
        assert_eq!(site.notified("target/web", "Down"), expected);

        let tree = routing::tree(&site.0).unwrap();
        let subject = Subject::of(key("project/shop"));
        let matching = Matching::of(&tree).unwrap();
        let labels = subject.scope(&site.0).unwrap().labels;
        let routes = Routes::new(&site.0, &matching, Kind::Project, Some(&subject), &labels);
        let receivers = routes.current().into_iter().filter_map(|it| it.leaf.receiver.clone());
        let titles: Vec<_> = receivers.map(|it| title(&site.0, Kind::Receiver, &it)).collect();
        assert_eq!(titles.join(" > "), expected);
        assert_eq!(routes.is_earlier(routes.inherited()[0].top), is_earlier);
        assert_eq!(in_use(&site.0).has(Kind::Contact, "bo"), expected.contains("night"));
    }
}

#[test]
fn a_write_affects_only_the_choices_that_depend_on_it() {
    let mut site = Site::new();
    let subjects = ["target/web", "exporter/db"];
    site.choose(subjects[0], "contact/ann", "").unwrap();
    site.choose(subjects[1], "channel/mail", "").unwrap();
    for (object, spec, expected) in [
        ("target/api", target("shop", "new:80"), [false, false]),
        ("target/api", target("shop", "web:80"), [true, false]),
        ("host/new", json!({"agent": "a2", "address": "10.0.0.8"}), [false, false]),
        ("host/vm", Value::Null, [false, true]),
        ("project/bank", json!({"owner": "li"}), [false, false]),
        ("project/shop", json!({"owner": "li"}), [true, true]),
        ("scrape-job/new", json!({}), [false, false]),
        ("contact/bo", json!({}), [false, false]),
        ("contact/ann", json!({}), [true, false]),
    ] {
        let after = supposed(&site.0, &request(&[(object, spec)]));
        let changed = std::collections::BTreeSet::from([key(object)]);
        let impact = impact::Impact::new(&site.0, &after, &changed);
        assert_eq!(subjects.map(|it| impact.affects(&Subject::of(key(it)))), expected, "{object}");
    }
}

#[test]
fn the_names_of_a_choice_are_reserved_for_its_project() {
    let mut site = Site::new();
    fixture::put(&mut site.0, Kind::Receiver, "who.target.old", json!({"project": "bank"}));
    for (object, subject, project, n_refused) in [
        ("receiver/then.target.web", "target/web", "shop", 0),
        ("receiver/then.target.web", "target/web", "bank", 1),
        ("receiver/who.target.web", "project/bank", "bank", 1),
        ("receiver/who.target.later", "target/later", "bank", 1),
        ("receiver/who.settings.default", "settings/default", "bank", 1),
        ("receiver/who.target.old", "", "bank", 0),
        ("receiver/who.int", "", "bank", 0),
    ] {
        let mut request = request(&[(object, json!({"project": project}))]);
        request.puts[0].declared.labels.insert(LABEL.to_owned(), subject.to_owned());
        assert_eq!(misnamed(&site.0, &request, |_| true).len(), n_refused, "{object}, {project}");
    }
}

#[test]
fn several_choices_are_made_and_cleared_in_one_write() {
    let mut site = Site::new();
    let counts = |site: &Site| [Kind::Policy, Kind::Receiver].map(|it| site.0.of(it).count());
    let before = counts(&site);
    for (first, added) in [("contact/ann", 2), ("", 0)] {
        let choices =
            ["target/web", "target/api"].map(|it| (Subject::parse(it).unwrap(), choice(first, "")));
        site.write(Request { choices: choices.into(), ..Request::default() }).unwrap();
        assert_eq!(counts(&site), before.map(|it| it + added));
    }
}
