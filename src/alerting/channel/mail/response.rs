//! Classifies the result of an SMTP exchange. 4yz is retried. Providers also throttle with 5yz, so that is final only
//! where it is known to be permanent.

use super::super::reply::{no_connection, outcome, unreachable_host};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use lettre::transport::smtp::{Error as SmtpError, response::Response};
use std::{error::Error as _, str::Utf8Error};
use watchkeep_base::error_chain::find;
use watchkeep_egress::outgoing::ConnectError;
use watchkeep_model::secret::ReadSecretError;

/// Phrases by which providers report a rate limit, in lower case.
const RATE_LIMITS: &[&str] = &[
    "frequency limit",
    "rate limit",
    "sending limit",
    "too many connections",
    "too many messages",
];
/// Phrases that report an unknown address, including the enhanced codes of RFC 3463.
const UNKNOWN_RECIPIENT: &[&str] = &[
    "5.1.1 ",
    "5.1.2 ",
    "5.1.3 ",
    "5.1.10 ",
    "no such",
    "user unknown",
    "unknown user",
    "user not found",
    "mailbox not found",
    "not exist",
];
const MINUTE_MS: u64 = 60_000;

/// Why a mail was not accepted.
#[derive(Debug)]
pub(super) enum Failure {
    /// The server's address is blocked or cannot be resolved.
    Unreachable(ConnectError),
    /// STARTTLS is configured but not offered.
    NoStarttls,
    /// A password would cross the network in the clear.
    PasswordWithoutTls,
    /// The password's secret cannot be read.
    Secret(ReadSecretError),
    /// No OAuth token could be obtained, or the server rejected it.
    Token(Outcome),
    /// The server lacks what this mail needs.
    Unsupported(&'static str),
    /// The recipient was rejected, temporarily or permanently.
    Recipient(SmtpError),
    /// Any other SMTP error, or a broken connection.
    Smtp(SmtpError),
}

impl From<SmtpError> for Failure {
    fn from(error: SmtpError) -> Self {
        Self::Smtp(error)
    }
}

/// The first server has accepted the mail; we know nothing of its further delivery.
pub(super) fn accepted(response: &Response) -> Outcome {
    let lines: Vec<&str> = response.message().collect();
    let accepted =
        outcome(Class::Accepted, format!("the mail server accepted it: {}", lines.join(" ")));
    Outcome { status: response.code().to_string().parse().ok(), ..accepted }
}

/// `content_sent`: the content had been sent when it failed.
pub(super) fn classify(failure: &Failure, content_sent: bool) -> Outcome {
    match failure {
        Failure::Unreachable(why) => unreachable_host(why),
        Failure::NoStarttls => {
            let reason = "the mail server does not offer STARTTLS, and mail is not sent without it";
            outcome(Class::Retry, reason).because(Cause::Settings, reason)
        }
        Failure::PasswordWithoutTls => {
            let reason = "a password is not sent without TLS: set `tls`, or remove `username`";
            outcome(Class::Rejected, reason).because(Cause::Settings, reason)
        }
        Failure::Secret(why) => {
            outcome(Class::Retry, format!("the password cannot be used: {why}"))
                .because(Cause::Settings, why.to_string())
        }
        Failure::Token(failed) => failed.clone(),
        Failure::Unsupported(what) => {
            let what = format!("the mail server does not support {what}");
            outcome(Class::Rejected, what.as_str()).because(Cause::Refused, what)
        }
        Failure::Recipient(error) => classify_smtp_error(
            "the mail server rejected the recipient",
            Cause::Recipient,
            error,
            false,
        ),
        Failure::Smtp(error) => classify_smtp_error(
            "the mail server rejected the mail",
            Cause::Refused,
            error,
            content_sent,
        ),
    }
}

fn classify_smtp_error(
    summary: &str,
    cause: Cause,
    error: &SmtpError,
    content_sent: bool,
) -> Outcome {
    let error_text = root(error);
    let Some(code) = error.status().and_then(|code| code.to_string().parse::<u16>().ok()) else {
        return without_code(error, error_text, content_sent);
    };
    let lower = error_text.to_ascii_lowercase();
    let has = |phrases: &[&str]| phrases.iter().any(|phrase| lower.contains(phrase));
    let account = "the mail server rejected the account or its password";
    let (class, cause, summary) = match code {
        // Before rate limits: QQ Mail's 535 names one among several possible reasons.
        530 | 534 | 535 | 538 => (Class::Rejected, Cause::Credentials, account),
        _ if has(RATE_LIMITS) => {
            (Class::Limited, Cause::TooMany, "the mail server's rate limit is reached")
        }
        421 => (Class::Retry, Cause::Busy, "the mail server is closing"),
        454 => (Class::Retry, Cause::Credentials, account),
        // Greylisting outlasts the few retries of a soft refusal.
        ..500 => (Class::Retry, Cause::Busy, summary),
        _ if cause == Cause::Recipient && has(UNKNOWN_RECIPIENT) => {
            (Class::Rejected, cause, summary)
        }
        552 if cause == Cause::Refused => (Class::Rejected, Cause::TooLong, summary),
        _ => (Class::Retry, Cause::Refused, summary),
    };
    let failed = outcome(class, format!("{summary}: {error_text} (SMTP {code})"))
        .because(cause, format!("SMTP {code}: {error_text}"));
    let wait_ms = (class == Class::Limited).then_some(MINUTE_MS);
    Outcome { status: Some(code), wait_ms, ..failed }
}

/// The exchange broke, or a response could not be read.
fn without_code(error: &SmtpError, error_text: String, content_sent: bool) -> Outcome {
    if content_sent {
        outcome(Class::Unknown, format!("{error_text}; the mail may have been accepted"))
            .because(Cause::NoAnswer, error_text)
    } else if find::<Utf8Error>(error).is_some() {
        // The library drops such a response, and its code with it.
        Outcome::unrecognized(
            "the mail server's response is not in UTF-8; QQ Mail responds so if the password is not \
             the account's authorisation code",
        )
    } else if error_text.contains("HandshakeFailure") {
        let what = "the mail server has no TLS cipher in common with Watchkeep: it may offer only RSA \
                    key exchange, which is not supported; send through a relay such as Postfix";
        outcome(Class::Retry, what).because(Cause::Settings, what)
    } else if error.is_client() {
        outcome(Class::Rejected, error_text.as_str()).because(Cause::Refused, error_text)
    } else {
        no_connection(&error_text)
    }
}

/// The text of the innermost error, from the server, the TLS library or the operating system.
fn root(error: &SmtpError) -> String {
    let Some(mut last) = error.source() else { return error.to_string() };
    while let Some(next) = last.source() {
        last = next;
    }
    last.to_string()
}
