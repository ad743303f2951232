use super::{
    copies::{self, Federation},
    frames::{self, Chunks, Sender},
    messages::{Call, Item, Label, Method, Series, SeriesRequest},
    relabel,
};
use crate::RegionObstacle;
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use serde_json::json;
use tokio::time::Instant;
use watchkeep_model::{matcher::Matcher, spec::Region};

/// From `name=value name=value`.
fn series(labels: &'static str) -> Item {
    let pairs = labels.split(' ').map(|pair| pair.split_once('=').unwrap());
    let labels = pairs.map(|(name, value)| Label { name: name.into(), value: value.into() });
    Item::Series(Series { labels: labels.collect(), chunks: vec![Bytes::from_static(b"\xff")] })
}

fn call(matchers: &[&str]) -> Call {
    let matchers = matchers.iter().map(|text| Matcher::parse(text).unwrap().into()).collect();
    let selection = SeriesRequest { matchers, ..SeriesRequest::default() };
    Call { method: Method::Series, label: String::new(), selection }
}

#[test]
fn a_series_keeps_its_own_region_under_another_name() {
    assert_eq!(
        relabel::result(&call(&[]), "eu", series("exported_region=a job=x region=b zone=1")),
        series("exported_exported_region=a exported_region=b job=x region=eu zone=1")
    );
    let sent = call(&[r#"region=~"e.""#, r#"exported_region="b""#, r#"exported_job="x""#]);
    assert!(sent.selects("region", "eu") && !sent.selects("region", "europe"));
    assert_eq!(relabel::request(&sent), call(&[r#"region="b""#, r#"exported_job="x""#]));
    assert_eq!(relabel::request(&call(&[r#"region="eu""#])), call(&[r#"__name__!="""#]));
}

#[test]
fn copies_are_recognised_and_the_centres_own_series_are_not() {
    let spec = json!({"servers": [], "token_secret": "eu", "federate": ["up"]});
    let region: Region = serde_json::from_value(spec).unwrap();
    let federations = [Federation::new("eu", &region, Some("paris".to_owned()))];
    for (labels, expected) in [
        ("__name__=up cluster=paris job=node region=eu", true),
        ("__name__=up cluster=k8s job=node region=eu", true),
        ("__name__=up cluster=paris job=node region=aws", true),
        ("__name__=region:x cluster=rome job=watchkeep:region:removed region=removed", true),
        ("__name__=up job=watchkeep:region:eu region=eu", false),
        ("__name__=up job=node region=eu", false),
        ("__name__=load cluster=k8s job=node region=eu", false),
    ] {
        assert_eq!(copies::is_copy(&federations, &series(labels)), expected, "{labels}");
    }
}

#[test]
fn a_copied_total_stands_in_for_its_original_and_stays_confined() {
    let confined = call(&[r#"__name__="region:targets:count""#, r#"project=~"shop""#]);
    let request = copies::totals_request(&confined, &["eu"]).unwrap();
    assert!(!request.selects("project", "bank") && !request.selects("job", "watchkeep:region:us"));
    assert_eq!(
        copies::as_original(series("cluster=paris job=watchkeep:region:eu project=shop region=eu")),
        Some(relabel::result(&confined, "eu", series("project=shop")))
    );
    for other in [r#"__name__="up""#, r#"job="node""#] {
        assert_eq!(copies::totals_request(&call(&[other]), &["eu"]), None, "{other}");
    }
}

async fn read(chunks: Chunks) -> Vec<Result<Item, RegionObstacle>> {
    frames::read(chunks, Sender::Region).collect().await
}

fn byte_by_byte(bytes: &[u8]) -> Chunks {
    let chunks: Vec<_> = bytes.chunks(1).map(|it| Ok(Bytes::copy_from_slice(it))).collect();
    stream::iter(chunks).boxed()
}

#[tokio::test]
async fn a_response_that_is_cut_anywhere_is_not_taken_for_complete() {
    let body = frames::body(stream::iter([series("a=1"), Item::End(true)]).boxed());
    let bytes = axum::body::to_bytes(body, 1000).await.unwrap();
    assert_eq!(read(byte_by_byte(&bytes)).await, [Ok(series("a=1"))]);
    for length in 0..bytes.len() {
        let last = read(byte_by_byte(&bytes[..length])).await.pop();
        assert_eq!(last, Some(Err(RegionObstacle::Lost)), "{length}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_response_is_limited_in_size_and_time() {
    assert_eq!(read(byte_by_byte(&[0, 127, 0, 0, 0])).await, [Err(RegionObstacle::TooLarge)]);
    assert_eq!(read(byte_by_byte(b"<html>")).await, [Err(RegionObstacle::Lost)]);
    let began = Instant::now();
    assert_eq!(read(stream::pending().boxed()).await, [Err(RegionObstacle::Slow)]);
    assert_eq!(began.elapsed().as_secs(), 15);
}
