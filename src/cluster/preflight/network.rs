//! Checks the other nodes from this machine: whether their ports are reachable and their clocks agree.

use crate::Finding;
use futures_util::future::join_all;
use std::{
    io::ErrorKind,
    net::{IpAddr, SocketAddr},
    path::Path,
    time::Duration,
};
use tokio::{net::TcpStream, time::timeout};
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain, http_client};
use watchkeep_model::cluster::Ports;
use watchkeep_peer::resolve::Endpoint;

/// Longer than the kernel's ARP timeout.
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
            Ok([]) => vec![Finding::problem("ports", format!("{entry} has no address"))],
            Err(error) => vec![Finding::problem("ports", ErrorChain(error).to_string())],
        }
    };
    join_all(entries.iter().map(of_entry)).await.concat()
}

async fn open_ports(name: &str, peer: SocketAddr, ports: Ports) -> Finding {
    let wanted = [peer.port(), ports.scrape, ports.gossip, ports.thanos_grpc];
    let wanted: Vec<u16> = wanted.into_iter().filter(|port| *port != 0).collect();
    let passed =
        join_all(wanted.iter().map(|port| is_reachable(SocketAddr::new(peer.ip(), *port)))).await;
    let closed: Vec<u16> =
        wanted.iter().zip(passed).filter(|(_, passed)| !passed).map(|it| *it.0).collect();
    if closed.is_empty() {
        return Finding::good("ports", format!("{name} is reached at {}", list(&wanted, ", ")));
    }
    let cause = if closed == wanted {
        "it is off, or a firewall blocks them"
    } else {
        "a firewall blocks them"
    };
    let command = firewall_command(Path::new("/"), &closed);
    let closed = list(&closed, ", ");
    Finding::problem(
        "ports",
        format!("{name} is not reached at {closed}: {cause}. Run there: `{command}`"),
    )
}

/// A refusal comes from the machine itself, where nothing listens yet. So does a reset: its own check listens for a
/// moment, to see that the port is free. Firewalls drop, or respond with "unreachable".
async fn is_reachable(address: SocketAddr) -> bool {
    let is_from_machine =
        |kind| matches!(kind, ErrorKind::ConnectionRefused | ErrorKind::ConnectionReset);
    let outcome = timeout(TIMEOUT, TcpStream::connect(address)).await;
    outcome.is_ok_and(|it| it.err().is_none_or(|error| is_from_machine(error.kind())))
}

/// For the firewall of this machine: the others are usually set up alike.
fn firewall_command(root: &Path, ports: &[u16]) -> String {
    let has = |program: &str| root.join(program).exists();
    let with_commas = list(ports, ",");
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

fn list(ports: &[u16], separator: &str) -> String {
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
        let command = || firewall_command(root.path(), &[8421, 9094]);
        assert_eq!(command(), "iptables -I INPUT -p tcp -m multiport --dports 8421,9094 -j ACCEPT");
        for (program, expected) in [
            ("usr/sbin/nft", "tcp dport '{ 8421,9094 }' accept"),
            ("usr/sbin/ufw", "ufw allow 8421,9094/tcp"),
            ("usr/bin/firewall-cmd", "--permanent --add-port=8421/tcp --add-port=9094/tcp &&"),
        ] {
            std::fs::create_dir_all(root.path().join(program)).unwrap();
            assert!(command().contains(expected), "{}", command());
        }
    }

    #[tokio::test]
    async fn a_port_that_closes_during_the_check_is_reached() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let mut check = std::pin::pin!(is_reachable(listener.local_addr().unwrap()));
        assert!(futures_util::FutureExt::now_or_never(&mut check).is_none());
        drop(listener);
        assert!(check.await);
    }

    #[test]
    fn a_clock_that_is_off_is_named_and_a_slow_response_is_none() {
        let of = |span| compare_clocks("mon2", "Thu, 01 Jan 1970 00:16:40 GMT", span).unwrap();
        assert!(of((998, 998)).is_good && of((990, 1010)).is_good);
        assert!(of((900, 901)).message.contains("mon2 is 99 s ahead of"));
        assert!(of((1060, 1061)).message.contains("mon2 is 60 s behind"));
    }
}
