//! `watchkeep storage import`: brings the blocks of an old Prometheus into the cluster.

mod report;

use crate::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    terminal,
};
use anyhow::{Context as _, anyhow};
use clap::Args;
use report::Report;
use reqwest::{Body, Method, RequestBuilder};
use serde_json::json;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Seek as _,
    path::{Path, PathBuf},
};
use tokio_util::{bytes::Bytes, io::ReaderStream};
use watchkeep_tsdb::{
    block::{self, Block, INDEX},
    index::{self, RewrittenIndex},
    owners::Owners,
    plan::{self, Action, Step},
};

const PATH: &str = "/api/v1/storage/import";
const READ_BYTES: usize = 256 << 10;

/// Flags of `storage import`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep storage import /var/lib/prometheus --dry-run
      what would be imported, and what the retention would delete
  watchkeep storage import /var/lib/prometheus --project shop --yes

Import prometheus.yml first: old series keep their target's label project, or get the one it has today.
The folder is only read. Run the command again to continue after an interruption.
Exit code 3 when blocks are left out.")]
pub(super) struct ImportArgs {
    /// The data folder of the old Prometheus, or a snapshot of it
    #[arg(value_name = "DIR")]
    dir: PathBuf,
    /// The project of series whose job is not scraped any more
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
    /// Show the plan and send nothing
    #[arg(long)]
    dry_run: bool,
    /// Do not ask
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(common: &Common, args: &ImportArgs) -> Outcome {
    let mut report = Report { has_wal: args.dir.join("wal").is_dir(), ..Report::default() };
    let blocks = read_blocks(&args.dir, &mut report)?;
    let client = Client::new(common)?;
    client::run(async {
        let sources: BTreeMap<_, _> =
            blocks.iter().map(|it| (&it.meta.ulid, &it.meta.compaction.sources)).collect();
        let request = json!({"blocks": sources, "project": args.project});
        let api::BlockImportPlan { destination, present } =
            api::read(&client.change(Method::POST, PATH, &request).await?)?;
        report.steps = plan::plan(blocks, &present, &destination);
        report.destination = destination;
        check_indices(&mut report);
        match common.output {
            Format::Json => output::json(&report.json())?,
            Format::Table => output::line(&report.text())?,
        }
        if !args.dry_run && report.with(Action::Import).next().is_some() {
            if !args.yes && !terminal::confirm("Import these blocks?")? {
                return Err(Stop::Failed(anyhow!("nothing was imported: confirm with `--yes`")));
            }
            send_all(&client, &report).await?;
        }
        Ok(if report.is_complete() { Exit::Done } else { Exit::Problems })
    })
}

fn read_blocks(dir: &Path, report: &mut Report) -> Result<Vec<Block>, Stop> {
    let found = block::scan(dir).with_context(|| format!("cannot read {}", dir.display()))?;
    if found.is_empty() {
        return Err(Stop::Failed(anyhow!(
            "{} holds no blocks: name the folder of `--storage.tsdb.path`, which has `wal` and folders with names like 01J…",
            dir.display()
        )));
    }
    let mut blocks = Vec::new();
    for (id, block) in found {
        match block
            .map_err(|error| error.to_string())
            .and_then(|it| it.check_importable().map(|()| it).map_err(|error| error.to_string()))
        {
            Ok(block) => blocks.push(block),
            Err(why) => report.unreadable.push((id, why)),
        }
    }
    Ok(blocks)
}

fn rewrite(block: &Block, owners: &Owners) -> anyhow::Result<RewrittenIndex> {
    let old = fs::read(block.dir.join(INDEX)).context(INDEX)?;
    Ok(index::rewrite(&old, &block.chunk_file_sizes(), owners)?)
}

/// Rewrites each index once as a dry run. Labels cannot be corrected later, so the plan has to show them.
fn check_indices(report: &mut Report) {
    let total = report.with(Action::Import).count();
    let mut done = 0;
    report.steps.retain(|step| {
        if step.action != Action::Import {
            return true;
        }
        done += 1;
        output::note(&format!("checking block {done} of {total}"));
        match rewrite(&step.block, &report.destination.owners) {
            Ok(index) => {
                report.displaced.extend(index.displaced);
                for (project, count) in index.projects {
                    let most = report.series.entry(project).or_default();
                    *most = count.max(*most);
                }
                true
            }
            Err(error) => {
                report.unreadable.push((step.block.meta.ulid.clone(), format!("{error:#}")));
                false
            }
        }
    });
}

async fn send_all(client: &Client, report: &Report) -> Result<(), Stop> {
    let steps: Vec<&Step> = report.with(Action::Import).collect();
    let total: u64 = steps.iter().map(|step| step.block.bytes()).sum();
    let mut sent = 0;
    for (n, step) in steps.iter().enumerate() {
        let mut progress = |bytes: u64| {
            sent += bytes;
            let sent = super::size(sent);
            let total = super::size(total);
            output::note(&format!("block {} of {}: {sent} of {total} sent", n + 1, steps.len()));
        };
        send(client, step, &report.destination.owners, &mut progress).await.inspect_err(|_| {
            output::note(&format!(
                "stopped after {n} of {} blocks; run the command again to continue",
                steps.len()
            ));
        })?;
    }
    let wait = if report.destination.long_term { "five minutes" } else { "a minute" };
    output::note(&format!("imported; graphs show it within {wait}"));
    Ok(())
}

async fn send(
    client: &Client,
    step: &Step,
    owners: &Owners,
    progress: &mut impl FnMut(u64),
) -> Result<(), Stop> {
    let Step { block, group, .. } = step;
    let url = format!("{PATH}/{}", block.meta.ulid);
    let mut meta = block.meta.clone();
    for file in &mut meta.thanos.files {
        let path = block.dir.join(&file.rel_path);
        let source_bytes = file.size_bytes;
        let shown = || format!("cannot read {}", path.display());
        let query = [("file", file.rel_path.as_str())];
        let prepare = |request: RequestBuilder| {
            request.query(&query).header("content-type", "application/octet-stream")
        };
        if file.rel_path == INDEX {
            let index = Bytes::from(rewrite(block, owners).with_context(shown)?.bytes);
            file.size_bytes = index.len() as u64;
            client.send(Method::PUT, &url, |request| prepare(request).body(index.clone())).await?;
        } else {
            let source = File::open(&path).with_context(shown)?;
            // If the file cannot be read again for another node, the commit finds it incomplete.
            let fill = |request| match source
                .try_clone()
                .and_then(|mut it| it.rewind().map(|()| it))
            {
                Ok(source) => {
                    let parts =
                        ReaderStream::with_capacity(tokio::fs::File::from_std(source), READ_BYTES);
                    prepare(request).body(Body::wrap_stream(parts))
                }
                Err(_) => prepare(request),
            };
            client.send(Method::PUT, &url, fill).await?;
        }
        progress(source_bytes);
    }
    client
        .send(Method::POST, &url, |request| request.query(&[("group", group)]).json(&meta))
        .await?;
    Ok(())
}
