//! What on a machine would keep a node from working: `watchkeep check --machine`, and warnings at the first start.

mod network;

use super::{machine, options::NodeOptions};
use std::{fs, path::Path};
use watchkeep_cli::check::Finding;

/// The programs take up to 2 GB, and Prometheus gets a share of the rest.
const MIN_FREE_BYTES: u64 = 5_000_000_000;
/// The first that knows `RestartKillSignal`.
const MIN_SYSTEMD: u32 = 244;

/// All checks; `others` are entries of `--cluster`.
pub(super) async fn findings(options: &NodeOptions, others: &[String]) -> Vec<Finding> {
    let mut findings = vec![disk(&options.data_dir)];
    findings.extend(systemd(Path::new("/")));
    let own = machine::address::candidates(options.listen);
    let own = if options.listen.is_unspecified() { own } else { vec![options.listen] };
    findings.extend(network::findings(others, &own, options.ports).await);
    findings
}

/// Logs the problems. They stop nothing: the other machines may still be on their way.
pub(super) async fn warn(options: NodeOptions) {
    for finding in findings(&options, &options.cluster).await.iter().filter(|it| !it.is_good) {
        tracing::warn!("preflight, {}: {}", finding.check, finding.message);
    }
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
