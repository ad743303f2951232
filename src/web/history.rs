//! Who may see an entry of the history.

use watchkeep_access::Visibility;
use watchkeep_model::Kind;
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
