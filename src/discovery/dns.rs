//! Records of names as a list in Prometheus' own form.

use super::fetch::FetchResponse;
use serde_json::json;
use std::{collections::BTreeSet, net::IpAddr};
use watchkeep_model::spec::{RecordType, Source};
use watchkeep_peer::resolve;

/// Looks all names of a source up.
///
/// # Errors
/// One of them has no answer, in words: what the others say is not all there is.
pub(super) async fn ask(source: &Source) -> Result<FetchResponse, String> {
    let port = source.port.unwrap_or_default();
    let mut found = BTreeSet::new();
    for name in &source.names {
        match source.record.unwrap_or_default() {
            RecordType::Srv => {
                let services = resolve::services(name).await.map_err(|error| error.to_string())?;
                found.extend(services.into_iter().map(|(host, port)| format!("{host}:{port}")));
            }
            record => {
                let addresses = resolve::lookup(name).await.map_err(|error| error.to_string())?;
                let wanted = addresses.into_iter().filter(|it| match record {
                    RecordType::Aaaa => it.is_ipv6(),
                    RecordType::A | RecordType::Srv => it.is_ipv4(),
                });
                found.extend(wanted.map(|address| with_port(address, port)));
            }
        }
    }
    Ok(FetchResponse::list(found.into_iter().map(|it| json!({"targets": [it]})).collect()))
}

fn with_port(address: IpAddr, port: u16) -> String {
    std::net::SocketAddr::new(address, port).to_string()
}
