//! `watchkeep alert silence`: add, list and expire silences.

use crate::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::cells,
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, duration::duration_ms, matcher::Matcher};

/// `watchkeep alert silence …`
#[derive(Debug, Args)]
pub(super) struct SilenceArgs {
    #[command(subcommand)]
    command: SilenceCommand,
}

#[derive(Debug, Subcommand)]
enum SilenceCommand {
    /// Silence alerts from now on
    Add(AddArgs),
    /// List silences
    List(ListArgs),
    /// End a silence now
    Expire(ExpireArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep alert silence add project=shop --for 2h --comment \"database upgrade\"
  watchkeep alert silence add 'instance=~\"db-.*\"' severity!=critical \\
      --until 2026-12-01T06:00:00Z --comment \"move to the new hall\"")]
struct AddArgs {
    /// Matchers that the alerts must all satisfy: =, !=, =~ or !~
    #[arg(value_name = "MATCHER", required = true, value_parser = matcher)]
    matchers: Vec<Matcher>,
    /// Duration: 30m, 1h30m, 1d
    #[arg(long = "for", value_name = "DURATION", value_parser = duration, required_unless_present = "until")]
    for_: Option<u64>,
    /// End, RFC 3339
    #[arg(long, value_name = "TIME", conflicts_with = "for_")]
    until: Option<String>,
    /// Reason
    #[arg(long, value_name = "TEXT")]
    comment: String,
    /// Name of the silence [default: made from the time]
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert silence list --state active")]
struct ListArgs {
    /// Only in this state: active, pending, expired
    #[arg(long, value_name = "STATE")]
    state: Option<String>,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert silence expire upgrade")]
struct ExpireArgs {
    /// Name of the silence
    name: String,
}

fn matcher(text: &str) -> Result<Matcher, String> {
    Matcher::parse(text).map_err(|error| error.to_string())
}

/// Milliseconds.
fn duration(text: &str) -> Result<u64, String> {
    let ms = duration_ms(text.strip_prefix('+').unwrap_or(text)).filter(|ms| *ms > 0);
    ms.ok_or_else(|| format!("`{text}` is not a duration: 30m, 1h30m, 1d"))
}

pub(super) fn run(common: &Common, args: SilenceArgs) -> Outcome {
    match args.command {
        SilenceCommand::Add(args) => add(common, &args),
        SilenceCommand::List(args) => list(common, &args),
        SilenceCommand::Expire(args) => {
            let client = Client::new(common)?;
            let path = format!("/api/v1/silences/{}/expire", encode_segment(&args.name));
            client::run(client.change(Method::POST, &path, &json!({})))?;
            output::note(&format!("ended {}", args.name));
            Ok(Exit::Done)
        }
    }
}

fn add(common: &Common, args: &AddArgs) -> Outcome {
    let client = Client::new(common)?;
    let now = now_unix_ms();
    let ends = match (&args.until, args.for_) {
        (Some(until), _) => until.clone(),
        (None, for_) => UnixMs(now.saturating_add(for_.unwrap_or_default())).to_string(),
    };
    let name = args.name.clone().unwrap_or_else(|| format!("cli-{now}"));
    let matchers: Vec<Value> = args.matchers.iter().map(as_silence_matcher).collect();
    let object = json!({
        "kind": "silence",
        "name": name,
        "spec": {
            "matchers": matchers,
            "startsAt": UnixMs(now).to_string(),
            "endsAt": ends,
            "comment": args.comment,
        },
    });
    let path = format!("/api/v1/silences/{}", encode_segment(&name));
    let response =
        client.call(Method::PUT, &path, &|it| it.header("if-none-match", "*").json(&object))?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => output::line(&name)?,
    }
    Ok(Exit::Done)
}

fn as_silence_matcher(matcher: &Matcher) -> Value {
    json!({
        "name": matcher.name,
        "value": matcher.value,
        "isRegex": matcher.op.is_regex(),
        "isEqual": matcher.op.is_equal(),
    })
}

fn list(common: &Common, args: &ListArgs) -> Outcome {
    let client = Client::new(common)?;
    let mut silences = client::run(client.get("/api/v1/observed/silences", &[]))?;
    if let (Some(state), Some(items)) = (&args.state, api::sent_items(&mut silences)) {
        items
            .retain(|item| api::read::<api::SilenceState>(item).is_ok_and(|it| it.state == *state));
    }
    if common.output == Format::Json {
        output::json(&silences)?;
        return Ok(Exit::Done);
    }
    let silences: api::Silences = api::read(&silences)?;
    let headings = ["name", "state", "hides", "ends_at", "by", "comment"];
    output::line(&output::table_of(&headings, &silences.items, &|it| {
        cells![it.name, it.state, it.hides, it.ends_at, it.by, it.comment]
    }))?;
    Ok(Exit::Done)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_silence_lasts_for_any_duration_above_zero() {
        assert_eq!(duration("30m"), Ok(1_800_000));
        assert_eq!(duration("1h30m"), Ok(5_400_000));
        assert_eq!(duration("+2h"), Ok(7_200_000));
        assert!(duration("99999w").is_ok());
        for bad in ["", "h", "0", "0h", "2", "2é", "99999999999999999w"] {
            assert!(duration(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn matchers_are_converted_to_alertmanagers_format() {
        let converted = as_silence_matcher(&matcher(r#"a!~"b.*""#).unwrap());
        assert_eq!(
            converted,
            json!({"name": "a", "value": "b.*", "isRegex": true, "isEqual": false})
        );
        assert!(matcher("a").is_err());
    }
}
