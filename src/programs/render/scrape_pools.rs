//! The declared jobs as Prometheus gets them, for comparing them with another configuration.

use super::{
    Context, NodeFacts, Placement, RenderError, job_of_pool, prometheus::scraping, settings,
    targets,
};
use serde_json::{Map, Value};
use std::path::Path;
use watchkeep_model::{NodeId, cluster::DeclaredState};

/// One `scrape_config` with its targets.
#[derive(Debug, Clone)]
pub struct ScrapePool {
    /// Name of the declared job.
    pub job: String,
    /// The `scrape_config`.
    pub config: Map<String, Value>,
    /// Its `file_sd` file.
    pub targets: Vec<u8>,
}

/// The pools of all declared jobs, as one shard would scrape them.
pub fn scrape_pools(
    state: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
) -> Result<Vec<ScrapePool>, RenderError> {
    let member = state.members.get(&node).ok_or(RenderError::UnknownNode { node })?;
    let settings = settings(state)?;
    let context = Context { state, member, facts, settings, placement: Placement::of(state) };
    let mut files = targets::files(&context)?;
    let pool = |config: Map<String, Value>| {
        let name = config.get("job_name").and_then(Value::as_str).unwrap_or_default();
        let targets = files.remove(&targets::file_name(name)).map(|file| file.bytes.to_vec());
        let job = job_of_pool(name).to_owned();
        ScrapePool { job, config, targets: targets.unwrap_or_default() }
    };
    Ok(scraping::declared(&context, Path::new(""))?.into_iter().map(pool).collect())
}
