//! Who may see an entry of the history.

use crate::deps::Deps;
use watchkeep_access::Visibility;
use watchkeep_model::{Kind, Resource};
use watchkeep_scope::Owner;
use watchkeep_store::HistoryEntry;

/// The history shows nobody more than the objects themselves do.
pub fn visible(entry: &HistoryEntry, sight: &Visibility) -> bool {
    // Whose a test was is said by groups, which may be somebody else's by now.
    if entry.key.kind == Kind::RuleTest && !sight.sees_all(Kind::RuleTest) {
        return false;
    }
    let states = [&entry.before, &entry.after];
    let all_in_sight = states.into_iter().flatten().all(|object| sight.sees(object));
    all_in_sight && sight.sees_some(entry.key.kind)
}

/// Empty where a confined client sees a shared object: the reason may name another project's monitor.
#[must_use]
pub fn reason<'e>(entry: &'e HistoryEntry, deps: &Deps) -> &'e str {
    let is_shared = |object: &Resource| {
        matches!(
            Owner::of(object.kind, object.name.as_str(), &object.spec, &deps.whole()),
            Owner::Shared
        )
    };
    let mut states = [&entry.before, &entry.after].into_iter().flatten();
    if !deps.seen.is_all() && states.any(|it| is_shared(it)) { "" } else { &entry.why }
}
