//! Prometheus data sources that an admin has added in Grafana. A declared dashboard cannot use one: it would show this
//! cluster's numbers in place of that source's.

use super::service;
use serde::Deserialize;
use std::collections::BTreeSet;
use watchkeep_render::grafana::is_own_source;
use watchkeep_web::{deps::Deps, error::Problem, extract};

pub(super) const LIST_PATH: &str = "/api/datasources";

#[derive(Deserialize)]
struct Source {
    name: String,
    /// Old versions do not list it.
    #[serde(default)]
    uid: String,
    #[serde(default, rename = "readOnly")]
    is_provisioned: bool,
}

/// Refuses a save that would replace an added source by ours. A source that this Grafana does not have may be
/// replaced: it comes from an export of another Grafana.
pub(super) async fn check_replaced(
    deps: &Deps,
    replaced: &BTreeSet<String>,
) -> Result<(), Problem> {
    if replaced.is_empty() {
        return Ok(());
    }
    let response = service::get(deps, LIST_PATH).await?;
    if !response.status().is_success() {
        let status = response.status();
        return Err(Problem::internal(format!(
            "Grafana's list of data sources has the status {status}"
        )));
    }
    let sources: Vec<Source> = extract::json(response.body())?;
    let declared = deps.unconfined_state();
    let mut added =
        sources.iter().filter(|it| !it.is_provisioned && !is_own_source(&declared, &it.uid));
    match added.find(|it| replaced.contains(&it.uid) || replaced.contains(&it.name)) {
        None => Ok(()),
        Some(source) => Err(Problem::forbidden(format!(
            "a dashboard with the data source `{}` cannot be saved: it would show this cluster's numbers \
             instead. Choose `Prometheus` or a region, and save again",
            source.name
        ))),
    }
}
