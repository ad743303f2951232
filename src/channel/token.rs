//! Tokens that calls are made with in place of a secret: had for it, good for hours, renewed before their
//! end, or once when one is refused earlier. Whoever wants one while it is being had waits for it: a
//! service is asked once, however many messages are on their way.

use crate::outcome::{Class, Outcome};
use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};
use tokio::{sync::Mutex, time::Instant};
use watchkeep_base::redact::Secret;

/// So long a refusal is believed. Who asks thousands of times with a wrong secret is locked out there.
const REFUSED: Duration = Duration::from_secs(60);

/// As a service gives it.
pub(super) struct TokenGrant {
    pub(super) token: String,
    /// From now on.
    pub(super) seconds: u64,
}

/// One that is in use.
#[derive(Clone)]
pub(super) struct AccessToken {
    pub(super) token: Secret<String>,
    /// They are counted: a service may give the same one again.
    pub(super) n: u64,
}

/// The latest, for all messages of a channel.
#[derive(Default)]
pub(super) struct Tokens {
    /// [`CachedToken::n`], to be read without waiting.
    latest: AtomicU64,
    held: Mutex<CachedToken>,
}

#[derive(Default)]
struct CachedToken {
    /// What it was had for.
    asked: Secret<String>,
    answer: Option<Result<AccessToken, Outcome>>,
    until: Option<Instant>,
    n: u64,
}

impl Tokens {
    /// One that is good for whoever asks so; by `ask` where there is none yet, or where it is the one
    /// that was `refused`.
    pub(super) async fn get(
        &self,
        asked: Secret<String>,
        refused: Option<u64>,
        ask: impl Future<Output = Result<TokenGrant, Outcome>> + Send,
    ) -> Result<AccessToken, Outcome> {
        let before = self.latest.load(Ordering::Acquire);
        let mut held = self.held.lock().await;
        // What came while this one waited is for it, too, also that nobody answers.
        let is_new = held.n > before || held.until.is_some_and(|until| Instant::now() < until);
        let is_same = held.asked.expose() == asked.expose();
        let is_good = is_new && is_same && refused != Some(held.n);
        if let Some(answer) = held.answer.as_ref().filter(|_| is_good) {
            return answer.clone();
        }
        let given = ask.await;
        let kept = match &given {
            Ok(granted) => Duration::from_secs(granted.seconds) * 4 / 5,
            Err(refusal) if refusal.class == Class::Rejected => REFUSED,
            Err(_) => Duration::ZERO,
        };
        let n = held.n + 1;
        let answer = given.map(|granted| AccessToken { token: Secret::new(granted.token), n });
        *held = CachedToken {
            asked,
            answer: Some(answer.clone()),
            until: Some(Instant::now() + kept),
            n,
        };
        self.latest.store(n, Ordering::Release);
        answer
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cause::Cause;
    use futures_util::future::join_all;

    struct Counted {
        tokens: Tokens,
        asked: AtomicU64,
    }

    impl Counted {
        async fn get(&self, secret: &str, refused: Option<u64>) -> Result<AccessToken, Outcome> {
            let ask = async {
                let n = self.asked.fetch_add(1, Ordering::SeqCst) + 1;
                tokio::task::yield_now().await;
                match secret {
                    "wrong" => {
                        Err(Outcome::with_cause(Class::Rejected, Cause::Credentials, "40001"))
                    }
                    "away" => Err(Outcome::with_cause(Class::Retry, Cause::Busy, "")),
                    _ => Ok(TokenGrant { token: format!("token-{n}"), seconds: 7_200 }),
                }
            };
            self.tokens.get(Secret::new(secret.to_owned()), refused, ask).await
        }
    }

    #[tokio::test(start_paused = true)]
    async fn twenty_who_want_one_cause_one_call_and_so_do_twenty_whose_was_refused() {
        let counted = Counted { tokens: Tokens::default(), asked: AtomicU64::new(0) };
        let all = join_all((0..20).map(|_| counted.get("s", None))).await;
        assert!(all.iter().all(|pass| pass.as_ref().is_ok_and(|pass| pass.n == 1)));
        let all = join_all((0..20).map(|_| counted.get("s", Some(1)))).await;
        assert!(all.iter().all(|pass| pass.as_ref().is_ok_and(|pass| pass.n == 2)));
        assert_eq!(counted.asked.load(Ordering::SeqCst), 2);
        // Before its end, and for another secret, a new one.
        tokio::time::advance(Duration::from_secs(5_800)).await;
        assert_eq!(counted.get("s", None).await.unwrap().n, 3);
        assert_eq!(counted.get("other", None).await.unwrap().n, 4);
    }

    #[tokio::test(start_paused = true)]
    async fn a_wrong_secret_is_not_shown_again_and_again() {
        let counted = Counted { tokens: Tokens::default(), asked: AtomicU64::new(0) };
        for _ in 0..20 {
            assert_eq!(counted.get("wrong", None).await.err().unwrap().class, Class::Rejected);
        }
        assert_eq!(counted.asked.load(Ordering::SeqCst), 1);
        assert!(counted.get("right", None).await.is_ok(), "a new value is tried at once");
        for _ in 0..3 {
            assert!(counted.get("away", None).await.is_err());
        }
        assert_eq!(counted.asked.load(Ordering::SeqCst), 5, "who is only busy is asked again");
    }
}
