//! Two replicas that were down at times.

use super::*;
use watchkeep_model::fixture;
use watchkeep_observe::prometheus::testing::Scripted;

const START: u64 = 1_800_000_000;
const STEP: u64 = 60;

/// So many scrapes since the point before; 0 = it was down.
fn counted(counts: &[u32]) -> BTreeMap<PointTime, f64> {
    let at = |n: usize| u64::try_from(n).unwrap();
    let points = counts.iter().enumerate().filter(|(_, count)| **count > 0);
    points.map(|(n, count)| (at(n), f64::from(*count))).collect()
}

#[test]
fn one_that_has_no_gap_tells_all_and_the_nearest_is_taken_first() {
    let full = [4; 6];
    let against_full = |counts: &[u32]| turns(&[counted(counts), counted(&full)], 5);
    assert_eq!(against_full(&full), [(0, 0)]);
    // It scrapes at other moments.
    assert_eq!(against_full(&[3, 4, 3, 4, 3, 4]), [(0, 0)]);
    assert_eq!(against_full(&[4, 4, 0, 1, 4, 4]), [(0, 1)]);
    // New on its node, or silent.
    assert_eq!(against_full(&[0, 0, 0, 0, 4, 4]), [(0, 1)]);
    assert_eq!(against_full(&[]), [(0, 1)]);
    assert!(turns(&[BTreeMap::new(), BTreeMap::new()], 5).is_empty());
}

#[test]
fn where_both_were_down_whoever_has_its_gap_farther_back_has_the_word() {
    let both =
        |first: &[u32], second: &[u32], enough| turns(&[counted(first), counted(second)], enough);
    let (first, second) = ([4, 4, 0, 4, 4, 4, 4, 4, 4, 4], [4, 4, 4, 4, 4, 4, 0, 1, 4, 4]);
    assert_eq!(both(&first, &second, 3), [(0, 1), (6, 0)]);
    // Neither is whole as far back as the expression looks.
    assert_eq!(both(&[4, 0, 4, 4, 4, 4], &[4, 4, 4, 0, 4, 4], 10), [(0, 1), (3, 0)]);
    // At the same time: the gap is shown, and nobody changes sides in it.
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

/// Each of two replicas has scraped as `counts` says, and says its own number at every point.
async fn asked(
    ready_since_s: [u64; 2],
    counts: [[u32; 6]; 2],
    form: bool,
) -> (Option<(u64, Vec<Value>)>, usize) {
    asked_of_cluster(0, ready_since_s, counts, form).await
}

/// The same of a cluster that was formed then.
async fn asked_of_cluster(
    formed_s: u64,
    ready_since_s: [u64; 2],
    counts: [[u32; 6]; 2],
    form: bool,
) -> (Option<(u64, Vec<Value>)>, usize) {
    let matrix = |values: Vec<Value>| {
        let result = json!([{"metric": {"job": "a"}, "values": values}]);
        json!({"status": "success", "data": {"resultType": "matrix", "result": result}}).to_string()
    };
    let mut prometheus = Scripted::new(&[1, 2], move |node, question| {
        let point = |n: usize, value: String| json!([START + STEP * n as u64, value]);
        let who = usize::try_from(node - 1).unwrap();
        let is_count =
            question.form.as_deref().is_some_and(|it| it.contains("count%5Fover%5Ftime"));
        let value = |n: usize| if is_count { counts[who][n].to_string() } else { node.to_string() };
        let known = (0..6).filter(|n| !is_count || counts[who][*n] > 0);
        Ok((200, matrix(known.map(|n| point(n, value(n))).collect())))
    });
    for (replica, since) in prometheus.replicas.iter_mut().zip(ready_since_s) {
        replica.ready_since = Some(UnixMs(since * 1_000));
    }
    let mut state = fixture::empty();
    state.meta.formed = UnixMs(formed_s * 1_000);
    let answer = ask(&prometheus, &state, &request(form)).await;
    let answer = answer.map(|(node, answer)| {
        let body: Value = serde_json::from_slice(answer.body()).unwrap();
        let values = body["data"]["result"][0]["values"].as_array().unwrap();
        (node.0, values.iter().map(|point| point[1].clone()).collect())
    });
    (answer, prometheus.asked.lock().unwrap().len())
}

#[tokio::test]
async fn a_graph_is_told_by_whoever_was_there_all_the_time() {
    let (long_ago, lately) = (START - 3_600, START + 60);
    let full = [[4; 6]; 2];
    assert_eq!(asked([long_ago, lately], full, false).await, (None, 0));
    for form in [false, true] {
        let (answer, n_asked) = asked([lately, long_ago], full, form).await;
        assert_eq!((answer, n_asked), (Some((2, vec![json!("2"); 6])), 1));
    }
    // Both have run on, under a control plane that was restarted.
    assert_eq!(asked([lately, lately], full, false).await, (None, 2));
}

#[tokio::test]
async fn after_one_restart_each_no_point_is_missing_and_each_is_the_word_of_one() {
    let counts = [[4, 0, 4, 4, 4, 4], [4, 4, 4, 4, 0, 1]];
    let lately = START + 240;
    let (answer, _) = asked([lately, lately], counts, true).await;
    let values = ["2", "2", "2", "2", "1", "1"].map(|value| json!(value)).to_vec();
    assert_eq!(answer, Some((1, values)));
}

#[tokio::test]
async fn a_restart_right_after_the_formation_leaves_no_gap_either() {
    let counts = [[0, 4, 4, 0, 4, 4], [0, 4, 4, 4, 4, 4]];
    let formed = START + 170;
    let (answer, _) = asked_of_cluster(formed, [START + 220, START + 175], counts, false).await;
    assert_eq!(answer, Some((2, vec![json!("2"); 6])));
}

#[tokio::test]
async fn what_happened_in_an_hour_is_told_by_whoever_saw_all_of_it() {
    let at = START + 3_600;
    let path = format!("{OF_ONE_MOMENT}?query=increase%28up%5B1h%5D%29&time={at}");
    let mut prometheus = Scripted::new(&[1, 2], move |node, question| {
        if question.path != PATH {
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
    let (node, answer) = ask(&prometheus, &fixture::empty(), &request).await.unwrap();
    assert_eq!((node.0, answer.body().as_ref()), (2, b"2".as_slice()));
}

#[tokio::test]
async fn other_questions_are_left_alone() {
    let state = fixture::empty();
    let prometheus = Scripted::new(&[1, 2], |_, _| Err("nobody is asked".to_owned()));
    for path in [
        "/api/v1/query?query=rate%28up%5B5m%5D%29",
        PATH,
        "/api/v1/query_range?query=up&start=x&end=2&step=1",
    ] {
        let request = Request::builder().uri(path).body(Bytes::new()).unwrap();
        assert!(ask(&prometheus, &state, &request).await.is_none(), "{path}");
    }
    assert!(prometheus.asked.lock().unwrap().is_empty());
}
