//! Declared state → the files and process specs of one node. Pure: no I/O, no clock, no
//! randomness, no name lookups; the same state gives the same bytes whatever the order in which
//! it was written.
//!
//! ```text
//! DeclaredState ─┐
//! NodeId ────────┼─► render ─► Rendered { components: files, live files, process, checks, reload }
//! NodeFacts ─────┘
//! ```
//!
//! Called by `admission` (what would this change do?) and `reconcile` (make it so).

#[cfg(any(test, feature = "test-util"))]
pub mod checkers;
pub mod cross_target;
pub mod facts;
#[cfg(any(test, feature = "test-util"))]
pub mod fixture;
pub mod garage;
pub mod grafana;
pub mod host_probes;
pub mod known;
pub mod limits;
pub mod node_exporter;
pub mod placement;
pub mod rendered;
pub mod requests;
pub mod routing;
pub mod rule_tests;
pub mod scrape_pools;
pub mod scrape_timing;
pub mod scrape_urls;
pub mod snmp_exporter;
pub mod suppression;
pub mod thanos;
pub mod thresholds;
pub mod website_checks;

mod alertmanager;
mod blackbox_exporter;
mod claims;
mod dependencies;
pub mod exemptions;
mod expression_check;
mod heartbeat;
mod muted_parents;
mod parts;
mod process;
mod prometheus;
mod region_rules;
mod rules;
mod secrets;
mod share;
mod target_index;
mod targets;
mod web_config;
pub mod yaml;

#[cfg(test)]
pub(crate) mod tests;

pub use alertmanager::ALERTMANAGER;
pub use blackbox_exporter::{ENCODED_ADDRESS, has_module};
pub use claims::{job_of_pool, keep_dimensions, may_claim};
pub use dependencies::START_DELAY_FLAG;
pub use expression_check::expressions;
pub use facts::{Build, CertificatePaths, DiskCap, Login, NodeFacts};
pub use known::ComponentKind;
pub use muted_parents::muted_parents;
pub use placement::{Placement, Replica};
pub use prometheus::{PROMETHEUS, entry};
pub use region_rules::TOTALS as REGION_TOTALS;
pub use rendered::{
    Check, CheckArgument, Component, File, Missing, ProgramState, Reload, Rendered, SecretWrapper,
};
pub use rule_tests::{ScratchCheck, rule_test};
pub use share::is_moving;
pub use web_config::PROBER;

use process::Frame;
use watchkeep_model::{
    Kind, NodeId,
    cluster::{DeclaredState, Member},
    person::has_subscribers,
    resource::Key,
    spec::KindSpec,
    spec::Settings,
};

/// Label of a project-less series of our own components and the name of their scrape job. No
/// scrape job may be declared under it.
pub const OWN_JOB: &str = watchkeep_model::monitor::OWN_JOB;

/// The scrape job of hosts with an agent. No declared one can have this name.
const HOSTS_JOB: &str = "watchkeep:hosts";

/// The scrape job for what belongs to a project on those hosts. It is separate, so that the job above can drop the
/// label `project`, which an exporter without a project must not claim.
const EXPORTERS_JOB: &str = "watchkeep:exporters";

/// The scrape job of exporters that run on the nodes. Each Prometheus scrapes only those of its own node: they fail
/// together with it, and its partner has its own.
const CENTRAL_JOB: &str = "watchkeep:central";

/// Kinds that rendering never reads: a change of theirs alone leaves every file as it is. The one exception, which
/// [`surely_same`] checks, is whether any contact subscribes to alerts.
pub const NOT_READ: &[Kind] = &[
    Kind::Department,
    Kind::Contact,
    Kind::Source,
    Kind::RuleTest,
    Kind::Dashboard,
    Kind::Secret,
    Kind::Channel,
    Kind::Rotation,
    Kind::Silence,
    Kind::Maintenance,
    Kind::StatusPage,
    Kind::Role,
    Kind::User,
    Kind::Token,
];

/// A quick test that `new` renders like `old`: both share everything that rendering reads. `false` does not mean that
/// the results differ.
#[must_use]
pub fn surely_same(old: &DeclaredState, new: &DeclaredState) -> bool {
    let read = Kind::ALL.iter().filter(|kind| !NOT_READ.contains(kind));
    let read: Vec<Kind> = read.copied().collect();
    old.meta == new.meta
        && old.members == new.members
        && old.shares(new, &read)
        && has_subscribers(old) == has_subscribers(new)
}

/// Why a state cannot be rendered.
#[derive(Debug, thiserror::Error)]
pub enum RenderError {
    /// The node is not a member of the cluster.
    #[error("node {node} is not a member of the cluster")]
    UnknownNode { node: NodeId },
    /// A stored object does not have the shape of its kind: written by a newer version.
    #[error("{key} cannot be read; was it written by a newer version?")]
    Spec { key: Key, source: serde_json::Error },
    /// A file cannot be written as YAML or JSON.
    #[error("cannot write {file}: {reason}")]
    Encode {
        /// Relative path of the file.
        file: String,
        reason: String,
    },
}

/// Renders the components that `node` runs for this state, on a machine with these facts. Those whose build is not
/// installed are listed in [`Rendered::missing`], and the others are still rendered.
///
/// # Errors
/// [`RenderError`]; nothing is rendered then, and what runs should be left as it is.
pub fn render(
    state: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
) -> Result<Rendered, RenderError> {
    let member = state.members.get(&node).ok_or(RenderError::UnknownNode { node })?;
    let context = Context {
        state,
        member,
        facts,
        settings: settings(state)?,
        placement: Placement::of(state),
    };
    let mut rendered = Rendered::default();
    for known in known::ALL {
        match context.is_off(known) {
            false => (known.add)(&context, &mut rendered)?,
            true => rendered.missing.extend(known.unused_declarations(state)),
        }
    }
    Ok(rendered)
}

/// Unreadable settings stop the rendering: with the defaults, Prometheus could delete data.
fn settings(state: &DeclaredState) -> Result<&Settings, RenderError> {
    state.get(Kind::Settings, "default").map_or_else(|| Ok(state.settings()), spec)
}

/// The inputs that all parts of rendering share.
struct Context<'a> {
    state: &'a DeclaredState,
    member: &'a Member,
    facts: &'a NodeFacts,
    settings: &'a Settings,
    placement: Placement,
}

impl Context<'_> {
    /// Whether a component is switched off, because the site runs its own.
    fn is_off(&self, known: &ComponentKind) -> bool {
        self.facts.off.contains(known.build)
    }

    /// Server name in the certificates of role `component`, shared by all nodes: peers are
    /// dialled by address.
    fn component_server_name(&self) -> String {
        format!("component.{}.wk", self.state.meta.cluster_id)
    }
}

impl Rendered {
    fn add<'a>(
        &mut self,
        frame: Result<Frame<'a>, Missing>,
        component: impl FnOnce(&Frame<'a>) -> Result<Component, RenderError>,
    ) -> Result<(), RenderError> {
        match frame {
            Ok(frame) => {
                let component = component(&frame)?;
                self.components.insert(component.name.clone(), component);
            }
            Err(missing) => self.missing.push(missing),
        }
        Ok(())
    }
}

fn spec<T: KindSpec>(resource: &watchkeep_model::Resource) -> Result<&T, RenderError> {
    resource.try_spec().map_err(|source| RenderError::Spec { key: resource.key(), source })
}
