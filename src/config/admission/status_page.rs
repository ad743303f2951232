//! Compares a status page that is written with the stored one. Pure.

use serde::Deserialize as _;
use watchkeep_model::{cluster::DeclaredState, monitor, resource::Declared, spec::StatusPage};
use watchkeep_protocol::problem::ProblemItem;

/// A file that is applied during an incident must not erase its notes.
pub(crate) fn keep_notes(state: &DeclaredState, page: &mut Declared) {
    let notes = state.get(page.kind, page.name.as_str()).and_then(|it| it.spec.get("notes"));
    if let (Some(notes), Some(spec)) = (notes, page.spec.as_object_mut()) {
        spec.entry("notes").or_insert_with(|| notes.clone());
    }
}

/// The added services whose monitor is not in the page's project. Those that the page has already are left alone, so that
/// a removed monitor blocks no note.
pub(crate) fn foreign_monitors(state: &DeclaredState, declared: &Declared) -> Vec<ProblemItem> {
    let Ok(page) = StatusPage::deserialize(&declared.spec) else { return Vec::new() };
    let (name, all) = (declared.name.as_str(), monitor::all(state));
    let stored = state.spec::<StatusPage>(name);
    let mut invalid = Vec::new();
    for (at, group) in page.groups.iter().enumerate() {
        for (position, service) in group.services.iter().enumerate() {
            let is_stored =
                stored.is_some_and(|old| old.services().any(|it| it.monitor == service.monitor));
            if !is_stored && page.monitor(service, &all).is_none() {
                let path =
                    format!("status-page/{name}/spec/groups/{at}/services/{position}/monitor");
                let message = "must name exactly one monitor of the page's project; `watchkeep monitor list` has them";
                invalid.push(ProblemItem::new(path, "WK-1010", message));
            }
        }
    }
    invalid
}
