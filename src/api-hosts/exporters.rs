//! Exporters on hosts: which programs there are for them, and how they do.

use super::{deployments::ObservedDeployment, version_rollouts::ObservedRenewal};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_admission::programs;
use watchkeep_model::{
    host::{ExporterReport, ExporterState},
    spec::RoleName,
};
use watchkeep_web::{error::Problem, extract::ScopedDeps, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Viewer), routes!(exporter_programs))
}

/// How an exporter does on one host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ObservedExporter {
    /// How it does.
    state: ExporterState,
    /// Of its program; empty while there is none.
    version: String,
    /// Since when it is in this state; RFC 3339.
    since: String,
    /// When it was first scraped; RFC 3339. Nothing = not yet, as far as its agent says.
    first_scrape: Option<String>,
    /// Where it listens, on the host's loopback.
    port: Option<u16>,
    /// What went wrong last, for operators: it may repeat the log.
    error: Option<String>,
    /// The end of its log, for operators, the oldest line first. Only in answers about hosts.
    log: Vec<String>,
}

impl ObservedExporter {
    /// As somebody sees it who reads logs, or does not.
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

/// An exporter, wherever it is to run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct OnHosts {
    /// By the host's name; `null` = that host has not said anything of it yet.
    pub hosts: BTreeMap<String, Option<ObservedExporter>>,
    /// How it does on nodes, by their names, if it is to run there.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub nodes: BTreeMap<String, Option<ObservedExporter>>,
    /// Hosts that are named and have not enrolled.
    pub missing: Vec<String>,
    /// How it comes to more hosts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deployment: Option<ObservedDeployment>,
    /// How a newer version of its program comes to hosts, or why the last one did not.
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
    /// The port that is known for it.
    port: Option<u16>,
    /// Flags that are often given, with examples.
    parameters: BTreeMap<String, String>,
    /// Variables that are often given, with examples.
    environment: BTreeMap<String, String>,
    /// Variables in which it takes a password.
    secrets: Vec<String>,
}

/// One version of it.
#[derive(Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct ProgramVersion {
    /// As its origin spells it.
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
