//! `watchkeep agent`: enrols once, keeps the host's exporters running, serves their metrics, and polls for its plan.

mod follow;
mod poll;
mod tunnels;

use super::{
    checks::Checks,
    enrolment::{self, HostSettings},
    identity_file::IdentityFile,
    machine_metrics::HostMetrics,
    plan::{CERTIFICATE, Plan},
    programs::{self, Instances, Programs},
    reporter::{Addresses, Reporter, Sources},
    requests,
    services::{Relays, Services, reconnect_exporters},
};
use anyhow::{Context as _, anyhow, bail};
use poll::PlanResponse;
use std::{
    convert::Infallible,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{net::TcpListener, sync::watch, time::sleep};
use watchkeep_base::{backoff::Backoff, shutdown::Shutdown, systemd};
use watchkeep_model::{process::RunAs, spec::HOST_EXPORTER};
use watchkeep_peer::{
    host::{HostCertificates, HostClient},
    join::NodeToken,
    port_clash::{self, BindError},
    resolve::Endpoint,
    scrape_port::{OwnMetrics, ScrapePort},
    tls::Identity,
};
use watchkeep_supervise::inherited_sockets::{InheritedListeners, PersistentListeners};

/// A restored cluster cannot scrape this host before it has reconnected.
const MAX_RECONNECT_WAIT: Duration = Duration::from_secs(15);

pub struct Options {
    /// Absolute. Its folders exist and no other process uses it.
    pub data_dir: PathBuf,
    /// Where exporters read secrets, on tmpfs if the machine has one. No other process uses it.
    pub secrets_dir: PathBuf,
    /// Any of these nodes may be used.
    pub nodes: Vec<Endpoint>,
    /// Needed until the host has enrolled.
    pub token: Option<NodeToken>,
    pub host_settings: HostSettings,
    /// User of the exporters; `None` = ours.
    pub run_as: Option<RunAs>,
    /// User of the checks whose files specify none; `None` = ours.
    pub check_user: Option<RunAs>,
    /// The agent's own metrics.
    pub metrics: OwnMetrics,
    pub addresses: Addresses,
}

/// Runs until `to_end`. The exporters are then stopped if `programs_end` returns true, and otherwise left running.
/// `beside` runs alongside; it gets the client for the nodes, and the listener to pass on to a new binary. Errors are
/// for operators.
pub async fn run<F: Future<Output = Infallible>>(
    options: Options,
    beside: impl FnOnce(
        watch::Receiver<Option<Arc<HostClient>>>,
        watch::Receiver<PersistentListeners>,
    ) -> F,
    to_end: Shutdown,
    programs_end: impl Fn() -> bool,
) -> anyhow::Result<()> {
    let stored = open_identity(&options.data_dir).await?;
    let data = options.data_dir.clone();
    let secrets = options.secrets_dir.clone();
    let programs = Programs::open(&owner(&stored), data, secrets, options.run_as).await?;
    let nodes = watch::Sender::new(None);
    let plan_status = watch::Sender::default();
    let port = watch::Sender::new(None);
    let listeners = watch::Sender::default();
    let services = Services::default();
    let watcher = Box::pin(services.clone().watch(options.data_dir.join("services.json")));
    let reporter = Reporter::new(Sources {
        services: services.clone(),
        addresses: Arc::clone(&options.addresses),
        nodes: nodes.subscribe(),
        plan_status: plan_status.subscribe(),
        processes: programs.supervisor.statuses(),
        port: port.subscribe(),
    });
    let beside = beside(nodes.subscribe(), listeners.subscribe());
    let tunnels = tunnels::Tunnels {
        nodes: options.nodes.clone(),
        client: nodes.subscribe(),
        port: port.subscribe(),
        status: plan_status.subscribe(),
        shutdown: to_end.clone(),
    };
    let checks = Checks::new(options.check_user, &options.data_dir, services.clone());
    let host_metrics = HostMetrics::start(&options.data_dir, services.clone()).await?;
    let mut agent = Agent {
        options,
        stored,
        programs,
        checks,
        services,
        host_metrics,
        relays: Relays::default(),
        nodes,
        plan_status,
        port,
        listeners,
    };
    let result = tokio::select! {
        result = agent.work(&to_end) => result,
        never = reporter.run() => match never {},
        never = watcher => match never {},
        never = tunnels.run() => match never {},
        never = beside => match never {},
        () = to_end.cancelled() => Ok(()),
    };
    // A successor has inherited the listener by now.
    agent.listeners.send_replace(PersistentListeners::default());
    let is_stopped = programs_end();
    agent.host_metrics.finish(is_stopped).await;
    match is_stopped {
        true => agent.programs.end().await?,
        false => agent.programs.supervisor.release().await,
    }
    result
}

/// Stops everything that an agent with this data directory left running. The caller must have exclusive use of it.
pub async fn end_all(data_dir: &Path, secrets_dir: &Path) -> anyhow::Result<()> {
    programs::end_all(&owner(&open_identity(data_dir).await?), data_dir, secrets_dir).await
}

/// Binds the port, unless it was inherited from the previous binary.
async fn listen(address: SocketAddr) -> anyhow::Result<TcpListener> {
    if let Some(listener) = InheritedListeners::at(&[address]).take(address) {
        return Ok(listener);
    }
    port_clash::bind(address, "scrape").await.map_err(|error| match error {
        BindError::InUse { address, holder, .. } => anyhow!(
            "{address} is in use by {holder}: stop it, or choose another --port for the agent"
        ),
        other => other.into(),
    })
}

async fn open_identity(data_dir: &Path) -> anyhow::Result<IdentityFile> {
    let dir = data_dir.to_owned();
    tokio::task::spawn_blocking(move || IdentityFile::open(&dir)).await?
}

/// The supervisor's owner name for this host's processes.
fn owner(stored: &IdentityFile) -> String {
    format!("host-{}", stored.key.id())
}

struct Agent {
    options: Options,
    stored: IdentityFile,
    programs: Programs,
    checks: Checks,
    services: Services,
    host_metrics: HostMetrics,
    relays: Relays,
    /// The client for the nodes, shared with other tasks.
    nodes: watch::Sender<Option<Arc<HostClient>>>,
    /// For the reporter.
    plan_status: watch::Sender<PlanStatus>,
    /// For the reporter.
    port: watch::Sender<Option<ScrapePort>>,
    /// The scrape port's listener, for a new binary to inherit.
    listeners: watch::Sender<PersistentListeners>,
}

/// The result of applying the plan.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct PlanStatus {
    /// Why it could not be applied.
    pub(super) error: Option<String>,
    pub(super) instances: Instances,
    pub(super) outbound: bool,
}

/// State kept between polls for the plan.
struct Session {
    port: ScrapePort,
    nodes: Arc<HostClient>,
    /// Tag of the last plan received. The stored plan may differ, since it keeps builds that the node lacked.
    tag: String,
    /// Part of the plan failed and is retried, unless a newer plan arrives first.
    is_incomplete: bool,
    backoff: Backoff,
}

impl Agent {
    /// Returns only on error.
    async fn work(&mut self, shutdown: &Shutdown) -> anyhow::Result<()> {
        // Before contacting a node, so that everything runs after a reboot even if none is reachable.
        if let Err(error) = self.run_exporters().await {
            // The next plan fetches a program that is missing.
            tracing::warn!(error = format!("{error:#}"), "the stored plan is not followed");
        }
        let ports = self.own_ports();
        reconnect_exporters(&self.stored.plan, &ports).await;
        let mut session = self.begin(shutdown).await?;
        loop {
            let done = self.sync(&mut session).await;
            session.port.set_table(programs::table(&self.stored.plan, &self.own_ports()));
            match done {
                Ok(()) if session.is_incomplete => {}
                Ok(()) => session.backoff.reset(),
                Err(error) => {
                    tracing::warn!(
                        error = format!("{error:#}"),
                        "the plan is not followed, trying again"
                    );
                    sleep(session.backoff.next_wait().min(MAX_RECONNECT_WAIT)).await;
                }
            }
        }
    }

    /// Opens the scrape port and creates the client for the nodes.
    async fn begin(&mut self, shutdown: &Shutdown) -> anyhow::Result<Session> {
        let address =
            SocketAddr::new(self.options.host_settings.listen, self.options.host_settings.port);
        let listener = listen(address).await?;
        self.listeners.send_replace(
            PersistentListeners::of(&[&listener]).context("cannot keep the port open")?,
        );
        let certificates = self.certificates().await?;
        systemd::mark_started().context("cannot report the start to systemd")?;
        let identity = certificates.identity(&self.stored.key)?;
        let metrics = Arc::clone(&self.options.metrics);
        let checks = self.checks.exporters();
        let applications = self.services.exporters();
        let port = ScrapePort::start(
            listener,
            &identity,
            metrics,
            Arc::new(move |name: &str| checks(name).or_else(|| applications(name))),
            axum::Router::new(),
            shutdown.clone(),
        )?;
        port.rewrite(HOST_EXPORTER, self.host_metrics.clone());
        self.port.send_replace(Some(port.clone()));
        let ca_hash = certificates.ca_hash()?;
        let nodes = self.connect(&identity, &ca_hash)?;
        port.set_table(programs::table(&self.stored.plan, &self.own_ports()));
        let backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));
        Ok(Session { port, nodes, tag: String::new(), is_incomplete: false, backoff })
    }

    /// The host's certificates. Enrols if it has none yet.
    async fn certificates(&mut self) -> anyhow::Result<HostCertificates> {
        let known = self.stored.certificates.clone();
        let token = self.options.token.clone();
        if let Some(certificates) =
            known.filter(|certificates| token.is_none() || certificates.is_renewable())
        {
            // Try anyway: the local clock may be wrong.
            if !certificates.is_renewable() {
                tracing::warn!(
                    "the certificate of this host ended over 400 days ago: stop the agent, and \
                     run `watchkeep agent install` with a new token"
                );
            }
            return Ok(certificates);
        }
        let token = token.context(
            "this host has not enrolled yet: create a token with `watchkeep token new \
             --role host` on a node, and pass its file with --token-file",
        )?;
        enrolment::enrol(&mut self.stored, &self.options.host_settings, &self.options.nodes, token)
            .await
    }

    /// Creates the client for `identity` and shares it with the other tasks.
    fn connect(&self, identity: &Identity, ca_hash: &str) -> anyhow::Result<Arc<HostClient>> {
        let nodes = HostClient::new(identity, ca_hash, self.options.nodes.clone())?;
        let nodes = Arc::new(nodes.through(self.options.host_settings.proxy.clone()));
        self.nodes.send_replace(Some(Arc::clone(&nodes)));
        Ok(nodes)
    }

    /// Polls once for the plan and applies any change.
    async fn sync(&mut self, session: &mut Session) -> anyhow::Result<()> {
        if self.stored.certificates.as_ref().is_some_and(HostCertificates::is_due) {
            self.renew_identity(session).await?;
        }
        let tries_again = session.is_incomplete && !session.tag.is_empty();
        let retry_after = tries_again.then(|| session.backoff.next_wait());
        match self.wait_for_plan(&session.nodes, &session.tag, retry_after).await? {
            PlanResponse::Unchanged => {
                if session.is_incomplete {
                    session.tag.clear();
                }
            }
            PlanResponse::New(plan, tag) => {
                let is_valid =
                    |at| self.stored.certificates.as_ref().is_some_and(|it| it.is_for(at));
                if let Some(address) = plan.address.filter(|at| !is_valid(*at)) {
                    tracing::info!(%address, "this host has a new address");
                    self.renew_identity(session).await?;
                }
                session.tag = tag;
                let done = self.apply(plan, &session.nodes).await;
                session.is_incomplete = !matches!(done, Ok(true));
                if let Err(error) = done {
                    let error = format!("{error:#}");
                    tracing::warn!(error, "the plan cannot be followed, trying again");
                }
            }
            PlanResponse::Outdated => self.renew_identity(session).await?,
            PlanResponse::Gone => {
                self.apply(Plan::nothing(), &session.nodes).await?;
                bail!(
                    "this host was deleted from the cluster, its exporters are stopped; to \
                     bring it back run `watchkeep agent install` with a new token"
                )
            }
        }
        Ok(())
    }

    async fn renew_identity(&mut self, session: &mut Session) -> anyhow::Result<()> {
        let certificates = self.renew_certificate(&session.nodes).await?;
        let identity = certificates.identity(&self.stored.key)?;
        session.port.set_identity(&identity)?;
        session.nodes = self.connect(&identity, &certificates.ca_hash()?)?;
        Ok(())
    }

    async fn renew_certificate(&mut self, nodes: &HostClient) -> anyhow::Result<HostCertificates> {
        let response = requests::post(nodes, CERTIFICATE, self.stored.key.public()).await?;
        let certificates: HostCertificates = serde_json::from_slice(&response)?;
        self.stored.certificates = Some(certificates.clone());
        self.stored.save()?;
        tracing::info!("the host's certificate was renewed");
        Ok(certificates)
    }
}

#[cfg(test)]
#[path = "renewal_tests.rs"]
mod tests;
