//! Finds clusters that were added under several names, so that a result over all regions counts them once. Pure.

use super::{obstacle::RegionObstacle, state::RegionObservation};
use std::{collections::BTreeMap, fmt};

/// A further name of a cluster.
#[derive(Debug, PartialEq, Eq)]
pub struct Duplicate<'a> {
    pub name: &'a str,
    pub counted_as: &'a str,
}

impl fmt::Display for Duplicate<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "region {} is left out: it is the same cluster as {}", self.name, self.counted_as)
    }
}

/// Keeps the first name of each cluster, and returns the others.
pub fn remove_duplicates<'a>(
    names: &mut Vec<&'a str>,
    observations: &BTreeMap<String, RegionObservation>,
) -> Vec<Duplicate<'a>> {
    let mut first_names = BTreeMap::new();
    let mut duplicates = Vec::new();
    names.retain(|&name| {
        let Some(id) = observations.get(name).and_then(readable_cluster) else { return true };
        let counted_as = *first_names.entry(id).or_insert(name);
        if counted_as != name {
            duplicates.push(Duplicate { name, counted_as });
        }
        counted_as == name
    });
    duplicates
}

/// The cluster's id, if all of it can be read by this name. Otherwise the name cannot stand in for another.
fn readable_cluster(observation: &RegionObservation) -> Option<&str> {
    let (_, figures) = observation.last_status.as_ref()?;
    let is_readable =
        observation.lost.is_none() && figures.obstacle != Some(RegionObstacle::Confined);
    (is_readable && !figures.cluster_id.is_empty()).then_some(&figures.cluster_id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ErrorKind, Figures, RegionError};
    use watchkeep_model::UnixMs;

    #[test]
    fn a_cluster_counts_under_its_first_name_that_reads_all_of_it() {
        let polled = |id: &str, obstacle| {
            let figures = Figures { cluster_id: id.to_owned(), obstacle, ..Figures::default() };
            RegionObservation::default().after(UnixMs(1), Ok(figures))
        };
        let revoked = Err(RegionError::new(ErrorKind::Token, ""));
        let regions = [
            ("confined", polled("e1", Some(RegionObstacle::Confined))),
            ("revoked", polled("e1", None).after(UnixMs(2), revoked)),
            ("eu", polled("e1", None)),
            ("europe", polled("e1", None)),
            ("us", polled("a1", None)),
        ];
        let mut names = regions.iter().map(|(name, _)| *name).collect();
        let observations = regions.map(|(name, it)| (name.to_owned(), it)).into();
        let duplicates = remove_duplicates(&mut names, &observations);
        assert_eq!(duplicates, [Duplicate { name: "europe", counted_as: "eu" }]);
        assert_eq!(names, ["confined", "revoked", "eu", "us"]);
    }
}
