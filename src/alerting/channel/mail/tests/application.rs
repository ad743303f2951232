//! OAuth sign-in to a mail service.

use super::scripted::{Scripted, channel, channel_that_reaches};
use crate::{
    cause::Cause,
    mail::{Mail, response::Failure},
    outcome::{Class, Outcome},
    testing::faulty::{FakeResponse, Faulty},
};
use serde_json::json;

const SECRET: &str = "secret-of-the-application";

/// A channel whose tokens come from `service`.
fn with_application(server: &Scripted, service: &Faulty) -> Mail {
    let more = json!({"username": "alerts@example.org", "password_secret": "smtp",
        "token_url": format!("http://{}/token", service.addr), "client_id": "wk"});
    let allow = [server.address, service.addr];
    channel_that_reaches(&allow, "localhost", server.address, more)
}

async fn sign_in(mail: &Mail) -> Result<(), Failure> {
    let mut connection = mail.server.connect().await.unwrap();
    mail.application.as_ref().unwrap().sign_in(&mut connection, "alerts@example.org", SECRET).await
}

fn token_failure(failure: Result<(), Failure>) -> Outcome {
    match failure {
        Err(Failure::Token(outcome)) => outcome,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn one_token_serves_several_sign_ins() {
    let token_response =
        FakeResponse::status(200, r#"{"access_token": "t0ken-of-today", "expires_in": 3599}"#);
    let service = Faulty::start(vec![token_response]).await;
    let server = Scripted::start(&[("AUTH XOAUTH2", "235 welcome")]).await;
    let mail = with_application(&server, &service);
    for _ in 0..2 {
        sign_in(&mail).await.unwrap();
    }
    let requests = service.requests();
    assert_eq!(requests.len(), 1, "{requests:?}");
    let scope = "scope=https%3A%2F%2Foutlook.office365.com%2F.default";
    for part in ["grant_type=client_credentials", "client_id=wk", SECRET, scope] {
        assert!(requests[0].contains(part), "{requests:?}");
    }
    assert!(channel("localhost", server.address, json!({})).application.is_none());
}

#[tokio::test]
async fn a_rejection_is_reported_without_secrets() {
    let body = format!(r#"{{"error": "invalid_client", "error_description": "not {SECRET}"}}"#);
    let service = Faulty::start(vec![FakeResponse::status(401, &body)]).await;
    let server = Scripted::start(&[]).await;
    let refused = token_failure(sign_in(&with_application(&server, &service)).await);
    assert_eq!((refused.class, refused.cause), (Class::Rejected, Some(Cause::Credentials)));
    assert!(refused.reason.contains("invalid_client"), "{refused:?}");
    assert!(!format!("{refused:?}").contains(SECRET), "{refused:?}");
    assert!(!server.received().iter().any(|line| line.starts_with("AUTH")));

    // The server sends the error as a challenge and then rejects. A new token does no better.
    let token_response =
        FakeResponse::status(200, r#"{"access_token": "t0ken-of-today", "expires_in": 3599}"#);
    let service = Faulty::start(vec![token_response]).await;
    let server = Scripted::start(&[
        ("GREETING", "220 mail.test"),
        ("EHLO", "250 mail.test"),
        ("AUTH", "334 eyJzdGF0dXMiOiI0MDEifQ=="),
        ("", "535 no t0ken-of-today"),
    ])
    .await;
    let refused = token_failure(sign_in(&with_application(&server, &service)).await);
    assert_eq!((refused.class, refused.cause), (Class::Rejected, Some(Cause::Credentials)));
    assert!(!format!("{refused:?}").contains("t0ken-of-today"), "{refused:?}");
    assert_eq!(service.requests().len(), 2);
}
