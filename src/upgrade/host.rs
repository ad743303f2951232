//! An agent follows its nodes: when an upgrade has brought a program to all of them, it goes on as that program,
//! in place as they do, so that its exporters go on. One that reaches no node then is taken back.

use super::{
    exchange,
    files::{self, Files, Staged},
    for_hosts::{FILE, PROGRAM},
    probation::{Probation, Runs},
    probe::{self, ProbeReport},
    rows::Build,
    staging::GoOnAs,
};
use anyhow::{Context as _, bail};
use axum::body::{Body, to_bytes};
use http::{Request, Response, StatusCode};
use hyper::body::Incoming;
use std::{
    collections::BTreeMap, convert::Infallible, io, path::PathBuf, sync::Arc, time::Duration,
};
use tokio::{sync::watch, task::spawn_blocking, time::sleep};
use watchkeep_base::random;
use watchkeep_bundle::embed;
use watchkeep_peer::{blob, host::HostClient};
use watchkeep_supervise::successor;

/// Between two looks, and as much again at most: hosts come one after the other.
const LOOK: Duration = Duration::from_secs(15);
/// The same for a new program that no node has answered yet: it is soon taken back.
const SOON: Duration = Duration::from_secs(1);
/// Of the answer that says which program it is.
const ANSWER_MAX: usize = 64 << 10;

/// The way to the nodes, once the agent works.
pub type Nodes = watch::Receiver<Option<Arc<HostClient>>>;

/// See the module.
pub struct Follower {
    /// See [`Nodes`].
    pub nodes: Nodes,
    /// The binaries here.
    pub files: Files,
    /// Of the agent.
    pub data_dir: PathBuf,
    /// See [`GoOnAs`].
    pub go_on_as: GoOnAs,
    /// Sum of the program that runs here, once it was needed.
    pub own: Option<String>,
    /// Sum of the last one that will not do here. The next start of the agent tries it again.
    pub refused: Option<String>,
}

impl Follower {
    /// Never ends by itself. Cancel safe: files say how far it was.
    pub async fn run(mut self) -> Infallible {
        // Half a file of an earlier life; what stays does no harm.
        let _ = self.files.sweep();
        loop {
            if let Err(error) = self.round().await {
                tracing::info!(error = format!("{error:#}"), "program of the nodes, trying again");
            }
            sleep(self.pause()).await;
        }
    }

    /// Until the next look.
    fn pause(&self) -> Duration {
        let trial = Probation::read(&self.data_dir);
        if trial.is_some_and(|trial| files::is_own(&trial.staged)) {
            return SOON;
        }
        let more = random::next_u64() % u64::try_from(LOOK.as_millis()).unwrap_or(1);
        LOOK + Duration::from_millis(more)
    }

    async fn round(&mut self) -> anyhow::Result<()> {
        let nodes = self.nodes.wait_for(Option::is_some).await.map(|nodes| nodes.clone());
        let nodes = nodes.ok().flatten().context("the agent ends")?;
        let answer = ask(&nodes, PROGRAM).await?;
        // What runs here enrolled, listens, and has reached a node: it works.
        self.finish_exchange().await?;
        if answer.status() != StatusCode::OK {
            // Nothing new, or a node that knows no such question.
            return Ok(());
        }
        let answer = to_bytes(Body::new(answer.into_body()), ANSWER_MAX).await?;
        let build: Build = serde_json::from_slice(&answer)?;
        if self.own.is_none() {
            self.own = Some(spawn_blocking(embed::own_program).await??.1);
        }
        let known = [&self.own, &self.refused];
        if known.into_iter().flatten().any(|sha256| *sha256 == build.sha256)
            || !build.arch.runs_here()
        {
            return Ok(());
        }
        let Some((staged, said)) = self.prepare(&nodes, &build).await? else { return Ok(()) };
        self.exchange(&build, staged, &said).await
    }

    /// The program beside the installed one and what it says of itself, if it runs here.
    async fn prepare(
        &mut self,
        nodes: &HostClient,
        build: &Build,
    ) -> anyhow::Result<Option<(PathBuf, ProbeReport)>> {
        if !self.files.has(build) {
            self.fetch(nodes, build).await?;
        }
        let (files, sha256) = (self.files.clone(), build.sha256.clone());
        let staged = spawn_blocking(move || files.stage(&sha256, Staged::Next)).await?;
        let why = match staged {
            Ok(staged) => match probe::ask(&staged, &probe::own_line()).await {
                Ok(said) => return Ok(Some((staged, said))),
                Err(error) => anyhow::Error::from(error),
            },
            // To be fetched again.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => return Err(error.into()),
            Err(error) => error.into(),
        };
        let version = &build.version;
        tracing::warn!(version, why = format!("{why:#}"), "this agent does not follow its nodes");
        self.refuse(build.sha256.clone())?;
        Ok(None)
    }

    async fn fetch(&self, nodes: &HostClient, build: &Build) -> anyhow::Result<()> {
        let file = self.files.incoming()?;
        let answer = ask(nodes, FILE).await?;
        if answer.status() != StatusCode::OK {
            bail!("a node answers {} to {FILE}", answer.status());
        }
        let body = Body::new(answer.into_body());
        let (sha256, _) = blob::receive(body, file.path(), build.size).await?;
        if sha256 != build.sha256 {
            bail!("a node has sent another program than it said");
        }
        self.files.keep(&file, &sha256)?;
        Ok(())
    }

    /// Ends this agent for the new program. Returns only with an error.
    async fn exchange(
        &self,
        build: &Build,
        staged: PathBuf,
        said: &ProbeReport,
    ) -> anyhow::Result<()> {
        let plan: String = build.sha256.chars().take(16).collect();
        let before = Probation::read(&self.data_dir).filter(|trial| trial.plan == plan);
        if let Some(before) = &before {
            successor::call_off(&before.mark)?;
        }
        let tries = before.map_or(0, |before| before.tries) + 1;
        let trial = Probation {
            mark: Probation::mark(&self.data_dir, &plan, tries),
            plan,
            tries,
            sha256: build.sha256.clone(),
            staged: staged.clone(),
            installed: files::installed()?,
            watch: None,
            // They are adopted before any node is asked.
            programs: BTreeMap::new(),
        };
        exchange::begin(trial, &self.data_dir).await?;
        tracing::warn!(version = build.version, tries, "this agent goes on as a new program");
        (self.go_on_as)(staged, said);
        std::future::pending().await
    }

    async fn finish_exchange(&mut self) -> anyhow::Result<()> {
        let Some((trial, runs)) = exchange::under_way(&self.data_dir).await? else {
            return Ok(());
        };
        match runs {
            Runs::New => {
                trial.install()?;
                tracing::info!(program = %trial.installed.display(), "the new program stays");
            }
            Runs::Installed => {}
            Runs::Old => {
                // Anything may end once; then it is tried again.
                if trial.failed().is_none() {
                    return Ok(());
                }
                tracing::warn!(
                    "the program of the nodes ended here, or reached none: it is taken back"
                );
                self.refuse(trial.sha256.clone())?;
            }
        }
        exchange::end(&trial, &self.data_dir).await?;
        Ok(self.files.retain(&[], Duration::ZERO)?)
    }

    fn refuse(&mut self, sha256: String) -> io::Result<()> {
        self.files.unstage(Staged::Next);
        self.refused = Some(sha256);
        self.files.retain(&[], Duration::ZERO)
    }
}

async fn ask(nodes: &HostClient, path: &str) -> anyhow::Result<Response<Incoming>> {
    let mut request = Request::new(Body::empty());
    *request.uri_mut() = path.parse()?;
    nodes.send(request).await.map_err(anyhow::Error::msg)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_program_asks_again_at_once_until_it_has_proven_itself() {
        let dir = tempfile::tempdir().unwrap();
        let data_dir = dir.path().to_owned();
        let (_, nodes) = watch::channel(None);
        let follower = Follower {
            nodes,
            files: Files::new(&data_dir, "agent"),
            data_dir: data_dir.clone(),
            go_on_as: Box::new(|_, _| ()),
            own: None,
            refused: None,
        };
        assert!(follower.pause() >= LOOK);
        std::fs::create_dir(data_dir.join("run")).unwrap();
        let own = files::installed().unwrap();
        let trial = Probation {
            plan: "a".into(),
            tries: 1,
            sha256: String::new(),
            staged: own.clone(),
            installed: own,
            mark: Probation::mark(&data_dir, "a", 1),
            watch: None,
            programs: BTreeMap::new(),
        };
        trial.write(&data_dir).unwrap();
        assert_eq!(follower.pause(), SOON);
        trial.end(&data_dir).unwrap();
        assert!(follower.pause() >= LOOK);
    }
}
