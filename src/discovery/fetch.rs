//! Asking over HTTP. A source's address is somebody's input: only what the notifier may reach is asked.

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

/// Longest wait for a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest silence of the other side, on top of what it was asked to wait.
pub(super) const SILENCE: Duration = Duration::from_secs(30);
/// Largest answer: a hundred thousand hosts are some ten megabytes.
const ANSWER_MAX: usize = 64 << 20;
/// Of the other side's own words, in characters.
const WORDS: usize = 200;
/// As Consul knows its tokens.
const CONSUL_TOKEN: HeaderName = HeaderName::from_static("x-consul-token");

/// What a source says, as it says it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct FetchResponse {
    /// A list in whatever form.
    pub(super) bytes: Vec<u8>,
    /// Consul's index, by which it can be asked to wait for a change.
    pub(super) index: Option<u64>,
}

impl FetchResponse {
    /// In Prometheus' own form: `{"targets": […], "labels": {…}}`.
    pub(super) fn list(entries: Vec<Value>) -> Self {
        let bytes = Value::Array(entries).to_string().into_bytes();
        Self { bytes, index: None }
    }
}

/// One server, with who we are to it.
pub(super) struct Server {
    client: Client,
    pub(super) url: Url,
    login: Option<(HeaderName, HeaderValue)>,
    basic: Option<(String, String)>,
    /// What its words may repeat.
    secrets: Vec<Secret<String>>,
}

impl Server {
    /// That of a source.
    ///
    /// # Errors
    /// Why it cannot be asked, in words.
    pub(super) fn of(source: &Source, puller: &Puller) -> Result<Self, String> {
        let url = Url::parse(source.url.as_deref().unwrap_or_default());
        let url = url.map_err(|error| format!("its address cannot be used: {error}"))?;
        let guard = Guard::of(&puller.store.state());
        guard.check_literal_address(&url).map_err(|error| error.to_string())?;
        let tls = source.ca.as_deref().map(http_client::config_for).transpose()?;
        let set = |builder: ClientBuilder| builder.connect_timeout(CONNECT_TIMEOUT);
        let client = guard.client(&url, &puller.lookup, tls, set);
        let client = client.map_err(|error| error.to_string())?;
        // People's files end with a line break.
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

    /// All that it answers; `patience` is what it was asked to wait.
    ///
    /// # Errors
    /// Why there is no whole answer, in words without the address: it may hold a secret.
    pub(super) async fn get(
        &self,
        url: Url,
        patience: Duration,
    ) -> Result<(Response, Vec<u8>), String> {
        let request = self.logged_in(self.client.get(url));
        let mut answer = within(patience + SILENCE, request.send()).await?;
        let status = answer.status();
        let body = whole(&mut answer).await?;
        match status {
            StatusCode::OK => Ok((answer, body)),
            it if it.is_redirection() => {
                let to = "it leads on to another address, which is not followed: write that one";
                Err(format!("{to} ({it})"))
            }
            it => {
                let said = format!("it answers {it} {}", words(&body));
                let secrets: Vec<&str> =
                    self.secrets.iter().map(|secret| secret.expose().as_str()).collect();
                Err(scrub(said.trim_end(), &secrets))
            }
        }
    }

    fn logged_in(&self, request: RequestBuilder) -> RequestBuilder {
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

/// However long it takes, while more of it comes.
async fn whole(answer: &mut Response) -> Result<Vec<u8>, String> {
    let mut body = Vec::new();
    while let Some(part) = within(SILENCE, answer.chunk()).await? {
        body.extend_from_slice(&part);
        if body.len() > ANSWER_MAX {
            return Err(format!("its answer is larger than {} MiB", ANSWER_MAX >> 20));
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

/// What the other side says, if it does not take longer than that to say something.
async fn within<T>(
    most: Duration,
    said: impl Future<Output = Result<T, reqwest::Error>>,
) -> Result<T, String> {
    match timeout(most, said).await {
        Ok(said) => said.map_err(why),
        Err(_) => Err(format!("it has said nothing for {} s", most.as_secs())),
    }
}

fn why(error: reqwest::Error) -> String {
    match find::<BlockedAddress>(&error) {
        Some(refused) => refused.to_string(),
        None => ErrorChain(&error.without_url()).to_string(),
    }
}

/// The beginning of what it says.
fn words(body: &[u8]) -> String {
    let text = String::from_utf8_lossy(&body[..body.len().min(4 * WORDS)]).into_owned();
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(WORDS).collect()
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
    async fn a_list_may_take_long_while_more_of_it_comes() {
        // Not from a socket: its bytes need real time, in which a paused clock moves on.
        let answer = |waits: &'static [u32]| {
            let parts = stream::iter(waits).then(|halves| async move {
                sleep(SILENCE / 2 * *halves).await;
                io::Result::Ok("x")
            });
            Response::from(http::Response::new(Body::wrap_stream(parts)))
        };
        assert_eq!(whole(&mut answer(&[1, 1, 1, 1])).await.unwrap(), b"xxxx");
        let silent = whole(&mut answer(&[1, 3])).await.unwrap_err();
        assert_eq!(silent, "it has said nothing for 30 s");
    }

    fn known(client: Client, url: Url, secret: &str) -> Server {
        let secrets = vec![Secret::new(secret.to_owned())];
        Server { client, url, login: None, basic: None, secrets }
    }

    #[tokio::test]
    async fn a_token_that_a_server_repeats_is_told_to_nobody() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url: Url = format!("http://{}/", listener.local_addr().unwrap()).parse().unwrap();
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            assert!(stream.read(&mut [0; 4096]).await.unwrap() > 0);
            let answer = "HTTP/1.1 401 Unauthorized\r\ncontent-length: 17\r\n\r\nunknown: hunter22";
            stream.write_all(answer.as_bytes()).await.unwrap();
        });
        let client = http_client::build(|builder| builder.no_proxy()).unwrap();
        let server = known(client, url.clone(), "hunter22");
        let said = server.get(url, Duration::ZERO).await.unwrap_err();
        assert_eq!(said, "it answers 401 Unauthorized unknown: <secret>");
    }
}
