//! Removes monitors, with the objects that only they need.

use super::draft::{Draft, with_spec};
use crate::{pack_list::services, pack_remove::add_shared};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::authorize::may_touch;
use watchkeep_model::{
    Kind, Resource,
    host::retirement::removals,
    monitor::{self, Monitor},
    resource::Key,
    spec::Exporter,
};
use watchkeep_pack::{PACK, Packs, SERVICE};
use watchkeep_store::command::Change;
use watchkeep_web::error::Problem;

/// Returns the rows to write with it.
pub(super) fn remove(draft: &mut Draft<'_>, packs: &Packs) -> Result<Vec<Change>, Problem> {
    let state = draft.before;
    let services = services(draft.before);
    let mut by_pack: BTreeMap<&str, (&Monitor, BTreeSet<Key>)> = BTreeMap::new();
    // Hosts come first, and take their exporters along.
    for (source, monitors) in draft.sources() {
        let first = monitors[0];
        draft.require_right(&source.key(), first)?;
        if source.kind == Kind::Host {
            retire(draft, source, first);
        } else if let Err(refusal) = draft.require_all(&monitors) {
            if !remove_some(draft, &monitors) {
                return Err(refusal);
            }
        } else {
            draft.delete(source.key(), first);
            if let Some((pack, service)) = source.labels.get(PACK).zip(source.labels.get(SERVICE)) {
                let own = services.get(pack).and_then(|it| it.get(service)).into_iter().flatten();
                let own = own.filter(|key| may_touch(state, key, draft.identity).is_ok());
                by_pack
                    .entry(pack.as_str())
                    .or_insert_with(|| (first, BTreeSet::new()))
                    .1
                    .extend(own.cloned());
            }
        }
    }
    let mut rows = Vec::new();
    for (name, (monitor, mut keys)) in by_pack {
        if let Some(pack) = packs.get(name) {
            rows.extend(add_shared(&draft.after, pack, draft.identity, &mut keys));
        }
        for key in keys {
            draft.delete(key, monitor);
        }
    }
    Ok(rows)
}

/// What works without the host's agent stays, unless it is selected, too.
fn retire(draft: &mut Draft<'_>, host: &Resource, monitor: &Monitor) {
    let state = draft.after.clone();
    let identity = draft.identity;
    draft.delete(host.key(), monitor);
    let names_host = |it: &Exporter| it.hosts.iter().any(|name| name == host.name.as_str());
    // `removals` reads every object.
    if !state.specs::<Exporter>().any(names_host) {
        return;
    }
    let is_kept = |key: &Key| match key.kind {
        Kind::Target | Kind::Job => true,
        Kind::Exporter if !state.spec::<Exporter>(key.name.as_str()).is_some_and(names_host) => {
            true
        }
        _ => may_touch(&state, key, identity).is_err(),
    };
    for removal in removals(&state, host, is_kept) {
        match removal.rest {
            Some(spec) => draft.put(&with_spec(removal.object, spec), monitor),
            None => draft.delete(removal.object.key(), monitor),
        }
    }
}

/// Takes addresses or hosts out of an object. Returns whether exactly these monitors are gone then.
fn remove_some(draft: &mut Draft<'_>, monitors: &[&Monitor]) -> bool {
    let key = &monitors[0].source;
    let Some(object) = draft.after.get(key.kind, key.name.as_str()) else { return true };
    let ids: BTreeSet<&str> = monitors.iter().map(|it| it.id.as_str()).collect();
    let (gone, staying): (Vec<_>, Vec<_>) = monitor::of_source(&draft.after, key)
        .into_iter()
        .partition(|it| ids.contains(it.id.as_str()));
    let addresses: BTreeSet<&str> = gone.iter().map(|it| it.address.as_str()).collect();
    let mut rest = with_spec(object, (*object.spec).clone());
    let path = match key.kind {
        Kind::Target => "/targets",
        _ if rest.spec["asks"].is_object() => "/asks/targets",
        _ => "/hosts",
    };
    if let Some(Value::Array(list)) = rest.spec.pointer_mut(path) {
        list.retain(|it| it.as_str().is_none_or(|it| !addresses.contains(it)));
    }
    draft.put(&rest, monitors[0]);
    monitor::of_source(&draft.after, key)
        .iter()
        .map(|it| &it.id)
        .eq(staying.iter().map(|it| &it.id))
}
