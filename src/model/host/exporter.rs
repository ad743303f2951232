//! What a host says of one exporter that was declared for it.

use super::{TEXT_MAX, WORDS_MAX, cut};
use crate::UnixMs;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lines of its log that are told.
pub const LOG_LINES: usize = 8;

/// How an exporter does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ExporterState {
    /// It answers.
    Running,
    /// It was started, and does not answer yet.
    Starting,
    /// It ends again and again, or does not answer any more.
    Failing,
    /// It cannot be started: the error says what is missing.
    #[default]
    Waiting,
}

/// One exporter on one host.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ExporterReport {
    /// How it does.
    pub state: ExporterState,
    /// Of its program; empty while there is none.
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
    /// The end of its log, the oldest line first.
    pub log: Vec<String>,
}

impl ExporterReport {
    /// Somebody should look at it.
    #[must_use]
    pub const fn is_down(&self) -> bool {
        matches!(self.state, ExporterState::Failing | ExporterState::Waiting)
    }

    pub(super) fn bound(&mut self) {
        self.version = cut(&self.version, TEXT_MAX);
        self.error = self.error.take().map(|text| cut(&text, WORDS_MAX));
        self.log.truncate(LOG_LINES);
        self.log.iter_mut().for_each(|line| *line = cut(line, TEXT_MAX));
    }

    /// What of it is news when it changes. A log grows all the time, and an error that comes again has
    /// other numbers in it.
    pub(super) fn gist(&self) -> Self {
        let words = |text: &String| text.chars().filter(|c| c.is_alphabetic()).collect();
        let error = self.error.as_ref().map(words);
        Self { error, since: UnixMs(0), log: Vec::new(), ..self.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_that_comes_again_is_no_news() {
        let failing = |error: &str, at| ExporterReport {
            state: ExporterState::Failing,
            since: UnixMs(at),
            error: Some(error.into()),
            log: vec![format!("time={at}")],
            ..ExporterReport::default()
        };
        let known = failing("failed 2 times, next try in 1.0s: 07:00:01 no such user", 1).gist();
        assert_eq!(
            failing("failed 9 times, next try in 8.5s: 07:01:12 no such user", 2).gist(),
            known
        );
        assert_ne!(failing("there is no secret `mysql`", 2).gist(), known);
    }

    #[test]
    fn what_a_host_sends_is_cut() {
        let mut sent = ExporterReport {
            error: Some("x".repeat(5000)),
            log: vec!["y".repeat(5000); 50],
            ..ExporterReport::default()
        };
        sent.bound();
        assert_eq!((sent.error.unwrap().len(), sent.log.len()), (WORDS_MAX, LOG_LINES));
        assert_eq!(sent.log[0].len(), TEXT_MAX);
    }
}
