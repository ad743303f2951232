//! A server that supports only CRAM-MD5.

use super::scripted::{Scripted, channel};
use crate::mail::{cram_md5::sign_in, response::Failure};
use serde_json::json;

/// `<1896.697170952@postoffice.example>`
const CHALLENGE: &str = "334 PDE4OTYuNjk3MTcwOTUyQHBvc3RvZmZpY2UuZXhhbXBsZT4=";
const RESPONSE: &str = "dXNlciBmZTU2MTcwZGU0MDY3NjNlZjNjMTc4YjU1MjRmMTM3Ng==";

#[tokio::test]
async fn a_challenge_is_answered_and_a_server_without_one_is_named() {
    let server = Scripted::start(&[("AUTH CRAM-MD5", CHALLENGE), (RESPONSE, "235 welcome")]).await;
    let mail = channel("localhost", server.address, json!({}));
    let mut connection = mail.server.connect().await.unwrap();
    sign_in(&mut connection, "user", "secret").await.unwrap();
    assert!(server.received().iter().any(|line| line == RESPONSE), "{:?}", server.received());
    for rules in [&[("AUTH", "504 no such mechanism")], &[("AUTH", "334 ?")]] {
        let server = Scripted::start(rules).await;
        let mail = channel("localhost", server.address, json!({}));
        let mut connection = mail.server.connect().await.unwrap();
        let refused = sign_in(&mut connection, "user", "secret").await;
        assert!(matches!(refused, Err(Failure::Unsupported(_))), "{refused:?}");
    }
}
