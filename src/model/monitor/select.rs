//! Which monitors a threshold, maintenance or dependency means.

use super::Monitor;
use std::collections::HashSet;

/// The monitors whose id, name or address is among `names`. With a `project`, only its own.
pub fn select<'m>(all: &'m [Monitor], project: Option<&str>, names: &[String]) -> Vec<&'m Monitor> {
    let names: HashSet<&str> = names.iter().map(String::as_str).collect();
    within(all, project).filter(|monitor| is_named(monitor, &names)).collect()
}

/// As [`select`], and for each machine among them all that runs on it or probes its address.
pub fn covered<'m>(
    all: &'m [Monitor],
    project: Option<&str>,
    names: &[String],
) -> Vec<&'m Monitor> {
    let names: HashSet<&str> = names.iter().map(String::as_str).collect();
    let machines = within(all, project).filter(|it| it.is_machine() && is_named(it, &names));
    let places: HashSet<String> = machines.flat_map(places).collect();
    let is_there = |monitor: &Monitor| self::places(monitor).any(|it| places.contains(&it));
    within(all, project).filter(|it| is_named(it, &names) || is_there(it)).collect()
}

/// Those of `names` for which [`select`] finds nothing.
#[must_use]
pub fn unmatched<'n>(all: &[Monitor], project: Option<&str>, names: &'n [String]) -> Vec<&'n str> {
    let found = select(all, project, names).into_iter();
    let known: HashSet<&String> = found.flat_map(|it| [&it.id, &it.name, &it.address]).collect();
    names.iter().filter(|name| !known.contains(name)).map(String::as_str).collect()
}

fn within<'m>(all: &'m [Monitor], project: Option<&str>) -> impl Iterator<Item = &'m Monitor> {
    all.iter().filter(move |monitor| project.is_none_or(|project| monitor.project() == project))
}

fn is_named(monitor: &Monitor, names: &HashSet<&str>) -> bool {
    [&monitor.id, &monitor.name, &monitor.address].iter().any(|it| names.contains(it.as_str()))
}

/// The machine's name and the host of its address, in lower case.
fn places(monitor: &Monitor) -> impl Iterator<Item = String> {
    let names = monitor.machine.as_deref().into_iter().chain([host_of(&monitor.address)]);
    names.map(str::to_lowercase)
}

/// `web-3` of `https://web-3:8443/health`, `web-3:9100` and `web-3`.
pub(super) fn host_of(address: &str) -> &str {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let authority = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    let authority = authority.rsplit_once('@').map_or(authority, |(_, host)| host);
    if let Some(bracketed) = authority.strip_prefix('[') {
        return bracketed.split(']').next().unwrap_or(bracketed);
    }
    match authority.split_once(':') {
        Some((host, port)) if !port.contains(':') => host,
        _ => authority,
    }
}
