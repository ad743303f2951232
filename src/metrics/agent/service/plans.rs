//! The routes for hosts that have enrolled.

use super::{HostTable, Registry, location, reports, roster};
use crate::plan::{
    CERTIFICATE, CLOCK, CLUSTER_HEADER, CONFIRMATION, PLAN, Plan, REPORT, TRUST_HEADER,
};
use axum::{
    Extension, Json, Router,
    extract::{DefaultBodyLimit, Query, Request, State},
    http::{HeaderMap, StatusCode, header},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
    routing::{get, post},
};
use serde::Deserialize;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{sync::watch, time::Instant};
use watchkeep_base::timings::Timings;
use watchkeep_bundle::{Arch, Item};
use watchkeep_model::HostId;
use watchkeep_peer::{
    blob::{self, FindBlob},
    client::PeerClient,
    host::{From, HostCertificates, Presented, received},
};
use watchkeep_store::Store;

/// How long a poll for an unchanged plan is held.
const HOLD: Duration = Duration::from_secs(60);
// A host learns of a new CA from a response, so a replacement of the keys must wait longer for it.
const _: () = assert!(HOLD.as_secs() < Timings::REAL.hosts_renew.as_secs());
/// For the barrier that confirms that a host was deleted.
const BARRIER_TIMEOUT: Duration = Duration::from_secs(5);
/// Many times the size of a normal report, and below the store's limit.
const MAX_REPORT_BYTES: usize = 192 << 10;

pub struct HostService {
    pub store: Store,
    /// All hosts, and what each must run.
    pub host_table: watch::Receiver<HostTable>,
    /// This node's programs; the preferred version of each comes first.
    pub programs: watch::Receiver<Vec<Item>>,
    pub registry: Arc<Registry>,
    /// Checks that hosts are at their addresses.
    pub client: PeerClient,
}

/// `find` locates the programs; `more` adds further routes for enrolled hosts.
pub fn routes(service: HostService, find: FindBlob, more: Router) -> Router {
    let service = Arc::new(service);
    Router::new()
        .route(PLAN, get(plan))
        .route(CERTIFICATE, post(certificate))
        .route(CONFIRMATION, post(location::confirm).layer(DefaultBodyLimit::max(MAX_REPORT_BYTES)))
        .route(CLOCK, get(reports::clock))
        .route(REPORT, post(reports::receive).layer(DefaultBodyLimit::max(MAX_REPORT_BYTES)))
        .with_state(Arc::clone(&service))
        .merge(blob::router(find))
        .merge(more)
        .layer(middleware::from_fn_with_state(service, declared))
}

/// Serves only declared hosts.
async fn declared(
    State(service): State<Arc<HostService>>,
    Extension(host): Extension<HostId>,
    Extension(presented): Extension<Presented>,
    request: Request,
    next: Next,
) -> Response {
    if let Some(refusal) = service.is_gone(host).await {
        return refusal.into_response();
    }
    if request.uri().path() != CERTIFICATE && service.registry.must_renew(presented) {
        // An agent renews its certificate when this header is not the tag of its CAs.
        return (StatusCode::FORBIDDEN, [(TRUST_HEADER, "renew")]).into_response();
    }
    let cluster = service.store.state().meta.cluster_id.clone();
    let response = next.run(request).await;
    let trusted: String = service.registry.current.borrow().authority.trusted().collect();
    let trust = HostCertificates::trust_tag(&trusted);
    ([(CLUSTER_HEADER, cluster), (TRUST_HEADER, trust)], response).into_response()
}

impl HostService {
    /// The status with which to refuse this host, if any. A node that may be lagging never reports a host as deleted,
    /// because the host would stop its exporters.
    async fn is_gone(&self, host: HostId) -> Option<StatusCode> {
        if self.host_table.borrow().contains_key(&host) {
            return None;
        }
        if self.store.barrier(BARRIER_TIMEOUT).await.is_err() {
            return Some(StatusCode::SERVICE_UNAVAILABLE);
        }
        let known = roster::hosts(&self.store.state()).contains(&host);
        (!known).then_some(StatusCode::GONE)
    }
}

#[derive(Deserialize)]
struct Machine {
    arch: Arch,
    /// Whether the agent supports declared exporters.
    #[serde(default)]
    declared: bool,
}

async fn plan(
    State(service): State<Arc<HostService>>,
    Extension(host): Extension<HostId>,
    Query(machine): Query<Machine>,
    headers: HeaderMap,
) -> Response {
    let known = headers.get(header::IF_NONE_MATCH).and_then(|tag| tag.to_str().ok());
    let until = Instant::now() + HOLD;
    let mut host_table = service.host_table.clone();
    let mut programs = service.programs.clone();
    let mut keys = service.registry.current.clone();
    keys.mark_unchanged();
    let mut checked = None;
    let no_versions = BTreeMap::new();
    loop {
        let wanted = host_table.borrow_and_update().get(&host).cloned();
        // A change to one host wakes the polls of all, and nearly all of them find nothing new.
        if checked.as_ref() != Some(&wanted) {
            let assignments = wanted.as_ref().map(|entry| &entry.assignments);
            let assignments = assignments.filter(|_| machine.declared);
            let versions = wanted.as_ref().map_or(&no_versions, |entry| &entry.versions);
            let plan = Plan::of(&programs.borrow_and_update(), machine.arch, versions, assignments);
            let plan = Plan {
                outbound: wanted.as_ref().is_some_and(|entry| entry.outbound),
                address: wanted.as_ref().map(|entry| entry.address),
                ..plan
            };
            let tag = plan.tag();
            if known != Some(tag.as_str()) {
                return ([(header::ETAG, tag)], Json(plan)).into_response();
            }
            checked = Some(wanted);
        }
        if let Some(refusal) = service.is_gone(host).await {
            return refusal.into_response();
        }
        let more = tokio::select! {
            changed = host_table.changed() => changed.is_ok(),
            changed = programs.changed() => {
                checked = None;
                changed.is_ok()
            }
            _ = keys.changed() => false,
            () = tokio::time::sleep_until(until) => false,
        };
        if !more {
            return StatusCode::NOT_MODIFIED.into_response();
        }
    }
}

/// A new certificate for the key that the caller has.
async fn certificate(
    State(service): State<Arc<HostService>>,
    Extension(host): Extension<HostId>,
    Extension(From(source)): Extension<From>,
    Extension(presented): Extension<Presented>,
    key: String,
) -> Result<Json<HostCertificates>, StatusCode> {
    let (key, id) = received(&key).ok_or(StatusCode::BAD_REQUEST)?;
    let address = service.host_table.borrow().get(&host).map(|entry| entry.address);
    let address = address.filter(|_| id == host).ok_or(StatusCode::FORBIDDEN)?;
    if service.registry.must_renew(presented) {
        let source = source.ip().to_canonical();
        if let Err(error) =
            service.registry.audit_late_renewal(host, source, presented.validity).await
        {
            tracing::warn!(%host, %error, "a late renewal has to wait for its audit record");
            return Err(StatusCode::SERVICE_UNAVAILABLE);
        }
    }
    let certificates = service.registry.certify(host, address, &key);
    certificates.map(Json).map_err(|error| {
        tracing::error!(%host, error = %watchkeep_base::error_chain::ErrorChain(&error), "not certified");
        StatusCode::INTERNAL_SERVER_ERROR
    })
}
