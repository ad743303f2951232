//! The product as a part of another program: options in, a running node with its addresses and a clean stop
//! out. This is the surface of the library; everything else in it may change with any release.
//!
//! ```no_run
//! use std::process::ExitCode;
//! use watchkeep::embed::{self, Node, Options};
//!
//! fn main() -> ExitCode {
//!     // The node starts its programs through this one.
//!     if let Some(code) = embed::helper() {
//!         return code;
//!     }
//!     let options = Options::parse("data_dir = \"/srv/monitoring\"\n[first]\nsite = \"Plant 7\"\n");
//!     let mut node = Node::start(options.unwrap()).unwrap();
//!     println!("{}", node.wait_ready().unwrap().portal);
//!     node.stop().unwrap();
//!     ExitCode::SUCCESS
//! }
//! ```
//!
//! The options are those of the conf file; flags and environment of the program do not count. A node has a
//! thread and a runtime of its own: the functions here block, and may be called from any program, with or
//! without an asynchronous one. Its log are events of `tracing`. What exchanges the binary of a node is left
//! to the program that it is a part of: `watchkeep upgrade` has no effect on such a node.

use std::{
    error, io,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::{
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver},
    },
    thread::{self, JoinHandle},
};
use watchkeep_app::{
    conf::{ConfError, ConfFile},
    options::{NodeOptions, OptionsError},
    programs,
    stop_signal::StopSignal,
};
use watchkeep_cli::up::UpArgs;
use watchkeep_model::cluster::Member;
use watchkeep_supervise::{launcher, lease, successor};

pub use watchkeep_model::cluster::Ports;

/// Set by [`helper`]: without it a node would start the whole program again in place of its components.
static HELPS: AtomicBool = AtomicBool::new(false);

/// Why there is no node, or no more.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The conf file, or how its keys go together.
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// The program did not call [`helper`].
    #[error("call `watchkeep::embed::helper` first of all in `main`")]
    Helper,
    /// The system gives no thread.
    #[error("cannot start a thread")]
    Thread(#[source] io::Error),
    /// It could not start, or its storage failed.
    #[error("the node has ended")]
    Ended(#[source] Box<dyn error::Error + Send + Sync>),
}

/// What a node is told at its start.
#[derive(Debug, Clone)]
pub struct Options(NodeOptions);

/// Where a node is reached.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Addresses {
    /// URL of the portal and the API, with the base path.
    pub portal: String,
    /// All ports, those that were free among them.
    pub ports: Ports,
    /// Data directory, in which `api.sock` takes the command line.
    pub data_dir: PathBuf,
}

/// A node that runs. Dropped, it is stopped, too.
#[derive(Debug)]
pub struct Node {
    data_dir: PathBuf,
    asked: StopSignal,
    ready: Receiver<Member>,
    addresses: Option<Addresses>,
    running: Option<JoinHandle<anyhow::Result<()>>>,
}

/// First of all in `main`, before any thread: `Some` when this process was started to become one of the
/// node's programs, and has done its work. `main` then returns the code.
#[must_use]
pub fn helper() -> Option<ExitCode> {
    HELPS.store(true, Ordering::SeqCst);
    launcher::intercept().or_else(successor::intercept).or_else(lease::intercept)
}

impl Options {
    /// The conf file at `path`.
    ///
    /// # Errors
    /// It cannot be read, or line and key that are wrong.
    pub fn read(path: &Path) -> Result<Self, Error> {
        let conf = ConfFile::read(path, true).map_err(OptionsError::from)?;
        Self::of(conf)
    }

    /// What would stand in a conf file.
    ///
    /// # Errors
    /// Line and key that are wrong.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let invalid = |reason| ConfError::Invalid { path: "options".into(), reason };
        Self::of(ConfFile::parse(text).map_err(invalid).map_err(OptionsError::from)?)
    }

    fn of(conf: ConfFile) -> Result<Self, Error> {
        Ok(Self(NodeOptions::merge(UpArgs::default(), conf)?))
    }
}

impl Node {
    /// Starts a node and returns at once.
    ///
    /// # Errors
    /// [`Error::Helper`], [`Error::Thread`]. What else keeps it from starting is told by
    /// [`Self::wait_ready`].
    pub fn start(Options(mut options): Options) -> Result<Self, Error> {
        if !HELPS.load(Ordering::SeqCst) {
            return Err(Error::Helper);
        }
        watchkeep_base::commit::set(env!("WATCHKEEP_COMMIT"));
        let (tell, ready) = mpsc::channel();
        options.embedded = Some(tell);
        let (data_dir, asked) = (options.data_dir.clone(), StopSignal::default());
        let listens = asked.clone();
        let running = thread::Builder::new()
            .name("watchkeep".into())
            .spawn(move || programs::embedded(options, listens))
            .map_err(Error::Thread)?;
        Ok(Self { data_dir, asked, ready, addresses: None, running: Some(running) })
    }

    /// Waits until the node serves; one of a new cluster waits for the others.
    ///
    /// # Errors
    /// It has ended before it could.
    pub fn wait_ready(&mut self) -> Result<&Addresses, Error> {
        if self.addresses.is_none() {
            // Its end drops the other side.
            let Ok(me) = self.ready.recv() else {
                self.join()?;
                return Err(Error::Ended("it was stopped".into()));
            };
            let data_dir = self.data_dir.clone();
            self.addresses = Some(Addresses { portal: me.url, ports: me.ports, data_dir });
        }
        self.addresses.as_ref().ok_or_else(|| Error::Ended("it was stopped".into()))
    }

    /// Waits until the node ends by itself, which it does only when its storage fails.
    ///
    /// # Errors
    /// Why it has ended.
    pub fn wait(mut self) -> Result<(), Error> {
        self.join()
    }

    /// Stops the node and its programs in order.
    ///
    /// # Errors
    /// It had ended already, or could not write all that it should.
    pub fn stop(mut self) -> Result<(), Error> {
        self.asked.stop();
        self.join()
    }

    /// Stops the node alone: its programs go on, and the next start has them again. For the time in which
    /// the program around it is exchanged.
    ///
    /// # Errors
    /// As [`Self::stop`].
    pub fn leave_programs(mut self) -> Result<(), Error> {
        self.asked.restart();
        self.join()
    }

    fn join(&mut self) -> Result<(), Error> {
        let Some(running) = self.running.take() else { return Ok(()) };
        match running.join() {
            Ok(ended) => ended.map_err(|error| Error::Ended(error.into())),
            Err(_) => Err(Error::Ended("it panicked; its log says more".into())),
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if self.running.is_some() {
            self.asked.stop();
            if let Err(error) = self.join() {
                tracing::warn!(%error, "the node did not end as it should");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_that_cannot_help_is_told_so() {
        let dir = tempfile::tempdir().unwrap();
        let [data, key] = ["data", "key"].map(|name| dir.path().join(name));
        let options =
            Options::parse(&format!("data_dir = {data:?}\nkey_file = {key:?}\n")).unwrap();
        assert!(matches!(Node::start(options), Err(Error::Helper)));
        assert!(!data.exists());
    }

    #[test]
    fn wrong_options_are_named() {
        let error = Options::parse("[ports]\npublik = 1\n").unwrap_err().to_string();
        assert!(error.contains("line 2") && error.contains("publik"), "{error}");
    }
}
