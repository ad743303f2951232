//! Checks from the sending node that the channels' endpoints accept connections. Nothing is sent. So an
//! unreachable service is known before an alert has to go there.

use super::{audience, evaluate::Verdict, failure::Failure};
use crate::local::reachability::{self, Reach};
use futures_util::future::join_all;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{UnixMs, cluster::DeclaredState, spec::Channel};

/// An endpoint is reported once it has been unreachable for this long.
const GRACE: Duration = Duration::from_secs(55);

/// The host and port of one or more channels.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Endpoint {
    host: String,
    port: u16,
    /// The display names of the channels.
    pub(super) channels: Vec<String>,
}

impl Endpoint {
    /// Whether it needs DNS.
    pub(super) fn is_name(&self) -> bool {
        reachability::literal(&self.host).is_none()
    }
}

/// Names of the channels over which an alert may go.
pub(super) fn used(state: &DeclaredState) -> BTreeSet<String> {
    audience::channels_in_use(state, UnixMs(now_unix_ms()))
}

/// A channel's display name.
pub(super) fn title(state: &DeclaredState, name: &str) -> String {
    let title = state.spec::<Channel>(name).map(|channel| channel.common().title.to_owned());
    title.filter(|title| !title.is_empty()).unwrap_or_else(|| name.to_owned())
}

/// The endpoints of `channels`, by `host:port`.
pub(super) fn endpoints(
    state: &DeclaredState,
    secrets: &SecretValue,
    channels: &BTreeSet<String>,
) -> BTreeMap<String, Endpoint> {
    let mut endpoints: BTreeMap<String, Endpoint> = BTreeMap::new();
    for name in channels {
        let Some((host, port)) = reachability::endpoint(state, secrets, name) else { continue };
        let title = title(state, name);
        let endpoint = Endpoint { host, port, channels: Vec::new() };
        endpoints
            .entry(format!("{}:{}", endpoint.host, endpoint.port))
            .or_insert(endpoint)
            .channels
            .push(title);
    }
    endpoints
}

/// Probes all endpoints concurrently.
pub(super) async fn run(
    state: &DeclaredState,
    lookup: &Lookup,
    endpoints: BTreeMap<String, Endpoint>,
) -> ProbeResult {
    let guard = Guard::of(state);
    let probes = endpoints.into_iter().map(|(key, endpoint)| {
        let guard = &guard;
        async move {
            let reach = reachability::reach(guard, lookup, &endpoint.host, endpoint.port).await;
            (key, (endpoint, reach))
        }
    });
    join_all(probes).await.into_iter().collect()
}

/// The result for each endpoint.
pub(super) type ProbeResult = BTreeMap<String, (Endpoint, Reach)>;

/// Since when each endpoint has been unreachable.
#[derive(Debug, Default)]
pub(super) struct ProbeFailures(BTreeMap<String, Instant>);

impl ProbeFailures {
    /// Moves all its times into the past.
    #[cfg(test)]
    pub(super) fn aged(mut self, by: Duration) -> Self {
        self.0.values_mut().for_each(|since| *since = since.checked_sub(by).unwrap_or(*since));
        self
    }

    /// Records a probe's results, and returns which endpoints have stopped.
    pub(super) fn evaluate(&mut self, results: &ProbeResult, now: Instant) -> Verdict {
        self.0.retain(|key, _| results.get(key).is_some_and(|(_, reach)| *reach != Reach::Open));
        for (key, _) in results.iter().filter(|(_, (_, reach))| *reach != Reach::Open) {
            self.0.entry(key.clone()).or_insert(now);
        }
        let is_past_grace = |key: &String| {
            let since = self.0.get(key);
            since.is_some_and(|since| now.saturating_duration_since(*since) >= GRACE)
        };
        let names: Vec<_> =
            results.iter().filter(|(_, (endpoint, _))| endpoint.is_name()).collect();
        // One name that does not resolve may be misspelt. If none does, DNS is down.
        let no_dns =
            !names.is_empty() && names.iter().all(|(_, (_, reach))| *reach == Reach::NoName);
        let mut verdict = Verdict::default();
        if !no_dns {
            verdict.healthy.insert(Failure::Names { channels: Vec::new() }.key());
        } else if names.iter().all(|(key, _)| is_past_grace(key)) {
            let channels =
                names.iter().flat_map(|(_, (endpoint, _))| endpoint.channels.clone()).collect();
            verdict.stopped.push(Failure::Names { channels });
        }
        for (key, (endpoint, reach)) in results {
            let failure =
                Failure::Channel { endpoint: key.clone(), channels: endpoint.channels.clone() };
            match reach {
                Reach::Open => {
                    verdict.healthy.insert(failure.key());
                }
                Reach::NoName if no_dns => {}
                Reach::NoName | Reach::Closed if is_past_grace(key) => {
                    verdict.stopped.push(failure)
                }
                Reach::NoName | Reach::Closed => {}
            }
        }
        verdict
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_base::redact::Secret;
    use watchkeep_model::Kind;
    use watchkeep_model::fixture::Declared;

    fn results(reaches: &[(&str, Reach)]) -> ProbeResult {
        let one = |(host, reach): &(&str, Reach)| {
            let endpoint =
                Endpoint { host: (*host).into(), port: 443, channels: vec![(*host).to_owned()] };
            (format!("{host}:443"), (endpoint, *reach))
        };
        reaches.iter().map(one).collect()
    }

    #[test]
    fn an_unreachable_service_is_reported_after_the_grace_period_and_dns_if_no_name_resolves() {
        use Reach::{Closed, NoName, Open};
        for (reaches, stopped, healthy) in [
            (&[("a.example", Open), ("10.0.0.1", Open)][..], &[][..], 3),
            (&[("a.example", Closed), ("10.0.0.1", Open)], &["channel/a.example:443"], 2),
            // One of two names: that one is wrong.
            (&[("a.example", NoName), ("b.example", Open)], &["channel/a.example:443"], 2),
            (&[("a.example", NoName), ("b.example", NoName), ("10.0.0.1", Open)], &["dns"], 1),
            (&[("10.0.0.1", Closed)], &["channel/10.0.0.1:443"], 1),
        ] {
            let mut failing = ProbeFailures::default();
            let began = Instant::now();
            let results = results(reaches);
            assert_eq!(failing.evaluate(&results, began).stopped, [], "a hiccup");
            let verdict = failing.evaluate(&results, began + GRACE);
            let keys: Vec<String> = verdict.stopped.iter().map(Failure::key).collect();
            assert_eq!(keys, stopped, "{reaches:?}");
            assert_eq!(verdict.healthy.len(), healthy, "{reaches:?}");
        }
    }

    #[test]
    fn a_recovery_restarts_the_grace_period() {
        let mut failing = ProbeFailures::default();
        let began = Instant::now();
        let closed = results(&[("a.example", Reach::Closed)]);
        failing.evaluate(&closed, began);
        failing.evaluate(&results(&[("a.example", Reach::Open)]), began + GRACE / 2);
        assert_eq!(failing.evaluate(&closed, began + GRACE).stopped, []);
        assert_eq!(failing.evaluate(&closed, began + GRACE * 2).stopped.len(), 1);
    }

    #[test]
    fn channels_of_one_service_share_an_endpoint_and_unused_channels_have_none() {
        let mut declared = Declared::new();
        let hook = |url: &str, title: &str| json!({"type": "webhook", "url": url, "title": title});
        declared.put(Kind::Channel, "a", hook("https://chat.example/a", "Shop chat"));
        declared.put(Kind::Channel, "b", hook("https://chat.example/b", ""));
        declared.put(Kind::Channel, "c", hook("https://chat.example/c", ""));
        declared.put(
            Kind::Channel,
            "m",
            json!({"type": "mail", "host": "10.0.0.9", "from": "a@b"}),
        );
        declared.put(Kind::Receiver, "ops", json!({"channels": ["a", "b", "m", "gone"]}));
        let state = declared.state();
        let secrets: SecretValue = Arc::new(|_| Ok(Secret::new(String::new())));
        let endpoints = endpoints(&state, &secrets, &used(&state));
        let found: Vec<_> =
            endpoints.iter().map(|(key, endpoint)| (&**key, endpoint.is_name())).collect();
        assert_eq!(found, [("10.0.0.9:587", false), ("chat.example:443", true)]);
        assert_eq!(endpoints["chat.example:443"].channels, ["Shop chat", "b"]);
    }
}
