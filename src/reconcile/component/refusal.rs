//! Why a version of a component is not live.

use super::LOOK_AGAIN;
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
const TRY_AGAIN: Duration = Duration::from_secs(300);

/// Why the wanted version is not live.
#[derive(Debug, Clone)]
pub(super) struct Refusal {
    /// The checker's or the program's, or what stood in the way.
    pub(super) words: String,
    code: &'static str,
    /// Who said no; `None` when nobody did: it may have been the machine.
    by: Option<RefusedBy>,
    since: UnixMs,
    /// Worth another try although nothing changed.
    pub(super) retry: Option<Instant>,
}

impl Refusal {
    fn new(
        code: &'static str,
        by: Option<RefusedBy>,
        words: String,
        retry: Option<Duration>,
    ) -> Self {
        let retry = retry.map(|after| Instant::now() + after);
        Self { words, code, by, since: UnixMs(now_unix_ms()), retry }
    }

    /// Will pass by itself: a full disk, a program that could not be started.
    pub(super) fn passing(error: &(dyn std::error::Error + 'static)) -> Self {
        Self::new("WK-3013", None, ErrorChain(error).to_string(), Some(LOOK_AGAIN))
    }

    /// The turn to restart it went to somebody else while the store could not be reached.
    pub(super) fn turn_lost() -> Self {
        let words = "another node restarts its replica first".to_owned();
        Self::new("WK-3013", None, words, Some(LOOK_AGAIN))
    }

    pub(super) fn of(error: CheckFailure) -> Self {
        match error {
            CheckFailure::Refused { .. } => {
                Self::new("WK-3011", Some(RefusedBy::Checker), error.to_string(), None)
            }
            _ => Self::passing(&error),
        }
    }

    /// The previous version is back. `by` is `None` when it is not sure that the program said no
    /// to what it was given: it did not answer, it was down before. Tried again after a while, in
    /// case it was only busy.
    pub(super) fn rolled_back(by: Option<RefusedBy>, words: String) -> Self {
        Self::new("WK-3012", by, words, Some(TRY_AGAIN))
    }

    /// A process that did not come up, or did not stay; the one before runs.
    pub(super) fn of_failed(failed: &FailedProcess) -> Self {
        let words = match failed.by_change {
            true => format!("it did not stay up with the new settings: {}", failed.reason),
            false => format!(
                "{} does not stay up (`watchkeep bundle back` leaves it on all nodes): {}",
                failed.build, failed.reason
            ),
        };
        let by = failed.by_change.then_some(RefusedBy::Program);
        Self { since: failed.since, ..Self::new("WK-3012", by, words, None) }
    }

    pub(super) fn by_program(&self) -> bool {
        self.by == Some(RefusedBy::Program)
    }

    /// What the other nodes are told: `None` when nobody said no.
    pub(super) fn told(&self, since_index: u64) -> Option<ConfigRefusal> {
        Some(ConfigRefusal { by: self.by?, since_index, since: self.since })
    }

    pub(super) fn is_said(&self) -> bool {
        self.by.is_some()
    }

    pub(super) fn fault(&self, component: &Component) -> Fault {
        let declared = component
            .files
            .iter()
            .find(|(path, file)| file.declared_by.is_some() && self.words.contains(path.as_str()))
            .and_then(|(_, file)| file.declared_by.as_ref());
        let object =
            declared.map_or_else(|| format!("component/{}", component.name), ToString::to_string);
        Fault {
            code: self.code.to_owned(),
            object,
            message: format!(
                "{} keeps its last good configuration: {}",
                component.name, self.words
            ),
            since: self.since,
        }
    }
}
