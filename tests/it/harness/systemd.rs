//! Machines with a real systemd as their first process: containers of `systemd-nspawn`, each with its own writable copy
//! of the Debian that `scripts/machine` makes. They share this machine's kernel and clock.

use super::{
    kernel::Kernel,
    machine::{Machine, Running, Wire},
    needs,
    node::TIMEOUT,
    wait::eventually,
};
use serde_json::Value;
use std::{
    fs,
    io::{Read as _, Write as _},
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};

const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";
/// Of the user `ops` on a strict machine, as `strict.sh` sets it.
pub const PASSWORD: &str = "correct horse";
const MOUNT_DATA_DISK: &str = "truncate --size 8G disk
    mkfs.ext4 -q disk
    mkdir root/var/lib/watchkeep
    mount -o loop,noinit_itable disk root/var/lib/watchkeep";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Flavor {
    /// A current Debian as it is installed.
    Plain,
    /// Old programs, the system calls of Linux 3.10, a disk for the data, and all that `strict.sh` sets up.
    Strict,
}

pub struct SystemdMachine {
    /// Holds the network and the mounts, which outlast a reboot.
    hardware: Machine,
    name: String,
    /// Shown to the machine at the same path, read-only.
    shared: PathBuf,
    /// The path of its control group, in the mounts of `hardware`.
    cgroup: String,
    kernel: Option<Kernel>,
    nspawn: Option<Running>,
}

impl SystemdMachine {
    /// Boots a new machine. It can read `dir`, below which its own files are.
    pub async fn new(wire: &Wire, dir: &Path, name: &str, address: &str, flavor: Flavor) -> Self {
        needs::installed("systemd-nspawn");
        let (variable, kernel) = match flavor {
            Flavor::Plain => ("WATCHKEEP_TEST_MACHINE", None),
            Flavor::Strict => ("WATCHKEEP_TEST_STRICT_MACHINE", Some(Kernel::Linux3_10)),
        };
        let image = needs::path(variable, "the root folder of a machine");
        let hardware = wire.machine(dir, name, address);
        let own = fs::read_to_string("/proc/self/cgroup").unwrap();
        let parent = own.lines().find_map(|line| line.strip_prefix("0::")).expect("cgroup v2");
        let cgroup = format!("/sys/fs/cgroup{parent}/watchkeep-test-{}", hardware.pid());
        // The mounts over `/sys/fs/cgroup` and `/run` let nspawn run whether or not this machine has systemd.
        let script = format!(
            "mkdir root upper work
             mount -t overlay overlay -o lowerdir={image},upperdir=$PWD/upper,workdir=$PWD/work root
             echo {name} > root/etc/hostname
             printf '127.0.0.1 localhost\\n127.0.1.1 {name}\\n' > root/etc/hosts
             mount -t tmpfs tmpfs /run
             mount -t tmpfs tmpfs /sys/fs/cgroup
             mount -t cgroup2 cgroup2 /sys/fs/cgroup",
            image = image.display()
        );
        hardware.succeeds(dir, &script);
        if flavor == Flavor::Strict {
            hardware.succeeds(dir, MOUNT_DATA_DISK);
        }
        let mut machine =
            Self { hardware, name: name.into(), shared: dir.into(), cgroup, kernel, nspawn: None };
        machine.boot().await;
        machine
    }

    async fn boot(&mut self) {
        let Self { name, cgroup, shared, hardware, .. } = &*self;
        // Podman sets the sysctls of its bridge. Strict machines have no Podman.
        let writable = if self.kernel.is_none() { "network" } else { "no" };
        let script = format!(
            "sh -ec 'mkdir {cgroup}; echo $$ > {cgroup}/cgroup.procs
             export SYSTEMD_NSPAWN_API_VFS_WRITABLE={writable}
             SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn --boot --directory=root --machine={name} \
             --register=no --keep-unit --network-namespace-path=/proc/{pid}/ns/net --bind-ro={shared} \
             --capability=CAP_NET_ADMIN --link-journal=no --resolv-conf=off --timezone=off --console=read-only'",
            pid = hardware.pid(),
            shared = shared.display(),
        );
        self.nspawn = Some(hardware.start_on(self.kernel, shared, &script));
        eventually(&format!("{} to boot", self.name), TIMEOUT, || async {
            self.init().ok_or_else(|| self.hardware.log())?;
            let output = self.run("systemctl is-active multi-user.target");
            if output.status.success() { Ok(()) } else { Err(self.hardware.log()) }
        })
        .await;
    }

    /// The process id of its systemd, as seen from outside.
    fn init(&self) -> Option<String> {
        let root = format!("/proc/{}/root", self.hardware.pid());
        let procs = format!("{root}{}/payload/init.scope/cgroup.procs", self.cgroup);
        fs::read_to_string(procs).ok()?.lines().next().map(str::to_owned)
    }

    /// `systemctl reboot`, until the machine has booted again.
    pub async fn reboot(&mut self) {
        self.succeeds("systemctl --no-block start reboot.target");
        let is_off = || self.init().map_or(Ok(()), |_| Err(self.hardware.log()));
        eventually(&format!("{} to shut down", self.name), TIMEOUT, || async { is_off() }).await;
        self.power_off();
        self.boot().await;
    }

    /// Kills all its processes at once.
    fn power_off(&mut self) {
        let cgroup = &self.cgroup;
        self.hardware.run(&self.shared, &format!("echo 1 > {cgroup}/cgroup.kill"));
        self.nspawn = None;
        // A group can be removed only when the kernel has ended its last process.
        let remove = format!(
            "timeout 60 sh -c 'while grep -qs \"populated 1\" {cgroup}/cgroup.events; do sleep 0.1; done'
             find {cgroup} -depth -type d -delete"
        );
        self.hardware.run(&self.shared, &remove);
    }

    /// Runs `script` to its end, as root in `/root`.
    pub fn run(&self, script: &str) -> Output {
        self.shell(script).stdin(Stdio::null()).output().unwrap()
    }

    /// Runs `line` as `ops` in a terminal of a strict machine, and types the password at each prompt for one.
    pub fn in_terminal(&self, line: &str) -> Output {
        let login = r#"exec su --login --shell /bin/sh -c 'SHELL=/usr/bin/tcsh exec script -qec "$0" /dev/null' ops "$0""#;
        let mut command = self.shell(login);
        command.arg(line).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut keyboard = child.stdin.take().unwrap();
        let mut screen = child.stdout.take().unwrap();
        let mut stdout = Vec::new();
        let mut chunk = [0; 4096];
        while let length @ 1.. = screen.read(&mut chunk).unwrap() {
            stdout.extend_from_slice(&chunk[..length]);
            if String::from_utf8_lossy(&stdout).rsplit('\n').next().is_some_and(is_password_prompt)
            {
                writeln!(keyboard, "{PASSWORD}").unwrap();
            }
        }
        Output { status: child.wait().unwrap(), stdout, stderr: Vec::new() }
    }

    fn shell(&self, script: &str) -> Command {
        let init = self.init().unwrap_or_else(|| panic!("it is off: {}", self.hardware.log()));
        let mut command = Command::new("nsenter");
        command
            .args(["--target", &init, "--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup"])
            .args(["--", "env", "-i", "HOME=/root", &format!("PATH={PATH}"), "sh", "-ec"])
            .arg(format!("cd\n{script}"));
        if let Some(kernel) = self.kernel {
            kernel.impose_on(&mut command);
        }
        command
    }

    /// Runs `script`, which must succeed, and returns its standard output.
    #[track_caller]
    pub fn succeeds(&self, script: &str) -> String {
        let output = self.run(script);
        assert!(output.status.success(), "{script}\n{output:?}\n{}", self.journal());
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// What `watchkeep WORDS --output json` prints, whatever its exit code.
    pub fn json(&self, words: &str) -> Result<Value, String> {
        let output = self.run(&format!("watchkeep {words} --output json"));
        serde_json::from_slice(&output.stdout)
            .map_err(|_| format!("{output:?}\n{}", self.journal()))
    }

    /// The ids of a service's processes, as seen from outside.
    pub fn processes_of(&self, service: &str) -> Vec<u32> {
        let group = format!("{}/payload/system.slice/{service}.service", self.cgroup);
        let list = self
            .hardware
            .succeeds(&self.shared, &format!("find {group} -name cgroup.procs -exec cat {{}} +"));
        list.lines().map(|pid| pid.parse().unwrap()).collect()
    }

    /// The last lines of its journal.
    pub fn journal(&self) -> String {
        String::from_utf8_lossy(&self.run("journalctl --lines 60").stdout).into_owned()
    }
}

pub fn is_password_prompt(line: &str) -> bool {
    line.to_lowercase().contains("password") && line.ends_with(": ")
}

impl Drop for SystemdMachine {
    fn drop(&mut self) {
        self.power_off();
    }
}
