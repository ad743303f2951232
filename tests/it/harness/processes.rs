//! Finds a node's programs in `/proc`, independently of what the node reports.

use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

/// Waits for the end of its input, then kills the processes whose command line names `$HOME`.
const REAPER: &str = r#"read -r _
for line in $(echo "$HOME/" | grep -lsFf - /proc/[0-9]*/cmdline); do
  pid=${line#/proc/}
  kill -KILL "${pid%/cmdline}"
done"#;

/// Kills whatever still runs from `home` once this process has exited, in whatever way. Programs outlive their node
/// on purpose, so after a timeout or Ctrl-C they would run on.
pub fn end_with_the_test(home: &Path) {
    let is_temporary =
        home.strip_prefix(std::env::temp_dir()).is_ok_and(|own| own.iter().count() > 0);
    if !is_temporary {
        // Any other folder could be in the command line of an unrelated process.
        return;
    }
    let mut reaper = Command::new("setsid");
    reaper.args(["sh", "-c", REAPER]).env("HOME", home);
    let reaper = reaper.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    // The kernel closes the pipe when this process exits.
    std::mem::forget(reaper.unwrap());
}

/// Pids of a program whose command line names `home`.
pub fn pids(home: &Path, program: &str) -> Vec<u32> {
    running(home, program, |_| true)
}

/// Like [`pids`], but only those whose subcommand is `part`: `thanos compact`.
pub fn pids_of_part(home: &Path, program: &str, part: &str) -> Vec<u32> {
    running(home, program, |arguments| arguments.split('\0').next() == Some(part))
}

fn running(home: &Path, program: &str, matches_arguments: impl Fn(&str) -> bool) -> Vec<u32> {
    let home = home.display().to_string();
    let entries = fs::read_dir("/proc").unwrap().flatten();
    let found = entries.filter_map(|entry| {
        let pid: u32 = entry.file_name().to_str()?.parse().ok()?;
        let line = fs::read(entry.path().join("cmdline")).ok()?;
        let line = String::from_utf8_lossy(&line).into_owned();
        let (exe, rest) = line.split_once('\0')?;
        let is_program = exe.rsplit('/').next()?.contains(program) && rest.contains(&home);
        (is_program && matches_arguments(rest)).then_some(pid)
    });
    found.collect()
}
