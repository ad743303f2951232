//! Test messages, whose result the user waits for.

use super::*;

#[tokio::test]
async fn a_test_returns_its_results_and_leaves_a_receipt_but_no_episode() {
    let inbox = inbox().await;
    let refusing = Faulty::start(vec![FakeResponse::status(401, "who are you?")]).await;
    let bad = format!("http://{}/x?token=topsecret", refusing.addr);
    let shared = Shared::new(declared(&[("bad", bad), ("good", hook(&inbox))]));
    let leader = Node::start(&shared, 1).await;
    let follower = Node::start(&shared, 2).await;
    let target = sending::test_send::TestAttempt::Receiver("ops".into());
    let results = within("a test", follower.notify.test_sender.run(target, "ann")).await.unwrap();
    let outcomes: Vec<_> = results.iter().map(|r| (r.channel.as_str(), r.ok)).collect();
    assert_eq!(outcomes, [("bad", false), ("good", true)]);
    assert!(results[0].answer.contains("401"), "{results:?}");
    assert!(!format!("{results:?}").contains("topsecret"), "{results:?}");
    let message = &inbox.messages(0)[0].body;
    assert_eq!((&message["type"], &message["data"]["test"]), (&json!("alert.test"), &json!(true)));
    let receipts = leader.ended(2).await;
    assert!(receipts.iter().all(|receipt| receipt.test && receipt.receiver == "ops"));
    let states: Vec<_> = receipts.iter().map(|r| (r.channel.as_str(), r.state)).collect();
    assert!(
        states.contains(&("bad", State::Failed)) && states.contains(&("good", State::Delivered))
    );
    // The follower asked the leader, which sends the real ones.
    assert!(receipts.iter().all(|receipt| receipt.attempts[0].node == NodeId(1)), "{receipts:?}");
    let fingerprint = receipts[0].alerts[0].fingerprint;
    assert_eq!(leader.notify.receipts.episodes_of(fingerprint).unwrap(), []);
    let missing = leader
        .notify
        .test_sender
        .run(sending::test_send::TestAttempt::Channel("none".into()), "ann")
        .await;
    assert_eq!(missing, Err(sending::test_send::TestError::Missing("channel `none`".into())));
}

#[tokio::test]
async fn without_a_leader_in_reach_this_node_sends_the_test() {
    let inbox = inbox().await;
    let shared = Shared::new(declared(&[("good", hook(&inbox))]));
    let node = Node::start(&shared, 2).await;
    let target = sending::test_send::TestAttempt::Channel("good".into());
    let results = within("a test", node.notify.test_sender.run(target, "ann")).await.unwrap();
    assert!(results[0].ok, "{results:?}");
    assert_eq!(inbox.messages(0).len(), 1);
}
