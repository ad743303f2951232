//! Which monitor is which after a write. A monitor that would get another id keeps its own, in its object's `ids`. Pure.
//!
//! The id changes after all below level 8, in an undo, which restores objects as they were, and in discovery, whose
//! objects mirror another system. `references` then rewrites what names it.

mod pairs;

use crate::{Expect, Put, Request, authorize::is_confined, plan, recipients::supposed};
use serde::Deserialize as _;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    slice,
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    level::MONITOR_LEVEL,
    monitor::{self, Monitor},
    resource::{Declared, Key},
};
use watchkeep_pack::MONITOR_KINDS;

const FIELD: &str = "ids";
/// The ids of other monitors are their objects' names.
const KINDS: [Kind; 2] = [Kind::Target, Kind::Exporter];

/// Lasting ids, by derived ones.
type Ids = BTreeMap<String, String>;

/// A monitor that a write removes, or gives another id, name, address or project.
pub(crate) struct Step {
    pub(crate) old: Monitor,
    pub(crate) new: Option<Monitor>,
}

/// What a write does to monitors.
#[derive(Default)]
pub(crate) struct Succession {
    /// By the old id.
    pub(crate) steps: HashMap<String, Step>,
    pub(crate) added: Vec<Monitor>,
}

impl Succession {
    /// A monitor after the write; `None` if it is removed.
    pub(crate) fn after<'m>(&'m self, old: &'m Monitor) -> Option<&'m Monitor> {
        self.steps.get(&old.id).map_or(Some(old), |it| it.new.as_ref())
    }
}

/// A monitor after the write, with the id that follows from its object.
struct Candidate {
    monitor: Monitor,
    /// From the `ids` in the request.
    supplied: Option<String>,
    /// The request writes its object.
    is_written: bool,
}

/// The state after a request. Of a partial one, only the valid objects count.
pub(crate) fn state_after(state: &DeclaredState, request: &Request) -> DeclaredState {
    if request.partial { plan(state, request).candidate } else { supposed(state, request) }
}

/// Says which monitor is which, where that cannot be inferred. `former` are the object's monitors before a change, in the
/// same order.
pub fn supply_ids(state: &DeclaredState, object: &mut Declared, former: &[Monitor]) {
    object.spec[FIELD] = json!({});
    let mut state = state.clone();
    state.suppose(object);
    let derived = monitor::of_source(&state, &Key { kind: object.kind, name: object.name.clone() });
    object.spec[FIELD] =
        derived.into_iter().zip(former).map(|(new, old)| (new.id, old.id.as_str())).collect();
}

/// Sets `ids` in the request's targets and exporters.
pub(crate) fn keep_ids(state: &DeclaredState, request: &mut Request) -> Succession {
    let mut supplied: BTreeMap<Key, Ids> = request
        .puts
        .iter_mut()
        .filter_map(|put| take_ids(state, put).map(|ids| (put.key(), ids)))
        .collect();
    let sources = touched_sources(state, request, &supplied);
    if sources.is_empty() {
        return Succession::default();
    }
    let old = monitors(state, &sources);
    let after = if old.is_empty() { supposed(state, request) } else { state_after(state, request) };
    // A partial request leaves an invalid object as it is.
    supplied.retain(|key, _| {
        after.get(key.kind, key.name.as_str()) != state.get(key.kind, key.name.as_str())
    });
    let candidate = |monitor: Monitor| {
        let ids = supplied.get(&monitor.source);
        Candidate {
            supplied: ids.and_then(|it| it.get(&monitor.id)).cloned(),
            is_written: ids.is_some(),
            monitor,
        }
    };
    let new: Vec<Candidate> = monitors(&after, &sources).into_iter().map(candidate).collect();
    let pairs = pairs::find(state, &after, &old, &new);
    let ids = choose_ids(state, request, &sources, &new, &pairs);

    let mut stored: BTreeMap<Key, Ids> = BTreeMap::new();
    let mut succession = Succession::default();
    let mut successors = HashMap::new();
    for ((Candidate { mut monitor, .. }, id), pair) in new.into_iter().zip(ids).zip(pairs) {
        if id != monitor.id {
            let derived = std::mem::replace(&mut monitor.id, id.clone());
            stored.entry(monitor.source.clone()).or_default().insert(derived, id);
        }
        match pair {
            Some(pair) => successors.extend([(pair.old.id.clone(), monitor)]),
            None => succession.added.push(monitor),
        }
    }
    for old in old {
        let new = successors.remove(&old.id);
        if new.as_ref().map(selectors) != Some(selectors(&old)) {
            succession.steps.insert(old.id.clone(), Step { old, new });
        }
    }
    for put in &mut request.puts {
        if let Some(ids) = stored.remove(&put.key()) {
            set_ids(state, put, json!(ids));
        }
    }
    succession
}

/// An address that an object lists twice is one monitor.
fn monitors(state: &DeclaredState, sources: &BTreeSet<Key>) -> Vec<Monitor> {
    let of_source = |source| {
        let mut seen = HashSet::new();
        monitor::of_source(state, source).into_iter().filter(move |it| seen.insert(it.id.clone()))
    };
    sources.iter().flat_map(of_source).collect()
}

/// What other objects select a monitor by.
fn selectors(monitor: &Monitor) -> [&str; 5] {
    let machine = monitor.machine.as_deref().unwrap_or_default();
    [&monitor.id, &monitor.name, &monitor.address, machine, monitor.project()]
}

/// Takes `ids` out of an object that changes. One that does not gets the stored ones, and gives `None`.
fn take_ids(state: &DeclaredState, put: &mut Put) -> Option<Ids> {
    let stored =
        state.get(put.declared.kind, put.declared.name.as_str()).and_then(|it| it.spec.as_object());
    let spec = put.declared.spec.as_object_mut().filter(|_| KINDS.contains(&put.declared.kind))?;
    // Validation reports what is malformed.
    let supplied = spec.get(FIELD).map_or_else(|| Ok(Ids::new()), Ids::deserialize).ok()?;
    if !supplied.values().all(|id| is_id(id)) {
        return None;
    }
    spec.retain(|name, _| name != FIELD);
    let is_unchanged = stored.is_some_and(|old| {
        old.keys().chain(spec.keys()).all(|name| name == FIELD || old.get(name) == spec.get(name))
    });
    if !is_unchanged {
        return Some(supplied);
    }
    set_ids(state, put, stored?.get(FIELD)?.clone());
    None
}

/// The ids hold only for the version that they were derived from.
fn set_ids(state: &DeclaredState, put: &mut Put, ids: Value) {
    put.declared.spec[FIELD] = ids;
    if put.expect == Expect::Any {
        put.expect = Expect::current(state, &put.key());
    }
}

/// Whether a target or exporter can have a monitor with this id.
pub(crate) fn is_id(text: &str) -> bool {
    const MAX_BYTES: usize = 600;
    text.len() <= MAX_BYTES
        && (text.starts_with("target:") || text.starts_with("exporter:"))
        && text.chars().all(|c| c.is_ascii_alphanumeric() || ":._-~".contains(c))
}

fn touched_sources(
    state: &DeclaredState,
    request: &Request,
    changed: &BTreeMap<Key, Ids>,
) -> BTreeSet<Key> {
    let puts = request
        .puts
        .iter()
        .map(Put::key)
        .filter(|key| !KINDS.contains(&key.kind) || changed.contains_key(key));
    let keys = puts.chain(request.deletes.iter().map(|it| it.key.clone()));
    let mut sources: BTreeSet<Key> = keys.filter(|key| MONITOR_KINDS.contains(&key.kind)).collect();
    // An exporter's monitors come and go with its hosts, and may be in their projects.
    if sources.iter().any(|key| key.kind == Kind::Host) {
        sources.extend(state.of(Kind::Exporter).map(|it| it.key()));
    }
    sources
}

/// The stored ids of all objects, each with the object that has it.
struct StoredIds(HashMap<String, Key>);

/// An id for each candidate: its predecessor's, else the supplied one, else the derived one.
fn choose_ids(
    state: &DeclaredState,
    request: &Request,
    sources: &BTreeSet<Key>,
    new: &[Candidate],
    pairs: &[Option<pairs::Pair<'_>>],
) -> Vec<String> {
    if state.meta.feature_level < MONITOR_LEVEL {
        return new.iter().map(|it| it.monitor.id.clone()).collect();
    }
    let may_add = !request.is_undo && !request.is_discovery;
    let inherited = |pair: &Option<pairs::Pair<'_>>| {
        pair.as_ref().filter(|it| may_add || it.is_by_id).map(|it| it.old.id.clone())
    };
    let mut ids: Vec<Option<String>> = pairs.iter().map(inherited).collect();
    let mut used: HashSet<String> = ids.iter().flatten().cloned().collect();
    for (id, candidate) in ids.iter_mut().zip(new).filter(|(id, _)| id.is_none()) {
        let supplied = candidate.supplied.clone();
        *id = supplied.filter(|it| {
            may_claim(state, request, &candidate.monitor, it) && used.insert(it.clone())
        });
    }
    let stored = state.cached(&KINDS, |_| {
        let objects = KINDS.into_iter().flat_map(|kind| state.of(kind));
        StoredIds(
            objects
                .flat_map(|it| stored_ids(&it.spec).map(|id| (id.to_owned(), it.key())))
                .collect(),
        )
    });
    // An old address can return while its first monitor lives on with another.
    let mut unused = |derived: &String| {
        let numbered = (1..usize::MAX).map(|number| format!("{derived}~{number}"));
        let is_free = |id: &String| {
            stored.0.get(id).is_none_or(|key| sources.contains(key)) && used.insert(id.clone())
        };
        std::iter::once(derived.clone()).chain(numbered).find(is_free).unwrap_or_default()
    };
    ids.into_iter().zip(new).map(|(id, it)| id.unwrap_or_else(|| unused(&it.monitor.id))).collect()
}

/// Whether a new monitor gets the id that an export or the history has for it. With the id of another project's removed
/// monitor, a confined author would take its place in a status page or a dependency.
fn may_claim(state: &DeclaredState, request: &Request, monitor: &Monitor, id: &String) -> bool {
    let is_trusted = request.is_undo
        || monitor::first_source(id) == Some(monitor.source.name.as_str())
        || request.author.as_ref().is_none_or(|it| !is_confined(monitor.source.kind, it));
    is_trusted && monitor::all(state).select(None, slice::from_ref(id)).is_empty()
}

fn stored_ids(spec: &Value) -> impl Iterator<Item = &str> {
    spec[FIELD].as_object().into_iter().flat_map(|it| it.values()).filter_map(Value::as_str)
}
