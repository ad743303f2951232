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

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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
}

/// Rows with such a key are deleted with their job.
#[must_use]
pub fn key(job: &str, row: &str) -> String {
    format!("{PREFIX}{job}/{row}")
}

/// # Errors
/// Never in practice: the type serialises.
pub fn changes(
    job: &str,
    event: Event,
    at: UnixMs,
    output: &str,
) -> serde_json::Result<Vec<Change>> {
    let series = if let Event::Push(series) = event { series } else { None };
    let put = |row: &str, exit_code, output: &str| {
        let value =
            serde_json::to_vec(&Report { at, exit_code, output: output.to_owned(), series })?;
        Ok(Change::PutRow(Space::Job, key(job, row).into(), value.into()))
    };
    match event {
        Event::Start => vec![put("start", 0, "")],
        Event::Log => vec![put("log", 0, output)],
        Event::End(0) => vec![put("end", 0, output), put("success", 0, "")],
        Event::Push(_) => vec![put("end", 0, "")],
        Event::End(code) => vec![put("end", code, output)],
    }
    .into_iter()
    .collect()
}
