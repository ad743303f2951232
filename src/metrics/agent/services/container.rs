//! What the engine's description of a container means. Labels may come with an image, so they choose a port and a path,
//! but never a machine.

use crate::checks::containers::engine::{ContainerState, HostConfig};
use serde::{Deserialize, de::IgnoredAny};
use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv4Addr, UdpSocket},
};

/// Tasks of Kubernetes and Swarm, which get a new name at each start.
const TASK_LABELS: [&str; 2] = ["io.kubernetes.pod.name", "com.docker.swarm.task.id"];

/// Without the environment, which holds passwords.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct Container {
    name: String,
    state: ContainerState,
    config: Config,
    host_config: HostConfig,
    network_settings: NetworkSettings,
    /// It [may have completed](Self::may_have_completed), and nobody stopped it.
    #[serde(skip)]
    pub(super) has_completed: bool,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Config {
    image: String,
    labels: Option<BTreeMap<String, String>>,
    exposed_ports: Option<BTreeMap<String, IgnoredAny>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct NetworkSettings {
    networks: Option<BTreeMap<String, Network>>,
    ports: Option<BTreeMap<String, Option<Vec<Binding>>>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Binding {
    host_port: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Network {
    #[serde(rename = "IPAddress")]
    address: String,
    #[serde(rename = "IPPrefixLen")]
    prefix: u32,
    #[serde(rename = "Gateway")]
    gateway: String,
    #[serde(rename = "Aliases")]
    aliases: Option<Vec<String>>,
}

impl Container {
    fn label(&self, name: &str) -> Option<&str> {
        self.config.labels.as_ref()?.get(name).map(|it| it.trim())
    }

    fn is_set(&self, label: &str) -> bool {
        self.label(label).is_some_and(|it| it.eq_ignore_ascii_case("true"))
    }

    /// Which replica of a Compose service it is.
    pub(super) fn number(&self) -> Option<u32> {
        self.label("com.docker.compose.container-number")?.parse().ok()
    }

    pub(super) fn name(&self) -> String {
        self.name.trim_matches(|c: char| !c.is_ascii_alphanumeric()).to_lowercase()
    }

    /// Its project and service. An image can bring these labels, so they count only with the name or the alias that
    /// Compose gives.
    pub(super) fn compose(&self) -> Option<(&str, &str)> {
        let project = self.label("com.docker.compose.project")?;
        let service = self.label("com.docker.compose.service")?;
        let number = self.number()?;
        let has_name = ['-', '_'].iter().any(|it| {
            self.name().eq_ignore_ascii_case(&format!("{project}{it}{service}{it}{number}"))
        });
        let networks = self.network_settings.networks.iter().flat_map(BTreeMap::values);
        let has_alias = networks.flat_map(|it| it.aliases.iter().flatten()).any(|it| it == service);
        (has_name || has_alias).then_some((project, service))
    }

    /// The name that its successors have, too.
    pub(super) fn service(&self) -> String {
        match self.compose() {
            Some((project, service)) => format!("{project}-{service}").to_lowercase(),
            None => self.name(),
        }
    }

    pub(crate) fn is_named(&self, name: &str) -> bool {
        !self.is_transient() && (self.service() == name || self.name() == name)
    }

    pub(super) fn is_transient(&self) -> bool {
        self.is_set("com.docker.compose.oneoff")
            || TASK_LABELS.iter().any(|it| self.label(it).is_some())
    }

    pub(super) fn is_running(&self) -> bool {
        self.state.status == "running"
    }

    /// An application that has ended with 0, and that the engine does not start again.
    pub(super) fn may_have_completed(&self) -> bool {
        self.is_application()
            && self.state.has_ended()
            && self.state.exit_code == 0
            && !self.host_config.restarts_always()
    }

    /// In Unix seconds.
    pub(super) fn finished_at(&self) -> Option<i64> {
        self.state.finished_at.parse().ok().map(jiff::Timestamp::as_second)
    }

    /// Follows its name in a sentence.
    pub(super) fn why_not_running(&self) -> String {
        let ContainerState { status, exit_code, oom_killed, .. } = &self.state;
        let is_at_limit = *oom_killed && self.host_config.memory > 0;
        let cause = if is_at_limit { ": killed at its memory limit" } else { "" };
        match status.as_str() {
            "paused" => "is paused".to_owned(),
            "created" | "configured" => "has not started".to_owned(),
            "restarting" => format!("keeps restarting (exit code {exit_code}){cause}"),
            _ => format!("has stopped (exit code {exit_code}){cause}"),
        }
    }

    /// As in the engine's list, and in the metrics of the containers.
    pub(super) fn listed_name(&self) -> &str {
        self.name.trim_start_matches('/')
    }

    pub(super) fn is_listed_as(&self, name: &str, state: &str) -> bool {
        self.listed_name() == name && self.is_running() == (state == "running")
    }

    pub(super) fn is_application(&self) -> bool {
        self.is_set("prometheus.io/scrape")
    }

    pub(super) fn unit(&self) -> Option<&str> {
        self.label("PODMAN_SYSTEMD_UNIT")
    }

    /// `registry:5000/library/postgres:17@sha256:…` → `postgres`
    pub(super) fn image(&self) -> &str {
        let last = self.config.image.rsplit('/').next().unwrap_or_default();
        last.split([':', '@']).next().unwrap_or_default()
    }

    fn exposed(&self) -> Vec<u16> {
        let ports = self.config.exposed_ports.iter().flat_map(BTreeMap::keys);
        ports.filter_map(|it| it.strip_suffix("/tcp")?.parse().ok()).collect()
    }

    pub(super) fn published(&self) -> Vec<u16> {
        if self.has_host_network() {
            return self.exposed();
        }
        let bindings = self.network_settings.ports.iter().flat_map(BTreeMap::values);
        bindings.flatten().flatten().filter_map(|it| it.host_port.parse().ok()).collect()
    }

    /// The port and path of its metrics.
    pub(super) fn endpoint(&self) -> Result<(u16, String), String> {
        if !self.is_application() {
            return Err("it lacks the label prometheus.io/scrape=true".to_owned());
        }
        let port = match (self.label("prometheus.io/port"), self.exposed().as_slice()) {
            (Some(port), _) => port.parse::<u16>().ok().filter(|it| *it > 0),
            (None, [only]) => Some(*only),
            (None, _) => None,
        };
        let port = port.ok_or("its label prometheus.io/port must be the number of a port")?;
        let path = self.label("prometheus.io/path").unwrap_or("/metrics");
        // Without the slash, a path could continue the URL's host.
        if !path.starts_with('/') || !path.bytes().all(|it| it.is_ascii_graphic()) {
            return Err("its label prometheus.io/path must be like /metrics".to_owned());
        }
        Ok((port, path.to_owned()))
    }

    pub(super) fn has_host_network(&self) -> bool {
        self.host_config.network_mode == "host"
    }

    /// The id or name of the container whose network it has joined.
    pub(super) fn network_owner(&self) -> Option<&str> {
        self.host_config.network_mode.strip_prefix("container:")
    }

    pub(super) fn bridge_addresses(&self) -> Vec<IpAddr> {
        let networks = self.network_settings.networks.iter().flat_map(BTreeMap::values);
        networks.filter_map(Network::bridge_address).collect()
    }
}

impl Network {
    /// The container's address, if this host is the network's gateway. In other networks, such as macvlan, overlay
    /// and rootless ones, the same address may lead from here to another machine.
    fn bridge_address(&self) -> Option<IpAddr> {
        let address: Ipv4Addr = self.address.parse().ok()?;
        // An internal network names no gateway; its bridge has the first address.
        let subnet = address.to_bits() & !u32::MAX.checked_shr(self.prefix).unwrap_or(0);
        let gateway: Ipv4Addr = self.gateway.parse().unwrap_or(Ipv4Addr::from_bits(subnet | 1));
        // This only looks up the route; nothing is sent.
        let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
        socket.connect((address, 1)).ok()?;
        let source = socket.local_addr().ok()?.ip();
        (source == IpAddr::V4(gateway) && address != gateway).then_some(IpAddr::V4(address))
    }
}
