//! `watchkeep import --compare`: whether the cluster does what the old Prometheus and its Alertmanager do.
//!
//! This command makes all requests, one at a time on each side, so no node dials an address for it. Targets and rules that
//! differ are compared in further rounds, since the two sides scrape at different moments.

mod args;
mod live;
mod notifications;
mod old_machine;
mod old_system;
mod placement;
mod recipients;
mod report;
mod rules;
mod series;
mod server;
mod suppression;
mod targets;

pub(super) use args::CompareArgs;

use crate::{
    Common, api,
    check::empty_state,
    client::Client,
    exit::{Exit, Outcome, Stop},
    output,
};
use anyhow::anyhow;
use old_machine::OldMachine;
use old_system::{Old, Reliance};
use placement::Placement;
use report::{Difference, MISSING, NOT_SCRAPED, Report, TOO_EARLY};
use rules::PossibleAlerts;
use server::{Rule, Server};
use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};
use targets::Scraped;
use watchkeep_model::{Kind, cluster::DeclaredState, duration::duration_ms, label::Labels, spec};

/// Of a larger result, only the number of series is compared.
const MAX_SERIES: f64 = 10_000.0;
/// Between rounds, unless series differ: those need a new scrape and evaluation.
const SHORT_PAUSE: Duration = Duration::from_secs(15);
const MAX_PAUSE: Duration = Duration::from_secs(60);
const PROGRESS_INTERVAL: Duration = Duration::from_secs(3);
const NEVER_COMPARED: &str = "values of series; texts, grouping and timing of messages; rules and dependencies that only Watchkeep has";

struct Sides<'a> {
    old: Old<'a>,
    new: Server,
    /// The cluster's projects, scrape jobs, rule groups, thresholds and sources.
    state: DeclaredState,
}

/// The result of comparing targets and rules once.
#[derive(Default)]
struct Round {
    report: Report,
    placement: Placement,
    machine: OldMachine,
    alerts: Vec<PossibleAlerts>,
    /// The rules that read the old system's own series.
    readers: BTreeSet<String>,
    /// The longest interval of scrapes and evaluations.
    interval: Duration,
}

pub(super) async fn run(common: &Common, args: &CompareArgs) -> Outcome {
    let (url, server) = args.prometheus()?;
    let client = Client::new(common)?;
    let mut state = empty_state();
    let old = Old::read(&server, &url).await?;
    let session: api::Session = api::read(&client.get("/api/v1/session", &[]).await?)?;
    let is_confined = session.everywhere.is_none();
    let not_live = live::wait(&client).await?;
    let mut kinds = vec![Kind::Project, Kind::ScrapeJob, Kind::RuleGroup, Kind::Threshold];
    kinds.extend((!is_confined).then_some(Kind::Source));
    server::load(&client, &kinds, &mut state).await?;
    let mut sides = Sides { old, new: Server::Cluster(Client::new(common)?), state };
    let mut round = Box::pin(sides.round(None)).await?;
    if round.report.n_targets + round.report.n_rules == 0 {
        let message = "the old server has no targets and no rules, so there is nothing to compare";
        return Err(anyhow!(message).into());
    }
    Box::pin(sides.confirm(&mut round)).await?;
    let mut report = std::mem::take(&mut round.report);
    report.differences.extend(not_live);
    if !round.readers.is_empty() {
        let names = Vec::from_iter(round.readers.clone()).join(", ");
        let note = format!("these rules lose the series of the old monitoring system: {names}");
        report.notes.push(note);
    }
    report.not_compared.push(NEVER_COMPARED.into());
    let has_notifications = !round.alerts.is_empty() || args.bring_silences;
    if is_confined {
        report.confine(has_notifications);
    } else if !has_notifications {
        report.not_compared.push("notifications, since no alerting rule has moved".into());
    } else {
        let compared = notifications::compare(
            args,
            &sides.old,
            &client,
            &mut sides.state,
            &round,
            &mut report,
        );
        let result = Box::pin(compared).await;
        if let Err(error) = result {
            report.differences.push(not_comparable("notifications", error));
            report.not_compared.push("receivers, silences and deliveries".into());
        }
    }
    report.notes.extend(round.machine.note(&url, &sides.state));
    report.print(common)?;
    Ok(if report.differences.is_empty() { Exit::Done } else { Exit::Problems })
}

fn not_comparable(subject: &str, error: Stop) -> Difference {
    Difference::new(subject, "cannot be compared", Some(server::reason(error)))
}

async fn scraped(server: &Server) -> Result<Vec<Scraped>, Stop> {
    // How many samples a failing probe has depends on the step at which it fails.
    let query = "probe_success == 0 or scrape_samples_post_metric_relabeling";
    let targets = server.targets().await?;
    let counts = server.query(query).await?;
    let labels: Vec<&Labels> = targets.iter().map(|it| &it.labels).collect();
    let pairs = series::pair(&labels, &counts.iter().map(|it| &it.metric).collect::<Vec<_>>());
    Ok(targets
        .into_iter()
        .zip(pairs)
        .map(|(target, at)| (target, at.map(|at| counts[at].number().unwrap_or(f64::NAN))))
        .collect())
}

impl Sides<'_> {
    /// Compares again what differs, until only the lasting differences are left.
    async fn confirm(&self, round: &mut Round) -> Result<(), Stop> {
        let differences = &mut round.report.differences;
        let mut n_rounds = 1;
        while differences.iter().any(|it| it.rounds() > n_rounds) {
            let has_series = differences.iter().any(|it| !it.series.is_empty());
            let pause = if has_series { round.interval } else { round.interval.min(SHORT_PAUSE) };
            output::note(&format!("comparing again in {} s what differs", pause.as_secs()));
            tokio::time::sleep(pause).await;
            let subjects = differences.iter().map(|it| it.subject.clone()).collect();
            let next = Box::pin(self.round(Some(&subjects))).await?;
            *differences = report::confirmed(differences, next.report.differences);
            round.alerts.retain(|old| !next.alerts.iter().any(|it| it.name == old.name));
            round.alerts.extend(next.alerts);
            round.placement = next.placement;
            n_rounds += 1;
        }
        Ok(())
    }

    /// `subjects` limits it to these targets and rules.
    async fn round(&self, subjects: Option<&BTreeSet<String>>) -> Result<Round, Stop> {
        let is_wanted = |subject: &String| subjects.is_none_or(|all| all.contains(subject));
        let old = &self.old;
        let mut round = Round::default();
        let (mut old_targets, mut new_targets) =
            tokio::try_join!(scraped(old.server), scraped(&self.new))?;
        targets::sort_by_likeness(&old_targets, &mut new_targets);
        old_targets.retain(|it| old.own_targets.iter().all(|own| own.labels != it.0.labels));
        let (old_rules, mut new_rules) = tokio::try_join!(old.server.rules(), self.new.rules())?;
        let projects = targets::projects(&old_targets, &new_targets);
        new_rules.retain(|rule| !rules::is_of_others(rule, self.project(rule), &projects));
        let pairs = rules::pair(&old_rules, &new_rules, &projects);
        let home = pairs.iter().flatten().find_map(|it| self.project(it));
        let moved = targets::pairs(&old_targets, &new_targets);
        round.placement = Placement::new(home, projects, &old_targets, &moved, &self.state);
        round.machine = OldMachine::of(&moved);

        let mut differences = round.placement.misplaced(&moved);
        let projects = &round.placement.projects;
        differences.extend(targets::of_old_system(&old.own_targets, &mut new_targets, projects));
        differences.extend(targets::differences(&old_targets, &new_targets));
        differences.retain(|it| is_wanted(&it.subject));
        let left_out = old.own_targets.iter().map(|it| it.scrape_url.clone()).collect();
        let n_targets = old_targets.len();
        let n_rules = old_rules.len();
        round.report = Report { n_targets, n_rules, differences, left_out, ..Report::default() };
        let scrapes = old_targets.iter().filter_map(|it| duration_ms(&it.0.scrape_interval));
        let evaluations =
            old_rules.iter().filter_map(|it| Duration::try_from_secs_f64(it.interval).ok());
        let longest = scrapes.map(Duration::from_millis).chain(evaluations).max();
        round.interval = longest.unwrap_or(MAX_PAUSE).min(MAX_PAUSE);

        let mut last_line = Instant::now();
        for (position, (old, new)) in old_rules.iter().zip(pairs).enumerate() {
            if last_line.elapsed() >= PROGRESS_INTERVAL {
                output::note(&format!("comparing rule {} of {n_rules}", position + 1));
                last_line = Instant::now();
            }
            if is_wanted(&old.subject()) {
                let found = self.compare_rule(old, new, &mut round).await;
                let found = found.unwrap_or_else(|it| vec![not_comparable(&old.subject(), it)]);
                round.report.differences.extend(found);
            }
        }
        Ok(round)
    }

    /// The project of a rule of the cluster.
    fn project(&self, rule: &Rule) -> Option<&str> {
        let group: &spec::RuleGroup = self.state.spec(&rule.group)?;
        Some(group.project.as_str()).filter(|it| !it.is_empty())
    }

    async fn compare_rule(
        &self,
        old: &Rule,
        new: Option<&Rule>,
        round: &mut Round,
    ) -> Result<Vec<Difference>, Stop> {
        let differs = |what: &str, cause: &str| {
            vec![Difference::new(old.subject(), what, Some(cause.into()))]
        };
        let reliance = self.old.reliance(old).await?;
        let projects = &round.placement.projects;
        round.readers.extend((reliance != Reliance::None).then(|| old.name.clone()));
        let new = match (new, reliance) {
            (Some(new), Reliance::FiresWithout)
                if watchkeep_import::is_same_expression(&old.query, &new.query, projects)
                    || !new.alerts.is_empty() =>
            {
                let cause = "it counts or expects those series: adapt or disable it";
                return Ok(differs("fires without the old monitoring system", cause));
            }
            (_, Reliance::FiresWithout) | (None, Reliance::Alone) => {
                // A rule that was adapted still has to reach its recipients.
                round.alerts.extend(new.map(|_| PossibleAlerts::new(old, Vec::new())));
                round.report.left_out.push(old.subject());
                return Ok(Vec::new());
            }
            (None, _) => {
                return Ok(differs(MISSING, "it is disabled, or its file was not imported"));
            }
            (Some(new), _) => new,
        };
        let mut found =
            rules::of_definition(old, new, projects, &self.old.external_labels, &self.state);
        found.extend(rules::of_health(old, new).filter(|_| found.is_empty()));
        let mut series = Vec::new();
        if found.is_empty() && old.health != "err" {
            found = rules::of_alerts(old, new, |it| !self.old.owns(it));
            for queries in rules::queries(&old.query).iter().zip(&rules::queries(&new.query)) {
                found.extend(self.compare_query(old, queries, &mut series).await?);
            }
        }
        round.alerts.extend(old.is_alert().then(|| PossibleAlerts::new(old, series)));
        Ok(found)
    }

    /// Adds the old result to `series`, or a part of it if it is large.
    async fn compare_query(
        &self,
        rule: &Rule,
        (old, new): (&String, &String),
        series: &mut Vec<Labels>,
    ) -> Result<Vec<Difference>, Stop> {
        let server = self.old.server;
        let of_old = self.old.excluded_from(old);
        let (before, now) = tokio::try_join!(server.count(&of_old), self.new.count(new))?;
        if before.max(now) > MAX_SERIES {
            let part = server.query(&format!("topk by (job, instance) (1, {of_old}\n)")).await?;
            series.extend(part.into_iter().map(|it| it.metric));
            let what = format!("`{old}` returns {now} series instead of {before}");
            let difference = Difference::new(rule.subject(), what, rules::cause(old, now < before));
            return Ok(Vec::from_iter(
                ((now - before).abs() > before / 100.0).then_some(difference),
            ));
        }
        if before + now < 1.0 {
            return Ok(Vec::new());
        }
        let (before, now) = tokio::try_join!(server.query(&of_old), self.new.query(new))?;
        let [before, now] = [&before, &now].map(|all| {
            all.iter().map(|it| &it.metric).filter(|it| !self.old.owns(it)).collect::<Vec<_>>()
        });
        series.extend(before.iter().copied().cloned());
        let lacks = format!("`{old}` lacks");
        let adds = format!("`{old}` also returns");
        Ok(rules::of_unpaired(rule, series::unpaired(&before, &now), [&lacks, &adds]))
    }
}
