//! `watchkeep status-page`: list the public pages, and write notes on them.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::cells,
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::json;

const COLUMNS: [&str; 4] = ["name", "title", "project", "url"];

/// `watchkeep status-page …`
#[derive(Debug, Args)]
pub(super) struct StatusPageArgs {
    #[command(subcommand)]
    command: StatusPageCommand,
}

#[derive(Debug, Subcommand)]
enum StatusPageCommand {
    /// List the status pages with their addresses
    #[command(after_help = "Example:\n  watchkeep status-page list")]
    List,
    /// Publish a note on a status page
    Note(NoteArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep status-page note acme \"Payments work again.\" --status resolved")]
struct NoteArgs {
    /// Name of the page
    page: String,
    /// Plain text, which every visitor can read
    text: String,
    /// Stage of the incident
    #[arg(long, default_value = "info")]
    #[arg(value_parser = ["investigating", "identified", "monitoring", "resolved", "info"])]
    status: String,
}

pub(super) fn run(common: &Common, args: &StatusPageArgs) -> Outcome {
    let client = Client::new(common)?;
    let list = client::run(async {
        let list = client.get("/api/v1/observed/status-pages", &[]).await?;
        if let StatusPageCommand::Note(note) = &args.command {
            let path = format!("/api/v1/status-pages/{}/notes", encode_segment(&note.page));
            client
                .change(Method::POST, &path, &json!({"text": note.text, "status": note.status}))
                .await?;
        }
        Ok(list)
    })?;
    let pages: api::StatusPageList = api::read(&list)?;
    match &args.command {
        StatusPageCommand::Note(note) => output::note(&format!("note added to {}", note.page)),
        StatusPageCommand::List if common.output == Format::Json => output::json(&list)?,
        StatusPageCommand::List => {
            output::line(&output::table_of(&COLUMNS, &pages.items, &|it| {
                cells![it.name, it.title, it.project, it.url]
            }))?;
        }
    }
    if !pages.allowed {
        output::note(
            "public pages are off; an admin allows them with `watchkeep settings set public_status_pages=true`",
        );
    }
    Ok(Exit::Done)
}
