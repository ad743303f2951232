//! `POST /alertmanager/api/v2/alerts`: alerts of `amtool alert add`, scripts and other Prometheus servers.
//!
//! A client that may write a project's rules may post its alerts. They go to every Alertmanager, because Alertmanagers do
//! not share alerts.

use super::{posted_silences::operation, proxy};
use axum::{
    http::{Method, StatusCode, header},
    routing::{get, post},
};
use bytes::Bytes;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::time::timeout;
use utoipa::openapi::{HttpMethod, path::Operation};
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    heartbeat,
    label::{DIMENSIONS, Labels},
};
use watchkeep_render::ALERTMANAGER;
use watchkeep_replica as replica;
use watchkeep_scope::{Access, projects::LABEL as PROJECT};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{self, Raw, ScopedDeps},
    route::by_hand,
    router::GuardedRouter,
};

const PATH: &str = "/alertmanager/api/v2/alerts";
/// Less than the 10 s after which Prometheus gives up on an Alertmanager.
const TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    // The proxy's wildcard does not match a path that has a route of its own, but its description still does.
    let mut list = by_hand(HttpMethod::Get, PATH, Operation::new, get(proxy::read_alertmanager));
    list.description = None;
    let describe = || operation("alertmanager_post_alerts", "Fire or end alerts (API v2).").build();
    let add = by_hand(HttpMethod::Post, PATH, describe, post(post_alerts));
    router.add(proxy::POLICY, list).add(Policy::Write(Kind::RuleGroup), add)
}

/// Only these fields are forwarded: Alertmanager would also read a field `Labels`, which nothing has checked.
#[derive(Deserialize, Serialize)]
struct PostedAlert {
    labels: Labels,
    #[serde(skip_serializing_if = "Option::is_none")]
    annotations: Option<Labels>,
    #[serde(rename = "startsAt", skip_serializing_if = "Option::is_none")]
    starts_at: Option<String>,
    #[serde(rename = "endsAt", skip_serializing_if = "Option::is_none")]
    ends_at: Option<String>,
    #[serde(rename = "generatorURL", skip_serializing_if = "Option::is_none")]
    generator_url: Option<String>,
}

async fn post_alerts(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Raw(body): Raw,
) -> Result<StatusCode, Problem> {
    let mut alerts: Vec<PostedAlert> = extract::json(&body)?;
    let state = deps.unconfined_state();
    for alert in &mut alerts {
        admit(&mut alert.labels, &identity.access, &state)?;
    }
    send_to_all(&deps, json!(alerts).to_string().into()).await
}

/// Checks that the client may post an alert, and adds the dimensions of its project, which routes match on.
fn admit(labels: &mut Labels, access: &Access, state: &DeclaredState) -> Result<(), Problem> {
    if heartbeat::is_beat(labels) {
        return Err(Problem::malformed(format!("the alert name {} is reserved", heartbeat::ALERT)));
    }
    let is_unconfined = policy::writable(access, Kind::RuleGroup, Ownership::Shared).is_all();
    let Some(project) = labels.get(PROJECT).filter(|name| !name.is_empty()).cloned() else {
        let detail =
            "every alert needs the label `project`; only operators for all projects may omit it";
        return if is_unconfined { Ok(()) } else { Err(Problem::malformed(detail)) };
    };
    if !policy::writable(access, Kind::RuleGroup, Ownership::Projects).holds(&project) {
        return Err(Problem::forbidden(format!("you may not post alerts of project {project}")));
    }
    let dimensions = state.project_labels(&project);
    if !is_unconfined {
        // Another department or owner would route the alert to the people of other projects.
        let is_foreign = |name: &&str| {
            labels.get(*name).is_some_and(|value| dimensions.get(*name) != Some(value))
        };
        if let Some(name) = DIMENSIONS.into_iter().filter(|name| *name != PROJECT).find(is_foreign)
        {
            let detail =
                format!("the label `{name}` differs from that of project {project}; leave it out");
            return Err(Problem::malformed(detail));
        }
    }
    for (name, value) in dimensions {
        labels.entry(name).or_insert(value);
    }
    Ok(())
}

/// One Alertmanager that accepts the alerts is enough to have people notified.
async fn send_to_all(deps: &Deps, body: Bytes) -> Result<StatusCode, Problem> {
    let send = |node| {
        let mut request = replica::get("/api/v2/alerts");
        *request.method_mut() = Method::POST;
        *request.body_mut() = body.clone();
        let json = header::HeaderValue::from_static("application/json");
        request.headers_mut().insert(header::CONTENT_TYPE, json);
        timeout(TIMEOUT, deps.cluster.forward(node, ALERTMANAGER.name(), request))
    };
    let nodes = replica::candidates(&deps.replicas(), ALERTMANAGER.name());
    let results = join_all(nodes.into_iter().map(send)).await;
    let responses: Vec<_> = results.into_iter().filter_map(|result| result.ok()?.ok()).collect();
    if responses.iter().any(|response| response.status().is_success()) {
        return Ok(StatusCode::OK);
    }
    match responses.iter().find(|response| response.status().is_client_error()) {
        Some(refusal) => Err(Problem::malformed(reason(refusal.body()))),
        None => Err(Problem::no_replica("no Alertmanager is responding")),
    }
}

/// Alertmanager refuses an invalid alert with a string, and a body that breaks its schema with an object.
fn reason(body: &[u8]) -> String {
    let body: Value = serde_json::from_slice(body).unwrap_or_default();
    body.as_str()
        .or(body["message"].as_str())
        .unwrap_or("Alertmanager refused the alerts")
        .to_owned()
}
