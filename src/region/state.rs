//! What is known of a region over time. Pure.

use super::{figures::Figures, trouble::Trouble};
use std::sync::Arc;
use watchkeep_model::UnixMs;

/// A region as this node sees it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct RegionObservation {
    /// What it said last, and when; none while it has never answered this node.
    pub said: Option<(UnixMs, Arc<Figures>)>,
    /// While it cannot be asked.
    pub lost: Option<Lost>,
}

/// A region that cannot be asked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lost {
    /// Since when.
    pub since: UnixMs,
    /// Why, as it was seen last.
    pub trouble: Trouble,
}

impl RegionObservation {
    /// Once it was asked again.
    pub(super) fn after(self, at: UnixMs, answer: Result<Figures, Trouble>) -> Self {
        match answer {
            Ok(figures) => Self { said: Some((at, Arc::new(figures))), lost: None },
            Err(trouble) => {
                let since = self.lost.map_or(at, |lost| lost.since);
                Self { said: self.said, lost: Some(Lost { since, trouble }) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{super::trouble::Meaning, *};

    #[test]
    fn a_lost_region_keeps_what_it_said_last_and_the_time_of_its_loss() {
        let trouble = |meaning| Err(Trouble::new(meaning, ""));
        let seen = RegionObservation::default().after(UnixMs(1), Ok(Figures::default()));
        let lost = seen.after(UnixMs(2), trouble(Meaning::Late));
        let lost = lost.after(UnixMs(3), trouble(Meaning::Silent));
        assert_eq!(lost.said.as_ref().unwrap().0, UnixMs(1));
        let found = lost.lost.clone().unwrap();
        assert_eq!((found.since, found.trouble.meaning), (UnixMs(2), Meaning::Silent));
        let back = lost.after(UnixMs(4), Ok(Figures::default()));
        assert_eq!((back.lost, back.said.unwrap().0), (None, UnixMs(4)));
    }
}
