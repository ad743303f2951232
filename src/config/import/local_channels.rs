//! Moves the channels of an `alertmanager.yml` with the old machine, and checks that the nodes may dial them.

use super::{
    Omission, RoutingImport,
    prometheus::old_host::{advice, is_local, relocated},
};
use serde_json::{Value, json};
use std::net::{Ipv4Addr, SocketAddr};
use watchkeep_base::redact::Secret;
use watchkeep_egress::{outgoing::Guard, target_address};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// Moves them to `old_host`. Returns why a channel cannot deliver. No URL is quoted, since it may hold a token.
pub(super) fn relocate(
    imported: &mut RoutingImport,
    old_host: Option<&str>,
    state: &DeclaredState,
) -> Vec<String> {
    let guard = Guard::of(state);
    let mut problems = Vec::new();
    let mut relocate = |subject: String, address: &str, spec: &Value| {
        let new = relocated(address, old_host).unwrap_or_else(|| address.to_owned());
        let has_tls =
            address.starts_with("https:") || spec["tls"].as_str().is_some_and(|it| it != "none");
        if let Some(host) = old_host.filter(|_| new != address) {
            let certificate =
                if has_tls { ", and its certificate is valid for that host" } else { "" };
            let message = format!(
                "moves to {host}: nothing is delivered unless its server accepts the nodes there{certificate}; test the channel"
            );
            imported.to_do.push(Omission { path: subject.clone(), line: None, message });
        }
        if let Some(Err(blocked)) = socket(&new, spec["port"].as_u64()).map(|it| guard.check(it)) {
            let why = if is_local(address) && old_host.is_none() {
                advice(address)
            } else {
                blocked.to_string()
            };
            problems.push(format!("{subject}: {why}"));
        }
        new
    };
    for channel in
        imported.puts.iter_mut().map(|it| &mut it.declared).filter(|it| it.kind == Kind::Channel)
    {
        for field in ["url", "host"] {
            if let Some(address) = channel.spec[field].as_str() {
                let new = relocate(format!("channel/{}", channel.name), address, &channel.spec);
                channel.spec[field] = json!(new);
            }
        }
    }
    // The address of a chat is a secret.
    for value in imported.values.iter_mut().filter(|it| it.value.expose().starts_with("http")) {
        value.value = Secret::new(relocate(
            format!("secret/{}", value.secret),
            value.value.expose(),
            &Value::Null,
        ));
    }
    problems
}

/// `None` for a name other than `localhost`: only the nodes can resolve it.
fn socket(address: &str, port: Option<u64>) -> Option<SocketAddr> {
    let (host, own_port) = target_address::parts(address)?;
    let loopback = is_local(address).then_some(Ipv4Addr::LOCALHOST.into());
    let port = port.and_then(|it| it.try_into().ok()).unwrap_or(own_port);
    Some(SocketAddr::new(host.parse().ok().or(loopback)?, port))
}
