//! HTTP clients for one server that somebody has named. Redirects are not followed and no proxy is taken from the
//! environment: both would lead past the check of the address.

use super::outgoing::{BlockedAddress, Guard, GuardedResolver, Lookup};
use reqwest::{Client, ClientBuilder, Url, redirect::Policy};
use rustls::ClientConfig;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
};
use watchkeep_base::http_client;

impl Guard {
    /// Judges a host that is written as an address: nobody resolves it, so the client does not see it.
    ///
    /// # Errors
    /// It may not be asked.
    pub fn check_written(&self, url: &Url) -> Result<(), BlockedAddress> {
        let host = url.host_str().unwrap_or_default();
        let port = url.port_or_known_default().unwrap_or_default();
        let written = host.trim_matches(['[', ']']).parse::<IpAddr>();
        written.map_or(Ok(()), |ip| self.check(SocketAddr::new(ip, port)))
    }

    /// A client for the server of `url`, with `tls` in place of the usual; `set` adds what else it needs.
    ///
    /// # Errors
    /// What `set` wants cannot be had.
    pub fn client(
        &self,
        url: &Url,
        lookup: &Lookup,
        tls: Option<ClientConfig>,
        set: impl Fn(ClientBuilder) -> ClientBuilder,
    ) -> Result<Client, reqwest::Error> {
        let port = url.port_or_known_default().unwrap_or_default();
        let resolver =
            Arc::new(GuardedResolver { lookup: lookup.clone(), guard: self.clone(), port });
        let set = |builder: ClientBuilder| {
            set(builder
                .user_agent(concat!("Watchkeep/", env!("CARGO_PKG_VERSION")))
                .redirect(Policy::none())
                .no_proxy()
                .dns_resolver(Arc::clone(&resolver)))
        };
        let client = match tls {
            Some(tls) => set(http_client::with_tls(tls)).build(),
            None => http_client::build(set),
        };
        client.map_err(reqwest::Error::without_url)
    }
}
