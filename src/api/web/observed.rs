//! The response for an object of a kind that has observed state.

use serde::{Deserialize, Serialize};
use watchkeep_model::Resource;

/// A declared object with what is observed of it. The server borrows the object.
#[derive(Debug, Serialize, Deserialize)]
pub struct Observed<O, R = Resource> {
    #[serde(flatten)]
    pub object: R,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed: Option<O>,
}
