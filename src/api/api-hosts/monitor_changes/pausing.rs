//! Declares and deletes the pauses of monitors.

use super::draft::{Draft, refusal};
use serde_json::json;
use std::collections::HashMap;
use watchkeep_model::{
    Kind, Name,
    label::Labels,
    monitor::{Monitor, Paused},
    resource::Declared,
    spec::Pause,
};
use watchkeep_web::error::Problem;

pub(super) fn pause(draft: &mut Draft<'_>) -> Result<(), Problem> {
    let paused = Paused::of(draft.before);
    for monitor in draft.selected.clone() {
        if paused.contains(&monitor.id) {
            continue;
        }
        let stem = monitor.id.trim_end_matches(':').replace(':', ".");
        // A pause keeps its name when its monitor gets another id.
        let mut names =
            (1..u16::MAX).filter_map(|number| format!("{stem:.240}.{number}").parse::<Name>().ok());
        let name = names.find(|it| draft.after.get(Kind::Pause, it.as_str()).is_none());
        let name = name.ok_or_else(|| {
            refusal(monitor, "no name is free for its pause: delete unused pauses")
        })?;
        let spec = json!(monitor.pause());
        draft.put(&Declared { kind: Kind::Pause, name, labels: Labels::new(), spec }, monitor);
    }
    Ok(())
}

pub(super) fn resume<'s>(draft: &mut Draft<'s>) -> Result<(), Problem> {
    let selected: HashMap<&str, &'s Monitor> =
        draft.selected.iter().map(|&it| (it.id.as_str(), it)).collect();
    let state = draft.before;
    for object in state.of(Kind::Pause) {
        let Some(pause) = object.spec::<Pause>() else { continue };
        let Some(&monitor) = selected.get(pause.monitor.as_str()) else { continue };
        if pause.project.as_deref().is_none_or(|it| it == monitor.project()) {
            draft.require_right(&object.key(), monitor)?;
            draft.delete(object.key(), monitor);
        }
    }
    let paused = Paused::of(&draft.after);
    draft.selected.iter().find(|it| paused.contains(&it.id)).map_or(Ok(()), |monitor| {
        let host = monitor.machine.as_deref().unwrap_or_default();
        Err(refusal(monitor, &format!("its machine is paused: resume {host}")))
    })
}
