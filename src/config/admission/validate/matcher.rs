//! Alertmanager's matchers.

use super::{Code, Findings};
use watchkeep_model::matcher::{Matcher, MatcherError};

/// Records an error for each of `texts` at `path` that is not a valid matcher.
pub(super) fn check(findings: &mut Findings, path: &str, texts: &[String]) {
    for (position, text) in texts.iter().enumerate() {
        if let Err(error) = Matcher::parse(text) {
            let code = match error {
                MatcherError::Syntax { .. } => Code::Matcher,
                MatcherError::Pattern(_) => Code::Regex,
            };
            findings.spec(format_args!("{path}/{position}"), code, error.to_string());
        }
    }
}
