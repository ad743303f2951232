//! `watchkeep notify`: a script sends a message to a receiver.

use super::{
    Common, api,
    client::Client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::anyhow;
use clap::{Args, ValueEnum};
use reqwest::Method;
use serde_json::{Value, json};
use std::io::{IsTerminal as _, Read as _};

/// The API's limit, in characters.
const TITLE_MAX: usize = 200;

/// Flags of `notify`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep notify ops \"Backup done\" \"12 GB in 4 minutes\"
  df -h | watchkeep notify ops \"Disks of $(hostname)\" --severity warning
  watchkeep notify ops \"Release 4.2\" --key r4.2 --link https://ci.example/42

Without TEXT it is read from standard input, when that is a pipe or a file.")]
pub(super) struct NotifyArgs {
    /// Name of the receiver
    receiver: String,
    /// Title, in one line
    title: String,
    /// Text
    text: Option<String>,
    /// Severity
    #[arg(long, value_name = "SEVERITY", value_enum, default_value_t)]
    severity: Severity,
    /// Link to add; may be repeated
    #[arg(long = "link", value_name = "URL")]
    links: Vec<String>,
    /// Messages with the same key are delivered only once
    #[arg(long, value_name = "KEY")]
    key: Option<String>,
}

#[derive(Debug, Clone, Copy, Default, ValueEnum)]
enum Severity {
    Critical,
    Warning,
    #[default]
    Info,
}

impl Severity {
    const fn as_str(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Info => "info",
        }
    }
}

pub(super) fn notify(common: &Common, args: NotifyArgs) -> Outcome {
    let client = Client::new(common)?;
    let text = match args.text {
        Some(text) => text,
        None => piped()?,
    };
    if args.title.chars().count() > TITLE_MAX {
        return Err(Stop::Failed(anyhow!("the title has more than {TITLE_MAX} characters")));
    }
    let links: Vec<Value> = args.links.iter().map(|url| json!({ "url": url })).collect();
    let form = json!({
        "receiver": args.receiver,
        "title": args.title,
        "text": text,
        "severity": args.severity.as_str(),
        "links": links,
    });
    let response = client.call(Method::POST, "/api/v1/messages", &|request| {
        let request = request.json(&form);
        match &args.key {
            Some(key) => request.header("idempotency-key", key),
            None => request,
        }
    })?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => output::line(&api::read::<api::PushedMessage>(&response)?.id)?,
    }
    Ok(Exit::Done)
}

/// The text on standard input, unless that is a terminal. Invalid UTF-8 is replaced.
fn piped() -> Result<String, Stop> {
    let stdin = std::io::stdin();
    if stdin.is_terminal() {
        return Ok(String::new());
    }
    let mut bytes = Vec::new();
    // More than any message may have, so that the server reports the limit.
    stdin.lock().take(1 << 19).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).trim_end().to_owned())
}
