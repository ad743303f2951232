//! The comparison of routes, with the real amtool.

use super::{super::Tools, MAX_RUNS, Section, compare};
use crate::{FileRead, move_in::RealTools, tests::import_one};
use serde_json::json;
use watchkeep_admission::{Request, plan};
use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

/// What is written with `--partial`.
fn import(text: &str) -> (FileRead, DeclaredState) {
    let state = fixture::cluster(1);
    let file = import_one("alertmanager.yml", text.as_bytes(), &state);
    let planned = plan(&state, &Request { puts: file.puts.clone(), ..Request::default() });
    assert_eq!(planned.errors, []);
    (file, planned.candidate)
}

fn case(name: &str) -> (FileRead, DeclaredState) {
    let cases = watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES");
    import(&std::fs::read_to_string(cases.join("move-in").join(name)).unwrap())
}

async fn compared(file: &FileRead, after: &DeclaredState) -> Section {
    compare(file.routing.as_ref().unwrap(), after, &Tools::new(&RealTools)).await
}

fn messages(section: &Section) -> Vec<&str> {
    section.differences.iter().map(|it| it.message.as_str()).collect()
}

fn with_receivers(routes: &str) -> String {
    let hook = |name| {
        format!("- {{name: '{name}', webhook_configs: [{{url: 'http://x.example/hush'}}]}}\n")
    };
    let hooks = ["all, of us", "pager", "dba"].map(hook).concat();
    format!(
        "route:\n  receiver: all, of us\n  routes:\n{routes}receivers:\n- name: nobody\n{hooks}"
    )
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn case_10_a_receiver_that_loses_its_channel_is_a_difference() {
    let (file, after) = case("10-receiver-without-channel.yml");
    let section = compared(&file, &after).await;
    assert_eq!(
        messages(&section),
        ["alerts with severity=critical will reach nobody; before, they reached pager (opsgenie)"]
    );
    assert_eq!((section.same, section.total, section.differences[0].line), (1, 2, Some(1)));
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn case_19_templates_are_a_note() {
    let (file, after) = case("19-templates.yml");
    assert_eq!(file.problems, []);
    assert!(
        file.notes.iter().any(|it| it.message.starts_with("templates: not imported")),
        "{:?}",
        file.notes
    );
    assert!([Kind::Channel, Kind::Receiver].iter().all(|kind| after.get(*kind, "desk").is_some()));
    assert_eq!(compared(&file, &after).await, Section { total: 1, same: 1, ..Section::default() });
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_tree_that_arrives_whole_is_the_same_until_it_is_changed() {
    let (file, mut after) = import(&with_receivers(
        r#"  - {matchers: ['team=~"(db|infra)-[0-9]{2}"'], receiver: pager, continue: yes}
  - match_re: {team: 'db-.*'}
    receiver: dba
    routes:
    - {matchers: [env!=prod], receiver: nobody}
    - {match: {text: 'a "b", c'}, receiver: pager}
"#,
    ));
    assert!(!file.routing.as_ref().unwrap().config.contains("hush"));
    assert_eq!(compared(&file, &after).await, Section { total: 5, same: 5, ..Section::default() });
    let mut route = (*after.get(Kind::Route, "route-001-pager").unwrap().spec).clone();
    route["matchers"] = json!([]);
    fixture::put(&mut after, Kind::Route, "route-001-pager", route);
    let section = compared(&file, &after).await;
    assert_eq!(
        messages(&section)[0],
        "alerts with none of the labels that routes match on will reach channel/all-of-us, channel/pager; \
         before, they reached all, of us (webhook)"
    );
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_branch_that_is_left_out_is_a_difference_for_each_of_its_routes() {
    let (file, after) =
        import(&with_receivers("  - {matchers: ['\"a.b\"=\"c\"'], receiver: dba}\n"));
    assert_eq!(
        messages(&compared(&file, &after).await),
        ["alerts with a.b=c will reach channel/all-of-us; before, they reached dba (webhook)"]
    );
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_channel_that_loses_its_proxy_is_not_the_same() {
    let (file, after) = import(
        "route: {receiver: a}\nreceivers:\n- name: a\n  telegram_configs:\n  - {bot_token: '1:x', \
         chat_id: 1, http_config: {proxy_url: 'http://proxy.example'}}\n",
    );
    let section = compared(&file, &after).await;
    assert!(messages(&section)[0].ends_with("settings of channel/a are left out"), "{section:?}");
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_route_without_a_sample_alert_is_not_compared() {
    let (file, after) = import(&with_receivers("  - {matchers: [a=b, a=c], receiver: dba}\n"));
    let section = compared(&file, &after).await;
    assert_eq!((section.same, section.total), (1, 1));
    assert!(section.not_compared[0].starts_with("route/routes/0:"), "{section:?}");
}

#[test]
fn routes_beyond_the_limit_get_no_sample_alert() {
    let routes: Vec<_> =
        (0..MAX_RUNS + 5).map(|n| format!("  - {{match: {{n: '{n}'}}}}\n")).collect();
    let file =
        import_one("a.yml", with_receivers(&routes.concat()).as_bytes(), &fixture::cluster(1));
    let routes = file.routing.unwrap().routes;
    assert_eq!(routes.iter().filter(|route| route.alert.is_some()).count(), MAX_RUNS);
}
