//! The containers as they were last read, and where the agent may connect to them.

use super::container::Container;
use crate::checks::containers::engine::Engine;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, Ipv4Addr},
    sync::Arc,
};
use watchkeep_model::host::ContainerService;

/// When each container has completed, by its id.
pub(super) type Completions = BTreeMap<String, Option<i64>>;

#[derive(Default)]
pub(super) struct Inventory {
    pub(super) engine: Option<Arc<Engine>>,
    /// Changes with each boot, and when the engine creates its socket again.
    pub(super) socket_created: Option<i64>,
    /// By id.
    pub(super) containers: BTreeMap<String, Container>,
    /// From root's file.
    pub(super) shared_network: Vec<String>,
    /// From root's file.
    pub(super) must_run: Vec<String>,
    /// The services whose monitors are paused unless they return.
    pub(super) removed: BTreeSet<String>,
    /// They outlast the engine's events, and those of monitored services also a reboot.
    pub(super) completions: Completions,
}

impl Inventory {
    pub(super) fn containers_of(&self, service: &str) -> impl Iterator<Item = &Container> {
        self.containers.values().filter(move |it| it.is_named(service))
    }

    pub(super) fn must_run(&self, service: &str) -> bool {
        self.must_run.iter().any(|it| it.eq_ignore_ascii_case(service))
    }

    /// Whether it is a one-shot service that has done its work.
    pub(super) fn has_completed(&self, service: &str) -> bool {
        let mut own = self.containers_of(service).peekable();
        own.peek().is_some() && own.all(|it| it.has_completed) && !self.must_run(service)
    }

    pub(super) fn completions_of(&self, service: &str) -> Completions {
        let own = self.containers.iter().filter(|(_, it)| it.has_completed && it.is_named(service));
        own.map(|(id, it)| (id.clone(), it.finished_at())).collect()
    }

    /// The running containers of a service, by their numbers; at least one.
    pub(super) fn replicas(&self, service: &str) -> Result<BTreeMap<u32, &Container>, String> {
        if self.engine.is_none() {
            let reason = "the host's containers are not read: start the engine, and run `watchkeep agent allow-containers` there";
            return Err(reason.to_owned());
        }
        let running = Vec::from_iter(self.containers_of(service).filter(|it| it.is_running()));
        let Some((first, others)) = running.split_first() else {
            return Err(self.why_not_running(service));
        };
        // Otherwise chance would decide which of them gets the password.
        if others.iter().any(|it| it.compose().is_none() || it.compose() != first.compose()) {
            return Err(format!("unrelated containers are named {service}: rename one"));
        }
        Ok(running.into_iter().map(|it| (it.number().unwrap_or(1), it)).collect())
    }

    fn why_not_running(&self, service: &str) -> String {
        match self.containers_of(service).min_by_key(|it| (it.has_completed, it.number())) {
            Some(it) => format!("the container {} {}", it.listed_name(), it.why_not_running()),
            None if self.removed.contains(service) => format!(
                "the container of {service} was removed; unless it returns, this monitor is paused after ten minutes"
            ),
            None => format!("no container of {service} exists"),
        }
    }

    /// Of its first replica, so that an exporter's counters come from one server.
    pub(super) fn service_addresses(&self, service: &str) -> Result<Vec<IpAddr>, String> {
        let first = self.replicas(service)?.into_values().next();
        self.addresses(first.ok_or("it has no container")?)
    }

    /// One for each of its networks; at least one. It may listen on only some of them.
    pub(super) fn addresses(&self, container: &Container) -> Result<Vec<IpAddr>, String> {
        let is_shared = container.has_host_network() || container.network_owner().is_some();
        if is_shared && !self.shared_network.iter().any(|it| container.is_named(&it.to_lowercase()))
        {
            return Err(format!(
                "its network is the host's or another container's; to allow that, add \
                 `shared_network = [\"{}\"]` to {}",
                container.service(),
                super::permission::file().display()
            ));
        }
        let owner = self.network_owner(container).map_or(container, |(_, owner)| owner);
        if owner.has_host_network() {
            return Ok(vec![Ipv4Addr::LOCALHOST.into()]);
        }
        Some(owner.bridge_addresses())
            .filter(|it| !it.is_empty())
            .ok_or_else(|| "it has no IPv4 address in a bridge network of this host".to_owned())
    }

    fn network_owner(&self, container: &Container) -> Option<(&String, &Container)> {
        let owner = container.network_owner()?;
        self.containers.iter().find(|(id, it)| *id == owner || it.name() == owner)
    }

    /// The ids of the containers that decide where a service is.
    pub(super) fn ids(&self, service: &str) -> Vec<String> {
        let own = self.containers.iter().filter(|(_, it)| it.is_named(service));
        let with_owners =
            own.flat_map(|(id, it)| [Some(id), self.network_owner(it).map(|(id, _)| id)]);
        with_owners.flatten().cloned().collect()
    }

    pub(super) fn services(&self) -> Vec<ContainerService> {
        let running = self.containers.values().filter(|it| it.is_running() && !it.is_transient());
        let mut aliases: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for container in running.clone().filter(|it| it.name() != it.service()) {
            aliases.entry(container.service()).or_default().insert(container.name());
        }
        let by_name: BTreeMap<_, _> = running.map(|it| (it.service(), it)).collect();
        let service = |(name, it): (String, &Container)| {
            let wrong_label = it.endpoint().err().filter(|_| it.is_application());
            ContainerService {
                aliases: aliases.remove(&name).into_iter().flatten().collect(),
                name,
                image: it.image().to_owned(),
                published: it.published(),
                is_application: it.is_application(),
                problem: self.addresses(it).err().or(wrong_label),
            }
        };
        by_name.into_iter().map(service).collect()
    }
}
