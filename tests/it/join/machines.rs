//! Machines with their own addresses: network namespaces on one isolated bridge. Needs root and `ip`, as the tests of
//! supervised programs do.

use crate::harness::{needs, program, service};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::{
    fs::{self, File},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
};
use tempfile::TempDir;

/// The machines 10.88.0.N, whose namespaces are named after this test process.
pub struct Machines {
    dir: TempDir,
    tag: String,
    n_machines: u8,
}

/// A node on one of them, as its operator sees it.
pub struct Machine {
    namespace: String,
    home: PathBuf,
    running: Option<Child>,
}

fn ip(line: &str) {
    let result = Command::new("ip").args(line.split_whitespace()).output().unwrap();
    assert!(result.status.success(), "ip {line}: {}", String::from_utf8_lossy(&result.stderr));
}

impl Machines {
    pub fn new(name: &str, n_machines: u8) -> Self {
        needs::namespaces();
        let dir = tempfile::tempdir().unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let tag = format!("wk-{name}-{}", std::process::id());
        let machines = Self { dir, tag, n_machines };
        let switch = machines.namespace(0);
        ip(&format!("netns add {switch}"));
        ip(&format!("-n {switch} link add name br0 type bridge"));
        ip(&format!("-n {switch} link set br0 up"));
        for n in 1..=n_machines {
            let namespace = machines.namespace(n);
            ip(&format!("netns add {namespace}"));
            ip(&format!("-n {namespace} link set lo up"));
            ip(&format!("-n {switch} link add port{n} type veth peer name eth0 netns {namespace}"));
            ip(&format!("-n {switch} link set port{n} master br0 up"));
            ip(&format!("-n {namespace} addr add 10.88.0.{n}/24 dev eth0"));
            ip(&format!("-n {namespace} link set eth0 up"));
        }
        machines
    }

    fn namespace(&self, n: u8) -> String {
        format!("{}-{n}", self.tag)
    }

    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    pub fn machine(&self, n: u8) -> Machine {
        let home = self.dir.path().join(format!("m{n}"));
        fs::create_dir_all(&home).unwrap();
        Machine { namespace: self.namespace(n), home, running: None }
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        for n in 0..=self.n_machines {
            let _ = Command::new("ip").args(["netns", "delete", &self.namespace(n)]).status();
        }
    }
}

impl Machine {
    /// `ip`, on this machine.
    pub fn ip(&self, line: &str) {
        ip(&format!("-n {} {line}", self.namespace));
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = service("nsenter");
        command.arg(format!("--net=/run/netns/{}", self.namespace)).arg(program());
        command.args(args).arg("--data-dir").arg(self.home.join("data"));
        command
    }

    /// `watchkeep up` with these arguments.
    pub fn up(&mut self, args: &[&str]) {
        let log = File::options().create(true).append(true).open(self.home.join("log")).unwrap();
        let mut command = self.command(&["up"]);
        command.arg("--key-file").arg(self.key_file()).args(args);
        command.env("WATCHKEEP_CONF", self.conf());
        command.stdin(Stdio::null()).stdout(log.try_clone().unwrap()).stderr(log);
        self.running = Some(command.spawn().unwrap());
    }

    fn conf(&self) -> PathBuf {
        let file = self.home.join("watchkeep.toml");
        fs::write(&file, "profile = \"fast\"\n").unwrap();
        file
    }

    pub fn key_file(&self) -> PathBuf {
        self.home.join("secret.key")
    }

    /// Any other command of the program, over the node's own socket.
    pub fn run(&self, args: &[&str]) -> Output {
        self.command(args).output().unwrap()
    }

    /// What a command prints as JSON.
    pub fn json(&self, args: &[&str]) -> Result<Value, String> {
        let output = self.run(&[args, &["--output", "json"]].concat());
        let why = |_| String::from_utf8_lossy(&output.stderr).into_owned();
        serde_json::from_slice(&output.stdout).map_err(why)
    }

    pub fn apply(&self, document: &str) -> Result<(), String> {
        let file = self.home.join("document.yaml");
        fs::write(&file, document).unwrap();
        let result = self.run(&["apply", "-f", file.to_str().unwrap()]);
        let why = || format!("{}{}", text(&result.stdout), text(&result.stderr));
        if result.status.success() { Ok(()) } else { Err(why()) }
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.home.join("log")).unwrap_or_default()
    }

    pub fn signal(&mut self, signal: Signal) {
        if let Some(mut child) = self.running.take() {
            let pid = Pid::from_raw(i32::try_from(child.id()).unwrap()).unwrap();
            let _ = kill_process(pid, signal);
            let _ = child.wait();
        }
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        self.signal(Signal::TERM);
        if std::thread::panicking() {
            eprintln!("--- log of {} ---\n{}", self.namespace, self.log());
        }
    }
}

fn text(bytes: &(impl AsRef<[u8]> + ?Sized)) -> String {
    String::from_utf8_lossy(bytes.as_ref()).into_owned()
}
