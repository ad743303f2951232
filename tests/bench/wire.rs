//! A minimal HTTP client and server. The load generator shares two cores with what it measures, so it must be cheap.

use std::net::SocketAddr;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufStream},
    net::{TcpListener, TcpStream},
    sync::mpsc,
};

/// A keep-alive connection that sends requests to one path.
pub struct Connection {
    stream: BufStream<TcpStream>,
    head: String,
}

impl Connection {
    /// Each of `headers` ends with `\r\n`.
    pub async fn open(address: SocketAddr, path: &str, headers: &str) -> Self {
        let stream = TcpStream::connect(address).await.unwrap();
        stream.set_nodelay(true).unwrap();
        let head = format!(
            "{path} HTTP/1.1\r\nHost: {address}\r\nContent-Type: application/json\r\n\
             {headers}Content-Length: "
        );
        Self { stream: BufStream::new(stream), head }
    }

    /// Posts `body`, and waits for the response, which must be a 2xx.
    pub async fn post(&mut self, body: &str) {
        self.send("POST", body).await;
    }

    pub async fn get(&mut self) {
        self.send("GET", "").await;
    }

    async fn send(&mut self, method: &str, body: &str) {
        let request = format!("{method} {}{}\r\n\r\n{body}", self.head, body.len());
        self.stream.write_all(request.as_bytes()).await.unwrap();
        self.stream.flush().await.unwrap();
        let (head, body) = read(&mut self.stream).await.expect("an answer");
        assert!(head.starts_with("HTTP/1.1 2"), "{head}{body}");
    }
}

/// Head and body of the next message; `None` = the other side has closed.
async fn read(stream: &mut BufStream<TcpStream>) -> Option<(String, String)> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if stream.read_line(&mut head).await.ok()? == 0 {
            return None;
        }
    }
    let value = |wanted: &str| {
        let mut headers = head.lines().filter_map(|line| line.split_once(": "));
        headers.find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value)
    };
    assert_eq!(value("transfer-encoding"), None, "only whole bodies are read here: {head}");
    let length = value("content-length").map_or(0, |length| length.parse().unwrap());
    let mut body = vec![0; length];
    stream.read_exact(&mut body).await.ok()?;
    Some((head, String::from_utf8_lossy(&body).into_owned()))
}

/// A webhook server that accepts everything. The receiver yields the names of alerts as they arrive, some more than
/// once.
pub async fn sink() -> (SocketAddr, mpsc::UnboundedReceiver<String>) {
    let (names, arrived) = mpsc::unbounded_channel();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(take(stream, names.clone()));
        }
    });
    (address, arrived)
}

async fn take(stream: TcpStream, names: mpsc::UnboundedSender<String>) {
    let _ = stream.set_nodelay(true);
    let mut stream = BufStream::new(stream);
    while let Some((_, body)) = read(&mut stream).await {
        for rest in body.split("\"alertname\":\"").skip(1) {
            let _ = names.send(rest.split('"').next().unwrap_or_default().to_owned());
        }
        let response = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
        if stream.write_all(response).await.is_err() || stream.flush().await.is_err() {
            return;
        }
    }
}
