//! A monitor has an outage alert and keeps what belongs to it, whatever happens to it or in another project.

mod changes;
mod identity;
mod kinds;
mod lists;
mod outage_alerts;

use super::{tenants::create_token, *};
use crate::testing::site;
use serde_json::json;
use watchkeep_admission::pack_alerts::Keeper;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::Site;

const APPLY: &str = "/api/v1/apply";
const CHANGES: &str = "/api/v1/monitor-changes";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Author {
    Admin,
    /// Of the projects `shop` and `bank`, but not of `zoo`.
    Developer,
}

struct Cluster {
    site: Site,
    admin: String,
    developer: String,
}

impl Cluster {
    async fn at_level(level: u32) -> Self {
        let site = site().await;
        site.register_member().await;
        site.put(Kind::Settings, "default", json!({"developers_edit_targets": true})).await;
        for project in ["shop", "bank", "zoo"] {
            site.put(Kind::Project, project, json!({})).await;
        }
        site.put(Kind::ScrapeJob, "app", json!({})).await;
        site.put(Kind::ScrapeJob, "node", json!({})).await;
        site.put(
            Kind::Channel,
            "pager",
            json!({"type": "webhook", "url": "http://pager.example/"}),
        )
        .await;
        let admin = create_token(&site, "root", RoleName::Admin, &[]).await;
        let developer =
            create_token(&site, "dev", RoleName::Developer, &[r#"project=~"shop|bank""#]).await;
        let cluster = Self { site, admin, developer };
        cluster.set_level(level).await;
        cluster
    }

    async fn set_level(&self, level: u32) {
        let meta = json!({"cluster_id": "c", "name": "n", "formed": "2026-01-01T00:00:00Z", "feature_level": level});
        self.write(vec![Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into())])
            .await;
    }

    async fn write(&self, changes: Vec<Change>) {
        self.site.state.deps().unwrap().write("system", "", Vec::new(), changes).await.unwrap();
    }

    fn token(&self, author: Author) -> &str {
        if author == Author::Admin { &self.admin } else { &self.developer }
    }

    async fn post(&self, author: Author, path: &str, body: Value) -> TestResponse {
        self.site.bearer(self.token(author), "POST", path, body).await
    }

    async fn post_text(&self, author: Author, path: &str, text: &[u8]) -> TestResponse {
        let request = Request::post(path)
            .header("authorization", format!("Bearer {}", self.token(author)))
            .header("content-type", "application/yaml");
        send(&self.site.router, request.body(Body::from(text.to_vec())).unwrap()).await
    }

    async fn apply(&self, author: Author, objects: Value) -> Value {
        accepted(&self.post(author, APPLY, objects).await)
    }

    async fn undo(&self, author: Author, applied: &Value) -> TestResponse {
        let path = format!("/api/v1/history/{}/revert", applied["index"].as_str().unwrap());
        self.post(author, &path, Value::Null).await
    }

    async fn get(&self, path: &str) -> TestResponse {
        self.site.bearer(&self.admin, "GET", path, Value::Null).await
    }

    /// The first monitor that an object of this name declares, as the list shows it; null if there is none.
    async fn monitor(&self, source: &str) -> Value {
        let list = accepted(&self.get("/api/v1/monitors").await);
        let mut items = list["items"].as_array().unwrap().iter();
        items.find(|it| it["source"]["name"] == source).cloned().unwrap_or_default()
    }

    /// What the leader does after each write.
    async fn add_pack_alerts(&self) {
        Keeper(self.site.state.deps().unwrap().admission.clone()).reconcile().await.unwrap();
    }
}

#[track_caller]
fn accepted(response: &TestResponse) -> Value {
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    response.json()
}

fn object(kind: &str, name: &str, spec: Value) -> Value {
    Value::from_iter([("kind", kind.into()), ("name", name.into()), ("spec", spec)])
}

fn deleted(kind: &str, name: &str) -> Value {
    json!({"kind": kind, "name": name, "delete": true})
}

fn target(name: &str, project: &str, job: &str, addresses: &[&str]) -> Value {
    object("target", name, json!({"job": job, "project": project, "targets": addresses}))
}

/// The spec of a maintenance that is always open.
fn maintenance(project: Option<&str>, monitors: &[&str]) -> Value {
    json!({"project": project, "monitors": monitors, "starts": "2026-01-01T00:00", "duration": "40d", "repeat": {"day": 1}})
}

fn status_page(monitor: &str) -> Value {
    json!({"title": "Status", "groups": [{"services": [{"name": "Service", "monitor": monitor}]}]})
}
