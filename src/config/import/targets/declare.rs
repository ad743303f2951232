//! Converts list entries to `target` objects. Addresses that are already monitored are recognised, and
//! existing targets are never moved or renamed.

use super::{
    super::{ImportOptions, names, report::FileRead},
    address::{self, Endpoint, Url},
    entry::Entry,
    limit_text,
    objects::NO_PROJECT,
    watched::{KnownTarget, Watched},
};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use watchkeep_admission::{code::Code, request::Put};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::{Labels, is_label_name},
    resource::Declared,
    spec::Target,
};

/// The job of targets that name none.
const DEFAULT_JOB: &str = "node";

/// Declares the entries of one file.
pub(super) struct Declarer<'a> {
    pub(super) state: &'a DeclaredState,
    pub(super) options: &'a ImportOptions,
    pub(super) file: &'a mut FileRead,
    pub(super) watched: Watched<'a>,
    /// The targets that this list declares.
    declared_names: BTreeSet<Name>,
    puts: Vec<Put>,
    /// Addresses of this import so far.
    pub(super) n_addresses: usize,
    numbers: names::Numbers,
    /// The object for each project and job, by its name in the list.
    pub(super) found: BTreeMap<(Kind, String), Result<Name, String>>,
    /// Whether each job probes URLs as they are.
    pub(super) probing: BTreeMap<String, bool>,
    /// The default port of each job.
    pub(super) ports: BTreeMap<String, Option<u16>>,
    pub(super) has_websites: bool,
    /// Messages that are reported only once per file.
    reported: BTreeSet<String>,
}

impl<'a> Declarer<'a> {
    pub(super) fn new(
        state: &'a DeclaredState,
        options: &'a ImportOptions,
        file: &'a mut FileRead,
    ) -> Self {
        let watched = Watched::of(state);
        Self {
            state,
            options,
            file,
            n_addresses: watched.n_imported,
            watched,
            declared_names: BTreeSet::new(),
            puts: Vec::new(),
            numbers: names::Numbers::default(),
            found: BTreeMap::new(),
            probing: BTreeMap::new(),
            ports: BTreeMap::new(),
            has_websites: false,
            reported: BTreeSet::new(),
        }
    }

    pub(super) fn declare(&mut self, entry: Entry) {
        if self.exceeded_limit().is_some() {
            return;
        }
        let line = entry.line;
        let Err(message) = self.declare_entry(entry) else { return };
        // Report a missing project once for the list, not for each host.
        if message != NO_PROJECT || self.reported.insert(message.clone()) {
            self.file.problem(line, Code::TargetAddress, message);
        }
    }

    /// Hands the objects to the file, targets last; none of a list that exceeds the limit.
    pub(super) fn finish(mut self) {
        if let Some(limit) = self.exceeded_limit() {
            self.file.notes.clear();
            self.file.problem(0, Code::NotSupported, limit_text(limit));
            return;
        }
        self.puts.sort_by_key(|put| put.declared.kind == Kind::Target);
        self.file.puts.append(&mut self.puts);
    }

    pub(super) fn add(&mut self, declared: Declared, line: u32) {
        let mut put = Put::new(declared);
        put.places.set("", (line, 1));
        self.puts.push(put);
    }

    fn exceeded_limit(&self) -> Option<usize> {
        self.options.max_hosts.filter(|limit| self.n_addresses > *limit)
    }

    fn declare_entry(&mut self, mut entry: Entry) -> Result<(), String> {
        if let Some(fault) = entry.fault.take() {
            return Err(fault);
        }
        if entry.has_name_and_address {
            self.note_once(
                entry.line,
                "if a host has a name and an address, the address is scraped and the name becomes \
                 a label; `--by-name` scrapes by name instead",
            );
        }
        let job = entry.job.clone().or_else(|| self.options.job.clone());
        if job.is_none() && self.has_only_websites(&entry) {
            return self.declare_websites(&entry);
        }
        let job =
            self.object(Kind::ScrapeJob, job.as_deref().unwrap_or(DEFAULT_JOB), entry.line)?;
        let project = self.project(entry.project.as_deref(), entry.line);
        let mut found: Vec<(Vec<String>, Labels)> = Vec::new();
        let mut positions: BTreeMap<Labels, usize> = BTreeMap::new();
        for text in &entry.addresses {
            let (targets, labels) = self.addresses(text, &entry, job.as_str())?;
            self.n_addresses += targets.len();
            if self.exceeded_limit().is_some() {
                return Ok(());
            }
            let at =
                entry.is_group.then(|| *positions.entry(labels.clone()).or_insert(found.len()));
            match at.and_then(|at| found.get_mut(at)) {
                Some((all, _)) => all.extend(targets),
                None => found.push((targets, labels)),
            }
        }
        // Errors in the line itself take precedence over a missing project.
        let project = project?;
        for (targets, labels) in found {
            let job = job.to_string();
            let project = project.to_string();
            let spec = Target { job, project, targets, labels, ..Target::default() };
            self.put(spec, entry.name.as_deref(), entry.line);
        }
        Ok(())
    }

    /// The addresses with their ports, and the labels, including those derived from a URL.
    fn addresses(
        &mut self,
        text: &str,
        entry: &Entry,
        job: &str,
    ) -> Result<(Vec<String>, Labels), String> {
        let mut labels = entry.labels.clone();
        if let Some(name) = labels.keys().find(|name| !is_label_name(name)) {
            return Err(format!("`{name}` cannot be a label name: use letters, digits and _"));
        }
        if let Some(url) = address::url(text) {
            if self.probes(job) {
                return Ok((vec![address::tidy(text)], labels));
            }
            let url = url?;
            self.apply_url(&url, entry.line, job, &mut labels)?;
            return Ok((vec![url.endpoint.with(0)], labels));
        }
        let endpoints = address::endpoints(text)?;
        self.explain(text, &endpoints, entry.line);
        let mut ports = entry.ports.clone();
        if ports.is_empty() && endpoints.iter().any(|endpoint| endpoint.port.is_none()) {
            let port = self.default_port(job).ok_or_else(|| {
                format!("`{text}` has no port; write {text}:9100, or set one port for all")
            })?;
            self.note_once(
                entry.line,
                &format!("addresses without a port get the port of job {job}: {port}"),
            );
            ports.push(port);
        }
        let with = |endpoint: &Endpoint| match endpoint.port {
            Some(port) => vec![endpoint.with(port)],
            None => ports.iter().map(|port| endpoint.with(*port)).collect(),
        };
        Ok((endpoints.iter().flat_map(with).collect(), labels))
    }

    /// Notes how an ambiguous address was interpreted.
    fn explain(&mut self, text: &str, endpoints: &[Endpoint], line: u32) {
        if text.contains('/') && endpoints.len() == 1 {
            self.note_once(line, "an address with a prefix length, like 10.0.0.5/24, is one host");
        }
        let is_local = |endpoint: &Endpoint| {
            endpoint.host == "localhost" || endpoint.ip().is_some_and(|ip| ip.is_loopback())
        };
        if endpoints.iter().any(is_local) {
            self.note_once(
                line,
                "localhost is each node of Watchkeep itself: write the address of the machine you \
                 mean",
            );
        }
    }

    /// Passes a URL's scheme, path and query to Prometheus as internal labels.
    fn apply_url(
        &mut self,
        url: &Url,
        line: u32,
        job: &str,
        labels: &mut Labels,
    ) -> Result<(), String> {
        if url.has_user {
            return Err(
                "a user or password in a URL is not imported: it belongs in the scrape job"
                    .to_owned(),
            );
        }
        let spec =
            self.state.get(Kind::ScrapeJob, job).map(|job| (*job.spec).clone()).unwrap_or_default();
        let own = |field: &str, default: &str| spec[field].as_str().unwrap_or(default).to_owned();
        let scheme = if url.is_https { "https" } else { "http" };
        if url.has_scheme && own("scheme", "http") != scheme {
            labels.insert("__scheme__".to_owned(), scheme.to_owned());
        }
        let path = if url.path.is_empty() || url.path == "/" { "/metrics" } else { &url.path };
        if own("metrics_path", "/metrics") == path {
            self.note_once(line, &format!("the path {path} is already that of the job"));
        } else {
            self.note_once(
                line,
                &format!("the path {path} is kept, as the label __metrics_path__"),
            );
            labels.insert("__metrics_path__".to_owned(), path.to_owned());
        }
        for (name, value) in &url.query {
            let label = format!("__param_{name}");
            if !is_label_name(&label) {
                return Err(format!(
                    "the parameter `{name}` cannot be set for a single target in Prometheus"
                ));
            }
            labels.insert(label, value.clone());
        }
        Ok(())
    }

    /// Declares a target, reusing an existing one that has its addresses.
    pub(super) fn put(&mut self, mut spec: Target, wanted: Option<&str>, line: u32) {
        if let Some(text) =
            wanted.filter(|text| spec.title.is_empty() && text.parse::<Name>().is_err())
        {
            // The text is not a valid object name, so keep it as a label.
            if !spec.labels.values().any(|value| value == text) {
                spec.labels.insert("name".to_owned(), text.to_owned());
            }
        }
        let addresses: HashSet<&String> = spec.targets.iter().collect();
        let first = &spec.targets[0];
        let mut elsewhere = None;
        let mut sharing = self.watched.sharing(&spec);
        // Prefer a target with identical labels to one whose labels would change.
        sharing.sort_by_cached_key(|name| {
            self.watched.get(name).is_none_or(|it| it.spec.labels != spec.labels)
        });
        for name in sharing {
            let Some(stored) = self.watched.get(&name) else { continue };
            let job = &stored.spec.job;
            if *job != spec.job {
                self.file
                    .note(line, format!("{first} is also a target of job {job}: target/{name}"));
                continue;
            }
            if stored.spec.project == spec.project
                && self.merge_into((&spec, &addresses), (&name, &stored), line)
            {
                return;
            }
            elsewhere.get_or_insert(name);
        }
        if let Some(other) = elsewhere {
            let message =
                format!("{first} is also monitored by target/{other}: it will be scraped twice");
            self.file.note(line, message);
        }
        let name = self.name(&spec, wanted);
        self.push(&name, line, &spec);
    }

    /// If `stored` is the same target as `new`, declares it with any additions and returns true.
    fn merge_into(
        &mut self,
        (new, addresses): (&Target, &HashSet<&String>),
        (name, stored): (&Name, &KnownTarget),
        line: u32,
    ) -> bool {
        let has_all = new.targets.iter().all(|it| stored.addresses.contains(it));
        let stored = &stored.spec;
        let has_labels =
            new.labels.iter().all(|(name, value)| stored.labels.get(name) == Some(value));
        let first = &new.targets[0];
        let is_from_this_list = self.declared_names.contains(name);
        if has_all && has_labels {
            if is_from_this_list {
                self.file.note(line, format!("{first} is already in this list"));
            } else {
                self.file.note(line, format!("{first} is already monitored by target/{name}"));
                self.push(name, line, stored);
            }
            return true;
        }
        if is_from_this_list || !stored.targets.iter().all(|it| addresses.contains(it)) {
            return false;
        }
        let labels = stored.labels.clone().into_iter().chain(new.labels.clone()).collect();
        self.push(name, line, &Target { targets: new.targets.clone(), labels, ..stored.clone() });
        true
    }

    fn push(&mut self, name: &Name, line: u32, spec: &Target) {
        let stored = self.state.get(Kind::Target, name.as_str());
        let labels = stored.map_or_else(|| self.website_labels(name, spec), |it| it.labels.clone());
        self.add(
            Declared { kind: Kind::Target, name: name.clone(), labels, spec: json!(spec) },
            line,
        );
        self.watched.add(name, spec);
        self.declared_names.insert(name.clone());
    }

    /// Names a target after `wanted` or its address. An existing name is reused only for the same job and project.
    fn name(&mut self, draft: &Target, wanted: Option<&str>) -> Name {
        let first = names::slug(&draft.targets[0].replace(['.', ':'], "-"));
        let slug = names::slug(wanted.unwrap_or_default());
        if let Some(name) =
            slug.parse::<Name>().ok().filter(|name| !self.declared_names.contains(name))
            && let Some(stored) = self.watched.get(&name)
            && stored.spec.job == draft.job
            && stored.spec.project == draft.project
        {
            return name;
        }
        let port = draft.targets[0].rsplit(':').next().unwrap_or_default();
        let mut candidates = Vec::new();
        if slug.is_empty() {
            candidates.extend([first.clone(), format!("{}-{first}", draft.job)]);
        } else {
            candidates.extend([
                slug.clone(),
                format!("{slug}-{port}"),
                format!("{}-{slug}", draft.job),
            ]);
        }
        let options = self.options;
        let state = self.state;
        let declared_names = &self.declared_names;
        self.numbers.free(&candidates, |text| {
            options.is_free(state, Kind::Target, text) && !declared_names.contains(text)
        })
    }

    pub(super) fn note_once(&mut self, line: u32, message: &str) {
        if self.reported.insert(message.to_owned()) {
            self.file.note(line, message);
        }
    }
}
