//! One node's decisions, minute by minute, without anybody who sends.

use super::{Memory, Shared, body};
use crate::{
    cluster::{Cluster as _, Rows as _},
    episodes::{draft::Draft, firings::Table, plan::Authority, submission::split},
    intake::payload::parse,
    record::{
        delivery::Delivery,
        handling::{Act, ActionRequest, Handling, Person, firing, read},
    },
};
use std::{sync::Arc, time::Duration};
use watchkeep_channel::{alert::Fingerprint, message::NotificationKind};
use watchkeep_model::UnixMs;
use watchkeep_store::command::{Change, Precondition, Space};

const BEGIN: u64 = 1_800_000_000_000;

pub(crate) fn at(minute: u64) -> UnixMs {
    UnixMs(BEGIN + minute * 60_000)
}

pub(crate) fn person(id: &str) -> Person {
    Person { id: id.to_owned(), name: id.to_uppercase() }
}

pub(crate) fn act(by: &str, minute: u64, request: ActionRequest) -> Act {
    Act { by: person(by), at: at(minute), request, text: String::new() }
}

pub(crate) const TAKE: ActionRequest = ActionRequest::Take { over: false };

/// The fingerprint of the alert `X`.
pub(crate) fn x() -> Fingerprint {
    parse(&body(&[("X", "firing", 0)], ""), UnixMs(u64::MAX >> 1)).unwrap().alerts[0].fingerprint
}

pub(crate) struct Decisions(pub(crate) Arc<Memory>);

impl Decisions {
    pub(crate) fn new(declared: watchkeep_model::fixture::Declared) -> Self {
        Self(Memory::node(&Shared::new(declared), 1))
    }

    async fn write(&self, conditions: Vec<Precondition>, changes: Vec<Change>) {
        self.0.write("test", conditions, changes, Duration::from_secs(1)).await.unwrap();
    }

    /// The notifications for `ops` when Alertmanager reports `status` for `X` at `minute`.
    pub(crate) async fn post(
        &self,
        status: &str,
        began: u64,
        minute: u64,
    ) -> Vec<NotificationKind> {
        self.post_to("ops", status, began, minute).await
    }

    pub(crate) async fn post_to(
        &self,
        receiver: &str,
        status: &str,
        began: u64,
        minute: u64,
    ) -> Vec<NotificationKind> {
        let mut webhook = parse(&body(&[("X", status, 0)], ""), UnixMs(u64::MAX >> 1)).unwrap();
        let alert = &mut webhook.alerts[0];
        alert.starts_at = at(began);
        alert.ends_at = alert.ends_at.map(|_| at(minute));
        let part = split(receiver, webhook, at(minute)).remove(0);
        let authority = Authority::Table { table: &Table::default(), is_retry: false };
        let draft = Draft::new(&*self.0, &self.0.state(), [(&part, authority)]).unwrap();
        let (conditions, changes) = draft.changes(false);
        self.write(conditions, changes).await;
        draft.deliveries.iter().map(|delivery| delivery.about).collect()
    }

    /// Somebody does something about `X`.
    pub(crate) async fn act(&self, act: Act, began: u64) {
        let read = read(&*self.0, x()).unwrap();
        let revision = read.as_ref().map(|(revision, _)| *revision);
        let firing = firing(&*self.0, x(), at(began)).unwrap();
        let mut handling = Handling::of(read.map(|(_, handling)| handling), firing, act.at);
        assert_eq!(handling.act(&act), Ok(true));
        let (condition, change) = handling.write(x(), revision);
        self.write(vec![condition], vec![change]).await;
    }

    /// The queued notifications, sorted by receiver.
    pub(crate) fn queued(&self) -> Vec<(String, NotificationKind)> {
        let rows = self.0.rows(Space::Delivery, &[], 100).unwrap();
        let deliveries = rows.iter().map(|(.., row)| serde_json::from_slice::<Delivery>(row));
        let mut queued: Vec<_> =
            deliveries.map(|it| it.unwrap()).map(|it| (it.receiver, it.about)).collect();
        queued.sort();
        queued
    }
}
