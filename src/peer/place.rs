//! Under which name and address the others know this node: `DATA/address.json`, written at every
//! start, so that a node is where it was also when it is started with less said than before.
//!
//! What counts, the first that there is: `--advertise`; one address to listen on; what was kept,
//! while that is still an address of this machine; the entry of `--cluster` that is this machine;
//! the likeliest of its own addresses. The last is a guess, and corrected by the first machine that
//! joins: where it reached this node, others do.
//!
//! The file is no part of the replicated state and stays when that is exchanged (`recover`).

use super::resolve::{self, Endpoint, OwnPlace, ResolveError};
use serde::{Deserialize, Serialize};
use std::{
    io,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;
use watchkeep_model::cluster::Member;

/// Where others reach this node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// For people: the entry of `--cluster`, or the address.
    pub name: String,
    /// For the others.
    pub address: IpAddr,
    /// It was an address of this machine; another one (behind NAT) need not ever be.
    #[serde(default)]
    own: bool,
    /// Nobody has said so, and nobody has come this way yet.
    #[serde(default)]
    pub guessed: bool,
}

/// What a start says about it.
#[derive(Debug, Clone)]
pub struct PlaceOptions<'a> {
    /// `--advertise`
    pub advertise: Option<&'a str>,
    /// `--listen`
    pub listen: IpAddr,
    /// `--cluster`, sorted; empty = alone, or not said again.
    pub cluster: &'a [Endpoint],
    /// Bound cluster port.
    pub peer_port: u16,
    /// This machine's own addresses, the likeliest first.
    pub candidates: &'a [IpAddr],
    /// Where nothing else is known.
    pub loopback: IpAddr,
}

/// Where this node was in an earlier life.
#[derive(Debug, Clone, Default)]
pub struct Before {
    /// From the file.
    pub kept: Option<Place>,
    /// It is in a cluster already: then nothing that cannot be resolved keeps it from starting.
    pub formed: bool,
}

impl Place {
    fn at(name: String, address: IpAddr) -> Self {
        Self { name, address, own: resolve::is_own(address), guessed: false }
    }

    /// What was kept in `data_dir`. A file that cannot be read counts as none: it is made anew.
    #[must_use]
    pub fn kept(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(file(data_dir)).ok()?).ok()
    }

    /// As the cluster knew `member` when this node came to it, for data of before there was a file.
    #[must_use]
    pub fn of_member(member: &Member) -> Option<Self> {
        let known = !member.address.is_loopback() || member.loopback == member.address;
        let known = known && member.address != IpAddr::from([127, 0, 0, 1]);
        known.then(|| Self::at(member.name.clone(), member.address))
    }

    /// Keeps it; durable on return.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn keep(&self, data_dir: &Path) -> io::Result<()> {
        let bytes = serde_json::to_vec_pretty(self).map_err(io::Error::other)?;
        atomic_file::write_if_changed(&file(data_dir), &bytes, 0o600).map(|_| ())
    }

    /// After a machine that may join has reached this node at `address`; `None` = nothing new.
    /// `passing` goes from node to node, and says nothing of this one.
    #[must_use]
    pub fn reached_at(&self, address: IpAddr, passing: Option<IpAddr>) -> Option<Self> {
        let address = address.to_canonical();
        if !self.guessed || address.is_loopback() || passing == Some(address) {
            return None;
        }
        let name = if self.name == self.address.to_string() {
            address.to_string()
        } else {
            self.name.clone()
        };
        Some(Self { name, address, own: true, guessed: false })
    }

    /// `member` at this place.
    #[must_use]
    pub fn of(&self, member: &Member) -> Member {
        let (scheme, rest) = member.url.split_once("://").unwrap_or(("https", ""));
        let base_path = rest.find('/').map_or("", |at| &rest[at..]);
        let public = SocketAddr::new(self.address, member.ports.public);
        let (name, url) = (self.name.clone(), format!("{scheme}://{public}{base_path}"));
        Member { name, address: self.address, url, ..member.clone() }
    }

    fn still_holds(&self) -> bool {
        !self.own || resolve::is_own(self.address)
    }
}

fn file(data_dir: &Path) -> PathBuf {
    data_dir.join("address.json")
}

/// Decides, and says which entry of `--cluster` this node is, where there is one.
///
/// # Errors
/// Before the cluster is formed: no entry or several are this machine, or a name does not resolve.
pub async fn settle(
    told: &PlaceOptions<'_>,
    before: Before,
) -> Result<(Place, Option<usize>), ResolveError> {
    if !before.formed && !told.cluster.is_empty() {
        let (entry, address) = find_self(told).await?;
        return Ok((Place::at(told.cluster[entry].host.clone(), address), Some(entry)));
    }
    let place = match said(told, &before).await? {
        Some(place) => place,
        None => remembered(told, before).await,
    };
    let is_it = |entry: &Endpoint| {
        entry.port == told.peer_port
            && (entry.host == place.name || entry.host == place.address.to_string())
    };
    let entry = told.cluster.iter().position(is_it);
    Ok((place, entry))
}

async fn find_self(told: &PlaceOptions<'_>) -> Result<(usize, IpAddr), ResolveError> {
    let own = OwnPlace {
        advertise: told.advertise.map(str::to_owned),
        listen: Some(told.listen).filter(|listen| !listen.is_unspecified()),
        peer_port: told.peer_port,
    };
    resolve::find_self(told.cluster, &own).await
}

/// What flags and conf file say beyond doubt.
async fn said(told: &PlaceOptions<'_>, before: &Before) -> Result<Option<Place>, ResolveError> {
    let (name, address) = match told.advertise {
        Some(host) => {
            let host = Endpoint::parse(host, told.peer_port)?.host;
            match (resolve::lookup(&host).await, &before.kept) {
                (Ok(found), _) => (host, found[0]),
                // Its name server may be what is down.
                (Err(error), Some(kept)) if before.formed && kept.name == host => {
                    tracing::warn!(%error, address = %kept.address, "the address of before is kept");
                    return Ok(Some(kept.clone()));
                }
                (Err(error), _) => return Err(error),
            }
        }
        None if told.listen.is_unspecified() => return Ok(None),
        None => (told.listen.to_string(), told.listen),
    };
    // The name that people know stays with the address.
    let known = before.kept.as_ref().filter(|kept| kept.address == address);
    Ok(Some(Place::at(known.map_or(name, |kept| kept.name.clone()), address)))
}

async fn remembered(told: &PlaceOptions<'_>, before: Before) -> Place {
    let kept = match before.kept {
        Some(kept) if kept.still_holds() => return kept,
        kept => kept,
    };
    if !told.cluster.is_empty()
        && let Ok((entry, address)) = find_self(told).await
    {
        return Place::at(told.cluster[entry].host.clone(), address);
    }
    let named = kept.as_ref().filter(|kept| kept.name != kept.address.to_string());
    if let Some(kept) = named
        && let Ok(found) = resolve::lookup(&kept.name).await
        && let Some(address) = found.into_iter().find(|address| resolve::is_own(*address))
    {
        return Place::at(kept.name.clone(), address);
    }
    let address = told.candidates.first().copied().unwrap_or(told.loopback);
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
