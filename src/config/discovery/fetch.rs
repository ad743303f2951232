//! Fetches sources over HTTP. Their URLs are user input, so the notifier's address restrictions apply.

use super::Puller;
use reqwest::{
    Client, ClientBuilder, RequestBuilder, Response, StatusCode, Url,
    header::{ACCEPT, AUTHORIZATION, HeaderName, HeaderValue},
};
use serde_json::Value;
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_base::{
    error_chain::{ErrorChain, find},
    http_client,
    redact::{Secret, scrub},
};
use watchkeep_egress::outgoing::{BlockedAddress, Guard};
use watchkeep_model::spec::{Source, SourceType};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the server may send nothing, on top of the wait of a blocking query.
pub(super) const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// 100,000 hosts take about 10 MB.
const MAX_RESPONSE_BYTES: usize = 64 << 20;
/// Characters of an error response that are kept.
const EXCERPT_CHARS: usize = 200;
const CONSUL_TOKEN: HeaderName = HeaderName::from_static("x-consul-token");

/// The raw response of a source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct FetchResponse {
    /// A target list in any supported format.
    pub(super) bytes: Vec<u8>,
    /// Consul's index, for blocking queries.
    pub(super) index: Option<u64>,
}

impl FetchResponse {
    /// From Prometheus target groups: `{"targets": […], "labels": {…}}`.
    pub(super) fn list(entries: Vec<Value>) -> Self {
        let bytes = Value::Array(entries).to_string().into_bytes();
        Self { bytes, index: None }
    }
}

/// A source's server and the credentials for it.
pub(super) struct Server {
    client: Client,
    pub(super) url: Url,
    login: Option<(HeaderName, HeaderValue)>,
    basic: Option<(String, String)>,
    /// Scrubbed from error responses.
    secrets: Vec<Secret<String>>,
}

impl Server {
    /// The server of a source. The error is for users.
    pub(super) fn of(source: &Source, puller: &Puller) -> Result<Self, String> {
        let url = Url::parse(source.url.as_deref().unwrap_or_default());
        let url = url.map_err(|error| format!("its address cannot be used: {error}"))?;
        let guard = Guard::of(&puller.store.state());
        guard.check_literal_address(&url).map_err(|error| error.to_string())?;
        let tls = source.ca.as_deref().map(http_client::config_for).transpose();
        let tls = tls.map_err(|error| error.to_string())?;
        let set = |builder: ClientBuilder| builder.connect_timeout(CONNECT_TIMEOUT);
        let client = guard.client(&url, &puller.lookup, tls, set);
        let client = client.map_err(|error| error.to_string())?;
        // Secrets read from files often end with a newline.
        let secret = |name: &str| {
            let value = (puller.secrets)(name).map_err(|why| format!("secret/{name}: {why}"))?;
            Ok::<_, String>(value.expose().trim().to_owned())
        };
        let token = source.token_secret.as_deref().map(secret).transpose()?;
        let login = match &token {
            None => None,
            Some(token) if source.system == SourceType::Consul => {
                Some((CONSUL_TOKEN, header(token)?))
            }
            Some(token) => Some((AUTHORIZATION, header(&format!("Bearer {token}"))?)),
        };
        let basic = match &source.basic_auth {
            None => None,
            Some(login) => Some((login.username.clone(), secret(&login.password_secret)?)),
        };
        let password = basic.as_ref().map(|(_, password)| password.clone());
        let secrets = token.into_iter().chain(password).map(Secret::new).collect();
        Ok(Self { client, url, login, basic, secrets })
    }

    /// Reads the whole response. `max_wait` is the wait of a blocking query. The error omits the URL, which may
    /// contain a secret.
    pub(super) async fn get(
        &self,
        url: Url,
        max_wait: Duration,
    ) -> Result<(Response, Vec<u8>), String> {
        let request = self.with_headers(self.client.get(url));
        let mut response = with_timeout(max_wait + IDLE_TIMEOUT, request.send()).await?;
        let status = response.status();
        let body = read_body(&mut response).await?;
        match status {
            StatusCode::OK => Ok((response, body)),
            it if it.is_redirection() => {
                let to = "it leads on to another address, which is not followed: write that one";
                Err(format!("{to} ({it})"))
            }
            it => {
                let message = format!("it answers {it} {}", excerpt(&body));
                let secrets: Vec<&str> =
                    self.secrets.iter().map(|secret| secret.expose().as_str()).collect();
                Err(scrub(message.trim_end(), &secrets))
            }
        }
    }

    fn with_headers(&self, request: RequestBuilder) -> RequestBuilder {
        let request = request.header(ACCEPT, "application/json, text/csv;q=0.9, */*;q=0.5");
        let request = match &self.login {
            Some((name, value)) => request.header(name, value),
            None => request,
        };
        match &self.basic {
            Some((user, password)) => request.basic_auth(user, Some(password)),
            None => request,
        }
    }
}

/// Reads the body with no overall time limit, as long as data keeps arriving.
async fn read_body(response: &mut Response) -> Result<Vec<u8>, String> {
    let mut body = Vec::new();
    while let Some(part) = with_timeout(IDLE_TIMEOUT, response.chunk()).await? {
        body.extend_from_slice(&part);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(format!("its answer is larger than {} MiB", MAX_RESPONSE_BYTES >> 20));
        }
    }
    Ok(body)
}

fn header(text: &str) -> Result<HeaderValue, String> {
    let value = HeaderValue::from_str(text);
    let mut value =
        value.map_err(|_| "its token has characters that no header can have".to_owned())?;
    value.set_sensitive(true);
    Ok(value)
}

async fn with_timeout<T>(
    limit: Duration,
    future: impl Future<Output = Result<T, reqwest::Error>>,
) -> Result<T, String> {
    match timeout(limit, future).await {
        Ok(result) => result.map_err(describe),
        Err(_) => Err(format!("it has said nothing for {} s", limit.as_secs())),
    }
}

fn describe(error: reqwest::Error) -> String {
    match find::<BlockedAddress>(&error) {
        Some(refused) => refused.to_string(),
        None => ErrorChain(&error.without_url()).to_string(),
    }
}

/// The start of a body, on one line.
fn excerpt(body: &[u8]) -> String {
    let text = String::from_utf8_lossy(&body[..body.len().min(4 * EXCERPT_CHARS)]).into_owned();
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(EXCERPT_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::{StreamExt as _, stream};
    use reqwest::Body;
    use std::io;
    use tokio::{
        io::{AsyncReadExt as _, AsyncWriteExt as _},
        net::TcpListener,
        time::sleep,
    };

    #[tokio::test(start_paused = true)]
    async fn a_slow_body_times_out_only_when_idle() {
        // No socket: its data needs real time, during which a paused clock would advance.
        let response = |waits: &'static [u32]| {
            let parts = stream::iter(waits).then(|halves| async move {
                sleep(IDLE_TIMEOUT / 2 * *halves).await;
                io::Result::Ok("x")
            });
            Response::from(http::Response::new(Body::wrap_stream(parts)))
        };
        assert_eq!(read_body(&mut response(&[1, 1, 1, 1])).await.unwrap(), b"xxxx");
        let silent = read_body(&mut response(&[1, 3])).await.unwrap_err();
        assert_eq!(silent, "it has said nothing for 30 s");
    }

    fn server_with_secret(client: Client, url: Url, secret: &str) -> Server {
        let secrets = vec![Secret::new(secret.to_owned())];
        Server { client, url, login: None, basic: None, secrets }
    }

    #[tokio::test]
    async fn an_echoed_token_is_scrubbed() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url: Url = format!("http://{}/", listener.local_addr().unwrap()).parse().unwrap();
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            assert!(stream.read(&mut [0; 4096]).await.unwrap() > 0);
            let response =
                "HTTP/1.1 401 Unauthorized\r\ncontent-length: 17\r\n\r\nunknown: hunter22";
            stream.write_all(response.as_bytes()).await.unwrap();
        });
        let client = http_client::build(|builder| builder.no_proxy()).unwrap();
        let server = server_with_secret(client, url.clone(), "hunter22");
        let error = server.get(url, Duration::ZERO).await.unwrap_err();
        assert_eq!(error, "it answers 401 Unauthorized unknown: <secret>");
    }
}
