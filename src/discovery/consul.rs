//! Consul's catalogue as a list in Prometheus' own form. We ask it ourselves: builds of Prometheus without
//! its Consul discovery are common, and so one way serves all.
//!
//! A service is its own scrape job, and its metadata are labels. Its address is that of its node where it
//! names none.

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

/// Services that are asked for at the same time.
const AT_ONCE: usize = 8;
/// Between two questions to a server that does not wait.
const PAUSE: Duration = Duration::from_secs(1);
/// It is in its own catalogue, at a port that has no metrics.
const ITSELF: &str = "consul";

/// One instance of a service, as `/v1/health/service/NAME` tells it.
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
    /// Any number: Consul does not ask whether it is a port.
    #[serde(default)]
    port: i64,
    #[serde(default)]
    meta: Option<BTreeMap<String, String>>,
}

/// Reads the whole catalogue, as far as a source wants it.
///
/// # Errors
/// It did not answer everything, in words.
pub(super) async fn ask(source: &Source, server: &Server) -> Result<FetchResponse, String> {
    let (names, index) = services(source, server, None).await?;
    let wanted = names.into_iter().filter(|name| match &source.services[..] {
        [] => name != ITSELF,
        wanted => wanted.contains(name),
    });
    let asked = wanted.map(|name| async move {
        let mut url = below(&server.url, &["health", "service", &name]);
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
        read::<Vec<Instance>>(&body)
    });
    let asked: Vec<_> = asked.collect();
    let found: Vec<Vec<Instance>> = stream::iter(asked).buffered(AT_ONCE).try_collect().await?;
    Ok(FetchResponse { index, ..FetchResponse::list(entries(&found.concat())) })
}

/// Returns once the catalogue has changed since `index`, or may have.
///
/// # Errors
/// It does not answer, in words.
pub(super) async fn change(
    source: &Source,
    server: &Server,
    index: u64,
    patience: Duration,
) -> Result<(), String> {
    loop {
        let (_, now) = services(source, server, Some((index, patience))).await?;
        if now != Some(index) {
            return Ok(());
        }
        sleep(PAUSE).await;
    }
}

/// Names of all services, and the index of that answer.
async fn services(
    source: &Source,
    server: &Server,
    since: Option<(u64, Duration)>,
) -> Result<(BTreeSet<String>, Option<u64>), String> {
    let mut url = below(&server.url, &["catalog", "services"]);
    datacenter(source, &mut url);
    let patience = since.map_or(Duration::ZERO, |(_, patience)| patience);
    if let Some((index, patience)) = since {
        let wait = format!("{}s", patience.as_secs().max(1));
        url.query_pairs_mut().append_pair("index", &index.to_string()).append_pair("wait", &wait);
    }
    let (answer, body) = server.get(url, patience).await?;
    let index =
        answer.headers().get("x-consul-index").and_then(|it| it.to_str().ok()?.parse().ok());
    let names = read::<BTreeMap<String, Value>>(&body)?.into_keys().collect();
    Ok((names, index))
}

fn read<'b, T: Deserialize<'b>>(body: &'b [u8]) -> Result<T, String> {
    serde_json::from_slice(body)
        .map_err(|error| format!("it does not answer as Consul does: {error}"))
}

fn below(server: &Url, way: &[&str]) -> Url {
    let mut url = server.clone();
    if let Ok(mut segments) = url.path_segments_mut() {
        segments.pop_if_empty().push("v1").extend(way);
    }
    url
}

fn datacenter(source: &Source, url: &mut Url) {
    if let Some(datacenter) = &source.datacenter {
        url.query_pairs_mut().append_pair("dc", datacenter);
    }
}

/// Instances as Prometheus' own list; those without a port have nothing to scrape.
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
            // Whoever registers a service does not decide how it is scraped.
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

/// As Prometheus makes label names of metadata.
fn label(name: &str) -> String {
    let text: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
    if text.starts_with(|c: char| c.is_ascii_digit()) { format!("_{text}") } else { text }
}
