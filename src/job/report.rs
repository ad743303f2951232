//! What a job reports. Each kind of report has a row of its own, so that writing one needs no read.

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
    /// By the last part of Healthchecks' paths.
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
        let brief = |report: &Self| Self { output: String::new(), ..report.clone() };
        match event {
            Event::Start => vec![brief(&self).put(job, "start")],
            Event::Log => vec![self.put(job, "log")],
            Event::Push(series) => vec![Self { series, ..brief(&self) }.put(job, "end")],
            Event::End(exit_code) => {
                let report = Self { exit_code, ..self };
                let outcome = match exit_code {
                    0 => brief(&report).put(job, "success"),
                    _ => brief(&report).put(job, "failure"),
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

/// For a sender, which has no runs.
///
/// # Errors
/// Never in practice: the type serialises.
pub fn changes(
    job: &str,
    event: Event,
    at: UnixMs,
    output: &str,
) -> serde_json::Result<Vec<Change>> {
    Report { output: output.to_owned(), ..Report::at(at) }.changes(job, event)
}
