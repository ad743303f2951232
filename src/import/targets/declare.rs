//! Entries of a list to `target` objects, beside those that are declared already: what is watched
//! is recognised, and nothing is moved or renamed.

use super::{
    super::{ImportOptions, names, report::FileRead},
    address::{self, Place, Url},
    entry::Entry,
    limit_text,
    objects::NO_PROJECT,
    watched::{KnownTarget, Watched},
};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use watchkeep_admission::{
    code::Code,
    document::Positions,
    request::{Expect, Put},
};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::{Labels, is_label_name},
    resource::Declared,
    spec::Target,
};

/// The job of targets that name none.
const USUAL_JOB: &str = "node";

/// Declares the entries of one file.
pub(super) struct Declarer<'a> {
    pub(super) state: &'a DeclaredState,
    pub(super) options: &'a ImportOptions,
    pub(super) file: &'a mut FileRead,
    watched: Watched<'a>,
    /// The targets that this list declares.
    given: BTreeSet<Name>,
    puts: Vec<Put>,
    /// Addresses of this import so far.
    n_addresses: usize,
    numbers: names::Numbers,
    /// Projects and jobs as lists call them → their objects.
    pub(super) found: BTreeMap<(Kind, String), Result<Name, String>>,
    /// Jobs that take a URL as it is.
    pub(super) probing: BTreeMap<String, bool>,
    /// Jobs → ports of addresses that have none.
    pub(super) ports: BTreeMap<String, Option<u16>>,
    /// Said once a file.
    said: BTreeSet<String>,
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
            given: BTreeSet::new(),
            puts: Vec::new(),
            numbers: names::Numbers::default(),
            found: BTreeMap::new(),
            probing: BTreeMap::new(),
            ports: BTreeMap::new(),
            said: BTreeSet::new(),
        }
    }

    pub(super) fn declare(&mut self, entry: Entry) {
        if self.exceeded_limit().is_some() {
            return;
        }
        let line = entry.line;
        let Err(message) = self.one(entry) else { return };
        // What a whole list lacks is said once, and not of each of its hosts.
        if message != NO_PROJECT || self.said.insert(message.clone()) {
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
        let mut places = Positions::default();
        places.set("", (line, 1));
        self.puts.push(Put { declared, expect: Expect::Any, places });
    }

    fn exceeded_limit(&self) -> Option<usize> {
        self.options.max_hosts.filter(|limit| self.n_addresses > *limit)
    }

    fn one(&mut self, mut entry: Entry) -> Result<(), String> {
        if let Some(fault) = entry.fault.take() {
            return Err(fault);
        }
        if entry.chose {
            self.say(
                entry.line,
                "if a host has a name and an address, the address is scraped and the name becomes \
                 a label; `--by-name` scrapes by name instead",
            );
        }
        let job = entry.job.clone().or_else(|| self.options.job.clone());
        let job = self.object(Kind::ScrapeJob, job.as_deref().unwrap_or(USUAL_JOB), entry.line)?;
        let project = self.project(entry.project.as_deref(), entry.line);
        let mut found: Vec<(Vec<String>, Labels)> = Vec::new();
        let mut positions: BTreeMap<Labels, usize> = BTreeMap::new();
        for text in &entry.addresses {
            let (targets, labels) = self.addresses(text, &entry, job.as_str())?;
            self.n_addresses += targets.len();
            if self.exceeded_limit().is_some() {
                return Ok(());
            }
            let at = entry.is_one.then(|| *positions.entry(labels.clone()).or_insert(found.len()));
            match at.and_then(|at| found.get_mut(at)) {
                Some((all, _)) => all.extend(targets),
                None => found.push((targets, labels)),
            }
        }
        // What is wrong with the line itself comes before what the list lacks.
        let project = project?;
        for (targets, labels) in found {
            let (job, project) = (job.to_string(), project.to_string());
            let spec = Target {
                title: String::new(),
                job,
                project,
                targets,
                labels,
                shard: None,
                check: None,
            };
            self.put(spec, entry.name.as_deref(), entry.line);
        }
        Ok(())
    }

    /// Addresses with their ports, and labels with what a URL says more.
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
            self.steer(&url, entry.line, job, &mut labels)?;
            return Ok((vec![url.place.with(0)], labels));
        }
        let places = address::places(text)?;
        self.explain(text, &places, entry.line);
        let mut ports = entry.ports.clone();
        if ports.is_empty() && places.iter().any(|place| place.port.is_none()) {
            let port = self.usual_port(job).ok_or_else(|| {
                format!("`{text}` has no port; write {text}:9100, or set one port for all")
            })?;
            self.say(
                entry.line,
                &format!("addresses without a port get the port of job {job}: {port}"),
            );
            ports.push(port);
        }
        let with = |place: &Place| match place.port {
            Some(port) => vec![place.with(port)],
            None => ports.iter().map(|port| place.with(*port)).collect(),
        };
        Ok((places.iter().flat_map(with).collect(), labels))
    }

    /// Says how an address was understood that others could read in another way.
    fn explain(&mut self, text: &str, places: &[Place], line: u32) {
        if text.contains('/') && places.len() == 1 {
            self.say(line, "an address with a prefix length, like 10.0.0.5/24, is one host");
        }
        let is_local = |place: &Place| {
            place.host == "localhost" || place.ip().is_some_and(|ip| ip.is_loopback())
        };
        if places.iter().any(is_local) {
            self.say(
                line,
                "localhost is each node of Watchkeep itself: write the address of the machine you \
                 mean",
            );
        }
    }

    /// What a URL says beyond host and port is said to Prometheus in its own labels.
    fn steer(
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
        let own = |field: &str, usual: &str| spec[field].as_str().unwrap_or(usual).to_owned();
        let scheme = if url.is_https { "https" } else { "http" };
        if url.says_scheme && own("scheme", "http") != scheme {
            labels.insert("__scheme__".to_owned(), scheme.to_owned());
        }
        let path = if url.path.is_empty() || url.path == "/" { "/metrics" } else { &url.path };
        if own("metrics_path", "/metrics") == path {
            self.say(line, &format!("the path {path} is already that of the job"));
        } else {
            self.say(line, &format!("the path {path} is kept, as the label __metrics_path__"));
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

    /// Writes a target down, under the name of the one that has its addresses already.
    fn put(&mut self, mut spec: Target, wanted: Option<&str>, line: u32) {
        if let Some(text) = wanted.filter(|text| text.parse::<Name>().is_err()) {
            // The name of an object has fewer letters: what was written stays readable.
            if !spec.labels.values().any(|value| value == text) {
                spec.labels.insert("name".to_owned(), text.to_owned());
            }
        }
        let addresses: HashSet<&String> = spec.targets.iter().collect();
        let first = &spec.targets[0];
        let mut elsewhere = None;
        let mut sharing = self.watched.sharing(&spec);
        // A target with the very same labels is meant before one that would get other labels.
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
                && self.is_there((&spec, &addresses), (&name, &stored), line)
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

    /// Whether `stored` is the target that is meant. Then it is written down with what is new of it.
    fn is_there(
        &mut self,
        (new, addresses): (&Target, &HashSet<&String>),
        (name, stored): (&Name, &KnownTarget),
        line: u32,
    ) -> bool {
        let has_all = new.targets.iter().all(|it| stored.addresses.contains(it));
        let stored = &stored.spec;
        let is_said = new.labels.iter().all(|(name, value)| stored.labels.get(name) == Some(value));
        let (first, is_given) = (&new.targets[0], self.given.contains(name));
        if has_all && is_said {
            if is_given {
                self.file.note(line, format!("{first} is already in this list"));
            } else {
                self.file.note(line, format!("{first} is already monitored by target/{name}"));
                self.push(name, line, stored);
            }
            return true;
        }
        if is_given || !stored.targets.iter().all(|it| addresses.contains(it)) {
            return false;
        }
        let labels = stored.labels.clone().into_iter().chain(new.labels.clone()).collect();
        self.push(name, line, &Target { targets: new.targets.clone(), labels, ..stored.clone() });
        true
    }

    fn push(&mut self, name: &Name, line: u32, spec: &Target) {
        let stored = self.state.get(Kind::Target, name.as_str());
        let labels = stored.map(|it| it.labels.clone()).unwrap_or_default();
        self.add(
            Declared { kind: Kind::Target, name: name.clone(), labels, spec: json!(spec) },
            line,
        );
        self.watched.add(name, spec);
        self.given.insert(name.clone());
    }

    /// As it is called, or after its address; one that exists only if it is surely the same.
    fn name(&mut self, draft: &Target, wanted: Option<&str>) -> Name {
        let first = names::slug(&draft.targets[0].replace(['.', ':'], "-"));
        let called = names::slug(wanted.unwrap_or_default());
        if let Some(name) = called.parse::<Name>().ok().filter(|name| !self.given.contains(name))
            && let Some(stored) = self.watched.get(&name)
            && stored.spec.job == draft.job
            && stored.spec.project == draft.project
        {
            return name;
        }
        let port = draft.targets[0].rsplit(':').next().unwrap_or_default();
        let mut candidates = Vec::new();
        if called.is_empty() {
            candidates.extend([first.clone(), format!("{}-{first}", draft.job)]);
        } else {
            candidates.extend([
                called.clone(),
                format!("{called}-{port}"),
                format!("{}-{called}", draft.job),
            ]);
        }
        let (options, state, given) = (self.options, self.state, &self.given);
        self.numbers.free(&candidates, |text| {
            options.is_free(state, Kind::Target, text) && !given.contains(text)
        })
    }

    fn say(&mut self, line: u32, message: &str) {
        if self.said.insert(message.to_owned()) {
            self.file.note(line, message);
        }
    }
}
