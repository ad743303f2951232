//! A server that one node can read is not down. If this node's exporter cannot read it, the scrape gets the metrics of
//! the same exporter on the partner: the node with the other replica of Prometheus.

use super::{
    client::PeerClient,
    rewrite::{MAX_BYTES, Rewriter},
    scrape_port::METRICS_TYPE,
    unreadable::{self, TIMEOUT_HEADER},
};
use axum::{
    body::{Body, to_bytes},
    extract::Request,
    response::{IntoResponse as _, Response},
};
use futures_util::future::maybe_done;
use http::{HeaderMap, HeaderValue, StatusCode, header};
use serde_json::Value;
use std::{pin::pin, time::Duration};
use tokio::time::{Instant, timeout, timeout_at};
use watchkeep_model::{cluster::Member, monitor::UNREADABLE};

/// 1 if this node has read the server, and 0 if only its partner has. If neither has, it is absent, so that an outage
/// does not look like the recovery of this node's access.
const NODE_READS: &str = "watchkeep_node_reads_target";
/// Marks the partner's scrape, which must not be sent back to it.
const FROM_PARTNER: &str = "x-wk-from-partner";

/// For one exporter on the nodes.
#[derive(Debug, Clone)]
pub struct Route {
    pub node: Member,
    pub partner: Member,
    pub subject: Subject,
}

/// What an exporter reads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    Server {
        up_metric: String,
    },
    /// The scrape fails unless the device responds.
    Device,
}

/// By the name below `/exporters/`; `None` for what has no fallback.
pub type Routes = Box<dyn Fn(&str) -> Option<Route> + Send + Sync>;

pub struct Fallback {
    pub client: PeerClient,
    pub routes: Routes,
}

enum Reading {
    Metrics(String),
    Failed(Response),
}

impl Fallback {
    /// `own` scrapes this node's exporter.
    pub(super) async fn scrape<F: Future<Output = Response>>(
        &self,
        name: &str,
        mut request: Request,
        own: impl FnOnce(Request) -> F,
    ) -> Response {
        let route = (self.routes)(name).filter(|_| !request.headers().contains_key(FROM_PARTNER));
        let Some((route, limit)) = route.zip(unreadable::time_limit(&request)) else {
            return own(request).await;
        };
        Rewriter::prepare(&mut request);
        let path = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
        let mut headers = HeaderMap::new();
        headers.insert(FROM_PARTNER, HeaderValue::from_static("1"));
        if let Some(seconds) = request.headers().get(TIMEOUT_HEADER) {
            headers.insert(TIMEOUT_HEADER, seconds.clone());
        }
        let partner = self.client.scrape(&route.partner, &path, headers);
        route.choose(limit, own(request), partner).await
    }
}

impl Route {
    /// `partner` is polled only if it may be needed.
    async fn choose(
        &self,
        limit: Duration,
        own: impl Future<Output = Response>,
        partner: impl Future<Output = Option<Response>>,
    ) -> Response {
        let partner = async { Some(self.subject.read(partner.await?).await) };
        let mut partner = pin!(maybe_done(timeout_at(Instant::now() + limit, partner)));
        let mut own = pin!(async { self.subject.read(own.await).await });
        let reading = match self.subject {
            // Its exporter gives up in time, and a second poll would slow a slow device down further.
            Subject::Device => own.await,
            // Where a firewall drops this node's packets, its exporter takes all the time there is.
            Subject::Server { .. } => match timeout(limit / 2, &mut own).await {
                Ok(reading) => reading,
                Err(_) => tokio::select! {
                    reading = &mut own => reading,
                    () = &mut partner => own.await,
                },
            },
        };
        let failure = match reading {
            Reading::Metrics(metrics) => return self.respond(&metrics, true),
            Reading::Failed(response) => response,
        };
        // A dead poller has one alert of its own, which says more than a warning for each of its devices.
        let is_dead = matches!(failure.status(), StatusCode::BAD_GATEWAY | StatusCode::NOT_FOUND);
        if is_dead && self.subject == Subject::Device {
            return failure;
        }
        partner.as_mut().await;
        match partner.take_output() {
            Some(Ok(Some(Reading::Metrics(metrics)))) => self.respond(&metrics, false),
            _ => failure,
        }
    }

    fn respond(&self, metrics: &str, are_own: bool) -> Response {
        let name = Value::from(self.node.name.as_str());
        let labels = format!(r#"reader={name},reader_address="{}""#, self.node.address);
        let text = format!("{NODE_READS}{{{labels}}} {}\n{metrics}", u8::from(are_own));
        ([(header::CONTENT_TYPE, METRICS_TYPE)], text).into_response()
    }
}

impl Subject {
    async fn read(&self, response: Response) -> Reading {
        if !response.status().is_success() {
            return Reading::Failed(response);
        }
        let (parts, body) = response.into_parts();
        let Ok(body) = to_bytes(body, MAX_BYTES).await else {
            return Reading::Failed(StatusCode::BAD_GATEWAY.into_response());
        };
        let metrics = String::from_utf8_lossy(&body);
        let is_read = match self {
            Self::Server { up_metric } => is_up(&metrics, up_metric),
            Self::Device => !metrics.starts_with(UNREADABLE),
        };
        if is_read {
            Reading::Metrics(metrics.into_owned())
        } else {
            Reading::Failed(Response::from_parts(parts, Body::from(body)))
        }
    }
}

/// Whether the metric has series, and all are above 0.
#[must_use]
pub fn is_up(metrics: &str, metric: &str) -> bool {
    let series = metrics.lines().filter_map(|it| it.strip_prefix(metric)?.strip_prefix([' ', '{']));
    let values = series.filter_map(|it| it.rsplit(' ').next()?.parse::<f64>().ok());
    values.reduce(f64::min).is_some_and(|lowest| lowest > 0.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::member;
    use std::cell::Cell;
    use tokio::time::sleep;

    const LIMIT: Duration = Duration::from_secs(10);

    #[derive(Debug, Clone, Copy)]
    enum Exporter {
        Reads,
        Slow,
        Refused,
        TimesOut,
        Fails,
        Dead,
        /// Its node is switched off.
        Silent,
    }

    impl Exporter {
        async fn respond(self) -> Response {
            match self {
                Self::Slow => sleep(LIMIT * 3 / 4).await,
                Self::TimesOut => sleep(LIMIT).await,
                Self::Silent => std::future::pending().await,
                _ => {}
            }
            match self {
                Self::Reads | Self::Slow => "db_up 1".into_response(),
                Self::Refused | Self::TimesOut => "db_up 0".into_response(),
                Self::Fails => (StatusCode::INTERNAL_SERVER_ERROR, "failed").into_response(),
                Self::Dead | Self::Silent => (StatusCode::BAD_GATEWAY, "dead").into_response(),
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_server_is_down_only_if_neither_node_reads_it() {
        use Exporter::*;
        let series = r#"watchkeep_node_reads_target{reader="n1",reader_address="127.0.0.1"}"#;
        let by_node = &*format!("{series} 1\ndb_up 1");
        let by_partner = &*format!("{series} 0\ndb_up 1");
        let server = &Subject::Server { up_metric: "db_up".to_owned() };
        let device = &Subject::Device;
        // `None`: the partner is not scraped.
        for (subject, own, partner, expected) in [
            (server, Reads, None, by_node),
            (server, Slow, Some(Reads), by_node),
            (server, Slow, Some(Silent), by_node),
            (server, Refused, Some(Reads), by_partner),
            (server, Refused, Some(Slow), by_partner),
            (server, TimesOut, Some(Reads), by_partner),
            (server, Dead, Some(Reads), by_partner),
            (server, Refused, Some(Refused), "db_up 0"),
            (server, Refused, Some(Dead), "db_up 0"),
            (server, Refused, Some(Silent), "db_up 0"),
            (server, TimesOut, Some(TimesOut), "db_up 0"),
            (server, Dead, Some(Dead), "dead"),
            (device, Slow, None, by_node),
            (device, Fails, Some(Reads), by_partner),
            (device, Fails, Some(Fails), "failed"),
            (device, Fails, Some(Silent), "failed"),
            (device, Dead, None, "dead"),
        ] {
            let case = format!("{subject:?} {own:?} {partner:?}");
            let node = |id| member(id, "127.0.0.1:1".parse().unwrap());
            let route = Route { node: node(1), partner: node(2), subject: subject.clone() };
            let is_scraped = Cell::new(false);
            let second = async {
                is_scraped.set(true);
                Some(partner?.respond().await)
            };
            let began = Instant::now();
            let response = route.choose(LIMIT, own.respond(), second).await;
            assert!(began.elapsed() <= LIMIT, "{case}");
            assert_eq!(to_bytes(response.into_body(), 999).await.unwrap(), expected, "{case}");
            assert_eq!(is_scraped.get(), partner.is_some(), "{case}");
        }
    }

    #[test]
    fn only_the_named_metric_decides() {
        assert!(is_up("x_up 1\nx_uptime 0", "x_up") && is_up("x_up{a=\"b c\"} 3", "x_up"));
        assert!(!is_up("x_up 0\nx_uptime 9", "x_up") && !is_up("x_uptime 9", "x_up"));
    }
}
