//! Sends queries to Thanos Query, which reads all replicas at once.
//!
//! This is transparent to the client. If Query does not run, does not respond or reaches no replica, the caller falls back
//! to Prometheus. A response that lacks a replica says so in its `warnings`, with the name of the node instead of its
//! address, and lists these nodes as `missing`.

use crate::{Replicas, copy, probe, ready};
use bytes::Bytes;
use http::{Request, Response};
use serde_json::{Map, Value};
use std::{collections::BTreeSet, net::SocketAddr};
use watchkeep_model::{NodeId, cluster::DeclaredState, shard::Shard};
use watchkeep_observe::prometheus::form;
use watchkeep_render::thanos::{self, Source};

/// The start of a response's trailer, which follows its data.
const WARNINGS: &[u8] = br#","warnings":["#;
/// The trailer is searched for only this far from the end.
const MAX_TRAILER_BYTES: usize = 64 << 10;
const NOT_RESPONDING: &str = "is not responding: data that only it has is missing here";

/// `None` if the request has to go to Prometheus instead.
pub(super) async fn send(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Option<(NodeId, Response<Bytes>)> {
    if !is_for_query(request, Shard::count(state)) {
        return None;
    }
    Shard::all(state).find_map(|shard| ready(replicas, shard.sidecar()))?;
    let node = ready(replicas, thanos::QUERY)?;
    let response = hedged(replicas, state, node, request, &[]).await?;
    if response.status().is_server_error() {
        return None;
    }
    let (parts, body) = response.into_parts();
    let body = rewrite_warnings(body, &sidecars(state), &other_sources(state, node))?;
    Some((node, Response::from_parts(parts, body)))
}

/// Only Query reads the object store, so a response that Prometheus gave in its place says what it lacks.
pub(super) fn warn_of_storage(
    state: &DeclaredState,
    request: &Request<Bytes>,
    response: Response<Bytes>,
) -> Response<Bytes> {
    let lacks_storage = response.status().is_success()
        && thanos::query_path(request.uri().path()).is_some()
        && thanos::has_storage(state);
    if !lacks_storage {
        return response;
    }
    let warning = "long-term storage was not queried: data that only it has is missing here";
    let (mut parts, body) = response.into_parts();
    parts.headers.remove(http::header::CONTENT_LENGTH);
    Response::from_parts(parts, with_warnings(body, &[warning.to_owned()]))
}

/// Sends a request to the Query of a node. Query would wait 10 s for each source on a dead machine, so the request is
/// repeated without those; a shorter timeout in Query would also cut off the slow queries of long-term storage. Sources
/// that were left out are named in the warnings, like those that failed.
pub(super) async fn hedged(
    replicas: &Replicas,
    state: &DeclaredState,
    node: NodeId,
    request: &Request<Bytes>,
    skipped: &[Source<'_>],
) -> Option<Response<Bytes>> {
    let without_dead_nodes = async {
        let sources = thanos::sources(state);
        let programs = sources.iter().filter(|it| it.component != thanos::RULE);
        let programs: Vec<_> = programs.map(|it| (it.member.id, it.component)).collect();
        let dead = probe::unreachable(replicas, &programs).await;
        let (dead, alive): (Vec<Source<'_>>, Vec<_>) =
            sources.iter().partition(|it| dead.contains(&it.member.id));
        // Only their control planes may be down, so a whole shard is never left out.
        dead.iter()
            .all(|it| alive.iter().any(|other| other.component == it.component))
            .then_some(())?;
        send_without(replicas, node, request, &dead).await.filter(|it| it.status().is_success())
    };
    tokio::select! {
        response = send_without(replicas, node, request, skipped) => response,
        Some(response) = without_dead_nodes => Some(response),
    }
}

async fn send_without(
    replicas: &Replicas,
    node: NodeId,
    request: &Request<Bytes>,
    skipped: &[Source<'_>],
) -> Option<Response<Bytes>> {
    let mut request = copy(request);
    if !skipped.is_empty() {
        let matchers: Vec<String> =
            skipped.iter().map(|it| format!("__address__!=\"{}\"", it.address)).collect();
        let selection = form(&[("storeMatch[]", &format!("{{{}}}", matchers.join(",")))]);
        let path = request.uri().path();
        let params = request.uri().query().unwrap_or_default();
        *request.uri_mut() = format!("{path}?{selection}&{params}").parse().ok()?;
    }
    let response = replicas.cluster.forward(node, thanos::QUERY, request).await.ok()?;
    let names: Vec<String> = skipped.iter().map(|it| name_in_warnings(it.address)).collect();
    Some(response.map(|body| with_warnings(body, &names)))
}

/// How Query names a source that has failed.
pub(super) fn name_in_warnings(address: SocketAddr) -> String {
    format!("Addr: {address} ")
}

/// The warnings of a response, and the response up to them.
pub(super) fn take_warnings(body: &Bytes) -> (Vec<String>, Bytes) {
    let Some((at, mut fields)) = last_fields(body) else { return (Vec::new(), body.clone()) };
    let warnings = fields.remove("warnings").and_then(|it| serde_json::from_value(it).ok());
    (warnings.unwrap_or_default(), [&body[..at], b"}"].concat().into())
}

/// Where the warnings of a response begin, and its fields from there on.
pub(super) fn last_fields(body: &[u8]) -> Option<(usize, Map<String, Value>)> {
    let trailer = body.len().saturating_sub(MAX_TRAILER_BYTES);
    let at =
        trailer + body[trailer..].windows(WARNINGS.len()).rposition(|part| part == WARNINGS)?;
    // A label can be named `warnings`, too. The rest is then not a single object, and does not parse.
    Some((at, serde_json::from_slice(&[&b"{"[..], &body[at + 1..]].concat()).ok()?))
}

/// Adds to the warnings of a response.
pub fn with_warnings(body: Bytes, more: &[String]) -> Bytes {
    let end = body.iter().rposition(|byte| *byte == b'}').filter(|_| !more.is_empty());
    let Some(end) = end else { return body };
    let list = Value::from(more).to_string();
    let items = &list.as_bytes()[1..list.len() - 1];
    match last_fields(&body).map(|(at, _)| at + WARNINGS.len()) {
        Some(at) => [&body[..at], items, if body[at] == b']' { b"" } else { b"," }, &body[at..]]
            .concat()
            .into(),
        None => [&body[..end], WARNINGS, items, b"]}"].concat().into(),
    }
}

/// Query ignores the `limit` parameter of expression queries. Those go to it only if there are several shards, where no
/// Prometheus has all series.
fn is_for_query(request: &Request<Bytes>, n_shards: u16) -> bool {
    let limited = |pairs: &[u8]| pairs.split(|b| *b == b'&').any(|it| it.starts_with(b"limit="));
    thanos::query_path(request.uri().path()).is_some_and(|endpoint| {
        let parameters =
            [request.uri().query().unwrap_or_default().as_bytes(), &request.body()[..]];
        n_shards > 1
            || !endpoint.path.starts_with("/api/v1/query")
            || !parameters.into_iter().any(limited)
    })
}

/// For each replica: its name in Query's warnings, and the name of its node.
fn sidecars(state: &DeclaredState) -> Vec<(String, String)> {
    let sidecars = thanos::sources(state).into_iter().filter(|it| it.component != thanos::RULE);
    sidecars.map(|it| (name_in_warnings(it.address), it.member.name.clone())).collect()
}

/// For the object store and each Thanos Rule: its name in the warnings of a node's Query, and its title for users.
fn other_sources(state: &DeclaredState, node: NodeId) -> Vec<(String, String)> {
    let member = state.members.get(&node).filter(|_| thanos::has_storage(state));
    let store = member.map(|it| (thanos::store_of(it), "long-term storage".to_owned()));
    let rule = thanos::sources(state).into_iter().filter(|it| it.component == thanos::RULE);
    let rule = rule.map(|it| (it.address, format!("Thanos Rule on {}", it.member.name)));
    store
        .into_iter()
        .chain(rule)
        .map(|(address, title)| (name_in_warnings(address), title))
        .collect()
}

/// Replaces Query's warnings about `replicas` and `others` by messages for users. `None` if no replica responded.
pub(super) fn rewrite_warnings(
    body: Bytes,
    replicas: &[(String, String)],
    others: &[(String, String)],
) -> Option<Bytes> {
    let Some((at, mut rest)) = last_fields(&body) else { return Some(body) };
    let Some(Value::Array(warnings)) = rest.get_mut("warnings") else { return Some(body) };
    let mentions = |warning: &Value, source_name: &str| {
        warning.as_str().is_some_and(|it| it.contains(source_name))
    };
    let (lost, responding): (Vec<_>, Vec<_>) = replicas.iter().partition(|(source_name, _)| {
        warnings.iter().any(|warning| mentions(warning, source_name))
    });
    if responding.is_empty() && !lost.is_empty() {
        return None;
    }
    warnings.retain(|warning| !lost.iter().any(|(source_name, _)| mentions(warning, source_name)));
    for (source_name, title) in others {
        if warnings.iter().any(|warning| mentions(warning, source_name)) {
            warnings.retain(|warning| !mentions(warning, source_name));
            warnings.push(format!("{title} {NOT_RESPONDING}").into());
        }
    }
    // A node can have several replicas.
    let nodes: BTreeSet<&str> = lost.iter().map(|(_, node)| node.as_str()).collect();
    warnings.extend(
        nodes.iter().map(|node| Value::from(format!("Prometheus on {node} {NOT_RESPONDING}"))),
    );
    if !nodes.is_empty() {
        rest.insert("missing".to_owned(), nodes.into_iter().collect());
    }
    let rest = Value::Object(rest).to_string();
    Some([&body[..=at], &rest.as_bytes()[1..]].concat().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rewritten(warnings: &str) -> Option<String> {
        let replicas = [("a", "10.0.0.1"), ("b", "10.0.0.2")]
            .map(|(node, address)| (format!("Addr: {address}:10901 "), node.to_owned()));
        let body = format!(r#"{{"status":"success","data":{{"result":[]}}{warnings}}}"#);
        let rewritten = rewrite_warnings(
            body.into(),
            &replicas,
            &[("Addr: 127.0.0.1:10905 ".to_owned(), "long-term storage".to_owned())],
        )?;
        Some(String::from_utf8(rewritten.to_vec()).unwrap())
    }

    #[test]
    fn a_replica_that_was_left_out_becomes_a_warning_beside_any_others() {
        for (fields, expected) in
            [("", "a"), (r#","warnings":[]"#, "a"), (r#","warnings":["b"],"infos":[]"#, "a b")]
        {
            let body = format!("{{\"data\":{{\"x\":1,\"warnings\":[\"label\"]}}{fields}}}\n");
            let read: Value =
                serde_json::from_slice(&with_warnings(body.into(), &["a".to_owned()])).unwrap();
            assert_eq!(read["warnings"], expected.split(' ').collect::<Value>(), "{fields}");
        }
    }

    #[test]
    fn a_replica_that_is_missing_is_named_and_its_address_is_not() {
        let lost = "receive series from Addr: 10.0.0.2:10901 MinTime: 1 MaxTime: 2: rpc error";
        let rewritten =
            rewritten(&format!(r#","warnings":["{lost}","{lost}","PromQL info: x"]"#)).unwrap();
        let read: Value = serde_json::from_str(&rewritten).unwrap();
        let expected = "Prometheus on b is not responding: data that only it has is missing here";
        assert_eq!(read["warnings"], serde_json::json!(["PromQL info: x", expected]));
        assert_eq!(read["missing"], serde_json::json!(["b"]));
        assert_eq!(read["data"], serde_json::json!({"result": []}));
    }

    #[test]
    fn a_store_that_is_missing_is_named_once_and_not_by_its_address() {
        let lost = "receive series from Addr: 127.0.0.1:10905 MinTime: 1 MaxTime: 2: timeout";
        let rewritten = rewritten(&format!(r#","warnings":["{lost}","{lost}"]"#)).unwrap();
        let read: Value = serde_json::from_str(&rewritten).unwrap();
        let expected = "long-term storage is not responding: data that only it has is missing here";
        assert_eq!(read["warnings"], serde_json::json!([expected]));
        assert!(read["missing"].is_null());
    }

    #[test]
    fn a_response_without_any_replica_is_discarded() {
        let warnings = ["10.0.0.1", "10.0.0.2"].map(|it| format!(r#""from Addr: {it}:10901 x""#));
        assert_eq!(rewritten(&format!(r#","warnings":[{}]"#, warnings.join(","))), None);
    }

    #[test]
    fn other_responses_are_unchanged() {
        for rest in [
            "",
            r#","warnings":["a"]"#,
            r#","x":{"a":1,"warnings":["Addr: 10.0.0.1:10901 "]},"y":1"#,
        ] {
            let rewritten = rewritten(rest).unwrap();
            assert!(rewritten.ends_with(&format!("{rest}}}")), "{rewritten}");
        }
    }

    #[test]
    fn a_query_with_a_limit_goes_to_prometheus() {
        let goes_to_query = |uri: &str, body: &'static str| {
            let request = Request::builder().uri(uri).body(Bytes::from_static(body.as_bytes()));
            is_for_query(&request.unwrap(), 1)
        };
        assert!(goes_to_query("/api/v1/query?query=up", ""));
        assert!(goes_to_query("/api/v1/label/job/values?limit=5", ""));
        assert!(!goes_to_query("/api/v1/query?query=up&limit=5", ""));
        assert!(!goes_to_query("/api/v1/query_range", "query=up&limit=5"));
        assert!(!goes_to_query("/api/v1/rules", ""));
        let request = Request::builder().uri("/api/v1/query?query=up&limit=5").body(Bytes::new());
        assert!(is_for_query(&request.unwrap(), 2), "no Prometheus knows all");
    }
}
