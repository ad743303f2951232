//! The node that a service was registered on through the catalogue. It exists only as labels of its targets. Pure.

use watchkeep_model::{Resource, label::Labels};

const NAME: &str = "consul_node";
const ADDRESS: &str = "consul_node_address";
/// Marks a service without an address of its own, which moves with its node.
pub(super) const FOLLOWS_NODE: &str = "consul_follows_node";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Node {
    pub(super) name: String,
    pub(super) address: String,
}

impl Node {
    /// `None` if the target was not registered through the catalogue.
    pub(super) fn of(target: &Resource) -> Option<Self> {
        let label = |name: &str| target.labels.get(name).cloned();
        Some(Self { name: label(NAME)?, address: label(ADDRESS)? })
    }

    pub(super) fn labels(&self) -> Labels {
        [(NAME.to_owned(), self.name.clone()), (ADDRESS.to_owned(), self.address.clone())].into()
    }
}

/// Whether a target was registered on this node. Consul ignores the letter case.
pub(super) fn is_on(target: &Resource, node: &str) -> bool {
    target.labels.get(NAME).is_some_and(|name| name.eq_ignore_ascii_case(node))
}
