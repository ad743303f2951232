//! Exporters on hosts: the available programs, and the state of the running ones.

use super::{deployments::ObservedDeployment, version_rollouts::ObservedRenewal};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_admission::programs;
use watchkeep_model::{
    host::{ExporterReport, ExporterState},
    spec::RoleName,
};
use watchkeep_web::{error::Problem, extract::ScopedDeps, lenient, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Viewer), routes!(exporter_programs))
}

/// The state of an exporter on one host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ObservedExporter {
    state: ExporterState,
    /// The version of its program; empty while there is none.
    version: String,
    /// Since when it is in this state; RFC 3339.
    since: String,
    /// When it was first scraped, as its agent reports; RFC 3339. None = not yet.
    first_scrape: Option<String>,
    /// Where it listens, on the host's loopback.
    port: Option<u16>,
    /// The last error. Only for operators, since it may quote the log.
    error: Option<String>,
    /// The end of its log, the oldest line first. Only for operators, and only in responses about hosts.
    log: Vec<String>,
}

impl ObservedExporter {
    /// Includes the error and the log only if the client `reads_logs`.
    pub fn new(report: ExporterReport, reads_logs: bool) -> Self {
        Self {
            state: report.state,
            version: report.version,
            since: report.since.to_string(),
            first_scrape: report.scraped.map(|at| at.to_string()),
            port: report.port,
            error: report.error.filter(|_| reads_logs),
            log: if reads_logs { report.log } else { Vec::new() },
        }
    }
}

/// The state of an exporter on all of its hosts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OnHosts {
    /// By host name; `null` = that host has not reported on it yet.
    #[serde(deserialize_with = "lenient::unread")]
    pub(crate) hosts: BTreeMap<String, Option<ObservedExporter>>,
    /// Its state on the nodes, by node name, if it runs there.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(deserialize_with = "lenient::unread")]
    pub(crate) nodes: BTreeMap<String, Option<ObservedExporter>>,
    /// Hosts that are named and have not enrolled.
    pub missing: Vec<String>,
    /// Its deployment to more hosts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deployment: Option<ObservedDeployment>,
    /// The rollout of a newer version of its program, or why the last one failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renewal: Option<ObservedRenewal>,
}

/// A program that hosts can run.
#[derive(Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct ExporterProgram {
    /// As a spec names it.
    name: String,
    /// What it is for.
    title: String,
    /// The newest first.
    versions: Vec<ProgramVersion>,
    /// Its usual port.
    port: Option<u16>,
    /// Flags that are often given, with examples.
    parameters: BTreeMap<String, String>,
    /// Variables that are often given, with examples.
    environment: BTreeMap<String, String>,
    /// Variables in which it takes a password.
    secrets: Vec<String>,
}

/// One version of a program.
#[derive(Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct ProgramVersion {
    /// As its makers write it.
    version: String,
    /// For which machines: `amd64`, `arm64`, `any`.
    machines: Vec<String>,
}

/// The exporters in the cluster's bundles.
#[utoipa::path(get, path = "/api/v1/exporter-programs", tag = "hosts",
    responses((status = 200, description = "By name", body = Vec<ExporterProgram>)))]
async fn exporter_programs(
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<Vec<ExporterProgram>>, Problem> {
    let version = |(version, machines)| ProgramVersion { version, machines };
    let program = |it: programs::Program| ExporterProgram {
        name: it.name,
        title: it.title,
        versions: it.versions.into_iter().map(version).collect(),
        port: it.form.port,
        parameters: it.form.parameters,
        environment: it.form.environment,
        secrets: it.form.secrets,
    };
    let found = programs::exporters(&deps.store)?;
    Ok(axum::Json(found.into_iter().map(program).collect()))
}
