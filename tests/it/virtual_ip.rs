//! One virtual IP address for users and hosts. The leader holds it, and another node takes it over when the leader is
//! killed. The three machines have no route out, and only one binary with all programs embedded.

use crate::harness::{
    bundle, grafana, home,
    machine::{Machine, Running, Wire, initial_data_dir},
    needs,
    node::{TIMEOUT, formation_token},
    program, unpacked,
    wait::eventually,
};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

const ADDRESS: &str = "10.0.0.100";
/// The longest that a lease lasts.
const LEASE: Duration = Duration::from_secs(10);

struct Machines {
    programs: PathBuf,
    /// A bundle with the program that takes Grafana's place.
    grafana: PathBuf,
    nodes: Vec<Machine>,
    /// A client that only knows the virtual address.
    desk: Machine,
}

#[tokio::test(flavor = "multi_thread")]
async fn the_virtual_address_follows_the_leader() {
    let wire = Wire::lay();
    let dir = home();
    let machines = Machines::on(&wire, dir.path());
    let token = formation_token(dir.path(), "token");
    let mut running: Vec<Running> = (0..3).map(|n| machines.start(n, &token)).collect();

    let settings =
        format!("kind: settings\nname: default\nspec: {{virtual_ip: {{address: {ADDRESS}/24}}}}\n");
    fs::write(machines.nodes[0].home.join("settings.yaml"), settings).unwrap();
    eventually("the address to be declared", TIMEOUT, || async {
        let done = machines.nodes[0].run(&machines.programs, "watchkeep apply -f settings.yaml");
        if done.status.success() { Ok(()) } else { Err(format!("{done:?}")) }
    })
    .await;
    let first = eventually("the portal at its one address", TIMEOUT, || async {
        let holder = machines.holder_that_leads()?;
        machines.is_reachable()?;
        Ok(holder)
    })
    .await;
    let _agent = machines.adds_a_host(first).await;

    running[first].kill();
    let mut both_since = None;
    let mut longest = Duration::ZERO;
    eventually("the portal there again", TIMEOUT, || {
        let poll_start = Instant::now();
        let holders = machines.holders();
        if holders.len() > 1 {
            // Measured from the end of the first poll to the start of the last, to leave out the polls' own duration.
            let since = *both_since.get_or_insert_with(Instant::now);
            longest = longest.max(poll_start.saturating_duration_since(since));
        } else {
            both_since = None;
        }
        let found = match holders[..] {
            [holder] if holder != first => machines.is_reachable(),
            _ => Err(format!("{holders:?} have it")),
        };
        std::future::ready(found)
    })
    .await;
    assert!(longest < LEASE, "two nodes had it for {longest:?}");

    // The killed node comes back, and leaves the address to the leader.
    running[first] = machines.start(first, &token);
    eventually("the killed node to be back", TIMEOUT, || async {
        let done = machines.nodes[first].run(&machines.programs, "watchkeep members");
        if done.status.success() { Ok(()) } else { Err(machines.nodes[first].log()) }
    })
    .await;
    eventually("the address to be the leader's", TIMEOUT, || async {
        machines.holder_that_leads().map(drop)
    })
    .await;
    eventually("every program on every node", TIMEOUT, || async {
        let status = machines.status(first).ok_or("no status")?;
        let all = status["components"].as_array().into_iter().flatten();
        let ready = all.filter(|it| it["state"] == "ready" && it["name"] != "grafana");
        // Two Prometheus, and three of each other program.
        if ready.count() == 11 { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
}

impl Machines {
    fn on(wire: &Wire, dir: &Path) -> Self {
        let programs = dir.join("bin");
        fs::create_dir(&programs).unwrap();
        let mut embed = Command::new(program());
        embed.args(["bundle", "embed"]).arg(bundle()).arg("--out").arg(programs.join("watchkeep"));
        let embedded = embed.output().unwrap();
        assert!(embedded.status.success(), "{embedded:?}");
        // The first node shows that the embedded programs can be unpacked.
        for name in ["mon2", "mon3"] {
            unpacked::provide(&bundle(), &initial_data_dir(dir, name));
        }
        let node = |n: usize| wire.machine(dir, &format!("mon{n}"), &format!("10.0.0.{n}"));
        let nodes: Vec<Machine> = (1..=3).map(node).collect();
        let desk = wire.machine(dir, "desk", "10.0.0.50");
        let grafana = grafana::packed(dir, &needs::grafana());
        Self { programs, grafana, nodes, desk }
    }

    /// Each node listens on its own address only, so that none serves the virtual one by accident.
    fn start(&self, n: usize, token: &Path) -> Running {
        let machine = &self.nodes[n];
        let conf = format!(
            "listen = \"10.0.0.{}\"\ncluster = [\"10.0.0.1\", \"10.0.0.2\", \"10.0.0.3\"]\n\
             token_file = {token:?}\n[public]\ntls = \"off\"\n",
            n + 1
        );
        let file = machine.home.join("watchkeep.toml");
        fs::write(&file, conf).unwrap();
        let conf = file.display();
        let bundle = self.grafana.display();
        let line = format!("watchkeep up --allow-unsigned --conf {conf} --bundle {bundle}");
        machine.start(&self.programs, &line)
    }

    /// The nodes whose network has the address.
    fn holders(&self) -> Vec<usize> {
        let script = format!("ip -o addr show to {ADDRESS}/32");
        let has = |n: &usize| !self.nodes[*n].run(&self.programs, &script).stdout.is_empty();
        (0..3).filter(has).collect()
    }

    fn holder(&self) -> Result<usize, String> {
        match self.holders()[..] {
            [one] => Ok(one),
            ref other => Err(format!("{other:?} have it; {}", self.nodes[0].log())),
        }
    }

    /// The one node that holds the address, which must be the leader.
    fn holder_that_leads(&self) -> Result<usize, String> {
        let holder = self.holder()?;
        let leader = self.leader();
        if Some(holder) == leader { Ok(holder) } else { Err(format!("{leader:?} leads")) }
    }

    /// The cluster's status, as node `n` reports it.
    fn status(&self, n: usize) -> Option<serde_json::Value> {
        let output = self.nodes[n].run(&self.programs, "watchkeep status --output json");
        serde_json::from_slice(&output.stdout).ok()
    }

    fn leader(&self) -> Option<usize> {
        let status = self.status(0)?;
        let mut nodes = status["nodes"].as_array()?.iter();
        let leads = nodes.find(|node| node["id"] == status["cluster"]["leader"])?;
        (0..3).find(|n| leads["address"] == format!("10.0.0.{}", n + 1))
    }

    /// The desk becomes a host whose agent knows only the virtual address.
    async fn adds_a_host(&self, n: usize) -> Running {
        // A real machine has its own copies of these.
        let own = "for at in /run /dev/shm; do mount -t tmpfs none $at || exit; done";
        assert!(self.desk.run(&self.programs, own).status.success());
        let token = self.nodes[n].run(&self.programs, "watchkeep token new --role host");
        let file = self.desk.home.join("host.token");
        fs::write(&file, token.stdout).unwrap();
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
        let line = format!("watchkeep agent --server {ADDRESS} --token-file host.token");
        let agent = self.desk.start(&self.programs, &line);
        eventually("the desk to be a host", TIMEOUT, || async {
            let list = self.nodes[n].run(&self.programs, "watchkeep host list --output json");
            let list = String::from_utf8_lossy(&list.stdout).into_owned();
            if list.contains("\"desk\"") { Ok(()) } else { Err(list + &self.desk.log()) }
        })
        .await;
        agent
    }

    /// Checks that the desk reaches the portal, the port for hosts, and the sign-in proxy in front of Grafana at the
    /// virtual address.
    fn is_reachable(&self) -> Result<(), String> {
        self.responds_with(8420, "/-/healthy", " 200 ")?;
        let open = format!("timeout 3 bash -c 'exec 3<>/dev/tcp/{ADDRESS}/8421'");
        let output = self.desk.run(&self.programs, &open);
        if !output.status.success() {
            return Err(format!("8421: {output:?}"));
        }
        self.responds_with(8430, "/", "HTTP/1.")
    }

    fn responds_with(&self, port: u16, path: &str, wanted: &str) -> Result<(), String> {
        let script = format!(
            r#"timeout 3 bash -c 'exec 3<>/dev/tcp/{ADDRESS}/{port}
            printf "GET {path} HTTP/1.0\r\nHost: {ADDRESS}\r\n\r\n" >&3
            head -n 1 <&3'"#
        );
        let output = self.desk.run(&self.programs, &script);
        let status_line = String::from_utf8_lossy(&output.stdout).into_owned();
        if status_line.contains(wanted) { Ok(()) } else { Err(format!("{port}: {output:?}")) }
    }
}
