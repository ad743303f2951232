//! Tests against a fake written from the documentation of Bark's server.

use super::RATE_LIMIT;
use crate::{
    crypt::{BLOCK, decrypt},
    outcome::Class,
    testing::{
        messages::{alert, long, message},
        services::bark::{self, KEY},
    },
    tests::open_channel,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

#[tokio::test]
async fn notifications_fit_an_iphone_and_name_every_alert() {
    let server = bark::start().await;
    let spec = json!({"type": "bark", "url": server.url(""), "token_secret": "key",
        "language": "zh"});
    let open = open_channel(spec.clone(), server.addr, &[("key", KEY)]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = server.shown().pop().unwrap();
        for alert in 0..n {
            let text = &shown[if n == 1 { "title" } else { "body" }];
            assert!(text.as_str().unwrap().contains(&format!("告警{alert:03}")));
        }
        assert_eq!((&shown["level"], &shown["id"]), (&json!("critical"), &json!("msg_1")));
    }
    let wrong = open_channel(spec, server.addr, &[("key", "of-another-phone")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert_eq!(refused.class, Class::Rejected);
    assert!(!refused.reason.contains("another-phone"), "{refused:?}");
}

#[tokio::test]
async fn only_the_app_reads_what_is_encrypted() {
    const SHARED: &str = "0123456789abcdef0123456789abcdef";
    let server = bark::start().await;
    let spec = json!({"type": "bark", "url": server.url(""), "token_secret": "key",
        "encrypt_secret": "shared"});
    let open = open_channel(spec.clone(), server.addr, &[("key", KEY), ("shared", SHARED)]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = server.shown().pop().unwrap();
        assert!(!shown.to_string().contains("告警") && shown["id"] == "msg_1", "{shown}");
        let ciphertext = STANDARD.decode(shown["ciphertext"].as_str().unwrap()).unwrap();
        let iv = shown["iv"].as_str().unwrap().as_bytes();
        let text = decrypt(SHARED.as_bytes(), iv, &ciphertext, BLOCK).unwrap();
        let read: Value = serde_json::from_slice(&text).unwrap();
        for alert in 0..n {
            let text = &read[if n == 1 { "title" } else { "body" }];
            assert!(text.as_str().unwrap().contains(&format!("告警{alert:03}")));
        }
    }
    let wrong = open_channel(spec, server.addr, &[("key", KEY), ("shared", "too short")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert!(refused.class == Class::Rejected && refused.reason.contains("16, 24 or 32"));
}
