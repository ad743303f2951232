//! A real agent on loopback. Each of its checks watches the age of one file, so that it starts no process.

use crate::harness::{
    network::NET,
    nodes::{end_all, end_leftovers},
    program, service,
};
use std::{
    fs::{self, File},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Child, Stdio},
    time::{Duration, SystemTime},
};

/// Gives the agent an `/etc` of its own, with the files of its checks.
const WITH_CHECKS: &str = r#"set -e
mount -t overlay none -o lowerdir=etc:/etc /etc
exec "$0" "$@""#;

pub fn name(agent: usize) -> String {
    format!("agent{agent}")
}

pub fn home(dir: &Path, agent: usize) -> PathBuf {
    dir.join(name(agent))
}

pub fn add_check(home: &Path, check: &str) {
    let folder = home.join(check);
    let checks = home.join("etc/watchkeep/checks");
    fs::create_dir_all(&folder).unwrap();
    fs::create_dir_all(&checks).unwrap();
    fs::write(folder.join("age.prom"), "story 1\n").unwrap();
    let definition = format!("folder = {folder:?}\nmax_age = '1d'\ninterval = '1s'\n");
    fs::write(checks.join(format!("{check}.toml")), definition).unwrap();
}

pub fn set_check(home: &Path, check: &str, is_failing: bool) {
    let age = Duration::from_hours(if is_failing { 48 } else { 0 });
    let file = File::open(home.join(check).join("age.prom")).unwrap();
    file.set_modified(SystemTime::now() - age).unwrap();
}

pub struct Agent {
    home: PathBuf,
    arguments: String,
    child: Option<Child>,
}

impl Agent {
    pub fn enrol(dir: &Path, agent: usize, token: &[u8]) -> Self {
        let home = home(dir, agent);
        fs::create_dir_all(home.join("etc")).unwrap();
        fs::write(home.join("token"), token).unwrap();
        fs::set_permissions(home.join("token"), fs::Permissions::from_mode(0o600)).unwrap();
        crate::harness::processes::end_with_the_test(&home);
        let arguments = format!(
            "agent --server {NET}.1,{NET}.2,{NET}.3 --listen {NET}.{} --name {} --token-file token",
            11 + agent,
            name(agent),
        );
        let mut agent = Self { home, arguments, child: None };
        agent.start();
        agent
    }

    pub fn start(&mut self) {
        let log = File::options().create(true).append(true).open(self.home.join("log")).unwrap();
        let child = service("unshare")
            .args(["--mount", "sh", "-c", WITH_CHECKS])
            .arg(program())
            .args(self.arguments.split(' '))
            .arg("--data-dir")
            .arg(self.home.join("data"))
            .current_dir(&self.home)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn();
        self.child = Some(child.unwrap());
    }

    pub fn pid(&self) -> u32 {
        self.child.as_ref().unwrap().id()
    }

    pub async fn stop(&mut self) {
        let child = self.child.take().unwrap();
        tokio::task::spawn_blocking(move || end_all(&mut [child])).await.unwrap();
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        end_all(self.child.as_mut_slice());
        end_leftovers(&self.home.join("data"));
    }
}
