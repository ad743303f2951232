//! A view of the rows with pending changes applied, so that several dependent steps become one write.

use super::{Rows, Writes};
use bytes::Bytes;
use std::collections::BTreeMap;
use watchkeep_model::Revision;
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// Single-row reads see the pending changes. Range reads do not.
pub struct Overlay<'a> {
    rows: &'a dyn Rows,
    conditions: Vec<Precondition>,
    /// Rows that are put.
    puts: BTreeMap<(Space, Bytes), Bytes>,
    others: Vec<Change>,
}

impl<'a> Overlay<'a> {
    /// Nothing is changed yet.
    #[must_use]
    pub const fn new(rows: &'a dyn Rows) -> Self {
        Self { rows, conditions: Vec::new(), puts: BTreeMap::new(), others: Vec::new() }
    }

    /// Adds pending changes. A row keeps the precondition under which it was first changed.
    pub fn add(&mut self, (conditions, changes): Writes) {
        for condition in conditions {
            let is_ours = match &condition {
                Precondition::Row(space, key, _) => self.puts.contains_key(&(*space, key.clone())),
                _ => false,
            };
            if !is_ours {
                self.conditions.push(condition);
            }
        }
        for change in changes {
            match change {
                Change::PutRow(space, key, value) => {
                    self.puts.insert((space, key), value);
                }
                other => self.others.push(other),
            }
        }
    }

    /// The combined write.
    #[must_use]
    pub fn writes(self) -> Writes {
        let puts = self.puts.into_iter();
        let puts = puts.map(|((space, key), value)| Change::PutRow(space, key, value));
        (self.conditions, puts.chain(self.others).collect())
    }
}

impl Rows for Overlay<'_> {
    fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError> {
        match self.puts.get(&(space, Bytes::copy_from_slice(key))) {
            // The revision is not used, because the row's precondition is already recorded.
            Some(value) => Ok(Some((Revision::default(), value.clone()))),
            None => self.rows.row(space, key),
        }
    }

    fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError> {
        self.rows.rows(space, start, limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Memory, Shared};
    use watchkeep_model::fixture::Declared;

    #[test]
    fn a_row_that_is_changed_twice_is_written_once_and_on_its_first_condition() {
        let shared = Shared::new(Declared::new());
        let key = Bytes::from_static(b"a");
        let memory = Memory::node(&shared, 1);
        let mut overlay = Overlay::new(&*memory);
        for text in ["x", "y"] {
            let found = overlay.row(Space::Delivery, &key).unwrap();
            let (revision, before) = found.unzip();
            let mut value = before.unwrap_or_default().to_vec();
            value.extend(text.as_bytes());
            let condition = Precondition::Row(Space::Delivery, key.clone(), revision);
            overlay.add((
                vec![condition],
                vec![Change::PutRow(Space::Delivery, key.clone(), value.into())],
            ));
        }
        let (conditions, changes) = overlay.writes();
        assert_eq!(conditions, [Precondition::Row(Space::Delivery, key.clone(), None)]);
        assert_eq!(changes, [Change::PutRow(Space::Delivery, key, "xy".into())]);
    }
}
