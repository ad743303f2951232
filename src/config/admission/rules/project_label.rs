//! Whether a rule's results keep the label `project`. A shared rule gets it from its series, so an
//! expression that drops it produces alerts of which no project is notified.

use crate::{code::Code, field_error::Findings};
use watchkeep_model::{
    promql::{self, Presence},
    spec::RuleGroup,
};
use watchkeep_scope::projects::LABEL as PROJECT;

/// Warns of the rules of a group without a project whose results have none either.
pub(crate) fn group(group: &RuleGroup, warnings: &mut Findings) {
    if !group.project.is_empty() || group.labels.contains_key(PROJECT) {
        return;
    }
    for (position, rule) in group.rules.iter().enumerate() {
        let presence = promql::read(&rule.expr).ok().and_then(|it| promql::presence(&it, PROJECT));
        let is_lost = presence.is_some_and(|it| it != Presence::Always);
        if !is_lost || rule.labels.contains_key(PROJECT) {
            continue;
        }
        let message = match rule.alert {
            Some(_) => {
                "its alerts have no `project`: no project is notified of them. Keep the label, as \
                 in `by (project)`"
            }
            None => {
                "what it records has no `project`, and neither do alerts based on it: keep the \
                 label, as in `by (project)`"
            }
        };
        warnings.spec(format_args!("rules/{position}/expr"), Code::LosesProject, message);
    }
}
