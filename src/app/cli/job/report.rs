//! Sends the reports of `watchkeep run`, and retries them while the cluster restarts. A failure is only a warning.

use super::RunArgs;
use crate::{
    Common, api,
    client::{self, Client, Refused},
    exit::Stop,
    output,
};
use anyhow::{Context as _, anyhow};
use reqwest::Method;
use std::{path::Path, time::Duration};
use tokio::time::{Instant, sleep, timeout_at};
use watchkeep_base::{backoff::Backoff, random, text_file};

/// The longest that the start of the command is delayed.
const START_TIMEOUT: Duration = Duration::from_secs(5);
/// Longer than a node waits for a quorum.
const RETRY_TIMEOUT: Duration = Duration::from_secs(40);
/// The node has no leader, is starting, or was removed. Any other refusal would only be repeated.
const TEMPORARY: [&str; 3] = ["WK-2030", "WK-2031", "WK-2035"];

pub(super) struct Reporter<'a> {
    common: &'a Common,
    args: &'a RunArgs,
    run_id: String,
}

struct Failure {
    reason: String,
    is_temporary: bool,
}

impl From<Stop> for Failure {
    fn from(stop: Stop) -> Self {
        match stop {
            Stop::Usage(reason) => Self { reason, is_temporary: false },
            Stop::Failed(error) => {
                let refused = error.downcast_ref::<Refused>();
                let is_temporary = refused.is_none_or(|it| TEMPORARY.contains(&it.code.as_str()));
                Self { reason: format!("{error:#}"), is_temporary }
            }
        }
    }
}

impl Failure {
    fn permanent(stop: Stop) -> Self {
        Self { is_temporary: false, ..stop.into() }
    }

    fn warn(&self, what: &str) {
        output::note(&format!("warning: the {what} of the job was not reported: {}", self.reason));
    }
}

impl<'a> Reporter<'a> {
    pub(super) fn new(common: &'a Common, args: &'a RunArgs) -> Self {
        Self { common, args, run_id: uuid() }
    }

    /// One attempt, since the command waits for it. Returns whether another one is worth it.
    pub(super) async fn start(&self) -> bool {
        match self.attempt("start", &[], Instant::now() + START_TIMEOUT).await {
            Ok(()) => false,
            Err(failure) if failure.is_temporary => true,
            Err(failure) => {
                failure.warn("start");
                false
            }
        }
    }

    pub(super) async fn retry_start(&self) {
        if let Err(failure) = self.retry("start", &[]).await {
            failure.warn("start");
        }
    }

    pub(super) async fn end(&self, exit_code: u8, output: &[u8]) {
        if let Err(failure) = self.retry(&exit_code.to_string(), output).await {
            failure.warn("end");
        }
    }

    async fn retry(&self, event: &str, body: &[u8]) -> Result<(), Failure> {
        let deadline = Instant::now() + RETRY_TIMEOUT;
        let mut backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(2));
        loop {
            let result = self.attempt(event, body, deadline).await;
            let wait = backoff.next_wait();
            if !result.as_ref().is_err_and(|it| it.is_temporary)
                || Instant::now() + wait >= deadline
            {
                return result;
            }
            sleep(wait).await;
        }
    }

    async fn attempt(&self, event: &str, body: &[u8], deadline: Instant) -> Result<(), Failure> {
        let send = async {
            let (client, key) = match (&self.args.address_file, &self.args.job) {
                (Some(file), _) => from_file(self.common, file).map_err(Failure::permanent)?,
                (None, name) => from_name(self.common, name.as_deref().unwrap_or_default()).await?,
            };
            let path = format!("/ping/{key}/{event}?rid={}", self.run_id);
            client.send(Method::POST, &path, |request| request.body(body.to_vec())).await?;
            Ok(())
        };
        let timed_out = || Failure { reason: "no response in time".to_owned(), is_temporary: true };
        timeout_at(deadline, send).await.unwrap_or_else(|_| Err(timed_out()))
    }
}

/// Version 4, as Healthchecks requires of a run id.
fn uuid() -> String {
    let high = random::next_u64();
    let low = random::next_u64();
    let hex = format!("{:016x}{:016x}", (high & !0xf000) | 0x4000, (low >> 2) | (1 << 63));
    [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-")
}

async fn from_name(common: &Common, name: &str) -> Result<(Client, String), Failure> {
    // A node has no socket while it restarts.
    let is_temporary = common.server.is_empty() && client::data_dir(common).exists();
    let client = Client::new(common).map_err(|stop| Failure { is_temporary, ..stop.into() })?;
    let status = super::status(&client, name).await?;
    let status: api::JobStatus = api::read(&status)?;
    let key = status.address.as_ref().and_then(|it| it.rsplit('/').next()).map(str::to_owned);
    let key = key.context("reporting takes the right to change the job");
    Ok((client, key.map_err(|error| Failure::permanent(error.into()))?))
}

fn from_file(common: &Common, file: &Path) -> Result<(Client, String), Stop> {
    let text = text_file::read(file).with_context(|| format!("reading {}", file.display()))?;
    let addresses: Option<Vec<_>> =
        text.split_whitespace().map(|it| it.rsplit_once("/ping/")).collect();
    let Some([(_, key), ..]) = addresses.as_deref() else {
        return Err(anyhow!(
            "{} must hold addresses like https://NODE:8420/ping/…",
            file.display()
        )
        .into());
    };
    let key = key.trim_end_matches('/').to_owned();
    let servers = addresses.iter().flatten().map(|(server, _)| (*server).to_owned()).collect();
    Ok((Client::anonymous(servers, &client::pin(common.ca.as_deref(), None)?)?, key))
}
