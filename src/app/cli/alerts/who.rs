//! `watchkeep alert who`: who would be notified of an alert with these labels.

use super::super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::Args;
use reqwest::Method;
use serde_json::{Map, Value, json};

/// Flags of `alert who`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep alert who project=shop severity=critical
  watchkeep alert who severity=critical --at 2026-12-24T22:00:00+01:00
  watchkeep alert who --rule HostDiskAlmostFull

Labels of the project are added. Exit code 3 when nobody would be notified.")]
pub(super) struct WhoArgs {
    /// Labels of the alert
    #[arg(value_name = "LABEL=VALUE", value_parser = label)]
    labels: Vec<(String, String)>,
    /// At this time, RFC 3339 [default: now]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// For the rules of this name, by the series that they watch in each project
    #[arg(long, value_name = "NAME", conflicts_with_all = ["labels", "at"])]
    rule: Option<String>,
}

pub(super) fn label(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("write it like severity=critical")?;
    Ok((name.trim().to_owned(), value.to_owned()))
}

pub(super) fn who(common: &Common, args: &WhoArgs) -> Outcome {
    let client = Client::new(common)?;
    if let Some(name) = &args.rule {
        return of_rule(common, &client, name);
    }
    let labels: Map<String, Value> =
        args.labels.iter().map(|(name, value)| (name.clone(), json!(value))).collect();
    let mut request = json!({ "labels": labels });
    if let Some(at) = &args.at {
        request["at"] = json!(at);
    }
    let response = client::run(client.change(Method::POST, "/api/v1/routes/explain", &request))?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => print(&response)?,
    }
    Ok(if response["nobody"] == true { Exit::Problems } else { Exit::Done })
}

fn of_rule(common: &Common, client: &Client, name: &str) -> Outcome {
    let query = [("kind", "alerting"), ("q", name)];
    let page = client::run(client.all("/api/v1/observed/rules", &query))?;
    let rules = page["items"].as_array().into_iter().flatten();
    let rules: Vec<&Value> = rules.filter(|rule| rule["rule"] == name).collect();
    if rules.is_empty() {
        output::note(&format!("there is no alerting rule `{name}`"));
        return Ok(Exit::Problems);
    }
    let (mut rows, mut has_nobody) = (Vec::new(), false);
    for rule in &rules {
        for audience in rule["audiences"].as_array().into_iter().flatten() {
            has_nobody |= audience["receivers"] == json!([]);
            rows.push(vec![text(&rule["group"]), projects(audience), receivers(audience)]);
        }
    }
    match common.output {
        Format::Json => output::json(&json!({ "items": rules }))?,
        Format::Table => output::line(&output::table(&["group", "projects", "notifies"], &rows))?,
    }
    Ok(if has_nobody { Exit::Problems } else { Exit::Done })
}

fn projects(audience: &Value) -> String {
    let names = audience["projects"].as_array().into_iter().flatten();
    let name = |name: &Value| if name == "" { "(none)".to_owned() } else { text(name) };
    let names: Vec<String> = names.map(name).collect();
    match audience["n_projects"].as_u64().unwrap_or(0).saturating_sub(names.len() as u64) {
        _ if names.is_empty() => "(no series)".to_owned(),
        0 => names.join(", "),
        more => format!("{} and {more} more", names.join(", ")),
    }
}

fn receivers(audience: &Value) -> String {
    let titles: Vec<String> =
        audience["receivers"].as_array().into_iter().flatten().map(text).collect();
    if titles.is_empty() { "nobody".to_owned() } else { titles.join(", ") }
}

fn print(response: &Value) -> Result<(), Stop> {
    let items = |value: &Value| value.as_array().cloned().unwrap_or_default();
    for route in items(&response["told"]) {
        output::line(route["words"].as_str().unwrap_or_default())?;
        for channel in items(&route["channels"]) {
            let to: Vec<String> = items(&channel["to"]).iter().map(text).collect();
            let line = format!(
                "  {} {}: {}",
                text(&channel["type"]),
                text(&channel["name"]),
                to.join(", ")
            );
            output::line(&line)?;
        }
        let people: Vec<String> = items(&route["people"]).iter().map(person).collect();
        if !people.is_empty() {
            output::line(&format!("  people: {}", people.join(", ")))?;
        }
        if let Some(who) = on_call(&route["on_call"]) {
            output::line(&format!("  on call: {who}"))?;
        }
        for step in items(&route["steps"]) {
            if let Some(who) = on_call(&step["on_call"]) {
                output::line(&format!("  on call after {}: {who}", text(&step["after"])))?;
            }
        }
    }
    for inhibition in items(&response["inhibitions"]) {
        let [name, words] = ["name", "words"].map(|field| text(&inhibition[field]));
        output::line(&format!("inhibition {name}: {words}"))?;
    }
    for silence in items(&response["silences"]) {
        output::line(&format!("silenced by {}", text(&silence)))?;
    }
    if response["nobody"] == true {
        output::note("nobody would be notified");
    }
    Ok(())
}

/// `Ann Li until 2026-01-12T08:00:00.000Z`
fn on_call(value: &Value) -> Option<String> {
    let until = value["until"].as_str().map(|until| format!(" until {until}"));
    value.is_object().then(|| person(value) + &until.unwrap_or_default())
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn person(value: &Value) -> String {
    let title = text(&value["title"]);
    if title.is_empty() { text(&value["name"]) } else { title }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_person_on_call_is_shown_with_the_end_of_their_shift() {
        let ann = json!({"name": "ann", "title": "Ann Li", "until": "2026-01-12T08:00:00Z"});
        assert_eq!(on_call(&ann).as_deref(), Some("Ann Li until 2026-01-12T08:00:00Z"));
        let alone = json!({"name": "bo", "title": "", "until": null});
        assert_eq!((on_call(&alone).as_deref(), on_call(&Value::Null)), (Some("bo"), None));
    }

    #[test]
    fn labels_are_cut_at_the_first_sign() {
        assert_eq!(label("a=b=c"), Ok(("a".into(), "b=c".into())));
        assert_eq!(label("a="), Ok(("a".into(), String::new())));
        assert!(label("a").is_err());
    }
}
