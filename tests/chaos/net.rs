//! Three network namespaces. Each has one interface towards the other nodes and one on a bridge for the clients, so
//! that clients also reach a node that is cut off from the others. The nodes are connected by our own router, which
//! can degrade links in any way, or by a bridge where the router cannot run.
//!
//! Names carry the process id and a letter. So neither concurrent runs nor two networks of one process collide, and
//! the next run finds and removes what a killed one left.

use super::{
    link::Quality,
    router::{Carried, Router},
};
use std::{
    path::PathBuf,
    process::{Command, Stdio},
    sync::atomic::{AtomicU8, Ordering},
};

pub const N_NODES: usize = 3;

/// How many networks this process has created.
static N_NETS: AtomicU8 = AtomicU8::new(0);

pub struct Net {
    /// The suffix in all its names: `4711a`.
    tag: String,
    /// The second octet of its addresses in 10.0.0.0/8.
    octet: u8,
    /// What the nodes reach each other through; `None` = a bridge.
    router: Option<Router>,
}

/// What carries packets between the nodes.
#[derive(Debug, Clone, Copy)]
pub enum Interconnect {
    /// The kernel's bridge, which adds nothing to what is measured.
    Bridge,
    /// Our router, if it can run here, with the seed for what happens to packets.
    Router(u64),
}

impl Net {
    /// Creates the network. An error says what this machine lacks.
    pub fn new(interconnect: Interconnect) -> Result<Self, String> {
        remove_leftovers();
        let pid = std::process::id();
        let serial = N_NETS.fetch_add(1, Ordering::Relaxed) % 26;
        let tag = format!("{pid}{}", char::from(b'a' + serial));
        // Start the search far from that of another network that is being created at the same time.
        let first = (pid + 41 * u32::from(serial)) % 120;
        let octet = (0..120)
            .map(|n| u8::try_from((first + n) % 120 + 128).unwrap())
            .find(|octet| !run_text("ip addr").contains(&format!("10.{octet}.")))
            .ok_or("no free net below 10.0.0.0/8")?;
        let mut net = Self { tag, octet, router: None };
        for n in 0..N_NODES {
            let namespace = net.namespace(n);
            ip(&format!("netns add {namespace}"))?;
            ip(&format!("-n {namespace} link set lo up"))?;
        }
        net.lay_cables('c')?;
        ip(&format!("addr add {}/24 dev {}", net.outside_address(), net.bridge('c')))?;
        if let Interconnect::Router(seed) = interconnect {
            let names = std::array::from_fn(|n| net.cable('p', n));
            match Router::new(names, [10, octet], seed) {
                Ok(router) => net.router = Some(router),
                Err(why) => eprintln!("no router between the nodes here: {why}"),
            }
        }
        match net.router.is_some() {
            true => net.lay_devices()?,
            false => net.lay_cables('p')?,
        }
        Ok(net)
    }

    /// All nodes on a bridge.
    fn lay_cables(&self, side: char) -> Result<(), String> {
        let bridge = self.bridge(side);
        ip(&format!("link add {bridge} type bridge"))?;
        ip(&format!("link set {bridge} up"))?;
        for n in 0..N_NODES {
            let cable = self.cable(side, n);
            let inside = format!("eth{side}");
            let namespace = self.namespace(n);
            ip(&format!("link add {cable} type veth peer name {inside} netns {namespace}"))?;
            ip(&format!("link set {cable} master {bridge} up"))?;
            self.set_up(side, n, &inside)?;
        }
        Ok(())
    }

    /// Moves the router's devices into the nodes' namespaces. The router keeps their other ends.
    fn lay_devices(&self) -> Result<(), String> {
        for n in 0..N_NODES {
            let device = self.cable('p', n);
            ip(&format!("link set {device} netns {}", self.namespace(n)))?;
            self.set_up('p', n, &device)?;
        }
        Ok(())
    }

    fn set_up(&self, side: char, n: usize, device: &str) -> Result<(), String> {
        let namespace = self.namespace(n);
        let address = self.address(side, n);
        ip(&format!("-n {namespace} addr add {address}/24 dev {device}"))?;
        ip(&format!("-n {namespace} link set {device} up"))
    }

    fn bridge(&self, side: char) -> String {
        format!("wkb{side}{}", self.tag)
    }

    fn cable(&self, side: char, n: usize) -> String {
        format!("wk{side}{n}-{}", self.tag)
    }

    fn namespace(&self, n: usize) -> String {
        format!("wkchaos-{}-{n}", self.tag)
    }

    pub fn namespace_file(&self, n: usize) -> PathBuf {
        PathBuf::from("/run/netns").join(self.namespace(n))
    }

    fn address(&self, side: char, n: usize) -> String {
        format!("10.{}.{}.{}", self.octet, u8::from(side == 'c'), n + 1)
    }

    /// Where the other nodes reach node `n`.
    pub fn peer_address(&self, n: usize) -> String {
        self.address('p', n)
    }

    /// Where clients reach node `n`.
    pub fn client_address(&self, n: usize) -> String {
        self.address('c', n)
    }

    /// Where clients are, as the nodes reach them.
    pub fn outside_address(&self) -> String {
        self.address('c', 253)
    }

    /// Whether links can be made bad, and cut in one direction.
    pub fn has_router(&self) -> bool {
        self.router.is_some()
    }

    pub fn carried(&self) -> Option<Carried> {
        self.router.as_ref().map(Router::carried)
    }

    /// Plugs or unplugs the cable between node `n` and all others.
    pub fn plug(&self, n: usize, plugged: bool) {
        if let Some(router) = &self.router {
            return router.plug(n, plugged);
        }
        let state = if plugged { "up" } else { "down" };
        ip(&format!("link set {} {state}", self.cable('p', n))).unwrap();
    }

    /// Plugs or unplugs the cable between node `n` and the clients.
    pub fn plug_outside(&self, n: usize, plugged: bool) {
        let state = if plugged { "up" } else { "down" };
        ip(&format!("link set {} {state}", self.cable('c', n))).unwrap();
    }

    /// Cuts or restores only the link between `i` and `j`. On a bridge, isolated ports reach all ports except each
    /// other.
    pub fn cut(&self, i: usize, j: usize, cut: bool) {
        if let Some(router) = &self.router {
            router.cut(i, j, cut);
            return router.cut(j, i, cut);
        }
        for n in [i, j] {
            let state = if cut { "on" } else { "off" };
            let command = format!("bridge link set dev {} isolated {state}", self.cable('p', n));
            run(&command).unwrap();
        }
    }

    /// Cuts or restores the direction from `from` to `to` only. Needs the router.
    pub fn cut_one_way(&self, from: usize, to: usize, cut: bool) {
        if let Some(router) = &self.router {
            router.cut(from, to, cut);
        }
    }

    /// Sets the quality of the direction from `from` to `to`. Needs the router.
    pub fn set(&self, from: usize, to: usize, quality: &Quality) {
        if let Some(router) = &self.router {
            router.set(from, to, quality.clone());
        }
    }

    /// Everything plugged and good again.
    pub fn heal(&self) {
        if let Some(router) = &self.router {
            return router.heal();
        }
        for n in 0..N_NODES {
            self.plug(n, true);
            self.cut(n, n, false);
        }
    }
}

impl Drop for Net {
    fn drop(&mut self) {
        remove(&self.tag);
    }
}

fn remove(tag: &str) {
    for n in 0..N_NODES {
        let _ = ip(&format!("netns del wkchaos-{tag}-{n}"));
    }
    for side in ['p', 'c'] {
        let _ = ip(&format!("link del wkb{side}{tag}"));
    }
}

/// Removes what killed runs have left: their nodes, namespaces and bridges.
fn remove_leftovers() {
    let tag_of = |line: &str| -> Option<String> {
        let tag = line.split_whitespace().next()?.strip_prefix("wkchaos-")?.split('-').next()?;
        Some(tag.to_owned())
    };
    let is_left = |tag: &String| {
        let pid = tag.trim_end_matches(|c: char| c.is_ascii_lowercase());
        !PathBuf::from(format!("/proc/{pid}")).exists()
    };
    for line in run_text("ip netns list").lines() {
        let Some(tag) = tag_of(line).filter(is_left) else { continue };
        let name = line.split_whitespace().next().unwrap_or_default();
        for node in run_text(&format!("ip netns pids {name}")).split_whitespace() {
            let _ = run(&format!("kill -9 {node}"));
        }
        remove(&tag);
    }
}

fn ip(arguments: &str) -> Result<(), String> {
    run(&format!("ip {arguments}"))
}

fn run(command: &str) -> Result<(), String> {
    let mut words = command.split_whitespace();
    let output = Command::new(words.next().unwrap_or_default())
        .args(words)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| format!("{command}: {error}"))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(format!("{command}: {}", String::from_utf8_lossy(&output.stderr).trim())),
    }
}

fn run_text(command: &str) -> String {
    let mut words = command.split_whitespace();
    let output = Command::new(words.next().unwrap_or_default()).args(words).output();
    output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned()).unwrap_or_default()
}
