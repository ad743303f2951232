//! A site on simulated machines: nodes, and machines that can become their hosts. Scripts stand in for `systemctl` and
//! `ssh`, and work across namespaces.

use super::{
    builder::Builder,
    program::{provide_unpacked, switched_off},
};
use crate::harness::{
    bundle,
    client::Client,
    copy_program,
    demo::kill,
    home,
    machine::{Machine, Running, Wire, initial_data_dir},
    node::{TIMEOUT, formation_token},
    program,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs::{self, File, Metadata},
    os::unix::fs::{MetadataExt as _, PermissionsExt as _},
    path::{Path, PathBuf},
    sync::Mutex,
    thread::sleep,
    time::Duration,
};
use watchkeep_base::timings;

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
case $1 in -V | -G) exit ;; esac
while [ "$1" != -- ]; do shift; done
machine=@MACHINES@/${2#root@}
if [ ! -f "$machine" ]; then
  echo "ssh: connect to host $2 port 22: No route to host" >&2
  exit 255
fi
exec nsenter -t "$(cat "$machine")" -n -m -u -- sh -c "$3"
"#;

pub struct MachineSite {
    wire: Wire,
    pub node: Machine,
    /// Further nodes.
    pub others: Vec<Machine>,
    pub programs: PathBuf,
    /// For the first node.
    pub client: Client,
    /// Each node, and the command that starts it.
    running: Mutex<Vec<(Running, String)>>,
    /// The network namespaces of the machines, by which their processes are found on drop, since most are not our
    /// children. They are held open, because a freed namespace's inode is reused, possibly by a machine of another
    /// test.
    networks: Mutex<Vec<File>>,
    dir: tempfile::TempDir,
}

/// Identifies a network namespace.
fn identity(network: &Metadata) -> (u64, u64) {
    (network.dev(), network.ino())
}

impl Drop for MachineSite {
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

impl MachineSite {
    pub(super) async fn start(builder: &Builder) -> Self {
        let wire = Wire::lay();
        let dir = home();
        let n_nodes = builder.n_nodes;
        let programs = dir.path().join("bin");
        let machines = dir.path().join("machines");
        fs::create_dir(&programs).unwrap();
        fs::create_dir(&machines).unwrap();
        link_program(&programs.join("watchkeep"));
        script(&programs.join("systemctl"), SYSTEMCTL);
        script(&programs.join("ssh"), &SSH.replace("@MACHINES@", &machines.display().to_string()));
        let all: Vec<String> = (1..=n_nodes).map(|n| format!("10.0.0.{n}")).collect();
        let machine = |(n, address): (usize, &String)| {
            let name = format!("mon{}", n + 1);
            provide_unpacked(&builder.programs, &initial_data_dir(dir.path(), &name));
            wire.machine(dir.path(), &name, address)
        };
        let mut nodes: Vec<Machine> = all.iter().enumerate().map(machine).collect();
        let mut more = String::new();
        if n_nodes > 1 {
            let token = formation_token(dir.path(), "token");
            more = format!("--cluster {} --token-file {}", all.join(","), token.display());
        }
        let start = |(node, address): (&Machine, &String)| {
            let conf = node.home.join("watchkeep.toml");
            let off = switched_off(&builder.programs);
            fs::write(&conf, format!("[components]\noff = {off:?}\n")).unwrap();
            let bundle = bundle();
            let conf = conf.display();
            let up = format!("watchkeep up --conf {conf} --advertise {address}");
            let from = format!("--bundle {} --allow-unsigned", bundle.display());
            let line =
                format!("env {}={} {up} {from} {more}", timings::VARIABLE, builder.timings());
            (node.start(&programs, &line), line)
        };
        let running = Mutex::new(nodes.iter().zip(&all).map(start).collect());
        let node = nodes.remove(0);
        let client = node.client();
        let networks = Mutex::default();
        let site = Self { wire, node, others: nodes, programs, client, running, networks, dir };
        site.nodes().into_iter().for_each(|node| site.end_with_the_site(node));
        eventually("the node to respond", TIMEOUT, || async {
            site.client.get("/api/v1/hosts").await.map_err(|error| error + &site.node.log())
        })
        .await;
        let settings =
            json!({"kind": "settings", "name": "default", "spec": builder.first_settings()});
        site.apply(&settings.to_string()).await;
        site
    }

    /// Runs `script`, whose last command must succeed, and returns its standard output.
    #[track_caller]
    pub fn run(&self, machine: &Machine, script: &str) -> String {
        let output = machine.run(&self.programs, script);
        let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{script}\n{stdout}\n{output:?}");
        stdout
    }

    #[track_caller]
    pub fn on_node(&self, script: &str) -> String {
        self.run(&self.node, script)
    }

    /// Repeats `script` on the first node until it succeeds.
    pub async fn until_it_succeeds(&self, script: &str) {
        eventually(script, TIMEOUT, || async {
            let output = self.node.run(&self.programs, script);
            if output.status.success() { Ok(()) } else { Err(format!("{output:?}")) }
        })
        .await;
    }

    /// Waits for a node that can check the documents.
    pub async fn apply(&self, documents: &str) {
        fs::write(self.node.home.join("site.yaml"), documents).unwrap();
        self.until_it_succeeds("watchkeep apply -f site.yaml").await;
    }

    /// A machine that is no host yet, with folders of its own for what an installation changes.
    pub fn host(&self, name: &str, address: &str) -> Machine {
        let machine = self.wire.machine(self.dir.path(), name, address);
        let own = "for at in /usr/local /run /dev/shm; do mount -t tmpfs none $at || exit; done; \
                   mkdir -p /run/systemd/system";
        self.run(&machine, own);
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
        loop {
            let mut left = host.processes();
            left.retain(|(_, path)| path.contains("watchkeep") || path.contains("exporter"));
            if left.is_empty() {
                return;
            }
            left.into_iter().for_each(|(pid, _)| kill(pid));
            sleep(Duration::from_millis(10));
        }
    }

    /// What the node shows of all hosts.
    pub fn hosts(&self) -> Result<Vec<Value>, String> {
        let list = self.on_node("watchkeep host list --output json");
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
        let names = [format!("/{program}"), format!("/prometheus-{}", program.replace('_', "-"))];
        let mut found = host.processes();
        found.retain(|(_, path)| names.iter().any(|name| path.ends_with(name.as_str())));
        if found.is_empty() {
            return Err(fs::read_to_string(host.path("/run/agent.log")).unwrap_or_default());
        }
        Ok(found.iter().map(|(pid, _)| pid.to_string()).collect::<Vec<_>>().join(" "))
    }
}
