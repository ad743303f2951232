//! Checks whether hosts can run an exporter, before it is deployed to any of them.

use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_admission::programs;
use watchkeep_model::{
    Resource,
    host::{Needs, Obstacle, StoredHost},
    spec::{Exporter, HOST_EXPORTER, Host},
};
use watchkeep_observe::prometheus::{self, QueryRequest};
use watchkeep_store::command::Space;
use watchkeep_web::{deps::Deps, error::Problem};

/// For the query that finds the hosts that are down.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// One host of a deployment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct DeploymentHost {
    pub host: String,
    /// Its operating system, as its agent reports it.
    pub os: String,
    pub arch: String,
    /// Its wave, from 1; none = it is left out.
    pub wave: Option<usize>,
    /// Why the exporter cannot run there.
    pub obstacles: Vec<DeploymentObstacle>,
}

/// A reason why an exporter cannot run on a host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct DeploymentObstacle {
    /// `silent`, `down`, `machine`, `port` or `disk`.
    pub what: String,
    /// The subject: `9104 (nginx)`; may be empty.
    pub about: String,
    /// In English.
    pub message: String,
}

/// Each host with the reasons why it cannot run the exporter.
pub(super) async fn check_hosts(
    deps: &Deps,
    (name, spec): (&str, &Exporter),
    chosen: &[Resource],
) -> Result<Vec<DeploymentHost>, Problem> {
    let down = down_hosts(deps).await;
    let programs = programs::exporters(&deps.store)?.into_iter();
    let versions = programs.filter(|it| it.name == spec.program).flat_map(|it| it.versions);
    let machines: Vec<String> = versions.flat_map(|(_, machines)| machines).collect();
    let needs = Needs { exporter: name, port: spec.port, machines: &machines };
    let check = |host: &Resource| -> Result<DeploymentHost, Problem> {
        let agent = host.spec::<Host>().map_or("", |it| &it.agent);
        let row = deps.store.row(Space::Host, agent.as_bytes())?;
        let stored: Option<StoredHost> = row.and_then(|(_, row)| serde_json::from_slice(&row).ok());
        let report = stored.map(|stored| stored.report).unwrap_or_default();
        let obstacle = |it: &Obstacle| DeploymentObstacle {
            what: it.code().to_owned(),
            about: it.about(),
            message: it.to_string(),
        };
        let mut obstacles: Vec<_> = report.obstacles(&needs).iter().map(obstacle).collect();
        obstacles.extend(down.contains(host.name.as_str()).then(|| DeploymentObstacle {
            what: "down".to_owned(),
            about: String::new(),
            message: "Prometheus does not reach it".to_owned(),
        }));
        let host = host.name.to_string();
        Ok(DeploymentHost { host, os: report.os, arch: report.arch, wave: None, obstacles })
    };
    chosen.iter().map(check).collect()
}

/// The hosts that Prometheus cannot reach. Empty if Prometheus does not respond, which is not the hosts' fault.
async fn down_hosts(deps: &Deps) -> BTreeSet<String> {
    let query = format!("up{{job=\"{HOST_EXPORTER}\"}} == 0");
    let series =
        prometheus::series(&deps.replicas(), &QueryRequest::instant(&query), QUERY_TIMEOUT).await;
    let series = series.unwrap_or_default().into_iter();
    series.filter_map(|mut series| series.metric.remove("instance")).collect()
}
