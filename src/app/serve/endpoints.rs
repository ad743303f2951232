//! How this node is seen: by the other nodes, by whoever scrapes 8422, and by its own components on
//! 8423.

use super::Node;
use crate::{
    cluster::{absent, board},
    listeners,
    login::Login,
    machine, metrics, notifier,
    status::StatusSource,
};
use anyhow::Context as _;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::{net::TcpListener, task::JoinSet};
use watchkeep_access::audit::repeats;
use watchkeep_admission::built_in;
use watchkeep_base::{clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_garage as garage;
use watchkeep_health::Replicas;
use watchkeep_model::{
    UnixMs,
    cluster::Member,
    observed::{NodeStatus, UnreachableMember},
};
use watchkeep_peer::{
    self as peer,
    client::PeerClient,
    identity::write_for,
    local_http::LocalTarget,
    local_port::{self, LocalPort},
    scrape_port::{OwnMetrics, ScrapePort, ScrapeTable},
};
use watchkeep_region as region;
use watchkeep_render::{NodeFacts, known};
use watchkeep_store::Store;
use watchkeep_telemetry::names;

impl Node {
    /// Opens 8423, and gathers what rendering must know of this machine but its builds.
    pub(super) fn open_local_port(
        &self,
        local: TcpListener,
        tasks: &mut JoinSet<()>,
    ) -> anyhow::Result<NodeFacts> {
        let run_as = machine::component_user(&self.data.path);
        machine::ping::permit(run_as);
        let component_tls = listeners::component_certificate(
            &self.data.path,
            &self.formed.authority,
            &self.me,
            run_as,
        )?;
        let key = &self.formed.data_key;
        for (name, text) in
            watchkeep_api_query::grafana::files(key).into_iter().chain(garage::files(key))
        {
            let path = self.data.join("components").join(name);
            write_for(&path, text.expose().as_bytes(), run_as)
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        let token_file = self.data.join("components/local.token");
        let series = Replicas { cluster: Arc::new(self.view()), me: self.me.id };
        let port = LocalPort {
            me: self.me.id,
            token: Arc::new(local_port::ensure_token(&token_file, run_as)?),
            forwarder: self.forwarder.clone(),
            client: self.client.clone(),
            notify: Arc::new(notifier::SharedNotifier(Arc::clone(&self.notify))),
            regions: region::router(Arc::clone(&self.regions)),
            shards: watchkeep_api_query::shard_series::router(series, self.store.clone()),
            query: watchkeep_api_query::grafana::query_router(&self.front),
        };
        tasks.spawn(local_port::serve(local, port.router(), self.shutdown.clone()));
        Ok(NodeFacts {
            components_dir: self.data.join("components"),
            builds: BTreeMap::new(),
            obstacles: BTreeMap::new(),
            off: self.options.components.off.clone(),
            alertmanagers: self.options.components.alertmanagers.clone(),
            leads: BTreeSet::new(),
            uploaded: BTreeSet::new(),
            muted_parents: BTreeSet::new(),
            run_as,
            component_tls,
            local_token_file: token_file,
            secrets_dir: machine::secrets_dir(&self.data.path),
            login: self.login.facts.clone(),
            listen: self.options.listen,
            memory_bytes: machine::memory_bytes(),
            disk_bytes: machine::disk_bytes(&self.data.path),
            has_textfiles: machine::has_textfiles(),
        })
    }

    /// Tells the other nodes and whoever scrapes 8422 how this one is; returns its own metrics.
    pub(super) fn show(
        &self,
        scrape: TcpListener,
        outbound_hosts: axum::Router,
        tasks: &mut JoinSet<()>,
    ) -> anyhow::Result<(OwnMetrics, ScrapePort)> {
        let shutdown = &self.shutdown;
        let supervisor = Arc::clone(&self.supervisor);
        let source = StatusSource::new(
            self.me.id,
            self.store.clone(),
            supervisor,
            self.reports.clone(),
            Arc::clone(&self.notify.metrics),
            self.notes.clone(),
        );
        let machine = metrics::Machine::new(&self.data.path, &self.options.public);
        let strangers = self.front.refusals().strangers();
        let metrics = metrics::of(&source, &self.store, &self.notify.metrics, machine, strangers);
        let identity = &self.formed.identity;
        let store = self.store.clone();
        let jobs = Arc::new(move |name: &str| {
            watchkeep_push::metrics(&store, name).or_else(|| watchkeep_job::metrics(&store, name))
        });
        let port = ScrapePort::start(
            scrape,
            identity,
            Arc::clone(&metrics),
            jobs,
            outbound_hosts,
            shutdown.clone(),
        )?;
        tasks.spawn(watchkeep_job::run_clock(self.store.clone(), shutdown.clone()));
        let one_at_a_time = known::ALL.iter().filter(|known| known.is_singleton);
        port.set_table(ScrapeTable {
            components: component_targets(&self.me, "/metrics", &self.login),
            elsewhere: one_at_a_time.map(|known| known.name().to_owned()).collect(),
            exporters: BTreeMap::new(),
        });
        let wake =
            vec![self.reports.watch(), self.notes.watch(), source.processes_changed(shutdown)];
        let client = self.client.clone();
        tasks.spawn(board::tell(
            self.board.clone(),
            self.store.clone(),
            Arc::clone(&self.transport),
            move || NodeStatus { unreached: unreached(&client), ..source.now() },
            wake,
            shutdown.clone(),
        ));
        let notes = self.notes.clone();
        let say =
            move |text: Option<String>| notes.set("audit", text.map(|text| ("WK-3031", text)));
        tasks.spawn(repeats::run(self.store.clone(), Box::new(say), shutdown.clone()));
        let (board, store) = (self.board.clone(), self.store.clone());
        tasks.spawn(absent::run(board, store, self.me.id, shutdown.clone()));
        tasks.spawn(built_in::Keeper::new(self.store.clone()).run(shutdown.clone()));
        let following = follow_members(self.store.clone(), self.client.clone(), shutdown.clone());
        tasks.spawn(following);
        Ok((metrics, port))
    }
}

/// Members that no connection comes to for longer than it takes one to start again.
fn unreached(client: &PeerClient) -> Vec<UnreachableMember> {
    const FOR: Duration = Duration::from_secs(10);
    let lasting = client.unreached().into_iter().filter(|it| it.since.elapsed() >= FOR);
    let tell = |it: peer::UnreachablePeer| UnreachableMember {
        node: it.node,
        address: it.address.to_string(),
        since: UnixMs(now_unix_ms().saturating_sub(millis(it.since.elapsed()))),
        reason: it.reason,
    };
    lasting.map(tell).collect()
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Keeps the address book equal to the member rows.
async fn follow_members(store: Store, client: PeerClient, shutdown: Shutdown) {
    let mut changes = store.changes();
    loop {
        changes.mark_unchanged();
        let state = store.state();
        if !state.members.is_empty() {
            client.set_book(&state.members);
            names::learn(state.members.values().map(|it| (it.id.0, it.name.clone())));
        }
        tokio::select! {
            changed = changes.changed() => if changed.is_err() { return },
            () = shutdown.cancelled() => return,
        }
    }
}

/// Where this node's components listen, those that run here or not.
pub(super) fn component_targets(
    me: &Member,
    prefix: &str,
    login: &Login,
) -> BTreeMap<String, LocalTarget> {
    let mut targets = BTreeMap::new();
    for known in known::ALL {
        for (shard, name) in known.each() {
            let address = std::net::SocketAddr::new(me.loopback, (known.port)(&me.ports, shard));
            let login = if known.takes_token() { &login.token } else { &login.header };
            let target = LocalTarget {
                address,
                prefix: prefix.to_owned(),
                authorization: login.clone().filter(|_| !known.knows_callers),
                knows_callers: known.knows_callers,
            };
            targets.insert(name.to_owned(), target);
        }
    }
    targets
}
