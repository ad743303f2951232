//! Requests to stop or restart a node, from signals or from an upgrade.
//!
//! | signal | the node | its programs |
//! | --- | --- | --- |
//! | SIGTERM, SIGINT; SIGHUP if it runs in a terminal | ends | end with it, in order |
//! | SIGUSR2 | ends | go on; the next start adopts them |
//!
//! The service unit sends SIGUSR2 for a restart (`RestartKillSignal=`). An upgrade is a restart that also names
//! the binary to execute next. Invariant: a request to stop the programs wins over any other request, earlier
//! or later.

use std::{
    io::IsTerminal as _,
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
    /// Cancelled when the node must stop.
    pub shutdown: Shutdown,
    stops_programs: Arc<AtomicBool>,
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
    pub fn stops_programs(&self) -> bool {
        self.stops_programs.load(Ordering::SeqCst)
    }

    /// Stops the node and its programs.
    pub fn stop(&self) {
        self.stops_programs.store(true, Ordering::SeqCst);
        self.shutdown.cancel();
    }

    /// Stops the node but leaves its programs running.
    pub fn restart(&self) {
        self.shutdown.cancel();
    }

    /// Stops only the node; the process then executes `program`, which inherits `ports`.
    pub fn exec_into(&self, program: PathBuf, ports: PersistentListeners) {
        // The first request wins.
        let _ = self.successor.set(Successor { program, ports });
        self.shutdown.cancel();
    }

    /// The binary to execute once the node has stopped, if any.
    #[must_use]
    pub fn successor(&self) -> Option<Successor> {
        self.successor.get().filter(|_| !self.stops_programs()).cloned()
    }

    /// Handles signals. A second request to stop exits the process at once.
    pub(super) async fn listen(self) {
        let Ok(mut signals) = Signals::new() else { return };
        while !self.stops_programs() {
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
    hangup: Option<Signal>,
}

impl Signals {
    fn new() -> std::io::Result<Self> {
        Ok(Self {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            restart: signal(SignalKind::user_defined2())?,
            // `nohup` takes the output away from the terminal, and its SIGHUP must stay ignored.
            hangup: std::io::stderr()
                .is_terminal()
                .then(|| signal(SignalKind::hangup()))
                .transpose()?,
        })
    }

    async fn next(&mut self) -> StopRequest {
        tokio::select! {
            _ = self.interrupt.recv() => StopRequest::Stop,
            _ = self.terminate.recv() => StopRequest::Stop,
            _ = self.restart.recv() => StopRequest::Restart,
            Some(()) = async { self.hangup.as_mut()?.recv().await } => {
                // The kernel and the shell each send one, and a second request would end the process at once.
                self.hangup = None;
                StopRequest::Stop
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_stop_only_on_request_and_a_restart_does_not_undo_it() {
        let stop_signal = StopSignal::default();
        assert!(!stop_signal.stops_programs());
        stop_signal.restart();
        assert!(stop_signal.shutdown.is_cancelled() && !stop_signal.stops_programs());
        stop_signal.stop();
        stop_signal.restart();
        assert!(stop_signal.stops_programs());
    }

    #[test]
    fn the_process_goes_on_as_another_program_unless_all_is_to_end() {
        let stop_signal = StopSignal::default();
        let program = |stop_signal: &StopSignal| stop_signal.successor().map(|next| next.program);
        assert_eq!(program(&stop_signal), None);
        stop_signal.exec_into("/new".into(), PersistentListeners::default());
        assert!(stop_signal.shutdown.is_cancelled() && !stop_signal.stops_programs());
        assert_eq!(program(&stop_signal), Some("/new".into()));
        stop_signal.stop();
        assert_eq!(program(&stop_signal), None);
    }
}
