//! Services in containers: what a host reports of them, and how exporters name them.

use super::{ERROR_MAX, ITEMS_MAX, TEXT_MAX, truncate_text};
use crate::{
    Name,
    monitor::host_of,
    spec::{APPLICATION_PROGRAM, CONTAINER_PARAMETER, Exporter},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// Ends the host name that stands for a service: `shop-db.container`.
pub const CONTAINER_DOMAIN: &str = ".container";
const MAX_SERVICES: usize = 200;

/// The part of a host's report that is about its containers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ContainerReport {
    /// The host has an engine, and root has not allowed its socket.
    pub needs_permission: bool,
    /// Those that run.
    pub services: Vec<ContainerService>,
    /// Exporters whose container was removed or has completed, and has had no successor.
    pub orphans: Vec<String>,
    /// For those of them that check a log: its service, which only a file on the host names. Level 8.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub orphaned_logs: BTreeMap<String, String>,
}

/// A container, or all containers of one Compose service.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ContainerService {
    pub name: String,
    /// The names of its containers, where they differ. An exporter may use one of these instead.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// Without registry, path and tag: `postgres`.
    pub image: String,
    /// The ports of the host that lead to it.
    pub published: Vec<u16>,
    /// Its labels say that it is to be scraped.
    pub is_application: bool,
    /// Why the agent does not connect to it.
    pub problem: Option<String>,
}

impl ContainerReport {
    pub(super) fn bound(&mut self) {
        self.services.retain(|it| it.name.parse::<Name>().is_ok());
        self.services.sort_by_key(|it| !it.is_application);
        self.services.truncate(MAX_SERVICES);
        for it in &mut self.services {
            it.image = truncate_text(&it.image, TEXT_MAX);
            it.aliases.retain(|name| name.parse::<Name>().is_ok());
            it.aliases.truncate(ITEMS_MAX);
            it.published.truncate(ITEMS_MAX);
            it.problem = it.problem.as_deref().map(|text| truncate_text(text, ERROR_MAX));
        }
        self.orphans.retain(|it| it.parse::<Name>().is_ok());
        self.orphans.truncate(MAX_SERVICES);
        self.orphaned_logs
            .retain(|name, service| self.orphans.contains(name) && service.parse::<Name>().is_ok());
    }
}

/// `shop-db.container:5432`: a port of a service on the exporter's own host.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContainerAddress {
    pub service: String,
    pub port: u16,
}

impl ContainerAddress {
    /// Reads the server of an address or URL.
    #[must_use]
    pub fn within(text: &str) -> Option<Self> {
        let host = host_of(text);
        let service: Name = host.strip_suffix(CONTAINER_DOMAIN)?.parse().ok()?;
        let (_, rest) = text.split_once(&format!("{host}:"))?;
        let port = rest.split(['/', '?', '#']).next()?.parse().ok()?;
        Some(Self { service: service.to_string(), port })
    }
}

impl fmt::Display for ContainerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{CONTAINER_DOMAIN}:{}", self.service, self.port)
    }
}

impl Exporter {
    /// The values of its flags and variables, one of which is usually its server's address.
    pub fn settings(&self) -> impl Iterator<Item = &str> {
        self.parameters.values().chain(self.environment.values()).map(String::as_str)
    }

    /// The service in a container that it reads.
    #[must_use]
    pub fn container(&self) -> Option<String> {
        if self.program == APPLICATION_PROGRAM {
            return self.parameters.get(CONTAINER_PARAMETER).cloned();
        }
        self.settings().find_map(ContainerAddress::within).map(|it| it.service)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_server_of_an_address_names_a_container() {
        for (text, expected) in [
            ("shop_db.container:5432/postgres?sslmode=disable", Some("shop_db.container:5432")),
            ("redis://ann@cache.container:6379", Some("cache.container:6379")),
            ("http://db.container.example:80", None),
            ("http://proxy:80/db.container:80", None),
            ("db.container", None),
            (".container:80", None),
        ] {
            let address = ContainerAddress::within(text).map(|it| it.to_string());
            assert_eq!(address.as_deref(), expected, "{text}");
        }
    }
}
