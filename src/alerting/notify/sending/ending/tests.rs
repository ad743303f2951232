use super::*;
use crate::{
    cluster::{Cluster, Rows as _},
    content::link::Signer,
    flow_tests::{declared, tuning},
    receipt::{Receipts, episodes},
    sending::sender::Sender,
    testing::decisions::{Decisions, at},
};
use bytes::Bytes;
use std::sync::Arc;
use watchkeep_base::redact::Secret;
use watchkeep_channel::{Channels, alert::Severity};
use watchkeep_egress::outgoing::{Lookup, LookupError, SecretValue};
use watchkeep_model::{NodeId, secret::ReadSecretError};

/// The sending state of node 1 as leader.
fn sending(cluster: Arc<dyn Cluster>) -> SendingTerm {
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Err(LookupError::NoAddress) }));
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    let sender = Sender {
        cluster,
        channels: Arc::new(Channels::new(lookup, secrets)),
        metrics: Arc::default(),
        tuning: tuning(),
        signer: Signer::new(Secret::new(Vec::new())),
        graphs: Arc::default(),
        describer: crate::content::describe::Describer::default(),
        leading: Arc::default(),
    };
    let fence = Precondition::Row(Space::Lease, Bytes::from_static(b"fence"), None);
    SendingTerm::new(&sender, 1, fence)
}

#[tokio::test]
async fn a_delivery_merged_before_it_is_tried_shows_no_attempt() {
    let decisions = Decisions::new(declared(&[("hook", "http://127.0.0.1:1/".to_owned())]));
    decisions.post("firing", 0, 1).await;
    decisions.post("resolved", 0, 2).await;
    let rows = decisions.0.rows(Space::Delivery, &[], 10).unwrap();
    let read = |(_, revision, row): &(Bytes, Revision, Bytes)| {
        (serde_json::from_slice::<Delivery>(row).unwrap(), *revision)
    };
    let (sent, revision) = read(&rows[0]);
    let (mut waits, _) = read(&rows[1]);
    let sending = sending(decisions.0.clone());
    // The first attempt is stored with a delivery that can go at once.
    waits.begin(at(2), NodeId(1), 1);
    decisions.0.shared.put(Change::PutRow(Space::Delivery, waits.id.key(), encode(&waits)));
    sending.note_begun(&[waits.id]);
    sending.queue().put(waits.clone(), Revision(1), Severity::Warning);

    let episodes = episodes(&*decisions.0, &sent).unwrap();
    finish(&sending, &sent, revision, &episodes, State::Delivered, String::new()).await;
    let receipt = Receipts::new(decisions.0.clone()).one(waits.id).unwrap().unwrap();
    assert_eq!((receipt.state, receipt.n_attempts, receipt.attempts), (State::Merged, 0, vec![]));
}

#[test]
fn an_attempt_that_nobody_ended_is_uncertain_once_its_message_is() {
    let mut delivery =
        crate::audience::destination::Destination::default().delivery("ops", Vec::new(), at(1));
    delivery.begin(at(1), NodeId(1), 1);
    let receipt = ended(Receipt::of(&delivery, &[], State::Merged, String::new()));
    let outcome = receipt.attempts[0].outcome.as_ref().unwrap();
    assert_eq!((outcome.class, outcome.cause), (Class::Unknown, Some(Cause::Stopped)));
}
