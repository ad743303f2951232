//! The scrape port (8422), and the loopback port for this node's own components (8423).

use super::Node;
use crate::{listeners, login::Login, machine, metrics, notifier, status::StatusSource};
use anyhow::Context as _;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use tokio::net::TcpListener;
use watchkeep_agent::{NodeMetrics, service::fallback_route};
use watchkeep_garage as garage;
use watchkeep_model::{cluster::Member, spec::HOST_EXPORTER};
use watchkeep_peer::{
    fallback::Fallback,
    identity::write_for,
    local_http::LocalTarget,
    local_port::{self, LocalPort},
    scrape_port::{OwnMetrics, ScrapePort, ScrapeTable},
};
use watchkeep_region::{self as region, union::Union};
use watchkeep_render::{NodeFacts, known};

impl Node {
    /// The routes of 8423, and what rendering has to know of this machine, apart from its builds.
    pub(super) fn local_port(&self) -> anyhow::Result<(axum::Router, NodeFacts)> {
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
        let port = LocalPort {
            me: self.me.id,
            token: Arc::new(local_port::ensure_token(&token_file, run_as)?),
            forwarder: self.forwarder.clone(),
            client: self.client.clone(),
            notify: Arc::new(notifier::SharedNotifier(Arc::clone(&self.notify))),
            regions: region::router(Arc::clone(&self.regions)),
            shards: watchkeep_api_query::shard_series::router(self.replicas(), self.store.clone()),
            query: watchkeep_api_query::grafana::query_router(&self.state),
        };
        let facts = NodeFacts {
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
            disk_caps: watchkeep_reconcile::disk_caps::stored(&self.data.join("components")),
            has_textfiles: machine::has_textfiles(),
        };
        Ok((port.router(), facts))
    }

    /// Opens 8422. Also returns the node's own metrics.
    pub(super) fn open_scrape_port(
        &self,
        scrape: TcpListener,
        outbound_hosts: axum::Router,
        source: &StatusSource,
    ) -> anyhow::Result<(OwnMetrics, ScrapePort)> {
        let machine = metrics::Machine::new(&self.data.path, &self.options.public);
        let auth_failures = self.state.refusals().auth_failures();
        let metrics = metrics::of(source, machine, auth_failures, &self.public_side.latency);
        let identity = &self.formed.identity;
        let store = self.store.clone();
        let jobs = Arc::new(move |name: &str| {
            watchkeep_push::metrics(&store, name).or_else(|| watchkeep_job::metrics(&store, name))
        });
        let all_regions = Union {
            regions: Arc::clone(&self.regions),
            cluster: Arc::new(self.view()),
            me: self.me.id,
        };
        let port = ScrapePort::start(
            scrape,
            identity,
            Arc::clone(&metrics),
            jobs,
            outbound_hosts.merge(all_regions.router()),
            self.shutdown.clone(),
        )?;
        port.rewrite(HOST_EXPORTER, NodeMetrics::new(&self.data.path, self.shutdown.clone()));
        let store = self.store.clone();
        let me = self.me.id;
        port.set_fallback(Fallback {
            client: self.client.clone(),
            routes: Box::new(move |name| fallback_route(&store.state(), me, name)),
        });
        let singletons = known::ALL.iter().filter(|known| known.is_singleton);
        port.set_table(ScrapeTable {
            components: component_targets(&self.me, "/metrics", &self.login),
            elsewhere: singletons.map(|known| known.name().to_owned()).collect(),
            exporters: BTreeMap::new(),
        });
        Ok((metrics, port))
    }
}

/// The addresses of all known components on this node, whether they run or not.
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
