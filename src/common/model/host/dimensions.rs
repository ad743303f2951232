//! The dimension labels of a host, which say who owns it. An exporter without a project inherits them,
//! unless it polls other machines.

use crate::{
    Resource,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
};

/// The labels for a host's series: its own dimensions, and those of its project, if it has one.
#[must_use]
pub fn dimensions(host: &Resource, state: &DeclaredState) -> Labels {
    of_labels(&host.labels, state)
}

pub(crate) fn of_labels(of_host: &Labels, state: &DeclaredState) -> Labels {
    let own = of_host.iter().filter(|(name, _)| DIMENSIONS.contains(&name.as_str()));
    let mut labels: Labels = own.map(|(name, value)| (name.clone(), value.clone())).collect();
    if let Some(project) = labels.remove("project") {
        // A deleted project gives no labels, not even `project`.
        labels.extend(state.project_labels(&project));
    }
    labels
}
