//! The packs of `bundles/packs`. A cluster may have more, or replace some: see [`Packs`](super::Packs).

use super::Pack;
use serde_json::Value;
use std::{
    error::Error,
    sync::{Arc, LazyLock},
};

macro_rules! files {
    ($($name:literal)*) => {
        [$(($name, include_str!(concat!("../../../bundles/packs/", $name, ".yaml")))),*]
    };
}

/// In display order.
static FILES: &[(&str, &str)] = &files!(
    "node" "windows" "http" "job" "push" "tcp" "icmp" "dns" "certificate" "mysqld" "postgres"
    "redis" "mongodb" "elasticsearch" "nginx" "apache" "haproxy" "rabbitmq" "kafka" "java" "process"
    "systemd" "check" "containers" "application" "snmp" "endpoint" "requests"
);

/// Name and text of each.
pub(crate) fn files() -> impl Iterator<Item = (&'static str, &'static str)> {
    FILES.iter().copied()
}

/// Through JSON, as a stored pack is read: the YAML reader would be compiled again for each type within a pack.
pub(crate) fn parse(text: &str) -> Result<Pack, Box<dyn Error>> {
    Ok(serde_json::from_value(serde_saphyr::from_str::<Value>(text)?)?)
}

#[must_use]
pub fn all() -> &'static [Arc<Pack>] {
    static PACKS: LazyLock<Vec<Arc<Pack>>> = LazyLock::new(|| {
        let read = |(name, text): (&str, &str)| {
            // Cannot fail: a test parses each file.
            let pack = parse(text).map(Arc::new);
            pack.inspect_err(|error| tracing::error!(%error, "bundles/packs/{name}.yaml")).ok()
        };
        files().filter_map(read).collect()
    });
    &PACKS
}

#[must_use]
pub fn get(name: &str) -> Option<&'static Pack> {
    all().iter().find(|pack| pack.name.as_str() == name).map(|pack| &**pack)
}
