//! What makes the demo show the product: named machines, a website, a service, and a day of sample data.

use super::{
    api::Api,
    error::DemoError,
    history, plan,
    run::{self, Demo},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fs, io,
    net::{Ipv4Addr, SocketAddr},
    os::unix::fs::chown,
    path::Path,
    time::Duration,
};
use watchkeep_base::{atomic_file, clock::now_unix_ms};
use watchkeep_bundle::Installed;
use watchkeep_model::{
    cluster::dimension_labels,
    label::Labels,
    process::{RunAs, RunOnce},
};
use watchkeep_supervise::run_once;

const WEBSITE_PROJECT: &str = "web-shop";
/// What the prober reports of the website.
const PROBE: &str = "probe_success 1\nprobe_duration_seconds 0.002";

/// `sample.yaml` with `showcase.yaml` merged into it.
fn documents(network: Ipv4Addr, inbox: SocketAddr) -> Result<Vec<Value>, DemoError> {
    let parse = |text: &str| {
        serde_saphyr::from_multiple::<Value>(&plan::with_addresses(text, network, inbox))
            .map_err(|error| DemoError::SampleData(error.to_string()))
    };
    let mut all = parse(plan::SAMPLE)?;
    for document in parse(include_str!("showcase.yaml"))? {
        let is_same = |it: &&mut Value| ["kind", "name"].iter().all(|key| it[key] == document[key]);
        match all.iter_mut().find(is_same) {
            Some(sample) => merge(sample, document),
            None => all.push(document),
        }
    }
    Ok(all)
}

fn merge(base: &mut Value, patch: Value) {
    match (base, patch) {
        (Value::Object(base), Value::Object(patch)) => {
            for (key, value) in patch {
                merge(base.entry(key).or_insert(Value::Null), value);
            }
        }
        (base, patch) => *base = patch,
    }
}

impl Demo {
    pub(super) fn website(&self) -> String {
        format!("http://{}/shop", plan::shop(self.options.network))
    }

    pub(super) async fn declare_showcase(&self, api: &Api) -> Result<(), DemoError> {
        let documents = documents(self.options.network, self.inbox.addr)?;
        api.post("/api/v1/apply", &documents.into()).await?;
        // The leader would add them, too, but perhaps only after the demo has said that it is ready.
        for pack in ["node", "endpoint", "requests"] {
            api.post(&format!("/api/v1/packs/{pack}/services"), &json!({})).await?;
        }
        let values = json!({"targets": [self.website()], "project": WEBSITE_PROJECT});
        api.post(
            "/api/v1/packs/http/services",
            &json!({"name": "shop", "title": "Shop front page", "values": values}),
        )
        .await?;
        Ok(())
    }

    /// Runs before the nodes start: Prometheus reads its blocks when it starts, and then only once a minute.
    pub(super) async fn backfill(&self, prometheus: &Installed) -> Result<(), DemoError> {
        let monitors = self.wait("the sample hosts", || self.scrape_monitors()).await?;
        let dir = self.options.dir.join("history");
        run::make_dir(&dir)?;
        let text = history::open_metrics(&monitors, now_unix_ms() / 1_000);
        let failed = |source| DemoError::File { path: dir.clone(), source };
        atomic_file::write(&dir.join("samples"), text.as_bytes(), 0o644).map_err(failed)?;
        // It reads the file once for each block.
        let args = "tsdb create-blocks-from --max-block-duration=8760h openmetrics samples blocks";
        let output = run_once(RunOnce {
            exe: prometheus.programs.get("promtool").cloned().unwrap_or_default(),
            args: args.split(' ').map(str::to_owned).collect(),
            env: BTreeMap::from([("TMPDIR".to_owned(), dir.display().to_string())]),
            cwd: dir.clone(),
            binds: prometheus.binds.clone(),
            run_as: None,
            timeout: Duration::from_mins(2),
            stdin: Vec::new(),
        })
        .await?;
        if output.code != Some(0) {
            return Err(DemoError::SampleData(output.stderr));
        }
        // Which nodes will run a Prometheus is not known yet.
        for node in &self.nodes {
            let data = node.data_dir().join("components/prometheus/data");
            copy_tree(&dir.join("blocks"), &data, self.options.component_user).map_err(failed)?;
        }
        fs::remove_dir_all(&dir).map_err(failed)
    }

    /// The labels of each monitor and what it reports now; `None` until all of them respond.
    async fn scrape_monitors(&self) -> Result<Option<Vec<(Labels, String)>>, DemoError> {
        let documents = documents(self.options.network, self.inbox.addr)?;
        let of_kind = |kind: &'static str| documents.iter().filter(move |it| it["kind"] == kind);
        let labels = |target: &Value| {
            let name = target["project"].as_str().unwrap_or_default();
            let project = of_kind("project").find(|it| it["name"] == name);
            let mut labels = dimension_labels(name, project.map_or(&Value::Null, |it| &it["spec"]));
            let own = target["labels"].as_object().into_iter().flatten();
            let own = own.map(|(name, value)| (name.as_str(), value));
            for (name, value) in own.chain([("job", &target["job"])]) {
                labels.insert(name.to_owned(), value.as_str().unwrap_or_default().to_owned());
            }
            labels
        };
        let website = json!({"job": "blackbox-http", "project": WEBSITE_PROJECT, "labels": {"instance": self.website()}});
        let mut monitors = vec![(labels(&website), PROBE.to_owned())];
        for target in of_kind("target").map(|it| &it["spec"]) {
            let address = target.pointer("/targets/0").and_then(Value::as_str).unwrap_or_default();
            let scrape = Api::new(&format!("http://{address}"))?.text("/metrics").await;
            let Ok(scrape) = scrape else { return Ok(None) };
            monitors.push((labels(target), scrape));
        }
        Ok(Some(monitors))
    }
}

/// `owner` must be able to delete the copy, as Prometheus does with blocks that it has compacted.
fn copy_tree(from: &Path, to: &Path, owner: Option<RunAs>) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir_all(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy_tree(&from.join(&name), &to.join(&name), owner)?;
        }
    } else {
        fs::copy(from, to)?;
    }
    owner.map_or(Ok(()), |owner| chown(to, Some(owner.uid), Some(owner.gid)))
}
