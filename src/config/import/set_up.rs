//! A set-up is what one Prometheus and its Alertmanager had. Its rules, routes and inhibitions are confined to its
//! projects, so that they see the same series and alerts as before. The objects that it creates get a label, by which a
//! later import tells them from those of other set-ups.

use super::{
    FileRead, ImportOptions,
    form::{Form, find, get, items, list, pairs},
    targets,
    upload::UploadedFile,
};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    label::{IMPORTED_FOR, Labels, exported, of_target},
    matcher::Matcher,
    spec::ScrapeJob,
};

/// The value of [`IMPORTED_FOR`] for a set-up without a project. No project can have this name.
const NO_PROJECT: &str = "-";
pub(crate) const PROJECT: &str = "project";

#[derive(Debug, Clone, Default)]
pub(crate) struct SetUp {
    /// The project that it is imported for.
    pub(crate) home: Option<String>,
    /// That project, and those that labels of its targets name. Empty if it is not confined.
    pub(crate) projects: BTreeSet<String>,
    /// Labels that Watchkeep sets on its series, with the new name of what the files mean by them.
    pub(crate) renamed: BTreeMap<String, String>,
    /// Its targets and its metrics keep their own `project` under different names, as after an import by 0.4.0.
    pub(crate) has_two_project_labels: bool,
}

impl SetUp {
    /// Before any file is read. Only [`Self::with_projects`] knows the projects.
    pub(super) fn new(options: &ImportOptions, state: &DeclaredState) -> Self {
        let mut unused = FileRead::new("", super::FileKind::Other, "");
        let home =
            targets::project(None, 0, options, state, &mut unused).ok().map(|it| it.to_string());
        let mut labels = Labels::new();
        if options.upload.has_prometheus() {
            let name = home.clone().unwrap_or_default();
            labels = state.project_labels(&name);
            labels.insert(PROJECT.to_owned(), name);
        }
        let renamed = labels.into_iter().filter_map(|(name, value)| {
            let new = new_name(options.upload.files(), &name, &value)?;
            Some((name, new))
        });
        let mut set_up = Self { home, renamed: renamed.collect(), ..Self::default() };
        // A list from HTTP may give its targets a `project`. Once series exist, they decide on the name.
        let documents = options.upload.files().iter().flat_map(|it| &it.document);
        let mut jobs = documents.flat_map(|it| list(it, "scrape_configs"));
        let discovers = jobs.any(|it| !list(it, "http_sd_configs").is_empty());
        let stored = set_up.sets_target_project(state);
        if (stored.contains(&true) || (stored.is_empty() && discovers))
            && let Some(name) = set_up.renamed.get_mut(PROJECT)
        {
            *name = of_target(PROJECT);
        }
        set_up
    }

    /// For each of its targets and sources, whether the job moves a metric's `project` to `target_project`.
    fn sets_target_project(&self, state: &DeclaredState) -> BTreeSet<bool> {
        let users = state.of(Kind::Target).chain(state.of(Kind::Source)).filter(|it| self.owns(it));
        let jobs = users.filter_map(|it| state.get(Kind::ScrapeJob, it.spec["job"].as_str()?));
        jobs.map(|it| ScrapeJob::sets_target_project(&it.spec)).collect()
    }

    /// Completes it from the targets that are declared by now. A project that is missing is added to `file`.
    pub(super) fn with_projects(
        &self,
        options: &ImportOptions,
        state: &DeclaredState,
        file: &mut FileRead,
    ) -> Self {
        if let Some(name) = options.project.as_deref().or(self.home.as_deref())
            && let Err(why) = targets::project(Some(name), 0, options, state, file)
        {
            file.problem(0, Code::MissingReference, why);
        }
        let targets = state.of(Kind::Target).filter(|it| self.owns(it));
        let of_targets: BTreeSet<&str> =
            targets.filter_map(|it| it.spec[PROJECT].as_str()).collect();
        let projects =
            of_targets.into_iter().chain(self.home.as_deref()).map(str::to_owned).collect();
        let discovers =
            state.of(Kind::Source).any(|it| self.owns(it) && it.spec["type"] == "http-sd");
        let has_two_project_labels = (discovers || self.renamed_in_targets().next().is_some())
            && self.sets_target_project(state).contains(&false);
        Self { projects, has_two_project_labels, ..self.clone() }
    }

    /// Lets lists from HTTP choose among the projects of the static targets, which are known only after the last file.
    pub(super) fn add_projects_to_sources<'a>(
        &self,
        files: impl Iterator<Item = &'a mut FileRead>,
        state: &DeclaredState,
    ) {
        let targets = state.of(Kind::Target).filter(|it| self.owns(it));
        let mut projects: BTreeSet<_> =
            targets.filter_map(|it| it.spec[PROJECT].as_str()).collect();
        projects.retain(|it| Some(*it) != self.home.as_deref());
        if projects.is_empty() || self.renamed.contains_key(PROJECT) {
            return;
        }
        for file in files.filter(|it| it.kind == super::FileKind::Prometheus) {
            let specs = file.puts.iter_mut().map(|it| &mut it.declared.spec);
            for spec in specs.filter(|it| it["type"] == "http-sd" && it["imported"].is_object()) {
                spec["imported"]["projects"] = projects.iter().copied().collect();
            }
        }
    }

    fn origin(&self) -> &str {
        self.home.as_deref().unwrap_or(NO_PROJECT)
    }

    /// Whether an import of this set-up has created the object.
    pub(crate) fn owns(&self, object: &Resource) -> bool {
        object.labels.get(IMPORTED_FOR).is_some_and(|it| it == self.origin())
    }

    /// Whether another set-up has created it.
    pub(crate) fn is_foreign(&self, object: &Resource) -> bool {
        object.labels.get(IMPORTED_FOR).is_some_and(|it| it != self.origin())
    }

    pub(super) fn is_imported(&self, state: &DeclaredState) -> bool {
        let kinds = [Kind::ScrapeJob, Kind::Receiver, Kind::Target];
        self.home.is_some() && kinds.into_iter().any(|kind| state.of(kind).any(|it| self.owns(it)))
    }

    /// Labels the objects that `file` creates. Those that exist keep their labels.
    pub(super) fn mark(&self, file: &mut FileRead, state: &DeclaredState) {
        let objects = file.puts.iter_mut().map(|it| &mut it.declared);
        for object in objects.filter(|it| ![Kind::Project, Kind::Settings].contains(&it.kind)) {
            object.labels = match state.get(object.kind, object.name.as_str()) {
                Some(stored) => stored.labels.clone(),
                None => Labels::from([(IMPORTED_FOR.to_owned(), self.origin().to_owned())]),
            };
        }
    }

    /// The matcher for its projects; `None` if it is not confined.
    pub(crate) fn matcher(&self) -> Option<Matcher> {
        let projects: Vec<&str> = self.projects.iter().map(String::as_str).collect();
        (!projects.is_empty()).then(|| Matcher::any_of(PROJECT, &projects))
    }

    /// Gives a label of the files the name that it has after the import.
    pub(crate) fn rename(&self, label: &mut String) {
        if let Some(new) = self.renamed.get(label) {
            label.clone_from(new);
        }
    }

    /// Returns whether a label was renamed.
    pub(crate) fn rename_keys(&self, labels: &mut Map<String, Value>) -> bool {
        let is_renamed = self.renamed.keys().any(|name| labels.contains_key(name));
        for (mut name, value) in std::mem::take(labels) {
            self.rename(&mut name);
            labels.insert(name, value);
        }
        is_renamed
    }

    /// The labels of its targets that get another name.
    pub(crate) fn renamed_in_targets(&self) -> impl Iterator<Item = (&String, &String)> {
        self.renamed.iter().filter(|(old, new)| **new == of_target(old))
    }

    /// The labels that an alert of the old Prometheus has after the import.
    pub(crate) fn alert_labels(&self, old: &Labels) -> Labels {
        let mut labels = Labels::new();
        for (mut name, value) in old.clone() {
            self.rename(&mut name);
            labels.insert(name, value);
        }
        if !labels.get(PROJECT).is_some_and(|it| self.projects.contains(it)) {
            let project = self.projects.first().map(|first| self.home.as_ref().unwrap_or(first));
            labels.extend(project.map(|it| (PROJECT.to_owned(), it.clone())));
        }
        labels
    }
}

/// The new name of a label that the project sets to `value`; `None` if the targets already have it in that sense. Their
/// `project` has that sense if all its values can be names of projects.
fn new_name(files: &[UploadedFile], name: &str, value: &str) -> Option<String> {
    /// For each place that sets the label, whether it agrees with the project.
    fn collect(part: &Raw, (name, value): (&str, &str), found: &mut Vec<bool>) {
        for step in list(part, "relabel_configs")
            .iter()
            .filter(|it| get(it, "target_label").as_deref() == Some(name))
        {
            found.push(get(step, "replacement").as_deref() == Some(value));
        }
        let own = find(part, "labels").and_then(|it| get(it, name)).filter(|it| !it.is_empty());
        found.extend(
            own.map(|own| own == value || (name == PROJECT && own.parse::<Name>().is_ok())),
        );
        let inner = items(part).iter().chain(pairs(part).iter().map(|(_, it)| it));
        inner.for_each(|it| collect(it, (name, value), found));
    }
    let mut agrees = Vec::new();
    for file in files.iter().filter(|it| [Form::Prometheus, Form::Targets].contains(&it.form())) {
        file.document.iter().for_each(|document| collect(document, (name, value), &mut agrees));
    }
    // Another dimension that contradicts the project is refused: the project can do without it.
    if agrees.is_empty() {
        Some(exported(name))
    } else {
        (name == PROJECT && agrees.contains(&false)).then(|| of_target(name))
    }
}
