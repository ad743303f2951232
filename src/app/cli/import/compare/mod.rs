//! `watchkeep import --compare`: the old Prometheus judges whether the cluster does what it does.
//!
//! This command makes all requests, one at a time on each side, so no node dials an address for it. What differs is
//! compared once more, since the two sides scrape at different moments.

mod rules;
mod series;
mod server;
mod targets;

pub(super) use server::Server;

use crate::{
    Common,
    client::Client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::anyhow;
use rules::Finding;
use serde::Serialize;
use serde_json::json;
use server::{Rule, Target};
use std::{
    collections::BTreeSet,
    fmt,
    time::{Duration, Instant},
};
use watchkeep_model::label::Labels;

/// Of a larger result, only the number of series is compared.
const MAX_SERIES: f64 = 10_000.0;
/// Until what differs is compared again.
const PAUSE: Duration = Duration::from_secs(15);
const TOO_EARLY: &str = "its interval has not passed since the import: compare again later";
const PROGRESS_INTERVAL: Duration = Duration::from_secs(3);

#[derive(Debug, Serialize)]
struct Difference {
    /// The target or rule.
    subject: String,
    what: String,
    cause: Option<String>,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.subject, self.what)?;
        self.cause.iter().try_for_each(|cause| write!(f, "\n  likely cause: {cause}"))
    }
}

#[derive(Default)]
struct Report {
    n_targets: usize,
    n_rules: usize,
    differences: Vec<Difference>,
    /// The addresses of the old monitoring system itself, and the rules that report its absence.
    left_out: Vec<String>,
}

struct Sides<'a> {
    old: &'a Server,
    new: &'a Server,
    /// The targets of the old monitoring system itself.
    old_self: Vec<Target>,
}

pub(super) async fn run(common: &Common, old: &Server) -> Outcome {
    let new = Server::Cluster(Client::new(common)?);
    let mut report = compare(old, &new, None).await?;
    if report.n_targets + report.n_rules == 0 {
        return Err(anyhow!(
            "the old server has no targets and no rules, so there is nothing to compare"
        )
        .into());
    }
    if !report.differences.is_empty() {
        output::note(&format!("comparing again in {} s what differs", PAUSE.as_secs()));
        tokio::time::sleep(PAUSE).await;
        let subjects = report.differences.drain(..).map(|it| it.subject).collect();
        report = compare(old, &new, Some(&subjects)).await?;
    }
    print(common, &report)?;
    Ok(if report.differences.is_empty() { Exit::Done } else { Exit::Problems })
}

/// `subjects` limits it to these targets and rules.
async fn compare(
    old: &Server,
    new: &Server,
    subjects: Option<&BTreeSet<String>>,
) -> Result<Report, Stop> {
    let is_wanted = |subject: &String| subjects.is_none_or(|all| all.contains(subject));
    let (old_targets, mut new_targets) = tokio::try_join!(scraped(old), scraped(new))?;
    targets::sort_by_likeness(&old_targets, &mut new_targets);
    let (old_self, old_targets): (Vec<_>, Vec<_>) =
        old_targets.into_iter().partition(|it| targets::is_old_self(&it.0));
    let mut differences = targets::differences(&old_targets, &new_targets);
    differences.retain(|it| is_wanted(&it.subject));

    let sides = Sides { old, new, old_self: old_self.into_iter().map(|it| it.0).collect() };
    let (old_rules, mut new_rules) = tokio::try_join!(old.rules(), new.rules())?;
    let projects = targets::projects(&old_targets, &new_targets);
    new_rules.retain(|rule| !rules::is_of_others(rule, &projects));
    let mut left_out: Vec<String> = sides.old_self.iter().map(|it| it.scrape_url.clone()).collect();
    let mut last_line = Instant::now();
    for (position, (old, new)) in
        old_rules.iter().zip(rules::pair(&old_rules, &new_rules)).enumerate()
    {
        let subject = format!("rule {}", old.name);
        if new.is_none() && sides.expects_old_self(old).await {
            left_out.push(subject);
            continue;
        }
        if !is_wanted(&subject) {
            continue;
        }
        if last_line.elapsed() >= PROGRESS_INTERVAL {
            output::note(&format!("comparing rule {} of {}", position + 1, old_rules.len()));
            last_line = Instant::now();
        }
        let finding = match new {
            Some(new) => sides.compare_rule(old, new).await,
            None => Some(("is missing".into(), Some("its file was not imported".into()))),
        };
        differences.extend(finding.map(|(what, cause)| Difference { subject, what, cause }));
    }
    Ok(Report { n_targets: old_targets.len(), n_rules: old_rules.len(), differences, left_out })
}

async fn scraped(server: &Server) -> Result<Vec<targets::Scraped>, Stop> {
    let (targets, counts) =
        (server.targets().await?, server.query("scrape_samples_post_metric_relabeling").await?);
    let labels: Vec<&Labels> = targets.iter().map(|it| &it.labels).collect();
    let pairs = series::pair(&labels, &counts.iter().map(|it| &it.metric).collect::<Vec<_>>());
    Ok(targets
        .into_iter()
        .zip(pairs)
        .map(|(target, at)| (target, at.map(|at| counts[at].value())))
        .collect())
}

impl Sides<'_> {
    fn is_compared(&self, labels: &Labels) -> bool {
        let is_its = |target: &Target| {
            ["job", "instance"].iter().all(|it| labels.get(*it) == target.labels.get(*it))
        };
        !self.old_self.iter().any(is_its)
    }

    fn without_old_self(&self, query: &str) -> String {
        let instances = self.old_self.iter().filter_map(|it| it.labels.get("instance"));
        rules::without_instances(query, &instances.map(String::as_str).collect::<Vec<_>>())
    }

    /// Whether a rule would begin to fire without the old monitoring system. The import disables these.
    async fn expects_old_self(&self, rule: &Rule) -> bool {
        let fires = async || self.old.query(&self.without_old_self(&rule.query)).await;
        !self.old_self.is_empty()
            && rule.query.contains("absent")
            && rule.alerts.is_empty()
            && fires().await.is_ok_and(|series| !series.is_empty())
    }

    /// The first difference of a rule.
    async fn compare_rule(&self, old: &Rule, new: &Rule) -> Option<Finding> {
        let finding = rules::of_state(old, new, |it| self.is_compared(it));
        if finding.is_some() || old.health == "err" {
            return finding;
        }
        // The cluster's own expression counts. One that it has rewritten has other operands, so the old ones are used.
        let (old_queries, mut new_queries) =
            (rules::queries(&old.query), rules::queries(&new.query));
        if new_queries.len() != old_queries.len() {
            new_queries = [new.query.clone()]
                .into_iter()
                .chain(old_queries.iter().skip(1).cloned())
                .collect();
        }
        for (old, new) in old_queries.iter().zip(&new_queries) {
            let finding = self.compare_query(old, new).await.unwrap_or_else(|error| {
                let error = match error {
                    Stop::Usage(text) => text,
                    Stop::Failed(error) => format!("{error:#}"),
                };
                Some((
                    format!("`{old}` cannot be compared: {error}"),
                    rules::cause(old, &error, true),
                ))
            });
            if finding.is_some() {
                return finding;
            }
        }
        None
    }

    async fn compare_query(&self, old: &str, new: &str) -> Result<Option<Finding>, Stop> {
        // The line break ends a comment.
        let count = async |server: &Server, query: &str| {
            Ok::<_, Stop>(
                server
                    .query(&format!("count({query}\n)"))
                    .await?
                    .first()
                    .map_or(0.0, server::Sample::value),
            )
        };
        let of_old = self.without_old_self(old);
        let (before, now) = tokio::try_join!(count(self.old, &of_old), count(self.new, new))?;
        if before.max(now) > MAX_SERIES {
            let differs = (now - before).abs() > before / 100.0;
            return Ok(differs.then(|| {
                (
                    format!("`{old}` returns {now} series instead of {before}"),
                    rules::cause(old, "", now < before),
                )
            }));
        }
        if before + now < 1.0 {
            return Ok(None);
        }
        let (before, now) = tokio::try_join!(self.old.query(&of_old), self.new.query(new))?;
        let [before, now] = [&before, &now].map(|all| {
            all.iter().map(|it| &it.metric).filter(|it| self.is_compared(it)).collect::<Vec<_>>()
        });
        Ok(rules::of_series(old, &before, &now))
    }
}

fn print(common: &Common, report: &Report) -> Result<(), Stop> {
    let Report { n_targets, n_rules, differences, left_out } = report;
    if common.output == Format::Json {
        let document = json!({"targets": n_targets, "rules": n_rules, "differences": differences, "left_out": left_out});
        return Ok(output::json(&document)?);
    }
    let (early, real): (Vec<_>, Vec<_>) =
        differences.iter().partition(|it| it.cause.as_deref() == Some(TOO_EARLY));
    for difference in real.iter().chain(early.first()) {
        output::line(&difference.to_string())?;
    }
    if early.len() > 1 {
        output::line(&format!("  and so for {} more targets or rules", early.len() - 1))?;
    }
    if !left_out.is_empty() {
        output::line(&format!(
            "not compared: {}, the old monitoring system itself",
            left_out.join(", ")
        ))?;
    }
    let count = |n: usize, noun: &str| format!("{n} {noun}{}", if n == 1 { "" } else { "s" });
    let compared = format!("{} and {}", count(*n_targets, "target"), count(*n_rules, "rule"));
    Ok(output::line(&match differences.len() {
        0 => format!("No difference in {compared}: safe to switch the old one off."),
        n => format!("{} in {compared}: keep the old one running.", count(n, "difference")),
    })?)
}
