//! Collects the faults of the status from all their sources.

use super::{DownloadLine, FaultLine, NodeLine, causes, reach, replicas, secrets};
use crate::{backups, regions};
use watchkeep_admission::kept_fault;
use watchkeep_base::clock::now;
use watchkeep_health::failing_rules::FailingRules;
use watchkeep_membership::time_keeper;
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    observed::{Fault, StateHash},
};
use watchkeep_notify::{
    audience::{destination::Destination, on_call},
    sending::failing_template,
};
use watchkeep_render::known;
use watchkeep_telemetry::names;
use watchkeep_web::deps::{Deps, ObservedNode};

/// All faults. Also marks those of `nodes` as degraded that others cannot reach.
pub(super) fn of(
    deps: &Deps,
    state: &DeclaredState,
    reports: &[ObservedNode],
    nodes: &mut [NodeLine],
) -> Vec<FaultLine> {
    let mut faults = Vec::new();
    for status in reports.iter().map(|node| &node.status) {
        let node = state.members.get(&status.id).map(|it| &it.name);
        faults.extend(status.faults.iter().map(|it| FaultLine { node: node.cloned(), ..line(it) }));
    }
    faults.extend(reach::faults(state.members.get(&deps.node), reports, nodes));
    replicas::explain(deps, state, reports, &mut faults);
    faults.extend(backups::fault(deps).as_ref().map(line));
    faults.extend(
        watchkeep_notify::alerting_faults(&deps.store).unwrap_or_default().iter().map(line),
    );
    faults.extend(divergence_faults(reports));
    faults.extend(kept_faults(deps));
    faults.extend(time_keeper::faults(&deps.store, now()).iter().map(line));
    faults.extend(FailingRules::read(&deps.store).faults(state).iter().map(line));
    faults.extend(watchkeep_health::limits::faults(state).iter().map(line));
    faults.extend(regions::faults(deps));
    let templates = failing_template::faults(&deps.store, state).unwrap_or_default();
    faults.extend(templates.iter().map(line));
    // People are notified over channels that a confined client does not see.
    let unconfined = deps.unconfined_state();
    faults.extend(state.of(Kind::Rotation).filter_map(|it| on_call_fault(&unconfined, it)));
    secrets::add_faults(deps, &unconfined, &mut faults);
    causes::without_symptoms(faults)
}

/// Removes "import a bundle" for programs that are being downloaded, or whose download has a fault of its own.
pub(super) fn remove_downloaded(faults: &mut Vec<FaultLine>, downloads: &[DownloadLine]) {
    let failed = faults.iter().filter_map(|fault| fault.object.strip_prefix("program/"));
    let active = downloads.iter().map(|download| download.name.as_str());
    let programs: Vec<String> = failed.chain(active).map(str::to_owned).collect();
    faults.retain(|fault| {
        let kind = fault.object.strip_prefix("component/").and_then(known::known);
        fault.code != "WK-3014"
            || kind.is_none_or(|it| !programs.iter().any(|name| name == it.build))
    });
}

pub(super) fn line(fault: &Fault) -> FaultLine {
    FaultLine {
        node: None,
        code: fault.code.clone(),
        object: fault.object.clone(),
        message: names::with_names(&fault.message),
        since: fault.since.to_string(),
    }
}

/// Nodes whose states differ at the same log index: one of them is damaged, or there is a bug.
fn divergence_faults(reports: &[ObservedNode]) -> Vec<FaultLine> {
    let mut faults = Vec::new();
    for (position, one) in reports.iter().enumerate() {
        for other in &reports[position + 1..] {
            faults.extend(divergence(one, other).map(|message| FaultLine {
                node: None,
                code: "WK-3025".into(),
                object: format!("node/{}", one.status.id),
                message,
                since: one.status.at.to_string(),
            }));
        }
    }
    faults
}

/// The fault's message, if the state of `one` differs from that of `other`.
pub(crate) fn divergence(one: &ObservedNode, other: &ObservedNode) -> Option<String> {
    let index = StateHash::differ(&one.status.state_hashes, &other.status.state_hashes)?;
    Some(format!(
        "its replicated state is not that of node {} at index {index}, although both have the same \
         log; do not rely on either until they have been compared",
        other.status.id
    ))
}

/// The fault of a rotation whose contact on call cannot be reached.
fn on_call_fault(state: &DeclaredState, rotation: &Resource) -> Option<FaultLine> {
    let name = rotation.name.as_str();
    let at = now();
    let contact = on_call::unreachable(state, name, at)?;
    let destination = on_call::destination(state, name, at);
    let instead = match destination.as_ref().and_then(Destination::contact) {
        Some(other) => format!("{other} is notified instead"),
        None => "nobody is notified".to_owned(),
    };
    let read = on_call::read(state, name)?;
    let handover = read.days(read.date(at), 1).next().map_or(at, |day| day.from);
    let since = read.shifts(handover, at).last().map_or(at, |(_, shift)| shift.start);
    let since = since.max(rotation.created);
    Some(FaultLine {
        node: None,
        code: "WK-5004".into(),
        object: format!("rotation/{name}"),
        message: format!(
            "{contact} is on call and has no channel that works, so {instead}: set `mail` or `channels` in \
             contact/{contact}"
        ),
        since: since.to_string(),
    })
}

/// The faults that stay until somebody acts on them.
fn kept_faults(deps: &Deps) -> impl Iterator<Item = FaultLine> {
    let kept = kept_fault::all(&deps.store).map(|(active, _)| active);
    kept.unwrap_or_default().into_iter().map(|fault| FaultLine {
        node: None,
        code: fault.code,
        object: fault.object,
        message: fault.message,
        since: fault.since.to_string(),
    })
}
