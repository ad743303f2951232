//! `watchkeep import`: turns existing files into objects, after showing a plan.

mod compare;
mod files;
mod progress;

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    terminal,
};
use anyhow::anyhow;
use clap::{ArgGroup, Args};
use reqwest::Method;
use serde_json::{Value, json};
use std::{collections::BTreeSet, path::PathBuf};
use watchkeep_admission::Action;
use watchkeep_model::{
    Kind,
    level::FEATURE_LEVEL,
    spec::{Settings, Target},
};

/// Flags of `import`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep import hosts.csv --project shop --dry-run
  watchkeep import /etc/prometheus --project shop
  pbpaste | watchkeep import - --project shop --job mysql
  watchkeep import --compare http://old:9090
      afterwards: whether the same alerts fire, and reach the same people

Takes lists of hosts in any form, rule files, prometheus.yml, alertmanager.yml,
dashboards of Grafana and Watchkeep's own objects, and says what each file is
and becomes. A file with problems changes nothing without --partial; exit code 3
says that there is one.

One import takes at most 16 MiB, 1000 files and 20000 objects or hosts.")]
#[command(group = ArgGroup::new("import").multiple(true)
    .conflicts_with_all(["compare", "compare_login_file", "compare_ca", "compare_alertmanager", "compare_alertmanager_login_file", "bring_silences"])
    .args(["files", "project", "job", "port", "by_name", "old_host", "old_version", "prune", "encoding", "dry_run", "partial", "yes"]))]
pub(super) struct ImportArgs {
    /// Files, folders, or - for standard input
    #[arg(value_name = "FILE", required_unless_present = "compare")]
    files: Vec<PathBuf>,
    /// Project for targets and rules without one
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
    /// Scrape job for targets without one [default: node]
    #[arg(long, value_name = "NAME")]
    job: Option<String>,
    /// Port for addresses without one
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// Scrape by name where a list has names and addresses
    #[arg(long)]
    by_name: bool,
    /// The machine that `localhost` means in the imported files
    #[arg(long, value_name = "ADDRESS")]
    old_host: Option<String>,
    /// Major version of the Prometheus that the files are from [default: 2]
    #[arg(long, value_name = "2|3", value_parser = clap::value_parser!(u8).range(2..=3))]
    old_version: Option<u8>,
    /// Delete what an earlier import created, and the files no longer have
    #[arg(long)]
    prune: bool,
    /// Encoding of the files, instead of the detected one
    #[arg(long, value_name = "NAME")]
    encoding: Option<String>,
    /// Show what would happen, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Import the valid objects of files with problems
    #[arg(long)]
    partial: bool,
    /// Change existing objects without asking
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    comparison: compare::CompareArgs,
}

pub(super) fn run(common: &Common, args: &ImportArgs) -> Outcome {
    if args.comparison.compare.is_some() {
        return client::run(compare::run(common, &args.comparison));
    }
    let body = json!({ "files": files::read_all(&args.files)? });
    let client = Client::new(common)?;
    let send = |plan: Option<&str>| {
        let mut query = query(args);
        match plan {
            Some(plan) => query.push(("plan", plan.to_owned())),
            None => query.push(("dry_run", "true".to_owned())),
        }
        let activity = if plan.is_some() { "importing" } else { "reading and checking the files" };
        client::run(progress::report(activity, async {
            let fill = |request: reqwest::RequestBuilder| request.query(&query).json(&body);
            Ok::<Value, Stop>(
                client.send(Method::POST, "/api/v1/import", fill).await?.json().await?,
            )
        }))
    };
    let planned = send(None)?;
    let plan: api::Imported = api::read(&planned)?;
    let exit = if plan.files.iter().any(|file| !file.problems.is_empty()) {
        Exit::Problems
    } else {
        Exit::Done
    };
    if args.dry_run {
        print(common, &planned)?;
        return Ok(exit);
    }
    let created = changes(&plan, Action::Create);
    let changed = changes(&plan, Action::Update);
    let deleted = changes(&plan, Action::Delete);
    let updated = changed + deleted;
    let is_unconfirmed =
        updated > 0 && !args.yes && !(updated == 1 && changes_first_settings(&client, &plan)?);
    if is_unconfirmed {
        print(common, &planned)?;
        if !terminal::confirm(&format!("Change {updated} existing objects?"))? {
            return Err(Stop::Failed(anyhow!(
                "nothing was written: {updated} existing objects would change; confirm with `--yes`"
            )));
        }
    }
    if created + updated == 0 {
        print(common, &planned)?;
        output::note("nothing to write");
        return Ok(exit);
    }
    let done = send(Some(&plan.plan))?;
    if !is_unconfirmed {
        print(common, &done)?;
    } else {
        let done: api::Imported = api::read(&done)?;
        warn(done.warnings.iter().filter(|warning| !plan.warnings.contains(warning)));
    }
    let deleted = if deleted > 0 { format!(", {deleted} deleted") } else { String::new() };
    output::note(&format!("{created} created, {changed} changed{deleted}"));
    Ok(exit)
}

/// Whether the plan changes the settings that the cluster was formed with. No user wrote those, so none has to agree.
fn changes_first_settings(client: &Client, plan: &api::Imported) -> Result<bool, Stop> {
    if !taken(plan, Action::Update).any(|it| it.kind == Kind::Settings.singular()) {
        return Ok(false);
    }
    let stored = client::run(client.settings())?;
    Ok(stored.is_some_and(|it| *it.spec == Settings::of_new_cluster(FEATURE_LEVEL)))
}

fn query(args: &ImportArgs) -> Vec<(&'static str, String)> {
    let texts = [
        ("project", args.project.clone()),
        ("job", args.job.clone()),
        ("port", args.port.map(|port| port.to_string())),
        ("old_host", args.old_host.clone()),
        ("old_version", args.old_version.map(|version| version.to_string())),
        ("prune", args.prune.then(|| "true".to_owned())),
        ("encoding", args.encoding.clone()),
        ("by_name", args.by_name.then(|| "true".to_owned())),
        ("partial", args.partial.then(|| "true".to_owned())),
    ];
    texts.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

/// The number of distinct objects with this action.
fn changes(plan: &api::Imported, action: Action) -> usize {
    taken(plan, action).map(|it| (&it.kind, &it.name)).collect::<BTreeSet<_>>().len()
}

/// The objects with this action, in the files that are not left out.
fn taken(plan: &api::Imported, action: Action) -> impl Iterator<Item = &api::ImportedObject> {
    let files = plan.files.iter().filter(|file| !file.left_out);
    files.flat_map(|file| &file.objects).filter(move |object| object.action == action)
}

fn print(common: &Common, response: &Value) -> Result<(), Stop> {
    if common.output == Format::Json {
        return Ok(output::json(response)?);
    }
    let imported: api::Imported = api::read(response)?;
    imported.files.iter().try_for_each(print_file)?;
    if imported.files.iter().any(|file| file.left_out && !file.objects.is_empty()) {
        output::note(
            "correct the files with problems, or import the rest of them with `--partial`",
        );
    }
    warn(&imported.warnings);
    if let Some(comparison) = &imported.comparison {
        for line in &comparison.intended {
            output::line(&format!("on purpose: {line}"))?;
        }
        for line in &comparison.not_compared {
            output::line(&format!("not compared: {line}"))?;
        }
        output::line(&comparison.summary)?;
        if comparison.targets.total + comparison.rules.total > 0 {
            output::line(
                "Imported targets and rules are measured for a day. Their limits then begin above what they use.",
            )?;
            output::line(
                "That compares the files. Before you switch the old Prometheus off, compare what both do: \
                 `watchkeep import --compare http://OLD:9090`",
            )?;
        }
    }
    Ok(())
}

fn warn<'w>(warnings: impl IntoIterator<Item = &'w String>) {
    for warning in warnings {
        output::note(&format!("warning: {warning}"));
    }
}

fn print_file(file: &api::ImportedFile) -> Result<(), Stop> {
    let name = &file.file;
    let left_out = if file.left_out { ": left out, it has problems" } else { "" };
    output::line(&format!("{name}: {}, {}{left_out}", file.kind, file.encoding))?;
    for object in &file.objects {
        let summary = summary(object);
        output::line(&format!("  {:<9} {}/{}{summary}", object.action, object.kind, object.name))?;
        if object.action == Action::Update {
            for line in object.diff.lines().skip(2) {
                output::line(&format!("    {line}"))?;
            }
        }
    }
    let located = |finding: &api::ImportFinding| {
        let line = finding.line.map(|line| format!(":{line}")).unwrap_or_default();
        format!("{name}{line}: {}", finding.message)
    };
    for problem in &file.problems {
        output::line(&format!("  problem: {} ({})", located(problem), problem.code))?;
    }
    for note in &file.notes {
        output::line(&format!("  note: {}", located(note)))?;
    }
    Ok(())
}

/// The details of an imported object: a target's addresses, which its name may not show, or how many of a dashboard's
/// panels can be drawn.
fn summary(object: &api::ImportedObject) -> String {
    let panels = &object.panels;
    if !panels.is_empty() {
        let n_drawn = panels.iter().filter(|panel| panel.drawn).count();
        return format!("  {n_drawn} of {} panels can be drawn", panels.len());
    }
    if object.kind != Kind::Target.singular() {
        return String::new();
    }
    let targets = api::spec::<Target>(&object.spec).map(|it| it.targets).unwrap_or_default();
    match targets.as_slice() {
        [] => String::new(),
        [one] => format!("  {one}"),
        [first, .., last] => format!("  {first} … {last} ({})", targets.len()),
    }
}
