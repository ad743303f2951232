//! Narrows down the children of a branch that an alert can match. A site has a branch for each monitor with its own
//! recipients, and trying all of them for each monitor would take quadratic time.

use std::collections::HashMap;
use watchkeep_model::{label::Labels, matcher::Test};

/// The labels by which choices of recipients and the branches of teams differ.
const LABELS: [&str; 5] = ["project", "instance", "exporter", "via", "alertname"];

#[derive(Debug)]
pub(super) struct ChildIndex(Vec<ByLabel>);

/// Positions of children.
#[derive(Debug, Default)]
struct ByLabel {
    by_value: HashMap<String, Vec<usize>>,
    /// Those that list no values for this label.
    others: Vec<usize>,
}

impl ChildIndex {
    /// `children` has the tests of each.
    pub(super) fn new<'t>(children: impl Iterator<Item = &'t [Test]>) -> Self {
        let mut all: Vec<ByLabel> = LABELS.iter().map(|_| ByLabel::default()).collect();
        for (position, tests) in children.enumerate() {
            for (name, index) in LABELS.into_iter().zip(&mut all) {
                let Some(values) =
                    tests.iter().filter(|it| it.name() == name).find_map(Test::values)
                else {
                    index.others.push(position);
                    continue;
                };
                for value in values {
                    index.by_value.entry(value.clone()).or_default().push(position);
                }
            }
        }
        Self(all)
    }

    /// The positions that remain by the most selective of `labels`, in no order. `None` if none of them is indexed.
    pub(super) fn candidates(
        &self,
        labels: &Labels,
        is_unknown: &dyn Fn(&str) -> bool,
    ) -> Option<Vec<usize>> {
        let known = LABELS.into_iter().zip(&self.0).filter(|(name, _)| !is_unknown(name));
        let lists = known.filter_map(|(name, index)| {
            let listing = index.by_value.get(labels.get(name)?).map_or(&[][..], Vec::as_slice);
            Some([listing, &index.others])
        });
        Some(lists.min_by_key(|[listing, others]| listing.len() + others.len())?.concat())
    }
}
