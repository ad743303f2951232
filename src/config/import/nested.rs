//! Files within files: a ConfigMap has them as texts, the values of a Helm chart as texts or maps.

use super::{
    FileKind, ImportOptions, Source,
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

/// Reads the files of a ConfigMap as a folder, in which one can name another.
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
    let source = |(name, value): &(String, Raw)| match &value.value {
        RawValue::Text(text) => {
            Some((Source { name: name.clone(), bytes: text.clone().into() }, value.place.0))
        }
        _ => None,
    };
    let (sources, lines): (Vec<_>, Vec<_>) = entries.iter().filter_map(source).unzip();
    let options = ImportOptions { encoding: Some("utf-8".to_owned()), ..options.clone() };
    for (part, line) in super::read_files(&sources, &options, state).into_iter().zip(lines) {
        add(file, part, line);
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

/// Reads an embedded text file.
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
    add(file, part, value.place.0);
}

/// Gives the findings of `part` the line numbers of the outer file, in which it begins at `first_line`.
fn add(file: &mut FileRead, part: FileRead, first_line: u32) {
    let name = part.file.clone();
    let shift = |finding: Finding| Finding {
        line: finding.line.map(|line| line + first_line.saturating_sub(1)),
        message: format!("{name}: {}", finding.message),
        ..finding
    };
    if part.kind != FileKind::Other {
        file.kind = part.kind;
    }
    file.add(part, shift);
}
