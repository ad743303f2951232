//! The routes for hosts that have enrolled.

use super::{Registry, Roll, reports, roster};
use crate::plan::{CERTIFICATE, CLOCK, CLUSTER_HEADER, PLAN, Plan, REPORT, TRUST_HEADER};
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
    host::{HostCertificates, received},
};
use watchkeep_store::Store;

/// How long a question for a plan that is the same is held back.
const HOLD: Duration = Duration::from_secs(60);
// A host learns of a new CA from a response, so a replacement of the keys must wait longer for it.
const _: () = assert!(HOLD.as_secs() < Timings::REAL.hosts_renew.as_secs());
/// For being sure that a host is gone.
const SURE: Duration = Duration::from_secs(5);
/// Many times what an honest report has, and less than the store takes.
const REPORT_MAX: usize = 192 << 10;

/// What answers are made of.
pub struct HostService {
    /// Where hosts are declared.
    pub store: Store,
    /// Who they are, and what each is to run.
    pub roll: watch::Receiver<Roll>,
    /// Programs that this node has; of each the version that is to run comes first.
    pub programs: watch::Receiver<Vec<Item>>,
    /// Certifies their keys.
    pub registry: Arc<Registry>,
}

/// All routes; `find` gives the programs, and `more` is for the same hosts.
pub fn routes(service: HostService, find: FindBlob, more: Router) -> Router {
    let service = Arc::new(service);
    Router::new()
        .route(PLAN, get(plan))
        .route(CERTIFICATE, post(certificate))
        .route(CLOCK, get(reports::clock))
        .route(REPORT, post(reports::take).layer(DefaultBodyLimit::max(REPORT_MAX)))
        .with_state(Arc::clone(&service))
        .merge(blob::router(find))
        .merge(more)
        .layer(middleware::from_fn_with_state(service, declared))
}

/// Serves only those who are declared.
async fn declared(
    State(service): State<Arc<HostService>>,
    Extension(host): Extension<HostId>,
    request: Request,
    next: Next,
) -> Response {
    if let Some(refusal) = service.is_gone(host).await {
        return refusal.into_response();
    }
    let cluster = service.store.state().meta.cluster_id.clone();
    let response = next.run(request).await;
    let trusted: String = service.registry.current.borrow().authority.trusted().collect();
    let trust = HostCertificates::trust_tag(&trusted);
    ([(CLUSTER_HEADER, cluster), (TRUST_HEADER, trust)], response).into_response()
}

impl HostService {
    /// Why this host is not served. A node that may be behind does not call anybody gone: the host
    /// would stop what it runs.
    async fn is_gone(&self, host: HostId) -> Option<StatusCode> {
        if self.roll.borrow().contains_key(&host) {
            return None;
        }
        if self.store.barrier(SURE).await.is_err() {
            return Some(StatusCode::SERVICE_UNAVAILABLE);
        }
        let known = roster::hosts(&self.store.state()).contains(&host);
        (!known).then_some(StatusCode::GONE)
    }
}

#[derive(Deserialize)]
struct Machine {
    arch: Arch,
    /// Whether the agent runs what people declared.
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
    let (mut roll, mut programs) = (service.roll.clone(), service.programs.clone());
    let mut keys = service.registry.current.clone();
    keys.mark_unchanged();
    let (mut told, any) = (None, BTreeMap::new());
    loop {
        let wanted = roll.borrow_and_update().get(&host).cloned();
        // What happens to one host wakes the questions of all: nearly all of them find nothing new.
        if told.as_ref() != Some(&wanted) {
            let orders = wanted.as_ref().map(|entry| &entry.orders);
            let orders = orders.filter(|_| machine.declared);
            let versions = wanted.as_ref().map_or(&any, |entry| &entry.versions);
            let plan = Plan::of(&programs.borrow_and_update(), machine.arch, versions, orders);
            let plan =
                Plan { outbound: wanted.as_ref().is_some_and(|entry| entry.outbound), ..plan };
            let tag = plan.tag();
            if known != Some(tag.as_str()) {
                return ([(header::ETAG, tag)], Json(plan)).into_response();
            }
            told = Some(wanted);
        }
        if let Some(refusal) = service.is_gone(host).await {
            return refusal.into_response();
        }
        let more = tokio::select! {
            changed = roll.changed() => changed.is_ok(),
            changed = programs.changed() => {
                told = None;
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
    key: String,
) -> Result<Json<HostCertificates>, StatusCode> {
    let (key, id) = received(&key).ok_or(StatusCode::BAD_REQUEST)?;
    let address = service.roll.borrow().get(&host).map(|entry| entry.address);
    let address = address.filter(|_| id == host).ok_or(StatusCode::FORBIDDEN)?;
    let papers = service.registry.certify(host, address, &key);
    papers.map(Json).map_err(|error| {
        tracing::error!(%host, error = %watchkeep_base::error_chain::ErrorChain(&error), "not certified");
        StatusCode::INTERNAL_SERVER_ERROR
    })
}
