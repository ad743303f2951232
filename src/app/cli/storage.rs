//! `watchkeep storage`: shows and tests long-term storage.

mod import;

use super::{
    Common, api,
    apply::{apply_one, print, read_all},
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
    table::cells,
    terminal,
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
use std::path::PathBuf;
use watchkeep_admission::document;
use watchkeep_model::Kind;

/// Flags of `storage`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep storage
      where series are kept for years, and how much has arrived there
  watchkeep storage try
      write, read, list and delete a small object there
  watchkeep storage import /var/lib/prometheus
      bring the history of an old Prometheus

Exit code 3 when something does not work.")]
pub(super) struct StorageArgs {
    #[command(subcommand)]
    command: Option<StorageCommand>,
}

#[derive(Debug, Subcommand)]
enum StorageCommand {
    /// Test it by writing, reading, listing and deleting a small object
    #[command(after_help = "Examples:
  watchkeep storage try
  watchkeep storage try -f settings.yaml
      the place of these settings, before they are applied")]
    Try {
        /// File with settings, or - for standard input [default: the cluster's]
        #[arg(short, long, value_name = "FILE")]
        file: Option<PathBuf>,
    },
    /// Bring the history of an old Prometheus into the cluster
    Import(import::ImportArgs),
    /// Stop using long-term storage; the blocks in it are not deleted
    #[command(after_help = "Example:\n  watchkeep storage remove")]
    Remove {
        /// Do not ask
        #[arg(long)]
        yes: bool,
    },
}

pub(super) fn run(common: &Common, args: &StorageArgs) -> Outcome {
    match &args.command {
        None => state(common),
        Some(StorageCommand::Try { file }) => try_storage(common, file.as_ref()),
        Some(StorageCommand::Import(args)) => import::run(common, args),
        Some(StorageCommand::Remove { yes }) => remove(common, *yes),
    }
}

fn remove(common: &Common, yes: bool) -> Outcome {
    let client = Client::new(common)?;
    let stored = client::run(client.settings())?;
    let mut spec = stored.as_ref().map(|it| (*it.spec).clone()).unwrap_or_default();
    if spec.as_object_mut().and_then(|spec| spec.remove("storage")).is_none() {
        output::note("the cluster has no long-term storage");
        return Ok(Exit::Done);
    }
    let settings = crate::settings::document(stored.as_ref(), &spec);
    let why = "long-term storage removed";
    if !yes {
        print(common, &apply_one(&client, &settings, why, true)?, true)?;
        if !terminal::confirm("Stop using long-term storage?")? {
            let message = "nothing was changed: confirm with `--yes`";
            return Err(Stop::Failed(anyhow::anyhow!(message)));
        }
    }
    print(common, &apply_one(&client, &settings, why, false)?, false)?;
    Ok(Exit::Done)
}

fn state(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let json = client::run(client.get("/api/v1/storage", &[]))?;
    let state: api::StorageState = api::read(&json)?;
    match common.output {
        Format::Json => output::json(&json)?,
        Format::Table => output::line(&state_text(&state))?,
    }
    let is_idle = state.kind.is_some() && state.uploads.is_empty();
    let is_bad = is_idle
        || state.uploads.iter().any(|it| !it.error.is_empty())
        || state.stores.iter().any(|it| !it.error.is_empty())
        || state.compact.iter().any(|it| !it.error.is_empty() || it.halted)
        || state
            .nodes
            .iter()
            .any(|it| !it.error.is_empty() || it.state != api::StorageNodeState::Ready);
    Ok(if is_bad { Exit::Problems } else { Exit::Done })
}

fn state_text(state: &api::StorageState) -> String {
    let headings = ["node", "program", "blocks", "size", "from", "to", "error"];
    let local = section("only on the node's own disk", &headings, &state.local_only, &|it| {
        let blocks = count(it.blocks as u64, &it.error);
        let size = measured(it.size, &it.error, size);
        cells![it.node, it.program, blocks, size, it.from, it.to, it.error]
    });
    if state.kind.is_none() {
        return format!("no place is declared; see `watchkeep manual storage`\n{local}");
    }
    let headings = ["node", "state", "free", "pieces", "waiting", "error"];
    let nodes = section("nodes (FREE is that of the disk)", &headings, &state.nodes, &|it| {
        let count = |number| count(number, &it.error);
        let free = it.free.map(|free| measured(free, &it.error, |it| format!("{} GiB", it >> 30)));
        cells![it.node, it.state, free, count(it.pieces), count(it.waiting), it.error]
    });
    let blocks = state.blocks.as_ref().map(blocks_text).unwrap_or_default();
    format!("series are kept in {}\n{}{blocks}{nodes}{local}", state.place, thanos_text(state))
}

fn thanos_text(state: &api::StorageState) -> String {
    let headings = ["node", "program", "blocks", "last", "error"];
    let uploads =
        section("uploads (since each sidecar started)", &headings, &state.uploads, &|it| {
            cells![it.node, it.program, count(it.blocks, &it.error), it.last, it.error]
        });
    let uploads = text_or(&uploads, "\nno node runs Thanos, so nothing is uploaded\n");
    let stores =
        section("stores", &["node", "blocks", "left out", "error"], &state.stores, &|it| {
            cells![it.node, count(it.blocks, &it.error), count(it.left_out, &it.error), it.error]
        });
    let headings = ["node", "halted", "runs", "made", "waiting", "error"];
    let compact = section("compact", &headings, state.compact.as_slice(), &|it| {
        let count = |number| count(number, &it.error);
        cells![it.node, it.halted, count(it.runs), count(it.made), count(it.waiting), it.error]
    });
    let compact = text_or(&compact, "\ncompact\nnobody compacts at the moment\n");
    format!("{uploads}{stores}{compact}")
}

fn blocks_text(blocks: &api::StorageBlocks) -> String {
    let title = format!("times without metrics ({})", blocks.gaps_total);
    let mut text = section(&title, &["from", "to", "program"], &blocks.gaps, &|it| {
        cells![it.from, it.to, it.program]
    });
    let title = format!("times in two blocks ({})", blocks.overlaps_total);
    text += &section(&title, &["from", "to", "program", "blocks"], &blocks.overlaps, &|it| {
        cells![it.from, it.to, it.program, it.blocks.join(" ")]
    });
    if let n @ 1.. = blocks.foreign {
        text += &format!("\nblocks of another cluster, which graphs show, too: {n}\n");
    }
    text
}

/// A table under a title; nothing without items.
fn section<T>(
    title: &str,
    headings: &[&str],
    items: &[T],
    row: &dyn Fn(&T) -> Vec<String>,
) -> String {
    match items {
        [] => String::new(),
        _ => format!("\n{title}\n{}", output::table_of(headings, items, row)),
    }
}

/// Figures of a program that does not respond arrive as 0.
fn measured(number: u64, error: &str, text: fn(u64) -> String) -> String {
    if number == 0 && !error.is_empty() { "?".to_owned() } else { text(number) }
}

fn count(number: u64, error: &str) -> String {
    measured(number, error, |it| it.to_string())
}

fn try_storage(common: &Common, file: Option<&PathBuf>) -> Outcome {
    let body = match file {
        None => json!({}),
        Some(file) => json!({ "place": place(&read_all(std::slice::from_ref(file))?)? }),
    };
    let client = Client::new(common)?;
    let tried = client::run(client.change(Method::POST, "/api/v1/storage/check", &body))?;
    let api::StorageChecked { steps } = api::read(&tried)?;
    let headings = ["step", "went", "took ms", "why"];
    match common.output {
        Format::Json => output::json(&tried)?,
        Format::Table => output::line(&output::table_of(&headings, &steps, &|it| {
            cells![it.step, it.verdict, it.took_ms, it.why]
        }))?,
    }
    let is_bad = steps.iter().any(|step| step.verdict == api::Verdict::Bad);
    Ok(if is_bad { Exit::Problems } else { Exit::Done })
}

/// The place that settings in a text declare.
fn place(text: &str) -> Result<Value, Stop> {
    let parsed = document::parse_yaml(text);
    if let Some(error) = parsed.errors.first() {
        return Err(Stop::Usage(error.to_string()));
    }
    let mut settings = parsed.puts.iter().filter(|put| put.declared.kind == Kind::Settings);
    let place = settings.find_map(|put| put.declared.spec.pointer("/storage/place").cloned());
    place.ok_or_else(|| Stop::Usage("there are no settings with `storage` in it".to_owned()))
}

fn size(bytes: u64) -> String {
    let units = [(30, "GiB"), (20, "MiB")];
    let (shift, unit) =
        units.into_iter().find(|(shift, _)| bytes >> shift >= 10).unwrap_or((10, "KiB"));
    format!("{} {unit}", bytes.div_ceil(1 << shift))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_place_is_taken_from_settings() {
        let text = "kind: project\nname: shop\nspec: {}\n---\nkind: settings\nname: default\n\
            spec: {storage: {place: {type: directory, directory: /srv/blocks}}}\n";
        let found = place(text).unwrap();
        assert_eq!(found, json!({"type": "directory", "directory": "/srv/blocks"}));
        for other in ["kind: project\nname: shop\nspec: {}\n", "kind: [\n"] {
            assert!(matches!(place(other), Err(Stop::Usage(_))), "{other}");
        }
    }

    #[test]
    fn the_state_says_who_halted() {
        assert!(state_text(&api::sample(json!({"type": null}))).contains("no place is declared"));
        let state = api::sample(json!({"type": "s3", "place": "s3.example/metrics", "uploads": [
            {"node": "a", "program": "prometheus", "blocks": 3, "last": null, "error": ""}],
            "stores": [{"node": "d", "blocks": 0, "left_out": 0, "error": "unreachable"}],
            "compact": {"node": "b", "halted": true, "error": "overlaps"},
            "blocks": {"gaps": [], "gaps_total": 0, "foreign": 4, "overlaps_total": 21, "overlaps": [
                {"from": "06:00", "to": "08:00", "program": null, "blocks": ["01A", "01B"]}]}}));
        let text = state_text(&state);
        assert!(text.contains("a     prometheus  3") && text.contains("overlaps"), "{text}");
        assert!(!text.contains("nodes") && !text.contains("without metrics"), "{text}");
        assert!(text.contains("d     ?       ?"), "{text}");
        assert!(text.contains("two blocks (21)") && text.contains("01A 01B"), "{text}");
        assert!(text.contains("another cluster, which graphs show, too: 4"), "{text}");
        let site = api::sample(json!({"type": "site", "place": "Garage (9 GiB)", "uploads": [],
            "stores": [], "compact": null,
            "nodes": [{"node": "c", "state": "ready", "free": 81_003_266_048_u64}]}));
        assert!(state_text(&site).contains("c     ready  75 GiB"), "{}", state_text(&site));
        assert!(state_text(&site).contains("no node runs Thanos"), "{}", state_text(&site));
    }
}
