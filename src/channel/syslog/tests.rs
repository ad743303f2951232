//! Against a server that is made of the standards, and over TLS.

use crate::{
    OpenChannel,
    cause::Cause,
    message::MAX_ITEMS,
    outcome::Class,
    testing::{
        messages::{HOSTILE, alert, hostile, long, message},
        services::syslog::Server,
    },
    tests::ready,
};
use rcgen::CertificateParams;
use rustls_pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc};
use tokio_rustls::TlsAcceptor;

fn channel(addr: SocketAddr, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "syslog", "host": addr.ip().to_string(), "port": addr.port()});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    ready(spec, addr, &[])
}

/// A certificate that stands for itself, as PEM, and who has it.
fn protected() -> (String, TlsAcceptor) {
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
    let (ca, acceptor) = protected();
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
async fn the_longest_messages_are_kept_whole_and_what_alerts_say_is_text() {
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
        let said = kept["alert@32473"]["alertname"].as_str().unwrap();
        assert!(said.starts_with(HOSTILE.split('\r').next().unwrap().trim_end()), "{said}");
    }
}

#[tokio::test]
async fn whoever_is_not_there_or_goes_away_is_told_again() {
    let message = message(vec![alert("DiskFull", "critical")]);
    let dying = Server::dying().await;
    let outcome = channel(dying.addr, json!({})).send(&message).await;
    assert_eq!(outcome.class, Class::Unknown, "{outcome:?}");
    let gone = "127.0.0.1:1".parse().unwrap();
    for transport in ["tcp", "udp"] {
        let outcome = channel(gone, json!({"transport": transport})).send(&message).await;
        let wanted = (Class::Retry, Some(Cause::NoConnection));
        assert_eq!((outcome.class, outcome.cause), wanted, "{transport}: {outcome:?}");
    }
}

#[tokio::test]
async fn nothing_is_told_to_a_server_that_nobody_vouches_for() {
    let (_, acceptor) = protected();
    let server = Server::tcp(Some(acceptor)).await;
    let (another, _) = protected();
    let message = message(vec![alert("DiskFull", "critical")]);
    for more in [json!({"transport": "tls"}), json!({"transport": "tls", "ca": another})] {
        let outcome = channel(server.addr, more).send(&message).await;
        let wanted = (Class::Retry, Some(Cause::Certificate));
        assert_eq!((outcome.class, outcome.cause), wanted, "{outcome:?}");
    }
}

#[tokio::test]
async fn a_certificate_that_has_ended_or_is_of_another_name_is_not_believed() {
    let named = |name: &str| CertificateParams::new(vec![name.to_owned()]).unwrap();
    let mut ended = named("127.0.0.1");
    ended.not_after = rcgen::date_time_ymd(2001, 1, 1);
    for params in [ended, named("logs.example")] {
        let (ca, acceptor) = certified(params);
        let server = Server::tcp(Some(acceptor)).await;
        let open = channel(server.addr, json!({"transport": "tls", "ca": ca}));
        let outcome = open.send(&message(vec![alert("DiskFull", "critical")])).await;
        let wanted = (Class::Retry, Some(Cause::Certificate));
        assert_eq!((outcome.class, outcome.cause), wanted, "{outcome:?}");
    }
}

#[tokio::test]
async fn a_server_that_is_not_listed_is_not_spoken_to() {
    let (server, listed) = (Server::udp().await, Server::udp().await);
    let host = server.addr.ip().to_string();
    for transport in ["tcp", "udp"] {
        let spec = json!({"type": "syslog", "host": host, "port": server.addr.port(),
            "transport": transport});
        let message = message(vec![alert("DiskFull", "critical")]);
        let outcome = ready(spec, listed.addr, &[]).send(&message).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Forbidden)));
    }
}
