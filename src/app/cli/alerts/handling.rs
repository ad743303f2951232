//! `watchkeep alert ack`, `assign`, `comment`, `release`.

use super::super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::Args;
use reqwest::Method;
use serde_json::{Value, json};

/// Flags of `alert ack`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert ack 2f1c9a60e5b7d384 --comment \"looking at the disk\"")]
pub(super) struct AckArgs {
    /// Fingerprint of the alert
    fingerprint: String,
    /// Even if another person is handling it
    #[arg(long)]
    take_over: bool,
    /// Comment on it
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    comment: String,
}

/// Flags of `alert assign`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert assign 2f1c9a60e5b7d384 ann")]
pub(super) struct AssignArgs {
    /// Fingerprint of the alert
    fingerprint: String,
    /// Name of an account or a contact
    to: String,
    /// Comment on it
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    comment: String,
}

/// Flags of `alert comment`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert comment 2f1c9a60e5b7d384 \"the new disk comes at noon\"")]
pub(super) struct CommentArgs {
    /// Fingerprint of the alert
    fingerprint: String,
    /// Comment
    text: String,
}

/// Flags of `alert release`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert release 2f1c9a60e5b7d384 --comment \"my shift ends\"")]
pub(super) struct ReleaseArgs {
    /// Fingerprint of the alert
    fingerprint: String,
    /// Comment on it
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    comment: String,
}

pub(super) fn ack(common: &Common, args: &AckArgs) -> Outcome {
    let form = json!({ "take_over": args.take_over, "comment": args.comment });
    act(common, &args.fingerprint, "acknowledge", &form)
}

pub(super) fn assign(common: &Common, args: &AssignArgs) -> Outcome {
    let form = json!({ "to": args.to, "comment": args.comment });
    act(common, &args.fingerprint, "assign", &form)
}

pub(super) fn comment(common: &Common, args: &CommentArgs) -> Outcome {
    act(common, &args.fingerprint, "comment", &json!({ "text": args.text }))
}

pub(super) fn release(common: &Common, args: &ReleaseArgs) -> Outcome {
    act(common, &args.fingerprint, "release", &json!({ "comment": args.comment }))
}

fn act(common: &Common, fingerprint: &str, action: &str, form: &Value) -> Outcome {
    let client = Client::new(common)?;
    let path = format!("/api/v1/alerts/{}/{action}", encode_segment(fingerprint));
    let response = client::run(client.change(Method::POST, &path, form))?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => match api::read::<api::AlertHolder>(&response)?.acknowledged {
            Some(by) => output::note(&format!("{} is handling the alert", by.name)),
            None => output::note("nobody is handling the alert"),
        },
    }
    Ok(Exit::Done)
}
