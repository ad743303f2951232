//! Whether hosts are up. An agent reports only what has changed, so Prometheus is queried, as in the portal.

use crate::{api, client::Client, exit::Stop};
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, spec::HOST_EXPORTER};
use watchkeep_observe::prometheus::QueryResult;

/// Hosts that one query names: it is a part of the URL.
const NAMES_PER_QUERY: usize = 50;

/// The result of the last scrape of a host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Up,
    /// With the time of its last successful scrape, if there was one in the last 15 days.
    Down(Option<UnixMs>),
}

/// By host name. Hosts that were not scraped yet are missing.
pub(super) async fn all(client: &Client) -> Result<BTreeMap<String, State>, Stop> {
    let up = by_instance(client, &format!("up{{job=\"{HOST_EXPORTER}\"}}")).await?;
    let down: Vec<&str> =
        up.iter().filter(|(_, up)| **up == 0).map(|(name, _)| name.as_str()).collect();
    let mut last_up = BTreeMap::new();
    for names in down.chunks(NAMES_PER_QUERY) {
        last_up.extend(by_instance(client, &last_up_query(names)).await?);
    }
    let state = |(name, up): (&String, &u64)| {
        let since = last_up.get(name).map(|seconds| UnixMs(seconds.saturating_mul(1000)));
        (name.clone(), if *up == 0 { State::Down(since) } else { State::Up })
    };
    Ok(up.iter().map(state).collect())
}

/// When these hosts were last up, in Unix seconds. The steps grow with the distance, to keep the query cheap.
fn last_up_query(names: &[&str]) -> String {
    // The dot in a name matches other hosts, too, whose results are not looked at.
    let up = format!("up{{job=\"{HOST_EXPORTER}\",instance=~{}}}", Value::from(names.join("|")));
    let last = |range| format!("max_over_time((timestamp({up}) and {up} == 1)[{range}])");
    format!("floor({})", ["10m:1s", "1d:1m", "15d:30m"].map(last).join(" or "))
}

/// The highest value of each instance, for an expression whose values are whole numbers.
async fn by_instance(client: &Client, expression: &str) -> Result<BTreeMap<String, u64>, Stop> {
    let query = format!("max by (instance) ({expression})");
    let response = client.get("/prometheus/api/v1/query", &[("query", &query)]).await?;
    let vector: api::Envelope<QueryResult> = api::read(&response)?;
    let series = vector.data.result.iter();
    Ok(series.map(|it| (it.label("instance").to_owned(), it.count() as u64)).collect())
}
