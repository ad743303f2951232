//! The real `node_exporter` with the flags that nodes and hosts give it, on a machine of its own.

use crate::harness::{component::Component, needs};
use std::process::Command;
use watchkeep_render::node_exporter::{Sources, TEXTFILE_DIRECTORY, arguments};

/// Mounts disks, runs `$PREPARE`, starts the exporter and prints one scrape. The exporter reads the mounts of
/// process 1, which is this script, and ends with it.
const MACHINE: &str = r#"set -e
ip link set lo up
for top in /mnt /media /run /var/lib; do mount -t tmpfs none $top; done
for disk in /mnt/data /media/backup /run/media/ann/stick; do mkdir -p $disk; mount -t tmpfs none $disk; done
mkdir -p /run/udev/data
eval "$PREPARE"
"$@" &
until curl -sf --noproxy '*' http://127.0.0.1:9100/metrics; do kill -0 $!; sleep 0.1; done
"#;

/// The metrics of one scrape, which has logged no error.
fn scrape(sources: Sources, prepare: &str) -> String {
    needs::namespaces();
    needs::installed("curl");
    let exporter = Component::of_bundle("node_exporter").command();
    let output = Command::new("unshare")
        .args(["--mount", "--net", "--pid", "--fork", "--mount-proc", "sh", "-c", MACHINE, "sh"])
        .arg(exporter.get_program())
        .args(arguments("127.0.0.1:9100", sources))
        .env("PREPARE", prepare)
        .output()
        .unwrap();
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && !log.contains(r#""level":"ERROR""#), "{log}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn disks_under_mnt_and_media_are_measured_and_a_scrape_logs_no_error() {
    let metrics = scrape(Sources::default(), "");
    let free = || metrics.lines().filter(|line| line.starts_with("node_filesystem_avail_bytes"));
    for disk in ["/mnt/data", "/media/backup", "/run/media/ann/stick"] {
        let label = format!("mountpoint=\"{disk}\"");
        assert!(
            free().any(|line| line.contains(&label)),
            "{disk}: {:?}",
            free().collect::<Vec<_>>()
        );
    }
}

#[test]
fn text_files_are_read_where_their_directory_exists() {
    let prepare = format!(
        "mkdir -p {TEXTFILE_DIRECTORY}; echo 'backup_age_seconds 7' >{TEXTFILE_DIRECTORY}/backup.prom"
    );
    let metrics = scrape(Sources { has_textfiles: true, ..Sources::default() }, &prepare);
    assert!(metrics.lines().any(|line| line == "backup_age_seconds 7"));
}
