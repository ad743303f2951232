//! Forms or joins the cluster, and opens the store. `node` calls it once. It never returns a damaged store: the node
//! rejoins first.

use super::{
    machine::{self, DataDir},
    member_marker,
    node::mark_started,
    options::NodeOptions,
    repair::Rejoin,
};
use anyhow::Context as _;
use std::sync::Arc;
use tokio::{sync::watch, task::JoinHandle};
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::{
    NodeId,
    cluster::{FEATURE_LEVEL, Member, Ports},
};
use watchkeep_peer::{
    client::PeerClient,
    data_key::KeyFile,
    formation::{self, Formation, FormedNode, Plan},
    identity::NodeDir,
    place::{self, Before, Place, PlaceOptions},
    resolve::Endpoint,
    server::PeerServer,
    token::Token,
};
use watchkeep_provision::components::{self, ComponentsError, LocalPrograms};
use watchkeep_store::{self as store, Store, StoreError};
use watchkeep_telemetry::names;

pub(super) struct Bootstrap<'a> {
    pub(super) options: &'a NodeOptions,
    pub(super) data: &'a DataDir,
    pub(super) ports: Ports,
}

/// A formed node whose store is open.
pub(super) struct OpenNode {
    pub(super) me: Member,
    pub(super) formed: FormedNode,
    /// Admits machines that present the formation token.
    pub(super) formation: Formation,
    pub(super) client: PeerClient,
    pub(super) store: Store,
    pub(super) notes: Notes,
    /// Bundles are unpacked in the background, so that the first write does not wait for them.
    pub(super) unpacking: Unpacking,
}

impl Bootstrap<'_> {
    pub(super) async fn start(
        &self,
        peer: &PeerServer,
        startup_status: &watch::Sender<String>,
    ) -> anyhow::Result<OpenNode> {
        let data_dir = self.data.path.clone();
        let bundle = self.options.bundle.clone();
        let notes = Notes::default();
        let unpack_notes = notes.clone();
        let unpacking = tokio::task::spawn_blocking(move || {
            components::open(&data_dir, &bundle, &unpack_notes)
        });
        loop {
            let (me, formed, formation) = self.form(peer, startup_status).await?;
            let client = PeerClient::new(&formed.identity)?;
            client.set_book(&formed.record.members.iter().map(|m| (m.id, m.clone())).collect());
            let options = store::Options {
                dir: self.data.path.clone(),
                node: me.id,
                profile: self.options.profile,
            };
            match Store::open(options, Arc::new(client.clone())).await {
                Ok(store) => {
                    Self::meet_members(&store, &client, &me).await?;
                    return Ok(OpenNode { me, formed, formation, client, store, notes, unpacking });
                }
                Err(StoreError::Damaged { path, reason }) => {
                    let rejoin = Rejoin {
                        data: self.data,
                        key_file: &self.options.key_file,
                        me: &me,
                        formed: &formed,
                        client: &client,
                        startup_status,
                    };
                    Box::pin(rejoin.run(&path, &reason)).await?;
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    async fn meet_members(store: &Store, client: &PeerClient, me: &Member) -> anyhow::Result<()> {
        let known = store.state();
        if known.meta.feature_level > FEATURE_LEVEL {
            anyhow::bail!(
                "the cluster is at feature level {}, this binary ({}) knows {FEATURE_LEVEL} at most; \
                 start the newer binary that ran here before",
                known.meta.feature_level,
                env!("CARGO_PKG_VERSION")
            );
        }
        if !known.members.is_empty() {
            client.set_book(&known.members);
            names::learn(known.members.values().map(|it| (it.id.0, it.name.clone())));
        }
        client.look_for_original(std::net::SocketAddr::new(me.address, me.ports.peer)).await;
        Ok(())
    }

    async fn form(
        &self,
        peer: &PeerServer,
        startup_status: &watch::Sender<String>,
    ) -> anyhow::Result<(Member, FormedNode, Formation)> {
        let options = self.options;
        let dir = NodeDir::open(&self.data.path)?;
        let keys = KeyFile::new(&options.key_file);
        let (entries, own, place) = self.place(&dir).await?;
        place.keep(&self.data.path).context("cannot keep the address of this node")?;
        let me = self.member(dir.node_id(), &place);
        let token = match &options.token_file {
            Some(path) if entries.len() > 1 => Some(Token::read(path)?),
            _ => None,
        };
        let is_alone = entries.len() < 2;
        let plan = Plan {
            me: me.clone(),
            cluster_name: options.cluster_name.clone(),
            entries,
            own,
            token,
            founding_obstacle: member_marker::obstacle(&options.key_file, &options.data_dir),
        };
        let formation =
            tokio::task::spawn_blocking(move || Formation::open(plan, dir, keys)).await??;
        let was_formed = formation.is_formed();
        peer.set_formation(formation.listener());
        if !was_formed && !is_alone {
            mark_started()?;
        }
        let mut status = formation.status();
        let forward_status = async {
            loop {
                let text = status.borrow_and_update().text.clone();
                if *startup_status.borrow() != text && !text.is_empty() {
                    startup_status.send_replace(text);
                }
                if status.changed().await.is_err() {
                    std::future::pending::<()>().await;
                }
            }
        };
        let formed = tokio::select! {
            formed = formation.run() => formed?,
            () = forward_status => unreachable!("it never ends"),
        };
        let note = match was_formed && !options.cluster.is_empty() {
            true => ", since an earlier start: --cluster and --token-file are ignored",
            false => "",
        };
        let name = &formed.record.cluster_name;
        let id = &formed.record.cluster_id;
        tracing::info!("member of cluster {name} ({id}){note}");
        Ok((me, formed, formation))
    }

    /// The member list, which entry is this node, and where the others reach it.
    async fn place(&self, dir: &NodeDir) -> anyhow::Result<(Vec<Endpoint>, usize, Place)> {
        let options = self.options;
        let entries = match options.cluster.is_empty() {
            true => Vec::new(),
            false => Endpoint::parse_list(&options.cluster.join(","), Ports::default().peer)?,
        };
        let candidates = machine::address::candidates(options.listen);
        let place_options = PlaceOptions {
            advertise: options.advertise.as_deref(),
            listen: options.listen,
            cluster: &entries,
            peer_port: self.ports.peer,
            candidates: &candidates,
            loopback: machine::loopback(options),
        };
        let known = formation::known(dir)?;
        let kept = Place::kept(&self.data.path);
        let kept = kept.or_else(|| known.as_ref().and_then(Place::of_member));
        let (place, own) =
            place::settle(&place_options, Before { kept, formed: known.is_some() }).await?;
        if place.guessed && candidates.len() > 1 {
            tracing::info!(
                address = %place.address, all = ?candidates,
                "machines that join will reach this node at its likeliest address; --advertise \
                 says another"
            );
        }
        Ok(match own {
            Some(own) => (entries, own, place),
            None => (vec![Endpoint { host: place.name.clone(), port: self.ports.peer }], 0, place),
        })
    }

    fn member(&self, id: NodeId, place: &Place) -> Member {
        let scheme =
            if self.options.public.tls == super::conf::TlsMode::Off { "http" } else { "https" };
        let public = std::net::SocketAddr::new(place.address, self.ports.public);
        Member {
            id,
            name: place.name.clone(),
            address: place.address,
            loopback: machine::loopback(self.options),
            ports: self.ports,
            url: format!(
                "{scheme}://{public}{}",
                self.options.public.base_path.without_trailing_slash()
            ),
            gone: false,
            join_order: None,
            former_ids: Vec::new(),
        }
    }
}

/// The task that imports and unpacks the bundles.
pub(super) type Unpacking = JoinHandle<Result<LocalPrograms, ComponentsError>>;
