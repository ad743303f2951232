//! Makes a running program reload its configuration, and verifies that it did. Prometheus's reload is not atomic,
//! and its success metric was already 1 before the request. So that metric must be 1 **and** the timestamp of the
//! last reload must have advanced.

use std::time::Duration;
use tokio::time::{Instant, sleep};
use watchkeep_observe::{
    exposition::sample,
    http::{LocalError, LocalHttp},
};
use watchkeep_render::Reload;

/// How long the metrics may lag behind the response to the reload request.
const METRICS_LAG: Duration = Duration::from_secs(10);

/// Timeout of the reload request. A Prometheus that 0.4.0 or earlier has started may need two minutes to drop an
/// unreachable remote storage. A rollback would bring that storage back.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(150);

/// Why the changed configuration is not active.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReloadFailure {
    /// The program rejected it, with this message.
    Refused(String),
    /// The program did not respond, or the outcome is unclear. The configuration may well be valid.
    Inconclusive(String),
}

/// Reloads and verifies.
///
/// # Errors
/// The program rejected the configuration, did not respond, or did not load it.
pub async fn reload(http: &LocalHttp, reload: &Reload) -> Result<(), ReloadFailure> {
    reload_within(http, reload, METRICS_LAG).await
}

async fn reload_within(
    http: &LocalHttp,
    reload: &Reload,
    metrics_lag: Duration,
) -> Result<(), ReloadFailure> {
    use ReloadFailure::{Inconclusive, Refused};
    let before = last_reload(http, reload).await.map_err(Inconclusive)?.timestamp;
    http.post_within(&reload.url, RELOAD_TIMEOUT).await.map_err(|error| match error {
        // 502 to 504: the program is unavailable, whatever its configuration is.
        LocalError::Status { status, .. } if !(502..=504).contains(&status) => {
            Refused(chain(&error))
        }
        _ => Inconclusive(chain(&error)),
    })?;
    let deadline = Instant::now() + metrics_lag;
    loop {
        let now = last_reload(http, reload).await.map_err(Inconclusive)?;
        if !now.success {
            return Err(Refused("the program reports that its last reload failed".into()));
        }
        // It moves backwards after the clock was set back.
        if now.timestamp.total_cmp(&before).is_ne() {
            return Ok(());
        }
        if Instant::now() >= deadline {
            return Err(Inconclusive(format!(
                "the program answered the reload but {} did not move",
                reload.timestamp_metric
            )));
        }
        sleep(Duration::from_millis(20)).await;
    }
}

struct LastReload {
    success: bool,
    timestamp: f64,
}

async fn last_reload(http: &LocalHttp, reload: &Reload) -> Result<LastReload, String> {
    let text = http.get(&reload.metrics_url).await.map_err(|error| chain(&error))?;
    let get = |name: &str| {
        sample(&text, name).ok_or_else(|| format!("{} has no {name}", reload.metrics_url))
    };
    Ok(LastReload {
        success: get(&reload.success_metric)? >= 1.0,
        timestamp: get(&reload.timestamp_metric)?,
    })
}

fn chain(error: &dyn std::error::Error) -> String {
    watchkeep_base::error_chain::ErrorChain(error).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::{Router, http::StatusCode, routing::get, routing::post};
    use std::sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    };

    /// A fake program that responds to a reload with `status`, and advances its timestamp by `step`.
    async fn program(status: StatusCode, success: u32, step: u32) -> Reload {
        let timestamp = Arc::new(AtomicU32::new(100));
        let counter = Arc::clone(&timestamp);
        let app = Router::new()
            .route(
                "/-/reload",
                post(move || async move {
                    counter.fetch_add(step, Ordering::SeqCst);
                    (status, "line 3: field bogus not found")
                }),
            )
            .route(
                "/metrics",
                get(move || async move {
                    format!("ok {success}\nat {}\n", timestamp.load(Ordering::SeqCst))
                }),
            );
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let base = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move { axum::serve(listener, app).await });
        Reload {
            url: format!("{base}/-/reload"),
            metrics_url: format!("{base}/metrics"),
            success_metric: "ok".into(),
            timestamp_metric: "at".into(),
        }
    }

    fn http() -> LocalHttp {
        let _ = rustls::crypto::ring::default_provider().install_default();
        LocalHttp::new(watchkeep_base::eventually::PATIENCE, None).unwrap()
    }

    #[tokio::test]
    async fn success_needs_flag_and_moved_timestamp() {
        let good = program(StatusCode::OK, 1, 1).await;
        assert_eq!(reload(&http(), &good).await, Ok(()));
        let failed = program(StatusCode::OK, 0, 1).await;
        assert!(reload(&http(), &failed).await.is_err());
    }

    #[tokio::test]
    async fn a_refusal_has_the_programs_message() {
        let refusing = program(StatusCode::INTERNAL_SERVER_ERROR, 0, 0).await;
        let failure = reload(&http(), &refusing).await.unwrap_err();
        let ReloadFailure::Refused(reason) = failure else { panic!("{failure:?}") };
        assert!(reason.contains("field bogus") && reason.contains("500"), "{reason}");
    }

    #[tokio::test]
    async fn an_unavailable_program_has_not_refused() {
        let starting = program(StatusCode::SERVICE_UNAVAILABLE, 1, 0).await;
        let gone = Reload {
            url: "http://127.0.0.1:1/-/reload".into(),
            ..program(StatusCode::OK, 1, 1).await
        };
        for unavailable in [starting, gone] {
            let failure = reload(&http(), &unavailable).await.unwrap_err();
            assert!(matches!(failure, ReloadFailure::Inconclusive(_)), "{failure:?}");
        }
    }

    #[tokio::test]
    async fn a_reload_without_effect_is_no_success() {
        let ineffective = program(StatusCode::OK, 1, 0).await;
        let failure = reload_within(&http(), &ineffective, Duration::ZERO).await.unwrap_err();
        let ReloadFailure::Inconclusive(reason) = failure else { panic!("{failure:?}") };
        assert!(reason.contains("did not move"), "{reason}");
    }
}
