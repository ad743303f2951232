//! What the routes need from the notifier.

use futures_util::future::BoxFuture;
use std::{any::Any, sync::Arc};
use watchkeep_base::redact::Secret;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_model::{UnixMs, resource::Declared};
use watchkeep_notify::{
    Inbound,
    receipt::{
        Filter,
        tally::Tally,
        {self},
    },
    record::{delivery::DeliveryId, episode::Episode, person::is_subscription},
    secret::SecretError,
    sending::{
        push::{Push, PushError, Pushed},
        test_send::{TestAttempt, TestError, TestResult},
    },
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition},
};
use watchkeep_web::deps::Deps;

/// The value of [`Deps::notifier`].
pub fn handle(notifier: Arc<dyn Notify>) -> Arc<dyn Any + Send + Sync> {
    Arc::new(notifier)
}

#[must_use]
pub fn of(deps: &Deps) -> &Arc<dyn Notify> {
    deps.notifier.downcast_ref().expect("it was made by `notifier::handle`")
}

/// An alert's receipts, newest first. Those of subscribers come on top of `limit`, so that they crowd out no others.
///
/// # Errors
/// The storage failed.
pub fn alert_receipts(
    deps: &Deps,
    alert: Fingerprint,
    before: Option<DeliveryId>,
    limit: usize,
) -> Result<Vec<receipt::Receipt>, StoreError> {
    let all = Filter { fingerprint: Some(alert), ..Filter::default() };
    let mut receipts = of(deps).receipts(&all, before, limit)?.receipts;
    if receipts.len() >= limit {
        receipts.retain(|it| is_subscription(&it.receiver));
        receipts.extend(of(deps).receipts(&Filter::routed(alert), before, limit)?.receipts);
        receipts.sort_by_key(|it| std::cmp::Reverse(it.created));
    }
    Ok(receipts)
}

/// The response of the alert intake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntakeResponse {
    /// 200 once durable, 400 for a body that is not a webhook, 413 and 415 for its size or encoding,
    /// 503 when it could not be stored anywhere.
    pub status: u16,
    /// For the sender's log.
    pub text: String,
}

/// The notifier, as the routes use it.
pub trait Notify: Send + Sync + 'static {
    /// Accepts a webhook of Alertmanager, reading the body only up to its limit.
    fn accept(&self, inbound: Inbound) -> BoxFuture<'_, IntakeResponse>;

    /// Reads receipts older than `before`, newest first.
    fn receipts(
        &self,
        filter: &Filter,
        before: Option<DeliveryId>,
        limit: usize,
    ) -> Result<receipt::Page, StoreError>;

    /// One receipt, also of a message that is still queued.
    fn receipt(&self, id: DeliveryId) -> Result<Option<receipt::Receipt>, StoreError>;

    /// Counts the outcomes of the notifications queued at `since` or later. Blocking.
    fn tally(&self, since: UnixMs) -> Result<Tally, StoreError>;

    /// The latest episodes of an alert, latest first.
    fn episodes(&self, fingerprint: Fingerprint) -> Result<Vec<Episode>, StoreError>;

    /// Queues a program's message durably.
    fn push(&self, push: Push) -> BoxFuture<'_, Result<Pushed, PushError>>;

    /// Sends a test message and waits for the results.
    fn test(
        &self,
        attempt: TestAttempt,
        by: &str,
    ) -> BoxFuture<'_, Result<Vec<TestResult>, TestError>>;

    /// Builds the write that sets a secret's value, and records the user `by` as its author.
    ///
    /// # Errors
    /// There is no such secret, or the value cannot be stored.
    fn put_secret(
        &self,
        name: &str,
        value: &Secret<String>,
        by: &str,
    ) -> Result<(Precondition, Change), SecretError>;

    /// Builds the change that gives a new secret its first value, and records the user `by` as its author. It must be
    /// part of the write that declares the secret at the time `at`.
    fn first_secret(
        &self,
        secret: &Declared,
        at: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError>;
}
