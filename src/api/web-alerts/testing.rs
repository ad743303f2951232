//! A notifier with one receipt and two alerts, which sends nothing.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::notifier::{IntakeResponse, Notify};
use axum::body::Bytes;
use futures_util::{FutureExt as _, StreamExt as _, future::BoxFuture};
use watchkeep_base::redact::Secret;
use watchkeep_channel::{alert::Fingerprint, cause::Cause};
use watchkeep_model::{
    Kind, UnixMs,
    resource::{Declared, Key},
    secret::Giver,
};
use watchkeep_notify::{
    Inbound,
    receipt::{
        Filter,
        tally::{Fate, Sums, Tally},
        {self},
    },
    record::{delivery::DeliveryId, episode::Episode},
    secret::{
        SecretError, {self},
    },
    sending::{
        push::{Push, PushError, Pushed},
        test_send::{TestAttempt, TestError, TestResult},
    },
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

pub struct FakeNotify;

impl Notify for FakeNotify {
    fn accept(&self, inbound: Inbound) -> BoxFuture<'_, IntakeResponse> {
        async move {
            let Inbound { receiver, sender, encoding, body } = inbound;
            let chunks: Vec<Bytes> = body.map(|chunk| chunk.unwrap()).collect().await;
            let body = chunks.concat();
            let status = match (encoding, body.first()) {
                (Some(_), _) => 415,
                (None, Some(b'{')) if body.len() > 1 << 20 => 413,
                (None, Some(b'{')) => 200,
                _ => 400,
            };
            IntakeResponse {
                status,
                text: format!("{receiver} from {sender}: {} bytes", body.len()),
            }
        }
        .boxed()
    }

    fn receipts(
        &self,
        filter: &Filter,
        _: Option<DeliveryId>,
        _: usize,
    ) -> Result<receipt::Page, StoreError> {
        let fingerprint = filter.fingerprint.map(|fingerprint| fingerprint.to_string());
        let receipt = a_receipt(&fingerprint.unwrap_or_default());
        let is_any = filter.projects.is_none() && filter.labels.is_empty();
        let is_visible = is_any || filter.matches(&receipt);
        Ok(receipt::Page {
            receipts: if is_visible { vec![receipt] } else { Vec::new() },
            next: None,
        })
    }

    fn receipt(&self, id: DeliveryId) -> Result<Option<receipt::Receipt>, StoreError> {
        Ok((id.0 == 7).then(|| a_receipt("")))
    }

    fn tally(&self, since: UnixMs) -> Result<Tally, StoreError> {
        let notified: Fingerprint = "00000000000000f1".parse().unwrap();
        let sums = |delivered, failed| Sums { delivered, failed, pending: 0 };
        Ok(Tally {
            since,
            by_project: [("shop".to_owned(), sums(7, 1)), ("lab".to_owned(), sums(3, 0))].into(),
            fates: [(notified, Fate::Notified)].into(),
        })
    }

    fn episodes(&self, fingerprint: Fingerprint) -> Result<Vec<Episode>, StoreError> {
        Ok(match fingerprint.0 {
            0xf1 | 0xf9 => vec![an_episode()],
            0xfa => vec![an_open_episode()],
            _ => Vec::new(),
        })
    }

    fn push(&self, push: Push) -> BoxFuture<'_, Result<Pushed, PushError>> {
        let repeated = push.key.as_deref() == Some("again");
        let result = match push.title.as_str() {
            "reused" => Err(PushError::Reused),
            _ => Ok(Pushed { id: Fingerprint(0xfb), repeated }),
        };
        async move { result }.boxed()
    }

    fn test(
        &self,
        attempt: TestAttempt,
        by: &str,
    ) -> BoxFuture<'_, Result<Vec<TestResult>, TestError>> {
        let result = match attempt {
            TestAttempt::Receiver(name) => Err(TestError::Missing(format!("receiver `{name}`"))),
            TestAttempt::Channel(channel) => Ok(vec![TestResult {
                channel,
                kind: "mail".into(),
                to: "ops@example.org".into(),
                ok: false,
                answer: format!("550 no such user ({by})"),
                cause: Some(Cause::Recipient),
                said: "550 no such user".into(),
                took_ms: 12,
            }]),
        };
        async move { result }.boxed()
    }

    fn put_secret(
        &self,
        name: &str,
        value: &Secret<String>,
        by: &str,
    ) -> Result<(Precondition, Change), SecretError> {
        if value.expose().is_empty() {
            return Err(SecretError::Length);
        }
        let key = Key { kind: Kind::Secret, name: name.parse().unwrap() };
        let giver = Giver { actor: by.to_owned(), project: None };
        // Reversing the text is enough for a test to see where a value leaks.
        let sealed = value.expose().chars().rev().collect();
        let row = secret::row(UnixMs(1), sealed, giver);
        let row = Change::PutRow(Space::Secret, name.to_owned().into(), row);
        Ok((Precondition::Exists(key), row))
    }

    fn first_secret(
        &self,
        secret: &Declared,
        at: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError> {
        if value.expose().is_empty() {
            return Err(SecretError::Length);
        }
        let project = secret.spec["project"].as_str().map(str::to_owned);
        let giver = Giver { actor: by.to_owned(), project };
        let row = secret::row(at, value.expose().chars().rev().collect(), giver);
        Ok(Change::PutRow(Space::Secret, secret.name.to_string().into(), row))
    }
}

/// A receipt that names this alert.
fn a_receipt(fingerprint: &str) -> receipt::Receipt {
    serde_json::from_value(serde_json::json!({
        "v": 1, "id": "00000000000000000000000000000007", "created": "2026-01-01T00:00:01Z",
        "ended": "2026-01-01T00:00:03Z", "receiver": "ops", "channel": "mail", "kind": "mail",
        "to": "ops@example.org", "about": "firing", "state": "accepted", "n_attempts": 1,
        "alerts": [{"fingerprint": if fingerprint.is_empty() { "00000000000000f1" } else { fingerprint },
                    "episode": 1, "status": "firing",
                    "labels": {"alertname": "DiskFull", "severity": "critical"}}],
        "attempts": [{"n": 1, "at": "2026-01-01T00:00:02Z", "node": "1", "term": 1,
                      "outcome": {"class": "accepted", "reason": "250 queued", "took_ms": 9}}],
    }))
    .unwrap()
}

/// The episode of a resolved alert.
fn an_episode() -> Episode {
    serde_json::from_value(serde_json::json!({
        "v": 1,
        "span": {"number": 1, "starts_at": "2026-01-01T00:00:00Z",
                 "ends_at": "2026-01-01T01:00:00Z", "floor": null,
                 "closed_at": "2026-01-01T01:00:01Z", "seen_at": "2026-01-01T00:00:00Z"},
        "alert": {"fingerprint": "00000000000000f9", "status": "resolved",
                  "labels": {"alertname": "DiskFull", "project": "shop"},
                  "starts_at": "2026-01-01T00:00:00Z"},
        "told": {"ops": {"firing": "2026-01-01T00:00:01Z"}},
    }))
    .unwrap()
}

/// The episode of a firing alert.
fn an_open_episode() -> Episode {
    let mut episode = an_episode();
    episode.alert.fingerprint = Fingerprint(0xfa);
    episode.failing_since = Some(watchkeep_model::UnixMs(episode.span.starts_at.0 - 120_000));
    episode.alert.annotations = [("summary".to_owned(), "<b>db-01</b> is full".to_owned())].into();
    (episode.span.ends_at, episode.span.closed_at) = (None, None);
    episode
}
