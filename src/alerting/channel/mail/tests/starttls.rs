//! The upgrade from plain text to TLS.

use super::{
    Channel as _,
    scripted::{channel, message},
};
use rustls_pki_types::PrivateKeyDer;
use serde_json::json;
use std::sync::Arc;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader},
    net::TcpListener,
};
use tokio_rustls::TlsAcceptor;

/// Whether the TLS handshake succeeds with a server that advertises `offer`, and that sends `appended` in plain
/// text right after its response to `STARTTLS`.
async fn is_protected(offer: &str, appended: &str) -> bool {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let key = rcgen::KeyPair::generate().unwrap();
    let params = rcgen::CertificateParams::new(vec!["localhost".to_owned()]).unwrap();
    let certificate = params.self_signed(&key).unwrap();
    let config = rustls::ServerConfig::builder()
        .with_no_client_auth()
        .with_single_cert(
            vec![certificate.der().clone()],
            PrivateKeyDer::try_from(key.serialize_der()).unwrap(),
        )
        .unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let hello = format!("250-mail.test\r\n250-{offer}\r\n250 SIZE 1000000\r\n");
    let response = format!("220 go ahead\r\n{appended}");
    let server = tokio::spawn(async move {
        let (stream, _) = listener.accept().await.unwrap();
        let mut stream = BufReader::new(stream);
        stream.write_all(b"220 mail.test\r\n").await.unwrap();
        for (command, reply) in [("EHLO", hello), ("STARTTLS", response)] {
            let mut line = String::new();
            stream.read_line(&mut line).await.unwrap();
            if !line.starts_with(command) {
                return false;
            }
            stream.write_all(reply.as_bytes()).await.unwrap();
        }
        TlsAcceptor::from(Arc::new(config)).accept(stream).await.is_ok()
    });
    let settings = json!({"tls": "starttls", "ca": certificate.pem()});
    let _outcome = channel("localhost", address, settings).send(&message("ops@example.org")).await;
    server.await.unwrap()
}

#[tokio::test]
async fn the_starttls_offer_is_case_insensitive() {
    for offer in ["STARTTLS", "starttls", "StartTLS"] {
        assert!(is_protected(offer, "").await, "{offer}");
    }
}

#[tokio::test]
async fn plain_text_injected_before_the_handshake_aborts_it() {
    let as_if_after = "250-mail.test\r\n250 AUTH PLAIN LOGIN\r\n";
    assert!(!is_protected("STARTTLS", as_if_after).await);
}
