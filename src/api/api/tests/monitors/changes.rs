//! Each kind of monitor against each change and its undo, as admin and as confined developer, at levels 7 and 8.

use super::{
    kinds::{self, Example},
    *,
};
use std::collections::BTreeSet;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::record::Recorder;
use watchkeep_model::{
    UnixMs, dependency::Graph, label::Labels, maintenance::OpenWindows, monitor,
    observed::ProcessState, spec::StatusPage,
};
use watchkeep_render::thresholds::Thresholds;
use watchkeep_task::Task as _;

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Edit {
    Rename,
    NewAddress,
    NewProject,
    NewPlace,
    Pause,
    Remove,
    /// Of a monitor whose address has changed, and that is then lost.
    ExportAndApply,
}

/// What belongs to a monitor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Aspect {
    Id,
    State,
    OutageAlert,
    Recipients,
    Threshold,
    Maintenance,
    Dependency,
    StatusPage,
    Record,
}

/// One monitor with all that belongs to it. These objects have its name.
struct Cell<'c> {
    cluster: &'c Cluster,
    name: &'c str,
    example: &'c Example,
    id: String,
    /// It was observed for 20 minutes of this hour.
    hour: UnixMs,
}

impl<'c> Cell<'c> {
    async fn new(cluster: &'c Cluster, name: &'c str, example: &'c Example) -> Self {
        let subject = format!("{}/{name}", example.object["kind"].as_str().unwrap());
        let choice = json!({"subject": subject, "recipients": {"first": ["channel/pager"]}});
        cluster.apply(Author::Admin, json!([example.object, choice])).await;
        cluster.add_pack_alerts().await;
        let all = monitor::all(&cluster.site.store.state());
        let monitor = all.iter().find(|it| it.source.name.as_str() == name).unwrap();
        // The project's objects name it as people do. The others are the admin's, and have its id.
        let objects = [
            (
                Kind::Threshold,
                json!({"project": "shop", "alert": "Slow", "value": 9, "monitors": [monitor.name]}),
            ),
            (Kind::Maintenance, maintenance(Some("shop"), &[&monitor.name])),
            (Kind::Dependency, json!({"parent": "router.example:22", "monitors": [monitor.id]})),
            (Kind::StatusPage, status_page(&monitor.id)),
        ];
        let put = |(kind, spec)| Change::Put {
            kind,
            name: name.parse().unwrap(),
            labels: Labels::new(),
            spec,
        };
        cluster.write(objects.map(put).into()).await;
        let hour = UnixMs(now().0 / DAY_MS * DAY_MS - DAY_MS / 2);
        let cell = Self { cluster, name, example, id: monitor.id.clone(), hour };
        cell.record(&monitor.labels).await;
        cell
    }

    async fn record(&self, labels: &Labels) {
        let site = &self.cluster.site;
        let series = |seconds: std::ops::RangeInclusive<u64>, value: &str| {
            let values: Value =
                seconds.step_by(5).map(|it| json!([self.hour.0 / 1_000 + it, value])).collect();
            let all = ["up", "polled", "probe_success", "watchkeep_job_up", "watchkeep_sender_up"]
                .map(|metric| {
                    let mut labels = labels.clone();
                    labels.insert("watchkeep_part".to_owned(), format!("observed:{metric}"));
                    json!({"metric": labels, "values": values})
                });
            json!({"result": all})
        };
        respond(site, "query", &series(3_600..=3_600, "20"));
        respond(site, "query_range", &series(5..=1_200, "0"));
        self.run_recorder(self.hour).await;
        for path in ["query", "query_range"] {
            respond(site, path, &json!({"result": []}));
        }
    }

    async fn run_recorder(&self, from: UnixMs) {
        let site = &self.cluster.site;
        let watermark = from.0.to_be_bytes().to_vec();
        self.cluster
            .write(vec![Change::PutRow(Space::Availability, "watermark".into(), watermark.into())])
            .await;
        let replicas = site.state.deps().unwrap().replicas();
        Recorder { store: site.store.clone(), replicas, observer: Default::default() }
            .round(&mut None)
            .await
            .unwrap();
    }

    async fn edit(&self, author: Author, edit: Edit) -> TestResponse {
        let Self { cluster, name, example, id, .. } = self;
        let kind = example.object["kind"].as_str().unwrap();
        let action = |action: &str, project: Option<&str>| json!({"monitors": [id], "action": action, "project": project});
        match edit {
            Edit::Rename => {
                let mut renamed = example.object.clone();
                renamed["spec"]["title"] = "New name".into();
                cluster.post(author, APPLY, renamed).await
            }
            Edit::NewAddress | Edit::ExportAndApply => {
                let object = readdressed(&example.object).unwrap_or_else(|| example.object.clone());
                cluster.post(author, APPLY, object).await
            }
            Edit::NewPlace => {
                let moved = example.elsewhere.clone().unwrap();
                let former = (moved["kind"] != kind).then(|| deleted(kind, name));
                cluster.post(author, APPLY, former.into_iter().chain([moved]).collect()).await
            }
            Edit::NewProject => cluster.post(author, CHANGES, action("move", Some("bank"))).await,
            Edit::Pause => cluster.post(author, CHANGES, action("pause", None)).await,
            Edit::Remove => cluster.post(author, CHANGES, action("remove", None)).await,
        }
    }

    /// Applies its export while it is there, which must change nothing, and again after it was lost.
    async fn export_and_apply(&self, author: Author) {
        let kind: Kind = self.example.object["kind"].as_str().unwrap().parse().unwrap();
        let export = self.cluster.get(&format!("/api/v1/export?kind={kind}")).await;
        let text = String::from_utf8(export.body.to_vec()).unwrap();
        let own = text
            .split("---\n")
            .find(|it| it.contains(&format!("name: {}\n", self.name)))
            .expect(&text);
        assert_eq!(
            accepted(&self.cluster.post_text(author, APPLY, own.as_bytes()).await)["index"],
            Value::Null
        );
        self.run_recorder(UnixMs(self.hour.0 + HOUR_MS)).await;
        let key = self.cluster.site.store.state().get(kind, self.name).unwrap().key();
        self.cluster.write(vec![Change::Delete(key)]).await;
        accepted(&self.cluster.post_text(author, APPLY, own.as_bytes()).await);
    }

    /// What it has lost; `None` if it is gone.
    async fn lost(&self, expected_state: &str) -> Option<BTreeSet<Aspect>> {
        let listed = self.cluster.monitor(self.name).await;
        let id = listed["id"].as_str()?;
        let state = self.cluster.site.store.state();
        let mut alert: Labels = serde_json::from_value(listed["labels"].clone()).unwrap();
        alert.insert("alertname".to_owned(), "Slow".to_owned());
        if alert["job"] == "short" {
            alert.insert("instance".to_owned(), listed["address"].as_str()?.replace(":8080", ""));
        }
        let page = state.spec::<StatusPage>(self.name).unwrap();
        let graph = Graph::of(&state);
        let published = page.services().find_map(|it| page.monitor(it, graph.monitors()));
        let path = format!(
            "/api/v1/availability?monitors=true&from={}&to={}",
            self.hour,
            UnixMs(self.hour.0 + HOUR_MS)
        );
        let report = accepted(&self.cluster.get(&path).await);
        let row = report["monitors"]
            .as_array()
            .unwrap()
            .iter()
            .find(|it| it["id"] == id && it["project"] == listed["project"]);
        let kept = [
            (Aspect::Id, id == self.id),
            (Aspect::State, listed["state"] == expected_state),
            (Aspect::OutageAlert, listed["down_alerts"][0].is_string()),
            (Aspect::Recipients, listed["notifies"][0]["title"] == "pager"),
            (Aspect::Threshold, Thresholds::of(&state).applying_to(&alert).is_some()),
            (Aspect::Maintenance, OpenWindows::at(&state, now()).covering(&alert).is_some()),
            (
                Aspect::Dependency,
                graph.parents().iter().flat_map(|it| &it.inhibited).any(|it| it.owns(&alert)),
            ),
            (Aspect::StatusPage, published.is_some_and(|it| it.id == id)),
            (Aspect::Record, row.is_some_and(|it| it["observed_seconds"] == 1_200)),
        ];
        Some(kept.into_iter().filter(|(_, is_kept)| !is_kept).map(|(aspect, _)| aspect).collect())
    }

    /// Returns what is wrong.
    async fn run(&self, author: Author, edit: Edit) -> Result<(), String> {
        let response = self.edit(author, edit).await;
        let kind = self.example.object["kind"].as_str().unwrap();
        let is_operators =
            ["host", "exporter"].contains(&kind) && edit != Edit::Pause || edit == Edit::NewPlace;
        let status = if author == Author::Developer && is_operators { 403 } else { 200 };
        if response.status != status {
            return Err(format!(
                "{}: {}",
                response.status,
                String::from_utf8_lossy(&response.body)
            ));
        }
        if status == 403 {
            return Ok(());
        }
        if edit == Edit::ExportAndApply {
            self.export_and_apply(author).await;
        }
        let applied = response.json();
        let expected = (edit != Edit::Remove).then(|| self.expected_loss(author, edit));
        let lost = self.lost(if edit == Edit::Pause { "paused" } else { "maintenance" }).await;
        if lost != expected {
            return Err(format!("lost {lost:?}"));
        }
        let warnings = applied["warnings"].to_string();
        for (aspect, text) in [
            (Aspect::Dependency, "a dependency outside"),
            (Aspect::StatusPage, "a status page outside"),
        ] {
            if warnings.contains(text) != lost.as_ref().is_some_and(|it| it.contains(&aspect)) {
                return Err(format!("lost {lost:?}, with the warnings {warnings}"));
            }
        }
        if edit == Edit::ExportAndApply {
            return Ok(());
        }
        let undone = self.cluster.undo(author, &applied).await;
        match self.lost("maintenance").await {
            Some(lost) if lost.is_empty() && undone.status == 200 => Ok(()),
            lost => Err(format!(
                "after the undo lost {lost:?}: {:.300}",
                String::from_utf8_lossy(&undone.body)
            )),
        }
    }

    /// Below level 8 an id cannot be stored, and a developer cannot write the new one into the admin's objects.
    fn expected_loss(&self, author: Author, edit: Edit) -> BTreeSet<Aspect> {
        let has_address_in_id = self.example.object.to_string().contains(r#""targets""#);
        let has_new_id = edit == Edit::NewPlace
            || has_address_in_id && [Edit::NewAddress, Edit::ExportAndApply].contains(&edit);
        match author {
            _ if !has_new_id || self.cluster.site.store.state().meta.feature_level >= 8 => {
                [].into()
            }
            // Its series do not depend on where it is polled.
            Author::Admin if edit == Edit::NewPlace && self.example.kind == "device" => {
                [Aspect::Id].into()
            }
            Author::Admin => [Aspect::Id, Aspect::Record].into(),
            Author::Developer => {
                [Aspect::Id, Aspect::Record, Aspect::Dependency, Aspect::StatusPage].into()
            }
        }
    }

    async fn remove(self) {
        let state = self.cluster.site.store.state();
        let own = Kind::ALL
            .iter()
            .flat_map(|kind| state.of(*kind))
            .filter(|it| it.name.as_str().contains(self.name));
        self.cluster.write(own.map(|it| Change::Delete(it.key())).collect()).await;
    }
}

fn readdressed(object: &Value) -> Option<Value> {
    let text = object.to_string().replace("old", "new").replace("192.0.2.30", "192.0.2.31");
    serde_json::from_str(&text).ok().filter(|it| it != object)
}

fn respond(site: &Site, path: &str, data: &Value) {
    site.cluster.set_response(
        1,
        "prometheus",
        &format!("/api/v1/{path}"),
        &json!({"status": "success", "data": data}),
    );
}

async fn cluster(level: u32) -> Cluster {
    let cluster = Cluster::at_level(level).await;
    let site = &cluster.site;
    kinds::prepare(site).await;
    for (pack, address) in [("tcp", "router.example:22"), ("http", "https://zoo.example/")] {
        let form = json!({"values": {"targets": address, "project": "zoo"}});
        accepted(
            &cluster.post(Author::Admin, &format!("/api/v1/packs/{pack}/services"), form).await,
        );
    }
    site.put(
        Kind::RuleGroup,
        "slow",
        json!({"rules": [{"alert": "Slow", "expr": "scrape_duration_seconds > 3"}]}),
    )
    .await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let config =
        json!({"component": "prometheus", "rendered_index": 1, "live_index": 1, "live_hash": ""});
    site.cluster.nodes.lock().unwrap()[0]
        .status
        .configs
        .push(serde_json::from_value(config).unwrap());
    respond(site, "targets", &json!({"activeTargets": []}));
    cluster
}

async fn table(author: Author, level: u32) {
    use Edit::{ExportAndApply, NewAddress, NewPlace, NewProject, Pause, Remove, Rename};
    let cluster = cluster(level).await;
    let mut wrong = Vec::new();
    for (column, edit) in [Rename, NewAddress, NewProject, NewPlace, Pause, Remove, ExportAndApply]
        .into_iter()
        .enumerate()
    {
        for row in 0..kinds::examples("").len() {
            let name = format!("cell-{row:02}-{column}");
            let example = &kinds::examples(&name)[row];
            if edit == NewPlace && example.elsewhere.is_none()
                || edit == NewAddress && readdressed(&example.object).is_none()
            {
                continue;
            }
            let cell = Cell::new(&cluster, &name, example).await;
            wrong.extend(
                cell.run(author, edit)
                    .await
                    .err()
                    .map(|it| format!("{}, {edit:?}: {it}", example.kind)),
            );
            cell.remove().await;
        }
    }
    assert!(wrong.is_empty(), "{} cells:\n{}", wrong.len(), wrong.join("\n"));
}

#[tokio::test]
async fn as_admin_at_level_7() {
    table(Author::Admin, 7).await;
}

#[tokio::test]
async fn as_admin_at_level_8() {
    table(Author::Admin, 8).await;
}

#[tokio::test]
async fn as_developer_at_level_7() {
    table(Author::Developer, 7).await;
}

#[tokio::test]
async fn as_developer_at_level_8() {
    table(Author::Developer, 8).await;
}
