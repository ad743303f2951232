//! Finds services on hosts that a pack could monitor, and that are not monitored yet.

use super::{DetectedService, Packs, found};
use std::{
    collections::BTreeSet,
    sync::{Arc, OnceLock},
};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    host::{Choice, Listening},
    spec::{Exporter, Host},
};

/// What the cluster monitors, computed lazily.
pub struct Coverage {
    state: Arc<DeclaredState>,
    packs: Arc<Packs>,
    /// Programs, each with the hosts that run it, or did before it moved to the nodes.
    exporters: OnceLock<Vec<(String, Choice)>>,
    /// Addresses of targets.
    targets: OnceLock<BTreeSet<String>>,
}

impl Coverage {
    #[must_use]
    pub fn of(state: Arc<DeclaredState>, packs: Arc<Packs>) -> Self {
        Self { state, packs, exporters: OnceLock::new(), targets: OnceLock::new() }
    }

    /// The services among `listening` on a host that are not monitored.
    #[must_use]
    pub fn missing(&self, host: &Resource, listening: &[Listening]) -> Vec<DetectedService> {
        let address = host.spec::<Host>().and_then(|spec| spec.address.parse().ok());
        let mut found =
            address.map(|address| found(&self.packs, listening, address)).unwrap_or_default();
        // A service without an exporter is scraped at the host's address.
        let is_reachable = |found: &DetectedService| {
            found.pack.program().is_some() || !watchkeep_model::host::is_outbound(host)
        };
        found.retain(|found| is_reachable(found) && !self.has(host, found));
        found
    }

    fn has(&self, host: &Resource, found: &DetectedService) -> bool {
        if let Some(program) = found.pack.program() {
            let mut exporters = self.exporters().iter();
            return exporters.any(|(exporter_program, choice)| {
                exporter_program == program && choice.takes(host)
            });
        }
        // A target may name the host by its address or by its name.
        let of_host = |address: &String| {
            let port = address.rsplit_once(':').map_or("", |(_, port)| port);
            let named = format!("{}:{port}", host.name);
            self.targets().contains(address) || self.targets().contains(&named)
        };
        found.values.values().any(of_host)
    }

    fn exporters(&self) -> &[(String, Choice)] {
        self.exporters.get_or_init(|| {
            self.state
                .specs::<Exporter>()
                .map(|spec| {
                    let hosts = spec.hosts.iter().chain(&spec.moved_from).cloned().collect();
                    (spec.program.clone(), Choice::of(&Exporter { hosts, ..spec.clone() }))
                })
                .collect()
        })
    }

    fn targets(&self) -> &BTreeSet<String> {
        self.targets.get_or_init(|| {
            let lists = self.state.of(Kind::Target).filter_map(|it| it.spec["targets"].as_array());
            lists.flatten().filter_map(|it| it.as_str().map(str::to_owned)).collect()
        })
    }
}
