//! An HTTP server with scripted responses and faults.

use std::{sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::eventually::PATIENCE;

/// What a [`Faulty`] server does once it has read a request.
#[derive(Debug, Clone)]
pub enum FakeResponse {
    /// These bytes, then it closes.
    Raw(Vec<u8>),
    /// These bytes, then it hangs.
    RawThenHang(Vec<u8>),
    /// These bytes, then one now and then, for ever.
    RawThenDrip(Vec<u8>),
    /// Nothing, for ever.
    Hang,
    /// Closes without a response.
    Reset,
}

impl FakeResponse {
    pub fn status(status: u16, body: &str) -> Self {
        Self::with(status, "", body)
    }

    /// `headers` end with `\r\n` each.
    pub fn with(status: u16, headers: &str, body: &str) -> Self {
        let length = body.len();
        let head = format!("HTTP/1.1 {status} X\r\n{headers}Content-Length: {length}\r\n\r\n");
        Self::Raw(format!("{head}{body}").into_bytes())
    }
}

/// Gives its responses in order, and repeats the last one.
pub struct Faulty {
    pub addr: std::net::SocketAddr,
    seen: watch::Sender<Vec<String>>,
    connections: Arc<std::sync::atomic::AtomicUsize>,
}

impl Faulty {
    pub async fn start(responses: Vec<FakeResponse>) -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let seen = watch::Sender::new(Vec::new());
        let connections = Arc::new(std::sync::atomic::AtomicUsize::new(0));
        let kept = seen.clone();
        let counted = connections.clone();
        tokio::spawn(async move {
            let mut open = tokio::task::JoinSet::new();
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                counted.fetch_add(1, std::sync::atomic::Ordering::SeqCst);
                open.spawn(serve(stream, responses.clone(), kept.clone()));
            }
        });
        Self { addr, seen, connections }
    }

    /// Whole requests, in order.
    pub fn requests(&self) -> Vec<String> {
        self.seen.borrow().clone()
    }

    pub fn connections(&self) -> usize {
        self.connections.load(std::sync::atomic::Ordering::SeqCst)
    }

    /// Waits until `n` requests were read.
    pub async fn received(&self, n: usize) {
        let mut seen = self.seen.subscribe();
        let waited = seen.wait_for(|requests| requests.len() >= n);
        tokio::time::timeout(PATIENCE, waited)
            .await
            .unwrap_or_else(|_| panic!("{} of {n} requests", self.requests().len()))
            .unwrap();
    }
}

async fn serve(
    mut stream: tokio::net::TcpStream,
    responses: Vec<FakeResponse>,
    seen: watch::Sender<Vec<String>>,
) {
    use tokio::io::AsyncWriteExt as _;
    let Some(request) = read_request(&mut stream).await else { return };
    let mut n = 0;
    seen.send_modify(|requests| {
        n = requests.len();
        requests.push(request);
    });
    match &responses[n.min(responses.len() - 1)] {
        FakeResponse::Raw(bytes) => {
            let _ = stream.write_all(bytes).await;
            let _ = stream.shutdown().await;
        }
        FakeResponse::RawThenHang(bytes) => {
            let _ = stream.write_all(bytes).await;
            std::future::pending::<()>().await;
        }
        FakeResponse::RawThenDrip(bytes) => {
            let mut sent = stream.write_all(bytes).await;
            while sent.is_ok() {
                tokio::time::sleep(Duration::from_millis(100)).await;
                sent = stream.write_all(b" ").await;
            }
        }
        FakeResponse::Hang => std::future::pending::<()>().await,
        FakeResponse::Reset => {}
    }
}

/// Head and body of one request with `Content-Length`.
async fn read_request(stream: &mut tokio::net::TcpStream) -> Option<String> {
    use tokio::io::AsyncReadExt as _;
    let mut bytes = Vec::new();
    loop {
        let text = String::from_utf8_lossy(&bytes);
        if let Some((head, body)) = text.split_once("\r\n\r\n") {
            let length = head
                .lines()
                .filter_map(|line| line.split_once(": "))
                .find(|(name, _)| name.eq_ignore_ascii_case("content-length"))
                .map_or(0, |(_, value)| value.parse::<usize>().unwrap());
            if body.len() >= length {
                return Some(text.into_owned());
            }
        }
        if stream.read_buf(&mut bytes).await.ok()? == 0 {
            return None;
        }
    }
}
