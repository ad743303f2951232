//! Channels of an `alertmanager.yml` that lead to the old machine itself. From the nodes they would reach nobody.

use super::{
    RoutingImport,
    prometheus::old_host::{advice, host, is_local, relocated},
};
use serde_json::json;
use watchkeep_base::redact::Secret;
use watchkeep_model::{Kind, cluster::DeclaredState};

/// Moves them to `old_host`. Returns why those that stay local cannot deliver. No URL is quoted, since it may hold a token.
pub(super) fn relocate(
    imported: &mut RoutingImport,
    old_host: Option<&str>,
    state: &DeclaredState,
) -> Vec<String> {
    let allowed = &state.settings().outgoing.allow;
    let mut problems = Vec::new();
    let mut relocate = |subject: String, address: &str, port: Option<u64>| {
        let new = relocated(address, old_host).unwrap_or_else(|| address.to_owned());
        let is_allowed = |port: u64| allowed.iter().any(|it| it.ends_with(&format!(":{port}")));
        if is_local(&new) && !port.or_else(|| port_of(&new)).is_some_and(is_allowed) {
            problems.push(match old_host {
                None => format!("{subject}: {}", advice(address)),
                Some(_) => format!("{subject}: nodes do not send to {} until `outgoing.allow` in the settings lists it with its port", host(address)),
            });
        }
        new
    };
    for channel in
        imported.puts.iter_mut().map(|it| &mut it.declared).filter(|it| it.kind == Kind::Channel)
    {
        for field in ["url", "host"] {
            if let Some(address) = channel.spec[field].as_str() {
                let new = relocate(
                    format!("channel/{}", channel.name),
                    address,
                    channel.spec["port"].as_u64(),
                );
                channel.spec[field] = json!(new);
            }
        }
    }
    // The address of a chat is a secret.
    for value in imported.values.iter_mut().filter(|it| it.value.expose().starts_with("http")) {
        value.value =
            Secret::new(relocate(format!("secret/{}", value.secret), value.value.expose(), None));
    }
    problems
}

fn port_of(url: &str) -> Option<u64> {
    let after_host = url.split_once(host(url))?.1;
    let default = if url.starts_with("https") { 443 } else { 80 };
    after_host
        .strip_prefix(':')
        .map_or(Some(default), |it| it.split(['/', '?']).next()?.parse().ok())
}
