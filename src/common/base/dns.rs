//! The only name lookups of the product: hickory, which reads `/etc/hosts` and
//! `/etc/resolv.conf` itself, because a static glibc must not resolve names.

use futures_util::future::BoxFuture;
use hickory_resolver::{
    Hosts, Resolver, TokioResolver,
    config::ResolverConfig,
    net::runtime::TokioRuntimeProvider,
    proto::{
        op::Query,
        rr::{Name, RData, Record, RecordType},
    },
};
use reqwest::dns::{Addrs, Resolve, Resolving};
use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};
use tokio::time::timeout;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, thiserror::Error)]
pub enum LookupError {
    #[error("cannot resolve {host}: {reason}")]
    Failed { host: String, reason: String },
    #[error("cannot resolve {host}: there is no such name")]
    Unknown { host: String },
}

/// [`lookup`] for HTTP clients. The resolver of reqwest waits for a name server even if the hosts file has the name.
pub(crate) struct HttpResolver;

impl Resolve for HttpResolver {
    fn resolve(&self, name: reqwest::dns::Name) -> Resolving {
        Box::pin(async move {
            let found = lookup(name.as_str()).await?;
            Ok(Box::new(found.into_iter().map(|it| SocketAddr::new(it, 0))) as Addrs)
        })
    }
}

/// The addresses of a host name, at least one; an IP address is returned as it is. Takes at most 5 seconds.
pub fn lookup(host: &str) -> BoxFuture<'_, Result<Vec<IpAddr>, LookupError>> {
    Box::pin(async move {
        if let Ok(address) = host.parse() {
            return Ok(vec![address]);
        }
        lookup_by(&Hosts::from_system().unwrap_or_default(), resolver, host).await
    })
}

async fn lookup_by(
    hosts: &Hosts,
    resolver: fn() -> Result<TokioResolver, String>,
    host: &str,
) -> Result<Vec<IpAddr>, LookupError> {
    let failed = |reason: String| LookupError::Failed { host: host.to_owned(), reason };
    let listed = listed_in(hosts, &dns_name(host)?);
    if !listed.is_empty() {
        return Ok(listed);
    }
    let resolver = resolver().map_err(failed)?;
    let response = timeout(LOOKUP_TIMEOUT, resolver.lookup_ip(dns_name(host)?))
        .await
        .map_err(|_| failed(format!("no answer within {} s", LOOKUP_TIMEOUT.as_secs())))?
        .map_err(|error| match error.is_nx_domain() {
            true => LookupError::Unknown { host: host.to_owned() },
            false => failed(error.to_string()),
        })?;
    let addresses: Vec<_> = response.iter().collect();
    if addresses.is_empty() { Err(failed("it has no address".to_owned())) } else { Ok(addresses) }
}

/// The resolver would ask a name server for the family that the hosts file lacks, and fail if there is none.
fn listed_in(hosts: &Hosts, name: &Name) -> Vec<IpAddr> {
    let of_family = |family| hosts.lookup_static_host(&Query::query(name.clone(), family));
    let lookups: Vec<_> =
        [RecordType::A, RecordType::AAAA].into_iter().filter_map(of_family).collect();
    lookups.iter().flat_map(|it| it.answers()).filter_map(|it| it.data.ip_addr()).collect()
}

/// The hosts and ports of a name's SRV records, at least one. Takes at most 5 seconds.
pub fn services(name: &str) -> BoxFuture<'_, Result<Vec<(String, u16)>, LookupError>> {
    Box::pin(async move {
        let failed = |reason: String| LookupError::Failed { host: name.to_owned(), reason };
        services_by(&resolver().map_err(failed)?, name).await
    })
}

async fn services_by(
    resolver: &TokioResolver,
    name: &str,
) -> Result<Vec<(String, u16)>, LookupError> {
    let failed = |reason: String| LookupError::Failed { host: name.to_owned(), reason };
    let response = timeout(LOOKUP_TIMEOUT, resolver.srv_lookup(dns_name(name)?))
        .await
        .map_err(|_| failed(format!("no answer within {} s", LOOKUP_TIMEOUT.as_secs())))?
        .map_err(|error| failed(error.to_string()))?;
    let service = |record: &Record| match &record.data {
        // A target of `.` means that the service is not available.
        RData::SRV(srv) if !srv.target.is_root() => {
            let host = srv.target.to_ascii();
            Some((host.trim_end_matches('.').to_owned(), srv.port))
        }
        _ => None,
    };
    let found: Vec<_> = response.answers().iter().filter_map(service).collect();
    if found.is_empty() { Err(failed("it has no SRV records".to_owned())) } else { Ok(found) }
}

/// The rules for international names forbid an underscore inside a label, and Docker Swarm's names have one.
fn dns_name(host: &str) -> Result<Name, LookupError> {
    Name::from_str_relaxed(host)
        .map_err(|error| LookupError::Failed { host: host.to_owned(), reason: error.to_string() })
}

/// Built for each lookup, since resolv.conf and hosts may have changed, and lookups are rare.
fn resolver() -> Result<TokioResolver, String> {
    let builder = TokioResolver::builder_tokio().unwrap_or_else(|_| {
        Resolver::builder_with_config(ResolverConfig::default(), TokioRuntimeProvider::default())
    });
    builder.build().map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use hickory_resolver::{
        config::{ConnectionConfig, NameServerConfig},
        proto::{op::Message, rr::rdata::SRV},
    };

    #[test]
    fn a_name_may_have_an_underscore_or_be_international() {
        assert_eq!(dns_name("tasks.shop_cart").unwrap().to_ascii(), "tasks.shop_cart");
        assert_eq!(dns_name("bücher.example").unwrap().to_ascii(), "xn--bcher-kva.example");
    }

    /// A resolver for a fake name server that returns these SRV records for every name.
    async fn resolver_with(records: Vec<(u16, &'static str)>) -> TokioResolver {
        let socket = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        tokio::spawn(async move {
            let mut query = [0; 512];
            while let Ok((length, from)) = socket.recv_from(&mut query).await {
                let mut response = Message::from_vec(&query[..length]).unwrap().into_response();
                let name = response.queries[0].name().clone();
                for (port, target) in &records {
                    let service = SRV::new(0, 0, *port, target.parse().unwrap());
                    response.add_answer(Record::from_rdata(name.clone(), 60, RData::SRV(service)));
                }
                socket.send_to(&response.to_vec().unwrap(), from).await.unwrap();
            }
        });
        let mut connection = ConnectionConfig::udp();
        connection.port = address.port();
        let server = NameServerConfig::new(address.ip(), true, vec![connection]);
        let config = ResolverConfig::from_parts(None, Vec::new(), vec![server]);
        let builder = Resolver::builder_with_config(config, TokioRuntimeProvider::default());
        builder.build().unwrap()
    }

    #[tokio::test]
    async fn services_have_hosts_and_ports_and_the_root_is_none() {
        let two = resolver_with(vec![(9100, "db1.example."), (9101, "db2.example.")]).await;
        let mut found = services_by(&two, "_node._tcp.example.").await.unwrap();
        found.sort();
        assert_eq!(found, [("db1.example".to_owned(), 9100), ("db2.example".to_owned(), 9101)]);
        let none = services_by(&resolver_with(vec![(0, ".")]).await, "_node._tcp.example.").await;
        assert!(none.unwrap_err().to_string().contains("_node._tcp.example."));
    }

    #[tokio::test]
    async fn names_come_from_the_hosts_file_without_libc() {
        assert!(lookup("localhost").await.unwrap().iter().all(IpAddr::is_loopback));
    }

    #[tokio::test]
    async fn a_name_in_the_hosts_file_needs_no_name_server() {
        let mut hosts = Hosts::default();
        hosts.read_hosts_conf("127.0.0.7 four both\n::1 six both\n".as_bytes()).unwrap();
        let no_resolver = || Err("no name server".to_owned());
        for (host, expected) in [("four", "127.0.0.7"), ("six", "::1"), ("both", "127.0.0.7 ::1")] {
            let found = lookup_by(&hosts, no_resolver, host).await.unwrap();
            let found: Vec<String> = found.iter().map(ToString::to_string).collect();
            assert_eq!(found.join(" "), expected);
        }
        let error = lookup_by(&hosts, no_resolver, "other").await.unwrap_err();
        assert_eq!(error.to_string(), "cannot resolve other: no name server");
    }
}
