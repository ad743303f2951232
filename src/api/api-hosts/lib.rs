//! Routes for what is monitored: hosts, exporters, jobs, packs, discovery sources and the Consul API.

pub mod consul;
mod default_project;
mod deployment_check;
mod deployments;
mod endpoint_trial;
pub mod exporters;
mod found;
pub mod hosts;
mod http_sd;
mod install;
mod install_windows;
mod jobs;
mod monitor_changes;
mod pack_add;
mod pack_alerts;
mod pack_edit;
mod pack_jobs;
mod pack_list;
mod pack_remove;
mod pack_trial;
mod pack_update;
mod packs;
mod retirement;
mod source_pulls;
mod sources;
mod trial_request;
mod version_rollouts;
mod versions;
mod website_trial;

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        deployment_check::DeploymentHost,
        deployments::{DeploymentPlan, ObservedDeployment},
        endpoint_trial::{EndpointFinding, EndpointTrialResult},
        exporters::OnHosts,
        found::FoundService,
        hosts::ObservedHost,
        install::HostInstaller,
        jobs::{JobReport, JobStatus},
        pack_alerts::MissingAlerts,
        pack_edit::ServiceForm,
        pack_list::{PackField, PackLine, PackService},
        pack_trial::{LoginFinding, LoginTrial},
        packs::MonitorOutcome,
        retirement::{Retirement, RetirementItem},
        source_pulls::{ObservedSource, SourceState},
        version_rollouts::{ObservedRenewal, Waves},
        versions::{WaysBack, WentBack},
    };
}

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        consul::routes,
        deployments::routes,
        exporters::routes,
        http_sd::routes,
        install::routes,
        install_windows::routes,
        jobs::routes,
        monitor_changes::routes,
        pack_alerts::routes,
        pack_edit::routes,
        pack_list::routes,
        pack_update::routes,
        pack_add::routes,
        pack_remove::routes,
        retirement::routes,
        version_rollouts::routes,
        endpoint_trial::routes,
        website_trial::routes,
        source_pulls::routes,
        sources::routes,
        versions::routes,
    ])
}
