//! What the process specs of all components share.

use super::{Check, CheckArgument, Component, Context, Missing, facts::Build};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, SocketAddr},
    path::PathBuf,
    time::Duration,
};
use watchkeep_model::process::{Probe, ProcessSpec};

pub(super) const MIB: u64 = 1 << 20;

/// A component's build and folders; everything that differs between components is given to
/// [`Frame::process`].
pub(super) struct Frame<'a> {
    pub(super) build: &'a Build,
    pub(super) home: PathBuf,
    name: &'static str,
    context: &'a Context<'a>,
}

/// What differs between the processes of two components.
pub(super) struct Process {
    pub(super) program: &'static str,
    pub(super) args: Vec<String>,
    pub(super) memory_limit_bytes: u64,
    pub(super) ready_url: String,
    pub(super) start_timeout: Duration,
    pub(super) stop_grace: Duration,
    pub(super) order: u16,
}

impl<'a> Frame<'a> {
    /// Fails if the build, or one of its `programs`, is not installed.
    pub(super) fn of(
        context: &'a Context<'a>,
        name: &'static str,
        programs: &[&str],
    ) -> Result<Self, Missing> {
        Self::sharing(context, name, name, programs)
    }

    /// Like [`Self::of`], for a component whose build has another name.
    pub(super) fn sharing(
        context: &'a Context<'a>,
        build: &str,
        name: &'static str,
        programs: &[&str],
    ) -> Result<Self, Missing> {
        let missing = |reason| Missing { name: name.to_owned(), reason };
        let build = context.facts.builds.get(build).ok_or_else(|| {
            let absent = || format!("no build of {build} is installed; import a bundle with it");
            missing(context.facts.obstacles.get(build).cloned().unwrap_or_else(absent))
        })?;
        if let Some(program) = programs.iter().find(|name| !build.programs.contains_key(**name)) {
            let version = &build.version;
            return Err(missing(format!(
                "{name} {version} comes without the program `{program}`; import a bundle with it"
            )));
        }
        Ok(Self { build, home: context.facts.components_dir.join(name), name, context })
    }

    /// The component without any file, check or reload.
    pub(super) fn component(&self, process: Process) -> Component {
        Component {
            name: self.name.to_owned(),
            version: self.build.version.clone(),
            config_dir: self.home.join("config"),
            live_dir: None,
            required_start_args: Vec::new(),
            data_dir: self.data_dir(),
            files: BTreeMap::new(),
            live_files: BTreeMap::new(),
            secrets_dir: None,
            secrets: BTreeSet::new(),
            secret_projects: BTreeMap::new(),
            secret_wrappers: BTreeMap::new(),
            shared_dir: None,
            process: self.process(process),
            checks: Vec::new(),
            reload: None,
            state: None,
        }
    }

    /// A flag with the absolute path of a file of the live config tree.
    pub(super) fn config_flag(&self, flag: &str, file: &str) -> String {
        format!("{flag}={}", self.home.join("config").join(file).display())
    }

    /// A flag with the absolute path of the data directory.
    pub(super) fn data_flag(&self, flag: &str) -> String {
        format!("{flag}={}", self.data_dir().display())
    }

    pub(super) fn data_dir(&self) -> PathBuf {
        self.home.join("data")
    }

    /// The Go runtime starts to collect harder a tenth below the limit.
    fn process(&self, process: Process) -> ProcessSpec {
        let soft_limit = process.memory_limit_bytes / 10 * 9;
        ProcessSpec {
            name: self.name.replace('_', "-"),
            exe: self.program(process.program),
            args: process.args,
            env: BTreeMap::from([("GOMEMLIMIT".to_owned(), soft_limit.to_string())]),
            cwd: self.data_dir(),
            run_as: self.context.facts.run_as,
            binds: self.build.binds.clone(),
            memory_limit_bytes: Some(process.memory_limit_bytes),
            ready: Probe::Http { url: process.ready_url, login: None },
            start_timeout: process.start_timeout,
            stop_grace: process.stop_grace,
            order: process.order,
            generation: self.build.version.clone(),
            start_args: Vec::new(),
        }
    }

    pub(super) fn check(&self, name: &str, program: &str, arguments: Vec<CheckArgument>) -> Check {
        Check {
            name: name.to_owned(),
            exe: self.program(program),
            arguments,
            binds: self.build.binds.clone(),
            run_as: self.context.facts.run_as,
            only: None,
            independent_dir: None,
        }
    }

    /// [`Self::of`] has checked that the program exists.
    fn program(&self, program: &str) -> PathBuf {
        self.build.programs.get(program).cloned().unwrap_or_default()
    }
}

/// `address:port`, with brackets where IPv6 needs them.
pub(super) fn socket(address: IpAddr, port: u16) -> String {
    SocketAddr::new(address, port).to_string()
}
