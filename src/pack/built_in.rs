//! The packs of `bundles/packs`. A cluster may have more, or replace some: see [`Packs`](super::Packs).

use super::Pack;
use flate2::read::GzDecoder;
use std::{
    io,
    sync::{Arc, LazyLock},
};

macro_rules! files {
    ($($name:literal)*) => {
        [$(($name, include_bytes!(concat!(env!("OUT_DIR"), "/", $name, ".yaml.gz")))),*]
    };
}

/// In the order in which they are shown.
static FILES: &[(&str, &[u8])] = &files!(
    "node" "windows" "http" "job" "push" "tcp" "icmp" "dns" "certificate" "mysqld" "postgres"
    "redis" "mongodb" "elasticsearch" "nginx" "apache" "haproxy" "rabbitmq" "kafka" "java" "process"
    "systemd" "check" "containers" "snmp" "endpoint"
);

/// Name and text of each.
pub(crate) fn files() -> impl Iterator<Item = (&'static str, String)> {
    let text =
        |bytes| io::read_to_string(GzDecoder::new(bytes)).expect("the build script wrote it");
    FILES.iter().map(move |&(name, bytes)| (name, text(bytes)))
}

#[must_use]
pub fn all() -> &'static [Arc<Pack>] {
    static PACKS: LazyLock<Vec<Arc<Pack>>> = LazyLock::new(|| {
        let read = |(name, text): (&str, String)| {
            // A test reads each of them.
            let pack = serde_saphyr::from_str(&text).map(Arc::new);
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
