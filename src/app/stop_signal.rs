//! Requests to stop or restart a node, from signals or from an upgrade.
//!
//! | signal | the node | its programs |
//! | --- | --- | --- |
//! | SIGTERM, SIGINT | ends | end with it, in order |
//! | SIGUSR2 | ends | go on; the next start adopts them |
//!
//! The service unit sends SIGUSR2 for a restart (`RestartKillSignal=`). An upgrade is a restart that also names
//! the binary to execute next. Invariant: a request to stop the programs wins over any other request, earlier
//! or later.

use std::{
    path::PathBuf,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};
use tokio::signal::unix::{Signal, SignalKind, signal};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_supervise::inherited_sockets::PersistentListeners;

/// Records whether and how the node is to stop. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct StopSignal {
    /// Cancelled when the node is to end.
    pub to_end: Shutdown,
    programs_end: Arc<AtomicBool>,
    successor: Arc<OnceLock<Successor>>,
}

/// The binary that the process executes after an upgrade.
#[derive(Debug, Clone)]
pub struct Successor {
    pub program: PathBuf,
    /// The listeners that it inherits.
    pub ports: PersistentListeners,
}

impl StopSignal {
    /// Whether the programs stop with the node. They do only on request, since a node that fails is
    /// restarted.
    #[must_use]
    pub fn programs_end(&self) -> bool {
        self.programs_end.load(Ordering::SeqCst)
    }

    /// Ends the node and its programs.
    pub fn stop(&self) {
        self.programs_end.store(true, Ordering::SeqCst);
        self.to_end.cancel();
    }

    /// Ends the node alone.
    pub fn restart(&self) {
        self.to_end.cancel();
    }

    /// Ends the node alone; its process then goes on as `program`, which finds `ports` open.
    pub fn exec_into(&self, program: PathBuf, ports: PersistentListeners) {
        // The first one counts.
        let _ = self.successor.set(Successor { program, ports });
        self.to_end.cancel();
    }

    /// The binary to execute once the node has stopped, if any.
    #[must_use]
    pub fn successor(&self) -> Option<Successor> {
        self.successor.get().filter(|_| !self.programs_end()).cloned()
    }

    /// Handles signals. A second request to stop exits the process at once.
    pub(super) async fn listen(self) {
        let Ok(mut signals) = Signals::new() else { return };
        while !self.programs_end() {
            match signals.next().await {
                StopRequest::Restart => self.restart(),
                StopRequest::Stop => self.stop(),
            }
        }
        while !matches!(signals.next().await, StopRequest::Stop) {}
        std::process::exit(1);
    }
}

enum StopRequest {
    Restart,
    Stop,
}

struct Signals {
    interrupt: Signal,
    terminate: Signal,
    restart: Signal,
}

impl Signals {
    fn new() -> std::io::Result<Self> {
        Ok(Self {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            restart: signal(SignalKind::user_defined2())?,
        })
    }

    async fn next(&mut self) -> StopRequest {
        tokio::select! {
            _ = self.interrupt.recv() => StopRequest::Stop,
            _ = self.terminate.recv() => StopRequest::Stop,
            _ = self.restart.recv() => StopRequest::Restart,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_stop_only_on_request_and_a_restart_does_not_undo_it() {
        let stop_signal = StopSignal::default();
        assert!(!stop_signal.programs_end());
        stop_signal.restart();
        assert!(stop_signal.to_end.is_cancelled() && !stop_signal.programs_end());
        stop_signal.stop();
        stop_signal.restart();
        assert!(stop_signal.programs_end());
    }

    #[test]
    fn the_process_goes_on_as_another_program_unless_all_is_to_end() {
        let stop_signal = StopSignal::default();
        let program = |stop_signal: &StopSignal| stop_signal.successor().map(|next| next.program);
        assert_eq!(program(&stop_signal), None);
        stop_signal.exec_into("/new".into(), PersistentListeners::default());
        assert!(stop_signal.to_end.is_cancelled() && !stop_signal.programs_end());
        assert_eq!(program(&stop_signal), Some("/new".into()));
        stop_signal.stop();
        assert_eq!(program(&stop_signal), None);
    }
}
