//! Adds a comment to each alert that a new silence matches. So those who were notified see the silence in their
//! messages and on the alert's page, whichever route created it.

use crate::alert_action::PendingAction;
use watchkeep_admission::{Action, Outcome};
use watchkeep_base::clock::now;
use watchkeep_channel::format_time;
use watchkeep_health::{alert::KnownAlert, alertmanagers::AllAlerts};
use watchkeep_model::{
    Kind,
    audit::Verb,
    cluster::DeclaredState,
    matcher::all_hold,
    silence::{CompiledMatchers, DeclaredSilence, Phase, prepare},
};
use watchkeep_notify::{
    content::link::zone,
    record::handling::{Act, ActionRequest},
};
use watchkeep_text::t;
use watchkeep_web::{change::Author, deps::Deps, language};

/// A silence that matches more alerts is maintenance, and nobody needs a comment on each.
const MAX_ALERTS: usize = 20;

/// Comments on the alerts that the silences created by `outcome` match. Best effort: the silences work without it.
pub async fn comment_on_alerts(deps: &Deps, author: &Author, outcome: &Outcome) {
    let created = outcome.plan.objects.iter().filter(|plan| {
        plan.key.kind == Kind::Silence && plan.action == Action::Create && outcome.written.is_some()
    });
    let state = deps.unconfined_state();
    let now = now();
    let silences = created
        .filter_map(|plan| DeclaredSilence::of(state.get(Kind::Silence, plan.key.name.as_str())?));
    let active: Vec<(DeclaredSilence, CompiledMatchers)> = silences
        .filter(|silence| silence.phase(now) == Phase::Active)
        .filter_map(|silence| prepare(&silence.matchers).map(|matchers| (silence, matchers)))
        .collect();
    if active.is_empty() {
        return;
    }
    let Ok(AllAlerts { alerts, .. }) = crate::alerts::firing(deps).await else { return };
    let by = crate::alert_action::person(&state, &author.identity.actor);
    let mut comments: Vec<(Act, Vec<&KnownAlert>)> = Vec::new();
    for (silence, matchers) in active {
        let matches = |alert: &&KnownAlert| all_hold(&matchers, &alert.labels);
        let matched: Vec<&KnownAlert> =
            alerts.iter().filter(matches).take(MAX_ALERTS + 1).collect();
        if matched.len() <= MAX_ALERTS {
            let text = comment_text(deps, &state, &silence);
            comments.push((
                Act { by: by.clone(), at: now, request: ActionRequest::Comment, text },
                matched,
            ));
        }
    }
    let pairs =
        comments.iter().flat_map(|(act, matched)| matched.iter().map(move |alert| (act, *alert)));
    let actions = pairs.filter_map(|(act, alert)| {
        let fingerprint = alert.fingerprint.parse().ok()?;
        let starts_at = crate::alert_action::started(alert);
        Some(PendingAction { fingerprint, starts_at, act })
    });
    let actions: Vec<PendingAction<'_>> = actions.collect();
    let note = author.identity.note(Verb::AlertComment);
    if let Err(problem) = crate::alert_action::put_all(deps, &actions, &note).await {
        tracing::warn!(code = problem.code, "nobody is told that alerts are silenced");
    }
}

fn comment_text(deps: &Deps, state: &DeclaredState, silence: &DeclaredSilence) -> String {
    let language = language::of_site(deps).unwrap_or_default();
    let until = format_time(silence.ends, language, zone(state).as_ref());
    t!(language, ack.silenced_with_comment, until, comment = silence.comment)
}
