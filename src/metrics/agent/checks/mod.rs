//! The host's own checks: plugins, scripts, folders of metrics, logs and containers.
//!
//! The cluster only names a check. What it does is in a file that root has put on the host, and that is read again
//! for every run. Checks run on a schedule, and scrapes get the last result: two Prometheus would run each twice.

mod command;
pub(crate) mod containers;
pub(crate) mod definition;
mod folder;
mod log;
mod memory;
mod nagios;
mod trust;

use super::{plan::Plan, services::Services};
use definition::{Definition, Source};
use memory::Memory;
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    task::{AbortHandle, spawn_blocking},
    time::{Instant, sleep_until},
};
use watchkeep_model::{exposition::Exposition, process::RunAs};
use watchkeep_peer::scrape_port::InnerExporters;

pub(crate) const FOLDER: &str = "/etc/watchkeep/checks";
/// Per check.
const MAX_SERIES: usize = 5_000;
const MAX_TEXT_CHARS: usize = 300;
/// Each distinct text is a new series, so it is updated only this often while the state stays the same.
const TEXT_REFRESH: Duration = Duration::from_mins(10);
/// For a log, whose text is its latest matches.
const LOG_TEXT_REFRESH: Duration = Duration::from_mins(1);
/// Retry interval while a check's file is unusable.
const RETRY: Duration = Duration::from_secs(10);

/// Nagios' exit codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Ok = 0,
    Warning = 1,
    Critical = 2,
    Unknown = 3,
}

/// The result of one run.
#[derive(Debug, Clone, PartialEq)]
struct Outcome {
    state: State,
    text: String,
    metrics: Exposition,
}

impl Outcome {
    fn new(state: State, text: impl Into<String>) -> Self {
        Self { state, text: text.into(), metrics: Exposition::default() }
    }

    fn of_metrics(metrics: Exposition) -> Self {
        Self { metrics, ..Self::new(State::Ok, "") }
    }

    fn exposition(&self) -> String {
        let mut own = Exposition::default();
        own.add("watchkeep_check_state", [], f64::from(self.state as u8));
        if self.state != State::Unknown {
            own.add("watchkeep_check_up", [], f64::from(self.state != State::Critical));
        }
        if self.state != State::Ok {
            let text = self.text.chars().map(|c| if c.is_control() { ' ' } else { c });
            let text: String = text.take(MAX_TEXT_CHARS).collect();
            own.add("watchkeep_check_text", [("text", text.trim())], 1.0);
        }
        format!("{own}{}", self.metrics)
    }
}

struct Running {
    check: String,
    task: AbortHandle,
    /// The metrics and their expiry; `None` until the first run has ended.
    result: Option<(String, Instant)>,
}

/// By the name of the exporter.
#[derive(Clone, Default)]
struct Table(Arc<Mutex<BTreeMap<String, Running>>>);

impl Table {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, Running>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Its checks end when it is dropped.
pub(super) struct Checks {
    table: Table,
    user: Option<RunAs>,
    /// Has a file with the [`Memory`] of each check.
    folder: PathBuf,
    services: Services,
}

impl Checks {
    pub(super) fn new(user: Option<RunAs>, data_dir: &Path, services: Services) -> Self {
        Self { table: Table::default(), user, folder: data_dir.join("checks"), services }
    }

    fn memory_file(&self, exporter: &str) -> PathBuf {
        self.folder.join(format!("{exporter}.json"))
    }

    pub(super) fn follow(&self, plan: &Plan) {
        let assignments = plan.declared.iter().flatten();
        let wanted: BTreeMap<&String, &str> =
            assignments.filter_map(|(name, it)| Some((name, it.check()?))).collect();
        let mut table = self.table.lock();
        let outdated =
            table.extract_if(.., |name, it| wanted.get(name) != Some(&it.check.as_str()));
        for (name, running) in outdated {
            running.task.abort();
            // Most checks have no such file.
            _ = std::fs::remove_file(self.memory_file(&name));
        }
        for (name, check) in wanted {
            table.entry(name.clone()).or_insert_with(|| {
                let task = tokio::spawn(repeat(
                    self.table.clone(),
                    name.clone(),
                    check.to_owned(),
                    self.user,
                    self.memory_file(name),
                    self.services.clone(),
                ));
                Running { check: check.to_owned(), task: task.abort_handle(), result: None }
            });
        }
    }

    pub(super) fn exporters(&self) -> InnerExporters {
        let table = self.table.clone();
        Arc::new(move |name| {
            Some(match &table.lock().get(name)?.result {
                None => String::new(),
                Some((text, until)) if Instant::now() < *until => text.clone(),
                Some(_) => Outcome::new(State::Unknown, "it hangs: its last result is too old")
                    .exposition(),
            })
        })
    }
}

impl Drop for Checks {
    fn drop(&mut self) {
        self.table.lock().values().for_each(|running| running.task.abort());
    }
}

/// A run never starts while the last one goes on.
async fn repeat(
    table: Table,
    name: String,
    check: String,
    user: Option<RunAs>,
    memory_file: PathBuf,
    services: Services,
) {
    let file = memory_file.clone();
    let mut memory = blocking(move || Ok(Memory::load(&file))).await.unwrap_or_default();
    let mut shown = None::<(State, String, Instant)>;
    loop {
        let started = Instant::now();
        let file = check.clone();
        let definition = blocking(move || Definition::read(Path::new(FOLDER), &file)).await;
        let (interval, timeout) =
            definition.as_ref().map_or((RETRY, RETRY), |it| (it.interval, it.timeout));
        let is_log = definition
            .as_ref()
            .is_ok_and(|it| matches!(it.source, Source::Log(..) | Source::ContainerLog(..)));
        let refresh = if is_log { LOG_TEXT_REFRESH } else { TEXT_REFRESH };
        services.follow_log(&name, definition.as_ref().ok().and_then(Definition::logged_container));
        let outcome = match definition {
            Ok(definition) => run(definition, user, &mut memory, &services).await,
            Err(reason) => Err(reason),
        };
        let file = memory_file.clone();
        memory = blocking(move || {
            memory.save(&file);
            Ok(memory)
        })
        .await
        .unwrap_or_default();
        let mut outcome = outcome.unwrap_or_else(|reason| Outcome::new(State::Unknown, reason));
        match &shown {
            Some((state, text, since)) if *state == outcome.state && since.elapsed() < refresh => {
                outcome.text.clone_from(text);
            }
            _ => shown = Some((outcome.state, outcome.text.clone(), started)),
        }
        outcome.metrics.add(
            "watchkeep_check_duration_seconds",
            [],
            started.elapsed().as_secs_f64(),
        );
        let until = Instant::now() + interval + timeout + Duration::from_mins(1);
        if let Some(running) = table.lock().get_mut(&name).filter(|it| it.check == check) {
            running.result = Some((outcome.exposition(), until));
        }
        sleep_until(started + interval).await;
    }
}

async fn run(
    definition: Definition,
    user: Option<RunAs>,
    memory: &mut Memory,
    services: &Services,
) -> Result<Outcome, String> {
    let Definition { source, timeout, .. } = definition;
    match source {
        Source::Command(command) => command::run(command, user, timeout).await,
        Source::Folder(folder) => blocking(move || folder::read(&folder)).await,
        Source::Containers(check) => {
            memory.keep_for(&check.socket);
            let mut outcome =
                containers::read(&check, timeout, &mut memory.containers, &mut memory.events).await;
            services.add_outages(&mut outcome.metrics);
            Ok(outcome)
        }
        Source::ContainerLog(name, log) => {
            let socket = blocking(engine_socket).await?;
            memory.keep_for(&socket.join(&name));
            // Its service's monitor says so already.
            let may_be_missing = services.is_monitored(&name);
            memory.log.read_container(&socket, &name, may_be_missing, &log, timeout).await
        }
        Source::Log(files, log) => {
            memory.keep_for(&files.path);
            let mut tail = std::mem::take(&mut memory.log);
            let (outcome, tail) = blocking(move || Ok((tail.read(&files, &log), tail))).await?;
            memory.log = tail;
            outcome
        }
    }
}

fn engine_socket() -> Result<PathBuf, String> {
    match Definition::read(Path::new(FOLDER), "containers")?.source {
        Source::Containers(check) => Ok(check.socket),
        _ => Err(format!("{FOLDER}/containers.toml does not name the engine's socket")),
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    spawn_blocking(work).await.map_err(|error| error.to_string())?
}

/// Adds metrics that a script or a file gives. They must not pose as the agent's or Prometheus' own.
fn read_metrics(metrics: &mut Exposition, text: &str) -> Result<(), String> {
    let known = metrics.samples.len();
    metrics.read(text, MAX_SERIES).map_err(|error| error.to_string())?;
    let is_ours =
        |name: &str| name == "up" || name.starts_with("watchkeep_") || name.starts_with("ALERTS");
    if metrics.samples[known..].iter().any(|sample| is_ours(&sample.name)) {
        return Err("the names `up`, `ALERTS…` and `watchkeep_…` are reserved".to_owned());
    }
    // Prometheus would keep the first value without a word.
    let mut seen = std::collections::HashSet::new();
    match metrics.samples.iter().find(|sample| !seen.insert((&sample.name, &sample.labels))) {
        Some(sample) => Err(format!(
            "the series `{}` is there twice; give each a label of its own",
            sample.name
        )),
        None => Ok(()),
    }
}
