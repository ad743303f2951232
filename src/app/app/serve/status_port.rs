//! The optional port that serves only the status pages. If it cannot be bound, nothing else is affected.

use super::grafana_port::{HttpService, RETRY};
use std::net::SocketAddr;
use tokio::net::TcpListener;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_membership::status::notes::Notes;

#[derive(Clone)]
pub(super) struct StatusPort {
    pub(super) address: SocketAddr,
    pub(super) service: HttpService,
    pub(super) notes: Notes,
}

impl StatusPort {
    pub(super) async fn run(self, stop: Shutdown) {
        let Self { address, service, notes } = self;
        let report = notes.reporter("status-port", "WK-3130");
        let bind = async {
            loop {
                match TcpListener::bind(address).await {
                    Ok(listener) => return listener,
                    Err(error) => report(Some(format!(
                        "cannot listen on {address}, the `[public] status_listen` of the conf file: {error}"
                    ))),
                }
                tokio::time::sleep(RETRY).await;
            }
        };
        if let Some(listener) = stop.run_until_cancelled(bind).await {
            report(None);
            service.serve(listener, stop).await;
        }
    }
}
