//! A file or an undo from an earlier release also has a website's address where it refers to the monitor.

use crate::Put;
use serde_json::Value;
use watchkeep_model::address_login::{Login, MENTIONING_KINDS};

/// Removes the logins of `addresses` there, so that the references still match.
pub(super) fn remove_logins(puts: &mut [Put], addresses: &[String]) {
    let logins: Vec<Login<'_>> = addresses.iter().filter_map(|it| Login::in_clear(it)).collect();
    for put in puts.iter_mut().filter(|it| MENTIONING_KINDS.contains(&it.declared.kind)) {
        remove(&mut put.declared.spec, &logins);
    }
}

fn remove(value: &mut Value, logins: &[Login<'_>]) {
    match value {
        Value::String(text) => {
            while let Some(shorter) = without_one(text, logins) {
                *text = shorter;
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|it| remove(it, logins)),
        Value::Object(fields) => fields.values_mut().for_each(|it| remove(it, logins)),
        _ => {}
    }
}

fn without_one(text: &str, logins: &[Login<'_>]) -> Option<String> {
    // In a matcher, the address may be a pattern with backslashes.
    let unescaped =
        |it: &Login<'_>| format!("{}:{}", it.user(), it.password().expose()).replace('\\', "");
    let is_moved = |found: &Login<'_>| logins.iter().any(|it| unescaped(it) == unescaped(found));
    Login::all(text).find(is_moved).map(|it| it.address())
}
