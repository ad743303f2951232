//! An agent follows its nodes: once an upgrade has installed a program on all of them, the agent execs that program in
//! place, so its exporters keep running. It is rolled back if the new program reaches no node.

use super::{
    files::{self, Files, Staged},
    for_hosts::{FILE, PROGRAM},
    probation::{Probation, Runs},
    probe::{self, ProbeReport},
    rows::Build,
    staging::ExecInto,
    switch,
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

/// Polling interval. Jitter of up to the same length spreads the hosts out.
const INTERVAL: Duration = Duration::from_secs(15);
/// Interval for a new program that has not reached a node yet, and would soon be rolled back.
const PROBATION_INTERVAL: Duration = Duration::from_secs(1);
/// Limit for the response that describes the program.
const MAX_RESPONSE_BYTES: usize = 64 << 10;

/// The client for the nodes, once the agent is running.
pub type Nodes = watch::Receiver<Option<Arc<HostClient>>>;

/// Keeps an agent's program the same as that of its nodes.
pub struct AgentUpgrade {
    pub nodes: Nodes,
    pub files: Files,
    pub data_dir: PathBuf,
    pub exec_into: ExecInto,
    /// Checksum of the running program, computed on first use.
    pub own: Option<String>,
    /// Checksum of the last program that failed here. It is retried when the agent next starts.
    pub refused: Option<String>,
}

impl AgentUpgrade {
    /// Cancel safe: progress is recorded in files.
    pub async fn run(mut self) -> Infallible {
        // Partial files of an earlier run; leftovers do no harm.
        let _ = self.files.sweep();
        loop {
            if let Err(error) = self.round().await {
                tracing::info!(error = format!("{error:#}"), "program of the nodes, trying again");
            }
            sleep(self.pause()).await;
        }
    }

    fn pause(&self) -> Duration {
        let probation = Probation::read(&self.data_dir);
        if probation.is_some_and(|probation| files::is_running_program(&probation.staged)) {
            return PROBATION_INTERVAL;
        }
        let jitter = random::next_u64() % u64::try_from(INTERVAL.as_millis()).unwrap_or(1);
        INTERVAL + Duration::from_millis(jitter)
    }

    async fn round(&mut self) -> anyhow::Result<()> {
        let nodes = self.nodes.wait_for(Option::is_some).await.map(|nodes| nodes.clone());
        let nodes = nodes.ok().flatten().context("the agent ends")?;
        let response = get(&nodes, PROGRAM).await?;
        // This program has enrolled, listens and has reached a node, so it works.
        self.finish_switch().await?;
        if response.status() != StatusCode::OK {
            // Nothing new, or a node without this endpoint.
            return Ok(());
        }
        let response = to_bytes(Body::new(response.into_body()), MAX_RESPONSE_BYTES).await?;
        let build: Build = serde_json::from_slice(&response)?;
        if self.own.is_none() {
            self.own = Some(spawn_blocking(embed::own_program).await??.1);
        }
        let known = [&self.own, &self.refused];
        if known.into_iter().flatten().any(|sha256| *sha256 == build.sha256)
            || !build.arch.runs_here()
        {
            return Ok(());
        }
        let Some((staged, probe_report)) = self.prepare(&nodes, &build).await? else {
            return Ok(());
        };
        self.switch(&build, staged, &probe_report).await
    }

    /// Stages and probes the program. `None` if it does not run here.
    async fn prepare(
        &mut self,
        nodes: &HostClient,
        build: &Build,
    ) -> anyhow::Result<Option<(PathBuf, ProbeReport)>> {
        if !self.files.has(build) {
            self.fetch(nodes, build).await?;
        }
        let files = self.files.clone();
        let sha256 = build.sha256.clone();
        let staged = spawn_blocking(move || files.stage(&sha256, Staged::Next)).await?;
        let why = match staged {
            Ok(staged) => match probe::run_probe(&staged, &probe::own_command_line()).await {
                Ok(probe_report) => return Ok(Some((staged, probe_report))),
                Err(error) => anyhow::Error::from(error),
            },
            // It will be fetched again.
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
        let response = get(nodes, FILE).await?;
        if response.status() != StatusCode::OK {
            bail!("a node answers {} to {FILE}", response.status());
        }
        let body = Body::new(response.into_body());
        let (sha256, _) = blob::receive(body, file.path(), build.size).await?;
        if sha256 != build.sha256 {
            bail!("a node has sent another program than it said");
        }
        self.files.keep(&file, &sha256)?;
        Ok(())
    }

    /// Restarts this agent as the new program. Returns only on error.
    async fn switch(
        &self,
        build: &Build,
        staged: PathBuf,
        probe_report: &ProbeReport,
    ) -> anyhow::Result<()> {
        let plan: String = build.sha256.chars().take(16).collect();
        let before = Probation::read(&self.data_dir).filter(|probation| probation.plan == plan);
        if let Some(before) = &before {
            successor::cancel(&before.mark)?;
        }
        let tries = before.map_or(0, |before| before.tries) + 1;
        let probation = Probation {
            mark: Probation::mark(&self.data_dir, &plan, tries),
            plan,
            tries,
            sha256: build.sha256.clone(),
            staged: staged.clone(),
            installed: files::installed()?,
            watch: None,
            // Exporters are adopted before any node is contacted.
            programs: BTreeMap::new(),
        };
        switch::begin(probation, &self.data_dir).await?;
        tracing::warn!(version = build.version, tries, "this agent goes on as a new program");
        (self.exec_into)(staged, probe_report);
        std::future::pending().await
    }

    async fn finish_switch(&mut self) -> anyhow::Result<()> {
        let Some((probation, runs)) = switch::in_progress(&self.data_dir).await? else {
            return Ok(());
        };
        match runs {
            Runs::New => {
                probation.install()?;
                tracing::info!(program = %probation.installed.display(), "the new program stays");
            }
            Runs::Installed => {}
            Runs::Old => {
                // A single exit may have any cause, so it is retried.
                if probation.failed().is_none() {
                    return Ok(());
                }
                tracing::warn!(
                    "the program of the nodes ended here, or reached none: it is taken back"
                );
                self.refuse(probation.sha256.clone())?;
            }
        }
        switch::end(&probation, &self.data_dir).await?;
        Ok(self.files.retain(&[], Duration::ZERO)?)
    }

    fn refuse(&mut self, sha256: String) -> io::Result<()> {
        self.files.unstage(Staged::Next);
        self.refused = Some(sha256);
        self.files.retain(&[], Duration::ZERO)
    }
}

async fn get(nodes: &HostClient, path: &str) -> anyhow::Result<Response<Incoming>> {
    let mut request = Request::new(Body::empty());
    *request.uri_mut() = path.parse()?;
    Ok(nodes.send(request).await?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_on_probation_polls_quickly() {
        let dir = tempfile::tempdir().unwrap();
        let data_dir = dir.path().to_owned();
        let (_, nodes) = watch::channel(None);
        let upgrade = AgentUpgrade {
            nodes,
            files: Files::new(&data_dir, "agent"),
            data_dir: data_dir.clone(),
            exec_into: Box::new(|_, _| ()),
            own: None,
            refused: None,
        };
        assert!(upgrade.pause() >= INTERVAL);
        std::fs::create_dir(data_dir.join("run")).unwrap();
        let own = files::installed().unwrap();
        let probation = Probation {
            plan: "a".into(),
            tries: 1,
            sha256: String::new(),
            staged: own.clone(),
            installed: own,
            mark: Probation::mark(&data_dir, "a", 1),
            watch: None,
            programs: BTreeMap::new(),
        };
        probation.write(&data_dir).unwrap();
        assert_eq!(upgrade.pause(), PROBATION_INTERVAL);
        probation.end(&data_dir).unwrap();
        assert!(upgrade.pause() >= INTERVAL);
    }
}
