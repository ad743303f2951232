//! The result of rendering: plain data, comparable, in a stable order.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use watchkeep_model::{
    process::{Bind, ProcessSpec, RunAs, RunOnce},
    resource::Key,
};

/// Everything one node should run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Rendered {
    /// By name; sorted.
    pub components: BTreeMap<String, Component>,
    /// Components that belong here but cannot run.
    pub missing: Vec<Missing>,
}

/// A component that is placed here but has no usable build.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Missing {
    /// Which component.
    pub name: String,
    /// Shown to the user.
    pub reason: String,
}

/// One program with its files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Component {
    /// `prometheus`, `alertmanager`, …
    pub name: String,
    /// Version of the build.
    pub version: String,
    /// Absolute; holds exactly [`Self::files`]. They refer to each other by relative paths, so the whole tree can be
    /// checked in another folder before it is swapped in.
    pub config_dir: PathBuf,
    /// Absolute; holds exactly [`Self::live_files`]. Never replaced as a folder: the program
    /// watches it. `None` = there are none.
    pub live_dir: Option<PathBuf>,
    /// Those of the process's `start_args` that these files are not safe without. A process that an earlier release
    /// started without one of them is restarted before it gets the files.
    pub required_start_args: Vec<&'static str>,
    /// Absolute; belongs to the program. It is created if it is missing, and otherwise never touched.
    pub data_dir: PathBuf,
    /// Relative path → content. A change needs [`Self::checks`], then a reload.
    pub files: BTreeMap<String, File>,
    /// Relative path → content. Each is replaced by a rename, which the program notices without a reload.
    pub live_files: BTreeMap<String, File>,
    /// Absolute; holds a file with the value of each of [`Self::secrets`], which the program reads
    /// whenever it needs it. `None` = it never needs one.
    pub secrets_dir: Option<PathBuf>,
    /// Names of secrets.
    pub secrets: BTreeSet<String>,
    /// The project for which a secret is used. Secrets that are not listed are used for all projects.
    pub secret_projects: BTreeMap<String, String>,
    /// For some secrets, the text that surrounds the value in its file.
    pub secret_wrappers: BTreeMap<String, SecretWrapper>,
    /// Absolute; a folder that it shares with other components. Created if it is missing, and otherwise never touched.
    pub shared_dir: Option<PathBuf>,
    /// How it runs. A change of its generation restarts the program.
    pub process: ProcessSpec,
    /// All must pass on the candidate tree before it is put in place.
    pub checks: Vec<Check>,
    /// How it reloads changed files; `None` if it has none, or must be restarted.
    pub reload: Option<Reload>,
    /// The state that it has to rebuild after a restart; `None` if it has none.
    pub state: Option<ProgramState>,
}

/// State that a program keeps only in memory, and the URL at which to check that it has caught up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProgramState {
    /// Prometheus: the latest scrapes, and the alerts that follow from them.
    Prometheus {
        /// `http://address:port`
        url: String,
        /// The folder of its samples.
        data_dir: std::path::PathBuf,
        /// For this long after a start, it does not count as a substitute for its partner.
        min_uptime: std::time::Duration,
    },
    /// Thanos Rule, or the Prometheus of a shard that no longer scrapes: its alerts.
    Rules {
        /// `http://address:port`
        url: String,
    },
    /// Alertmanager: the alerts themselves, and its peers.
    Alertmanager {
        /// `http://address:port`
        url: String,
    },
}

/// What a program expects around the value of a secret in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SecretWrapper {
    pub before: String,
    pub after: String,
}

/// Content of one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct File {
    /// Shared between renderings, so that a change copies no file that it leaves alone.
    pub bytes: Arc<[u8]>,
    /// Permission bits.
    pub mode: u32,
    /// The object that it was rendered from, if there is exactly one. Errors in the file are attributed to it.
    pub declared_by: Option<Key>,
}

/// One run of the build's own checker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// For messages: `promtool check config`.
    pub name: String,
    /// Absolute path of the checker.
    pub exe: PathBuf,
    pub arguments: Vec<CheckArgument>,
    /// As in the component's process.
    pub binds: Vec<Bind>,
    /// As in the component's process.
    pub run_as: Option<RunAs>,
    /// The only file that it checks; `None` if it may read all.
    pub only: Option<&'static str>,
    /// A folder whose files it finds by a pattern and checks independently. Files that have passed are left out of
    /// later checks.
    pub independent_dir: Option<&'static str>,
}

/// One argument of a [`Check`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CheckArgument {
    /// A literal argument.
    Text(String),
    /// Prefix, then the path of this file of the candidate tree.
    File {
        /// For instance `--config.file=`; may be empty.
        prefix: String,
        /// Relative path.
        path: String,
    },
}

/// How to make a running program reload its files, and how to verify that it did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reload {
    /// `POST` without a body; 200 is accepted, anything else carries the reason as text. Not
    /// proof of success by itself.
    pub url: String,
    /// `GET`, Prometheus text format.
    pub metrics_url: String,
    /// Must be 1 afterwards.
    pub success_metric: String,
    /// Must have advanced afterwards.
    pub timestamp_metric: String,
}

impl File {
    /// A world-readable file. It must refer to secrets by path, and never contain them.
    #[must_use]
    pub fn new(text: impl Into<Vec<u8>>, declared_by: Option<Key>) -> Self {
        Self { bytes: text.into().into(), mode: 0o644, declared_by }
    }
}

impl Reload {
    /// For a program that listens on `address:port` and prefixes its metrics with `prefix_`.
    pub(super) fn at(listen: &str, prefix: &str) -> Self {
        let timestamp = "config_last_reload_success_timestamp_seconds";
        Self {
            url: format!("http://{listen}/-/reload"),
            metrics_url: format!("http://{listen}/metrics"),
            success_metric: format!("{prefix}_config_last_reload_successful"),
            timestamp_metric: format!("{prefix}_{timestamp}"),
        }
    }
}

impl Check {
    /// The check of the candidate tree in `config_dir`, an absolute path that the components'
    /// user can read.
    #[must_use]
    pub fn run_once(&self, config_dir: &Path) -> RunOnce {
        let args = self.arguments.iter().map(|argument| match argument {
            CheckArgument::Text(text) => text.clone(),
            CheckArgument::File { prefix, path } => {
                format!("{prefix}{}", config_dir.join(path).display())
            }
        });
        RunOnce {
            exe: self.exe.clone(),
            args: args.collect(),
            env: BTreeMap::new(),
            cwd: config_dir.to_owned(),
            binds: self.binds.clone(),
            run_as: self.run_as,
            timeout: Duration::from_secs(30),
            stdin: Vec::new(),
        }
    }
}
