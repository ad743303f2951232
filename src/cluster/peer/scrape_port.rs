//! The scrape port, 8422: mTLS, for certificates of nodes and components.
//! `/components/NAME/metrics` and `/exporters/NAME/metrics` lead to the programs of this machine;
//! the component `watchkeep` is this process itself.

pub use super::rewrite::Rewrite;

use super::{
    cert::Holder,
    connection::serve_http,
    fallback::Fallback,
    local_http::LocalTarget,
    refused_login,
    rewrite::Rewriter,
    tls::{Identity, TlsError},
    unreadable::{self, Deadline},
};
use axum::{
    Router,
    body::{Body, to_bytes},
    extract::{Path, Request, State},
    handler::Handler as _,
    response::{IntoResponse, Response},
    routing::get_service,
};
use http::{StatusCode, Uri, header};
use rustls::ServerConfig;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, OnceLock, PoisonError, RwLock},
    time::Duration,
};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::Semaphore,
    time::{sleep, timeout},
};
use tokio_rustls::TlsAcceptor;
use tracing::{debug, warn};
use watchkeep_base::{clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_model::UnixMs;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
const MAX_HANDSHAKES: usize = 256;
/// Of an exporter's error.
const MAX_ERROR_BYTES: usize = 64 << 10;
pub(super) const METRICS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Gives this process's own metrics, text format.
pub type OwnMetrics = Arc<dyn Fn() -> String + Send + Sync>;

/// The metrics of a built-in exporter, if there is one of this name. Blocking.
pub type InnerExporters = Arc<dyn Fn(&str) -> Option<String> + Send + Sync>;

/// The targets that can be scraped here: name → full URL of its metrics.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ScrapeTable {
    /// Below `/components/`.
    pub components: BTreeMap<String, LocalTarget>,
    /// The components that run on only one node at a time. On the others, a scrape returns no metrics instead of 502.
    pub elsewhere: BTreeSet<String>,
    /// Below `/exporters/`.
    pub exporters: BTreeMap<String, LocalTarget>,
}

/// Handle to the running port. Cheap to clone; ends with the shutdown signal.
#[derive(Clone)]
pub struct ScrapePort {
    shared: Arc<Shared>,
    router: Router,
}

struct Shared {
    tls: RwLock<Arc<ServerConfig>>,
    table: RwLock<ScrapeTable>,
    /// When each exporter was first scraped successfully.
    scraped: RwLock<BTreeMap<String, UnixMs>>,
    /// The exporters whose last scrape ran out of time.
    late: RwLock<BTreeSet<String>>,
    own: OwnMetrics,
    inner: InnerExporters,
    rewriter: OnceLock<Rewriter>,
    fallback: OnceLock<Fallback>,
}

impl ScrapePort {
    /// Starts serving with an empty table; `own` is called on every scrape of `watchkeep`. `more` is served, too.
    pub fn start(
        listener: TcpListener,
        identity: &Identity,
        own: OwnMetrics,
        inner: InnerExporters,
        more: Router,
        shutdown: Shutdown,
    ) -> Result<Self, TlsError> {
        let tls = RwLock::new(Arc::new(config(identity)?));
        let shared = Arc::new(Shared {
            tls,
            table: RwLock::default(),
            scraped: RwLock::default(),
            late: RwLock::default(),
            own,
            inner,
            rewriter: OnceLock::new(),
            fallback: OnceLock::new(),
        });
        let router = Router::new()
            .route(
                "/components/{name}/metrics",
                get_service(component.with_state(Arc::clone(&shared))),
            )
            .route(
                "/exporters/{name}/metrics",
                get_service(exporter.with_state(Arc::clone(&shared))),
            )
            .merge(more);
        tokio::spawn(accept_loop(listener, Arc::clone(&shared), router.clone(), shutdown));
        Ok(Self { shared, router })
    }

    /// The routes of the port, for serving them on a tunnel.
    pub fn router(&self) -> Router {
        self.router.clone()
    }

    /// Passes the metrics of one exporter or component through `rewrite`. Only the first call counts.
    pub fn rewrite(&self, name: &'static str, rewrite: impl Rewrite) {
        self.shared.rewriter.get_or_init(|| Rewriter::new(name, rewrite));
    }

    /// For a node's port. Only the first call counts.
    pub fn set_fallback(&self, fallback: Fallback) {
        self.shared.fallback.get_or_init(|| fallback);
    }

    /// Replaces what can be scraped.
    pub fn set_table(&self, table: ScrapeTable) {
        *self.shared.table.write().unwrap_or_else(PoisonError::into_inner) = table;
    }

    /// Replaces what can be scraped below `/exporters/`.
    pub fn set_exporters(&self, exporters: BTreeMap<String, LocalTarget>) {
        self.shared.table.write().unwrap_or_else(PoisonError::into_inner).exporters = exporters;
    }

    /// When each current exporter was first scraped by this process.
    #[must_use]
    pub fn first_scrapes(&self) -> BTreeMap<String, UnixMs> {
        let table = self.shared.table.read().unwrap_or_else(PoisonError::into_inner);
        let mut scraped = self.shared.scraped.write().unwrap_or_else(PoisonError::into_inner);
        // An exporter that comes back under the same name counts as new.
        scraped.retain(|name, _| table.exporters.contains_key(name));
        scraped.clone()
    }

    /// The current exporters whose last scrape ran out of time. They are still waiting, and have logged no error.
    #[must_use]
    pub fn late_exporters(&self) -> BTreeSet<String> {
        let table = self.shared.table.read().unwrap_or_else(PoisonError::into_inner);
        let mut late = self.shared.late.write().unwrap_or_else(PoisonError::into_inner);
        late.retain(|name| table.exporters.contains_key(name));
        late.clone()
    }

    /// Uses a renewed certificate for new connections.
    ///
    /// # Errors
    /// The identity is unusable; the old one stays.
    pub fn set_identity(&self, identity: &Identity) -> Result<(), TlsError> {
        let config = Arc::new(config(identity)?);
        *self.shared.tls.write().unwrap_or_else(PoisonError::into_inner) = config;
        Ok(())
    }
}

fn config(identity: &Identity) -> Result<ServerConfig, TlsError> {
    // Hosts are scraped, but may not scrape.
    identity.server_config(|holder| !matches!(holder, Holder::Host(_)))
}

async fn accept_loop(
    listener: TcpListener,
    shared: Arc<Shared>,
    router: Router,
    shutdown: Shutdown,
) {
    let handshakes = Arc::new(Semaphore::new(MAX_HANDSHAKES));
    loop {
        let accepted = tokio::select! {
            () = shutdown.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        let tcp = match accepted {
            Ok((tcp, _)) => tcp,
            Err(error) => {
                warn!(%error, "cannot accept on the scrape port");
                sleep(Duration::from_millis(100)).await;
                continue;
            }
        };
        let Ok(permit) = Arc::clone(&handshakes).try_acquire_owned() else { continue };
        let tls = Arc::clone(&shared.tls.read().unwrap_or_else(PoisonError::into_inner));
        let router = router.clone();
        let shutdown = shutdown.clone();
        tokio::spawn(async move {
            let _ = tcp.set_nodelay(true);
            match handshake(tls, tcp).await {
                Ok(stream) => {
                    drop(permit);
                    serve_http(stream, router, &shutdown).await;
                }
                Err(reason) => debug!(reason, "no handshake on the scrape port"),
            }
        });
    }
}

async fn handshake(
    tls: Arc<ServerConfig>,
    tcp: TcpStream,
) -> Result<tokio_rustls::server::TlsStream<TcpStream>, String> {
    timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls).accept(tcp))
        .await
        .map_err(|_| "too slow".to_owned())?
        .map_err(|error| super::tls::explain(&error))
}

async fn component(
    State(shared): State<Arc<Shared>>,
    Path(name): Path<String>,
    mut request: Request,
) -> Response {
    if name == "watchkeep" {
        return ([(header::CONTENT_TYPE, METRICS_TYPE)], (shared.own)()).into_response();
    }
    let (target, may_be_elsewhere) = {
        let table = shared.table.read().unwrap_or_else(PoisonError::into_inner);
        (table.components.get(&name).cloned(), table.elsewhere.contains(&name))
    };
    let rewriter = shared.rewriter.get().filter(|it| it.name == name);
    let accepts_gzip = rewriter.is_some_and(|it| it.begin(&mut request));
    let response = scrape(target, &name, request).await;
    if may_be_elsewhere && response.status() == StatusCode::BAD_GATEWAY {
        return ([(header::CONTENT_TYPE, METRICS_TYPE)], "").into_response();
    }
    match rewriter.filter(|_| response.status().is_success()) {
        Some(rewriter) => rewriter.respond(response.into_body(), accepts_gzip).await,
        None => response,
    }
}

async fn exporter(
    State(shared): State<Arc<Shared>>,
    Path(name): Path<String>,
    request: Request,
) -> Response {
    let own = |request| own_exporter(&shared, name.clone(), request);
    match shared.fallback.get() {
        Some(fallback) => Box::pin(Box::pin(fallback.scrape(&name, request, own))).await,
        None => own(request).await,
    }
}

async fn own_exporter(shared: &Shared, name: String, mut request: Request) -> Response {
    let target = {
        let table = shared.table.read().unwrap_or_else(PoisonError::into_inner);
        table.exporters.get(&name).cloned()
    };
    if target.is_none() {
        let inner = Arc::clone(&shared.inner);
        let name = name.clone();
        if let Ok(Some(text)) = tokio::task::spawn_blocking(move || inner(&name)).await {
            return ([(header::CONTENT_TYPE, METRICS_TYPE)], text).into_response();
        }
    }
    let rewriter = shared.rewriter.get().filter(|it| it.name == name);
    let accepts_gzip = rewriter.is_some_and(|it| it.begin(&mut request));
    let deadline = Deadline::of(&request);
    let response = tokio::select! {
        biased;
        response = scrape(target, &name, request) => response,
        late = deadline.passed() => {
            shared.late.write().unwrap_or_else(PoisonError::into_inner).insert(name.clone());
            return late;
        }
    };
    shared.late.write().unwrap_or_else(PoisonError::into_inner).remove(&name);
    if response.status() == StatusCode::INTERNAL_SERVER_ERROR {
        return explain(response, &name, deadline.may_be_unreadable()).await;
    }
    if response.status().is_success() {
        shared.note_scrape(name);
        if let Some(rewriter) = rewriter {
            return rewriter.respond(response.into_body(), accepts_gzip).await;
        }
    }
    response
}

/// Prometheus keeps only the status of an exporter's error, so its text is read here.
async fn explain(response: Response, name: &str, may_be_unreadable: bool) -> Response {
    let (mut parts, body) = response.into_parts();
    let Ok(body) = to_bytes(body, MAX_ERROR_BYTES).await else {
        return parts.status.into_response();
    };
    let error = String::from_utf8_lossy(&body);
    if refused_login::is_in(&error) {
        parts.status = StatusCode::FORBIDDEN;
    } else if let Some(error) = unreadable::repeated_series(&error).filter(|_| may_be_unreadable) {
        warn!(exporter = name, error, "its metrics are invalid");
        return unreadable::response(parts.status);
    }
    Response::from_parts(parts, Body::from(body))
}

impl Shared {
    fn note_scrape(&self, name: String) {
        let scraped = self.scraped.read().unwrap_or_else(PoisonError::into_inner);
        let is_first = !scraped.contains_key(&name);
        drop(scraped);
        if is_first {
            let mut scraped = self.scraped.write().unwrap_or_else(PoisonError::into_inner);
            scraped.entry(name).or_insert_with(|| UnixMs(now_unix_ms()));
        }
    }
}

/// Passes the query on, since exporters select collectors by it.
async fn scrape(target: Option<LocalTarget>, name: &str, mut request: Request) -> Response {
    let Some(target) = target else {
        return (StatusCode::NOT_FOUND, format!("nothing called {name} is scraped here"))
            .into_response();
    };
    let query = request.uri().query().map(|query| format!("/?{query}"));
    let Ok(uri) = query.as_deref().unwrap_or("/").parse::<Uri>() else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    *request.uri_mut() = uri;
    match target.send(request).await {
        Ok(response) => response,
        Err(error) => (StatusCode::BAD_GATEWAY, format!("{name}: {error}")).into_response(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_a_refused_snmp_login_and_a_repeated_series_change_an_error() {
        let snmp = |cause: &str| {
            format!(r#"Desc{{fqName: "snmp_error"}}: error getting target 10.0.9.1: {cause}"#)
        };
        let refused = snmp("incoming packet is not authentic, discarding");
        let repeated =
            "* collected metric lag was collected before with the same name and label values";
        for (body, may_be_unreadable, expected) in [
            (refused.clone(), true, 403),
            (snmp("request timeout (after 3 retries)"), true, 500),
            ("another exporter: unknown username".to_owned(), true, 500),
            (refused.repeat(1_000), true, 500),
            (repeated.to_owned(), false, 500),
            (repeated.to_owned(), true, 200),
        ] {
            let response = (StatusCode::INTERNAL_SERVER_ERROR, body).into_response();
            assert_eq!(explain(response, "x", may_be_unreadable).await.status(), expected);
        }
    }
}
