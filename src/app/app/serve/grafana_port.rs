//! Grafana's public port, opened on every node that has a build of Grafana. If the port is taken, that is
//! reported as a fault and nothing else is affected.

use super::Node;
use axum::Router;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{net::TcpListener, sync::watch};
use watchkeep_base::{error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_membership::status::notes::Notes;
use watchkeep_peer::port_clash;
use watchkeep_render::{NodeFacts, grafana};
use watchkeep_web::{self as web, listener::ListenerLimits};

/// Between two attempts to bind a port that is taken.
pub(super) const RETRY: Duration = Duration::from_secs(5);

/// What it takes to serve a router on a further port, with the node's certificate.
#[derive(Clone)]
pub(super) struct HttpService {
    router: Router,
    public: Arc<crate::listeners::PublicListener>,
    limits: ListenerLimits,
}

impl HttpService {
    pub(super) async fn serve(self, listener: TcpListener, stop: Shutdown) {
        web::listener::serve(listener, self.public.tls.clone(), self.router, self.limits, stop)
            .await;
    }
}

impl Node {
    pub(super) fn http_service(&self, router: Router) -> HttpService {
        let proxies = self.options.public.trusted_proxies.clone();
        HttpService {
            router,
            public: Arc::clone(&self.public),
            limits: ListenerLimits { proxies, ..ListenerLimits::default() },
        }
    }

    pub(super) fn grafana_service(&self) -> HttpService {
        self.http_service(watchkeep_api_query::grafana::router(&self.state))
    }

    pub(super) fn grafana_port(&self) -> GrafanaPort {
        GrafanaPort {
            address: SocketAddr::new(self.options.listen, self.me.ports.grafana),
            service: self.grafana_service(),
            facts: self.facts.subscribe(),
            notes: self.notes.clone(),
        }
    }
}

#[derive(Clone)]
pub(super) struct GrafanaPort {
    address: SocketAddr,
    service: HttpService,
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    notes: Notes,
}

impl GrafanaPort {
    pub(super) async fn run(self, stop: Shutdown) {
        let bind = async {
            until_grafana(self.facts).await;
            wait_for_port(self.address, "grafana", &self.notes.reporter("grafana", "WK-3032")).await
        };
        if let Some(listener) = stop.run_until_cancelled(bind).await {
            self.service.serve(listener, stop).await;
        }
    }
}

/// Returns once this node has a build of Grafana.
pub(super) async fn until_grafana(mut facts: watch::Receiver<Option<Arc<NodeFacts>>>) {
    let is_here = |facts: &Option<Arc<NodeFacts>>| {
        facts.as_ref().is_some_and(|facts| facts.builds.contains_key(grafana::NAME))
    };
    if facts.wait_for(is_here).await.is_err() {
        std::future::pending::<()>().await;
    }
}

/// Binds the port as soon as it is free, and reports until then why it cannot.
pub(super) async fn wait_for_port(
    address: SocketAddr,
    name: &'static str,
    report: &(impl Fn(Option<String>) + Sync),
) -> TcpListener {
    loop {
        match port_clash::bind(address, name).await {
            Ok(listener) => {
                report(None);
                return listener;
            }
            Err(error) => report(Some(ErrorChain(&error).to_string())),
        }
        tokio::time::sleep(RETRY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Mutex;

    #[tokio::test(start_paused = true)]
    async fn a_taken_port_is_reported_with_its_holder_until_it_is_free() {
        let taken = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = taken.local_addr().unwrap();
        let reports = Mutex::new(Vec::new());
        let taken = Mutex::new(Some(taken));
        let report = |text: Option<String>| {
            reports.lock().unwrap().push(text);
            taken.lock().unwrap().take();
        };
        let listener = wait_for_port(address, "public", &report).await;
        assert_eq!(listener.local_addr().unwrap(), address);
        let reports = reports.into_inner().unwrap();
        let why = reports[0].as_deref().unwrap();
        assert!(why.contains(&format!("(process {})", std::process::id())), "{why}");
        assert_eq!(reports[1..], [None]);
    }
}
