//! The titles of monitors.

use crate::{Code, FieldError, Put, field_error::Findings};
use std::collections::BTreeMap;
use watchkeep_model::{cluster::DeclaredState, title::MAX_CHARS};
use watchkeep_pack::MONITOR_KINDS;

/// Checks a name that lists and messages show. The error does not repeat it.
fn title(text: &str) -> Result<(), String> {
    if text.chars().count() > MAX_CHARS {
        return Err(format!("must have at most {MAX_CHARS} characters"));
    }
    if text.contains(char::is_control) {
        return Err("must be one line without control characters".to_owned());
    }
    Ok(())
}

pub(super) fn of_addresses(titles: &BTreeMap<String, String>, found: &mut Findings) {
    found.check("titles", Code::BadValue, titles.values().try_for_each(|it| title(it)));
    if titles.values().any(|it| it.trim().is_empty()) {
        found.spec("titles", Code::BadValue, "must not be empty; leave that address out");
    }
}

/// A title that is stored already passes, so that its monitor can still be changed.
pub(crate) fn new_title(put: &Put, before: &DeclaredState) -> Option<FieldError> {
    let object = &put.declared;
    let text = object.spec["title"].as_str().filter(|_| MONITOR_KINDS.contains(&object.kind))?;
    let message = title(text).err()?;
    let stored = before.get(object.kind, object.name.as_str());
    let is_new = stored.is_none_or(|it| it.spec["title"] != text);
    is_new.then(|| FieldError::new(format!("{}/spec/title", put.key()), Code::BadValue, message))
}
