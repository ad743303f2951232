//! `watchkeep members level`: shows and raises the feature level. Once it has risen, an upgrade cannot be rolled back.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::json;
use watchkeep_model::duration::parse_duration;

/// Flags of `members level`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep members level
      the pending step after an upgrade, what it brings and what it ends
  watchkeep members level confirm
      take the step now: no node can return to the older binary after it
  watchkeep members level wait 7d
      take it automatically a week after a binary was last replaced")]
pub(super) struct LevelArgs {
    #[command(subcommand)]
    command: Option<LevelCommand>,
}

#[derive(Debug, Subcommand)]
enum LevelCommand {
    /// Take the pending step; nodes cannot return to the older binary after it
    #[command(after_help = "Example:\n  watchkeep members level confirm")]
    Confirm,
    /// Set when a step is taken automatically
    #[command(after_help = "Examples:
  watchkeep members level wait 24h
  watchkeep members level wait never
      only when it is confirmed")]
    Wait {
        /// Time since a binary was last replaced: 30m, 24h, 7d, or never
        time: String,
    },
}

pub(super) fn run(common: &Common, args: &LevelArgs) -> Outcome {
    let wait = match &args.command {
        Some(LevelCommand::Wait { time }) => Some(seconds(time)?),
        _ => None,
    };
    let client = Client::new(common)?;
    let level = client::run(async {
        if let Some(wait_s) = wait {
            let body = json!({ "wait_s": wait_s });
            return client.change(Method::PUT, "/api/v1/level", &body).await;
        }
        let shown = client.get("/api/v1/level", &[]).await?;
        match (&args.command, api::read::<api::Level>(&shown)?.next) {
            (Some(LevelCommand::Confirm), Some(next)) => {
                let body = json!({ "level": next.level });
                client.change(Method::POST, "/api/v1/level", &body).await
            }
            _ => Ok(shown),
        }
    })?;
    match common.output {
        Format::Json => output::json(&level)?,
        Format::Table => output::line(&text(&api::read(&level)?))?,
    }
    Ok(Exit::Done)
}

fn seconds(time: &str) -> Result<Option<u64>, Stop> {
    if time == "never" {
        return Ok(None);
    }
    let usage = |error| Stop::Usage(format!("{error}; or `never`"));
    parse_duration(time).map(|time| Some(time.as_secs())).map_err(usage)
}

/// A line for `status` and `members` while a step is pending. Nodes of the first release do not have this route.
pub(super) async fn hint(client: &Client) -> Option<String> {
    let level = client.get("/api/v1/level", &[]).await.ok()?;
    api::read::<api::Level>(&level).ok()?.next.as_ref().map(hint_text)
}

fn hint_text(step: &api::LevelStep) -> String {
    let older: Vec<&str> =
        step.behind.iter().filter(|it| it.level.is_some()).map(|it| it.name.as_str()).collect();
    if !older.is_empty() {
        return format!("The upgrade is not finished on {}.", older.join(", "));
    }
    let until = step.rises.as_ref().map(|at| format!(" until {at}")).unwrap_or_default();
    format!(
        "Going back to the previous version is possible{until}.\nSome new features wait for that to end: see `watchkeep members level`."
    )
}

/// Describes the level and the pending step.
fn text(level: &api::Level) -> String {
    let mut lines = vec![format!("feature level {}", level.level)];
    let Some(next) = &level.next else {
        lines.push("no step waits: everything this version has can be used".to_owned());
        return lines.join("\n");
    };
    lines.push(format!("a step to level {} waits", next.level));
    let kinds = next.kinds.iter().map(|kind| format!("objects of kind {kind}"));
    let brings: Vec<String> = kinds.chain(next.fields.iter().cloned()).collect();
    for (position, feature) in brings.iter().enumerate() {
        lines.push(format!("  {:<8}{feature}", if position == 0 { "brings" } else { "" }));
    }
    lines.push(format!("  ends    {}", next.ends));
    let behind = next.behind.iter().map(|node| {
        let name = &node.name;
        match node.level {
            Some(level) => format!("{name} (its binary knows level {level})"),
            None => format!("{name} (not responding)"),
        }
    });
    let behind: Vec<String> = behind.collect();
    lines.push(match (behind.is_empty(), next.rises.as_ref()) {
        (false, _) => format!("  waits   for {}", behind.join(", ")),
        (true, Some(at)) => {
            format!("  comes   by itself at {at}, or now: `watchkeep members level confirm`")
        }
        (true, None) => {
            "  comes   when it is confirmed: `watchkeep members level confirm`".to_owned()
        }
    });
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;

    #[test]
    fn a_wait_is_a_time_or_never() {
        assert_eq!(seconds("never").unwrap(), None);
        assert_eq!(seconds("7d").unwrap(), Some(7 * 24 * 3600));
        assert_eq!(seconds("0").unwrap(), Some(0));
        assert!(matches!(seconds("soon"), Err(Stop::Usage(_))));
    }

    #[test]
    fn the_text_says_what_a_step_waits_for_and_when_it_is_taken() {
        let step = |behind: Value, rises: Value| {
            let next = json!({"level": 3, "kinds": ["dashboard"], "fields": ["channel: proxy"],
                "ends": "No way back.", "behind": behind, "rises": rises});
            text(&api::sample(json!({"level": 2, "newest": 3, "next": next, "wait_s": 5})))
        };
        let old = step(json!([{"id": "1", "name": "mon1", "level": 2}]), Value::Null);
        assert!(old.contains("waits   for mon1 (its binary knows level 2)"), "{old}");
        assert!(old.contains("objects of kind dashboard\n          channel: proxy"), "{old}");
        let ready = step(json!([]), json!("2026-01-01T00:00:00Z"));
        assert!(ready.contains("by itself at 2026-01-01T00:00:00Z, or now"), "{ready}");
        assert!(step(json!([]), Value::Null).contains("when it is confirmed"));
        let none = text(&api::sample(json!({"level": 3, "newest": 3, "next": null, "wait_s": 5})));
        assert!(none.contains("no step waits"), "{none}");
    }

    #[test]
    fn the_hint_names_the_nodes_to_upgrade_or_the_end_of_the_way_back() {
        let behind =
            api::sample(json!({"behind": [{"name": "mon1", "level": 6}, {"name": "silent"}]}));
        assert_eq!(hint_text(&behind), "The upgrade is not finished on mon1.");
        let done = hint_text(&api::sample(json!({"behind": [], "rises": "2026-01-01T00:00:00Z"})));
        assert!(done.contains("is possible until 2026-01-01T00:00:00Z."), "{done}");
    }
}
