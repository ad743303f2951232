//! The readiness probe: one plain HTTP GET to a numeric address.

use http::{
    Request, StatusCode, Uri,
    header::{AUTHORIZATION, HOST},
};
use http_body_util::Empty;
use hyper_util::rt::TokioIo;
use std::{net::SocketAddr, path::Path, time::Duration};
use tokio::net::TcpStream;
use watchkeep_base::{basic_auth, redact::Secret};
use watchkeep_model::process::{LOGIN_USER, Probe};

/// Why a program does not count as ready.
#[derive(Debug, thiserror::Error)]
pub(super) enum ProbeError {
    #[error("{0} is not a plain http URL with a numeric address and a port")]
    Url(String),
    #[error("{url} does not answer: {reason}")]
    NoResponse { url: String, reason: String },
    #[error("{url} answered {status}")]
    Status { url: String, status: StatusCode },
}

/// One try. Cancel safe.
pub(super) async fn run(probe: &Probe, timeout: Duration) -> Result<(), ProbeError> {
    let (url, login, accepts_any_status) = match probe {
        Probe::None => return Ok(()),
        Probe::Http { url, login } => (url, login.as_deref(), false),
        Probe::Answers { url } => (url, None, true),
    };
    let (uri, address) = parse(url)?;
    let no_response = |reason: String| ProbeError::NoResponse { url: url.clone(), reason };
    let status = tokio::time::timeout(timeout, get(&uri, address, login))
        .await
        .map_err(|_| no_response(format!("nothing within {timeout:?}")))?
        .map_err(|error| no_response(error.to_string()))?;
    match accepts_any_status || status.is_success() {
        true => Ok(()),
        false => Err(ProbeError::Status { url: url.clone(), status }),
    }
}

/// Validates `probe`'s URL.
pub(super) fn check(probe: &Probe) -> Result<(), ProbeError> {
    match probe {
        Probe::None => Ok(()),
        Probe::Http { url, .. } | Probe::Answers { url } => parse(url).map(drop),
    }
}

fn parse(url: &str) -> Result<(Uri, SocketAddr), ProbeError> {
    let error = || ProbeError::Url(url.to_owned());
    let uri: Uri = url.parse().map_err(|_| error())?;
    let address = uri.authority().and_then(|authority| authority.as_str().parse().ok());
    match (uri.scheme_str(), address) {
        (Some("http"), Some(address)) => Ok((uri, address)),
        _ => Err(error()),
    }
}

async fn get(
    uri: &Uri,
    address: SocketAddr,
    login: Option<&Path>,
) -> Result<StatusCode, Box<dyn std::error::Error + Send + Sync>> {
    let stream = TcpStream::connect(address).await?;
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let path = uri.path_and_query().map_or("/", |path| path.as_str());
    let mut request =
        Request::get(path).header(HOST, address.to_string()).body(Empty::<bytes::Bytes>::new())?;
    if let Some(file) = login {
        let password = Secret::new(tokio::fs::read_to_string(file).await?.trim().to_owned());
        let header = basic_auth::header(LOGIN_USER, &password).ok_or("the password is not text")?;
        request.headers_mut().insert(AUTHORIZATION, header);
    }
    let mut response = std::pin::pin!(sender.send_request(request));
    // The connection lives exactly as long as this call. If it closes first, the response may
    // already have arrived.
    tokio::select! {
        biased;
        response = &mut response => Ok(response?.status()),
        _ = connection => Ok(response.await?.status()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    const TIMEOUT: Duration = watchkeep_base::eventually::PATIENCE;

    /// A server that sends `response` on the first connection.
    async fn serving(response: &'static str) -> Probe {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/ready?x=1", listener.local_addr().unwrap());
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = [0u8; 512];
            let n = stream.read(&mut request).await.unwrap();
            assert!(request[..n].starts_with(b"GET /ready?x=1 HTTP/1.1\r\n"));
            stream.write_all(response.as_bytes()).await.unwrap();
        });
        Probe::Http { url, login: None }
    }

    #[tokio::test]
    async fn any_2xx_is_ready_and_anything_else_is_not() {
        let yes = serving("HTTP/1.1 204 No Content\r\n\r\n").await;
        run(&yes, TIMEOUT).await.unwrap();
        let no = serving("HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n").await;
        let error = run(&no, TIMEOUT).await.unwrap_err();
        assert!(error.to_string().contains("503"), "{error}");
    }

    #[tokio::test]
    async fn an_answers_probe_accepts_any_status() {
        let no = serving("HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n").await;
        let Probe::Http { url, .. } = no else { panic!("a probe of another kind") };
        run(&Probe::Answers { url }, TIMEOUT).await.unwrap();
    }

    #[tokio::test]
    async fn a_listener_that_never_answers_is_not_waited_for() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let error =
            run(&Probe::Http { url, login: None }, Duration::from_millis(50)).await.unwrap_err();
        assert!(matches!(error, ProbeError::NoResponse { .. }), "{error}");
    }

    #[test]
    fn names_and_other_schemes_are_refused() {
        for url in ["http://localhost:1/", "https://127.0.0.1:1/", "http://127.0.0.1/", "x"] {
            assert!(check(&Probe::Http { url: url.into(), login: None }).is_err(), "{url}");
        }
        check(&Probe::Http { url: "http://[::1]:9/-/ready".into(), login: None }).unwrap();
    }
}
