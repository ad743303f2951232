//! What the reports of a job or a sender add to the reason for its state, and to its messages.

use super::{ProbeFailure, reason_text::pick};
use watchkeep_job::JobState;
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language, monitor::Monitor};
use watchkeep_store::Store;

/// The most characters of an output that are shown.
const MAX_OUTPUT: usize = 200;

fn job_state(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<JobState> {
    let job = state
        .get(Kind::Job, monitor.source.name.as_str())
        .filter(|_| monitor.source.kind == Kind::Job)?;
    JobState::read(store, job).ok()?
}

fn last_line(output: &str) -> Option<String> {
    let line = output.lines().map(str::trim).rfind(|line| !line.is_empty())?;
    Some(line.chars().filter(|c| !c.is_control()).take(MAX_OUTPUT).collect())
}

/// The last line that a failed run has printed, or that a late job hangs.
#[must_use]
pub fn job_detail(
    store: &Store,
    state: &DeclaredState,
    (monitor, failure): (&Monitor, ProbeFailure),
    language: Language,
) -> Option<String> {
    match failure {
        ProbeFailure::JobFailed(_) => last_line(
            &job_state(store, state, monitor)?.last.filter(|run| run.exit_code > 0)?.output,
        ),
        ProbeFailure::JobLate => {
            job_state(store, state, monitor)?.running_since?;
            Some(pick(language, ("a run has started, and not ended", "有一次运行已开始但尚未结束")))
        }
        _ => None,
    }
}

/// Why the last push of a sender was refused.
pub(crate) fn refusal(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<String> {
    last_line(&job_state(store, state, monitor)?.log?.output)
}
