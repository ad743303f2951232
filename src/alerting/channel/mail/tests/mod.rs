//! Mail against scripted servers, and against a real one.

mod application;
mod content;
mod cram_md5;
mod exim;
mod scripted;
mod starttls;

use super::*;
use lettre::transport::smtp::commands::Auth;
use scripted::{Scripted, channel, message};
use serde_json::json;
use std::{net::SocketAddr, sync::Arc};
use watchkeep_base::eventually::out_of_time;

/// The outcome of one mail to a server with these rules.
async fn sent_to(rules: &'static [(&'static str, &'static str)]) -> (Outcome, Scripted) {
    let server = Scripted::start(rules).await;
    let mail = channel("localhost", server.address, json!({}));
    let message = message("ops@example.org");
    let sending = mail.send(&message);
    let hangs = rules.iter().any(|(_, reply)| *reply == "hang");
    let outcome = if hangs {
        out_of_time(mail.timeout, server.hangs(), sending).await
    } else {
        sending.await
    };
    (outcome, server)
}

#[tokio::test]
async fn an_accepted_mail_quotes_the_servers_response() {
    let (outcome, server) = sent_to(&[(".", "250 queued as 4711")]).await;
    assert_eq!((outcome.class, outcome.status), (Class::Accepted, Some(250)));
    assert_eq!(outcome.reason, "the mail server accepted it: queued as 4711");
    let lines = server.received();
    assert!(lines[0].starts_with("EHLO [127.0.0.1]"), "{lines:?}");
    assert_eq!(lines[1..3], ["MAIL FROM:<alerts@example.org>", "RCPT TO:<ops@example.org>"]);
    assert!(lines.contains(&"Message-ID: <msg_1@example.org>".to_owned()), "{lines:?}");
    assert_eq!(lines.last().map(String::as_str), Some("QUIT"));
}

#[tokio::test]
async fn a_refusal_is_final_only_if_it_is_known_to_be_permanent() {
    for (rules, class, status, expected_text) in [
        (&[("GREETING", "421 too busy")], Class::Retry, 421, "the mail server is closing"),
        (&[("MAIL", "451 greylisted")], Class::Retry, 451, "rejected the mail"),
        (&[("RCPT", "450 mailbox busy")], Class::Retry, 450, "rejected the recipient"),
        (&[("RCPT", "550-no such\r\n550 user")], Class::Rejected, 550, "rejected the recipient"),
        (&[("MAIL", "552 too large")], Class::Rejected, 552, "rejected the mail"),
        (&[(".", "554 looks like spam")], Class::Retry, 554, "rejected the mail"),
        (&[("MAIL", "550 Connection frequency limited")], Class::Limited, 550, "rate limit"),
        (
            &[("MAIL", "535 password is incorrect, login frequency limited")],
            Class::Rejected,
            535,
            "account",
        ),
        (&[("RCPT", "559 never seen")], Class::Retry, 559, "rejected the recipient"),
        (&[(".", "452 disk full")], Class::Retry, 452, "rejected the mail"),
        (&[("MAIL", "530 sign in first")], Class::Rejected, 530, "rejected the account"),
    ] {
        let (outcome, _server) = sent_to(rules).await;
        assert_eq!(
            (outcome.class, outcome.status),
            (class, Some(status)),
            "{rules:?}: {outcome:?}"
        );
        assert!(outcome.reason.contains(expected_text), "{rules:?}: {}", outcome.reason);
        assert_eq!(outcome.is_soft_refusal(), class == Class::Retry && status >= 500, "{rules:?}");
    }
}

#[tokio::test]
async fn a_break_before_the_content_is_tried_again_and_one_after_it_is_uncertain() {
    for (rules, class) in [
        (&[("GREETING", "")], Class::Retry),
        (&[("RCPT", "")], Class::Retry),
        (&[("RCPT", "hang")], Class::Retry),
        (&[("GREETING", "hang")], Class::Retry),
        (&[(".", "")], Class::Unknown),
        (&[(".", "hang")], Class::Unknown),
    ] {
        let (outcome, _server) = sent_to(rules).await;
        assert_eq!(outcome.class, class, "{rules:?}: {}", outcome.reason);
    }
}

#[tokio::test]
async fn without_the_starttls_that_was_asked_for_nothing_is_sent() {
    let server = Scripted::start(&[]).await;
    let more = json!({"tls": "starttls", "username": "w", "password_secret": "smtp"});
    let mail = channel("localhost", server.address, more);
    let outcome = mail.send(&message("ops@example.org")).await;
    assert_eq!(outcome.class, Class::Retry);
    assert!(outcome.reason.contains("does not offer STARTTLS"), "{}", outcome.reason);
    let lines = server.received();
    assert!(
        !lines.iter().any(|line| line.starts_with("MAIL") || line.contains("AUTH")),
        "{lines:?}"
    );
}

#[tokio::test]
async fn port_465_uses_implicit_tls_unless_tls_is_off() {
    let address = SocketAddr::from(([127, 0, 0, 1], 465));
    for (configured, effective) in
        [("starttls", MailTls::Tls), ("tls", MailTls::Tls), ("none", MailTls::None)]
    {
        let mail = channel("localhost", address, json!({ "tls": configured }));
        assert_eq!(mail.server.tls, effective, "{configured}");
    }
}

#[tokio::test]
async fn a_password_never_crosses_the_network_in_the_clear() {
    let server = Scripted::start(&[("EHLO", "250-x\r\n250 AUTH PLAIN LOGIN")]).await;
    let more = json!({"username": "w", "password_secret": "smtp"});
    let mail = channel("localhost", server.address, more);
    let outcome = mail.send(&message("ops@example.org")).await;
    assert_eq!(outcome.class, Class::Rejected);
    assert!(!server.received().iter().any(|line| line.contains("AUTH")), "{:?}", server.received());
}

#[tokio::test]
async fn blocked_addresses_unknown_names_and_closed_ports_are_distinguished() {
    let server = Scripted::start(&[]).await;
    // Nobody listens there.
    let other = "127.0.0.1:1".parse().unwrap();
    // Only another port is allowed.
    let mail = channel("127.0.0.1", other, json!({"port": server.address.port()}));
    let outcome = mail.send(&message("ops@example.org")).await;
    assert_eq!(outcome.class, Class::Rejected);
    assert!(outcome.reason.contains("settings.outgoing.allow"), "{}", outcome.reason);
    assert!(server.received().is_empty());
    let mail = channel("mail.example.org", server.address, json!({}));
    let outcome = mail.send(&message("ops@example.org")).await;
    assert_eq!(outcome.class, Class::Retry);
    assert!(outcome.reason.contains("no such name"), "{}", outcome.reason);
    let mail = channel("127.0.0.1", other, json!({}));
    assert_eq!(mail.send(&message("ops@example.org")).await.class, Class::Retry);
}

#[tokio::test]
async fn a_channel_without_a_recipient_says_so() {
    let server = Scripted::start(&[]).await;
    let mail = channel("localhost", server.address, json!({}));
    let outcome = mail.send(&message("")).await;
    assert_eq!(outcome.class, Class::Rejected);
    assert!(outcome.reason.contains("no recipient"), "{}", outcome.reason);
}

#[tokio::test]
async fn an_address_beyond_ascii_needs_a_server_that_takes_it() {
    for (rules, class, expected_text) in [
        (&[("EHLO", "250-x\r\n250 8BITMIME")], Class::Rejected, "does not support addresses"),
        (&[("EHLO", "250-x\r\n250-SMTPUTF8\r\n250 8BITMIME")], Class::Accepted, "accepted it"),
    ] {
        let server = Scripted::start(rules).await;
        let mail = channel("localhost", server.address, json!({}));
        let outcome = mail.send(&message("值守@example.org")).await;
        assert_eq!(outcome.class, class, "{outcome:?}");
        assert!(outcome.reason.contains(expected_text), "{outcome:?}");
        let is_sent = server.received().iter().any(|line| line.starts_with("MAIL"));
        assert_eq!(is_sent, class == Class::Accepted);
    }
}

#[tokio::test]
async fn credentials_that_a_server_echoes_are_scrubbed() {
    let credentials = || Credentials::new("user@example.com".to_owned(), "p@ss".to_owned());
    let plain = Auth::new(Mechanism::Plain, credentials(), None).unwrap().to_string();
    assert_eq!(plain, "AUTH PLAIN AHVzZXJAZXhhbXBsZS5jb20AcEBzcw==\r\n");
    let challenge = |text: &str| Some(text.to_owned());
    for (prompt, response) in
        [("Username:", "dXNlckBleGFtcGxlLmNvbQ==\r\n"), ("Password:", "cEBzcw==\r\n")]
    {
        let login = Auth::new(Mechanism::Login, credentials(), challenge(prompt)).unwrap();
        assert_eq!(login.to_string(), response);
    }
    let more =
        json!({"tls": "starttls", "username": "user@example.com", "password_secret": "smtp"});
    let server = Scripted::start(&[]).await;
    let secrets: SecretValue = Arc::new(|_| Ok(Secret::new("p@ss".to_owned())));
    let mail = Mail { secrets, ..channel("localhost", server.address, more) };
    for repeated in ["AHVzZXJAZXhhbXBsZS5jb20AcEBzcw==", "cEBzcw==", "p@ss"] {
        let echoed = outcome(Class::Rejected, format!("535 {repeated} is wrong"));
        assert_eq!(mail.without_password(echoed).reason, "535 <secret> is wrong");
    }
}

#[tokio::test]
async fn channels_of_one_account_share_three_connections() {
    let server = Scripted::start(&[("MAIL", "hang")]).await;
    let channels = [(); 2].map(|()| channel("localhost", server.address, json!({})));
    let message = message("ops@example.org");
    let sending = futures_util::future::join_all((0..3).map(|_| channels[0].send(&message)));
    let connected =
        || server.received().iter().filter(|line| line.starts_with("MAIL")).count() == 3;
    tokio::select! {
        biased;
        () = async {
            watchkeep_base::eventually::eventually("three connections", connected).await;
            assert_eq!(channels[1].connections.available_permits(), 0);
        } => {}
        ended = sending => panic!("{ended:?}"),
    }
}

#[tokio::test]
async fn a_response_in_gbk_and_a_handshake_without_common_ciphers_name_their_causes() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let gbk = b"535 Error: \xc7\xeb\xca\xb9\xd3\xc3\xca\xda\xc8\xa8\xc2\xeb\r\n";
    // The fatal TLS alert `handshake_failure`.
    let no_cipher = [21, 3, 3, 0, 2, 2, 40];
    for (tls, greeting, response, expected_text) in [
        ("none", "220 mail.test\r\n", gbk.to_vec(), "authorisation code"),
        ("tls", "", no_cipher.to_vec(), "through a relay"),
    ] {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.write_all(greeting.as_bytes()).await.unwrap();
            let _ = stream.read(&mut [0; 16_384]).await;
            stream.write_all(&response).await.unwrap();
            stream.shutdown().await.unwrap();
            let _ = stream.read_to_end(&mut Vec::new()).await;
        });
        let mail = channel("localhost", address, json!({ "tls": tls }));
        let outcome = mail.send(&message("ops@example.org")).await;
        assert!(outcome.detail.contains(expected_text), "{outcome:?}");
        assert_ne!(outcome.cause, Some(Cause::NoConnection));
    }
}
