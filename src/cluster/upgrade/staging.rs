//! Each node's part in a plan: it fetches the binary, checks that it runs, and reports. The switch itself is in
//! `switch`.

use super::{
    files::{self, Files, OWN, Staged},
    probe::{self, ProbeReport},
    rows::{self, Build, Plan, Report, State},
};
use anyhow::Context as _;
use std::{fs::File, io, path::PathBuf, sync::Arc, time::Duration};
use tokio::{task::spawn_blocking, time::timeout};
use watchkeep_base::{clock::now_unix_ms, disk, error_chain::ErrorChain};
use watchkeep_bundle::{Arch, sum};
use watchkeep_membership::command;
use watchkeep_model::{NodeId, UnixMs};
use watchkeep_peer::{blob::fetch_blob, client::PeerClient, cluster::Cluster};
use watchkeep_store::{Event, Store, Subscription, command::Space};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Retry interval while no event arrives.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
pub(super) const DEADLINE: Duration = Duration::from_secs(5);
/// How long an unused binary is kept, since a plan may be about to use it.
const UNUSED_RETENTION: Duration = Duration::from_hours(24);

/// Shuts the node down and execs this program, given its probe report.
pub type ExecInto = Box<dyn Fn(PathBuf, &ProbeReport) + Send + Sync>;
/// Reports a fault, or clears it with `None`.
pub type FaultReporter = Box<dyn Fn(Option<String>) + Send + Sync>;

/// The task on every node that follows the upgrade plan.
pub struct NodeUpgrade {
    pub me: NodeId,
    pub store: Store,
    /// Fetches binaries from other nodes.
    pub client: PeerClient,
    /// Provides the status of this node's components.
    pub cluster: Arc<dyn Cluster>,
    pub files: Files,
    pub data_dir: PathBuf,
    pub exec_into: ExecInto,
    pub report_fault: FaultReporter,
    /// Checksum of the running program, computed on first use.
    pub own: Option<String>,
}

#[async_trait]
impl Task for NodeUpgrade {
    type State = Subscription;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Subscription) {
        let _ = timeout(RETRY_INTERVAL, events.wait_for(is_about_upgrade)).await;
    }

    async fn round(&mut self, events: &mut Subscription) -> RoundResult {
        events.start(&self.store);
        // Cancel safe: rows and files record how far it has come.
        Ok(self.advance().await?)
    }
}

impl NodeUpgrade {
    async fn advance(&mut self) -> anyhow::Result<()> {
        self.finish_switch().await?;
        let Some(plan) = rows::plan(&self.store)?.1 else {
            (self.report_fault)(None);
            return Ok(());
        };
        let own_report = rows::reports(&self.store, &plan.id)?.remove(&self.me);
        let state = own_report.as_ref().map(|report| report.state);
        (self.report_fault)(own_report.and_then(|report| fault_message(&plan, &report)));
        if state != Some(State::Done) && self.runs(&plan.to).await? {
            return self.report(&plan, State::Done, String::new()).await;
        }
        match state {
            _ if plan.end.is_some() => self.clean_up(&plan).await,
            None => {
                self.discard_switch()?;
                let (state, why) = match self.prepare(&plan).await? {
                    Ok(()) => (State::Ready, String::new()),
                    Err(why) => (State::Refused, why),
                };
                self.report(&plan, state, why).await
            }
            Some(State::Ready) if plan.turn == Some(self.me) => self.switch(&plan).await,
            Some(_) => Ok(()),
        }
    }

    /// Whether this process runs that binary.
    async fn runs(&mut self, build: &Build) -> anyhow::Result<bool> {
        if self.own.is_none() {
            let (own, _) = spawn_blocking(|| sum::of_reader(&mut File::open(OWN)?)).await??;
            self.own = Some(own);
        }
        Ok(self.own.as_ref() == Some(&build.sha256))
    }

    pub(super) async fn report(
        &self,
        plan: &Plan,
        state: State,
        why: String,
    ) -> anyhow::Result<()> {
        let version = &plan.to.version;
        tracing::info!(version, ?state, why, "upgrade of this node");
        let report = Report { plan: plan.id.clone(), state, why, at: UnixMs(now_unix_ms()) };
        let change = rows::put_report(self.me, &report)?;
        let actor = format!("node/{}", self.me);
        let reason = format!("upgrade to {version}");
        self.store.write(command(actor, reason, Vec::new(), vec![change])?, DEADLINE).await?;
        Ok(())
    }

    /// Stages the binary and checks that it runs. The inner error tells users why it is unusable here.
    async fn prepare(&self, plan: &Plan) -> anyhow::Result<Result<(), String>> {
        let build = &plan.to;
        if !build.arch.runs_here() {
            let here = Arch::current();
            return Ok(Err(format!("it is for {}, this machine is {here}", build.arch)));
        }
        // For example by a package. A rollback must restart the binary that is running now.
        let program = files::installed()?;
        if !files::is_running_program(&program) {
            let program = program.display();
            return Ok(Err(format!(
                "{program} was replaced by other means: restart this node first"
            )));
        }
        if !self.files.has(build)
            && let Err(why) = self.fetch(build).await?
        {
            return Ok(Err(why));
        }
        let level = self.store.state().meta.feature_level;
        let staged = match self.stage(build).await? {
            Ok(staged) => staged,
            Err(why) => return Ok(Err(why)),
        };
        // Secure the space for a rollback before the first node restarts.
        let files = self.files.clone();
        if let Err(error) = spawn_blocking(move || files.store_running_program()).await? {
            return Ok(Err(format!("it cannot keep the present binary for the way back: {error}")));
        }
        let probed = probe::run_probe(&staged, &probe::own_command_line()).await;
        if plan.rehearsal {
            self.files.unstage(Staged::Next);
        }
        Ok(match probed {
            Ok(probed) if probed.level < level => Err(format!(
                "it knows feature level {} at most, and the cluster is at {level}",
                probed.level
            )),
            Ok(_) => Ok(()),
            Err(error) => Err(ErrorChain(&error).to_string()),
        })
    }

    /// Fetches from any node that has it. If none has it yet, that is an outer error and is retried.
    async fn fetch(&self, build: &Build) -> anyhow::Result<Result<(), String>> {
        let others = self.store.state().members.keys().copied().collect::<Vec<_>>();
        let path = self.files.create_path(&build.sha256)?;
        let mut last = None;
        for node in others.into_iter().filter(|node| *node != self.me) {
            match fetch_blob(&self.client, node, &build.sha256, build.size, &path).await {
                Ok(()) => {
                    tracing::info!(version = build.version, from = %node, "binary fetched");
                    return Ok(Ok(()));
                }
                Err(error) if disk::is_full(&error) => {
                    return Ok(Err(ErrorChain(&error).to_string()));
                }
                Err(error) => last = Some(error),
            }
        }
        let last = last.context("no other node is there")?;
        Err(anyhow::Error::from(last).context("no node gives the new binary"))
    }

    /// The inner error is for users: the folder is not writable, or the disk is full.
    pub(super) async fn stage(&self, build: &Build) -> anyhow::Result<Result<PathBuf, String>> {
        let files = self.files.clone();
        let sha256 = build.sha256.clone();
        match spawn_blocking(move || files.stage(&sha256, Staged::Next)).await? {
            Ok(staged) => Ok(Ok(staged)),
            // It will be fetched again.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => Err(error.into()),
            Err(error) => {
                let program = files::installed().unwrap_or_default();
                Ok(Err(format!("it cannot take the place of {}: {error}", program.display())))
            }
        }
    }

    /// Removes everything that a rollback does not need.
    async fn clean_up(&self, plan: &Plan) -> anyhow::Result<()> {
        self.discard_switch()?;
        let files = self.files.clone();
        let plan = plan.clone();
        let cleaned = spawn_blocking(move || {
            files.unstage(Staged::Next);
            let back = plan.back.as_ref().map(|back| back.sha256.as_str());
            let keep: Vec<&str> = back.into_iter().chain([plan.to.sha256.as_str()]).collect();
            files.retain(&keep, UNUSED_RETENTION)
        });
        Ok(cleaned.await??)
    }
}

/// The fault message for a node that refused or rolled back.
fn fault_message(plan: &Plan, report: &Report) -> Option<String> {
    let version = &plan.to.version;
    let why = &report.why;
    match report.state {
        _ if plan.rehearsal => None,
        State::Ready | State::Done => None,
        State::Refused => Some(format!("{version} cannot run here: {why}")),
        State::Returned => Some(format!("{version} was taken back here: {why}")),
    }
}

fn is_about_upgrade(event: &Event) -> bool {
    match event {
        Event::Changed { rows, .. } => rows.iter().any(|(space, _)| *space == Space::Upgrade),
        Event::Resync { .. } => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::tests::{a_plan, report};

    #[test]
    fn a_refusal_or_rollback_is_reported_as_a_fault() {
        let message = |state| {
            fault_message(&a_plan("a"), &Report { why: "why".into(), ..report("a", state) })
        };
        assert_eq!((message(State::Ready), message(State::Done)), (None, None));
        assert_eq!(message(State::Refused).unwrap(), "2.0.0 cannot run here: why");
        assert_eq!(message(State::Returned).unwrap(), "2.0.0 was taken back here: why");
        let rehearsal = Plan { rehearsal: true, ..a_plan("a") };
        assert_eq!(fault_message(&rehearsal, &report("a", State::Refused)), None);
    }
}
