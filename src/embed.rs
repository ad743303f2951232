//! A node inside another program. This is the library's public surface; everything else may change with any release.
//! `watchkeep manual embed` has the lines for `Cargo.toml`.
//!
//! ```no_run
#![doc = include_str!("../tests/examples/embedded.rs")]
//! ```
//!
//! The options are those of the conf file; the program's flags and environment are ignored. A node has its own thread
//! and runtime, so the functions here block, and work with or without an asynchronous runtime. It logs through `tracing`.

use std::{
    error, io,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::{
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver, RecvTimeoutError},
    },
    thread::{self, JoinHandle},
    time::Duration,
};
use watchkeep_app::{conf::ConfFile, options::NodeOptions, programs, stop_signal::StopSignal};
use watchkeep_cli::up::UpArgs;
use watchkeep_model::cluster::Member;
use watchkeep_supervise::{launcher, lease, successor};

pub use watchkeep_app::{conf::ConfError, options::OptionsError};
// Programs may construct it, so it cannot become `non_exhaustive`: a further port belongs in `Addresses`.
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
    /// The node is still starting, and can be waited for again.
    #[error("the node is not ready after {0:?}; in a new cluster it waits for the other nodes")]
    NotReady(Duration),
    /// It could not start, or its storage failed.
    #[error("the node has ended")]
    Ended(#[source] Box<dyn error::Error + Send + Sync>),
}

/// A node's configuration.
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
    stop_signal: StopSignal,
    ready: Receiver<Member>,
    addresses: Option<Addresses>,
    running: Option<JoinHandle<anyhow::Result<()>>>,
}

/// Stops a node from any thread, also while another waits for it.
#[derive(Debug, Clone)]
pub struct StopHandle(StopSignal);

impl StopHandle {
    /// Begins to stop the node and its programs. Whatever waits for the node returns when they have stopped.
    pub fn stop(&self) {
        self.0.stop();
    }

    /// The same for the node alone, as [`Node::leave_programs`].
    pub fn leave_programs(&self) {
        self.0.restart();
    }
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
    /// [`Error::Helper`], [`Error::Thread`]. What else keeps it from starting is returned by
    /// [`Self::wait_ready`].
    pub fn start(Options(mut options): Options) -> Result<Self, Error> {
        if !HELPS.load(Ordering::SeqCst) {
            return Err(Error::Helper);
        }
        watchkeep_base::commit::set(env!("WATCHKEEP_COMMIT"));
        let (sender, ready) = mpsc::channel();
        options.embedded = Some(sender);
        let data_dir = options.data_dir.clone();
        let stop_signal = StopSignal::default();
        let signal = stop_signal.clone();
        let running = thread::Builder::new()
            .name("watchkeep".into())
            .spawn(move || programs::embedded(options, signal))
            .map_err(Error::Thread)?;
        Ok(Self { data_dir, stop_signal, ready, addresses: None, running: Some(running) })
    }

    /// Waits until the node serves; one of a new cluster waits for the others.
    ///
    /// # Errors
    /// It has ended before it could.
    pub fn wait_ready(&mut self) -> Result<&Addresses, Error> {
        self.wait_ready_timeout(Duration::MAX)
    }

    /// The same, for at most `limit`.
    ///
    /// # Errors
    /// [`Error::NotReady`], or it has ended before it could serve.
    pub fn wait_ready_timeout(&mut self, limit: Duration) -> Result<&Addresses, Error> {
        if self.addresses.is_none() {
            let me = match self.ready.recv_timeout(limit) {
                Ok(me) => me,
                Err(RecvTimeoutError::Timeout) => return Err(Error::NotReady(limit)),
                Err(RecvTimeoutError::Disconnected) => {
                    self.join()?;
                    return Err(Error::Ended("it was stopped".into()));
                }
            };
            let data_dir = self.data_dir.clone();
            self.addresses = Some(Addresses { portal: me.url, ports: me.ports, data_dir });
        }
        self.addresses.as_ref().ok_or_else(|| Error::Ended("it was stopped".into()))
    }

    /// A handle for another thread, such as the one that receives signals.
    #[must_use]
    pub fn stop_handle(&self) -> StopHandle {
        StopHandle(self.stop_signal.clone())
    }

    /// If so, [`Self::wait`] returns the reason at once.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.running.as_ref().is_none_or(JoinHandle::is_finished)
    }

    /// Waits until a [`StopHandle`] has stopped the node, or it has failed.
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
        self.stop_signal.stop();
        self.join()
    }

    /// Stops the node alone: its programs go on, and the next start has them again. For the time in which
    /// the program around it is exchanged.
    ///
    /// # Errors
    /// As [`Self::stop`].
    pub fn leave_programs(mut self) -> Result<(), Error> {
        self.stop_signal.restart();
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
            self.stop_signal.stop();
            if let Err(error) = self.join() {
                tracing::warn!(%error, "the node did not end as it should");
            }
        }
    }
}
