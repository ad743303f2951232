//! A fixture: two projects with objects of every kind, and a developer who is confined to one of them.

use super::*;
use crate::testing::site;
use serde_json::json;
use std::collections::BTreeSet;
use watchkeep_access::token;
use watchkeep_model::{Kind, observed::ProcessState, spec::RoleName};
use watchkeep_web::testing::site::*;

/// Appears in every object of the other tenant, and so must appear in no response.
pub(crate) const CANARY: &str = "canary-7f3a";

pub(crate) const MATCHER: &str = r#"project="shop""#;

/// A site with the projects `shop` and `bank`, each with everything, and a token for `shop`.
pub(crate) struct Tenants {
    pub(crate) site: Site,
    pub(crate) developer: String,
}

impl Tenants {
    pub(crate) async fn new() -> Self {
        let site = site().await;
        for (tenant, mark) in [("shop", "of-shop"), ("bank", CANARY)] {
            for (kind, name, spec) in monitoring_objects(tenant, mark)
                .into_iter()
                .chain(notifications_and_accounts(tenant, mark))
            {
                site.put(kind, &name, spec).await;
            }
        }
        let both = format!("{CANARY}-both");
        let mine = named(Kind::RuleGroup, "of-shop");
        let theirs = named(Kind::RuleGroup, CANARY);
        let test = json!({"rule_groups": [mine, theirs], "tests": [{}]});
        site.put(Kind::RuleTest, &both, test).await;
        // A tenant may know who is notified of its alerts, even if a hidden policy decides that.
        let receiver = named(Kind::Receiver, "of-shop");
        let policy = json!({"title": both, "projects": ["shop", "bank"], "receiver": receiver});
        site.put(Kind::Policy, &both, policy).await;
        site.put(Kind::Settings, "default", json!({"site": format!("{CANARY} site")})).await;
        let developer = create_token(&site, "dev", RoleName::Developer, &[MATCHER]).await;
        let alerts = json!([alert("shop", "of-shop"), alert("bank", CANARY), alert("", CANARY)]);
        site.cluster.component(1, "alertmanager", ProcessState::Ready, Some((200, "[]".into())));
        site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &alerts);
        let silence_in_alertmanager = json!({"id": "1", "status": {"state": "active"}, "comment": CANARY,
            "matchers": [{"name": "project", "value": "bank", "isRegex": false, "isEqual": true}]});
        site.cluster.set_response(1, "alertmanager", "/api/v2/silence/1", &silence_in_alertmanager);
        site.cluster.set_response(
            1,
            "alertmanager",
            "/api/v2/silences",
            &json!([silence_in_alertmanager]),
        );
        Self { site, developer }
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.site.bearer(&self.developer, "GET", path, Value::Null).await
    }

    pub(crate) async fn put(&self, path: &str, spec: Value) -> TestResponse {
        self.site.bearer(&self.developer, "PUT", path, json!({ "spec": spec })).await
    }
}

/// A project with its people and the objects that monitor it.
fn monitoring_objects(tenant: &str, mark: &str) -> Vec<(Kind, String, Value)> {
    let named = |what: &str| format!("{mark}-{what}");
    let title = json!(format!("{mark} title"));
    vec![
        (
            Kind::Contact,
            named("ann"),
            json!({"title": title, "mail": format!("{mark}@example.org")}),
        ),
        (Kind::Department, named("dept"), json!({"title": title, "owner": named("ann")})),
        (Kind::Secret, named("smtp"), json!({"title": title})),
        (
            Kind::Channel,
            named("hook"),
            json!({"type": "webhook", "url": format!("https://{mark}.example.org/x")}),
        ),
        (Kind::Receiver, named("ops"), json!({"title": title, "channels": [named("hook")]})),
        (
            Kind::Team,
            named("team"),
            json!({"title": title, "members": [named("ann")], "receiver": named("ops")}),
        ),
        (
            Kind::Project,
            tenant.to_owned(),
            json!({"title": title, "department": named("dept"), "owner": named("ann"),
                "team": named("team")}),
        ),
        (
            Kind::Exporter,
            named("exporter"),
            json!({"program": "x", "title": title, "project": tenant, "hosts": [mark]}),
        ),
        (Kind::Job, named("backup"), json!({"title": title, "project": tenant, "schedule": "1d"})),
        (Kind::ScrapeJob, named("job"), json!({"metrics_path": format!("/{mark}")})),
        (
            Kind::Target,
            named("target"),
            json!({"job": named("job"), "project": tenant, "targets": [format!("{mark}:9100")]}),
        ),
        (
            Kind::Source,
            named("source"),
            json!({"type": "csv", "title": title, "project": tenant,
                "url": format!("https://{mark}.example.org/hosts.csv")}),
        ),
        (
            Kind::RemoteStorage,
            named("remote-storage"),
            json!({"title": title, "url": format!("https://{mark}.example.org/push")}),
        ),
        (
            Kind::Region,
            named("region"),
            json!({"title": title, "servers": [format!("https://{mark}.example.org")],
                "token_secret": named("smtp")}),
        ),
        (
            Kind::RuleGroup,
            named("rules"),
            json!({"project": tenant, "rules": [{"alert": named("Down"), "expr": "up == 0",
                "annotations": {"summary": title}}]}),
        ),
        (
            Kind::RuleTest,
            named("test"),
            json!({"title": title, "rule_groups": [named("rules")], "tests": [{}]}),
        ),
        (
            Kind::Dashboard,
            named("dashboard"),
            json!({"title": title, "project": tenant, "panels": []}),
        ),
    ]
}

/// A project's notification objects and accounts.
fn notifications_and_accounts(tenant: &str, mark: &str) -> Vec<(Kind, String, Value)> {
    let named = |what: &str| format!("{mark}-{what}");
    let title = json!(format!("{mark} title"));
    vec![
        (Kind::TimeInterval, named("hours"), json!({"time_intervals": []})),
        (
            Kind::Rotation,
            named("rotation"),
            json!({"project": tenant, "title": title, "contacts": [named("ann")],
                "starts": "2026-01-05"}),
        ),
        (Kind::Secret, named("own-smtp"), json!({"project": tenant, "title": title})),
        (
            Kind::Channel,
            named("own-hook"),
            json!({"type": "webhook", "project": tenant, "title": title,
                "url": format!("https://{mark}.example.org/own")}),
        ),
        (
            Kind::Receiver,
            named("own-ops"),
            json!({"project": tenant, "title": title, "channels": [named("own-hook")]}),
        ),
        (
            Kind::TimeInterval,
            named("own-hours"),
            json!({"project": tenant, "title": title, "time_intervals": []}),
        ),
        (
            Kind::Route,
            named("route"),
            json!({"title": title, "project": tenant, "receiver": named("ops"),
                "active_time_intervals": [named("hours")]}),
        ),
        (
            Kind::Policy,
            named("policy"),
            json!({"title": title, "projects": [tenant], "receiver": named("ops")}),
        ),
        (
            Kind::Inhibition,
            named("inhibition"),
            json!({"title": title, "source_matchers": [format!("a=\"{mark}\"")],
                "target_matchers": ["b=\"c\""]}),
        ),
        (
            Kind::Silence,
            named("silence"),
            json!({"matchers": [{"name": "project", "value": tenant}],
                "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2036-01-01T00:00:00Z",
                "comment": title}),
        ),
        (Kind::Role, named("role"), json!({"title": title, "base": "viewer"})),
        (Kind::User, named("user"), json!({"title": title, "role": named("role")})),
        (Kind::Token, named("token"), json!({"title": title, "role": "viewer"})),
    ]
}

pub(crate) fn alert(project: &str, mark: &str) -> Value {
    json!({"fingerprint": format!("00000000000000{:02x}", mark.len()), "startsAt": "2026-01-01T00:00:00Z",
        "updatedAt": "2026-01-01T00:00:00Z", "endsAt": "2036-01-01T00:00:00Z", "generatorURL": "",
        "status": {"state": "active", "silencedBy": [], "inhibitedBy": []}, "receivers": [],
        "labels": {"alertname": mark, "project": project}, "annotations": {"summary": mark}})
}

pub(crate) async fn create_token(
    site: &Site,
    name: &str,
    role: RoleName,
    scope: &[&str],
) -> String {
    let role = serde_json::to_value(role).unwrap();
    site.put(Kind::Token, name, json!({ "role": role, "scope": scope })).await;
    let (secret, change) = token::mint("cahash", name);
    let deps = site.state.deps().unwrap();
    deps.write("system", "token", Vec::new(), vec![change]).await.unwrap();
    secret.expose().clone()
}

/// The object of a kind that a tenant has.
pub(crate) fn named(kind: Kind, mark: &str) -> String {
    let what = match kind {
        Kind::Contact => "ann",
        Kind::Department => "dept",
        Kind::Secret => "smtp",
        Kind::Channel => "hook",
        Kind::Receiver => "ops",
        Kind::ScrapeJob => "job",
        Kind::RuleGroup => "rules",
        Kind::RuleTest => "test",
        Kind::TimeInterval => "hours",
        Kind::Project => return if mark == CANARY { "bank" } else { "shop" }.to_owned(),
        kind => kind.singular(),
    };
    format!("{mark}-{what}")
}

pub(crate) fn silence(matchers: Value) -> Value {
    json!({"matchers": matchers, "startsAt": "2026-01-01T00:00:00Z",
        "endsAt": "2036-01-01T00:00:00Z", "comment": "work"})
}

/// All objects with their revisions.
pub(crate) fn all_objects(tenants: &Tenants) -> BTreeSet<String> {
    let state = tenants.site.store.state();
    let all = state.resources.values().flat_map(|of_kind| of_kind.values());
    all.map(|it| format!("{}/{} {} {}", it.kind, it.name, it.revision, it.spec)).collect()
}
