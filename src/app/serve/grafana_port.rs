//! The port on which people reach Grafana: open on every node once a bundle has brought it. A port that is
//! taken is told among the node's faults and stops nothing else. So is a database that Grafana cannot use.

use super::Node;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{sync::watch, task::JoinSet};
use watchkeep_base::{error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_peer::port_clash;
use watchkeep_reconcile::database;
use watchkeep_render::{NodeFacts, grafana};
use watchkeep_web::{self as web, listener::ListenerLimits};

/// After the port could not be had.
const AGAIN: Duration = Duration::from_secs(30);

impl Node {
    /// Opens it as soon as there is a build of Grafana here.
    pub(super) fn open_grafana(
        &self,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
        tasks: &mut JoinSet<()>,
    ) {
        let address = SocketAddr::new(self.options.listen, self.me.ports.grafana);
        let terms = ListenerLimits {
            proxies: self.options.public.trusted_proxies.clone(),
            ..ListenerLimits::default()
        };
        let (tls, notes) = (self.public.tls.clone(), self.notes.clone());
        let (router, shutdown) =
            (watchkeep_api_query::grafana::router(&self.front), self.signals.public.clone());
        let said = self.notes.clone();
        let say = move |text: Option<String>| {
            said.set("grafana/database", text.map(|text| ("WK-3041", text)));
        };
        let statuses = self.supervisor.statuses();
        let components = self.data.join("components");
        tasks.spawn(database::run(statuses, components, say, self.shutdown.clone()));
        tasks.spawn(async move {
            if !has_grafana(facts, shutdown.clone()).await {
                return;
            }
            let listener = loop {
                match port_clash::bind(address, "grafana").await {
                    Ok(listener) => break listener,
                    Err(error) => {
                        let why = ErrorChain(&error).to_string();
                        notes.set("grafana", Some(("WK-3032", why)));
                    }
                }
                tokio::select! {
                    () = tokio::time::sleep(AGAIN) => {}
                    () = shutdown.cancelled() => return,
                }
            };
            notes.set("grafana", None);
            web::listener::serve(listener, tls, router, terms, shutdown).await;
        });
    }
}

/// Waits for a build of Grafana on this node; `false` when `shutdown` comes first.
pub(super) async fn has_grafana(
    mut facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    shutdown: Shutdown,
) -> bool {
    let is_here = |facts: &Option<Arc<NodeFacts>>| {
        facts.as_ref().is_some_and(|facts| facts.builds.contains_key(grafana::NAME))
    };
    let brought = async { facts.wait_for(is_here).await.is_ok() };
    tokio::select! {
        is_here = brought => is_here,
        () = shutdown.cancelled() => false,
    }
}
