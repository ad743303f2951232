//! Several set-ups on one cluster, and a set-up that is imported again.

use super::{Import, ImportOptions, RealTools, compare, options, site, sources};
use serde_json::json;
use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

/// Every team has the same names, and its own webhooks.
fn team(name: &str, interval: &str, routes: &str, state: &DeclaredState, prune: bool) -> Import {
    let hook =
        |it| format!("{{name: {it}, webhook_configs: [{{url: 'http://{name}.example/{it}'}}]}}");
    let receivers = ["chat", "pager"].map(hook).join(", ");
    let routing = format!(
        "route: {{receiver: chat, routes: [{routes}]}}\nreceivers: [{{name: nobody}}, {receivers}]"
    );
    let config = format!(
        "rule_files: [r.yml]\nscrape_configs: [{{job_name: app, scrape_interval: {interval}, static_configs: [{{targets: ['{name}:1']}}]}}]"
    );
    let rules = "groups: [{name: app, rules: [{alert: Down, expr: up == 0}]}]";
    let files =
        sources(&[("alertmanager.yml", &routing), ("prometheus.yml", &config), ("r.yml", rules)]);
    Import::with(&files, &ImportOptions { prune, ..options(name) }, state)
}

const SAME: &str = "1 of 1 targets, 1 of 1 rules and all routes are the same";

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_second_team_changes_nothing_of_the_first() {
    let first =
        team("site", "20s", "{matchers: [severity=critical], receiver: pager}", &site(), false);
    first.assert_same(SAME).await;
    for (interval, job) in [("20s", "app"), ("30s", "other-app")] {
        let mut state = first.after.clone();
        fixture::put(&mut state, Kind::Project, "other", json!({}));
        let routes = "{matchers: [a=1], receiver: pager, continue: true}, {matchers: [b=1, c=1], receiver: pager, continue: true},
            {matchers: [severity=critical], receiver: nobody}, {matchers: [project=own], receiver: pager}";
        let second = team("other", interval, routes, &state, true);
        second.assert_same(SAME).await;
        assert!(second.targets().contains(&format!("{job} other:1")), "{:?}", second.targets());
        for object in first.after.resources.values().flat_map(|it| it.values()) {
            assert_eq!(
                second.spec(object.kind, object.name.as_str()),
                &*object.spec,
                "{}",
                object.key()
            );
        }
        assert_eq!(compare(&first.files, &second.after, &RealTools).await.summary(), SAME);
        let changed = team("site", "40s", "", &second.after, true);
        assert_eq!(changed.spec(Kind::ScrapeJob, job), second.spec(Kind::ScrapeJob, job));
        let monitors = watchkeep_model::monitor::all(&changed.after);
        assert!(monitors.iter().all(|it| it.label("job") == "app"));
        let again = team("other", interval, routes, &second.after, true);
        let objects = |state: &DeclaredState| -> Vec<_> {
            state
                .resources
                .values()
                .flat_map(|it| it.values())
                .map(|it| (it.key(), it.labels.clone(), it.spec.clone()))
                .collect()
        };
        assert_eq!(objects(&again.after), objects(&second.after));
    }
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn what_the_files_no_longer_have_is_named_or_removed() {
    let first = team("site", "20s", "{matchers: [a=1], receiver: nobody}", &site(), false);
    let kept = team("site", "20s", "", &first.after, false);
    assert!(kept.has_note("still in effect: time-interval/always;"));
    kept.assert_same(SAME).await;
    let pruned = team("site", "20s", "", &first.after, true);
    assert_eq!(
        pruned.after.of(Kind::Route).count() + pruned.after.of(Kind::TimeInterval).count(),
        0
    );
    pruned.assert_same(SAME).await;

    // A job that another target uses stays, and so do rules whose file is not part of the import.
    let mut state = first.after;
    fixture::put(
        &mut state,
        Kind::Target,
        "own",
        json!({"job": "app", "project": "site", "targets": ["own:1"]}),
    );
    let empty = sources(&[("prometheus.yml", "rule_files: [r.yml]")]);
    let emptied = Import::with(&empty, &ImportOptions { prune: true, ..options("site") }, &state);
    let deleted: Vec<String> = emptied.files[0].deletes.iter().map(ToString::to_string).collect();
    assert_eq!(deleted, ["target/site-1"]);
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn rules_and_inhibitions_span_the_projects_that_targets_name() {
    let config = "rule_files: [r.yml]\nscrape_configs: [{job_name: a, static_configs: [{targets: ['a:1'], labels: {project: lab}}]}]";
    let routing = "route: {receiver: a}\nreceivers: [{name: a, webhook_configs: [{url: 'http://a.example/'}]}]
inhibit_rules: [{source_matchers: [a=1], target_matchers: [b=1]}]";
    let rules = "groups: [{name: r, rules: [{alert: Down, expr: 'up{project=\"lab\"} == 0'}]}]";
    let import =
        Import::of(&[("alertmanager.yml", routing), ("prometheus.yml", config), ("r.yml", rules)]);
    import.assert_same(SAME).await;
    assert_eq!(
        import.spec(Kind::RuleGroup, "r")["rules"][0]["expr"],
        r#"up{project="lab",project=~"lab|site"} == 0"#
    );
    assert_eq!(
        import.spec(Kind::Inhibition, "inhibition-01")["source_matchers"][1],
        r#"project=~"lab|site""#
    );

    let later = Import::new(
        &sources(&[("more.yml", &rules.replace("name: r", "name: more").replace("Down", "More"))]),
        None,
        &import.after,
    );
    assert_eq!(later.spec(Kind::RuleGroup, "more")["project"], "site");
}

#[test]
fn a_job_keeps_the_name_that_it_got_beside_another_team() {
    let mut state = team("site", "20s", "", &site(), false).after;
    fixture::put(&mut state, Kind::Project, "other", json!({}));
    let second = team("other", "30s", "", &state, false);
    assert_eq!(team("other", "20s", "", &second.after, false).targets(), second.targets());
}
