use super::{
    copies::{self, Federation, OwnSeries},
    frames::{self, Chunks, Sender},
    messages::{Call, Envelope, Item, Label, Method, Series, SeriesRequest},
    origins::Origins,
    relabel,
};
use crate::{RegionObstacle, figures::Figures, state::RegionObservation};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use proptest::{collection::vec, prelude::*};
use prost::Message as _;
use serde_json::json;
use tokio::time::Instant;
use watchkeep_model::{Kind, UnixMs, fixture, matcher::Matcher, spec::Region};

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
    let spec = json!({"servers": [], "token_secret": "eu", "federate": ["up", "total"]});
    let region: Region = serde_json::from_value(spec).unwrap();
    let federations = [Federation::new("eu", &region, Some("paris".to_owned()))];
    let mut state = fixture::empty();
    fixture::put(&mut state, Kind::Project, "shop", json!({}));
    fixture::put(&mut state, Kind::ScrapeJob, "app", json!({}));
    fixture::put(
        &mut state,
        Kind::Target,
        "app",
        json!({"project": "shop", "job": "app", "targets": ["here:80"]}),
    );
    fixture::put(
        &mut state,
        Kind::RuleGroup,
        "sums",
        json!({"rules": [{"record": "total", "expr": "sum(up)"}]}),
    );
    let own = OwnSeries::of(&state);
    for (labels, expected) in [
        ("__name__=total cluster=office region=eu", false),
        ("__name__=total cluster=office job=app region=eu", false),
        ("__name__=total cluster=paris job=app region=eu", true),
        ("__name__=up cluster=office instance=here:80 job=app region=eu", false),
        ("__name__=up cluster=office instance=there:80 job=app region=eu", true),
        ("__name__=up cluster=paris instance=here:80 job=app region=eu", true),
        ("__name__=up cluster=paris job=node region=eu", true),
        ("__name__=up cluster=k8s job=node region=eu", true),
        ("__name__=up cluster=paris job=node region=aws", true),
        ("__name__=region:x cluster=rome job=watchkeep:region:removed region=removed", true),
        ("__name__=up job=watchkeep:region:eu region=eu", false),
        ("__name__=up job=node region=eu", false),
        ("__name__=load cluster=k8s job=node region=eu", false),
    ] {
        assert_eq!(
            copies::is_copy(&federations, &series(labels), |it| own.contains(it)),
            expected,
            "{labels}"
        );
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

fn response_of(items: &[Item]) -> Vec<u8> {
    let items = items.iter().cloned().chain([Item::End(true)]);
    items.flat_map(|item| frames::frame(&Envelope { item: Some(item) }.encode_to_vec())).collect()
}

fn read_in_parts(bytes: &[u8], size: usize) -> Vec<Result<Item, RegionObstacle>> {
    let chunks: Vec<_> = bytes.chunks(size).map(|it| Ok(Bytes::copy_from_slice(it))).collect();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    runtime.block_on(read(stream::iter(chunks).boxed()))
}

#[test]
fn a_message_that_would_swell_in_memory_is_not_decoded() {
    let error_of = |n_chunks: usize| {
        let series = Series { labels: Vec::new(), chunks: vec![Bytes::new(); n_chunks] };
        read_in_parts(&response_of(&[Item::Series(series)]), 1 << 16).remove(0).err()
    };
    assert_eq!(error_of(frames::MAX_PARTS), None);
    assert_eq!(error_of(frames::MAX_PARTS + 1), Some(RegionObstacle::TooLarge));
}

#[test]
fn a_flood_of_warnings_is_cut_and_the_series_stay() {
    let mut items = vec![Item::Warning("长".repeat(1000)); 100];
    items.push(series("a=1"));
    let mut expected = vec![Ok(Item::Warning("长".repeat(300))); frames::MAX_WARNINGS];
    expected.push(Ok(series("a=1")));
    assert_eq!(read_in_parts(&response_of(&items), 1 << 16), expected);
}

fn any_series() -> impl Strategy<Value = Item> {
    let bytes = || vec(any::<u8>(), 0..20).prop_map(Bytes::from);
    let label = (bytes(), bytes()).prop_map(|(name, value)| Label { name, value });
    (vec(label, 0..4), vec(bytes(), 0..4))
        .prop_map(|(labels, chunks)| Item::Series(Series { labels, chunks }))
}

proptest! {
    #[test]
    fn series_arrive_unchanged_however_the_response_is_split(
        items in vec(any_series(), 0..8),
        size in 1_usize..300,
    ) {
        let received: Result<Vec<_>, _> =
            read_in_parts(&response_of(&items), size).into_iter().collect();
        prop_assert_eq!(received, Ok(items));
    }

    #[test]
    fn a_damaged_response_is_read_alike_however_it_is_split(
        items in vec(any_series(), 0..8),
        damage in vec((any::<usize>(), any::<u8>()), 1..4),
        size in 1_usize..300,
    ) {
        let mut bytes = response_of(&items);
        let length = bytes.len();
        for (at, byte) in damage {
            bytes[at % length] = byte;
        }
        prop_assert_eq!(read_in_parts(&bytes, size), read_in_parts(&bytes, length));
    }

    #[test]
    fn a_matcher_finds_a_label_by_its_name_in_the_centre(name in "(exported_){0,3}(region|job)s?") {
        let shown = relabel::exported(&name).unwrap_or_else(|| name.clone());
        let select = |name: &str| call(&[format!(r#"{name}="x""#).as_str()]);
        prop_assert_eq!(relabel::request(&select(&shown)), select(&name));
    }
}

#[test]
fn a_cluster_is_read_without_the_blocks_of_the_others() {
    let regions = [("eu", "e1"), ("us", "a1"), ("broken", "(")].map(|(name, id)| {
        let figures = Figures { cluster_id: id.to_owned(), ..Figures::default() };
        (name.to_owned(), RegionObservation::default().after(UnixMs(1), Ok(figures)))
    });
    let origins = Origins::new("centre", "c1", regions.into());
    for (name, own) in [("eu", "e1/1"), ("us", "a1/import-0"), ("centre", "c1/2")] {
        let request = origins.confine(name, call(&[r#"job="x""#]));
        let mut read = vec!["e1/1", "a1/import-0", "c1/2", "0e1/1", ""];
        read.retain(|origin| request.selects("watchkeep_origin", origin));
        assert_eq!(read, [own, "0e1/1", ""]);
    }
    let labels = Call { method: Method::LabelNames, ..call(&[]) };
    assert_eq!(origins.confine("eu", labels.clone()), labels);
}

#[test]
fn a_list_of_series_gets_its_warnings_back_and_keeps_a_series_that_looks_like_one() {
    let alike = json!({"__missing__": "x", "region": "eu"});
    let sent = json!({"status": "success", "data": [{"__missing__": "eu is \"slow\""}, alike], "warnings": ["cut"]});
    let expected =
        json!({"status": "success", "data": [alike], "warnings": ["cut", "eu is \"slow\""]});
    assert_eq!(super::restore_warnings(sent.to_string().into()), expected.to_string());
}
