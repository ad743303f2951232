//! A test site: nodes, and machines that can become their hosts. Scripts stand in for `systemctl` and `ssh`, and work
//! across namespaces.

pub use crate::harness::node::TIMEOUT;
use crate::harness::{
    SHORT_INTERVALS, bundle, copy_program,
    demo::kill,
    machine::{Machine, Running, Wire},
    program,
    wait::eventually,
};
use serde_json::Value;
use std::{
    fs::{self, File, Metadata},
    os::unix::fs::{MetadataExt as _, PermissionsExt as _},
    path::{Path, PathBuf},
    process::Command,
    sync::Mutex,
    time::Duration,
};

/// For a message about a dead host: the two minutes of `HostDown`, the group wait, and a margin.
pub const NOTIFY_TIMEOUT: Duration = Duration::from_mins(4);

/// For tests without alerts: an upgrade waits until an Alertmanager knows its alerts again.
const NO_ALERTMANAGER: &str = "[components]\noff = [\"alertmanager\"]\n";

/// A fake `systemctl` that starts and stops the agent as systemd would.
const SYSTEMCTL: &str = r#"#!/bin/sh
pid=/run/watchkeep-agent.pid
end() {
  [ -f $pid ] || return 0
  kill "$1" "$(cat $pid)" 2>/dev/null || true
  while readlink "/proc/$(cat $pid)/exe" >/dev/null 2>&1; do sleep 0.1; done
  rm $pid
}
case "$1" in
  restart)
    end -USR2
    set -a
    . /etc/watchkeep/agent.env
    set +a
    # It has left the group of this script by the time that it writes its id. Whoever asked may end the group.
    setsid sh -c 'echo $$ >$0; exec /usr/local/bin/watchkeep agent' $pid >>/run/agent.log 2>&1 </dev/null &
    until [ -s $pid ]; do sleep 0.1; done
    ;;
  disable) end -TERM ;;
  is-active) cat "/run/unit.$3" 2>/dev/null || true ;;
esac
"#;

/// A fake `ssh -o … -- DESTINATION COMMAND`, for machines whose process id is recorded in a folder.
const SSH: &str = r#"#!/bin/sh
while [ "$1" != -- ]; do shift; done
machine=@MACHINES@/${2#root@}
if [ ! -f "$machine" ]; then
  echo "ssh: connect to host $2 port 22: No route to host" >&2
  exit 255
fi
exec nsenter -t "$(cat "$machine")" -n -m -u -- sh -c "$3"
"#;

pub struct Site {
    dir: tempfile::TempDir,
    wire: Wire,
    pub node: Machine,
    /// Further nodes.
    pub others: Vec<Machine>,
    pub programs: PathBuf,
    /// Each node, and the command that starts it.
    running: Mutex<Vec<(Running, String)>>,
    /// The network namespaces of the hosts, by which their agents are found on drop, since those are not our
    /// children. They are held open, because a freed namespace's inode is reused, possibly by a machine of another
    /// test.
    networks: Mutex<Vec<File>>,
}

/// Identifies a network namespace.
fn identity(network: &Metadata) -> (u64, u64) {
    (network.dev(), network.ino())
}

impl Drop for Site {
    fn drop(&mut self) {
        let held = self.networks.lock().unwrap();
        let networks: Vec<_> = held.iter().map(|it| identity(&it.metadata().unwrap())).collect();
        for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
            let pid = entry.file_name().to_str().and_then(|name| name.parse().ok());
            let network = fs::metadata(entry.path().join("ns/net")).ok();
            if let Some((pid, network)) = pid.zip(network)
                && networks.contains(&identity(&network))
            {
                kill(pid);
            }
        }
    }
}

fn script(path: &Path, text: &str) {
    fs::write(path, text).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// The site needs its own directory entry, because an upgrade replaces the file.
fn link_program(own: &Path) {
    let linked = fs::hard_link(program(), own);
    linked.unwrap_or_else(|_| copy_program(own));
}

/// Copies the program without debug information.
fn strip_program(own: &Path) {
    let strip = Command::new("strip").arg("-o").arg(own).arg(program()).status();
    if !strip.is_ok_and(|strip| strip.success()) {
        link_program(own);
    }
}

/// Runs `script` on the machine, asserts success, and returns its standard output.
pub fn run(machine: &Machine, programs: &Path, script: &str) -> String {
    let output = machine.run(programs, script);
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{script}\n{stdout}\n{output:?}");
    stdout
}

impl Site {
    /// One node, without Alertmanager.
    pub async fn up(name: &str) -> Self {
        Self::start(name, 1, link_program, NO_ALERTMANAGER).await
    }

    /// One node, with Alertmanager.
    pub async fn with_alertmanager(name: &str) -> Self {
        Self::cluster(name, 1).await
    }

    /// `n_nodes` nodes with Alertmanagers, on 10.0.0.1 and up.
    pub async fn cluster(name: &str, n_nodes: usize) -> Self {
        Self::start(name, n_nodes, link_program, "").await
    }

    /// `n_nodes` nodes without Alertmanager and with a stripped binary, for many hosts: each host gets a copy of its
    /// node's binary, and holds it in memory.
    pub async fn for_many(name: &str, n_nodes: usize) -> Self {
        Self::start(name, n_nodes, strip_program, NO_ALERTMANAGER).await
    }

    /// One such node with its Alertmanager.
    #[allow(dead_code, reason = "for the tests of packs")]
    pub async fn for_many_with_alertmanager(name: &str) -> Self {
        Self::start(name, 1, strip_program, "").await
    }

    async fn start(name: &str, n_nodes: usize, put_program: fn(&Path), settings: &str) -> Self {
        let wire = Wire::lay();
        let dir = tempfile::Builder::new().prefix(name).tempdir().unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let (programs, machines) = (dir.path().join("bin"), dir.path().join("machines"));
        fs::create_dir(&programs).unwrap();
        fs::create_dir(&machines).unwrap();
        put_program(&programs.join("watchkeep"));
        script(&programs.join("systemctl"), SYSTEMCTL);
        script(&programs.join("ssh"), &SSH.replace("@MACHINES@", &machines.display().to_string()));
        let all: Vec<String> = (1..=n_nodes).map(|n| format!("10.0.0.{n}")).collect();
        let machine = |(n, address): (usize, &String)| {
            wire.machine(dir.path(), &format!("mon{}", n + 1), address)
        };
        let mut nodes: Vec<Machine> = all.iter().enumerate().map(machine).collect();
        let mut more = String::new();
        if n_nodes > 1 {
            let token = dir.path().join("token");
            let new = format!("(umask 077; watchkeep token new --formation > {})", token.display());
            run(&nodes[0], &programs, &new);
            more = format!("--cluster {} --token-file {}", all.join(","), token.display());
        }
        let start = |(node, address): (&Machine, &String)| {
            let conf = node.home.join("watchkeep.toml");
            fs::write(&conf, settings).unwrap();
            let (bundle, conf) = (bundle(), conf.display());
            let up = format!("watchkeep up --conf {conf} --advertise {address}");
            let from = format!("--bundle {} --allow-unsigned", bundle.display());
            let line = format!("{up} {from} {more}");
            (node.start(&programs, &line), line)
        };
        let running = Mutex::new(nodes.iter().zip(&all).map(start).collect());
        let node = nodes.remove(0);
        eventually("the node to answer", TIMEOUT, || async {
            match node.run(&programs, "watchkeep host list").status.success() {
                true => Ok(()),
                false => Err(node.log()),
            }
        })
        .await;
        fs::write(node.home.join("quick.yaml"), SHORT_INTERVALS).unwrap();
        eventually("the settings to be taken", TIMEOUT, || async {
            let done = node.run(&programs, "watchkeep apply -f quick.yaml");
            if done.status.success() { Ok(()) } else { Err(format!("{done:?}")) }
        })
        .await;
        let networks = Mutex::default();
        Self { dir, wire, node, others: nodes, programs, running, networks }
    }

    /// A machine that is no host yet, with folders of its own for what an installation changes.
    pub fn host(&self, name: &str, address: &str) -> Machine {
        let machine = self.wire.machine(self.dir.path(), name, address);
        let own = "for at in /usr/local /run /dev/shm; do mount -t tmpfs none $at || exit; done; \
                   mkdir -p /run/systemd/system";
        run(&machine, &self.programs, own);
        fs::write(self.dir.path().join("machines").join(name), machine.pid()).unwrap();
        self.end_with_the_site(&machine);
        machine
    }

    fn end_with_the_site(&self, machine: &Machine) {
        let network = File::open(format!("/proc/{}/ns/net", machine.pid())).unwrap();
        self.networks.lock().unwrap().push(network);
    }

    pub fn nodes(&self) -> Vec<&Machine> {
        [&self.node].into_iter().chain(&self.others).collect()
    }

    /// `kill -9` of the node at this position of [`Self::nodes`]; its programs run on.
    pub fn kill_node(&self, at: usize) {
        self.end_with_the_site(self.nodes()[at]);
        self.running.lock().unwrap()[at].0.kill();
    }

    pub fn start_node(&self, at: usize) {
        let (running, line) = &mut self.running.lock().unwrap()[at];
        *running = self.nodes()[at].start(&self.programs, line);
    }

    /// Connects or disconnects a machine's network cable.
    pub fn plug(&self, name: &str, plugged: bool) {
        self.wire.plug(name, plugged);
    }

    /// Kills everything that Watchkeep runs on a machine, as a power cut does.
    pub fn power_off(&self, host: &Machine) {
        // Until none is left: the agent restarts an exporter that is killed before it, and a kill takes time.
        let end = "found=1; while [ $found ]; do found=; for p in /proc/[0-9]*; do \
                     [ \"$(readlink $p/ns/net)\" = \"$(readlink /proc/self/ns/net)\" ] || continue; \
                     case $(readlink $p/exe) in *watchkeep*|*exporter*) found=1; kill -9 ${p#/proc/} ;; esac; \
                   done; done; true";
        run(host, &self.programs, end);
    }

    /// What the node shows of all hosts.
    pub fn hosts(&self) -> Result<Vec<Value>, String> {
        let list = run(&self.node, &self.programs, "watchkeep host list --output json");
        let list: Value = serde_json::from_str(&list).map_err(|error| error.to_string())?;
        list["items"].as_array().cloned().ok_or_else(|| list.to_string())
    }

    /// What the node shows of a host.
    pub fn host_status(&self, name: &str) -> Result<Value, String> {
        let hosts = self.hosts()?;
        let host = hosts.iter().find(|host| host["name"] == name);
        host.cloned().ok_or_else(|| format!("{hosts:?}"))
    }

    /// The process ids of a program on that machine.
    pub fn exporter(&self, host: &Machine, program: &str) -> Result<String, String> {
        let debian = program.replace('_', "-");
        let script = format!(
            "for p in /proc/[0-9]*; do \
               [ \"$(readlink $p/ns/net)\" = \"$(readlink /proc/self/ns/net)\" ] || continue; \
               case $(readlink $p/exe) in */{program}|*/prometheus-{debian}) echo ${{p#/proc/}} ;; esac; \
             done; cat /run/agent.log >&2 || true"
        );
        let output = host.run(&self.programs, &script);
        match String::from_utf8_lossy(&output.stdout).trim() {
            "" => Err(String::from_utf8_lossy(&output.stderr).into_owned()),
            pids => Ok(pids.to_owned()),
        }
    }
}
