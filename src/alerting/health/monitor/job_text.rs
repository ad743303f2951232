//! What the reports of a job or a sender add to the reason for its state, and to its messages.

use super::ProbeFailure;
use watchkeep_job::JobState;
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language, monitor::Monitor};
use watchkeep_store::Store;
use watchkeep_text::t;

/// The most characters of an output that are shown.
const MAX_OUTPUT: usize = 200;

fn job_state(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<JobState> {
    let job = state
        .get(Kind::Job, monitor.source.name.as_str())
        .filter(|_| monitor.source.kind == Kind::Job)?;
    JobState::read(store, job).ok()?
}

/// Indented lines continue the one before them, as in the errors of `pg_dump` or a stack trace.
fn last_line(output: &str) -> Option<String> {
    let lines: Vec<&str> = output.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines.len().checked_sub(1)?;
    let start = lines.iter().rposition(|line| !line.starts_with([' ', '\t'])).unwrap_or(last);
    let line = lines[start..].iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ");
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
            Some(t!(language, monitor.job_hangs).to_owned())
        }
        _ => None,
    }
}

/// Why the last push of a sender was refused.
pub(crate) fn refusal(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<String> {
    last_line(&job_state(store, state, monitor)?.log?.output)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_of_several_lines_is_shown_from_its_start() {
        let output = "dumping\npg_dump: error: server closed\n\tbefore or while processing.\n\n";
        assert_eq!(
            last_line(output).unwrap(),
            "pg_dump: error: server closed before or while processing."
        );
        assert_eq!(last_line(" a\n b").unwrap(), "b");
        assert_eq!(last_line(" \n"), None);
    }
}
