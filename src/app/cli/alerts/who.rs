//! `watchkeep alert who`: who would be notified of an alert with these labels.

use super::super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
    table::cells,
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
    let explained: api::Explained = api::read(&response)?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => print(&explained)?,
    }
    Ok(if explained.nobody { Exit::Problems } else { Exit::Done })
}

fn of_rule(common: &Common, client: &Client, name: &str) -> Outcome {
    let query = [("kind", "alerting"), ("q", name)];
    let page = client::run(client.all("/api/v1/observed/rules", &query))?;
    let mut rules = Vec::new();
    let mut rows = Vec::new();
    let mut has_nobody = false;
    for json in api::items::<Value>(&page)? {
        let rule: api::ObservedRule = api::read(&json)?;
        if rule.rule != name {
            continue;
        }
        for audience in &rule.audiences {
            has_nobody |= audience.receivers.is_empty();
            let receivers = audience.receivers.join(", ");
            rows.push(cells![rule.group, projects(audience), text_or(&receivers, "nobody")]);
        }
        rules.push(json);
    }
    if rules.is_empty() {
        output::note(&format!("there is no alerting rule `{name}`"));
        return Ok(Exit::Problems);
    }
    match common.output {
        Format::Json => output::json(&json!({ "items": rules }))?,
        Format::Table => output::line(&output::table(&["group", "projects", "notifies"], &rows))?,
    }
    Ok(if has_nobody { Exit::Problems } else { Exit::Done })
}

fn projects(audience: &api::RuleAudience) -> String {
    let names: Vec<&str> = audience.projects.iter().map(|it| text_or(it, "(none)")).collect();
    match audience.n_projects.saturating_sub(names.len()) {
        _ if names.is_empty() => "(no series)".to_owned(),
        0 => names.join(", "),
        more => format!("{} and {more} more", names.join(", ")),
    }
}

fn print(explained: &api::Explained) -> Result<(), Stop> {
    for route in &explained.told {
        output::line(&route.words)?;
        for channel in &route.channels {
            output::line(&format!(
                "  {} {}: {}",
                channel.type_,
                channel.name,
                channel.to.join(", ")
            ))?;
        }
        let people: Vec<&str> =
            route.people.iter().map(|it| text_or(&it.title, &it.name)).collect();
        if !people.is_empty() {
            output::line(&format!("  people: {}", people.join(", ")))?;
        }
        if let Some(shift) = &route.on_call {
            output::line(&format!("  on call: {}", on_call(shift)))?;
        }
        for step in &route.steps {
            if let Some(shift) = &step.on_call {
                output::line(&format!("  on call after {}: {}", step.after, on_call(shift)))?;
            }
        }
    }
    for inhibition in &explained.inhibitions {
        output::line(&format!("inhibition {}: {}", inhibition.name, inhibition.words))?;
    }
    for silence in &explained.silences {
        output::line(&format!("silenced by {silence}"))?;
    }
    if explained.nobody {
        output::note("nobody would be notified");
    }
    Ok(())
}

/// `Ann Li until 2026-01-12T08:00:00.000Z`
fn on_call(shift: &api::OnCall) -> String {
    let person = text_or(&shift.title, &shift.name);
    shift
        .until
        .as_ref()
        .map_or_else(|| person.to_owned(), |until| format!("{person} until {until}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_person_on_call_is_shown_with_the_end_of_their_shift() {
        let ann =
            api::sample(json!({"name": "ann", "title": "Ann Li", "until": "2026-01-12T08:00:00Z"}));
        assert_eq!(on_call(&ann), "Ann Li until 2026-01-12T08:00:00Z");
        let alone = api::sample(json!({"name": "bo", "title": "", "until": null}));
        assert_eq!(on_call(&alone), "bo");
    }

    #[test]
    fn labels_are_cut_at_the_first_sign() {
        assert_eq!(label("a=b=c"), Ok(("a".into(), "b=c".into())));
        assert_eq!(label("a="), Ok(("a".into(), String::new())));
        assert!(label("a").is_err());
    }
}
