//! What a node was asked for from outside, by signals.
//!
//! | signal | the node | its programs |
//! | --- | --- | --- |
//! | SIGTERM, SIGINT | ends | end with it, in order |
//! | SIGUSR2 | ends | go on; the next start adopts them |
//!
//! The service unit sends the last one for a restart (`RestartKillSignal=`). An upgrade asks for the same,
//! and for another program that the process goes on as. Invariant: whoever asks for all to end gets that,
//! also after something else was asked for.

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

/// Told once, read by whoever ends the node. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct StopSignal {
    /// Cancelled when the node is to end.
    pub to_end: Shutdown,
    programs_end: Arc<AtomicBool>,
    successor: Arc<OnceLock<Successor>>,
}

/// As what the process goes on.
#[derive(Debug, Clone)]
pub struct Successor {
    /// The program.
    pub program: PathBuf,
    /// What it finds open.
    pub ports: PersistentListeners,
}

impl StopSignal {
    /// Whether the programs are to end with the node. Until somebody asks for that they are not: a
    /// node that ends for a reason of its own comes back.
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

    /// As what the process goes on once the node has ended.
    #[must_use]
    pub fn successor(&self) -> Option<Successor> {
        self.successor.get().filter(|_| !self.programs_end()).cloned()
    }

    /// Turns signals into what they ask for. A second one to stop ends the process at once.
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
    fn programs_end_only_when_somebody_says_so_and_then_for_good() {
        let asked = StopSignal::default();
        assert!(!asked.programs_end());
        asked.restart();
        assert!(asked.to_end.is_cancelled() && !asked.programs_end());
        asked.stop();
        asked.restart();
        assert!(asked.programs_end());
    }

    #[test]
    fn the_process_goes_on_as_another_program_unless_all_is_to_end() {
        let asked = StopSignal::default();
        let program = |asked: &StopSignal| asked.successor().map(|next| next.program);
        assert_eq!(program(&asked), None);
        asked.exec_into("/new".into(), PersistentListeners::default());
        assert!(asked.to_end.is_cancelled() && !asked.programs_end());
        assert_eq!(program(&asked), Some("/new".into()));
        asked.stop();
        assert_eq!(program(&asked), None);
    }
}
