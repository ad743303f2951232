//! The result of importing one file: its objects, problems and notes.

use super::{
    RouteProbe, SecretValue, gone::Coverage, rule_meaning::OldTargets, upload::FileUse,
    verify::Baseline,
};
use serde::Serialize;
use serde_json::Value;
use watchkeep_admission::{code::Code, field_error::FieldError, request::Put};
use watchkeep_model::{
    Kind, Name,
    label::Labels,
    resource::{Declared, Key},
};

/// What a file is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum FileKind {
    /// Hosts, in whatever form.
    Targets,
    /// Alerting and recording rules.
    Rules,
    /// A `prometheus.yml`.
    Prometheus,
    /// An `alertmanager.yml`.
    Alertmanager,
    /// Dashboards of Grafana.
    Dashboard,
    /// Watchkeep's own objects.
    Resources,
    /// A file of another program, which has nothing to import.
    #[default]
    Other,
}

/// A problem or note about a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// Line in the file, from 1.
    pub line: Option<u32>,
    /// Its category.
    pub code: Code,
    /// What it is, and what to do about it.
    pub message: String,
    /// It explains how the file was interpreted, regardless of the declared state.
    #[serde(skip)]
    pub is_reading: bool,
}

/// A file that was read.
#[derive(Debug, Clone, Default)]
pub struct FileRead {
    /// Its name, as it was sent.
    pub file: String,
    /// What it is.
    pub kind: FileKind,
    /// Its encoding: `UTF-8`, `GB18030`, …
    pub encoding: String,
    /// Its objects, each before those that refer to it. Includes objects that are already declared.
    pub puts: Vec<Put>,
    /// What an earlier import has created, and is to be deleted.
    pub deletes: Vec<Key>,
    /// Values of secrets among them.
    pub values: Vec<SecretValue>,
    /// Errors and unsupported parts.
    pub problems: Vec<Finding>,
    /// Decisions that the import made for the user.
    pub notes: Vec<Finding>,
    /// For an `alertmanager.yml`: the input for comparing its routes.
    pub routing: Option<RouteProbe>,
    /// The other files that it names, by their position in the import.
    pub(crate) uses: Vec<(usize, FileUse)>,
    pub(crate) baseline: Baseline,
    pub(crate) coverage: Vec<Coverage>,
    pub(crate) old_targets: OldTargets,
}

impl Finding {
    pub(super) fn new(line: u32, code: Code, message: impl Into<String>) -> Self {
        let line = Some(line).filter(|line| *line > 0);
        Self { line, code, message: message.into(), is_reading: false }
    }
}

impl From<FieldError> for Finding {
    fn from(error: FieldError) -> Self {
        let message = match error.path.as_str() {
            "" | "document" => error.message,
            path => format!("{path}: {}", error.message),
        };
        Self { line: error.line, code: error.code, message, is_reading: false }
    }
}

impl FileRead {
    pub(super) fn new(file: &str, kind: FileKind, encoding: &str) -> Self {
        Self { file: file.to_owned(), kind, encoding: encoding.to_owned(), ..Self::default() }
    }

    /// A file that has no objects.
    pub(super) fn with_note(file: &str, kind: FileKind, note: impl Into<String>) -> Self {
        let mut file = Self::new(file, kind, "");
        file.note(0, note);
        file
    }

    /// Adds an object that is defined at `place` in the file.
    pub(super) fn declare(&mut self, kind: Kind, name: Name, spec: Value, place: (u32, u32)) {
        let mut put = put(kind, name, spec);
        put.places.set("", place);
        self.puts.push(put);
    }

    /// Merges the result of an embedded file or sheet, and applies `change` to its findings.
    pub(super) fn add(&mut self, part: Self, change: impl Fn(Finding) -> Finding) {
        self.puts.extend(part.puts);
        self.routing = part.routing.or(self.routing.take());
        self.values.extend(part.values);
        self.uses.extend(part.uses);
        self.baseline.jobs.extend(part.baseline.jobs);
        self.coverage.extend(part.coverage);
        self.baseline.rule_files.extend(part.baseline.rule_files);
        self.baseline.not_compared.extend(part.baseline.not_compared);
        self.problems.extend(part.problems.into_iter().map(&change));
        self.notes.extend(part.notes.into_iter().map(&change));
    }

    pub(super) fn problem(&mut self, line: u32, code: Code, message: impl Into<String>) {
        self.problems.push(Finding::new(line, code, message));
    }

    pub(super) fn note(&mut self, line: u32, message: impl Into<String>) {
        self.notes.push(Finding::new(line, Code::Choice, message));
    }

    /// Notes how the file was interpreted.
    pub(super) fn interpretation(&mut self, line: u32, message: impl Into<String>) {
        let note = Finding::new(line, Code::Choice, message);
        self.notes.push(Finding { is_reading: true, ..note });
    }
}

/// A new object without labels and source positions.
pub(crate) fn put(kind: Kind, name: Name, spec: Value) -> Put {
    Put::new(Declared { kind, name, labels: Labels::new(), spec })
}
