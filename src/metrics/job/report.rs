//! The reports that a job sends. Each kind of report has its own row, so that writing one needs no read.

use serde::{Deserialize, Serialize};
use watchkeep_model::UnixMs;
use watchkeep_store::command::{Change, Space};

/// As much as Healthchecks keeps.
pub const MAX_OUTPUT_BYTES: usize = 10_000;
pub(crate) const PREFIX: &str = "run/";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Event {
    Start,
    /// With the exit code.
    End(u8),
    /// A sender has pushed. With the number of its series, if it was a remote write.
    Push(Option<usize>),
    /// A note that changes no state.
    Log,
}

impl Event {
    /// Parses the last segment of a Healthchecks ping URL.
    #[must_use]
    pub fn parse(ending: &str) -> Option<Self> {
        match ending {
            "start" => Some(Self::Start),
            "fail" => Some(Self::End(1)),
            "log" => Some(Self::Log),
            code => code.parse().ok().map(Self::End),
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Level 5.
    pub at: UnixMs,
    /// Level 5.
    pub exit_code: u8,
    /// Level 5.
    pub output: String,
    /// How many series a sender had in remote write. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub series: Option<usize>,
    /// The id of its run. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// Of a run with an id, in the report of its end. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
}

impl Report {
    pub(crate) fn at(at: UnixMs) -> Self {
        Self { at, ..Self::default() }
    }

    pub(crate) fn put(&self, job: &str, row: &str) -> serde_json::Result<Change> {
        Ok(Change::PutRow(Space::Job, key(job, row).into(), serde_json::to_vec(self)?.into()))
    }

    /// Stores it as the latest of its kind.
    pub(crate) fn changes(self, job: &str, event: Event) -> serde_json::Result<Vec<Change>> {
        let without_output = |report: &Self| Self { output: String::new(), ..report.clone() };
        match event {
            Event::Start => vec![without_output(&self).put(job, "start")],
            Event::Log => vec![self.put(job, "log")],
            Event::Push(series) => vec![Self { series, ..without_output(&self) }.put(job, "end")],
            Event::End(exit_code) => {
                let report = Self { exit_code, ..self };
                let outcome = match exit_code {
                    0 => without_output(&report).put(job, "success"),
                    _ => without_output(&report).put(job, "failure"),
                };
                vec![report.put(job, "end"), outcome]
            }
        }
        .into_iter()
        .collect()
    }
}

/// Rows with such a key are deleted with their job.
#[must_use]
pub fn key(job: &str, row: &str) -> String {
    format!("{PREFIX}{job}/{row}")
}

/// The changes to the store that record a report of a sender, which has no runs.
pub fn changes(
    job: &str,
    event: Event,
    at: UnixMs,
    output: &str,
) -> serde_json::Result<Vec<Change>> {
    Report { output: output.to_owned(), ..Report::at(at) }.changes(job, event)
}
