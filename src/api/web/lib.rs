//! What all routes of the public server share.
//!
//! ```text
//! listener ─► context (request id, index, problems, log) ─► router ─► guard (authentication,
//!                                                policy, same origin) ─► handler ─► Deps
//! ```
//!
//! Invariants: no route without a declared [`Policy`](watchkeep_access::Policy); no error leaves without a
//! code and a request id; nothing is served from a path that a client chose (assets are embedded, the
//! proxy has an allow-list). The server responds from the start of a node on: until the cluster is formed,
//! routes that need the store return 503 and say what formation is waiting for.
//!
//! The routes are in the `api-*` crates. `app` builds an [`AppState`], serves the router of `watchkeep-api` with
//! [`listener`], and calls [`AppState::open`] once the store is there.

pub mod auth;
pub mod brand;
pub mod cache;
pub mod change;
mod consistency;
pub mod consul_compat;
pub mod context;
pub mod deps;
pub mod error;
pub mod error_format;
pub mod extract;
mod guard;
pub mod history;
pub mod language;
pub mod latency;
pub mod lenient;
pub mod list;
pub mod listener;
mod narrowing;
pub mod observed;
pub mod open;
pub mod origin;
pub mod own_url;
pub mod preferences;
pub mod proxies;
pub mod route;
pub mod router;
pub mod socket;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;

use deps::Deps;
use error::Problem;
use std::{
    any::{Any, TypeId},
    collections::HashMap,
    sync::{Arc, Mutex, OnceLock, PoisonError},
};
use tokio::sync::watch;
use watchkeep_access::{audit::refusals::Refusals, catch_up::CatchUp};

/// What the server knows before the cluster is formed.
#[derive(Debug, Clone)]
pub struct Settings {
    /// Version of this binary.
    pub version: String,
    /// The public port uses TLS.
    pub tls: bool,
    /// Path prefix with a slash at both ends; `/` for none.
    pub base_path: String,
    /// Our own user id: it and root are admins over the socket.
    pub own_uid: u32,
    /// Whether to send HSTS. Only with a certificate that browsers trust by themselves: with one of the cluster's own
    /// CA nobody could click past the warning any more, and a new CA would lock everybody out.
    pub hsts: bool,
    /// The trusted proxies, whose `X-Forwarded-*` headers are believed.
    pub proxies: proxies::Proxies,
    /// The product's name and logo.
    pub brand: brand::Brand,
    /// Alerts go to the site's own Alertmanager, and none of ours runs.
    pub own_alertmanager: bool,
}

impl Settings {
    /// Name of the session cookie: the stricter one where browsers accept it.
    #[must_use]
    pub fn cookie_name(&self) -> &'static str {
        if self.is_strict() { "__Host-wk" } else { "wk_session" }
    }

    /// Name of the cookie that holds the state of a pending OpenID sign-in.
    #[must_use]
    pub fn oidc_cookie_name(&self) -> &'static str {
        if self.is_strict() { "__Host-wk-oidc" } else { "wk_oidc" }
    }

    /// Name of the cookie that marks a browser from which the account has signed in before.
    #[must_use]
    pub fn device_cookie_name(&self) -> &'static str {
        if self.is_strict() { auth::STRICT_DEVICE_COOKIE } else { auth::DEVICE_COOKIE }
    }

    fn is_strict(&self) -> bool {
        self.tls && self.base_path == "/"
    }
}

/// The server's shared state. Cheap to clone.
#[derive(Clone)]
pub struct AppState {
    inner: Arc<Inner>,
}

struct Inner {
    settings: Settings,
    formation: watch::Receiver<String>,
    deps: OnceLock<Deps>,
    closed: OnceLock<String>,
    refusals: Arc<Refusals>,
    catch_up: CatchUp,
    caches: Mutex<HashMap<TypeId, Arc<dyn Any + Send + Sync>>>,
}

impl AppState {
    /// The state before the cluster is formed. `formation` says what that is waiting for.
    #[must_use]
    pub fn new(settings: Settings, formation: watch::Receiver<String>) -> Self {
        let inner = Inner {
            settings,
            formation,
            deps: OnceLock::new(),
            closed: OnceLock::new(),
            refusals: Arc::default(),
            catch_up: CatchUp::default(),
            caches: Mutex::default(),
        };
        Self { inner: Arc::new(inner) }
    }

    /// The cluster is formed and the store open. A second call changes nothing.
    pub fn open(&self, deps: Deps) {
        let _ = self.inner.deps.set(deps);
    }

    /// The node was removed from its cluster: from now on requests get 503 with this reason.
    pub fn close(&self, reason: &str) {
        let _ = self.inner.closed.set(reason.to_owned());
    }

    #[must_use]
    pub fn settings(&self) -> &Settings {
        &self.inner.settings
    }

    /// Refused requests that have not been written to the audit yet.
    #[must_use]
    pub fn refusals(&self) -> &Arc<Refusals> {
        &self.inner.refusals
    }

    /// Lets this node catch up before it refuses a credential that another node may just have created.
    pub(crate) fn catch_up(&self) -> &CatchUp {
        &self.inner.catch_up
    }

    /// The server's one value of a handler's type, made on first use: this crate need not know the handlers.
    #[must_use]
    pub fn cache<T: Any + Default + Send + Sync>(&self) -> Arc<T> {
        let mut caches = self.inner.caches.lock().unwrap_or_else(PoisonError::into_inner);
        let cache = caches.entry(TypeId::of::<T>()).or_insert_with(|| Arc::new(T::default()));
        cache.clone().downcast().expect("stored under the id of its type")
    }

    /// The progress of formation, as text for users.
    #[must_use]
    pub fn formation(&self) -> String {
        self.inner.formation.borrow().clone()
    }

    /// The handles of the formed node.
    ///
    /// # Errors
    /// 503 before [`AppState::open`] and after [`AppState::close`].
    pub fn deps(&self) -> Result<&Deps, Problem> {
        let unavailable = axum::http::StatusCode::SERVICE_UNAVAILABLE;
        if let Some(reason) = self.inner.closed.get() {
            return Err(Problem::new(unavailable, "WK-2035", reason.clone()));
        }
        self.inner.deps.get().ok_or_else(|| {
            let detail = format!("the cluster is not formed yet: {}", self.formation());
            Problem::new(unavailable, "WK-2031", detail).retry(1)
        })
    }
}
