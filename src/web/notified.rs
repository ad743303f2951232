//! Who is notified before and after a change, as far as whoever foresees it may see.

use crate::deps::Deps;
use serde::Serialize;
use watchkeep_admission::Outcome;
use watchkeep_model::Kind;
use watchkeep_render::routing::{Notified, Shift};

/// Alerts of which others are notified than before.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct NotifiedLine {
    /// Names of projects; an empty one stands for alerts of no project.
    projects: Vec<String>,
    /// Severities, the worst first.
    severities: Vec<String>,
    /// What else such an alert must be like, as written to Alertmanager; empty = nothing.
    matchers: Vec<String>,
    /// Who is notified now; empty = nobody.
    before: Vec<NotifiedReceiver>,
    /// Who will be; empty = nobody.
    after: Vec<NotifiedReceiver>,
}

/// A receiver, and when it is notified.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct NotifiedReceiver {
    receiver: String,
    /// For people; its name where it has none.
    title: String,
    /// What people call its channels; empty also where they may not be seen.
    channels: Vec<String>,
    /// Who is notified after it while nobody takes the alert.
    steps: Vec<NotifiedStep>,
    /// Names of the time intervals within which alone it is notified; empty = always.
    within: Vec<String>,
    /// Names of the time intervals within which it is not.
    except: Vec<String>,
}

/// Who is notified next.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct NotifiedStep {
    /// So long after whoever was notified before: `10m`.
    after: String,
    /// Title of the receiver; its name where it has none.
    title: String,
}

/// What differs for the projects that may be seen. Receivers are named to everybody who may see an
/// alert that goes there; what is behind them, and when, only to those who see that, too.
pub(super) fn lines(deps: &Deps, outcome: &Outcome) -> Vec<NotifiedLine> {
    let visible = deps.state();
    let sees = |kind: Kind, name: &str| {
        let sent = || {
            let mut keys = outcome.plan.objects.iter().map(|object| &object.key);
            keys.any(|key| key.kind == kind && key.name.as_str() == name)
        };
        deps.seen.is_all() || visible.get(kind, name).is_some() || sent()
    };
    let receiver = |it: &Notified| {
        let hours = |names: &[String]| -> Vec<String> {
            names.iter().filter(|name| sees(Kind::TimeInterval, name)).cloned().collect()
        };
        let channels = it.channels.iter().filter(|_| sees(Kind::Receiver, &it.receiver));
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
            within: hours(&it.within),
            except: hours(&it.except),
        }
    };
    let line = |shift: &Shift| NotifiedLine {
        projects: shift.projects.iter().filter(|name| deps.seen.holds(name)).cloned().collect(),
        severities: shift.severities.clone(),
        matchers: shift.matchers.clone(),
        before: shift.before.iter().map(receiver).collect(),
        after: shift.after.iter().map(receiver).collect(),
    };
    let lines = outcome.shifts.iter().map(line);
    lines.filter(|line| !line.projects.is_empty() && line.before != line.after).collect()
}
