//! The steps that depend on an alert's monitor: a maintenance, or a parent that was down.

use super::{Evidence, Step, Verdict, latest};
use watchkeep_model::{
    Kind,
    dependency::{ALERT, Graph, PARENT_LABEL, Parent},
    maintenance::OpenWindows,
};
use watchkeep_observe::rules::State;
use watchkeep_render::muted_parents;

pub(super) fn maintenance(evidence: &Evidence<'_>) -> Option<Step> {
    let open = OpenWindows::at(evidence.state, evidence.at);
    let (maintenance, window) = open.covering(evidence.labels)?;
    let is_visible =
        evidence.visible.get(Kind::Maintenance, maintenance.object.name.as_str()).is_some();
    let title = if is_visible { maintenance.title() } else { "?" };
    Some(Step::new("maintenance", Verdict::Stopped).about(title, "").since(window.start))
}

/// Of several parents that were down, the topmost: its alert is the one that was notified.
pub(super) fn parent_down(evidence: &Evidence<'_>) -> Option<Step> {
    evidence.state.of(Kind::Dependency).next()?;
    let muted = muted_parents(evidence.state, evidence.at);
    let down_since = |parent: &Parent<'_>| {
        let id = Some(&parent.monitor.id);
        let is_inhibited = evidence.labels.get(PARENT_LABEL) != id
            && (!muted.contains(&parent.monitor.id)
                || evidence.labels.get("project") == parent.monitor.labels.get("project"))
            && parent.inhibited.iter().any(|it| it.owns(evidence.labels));
        let alert = latest(evidence.history).take_while(|_| is_inhibited).find(|it| {
            it.to == State::Firing
                && it.labels.get("alertname").is_some_and(|name| name == ALERT)
                && it.labels.get(PARENT_LABEL) == id
                && parent.monitor.owns(&it.labels)
        });
        alert.map(|alert| alert.at)
    };
    let graph = Graph::of(evidence.state);
    let parents = graph.parents();
    let down = parents.iter().filter_map(|parent| Some((parent, down_since(parent)?)));
    let (parent, since) = down.max_by_key(|(parent, _)| parent.inhibited.len())?;
    let name = if evidence.shows(&parent.monitor.labels) { &parent.monitor.title } else { "?" };
    Some(Step::new("parent_down", Verdict::Stopped).about(name, "").since(since))
}
