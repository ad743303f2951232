//! A job's targets as its `static_configs` and the lists of its `file_sd_configs` have them.

use super::{MetaLabels, Reader, items, list, pairs, text};
use crate::{form::Form, upload::FileUse};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::{Kind, label::Labels, spec::HttpCheck};

const FILE_LABEL: &str = "__meta_filepath";

/// One entry of such a list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct TargetGroup {
    pub(crate) targets: Vec<String>,
    #[serde(default)]
    pub(crate) labels: Labels,
    /// In the `prometheus.yml`.
    #[serde(skip)]
    pub(crate) line: u32,
    /// The website check that the module of its prober was translated to.
    #[serde(skip)]
    pub(crate) check: Option<Box<HttpCheck>>,
}

impl Reader<'_> {
    pub(super) fn groups(
        &mut self,
        job: &Raw,
        job_name: &str,
        meta: &MetaLabels,
    ) -> Vec<TargetGroup> {
        let mut groups = Vec::new();
        for entry in list(job, "static_configs") {
            match group(entry) {
                Ok(group) => groups.push(group),
                Err(why) => {
                    self.file.problem(
                        entry.place.0,
                        Code::Malformed,
                        format!("job {job_name}: {why}"),
                    );
                }
            }
        }
        let mut used = BTreeSet::new();
        for entry in list(job, "file_sd_configs").iter().flat_map(|it| list(it, "files")) {
            let line = entry.place.0;
            let pattern = text(entry).unwrap_or_default();
            let named = self.options.upload.named_by(&pattern, Form::Targets);
            if named.is_empty() {
                self.report_unmatched_list(line, job_name, &pattern);
            }
            for at in named.into_iter().filter(|at| used.insert(*at)) {
                self.file.uses.push((at, FileUse::Targets(job_name.to_owned())));
                let file = &self.options.upload.files()[at];
                match file.document.as_ref().map_err(String::clone).and_then(groups_of_file) {
                    Ok(found) => groups.extend(found.into_iter().map(|mut group| {
                        if meta.contains(FILE_LABEL) {
                            group.labels.insert(FILE_LABEL.into(), old_path(&pattern, &file.name));
                        }
                        TargetGroup { line, ..group }
                    })),
                    Err(why) => {
                        let message = format!("job {job_name}: its list {}: {why}", file.name);
                        self.file.problem(line, Code::Malformed, &message);
                        self.file.baseline.not_compared.push(message);
                    }
                }
            }
        }
        groups
    }

    /// A list that is named in full has most likely been forgotten, unless the file is there and is no list.
    fn report_unmatched_list(&mut self, line: u32, job: &str, pattern: &str) {
        self.missing.push(Kind::Target);
        let mut files = self.options.upload.files().iter();
        if pattern.contains(['*', '?', '['])
            || files.any(|it| it.name.rsplit('/').next() == pattern.rsplit('/').next())
        {
            return self.note_unmatched(line, &format!("job {job}"), pattern);
        }
        self.file.baseline.not_compared.push(format!("job {job}: the targets in {pattern}"));
        let message = format!(
            "job {job}: its targets are in {pattern}, which was not included: import it together with this file"
        );
        self.file.problem(line, Code::NotSupported, message);
    }
}

/// The path under which the old Prometheus read a list, as far as it is known.
fn old_path(pattern: &str, file: &str) -> String {
    let name = file.rsplit('/').next().unwrap_or_default();
    let folder = &pattern[..pattern.rfind('/').map_or(0, |at| at + 1)];
    match folder.starts_with('/') {
        true => format!("{folder}{name}"),
        false => format!("/etc/prometheus/{}{name}", folder.trim_start_matches("./")),
    }
}

fn groups_of_file(document: &Raw) -> Result<Vec<TargetGroup>, String> {
    if !matches!(document.value, RawValue::List(_) | RawValue::Null) {
        return Err("it must be a list of entries with `targets` and `labels`".to_owned());
    }
    let at_line =
        |entry: &Raw| group(entry).map_err(|why| format!("line {}: {why}", entry.place.0));
    items(document).iter().map(at_line).collect()
}

fn group(entry: &Raw) -> Result<TargetGroup, String> {
    let malformed =
        || "an entry has a list `targets` and a map `labels`, and nothing else".to_owned();
    let RawValue::Map(fields) = &entry.value else { return Err(malformed()) };
    let mut group = TargetGroup { line: entry.place.0, ..TargetGroup::default() };
    for (key, value) in fields {
        match (key.as_str(), &value.value) {
            ("targets" | "labels", RawValue::Null) => {}
            ("targets", RawValue::List(targets)) => {
                group.targets =
                    targets.iter().map(text).collect::<Option<_>>().ok_or_else(malformed)?;
            }
            ("labels", RawValue::Map(_)) => {
                // To Prometheus, an empty label is none.
                let labels = pairs(value).iter().filter_map(|(name, value)| {
                    Some((name.clone(), text(value).filter(|value| !value.is_empty())?))
                });
                group.labels = labels.collect();
            }
            _ => return Err(malformed()),
        }
    }
    Ok(group)
}
