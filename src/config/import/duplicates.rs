//! Addresses that occur twice in a job.

use super::report::FileRead;
use std::collections::BTreeMap;
use watchkeep_model::{Kind, Name, cluster::DeclaredState};

/// Notes each address of the file that is also in another target of its job, because it will be
/// scraped twice and have duplicate series.
pub(super) fn note(state: &DeclaredState, file: &mut FileRead) {
    let mut after = state.clone();
    file.puts.iter().for_each(|put| after.suppose(&put.declared));
    let mut known: BTreeMap<(String, String), &Name> = BTreeMap::new();
    let mut notes = Vec::new();
    let targets = file.puts.iter().filter(|put| put.declared.kind == Kind::Target);
    let own: BTreeMap<&Name, _> = targets.map(|put| (&put.declared.name, put)).collect();
    for target in after.of(Kind::Target) {
        let job = target.spec["job"].as_str().unwrap_or_default();
        for address in target.spec["targets"].as_array().into_iter().flatten() {
            let address = address.as_str().unwrap_or_default();
            let key = (job.to_owned(), address.to_owned());
            let Some(other) = known.insert(key, &target.name) else { continue };
            let Some(put) = own.get(&target.name).or_else(|| own.get(other)) else { continue };
            let line = put.places.at("").map_or(0, |place| place.0);
            let names = format!("target/{other} and target/{}", target.name);
            notes.push((line, format!("{address} is in {names}: it will be scraped twice")));
        }
    }
    notes.into_iter().for_each(|(line, message)| file.note(line, message));
}
