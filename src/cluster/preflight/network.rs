//! Checks the other nodes from this machine: whether their ports are reachable and their clocks agree.

use crate::Finding;
use futures_util::future::join_all;
use std::{
    io::ErrorKind,
    net::{IpAddr, SocketAddr},
    path::Path,
    time::Duration,
};
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain, http_client};
use watchkeep_model::cluster::Ports;
use watchkeep_peer::{reach, resolve::Endpoint};

const TIMEOUT: Duration = Duration::from_secs(4);
/// The header `Date` has whole seconds.
const MAX_SKEW_S: u64 = 5;

/// Checks all `entries` except those with one of the `own` addresses. Their ports are assumed to be the same as here.
pub(super) async fn findings(entries: &[String], own: &[IpAddr], ports: Ports) -> Vec<Finding> {
    let of_entry = async |entry: &String| {
        let resolved = match Endpoint::parse(entry, Ports::default().peer) {
            Ok(endpoint) => endpoint.resolve().await,
            Err(error) => Err(error),
        };
        match resolved.as_deref() {
            Ok(all) if all.iter().any(|address| own.contains(&address.ip())) => Vec::new(),
            Ok([address, ..]) => {
                let (ports, clock) = tokio::join!(
                    open_ports(entry, *address, ports),
                    clock(entry, SocketAddr::new(address.ip(), ports.public))
                );
                [ports].into_iter().chain(clock).collect()
            }
            Ok([]) => vec![Finding::problem("address", format!("{entry} has no address"))],
            Err(error) => vec![Finding::problem("address", ErrorChain(error).to_string())],
        }
    };
    join_all(entries.iter().map(of_entry)).await.concat()
}

/// The ports at which nodes connect to each other.
#[must_use]
pub fn cluster_ports(ports: &Ports) -> Vec<u16> {
    [ports.peer, ports.scrape, ports.gossip, ports.thanos_grpc]
        .into_iter()
        .filter(|it| *it != 0)
        .collect()
}

/// The ports at which browsers connect.
#[must_use]
pub fn portal_ports(ports: &Ports) -> Vec<u16> {
    [ports.public, ports.grafana].into_iter().filter(|it| *it != 0).collect()
}

async fn open_ports(name: &str, peer: SocketAddr, ports: Ports) -> Finding {
    let ports = Ports { peer: peer.port(), ..ports };
    let connect = |port: u16| async move {
        (port, reach::connect(SocketAddr::new(peer.ip(), port)).await.err().map(|it| it.kind()))
    };
    judge(name, &ports, &join_all(cluster_ports(&ports).into_iter().map(connect)).await)
}

/// A refusal proves a firewall only at a port where a running node always listens.
fn judge(name: &str, ports: &Ports, errors: &[(u16, Option<ErrorKind>)]) -> Finding {
    let is_own = |port: u16| port == ports.peer || port == ports.scrape;
    let is_running = errors.iter().any(|(port, error)| is_own(*port) && error.is_none());
    let mut open = Vec::new();
    let mut unknown = Vec::new();
    let mut closed = Vec::new();
    for &(port, error) in errors {
        match error {
            None => open.push(port),
            Some(ErrorKind::ConnectionRefused | ErrorKind::ConnectionReset)
                if !(is_running && is_own(port)) =>
            {
                unknown.push(port)
            }
            Some(_) => closed.push(port),
        }
    }
    if !closed.is_empty() {
        let or_off = if closed.len() == errors.len() { "it is off, or " } else { "" };
        // The others are usually set up like this machine.
        let closed = list(&closed, ", ");
        let command = firewall_command(Path::new("/"), ports);
        let message = format!(
            "{name} is not reached at {closed}: {or_off}a firewall blocks them. Run there as root: `{command}`"
        );
        return Finding::problem("ports", message);
    }
    let mut parts = Vec::new();
    if !open.is_empty() {
        parts.push(format!("is reached at {}", list(&open, ", ")));
    }
    if !unknown.is_empty() {
        parts.push(format!(
            "refuses {}: nothing listens there, or a firewall rejects them",
            list(&unknown, ", ")
        ));
    }
    Finding::good("ports", format!("{name} {}", parts.join(", and ")))
}

/// Opens all ports of a node in the firewall of the machine at `root`.
#[must_use]
pub fn firewall_command(root: &Path, ports: &Ports) -> String {
    let mut ports = [cluster_ports(ports), portal_ports(ports)].concat();
    ports.sort_unstable();
    let has = |program: &str| root.join(program).exists();
    let with_commas = list(&ports, ",");
    if has("usr/bin/firewall-cmd") {
        let flags: String = ports.iter().map(|port| format!(" --add-port={port}/tcp")).collect();
        format!("firewall-cmd --permanent{flags} && firewall-cmd --reload")
    } else if has("usr/sbin/ufw") {
        format!("ufw allow {with_commas}/tcp")
    } else if has("usr/sbin/nft") && !has("usr/sbin/iptables") {
        format!("nft insert rule inet filter input tcp dport '{{ {with_commas} }}' accept")
    } else {
        format!("iptables -I INPUT -p tcp -m multiport --dports {with_commas} -j ACCEPT")
    }
}

#[must_use]
pub fn list(ports: &[u16], separator: &str) -> String {
    ports.iter().map(u16::to_string).collect::<Vec<_>>().join(separator)
}

/// `None` while no node runs there. A port with TLS answers plain HTTP with a redirect, which has the date, too.
async fn clock(name: &str, public: SocketAddr) -> Option<Finding> {
    let client = http_client::local_builder().no_proxy().timeout(TIMEOUT);
    let client = client.redirect(reqwest::redirect::Policy::none()).build().ok()?;
    let before = now_unix_ms();
    let response = client.get(format!("http://{public}/-/healthy")).send().await.ok()?;
    let date = response.headers().get(http::header::DATE)?.to_str().ok()?;
    compare_clocks(name, date, (before / 1000, now_unix_ms() / 1000))
}

/// The response was dated between the seconds `before` and `after` of this machine.
fn compare_clocks(name: &str, date: &str, (before, after): (u64, u64)) -> Option<Finding> {
    let theirs = jiff::fmt::rfc2822::DateTimeParser::new().parse_timestamp(date).ok()?.as_second();
    let theirs = u64::try_from(theirs).ok()?;
    let skew = theirs.abs_diff(theirs.clamp(before, after.max(before)));
    if skew <= MAX_SKEW_S {
        return Some(Finding::good("clock", format!("{name} has the same time")));
    }
    let direction = if theirs > after { "ahead of" } else { "behind" };
    let message = format!(
        "the clock of {name} is {skew} s {direction} this one, which shifts graphs and ends alerts early. Run on \
         both: `timedatectl set-ntp true`"
    );
    Some(Finding::problem("clock", message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_is_that_of_the_installed_firewall() {
        let root = tempfile::tempdir().unwrap();
        let command = || firewall_command(root.path(), &Ports::default());
        assert_eq!(
            command(),
            "iptables -I INPUT -p tcp -m multiport --dports 8420,8421,8422,8430,9094,10901 -j ACCEPT"
        );
        for (program, expected) in [
            ("usr/sbin/nft", "tcp dport '{ 8420,8421,8422,8430,9094,10901 }' accept"),
            ("usr/sbin/ufw", "ufw allow 8420,8421,8422,8430,9094,10901/tcp"),
            ("usr/bin/firewall-cmd", "--permanent --add-port=8420/tcp --add-port=8421/tcp"),
        ] {
            std::fs::create_dir_all(root.path().join(program)).unwrap();
            assert!(command().contains(expected), "{}", command());
        }
    }

    #[test]
    fn a_refusal_is_never_called_reached_and_is_a_firewall_where_a_node_runs() {
        let refused = Some(ErrorKind::ConnectionRefused);
        let of = |peer, scrape| {
            judge("b", &Ports::default(), &[(8421, peer), (8422, scrape), (10901, refused)])
        };
        assert!(of(refused, refused).is_good && !of(None, refused).is_good);
        assert!(of(None, refused).message.starts_with("b is not reached at 8422: a firewall"));
        assert!(
            of(None, None).message.starts_with("b is reached at 8421, 8422, and refuses 10901")
        );
    }

    #[test]
    fn a_clock_that_is_off_is_named_and_a_slow_response_is_none() {
        let of = |span| compare_clocks("mon2", "Thu, 01 Jan 1970 00:16:40 GMT", span).unwrap();
        assert!(of((998, 998)).is_good && of((990, 1010)).is_good);
        assert!(of((900, 901)).message.contains("mon2 is 99 s ahead of"));
        assert!(of((1060, 1061)).message.contains("mon2 is 60 s behind"));
    }
}
