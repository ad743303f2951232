//! Machines with a real systemd and sshd: the installation, the service, and what happens to machines.

mod containers;
mod growth;
mod hosts;
mod install;
mod lifecycle;
mod logins;
mod machines;
mod service;
mod strict;

use crate::harness::{
    bundle, home,
    machine::{Machine, Wire, runtime_on},
    node::TIMEOUT,
    program,
    systemd::{Flavor, SystemdMachine},
    unpacked,
    wait::eventually,
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    process::{Command, Output},
    sync::{Arc, Mutex},
};
use tempfile::TempDir;
use tokio::{net::TcpListener, runtime::Runtime};

/// An isolated network, and a folder that its machines can read. It has `watchkeep`, and `watchkeep-full` with programs.
struct Network {
    wire: Wire,
    dir: TempDir,
    flavor: Flavor,
}

impl Network {
    fn new() -> Self {
        let network = Self { wire: Wire::lay(), dir: home(), flavor: Flavor::Plain };
        let run =
            |command: &mut Command| assert!(command.status().unwrap().success(), "{command:?}");
        run(Command::new("cp").arg(program()).arg(network.path("watchkeep")));
        run(Command::new(program())
            .args(["bundle", "embed"])
            .arg(bundle())
            .args(["--out", &network.path("watchkeep-full")]));
        let templates = unpacked::component(&bundle(), "alertmanager").dir.join("templates");
        run(Command::new("cp").arg("-r").arg(templates).arg(network.dir.path()));
        run(Command::new("ssh-keygen").args([
            "-q",
            "-t",
            "ed25519",
            "-N",
            "",
            "-f",
            &network.path("key"),
        ]));
        network
    }

    /// Its machines are strict, and only `ops` can sign in to them.
    fn strict() -> Self {
        Self { flavor: Flavor::Strict, ..Self::new() }
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// A bare machine that can sign in to the others.
    async fn machine(&self, name: &str, address: &str) -> SystemdMachine {
        let machine =
            SystemdMachine::new(&self.wire, self.dir.path(), name, address, self.flavor).await;
        // Debian's Alertmanager reads its templates from a fixed place, where upstream's has them built in.
        machine.succeeds(&format!(
            "mkdir -p /usr/share/prometheus .ssh
             cp -r {dir}/templates /usr/share/prometheus/alertmanager
             chmod -R a+rX /usr/share/prometheus
             install -m 600 {dir}/key .ssh/id_ed25519
             cp {dir}/key.pub .ssh/authorized_keys
             echo 'StrictHostKeyChecking accept-new' > .ssh/config",
            dir = self.dir.path().display()
        ));
        if self.flavor == Flavor::Strict {
            machine.succeeds("mv .ssh ~ops; chown -R ops: ~ops/.ssh");
        }
        machine
    }

    /// `mon1` at 10.0.0.1, and so on.
    async fn machines(&self, count: u8) -> Vec<SystemdMachine> {
        let mut machines = Vec::new();
        for n in 1..=count {
            machines.push(self.machine(&format!("mon{n}"), &format!("10.0.0.{n}")).await);
        }
        machines
    }

    /// The line that installs these machines from the file with programs.
    fn install_line(&self, hosts: &str) -> String {
        format!("{} install --ssh {hosts}", self.path("watchkeep-full"))
    }

    /// A running cluster.
    async fn cluster(&self, count: u8) -> Vec<SystemdMachine> {
        let machines = self.machines(count).await;
        let hosts: Vec<String> = (1..=count).map(|n| format!("10.0.0.{n}")).collect();
        machines[0].succeeds(&self.install_line(&hosts.join(" ")));
        machines
    }
}

/// A machine that receives the cluster's messages.
struct Inbox {
    messages: Arc<Mutex<Vec<String>>>,
    runtime: Option<Runtime>,
    _machine: Machine,
}

impl Inbox {
    /// Also makes it the default receiver, and shortens the intervals.
    fn of(network: &Network, node: &SystemdMachine) -> Self {
        let machine = network.wire.machine(network.dir.path(), "inbox", "10.0.0.50");
        let messages = Arc::<Mutex<Vec<String>>>::default();
        let runtime = runtime_on(&machine);
        let received = Arc::clone(&messages);
        let routes = axum::Router::new()
            .fallback(async move |body: String| received.lock().unwrap().push(body));
        runtime.spawn(async {
            axum::serve(TcpListener::bind("10.0.0.50:80").await.unwrap(), routes).await
        });
        apply(
            node,
            "{kind: settings, name: default, spec: {alertmanager: {default_receiver: ops},
               prometheus: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 2s}}}
             ---
             {kind: channel, name: hook, spec: {type: webhook, url: \"http://10.0.0.50/\"}}
             ---
             {kind: receiver, name: ops, spec: {channels: [hook]}}",
        );
        Self { messages, runtime: Some(runtime), _machine: machine }
    }

    fn all(&self) -> String {
        self.messages.lock().unwrap().join("\n")
    }

    async fn receives(&self, text: &str) {
        eventually(text, 2 * TIMEOUT, || async { contains(self.all(), text) }).await;
    }
}

impl Drop for Inbox {
    fn drop(&mut self) {
        self.runtime.take().unwrap().shutdown_background();
    }
}

/// Lines may be indented.
fn apply(node: &SystemdMachine, yaml: &str) {
    let yaml: Vec<&str> = yaml.lines().map(str::trim).collect();
    node.succeeds(&format!("watchkeep apply -f - <<'E'\n{}\nE", yaml.join("\n")));
}

fn contains(text: String, wanted: &str) -> Result<(), String> {
    if text.contains(wanted) { Ok(()) } else { Err(text) }
}

/// Standard error and standard output.
fn text(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stderr[..], &output.stdout].concat()).into_owned()
}

/// Runs `script`, which must fail and print `wanted`.
#[track_caller]
fn fails_with(machine: &SystemdMachine, script: &str, wanted: &str) {
    let output = machine.run(script);
    println!("$ {script}\n{}", text(&output));
    assert!(
        !output.status.success() && text(&output).contains(wanted),
        "{output:?}\n{}",
        machine.journal()
    );
}

/// Waits until `script` prints `wanted`.
async fn prints(machine: &SystemdMachine, script: &str, wanted: &str) {
    eventually(wanted, TIMEOUT, || async {
        contains(text(&machine.run(script)), wanted)
            .map_err(|text| format!("{text}\n{}", machine.journal()))
    })
    .await;
}

async fn is_healthy(machine: &SystemdMachine, n_nodes: usize) {
    prints(machine, "watchkeep status", &format!("is healthy: {n_nodes} of {n_nodes} node")).await;
}

/// The process ids of the supervised programs.
fn programs_of(machine: &SystemdMachine) -> BTreeSet<String> {
    let output = machine.run("pgrep --exact 'prometheus|alertmanager|node_exporter|thanos'");
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}

/// The values that this machine's own Prometheus returns for a query.
fn query(machine: &SystemdMachine, query: &str) -> Result<Vec<String>, String> {
    let output = machine.run(&format!(
        "echo \"user = watchkeep:$(cat /var/lib/watchkeep/components/web.password)\" |
         curl -sS --config - --data-urlencode 'query={query}' 127.0.0.1:9090/api/v1/query"
    ));
    let response: Value = serde_json::from_slice(&output.stdout).map_err(|_| text(&output))?;
    let series = response["data"]["result"].as_array().ok_or_else(|| text(&output))?;
    Ok(series.iter().map(|it| it["value"][1].as_str().unwrap().to_owned()).collect())
}

async fn query_returns(machine: &SystemdMachine, text: &str, value: &str) {
    eventually(text, TIMEOUT, || async {
        let values = query(machine, text)?;
        if values == [value] { Ok(()) } else { Err(format!("{values:?}\n{}", machine.journal())) }
    })
    .await;
}

fn with_prometheus(machines: &[SystemdMachine]) -> &SystemdMachine {
    machines.iter().find(|it| it.run("pgrep --exact prometheus").status.success()).unwrap()
}
