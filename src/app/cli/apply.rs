//! `watchkeep apply`, `diff`, `export`: configuration as code.

use super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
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
    print(common, &response, false)?;
    let secrets = response["secrets_without_value"].as_array().into_iter().flatten();
    for name in secrets.filter_map(Value::as_str) {
        output::note(&format!(
            "warning: secret/{name} has no value: `watchkeep secret set {name}`"
        ));
    }
    let has_errors = response["errors"].as_array().is_some_and(|errors| !errors.is_empty());
    Ok(if has_errors { Exit::Problems } else { Exit::Done })
}

pub(super) fn diff(common: &Common, args: &DiffArgs) -> Outcome {
    let text = read_all(&args.file)?;
    let response = send(common, &[("dry_run", "true".into())], None, text)?;
    print(common, &response, true)?;
    let has_errors = response["errors"].as_array().is_some_and(|errors| !errors.is_empty());
    Ok(if has_errors { Exit::Problems } else { Exit::Done })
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
    client::run(async {
        let fill = |request: reqwest::RequestBuilder| {
            let request = request.header("content-type", "application/yaml");
            request.query(query).header("x-wk-why", &why).body(text.clone())
        };
        Ok(client.send(Method::POST, "/api/v1/apply", fill).await?.json().await?)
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
    client::run(async {
        let fill = |request: reqwest::RequestBuilder| {
            request.query(query).header("x-wk-why", &why).json(&[object])
        };
        Ok(client.send(Method::POST, "/api/v1/apply", fill).await?.json().await?)
    })
}

/// Prints what a change does, or would do.
pub(super) fn print(common: &Common, response: &Value, with_diffs: bool) -> Result<(), Stop> {
    if common.output == Format::Json {
        return Ok(output::json(response)?);
    }
    let items = |field: &str| response[field].as_array().cloned().unwrap_or_default();
    let text = |value: &Value, field: &str| value[field].as_str().unwrap_or_default().to_owned();
    for change in items("changes") {
        let action = text(&change, "action");
        if with_diffs {
            let diff = text(&change, "diff");
            if !diff.is_empty() {
                output::line(&diff)?;
            }
        } else {
            output::line(&format!(
                "{action:<9} {}/{}",
                text(&change, "kind"),
                text(&change, "name")
            ))?;
        }
    }
    for affected in items("affected") {
        let [node, component, effect] =
            ["node_name", "component", "effect"].map(|field| text(&affected, field));
        output::note(&format!("{component} on {node}: {effect}"));
    }
    for line in items("notified") {
        output::note(&notified(&line));
    }
    for warning in items("warnings") {
        output::note(&format!("warning: {}", warning.as_str().unwrap_or_default()));
    }
    for line in items("unrouted") {
        output::note(&format!("warning: {}", text(&line, "message")));
    }
    for error in items("errors") {
        let line = error["line"].as_u64().map(|line| format!("line {line}: ")).unwrap_or_default();
        let [path, message, code] = ["path", "message", "code"].map(|field| text(&error, field));
        output::note(&format!("error: {line}{path}: {message} ({code})"));
    }
    Ok(())
}

/// `notified of critical in web-shop: On call → Team Retail`
fn notified(line: &Value) -> String {
    let texts = |value: &Value| -> Vec<String> {
        let texts = value.as_array().into_iter().flatten();
        texts.filter_map(|text| text.as_str().map(str::to_owned)).collect()
    };
    let side = |field: &str| {
        let receivers = line[field].as_array().into_iter().flatten();
        let words: Vec<String> = receivers
            .map(|receiver| {
                let title = receiver["title"].as_str().unwrap_or_default();
                let hours = [("only within", "within"), ("not within", "except")];
                let hours = hours.map(|(word, field)| (word, texts(&receiver[field]).join(", ")));
                let hours = hours.iter().filter(|(_, names)| !names.is_empty());
                let hours = hours.map(|(word, names)| format!("{word} {names}"));
                let channels = texts(&receiver["channels"]).join(", ");
                let more: Vec<String> =
                    (!channels.is_empty()).then_some(channels).into_iter().chain(hours).collect();
                if more.is_empty() {
                    title.to_owned()
                } else {
                    format!("{title} ({})", more.join("; "))
                }
            })
            .collect();
        if words.is_empty() { "nobody".to_owned() } else { words.join(", ") }
    };
    let projects: Vec<String> = texts(&line["projects"])
        .into_iter()
        .map(|name| if name.is_empty() { "no project".to_owned() } else { name })
        .collect();
    let mut conditions = texts(&line["severities"]);
    conditions.extend(texts(&line["matchers"]));
    let (conditions, projects) = (conditions.join(", "), projects.join(", "));
    format!("notified of {conditions} in {projects}: {} → {}", side("before"), side("after"))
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
        let line = json!({"projects": ["", "till"], "severities": ["critical"],
            "matchers": ["a=\"b\""], "before": [on_call, team], "after": []});
        assert_eq!(
            notified(&line),
            "notified of critical, a=\"b\" in no project, till: \
             On call, Team (Chat; only within office) → nobody"
        );
    }
}
