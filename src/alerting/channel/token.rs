//! Caches access tokens, which are obtained with a secret and last for hours. A token is renewed before it expires,
//! or once if it is rejected early. Concurrent senders wait for the same request, so the service is asked once.

use crate::outcome::{Class, Outcome};
use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};
use tokio::{sync::Mutex, time::Instant};
use watchkeep_base::redact::Secret;

/// How long a rejection is cached. Services lock out clients that keep trying a wrong secret.
const REJECTION_TTL: Duration = Duration::from_secs(60);

/// A token as the service issues it.
pub(super) struct TokenGrant {
    pub(super) token: String,
    /// Its lifetime from now.
    pub(super) seconds: u64,
}

/// A token in use.
#[derive(Clone)]
pub(super) struct AccessToken {
    pub(super) token: Secret<String>,
    /// Counts the token requests. The value cannot identify a token, since a service may issue the same one again.
    pub(super) generation: u64,
}

/// The latest token, shared by all messages of a channel.
#[derive(Default)]
pub(super) struct Tokens {
    /// [`CachedToken::generation`], readable without the lock.
    latest: AtomicU64,
    cached: Mutex<CachedToken>,
}

#[derive(Default)]
struct CachedToken {
    /// The request that obtained it, which includes the secret.
    key: Secret<String>,
    result: Option<Result<AccessToken, Outcome>>,
    until: Option<Instant>,
    generation: u64,
}

impl Tokens {
    /// The cached token for `key`. Awaits `request` for a new one if there is none, or if the cached generation is
    /// the one that was `refused`.
    pub(super) async fn get(
        &self,
        key: Secret<String>,
        refused: Option<u64>,
        request: impl Future<Output = Result<TokenGrant, Outcome>> + Send,
    ) -> Result<AccessToken, Outcome> {
        let before = self.latest.load(Ordering::Acquire);
        let mut cached = self.cached.lock().await;
        // A result that arrived while we waited for the lock is used too, even a temporary failure.
        let is_new =
            cached.generation > before || cached.until.is_some_and(|until| Instant::now() < until);
        let is_same = cached.key.expose() == key.expose();
        let is_usable = is_new && is_same && refused != Some(cached.generation);
        if let Some(result) = cached.result.as_ref().filter(|_| is_usable) {
            return result.clone();
        }
        let response = request.await;
        let ttl = match &response {
            Ok(granted) => Duration::from_secs(granted.seconds) * 4 / 5,
            Err(refusal) if refusal.class == Class::Rejected => REJECTION_TTL,
            Err(_) => Duration::ZERO,
        };
        let generation = cached.generation + 1;
        let result =
            response.map(|granted| AccessToken { token: Secret::new(granted.token), generation });
        *cached = CachedToken {
            key,
            result: Some(result.clone()),
            until: Some(Instant::now() + ttl),
            generation,
        };
        self.latest.store(generation, Ordering::Release);
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cause::Cause;
    use futures_util::future::join_all;

    struct CountingService {
        tokens: Tokens,
        n_requests: AtomicU64,
    }

    impl CountingService {
        async fn get(&self, secret: &str, refused: Option<u64>) -> Result<AccessToken, Outcome> {
            let request = async {
                let n = self.n_requests.fetch_add(1, Ordering::SeqCst) + 1;
                tokio::task::yield_now().await;
                match secret {
                    "wrong" => {
                        Err(Outcome::with_cause(Class::Rejected, Cause::Credentials, "40001"))
                    }
                    "away" => Err(Outcome::with_cause(Class::Retry, Cause::Busy, "")),
                    _ => Ok(TokenGrant { token: format!("token-{n}"), seconds: 7_200 }),
                }
            };
            self.tokens.get(Secret::new(secret.to_owned()), refused, request).await
        }
    }

    #[tokio::test(start_paused = true)]
    async fn concurrent_senders_share_one_request_and_one_renewal() {
        let service = CountingService { tokens: Tokens::default(), n_requests: AtomicU64::new(0) };
        let all = join_all((0..20).map(|_| service.get("s", None))).await;
        assert!(all.iter().all(|token| token.as_ref().is_ok_and(|token| token.generation == 1)));
        let all = join_all((0..20).map(|_| service.get("s", Some(1)))).await;
        assert!(all.iter().all(|token| token.as_ref().is_ok_and(|token| token.generation == 2)));
        assert_eq!(service.n_requests.load(Ordering::SeqCst), 2);
        // A new token is requested before the old one expires, and for another secret.
        tokio::time::advance(Duration::from_secs(5_800)).await;
        assert_eq!(service.get("s", None).await.unwrap().generation, 3);
        assert_eq!(service.get("other", None).await.unwrap().generation, 4);
    }

    #[tokio::test(start_paused = true)]
    async fn a_rejected_secret_is_not_retried_at_once() {
        let service = CountingService { tokens: Tokens::default(), n_requests: AtomicU64::new(0) };
        for _ in 0..20 {
            assert_eq!(service.get("wrong", None).await.err().unwrap().class, Class::Rejected);
        }
        assert_eq!(service.n_requests.load(Ordering::SeqCst), 1);
        assert!(service.get("right", None).await.is_ok(), "a new value is tried at once");
        for _ in 0..3 {
            assert!(service.get("away", None).await.is_err());
        }
        assert_eq!(service.n_requests.load(Ordering::SeqCst), 5, "who is only busy is asked again");
    }
}
