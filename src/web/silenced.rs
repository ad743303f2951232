//! Whoever was told of an alert sees that somebody silences it: as what was last said about it. So it stands in
//! the messages, and on the alert's page, whichever way the silence was made.

use super::change::Author;
use crate::{alert_action::PendingAction, deps::Deps, language};
use watchkeep_admission::{Action, Outcome};
use watchkeep_base::clock::now;
use watchkeep_channel::format_time;
use watchkeep_health::{alert::KnownAlert, alertmanagers::gather};
use watchkeep_model::{Kind, audit::Verb, cluster::DeclaredState, language::Language};
use watchkeep_notify::{
    content::link::zone,
    record::handling::{Act, ActionRequest},
};
use watchkeep_silence::declared::{CompiledMatchers, DeclaredSilence, Phase, all_hold, prepare};

/// What holds back more alerts is maintenance: nobody needs a word about each.
const MOST: usize = 20;

/// Says it of what a silence that was just made holds back. That it is silenced does not depend on it.
pub async fn tell(deps: &Deps, author: &Author, outcome: &Outcome) {
    let made = outcome.plan.objects.iter().filter(|plan| {
        plan.key.kind == Kind::Silence && plan.action == Action::Create && outcome.written.is_some()
    });
    let (state, now) = (deps.whole(), now());
    let wanted = made
        .filter_map(|plan| DeclaredSilence::of(state.get(Kind::Silence, plan.key.name.as_str())?));
    let active: Vec<(DeclaredSilence, CompiledMatchers)> = wanted
        .filter(|silence| silence.phase(now) == Phase::Active)
        .filter_map(|silence| prepare(&silence.matchers).map(|matchers| (silence, matchers)))
        .collect();
    if active.is_empty() {
        return;
    }
    let Ok((alerts, _)) = gather(&deps.replicas()).await else { return };
    let by = crate::alert_action::person(&state, &author.identity.actor);
    let mut said: Vec<(Act, Vec<&KnownAlert>)> = Vec::new();
    for (silence, matchers) in active {
        let holds = |alert: &&KnownAlert| all_hold(&matchers, &alert.labels);
        let held: Vec<&KnownAlert> = alerts.iter().filter(holds).take(MOST + 1).collect();
        if held.len() <= MOST {
            let text = words(deps, &state, &silence);
            said.push((Act { by: by.clone(), at: now, wish: ActionRequest::Comment, text }, held));
        }
    }
    let about = said.iter().flat_map(|(act, held)| held.iter().map(move |alert| (act, *alert)));
    let doing = about.filter_map(|(act, alert)| {
        let (fingerprint, starts_at) =
            (alert.fingerprint.parse().ok()?, crate::alert_action::started(alert));
        Some(PendingAction { fingerprint, starts_at, act })
    });
    let doing: Vec<PendingAction<'_>> = doing.collect();
    let note = author.identity.note(Verb::AlertComment);
    if let Err(problem) = crate::alert_action::put_all(deps, &doing, &note).await {
        tracing::warn!(code = problem.code, "nobody is told that alerts are silenced");
    }
}

fn words(deps: &Deps, state: &DeclaredState, silence: &DeclaredSilence) -> String {
    let language = language::of_site(deps).unwrap_or_default();
    let until = format_time(silence.ends, language, zone(state).as_ref());
    match language {
        Language::En => format!("Silenced until {until}: {}", silence.comment),
        Language::Zh => format!("已静默至 {until}：{}", silence.comment),
    }
}
