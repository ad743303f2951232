//! Runs an exporter on a node for one scrape, in the same way as a declared one.

use super::assignments;
use crate::{
    exporter,
    plan::{Assignment, Plan},
    programs::{self, Instance, Programs},
    server_error,
};
use anyhow::{Context as _, bail};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::TcpListener, path::PathBuf, sync::Arc, time::Duration};
use tokio::{
    sync::{Mutex, watch},
    time::timeout,
};
use watchkeep_bundle::{Arch, Item};
use watchkeep_model::{
    NodeId,
    observed::ProcessState,
    process::RunAs,
    rpc::{Lane, Refusal, Service, Transport},
    trial::{RunTrial, Trial, TrialResult},
};
use watchkeep_peer::fallback::is_up;

pub const METHOD: &str = "exporter/trial";
/// Below the node's data directory. It exists only during a trial.
pub const FOLDER: &str = "trial";
/// No declared exporter can have this name.
const NAME: &str = "login trial";
/// For the start and the scrape. Elasticsearch's exporter waits ten seconds for its server before it listens.
const TIMEOUT: Duration = Duration::from_secs(20);
/// Covers the wait for another trial, and unpacking the program.
const CALL_TIMEOUT: Duration = Duration::from_secs(50);

/// Trials share their folder.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());

#[derive(Serialize, Deserialize)]
struct Request {
    assignment: Assignment,
    path: String,
    up_metric: Option<String>,
}

impl Request {
    fn of(trial: &Trial) -> Self {
        let open = |name: &str| {
            trial.secrets.get(name).cloned().ok_or_else(|| format!("secret `{name}` has no value"))
        };
        let mut assignment = assignments::with_secrets(&trial.exporter, &open);
        assignment.parameters.remove("web.telemetry-path");
        let remote = assignment.probe_path.as_ref().map(|path| format!("{path}?{}", trial.query));
        let path = remote.unwrap_or_else(|| "/metrics".to_owned());
        Self { assignment, path, up_metric: trial.up_metric.clone() }
    }
}

/// The trials of one node.
#[derive(Clone)]
pub struct Trials {
    pub node: NodeId,
    /// The node's data directory.
    pub data_dir: PathBuf,
    /// For files with secrets, and for nothing else.
    pub secrets_dir: PathBuf,
    /// User of the exporter; `None` = ours.
    pub run_as: Option<RunAs>,
    /// Programs that the node has.
    pub programs: watch::Receiver<Vec<Item>>,
}

impl Trials {
    /// Runs trials on this node, and on the others through `transport`.
    #[must_use]
    pub fn on_any_node(self, transport: Arc<dyn Transport>) -> RunTrial {
        Arc::new(move |node: NodeId, trial: &Trial| -> BoxFuture<'static, TrialResult> {
            let call = self.clone().call(Arc::clone(&transport), node, Request::of(trial));
            Box::pin(async move {
                call.await.unwrap_or_else(|error| TrialResult::Untried(format!("{error:#}")))
            })
        })
    }

    /// Stops the exporter of a trial during which the node was killed.
    pub async fn end_leftover(self) {
        let _turn = ONE_AT_A_TIME.lock().await;
        let folder = self.data_dir.join(FOLDER);
        if !folder.exists() {
            return;
        }
        match programs::end_all(&self.owner(), &folder, &self.secrets_dir).await {
            Ok(()) => drop(tokio::fs::remove_dir_all(folder).await),
            Err(error) => {
                tracing::warn!(error = format!("{error:#}"), "a trial's exporter may still run")
            }
        }
    }

    fn owner(&self) -> String {
        format!("trial-{}", self.node)
    }

    async fn call(
        self,
        transport: Arc<dyn Transport>,
        node: NodeId,
        request: Request,
    ) -> anyhow::Result<TrialResult> {
        if node == self.node {
            // It has to clean up even if the client goes away.
            return tokio::spawn(self.run(request)).await?;
        }
        let body = serde_json::to_vec(&request)?.into();
        let response = transport.call(node, Lane::Bulk, METHOD, body, CALL_TIMEOUT).await?;
        Ok(serde_json::from_slice(&response)?)
    }

    async fn serve(self, body: Bytes) -> anyhow::Result<Bytes> {
        // The parser's error could quote a secret.
        let request: Request =
            serde_json::from_slice(&body).ok().context("the request is invalid")?;
        let result = self.run(request).await;
        let result = result.unwrap_or_else(|error| TrialResult::Untried(format!("{error:#}")));
        Ok(serde_json::to_vec(&result)?.into())
    }

    async fn run(self, request: Request) -> anyhow::Result<TrialResult> {
        let plan = self.plan(&request.assignment)?;
        let turn = timeout(TIMEOUT, ONE_AT_A_TIME.lock()).await;
        let _turn = turn.ok().context("other logins are being tried")?;
        if let Some(parent) = self.secrets_dir.parent() {
            tokio::fs::create_dir_all(parent).await?;
        }
        let owner = self.owner();
        let folder = self.data_dir.join(FOLDER);
        let mut programs =
            Programs::of_node(&owner, self.data_dir, folder.clone(), self.secrets_dir, self.run_as)
                .await?;
        let result = start_and_scrape(&mut programs, &plan, &request).await;
        programs.end().await?;
        tokio::fs::remove_dir_all(folder).await?;
        result
    }

    fn plan(&self, assignment: &Assignment) -> anyhow::Result<Plan> {
        let assignments = BTreeMap::from([(NAME.to_owned(), Arc::new(assignment.clone()))]);
        let items = self.programs.borrow().clone();
        let declared =
            Plan::of(&items, Arch::current(), &BTreeMap::new(), Some(&assignments)).declared;
        if let Some(error) = declared.iter().flatten().find_map(|(_, it)| it.error.clone()) {
            bail!(error);
        }
        Ok(Plan { declared, ..Plan::default() })
    }
}

impl Service for Trials {
    fn handle(
        &self,
        _: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let response = self.clone().serve(body);
        Box::pin(async move { response.await.map_err(|error| Refusal(error.to_string())) })
    }
}

async fn start_and_scrape(
    programs: &mut Programs,
    plan: &Plan,
    request: &Request,
) -> anyhow::Result<TrialResult> {
    let port = TcpListener::bind(exporter::address(0))?.local_addr()?.port();
    let mut instances = programs.run(plan, &BTreeMap::from([(NAME.to_owned(), port)])).await?;
    let instance = instances.remove(NAME).context("the exporter was not started")?;
    if let Some(error) = &instance.error {
        bail!("{error}");
    }
    let scraped = timeout(TIMEOUT, scrape(programs, &instance, port, request)).await;
    let logged = server_error::of(&instance).await;
    let fallback = match scraped {
        Ok(Ok(())) => return Ok(logged.map_or(TrialResult::Up, TrialResult::Partial)),
        Ok(Err(error)) => server_error::shown(&error.to_string(), &instance).unwrap_or_default(),
        Err(_) => server_error::TIMED_OUT.to_owned(),
    };
    Ok(TrialResult::Failed(logged.unwrap_or(fallback)))
}

async fn scrape(
    programs: &Programs,
    instance: &Instance,
    port: u16,
    request: &Request,
) -> anyhow::Result<()> {
    let mut statuses = programs.supervisor.statuses();
    loop {
        let process = statuses.borrow_and_update().get(&instance.process).cloned();
        match process.map(|it| (it.state, it.error)) {
            Some((ProcessState::Ready, _)) => break,
            Some((ProcessState::BackOff, Some(error))) => {
                bail!(server_error::exit_cause(&error, instance));
            }
            _ => statuses.changed().await?,
        }
    }
    let (status, body) = server_error::scrape(port, &request.path).await?;
    if !status.is_success() {
        // Prometheus' client for Go puts the metric's description before the cause.
        bail!("{}", body.rsplit("}: ").next().unwrap_or_default());
    }
    match &request.up_metric {
        Some(metric) if !is_up(&body, metric) => bail!("the exporter cannot connect or log in"),
        _ => Ok(()),
    }
}
