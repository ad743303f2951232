//! Measures whether the machines reach each other. A firewall's refusal looks like a port where nothing listens, so
//! only a connection counts.

use super::{
    cluster::{CONTINUE, Node, UNCHANGED, all},
    progress::{self, NodeState},
    step::Step,
};
use crate::exit::Stop;
use futures_util::future::join_all;
use std::net::{IpAddr, SocketAddr};
use watchkeep_base::dns;
use watchkeep_peer::reach;
use watchkeep_preflight::network::{cluster_ports, list, portal_ports};

/// Has all machines listen, and connect to each other. Returns the problems, and shows the warnings.
pub(super) async fn check(nodes: &[Node<'_>]) -> Result<Vec<String>, Stop> {
    let listen = async |node: &Node<'_>| node.0.run::<()>(&Step::Listen(sockets(node))).await;
    all(join_all(nodes.iter().map(listen)).await, UNCHANGED)?;
    let connect = async |(machine, own): &Node<'_>| {
        let others = nodes.iter().flat_map(sockets).filter(|it| Some(it.ip()) != own.address);
        machine.run::<Vec<SocketAddr>>(&Step::Connect(others.collect())).await
    };
    let closed = all(join_all(nodes.iter().map(connect)).await, UNCHANGED)?;
    let release = Step::Listen(Vec::new());
    all(join_all(nodes.iter().map(|it| it.0.run::<()>(&release))).await, UNCHANGED)?;

    let closed: Vec<_> = nodes.iter().map(|it| it.0.name.as_str()).zip(closed).collect();
    let mut problems = Vec::new();
    for (machine, it) in nodes {
        let describe =
            |ports: Vec<u16>| blocked(it.address?, &ports, &closed, &it.firewall_command);
        if let Some(text) = describe(cluster_ports(&it.ports)) {
            problems.push(format!("{} {text}", machine.name));
        } else if let Some(text) = describe(portal_ports(&it.ports)) {
            // A site may open the portal to its offices only.
            machine.show(&format!("warning: its portal {text}"));
        }
    }
    Ok(problems)
}

fn sockets((_, it): &Node<'_>) -> Vec<SocketAddr> {
    let ports = cluster_ports(&it.ports).into_iter().chain(portal_ports(&it.ports));
    ports.filter_map(|port| Some(SocketAddr::new(it.address?, port))).collect()
}

/// `closed` has each machine's name, and what it could not connect to.
fn blocked(
    address: IpAddr,
    ports: &[u16],
    closed: &[(&str, Vec<SocketAddr>)],
    command: &str,
) -> Option<String> {
    let has = |all: &[SocketAddr], port: u16| all.contains(&SocketAddr::new(address, port));
    let ports: Vec<u16> =
        ports.iter().copied().filter(|port| closed.iter().any(|it| has(&it.1, *port))).collect();
    let sources = closed.iter().filter(|it| ports.iter().any(|port| has(&it.1, *port)));
    let sources = sources.map(|it| it.0).collect::<Vec<_>>().join(" and ");
    (!ports.is_empty()).then(|| {
        format!(
            "is not reached at {} from {sources}: a firewall is in the way. Run there as root: `{command}`",
            list(&ports, ", ")
        )
    })
}

/// For a machine that installs itself. It cannot make the others listen, so it connects once their programs run.
pub(super) async fn check_running((machine, own): Node<'_>, state: &NodeState) -> Result<(), Stop> {
    let step = Step::Connect(progress::sockets_of_others(state, own));
    let closed = all(vec![machine.run::<Vec<SocketAddr>>(&step).await], CONTINUE)?.concat();
    let closed = [(machine.name.as_str(), closed)];
    let problem = |address: IpAddr| {
        let text = blocked(address, &cluster_ports(&own.ports), &closed, &own.firewall_command)?;
        Some(Err(format!("{address} {text}")))
    };
    all::<()>(progress::others(state, own).into_iter().filter_map(problem).collect(), CONTINUE)
        .map(drop)
}

/// Whether this machine can connect to the portal.
pub(super) async fn reaches(portal: &str) -> bool {
    let Ok(url) = reqwest::Url::parse(portal) else { return false };
    let Some((host, port)) = url.host_str().zip(url.port_or_known_default()) else { return false };
    let addresses = dns::lookup(host.trim_matches(['[', ']'])).await.unwrap_or_default();
    let sockets: Vec<_> = addresses.into_iter().map(|it| SocketAddr::new(it, port)).collect();
    reach::closed(&sockets).await.len() < sockets.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_blocked_port_is_named_with_the_machines_that_it_blocks() {
        let address = IpAddr::from([10, 0, 0, 3]);
        let closed = [("a", vec![SocketAddr::new(address, 9094)]), ("b", Vec::new())];
        let text = blocked(address, &[8421, 9094], &closed, "ufw").unwrap();
        assert!(text.starts_with("is not reached at 9094 from a: "), "{text}");
        assert_eq!(blocked(address, &[8420], &closed, "ufw"), None);
    }

    #[tokio::test]
    async fn a_refusal_does_not_count_as_reaching_the_portal() {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let portal = format!("https://{}", socket.local_addr().unwrap());
        assert!(!reaches(&portal).await);
        let _listener = socket.listen(1).unwrap();
        assert!(reaches(&portal).await);
    }
}
