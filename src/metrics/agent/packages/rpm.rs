//! Only rpm can read its database, so it is run when that has changed. Databases of releases before 4.16 are skipped:
//! a reader locks them, and leaves a stale lock if it is killed.
//! The crate `rpm` reads package files, not this database.

use super::{Programs, is_program};
use anyhow::{Context as _, bail};
use std::{collections::BTreeMap, time::Duration};
use tokio::runtime::Handle;
use watchkeep_model::{
    host::Package,
    process::{RunOnce, RunOutput},
};
use watchkeep_pack::is_packaged;
use watchkeep_supervise as supervise;

pub(super) const DATABASE: &str = "var/lib/rpm/rpmdb.sqlite";
/// A query normally takes a fraction of a second.
const TIMEOUT: Duration = Duration::from_secs(20);
/// A line for each file of a package.
const FILES: &str = "[%{=NAME}\\t%{=VERSION}\\t%{FILENAMES}\\n]";

/// Must be called where blocking is allowed.
pub(super) fn programs() -> anyhow::Result<Programs> {
    let names = query(&["-qa", "--qf", "%{NAME}\\n"])?;
    let names: Vec<&str> = names.lines().filter(|name| is_packaged(name)).collect();
    if names.is_empty() {
        return Ok(Programs::new());
    }
    Ok(listed(&query(&[&["-q", "--qf", FILES][..], &names].concat())?))
}

fn listed(files: &str) -> Programs {
    let program = |line: &str| {
        let (name, rest) = line.split_once('\t')?;
        let (version, path) = rest.split_once('\t')?;
        let package = Package { name: name.to_owned(), version: version.to_owned() };
        is_program(path).then(|| (path.to_owned(), package))
    };
    files.lines().filter_map(program).collect()
}

fn query(args: &[&str]) -> anyhow::Result<String> {
    let run = RunOnce {
        exe: "/usr/bin/rpm".into(),
        args: args.iter().map(|&word| word.to_owned()).collect(),
        env: BTreeMap::from([("PATH".to_owned(), "/usr/bin:/bin".to_owned())]),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: TIMEOUT,
        stdin: Vec::new(),
    };
    let output = Handle::try_current()?.block_on(supervise::run_once(run)).context("asking rpm")?;
    match output {
        RunOutput { code: Some(0), stdout, .. } => Ok(stdout),
        RunOutput { stderr, .. } => bail!("rpm: {}", stderr.trim()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_programs_of_a_package_are_known() {
        let files = "mariadb-server\t10.11.10\t/usr/libexec/mariadbd\n\
                     mariadb-server\t10.11.10\t/usr/share/mariadb/errmsg.sys\n\
                     postgresql16-server\t16.4\t/usr/pgsql-16/bin/postgres\n";
        let found: Vec<String> = listed(files)
            .iter()
            .map(|(path, package)| format!("{path} {} {}", package.name, package.version))
            .collect();
        assert_eq!(
            found,
            [
                "/usr/libexec/mariadbd mariadb-server 10.11.10",
                "/usr/pgsql-16/bin/postgres postgresql16-server 16.4"
            ]
        );
    }
}
