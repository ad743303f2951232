//! Changes single monitors of an object that lists several addresses.
//!
//! A name or address changes in place. All else is shared by a list, so the monitors first get an object of their own.

use super::draft::{Draft, refusal};
use crate::packs::secret_rows;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{
    Code, Put, Request,
    recipients::{self, Stored, Subject},
    supply_ids,
    sync::SyncRecord,
    sync_export, undo,
};
use watchkeep_model::{
    Kind, Name, Resource,
    address_login::without_login,
    cluster::DeclaredState,
    monitor::{self, Monitor},
    reference::references,
    resource::{Declared, Key},
};
use watchkeep_pack::{MONITOR_KINDS, PACK, SERVICE};
use watchkeep_web::{deps::Deps, error::Problem};

/// Gives one monitor another name or address. Where several places check its address, all of them follow.
pub(super) fn edit(
    draft: &mut Draft<'_>,
    deps: &Deps,
    title: Option<&str>,
    address: Option<&str>,
) -> Result<(), Problem> {
    let (&[monitor], &[(source, _)]) = (&draft.selected[..], &draft.sources()[..]) else {
        return Err(Problem::malformed("`edit` takes one monitor"));
    };
    draft.require_right(&source.key(), monitor)?;
    let mut edited = undo::declared(source);
    let listed = addresses(&source.spec);
    let address = address.map_or(monitor.address.as_str(), str::trim);
    if address != monitor.address {
        if listed.is_empty() || listed.contains(&address) {
            let reason = if listed.is_empty() {
                "change its address in its form, or with `watchkeep monitor PACK --edit NAME`"
            } else {
                "its list has this address already"
            };
            return Err(refusal(monitor, reason));
        }
        require_own_list(deps, source, monitor)?;
        set_addresses(
            &mut edited,
            listed.iter().map(|it| if *it == monitor.address { address } else { it }),
        );
        // A monitor that has left a list is called `List (ADDRESS)`.
        if let Some(Value::String(title)) = edited.spec.get_mut("title") {
            *title = format!(
                "{:.200}",
                title.replace(
                    &format!("({})", monitor.address),
                    &format!("({})", without_login(address))
                )
            );
        }
        supply_ids(draft.before, &mut edited, &monitor::of_source(draft.before, &source.key()));
    }
    match title.map(str::trim).or(source.spec["titles"][&monitor.address].as_str()) {
        None => {}
        Some(title) if listed.len() < 2 => edited.spec["title"] = title.into(),
        Some("") => {
            drop(edited.spec.get_mut("titles").and_then(|it| it.as_object_mut()?.remove(address)))
        }
        Some(title) => edited.spec["titles"][address] = title.into(),
    }
    draft.put(&edited, monitor);
    Ok(())
}

/// Takes the selected addresses out of each list that has others, too. `project` is where they are about to move.
pub(super) fn separate(
    draft: &mut Draft<'_>,
    deps: &Deps,
    project: Option<&str>,
    request: &mut Request,
) -> Result<(), Problem> {
    for (source, monitors) in draft.sources() {
        let first = monitors[0];
        let selected: BTreeSet<&str> = monitors.iter().map(|it| it.address.as_str()).collect();
        let (leaving, staying): (Vec<_>, Vec<_>) =
            addresses(&source.spec).into_iter().partition(|it| selected.contains(it));
        if staying.is_empty() || project == Some(first.project()) {
            continue;
        }
        draft.require_right(&source.key(), first)?;
        require_own_list(deps, source, first)?;
        let mut rest = undo::declared(source);
        set_addresses(&mut rest, staying.into_iter());
        draft.put(&rest, first);

        let mut own = undo::declared(source);
        own.name = unused_name(&draft.after, source)
            .ok_or_else(|| refusal(first, "no name is free for its object"))?;
        own.labels.entry(SERVICE.to_owned()).and_modify(|it| *it = own.name.to_string());
        // Its monitors keep the names that they are shown by.
        if let Some(title) = source.spec["title"].as_str().or(monitor::chosen_name(&source.labels))
        {
            own.spec["title"] =
                if leaving.len() == 1 { format!("{:.200}", first.title) } else { title.to_owned() }
                    .into();
        }
        set_addresses(&mut own, leaving.into_iter());
        let mut former = monitor::of_source(draft.before, &source.key());
        former.retain(|it| selected.contains(it.address.as_str()));
        supply_ids(draft.before, &mut own, &former);
        for secret in copy_secrets(draft, deps, source, &mut own, project, request)? {
            draft.put(&secret, first);
        }
        draft.put(&own, first);

        let code = Code::Detached.as_str();
        match recipients::read(draft.before, &Subject::of(source.key())) {
            Stored::Chosen(choice) if choice.first.is_empty() => {}
            Stored::Chosen(choice) => {
                draft.warnings.extend(project.map(|_| {
                    format!("{} moves to another project and keeps its own recipients: check who is notified ({code})", first.title)
                }));
                request.choices.push((Subject::of(Key { kind: own.kind, name: own.name }), choice));
            }
            Stored::Custom => draft.warnings.push(format!(
                "the recipients of {} were written by hand: check who is notified ({code})",
                first.title
            )),
        }
        if source.kind == Kind::Exporter {
            draft.warnings.push(format!(
                "{} gets an exporter of its own, so its graphs start anew ({code})",
                first.title
            ));
        }
    }
    Ok(())
}

fn addresses(spec: &Value) -> Vec<&str> {
    let list = spec.pointer(monitor::addresses_pointer(spec)).and_then(Value::as_array);
    list.into_iter().flatten().filter_map(Value::as_str).collect()
}

fn set_addresses<'a>(object: &mut Declared, addresses: impl Iterator<Item = &'a str>) {
    if let Some(list) = object.spec.pointer_mut(monitor::addresses_pointer(&object.spec)) {
        *list = addresses.collect();
    }
}

/// A source no longer updates a list that somebody has changed.
fn require_own_list(deps: &Deps, object: &Resource, monitor: &Monitor) -> Result<(), Problem> {
    let objects =
        BTreeMap::from([(object.name.clone(), SyncRecord::adopting(object, |_| false, |_| false))]);
    if sync_export::owners(&deps.store, object.kind, &objects)?.is_empty() {
        return Ok(());
    }
    Err(refusal(
        monitor,
        &format!("a source keeps the addresses of {}: change it there", object.key()),
    ))
}

fn unused_name(state: &DeclaredState, source: &Resource) -> Option<Name> {
    let is_free = |name: &String| {
        MONITOR_KINDS.into_iter().all(|kind| state.get(kind, name).is_none())
            && state.of(Kind::Secret).all(|it| !it.name.as_str().starts_with(name))
    };
    (2..u16::MAX)
        .map(|number| format!("{:.200}-{number}", source.name.as_str()))
        .find(is_free)?
        .parse()
        .ok()
}

/// The secrets that go with the list's object, copied for `own`. Each object can then be changed and removed alone.
fn copy_secrets(
    draft: &Draft<'_>,
    deps: &Deps,
    source: &Resource,
    own: &mut Declared,
    project: Option<&str>,
    request: &mut Request,
) -> Result<Vec<Declared>, Problem> {
    // A copy counts as its author's, so that author must be allowed to send the original there.
    let mut moved = own.clone();
    project.into_iter().for_each(|it| moved.spec["project"] = it.into());
    deps.authorizer(draft.identity).check_secret_binding(&[Put::new(moved)])?;

    let mut copies = Vec::new();
    for reference in
        references(source.kind, &source.spec).into_iter().filter(|it| it.kind == Kind::Secret)
    {
        let is_its = |it: &&Resource| it.labels.values().any(|label| label == source.name.as_str());
        let Some(secret) = draft.before.get(Kind::Secret, &reference.name).filter(is_its) else {
            continue;
        };
        let Some(suffix) = reference.name.strip_prefix(source.name.as_str()) else { continue };
        let field = own
            .spec
            .pointer_mut(&format!("/{}", reference.path))
            .filter(|it| **it == reference.name);
        let (Some(field), Ok(name)) = (field, format!("{}{suffix}", own.name).parse::<Name>())
        else {
            continue;
        };
        *field = name.as_str().into();
        let mut copy = Declared { name, ..undo::declared(secret) };
        let naming = copy
            .labels
            .iter_mut()
            .filter(|(label, value)| *label != PACK && *value == source.name.as_str());
        naming.for_each(|(_, value)| *value = own.name.to_string());
        project.into_iter().for_each(|it| copy.spec["project"] = it.into());
        let value = (deps.secret_value)(&reference.name)
            .map_err(|error| refusal(draft.selected[0], &error.to_string()))?;
        let values = [(copy.name.clone(), value)];
        request.rows.extend(secret_rows(
            deps,
            (std::slice::from_ref(&copy), &values),
            request.at,
            draft.identity,
        )?);
        copies.push(copy);
    }
    Ok(copies)
}
