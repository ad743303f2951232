//! What the demo starts and where. Pure.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
};

/// The default network. The demo's addresses differ only in the last octet.
pub const NETWORK: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 0);
/// First of the addresses of the sample hosts: 127.0.0.11.
const FIRST_HOST: u8 = 11;
/// The website and the service: 127.0.0.21.
const SHOP: u8 = 21;
/// What every demo declares.
pub(super) const SAMPLE: &str = include_str!("sample.yaml");

/// One node of the demo.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DemoNode {
    /// `node1`
    pub name: String,
    /// 127.0.0.N
    pub address: IpAddr,
    /// Holds conf file, key file, data and ready file.
    pub dir: PathBuf,
}

impl DemoNode {
    /// Data directory.
    #[must_use]
    pub fn data_dir(&self) -> PathBuf {
        self.dir.join("data")
    }

    /// Written by the node once it serves.
    #[must_use]
    pub fn ready_file(&self) -> PathBuf {
        self.dir.join("ready.json")
    }

    /// Its conf file's path.
    #[must_use]
    pub fn conf_file(&self) -> PathBuf {
        self.dir.join("watchkeep.toml")
    }

    /// Content of its conf file.
    #[must_use]
    pub fn conf(&self, all: &[Self], token: &Path, bundle: &Path) -> String {
        let seeds: Vec<String> = all.iter().map(|node| format!("\"{}\"", node.address)).collect();
        let membership = if all.len() > 1 {
            format!("cluster = [{}]\ntoken_file = {}\n", seeds.join(", "), quoted(token))
        } else {
            String::new()
        };
        format!(
            "# Written by `watchkeep demo`.\n\
             data_dir = {data}\nkey_file = {key}\nlisten = \"{address}\"\n\
             advertise = \"{address}\"\ncluster_name = \"demo\"\n{membership}\
             [public]\ntls = \"off\"\n\
             [bundle]\nfile = {bundle}\nallow_unsigned = true\n",
            data = quoted(&self.data_dir()),
            key = quoted(&self.dir.join("secret.key")),
            address = self.address,
            bundle = quoted(bundle),
        )
    }
}

/// The address in `network` with this last octet.
#[must_use]
pub const fn address(network: Ipv4Addr, last: u8) -> IpAddr {
    let [a, b, c, _] = network.octets();
    IpAddr::V4(Ipv4Addr::new(a, b, c, last))
}

/// `n` nodes on the first addresses of `network`, below `dir`.
#[must_use]
pub fn nodes(n: u8, dir: &Path, network: Ipv4Addr) -> Vec<DemoNode> {
    (1..=n)
        .map(|number| DemoNode {
            name: format!("node{number}"),
            address: address(network, number),
            dir: dir.join(format!("node{number}")),
        })
        .collect()
}

/// Addresses of the sample hosts.
pub(super) fn hosts(network: Ipv4Addr, is_minimal: bool) -> impl Iterator<Item = IpAddr> {
    let count = if is_minimal { 2 } else { 3 };
    (FIRST_HOST..FIRST_HOST + count).map(move |last| address(network, last))
}

/// Where the website and the service listen.
pub(super) const fn shop(network: Ipv4Addr) -> SocketAddr {
    SocketAddr::new(address(network, SHOP), 8080)
}

/// Puts this demo's addresses into `documents`.
pub(super) fn with_addresses(documents: &str, network: Ipv4Addr, inbox: SocketAddr) -> String {
    let [a, b, c, _] = network.octets();
    documents.replace("127.0.0.", &format!("{a}.{b}.{c}.")).replace("INBOX", &inbox.to_string())
}

fn quoted(path: &Path) -> String {
    toml::Value::String(path.display().to_string()).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_demo_shares_no_address_with_the_first() {
        let network = Ipv4Addr::new(127, 0, 1, 0);
        let inbox = SocketAddr::new(address(network, 1), 8480);
        let all = nodes(3, Path::new("/tmp/x"), network);
        let conf = all[0].conf(&all, Path::new("/t"), Path::new("/b"));
        let text = with_addresses(SAMPLE, network, inbox) + &conf;
        assert!(text.contains("127.0.1.12:9100") && text.contains("127.0.1.1:8480/hook"), "{text}");
        assert!(!text.contains("127.0.0."), "{text}");
    }
}
