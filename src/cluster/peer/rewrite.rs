//! Lets this process change an exporter's metrics on their way to Prometheus.

use super::scrape_port::METRICS_TYPE;
use axum::{
    body::{Body, to_bytes},
    extract::Request,
    response::{IntoResponse as _, Response},
};
use flate2::{Compression, write::GzEncoder};
use http::{StatusCode, header};
use std::{
    io::{self, Write as _},
    sync::Arc,
    time::Duration,
};
use tokio::{sync::Mutex, task::spawn_blocking, time::timeout};

pub(super) const MAX_BYTES: usize = 256 << 20;
/// After this time the metrics are passed on unchanged.
const TIMEOUT: Duration = Duration::from_secs(3);

pub trait Rewrite: Send + Sync + 'static {
    /// Takes and returns the text format. Blocking.
    fn rewrite(&self, text: &str) -> String;

    /// Called at each scrape, also if the exporter then fails.
    fn note_request(&self) {}
}

pub(super) struct Rewriter {
    /// The exporter or component.
    pub(super) name: &'static str,
    rewrite: Arc<dyn Rewrite>,
    /// Held during a call, so that one that hangs occupies one thread, and not another at each scrape.
    running: Arc<Mutex<()>>,
}

impl Rewriter {
    pub(super) fn new(name: &'static str, rewrite: impl Rewrite) -> Self {
        Self { name, rewrite: Arc::new(rewrite), running: Arc::default() }
    }

    /// Like [`Self::prepare`], for a scrape that is to be rewritten.
    pub(super) fn begin(&self, request: &mut Request) -> bool {
        self.rewrite.note_request();
        Self::prepare(request)
    }

    /// Makes the exporter respond with plain text. Returns whether the client accepts gzip.
    pub(super) fn prepare(request: &mut Request) -> bool {
        request.headers_mut().remove(header::ACCEPT);
        let encodings = request.headers_mut().remove(header::ACCEPT_ENCODING);
        encodings.is_some_and(|it| it.to_str().is_ok_and(|it| it.contains("gzip")))
    }

    pub(super) async fn respond(&self, metrics: Body, accepts_gzip: bool) -> Response {
        let Ok(original) = to_bytes(metrics, MAX_BYTES).await else {
            return StatusCode::BAD_GATEWAY.into_response();
        };
        let rewritten = async {
            let running = Arc::clone(&self.running).lock_owned().await;
            let rewrite = Arc::clone(&self.rewrite);
            let bytes = original.clone();
            let work = move || {
                let _running = running;
                response(rewrite.rewrite(&String::from_utf8_lossy(&bytes)), accepts_gzip)
            };
            spawn_blocking(work).await.ok()?.ok()
        };
        let rewritten = timeout(TIMEOUT, rewritten).await.ok().flatten();
        rewritten
            .unwrap_or_else(|| ([(header::CONTENT_TYPE, METRICS_TYPE)], original).into_response())
    }
}

fn response(text: String, accepts_gzip: bool) -> io::Result<Response> {
    let content_type = (header::CONTENT_TYPE, METRICS_TYPE);
    if !accepts_gzip {
        return Ok(([content_type], text).into_response());
    }
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text.as_bytes())?;
    Ok(([content_type, (header::CONTENT_ENCODING, "gzip")], encoder.finish()?).into_response())
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Rewrite for fn(&str) -> String {
        fn rewrite(&self, text: &str) -> String {
            self(text)
        }
    }

    async fn body(rewrite: fn(&str) -> String, accepts_gzip: bool) -> Vec<u8> {
        let response = Rewriter::new("node", rewrite).respond("a 1".into(), accepts_gzip).await;
        to_bytes(response.into_body(), MAX_BYTES).await.unwrap().to_vec()
    }

    #[tokio::test]
    async fn metrics_are_rewritten_and_survive_a_failed_rewrite() {
        assert_eq!(body(str::to_uppercase, false).await, b"A 1");
        let compressed = body(str::to_uppercase, true).await;
        assert_eq!(
            io::read_to_string(flate2::read::GzDecoder::new(&compressed[..])).unwrap(),
            "A 1"
        );
        assert_eq!(body(|_| panic!("a bug"), true).await, b"a 1");
    }
}
