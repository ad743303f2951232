//! Rendering is a function of what is declared, not of how it came to be.

use crate::{NOT_READ, RenderError, fixture, render, surely_same};
use proptest::prelude::*;
use serde_json::{Value, json};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, derived::StateCache};

proptest! {
    #[test]
    fn render_is_identical_after_reinsertion_in_other_order(
        order in Just(fixture::shop_resources()).prop_shuffle(),
        node in 1..=3u64,
    ) {
        let facts = fixture::facts();
        let mut expected = fixture::cluster(3);
        fixture::shop(&mut expected);
        let mut shuffled = fixture::cluster(3);
        for (kind, name, spec) in order {
            fixture::put(&mut shuffled, kind, name, spec);
        }
        let expected = render(&expected, NodeId(node), &facts).unwrap();
        prop_assert_eq!(&expected, &render(&shuffled, NodeId(node), &facts).unwrap());
        prop_assert_eq!(&expected, &render(&shuffled, NodeId(node), &facts).unwrap());
    }
}

/// One of a few objects that depend on each other, in one of a few forms; the last form is its deletion.
fn object(which: usize, n: usize, form: usize) -> (Kind, String, Option<Value>) {
    let project = format!("p{}", (n + form) % 2);
    let address = format!("https://site-{}.example/a+b", form % 2);
    let expr = ["up == 0", "sum(up) > 3", "probe_success == 0", "total > 5"][form % 4];
    let (kind, name, spec) = match which {
        0 => (
            Kind::Project,
            "p",
            json!({"title": format!("T{form}"), "environment": format!("e{}", form / 2)}),
        ),
        1 => (
            Kind::Target,
            "t",
            json!({"job": "job0", "project": project, "targets": [address], "shard": (form == 3).then_some(0)}),
        ),
        2 => (
            Kind::Target,
            "c",
            json!({"job": "job0", "project": project, "targets": [address], "check": {"alert_after": format!("{}m", form + 1)}}),
        ),
        3 => (
            Kind::ScrapeJob,
            "job",
            json!({"honor_labels": form.is_multiple_of(2), "scrape_timeout": format!("{}s", form + 1)}),
        ),
        4 => (
            Kind::RuleGroup,
            "g",
            json!({"project": project, "rules": [{"alert": format!("A{n}"), "expr": expr}]}),
        ),
        5 => (
            Kind::RuleGroup,
            "r",
            json!({"project": project, "rules": [{"record": "total", "expr": expr}]}),
        ),
        6 => (
            Kind::Threshold,
            "h",
            json!({"alert": format!("A{n}"), "project": project, "value": form}),
        ),
        7 => (
            Kind::Host,
            "m",
            json!({"agent": format!("{n:032}"), "address": format!("127.0.0.{}", form + 1), "port": 8422}),
        ),
        8 => (
            Kind::Exporter,
            "e",
            json!({"program": "redis_exporter", "project": project, "hosts": [format!("m{n}")]}),
        ),
        _ => {
            let prometheus =
                json!({"shards": form % 2 + 1, "scrape_timeout": format!("{}s", form + 1)});
            return (Kind::Settings, "default".to_owned(), Some(json!({"prometheus": prometheus})));
        }
    };
    (kind, format!("{name}{n}"), (form < 4).then_some(spec))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn rendering_after_each_change_equals_rendering_from_nothing(
        changes in prop::collection::vec((0..10_usize, 0..2_usize, 0..5_usize, 0..12_u8), 20..60),
    ) {
        let mut state = fixture::cluster(1);
        let mut facts = fixture::facts();
        let other = fixture::with_thanos();
        for (which, n, form, machine) in changes {
            match object(which, n, form) {
                (kind, name, Some(spec)) => fixture::put(&mut state, kind, &name, spec),
                (kind, name, None) => drop(state.resources.entry(kind).or_default().remove(name.as_str())),
            }
            match machine {
                0 => facts = other.clone(),
                1 => facts.builds.values_mut().for_each(|build| build.version = format!("{}.0.0", form % 4)),
                // Not every state is rendered.
                2 | 3 => continue,
                _ => {}
            }
            let fresh = DeclaredState { derived: StateCache::default(), ..state.clone() };
            prop_assert_eq!(render(&state, NodeId(1), &facts).unwrap(), render(&fresh, NodeId(1), &facts).unwrap());
        }
    }
}

#[test]
fn the_title_of_a_project_changes_no_byte() {
    let mut before = fixture::cluster(3);
    fixture::shop(&mut before);
    let mut after = DeclaredState { derived: StateCache::default(), ..before.clone() };
    for project in before.of(Kind::Project) {
        let mut spec = Value::clone(&project.spec);
        spec["title"] = "Another".into();
        fixture::put(&mut after, Kind::Project, project.name.as_str(), spec);
    }
    assert!(surely_same(&before, &after));
    let [before, after] =
        [before, after].map(|state| render(&state, NodeId(1), &fixture::facts()).unwrap());
    assert_eq!(before, after);
}

#[test]
fn what_rendering_does_not_read_changes_no_byte_and_everything_else_is_noticed() {
    let facts = fixture::facts();
    let mut before = fixture::cluster(3);
    fixture::shop(&mut before);
    let rendered = render(&before, NodeId(1), &facts).unwrap();
    for kind in Kind::ALL {
        let mut after = before.clone();
        assert!(surely_same(&before, &after));
        let Some((name, any)) = after.resources.get(kind).and_then(|all| all.get_min().cloned())
        else {
            continue;
        };
        after.resources.get_mut(kind).unwrap().remove(&name);
        assert_eq!(surely_same(&before, &after), NOT_READ.contains(kind), "{kind}");
        if NOT_READ.contains(kind) {
            assert_eq!(rendered, render(&after, NodeId(1), &facts).unwrap(), "{kind}");
        }
        after.resources.get_mut(kind).unwrap().insert(name, any);
    }
}

#[test]
fn a_node_that_is_no_member_is_an_error() {
    let outcome = render(&fixture::cluster(1), NodeId(9), &fixture::facts());
    assert!(matches!(outcome, Err(RenderError::UnknownNode { node: NodeId(9) })));
}

#[test]
fn missing_builds_are_named_and_the_rest_is_rendered() {
    let mut facts = fixture::facts();
    facts.builds.remove("node_exporter");
    facts.builds.get_mut("prometheus").unwrap().programs.remove("promtool");
    let rendered = render(&fixture::cluster(1), NodeId(1), &facts).unwrap();
    let names: Vec<_> = rendered.missing.iter().map(|missing| &*missing.name).collect();
    assert_eq!(names, ["prometheus", "node_exporter"]);
    assert!(rendered.missing[0].reason.contains("promtool"));
    let running: Vec<_> = rendered.components.keys().collect();
    assert_eq!(running, ["alertmanager", "blackbox_exporter"]);
}

#[test]
fn a_route_to_a_deleted_receiver_is_left_out_instead_of_breaking_the_file() {
    let mut state = fixture::cluster(1);
    fixture::shop(&mut state);
    let settings = serde_json::json!({"alertmanager": {"default_receiver": "gone"}});
    fixture::put(&mut state, Kind::Settings, "default", settings);
    let receivers = state.resources.get_mut(&Kind::Receiver).unwrap();
    receivers.remove("on-call");
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    let file = &rendered.components["alertmanager"].files["alertmanager.yml"];
    let text = String::from_utf8_lossy(&file.bytes);
    assert!(!text.contains("on-call") && !text.contains("gone"), "{text}");
    assert!(text.contains("receiver: _nobody") && text.contains("receiver: web-team"), "{text}");
}

/// Not a timed test: says how long a large site takes, see the benchmarks for the budget.
#[test]
fn a_large_site_is_rendered() {
    let mut state = fixture::cluster(3);
    fixture::shop(&mut state);
    for n in 0..10_000 {
        let spec = serde_json::json!({
            "job": "node", "project": "web", "targets": [format!("host-{n}:9100")],
            "labels": {"rack": format!("r{}", n % 40)}
        });
        fixture::put(&mut state, Kind::Target, &format!("t{n}"), spec);
    }
    for n in 0..200 {
        let rule = |r: usize| {
            serde_json::json!({
                "alert": format!("A{r}"), "expr": format!("rate(m{n}[5m]) > {r}"), "for": "5m",
                "annotations": {"summary": "{{ $labels.instance }} is high"}
            })
        };
        let rules: Vec<_> = (0..10).map(rule).collect();
        let spec = serde_json::json!({"project": "web", "rules": rules});
        fixture::put(&mut state, Kind::RuleGroup, &format!("g{n}"), spec);
    }
    let started = std::time::Instant::now();
    let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
    println!("rendered in {:?}", started.elapsed());
    let prometheus = &rendered.components["prometheus"];
    assert_eq!(prometheus.files.len(), 203);
    let targets = String::from_utf8_lossy(&prometheus.live_files["node.json"].bytes);
    assert_eq!(targets.lines().count(), 10_000 + 3);
}
