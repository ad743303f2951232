//! `watchkeep apply`, `diff`, `export`: configuration as code.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
};
use anyhow::Context as _;
use clap::Args;
use reqwest::Method;
use serde_json::Value;
use std::{
    io::Read as _,
    path::{Path, PathBuf},
};
use watchkeep_base::text_file;

/// Flags of `apply`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep apply -f monitoring.yaml
  watchkeep apply -f rules/ --prune --label team=web
      also deletes what carries team=web and is in none of the files")]
pub(super) struct ApplyArgs {
    /// File, folder of .yaml, .yml and .json files, or - for standard input
    #[arg(short, long, value_name = "FILE", required = true)]
    file: Vec<PathBuf>,
    /// Delete objects with the labels of --label that are in none of the files
    #[arg(long, requires = "label")]
    prune: bool,
    /// Labels of --prune: k=v,k!=v
    #[arg(long, value_name = "SELECTOR", requires = "prune")]
    label: Option<String>,
    /// Apply the valid objects and report the others
    #[arg(long)]
    partial: bool,
    /// Reason, for the history
    #[arg(long, value_name = "TEXT")]
    why: Option<String>,
}

/// Flags of `diff`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep diff -f monitoring.yaml

Writes nothing. Exit code 3 when something in the files is wrong.")]
pub(super) struct DiffArgs {
    /// File, folder of .yaml, .yml and .json files, or - for standard input
    #[arg(short, long, value_name = "FILE", required = true)]
    file: Vec<PathBuf>,
}

/// Flags of `export`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep export --kind project,target > monitoring.yaml")]
pub(super) struct ExportArgs {
    /// Only these kinds
    #[arg(long, value_name = "KINDS")]
    kind: Option<String>,
    /// Only objects with these labels: k=v,k!=v
    #[arg(long, value_name = "SELECTOR")]
    label: Option<String>,
}

pub(super) fn apply(common: &Common, args: &ApplyArgs) -> Outcome {
    let text = read_all(&args.file)?;
    let mut query = Vec::new();
    if let (true, Some(label)) = (args.prune, &args.label) {
        query.push(("prune", label.clone()));
    }
    if args.partial {
        query.push(("partial", "true".into()));
    }
    let response = send(common, &query, args.why.as_deref(), text)?;
    let exit = print(common, &response, false)?;
    for name in api::read::<api::Applied>(&response)?.secrets_without_value {
        output::note(&format!(
            "warning: secret/{name} has no value: `watchkeep secret set {name}`"
        ));
    }
    Ok(exit)
}

pub(super) fn diff(common: &Common, args: &DiffArgs) -> Outcome {
    let text = read_all(&args.file)?;
    let response = send(common, &[("dry_run", "true".into())], None, text)?;
    print(common, &response, true)
}

pub(super) fn export(common: &Common, args: &ExportArgs) -> Outcome {
    let client = Client::new(common)?;
    let given = [("kind", &args.kind), ("label", &args.label)];
    let query: Vec<(&str, &str)> =
        given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect();
    let text = client::run(async {
        let response =
            client.send(Method::GET, "/api/v1/export", |request| request.query(&query)).await?;
        Ok(response.text().await?)
    })?;
    output::line(&text)?;
    Ok(Exit::Done)
}

fn send(
    common: &Common,
    query: &[(&str, String)],
    why: Option<&str>,
    text: String,
) -> Result<Value, Stop> {
    let client = Client::new(common)?;
    let why = client::encode_segment(why.unwrap_or_default());
    client.call(Method::POST, "/api/v1/apply", &|request| {
        let request = request.header("content-type", "application/yaml");
        request.query(query).header("x-wk-why", &why).body(text.clone())
    })
}

/// Applies one object, or with `dry_run` only plans it.
pub(super) fn apply_one(
    client: &Client,
    object: &Value,
    why: &str,
    dry_run: bool,
) -> Result<Value, Stop> {
    let query: &[_] = if dry_run { &[("dry_run", "true")] } else { &[] };
    let why = client::encode_segment(why);
    client.call(Method::POST, "/api/v1/apply", &|request| {
        request.query(query).header("x-wk-why", &why).json(&[object])
    })
}

/// Prints what a change does, or would do. The exit code says whether it has errors.
pub(super) fn print(common: &Common, response: &Value, with_diffs: bool) -> Outcome {
    let applied: api::Applied = api::read(response)?;
    let exit = if applied.errors.is_empty() { Exit::Done } else { Exit::Problems };
    if common.output == Format::Json {
        output::json(response)?;
        return Ok(exit);
    }
    for change in &applied.changes {
        if !with_diffs {
            output::line(&format!("{:<9} {}/{}", change.action, change.kind, change.name))?;
        } else if !change.diff.is_empty() {
            output::line(&change.diff)?;
        }
    }
    for line in &applied.affected {
        output::note(&format!("{} on {}: {}", line.component, line.node_name, line.effect));
    }
    for line in &applied.notified {
        output::note(&notified(line));
    }
    for warning in applied.warnings.iter().chain(applied.unrouted.iter().map(|it| &it.message)) {
        output::note(&format!("warning: {warning}"));
    }
    for error in &applied.errors {
        let line = error.line.map(|line| format!("line {line}: ")).unwrap_or_default();
        output::note(&format!("error: {line}{}: {} ({})", error.path, error.message, error.code));
    }
    Ok(exit)
}

/// `notified of critical in web-shop: On call → Team Retail`
fn notified(line: &api::NotifiedLine) -> String {
    let side = |receivers: &[api::NotifiedReceiver]| match receivers {
        [] => "nobody".to_owned(),
        all => all.iter().map(receiver).collect::<Vec<_>>().join(", "),
    };
    let projects: Vec<&str> = line.projects.iter().map(|it| text_or(it, "no project")).collect();
    let projects = projects.join(", ");
    let conditions = [&line.severities[..], &line.matchers].concat().join(", ");
    format!(
        "notified of {conditions} in {projects}: {} → {}",
        side(&line.before),
        side(&line.after)
    )
}

/// `Team (Chat; only within office)`
fn receiver(receiver: &api::NotifiedReceiver) -> String {
    let lists = [
        ("", &receiver.channels),
        ("only within ", &receiver.within),
        ("not within ", &receiver.except),
    ];
    let lists = lists.iter().filter(|(_, names)| !names.is_empty());
    let details: Vec<_> =
        lists.map(|(words, names)| format!("{words}{}", names.join(", "))).collect();
    match details.is_empty() {
        true => receiver.title.clone(),
        false => format!("{} ({})", receiver.title, details.join("; ")),
    }
}

/// All documents of all files as one text.
pub(super) fn read_all(files: &[PathBuf]) -> Result<String, Stop> {
    let mut texts = Vec::new();
    for file in files {
        if file.is_dir() {
            for inner in
                documents_in(file).with_context(|| format!("reading {}", file.display()))?
            {
                texts.push(read(&inner)?);
            }
        } else {
            texts.push(read(file)?);
        }
    }
    Ok(texts.join("\n---\n"))
}

fn read(file: &Path) -> Result<String, Stop> {
    if file == Path::new("-") {
        let mut bytes = Vec::new();
        let read = std::io::stdin().read_to_end(&mut bytes);
        return Ok(read
            .and_then(|_| text_file::decode(bytes))
            .context("reading standard input")?);
    }
    Ok(text_file::read(file).with_context(|| format!("reading {}", file.display()))?)
}

/// The files of a folder that hold documents, by name.
pub fn documents_in(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let known = |e: &std::ffi::OsStr| ["yaml", "yml", "json"].iter().any(|known| e == *known);
        if path.extension().is_some_and(known) {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_admission::document::parse_yaml;

    #[test]
    fn files_in_any_encoding_are_joined_into_one_text() {
        let dir = tempfile::tempdir().unwrap();
        let [one, two] = ["a.yaml", "b.yaml"].map(|name| dir.path().join(name));
        let text = "kind: project\nname: shop\nspec:\n  title: |\n    Für\n    alle\n";
        let expected = parse_yaml(&[text, text].join("\n---\n"));
        for bytes in watchkeep_base::testing::as_windows_saves(text) {
            for path in [&one, &two] {
                watchkeep_base::atomic_file::write(path, &bytes, 0o600).unwrap();
            }
            let Ok(read) = read_all(&[dir.path().to_owned()]) else { panic!("{bytes:?}") };
            assert_eq!(parse_yaml(&read), expected);
        }
    }

    #[test]
    fn the_receivers_before_and_after_are_printed() {
        let on_call = json!({"title": "On call", "channels": [], "within": [], "except": []});
        let team = json!({"title": "Team", "channels": ["Chat"], "within": ["office"]});
        let line = api::sample(json!({"projects": ["", "till"], "severities": ["critical"],
            "matchers": ["a=\"b\""], "before": [on_call, team], "after": []}));
        assert_eq!(
            notified(&line),
            "notified of critical, a=\"b\" in no project, till: \
             On call, Team (Chat; only within office) → nobody"
        );
    }
}
