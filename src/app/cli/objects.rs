//! `watchkeep get`, `delete`, `history`, `revert`.

use super::{
    Common,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::Args;
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::Kind;

fn kind(text: &str) -> Result<Kind, String> {
    text.parse().map_err(|error: watchkeep_model::kind::UnknownKind| error.to_string())
}

/// Flags of `get`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep get targets --project shop
  watchkeep get rule-group web
      one object, as YAML")]
pub(super) struct GetArgs {
    /// Kind, singular or plural
    #[arg(value_parser = kind)]
    kind: Kind,
    /// One object
    #[arg(conflicts_with_all = ["q", "label", "project", "department"])]
    name: Option<String>,
    /// Words that the object must all contain
    #[arg(short, long, value_name = "WORDS")]
    q: Option<String>,
    /// Labels of the object: k=v,k!=v
    #[arg(long, value_name = "SELECTOR")]
    label: Option<String>,
    /// Only this project
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
    /// Only this department
    #[arg(long, value_name = "NAME")]
    department: Option<String>,
}

/// Flags of `delete`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep delete target web-1")]
pub(super) struct DeleteArgs {
    /// Kind, singular or plural
    #[arg(value_parser = kind)]
    kind: Kind,
    /// Which object
    name: String,
}

/// Flags of `history`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep history
  watchkeep history rule-group web
  watchkeep history --revision 1234
      everything that one revision changed, with the difference")]
pub(super) struct HistoryArgs {
    /// Kind of one object
    #[arg(value_parser = kind, requires = "name")]
    kind: Option<Kind>,
    /// Its name
    name: Option<String>,
    /// One revision
    #[arg(long, value_name = "REVISION", conflicts_with_all = ["kind", "limit"])]
    revision: Option<String>,
    /// Newest changes to show
    #[arg(long, value_name = "N", default_value_t = 20)]
    limit: u16,
}

/// Flags of `revert`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep revert 1234")]
pub(super) struct RevertArgs {
    /// The revision to undo
    revision: String,
    /// Also when an object has changed again since; those changes are lost
    #[arg(long)]
    force: bool,
}

pub(super) fn get(common: &Common, args: &GetArgs) -> Outcome {
    let client = Client::new(common)?;
    let plural = args.kind.plural();
    if let Some(name) = &args.name {
        let path = format!("/api/v1/{plural}/{}", encode_segment(name));
        let object = client::run(client.get(&path, &[]))?;
        match common.output {
            Format::Json => output::json(&object)?,
            Format::Table => output::line(&output::yaml(&object)?)?,
        }
        return Ok(Exit::Done);
    }
    let given = [
        ("q", &args.q),
        ("label", &args.label),
        ("project", &args.project),
        ("department", &args.department),
    ];
    let query: Vec<_> =
        given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect();
    let found = client::run(client.all(&format!("/api/v1/{plural}"), &query))?;
    let items = found["items"].as_array().cloned().unwrap_or_default();
    if common.output == Format::Json {
        output::json(&json!({ "items": items, "total": items.len() }))?;
        return Ok(Exit::Done);
    }
    let row = |item: &Value| {
        let text = |field: &str| item[field].as_str().unwrap_or_default().to_owned();
        let summary = match item["labels"]["origin"] == "watchkeep" {
            true => format!("came with Watchkeep: {}", summary(&item["spec"])),
            false if item["observed"]["has_value"] == false => {
                format!("no value: {}", summary(&item["spec"]))
            }
            false => summary(&item["spec"]),
        };
        vec![text("name"), summary, text("updated"), text("by")]
    };
    let rows: Vec<Vec<String>> = items.iter().map(row).collect();
    output::line(&output::table(&["name", "spec", "updated", "by"], &rows))?;
    Ok(Exit::Done)
}

/// The spec on one line, truncated.
fn summary(spec: &Value) -> String {
    let text = spec.to_string();
    if text.chars().count() <= 60 {
        return text;
    }
    text.chars().take(59).chain(['…']).collect()
}

pub(super) fn delete(common: &Common, args: &DeleteArgs) -> Outcome {
    let client = Client::new(common)?;
    let path = format!("/api/v1/{}/{}", args.kind.plural(), encode_segment(&args.name));
    let leftovers =
        (args.kind == Kind::Host).then(|| crate::host::retire::leftovers(&client, &args.name));
    client::run(client.send(Method::DELETE, &path, |request| request))?;
    output::note(&format!("deleted {}/{}", args.kind, args.name));
    if let Some(warning) = leftovers.flatten() {
        output::note(&warning);
    }
    Ok(Exit::Done)
}

pub(super) fn history(common: &Common, args: &HistoryArgs) -> Outcome {
    let client = Client::new(common)?;
    let limit = args.limit.to_string();
    let mut query = vec![("limit", limit.as_str())];
    if let (Some(kind), Some(name)) = (args.kind, &args.name) {
        query.extend([("kind", kind.singular()), ("name", name.as_str())]);
    }
    let response = match &args.revision {
        Some(revision) => {
            client::run(client.get(&format!("/api/v1/history/{}", encode_segment(revision)), &[]))?
        }
        None => client::run(client.get("/api/v1/history", &query))?,
    };
    if common.output == Format::Json {
        output::json(&response)?;
        return Ok(Exit::Done);
    }
    let items = response["items"].as_array().cloned().unwrap_or_default();
    let text = |item: &Value, field: &str| item[field].as_str().unwrap_or_default().to_owned();
    if args.revision.is_some() {
        for item in &items {
            output::line(&text(item, "diff"))?;
        }
        return Ok(Exit::Done);
    }
    let row = |item: &Value| {
        let object = format!("{}/{}", text(item, "kind"), text(item, "name"));
        let [revision, at, actor, action, why] =
            ["revision", "at", "actor", "action", "why"].map(|field| text(item, field));
        vec![revision, at, actor, action, object, why]
    };
    let rows: Vec<Vec<String>> = items.iter().map(row).collect();
    let headings = ["revision", "at", "by", "action", "object", "why"];
    output::line(&output::table(&headings, &rows))?;
    Ok(Exit::Done)
}

pub(super) fn revert(common: &Common, args: &RevertArgs) -> Outcome {
    let client = Client::new(common)?;
    let force = if args.force { "?force=true" } else { "" };
    let path = format!("/api/v1/history/{}/revert{force}", encode_segment(&args.revision));
    let response = client::run(client.change(Method::POST, &path, &json!({})))?;
    match response["revision"].as_str() {
        Some(revision) => output::note(&format!("undone by revision {revision}")),
        None => output::note("nothing to undo: everything is as it was before"),
    }
    Ok(Exit::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_admission::document::parse_yaml;

    #[test]
    fn a_printed_object_is_read_back_unchanged() {
        let long = "a long  line ".repeat(30);
        let texts = [
            "no",
            "007",
            "1e3",
            "~",
            "",
            " lead",
            "trail ",
            "a: b #c",
            "*x",
            "---",
            "a\n---\nb\n",
            "a\nb",
            "a\n\n\n",
            "\n",
            "\na",
            "  a\nb\n",
            "a \n b",
            "\ta\nb",
            "a\r\nb",
            "支付\n",
            &long,
            long.trim(),
        ];
        for text in texts {
            let spec = json!({"title": text, "list": [text, {"nested": text}]});
            let object =
                json!({"kind": "host", "name": "a", "spec": spec, "observed": {"os": "x"}});
            let printed = output::yaml(&object).unwrap();
            let parsed = parse_yaml(&printed);
            assert_eq!(parsed.errors, [], "{printed}");
            assert_eq!(parsed.puts[0].declared.spec, spec, "{printed}");
        }
    }
}
