//! What a host reports about one of its exporters.

use super::{ERROR_MAX, TEXT_MAX, truncate_text};
use crate::UnixMs;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many lines of its log are reported.
pub const LOG_LINES: usize = 8;

/// The state of an exporter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ExporterState {
    /// It responds.
    Running,
    /// It was started, and does not respond yet.
    Starting,
    /// It keeps exiting, or has stopped responding.
    Failing,
    /// It cannot be started: the error says what is missing.
    #[default]
    Waiting,
}

/// One exporter on one host.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ExporterReport {
    pub state: ExporterState,
    /// The version of its program; empty until that is installed.
    pub version: String,
    /// Since when it is in this state, by the host's clock.
    pub since: UnixMs,
    /// Where it listens, on the host's loopback.
    pub port: Option<u16>,
    /// When it was first scraped, by the host's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scraped: Option<UnixMs>,
    /// What went wrong last.
    pub error: Option<String>,
    /// Its own words for why it has lately failed to read its server. Level 7.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server_error: Option<String>,
    /// The end of its log, the oldest line first.
    pub log: Vec<String>,
}

impl ExporterReport {
    /// Whether it needs attention.
    #[must_use]
    pub const fn is_down(&self) -> bool {
        matches!(self.state, ExporterState::Failing | ExporterState::Waiting)
    }

    /// Truncates its texts to the sizes that are stored.
    pub fn bound(&mut self) {
        self.version = truncate_text(&self.version, TEXT_MAX);
        self.error = self.error.take().map(|text| truncate_text(&text, ERROR_MAX));
        self.server_error = self.server_error.take().map(|text| truncate_text(&text, TEXT_MAX));
        self.log.truncate(LOG_LINES);
        self.log.iter_mut().for_each(|line| *line = truncate_text(line, TEXT_MAX));
    }

    /// The part in which a change is worth storing. The log grows all the time, and a repeated error differs in its
    /// numbers, so these are left out.
    pub(super) fn stable_part(&self) -> Self {
        let letters = |text: &String| text.chars().filter(|c| c.is_alphabetic()).collect();
        let error = self.error.as_ref().map(letters);
        let server_error = self.server_error.as_ref().map(letters);
        Self { error, server_error, since: UnixMs(0), log: Vec::new(), ..self.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_error_is_not_a_change() {
        let failing = |error: &str, at| ExporterReport {
            state: ExporterState::Failing,
            since: UnixMs(at),
            error: Some(error.into()),
            log: vec![format!("time={at}")],
            ..ExporterReport::default()
        };
        let known =
            failing("failed 2 times, next try in 1.0s: 07:00:01 no such user", 1).stable_part();
        assert_eq!(
            failing("failed 9 times, next try in 8.5s: 07:01:12 no such user", 2).stable_part(),
            known
        );
        assert_ne!(failing("there is no secret `mysql`", 2).stable_part(), known);
    }

    #[test]
    fn long_reports_are_truncated() {
        let mut sent = ExporterReport {
            error: Some("x".repeat(5000)),
            log: vec!["y".repeat(5000); 50],
            ..ExporterReport::default()
        };
        sent.bound();
        assert_eq!((sent.error.unwrap().len(), sent.log.len()), (ERROR_MAX, LOG_LINES));
        assert_eq!(sent.log[0].len(), TEXT_MAX);
    }
}
