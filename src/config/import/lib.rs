//! Converts existing files to declared objects: lists of hosts, rule files, Prometheus and Alertmanager
//! configurations, dashboards. Pure: the result is planned and validated like any other change.
//!
//! ```text
//! bytes ─► encoding ─► recognise ─┬─► targets
//!                                 ├─► rule_files
//!                                 ├─► prometheus, alertmanager
//!                                 ├─► dashboards
//!                                 └─► Watchkeep's own documents
//! ```
//!
//! [`verify`] then has the real programs compare the old configuration with the new one.
//!
//! A file's type is detected from its content. Everything in it becomes an object, a problem with a line
//! number, or a note. An existing object is never overwritten just because it has the same name.

mod alertmanager;
#[cfg(test)]
mod corpus;
mod dashboards;
mod duplicates;
mod encoding;
mod form;
mod gone;
mod local_channels;
mod names;
mod nested;
mod other_formats;
mod passwords;
mod prometheus;
mod recognise;
mod report;
mod rule_files;
mod rule_meaning;
mod rule_tests;
mod set_up;
mod spreadsheet;
mod targets;
mod upload;
mod values;
pub mod verify;

#[cfg(test)]
mod cases;
#[cfg(test)]
mod golden;
#[cfg(test)]
mod move_in;
#[cfg(test)]
mod random_lists;
#[cfg(test)]
mod tests;

pub use alertmanager::{RouteProbe, RunningChannel, RunningRouting};
pub use names::slug;
pub use passwords::SecretValue;
pub use prometheus::{
    LISTED_JOB, MetaLabels, OldSystem, WRITTEN_HOST,
    old_host::{host, parse_old_host, relocated},
};
pub use recognise::begins_with_ipv6;
pub use report::{FileKind, FileRead, Finding};
pub use rule_meaning::{differing_labels, is_same_expression};
pub use upload::Upload;

use alertmanager::alertmanager;
use encoding::{DecodedText, composed};
use prometheus::Globals;
use recognise::Content;
use set_up::SetUp;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use upload::{FileUse, UploadedFile};
use watchkeep_admission::{code::Code, document, field_error::FieldError, request::Put};
use watchkeep_dashboard::Fields;
use watchkeep_model::{Kind, Name, cluster::DeclaredState, resource::Key};

/// A file as it was sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Source {
    /// Its name or path, for messages and for naming objects that have no name.
    pub name: String,
    /// Its content.
    pub bytes: Vec<u8>,
}

/// Defaults and limits of an import.
#[derive(Debug, Clone, Default)]
pub struct ImportOptions {
    /// Project of targets, rules and dashboards.
    pub project: Option<String>,
    /// Scrape job of targets.
    pub job: Option<String>,
    /// Port of addresses that have none.
    pub port: Option<u16>,
    /// Encoding of the texts, instead of the recognised one.
    pub encoding: Option<String>,
    /// Scrape names where a list has names and addresses.
    pub by_name: bool,
    /// In a list without a job, a URL that does not lead to metrics is a website.
    pub with_websites: bool,
    /// The machine that `localhost` means in a `prometheus.yml`.
    pub old_host: Option<String>,
    /// The files are those of a Prometheus 3, not 2.
    pub is_prometheus_3: bool,
    /// Delete what an earlier import of these files has created, and they no longer have.
    pub prune: bool,
    /// The most hosts that the lists of one import may have.
    pub max_hosts: Option<usize>,
    /// The author may declare rules that belong to no project.
    pub may_share: bool,
    /// Objects that the author cannot see: their names are not free.
    pub hidden: Arc<BTreeSet<Key>>,
    /// The other files of the import; [`read`] fills it in.
    pub upload: Upload,
}

impl ImportOptions {
    /// Whether `name` is available for a new object.
    fn is_free(&self, state: &DeclaredState, kind: Kind, name: &str) -> bool {
        let is_hidden = || {
            let name = name.parse().ok();
            name.is_some_and(|name| self.hidden.contains(&Key { kind, name }))
        };
        state.get(kind, name).is_none() && (self.hidden.is_empty() || !is_hidden())
    }
}

/// The name for an imported dashboard: that of its earlier version, else one derived from its title.
#[must_use]
pub fn dashboard_name(model: &Fields, state: &DeclaredState) -> Name {
    dashboards::name(model, &ImportOptions::default(), state, "")
}

/// Reads the files in order. Each sees the objects of those before it.
#[must_use]
pub fn read(sources: &[Source], options: &ImportOptions, state: &DeclaredState) -> Vec<FileRead> {
    let mut files = read_files(sources, options, state);
    gone::report(&mut files, state, options.prune);
    files
}

fn read_files(sources: &[Source], options: &ImportOptions, state: &DeclaredState) -> Vec<FileRead> {
    let decode = |source: &Source| match spreadsheet::is_zip(&source.bytes) {
        true => Err((0, String::new())),
        false => encoding::decode(&source.bytes, options.encoding.as_deref())
            .map(|it| DecodedText { text: composed(it.text), ..it }),
    };
    let texts: Vec<_> = sources.iter().map(decode).collect();
    let names: Vec<String> = sources.iter().map(|source| composed(source.name.clone())).collect();
    let plain: Vec<_> =
        texts.iter().map(|it| it.as_ref().ok().map(|it| it.text.as_str())).collect();
    let upload = Upload::new(&names, &plain);
    let order = upload.reading_order(&plain);
    let configuration = order.iter().map(|at| &upload.files()[*at]).find(|it| it.is_prometheus());
    let mut options = ImportOptions {
        project: options.project.clone().map(composed),
        job: options.job.clone().map(composed),
        upload: upload.clone(),
        ..options.clone()
    };
    options.upload.set_up = SetUp::new(&options, state);
    let mut state = state.clone();
    let mut files: BTreeMap<usize, FileRead> = BTreeMap::new();
    let mut uses: Vec<Vec<FileUse>> = vec![Vec::new(); sources.len()];
    for at in order {
        let name = &names[at];
        let uploaded = &upload.files()[at];
        options.upload.current = at;
        options.upload.globals = uses[at].iter().find_map(|it| match it {
            FileUse::Included(globals) => Some(Globals::clone(globals)),
            FileUse::Targets(_) => None,
        });
        let mut file = match (options.upload.auxiliary(&uses[at]), &uploaded.document) {
            (Some(file), _) => file,
            (None, Ok(test)) if uploaded.is_rule_test() => {
                let file = rule_tests::read(name, test, &files, &options, &state);
                let unnamed_by = configuration.filter(|_| file.puts.is_empty());
                in_use(file, unnamed_by)
            }
            (None, _) => {
                let file = read_binary(&sources[at], &options, &state);
                let file = file.unwrap_or_else(|| read_decoded(name, &texts[at], &options, &state));
                in_use(
                    file,
                    configuration.filter(|_| uses[at].is_empty() && !uploaded.is_prometheus()),
                )
            }
        };
        file.file.clone_from(&sources[at].name);
        if let (Ok(text), true) = (&texts[at], file.encoding.is_empty()) {
            file.encoding.clone_from(&text.encoding);
        }
        options.upload.old_targets.removed.append(&mut file.old_targets.removed);
        options.upload.old_targets.other_jobs.append(&mut file.old_targets.other_jobs);
        for (named, usage) in std::mem::take(&mut file.uses) {
            uses[named].push(usage);
        }
        // Each list declares its own projects and jobs, because the other lists may not be applied.
        let is_own =
            |put: &&Put| file.kind != FileKind::Targets || put.declared.kind == Kind::Target;
        for put in file.puts.iter().filter(is_own) {
            state.suppose(&put.declared);
            if put.declared.kind == Kind::RuleGroup {
                options.upload.rule_groups.insert(put.declared.name.clone());
            }
        }
        files.insert(at, file);
    }
    options.upload.set_up.add_projects_to_sources(files.values_mut(), &state);
    files.into_values().collect()
}

/// A `prometheus.yml` decides which lists and rule files are imported. `unnamed_by` is one that does not name this file.
fn in_use(file: FileRead, unnamed_by: Option<&UploadedFile>) -> FileRead {
    // The queries of postgres_exporter can have a `job_name`, too.
    let is_misread = file.kind == FileKind::Prometheus && file.puts.is_empty();
    let is_unknown = (file.kind == FileKind::Other || is_misread) && !file.problems.is_empty();
    let may_be_unused = is_unknown || [FileKind::Targets, FileKind::Rules].contains(&file.kind);
    if let Some(configuration) = unnamed_by.filter(|_| may_be_unused) {
        let advice = if file.puts.is_empty() { "" } else { "; import it alone to take it anyway" };
        let note = format!("not in use: {} does not name it{advice}", configuration.name);
        return FileRead::with_note(&file.file, FileKind::Other, note);
    }
    file
}

/// Signatures of unsupported binary formats, with advice for the user.
const UNSUPPORTED_FORMATS: [(&[u8], &str); 4] = [
    (b"\xd0\xcf\x11\xe0", "this is a file of an old Excel or Word: save it as .xlsx or CSV"),
    (b"%PDF", "this is a PDF: save what it was made from as .xlsx, CSV or text"),
    (b"{\\rtf", "this is a text with fonts (RTF): save it as plain text"),
    (b"\x1f\x8b", "this file is compressed: unpack it"),
];

/// Reads a spreadsheet or another binary file; `None` for text.
fn read_binary(
    source: &Source,
    options: &ImportOptions,
    state: &DeclaredState,
) -> Option<FileRead> {
    if let Some((_, message)) =
        UNSUPPORTED_FORMATS.iter().find(|(begin, _)| source.bytes.starts_with(begin))
    {
        let mut file = FileRead::new(&source.name, FileKind::Targets, "binary");
        file.problem(0, Code::NotSupported, *message);
        return Some(file);
    }
    if !spreadsheet::is_zip(&source.bytes) {
        return other_formats::image(&source.name, &source.bytes);
    }
    let mut file = FileRead::new(&source.name, FileKind::Targets, "XLSX");
    match spreadsheet::sheets(&source.bytes) {
        Ok(sheets) => {
            let has_list = sheets.iter().any(|it| !targets::is_prose(&it.1));
            for (name, rows) in sheets {
                if has_list && targets::is_prose(&rows) {
                    file.interpretation(
                        0,
                        format!("{name}: this sheet has no addresses and is left out"),
                    );
                    continue;
                }
                let mut part = FileRead::new(&source.name, FileKind::Targets, "XLSX");
                targets::of_rows(rows, options, state, &mut part);
                file.add(part, |finding| Finding {
                    message: format!("{name}: {}", finding.message),
                    ..finding
                });
            }
        }
        Err(message) => file.problem(0, Code::Malformed, message),
    }
    Some(file)
}

fn read_decoded(
    name: &str,
    decoded: &Result<DecodedText, (u32, String)>,
    options: &ImportOptions,
    state: &DeclaredState,
) -> FileRead {
    let mut file = FileRead::new(name, FileKind::Targets, "");
    let decoded = match decoded {
        Ok(decoded) => decoded,
        Err((line, message)) => {
            file.problem(*line, Code::Malformed, message);
            return file;
        }
    };
    if decoded.is_guess {
        let message = format!(
            "read as {}, by its letters: if they look wrong, name the encoding or save the file \
             as UTF-8",
            decoded.encoding
        );
        file.interpretation(0, message);
    }
    file.encoding.clone_from(&decoded.encoding);
    if passwords::is_pem(&decoded.text) {
        file.note(0, "a certificate or key: nothing of it is taken");
        return file;
    }
    text(&recognise::unwrapped(&decoded.text), options, state, &mut file);
    if file.kind == FileKind::Dashboard {
        dashboards::make_names_unique(&mut file, options, state);
    }
    if file.puts.is_empty() && file.problems.is_empty() && file.notes.is_empty() {
        file.note(0, "there is nothing in this file");
    }
    file
}

/// Reads a text into `file`, and sets its kind.
fn text(text: &str, options: &ImportOptions, state: &DeclaredState, file: &mut FileRead) {
    if let Some(dashboard) = dashboards::of_json(text) {
        file.kind = FileKind::Dashboard;
        dashboards::read(dashboard, 1, options, state, file);
        return;
    }
    if other_formats::note_text(text, file) {
        other_formats::report_mention(text, &options.upload, file);
        return;
    }
    let content = recognise::content(text);
    let is_broken_template = matches!(content, Content::Broken(_)) && file.file.ends_with(".j2");
    let tag = text.lines().position(|line| line.trim_start().starts_with("{%"));
    if let Some(line) =
        tag.or_else(|| text.lines().position(|it| is_broken_template && it.contains("{{")))
    {
        file.kind = form::guess_kind(text);
        let message = "this is a Jinja template: import the rendered file from the server";
        return file.problem(u32::try_from(line + 1).unwrap_or(0), Code::NotSupported, message);
    }
    match content {
        Content::Plain => targets::of_text(text, options, state, file),
        Content::Values(documents) => values::read(text, documents, options, state, file),
        Content::Broken(error) => {
            file.kind = form::guess_kind(text);
            file.problems.push(error.into());
        }
        Content::FirstRules(line) => {
            file.kind = FileKind::Rules;
            let message = "these are rules of Prometheus 1; `promtool update rules FILE` of any \
                           Prometheus 2 converts them";
            file.problem(line, Code::NotSupported, message);
        }
    }
}

/// The result of importing an `alertmanager.yml`.
#[derive(Debug, Clone, Default)]
pub(crate) struct RoutingImport {
    /// The objects; those that are referred to come first.
    pub(crate) puts: Vec<Put>,
    /// Values of secrets among them.
    pub(crate) values: Vec<SecretValue>,
    /// Notes, in the order of the file.
    pub(crate) to_do: Vec<Omission>,
    /// Errors for which Alertmanager would reject the file. If there are any, nothing should be written.
    pub(crate) errors: Vec<FieldError>,
    /// Valid parts that Watchkeep does not support, in the order of the file.
    pub(crate) left_out: Vec<Omission>,
    /// The input for comparing its routes; none if the file has errors.
    pub(crate) probe: Option<RouteProbe>,
}

/// A part of a file that was not imported.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Omission {
    /// Where: `receivers/0/slack_configs/0`.
    pub(crate) path: String,
    /// Line in the text, from 1.
    pub(crate) line: Option<u32>,
    /// What is missing, and the consequence.
    pub(crate) message: String,
}
