//! `watchkeep audit`: lists, exports and verifies the audit log. An exported file is verified without a cluster.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
    table::{Cell as _, cells},
};
use anyhow::{Context as _, anyhow};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
use std::{
    fs::{File, OpenOptions},
    io::{BufRead as _, BufReader},
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};
use tokio::io::AsyncWriteExt as _;
use watchkeep_model::audit::{AuditFileHead, Walk, hex, parse_hex, parse_line};

/// `watchkeep audit …`
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep audit --outcome refused --since 2026-11-01T00:00:00Z
  watchkeep audit --kind rule-group --name web
  watchkeep audit --export audit.jsonl && watchkeep audit verify audit.jsonl")]
pub(super) struct AuditArgs {
    #[command(subcommand)]
    command: Option<AuditCommand>,
    /// Text anywhere in a record
    #[arg(long, value_name = "TEXT")]
    q: Option<String>,
    /// Only by this account, token/NAME or local/UID
    #[arg(long, value_name = "NAME")]
    actor: Option<String>,
    /// change, sign-in, token-make, …
    #[arg(long, value_name = "VERB")]
    verb: Option<String>,
    /// Only changes of objects of this kind
    #[arg(long, value_name = "KIND")]
    kind: Option<String>,
    /// Only changes of objects of this name
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// done or refused
    #[arg(long, value_name = "OUTCOME")]
    outcome: Option<String>,
    /// Not before this time, RFC 3339
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Before this time, RFC 3339
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// How many records at most
    #[arg(long, value_name = "N", default_value_t = 50)]
    limit: usize,
    /// Write all records to this new file, with their hashes
    #[arg(long, value_name = "FILE")]
    #[arg(conflicts_with_all = ["q", "actor", "verb", "kind", "name", "outcome", "since", "until", "limit"])]
    export: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
enum AuditCommand {
    /// Verify the chain of hashes, of the cluster or of an exported file
    Verify(VerifyArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep audit verify
  watchkeep audit verify audit.jsonl --head 1234:9f86d081884c7d65…

`watchkeep status` shows the head. Saved elsewhere, it proves later that no
record up to it was changed. Exit code 3: the chain is broken.")]
struct VerifyArgs {
    /// An exported file [default: ask the cluster]
    file: Option<PathBuf>,
    /// Saved NUMBER:HASH that the file must still contain
    #[arg(long, value_name = "HEAD", requires = "file")]
    head: Option<String>,
}

pub(super) fn run(common: &Common, args: &AuditArgs) -> Outcome {
    match (&args.command, &args.export) {
        (Some(AuditCommand::Verify(VerifyArgs { file: Some(file), head })), _) => {
            let verdict = verify_file(file, head.as_deref())?;
            print_verdict(common, &json!(verdict))
        }
        (Some(AuditCommand::Verify(_)), _) => {
            let client = Client::new(common)?;
            let verdict = client::run(client.get("/api/v1/audit/verify", &[]))?;
            print_verdict(common, &verdict)
        }
        (None, Some(file)) => client::run(export(common, file)),
        (None, None) => list(common, args),
    }
}

fn print_verdict(common: &Common, json: &Value) -> Outcome {
    let api::Verified { ok, n_records: n, first, last, head, broken, reason } = api::read(json)?;
    if common.output == Format::Json {
        output::json(json)?;
    } else if ok {
        output::line(&format!("{n} records verified, from {first}; head {last}:{head}"))?;
    } else {
        let reason = reason.unwrap_or_default();
        output::line(&format!(
            "BROKEN at record {}: {reason}\n{n} records before it fit; the last is \
                 {last}:{head}",
            broken.unwrap_or_default()
        ))?;
    }
    Ok(if ok { Exit::Done } else { Exit::Problems })
}

fn verify_file(path: &Path, head: Option<&str>) -> Result<api::Verified, Stop> {
    let shown = path.display().to_string();
    let file = File::open(path).with_context(|| format!("cannot open {shown}"))?;
    let mut lines = BufReader::new(file).lines();
    let first = lines.next().transpose().with_context(|| format!("cannot read {shown}"))?;
    let anchor = first.and_then(|line| serde_json::from_str::<AuditFileHead>(&line).ok());
    let anchor = anchor.and_then(|head| head.anchor()).ok_or_else(|| {
        anyhow!("{shown} is not an export of an audit: `watchkeep audit --export FILE` makes one")
    })?;
    let wanted = head.map(parse_head).transpose()?;
    let mut seen =
        wanted.filter(|(seq, hash)| (*seq, *hash) == (anchor.seq, anchor.hash)).is_some();
    let mut walk = Walk::from(anchor);
    let mut broken = None;
    for line in lines {
        let line = line.with_context(|| format!("cannot read {shown}"))?;
        let stepped = match parse_line(&line) {
            Some((hash, text)) => walk.step(&hash, text).map_err(|it| (it.seq, it.reason)),
            None => Err((walk.end().seq + 1, "a line of it is not a record".to_owned())),
        };
        if let Err(at) = stepped {
            broken = Some(at);
            break;
        }
        seen |= wanted == Some((walk.end().seq, walk.end().hash));
    }
    if let (None, Some((seq, _)), false) = (&broken, wanted, seen) {
        broken = Some((seq, "does not have the hash that was saved".to_owned()));
    }
    let (broken, reason) = broken.unzip();
    Ok(api::Verified {
        ok: broken.is_none(),
        n_records: walk.n_records(),
        first: anchor.seq + 1,
        last: walk.end().seq,
        head: hex(&walk.end().hash),
        broken,
        reason,
    })
}

fn parse_head(text: &str) -> Result<(u64, [u8; 32]), Stop> {
    let parsed = text
        .split_once(':')
        .and_then(|(seq, hash)| Some((seq.trim().parse().ok()?, parse_hex(hash)?)));
    parsed
        .ok_or_else(|| Stop::Usage("a head is NUMBER:HASH, as `watchkeep status` shows it".into()))
}

async fn export(common: &Common, to: &Path) -> Outcome {
    let client = Client::new(common)?;
    let mut response = client.send(Method::GET, "/api/v1/audit/export", |request| request).await?;
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(to);
    let file = file.with_context(|| format!("cannot make {}", to.display()))?;
    let mut file = tokio::fs::File::from_std(file);
    let written = async {
        while let Some(chunk) = response.chunk().await? {
            file.write_all(&chunk).await?;
        }
        file.sync_all().await?;
        anyhow::Ok(())
    };
    if let Err(error) = written.await {
        // A partial file would look complete.
        let _ = std::fs::remove_file(to);
        return Err(Stop::Failed(error.context("the export was interrupted")));
    }
    output::note(&format!("wrote {}", to.display()));
    Ok(Exit::Done)
}

fn list(common: &Common, args: &AuditArgs) -> Outcome {
    let client = Client::new(common)?;
    let given = [
        ("q", &args.q),
        ("actor", &args.actor),
        ("verb", &args.verb),
        ("kind", &args.kind),
        ("name", &args.name),
        ("outcome", &args.outcome),
        ("since", &args.since),
        ("until", &args.until),
    ];
    let given: Vec<(&str, &str)> =
        given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect();
    let items = client::run(pages(&client, &given, args.limit))?;
    if common.output == Format::Json {
        output::json(&json!({ "items": items }))?;
    } else {
        let records: Vec<api::AuditLine> = api::read(&items.into())?;
        let headings = ["seq", "time", "actor", "from", "what", "about", "outcome"];
        output::line(&output::table_of(&headings, &records, &row))?;
    }
    Ok(Exit::Done)
}

async fn pages(client: &Client, given: &[(&str, &str)], limit: usize) -> Result<Vec<Value>, Stop> {
    let mut items = Vec::new();
    let mut cursor: Option<String> = None;
    while items.len() < limit {
        let size = (limit - items.len()).min(1000).to_string();
        let mut query = given.to_vec();
        query.push(("limit", &size));
        query.extend(cursor.as_deref().map(|cursor| ("cursor", cursor)));
        let page = client.get("/api/v1/audit", &query).await?;
        items.extend(api::items::<Value>(&page)?);
        cursor = api::read::<api::AuditPage>(&page)?.next;
        if cursor.is_none() {
            break;
        }
    }
    Ok(items)
}

fn row(record: &api::AuditLine) -> Vec<String> {
    let times = if record.count > 1 { format!(" ×{}", record.count) } else { String::new() };
    let outcome = format!("{}{times} {}", record.outcome, record.code.cell());
    let actor = text_or(&record.actor, "(unknown)");
    cells![
        record.seq,
        record.at,
        actor,
        record.from,
        record.verb,
        about(record),
        outcome.trim_end()
    ]
}

fn about(record: &api::AuditLine) -> String {
    match &record.objects[..] {
        [] => record.about.as_ref().or(record.route.as_ref()).cell(),
        [one] => format!("{}/{}", one.kind, one.name),
        [first, ..] => {
            format!("{}/{} and {} more", first.kind, first.name, record.n_objects.saturating_sub(1))
        }
    }
}

#[cfg(test)]
#[path = "audit_tests.rs"]
mod tests;
