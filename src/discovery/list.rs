//! What a source answers → the targets that it speaks of. Pure. Read by what reads lists that people
//! import, so any encoding, separator and form will do.

use super::fetch::FetchResponse;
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

/// A list that was read.
#[derive(Debug, Default)]
pub(super) struct List {
    /// All targets that it speaks of and that are not somebody else's.
    pub(super) said: BTreeMap<Name, SourceObject>,
    /// So many that somebody else has declared.
    pub(super) elsewhere: usize,
    /// Addresses that lead into the cluster itself: nobody's list may send Prometheus there.
    pub(super) inside: Vec<String>,
    /// Addresses, each with a job that would show them its password: the source does not name that job.
    pub(super) strangers: Vec<(String, String)>,
    /// Jobs and projects that it needs and that are missing.
    pub(super) beside: Vec<Put>,
    /// What is wrong with some of it: then it does not say what there is not.
    pub(super) errors: Vec<String>,
    /// How it was understood, where that had to be guessed.
    pub(super) notes: Vec<String>,
}

/// Reads all of it.
///
/// # Errors
/// It is no list at all, in words.
pub(super) fn read(
    name: &Name,
    source: &Source,
    answer: &FetchResponse,
    known: &BTreeMap<Name, SyncRecord>,
    guard: &Guard,
    state: &DeclaredState,
) -> Result<List, String> {
    if answer.bytes.trim_ascii() == b"[]" {
        return Ok(List::default());
    }
    let is_json = is_whole(&answer.bytes)?;
    // Named as if it were there for the first time: the same list has the same names.
    let own = known.iter().filter(|(_, it)| it.made).map(|(name, _)| name.clone());
    let own: Vec<Key> = own.map(|name| Key { kind: Kind::Target, name }).collect();
    let others = state.without(&own);
    let file = read_file(name, source, answer, &others)?;
    let errors = file.problems.iter().map(said).collect();
    let notes = file.notes.iter().filter(|note| note.is_reading).map(said).collect();
    let mut list = List { errors, notes, ..List::default() };
    if !is_json && ends_in_quotes(&answer.bytes) {
        list.errors.push("it ends within quotes: only a part of it came".to_owned());
    }
    let (mut needed, mut distinct) = (BTreeSet::new(), BTreeSet::new());
    let (targets, beside): (Vec<Put>, Vec<Put>) = file.puts.into_iter().partition(is_target);
    for Put { declared, .. } in targets {
        let Ok(target) = serde_json::from_value::<Target>(declared.spec) else { continue };
        let there = others.get(Kind::Target, declared.name.as_str());
        if there.and_then(|it| it.spec_as().ok()).is_some_and(|it| is_same(&it, &target, source)) {
            list.elsewhere += 1;
            continue;
        }
        if let Some(address) = target.targets.iter().find(|it| leads_inside(it, guard)) {
            list.inside.push(address.clone());
            continue;
        }
        let target = settled(target, source, state);
        // Entries may differ only in `__meta_*` labels that their job does not read.
        let Target { job, project, targets, labels, .. } = target.clone();
        if !distinct.insert((job, project, targets, labels)) {
            continue;
        }
        // Several sources may know the same machine, each for a job of its own.
        let own: Name = format!("{name}-{}", declared.name).parse().unwrap_or(declared.name);
        if !may_be_shown(&own, &target, source, state) {
            list.strangers.push((target.targets.join(", "), target.job));
            continue;
        }
        needed.insert((Kind::ScrapeJob, target.job.clone()));
        needed.insert((Kind::Project, target.project.clone()));
        let Value::Object(spec) = json!(target) else { continue };
        let labels = Labels::from([(SOURCE_LABEL.to_owned(), name.to_string())]);
        list.said.insert(own, SourceObject { labels, spec });
    }
    needed.retain(|(kind, name)| state.get(*kind, name).is_none());
    list.beside = needed.into_iter().filter_map(|it| missing(it, &beside)).collect();
    Ok(list)
}

/// The answer as a list that somebody imports.
fn read_file(
    name: &Name,
    source: &Source,
    answer: &FetchResponse,
    others: &DeclaredState,
) -> Result<FileRead, String> {
    let options = ImportOptions {
        project: source.project.clone(),
        job: source.job.clone(),
        port: source.port,
        ..ImportOptions::default()
    };
    let ending = if source.system == SourceType::Csv { "csv" } else { "json" };
    let file = import::Source { name: format!("{name}.{ending}"), bytes: answer.bytes.clone() };
    let mut files = import::read(&[file], &options, others);
    let Some(file) = files.pop() else { return Err("it says nothing".to_owned()) };
    let is_list = file.kind == FileKind::Targets;
    if is_list && file.puts.iter().any(is_target) {
        return Ok(file);
    }
    let note = file.notes.first().filter(|_| is_list);
    let why = file.problems.first().or(note).map(said);
    Err(format!("this is not a list of targets: {}", why.unwrap_or_default())
        .trim_end_matches([' ', ':'])
        .to_owned())
}

fn is_target(put: &Put) -> bool {
    put.declared.kind == Kind::Target
}

/// Whether somebody else has declared what a list says, for the job that the source names or it says.
fn is_same(there: &Target, said: &Target, source: &Source) -> bool {
    there.job == *source.job.as_ref().unwrap_or(&said.job)
        && there.targets.iter().any(|address| said.targets.contains(address))
}

/// Whether a target may be shown what its job shows. Whoever registers a service calls it as they like, so a job
/// with a password gets targets where the source names it, and keeps those that it has.
fn may_be_shown(own: &Name, target: &Target, source: &Source, state: &DeclaredState) -> bool {
    let is_named = source.job.is_some() || source.services.contains(&target.job);
    let has_password = || {
        let job = state.get(Kind::ScrapeJob, &target.job);
        job.is_some_and(|job| {
            references(job.kind, &job.spec).iter().any(|it| it.kind == Kind::Secret)
        })
    };
    let is_known = || {
        let there =
            state.get(Kind::Target, own.as_str()).and_then(|it| it.spec_as::<Target>().ok());
        there.is_some_and(|there| there.job == target.job && there.targets == target.targets)
    };
    is_named || !has_password() || is_known()
}

/// Whether it is JSON. What begins as such has to end so: read as a plain text, half of it would still have
/// addresses.
fn is_whole(bytes: &[u8]) -> Result<bool, String> {
    let text = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes).trim_ascii_start();
    let is_plain = str::from_utf8(text).is_ok_and(import::begins_with_ipv6);
    if is_plain || (!text.starts_with(b"[") && !text.starts_with(b"{")) {
        return Ok(false);
    }
    let read = serde_json::from_slice::<IgnoredAny>(text);
    read.map(|_| true).map_err(|error| format!("its JSON is broken: {error}"))
}

/// Whether a table breaks off within a quoted field, which readers take for the end of it. Quotes that no field
/// begins with are letters: `24"`.
fn ends_in_quotes(bytes: &[u8]) -> bool {
    let (mut is_quoted, mut may_begin) = (false, true);
    for byte in bytes {
        match byte {
            // After one that ends a field another one goes on with it.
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

fn said(finding: &import::Finding) -> String {
    match finding.line {
        Some(line) => format!("line {line}: {}", finding.message),
        None => finding.message.clone(),
    }
}

/// What its source decides counts more than what an entry says, and what its project says more than both.
fn settled(mut target: Target, source: &Source, state: &DeclaredState) -> Target {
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
    fitting(&mut target.labels, &state.project_labels(&target.project));
    target.labels.append(&mut meta);
    target
}

/// Takes out what a target cannot say of itself: the dimensions of its project, and what Prometheus sets.
/// What others call their labels is not chosen with us in mind.
pub fn fitting(labels: &mut Labels, dimensions: &Labels) {
    labels.retain(|name, _| {
        let is_taken = dimensions.contains_key(name) || name == "replica" || name == "job";
        is_label_name(name) && !is_taken && (!name.starts_with("__") || steers_scrape(name))
    });
}

/// Whether an address is one that nobody may have asked from inside, or may be read as one: an exporter that
/// probes takes whole URLs. Names are resolved by Prometheus, long after, and its programs answer nobody without
/// their password.
pub(super) fn leads_inside(address: &str, guard: &Guard) -> bool {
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

/// The object that a list needs, as reading it has made it.
fn missing((kind, name): (Kind, String), made: &[Put]) -> Option<Put> {
    let made = made.iter().find(|it| it.declared.kind == kind && it.declared.name.as_str() == name);
    let spec = made.map_or_else(|| json!({}), |it| it.declared.spec.clone());
    let declared = Declared { kind, name: name.parse().ok()?, labels: Labels::new(), spec };
    Some(Put { expect: Expect::Absent, ..Put::new(declared) })
}
