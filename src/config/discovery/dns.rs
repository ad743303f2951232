//! Converts DNS records to Prometheus' target list format.

use super::fetch::FetchResponse;
use serde_json::json;
use std::{collections::BTreeMap, net::IpAddr};
use watchkeep_base::dns;
use watchkeep_model::spec::{RecordType, Source};

/// Resolves all names of a source. Fails if any lookup fails, because the list would be incomplete.
pub(super) async fn fetch(source: &Source) -> Result<FetchResponse, String> {
    let port = source.port.unwrap_or_default();
    let mut found = BTreeMap::new();
    for name in &source.names {
        match source.record.unwrap_or_default() {
            RecordType::Srv => {
                let services = dns::services(name).await.map_err(|error| error.to_string())?;
                found.extend(services.into_iter().map(|(host, port)| {
                    let labels = json!({"__meta_dns_name": name,
                        "__meta_dns_srv_record_target": format!("{host}."),
                        "__meta_dns_srv_record_port": port.to_string()});
                    (format!("{host}:{port}"), labels)
                }));
            }
            record => {
                let addresses = dns::lookup(name).await.map_err(|error| error.to_string())?;
                let wanted = addresses.into_iter().filter(|it| match record {
                    RecordType::Aaaa => it.is_ipv6(),
                    RecordType::A | RecordType::Srv => it.is_ipv4(),
                });
                let labels = json!({ "__meta_dns_name": name });
                found.extend(wanted.map(|address| (with_port(address, port), labels.clone())));
            }
        }
    }
    let entry = |(address, labels)| json!({"targets": [address], "labels": labels});
    Ok(FetchResponse::list(found.into_iter().map(entry).collect()))
}

fn with_port(address: IpAddr, port: u16) -> String {
    std::net::SocketAddr::new(address, port).to_string()
}
