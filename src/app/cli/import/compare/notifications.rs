//! Compares the way from a rule to a person: routes, silences, inhibitions, and whether the channels deliver.

use super::{
    CompareArgs, Difference, Report, Round,
    old_system::Old,
    placement::{PROJECT, Placement},
    recipients,
    report::some_of,
    server,
    suppression::{OldSilence, Unmatched},
};
use crate::{
    api,
    check::empty_state,
    client::{Client, encode_segment},
    exit::Stop,
};
use anyhow::{Context as _, anyhow};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use watchkeep_base::clock;
use watchkeep_import::RunningRouting;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    dependency::Graph,
    label::Labels,
    maintenance::DeclaredMaintenance,
    matcher::{Test, all_hold},
};
use watchkeep_render::routing::{self, Branch, Matching};

const KINDS: [Kind; 12] = [
    Kind::Settings,
    Kind::Team,
    Kind::Contact,
    Kind::Rotation,
    Kind::Route,
    Kind::Policy,
    Kind::Receiver,
    Kind::Channel,
    Kind::TimeInterval,
    Kind::Inhibition,
    Kind::Silence,
    Kind::Maintenance,
];
/// The title of the message that the user is advised to send.
const TEST: &str = "Test";

/// For each result of [`recipients::change`], the rules that have it for one of their series, and for a sample.
type Changes<'a> = BTreeMap<(String, bool), [BTreeSet<&'a str>; 2]>;

pub(super) async fn compare(
    args: &CompareArgs,
    old: &Old<'_>,
    client: &Client,
    state: &mut DeclaredState,
    round: &Round,
    report: &mut Report,
) -> Result<(), Stop> {
    let alertmanager = old_alertmanager(args, old, report).await?;
    client.get("/alertmanager/api/v2/status", &[]).await?;
    server::load(client, &KINDS, state).await?;
    state.meta.name = client.status().await?.cluster.name;
    let placement = &round.placement;
    let mut unmatched = Unmatched::default();
    if let Some((routing, silences)) = &alertmanager {
        // An alert's own label wins over an external one.
        let mut external = old.external_labels.clone();
        external.retain(|name, _| !round.alerts.iter().any(|it| it.has_label(name)));
        unmatched.compare_silences(silences, &external, placement, state, clock::now());
        unmatched.compare_inhibitions(&routing.objects, placement, state);
    }
    report.differences.append(&mut unmatched.inhibitions);
    report.differences.extend(open_maintenances(client, state, placement).await?);
    for (mut missing, id, spec) in unmatched.silences {
        if args.bring_silences && !placement.projects.is_empty() {
            let path =
                format!("/api/v1/silences/{}", encode_segment(&format!("{}-{id}", placement.home)));
            let Err(error) = client.change(Method::PUT, &path, &json!({"spec": spec})).await else {
                report.notes.push(format!("{} was brought along", missing.subject));
                continue;
            };
            missing.cause = Some(server::reason(error));
        }
        report.differences.push(missing);
    }
    let routing = alertmanager.as_ref().map(|it| &it.0);
    let channels =
        route_alerts(routing, &old.external_labels, state, round, unmatched.added, report)?;
    for (channel, receiver) in channels {
        let receipts = client.get("/api/v1/receipts", &[("channel", channel.as_str())]).await?;
        let spec = state.get(Kind::Channel, &channel).map(|it| &*it.spec);
        let outcome = format!("see `watchkeep receipts --receiver {receiver}`, then compare again");
        let test = format!("test it with `watchkeep notify {receiver} {TEST}`, {outcome}");
        let receipts = api::read::<api::Receipts>(&receipts)?.items;
        let subject = format!("channel {channel}");
        match last_delivery(&receipts, spec.unwrap_or(&Value::Null)) {
            Some(Err(cause)) => {
                let what = format!("fails to deliver: correct it, {test}");
                report.differences.push(Difference::new(subject, what, Some(cause)));
            }
            _ if receipts.iter().any(is_pending_test) => {
                let what = format!("has not delivered its test yet: {outcome}");
                report.differences.push(Difference::new(subject, what, None));
            }
            Some(Ok(())) => {}
            None => report.notes.push(format!("channel {channel} has never delivered: {test}")),
        }
    }
    Ok(())
}

/// The maintenances that silence monitors of the set-up now.
async fn open_maintenances(
    client: &Client,
    state: &mut DeclaredState,
    placement: &Placement,
) -> Result<Vec<Difference>, Stop> {
    let now = clock::now();
    let mut found = Vec::new();
    if DeclaredMaintenance::all(state).any(|it| it.open(now).is_some()) {
        server::load(client, &[Kind::Host, Kind::Target, Kind::Exporter, Kind::Dependency], state)
            .await?;
    }
    let graph = Graph::of(state);
    for maintenance in DeclaredMaintenance::all(state) {
        if let Some(window) = maintenance.open(now)
            && maintenance
                .silenced(&graph)
                .iter()
                .any(|it| placement.projects.contains(it.project()))
        {
            let subject = format!("maintenance {}", maintenance.object.name);
            let what = format!("suppresses alerts until {}: end it, or compare then", window.end);
            found.push(Difference::new(subject, what, None));
        }
    }
    Ok(found)
}

/// The cluster relabels no alerts. Only dropping the label of a replica makes no difference.
fn alert_relabelling(config: &Value) -> Option<Difference> {
    let drops_replica = |rule: &Value| {
        rule["action"] == "labeldrop"
            && rule["regex"].as_str().is_some_and(|it| it.contains("replica"))
    };
    let rules = config["alerting"]["alert_relabel_configs"].as_array();
    let is_same = rules.into_iter().flatten().all(drops_replica);
    let what = "apply only in the old Prometheus: replace them on both sides with labels of rules, or with routes";
    (!is_same).then(|| Difference::new("alert_relabel_configs", what, None))
}

/// The routing and silences of the first one that responds; `None` if the old Prometheus has none.
async fn old_alertmanager(
    args: &CompareArgs,
    old: &Old<'_>,
    report: &mut Report,
) -> Result<Option<(RunningRouting, Vec<OldSilence>)>, Stop> {
    let mut errors = Vec::new();
    for server in args.alertmanagers(&old.alertmanagers)? {
        let status: Value = match server.alertmanager("status").await {
            Ok(status) => status,
            Err(error) => {
                errors.push(server::reason(error));
                continue;
            }
        };
        let routing = status["config"]["original"]
            .as_str()
            .and_then(|it| RunningRouting::read(it, empty_state()));
        let routing =
            routing.context("the old Alertmanager's status has no readable configuration")?;
        report.differences.extend(alert_relabelling(&old.config));
        report.not_compared.push("secret addresses and keys of channels".into());
        if old.alertmanagers.len() > 1 {
            report.not_compared.push("all Alertmanagers but one".into());
        }
        return Ok(Some((routing, server.alertmanager("silences").await?)));
    }
    if errors.is_empty() && !old.config.is_null() {
        report
            .not_compared
            .push("receivers and silences, since the old Prometheus has no Alertmanager".into());
        return Ok(None);
    }
    errors.push("give the old Alertmanager's address with --compare-alertmanager".into());
    Err(anyhow!(errors.join("; ")).into())
}

fn ends<'a>(tree: &Matching<'a>, alert: &Labels) -> Vec<&'a Branch> {
    tree.paths(alert).iter().filter_map(|path| path.last().copied()).collect()
}

/// Routes the alerts that each rule can have through both trees. Returns the channels that they reach, each with a
/// receiver. `added` are the silences and inhibitions that only the cluster has.
fn route_alerts(
    old: Option<&RunningRouting>,
    external: &Labels,
    state: &DeclaredState,
    round: &Round,
    mut added: Vec<(String, Vec<Test>)>,
    report: &mut Report,
) -> Result<BTreeMap<String, String>, Stop> {
    let tree = routing::tree(state)?;
    let placement = &round.placement;
    let new_tree = Matching::of(&tree)?;
    let old_tree = old.map(|it| Matching::of(&it.tree)).transpose()?;
    // A route for another value of a label that the project sets takes no alert of this set-up.
    let is_possible = |sample: &&Labels| {
        let new = placement.alert(sample, state);
        sample.iter().all(|(name, value)| new.get(&placement.name(name)) == Some(value))
    };
    let samples: Vec<&Labels> = old.iter().flat_map(|it| &it.samples).filter(is_possible).collect();
    let mut changes = Changes::new();
    let mut channels = BTreeMap::new();
    for rule in &round.alerts {
        let mut seen = HashSet::new();
        for (own, is_sample) in rule.with_samples(&samples) {
            let after = placement.alert(&own, state);
            let mut before = external.clone();
            // A sample lacks what the old targets had in common with their project.
            if is_sample && let Some(project) = after.get(PROJECT) {
                let labels = state.project_labels(project).into_iter();
                before.extend(labels.filter(|(name, _)| !placement.renamed.contains_key(name)));
            }
            before.extend(own);
            for (subject, _) in added.extract_if(.., |it| all_hold(&it.1, &after)) {
                let what = format!("exists only in Watchkeep, and can suppress {}", rule.name);
                report.differences.push(Difference::new(subject, what, None));
            }
            let before = old_tree.as_ref().map(|it| ends(it, &before)).unwrap_or_default();
            let after = ends(&new_tree, &after);
            let routes = before.iter().chain(&after).copied().map(std::ptr::from_ref);
            if !seen.insert(routes.collect::<Vec<_>>()) {
                continue;
            }
            let now = recipients::reached(&after, state);
            let reached = now.iter().filter(|it| it.kind == Kind::Channel);
            channels.extend(reached.map(|it| (it.name.to_owned(), it.receiver.to_owned())));
            if let Some(change) = old.and_then(|old| recipients::change(old, &before, &now)) {
                changes.entry(change).or_default()[usize::from(is_sample)]
                    .insert(rule.name.as_str());
            }
        }
    }
    report_changes(changes, report);
    Ok(channels)
}

fn report_changes(changes: Changes<'_>, report: &mut Report) {
    for ((what, is_difference), [by_series, by_sample]) in changes {
        let rules = if by_series.is_empty() { by_sample } else { by_series };
        let subject = format!("rule {}", some_of(&Vec::from_iter(rules)));
        if is_difference {
            let cause = "alertmanager.yml was not imported, or has changed: `watchkeep alert who LABELS` shows the route";
            report.differences.push(Difference::new(subject, what, Some(cause.into())));
        } else {
            report.notes.push(format!("{subject}: {what}"));
        }
    }
}

/// Other messages may be pending at any time on a busy channel. One that is being retried is judged by its failure.
fn is_pending_test(receipt: &api::Receipt) -> bool {
    let is_test = receipt.test || receipt.alerts.first().is_some_and(|it| it.name == TEST);
    is_test
        && receipt.state == api::ReceiptState::Pending
        && !receipt.attempts.iter().any(is_failure)
}

fn is_failure(attempt: &api::ReceiptAttempt) -> bool {
    use api::AttemptOutcome::{Rejected, Retry, Unknown};
    matches!(attempt.outcome.known(), Some(Retry | Rejected | Unknown))
}

/// Whether the last attempt for each of a channel's recipients has succeeded; `None` if there was none.
fn last_delivery(newest_first: &[api::Receipt], channel: &Value) -> Option<Result<(), String>> {
    use api::ReceiptState::{Accepted, Delivered, Failed, Pending};
    let mut reached = BTreeSet::new();
    let recipients = channel["to"].to_string();
    for receipt in newest_first {
        let to = receipt.to.as_str();
        let failure = receipt.attempts.iter().rfind(|it| is_failure(it));
        let has_failed = receipt.state == Failed || receipt.state == Pending && failure.is_some();
        let is_outdated = reached.contains(to) || !reached.is_empty() && !recipients.contains(to);
        if receipt.state == Delivered || receipt.state == Accepted {
            reached.insert(to);
        } else if has_failed && !is_outdated {
            return Some(Err(failure.map_or(&receipt.reason, |it| &it.answer).clone()));
        }
    }
    (!reached.is_empty()).then_some(Ok(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relabelled_alerts_are_a_difference_unless_only_the_replica_is_dropped() {
        let config = |rule: Value| json!({"alerting": {"alert_relabel_configs": [rule]}});
        let differs = |rule| alert_relabelling(&config(rule)).is_some();
        assert!(differs(json!({"action": "replace", "target_label": "severity"})));
        assert!(!differs(json!({"action": "labeldrop", "regex": "replica"})));
    }

    #[test]
    fn only_a_test_is_a_difference_while_it_is_pending() {
        let is_pending = |state: &str, name: &str| {
            is_pending_test(&api::sample(json!({"state": state, "alerts": [{"name": name}]})))
        };
        assert!(is_pending("pending", TEST));
        assert!(!is_pending("pending", "DiskFull") && !is_pending("delivered", TEST));
    }
}
