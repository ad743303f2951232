//! The messages between nodes before they are a cluster: one request and one reply per connection, each as
//! length-prefixed JSON. Unknown fields are ignored, for compatibility with newer nodes.

use super::record::Record;
use crate::{
    data_key::DataKey,
    join::{JoinRequest, JoinResponse},
};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};
use std::collections::BTreeMap;
use watchkeep_model::{NodeId, cluster::Member, level::FIRST_RELEASE};

/// How a node introduces itself, on both sides of a probe.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Hello {
    /// Its own entry in its list.
    pub(super) entry: String,
    /// Its whole list and the cluster's name, for people.
    pub(super) list: Vec<String>,
    pub(super) cluster_name: String,
    pub(super) list_hash: String,
    pub(super) member: Member,
    pub(super) phase: HelloPhase,
    /// The other entries it has reached itself and found blank, by entry.
    pub(super) sees: BTreeMap<String, NodeId>,
    /// Highest feature level that its binary can apply.
    #[serde(default = "first_release")]
    pub(super) level: u32,
    /// Why no new cluster may be founded with it. Any node may be the proposer, so all must know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) founding_obstacle: Option<String>,
}

/// The first release did not send its level.
pub(super) const fn first_release() -> u32 {
    FIRST_RELEASE
}

/// A node's phase of formation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum HelloPhase {
    Blank,
    Prepared { cluster_id: String, proposer: NodeId },
    Committed { cluster_id: String },
}

/// A record and the key that opens it: all that a machine needs to become a node.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Offer {
    pub record: Record,
    /// Opens the CA key in it, and every secret in the store.
    #[serde(serialize_with = "reveal", deserialize_with = "hide")]
    pub data_key: DataKey,
}

/// The only place where the key is sent to another machine. The token has authenticated that machine.
fn reveal<S: Serializer>(key: &DataKey, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(key.to_base64().expose())
}

fn hide<'de, D: Deserializer<'de>>(deserializer: D) -> Result<DataKey, D::Error> {
    let text = watchkeep_base::redact::Secret::new(String::deserialize(deserializer)?);
    DataKey::from_base64(text.expose()).ok_or_else(|| D::Error::custom("no data key"))
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Request {
    Probe(Box<Hello>),
    Propose(Box<Offer>),
    Commit {
        cluster_id: String,
    },
    /// From a machine that found the cluster formed without it.
    Join(Box<JoinRequest>),
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Reply {
    /// The reply to a probe. Has the offer if the caller is listed in a committed record.
    Hello {
        hello: Box<Hello>,
        offer: Option<Box<Offer>>,
    },
    Accepted,
    Refused {
        reason: String,
    },
    Joining(JoinResponse),
}
