//! Queries against two replicas that have gaps.

use super::*;
use watchkeep_model::fixture;
use watchkeep_observe::prometheus::testing::Scripted;

const PATH: &str = "/api/v1/query_range";
const START: u64 = 1_800_000_000;
const STEP: u64 = 60;

/// The number of scrapes at each point; 0 means that the replica was down.
fn counted(counts: &[u32]) -> BTreeMap<PointTime, f64> {
    let at = |n: usize| u64::try_from(n).unwrap();
    let points = counts.iter().enumerate().filter(|(_, count)| **count > 0);
    points.map(|(n, count)| (at(n), f64::from(*count))).collect()
}

#[test]
fn a_replica_without_a_gap_serves_everything_and_the_nearest_is_preferred() {
    let full = [4; 6];
    let against_full = |counts: &[u32]| choose_replicas(&[counted(counts), counted(&full)], 5);
    assert_eq!(against_full(&full), [(0, 0)]);
    // It scrapes at other moments.
    assert_eq!(against_full(&[3, 4, 3, 4, 3, 4]), [(0, 0)]);
    assert_eq!(against_full(&[4, 4, 0, 1, 4, 4]), [(0, 1)]);
    // It is new on its node, or does not respond.
    assert_eq!(against_full(&[0, 0, 0, 0, 4, 4]), [(0, 1)]);
    assert_eq!(against_full(&[]), [(0, 1)]);
    assert!(choose_replicas(&[BTreeMap::new(), BTreeMap::new()], 5).is_empty());
}

#[test]
fn if_both_were_down_the_one_with_the_older_gap_is_chosen() {
    let both = |first: &[u32], second: &[u32], max_points| {
        choose_replicas(&[counted(first), counted(second)], max_points)
    };
    let first = [4, 4, 0, 4, 4, 4, 4, 4, 4, 4];
    let second = [4, 4, 4, 4, 4, 4, 0, 1, 4, 4];
    assert_eq!(both(&first, &second, 3), [(0, 1), (6, 0)]);
    // Both have a gap within the time that the expression looks back.
    assert_eq!(both(&[4, 0, 4, 4, 4, 4], &[4, 4, 4, 0, 4, 4], 10), [(0, 1), (3, 0)]);
    // Both were down at the same time: the gap is shown, and there is no handover.
    let gap = [4, 4, 0, 1, 4];
    assert_eq!(both(&gap, &gap, 3), [(0, 0)]);
}

fn request(form: bool) -> Request<Bytes> {
    let fields = format!("query=sum%28up%29&start={START}&end={}&step={STEP}", START + 5 * STEP);
    let request = Request::builder();
    let request = if form {
        request.method(Method::POST).uri(PATH).body(fields.into())
    } else {
        request.uri(format!("{PATH}?{fields}")).body(Bytes::new())
    };
    request.unwrap()
}

/// Queries two replicas that have scraped as in `counts`, and that return their own number at every point.
async fn run_query(
    ready_since_s: [u64; 2],
    counts: [[u32; 6]; 2],
    form: bool,
) -> (Option<(u64, Vec<Value>)>, usize) {
    run_query_formed_at(0, ready_since_s, counts, form).await
}

/// The same in a cluster that was formed at `formed_s`.
async fn run_query_formed_at(
    formed_s: u64,
    ready_since_s: [u64; 2],
    counts: [[u32; 6]; 2],
    form: bool,
) -> (Option<(u64, Vec<Value>)>, usize) {
    let matrix = |values: Vec<Value>| {
        let result = json!([{"metric": {"job": "a"}, "values": values}]);
        json!({"status": "success", "data": {"resultType": "matrix", "result": result}}).to_string()
    };
    let mut prometheus = Scripted::new(&[1, 2], move |node, query| {
        let point = |n: usize, value: String| json!([START + STEP * n as u64, value]);
        let index = usize::try_from(node - 1).unwrap();
        let is_count = query.form.as_deref().is_some_and(|it| it.contains("count%5Fover%5Ftime"));
        let value =
            |n: usize| if is_count { counts[index][n].to_string() } else { node.to_string() };
        let known = (0..6).filter(|n| !is_count || counts[index][*n] > 0);
        Ok((200, matrix(known.map(|n| point(n, value(n))).collect())))
    });
    for (replica, since) in prometheus.replicas.iter_mut().zip(ready_since_s) {
        replica.ready_since = Some(UnixMs(since * 1_000));
    }
    let mut state = fixture::empty();
    state.meta.formed = UnixMs(formed_s * 1_000);
    let response = send(&prometheus, &state, &request(form)).await;
    let response = response.map(|(node, response)| {
        let body: Value = serde_json::from_slice(response.body()).unwrap();
        let values = body["data"]["result"][0]["values"].as_array().unwrap();
        (node.0, values.iter().map(|point| point[1].clone()).collect())
    });
    (response, prometheus.requests.lock().unwrap().len())
}

#[tokio::test]
async fn a_graph_comes_from_a_replica_that_ran_all_the_time() {
    let long_ago = START - 3_600;
    let lately = START + 60;
    let full = [[4; 6]; 2];
    assert_eq!(run_query([long_ago, lately], full, false).await, (None, 0));
    for form in [false, true] {
        let (response, n_requests) = run_query([lately, long_ago], full, form).await;
        assert_eq!((response, n_requests), (Some((2, vec![json!("2"); 6])), 1));
    }
    // Both kept running while their control plane was restarted.
    assert_eq!(run_query([lately, lately], full, false).await, (None, 2));
}

#[tokio::test]
async fn after_both_restarted_every_point_comes_from_exactly_one_replica() {
    let counts = [[4, 0, 4, 4, 4, 4], [4, 4, 4, 4, 0, 1]];
    let lately = START + 240;
    let (response, _) = run_query([lately, lately], counts, true).await;
    let values = ["2", "2", "2", "2", "1", "1"].map(|value| json!(value)).to_vec();
    assert_eq!(response, Some((1, values)));
}

#[tokio::test]
async fn a_restart_right_after_the_formation_leaves_no_gap_either() {
    let counts = [[0, 4, 4, 0, 4, 4], [0, 4, 4, 4, 4, 4]];
    let formed = START + 170;
    let (response, _) =
        run_query_formed_at(formed, [START + 220, START + 175], counts, false).await;
    assert_eq!(response, Some((2, vec![json!("2"); 6])));
}

#[tokio::test]
async fn an_instant_query_over_an_hour_goes_to_the_replica_that_has_all_of_it() {
    let at = START + 3_600;
    let path = format!("/api/v1/query?query=increase%28up%5B1h%5D%29&time={at}");
    let mut prometheus = Scripted::new(&[1, 2], move |node, query| {
        if query.path != PATH {
            return Ok((200, node.to_string()));
        }
        let since = if node == 1 { at - 600 } else { START };
        let values: Vec<_> = (since..=at).step_by(60).map(|time| json!([time, "4"])).collect();
        let result = json!([{"metric": {}, "values": values}]);
        Ok((200, json!({"data": {"result": result}}).to_string()))
    });
    for replica in &mut prometheus.replicas {
        replica.ready_since = Some(UnixMs((at - 60) * 1_000));
    }
    let request = Request::builder().uri(path).body(Bytes::new()).unwrap();
    let (node, response) = send(&prometheus, &fixture::empty(), &request).await.unwrap();
    assert_eq!((node.0, response.body().as_ref()), (2, b"2".as_slice()));
}

#[tokio::test]
async fn other_requests_are_left_alone() {
    let state = fixture::empty();
    let prometheus = Scripted::new(&[1, 2], |_, _| Err("nobody is asked".to_owned()));
    for path in [
        "/api/v1/query?query=rate%28up%5B5m%5D%29",
        PATH,
        "/api/v1/query_range?query=up&start=x&end=2&step=1",
    ] {
        let request = Request::builder().uri(path).body(Bytes::new()).unwrap();
        assert!(send(&prometheus, &state, &request).await.is_none(), "{path}");
    }
    assert!(prometheus.requests.lock().unwrap().is_empty());
}
