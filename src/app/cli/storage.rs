//! `watchkeep storage`: shows and tests long-term storage.

mod import;

use super::{
    Common,
    apply::{apply_one, print, read_all},
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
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
    let found = client::run(client.get("/api/v1/settings", &[]))?;
    let stored = &found["items"][0];
    let mut spec = stored["spec"].clone();
    if spec.as_object_mut().and_then(|spec| spec.remove("storage")).is_none() {
        output::note("the cluster has no long-term storage");
        return Ok(Exit::Done);
    }
    let labels = stored.get("labels").cloned().unwrap_or_else(|| json!({}));
    let settings = json!({"kind": "settings", "name": "default", "labels": labels, "spec": spec,
        "if_match": stored["revision"]});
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
    let state = client::run(client.get("/api/v1/storage", &[]))?;
    match common.output {
        Format::Json => output::json(&state)?,
        Format::Table => output::line(&state_text(&state))?,
    }
    let has_error = |item: &Value| item["error"].as_str().is_some_and(|error| !error.is_empty());
    let items = [&state["uploads"], &state["stores"], &state["nodes"]]
        .into_iter()
        .filter_map(Value::as_array);
    let is_idle = !state["type"].is_null() && uploads_nothing(&state);
    let is_bad = is_idle
        || items.flatten().any(has_error)
        || has_error(&state["compact"])
        || state["compact"]["halted"] == true
        || state["nodes"].as_array().into_iter().flatten().any(|node| node["state"] != "ready");
    Ok(if is_bad { Exit::Problems } else { Exit::Done })
}

/// True if no node runs Thanos.
fn uploads_nothing(state: &Value) -> bool {
    state["uploads"].as_array().is_none_or(Vec::is_empty)
}

fn state_text(state: &Value) -> String {
    let local = match state["local_only"].as_array() {
        Some(items) if !items.is_empty() => {
            let fields = ["node", "program", "blocks", "size", "from", "to", "error"];
            format!("\nonly on the node's own disk\n{}", table(&state["local_only"], &fields))
        }
        _ => String::new(),
    };
    if state["type"].is_null() {
        return format!("no place is declared; see `watchkeep manual storage`\n{local}");
    }
    let part = |name: &str, note: &str, fields: &[&str]| match state[name].as_array() {
        Some(items) if !items.is_empty() => {
            format!("\n{name}{note}\n{}", table(&state[name], fields))
        }
        _ => String::new(),
    };
    let uploads = match uploads_nothing(state) {
        true => "\nno node runs Thanos, so nothing is uploaded\n".to_owned(),
        false => part(
            "uploads",
            " (since each sidecar started)",
            &["node", "program", "blocks", "last", "error"],
        ),
    };
    let stores = part("stores", "", &["node", "blocks", "left_out", "error"]);
    let compact = json!([state["compact"]]);
    let compact = match state["compact"].is_null() {
        true => "nobody compacts at the moment\n".to_owned(),
        false => table(&compact, &["node", "halted", "runs", "made", "waiting", "error"]),
    };
    let place = cell(&state["place"]);
    let known = &state["blocks"];
    let times = |title: &str, field: &str, fields: &[&str]| match known[field].as_array() {
        Some(times) if !times.is_empty() => {
            let total = cell(&known[format!("{field}_total")]);
            format!("\n{title} ({total})\n{}", table(&known[field], fields))
        }
        _ => String::new(),
    };
    let gaps = times("times without metrics", "gaps", &["from", "to", "program"]);
    let overlaps = ["from", "to", "program", "blocks"];
    let overlaps = times("times in two blocks", "overlaps", &overlaps);
    let foreign = match known["foreign"].as_u64() {
        Some(n @ 1..) => format!("\nblocks of another cluster, which graphs show, too: {n}\n"),
        _ => String::new(),
    };
    let nodes = part(
        "nodes",
        " (FREE is that of the disk)",
        &["node", "state", "free", "pieces", "waiting", "error"],
    );
    format!(
        "series are kept in {place}\n{uploads}{stores}\ncompact\n{compact}\
         {gaps}{overlaps}{foreign}{nodes}{local}"
    )
}

fn try_storage(common: &Common, file: Option<&PathBuf>) -> Outcome {
    let body = match file {
        None => json!({}),
        Some(file) => json!({ "place": place(&read_all(std::slice::from_ref(file))?)? }),
    };
    let client = Client::new(common)?;
    let tried = client::run(client.change(Method::POST, "/api/v1/storage/check", &body))?;
    let steps = &tried["steps"];
    match common.output {
        Format::Json => output::json(&tried)?,
        Format::Table => output::line(&table(steps, &["step", "went", "took_ms", "why"]))?,
    }
    let is_bad = steps.as_array().into_iter().flatten().any(|step| step["went"] == "bad");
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

fn table(list: &Value, fields: &[&str]) -> String {
    let shown = |item: &Value, field: &str| match item[field].as_u64() {
        // Counts of a program that does not respond arrive as 0.
        Some(0) if item["error"].as_str().is_some_and(|it| !it.is_empty()) => "?".to_owned(),
        Some(bytes) if field == "free" => format!("{} GiB", bytes >> 30),
        Some(bytes) if field == "size" => size(bytes),
        _ => cell(&item[field]),
    };
    let row = |item: &Value| fields.iter().map(|field| shown(item, field)).collect();
    let rows: Vec<Vec<String>> = list.as_array().into_iter().flatten().map(row).collect();
    let headings: Vec<String> = fields.iter().map(|field| field.replace('_', " ")).collect();
    output::table(&headings.iter().map(String::as_str).collect::<Vec<_>>(), &rows)
}

fn size(bytes: u64) -> String {
    let units = [(30, "GiB"), (20, "MiB")];
    let (shift, unit) =
        units.into_iter().find(|(shift, _)| bytes >> shift >= 10).unwrap_or((10, "KiB"));
    format!("{} {unit}", bytes.div_ceil(1 << shift))
}

fn cell(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        Value::Array(items) => items.iter().map(cell).collect::<Vec<_>>().join(" "),
        other => other.to_string(),
    }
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
        assert!(state_text(&json!({"type": null})).contains("no place is declared"));
        let state = json!({"type": "s3", "place": "s3.example/metrics", "uploads": [
            {"node": "a", "program": "prometheus", "blocks": 3, "last": null, "error": ""}],
            "stores": [{"node": "d", "blocks": 0, "left_out": 0, "error": "unreachable"}],
            "compact": {"node": "b", "halted": true, "error": "overlaps"},
            "blocks": {"gaps": [], "gaps_total": 0, "foreign": 4, "overlaps_total": 21, "overlaps": [
                {"from": "06:00", "to": "08:00", "program": null, "blocks": ["01A", "01B"]}]}});
        let text = state_text(&state);
        assert!(text.contains("a     prometheus  3") && text.contains("overlaps"), "{text}");
        assert!(!text.contains("nodes") && !text.contains("without metrics"), "{text}");
        assert!(text.contains("d     ?       ?"), "{text}");
        assert!(text.contains("two blocks (21)") && text.contains("01A 01B"), "{text}");
        assert!(text.contains("another cluster, which graphs show, too: 4"), "{text}");
        let site = json!({"type": "site", "place": "Garage (9 GiB)", "uploads": [],
            "stores": [], "compact": null,
            "nodes": [{"node": "c", "state": "ready", "free": 81_003_266_048_u64}]});
        assert!(state_text(&site).contains("c     ready  75 GiB"), "{}", state_text(&site));
        assert!(state_text(&site).contains("no node runs Thanos"), "{}", state_text(&site));
    }
}
