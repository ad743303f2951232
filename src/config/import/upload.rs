//! The files of one import, and which of them a configuration names.

use super::{
    dashboards,
    form::{Form, find, form_of, list, pairs, text},
    passwords::{self, CredentialFiles},
    prometheus::Globals,
    report::{FileKind, FileRead},
    rule_meaning::OldTargets,
    set_up::SetUp,
};
use glob::Pattern;
use std::{collections::BTreeSet, fmt, sync::Arc};
use watchkeep_admission::{
    code::Code,
    document::raw::{self, Raw, RawValue},
};
use watchkeep_model::Name;

/// Without one of these words, no file names or displaces another, and none is parsed twice.
const NAMING_WORDS: [&str; 6] =
    ["_file", "file_sd_configs", "job_name", "scrape_configs", "prober", "receivers:"];
/// Keys that a file with only jobs or receivers lacks.
const WHOLE_KEYS: [&str; 5] = ["alerting", "global", "route", "rule_files", "scrape_config_files"];
/// Endings of the copies that people and package managers leave beside a configuration.
const COPY_ENDINGS: [&str; 12] = [
    ".bak",
    ".backup",
    ".disabled",
    ".dpkg-dist",
    ".dpkg-old",
    ".example",
    ".old",
    ".orig",
    ".rpmnew",
    ".rpmsave",
    ".sample",
    "~",
];

/// The files that came together, seen from the one that is being read.
#[derive(Debug, Clone, Default)]
pub struct Upload {
    files: Arc<Vec<UploadedFile>>,
    pub(super) credentials: CredentialFiles,
    pub(super) set_up: SetUp,
    pub(super) current: usize,
    /// The `global` section of the configuration that names the current file.
    pub(super) globals: Option<Globals>,
    /// The rule groups that the files before the current one declare.
    pub(super) rule_groups: BTreeSet<Name>,
    /// The old monitoring system in the jobs of those files.
    pub(super) old_targets: OldTargets,
}

/// How a configuration uses a file that it refers to.
#[derive(Debug, Clone)]
pub(crate) enum FileUse {
    /// It holds the targets of the job with this name.
    Targets(String),
    /// Rules or more jobs.
    Included(Box<Globals>),
}

#[derive(Clone)]
pub(super) struct UploadedFile {
    pub(super) name: String,
    /// Its first YAML document, null if it has none; or why it cannot be read.
    pub(super) document: Result<Raw, String>,
    /// The report of a configuration that is not read, because there is another.
    displaced: Option<FileRead>,
}

impl fmt::Debug for UploadedFile {
    /// The content may have passwords.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl UploadedFile {
    fn new(name: &str, text: Option<&str>) -> Self {
        let parse = |text| {
            let first = raw::parse(text).map_err(|error| match error.line {
                Some(line) => format!("line {line}: {}", error.message),
                None => error.message,
            })?;
            Ok(first.into_iter().next().unwrap_or(Raw { value: RawValue::Null, place: (0, 0) }))
        };
        let text = text.filter(|text| !dashboards::looks_like_dashboard(text));
        let document = text.map_or_else(|| Err("it is not YAML or JSON".to_owned()), parse);
        Self { name: name.to_owned(), document, displaced: None }
    }

    fn has(&self, key: &str) -> bool {
        self.document.as_ref().is_ok_and(|document| find(document, key).is_some())
    }

    pub(super) fn form(&self) -> Form {
        self.document.as_ref().map_or(Form::Unknown, form_of)
    }

    pub(super) fn is_rule_test(&self) -> bool {
        self.has("tests") && self.has("rule_files")
    }

    /// Whether it is a whole `prometheus.yml`, and not only jobs.
    pub(super) fn is_prometheus(&self) -> bool {
        self.form() == Form::Prometheus
            && !self.is_rule_test()
            && ["scrape_configs", "scrape_config_files", "rule_files"].iter().any(|it| self.has(it))
    }

    /// The modules, if it is a configuration of `blackbox_exporter`.
    pub(super) fn prober_modules(&self) -> Option<&Raw> {
        let modules = find(self.document.as_ref().ok()?, "modules")?;
        pairs(modules).iter().any(|(_, module)| find(module, "prober").is_some()).then_some(modules)
    }
}

impl Upload {
    /// `texts` has `None` for a file that is not text.
    pub(super) fn new(names: &[String], texts: &[Option<&str>]) -> Self {
        let names_files = |text: &&str| NAMING_WORDS.iter().any(|word| text.contains(word));
        let is_needed = texts.iter().flatten().any(names_files);
        let parse = |(name, text): (&String, &Option<&str>)| {
            UploadedFile::new(name, text.filter(|_| is_needed))
        };
        let files: Vec<UploadedFile> = names.iter().zip(texts).map(parse).collect();
        let documents = files.iter().filter_map(|file| file.document.as_ref().ok());
        let configurations = documents.filter(|it| passwords::is_configuration(it));
        let credentials = CredentialFiles::of(names, texts, configurations);
        let mut upload = Self { files: Arc::new(files), credentials, ..Self::default() };
        upload.choose_configuration(Form::Prometheus, FileKind::Prometheus, "prometheus");
        upload.choose_configuration(Form::Alertmanager, FileKind::Alertmanager, "alertmanager");
        upload
    }

    /// A program runs with one configuration: the topmost file that has its name, or else the only whole one.
    fn choose_configuration(&mut self, form: Form, kind: FileKind, program: &str) {
        let has_form = |file: &UploadedFile| file.form() == form && !file.is_rule_test();
        let rank = |file: &UploadedFile| {
            let path = steps(&file.name);
            let is_named = matches!(path.last()?.strip_prefix(program), Some(".yml" | ".yaml"));
            let is_whole = WHOLE_KEYS.iter().any(|key| file.has(key));
            let counts = (is_named || is_whole) && (has_form(file) || file.document.is_err());
            (counts && !self.is_copy(&file.name)).then_some(if is_named {
                path.len()
            } else {
                usize::MAX
            })
        };
        let ranks: Vec<_> = self.files.iter().map(rank).collect();
        let Some(best) = ranks.iter().flatten().min() else { return };
        let mut used: Vec<usize> =
            (0..ranks.len()).filter(|at| ranks[*at] == Some(*best)).collect();
        let first = self.files[used[0]].clone();
        let is_unique = used.len() == 1;
        self.current = used[0];
        let patterns = first.document.iter().flat_map(|it| list(it, "scrape_config_files"));
        used.extend(patterns.filter_map(text).flat_map(|it| self.named_by(&it, form)));
        let files = Arc::make_mut(&mut self.files).iter_mut().enumerate();
        for (at, file) in files.filter(|(_, it)| has_form(it)) {
            if !is_unique {
                let message = format!(
                    "there are several configurations: name the one in use {program}.yml, or leave out the others"
                );
                file.displaced.insert(FileRead::new("", kind, "")).problem(
                    0,
                    Code::NotSupported,
                    message,
                );
            } else if !used.contains(&at) {
                let note = format!("not in use: the configuration is {}", first.name);
                file.displaced = Some(FileRead::with_note("", FileKind::Other, &note));
                file.document = Err(note);
            }
        }
    }

    pub(super) fn files(&self) -> &[UploadedFile] {
        &self.files
    }

    /// Whether it has a whole `prometheus.yml`.
    pub(super) fn has_prometheus(&self) -> bool {
        self.files.iter().any(UploadedFile::is_prometheus)
    }

    /// A file is read after those that can name it, and rules after the routes that their alerts take.
    pub(super) fn reading_order(&self, texts: &[Option<&str>]) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.files.len()).collect();
        order.sort_by_key(|at| match &self.files[*at] {
            file if file.is_rule_test() => 4,
            file if file.has("scrape_config_files") => 0,
            file if file.form() == Form::Prometheus => 1,
            _ if texts[*at].is_some_and(|text| text.contains("scrape_configs")) => 1,
            _ if texts[*at].is_some_and(|text| text.contains("receivers:")) => 2,
            _ => 3,
        });
        order
    }

    /// The files of `form` that a path or pattern in the current file names. The folders may be elsewhere now, or
    /// lost on the way through a browser, so the files with the longest matching end of the path are taken.
    pub(super) fn named_by(&self, pattern: &str, form: Form) -> Vec<usize> {
        let parts = steps(pattern);
        let is_literal = parts.last().is_some_and(|last| !last.contains(['*', '?', '[']));
        let pattern: Vec<_> = parts.iter().map(|it| Pattern::new(&it.replace("**", "*"))).collect();
        let mut folder = self.files.get(self.current).map_or_else(Vec::new, |it| steps(&it.name));
        folder.pop();
        let rank = |file: &UploadedFile| {
            let path = steps(&file.name);
            let pairs = pattern.iter().rev().zip(path.iter().rev());
            let common = pairs
                .take_while(|(pattern, step)| pattern.as_ref().is_ok_and(|it| it.matches(step)))
                .count();
            let is_beside = path[..path.len() - common] == folder[..];
            let is_certain = is_literal || common > 1 || (is_beside && common == pattern.len());
            let fits = match file.form() {
                found if found == form => is_certain || is_beside,
                Form::Unknown => is_certain,
                _ => false,
            };
            (common > 0 && fits && file.displaced.is_none()).then_some((common, is_beside))
        };
        let others = self.files.iter().enumerate().filter(|(at, _)| *at != self.current);
        let ranked: Vec<_> = others.filter_map(|(at, file)| Some((rank(file)?, at))).collect();
        let best = ranked.iter().map(|(rank, _)| *rank).max();
        ranked.into_iter().filter(|(rank, _)| Some(*rank) == best).map(|(_, at)| at).collect()
    }

    /// Whether the file is a copy of another one, such as `prometheus.yml.bak` or `prometheus.yml.20250301`, or its template.
    fn is_copy(&self, name: &str) -> bool {
        let is_mark = |ending: &str| {
            let original = name.strip_suffix(ending).unwrap_or_default();
            let is_of_yaml = [".yml", ".yaml"].iter().any(|it| original.ends_with(it))
                && !ending.is_empty()
                && !ending.contains('/');
            is_of_yaml || COPY_ENDINGS.contains(&ending)
        };
        // `backup/prometheus.yml`
        let (folder, file_name) = name.rsplit_once('/').unwrap_or(("", name));
        let (above, last) = folder.split_at(folder.rfind('/').map_or(0, |at| at + 1));
        let is_backup = |original: &str| {
            ["backup", "backups", "bak", "old"].contains(&last)
                && original.strip_prefix(above) == Some(file_name)
        };
        self.files
            .iter()
            .any(|it| name.strip_prefix(&it.name).is_some_and(is_mark) || is_backup(&it.name))
    }

    /// The report of the current file if it holds no objects of its own.
    pub(super) fn auxiliary(&self, uses: &[FileUse]) -> Option<FileRead> {
        let file = &self.files[self.current];
        let jobs = uses.iter().filter_map(|it| match it {
            FileUse::Targets(job) => Some(job.as_str()),
            FileUse::Included(_) => None,
        });
        let jobs = jobs.collect::<Vec<_>>().join(", ");
        let (kind, note) = if file.displaced.is_some() {
            return file.displaced.clone();
        } else if !jobs.is_empty() {
            let note = format!(
                "its targets are imported with the job {jobs}, once: later changes of this file have no effect. To keep \
                 them current, repeat this import with `--yes --prune` after each change, or serve the list to a source: \
                 see `watchkeep manual discovery`"
            );
            (FileKind::Targets, note)
        } else if uses.is_empty() && self.is_copy(&file.name) {
            (FileKind::Other, "not in use: it is a copy of another of these files".to_owned())
        } else if file.prober_modules().is_some() {
            let note = "a configuration of blackbox_exporter: its modules become the checks of the \
                        jobs that use them, in a prometheus.yml that is imported with it";
            (FileKind::Prometheus, note.to_owned())
        } else {
            return self.credentials.read(&file.name);
        };
        Some(FileRead::with_note(&file.name, kind, note))
    }
}

fn steps(path: &str) -> Vec<&str> {
    path.split('/').filter(|step| !["", "."].contains(step)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_names_the_files_that_fit_it_best() {
        const LIST: &str = "- targets: [a:1]";
        let files = [
            ("conf/prometheus.yml", "scrape_configs: []"),
            ("conf/compose.yml", "services: {}"),
            ("conf/flat.yml", LIST),
            ("conf/targets/a.yml", LIST),
            ("conf/targets/a.yml.bak", LIST),
            ("conf/targets/broken.yml", "- ["),
            ("conf/targets/rules.yml", "groups: []"),
            ("conf/backup/targets/a.yml", LIST),
            ("other/b.json", LIST),
        ];
        let upload = Upload::new(&files.map(|it| it.0.to_owned()), &files.map(|it| Some(it.1)));
        for (pattern, expected) in [
            ("targets/*.yml", &[3, 5][..]),
            ("/etc/prometheus/targets/[a-c].y?l", &[3]),
            ("./backup/targets/*.yml", &[7]),
            ("/mounted/b.json", &[8]),
            ("/mounted/*.json", &[]),
            ("/mounted/*.yml", &[2]),
        ] {
            assert_eq!(upload.named_by(pattern, Form::Targets), expected, "{pattern}");
        }
    }
}
