//! Metrics of free space on the data disk and of certificate expiry. Read at each scrape.

use crate::conf::{PublicConf, TlsMode};
use std::path::{Path, PathBuf};
use watchkeep_peer::{ca, cert};
use watchkeep_telemetry::metrics::{Family, to_f64};

pub struct Machine {
    data_dir: PathBuf,
    /// Expiry of the operator's certificate for the public port, which is read once, at start.
    configured: Option<f64>,
}

impl Machine {
    #[must_use]
    pub fn new(data_dir: &Path, public: &PublicConf) -> Self {
        let configured = public.cert.as_deref().filter(|_| public.tls != TlsMode::Off);
        Self { data_dir: data_dir.to_owned(), configured: configured.and_then(expiry) }
    }

    /// `watchkeep_data_disk_*` and `watchkeep_certificate_*`.
    pub(super) fn families(&self) -> Vec<Family> {
        let mut families = self.disk();
        families.push(Family {
            name: "watchkeep_certificate_expiry_timestamp_seconds",
            help: "When a certificate of this node ends",
            counter: false,
            samples: self
                .certificates()
                .map(|(name, expiry)| (vec![("certificate", name.to_owned())], expiry))
                .collect(),
        });
        families
    }

    fn disk(&self) -> Vec<Family> {
        let Ok(disk) = rustix::fs::statvfs(&self.data_dir) else { return Vec::new() };
        let bytes = |blocks: u64| to_f64(blocks.saturating_mul(disk.f_frsize));
        vec![
            Family::single(
                "watchkeep_data_disk_size_bytes",
                "Size of the file system with the data directory",
                false,
                bytes(disk.f_blocks),
            ),
            Family::single(
                "watchkeep_data_disk_available_bytes",
                "What is left there for programs that are not root's",
                false,
                bytes(disk.f_bavail),
            ),
        ]
    }

    /// The expiry of each certificate that exists, by purpose.
    fn certificates(&self) -> impl Iterator<Item = (&'static str, f64)> {
        let own = |name, file| Some((name, expiry(&self.data_dir.join(file))?));
        let public = self.configured.map(|expiry| ("public", expiry));
        [
            own("ca", "components/tls/ca.pem"),
            own("node", "tls/node.pem"),
            own("component", "components/tls/component.pem"),
            public.or_else(|| own("public", "tls/public.pem")),
        ]
        .into_iter()
        .flatten()
    }
}

/// When the first certificate in a file expires, in seconds since 1970.
fn expiry(path: &Path) -> Option<f64> {
    let pem = std::fs::read_to_string(path).ok()?;
    let (_, expiry) = cert::validity(&ca::parse_certificate(&pem).ok()?)?;
    Some(to_f64(u64::try_from(expiry).ok()?))
}
