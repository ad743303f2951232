use super::*;
use crate::{Admission, CheckFailure, Checker, Delete, Expect, Request, built_in};
use futures_util::future::BoxFuture;
use serde_json::{Value, json};
use std::sync::Arc;
use watchkeep_base::unguessable;
use watchkeep_model::{
    NodeId, fixture,
    label::Labels,
    resource::{Declared, Key},
};
use watchkeep_render::{Component, NodeFacts, exemptions::Exemptions};
use watchkeep_store::{command::Command, testing};

struct NoBuilds;

impl Checker for NoBuilds {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        None
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

struct Site {
    store: Store,
    admission: Admission,
    _dir: tempfile::TempDir,
}

fn put(kind: Kind, name: &str, spec: Value) -> Put {
    Put::new(Declared { kind, name: name.parse().unwrap(), labels: Labels::new(), spec })
}

fn target(name: &str, job: &str) -> Vec<Put> {
    let spec = json!({"job": job, "project": "shop", "targets": [format!("{name}:80")]});
    vec![put(Kind::ScrapeJob, job, json!({})), put(Kind::Target, name, spec)]
}

fn group(expr: &str) -> Put {
    put(Kind::RuleGroup, "own", json!({"rules": [{"alert": "Own", "expr": expr}]}))
}

impl Site {
    async fn open() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let admission = Admission::new(store.clone(), Arc::new(NoBuilds));
        let site = Self { store, admission, _dir: dir };
        let member = serde_json::to_vec(&fixture::member(1, "vm1", [10, 0, 0, 1].into())).unwrap();
        site.write(Change::PutRow(Space::Member, "1".into(), member.into())).await;
        site.apply(vec![put(Kind::Project, "shop", json!({}))]).await;
        site
    }

    async fn write(&self, change: Change) {
        let command = Command::new("ann", "", Vec::new(), vec![change]).unwrap();
        self.store.write(command, testing::PATIENCE).await.unwrap();
    }

    async fn submit(&self, request: Request) {
        let request = Request { request: unguessable::id128(), ..request };
        let outcome = self.admission.submit(request, testing::PATIENCE).await.unwrap();
        assert_eq!(outcome.plan.errors, []);
    }

    async fn apply(&self, puts: Vec<Put>) {
        self.submit(Request { puts, ..Request::default() }).await;
    }

    async fn delete(&self, keys: &[(Kind, &str)]) {
        let delete = |(kind, name): &(Kind, &str)| Delete {
            key: Key { kind: *kind, name: name.parse().unwrap() },
            expect: Expect::Any,
        };
        self.submit(Request { deletes: keys.iter().map(delete).collect(), ..Request::default() })
            .await;
    }

    /// The rule groups of packs, once the leader has compared.
    async fn groups(&self) -> Vec<String> {
        Keeper(self.admission.clone()).reconcile().await.unwrap();
        let state = self.store.state();
        let groups = state.of(Kind::RuleGroup).filter(|it| it.labels.contains_key("pack"));
        groups.map(|it| it.name.to_string()).collect()
    }
}

const NONE: [&str; 0] = [];

#[tokio::test]
async fn the_first_monitor_of_a_kind_brings_its_alerts_however_it_is_declared() {
    let site = Site::open().await;
    assert_eq!(site.groups().await, NONE);
    // An agent enrols without admission.
    let spec = json!({"agent": "1".repeat(32), "address": "10.0.0.7"});
    let name = "web-1".parse().unwrap();
    site.write(Change::Put { kind: Kind::Host, name, labels: Labels::new(), spec }).await;
    assert_eq!(site.groups().await, ["node"]);
    assert!(site.store.state().get(Kind::Inhibition, "node-host-down").is_some());

    let mut file = target("cart", "cart");
    file.push(put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})));
    file.push(put(
        Kind::RuleGroup,
        "job",
        json!({"rules": [{"alert": "Slow", "expr": "latency > 1"}]}),
    ));
    site.apply(file).await;
    assert_eq!(site.groups().await, ["endpoint", "job-alerts", "node"], "`job` is a user's group");
    let index = site.store.state().index;
    site.groups().await;
    assert_eq!(site.store.state().index, index, "nothing is left to write");
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn deleted_rules_stay_deleted_unless_they_went_with_the_last_monitor() {
    let site = Site::open().await;
    site.apply(target("a", "cart")).await;
    assert_eq!(site.groups().await, ["endpoint"]);
    site.delete(&[(Kind::Target, "a"), (Kind::RuleGroup, "endpoint")]).await;
    assert_eq!(site.groups().await, NONE);
    site.apply(target("a", "cart")).await;
    assert_eq!(site.groups().await, ["endpoint"]);

    site.delete(&[(Kind::RuleGroup, "endpoint")]).await;
    assert_eq!(site.groups().await, NONE);
    site.delete(&[(Kind::Target, "a")]).await;
    assert_eq!(site.groups().await, NONE);
    site.apply(target("b", "cart")).await;
    assert_eq!(site.groups().await, NONE);
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn below_level_8_only_an_import_with_rules_withholds_a_pack() {
    let site = Site::open().await;
    let mut file = target("a", "cart");
    file.push(group(r#"up{job="cart"} == 0"#));
    site.apply(file).await;
    assert_eq!(site.groups().await, ["endpoint"]);

    let mut puts = target("b", "node");
    puts.push(group("node_load1 > 9"));
    let rows = offer_for_import(&site.store, &puts).unwrap();
    site.submit(Request { puts, rows, ..Request::default() }).await;
    assert_eq!(site.groups().await, ["endpoint"]);

    let puts = target("c", "java");
    let rows = offer_for_import(&site.store, &puts).unwrap();
    site.submit(Request { puts, rows, ..Request::default() }).await;
    assert_eq!(site.groups().await, ["endpoint", "java"], "this import has no rules");
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn an_upgrade_adds_no_alerts_for_the_monitors_that_were_there() {
    let site = Site::open().await;
    let delivered = json!({"edition": 10, "group": {"project": "", "rules": []}}).to_string();
    site.write(Change::PutRow(Space::Cluster, "built_in_rules".into(), delivered.into())).await;
    site.apply(target("a", "node")).await;
    site.apply(vec![group("latency > 1")]).await;
    assert!(!built_in::is_delivered(&site.store));
    built_in::Keeper::new(site.store.clone()).deliver().await.unwrap();
    assert!(built_in::is_delivered(&site.store));
    let unproven = site.store.row(Space::Cluster, built_in::UNPROVEN_GROUPS.as_bytes()).unwrap();
    assert_eq!(unproven.unwrap().1, r#"["own"]"#);

    site.apply(target("b", "node")).await;
    site.apply(target("c", "cart")).await;
    assert_eq!(site.groups().await, ["endpoint"]);
    site.delete(&[(Kind::Target, "a"), (Kind::Target, "b")]).await;
    site.groups().await;
    site.apply(target("d", "node")).await;
    assert_eq!(site.groups().await, ["endpoint", "node"]);
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn targets_of_a_source_that_was_imported_with_rules_get_no_others() {
    let site = Site::open().await;
    let source =
        json!({"type": "http-sd", "url": "http://cmdb.example/", "job": "node", "project": "shop"});
    let puts = vec![put(Kind::Source, "cmdb", source), group("node_load1 > 20")];
    let rows = offer_for_import(&site.store, &puts).unwrap();
    site.submit(Request { puts, rows, ..Request::default() }).await;
    for moment in ["before its first list", "after an empty list"] {
        site.groups().await;
        site.apply(target("a", "node")).await;
        assert_eq!(site.groups().await, NONE, "the leader compared {moment}");
        site.delete(&[(Kind::Target, "a")]).await;
    }
    site.delete(&[(Kind::Source, "cmdb")]).await;
    site.groups().await;
    site.apply(target("a", "node")).await;
    assert_eq!(site.groups().await, ["node"]);
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn after_an_upgrade_only_new_applications_get_the_alerts_about_requests() {
    let site = Site::open().await;
    let delivered = json!({"edition": 23, "group": {"project": "", "rules": []}}).to_string();
    site.write(Change::PutRow(Space::Cluster, "built_in_rules".into(), delivered.into())).await;
    site.apply(target("older", "cart")).await;
    let mut meta = fixture::cluster(1).meta;
    meta.feature_level = MONITOR_LEVEL;
    site.write(Change::PutRow(Space::Cluster, "meta".into(), json!(meta).to_string().into())).await;
    built_in::Keeper::new(site.store.clone()).deliver().await.unwrap();
    assert_eq!(site.groups().await, ["endpoint"]);

    let at = UnixMs(watchkeep_base::clock::now().0 + 1);
    site.submit(Request { puts: target("newer", "cart"), at, ..Request::default() }).await;
    assert_eq!(site.groups().await, ["endpoint", "requests"]);
    let state = site.store.state();
    for monitor in watchkeep_model::monitor::all(&state).iter() {
        let has_alert = Exemptions::of(&state).has_request_alert(&monitor.labels);
        assert_eq!(has_alert, monitor.address == "newer:80");
    }
    site.store.close().await.unwrap();
}
