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
use std::{
    fmt,
    net::{IpAddr, Ipv6Addr, SocketAddr, UdpSocket},
    time::Duration,
};
use tokio::time::timeout;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

/// One entry of `--cluster`: `host[:port]`. Lower case; compares as written, not as resolved.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Endpoint {
    /// Name or numeric address, without brackets.
    pub host: String,
    /// Port; never 0.
    pub port: u16,
}

/// Why an address is not usable.
#[derive(Debug, thiserror::Error)]
pub enum ResolveError {
    /// Not `host[:port]`.
    #[error("`{text}` is not an address: write host or host:port (port 1 to 65535)")]
    Syntax {
        /// The invalid text.
        text: String,
    },
    /// The same entry twice.
    #[error("{entry} is listed twice in --cluster")]
    Twice { entry: String },
    /// The lookup failed.
    #[error("cannot resolve {host}: {reason}")]
    Lookup { host: String, reason: String },
    /// The name does not exist.
    #[error("cannot resolve {host}: there is no such name")]
    Unknown { host: String },
    /// No entry is this machine.
    #[error(
        "no entry of --cluster ({entries}) is this machine: add it to the list on all machines, or \
         name the right entry with --advertise"
    )]
    NotListed {
        /// The whole list.
        entries: String,
    },
    /// Several entries are this machine.
    #[error(
        "several entries of --cluster are this machine ({entries}): choose one with --advertise, \
         or give each node an address of its own with --listen"
    )]
    Ambiguous {
        /// The matching entries.
        entries: String,
    },
    /// The entry names another port than the one we listen on.
    #[error(
        "--cluster says {entry}, but the cluster port of this node is {port}: use the same port in \
         both"
    )]
    Port {
        /// The entry that is this machine.
        entry: String,
        /// `[ports] peer`.
        port: u16,
    },
}

impl Endpoint {
    /// Parses `host`, `host:port`, `[v6]:port` or a bare IPv6 address.
    pub fn parse(text: &str, default_port: u16) -> Result<Self, ResolveError> {
        let bad = || ResolveError::Syntax { text: text.to_owned() };
        let text = text.trim();
        if let Ok(address) = text.parse::<IpAddr>() {
            return Ok(Self { host: address.to_string(), port: default_port });
        }
        if let Ok(address) = text.parse::<SocketAddr>() {
            if address.port() == 0 {
                return Err(bad());
            }
            return Ok(Self { host: address.ip().to_string(), port: address.port() });
        }
        let bare = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        if let Some(address) = bare.and_then(|inner| inner.parse::<Ipv6Addr>().ok()) {
            return Ok(Self { host: address.to_string(), port: default_port });
        }
        let (host, port) = match text.rsplit_once(':') {
            Some((host, port)) => (host, port.parse().ok().filter(|p| *p != 0).ok_or_else(bad)?),
            None => (text, default_port),
        };
        let valid = !host.is_empty()
            && host.len() <= 253
            && host.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'.' | b'_'));
        if !valid {
            return Err(bad());
        }
        Ok(Self { host: host.trim_end_matches('.').to_ascii_lowercase(), port })
    }

    /// Parses the entries of `--cluster`, separated by commas; sorted.
    pub fn parse_list(text: &str, default_port: u16) -> Result<Vec<Self>, ResolveError> {
        let mut entries = text
            .split(',')
            .map(|entry| Self::parse(entry, default_port))
            .collect::<Result<Vec<_>, _>>()?;
        entries.sort();
        match entries.windows(2).find(|pair| pair[0] == pair[1]) {
            Some(pair) => Err(ResolveError::Twice { entry: pair[0].to_string() }),
            None => Ok(entries),
        }
    }

    /// Resolves it to at least one address.
    pub async fn resolve(&self) -> Result<Vec<SocketAddr>, ResolveError> {
        let addresses = lookup(&self.host).await?;
        Ok(addresses.into_iter().map(|address| SocketAddr::new(address, self.port)).collect())
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.host.contains(':') {
            write!(f, "[{}]:{}", self.host, self.port)
        } else {
            write!(f, "{}:{}", self.host, self.port)
        }
    }
}

/// The addresses of a host name, at least one; an IP address is returned as it is. Takes at most 5 seconds.
pub fn lookup(host: &str) -> BoxFuture<'_, Result<Vec<IpAddr>, ResolveError>> {
    Box::pin(async move {
        if let Ok(address) = host.parse() {
            return Ok(vec![address]);
        }
        let failed = |reason: String| ResolveError::Lookup { host: host.to_owned(), reason };
        let listed = listed_in(&Hosts::from_system().unwrap_or_default(), &dns_name(host)?);
        if !listed.is_empty() {
            return Ok(listed);
        }
        let resolver = resolver().map_err(failed)?;
        let response = timeout(LOOKUP_TIMEOUT, resolver.lookup_ip(dns_name(host)?))
            .await
            .map_err(|_| failed(format!("no answer within {} s", LOOKUP_TIMEOUT.as_secs())))?
            .map_err(|error| match error.is_nx_domain() {
                true => ResolveError::Unknown { host: host.to_owned() },
                false => failed(error.to_string()),
            })?;
        let addresses: Vec<_> = response.iter().collect();
        if addresses.is_empty() {
            Err(failed("it has no address".to_owned()))
        } else {
            Ok(addresses)
        }
    })
}

/// The resolver would ask a name server for the family that the hosts file lacks, and fail if there is none.
fn listed_in(hosts: &Hosts, name: &Name) -> Vec<IpAddr> {
    let of_family = |family| hosts.lookup_static_host(&Query::query(name.clone(), family));
    let lookups: Vec<_> =
        [RecordType::A, RecordType::AAAA].into_iter().filter_map(of_family).collect();
    lookups.iter().flat_map(|it| it.answers()).filter_map(|it| it.data.ip_addr()).collect()
}

/// The hosts and ports of a name's SRV records, at least one. Takes at most 5 seconds.
pub fn services(name: &str) -> BoxFuture<'_, Result<Vec<(String, u16)>, ResolveError>> {
    Box::pin(async move {
        let failed = |reason: String| ResolveError::Lookup { host: name.to_owned(), reason };
        services_by(&resolver().map_err(failed)?, name).await
    })
}

async fn services_by(
    resolver: &TokioResolver,
    name: &str,
) -> Result<Vec<(String, u16)>, ResolveError> {
    let failed = |reason: String| ResolveError::Lookup { host: name.to_owned(), reason };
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
fn dns_name(host: &str) -> Result<Name, ResolveError> {
    Name::from_str_relaxed(host)
        .map_err(|error| ResolveError::Lookup { host: host.to_owned(), reason: error.to_string() })
}

/// Built for each lookup, since resolv.conf and hosts may have changed, and lookups are rare.
fn resolver() -> Result<TokioResolver, String> {
    let builder = TokioResolver::builder_tokio().unwrap_or_else(|_| {
        Resolver::builder_with_config(ResolverConfig::default(), TokioRuntimeProvider::default())
    });
    builder.build().map_err(|error| error.to_string())
}

/// The settings by which a node finds its own entry.
#[derive(Debug, Clone, Default)]
pub struct OwnPlace {
    /// `--advertise`, name or address.
    pub advertise: Option<String>,
    /// `--listen`, if it is a specific address.
    pub listen: Option<IpAddr>,
    /// Bound cluster port.
    pub peer_port: u16,
}

/// Finds this machine among the entries. Returns its index, and the address at which the others reach it.
///
/// # Errors
/// None or several fit, a name does not resolve, or the entry names another port.
pub async fn find_self(
    entries: &[Endpoint],
    own: &OwnPlace,
) -> Result<(usize, IpAddr), ResolveError> {
    let advertised = match &own.advertise {
        Some(name) => Some((name.to_ascii_lowercase(), lookup(name).await?)),
        None => None,
    };
    let mut matches = Vec::new();
    for (position, entry) in entries.iter().enumerate() {
        let addresses = lookup(&entry.host).await?;
        let matching = match (&advertised, own.listen) {
            (Some((name, known)), _) if *name == entry.host => known.first().copied(),
            (Some((_, known)), _) => addresses.into_iter().find(|one| known.contains(one)),
            (None, Some(listen)) => addresses.into_iter().find(|one| *one == listen),
            (None, None) => addresses
                .into_iter()
                .filter(|one| is_own(*one))
                .min_by_key(|it| (it.is_loopback(), it.is_ipv6())),
        };
        matches.extend(matching.map(|address| (position, address)));
    }
    if matches.len() > 1 {
        let all = matches.clone();
        matches.retain(|(position, _)| entries[*position].port == own.peer_port);
        if matches.len() != 1 {
            let entries = join(all.iter().map(|(position, _)| &entries[*position]));
            return Err(ResolveError::Ambiguous { entries });
        }
    }
    let Some(&(position, address)) = matches.first() else {
        return Err(ResolveError::NotListed { entries: join(entries) });
    };
    let entry = &entries[position];
    if entry.port != own.peer_port {
        return Err(ResolveError::Port { entry: entry.to_string(), port: own.peer_port });
    }
    let is_by_name = own.listen.is_none() && entry.host.parse::<IpAddr>().is_err();
    if address.is_loopback() && is_by_name {
        // Debian and Ubuntu give a machine's own name the address 127.0.1.1, at which no other machine finds it.
        for other in entries {
            let outward = lookup(&other.host).await?.into_iter().filter(|it| !it.is_loopback());
            if let Some(address) = outward.filter_map(source_towards).min_by_key(IpAddr::is_ipv6) {
                return Ok((position, address));
            }
        }
    }
    Ok((position, address))
}

/// The own address on the route to `peer`. Nothing is sent.
fn source_towards(peer: IpAddr) -> Option<IpAddr> {
    let any: IpAddr = if peer.is_ipv6() { Ipv6Addr::UNSPECIFIED.into() } else { [0_u8; 4].into() };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect((peer, 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

/// Whether an address belongs to this machine, tested by binding to it.
#[must_use]
pub fn is_own(address: IpAddr) -> bool {
    !address.is_unspecified() && UdpSocket::bind((address, 0)).is_ok()
}

fn join<'a>(entries: impl IntoIterator<Item = &'a Endpoint>) -> String {
    entries.into_iter().map(Endpoint::to_string).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use hickory_resolver::{
        config::{ConnectionConfig, NameServerConfig},
        proto::{op::Message, rr::rdata::SRV},
    };

    fn list(text: &str) -> Vec<Endpoint> {
        Endpoint::parse_list(text, 8421).unwrap()
    }

    #[test]
    fn a_name_may_have_an_underscore_or_be_international() {
        assert_eq!(dns_name("tasks.shop_cart").unwrap().to_ascii(), "tasks.shop_cart");
        assert_eq!(dns_name("bücher.example").unwrap().to_ascii(), "xn--bcher-kva.example");
    }

    #[test]
    fn entries_are_hosts_with_an_optional_port() {
        for (text, shown) in [
            ("10.0.0.1", "10.0.0.1:8421"),
            ("Mon-1.Example.", "mon-1.example:8421"),
            ("mon-1:9", "mon-1:9"),
            ("::1", "[::1]:8421"),
            ("[::1]", "[::1]:8421"),
            ("[::1]:9", "[::1]:9"),
        ] {
            assert_eq!(Endpoint::parse(text, 8421).unwrap().to_string(), shown);
        }
        for bad in ["", ":9", "a:0", "a:70000", "a b", "http://a", "a/b", "10.0.0.1:0"] {
            assert!(Endpoint::parse(bad, 8421).is_err(), "{bad}");
        }
        assert!(matches!(
            Endpoint::parse_list("a,b,A", 8421),
            Err(ResolveError::Twice { entry }) if entry == "a:8421"
        ));
    }

    #[tokio::test]
    async fn the_own_entry_is_the_one_that_fits_this_machine() {
        let own = |advertise: Option<&str>, listen: Option<&str>, peer_port| OwnPlace {
            advertise: advertise.map(str::to_owned),
            listen: listen.map(|text| text.parse().unwrap()),
            peer_port,
        };
        let three = list("127.0.0.1,127.0.0.2,127.0.0.3");
        let found = find_self(&three, &own(None, Some("127.0.0.2"), 8421)).await.unwrap();
        assert_eq!(found, (1, [127, 0, 0, 2].into()));
        let found = find_self(&three, &own(Some("127.0.0.3"), None, 8421)).await.unwrap();
        assert_eq!(found.0, 2);
        let several = find_self(&three, &own(None, None, 8421)).await;
        assert!(matches!(several, Err(ResolveError::Ambiguous { .. })));
        // 203.0.113.0/24 is reserved for documentation: never ours.
        let none = find_self(&list("203.0.113.1,203.0.113.2"), &own(None, None, 8421)).await;
        assert!(matches!(none, Err(ResolveError::NotListed { .. })));
        let found = find_self(&list("203.0.113.1,127.0.0.1"), &own(None, None, 8421)).await;
        assert_eq!(found.unwrap().0, 0, "sorted list");
        let by_port = find_self(&list("127.0.0.1:7,127.0.0.1:9"), &own(None, None, 9)).await;
        assert_eq!(by_port.unwrap().0, 1);
        let port = find_self(&list("127.0.0.1:7,203.0.113.1"), &own(None, None, 9)).await;
        assert!(matches!(port, Err(ResolveError::Port { .. })));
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
}
