//! Scrapes the containers of an application, and joins their metrics. They are untrusted input.

use super::{Services, container::Container, inventory::Inventory};
use futures_util::future::join_all;
use reqwest::{header::ACCEPT, redirect::Policy};
use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};
use tokio::task::spawn_blocking;
use watchkeep_base::http_client;
use watchkeep_model::{exposition::Exposition, label::DIMENSIONS};

/// Per container.
const MAX_SERIES: usize = 10_000;
const MAX_BYTES: usize = 4 << 20;
const MAX_REPLICAS: usize = 32;
const TIMEOUT: Duration = Duration::from_secs(5);
const SERVICE_LABEL: &str = "container";
const NUMBER_LABEL: &str = "container_number";

/// A replica's number, with its endpoint or its metrics, or why it has none.
type Replica<T> = (u32, Result<T, String>);

struct Endpoint {
    addresses: Vec<IpAddr>,
    port: u16,
    path: String,
}

/// The application is up while any replica can be read.
pub(super) async fn scrape(services: &Services, service: &str) -> String {
    services.refresh(service).await;
    if services.inventory().has_completed(service) {
        // Like a check without a result, it is neither up nor down.
        let mut own = Exposition::default();
        own.add("watchkeep_check_state", [(SERVICE_LABEL, service)], 3.0);
        own.add("watchkeep_check_text", [("text", "it has completed")], 1.0);
        return own.to_string();
    }
    let endpoints = endpoints(&services.inventory(), service);
    let replicas = match endpoints {
        Ok(endpoints) => join_all(endpoints.into_iter().map(fetch_replica)).await,
        Err(reason) => vec![(1, Err(reason))],
    };
    let service = service.to_owned();
    spawn_blocking(move || join(&service, replicas)).await.unwrap_or_default()
}

fn endpoints(inventory: &Inventory, service: &str) -> Result<Vec<Replica<Endpoint>>, String> {
    let endpoint = |position: usize, container: &Container| {
        if position >= MAX_REPLICAS {
            return Err(format!("at most {MAX_REPLICAS} replicas are read"));
        }
        let (port, path) = container.endpoint()?;
        Ok(Endpoint { addresses: inventory.addresses(container)?, port, path })
    };
    let replicas = inventory.replicas(service)?.into_iter().enumerate();
    Ok(replicas.map(|(position, (number, it))| (number, endpoint(position, it))).collect())
}

async fn fetch_replica((number, endpoint): Replica<Endpoint>) -> Replica<String> {
    match endpoint {
        Ok(endpoint) => (number, fetch(&endpoint).await),
        Err(reason) => (number, Err(reason)),
    }
}

/// Errors become a label, so they have no changing parts.
async fn fetch(Endpoint { addresses, port, path }: &Endpoint) -> Result<String, String> {
    let failed = |error: reqwest::Error| match error.is_timeout() {
        true => format!("no response within {} s", TIMEOUT.as_secs()),
        false => "its response is not complete HTTP".to_owned(),
    };
    let client = http_client::local_builder()
        .no_proxy()
        .redirect(Policy::none())
        .timeout(TIMEOUT)
        .build()
        .map_err(failed)?;
    let mut addresses = addresses.iter();
    let mut response = loop {
        let address =
            addresses.next().ok_or_else(|| format!("its port {port} accepts no connection"))?;
        let request = client.get(format!("http://{}{path}", SocketAddr::new(*address, *port)));
        match request.header(ACCEPT, "text/plain;version=0.0.4,*/*;q=0.1").send().await {
            Err(error) if error.is_connect() && !error.is_timeout() => {}
            result => break result.map_err(failed)?,
        }
    };
    let status = response.status();
    if !status.is_success() {
        let hint = if status.is_redirection() { "; redirects are not followed" } else { "" };
        return Err(format!("HTTP {}{hint}", status.as_u16()));
    }
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(failed)? {
        body.extend_from_slice(&chunk);
        if body.len() > MAX_BYTES {
            return Err(format!("its metrics are larger than {} MiB", MAX_BYTES >> 20));
        }
    }
    Ok(String::from_utf8_lossy(&body).into_owned())
}

fn join(service: &str, replicas: Vec<Replica<String>>) -> String {
    let count = replicas.len();
    let mut text = String::new();
    let mut errors = Vec::new();
    for (number, body) in replicas {
        match body.and_then(|body| labelled(&body, service, number)) {
            Ok(metrics) => text.push_str(&metrics.to_string()),
            Err(reason) if count > 1 => errors.push(format!("replica {number}: {reason}")),
            Err(reason) => errors.push(reason),
        }
    }
    let mut own = Exposition::default();
    let label = (SERVICE_LABEL, service);
    let is_up = errors.len() < count;
    // As for checks: OK, warning, critical.
    let state = u8::from(!errors.is_empty()) + u8::from(!is_up);
    own.add("watchkeep_check_state", [label], f64::from(state));
    own.add("watchkeep_check_up", [label], f64::from(is_up));
    if let Some(reason) = errors.first() {
        own.add("watchkeep_check_text", [("text", reason.as_str())], 1.0);
    }
    format!("{own}{text}")
}

fn labelled(body: &str, service: &str, number: u32) -> Result<Exposition, String> {
    let mut metrics = Exposition::default();
    let lines: String = body.lines().flat_map(|line| [without_timestamp(line), "\n"]).collect();
    metrics
        .read(&lines, MAX_SERIES)
        .map_err(|error| format!("its metrics are refused: {}", error.reason))?;
    let is_reserved =
        |name: &str| name == "up" || name.starts_with("watchkeep_") || name.starts_with("ALERTS");
    metrics.samples.retain(|it| !is_reserved(&it.name));
    for labels in metrics.samples.iter_mut().map(|it| &mut it.labels) {
        // Prometheus does this only for the labels that the host has.
        for name in DIMENSIONS.into_iter().chain([SERVICE_LABEL, NUMBER_LABEL]) {
            if let Some(value) = labels.remove(name) {
                labels.insert(format!("exported_{name}"), value);
            }
        }
        labels.insert(SERVICE_LABEL.to_owned(), service.to_owned());
        labels.insert(NUMBER_LABEL.to_owned(), number.to_string());
    }
    Ok(metrics)
}

fn without_timestamp(line: &str) -> &str {
    let line = line.trim();
    let values = line.rsplit_once('}').or_else(|| line.split_once([' ', '\t']));
    let has_two = values.is_some_and(|(_, it)| it.split_whitespace().count() == 2);
    line.rsplit_once([' ', '\t']).filter(|_| has_two).map_or(line, |(sample, _)| sample)
}
