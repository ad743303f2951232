//! Files within files: a ConfigMap has them as texts, the values of a Helm chart as texts or maps.

use super::{
    FileKind, ImportOptions,
    form::{Form, form_of, guess_kind},
    report::{FileRead, Finding},
    values::take,
};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::cluster::DeclaredState;

/// How deep nested maps are searched.
const MAX_DEPTH: u8 = 3;

/// Reads each file of a ConfigMap.
pub(super) fn config_map(
    document: Raw,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let line = document.place.0;
    let Some(Raw { value: RawValue::Map(entries), .. }) = take(document, "data") else {
        file.problem(line, Code::Malformed, "this ConfigMap has no `data`");
        return;
    };
    for (name, value) in entries {
        read_embedded(&name, &value, options, state, file);
    }
}

/// The files embedded in a document of another type.
pub(super) fn parts(document: &Raw) -> Vec<(&str, &Raw)> {
    find_parts(document, MAX_DEPTH)
}

fn find_parts(document: &Raw, depth: u8) -> Vec<(&str, &Raw)> {
    let RawValue::Map(pairs) = &document.value else { return Vec::new() };
    let mut found = Vec::new();
    // Zabbix has groups of hosts, which look like groups of rules.
    for (name, value) in pairs.iter().filter(|(name, _)| name != "zabbix_export") {
        let is_file = match &value.value {
            RawValue::Text(text) => text.contains('\n') && guess_kind(text) != FileKind::Targets,
            _ => matches!(form_of(value), Form::Rules | Form::Prometheus | Form::Alertmanager),
        };
        if is_file {
            found.push((name.as_str(), value));
        } else if depth > 0 {
            found.extend(find_parts(value, depth - 1));
        }
    }
    found
}

/// Reads an embedded text file. Its findings get the line numbers of the outer file.
pub(super) fn read_embedded(
    name: &str,
    value: &Raw,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let RawValue::Text(text) = &value.value else { return };
    let mut part = FileRead::new(name, file.kind, &file.encoding);
    super::text(text, options, state, &mut part);
    // The value's position is that of its first line.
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
