//! Whose a host is: those of its labels that are dimensions. All that runs there has them, too.

use crate::{
    Resource,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
};

/// The dimension labels of what comes from a host: its own, and all of its project, if it has one.
#[must_use]
pub fn dimensions(host: &Resource, state: &DeclaredState) -> Labels {
    let own = host.labels.iter().filter(|(name, _)| DIMENSIONS.contains(&name.as_str()));
    let mut labels: Labels = own.map(|(name, value)| (name.clone(), value.clone())).collect();
    if let Some(project) = labels.remove("project") {
        // Nothing belongs to a project that is gone.
        labels.extend(state.project_labels(&project));
    }
    labels
}
