//! Removes a node's files outside of its data directory. Those of a package, and those that an agent needs, stay.

use crate::install::CONF_FILE;
use anyhow::Context as _;
use std::{
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};
use watchkeep_package::{self as package, Layout};

const PROGRAM: &str = "/usr/local/bin/watchkeep";
const CONF_FOLDER: &str = "/etc/watchkeep";
const DROP_INS: &str = "/etc/systemd/system/watchkeep.service.d";

fn has_agent() -> bool {
    Path::new(CONF_FOLDER).join("agent.env").exists()
}

pub(super) fn remove_installed() -> anyhow::Result<()> {
    let mut command = crate::command();
    command.build();
    let parts = package::parts(&command, Path::new(PROGRAM), Layout::Machine);
    let paths = parts.into_iter().filter(|it| !it.is_conf).map(|it| PathBuf::from(it.path));
    let (mut shared, own): (Vec<PathBuf>, Vec<PathBuf>) =
        paths.partition(|it| it.ends_with(PROGRAM) || it.ends_with("watchkeep-cleanup@.service"));
    own.iter().try_for_each(|it| remove(it))?;
    let _ = fs::remove_dir("/usr/local/share/doc/watchkeep");
    if has_agent() {
        return Ok(());
    }
    // Interrupted uploads and upgrades leave these.
    let beside = entries(Path::new("/usr/local/bin"))?;
    shared.extend(beside.into_iter().filter(|it| name(it).starts_with(".watchkeep.")));
    shared.sort_by_key(|it| it.ends_with(PROGRAM));
    shared.iter().try_for_each(|it| remove(it))
}

/// The conf file goes last, since it says where the others are.
pub(super) fn remove_configuration(key_files: &[PathBuf]) -> anyhow::Result<()> {
    let own = [Path::new(CONF_FOLDER).join("token"), CONF_FILE.into()];
    let drop_ins = entries(Path::new(DROP_INS))?;
    key_files.iter().chain(&drop_ins).chain(&own).try_for_each(|it| remove(it))?;
    for folder in [DROP_INS, CONF_FOLDER] {
        let _ = fs::remove_dir(folder);
    }
    Ok(())
}

/// The files that configure a node, with those that users have added.
pub(super) fn configuration() -> Vec<PathBuf> {
    [CONF_FOLDER, DROP_INS].map(|it| entries(Path::new(it)).unwrap_or_default()).concat()
}

pub(super) fn next_steps(can_purge: bool) -> Vec<&'static str> {
    let mut steps = Vec::new();
    if has_agent() {
        steps.push("The program stays for the agent, which `watchkeep agent uninstall` removes.");
    }
    if Path::new("/usr/lib/systemd/system/watchkeep.service").exists() {
        steps.push(match Path::new("/var/lib/dpkg/info/watchkeep.list").exists() {
            true => "The package stays: `dpkg --remove watchkeep` removes it.",
            false => "The package stays: `rpm --erase watchkeep` removes it.",
        });
    }
    let has_program = !steps.is_empty();
    if !has_program {
        steps.push("The program /usr/local/bin/watchkeep is removed, too.");
    }
    if can_purge {
        steps.push(match has_program {
            true => "To delete what is kept, first run `watchkeep uninstall --purge`.",
            false => "To delete what is kept, run the downloaded file: `sudo ./watchkeep uninstall --purge`.",
        });
    }
    steps
}

/// None if the folder is missing.
pub(super) fn entries(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let paths: io::Result<Vec<PathBuf>> =
        fs::read_dir(folder).and_then(|all| all.map(|it| it.map(|it| it.path())).collect());
    match paths {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        other => other.with_context(|| format!("cannot read {}", folder.display())),
    }
}

pub(super) fn name(path: &Path) -> &str {
    path.file_name().and_then(|it| it.to_str()).unwrap_or_default()
}

pub(super) fn remove(file: &Path) -> anyhow::Result<()> {
    match fs::remove_file(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        other => other.with_context(|| format!("cannot remove {}", file.display())),
    }
}
