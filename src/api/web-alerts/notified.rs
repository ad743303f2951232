//! Who is notified before and after a change, for a dry run.

use serde::{Deserialize, Serialize};
use watchkeep_admission::Outcome;
use watchkeep_model::Kind;
use watchkeep_render::routing::{Notified, Shift};
use watchkeep_web::{deps::Deps, lenient};

/// Alerts whose recipients change.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct NotifiedLine {
    /// Names of projects; an empty one stands for alerts of no project.
    pub projects: Vec<String>,
    /// Severities, the worst first.
    pub severities: Vec<String>,
    /// Further matchers that the alerts must satisfy, in Alertmanager's syntax.
    pub matchers: Vec<String>,
    /// Who is notified now; empty = nobody.
    pub before: Vec<NotifiedReceiver>,
    /// Who will be; empty = nobody.
    pub after: Vec<NotifiedReceiver>,
}

/// A receiver, and when it is notified.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct NotifiedReceiver {
    pub receiver: String,
    /// The display name; defaults to the receiver's name.
    pub title: String,
    /// The titles of its channels; empty if the client may not see them.
    pub channels: Vec<String>,
    /// The escalation steps, as long as nobody acknowledges the alert.
    #[serde(deserialize_with = "lenient::unread")]
    steps: Vec<NotifiedStep>,
    /// Names of the time intervals during which it is notified; empty = always.
    pub within: Vec<String>,
    /// Names of the time intervals during which it is muted.
    pub except: Vec<String>,
}

/// Who is notified next.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct NotifiedStep {
    /// The delay after the previous notification: `10m`.
    after: String,
    /// Title of the receiver; its name where it has none.
    title: String,
}

/// The changes in the projects that the client may see. A client that sees an alert sees the names of its receivers,
/// but their channels and time intervals only if those are visible too.
pub(super) fn lines(deps: &Deps, outcome: &Outcome) -> Vec<NotifiedLine> {
    let visible = deps.state();
    let is_visible = |kind: Kind, name: &str| {
        let is_in_request = || {
            let mut keys = outcome.plan.objects.iter().map(|object| &object.key);
            keys.any(|key| key.kind == kind && key.name.as_str() == name)
        };
        deps.visible.is_all() || visible.get(kind, name).is_some() || is_in_request()
    };
    let receiver = |it: &Notified| {
        let intervals = |names: &[String]| -> Vec<String> {
            names.iter().filter(|name| is_visible(Kind::TimeInterval, name)).cloned().collect()
        };
        let channels = it.channels.iter().filter(|_| is_visible(Kind::Receiver, &it.receiver));
        NotifiedReceiver {
            receiver: it.receiver.clone(),
            title: it.title.clone(),
            channels: channels.cloned().collect(),
            steps: it
                .steps
                .iter()
                .cloned()
                .map(|(after, title)| NotifiedStep { after, title })
                .collect(),
            within: intervals(&it.within),
            except: intervals(&it.except),
        }
    };
    let line = |shift: &Shift| NotifiedLine {
        projects: shift.projects.iter().filter(|name| deps.visible.holds(name)).cloned().collect(),
        severities: shift.severities.clone(),
        matchers: shift.matchers.clone(),
        before: shift.before.iter().map(receiver).collect(),
        after: shift.after.iter().map(receiver).collect(),
    };
    let lines = outcome.shifts.iter().map(line);
    lines.filter(|line| !line.projects.is_empty() && line.before != line.after).collect()
}
