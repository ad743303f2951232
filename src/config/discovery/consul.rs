//! Converts Consul's catalogue to Prometheus' target list format. Watchkeep queries Consul itself because many
//! Prometheus builds lack Consul discovery.
//!
//! A service becomes a scrape job and its metadata become labels. A service without an address uses its node's.

use super::fetch::{FetchResponse, Server};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::sleep;
use watchkeep_model::spec::Source;

/// Services queried concurrently.
const CONCURRENCY: usize = 8;
/// Pause between requests to a server that ignores blocking queries.
const PAUSE: Duration = Duration::from_secs(1);
/// Consul lists itself, with a port that has no metrics.
const CONSUL_SERVICE: &str = "consul";

/// One instance of a service, as returned by `/v1/health/service/NAME`.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Instance {
    node: Node,
    service: Service,
    #[serde(default)]
    checks: Option<Vec<Check>>,
}

#[derive(Debug, Clone, Deserialize)]
struct Check {
    #[serde(default, rename = "CheckID")]
    id: String,
    #[serde(default, rename = "Status")]
    status: String,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Node {
    #[serde(default, rename = "Node")]
    name: String,
    #[serde(default)]
    address: String,
    #[serde(default)]
    datacenter: String,
    #[serde(default)]
    meta: Option<BTreeMap<String, String>>,
    #[serde(default)]
    tagged_addresses: Option<BTreeMap<String, String>>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Service {
    #[serde(rename = "Service")]
    name: String,
    #[serde(default, rename = "ID")]
    id: String,
    #[serde(default)]
    tags: Option<Vec<String>>,
    #[serde(default)]
    namespace: String,
    #[serde(default)]
    partition: String,
    #[serde(default)]
    address: Option<String>,
    /// Consul does not check that this is a valid port.
    #[serde(default)]
    port: i64,
    #[serde(default)]
    meta: Option<BTreeMap<String, String>>,
}

/// Fetches the services that the source selects.
pub(super) async fn fetch(source: &Source, server: &Server) -> Result<FetchResponse, String> {
    let (names, index) = services(source, server, None).await?;
    let wanted = names.into_iter().filter(|name| match &source.services[..] {
        [] => name != CONSUL_SERVICE,
        wanted => wanted.contains(name),
    });
    let requests = wanted.map(|name| async move {
        let mut url = api_url(&server.url, &["health", "service", &name]);
        datacenter(source, &mut url);
        {
            let mut query = url.query_pairs_mut();
            for tag in &source.tags {
                query.append_pair("tag", tag);
            }
            if let Some(filter) = &source.filter {
                query.append_pair("filter", filter);
            }
        }
        let (_, body) = server.get(url, Duration::ZERO).await?;
        parse::<Vec<Instance>>(&body)
    });
    let requests: Vec<_> = requests.collect();
    let found: Vec<Vec<Instance>> =
        stream::iter(requests).buffered(CONCURRENCY).try_collect().await?;
    Ok(FetchResponse { index, ..FetchResponse::list(entries(&found.concat())) })
}

/// Returns once the catalogue has changed since `index`, or may have.
pub(super) async fn wait_for_change(
    source: &Source,
    server: &Server,
    index: u64,
    max_wait: Duration,
) -> Result<(), String> {
    loop {
        let (_, now) = services(source, server, Some((index, max_wait))).await?;
        if now != Some(index) {
            return Ok(());
        }
        sleep(PAUSE).await;
    }
}

/// Names of all services, and the index of the response.
async fn services(
    source: &Source,
    server: &Server,
    since: Option<(u64, Duration)>,
) -> Result<(BTreeSet<String>, Option<u64>), String> {
    let mut url = api_url(&server.url, &["catalog", "services"]);
    datacenter(source, &mut url);
    let max_wait = since.map_or(Duration::ZERO, |(_, max_wait)| max_wait);
    if let Some((index, max_wait)) = since {
        let wait = format!("{}s", max_wait.as_secs().max(1));
        url.query_pairs_mut().append_pair("index", &index.to_string()).append_pair("wait", &wait);
    }
    let (response, body) = server.get(url, max_wait).await?;
    let index =
        response.headers().get("x-consul-index").and_then(|it| it.to_str().ok()?.parse().ok());
    let names = parse::<BTreeMap<String, Value>>(&body)?.into_keys().collect();
    Ok((names, index))
}

fn parse<'b, T: Deserialize<'b>>(body: &'b [u8]) -> Result<T, String> {
    serde_json::from_slice(body)
        .map_err(|error| format!("it does not answer as Consul does: {error}"))
}

fn api_url(server: &Url, path: &[&str]) -> Url {
    let mut url = server.clone();
    if let Ok(mut segments) = url.path_segments_mut() {
        segments.pop_if_empty().push("v1").extend(path);
    }
    url
}

fn datacenter(source: &Source, url: &mut Url) {
    if let Some(datacenter) = &source.datacenter {
        url.query_pairs_mut().append_pair("dc", datacenter);
    }
}

/// Instances as Prometheus target groups. Those without a port are skipped.
pub(super) fn entries(instances: &[Instance]) -> Vec<Value> {
    let port = |it: &Instance| u16::try_from(it.service.port).ok().filter(|port| *port != 0);
    let with_port = instances.iter().filter_map(|it| Some((it, port(it)?)));
    with_port
        .map(|(instance, port)| {
            let Instance { node, service, .. } = instance;
            let own = service.address.as_deref().filter(|address| !address.is_empty());
            let host = own.unwrap_or(&node.address);
            let target = match host.contains(':') {
                true => format!("[{host}]:{port}"),
                false => format!("{host}:{port}"),
            };
            // Whoever registers a service must not control how it is scraped.
            let meta = service.meta.iter().flatten().filter(|(name, _)| !name.starts_with("__"));
            let mut labels: Map<String, Value> =
                meta.map(|(name, value)| (label(name), value.as_str().into())).collect();
            labels.insert("job".to_owned(), service.name.as_str().into());
            labels.extend(meta_labels(instance));
            json!({"targets": [target], "labels": labels})
        })
        .collect()
}

/// The labels that Prometheus' `consul_sd_configs` documents.
fn meta_labels(Instance { node, service, checks }: &Instance) -> Vec<(String, Value)> {
    let tags = service.tags.as_deref().unwrap_or_default().join(",");
    let fixed = [
        ("address", node.address.clone()),
        ("dc", node.datacenter.clone()),
        ("health", health(checks.as_deref().unwrap_or_default()).to_owned()),
        ("namespace", service.namespace.clone()),
        ("node", node.name.clone()),
        ("partition", service.partition.clone()),
        ("service", service.name.clone()),
        ("service_address", service.address.clone().unwrap_or_default()),
        ("service_id", service.id.clone()),
        ("service_port", service.port.to_string()),
        ("tags", format!(",{tags},")),
    ];
    let mut labels = Vec::from(fixed.map(|(name, value)| (name.to_owned(), value)));
    for (prefix, map) in [
        ("metadata", &node.meta),
        ("service_metadata", &service.meta),
        ("tagged_address", &node.tagged_addresses),
    ] {
        let pairs = map.iter().flatten();
        labels.extend(pairs.map(|(key, value)| (label(&format!("{prefix}_{key}")), value.clone())));
    }
    labels.retain(|(_, value)| !value.is_empty());
    let named = |(name, value): (String, String)| (format!("__meta_consul_{name}"), value.into());
    labels.into_iter().map(named).collect()
}

/// The worst status of an instance's checks.
fn health(checks: &[Check]) -> &'static str {
    let is_maintenance =
        |it: &Check| it.id == "_node_maintenance" || it.id.starts_with("_service_maintenance:");
    if checks.iter().any(is_maintenance) {
        return "maintenance";
    }
    let is_reported = |status: &&str| checks.iter().any(|it| it.status == *status);
    ["critical", "warning"].into_iter().find(is_reported).unwrap_or("passing")
}

/// Sanitises a label name as Prometheus does.
fn label(name: &str) -> String {
    let text: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
    if text.starts_with(|c: char| c.is_ascii_digit()) { format!("_{text}") } else { text }
}
