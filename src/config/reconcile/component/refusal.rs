//! Why a version of a component is not live.

use super::RECHECK_INTERVAL;
use crate::ledger::FailedProcess;
use std::time::Duration;
use tokio::time::Instant;
use watchkeep_admission::CheckFailure;
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_model::{
    UnixMs,
    observed::{ConfigRefusal, Fault, RefusedBy},
};
use watchkeep_render::Component;

/// When a refused version is tried once more although nothing changed.
const RETRY_AFTER_ROLLBACK: Duration = Duration::from_secs(300);

/// Why the wanted version is not live.
#[derive(Debug, Clone)]
pub(super) struct Refusal {
    /// The message of the checker or the program, or the error that prevented the change.
    pub(super) message: String,
    code: &'static str,
    /// Who refused it; `None` if the cause may be the machine rather than the configuration.
    by: Option<RefusedBy>,
    since: UnixMs,
    /// When to retry even if nothing has changed.
    pub(super) retry: Option<Instant>,
}

impl Refusal {
    fn new(
        code: &'static str,
        by: Option<RefusedBy>,
        message: String,
        retry: Option<Duration>,
    ) -> Self {
        let retry = retry.map(|after| Instant::now() + after);
        Self { message, code, by, since: UnixMs(now_unix_ms()), retry }
    }

    /// A temporary failure: a full disk, a program that could not be started.
    pub(super) fn transient(error: &(dyn std::error::Error + 'static)) -> Self {
        Self::new("WK-3013", None, ErrorChain(error).to_string(), Some(RECHECK_INTERVAL))
    }

    /// Another node took the restart lease while the store was unreachable.
    pub(super) fn lease_lost() -> Self {
        let message = "another node restarts its replica first".to_owned();
        Self::new("WK-3013", None, message, Some(RECHECK_INTERVAL))
    }

    pub(super) fn of(error: CheckFailure) -> Self {
        match error {
            CheckFailure::Refused { .. } => {
                Self::new("WK-3011", Some(RefusedBy::Checker), error.to_string(), None)
            }
            _ => Self::transient(&error),
        }
    }

    /// The program refused it, and the previous version was restored.
    pub(super) fn rolled_back(message: String) -> Self {
        Self::new("WK-3012", Some(RefusedBy::Program), message, Some(RETRY_AFTER_ROLLBACK))
    }

    /// The program neither confirmed nor refused the reload. The new files stay, also for its next start.
    pub(super) fn unverified(reason: &str) -> Self {
        let message = format!("it has not confirmed the reload, which is retried: {reason}");
        Self::new("WK-3013", None, message, Some(RECHECK_INTERVAL))
    }

    /// A process failed to start or kept crashing; the previous one runs.
    pub(super) fn of_failed(failed: &FailedProcess) -> Self {
        let message = match failed.by_change {
            true => format!("it did not stay up with the new settings: {}", failed.reason),
            false => format!(
                "{} does not stay up (`watchkeep bundle back` leaves it on all nodes): {}",
                failed.build, failed.reason
            ),
        };
        let by = failed.by_change.then_some(RefusedBy::Program);
        Self { since: failed.since, ..Self::new("WK-3012", by, message, None) }
    }

    pub(super) fn by_program(&self) -> bool {
        self.by == Some(RefusedBy::Program)
    }

    /// For the node's status; `None` unless a checker or the program refused it.
    pub(super) fn to_status(&self, since_index: u64) -> Option<ConfigRefusal> {
        Some(ConfigRefusal { by: self.by?, since_index, since: self.since })
    }

    pub(super) fn is_explicit(&self) -> bool {
        self.by.is_some()
    }

    pub(super) fn fault(&self, component: &Component) -> Fault {
        let declared = component
            .files
            .iter()
            .find(|(path, file)| file.declared_by.is_some() && self.message.contains(path.as_str()))
            .and_then(|(_, file)| file.declared_by.as_ref());
        let object =
            declared.map_or_else(|| format!("component/{}", component.name), ToString::to_string);
        Fault {
            code: self.code.to_owned(),
            object,
            message: format!(
                "{} keeps its last good configuration: {}",
                component.name, self.message
            ),
            since: self.since,
        }
    }
}
