//! What to do first about an alert: its rule's own annotations, or else its pack's.

use crate::alert_text::AlertTexts;
use std::collections::BTreeMap;
use watchkeep_channel::message::{FIRST_COMMAND, FIRST_STEP};
use watchkeep_model::{cluster::DeclaredState, label::Labels, language::Language};
use watchkeep_pack::{CommandValues, Packs};

/// Leaves a command only if it is complete, and safe to paste.
pub fn add_first_step(
    state: &DeclaredState,
    labels: &Labels,
    annotations: &mut BTreeMap<String, String>,
    language: Option<Language>,
) {
    let language = language.or(state.settings().language).unwrap_or_default();
    let packs = Packs::of(state);
    let mut command = annotations.remove(FIRST_COMMAND);
    let name = labels.get("alertname");
    if command.is_none()
        && !annotations.contains_key(FIRST_STEP)
        && let Some(step) = packs.iter().find_map(|pack| pack.first_steps.get(name?))
    {
        annotations.insert(FIRST_STEP.to_owned(), step.text.of(language).to_owned());
        command.clone_from(&step.command);
    }
    let texts = AlertTexts::of(state);
    let object =
        texts.monitor(labels).and_then(|it| state.get(it.source.kind, it.source.name.as_str()));
    let declared = object.and_then(|it| Some((&**packs.of_object(it.kind, &it.spec)?, it)));
    let command = command.and_then(|it| CommandValues::of(labels, declared).fill(&it));
    annotations.extend(command.map(|it| (FIRST_COMMAND.to_owned(), it)));
}
