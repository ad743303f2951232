//! Members, programs and their files as the status document has them.

use super::{ComponentLine, ConfigLine, DownloadLine, NodeLine, NodeState, SILENT_AGE_MS};
use crate::members::role;
use watchkeep_base::clock::now;
use watchkeep_membership::{rejoin::DAMAGED, status::ports::BLOCKED};
use watchkeep_model::{
    UnixMs,
    cluster::Member,
    heartbeat::STORES_NOTHING,
    observed::{ComponentStatus, Fault, ProcessState},
};
use watchkeep_render::grafana::FAILS_CHECK;
use watchkeep_store::RaftStatus;
use watchkeep_web::{deps::ObservedNode, open::Open};

pub(super) fn node(member: &Member, raft: &RaftStatus, report: Option<&ObservedNode>) -> NodeLine {
    let role = role(member.id, raft);
    let is_degraded = |report: &ObservedNode| {
        let ready = |c: &ComponentStatus| c.state == ProcessState::Ready;
        // These two are about other nodes.
        report.status.faults.iter().any(|it| it.code != BLOCKED && it.code != DAMAGED)
            || !report.status.components.iter().all(ready)
    };
    let state = match report {
        _ if member.gone => NodeState::Gone,
        None => NodeState::Silent,
        Some(report) if report.age_ms >= SILENT_AGE_MS => NodeState::Silent,
        Some(report) if is_degraded(report) => NodeState::Degraded,
        Some(_) => NodeState::Ready,
    };
    let hash = report.and_then(|report| report.status.state_hashes.last());
    NodeLine {
        id: member.id.to_string(),
        name: member.name.clone(),
        address: member.address.to_string(),
        role: role.into(),
        version: report.map(|report| report.status.version.clone()).unwrap_or_default(),
        commit: report.and_then(|report| report.status.commit.clone()),
        state: state.into(),
        last_seen: report.map(|report| UnixMs(now().0.saturating_sub(report.age_ms)).to_string()),
        index: hash.map(|hash| hash.index),
        state_hash: hash.map(|hash| hash.hash.clone()),
    }
}

pub(super) fn components(node: &ObservedNode) -> impl Iterator<Item = ComponentLine> {
    let lines = node.status.components.iter().map(move |component| component_line(component, node));
    lines.map(move |line| {
        if node.age_ms < SILENT_AGE_MS {
            return line;
        }
        // The last report of a silent node says nothing about now.
        let since = UnixMs(now().0.saturating_sub(node.age_ms)).to_string();
        ComponentLine { state: Open::named("unknown"), since, ..line }
    })
}

/// Shows the state of the wanted version: one that exits at once is not ready just because the previous one still runs.
fn component_line(component: &ComponentStatus, node: &ObservedNode) -> ComponentLine {
    let line = ComponentLine {
        node: component.node.to_string(),
        name: component.name.clone(),
        version: component.version.clone(),
        running: None,
        state: component.state.into(),
        pid: component.pid,
        restarts: component.restarts,
        since: component.since.to_string(),
        error: component.error.clone(),
    };
    let fails_its_job = |it: &&Fault| {
        [STORES_NOTHING, FAILS_CHECK].contains(&it.code.as_str())
            && it.object.strip_prefix("component/") == Some(&component.name)
    };
    if let Some(fault) = node
        .status
        .faults
        .iter()
        .find(fails_its_job)
        .filter(|_| component.state == ProcessState::Ready)
    {
        return ComponentLine {
            state: ProcessState::Unhealthy.into(),
            since: fault.since.to_string(),
            error: Some(fault.message.clone()),
            ..line
        };
    }
    let config = node.status.configs.iter().find(|config| config.component == component.name);
    let Some(failed) = config.and_then(|config| config.failed_build.as_ref()) else { return line };
    ComponentLine {
        version: failed.version.clone(),
        running: Some(component.version.clone()),
        state: ProcessState::BackOff.into(),
        since: failed.since.to_string(),
        error: Some(format!("{} is running instead: {}", component.version, failed.reason)),
        ..line
    }
}

pub(super) fn downloads(node: &ObservedNode) -> impl Iterator<Item = DownloadLine> {
    node.status.downloads.active.iter().cloned().map(|download| DownloadLine {
        node: node.status.id.to_string(),
        name: download.name,
        version: download.version,
        arch: download.arch,
        bytes: download.bytes,
        total_bytes: download.total_bytes,
    })
}

pub(super) fn configs(node: &ObservedNode) -> impl Iterator<Item = ConfigLine> {
    let id = node.status.id;
    node.status.configs.iter().map(move |config| ConfigLine {
        node: id.to_string(),
        component: config.component.clone(),
        rendered_index: config.rendered_index,
        live_index: config.live_index,
        live_hash: config.live_hash.clone(),
        refused: config.refused.clone(),
    })
}
