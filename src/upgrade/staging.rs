//! What a node does for a plan: it fetches the binary, tries whether that runs here, and says so. Its turn
//! is in `exchange`. Runs on every node.

use super::{
    files::{self, Files, OWN, Staged},
    probe::{self, ProbeReport},
    rows::{self, Build, Plan, Report, State},
};
use anyhow::Context as _;
use std::{fs::File, io, path::PathBuf, sync::Arc, time::Duration};
use tokio::{sync::mpsc, task::spawn_blocking, time::timeout};
use watchkeep_base::{clock::now_unix_ms, disk, error_chain::ErrorChain};
use watchkeep_bundle::{Arch, sum};
use watchkeep_membership::command;
use watchkeep_model::{NodeId, UnixMs};
use watchkeep_peer::{blob::fetch_blob, client::PeerClient, cluster::Cluster};
use watchkeep_store::{Event, Store, command::Space};
use watchkeep_task::{RoundResult, Task};

/// Looks again for what could not be had.
const LOOK_AGAIN: Duration = Duration::from_secs(5);
pub(super) const DEADLINE: Duration = Duration::from_secs(5);
/// A binary that nobody has planned with stays so long: somebody may be about to.
const KEPT: Duration = Duration::from_hours(24);

/// Ends the node and has its process go on as this program, which says this of itself.
pub type GoOnAs = Box<dyn Fn(PathBuf, &ProbeReport) + Send + Sync>;
/// Says what is wrong here, or takes it back.
pub type Say = Box<dyn Fn(Option<String>) + Send + Sync>;

/// See the module.
pub struct Taker {
    /// This node.
    pub me: NodeId,
    /// Where plan and reports are.
    pub store: Store,
    /// The way to the others' binaries.
    pub client: PeerClient,
    /// What this node says of its programs.
    pub cluster: Arc<dyn Cluster>,
    /// The binaries here.
    pub files: Files,
    /// Of this node.
    pub data_dir: PathBuf,
    /// See [`GoOnAs`].
    pub go_on_as: GoOnAs,
    /// See [`Say`].
    pub say: Say,
    /// Sum of the program that runs here, once it was needed.
    pub own: Option<String>,
}

impl Task for Taker {
    type State = Option<mpsc::Receiver<Event>>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Option<mpsc::Receiver<Event>>) {
        if let Some(events) = events {
            let _ = timeout(LOOK_AGAIN, concerned(events)).await;
        }
    }

    async fn round(&mut self, events: &mut Option<mpsc::Receiver<Event>>) -> RoundResult {
        events.get_or_insert_with(|| self.store.subscribe(self.store.state().index));
        // Cancel safe: rows and files record how far it has come.
        Ok(self.advance().await?)
    }
}

impl Taker {
    async fn advance(&mut self) -> anyhow::Result<()> {
        self.finish_exchange().await?;
        let Some(plan) = rows::plan(&self.store)?.1 else {
            (self.say)(None);
            return Ok(());
        };
        let mine = rows::reports(&self.store, &plan.id)?.remove(&self.me);
        let state = mine.as_ref().map(|report| report.state);
        (self.say)(mine.and_then(|report| wrong(&plan, &report)));
        if state != Some(State::Done) && self.runs(&plan.to).await? {
            return self.report(&plan, State::Done, String::new()).await;
        }
        match state {
            _ if plan.end.is_some() => self.tidy(&plan).await,
            None => {
                self.forget_exchange()?;
                let (state, why) = match self.prepare(&plan).await? {
                    Ok(()) => (State::Ready, String::new()),
                    Err(why) => (State::Refused, why),
                };
                self.report(&plan, state, why).await
            }
            Some(State::Ready) if plan.turn == Some(self.me) => self.exchange(&plan).await,
            Some(_) => Ok(()),
        }
    }

    /// Whether this is the process of that binary.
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
        let (actor, said) = (format!("node/{}", self.me), format!("upgrade to {version}"));
        self.store.write(command(actor, said, Vec::new(), vec![change])?, DEADLINE).await?;
        Ok(())
    }

    /// Has the binary beside the installed one, and knows that it runs. The inner error is for people:
    /// it will not do here.
    async fn prepare(&self, plan: &Plan) -> anyhow::Result<Result<(), String>> {
        let build = &plan.to;
        if !build.arch.runs_here() {
            let here = Arch::current();
            return Ok(Err(format!("it is for {}, this machine is {here}", build.arch)));
        }
        // By a package, say. Who comes back after a failure must be what runs.
        let program = files::installed()?;
        if !files::is_own(&program) {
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
        // Room for the way back is there before the first node goes.
        let files = self.files.clone();
        if let Err(error) = spawn_blocking(move || files.keep_own()).await? {
            return Ok(Err(format!("it cannot keep the present binary for the way back: {error}")));
        }
        let said = probe::ask(&staged, &probe::own_line()).await;
        if plan.rehearsal {
            self.files.unstage(Staged::Next);
        }
        Ok(match said {
            Ok(said) if said.level < level => Err(format!(
                "it knows feature level {} at most, and the cluster is at {level}",
                said.level
            )),
            Ok(_) => Ok(()),
            Err(error) => Err(ErrorChain(&error).to_string()),
        })
    }

    /// From whoever has it. Nobody may, for now: that is an outer error.
    async fn fetch(&self, build: &Build) -> anyhow::Result<Result<(), String>> {
        let others = self.store.state().members.keys().copied().collect::<Vec<_>>();
        let place = self.files.place(&build.sha256)?;
        let mut last = None;
        for node in others.into_iter().filter(|node| *node != self.me) {
            match fetch_blob(&self.client, node, &build.sha256, build.size, &place).await {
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

    /// The inner error is for people: the folder cannot be written, the disk is full.
    pub(super) async fn stage(&self, build: &Build) -> anyhow::Result<Result<PathBuf, String>> {
        let (files, sha256) = (self.files.clone(), build.sha256.clone());
        match spawn_blocking(move || files.stage(&sha256, Staged::Next)).await? {
            Ok(staged) => Ok(Ok(staged)),
            // To be fetched again.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => Err(error.into()),
            Err(error) => {
                let program = files::installed().unwrap_or_default();
                Ok(Err(format!("it cannot take the place of {}: {error}", program.display())))
            }
        }
    }

    /// Leaves the way back, and nothing else.
    async fn tidy(&self, plan: &Plan) -> anyhow::Result<()> {
        self.forget_exchange()?;
        let (files, plan) = (self.files.clone(), plan.clone());
        let tidied = spawn_blocking(move || {
            files.unstage(Staged::Next);
            let back = plan.back.as_ref().map(|back| back.sha256.as_str());
            let keep: Vec<&str> = back.into_iter().chain([plan.to.sha256.as_str()]).collect();
            files.retain(&keep, KEPT)
        });
        Ok(tidied.await??)
    }
}

/// What people should know of this node when it did not take part.
fn wrong(plan: &Plan, report: &Report) -> Option<String> {
    let (version, why) = (&plan.to.version, &report.why);
    match report.state {
        _ if plan.rehearsal => None,
        State::Ready | State::Done => None,
        State::Refused => Some(format!("{version} cannot run here: {why}")),
        State::Returned => Some(format!("{version} was taken back here: {why}")),
    }
}

/// Returns when something of the plan has changed.
async fn concerned(events: &mut mpsc::Receiver<Event>) {
    loop {
        match events.recv().await {
            Some(Event::Changed { rows, .. })
                if !rows.iter().any(|(space, _)| *space == Space::Upgrade) => {}
            Some(_) => return,
            // The store is closing.
            None => std::future::pending().await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::tests::{a_plan, report};

    #[test]
    fn people_hear_of_a_node_that_did_not_take_part() {
        let said = |state| wrong(&a_plan("a"), &Report { why: "why".into(), ..report("a", state) });
        assert_eq!((said(State::Ready), said(State::Done)), (None, None));
        assert_eq!(said(State::Refused).unwrap(), "2.0.0 cannot run here: why");
        assert_eq!(said(State::Returned).unwrap(), "2.0.0 was taken back here: why");
        let rehearsal = Plan { rehearsal: true, ..a_plan("a") };
        assert_eq!(wrong(&rehearsal, &report("a", State::Refused)), None);
    }
}
