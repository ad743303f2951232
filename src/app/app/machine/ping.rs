//! Lets the programs ping. By default Linux allows that only to root, and not every distribution changes it at boot.

use std::{
    fs::{self, OpenOptions},
    io::{self, Write as _},
    path::Path,
};
use watchkeep_model::process::RunAs;

/// The first and last group that may ping, in this network namespace.
const RANGE: &str = "/proc/sys/net/ipv4/ping_group_range";

/// Allows our programs' group to ping if no group may yet. A configured range is kept. Blocking, briefly.
pub fn permit(run_as: Option<RunAs>) {
    if let Some(RunAs { gid, .. }) = run_as
        && let Err(error) = widen(Path::new(RANGE), gid)
    {
        tracing::info!(%error, "programs may not be able to ping: see `sysctl net.ipv4.ping_group_range`");
    }
}

fn widen(range: &Path, gid: u32) -> io::Result<()> {
    let is_empty = fs::read_to_string(range)?.split_whitespace().eq(["1", "0"]);
    if !is_empty {
        return Ok(());
    }
    // Kernel files take one `write` and know no rename.
    OpenOptions::new().write(true).open(range)?.write_all(format!("{gid} {gid}").as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[test]
    fn only_an_empty_range_is_changed() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for (before, after) in [("1\t0\n", "7 7"), ("0\t2147483647\n", "0\t2147483647\n")] {
            atomic_file::write(file.path(), before.as_bytes(), 0o600).unwrap();
            widen(file.path(), 7).unwrap();
            assert!(fs::read_to_string(file.path()).unwrap().starts_with(after));
        }
    }
}
