//! Compares status pages with what a request changes. Pure.

use crate::{Code, Expect, Put, field_error::FieldError};
use serde::Deserialize as _;
use serde_json::Value;
use std::cmp::Reverse;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    monitor,
    resource::Declared,
    spec::{StatusNote, StatusPage},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_render::scrape_timing::interval_ms;

/// How far the clock of a note's author may be ahead.
const MAX_CLOCK_SKEW_MS: u64 = 300_000;

/// Whether a note is dated further ahead than a wrong clock explains. It would supersede those written until then.
#[must_use]
pub fn is_future_note(note: &StatusNote, now: UnixMs) -> bool {
    note.at.since(now) >= MAX_CLOCK_SKEW_MS
}

/// An error for each added note of the future. Stored ones pass, so that their page stays editable.
pub(crate) fn future_notes(state: &DeclaredState, put: &Put, now: UnixMs) -> Vec<FieldError> {
    let stored = state.spec::<StatusPage>(put.declared.name.as_str());
    let is_stored = |at: UnixMs| stored.is_some_and(|page| page.notes.iter().any(|it| it.at == at));
    let notes = Vec::<StatusNote>::deserialize(&put.declared.spec["notes"]).unwrap_or_default();
    // The path has no index, since merging reorders the notes.
    let error = |note: &StatusNote| {
        let message = format!(
            "the note of {} is in the future: it is now {now}; `Z` means UTC, so write a local time with its offset, such as `+08:00`",
            note.at
        );
        FieldError::new(format!("{}/spec/notes", put.key()), Code::BadValue, message)
    };
    let added = notes.iter().filter(|it| is_future_note(it, now) && !is_stored(it.at));
    added.take(StatusPage::MAX_NOTES).map(error).collect()
}

/// A file that is applied during an incident must not erase its notes. A list that `is_merged` removes only those
/// whose text it empties. Returns warnings for the signs of an outdated file.
pub(crate) fn keep_notes(state: &DeclaredState, put: &mut Put, is_merged: bool) -> Vec<String> {
    let key = put.key();
    let stored = state.get(key.kind, key.name.as_str());
    let mut warnings = Vec::new();
    if let Some(stored) = stored.filter(|_| is_merged) {
        if put.expect == Expect::Any {
            put.expect = Expect::Revision(stored.revision);
        }
        warnings.extend(rewritten_notes(
            &stored.spec["notes"],
            stored.updated,
            &put.declared.spec["notes"],
        ));
    }
    let kept = stored.and_then(|it| it.spec["notes"].as_array());
    warnings.extend(merge_notes(kept.map(Vec::as_slice), &mut put.declared.spec, is_merged));
    warnings.iter().map(|text| format!("{key}: {text}")).collect()
}

/// A warning for each note that may undo a correction or a removal.
fn rewritten_notes(stored: &Value, updated: UnixMs, given: &Value) -> Vec<String> {
    let [stored, given] =
        [stored, given].map(|it| Vec::<StatusNote>::deserialize(it).unwrap_or_default());
    let changed = given.iter().filter(|it| !it.text.is_empty() && !stored.contains(it));
    let warnings = changed.filter_map(|note| {
        let at = note.at;
        if stored.iter().any(|it| it.at == at) {
            return Some(format!("this changes the published note of {at}"));
        }
        (at < updated).then(|| {
            format!("this adds a note of {at}, older than the page's last change; it may have been removed on purpose")
        })
    });
    warnings.take(StatusPage::MAX_NOTES).collect()
}

/// Returns a warning if a list that `is_merged` lacks any stored note.
fn merge_notes(kept: Option<&[Value]>, spec: &mut Value, is_merged: bool) -> Option<String> {
    let spec = spec.as_object_mut()?;
    if let Some(kept) = kept {
        spec.entry("notes").or_insert_with(|| kept.to_vec().into());
    }
    let notes = spec.get_mut("notes")?.as_array_mut()?;
    // Validation refuses too many notes, and those without a time.
    if !is_merged || notes.len() > StatusPage::MAX_NOTES {
        return None;
    }
    let time = |note: &Value| UnixMs::deserialize(&note["at"]).unwrap_or(UnixMs(u64::MAX));
    let given: Vec<UnixMs> = notes.iter().map(time).collect();
    let omitted: Vec<Value> =
        kept.into_iter().flatten().filter(|it| !given.contains(&time(it))).cloned().collect();
    notes.retain(|it| !it["text"].as_str().is_some_and(str::is_empty));
    if omitted.is_empty() {
        return None;
    }
    notes.extend(omitted);
    notes.sort_by_key(|it| Reverse(time(it)));
    notes.truncate(StatusPage::MAX_NOTES);
    Some(r#"notes that were left out are kept; `text: ""` removes a note"#.to_owned())
}

/// A warning about the services that are checked too rarely to stay green.
pub(crate) fn rare_checks(state: &DeclaredState, declared: &Declared) -> Option<String> {
    let page = StatusPage::deserialize(&declared.spec).ok()?;
    let all = monitor::all(state);
    let rare = page.services().filter(|service| {
        page.monitor(service, &all)
            .is_some_and(|it| interval_ms(state, Some(it)) > StatusPage::MAX_CHECK_AGE_MS)
    });
    let names: Vec<&str> = rare.map(|it| it.name.as_str()).collect();
    (!names.is_empty()).then(|| {
        format!(
            "status-page/{}: a service is shown as unknown five minutes after its last check; check these more often: {}",
            declared.name,
            names.join(", ")
        )
    })
}

/// The added services whose monitor is not in the page's project. Those that the page has already are left alone, so that
/// a removed monitor blocks no note.
pub(crate) fn foreign_monitors(state: &DeclaredState, declared: &Declared) -> Vec<ProblemItem> {
    let Ok(page) = StatusPage::deserialize(&declared.spec) else { return Vec::new() };
    let name = declared.name.as_str();
    let all = monitor::all(state);
    let stored = state.spec::<StatusPage>(name);
    let mut invalid = Vec::new();
    for (at, group) in page.groups.iter().enumerate() {
        for (position, service) in group.services.iter().enumerate() {
            let is_stored =
                stored.is_some_and(|old| old.services().any(|it| it.monitor == service.monitor));
            if !is_stored && page.monitor(service, &all).is_none() {
                let path =
                    format!("status-page/{name}/spec/groups/{at}/services/{position}/monitor");
                let message = unmatched_message(&page, &service.monitor, &all);
                invalid.push(ProblemItem::new(path, "WK-1010", message));
            }
        }
    }
    invalid
}

/// A title is not resolved: applying the same file again would publish whichever monitor has it then.
fn unmatched_message(page: &StatusPage, given: &str, all: &monitor::Monitors) -> String {
    let own = all.iter().filter(|it| page.project.as_deref() == Some(it.project()));
    let titled = own.filter(|it| it.title == given);
    let ids: Vec<String> = titled.take(5).map(|it| format!("`{}`", it.id)).collect();
    if ids.is_empty() {
        return "must name exactly one monitor of the page's project; `watchkeep monitor list --wide` has the ids".to_owned();
    }
    format!("`{given}` is a display name, which can change; write the id {}", ids.join(" or "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_changed_or_backdated_note_is_warned_of() {
        let notes = |at: u64, text: &str| json!([{"at": UnixMs(at), "text": text}]);
        let stored = notes(2000, "corrected");
        let warning = |at, text| rewritten_notes(&stored, UnixMs(3000), &notes(at, text)).concat();
        assert!(warning(2000, "typo").contains("changes the published note"));
        assert!(warning(1000, "removed").contains("older than"));
        for (at, text) in [(2000, "corrected"), (2000, ""), (1000, ""), (4000, "new")] {
            assert_eq!(warning(at, text), "");
        }
        assert_eq!(rewritten_notes(&Value::Null, UnixMs(3000), &stored).len(), 1);
    }
}
