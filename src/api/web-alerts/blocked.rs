//! Channels of a batch that nodes may not connect to, and that would therefore deliver nothing.

use serde::Serialize;
use std::net::{Ipv4Addr, SocketAddr};
use watchkeep_admission::{Action, Outcome};
use watchkeep_egress::{
    outgoing::Guard,
    target_address::{is_loopback, numeric, parts},
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::Declared,
    spec::{Channel, channel::Endpoint},
};
use watchkeep_web::deps::Deps;

/// A channel whose address is loopback, link-local or a node's own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct BlockedChannel {
    channel: String,
    /// The entry of `outgoing.allow` in the settings that would allow it.
    address: String,
}

impl BlockedChannel {
    pub(crate) fn warning(&self) -> String {
        let Self { channel, address } = self;
        format!(
            "channel/{channel} cannot deliver: nodes may not connect to {address}; an admin can add that \
             address to `outgoing.allow` with `watchkeep settings set`"
        )
    }
}

pub(crate) fn lines(deps: &Deps, outcome: &Outcome) -> Vec<BlockedChannel> {
    let changed = outcome.plan.objects.iter().filter(|it| it.action != Action::Unchanged);
    let changed: Vec<&Declared> = changed.filter_map(|it| it.after.as_ref()).collect();
    if !changed.iter().any(|it| it.kind == Kind::Channel) {
        return Vec::new();
    }
    let mut state = DeclaredState::clone(&deps.unconfined_state());
    changed.iter().filter(|it| it.kind == Kind::Settings).for_each(|it| state.suppose(it));
    let guard = Guard::of(&state);
    let blocked = |declared: &Declared| {
        let channel: Channel = serde_json::from_value(declared.spec.clone()).ok()?;
        let (host, port) = match channel.endpoint() {
            Endpoint::Url(url) => parts(url)?,
            Endpoint::Server(host, port) | Endpoint::Udp(host, port) => (host.to_owned(), port),
            Endpoint::Secret(_) | Endpoint::Local => return None,
        };
        let ip =
            numeric(&host).or_else(|| is_loopback(&host).then(|| Ipv4Addr::LOCALHOST.into()))?;
        let address = guard.check(SocketAddr::new(ip, port)).err()?.0.to_string();
        Some(BlockedChannel { channel: declared.name.to_string(), address })
    };
    changed.into_iter().filter(|it| it.kind == Kind::Channel).filter_map(blocked).collect()
}
