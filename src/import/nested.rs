//! Files within files: a ConfigMap has them as texts, the values of a Helm chart as texts or maps.

use super::{
    FileKind, ImportOptions,
    form::{Form, form_of, meant},
    report::{FileRead, Finding},
    values::take,
};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::cluster::DeclaredState;

/// Maps within maps are looked into so deep.
const DEEPEST: u8 = 3;

/// Reads each file of a ConfigMap.
pub(super) fn config_map(
    document: Raw,
    wishes: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let line = document.place.0;
    let Some(Raw { value: RawValue::Map(entries), .. }) = take(document, "data") else {
        file.problem(line, Code::Malformed, "this ConfigMap has no `data`");
        return;
    };
    for (name, value) in entries {
        inner(&name, &value, wishes, state, file);
    }
}

/// What is a file in a document that is something else.
pub(super) fn parts(document: &Raw) -> Vec<(&str, &Raw)> {
    below(document, DEEPEST)
}

fn below(document: &Raw, depth: u8) -> Vec<(&str, &Raw)> {
    let RawValue::Map(pairs) = &document.value else { return Vec::new() };
    let mut found = Vec::new();
    // Zabbix has groups of hosts, which look like groups of rules.
    for (name, value) in pairs.iter().filter(|(name, _)| name != "zabbix_export") {
        let is_file = match &value.value {
            RawValue::Text(text) => text.contains('\n') && meant(text) != FileKind::Targets,
            _ => matches!(form_of(value), Form::Rules | Form::Prometheus | Form::Alertmanager),
        };
        if is_file {
            found.push((name.as_str(), value));
        } else if depth > 0 {
            found.extend(below(value, depth - 1));
        }
    }
    found
}

/// A text that is a file: what is said of it gets the lines of the whole.
pub(super) fn inner(
    name: &str,
    value: &Raw,
    wishes: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let RawValue::Text(text) = &value.value else { return };
    let mut part = FileRead::new(name, file.kind, &file.encoding);
    super::text(text, wishes, state, &mut part);
    // Its place is that of its first line.
    let shift = |finding: Finding| Finding {
        line: finding.line.map(|line| line + value.place.0.saturating_sub(1)),
        message: format!("{name}: {}", finding.message),
        ..finding
    };
    if part.kind != FileKind::Other {
        file.kind = part.kind;
    }
    file.add(part, shift);
}
