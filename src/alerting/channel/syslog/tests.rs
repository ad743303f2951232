//! Tests against a fake server written from the RFCs, also over TLS.

use crate::{
    OpenChannel,
    cause::Cause,
    message::MAX_ITEMS,
    outcome::Class,
    testing::{
        messages::{HOSTILE, alert, hostile, long, message},
        services::syslog::Server,
    },
    tests::open_channel,
};
use rcgen::CertificateParams;
use rustls_pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc};
use tokio_rustls::TlsAcceptor;

fn channel(addr: SocketAddr, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "syslog", "host": addr.ip().to_string(), "port": addr.port()});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, addr, &[])
}

/// A self-signed certificate as PEM, and an acceptor that presents it.
fn self_signed_acceptor() -> (String, TlsAcceptor) {
    certified(CertificateParams::new(vec!["127.0.0.1".to_owned()]).unwrap())
}

fn certified(params: CertificateParams) -> (String, TlsAcceptor) {
    let key = rcgen::KeyPair::generate().unwrap();
    let certificate = params.self_signed(&key).unwrap();
    let der = PrivateKeyDer::try_from(key.serialize_der()).unwrap();
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let config = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], der)
        .unwrap();
    (certificate.pem(), TlsAcceptor::from(Arc::new(config)))
}

#[tokio::test]
async fn each_alert_is_a_message_over_every_transport() {
    let (ca, acceptor) = self_signed_acceptor();
    for (server, more) in [
        (Server::udp().await, json!({"transport": "udp"})),
        (Server::tcp(None).await, json!({"facility": "daemon"})),
        (Server::tcp(Some(acceptor)).await, json!({"transport": "tls", "ca": ca})),
    ] {
        let open = channel(server.addr, more.clone());
        let mut two = message(vec![alert("DiskFull", "critical"), alert("Slow", "warning")]);
        two.data.omitted = 3;
        let outcome = open.send(&two).await;
        assert_eq!(outcome.class, Class::Accepted, "{more}: {outcome:?}");
        let kept = server.messages(3).await;
        let facility = if more["facility"] == "daemon" { 3 } else { 16 };
        let priorities = [2, 4, 4].map(|severity| json!(facility * 8 + severity));
        assert_eq!(kept.iter().map(|it| it["priority"].clone()).collect::<Vec<_>>(), priorities);
        assert_eq!(kept[0]["text"], "FIRING DiskFull: DiskFull is wrong");
        assert_eq!(kept[0]["alert@32473"]["instance"], "db-1:9100");
        assert_eq!(kept[1]["watchkeep@32473"]["id"], "msg_1");
        assert_eq!(kept[2]["text"], "3 more alerts are not shown");
    }
}

#[tokio::test]
async fn the_longest_messages_arrive_whole_and_alert_texts_are_escaped() {
    for (server, transport) in [(Server::udp().await, "udp"), (Server::tcp(None).await, "tcp")] {
        let open = channel(server.addr, json!({"transport": transport, "language": "zh"}));
        assert_eq!(open.send(&long(MAX_ITEMS)).await.class, Class::Accepted);
        let kept = server.messages(MAX_ITEMS).await;
        for (n, message) in kept.iter().enumerate() {
            assert!(
                message["text"].as_str().unwrap().contains(&format!("告警{n:03}")),
                "{message}"
            );
        }
        assert_eq!(open.send(&hostile()).await.class, Class::Accepted);
        let kept = server.messages(MAX_ITEMS + 1).await.pop().unwrap();
        let name = kept["alert@32473"]["alertname"].as_str().unwrap();
        assert!(name.starts_with(HOSTILE.split('\r').next().unwrap().trim_end()), "{name}");
    }
}

#[tokio::test]
async fn a_missing_or_dying_server_causes_a_retry() {
    let message = message(vec![alert("DiskFull", "critical")]);
    let dying = Server::dying().await;
    let outcome = channel(dying.addr, json!({})).send(&message).await;
    assert_eq!(outcome.class, Class::Unknown, "{outcome:?}");
    let gone = "127.0.0.1:1".parse().unwrap();
    for transport in ["tcp", "udp"] {
        let outcome = channel(gone, json!({"transport": transport})).send(&message).await;
        let expected = (Class::Retry, Some(Cause::NoConnection));
        assert_eq!((outcome.class, outcome.cause), expected, "{transport}: {outcome:?}");
    }
}

#[tokio::test]
async fn nothing_is_sent_to_an_untrusted_server() {
    let (_, acceptor) = self_signed_acceptor();
    let server = Server::tcp(Some(acceptor)).await;
    let (another, _) = self_signed_acceptor();
    let message = message(vec![alert("DiskFull", "critical")]);
    for more in [json!({"transport": "tls"}), json!({"transport": "tls", "ca": another})] {
        let outcome = channel(server.addr, more).send(&message).await;
        let expected = (Class::Retry, Some(Cause::Certificate));
        assert_eq!((outcome.class, outcome.cause), expected, "{outcome:?}");
    }
}

#[tokio::test]
async fn an_expired_or_mismatched_certificate_is_rejected() {
    let named = |name: &str| CertificateParams::new(vec![name.to_owned()]).unwrap();
    let mut ended = named("127.0.0.1");
    ended.not_after = rcgen::date_time_ymd(2001, 1, 1);
    for params in [ended, named("logs.example")] {
        let (ca, acceptor) = certified(params);
        let server = Server::tcp(Some(acceptor)).await;
        let open = channel(server.addr, json!({"transport": "tls", "ca": ca}));
        let outcome = open.send(&message(vec![alert("DiskFull", "critical")])).await;
        let expected = (Class::Retry, Some(Cause::Certificate));
        assert_eq!((outcome.class, outcome.cause), expected, "{outcome:?}");
    }
}

#[tokio::test]
async fn a_server_that_is_not_allowed_is_blocked() {
    let server = Server::udp().await;
    let listed = Server::udp().await;
    let host = server.addr.ip().to_string();
    for transport in ["tcp", "udp"] {
        let spec = json!({"type": "syslog", "host": host, "port": server.addr.port(),
            "transport": transport});
        let message = message(vec![alert("DiskFull", "critical")]);
        let outcome = open_channel(spec, listed.addr, &[]).send(&message).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Forbidden)));
    }
}
