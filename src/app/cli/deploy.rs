//! `watchkeep deploy`: an exporter on many hosts, wave by wave.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format, text_or},
    table::{Cell as _, cells},
};
use clap::{ArgGroup, Args};
use reqwest::Method;
use serde_json::json;

/// Flags of `deploy`.
#[derive(Debug, Default, Args)]
#[command(after_help = "Examples:
  watchkeep deploy mysql --match 'role=\"db\"' --dry-run
      which hosts could run it, and what keeps the others from it
  watchkeep deploy mysql --host db-2,db-3,db-4
      first on a few, then wave by wave; stops when one fails
  watchkeep deploy mysql
      shows the progress
  watchkeep deploy mysql --undo
  watchkeep deploy mysql --newer --stop
      pauses the rollout of its newer version

The exporter must exist: declare it for one host first, with
`watchkeep monitor` or `watchkeep apply`.")]
#[command(group = ArgGroup::new("hosts").args(["host", "matcher"]).multiple(true))]
pub(super) struct DeployArgs {
    /// Name of the exporter
    exporter: String,
    /// Further hosts that should run it
    #[arg(long, value_name = "HOSTS", value_delimiter = ',')]
    host: Vec<String>,
    /// Hosts with these labels, as role="db"; may be repeated
    #[arg(long = "match", value_name = "MATCHER")]
    matcher: Vec<String>,
    /// Percent of the hosts that get it first
    #[arg(long, value_name = "PERCENT", default_value_t = 5, requires = "hosts")]
    canary: u8,
    /// Percent of the hosts of each further wave
    #[arg(long, value_name = "PERCENT", default_value_t = 25, requires = "hosts")]
    wave: u8,
    /// Continue while at most N hosts fail
    #[arg(long, value_name = "N", default_value_t = 0, requires = "hosts")]
    tolerate: usize,
    /// Leave out hosts that cannot run it
    #[arg(long, requires = "hosts")]
    leave_out: bool,
    /// Check the hosts, change nothing
    #[arg(long, requires = "hosts", conflicts_with_all = ["stop", "resume", "undo"])]
    dry_run: bool,
    /// Act on the rollout of its newer version instead
    #[arg(long, conflicts_with_all = ["host", "matcher", "dry_run"])]
    newer: bool,
    #[command(flatten)]
    steer: Steer,
}

/// What may be done with one that has begun.
#[derive(Debug, Default, Args)]
struct Steer {
    /// Stop before the next wave
    #[arg(long, conflicts_with_all = ["host", "matcher", "resume", "undo"])]
    stop: bool,
    /// Continue after it was stopped
    #[arg(long, conflicts_with_all = ["host", "matcher", "undo"])]
    resume: bool,
    /// Remove it from the hosts again
    #[arg(long, conflicts_with_all = ["host", "matcher"])]
    undo: bool,
}

pub(super) fn run(common: &Common, args: &DeployArgs) -> Outcome {
    let client = Client::new(common)?;
    let exporter = format!("/api/v1/exporters/{}", encode_segment(&args.exporter));
    let what = if args.newer { "renewal" } else { "deployment" };
    let path = format!("{exporter}/{what}");
    let Steer { stop, resume, undo } = args.steer;
    let action = [(stop, "stop"), (resume, "resume"), (undo, "undo")];
    if let Some((_, action)) = action.iter().find(|(is_set, _)| *is_set) {
        let path = format!("{path}/{action}");
        client::run(client.send(Method::POST, &path, |request| request))?;
        let done = if stop {
            "stopped"
        } else if resume {
            "resumed"
        } else {
            "undone"
        };
        let what = if args.newer { "update" } else { "deployment" };
        output::note(&format!("the {what} of {} is {done}", args.exporter));
        return Ok(Exit::Done);
    }
    if args.host.is_empty() && args.matcher.is_empty() {
        let found = client::run(client.get(&exporter, &[]))?;
        let observed = api::read::<api::Observed<api::OnHosts>>(&found)?.observed;
        match common.output {
            Format::Table if args.newer => {
                output::line(&renewal(observed.and_then(|it| it.renewal)))?
            }
            Format::Table => output::line(&progress(observed.and_then(|it| it.deployment)))?,
            Format::Json => output::json(&found["observed"][what])?,
        }
        return Ok(Exit::Done);
    }
    let body = json!({
        "hosts": args.host, "matchers": args.matcher, "canary": args.canary, "wave": args.wave,
        "tolerated": args.tolerate, "leave_out": args.leave_out,
    });
    let query = [("dry_run", args.dry_run)];
    let plan = client.call(Method::POST, &path, &|request| request.query(&query).json(&body))?;
    let api::DeploymentPlan { hosts } = api::read(&plan)?;
    match common.output {
        Format::Table => {
            output::line(&output::table_of(
                &["host", "system", "wave", "blocked by"],
                &hosts,
                &row,
            ))?;
        }
        Format::Json => output::json(&plan)?,
    }
    if !args.dry_run {
        let n_hosts = hosts.iter().filter(|host| host.wave.is_some()).count();
        let name = &args.exporter;
        output::note(&format!(
            "{name} is on its way to {n_hosts} hosts; `watchkeep deploy {name}` shows how far"
        ));
    }
    let is_blocked = hosts.iter().any(|host| host.wave.is_none());
    Ok(if args.dry_run && is_blocked { Exit::Problems } else { Exit::Done })
}

fn row(host: &api::DeploymentHost) -> Vec<String> {
    let obstacles: Vec<&str> = host.obstacles.iter().map(|it| it.message.as_str()).collect();
    let system = format!("{} {}", host.os, host.arch);
    cells![host.host, system.trim(), text_or(&host.wave.cell(), "-"), obstacles.join("; ")]
}

/// `stopped: 4 of 20 hosts`
fn progress(deployment: Option<api::ObservedDeployment>) -> String {
    match deployment {
        Some(it) => format!("{}: {} of {} hosts", it.phase, it.reached, it.total),
        None => "it is not being deployed".to_owned(),
    }
}

/// `going: 0.20.0, wave 2 of 5, runs on 4 of 20 hosts`, and where it does not work.
fn renewal(renewal: Option<api::ObservedRenewal>) -> String {
    let Some(renewal) = renewal else {
        return "no newer version is on its way".to_owned();
    };
    let mut text = format!("{}: {}", renewal.phase, renewal.version);
    if let Some(api::Waves { wave, waves, running, total, .. }) = renewal.waves {
        text += &format!(", wave {wave} of {waves}, runs on {running} of {total} hosts");
    }
    for (host, error) in &renewal.failed {
        text += &format!("\n{host}: {error}");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_is_shown_with_its_obstacles() {
        let host =
            api::sample(json!({"host": "db-1", "os": "Debian", "arch": "x86_64", "wave": null,
            "obstacles": [{"what": "port", "message": "port 9104 is taken"}]}));
        assert_eq!(row(&host), ["db-1", "Debian x86_64", "-", "port 9104 is taken"]);
        let silent =
            api::sample(json!({"host": "db-2", "os": "", "arch": "", "wave": 2, "obstacles": []}));
        assert_eq!(row(&silent), ["db-2", "", "2", ""]);
    }

    #[test]
    fn progress_is_shown_in_numbers() {
        let deployment = api::sample(json!({"phase": "going", "reached": 4, "total": 20}));
        assert_eq!(progress(deployment), "going: 4 of 20 hosts");
        assert_eq!(progress(None), "it is not being deployed");
        let waves = json!({"wave": 2, "waves": 5, "running": 4, "reached": 6, "total": 20});
        let failed = json!({"db-2": "no such flag"});
        let newer = api::sample(
            json!({"phase": "going", "version": "2", "waves": waves, "failed": failed}),
        );
        let expected = "going: 2, wave 2 of 5, runs on 4 of 20 hosts\ndb-2: no such flag";
        assert_eq!(renewal(newer), expected);
        assert_eq!(
            renewal(api::sample(json!({"phase": "taken-back", "version": "2"}))),
            "taken-back: 2"
        );
    }
}
