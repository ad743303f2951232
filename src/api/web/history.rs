//! Who may see an entry of the history.

use crate::deps::Deps;
use watchkeep_access::Visibility;
use watchkeep_model::{Kind, Resource};
use watchkeep_scope::Owner;
use watchkeep_store::HistoryEntry;

/// An entry is visible only if the object is, both before and after the change.
pub fn visible(entry: &HistoryEntry, visibility: &Visibility) -> bool {
    // A test's owner follows from its rule groups, which may belong to another project by now.
    if entry.key.kind == Kind::RuleTest && !visibility.sees_all(Kind::RuleTest) {
        return false;
    }
    let states = [&entry.before, &entry.after];
    let all_visible = states.into_iter().flatten().all(|object| visibility.sees(object));
    all_visible && visibility.sees_some(entry.key.kind)
}

/// Empty where a confined client sees a shared object: the reason may name another project's monitor.
#[must_use]
pub fn reason<'e>(entry: &'e HistoryEntry, deps: &Deps) -> &'e str {
    let is_shared = |object: &Resource| {
        matches!(
            Owner::of(object.kind, object.name.as_str(), &object.spec, &deps.unconfined_state()),
            Owner::Shared
        )
    };
    let mut states = [&entry.before, &entry.after].into_iter().flatten();
    if !deps.visible.is_all() && states.any(|it| is_shared(it)) { "" } else { &entry.why }
}
