//! Follows a host to its new address, and notices a clone of it.
//!
//! What a host reports only suggests where to look. It is at an address if its own certificate is presented there.

use super::HostService;
use crate::plan::Confirmation;
use axum::{Extension, Json, extract::State, http::StatusCode};
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_egress::outgoing::Guard;
use watchkeep_membership as membership;
use watchkeep_model::{
    HostId, Kind, Resource,
    audit::{Note, Verb},
    cluster::DeclaredState,
    resource::Key,
    spec::Host,
};
use watchkeep_peer::host::From;
use watchkeep_store::{
    Store,
    command::{Change, Precondition},
};

const DEADLINE: Duration = Duration::from_secs(5);
/// Of the addresses that a host reports, this many are tried.
const MAX_CANDIDATES: usize = 3;

/// Where the machine that calls is, compared with its declaration.
pub(super) enum Location {
    /// At its declared address, which may just have been changed.
    Declared,
    /// It is a clone: the original is at the declared address.
    Clone,
    /// It has left the declared address. The text says why it cannot be followed.
    Lost(String),
}

fn declared(state: &DeclaredState, id: HostId) -> Option<(&Resource, &Host, SocketAddr)> {
    let agent = id.to_string();
    state.of(Kind::Host).find_map(|resource| {
        let host: &Host = resource.spec().filter(|it: &&Host| it.agent == agent)?;
        Some((resource, host, SocketAddr::new(host.address.parse().ok()?, host.port)))
    })
}

fn has_reported(store: &Store, id: HostId, address: IpAddr) -> Option<bool> {
    Some(super::reports::stored(store, id).ok()??.report.addresses.contains(&address))
}

/// Changes the host's address if it has moved. `from` is the source of its connection, and `addresses` are its own.
pub(super) async fn follow(
    service: &HostService,
    id: HostId,
    from: IpAddr,
    addresses: &[IpAddr],
) -> anyhow::Result<Location> {
    let is_in_place =
        |address: IpAddr| address == from || address.is_loopback() || addresses.contains(&address);
    if service.host_table.borrow().get(&id).is_none_or(|it| it.outbound || is_in_place(it.address))
    {
        return Ok(Location::Declared);
    }
    let store = &service.store;
    let state = service.store.state();
    let Some((resource, host, old)) = declared(&state, id) else { return Ok(Location::Declared) };
    if service.client.probe_host(id, old).await.is_ok() {
        // Behind NAT a host does not have its declared address either.
        let is_clone = has_reported(store, id, old.ip()) == Some(true);
        return Ok(if is_clone { Location::Clone } else { Location::Declared });
    }
    // A clone must not hide the outage of its original.
    if super::reports::stored(store, id)?.and_then(|it| it.twin).is_some_and(|it| it.from == from) {
        return Ok(Location::Clone);
    }
    let mut first_obstacle = None;
    let others = addresses.iter().copied().filter(|it| *it != from).take(MAX_CANDIDATES);
    for address in [from].into_iter().chain(others) {
        let new = SocketAddr::new(address, old.port());
        let obstacle = match obstacle(store, &state, id, new) {
            Some(obstacle) => obstacle,
            None => match service.client.probe_host(id, new).await {
                Ok(()) => {
                    return move_to(store, resource, host, address)
                        .await
                        .map(|()| Location::Declared);
                }
                Err(error) => format!("the nodes cannot connect to it there ({error})"),
            },
        };
        first_obstacle.get_or_insert(obstacle);
    }
    let old = old.ip();
    let obstacle = first_obstacle.unwrap_or_default();
    Ok(Location::Lost(format!("it has moved from {old} to {from}, but {obstacle}")))
}

/// Invariant 29: a host's address must not be that of a node, or of another host.
fn obstacle(store: &Store, state: &DeclaredState, id: HostId, new: SocketAddr) -> Option<String> {
    if let Err(blocked) = Guard::of(state).check(new) {
        return Some(blocked.to_string());
    }
    let holds_address = |resource: &&Resource| {
        resource.spec::<Host>().is_some_and(|it| {
            let other = it.agent.parse().ok().filter(|other| *other != id);
            // Two hosts may have swapped their addresses.
            !it.outbound
                && (it.address.parse(), it.port) == (Ok(new.ip()), new.port())
                && other.is_some_and(|other| has_reported(store, other, new.ip()) != Some(false))
        })
    };
    let other = &state.of(Kind::Host).find(holds_address)?.name;
    Some(format!(
        "that is the address of host {other}. If that is gone: `watchkeep delete host {other}`"
    ))
}

async fn move_to(
    store: &Store,
    resource: &Resource,
    host: &Host,
    address: IpAddr,
) -> anyhow::Result<()> {
    let name = resource.name.clone();
    let why = format!("has moved from {} to {address}", host.address);
    let actor = format!("host/{name}");
    let note = Note { why: why.clone(), ..Note::done(now(), actor.clone(), Verb::Change) };
    let spec = serde_json::to_value(Host { address: address.to_string(), ..host.clone() })?;
    let unchanged =
        Precondition::Revision(Key { kind: Kind::Host, name: name.clone() }, resource.revision);
    let put = Change::Put { kind: Kind::Host, name, labels: resource.labels.clone(), spec };
    tracing::info!("{actor} {why}");
    store
        .write(
            membership::command(actor, why, vec![unchanged], vec![put, (&note).into()])?,
            DEADLINE,
        )
        .await?;
    Ok(())
}

/// Tells the installer whether the machine with these addresses is monitored.
pub(super) async fn confirm(
    State(service): State<Arc<HostService>>,
    Extension(id): Extension<HostId>,
    Extension(From(from)): Extension<From>,
    Json(addresses): Json<Vec<IpAddr>>,
) -> Result<Json<Confirmation>, StatusCode> {
    let location = follow(&service, id, from.ip().to_canonical(), &addresses).await;
    let location = location.map_err(|_| StatusCode::SERVICE_UNAVAILABLE)?;
    let state = service.store.state();
    let (resource, host, address) = declared(&state, id).ok_or(StatusCode::SERVICE_UNAVAILABLE)?;
    let name = resource.name.to_string();
    let problem = match location {
        Location::Lost(reason) => Some(reason),
        Location::Clone => Some(format!(
            "this machine is a clone of {name}, which runs at {}. Run `watchkeep agent uninstall` here, keep the host \
             {name}, and install again with another --name",
            address.ip()
        )),
        Location::Declared if host.outbound => None,
        Location::Declared => service.client.probe_host(id, address).await.err().map(|error| {
            format!(
                "the nodes cannot connect to it ({error}). Open port {} for them. Behind NAT, delete the host, \
                 and install it with --outbound",
                address.port()
            )
        }),
    };
    Ok(Json(Confirmation { name, problem }))
}
