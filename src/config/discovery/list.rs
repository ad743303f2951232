//! Parses a source's response into targets. Pure. It uses the import parser, so every encoding, separator and
//! format that import accepts works here.

use super::{fetch::FetchResponse, imported};
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, Ipv4Addr, SocketAddr},
};
use watchkeep_admission::{
    Expect, Put, steers_scrape,
    sync::{SourceObject, SyncRecord},
};
use watchkeep_egress::{outgoing::Guard, target_address};
use watchkeep_import::{self as import, FileKind, FileRead, ImportOptions, MetaLabels};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::{Labels, is_label_name},
    reference::references,
    resource::{Declared, Key},
    spec::{Source, SourceType, Target},
};

/// The label of a target object that names its source.
pub const SOURCE_LABEL: &str = "source";

/// A parsed target list.
#[derive(Debug, Default)]
pub(super) struct List {
    /// The listed targets, except those declared elsewhere.
    pub(super) targets: BTreeMap<Name, SourceObject>,
    /// Number of listed targets that are declared elsewhere.
    pub(super) elsewhere: usize,
    /// Addresses inside the cluster itself, which no list may make Prometheus scrape.
    pub(super) blocked: Vec<String>,
    /// Addresses that would receive the password of a job that the source does not name, with that job.
    pub(super) untrusted: Vec<(String, String)>,
    /// Labels of an imported source's list that no target can have, and for which it has no other name.
    pub(super) reserved: BTreeSet<String>,
    /// Missing jobs and projects that the targets need.
    pub(super) dependencies: Vec<Put>,
    /// Errors in parts of the list. With any, the list counts as incomplete and nothing is pruned.
    pub(super) errors: Vec<String>,
    /// Guesses made while parsing.
    pub(super) notes: Vec<String>,
}

/// Records for the targets that a source of this name has left behind: before it was deleted, or on a cluster whose
/// export had no records. They have its label, and the names that [`read`] gives.
pub(super) fn orphans(name: &Name, state: &DeclaredState) -> BTreeMap<Name, SyncRecord> {
    let prefix = format!("{name}-");
    let is_listed = |field: &str| ["job", "project", "targets", "labels"].contains(&field);
    state
        .of(Kind::Target)
        .filter(|it| it.labels.get(SOURCE_LABEL).is_some_and(|source| source == name.as_str()))
        .filter(|it| it.name.as_str().starts_with(&prefix))
        .map(|it| {
            (it.name.clone(), SyncRecord::adopting(it, |label| label == SOURCE_LABEL, is_listed))
        })
        .collect()
}

/// Parses the response. Fails if it is not a target list at all.
pub(super) fn read(
    name: &Name,
    source: &Source,
    response: &FetchResponse,
    known: &BTreeMap<Name, SyncRecord>,
    guard: &Guard,
    state: &DeclaredState,
) -> Result<List, String> {
    if response.bytes.trim_ascii() == b"[]" {
        return Ok(List::default());
    }
    let is_json = check_json(&response.bytes)?;
    // Ignore the source's own targets when naming, so that the same list always gets the same names.
    let own = known.iter().filter(|(_, it)| it.made).map(|(name, _)| name.clone());
    let own: Vec<Key> = own.map(|name| Key { kind: Kind::Target, name }).collect();
    let others = state.without(&own);
    if let Some(options) = &source.imported {
        return imported::read(name, (source, options), &response.bytes, guard, &others);
    }
    let file = read_file(name, source, response, &others)?;
    let errors = file.problems.iter().map(describe).collect();
    let notes = file.notes.iter().filter(|note| note.is_reading).map(describe).collect();
    let mut list = List { errors, notes, ..List::default() };
    if !is_json && ends_in_quotes(&response.bytes) {
        list.errors.push("it ends within quotes: only a part of it came".to_owned());
    }
    let mut needed = BTreeSet::new();
    let mut distinct = BTreeSet::new();
    let (targets, dependencies): (Vec<Put>, Vec<Put>) = file.puts.into_iter().partition(is_target);
    for Put { declared, .. } in targets {
        let Ok(target) = serde_json::from_value::<Target>(declared.spec) else { continue };
        let existing = others.get(Kind::Target, declared.name.as_str());
        if existing
            .and_then(|it| it.parse_spec().ok())
            .is_some_and(|it| is_same(&it, &target, source))
        {
            list.elsewhere += 1;
            continue;
        }
        if let Some(address) = target.targets.iter().find(|it| is_blocked(it, guard)) {
            list.blocked.push(address.clone());
            continue;
        }
        let target = apply_overrides(target, source, state);
        // Entries may differ only in `__meta_*` labels that their job does not read.
        let Target { job, project, targets, labels, .. } = target.clone();
        if !distinct.insert((job, project, targets, labels)) {
            continue;
        }
        // Several sources may know the same machine, each for a job of its own.
        let own: Name = format!("{name}-{}", declared.name).parse().unwrap_or(declared.name);
        if !may_receive_credentials(&own, &target, source, state) {
            list.untrusted.push((target.targets.join(", "), target.job));
            continue;
        }
        needed.insert((Kind::ScrapeJob, target.job.clone()));
        needed.insert((Kind::Project, target.project.clone()));
        let Value::Object(spec) = json!(target) else { continue };
        let labels = Labels::from([(SOURCE_LABEL.to_owned(), name.to_string())]);
        list.targets.insert(own, SourceObject { labels, spec });
    }
    needed.retain(|(kind, name)| state.get(*kind, name).is_none());
    list.dependencies = needed.into_iter().filter_map(|it| missing(it, &dependencies)).collect();
    Ok(list)
}

/// Parses the response as an imported file.
fn read_file(
    name: &Name,
    source: &Source,
    response: &FetchResponse,
    others: &DeclaredState,
) -> Result<FileRead, String> {
    let options = ImportOptions {
        project: source.project.clone(),
        job: source.job.clone(),
        port: source.port,
        ..ImportOptions::default()
    };
    let extension = if source.system == SourceType::Csv { "csv" } else { "json" };
    let file =
        import::Source { name: format!("{name}.{extension}"), bytes: response.bytes.clone() };
    let mut files = import::read(&[file], &options, others);
    let Some(file) = files.pop() else { return Err("it says nothing".to_owned()) };
    let is_list = file.kind == FileKind::Targets;
    if is_list && file.puts.iter().any(is_target) {
        return Ok(file);
    }
    let note = file.notes.first().filter(|_| is_list);
    let why = file.problems.first().or(note).map(describe);
    Err(format!("this is not a list of targets: {}", why.unwrap_or_default())
        .trim_end_matches([' ', ':'])
        .to_owned())
}

fn is_target(put: &Put) -> bool {
    put.declared.kind == Kind::Target
}

/// Whether an existing target has an address of the listed one, in the source's job or else the entry's.
fn is_same(existing: &Target, listed: &Target, source: &Source) -> bool {
    existing.job == *source.job.as_ref().unwrap_or(&listed.job)
        && existing.targets.iter().any(|address| listed.targets.contains(address))
}

/// Whether a target may receive its job's credentials. Anyone who registers a service can choose its name, so a job
/// with a password gets new targets only if the source names it. It keeps its existing targets.
fn may_receive_credentials(
    own: &Name,
    target: &Target,
    source: &Source,
    state: &DeclaredState,
) -> bool {
    let is_named = source.job.is_some() || source.services.contains(&target.job);
    let has_password = || {
        let job = state.get(Kind::ScrapeJob, &target.job);
        job.is_some_and(|job| {
            references(job.kind, &job.spec).iter().any(|it| it.kind == Kind::Secret)
        })
    };
    let is_known = || {
        let existing =
            state.get(Kind::Target, own.as_str()).and_then(|it| it.parse_spec::<Target>().ok());
        existing.is_some_and(|existing| {
            existing.job == target.job && existing.targets == target.targets
        })
    };
    is_named || !has_password() || is_known()
}

/// Whether the bytes are JSON. Fails for truncated JSON, in which a plain-text parser would still find addresses.
fn check_json(bytes: &[u8]) -> Result<bool, String> {
    let text = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes).trim_ascii_start();
    let is_plain = str::from_utf8(text).is_ok_and(import::begins_with_ipv6);
    if is_plain || (!text.starts_with(b"[") && !text.starts_with(b"{")) {
        return Ok(false);
    }
    let read = serde_json::from_slice::<IgnoredAny>(text);
    read.map(|_| true).map_err(|error| format!("its JSON is broken: {error}"))
}

/// Whether a table is truncated inside a quoted field, which parsers would accept. Quotes that do not start a field
/// are ordinary characters: `24"`.
fn ends_in_quotes(bytes: &[u8]) -> bool {
    let mut is_quoted = false;
    let mut may_begin = true;
    for byte in bytes {
        match byte {
            // A second quote right after the closing one continues the field.
            b'"' if is_quoted => (is_quoted, may_begin) = (false, true),
            b'"' => is_quoted = may_begin,
            _ if is_quoted => {}
            b' ' => {}
            _ => may_begin = matches!(byte, b'\n' | b'\r' | b'\t' | b',' | b';' | b'|'),
        }
    }
    let is_wide = bytes.contains(&0);
    is_quoted && !is_wide && !bytes.ends_with(b"\n")
}

fn describe(finding: &import::Finding) -> String {
    match finding.line {
        Some(line) => format!("line {line}: {}", finding.message),
        None => finding.message.clone(),
    }
}

/// Applies overrides: the source takes precedence over the entry, and the project over both.
fn apply_overrides(mut target: Target, source: &Source, state: &DeclaredState) -> Target {
    if let Some(job) = &source.job {
        target.job.clone_from(job);
    }
    if let Some(project) = &source.project {
        target.project.clone_from(project);
    }
    let job = state.get(Kind::ScrapeJob, &target.job);
    let read = job.map(|job| MetaLabels::read_by(&job.spec)).unwrap_or_default();
    let mut meta = target.labels.clone();
    if source.system == SourceType::HttpSd {
        meta.extend(source.url.clone().map(|url| ("__meta_url".to_owned(), url)));
    }
    meta.retain(|name, _| read.contains(name));
    if source.system == SourceType::Consul && !read.is_empty() {
        // As in Prometheus, the job's relabelling then decides which metadata become labels.
        target.labels.clear();
    }
    remove_reserved_labels(&mut target.labels, &state.project_labels(&target.project));
    target.labels.append(&mut meta);
    target
}

/// Removes labels that a target may not set: its project's dimensions and those that Prometheus sets. Other systems
/// choose label names without regard to these.
pub fn remove_reserved_labels(labels: &mut Labels, dimensions: &Labels) {
    labels.retain(|name, _| {
        let is_taken = dimensions.contains_key(name) || name == "replica" || name == "job";
        is_label_name(name) && !is_taken && (!name.starts_with("__") || steers_scrape(name))
    });
}

/// Whether an address is blocked, or could be interpreted as a blocked one: probing exporters accept whole URLs.
/// Names are not checked, because Prometheus resolves them much later and the components require a password.
pub(super) fn is_blocked(address: &str, guard: &Guard) -> bool {
    let is_refused = |ip, port| guard.check(SocketAddr::new(ip, port)).is_err();
    if let Ok(ip) = address.parse::<IpAddr>() {
        return is_refused(ip, 0);
    }
    let Some((host, port)) = target_address::parts(address) else { return true };
    match target_address::numeric(&host) {
        Some(ip) => is_refused(ip, port),
        None if target_address::is_loopback(&host) => is_refused(Ipv4Addr::LOCALHOST.into(), port),
        None => target_address::ends_in_number(&host),
    }
}

/// Creates a missing object, with the spec from the parser if there is one.
pub(super) fn missing((kind, name): (Kind, String), parsed: &[Put]) -> Option<Put> {
    let parsed =
        parsed.iter().find(|it| it.declared.kind == kind && it.declared.name.as_str() == name);
    let spec = parsed.map_or_else(|| json!({}), |it| it.declared.spec.clone());
    let declared = Declared { kind, name: name.parse().ok()?, labels: Labels::new(), spec };
    Some(Put { expect: Expect::Absent, ..Put::new(declared) })
}
