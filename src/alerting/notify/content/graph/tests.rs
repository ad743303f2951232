//! Pictures against a Prometheus that responds, fails or hangs.

use super::*;
use futures_util::future::{BoxFuture, join_all};
use serde_json::json;
use std::sync::atomic::{AtomicUsize, Ordering};
use watchkeep_base::http_client::RequestError;
use watchkeep_channel::testing::messages::{alert, message};
use watchkeep_model::fixture::Declared;
use watchkeep_observe::prometheus::{QueryRequest, Replica, testing::Scripted};
use watchkeep_picture::testing::read;

const UTC: Zone = Zone { offset_min: 0 };
const CHINA: Zone = Zone { offset_min: 480 };

fn firing(instance: &str) -> Message {
    let mut alert = alert("DiskFull", "critical");
    alert.labels.insert("instance".to_owned(), instance.to_owned());
    alert.generator_url = "http://node/prometheus/graph?g0.expr=disk_used_ratio+%3E+0.9".to_owned();
    message(vec![alert])
}

/// A response in which both disks are nearly full.
fn response() -> (u16, String) {
    let now = now_unix_ms() / 1_000;
    let values: Vec<_> = (0..200).map(|n| json!([now - 3_000 + n * 15, "0.95"])).collect();
    let series = |instance| json!({"metric": {"instance": instance}, "values": values});
    let result = [series("db-1"), series("db-2")];
    let data = json!({"resultType": "matrix", "result": result});
    (200, json!({"status": "success", "data": data}).to_string())
}

async fn picture(graphs: &Graphs, mut message: Message, zone: Zone) -> Option<Bytes> {
    graphs.add(&mut message, &Declared::new().state(), zone).await;
    message.picture().cloned()
}

#[tokio::test(start_paused = true)]
async fn prometheus_is_queried_once_for_messages_with_the_same_alerts() {
    let prometheus = Arc::new(Scripted::new(&[1], |_, _| Ok(response())));
    let graphs = Graphs::default();
    assert_eq!(picture(&graphs, firing("db-1"), UTC).await, None, "nobody is known yet");
    graphs.set_prometheus(prometheus.clone());
    let zones = [UTC, CHINA, UTC, CHINA];
    let pictures = zones.map(|zone| picture(&graphs, firing("db-1"), zone));
    let pictures: Vec<Bytes> = join_all(pictures).await.into_iter().map(Option::unwrap).collect();
    assert!(pictures.iter().all(|png| read(png).is_some()));
    assert_eq!((&pictures[0], &pictures[1]), (&pictures[2], &pictures[3]));
    assert_ne!(pictures[0], pictures[1], "each has the times of its readers");
    assert_eq!(prometheus.requests.lock().unwrap().len(), 1);
    assert!(picture(&graphs, firing("db-2"), UTC).await.is_some());
    assert_eq!(prometheus.requests.lock().unwrap().len(), 2);
}

#[tokio::test(start_paused = true)]
async fn whatever_is_wrong_with_prometheus_costs_the_picture_alone() {
    let refused = json!({"status": "error", "errorType": "bad_data", "error": "no"}).to_string();
    for response in [
        Err("connection refused".to_owned()),
        Ok((400, refused)),
        Ok((200, "<html>".to_owned())),
        Ok((
            200,
            json!({"status": "success", "data": {"resultType": "matrix", "result": []}})
                .to_string(),
        )),
    ] {
        let graphs = Graphs::default();
        graphs.set_prometheus(Arc::new(Scripted::new(&[1, 2], move |_, _| response.clone())));
        assert_eq!(picture(&graphs, firing("db-1"), UTC).await, None);
    }
}

/// Accepts queries and never responds.
#[derive(Default)]
struct Hangs(AtomicUsize);

impl Prometheus for Hangs {
    fn replicas(&self) -> Vec<Replica> {
        let replica = |n| Replica {
            node: watchkeep_model::NodeId(n),
            component: "prometheus",
            has_caught_up: true,
            ready_since: Some(UnixMs(0)),
        };
        (1..=3).map(replica).collect()
    }

    fn send(
        &self,
        _: Replica,
        _: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
        self.0.fetch_add(1, Ordering::SeqCst);
        Box::pin(std::future::pending())
    }
}

#[tokio::test(start_paused = true)]
async fn a_message_waits_a_second_at_most_and_the_next_ones_not_at_all() {
    let prometheus = Arc::new(Hangs::default());
    let graphs = Graphs::default();
    graphs.set_prometheus(prometheus.clone());
    let began = Instant::now();
    assert_eq!(picture(&graphs, firing("db-1"), UTC).await, None);
    assert!(began.elapsed() <= DEADLINE + Duration::from_millis(10), "{:?}", began.elapsed());
    let asked = prometheus.0.load(Ordering::SeqCst);
    let began = Instant::now();
    for instance in ["db-1", "db-2"] {
        assert_eq!(picture(&graphs, firing(instance), UTC).await, None);
    }
    assert_eq!((began.elapsed(), prometheus.0.load(Ordering::SeqCst)), (Duration::ZERO, asked));
    tokio::time::advance(COOLDOWN).await;
    assert_eq!(picture(&graphs, firing("db-2"), UTC).await, None);
    assert!(prometheus.0.load(Ordering::SeqCst) > asked);
}

#[tokio::test]
async fn of_many_alerts_the_first_have_pictures() {
    let graphs = Graphs::default();
    graphs.set_prometheus(Arc::new(Scripted::new(&[1], |_, _| Err("down".to_owned()))));
    let state = Declared::new().state();
    let found = (0..RATE_LIMIT.per_minute + 5).filter(|n| {
        let (_, subject) = subject::of(&firing(&format!("db-{n}")).data, &state).unwrap();
        graphs.find(subject).is_some()
    });
    assert_eq!(found.count(), RATE_LIMIT.per_minute);
}
