//! `watchkeep get`, `delete`, `history`, `revert`.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::cells,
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
    if common.output == Format::Json {
        let items: Vec<Value> = api::items(&found)?;
        output::json(&json!({ "items": items, "total": items.len() }))?;
        return Ok(Exit::Done);
    }
    let items: Vec<api::Observed<api::ObservedSecret>> = api::items(&found)?;
    output::line(&output::table_of(&["name", "spec", "updated", "by"], &items, &|item| {
        let object = &item.object;
        let is_shipped = object.labels.get("origin").is_some_and(|it| it == "watchkeep");
        let lacks_value =
            object.kind == Kind::Secret && item.observed.as_ref().is_some_and(|it| !it.has_value);
        let remark = match (is_shipped, lacks_value) {
            (true, _) => "came with Watchkeep: ",
            (false, true) => "no value: ",
            (false, false) => "",
        };
        cells![object.name, format!("{remark}{}", summary(&object.spec)), object.updated, object.by]
    }))?;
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
    let api::History { items, .. } = api::read(&response)?;
    if args.revision.is_some() {
        for item in &items {
            output::line(&item.diff)?;
        }
        return Ok(Exit::Done);
    }
    let headings = ["revision", "at", "by", "action", "object", "why"];
    output::line(&output::table_of(&headings, &items, &|it| {
        cells![it.revision, it.at, it.actor, it.action, format!("{}/{}", it.kind, it.name), it.why]
    }))?;
    Ok(Exit::Done)
}

pub(super) fn revert(common: &Common, args: &RevertArgs) -> Outcome {
    let client = Client::new(common)?;
    let force = if args.force { "?force=true" } else { "" };
    let path = format!("/api/v1/history/{}/revert{force}", encode_segment(&args.revision));
    let response = client::run(client.change(Method::POST, &path, &json!({})))?;
    match api::read::<api::Reverted>(&response)?.revision {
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
