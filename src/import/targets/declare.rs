//! Entries of a list to `target` objects, beside those that are declared already: what is watched
//! is recognised, and nothing is moved or renamed.

use super::{
    super::{ImportOptions, names, report::FileRead},
    address::{self, Place, Url},
    entry::Entry,
    objects::NO_PROJECT,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashMap};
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
    /// Address → names of the targets that have it.
    watched: HashMap<String, Vec<Name>>,
    /// What this file declares.
    given: BTreeMap<Name, Target>,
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

/// One target, but for its name.
struct Draft {
    line: u32,
    job: Name,
    project: Name,
    targets: Vec<String>,
    labels: Labels,
}

impl<'a> Declarer<'a> {
    pub(super) fn new(
        state: &'a DeclaredState,
        options: &'a ImportOptions,
        file: &'a mut FileRead,
    ) -> Self {
        let mut watched: HashMap<_, Vec<Name>> = HashMap::new();
        for target in state.of(Kind::Target) {
            let addresses = target.spec["targets"].as_array().into_iter().flatten();
            for address in addresses.filter_map(Value::as_str) {
                watched.entry(address.to_owned()).or_default().push(target.name.clone());
            }
        }
        Self {
            state,
            options,
            file,
            watched,
            given: BTreeMap::new(),
            numbers: names::Numbers::default(),
            found: BTreeMap::new(),
            probing: BTreeMap::new(),
            ports: BTreeMap::new(),
            said: BTreeSet::new(),
        }
    }

    pub(super) fn declare(&mut self, entry: Entry) {
        let line = entry.line;
        let Err(message) = self.one(entry) else { return };
        // What a whole list lacks is said once, and not of each of its hosts.
        if message != NO_PROJECT || self.said.insert(message.clone()) {
            self.file.problem(line, Code::TargetAddress, message);
        }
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
        let project = match entry.project.clone().or_else(|| self.options.project.clone()) {
            Some(project) => self.object(Kind::Project, &project, entry.line),
            None => self.only_project(),
        };
        let mut found: Vec<(Vec<String>, Labels)> = Vec::new();
        for text in &entry.addresses {
            let (targets, labels) = self.addresses(text, &entry, job.as_str())?;
            match found.iter_mut().find(|(_, known)| entry.is_one && *known == labels) {
                Some((all, _)) => all.extend(targets),
                None => found.push((targets, labels)),
            }
        }
        // What is wrong with the line itself comes before what the list lacks.
        let project = project?;
        for (targets, labels) in found {
            let (job, project) = (job.clone(), project.clone());
            let draft = Draft { line: entry.line, job, project, targets, labels };
            self.put(draft, entry.name.as_deref())?;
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
    fn put(&mut self, draft: Draft, wanted: Option<&str>) -> Result<(), String> {
        let here = draft.targets.iter().filter_map(|it| self.watched.get(it)).flatten();
        let here: BTreeSet<Name> = here.cloned().collect();
        let mut labels = draft.labels.clone();
        if let Some(text) = wanted.filter(|text| text.parse::<Name>().is_err()) {
            // The name of an object has fewer letters: what was written stays readable.
            let is_said = labels.values().any(|value| value == text);
            if !is_said {
                labels.insert("name".to_owned(), text.to_owned());
            }
        }
        let mut elsewhere = Vec::new();
        for name in here {
            let Some(stored) = self.stored(&name) else { continue };
            if stored.job != draft.job.as_str() {
                let (address, job) = (&draft.targets[0], &stored.job);
                self.file.note(
                    draft.line,
                    format!("{address} is also a target of job {job}: target/{name}"),
                );
                continue;
            }
            if stored.project == draft.project.as_str()
                && self.is_there(&draft, &labels, &name, stored)
            {
                return Ok(());
            }
            elsewhere.push(name);
        }
        let spec = Target {
            job: draft.job.to_string(),
            project: draft.project.to_string(),
            targets: draft.targets.clone(),
            labels,
            shard: None,
            check: None,
        };
        if let Some(other) = elsewhere.first() {
            let message = format!(
                "{} is also monitored by target/{other}: it will be scraped twice",
                draft.targets[0]
            );
            self.file.note(draft.line, message);
        }
        let name = self.name(&draft, wanted);
        self.push(&name, draft.line, &spec);
        Ok(())
    }

    /// Whether `stored` is the target that is meant. Then it is written down with what is new of it.
    fn is_there(&mut self, draft: &Draft, labels: &Labels, name: &Name, stored: Target) -> bool {
        let has_all = draft.targets.iter().all(|it| stored.targets.contains(it));
        let is_said = labels.iter().all(|(name, value)| stored.labels.get(name) == Some(value));
        let (first, is_given) = (&draft.targets[0], self.given.contains_key(name));
        if has_all && is_said {
            if is_given {
                self.file.note(draft.line, format!("{first} is already in this list"));
            } else {
                let message = format!("{first} is already monitored by target/{name}");
                self.file.note(draft.line, message);
                self.push(name, draft.line, &stored);
            }
            return true;
        }
        let is_part = stored.targets.iter().all(|it| draft.targets.contains(it));
        if is_given || !is_part {
            return false;
        }
        let labels = stored.labels.clone().into_iter().chain(labels.clone()).collect();
        let spec = Target { targets: draft.targets.clone(), labels, ..stored };
        self.push(name, draft.line, &spec);
        true
    }

    fn push(&mut self, name: &Name, line: u32, spec: &Target) {
        let mut places = Positions::default();
        places.set("", (line, 1));
        let declared = Declared {
            kind: Kind::Target,
            name: name.clone(),
            labels: self
                .state
                .get(Kind::Target, name.as_str())
                .map(|it| it.labels.clone())
                .unwrap_or_default(),
            spec: json!(spec),
        };
        self.file.puts.push(Put { declared, expect: Expect::Any, places });
        for address in &spec.targets {
            let names = self.watched.entry(address.clone()).or_default();
            if !names.contains(name) {
                names.push(name.clone());
            }
        }
        self.given.insert(name.clone(), spec.clone());
    }

    /// A target as it is, or will be by this file.
    fn stored(&self, name: &Name) -> Option<Target> {
        let given = self.given.get(name).cloned();
        given.or_else(|| self.state.get(Kind::Target, name.as_str())?.spec_as().ok())
    }

    /// As it is called, or after its address; one that exists only if it is surely the same.
    fn name(&mut self, draft: &Draft, wanted: Option<&str>) -> Name {
        let first = names::slug(&draft.targets[0].replace(['.', ':'], "-"));
        let called = names::slug(wanted.unwrap_or_default());
        let own = called.parse::<Name>().ok().filter(|name| !self.given.contains_key(name));
        let is_same = |stored: Target| {
            stored.job == draft.job.as_str() && stored.project == draft.project.as_str()
        };
        if let Some(name) = own
            && self.stored(&name).is_some_and(is_same)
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
            options.is_free(state, Kind::Target, text) && !given.contains_key(text)
        })
    }

    fn say(&mut self, line: u32, message: &str) {
        if self.said.insert(message.to_owned()) {
            self.file.note(line, message);
        }
    }
}
