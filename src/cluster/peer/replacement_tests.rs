use super::*;
use crate::{
    ca::Role,
    cert::{self, Holder},
    data_key::KeyFile,
    pin::Pin,
    tls::Identity,
};
use rustls::{ClientConfig, ServerConfig};
use std::sync::Arc;
use tokio_rustls::{TlsAcceptor, TlsConnector};
use watchkeep_model::{HostId, NodeId};

const CLUSTER: &str = "ab12";

/// The keys of a cluster after each step.
struct Cluster {
    steps: Vec<Keys>,
    file: KeyFile,
    _dir: tempfile::TempDir,
}

impl Cluster {
    fn after(n_replacements: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let file = KeyFile::new(dir.path().join("key"));
        let key = DataKey::mint().unwrap();
        file.add(CLUSTER, &key).unwrap();
        let first = Authority::create(CLUSTER).unwrap();
        let ca_pem = first.pem().to_owned();
        let ca_key_sealed = first.seal_key(&key).unwrap();
        let mut steps = vec![Keys { ca_pem, ca_key_sealed, replacement: Replacement::default() }];
        for _ in 0..n_replacements {
            let last = steps.last().unwrap();
            let new_key = DataKey::mint().unwrap();
            file.extend(CLUSTER, &key, &new_key).unwrap();
            steps
                .push(last.begin(&last.open(CLUSTER, &key).unwrap(), &new_key, UnixMs(1)).unwrap());
            while let Some(last) = steps.last().filter(|it| it.replacement.stage != Stage::Done) {
                steps.push(last.advance(CLUSTER, &key, UnixMs(1)).unwrap());
            }
        }
        Self { steps, file, _dir: dir }
    }

    /// A node that starts at this step.
    fn node(&self, step: usize) -> (Authority, DataKey, Identity) {
        let key = self.file.get(CLUSTER).unwrap();
        let authority = self.steps[step].open(CLUSTER, &key).unwrap();
        let issued = authority.issue(&Role::Node { id: NodeId(1), addresses: Vec::new() }).unwrap();
        let identity = Identity::of_node(NodeId(1), CLUSTER, &authority, &issued).unwrap();
        (authority, key, identity)
    }
}

async fn connects(client: ClientConfig, server: ServerConfig) -> bool {
    let (near, far) = tokio::io::duplex(1 << 16);
    let name = cert::node_name(NodeId(1), CLUSTER).try_into().unwrap();
    let connecting = TlsConnector::from(Arc::new(client)).connect(name, near);
    let (client, server) =
        tokio::join!(connecting, TlsAcceptor::from(Arc::new(server)).accept(far));
    client.is_ok() && server.is_ok()
}

#[tokio::test]
async fn nodes_one_step_apart_accept_each_other_and_the_old_keys_end() {
    let cluster = Cluster::after(1);
    let neighbours = (0..4).flat_map(|step| [(step, step + 1, true), (step + 1, step, true)]);
    for (from, to, is_accepted) in neighbours.chain([(0, 3, false), (1, 4, false)]) {
        let (_, sealing, client) = cluster.node(from);
        let (_, opening, server) = cluster.node(to);
        let server = server.server_config(|_| true).unwrap();
        assert_eq!(
            connects(client.client_config().unwrap(), server).await,
            is_accepted,
            "{from} to {to}"
        );
        let sealed = sealing.seal("cookie", b"x").unwrap();
        assert_eq!(opening.unseal("cookie", &sealed).is_ok(), is_accepted, "{from} to {to}");
        assert!(opening.unseal_stored("cookie", &sealed).is_ok());
        assert_eq!(sealing.derive("links").expose(), opening.derive("links").expose());
    }
}

#[test]
fn a_resealed_value_does_not_open_with_the_old_key() {
    let cluster = Cluster::after(1);
    let (_, old, _) = cluster.node(0);
    let (_, new, _) = cluster.node(4);
    let resealed = new.reseal("row", &old.seal("row", b"x").unwrap()).unwrap().unwrap();
    assert_eq!(new.unseal("row", &resealed).unwrap().expose(), b"x");
    assert!(old.unseal("row", &resealed).is_err());
    assert_eq!(new.reseal("row", &resealed).unwrap(), None);
}

#[tokio::test]
async fn the_hashes_of_five_former_cas_lead_to_the_new_one() {
    let cluster = Cluster::after(MAX_FORMER + 1);
    let (.., newest) = cluster.node(cluster.steps.len() - 1);
    for (generation, keys) in cluster.steps.iter().step_by(4).enumerate() {
        let hash = cert::ca_hash(&ca::parse_certificate(&keys.ca_pem).unwrap());
        let client = Pin::new(None, hash.as_deref()).config().unwrap();
        let is_trusted = connects(client, newest.open_server_config().unwrap()).await;
        assert_eq!(is_trusted, generation > 0, "generation {generation}");
    }
}

#[tokio::test]
async fn a_host_of_a_former_ca_reaches_the_port_for_hosts_alone() {
    let cluster = Cluster::after(2);
    let (first, ..) = cluster.node(0);
    let (.., node) = cluster.node(8);
    let issued =
        first.issue(&Role::Host { id: HostId(1), address: [127, 0, 0, 1].into() }).unwrap();
    let host = Identity::new(NodeId(0), CLUSTER, first.pem(), &issued).unwrap();
    let verifier =
        Arc::new(crate::join::ClusterVerifier::new(&cert::ca_hash(first.der()).unwrap()));
    let client = host.client_config_by(verifier, b"h2").unwrap();
    let for_hosts = node.server_config_for_hosts(|it| matches!(it, Holder::Host(_))).unwrap();
    assert!(connects(client.clone(), for_hosts).await);
    assert!(!connects(client, node.server_config(|_| true).unwrap()).await);
}
