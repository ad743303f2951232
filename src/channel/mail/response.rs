//! What an SMTP exchange means for a delivery: 4yz is tried again, 5yz is final (RFC 5321 §4.2.1).

use super::super::reply::{no_connection, no_way, outcome};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use lettre::transport::smtp::{Error as SmtpError, response::Response};
use std::error::Error as _;
use watchkeep_egress::outgoing::ConnectError;

/// Why a mail was not taken, as far as known.
#[derive(Debug)]
pub(super) enum Failure {
    /// The server may not be connected to, or has no address.
    NoWay(ConnectError),
    /// STARTTLS was asked for and is not offered.
    NoStarttls,
    /// A password would cross the network in the clear.
    Clear,
    /// The password cannot be had.
    Secret(String),
    /// There is no token to sign in with, or the server refuses it.
    Token(Outcome),
    /// The server lacks what this mail needs.
    Unsupported(&'static str),
    /// The recipient was refused, for now or for good.
    Recipient(SmtpError),
    /// Anything else the server said, or the connection broke.
    Smtp(SmtpError),
}

impl From<SmtpError> for Failure {
    fn from(error: SmtpError) -> Self {
        Self::Smtp(error)
    }
}

/// The first hop has it; nothing is known of what comes after.
pub(super) fn taken(response: &Response) -> Outcome {
    let words: Vec<&str> = response.message().collect();
    let accepted =
        outcome(Class::Accepted, format!("the mail server accepted it: {}", words.join(" ")));
    Outcome { status: response.code().to_string().parse().ok(), ..accepted }
}

/// `content_sent`: the content had been sent when it failed.
pub(super) fn classify(failure: &Failure, content_sent: bool) -> Outcome {
    match failure {
        Failure::NoWay(why) => no_way(why),
        Failure::NoStarttls => {
            let what = "the mail server does not offer STARTTLS, and mail is not sent without it";
            outcome(Class::Retry, what).because(Cause::Settings, what)
        }
        Failure::Clear => {
            let what = "a password is not sent without TLS: set `tls`, or remove `username`";
            outcome(Class::Rejected, what).because(Cause::Settings, what)
        }
        Failure::Secret(why) => {
            outcome(Class::Retry, format!("the password cannot be used: {why}"))
                .because(Cause::Settings, why.as_str())
        }
        Failure::Token(told) => told.clone(),
        Failure::Unsupported(what) => {
            let what = format!("the mail server does not support {what}");
            outcome(Class::Rejected, what.as_str()).because(Cause::Refused, what)
        }
        Failure::Recipient(error) => {
            said("the mail server rejected the recipient", Cause::Recipient, error, false)
        }
        Failure::Smtp(error) => {
            said("the mail server rejected the mail", Cause::Refused, error, content_sent)
        }
    }
}

fn said(what: &str, cause: Cause, error: &SmtpError, content_sent: bool) -> Outcome {
    let words = root(error);
    let Some(code) = error.status().and_then(|code| code.to_string().parse::<u16>().ok()) else {
        return if content_sent {
            outcome(Class::Unknown, format!("{words}; the mail may have been accepted"))
                .because(Cause::NoAnswer, words)
        } else if error.is_client() {
            outcome(Class::Rejected, words.as_str()).because(Cause::Refused, words)
        } else {
            no_connection(&words)
        };
    };
    let class = if error.is_permanent() { Class::Rejected } else { Class::Retry };
    let (what, cause) = match code {
        421 => ("the mail server is closing", Cause::Busy),
        454 | 530 | 534 | 535 | 538 => {
            ("the mail server rejected the account or its password", Cause::Credentials)
        }
        _ => (what, cause),
    };
    let told = outcome(class, format!("{what}: {words} (SMTP {code})"))
        .because(cause, format!("SMTP {code}: {words}"));
    Outcome { status: Some(code), ..told }
}

/// The innermost cause: the server's, the TLS library's or the operating system's words.
fn root(error: &SmtpError) -> String {
    let Some(mut last) = error.source() else { return error.to_string() };
    while let Some(next) = last.source() {
        last = next;
    }
    last.to_string()
}
