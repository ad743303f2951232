//! Checks whether a machine is fit for a node: free disk space, the version of systemd, and the ports and clocks of the
//! other nodes. Used by `watchkeep check --machine`, and for warnings at a node's first start.

mod network;

use serde::Serialize;
use std::{fs, net::IpAddr, path::Path};
use watchkeep_model::cluster::Ports;

/// The programs take up to 2 GB, and Prometheus gets a share of the rest.
const MIN_FREE_BYTES: u64 = 5_000_000_000;
/// The first version with `RestartKillSignal`.
const MIN_SYSTEMD: u32 = 244;

/// The outcome of one check of a machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// `disk`, `noexec`, `systemd`, `ports` or `clock`.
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
    findings.extend(systemd(Path::new("/")));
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

/// `None` where systemd does not run. Since version 231 its shared library has the version in its name.
fn systemd(root: &Path) -> Option<Finding> {
    root.join("run/systemd/system").is_dir().then_some(())?;
    let folders =
        ["lib", "usr/lib", "usr/lib64", "usr/lib/x86_64-linux-gnu", "usr/lib/aarch64-linux-gnu"];
    let folders = folders.iter().filter_map(|it| fs::read_dir(root.join(it).join("systemd")).ok());
    let version = |file: fs::DirEntry| {
        let name = file.file_name().into_string().ok()?;
        name.strip_prefix("libsystemd-shared-")?.split(['.', '-']).next()?.parse::<u32>().ok()
    };
    let too_old = format!(
        "is older than {MIN_SYSTEMD}, so `systemctl restart` stops Prometheus and Alertmanager, too. To keep them \
         running, restart with `systemctl kill --kill-who=main -s USR2 watchkeep`"
    );
    Some(match folders.flatten().flatten().filter_map(version).max() {
        Some(version) if version >= MIN_SYSTEMD => {
            Finding::good("systemd", format!("version {version}"))
        }
        Some(version) => Finding::problem("systemd", format!("version {version} {too_old}")),
        None => Finding::problem(
            "systemd",
            format!("its version was not found, and probably {too_old}"),
        ),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_systemd_that_would_stop_the_programs_at_a_restart_is_named() {
        for (library, is_good) in [
            ("usr/lib/systemd/libsystemd-shared-239.so", false),
            ("usr/lib/systemd/systemd", false),
            ("usr/lib64/systemd/libsystemd-shared-252-46.el9.so", true),
            ("usr/lib/x86_64-linux-gnu/systemd/libsystemd-shared-257.so", true),
        ] {
            let root = tempfile::tempdir().unwrap();
            fs::create_dir_all(root.path().join(library)).unwrap();
            assert!(systemd(root.path()).is_none(), "it is installed, and does not run");
            fs::create_dir_all(root.path().join("run/systemd/system")).unwrap();
            let finding = systemd(root.path()).unwrap();
            assert_eq!((finding.is_good, finding.message.contains("USR2")), (is_good, !is_good));
        }
    }
}
