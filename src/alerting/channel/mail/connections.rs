//! The limit of connections belongs to an account at a server, however many channels use it.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError, Weak},
};
use tokio::sync::Semaphore;

/// Microsoft 365 allows no more.
const MAX_CONNECTIONS: usize = 3;

/// One semaphore for each account that an open channel uses.
static LIMITS: Mutex<BTreeMap<String, Weak<Semaphore>>> = Mutex::new(BTreeMap::new());

/// An account is the same on all ports of its server. Without an account, host and port are the key.
pub(super) fn limit(host: &str, port: u16, username: Option<&str>) -> Arc<Semaphore> {
    let key = username.map_or_else(|| format!("{host}:{port}"), |user| format!("{user}@{host}"));
    let mut limits = LIMITS.lock().unwrap_or_else(PoisonError::into_inner);
    limits.retain(|_, limit| limit.strong_count() > 0);
    let known = limits.entry(key.to_lowercase()).or_default();
    known.upgrade().unwrap_or_else(|| {
        let limit = Arc::new(Semaphore::new(MAX_CONNECTIONS));
        *known = Arc::downgrade(&limit);
        limit
    })
}
