//! `watchkeep settings`: shows the cluster's settings, and changes single ones.

use super::{
    Common,
    apply::{apply_one, print},
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use serde::Deserialize as _;
use serde_json::{Value, json};
use watchkeep_model::{Resource, spec::Settings};

/// Flags of `settings`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep settings
      all settings, with their defaults
  watchkeep settings set prometheus.retention_time=90d time_zone=Europe/Berlin
      all others stay as they are
  watchkeep settings unset public_url")]
pub(super) struct SettingsArgs {
    #[command(subcommand)]
    command: Option<SettingsCommand>,
}

#[derive(Debug, Subcommand)]
enum SettingsCommand {
    /// Change some settings
    #[command(
        after_help = "Example:\n  watchkeep settings set alertmanager.group_by=alertname,project"
    )]
    Set {
        /// Keys have dots between their parts; lists have commas
        #[arg(required = true, value_name = "KEY=VALUE")]
        pairs: Vec<String>,
        /// Show what would change
        #[arg(long)]
        dry_run: bool,
    },
    /// Return some settings to their defaults
    #[command(after_help = "Example:\n  watchkeep settings unset prometheus.retention_time")]
    Unset {
        /// Keys have dots between their parts
        #[arg(required = true, value_name = "KEY")]
        keys: Vec<String>,
        /// Show what would change
        #[arg(long)]
        dry_run: bool,
    },
}

pub(super) fn run(common: &Common, args: &SettingsArgs) -> Outcome {
    let client = Client::new(common)?;
    let stored = client::run(client.settings())?;
    let mut spec = stored.as_ref().map_or_else(|| json!({}), |it| (*it.spec).clone());
    let dry_run = match &args.command {
        None => return show(common, &with_defaults(&spec)),
        Some(SettingsCommand::Set { pairs, dry_run }) => {
            pairs.iter().try_for_each(|pair| set(&mut spec, pair))?;
            *dry_run
        }
        Some(SettingsCommand::Unset { keys, dry_run }) => {
            keys.iter().try_for_each(|key| unset(&mut spec, key))?;
            *dry_run
        }
    };
    print(common, &apply_one(&client, &document(stored.as_ref(), &spec), "", dry_run)?, dry_run)
}

/// What replaces the stored settings, unless they have changed in the meantime.
pub(super) fn document(stored: Option<&Resource>, spec: &Value) -> Value {
    match stored {
        Some(it) => json!({"kind": it.kind, "name": it.name, "labels": it.labels, "spec": spec,
            "if_match": it.revision}),
        None => json!({"kind": "settings", "name": "default", "spec": spec}),
    }
}

fn show(common: &Common, spec: &Value) -> Outcome {
    match common.output {
        Format::Json => output::json(spec)?,
        Format::Table => output::line(&output::yaml(spec)?)?,
    }
    Ok(Exit::Done)
}

/// Settings of a newer release are shown as they are stored.
fn with_defaults(spec: &Value) -> Value {
    Settings::deserialize(spec).map_or_else(|_| spec.clone(), |settings| json!(settings))
}

/// The setting's type decides how the value is read: `site=2026` is text, `prometheus.shards=2` a number.
fn set(spec: &mut Value, pair: &str) -> Result<(), Stop> {
    let usage = || Stop::Usage(format!("`{pair}` is not KEY=VALUE"));
    let (key, text) = pair.split_once('=').ok_or_else(usage)?;
    let typed = serde_saphyr::from_str(text).unwrap_or_else(|_| json!(text));
    let list = text.split(',').map(str::trim).filter(|item| !item.is_empty()).collect();
    for value in [json!(text), typed.clone(), list] {
        *place(spec, key)? = value;
        if Settings::deserialize(&*spec).is_ok() {
            return Ok(());
        }
    }
    // If the result is invalid and no later pair completes it, the cluster reports that.
    *place(spec, key)? = typed;
    Ok(())
}

fn place<'s>(spec: &'s mut Value, key: &str) -> Result<&'s mut Value, Stop> {
    key.split('.').try_fold(spec, |parent, part| match parent {
        Value::Null | Value::Object(_) => Ok(&mut parent[part]),
        _ => Err(Stop::Usage(format!(
            "there is no setting `{key}`; `watchkeep settings` shows them"
        ))),
    })
}

fn unset(spec: &mut Value, key: &str) -> Result<(), Stop> {
    if key == "storage" {
        return Err(Stop::Usage(
            "give up long-term storage with `watchkeep storage remove`".into(),
        ));
    }
    let path = format!("/{}", key.replace('.', "/"));
    let (parent, last) = path.rsplit_once('/').unwrap_or_default();
    let removed = spec.pointer_mut(parent).and_then(|it| it.as_object_mut()?.remove(last));
    match removed {
        Some(_) => Ok(()),
        None if with_defaults(spec).pointer(&path).is_some() => Ok(()),
        None => Err(Stop::Usage(format!("`{key}` is not set; `watchkeep settings` shows what is"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_takes_the_type_of_its_setting_and_all_others_stay() {
        let mut spec =
            json!({"public_url": "https://m.example", "prometheus": {"retention_time": "9d"}});
        for pair in [
            "site=2026",
            "prometheus.shards=2",
            "alertmanager.group_by=alertname, project",
            "monitor=redis",
        ] {
            assert!(set(&mut spec, pair).is_ok(), "{pair}");
        }
        assert!(unset(&mut spec, "public_url").is_ok());
        let expected = json!({"site": "2026", "prometheus": {"retention_time": "9d", "shards": 2},
            "alertmanager": {"group_by": ["alertname", "project"]}, "monitor": ["redis"]});
        assert_eq!(spec, expected);
        assert!(set(&mut spec, "site").is_err() && set(&mut spec, "site.name=x").is_err());
        assert!(unset(&mut spec, "sight").is_err() && unset(&mut spec, "storage").is_err());
        assert!(unset(&mut spec, "prometheus.scrape_interval").is_ok(), "it has its default");
    }
}
