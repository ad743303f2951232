//! `watchkeep agent`: enrols once, keeps the host's exporters running, lets them be scraped, and asks
//! for its plan.

mod follow;
mod poll;
mod tunnels;

use super::{
    checks::Checks,
    enrolment::{self, Who},
    identity_file::IdentityFile,
    plan::{CERTIFICATE, Plan},
    programs::{self, ProgramPlaces, Programs},
    reporter::{Addresses, Reporter, Sources},
    talk,
};
use anyhow::{Context as _, anyhow, bail};
use poll::PlanAnswer;
use std::{
    convert::Infallible,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{net::TcpListener, sync::watch, time::sleep};
use watchkeep_base::{backoff::Backoff, shutdown::Shutdown};
use watchkeep_model::process::RunAs;
use watchkeep_peer::{
    host::{HostCertificates, HostClient},
    join::NodeToken,
    port_clash::{self, BindError},
    resolve::Endpoint,
    scrape_port::{OwnMetrics, ScrapePort},
    tls::Identity,
};
use watchkeep_supervise::inherited_sockets::{InheritedListeners, PersistentListeners};

/// Everything settled.
pub struct Options {
    /// Data directory, absolute; its folders exist and nobody else uses it.
    pub data_dir: PathBuf,
    /// Where exporters read secrets, in memory if the machine has such a place; nobody else uses it.
    pub secrets_dir: PathBuf,
    /// Nodes to speak to, any of them.
    pub nodes: Vec<Endpoint>,
    /// Needed until the host has enrolled.
    pub token: Option<NodeToken>,
    /// What the host is to be called, and where it is.
    pub who: Who,
    /// User of the exporters; `None` = ours.
    pub run_as: Option<RunAs>,
    /// User of the checks whose files name none; `None` = ours.
    pub check_user: Option<RunAs>,
    /// The agent's own metrics.
    pub metrics: OwnMetrics,
    /// Where this machine is.
    pub addresses: Addresses,
}

/// Runs until `to_end`; the exporters end with it when `programs_end` says so then, and go on else.
/// `beside` works as long, with the agent's way to the nodes, and its port for a program that takes its place.
///
/// # Errors
/// What keeps the agent from working, in words for an operator.
pub async fn run<F: Future<Output = Infallible>>(
    options: Options,
    beside: impl FnOnce(
        watch::Receiver<Option<Arc<HostClient>>>,
        watch::Receiver<PersistentListeners>,
    ) -> F,
    to_end: Shutdown,
    programs_end: impl Fn() -> bool,
) -> anyhow::Result<()> {
    let kept = kept(&options.data_dir).await?;
    let (data, secrets) = (options.data_dir.clone(), options.secrets_dir.clone());
    let programs = Programs::open(&owner(&kept), data, secrets, options.run_as).await?;
    let (nodes, plan_status) = (watch::Sender::new(None), watch::Sender::default());
    let (port, lasting) = (watch::Sender::new(None), watch::Sender::default());
    let reporter = Reporter::new(Sources {
        addresses: Arc::clone(&options.addresses),
        nodes: nodes.subscribe(),
        plan_status: plan_status.subscribe(),
        processes: programs.supervisor.statuses(),
        port: port.subscribe(),
    });
    let beside = beside(nodes.subscribe(), lasting.subscribe());
    let tunnels = tunnels::Tunnels {
        nodes: options.nodes.clone(),
        client: nodes.subscribe(),
        port: port.subscribe(),
        status: plan_status.subscribe(),
        shutdown: to_end.clone(),
    };
    let checks = Checks::new(options.check_user);
    let mut agent = Agent { options, kept, programs, checks, nodes, plan_status, port, lasting };
    let ended = tokio::select! {
        ended = agent.work(&to_end) => ended,
        never = reporter.run() => match never {},
        never = tunnels.run() => match never {},
        never = beside => match never {},
        () = to_end.cancelled() => Ok(()),
    };
    // Whoever takes its place has it by now.
    agent.lasting.send_replace(PersistentListeners::default());
    match programs_end() {
        true => agent.programs.end().await?,
        false => agent.programs.supervisor.release().await,
    }
    ended
}

/// Ends everything that an agent with this data directory has left running; nobody else uses it now.
///
/// # Errors
/// The directory is damaged, or a program does not end.
pub async fn end_all(data_dir: &Path, secrets_dir: &Path) -> anyhow::Result<()> {
    programs::end_all(&owner(&kept(data_dir).await?), data_dir, secrets_dir).await
}

/// Opens the port, unless the program before has left it open.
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

async fn kept(data_dir: &Path) -> anyhow::Result<IdentityFile> {
    let dir = data_dir.to_owned();
    tokio::task::spawn_blocking(move || IdentityFile::open(&dir)).await?
}

/// Whose the programs are, for the supervisor.
fn owner(kept: &IdentityFile) -> String {
    format!("host-{}", kept.key.id())
}

struct Agent {
    options: Options,
    kept: IdentityFile,
    programs: Programs,
    checks: Checks,
    /// The way to the nodes, for whoever else speaks to them.
    nodes: watch::Sender<Option<Arc<HostClient>>>,
    /// For the reporter.
    plan_status: watch::Sender<PlanStatus>,
    /// For the reporter.
    port: watch::Sender<Option<ScrapePort>>,
    /// The same port, for a program that takes the agent's place.
    lasting: watch::Sender<PersistentListeners>,
}

/// What the agent makes of its plan.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct PlanStatus {
    /// Why it could not be followed.
    pub(super) trouble: Option<String>,
    /// The exporters.
    pub(super) places: ProgramPlaces,
    pub(super) outbound: bool,
}

/// What lasts from one question for the plan to the next.
struct Session {
    port: ScrapePort,
    nodes: Arc<HostClient>,
    /// Tag of the plan that was told last. Not of the one that is kept: where a node lacked a program that one
    /// says more.
    tag: String,
    /// Something of it could not be done, and is tried again unless a newer one comes first.
    is_incomplete: bool,
    wait: Backoff,
}

impl Agent {
    /// Never ends by itself.
    async fn work(&mut self, shutdown: &Shutdown) -> anyhow::Result<()> {
        // Before anybody is asked: after a reboot with no node in reach everything runs.
        self.run_exporters().await?;
        let mut session = self.begin(shutdown).await?;
        loop {
            let done = self.sync(&mut session).await;
            session.port.set_table(programs::table(&self.kept.plan, &self.kept.ports));
            match done {
                Ok(()) if session.is_incomplete => {}
                Ok(()) => session.wait.reset(),
                Err(error) => {
                    tracing::warn!(
                        error = format!("{error:#}"),
                        "the plan is not followed, trying again"
                    );
                    sleep(session.wait.next_wait()).await;
                }
            }
        }
    }

    /// Lets what runs be scraped, and finds the way to the nodes.
    async fn begin(&mut self, shutdown: &Shutdown) -> anyhow::Result<Session> {
        let address = SocketAddr::new(self.options.who.listen, self.options.who.port);
        let listener = listen(address).await?;
        self.lasting.send_replace(
            PersistentListeners::of(&[&listener]).context("cannot keep the port open")?,
        );
        let papers = self.papers().await?;
        let identity = papers.identity(&self.kept.key)?;
        let metrics = Arc::clone(&self.options.metrics);
        let port = ScrapePort::start(
            listener,
            &identity,
            metrics,
            self.checks.exporters(),
            axum::Router::new(),
            shutdown.clone(),
        )?;
        self.port.send_replace(Some(port.clone()));
        let ca_hash = papers.ca_hash()?;
        let nodes = self.connect(&identity, &ca_hash)?;
        port.set_table(programs::table(&self.kept.plan, &self.kept.ports));
        let wait = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));
        Ok(Session { port, nodes, tag: String::new(), is_incomplete: false, wait })
    }

    /// Those of the host, which enrols if it has none yet.
    async fn papers(&mut self) -> anyhow::Result<HostCertificates> {
        let (known, token) = (self.kept.papers.clone(), self.options.token.clone());
        if let Some(papers) = known.filter(|papers| token.is_none() || !papers.is_over()) {
            // It is tried all the same: the clock here may be wrong.
            if papers.is_over() {
                tracing::warn!(
                    "the certificate of this host has ended while it was off: stop the agent, and \
                     run `watchkeep agent install` with a new token"
                );
            }
            return Ok(papers);
        }
        let token = token.context(
            "this host has not enrolled yet: create a token with `watchkeep token new \
             --role host` on a node, and pass its file with --token-file",
        )?;
        enrolment::enrol(&mut self.kept, &self.options.who, &self.options.nodes, token).await
    }

    /// The way to the nodes for `identity`, from now on also for whoever else speaks to them.
    fn connect(&self, identity: &Identity, ca_hash: &str) -> anyhow::Result<Arc<HostClient>> {
        let nodes = HostClient::new(identity, ca_hash, self.options.nodes.clone())?;
        let nodes = Arc::new(nodes.through(self.options.who.proxy.clone()));
        self.nodes.send_replace(Some(Arc::clone(&nodes)));
        Ok(nodes)
    }

    /// Asks for the plan once, and follows what is new.
    async fn sync(&mut self, session: &mut Session) -> anyhow::Result<()> {
        if self.kept.papers.as_ref().is_some_and(HostCertificates::is_due) {
            self.renew_identity(session).await?;
        }
        let tries_again = session.is_incomplete && !session.tag.is_empty();
        let patience = tries_again.then(|| session.wait.next_wait());
        match self.wait_for_plan(&session.nodes, &session.tag, patience).await? {
            PlanAnswer::Unchanged => {
                if session.is_incomplete {
                    session.tag.clear();
                }
            }
            PlanAnswer::New(plan, tag) => {
                session.tag = tag;
                let done = self.apply(plan, &session.nodes).await;
                session.is_incomplete = !matches!(done, Ok(true));
                if let Err(error) = done {
                    let error = format!("{error:#}");
                    tracing::warn!(error, "the plan cannot be followed, trying again");
                }
            }
            PlanAnswer::Outdated => self.renew_identity(session).await?,
            PlanAnswer::Gone => {
                self.apply(Plan::nothing(), &session.nodes).await?;
                bail!(
                    "this host was deleted from the cluster, its exporters are stopped; to \
                     bring it back remove {} and enrol with a new token",
                    self.options.data_dir.display()
                )
            }
        }
        Ok(())
    }

    async fn renew_identity(&mut self, session: &mut Session) -> anyhow::Result<()> {
        let papers = self.renew_certificate(&session.nodes).await?;
        let identity = papers.identity(&self.kept.key)?;
        session.port.set_identity(&identity)?;
        session.nodes = self.connect(&identity, &papers.ca_hash()?)?;
        Ok(())
    }

    async fn renew_certificate(&mut self, nodes: &HostClient) -> anyhow::Result<HostCertificates> {
        let answer = talk::post(nodes, CERTIFICATE, self.kept.key.public()).await?;
        let papers: HostCertificates = serde_json::from_slice(&answer)?;
        self.kept.papers = Some(papers.clone());
        self.kept.save()?;
        tracing::info!("the host's certificate was renewed");
        Ok(papers)
    }
}

#[cfg(test)]
#[path = "renewal_tests.rs"]
mod tests;
