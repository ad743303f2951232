//! Checks whether a machine is fit for a node: free disk space, the versions of Linux and systemd, and the ports and
//! clocks of the other nodes. Used by `watchkeep check --machine`, and for warnings at a node's first start.

pub mod network;
pub mod versions;

use serde::Serialize;
use std::{net::IpAddr, path::Path};
use watchkeep_model::cluster::Ports;

/// The programs take up to 2 GB, and Prometheus gets a share of the rest.
const MIN_FREE_BYTES: u64 = 5_000_000_000;

/// The outcome of one check of a machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// `disk`, `noexec`, `kernel`, `systemd`, `address`, `ports` or `clock`.
    pub check: &'static str,
    /// Nothing has to be done.
    #[serde(rename = "good")]
    pub is_good: bool,
    /// What was found; for a problem also what to do.
    pub message: String,
}

impl Finding {
    /// Nothing has to be done.
    const fn good(check: &'static str, message: String) -> Self {
        Self { check, is_good: true, message }
    }

    /// `message` says what to do.
    const fn problem(check: &'static str, message: String) -> Self {
        Self { check, is_good: false, message }
    }
}

/// Runs all checks for a node with this data directory, these addresses and ports. `others` are entries of `--cluster`.
pub async fn findings(
    data_dir: &Path,
    own: &[IpAddr],
    ports: Ports,
    others: &[String],
) -> Vec<Finding> {
    let mut findings = vec![disk(data_dir)];
    findings.extend(noexec(data_dir));
    findings.extend(versions::findings().await);
    findings.extend(network::findings(others, own, ports).await);
    findings
}

fn disk(data_dir: &Path) -> Finding {
    let disk = data_dir.ancestors().find_map(|folder| rustix::fs::statvfs(folder).ok());
    let free = disk.map_or(0, |disk| disk.f_bavail.saturating_mul(disk.f_frsize));
    let message = format!(
        "{}.{} GB free in {}",
        free / 1_000_000_000,
        free / 100_000_000 % 10,
        data_dir.display()
    );
    match free >= MIN_FREE_BYTES {
        true => Finding::good("disk", message),
        false => Finding::problem(
            "disk",
            format!(
                "{message}, and a node needs 5 GB: make room, or choose another disk with --data-dir"
            ),
        ),
    }
}

fn noexec(data_dir: &Path) -> Option<Finding> {
    let disk = data_dir.ancestors().find_map(|folder| rustix::fs::statvfs(folder).ok())?;
    let message = format!(
        "{} is mounted with noexec, and the programs run from there: mount it with exec, or choose another disk with --data-dir",
        data_dir.display()
    );
    disk.f_flag
        .contains(rustix::fs::StatVfsMountFlags::NOEXEC)
        .then(|| Finding::problem("noexec", message))
}
