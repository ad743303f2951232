//! The observed state of a region over time. Pure.

use super::{
    error::{ErrorKind, RegionError},
    figures::Figures,
    obstacle::RegionObstacle,
};
use std::sync::Arc;
use watchkeep_model::UnixMs;

/// A region as this node sees it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct RegionObservation {
    /// The last status and its time; `None` if the region has never responded to this node.
    pub last_status: Option<(UnixMs, Arc<Figures>)>,
    /// Set while it is unreachable.
    pub lost: Option<Lost>,
}

/// An unreachable region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lost {
    pub since: UnixMs,
    /// The latest error.
    pub error: RegionError,
}

impl RegionObservation {
    /// Why it is missing from queries over all regions.
    #[must_use]
    pub fn obstacle(&self) -> Option<RegionObstacle> {
        match &self.lost {
            Some(lost) if lost.error.kind == ErrorKind::Timeout => Some(RegionObstacle::Lost),
            Some(lost) => Some(RegionObstacle::from(&lost.error)),
            None => self.last_status.as_ref()?.1.obstacle,
        }
    }

    /// The state after another poll.
    pub(super) fn after(self, at: UnixMs, result: Result<Figures, RegionError>) -> Self {
        match result {
            Ok(figures) => Self { last_status: Some((at, Arc::new(figures))), lost: None },
            Err(error) => {
                let since = self.lost.map_or(at, |lost| lost.since);
                Self { last_status: self.last_status, lost: Some(Lost { since, error }) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_region_keeps_its_last_status_and_the_time_of_its_loss() {
        let error = |kind| Err(RegionError::new(kind, ""));
        let reachable = RegionObservation::default().after(UnixMs(1), Ok(Figures::default()));
        let lost = reachable.after(UnixMs(2), error(ErrorKind::Timeout));
        let lost = lost.after(UnixMs(3), error(ErrorKind::Unreachable));
        assert_eq!(lost.last_status.as_ref().unwrap().0, UnixMs(1));
        let found = lost.lost.clone().unwrap();
        assert_eq!((found.since, found.error.kind), (UnixMs(2), ErrorKind::Unreachable));
        let back = lost.after(UnixMs(4), Ok(Figures::default()));
        assert_eq!((back.lost, back.last_status.unwrap().0), (None, UnixMs(4)));
    }
}
