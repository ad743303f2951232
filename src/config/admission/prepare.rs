//! Adjusts every request before it is planned, whatever its origin. Pure.

use super::{
    contacts,
    field_error::FieldError,
    plan::locate,
    request::Request,
    rules::confinement::{self, Narrowing},
    settings, status_page,
    validate::normalize_phones,
};
use watchkeep_model::{Kind, cluster::DeclaredState, resource::Key};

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
        return prepared;
    }
    contacts::complete(state, request);
    let (partial, newer) = (request.partial, &request.newer_promql);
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
            _ => {}
        }
        true
    });
    prepared
}
