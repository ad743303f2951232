//! The address that the leader has: what of this node answers there.

use super::{Node, grafana_port::has_grafana};
use axum::Router;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use tokio::{net::TcpListener, sync::watch, task::JoinSet, time::sleep};
use watchkeep_base::{error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_peer::{port_clash, server::PeerServer};
use watchkeep_reconcile::virtual_ip::{self, Keeper};
use watchkeep_render::NodeFacts;
use watchkeep_web::{self as web, listener::ListenerLimits};

/// Between two looks whether a port is free there.
const AGAIN: Duration = Duration::from_secs(5);

/// Listens there as soon as no other program does; says until then why nobody answers.
async fn wait_for_port(
    there: SocketAddr,
    name: &'static str,
    say: &(impl Fn(Option<String>) + Sync),
) -> TcpListener {
    loop {
        match port_clash::bind(there, name).await {
            Ok(listener) => {
                say(None);
                return listener;
            }
            Err(error) => {
                let why = ErrorChain(&error);
                say(Some(format!("nobody answers at the virtual address: {why}")));
            }
        }
        sleep(AGAIN).await;
    }
}

/// A port that answers there, too.
struct Port {
    number: u16,
    /// Its key in `[ports]`.
    name: &'static str,
    serves: Serves,
}

/// Whom it answers, as it does at the node's own address.
enum Serves {
    People(Router),
    /// They need to know no other address.
    Hosts(PeerServer),
}

impl Node {
    /// Has the address while this node leads, and answers there as at its own.
    pub(super) fn keep_one_address(
        &self,
        peer: &PeerServer,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
        tasks: &mut JoinSet<()>,
    ) {
        let (held, ports) = (watch::Sender::new(None), &self.me.ports);
        let serves = Serves::People(watchkeep_api::build(&self.front).router);
        let public = Port { number: ports.public, name: "public", serves };
        tasks.spawn(self.answer_there(public, held.subscribe()));
        let serves = Serves::Hosts(peer.clone());
        let cluster = Port { number: ports.peer, name: "peer", serves };
        tasks.spawn(self.answer_there(cluster, held.subscribe()));
        let serves = Serves::People(watchkeep_api_query::grafana::router(&self.front));
        let grafana = Port { number: ports.grafana, name: "grafana", serves };
        let answering = self.answer_there(grafana, held.subscribe());
        let shutdown = self.signals.public.clone();
        tasks.spawn(async move {
            if has_grafana(facts, shutdown).await {
                answering.await;
            }
        });
        tasks.spawn(self.be_known_there());
        let notes = self.notes.clone();
        let say = move |text: Option<String>| {
            notes.set("settings/default", text.map(|text| ("WK-3035", text)));
        };
        let keeper = Keeper::new(self.store.clone(), self.me.id, held, Box::new(say));
        tasks.spawn(keeper.run(self.shutdown.clone()));
    }

    /// A port that listens at all addresses answers there anyway.
    fn answer_there(
        &self,
        port: Port,
        mut held: watch::Receiver<Option<IpAddr>>,
    ) -> impl Future<Output = ()> + use<> {
        let listen = self.options.listen;
        let (tls, shutdown) = (self.public.tls.clone(), self.signals.public.clone());
        let proxies = self.options.public.trusted_proxies.clone();
        let (notes, object) = (self.notes.clone(), format!("port/{}", port.name));
        let say = move |text: Option<String>| {
            notes.set(&object, text.map(|text| ("WK-3035", text)));
        };
        async move {
            while !shutdown.is_cancelled() {
                let address = *held.borrow_and_update();
                let is_open = |address: &IpAddr| {
                    listen.is_unspecified() && (listen.is_ipv6() || address.is_ipv4())
                };
                let here = Shutdown::new();
                let serving = async {
                    let Some(address) = address.filter(|address| !is_open(address)) else { return };
                    let there = SocketAddr::new(address, port.number);
                    let listener = tokio::select! {
                        listener = wait_for_port(there, port.name, &say) => listener,
                        () = here.cancelled() => return say(None),
                    };
                    let end = here.clone();
                    match &port.serves {
                        Serves::People(router) => {
                            let terms = ListenerLimits {
                                proxies: proxies.clone(),
                                ..ListenerLimits::default()
                            };
                            let (tls, router) = (tls.clone(), router.clone());
                            web::listener::serve(listener, tls, router, terms, end).await;
                        }
                        Serves::Hosts(peer) => peer.also_serve(listener, end).await,
                    }
                };
                let moved = async {
                    let moved = tokio::select! {
                        moved = held.changed() => moved.is_ok(),
                        () = shutdown.cancelled() => false,
                    };
                    here.cancel();
                    moved
                };
                if !tokio::join!(serving, moved).1 {
                    return;
                }
            }
        }
    }

    /// Every node has a certificate for it: any may lead next.
    fn be_known_there(&self) -> impl Future<Output = ()> + use<> {
        let (store, public) = (self.store.clone(), Arc::clone(&self.public));
        let (current, me) = (self.current.subscribe(), self.me.clone());
        let (data_dir, shutdown) = (self.data.path.clone(), self.shutdown.clone());
        async move {
            let mut changes = store.changes();
            loop {
                changes.mark_unchanged();
                if public.is_also_at(virtual_ip::address(&store.state())) {
                    let (public, current) = (Arc::clone(&public), current.borrow().clone());
                    let (data_dir, me) = (data_dir.clone(), me.clone());
                    let adopt = move || public.adopt(&current.authority, &data_dir, &me);
                    if let Ok(Err(error)) = tokio::task::spawn_blocking(adopt).await {
                        let error = ErrorChain(&error).to_string();
                        tracing::error!(error, "no certificate for the virtual address");
                    }
                }
                tokio::select! {
                    changed = changes.changed() => if changed.is_err() { return },
                    () = shutdown.cancelled() => return,
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Mutex;

    #[tokio::test(start_paused = true)]
    async fn a_taken_port_is_told_with_its_holder_until_it_is_free() {
        let taken = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let there = taken.local_addr().unwrap();
        let (said, taken) = (Mutex::new(Vec::new()), Mutex::new(Some(taken)));
        let say = |text: Option<String>| {
            said.lock().unwrap().push(text);
            // Whoever reads it ends that program.
            taken.lock().unwrap().take();
        };
        let listener = wait_for_port(there, "public", &say).await;
        assert_eq!(listener.local_addr().unwrap(), there);
        let said = said.into_inner().unwrap();
        let why = said[0].as_deref().unwrap();
        assert!(why.contains(&format!("(process {})", std::process::id())), "{why}");
        assert_eq!(said[1..], [None]);
    }
}
