//! A monitor is dormant while its container is removed. That is a pause with a label, so all else about it stays.

use crate::{Kind, Resource, cluster::DeclaredState, monitor, spec::Pause};
use std::collections::HashMap;

/// On the pause. Its value is the service that is awaited.
pub const LABEL: &str = "removed_container";
/// After this time the monitor is deleted.
pub const DAYS: u64 = 30;

/// The pauses of dormant monitors, by the monitors' ids.
#[must_use]
pub fn pauses(state: &DeclaredState) -> HashMap<&str, &Resource> {
    let labelled = state.of(Kind::Pause).filter(|it| it.labels.contains_key(LABEL));
    let mut labelled = labelled.peekable();
    if labelled.peek().is_none() {
        return HashMap::new();
    }
    let monitors = monitor::all(state);
    let effective = labelled.filter_map(|object| {
        let pause: &Pause = object.spec()?;
        // A project's pause may name the monitor of another project, without any effect.
        let named = monitors.select(pause.project.as_deref(), std::slice::from_ref(&pause.monitor));
        named.iter().any(|it| it.id == pause.monitor).then_some((pause.monitor.as_str(), object))
    });
    effective.collect()
}
