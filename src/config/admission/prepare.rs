//! Adjusts every request before it is planned, whatever its origin. Pure.

use super::{
    contacts,
    field_error::FieldError,
    pack_alerts,
    plan::locate,
    request::Request,
    rules::confinement::{self, Narrowing},
    settings, status_page,
    validate::normalize_phones,
};
use serde_json::Value;
use std::collections::HashSet;
use watchkeep_model::{Kind, cluster::DeclaredState, monitor, resource::Key};

/// The findings from preparing a request.
#[derive(Default)]
pub(super) struct PreparedRequest {
    /// With `partial`, the objects with these errors have been removed from the request.
    pub(super) errors: Vec<FieldError>,
    /// Warnings, each with the object that it is about.
    pub(super) warnings: Vec<(Key, String)>,
    pub(super) narrowings: Vec<Narrowing>,
}

pub(super) fn prepare(state: &DeclaredState, request: &mut Request) -> PreparedRequest {
    let mut prepared = PreparedRequest::default();
    if request.is_undo {
        pack_alerts::keep_shared(state, request);
        return prepared;
    }
    request.puts.iter_mut().for_each(|put| pack_alerts::keep_omitted(state, &mut put.declared));
    contacts::complete(state, request);
    let partial = request.partial;
    let newer = &request.newer_promql;
    request.puts.retain_mut(|put| {
        match put.declared.kind {
            Kind::Settings => {
                let warnings = settings::keep_omitted(state, put);
                prepared.warnings.extend(warnings.into_iter().map(|text| (put.key(), text)));
            }
            Kind::RuleGroup => match confinement::confine_change(state, &mut put.declared, newer) {
                Ok(narrowing) => prepared.narrowings.extend(narrowing),
                Err(mut errors) => {
                    errors.iter_mut().for_each(|error| locate(error, put));
                    prepared.errors.append(&mut errors);
                    return !partial;
                }
            },
            Kind::StatusPage => {
                let is_merged = request.merged_pages.contains(&put.key());
                let kept = status_page::keep_notes(state, put, is_merged);
                let warnings =
                    kept.into_iter().chain(status_page::rare_checks(state, &put.declared));
                prepared.warnings.extend(warnings.map(|text| (put.key(), text)));
                let mut errors = status_page::future_notes(state, put, request.at);
                errors.iter_mut().for_each(|error| locate(error, put));
                let is_kept = errors.is_empty() || !partial;
                prepared.errors.append(&mut errors);
                return is_kept;
            }
            Kind::Contact | Kind::Channel => {
                let mut errors = normalize_phones(state, &mut put.declared);
                errors.iter_mut().for_each(|error| locate(error, put));
                let is_kept = errors.is_empty() || !partial;
                prepared.errors.append(&mut errors);
                return is_kept;
            }
            Kind::Target | Kind::Exporter => tidy_titles(&mut put.declared.spec),
            _ => {}
        }
        true
    });
    prepared
}

/// Drops the titles of addresses that are gone. That of the only one becomes the object's, which its form edits.
fn tidy_titles(spec: &mut Value) {
    let Some(mut titles) = spec["titles"].as_object().cloned() else { return };
    let list = spec.pointer(monitor::addresses_pointer(spec)).and_then(Value::as_array);
    let addresses: HashSet<&str> = list.into_iter().flatten().filter_map(Value::as_str).collect();
    titles.retain(|address, _| addresses.contains(address.as_str()));
    let is_list = addresses.len() > 1;
    if is_list && !titles.is_empty() {
        spec["titles"] = titles.into();
    } else if let Some(fields) = spec.as_object_mut() {
        fields.retain(|name, _| name != "titles");
        fields.extend(titles.into_values().map(|title| ("title".to_owned(), title)));
    }
}
