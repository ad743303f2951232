//! Dispatches each document of a YAML or JSON file to the reader for its type.

use super::{
    FileKind, ImportOptions, alertmanager, dashboards, document, duplicates,
    form::{Form, form_of, get, list},
    gone::Coverage,
    local_channels, nested, prometheus,
    report::{FileRead, Finding},
    rule_files,
    set_up::SetUp,
    targets,
};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// Reads the documents of a text into `file`.
pub(super) fn read(
    text: &str,
    documents: Vec<Raw>,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let documents: Vec<Raw> =
        documents.into_iter().filter(|it| it.value != RawValue::Null).collect();
    let forms: Vec<Form> = documents.iter().map(form_of).collect();
    if forms.contains(&Form::Resources) {
        file.kind = FileKind::Resources;
        let parsed = document::parse_yaml(text);
        file.puts = parsed.puts;
        file.problems.extend(parsed.errors.into_iter().map(Finding::from));
        duplicates::note(state, file);
        return;
    }
    for (document, form) in documents.into_iter().zip(forms) {
        read_document(text, document, form, options, state, file);
    }
}

fn read_document(
    text: &str,
    document: Raw,
    form: Form,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let line = document.place.0;
    match form {
        Form::Rules => {
            file.kind = FileKind::Rules;
            let whole = rule_files::as_rule_file(document, &file.file);
            rule_files::read(text, vec![whole], options, state, file);
        }
        Form::RuleResource => {
            file.kind = FileKind::Rules;
            match take(document, "spec") {
                Some(spec) => rule_files::read(text, vec![spec], options, state, file),
                None => file.problem(line, Code::Malformed, "this PrometheusRule has no `spec`"),
            }
        }
        Form::ConfigMap => nested::config_map(document, options, state, file),
        Form::List => {
            for item in list(&document, "items") {
                read_document(text, item.clone(), form_of(item), options, state, file);
            }
        }
        Form::Foreign => foreign(&document, file),
        Form::Prometheus => {
            file.kind = FileKind::Prometheus;
            prometheus::read(&document, options, state, file);
        }
        Form::Alertmanager => {
            file.kind = FileKind::Alertmanager;
            routing(text, options, state, file);
        }
        Form::Dashboard => {
            file.kind = FileKind::Dashboard;
            dashboards::read(dashboards::of_document(document), line, options, state, file);
        }
        Form::Unknown if !nested::parts(&document).is_empty() => {
            for (name, part) in nested::parts(&document) {
                match (&part.value, form_of(part)) {
                    (RawValue::Text(_), _) => {
                        nested::read_embedded(name, part, options, state, file)
                    }
                    (_, form) => read_document(text, part.clone(), form, options, state, file),
                }
            }
        }
        Form::Targets | Form::Resources | Form::Unknown => {
            targets::of_document(&document, options, state, file);
        }
    }
}

/// A Kubernetes object is a problem only if monitoring is lost with it.
fn foreign(document: &Raw, file: &mut FileRead) {
    let kind = get(document, "kind").unwrap_or_default();
    let line = document.place.0;
    match kind.as_str() {
        "ServiceMonitor" | "PodMonitor" | "Probe" | "ScrapeConfig" | "AlertmanagerConfig" => {
            let message = format!(
                "a {kind} is not supported yet: it needs discovery in Kubernetes. {}",
                prometheus::USE_AN_AGENT
            );
            file.problem(line, Code::NotSupported, message);
        }
        _ => file.note(line, format!("a {kind} of Kubernetes holds neither rules nor targets")),
    }
}

/// Reads an `alertmanager.yml`.
fn routing(text: &str, options: &ImportOptions, state: &DeclaredState, file: &mut FileRead) {
    let set_up = match options.project.is_some() || options.upload.has_prometheus() {
        true => options.upload.set_up.with_projects(options, state, file),
        false => SetUp::default(),
    };
    let projects = Vec::from_iter(set_up.projects.iter().map(String::as_str)).join(", ");
    if !projects.is_empty() {
        file.note(
            0,
            format!("its routes and inhibitions apply to the alerts of project {projects} alone"),
        );
    } else if state.of(Kind::Project).nth(1).is_some() {
        file.note(
            0,
            "its routes apply to the alerts of all projects; `--project` confines them to one",
        );
    }
    let mut imported = alertmanager(text, &set_up, &options.upload.credentials, state);
    for message in local_channels::relocate(&mut imported, options.old_host.as_deref(), state) {
        file.problem(0, Code::Url, message);
    }
    file.problems.extend(imported.errors.into_iter().map(Finding::from));
    for it in imported.left_out {
        let message = format!("{}: not supported yet: {}", it.path, it.message);
        file.problem(it.line.unwrap_or(0), Code::NotSupported, message);
    }
    for it in imported.to_do {
        file.note(it.line.unwrap_or(0), format!("{}: {}", it.path, it.message));
    }
    file.puts.extend(imported.puts);
    file.values.extend(imported.values);
    file.routing = imported.probe;
    set_up.mark(file, state);
    let kinds = vec![
        Kind::Route,
        Kind::Policy,
        Kind::Inhibition,
        Kind::Receiver,
        Kind::Channel,
        Kind::TimeInterval,
    ];
    file.coverage.push(Coverage { set_up, kinds });
}

pub(super) fn take(value: Raw, key: &str) -> Option<Raw> {
    let RawValue::Map(pairs) = value.value else { return None };
    pairs.into_iter().find(|(name, _)| name == key).map(|(_, value)| value)
}
