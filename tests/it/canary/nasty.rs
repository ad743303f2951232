//! Mail and web servers that echo the request, secrets included, in their errors.

use data_encoding::BASE64;
use rustls::{ServerConfig, crypto::ring, pki_types::PrivateKeyDer};
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use tokio::{
    io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader},
    net::{TcpListener, TcpStream},
};
use tokio_rustls::TlsAcceptor;

pub(super) struct EchoServer {
    pub(super) address: SocketAddr,
    pub(super) received: Arc<Mutex<Vec<String>>>,
}

impl EchoServer {
    pub(super) fn received(&self) -> Vec<String> {
        self.received.lock().unwrap().clone()
    }
}

/// Whether `secret` was received, in plain text or in base64 as SMTP sends it.
pub(super) fn contains_secret(received: &[String], secret: &str) -> bool {
    received.iter().any(|line| {
        let words = line.split_whitespace().filter_map(|word| BASE64.decode(word.as_bytes()).ok());
        let decoded = words.map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        line.contains(secret) || decoded.into_iter().any(|word| word.contains(secret))
    })
}

pub(super) async fn listen(address: &str) -> (TcpListener, EchoServer) {
    let listener = TcpListener::bind((address, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    (listener, EchoServer { address, received: Arc::default() })
}

/// A mail server that refuses every account and echoes the credentials. It uses TLS, since no password is sent
/// without. Also returns its certificate as PEM.
pub(super) async fn mail(address: &str) -> (EchoServer, String) {
    let (listener, server) = listen(address).await;
    let received = Arc::clone(&server.received);
    let (tls, certificate) = tls_of(address);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(refuse(tls.clone(), stream, Arc::clone(&received)));
        }
    });
    (server, certificate)
}

/// An acceptor with a self-signed certificate for this address, and that certificate as PEM.
pub(super) fn tls_of(address: &str) -> (TlsAcceptor, String) {
    let own = rcgen::generate_simple_self_signed(vec![address.to_owned()]).unwrap();
    let key = PrivateKeyDer::try_from(own.signing_key.serialize_der()).unwrap();
    let tls = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![own.cert.der().clone()], key)
        .unwrap();
    (TlsAcceptor::from(Arc::new(tls)), own.cert.pem())
}

async fn refuse(
    tls: TlsAcceptor,
    stream: TcpStream,
    received: Arc<Mutex<Vec<String>>>,
) -> std::io::Result<()> {
    let mut stream = BufReader::new(tls.accept(stream).await?);
    stream.write_all(b"220 nasty ESMTP\r\n").await?;
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await? == 0 {
            return Ok(());
        }
        let line = line.trim_end().to_owned();
        received.lock().unwrap().push(line.clone());
        let plain: String = line.split_whitespace().last().map(decoded).unwrap_or_default();
        let response = match line.split(' ').next().unwrap_or_default() {
            "EHLO" => "250-nasty\r\n250 AUTH PLAIN LOGIN\r\n".to_owned(),
            "AUTH" => format!("535 5.7.8 refused: you said {line} which is {plain}\r\n"),
            "QUIT" => "221 bye\r\n".to_owned(),
            _ => format!("550 what is {line}\r\n"),
        };
        stream.write_all(response.as_bytes()).await?;
    }
}

fn decoded(word: &str) -> String {
    let bytes = BASE64.decode(word.as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).replace('\0', " ")
}

/// A web server that refuses every request and sends it back.
pub(super) async fn web(address: &str) -> EchoServer {
    let (listener, server) = listen(address).await;
    let received = Arc::clone(&server.received);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let received = Arc::clone(&received);
            tokio::spawn(async move {
                let mut part = vec![0; 64 << 10];
                let n = stream.read(&mut part).await.unwrap_or(0);
                let request = String::from_utf8_lossy(&part[..n]).into_owned();
                let response = format!(
                    "HTTP/1.1 403 Forbidden\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{request}",
                    request.len()
                );
                received.lock().unwrap().push(request);
                let _ = stream.write_all(response.as_bytes()).await;
            });
        }
    });
    server
}
