//! The steps for what held an alert back.

use super::{Evidence, Step, Verdict, latest, step::HIDDEN};
use watchkeep_model::{
    Kind,
    dependency::{Graph, PARENT_LABEL},
};
use watchkeep_observe::rules::{State, Transition};
use watchkeep_render::suppression::{Firing, Reason, Suppression};

pub(super) fn steps(evidence: &Evidence<'_>) -> Vec<Step> {
    let transitions: Vec<&Transition> =
        latest(evidence.history).filter(|it| it.to == State::Firing).collect();
    let firings: Vec<Firing<'_>> = transitions.iter().map(|it| Firing::from(&it.labels)).collect();
    let suppression = Suppression::at(evidence.state, evidence.at).with_firings(&firings);
    let start_of = |source| transitions.iter().copied().find(|it| &it.labels == source);
    let is_visible = |kind, name: &str| evidence.visible.get(kind, name).is_some();
    let stopped = |what| Step::new(what, Verdict::Stopped);

    let mut steps = Vec::new();
    let mut parent_alerts = Vec::new();
    for reason in suppression.reasons(evidence.labels.into()) {
        match reason {
            Reason::Silence(it) if is_visible(Kind::Silence, &it.name) => {
                steps.push(stopped("silenced").about(&it.name, &it.comment))
            }
            Reason::Silence(_) => steps.push(stopped("silenced").about(HIDDEN, "")),
            Reason::Maintenance { maintenance, window } => {
                let name = maintenance.object.name.as_str();
                let title =
                    if is_visible(Kind::Maintenance, name) { maintenance.title() } else { HIDDEN };
                steps.push(stopped("maintenance").about(title, "").since(window.start));
            }
            Reason::Inhibition { name, source } => {
                let name = if is_visible(Kind::Inhibition, name.as_str()) {
                    name.as_str()
                } else {
                    HIDDEN
                };
                let alert = source.get("alertname").filter(|_| evidence.shows(source));
                let step = stopped("inhibited").about(name, alert.map_or(HIDDEN, String::as_str));
                steps.extend(start_of(source).map(|it| step.since(it.at)));
            }
            Reason::ParentDown { source } => parent_alerts.extend(start_of(source)),
        }
    }
    steps.extend(parent_down(evidence, &parent_alerts));
    steps
}

/// Of several parents that were down, the topmost: its alert is the one that was notified.
fn parent_down(evidence: &Evidence<'_>, alerts: &[&Transition]) -> Option<Step> {
    alerts.first()?;
    let graph = Graph::of(evidence.state);
    let down = graph.parents().into_iter().filter_map(|parent| {
        let alert =
            alerts.iter().find(|it| it.labels.get(PARENT_LABEL) == Some(&parent.monitor.id))?;
        Some((parent, alert.at))
    });
    let (parent, since) = down.max_by_key(|(parent, _)| parent.inhibited.len())?;
    let name = if evidence.shows(&parent.monitor.labels) { &parent.monitor.title } else { HIDDEN };
    Some(Step::new("parent_down", Verdict::Stopped).about(name, "").since(since))
}
