//! Finds services on hosts that a pack could monitor, and that are not monitored yet.

use super::{DetectedService, Packs, find::in_containers, found};
use std::{
    collections::BTreeSet,
    sync::{Arc, OnceLock},
};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    host::{Choice, Listening, Report},
    spec::{Exporter, Host},
};

/// What the cluster monitors, computed lazily.
pub struct Coverage {
    state: Arc<DeclaredState>,
    packs: Arc<Packs>,
    exporters: OnceLock<Vec<DeclaredExporter>>,
    /// Addresses of targets.
    targets: OnceLock<BTreeSet<String>>,
}

struct DeclaredExporter {
    spec: Exporter,
    /// The hosts that run it, or did before it moved to the nodes.
    hosts: Choice,
    container: Option<String>,
}

impl DeclaredExporter {
    fn reads(&self, found: &DetectedService) -> bool {
        match (&self.container, &found.container) {
            (Some(own), Some(service)) => *own == service.name,
            (None, Some(service)) => service.published.iter().any(|port| self.has_port(*port)),
            (own, None) => own.is_none(),
        }
    }

    fn has_port(&self, port: u16) -> bool {
        let suffix = format!(":{port}");
        self.spec.settings().flat_map(|it| it.split('/')).any(|it| it.ends_with(&suffix))
    }
}

impl Coverage {
    #[must_use]
    pub fn of(state: Arc<DeclaredState>, packs: Arc<Packs>) -> Self {
        Self { state, packs, exporters: OnceLock::new(), targets: OnceLock::new() }
    }

    /// The services of a host that are not monitored.
    #[must_use]
    pub fn missing(&self, host: &Resource, report: &Report) -> Vec<DetectedService> {
        let contained = in_containers(&self.packs, &report.containers.services);
        let by_image = contained.iter().filter(|it| !it.is_application());
        let published: BTreeSet<u16> =
            by_image.flat_map(|it| &it.container).flat_map(|it| &it.published).copied().collect();
        let listening = report.listening.iter().filter(|it| !published.contains(&it.port));
        let listening: Vec<Listening> = listening.cloned().collect();
        let address = host.spec::<Host>().and_then(|spec| spec.address.parse().ok());
        let mut found =
            address.map(|address| found(&self.packs, &listening, address)).unwrap_or_default();
        found.extend(contained);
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
            return exporters
                .any(|it| it.spec.program == program && it.hosts.takes(host) && it.reads(found));
        }
        // A target may name the host by its address or by its name.
        let of_host = |address: &String| {
            let port = address.rsplit_once(':').map_or("", |(_, port)| port);
            let named = format!("{}:{port}", host.name);
            self.targets().contains(address) || self.targets().contains(&named)
        };
        found.values.values().any(of_host)
    }

    fn exporters(&self) -> &[DeclaredExporter] {
        self.exporters.get_or_init(|| {
            self.state
                .specs::<Exporter>()
                .map(|spec| {
                    let hosts = spec.hosts.iter().chain(&spec.moved_from).cloned().collect();
                    let spec = Exporter { hosts, ..spec.clone() };
                    DeclaredExporter { hosts: Choice::of(&spec), container: spec.container(), spec }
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
