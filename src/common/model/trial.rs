//! A trial runs an exporter once before it is declared, to learn whether it can log in to its server.

use crate::{NodeId, spec::Exporter};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_base::redact::Secret;

/// Runs a trial on a node.
pub type RunTrial = Arc<dyn Fn(NodeId, &Trial) -> BoxFuture<'static, TrialResult> + Send + Sync>;

#[derive(Debug)]
pub struct Trial {
    pub exporter: Exporter,
    /// The values of its secrets, by their names.
    pub secrets: BTreeMap<String, Secret<String>>,
    /// The metric that is above 0 after a login; `None` if a successful scrape shows that.
    pub up_metric: Option<String>,
    /// The query for the first of its remote targets; empty if it has none.
    pub query: String,
}

/// The texts have no secrets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TrialResult {
    Up,
    /// The server counts as up, but the exporter has logged this error, such as a missing privilege.
    Partial(String),
    Failed(String),
    /// Why the exporter could not be run.
    Untried(String),
}
