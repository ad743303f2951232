//! The name and address by which other nodes know this one. They are written to `DATA/address.json` at every start, so
//! a node keeps them when it is restarted with fewer flags.
//!
//! In order of precedence: `--advertise`; a specific listen address; the stored address, if it still belongs to this
//! machine; this machine's entry in `--cluster`; the likeliest of its own addresses. The last is a guess, which is
//! replaced by the address at which the first joining machine reaches this node.
//!
//! The file is not part of the replicated state, and survives when `recover` replaces that.

use super::resolve::{self, Endpoint, OwnPlace, ResolveError};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{
    io,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
};
use watchkeep_base::{atomic_file, dns};
use watchkeep_model::cluster::Member;

/// Where others reach this node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// For people: the entry of `--cluster`, or the address.
    pub name: String,
    pub address: IpAddr,
    /// It was a local address when it was stored. One that was not, as behind NAT, is not expected to become one.
    #[serde(default)]
    own: bool,
    /// It was neither configured nor confirmed by an incoming connection.
    #[serde(default)]
    pub guessed: bool,
}

/// The relevant settings of this start.
#[derive(Debug, Clone)]
pub struct PlaceOptions<'a> {
    /// `--advertise`
    pub advertise: Option<&'a str>,
    /// `--listen`
    pub listen: IpAddr,
    /// `--cluster`, sorted; empty for a single node, or if the flag was not repeated.
    pub cluster: &'a [Endpoint],
    /// Bound cluster port.
    pub peer_port: u16,
    /// This machine's own addresses, the likeliest first.
    pub candidates: &'a [IpAddr],
    /// The last resort.
    pub loopback: IpAddr,
}

/// What is known from earlier runs.
#[derive(Debug, Clone, Default)]
pub struct Before {
    /// From the file.
    pub kept: Option<Place>,
    /// The node is already in a cluster, so a failed name lookup must not keep it from starting.
    pub formed: bool,
}

impl Place {
    fn at(name: String, address: IpAddr) -> Self {
        Self { name, address, own: resolve::is_own(address), guessed: false }
    }

    /// The place stored in `data_dir`. An unreadable file counts as missing, and will be rewritten.
    #[must_use]
    pub fn kept(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(file(data_dir)).ok()?).ok()
    }

    /// The place in the member entry, for data directories from before `address.json` existed.
    #[must_use]
    pub fn of_member(member: &Member) -> Option<Self> {
        let is_usable = !member.address.is_loopback() || member.loopback == member.address;
        let is_usable = is_usable && member.address != IpAddr::from([127, 0, 0, 1]);
        is_usable.then(|| Self::at(member.name.clone(), member.address))
    }

    /// Stores it durably.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn keep(&self, data_dir: &Path) -> io::Result<()> {
        let bytes = serde_json::to_vec_pretty(self).map_err(io::Error::other)?;
        atomic_file::write_if_changed(&file(data_dir), &bytes, 0o600).map(|_| ())
    }

    /// The corrected place after a joining machine has reached this node at `address`; `None` if nothing changes.
    /// `floating` is an address that moves between nodes, and so does not identify this one.
    #[must_use]
    pub fn reached_at(&self, address: IpAddr, floating: Option<IpAddr>) -> Option<Self> {
        let address = address.to_canonical();
        if !self.guessed || address.is_loopback() || floating == Some(address) {
            return None;
        }
        let name = if self.name == self.address.to_string() {
            address.to_string()
        } else {
            self.name.clone()
        };
        Some(Self { name, address, own: true, guessed: false })
    }

    /// `member` with this name and address.
    #[must_use]
    pub fn of(&self, member: &Member) -> Member {
        let (scheme, rest) = member.url.split_once("://").unwrap_or(("https", ""));
        let base_path = rest.find('/').map_or("", |at| &rest[at..]);
        let public = SocketAddr::new(self.address, member.ports.public);
        let name = self.name.clone();
        let url = format!("{scheme}://{public}{base_path}");
        Member { name, address: self.address, url, ..member.clone() }
    }

    fn is_still_valid(&self) -> bool {
        !self.own || resolve::is_own(self.address)
    }
}

fn file(data_dir: &Path) -> PathBuf {
    data_dir.join("address.json")
}

/// Determines this node's place, and its index in `--cluster` if it is listed there.
///
/// # Errors
/// Before the cluster is formed: no entry or several are this machine, or a name does not resolve.
pub fn settle<'a>(
    options: &'a PlaceOptions<'a>,
    before: Before,
) -> BoxFuture<'a, Result<(Place, Option<usize>), ResolveError>> {
    Box::pin(async move {
        if !before.formed && !options.cluster.is_empty() {
            let (entry, address) = find_self(options).await?;
            return Ok((Place::at(options.cluster[entry].host.clone(), address), Some(entry)));
        }
        let place = match configured(options, &before).await? {
            Some(place) => place,
            None => stored_or_guessed(options, before).await,
        };
        let is_self = |entry: &Endpoint| {
            entry.port == options.peer_port
                && (entry.host == place.name || entry.host == place.address.to_string())
        };
        let entry = options.cluster.iter().position(is_self);
        Ok((place, entry))
    })
}

async fn find_self(options: &PlaceOptions<'_>) -> Result<(usize, IpAddr), ResolveError> {
    let own = OwnPlace {
        advertise: options.advertise.map(str::to_owned),
        listen: Some(options.listen).filter(|listen| !listen.is_unspecified()),
        peer_port: options.peer_port,
    };
    resolve::find_self(options.cluster, &own).await
}

/// The place according to flags and conf file, if they are unambiguous.
async fn configured(
    options: &PlaceOptions<'_>,
    before: &Before,
) -> Result<Option<Place>, ResolveError> {
    let (name, address) = match options.advertise {
        Some(host) => {
            let host = Endpoint::parse(host, options.peer_port)?.host;
            match (dns::lookup(&host).await, &before.kept) {
                (Ok(found), _) => (host, found[0]),
                // The name server may be down.
                (Err(error), Some(kept)) if before.formed && kept.name == host => {
                    tracing::warn!(%error, address = %kept.address, "the address of before is kept");
                    return Ok(Some(kept.clone()));
                }
                (Err(error), _) => return Err(error.into()),
            }
        }
        None if options.listen.is_unspecified() => return Ok(None),
        None => (options.listen.to_string(), options.listen),
    };
    // Keep the familiar name as long as the address is the same.
    let unchanged = before.kept.as_ref().filter(|kept| kept.address == address);
    Ok(Some(Place::at(unchanged.map_or(name, |kept| kept.name.clone()), address)))
}

async fn stored_or_guessed(options: &PlaceOptions<'_>, before: Before) -> Place {
    let kept = match before.kept {
        Some(kept) if kept.is_still_valid() => return kept,
        kept => kept,
    };
    if !options.cluster.is_empty()
        && let Ok((entry, address)) = find_self(options).await
    {
        return Place::at(options.cluster[entry].host.clone(), address);
    }
    let named = kept.as_ref().filter(|kept| kept.name != kept.address.to_string());
    if let Some(kept) = named
        && let Ok(found) = dns::lookup(&kept.name).await
        && let Some(address) = found
            .into_iter()
            .find(|it| resolve::is_own(*it) && it.is_loopback() == kept.address.is_loopback())
    {
        return Place::at(kept.name.clone(), address);
    }
    let address = options.candidates.first().copied().unwrap_or(options.loopback);
    let name = named.map_or_else(|| address.to_string(), |kept| kept.name.clone());
    if let Some(kept) = &kept {
        tracing::warn!(
            before = %kept.address, now = %address,
            "this machine does not have the address any more under which the others know it"
        );
    }
    Place { guessed: true, ..Place::at(name, address) }
}

#[cfg(test)]
#[path = "place_tests.rs"]
mod tests;
