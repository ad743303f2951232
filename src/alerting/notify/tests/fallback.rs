//! A channel that fails, and the one that takes over.

use crate::{
    flow_tests::{Node, declared, within},
    receipt::{Receipt, State},
    testing::Shared,
};
use serde_json::json;
use watchkeep_channel::testing::faulty::{FakeResponse, Faulty};
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::Kind;

#[tokio::test]
async fn a_refused_alert_and_its_resolution_arrive_over_the_fallback() {
    let gone = Faulty::start(vec![FakeResponse::status(404, "")]).await;
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let url = |server| format!("http://{server}/hook/ops");
    let mut declared = declared(&[
        ("first", url(gone.addr)),
        ("second", url(gone.addr)),
        ("third", url(inbox.addr)),
    ]);
    let receiver = json!({"channels": ["first"], "fallback": ["missing", "second", "third"]});
    declared.put(Kind::Receiver, "ops", receiver);
    let node = Node::start(&Shared::new(declared), 1).await;
    for (status, n) in [("firing", 1), ("resolved", 2)] {
        assert_eq!(node.post(&[("X", status, 1_000)], "").await, 200);
        within("the message", inbox.arrived(n)).await;
        let receipts = node.ended(usize::try_from(n).unwrap() * 3).await;
        let latest = receipts[receipts.len() - 3..].iter();
        let mut destinations: Vec<_> = latest.map(|it| (it.channel.as_str(), it.state)).collect();
        destinations.sort_unstable();
        let one =
            [("first", State::Failed), ("second", State::Failed), ("third", State::Delivered)];
        assert_eq!(destinations, one);
    }
    assert_eq!(inbox.messages(0).len(), 2);
}

#[tokio::test]
async fn an_alert_that_fails_on_two_channels_arrives_once_over_the_fallback() {
    let gone = Faulty::start(vec![FakeResponse::status(404, "")]).await;
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let url = |server| format!("http://{server}/hook/ops");
    let mut declared = declared(&[
        ("first", url(gone.addr)),
        ("second", url(gone.addr)),
        ("third", url(inbox.addr)),
    ]);
    let receiver = json!({"channels": ["first", "second"], "fallback": ["third"]});
    declared.put(Kind::Receiver, "ops", receiver);
    let node = Node::start(&Shared::new(declared), 1).await;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    let count = |all: &[Receipt], state: State| all.iter().filter(|it| it.state == state).count();
    // The fallback is queued in the same write that ends the failed delivery.
    let is_over =
        |all: &[Receipt]| count(all, State::Failed) == 2 && count(all, State::Pending) == 0;
    let receipts = node.receipts(is_over).await;
    assert_eq!((receipts.len(), inbox.messages(0).len()), (3, 1), "{receipts:#?}");
}
