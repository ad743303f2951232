//! HTTP clients for a user-supplied URL. Redirects are not followed and proxy environment variables are ignored,
//! since both would bypass the guard.

use super::outgoing::{BlockedAddress, Guard, GuardedResolver, Lookup};
use reqwest::{Client, ClientBuilder, Url, redirect::Policy};
use rustls::ClientConfig;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
};
use watchkeep_base::http_client;

impl Guard {
    /// Checks a URL whose host is an IP address. Those are not resolved, so the guarded resolver never sees them.
    pub fn check_literal_address(&self, url: &Url) -> Result<(), BlockedAddress> {
        let host = url.host_str().unwrap_or_default();
        let port = url.port_or_known_default().unwrap_or_default();
        let literal = host.trim_matches(['[', ']']).parse::<IpAddr>();
        literal.map_or(Ok(()), |ip| self.check(SocketAddr::new(ip, port)))
    }

    /// A client for the server of `url`. `tls` replaces the default TLS settings, and `configure` adds others.
    pub fn client(
        &self,
        url: &Url,
        lookup: &Lookup,
        tls: Option<ClientConfig>,
        configure: impl Fn(ClientBuilder) -> ClientBuilder,
    ) -> Result<Client, reqwest::Error> {
        let port = url.port_or_known_default().unwrap_or_default();
        let resolver =
            Arc::new(GuardedResolver { lookup: lookup.clone(), guard: self.clone(), port });
        let configure = |builder: ClientBuilder| {
            configure(
                builder
                    .user_agent(concat!("Watchkeep/", env!("CARGO_PKG_VERSION")))
                    .redirect(Policy::none())
                    .no_proxy()
                    .dns_resolver(Arc::clone(&resolver)),
            )
        };
        let client = match tls {
            Some(tls) => configure(http_client::with_tls(tls)).build(),
            None => http_client::build(configure),
        };
        client.map_err(reqwest::Error::without_url)
    }
}
