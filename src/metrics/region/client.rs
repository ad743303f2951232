//! The client for one region. It tries the servers in turn and, like the CLI, verifies them by the CA hash in the
//! token. Like the notifier, it refuses this cluster's internal addresses unless an admin has allowed them.

use super::{
    alerts,
    error::{ErrorKind, RegionError},
    obstacle::{self, RegionObstacle},
};
use bytes::Bytes;
use reqwest::{
    Client, ClientBuilder, RequestBuilder, Response, StatusCode, Url,
    header::{ACCEPT_LANGUAGE, AUTHORIZATION, CONTENT_TYPE, HeaderValue},
};
use serde::de::DeserializeOwned;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::{
    sync::atomic::{AtomicUsize, Ordering},
    time::Duration,
};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::{api_token, language::Language, spec::Region};
use watchkeep_peer::pin::Pin;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// For one server's whole response.
const TIMEOUT: Duration = Duration::from_secs(8);
/// Longer, because a region validates changes with its own components.
const PUT_TIMEOUT: Duration = Duration::from_secs(40);
/// For the whole response to a query.
pub(super) const QUERY_TIMEOUT: Duration = Duration::from_secs(60);
/// Characters of a region's error message that are kept.
const MAX_MESSAGE_CHARS: usize = 500;
const MAX_RESPONSE_BYTES: usize = 4 << 20;

/// A new client is needed when any of these change.
#[derive(PartialEq, Eq)]
pub(super) struct ClientSettings {
    servers: Vec<String>,
    token: [u8; 32],
    guard: Guard,
}

impl ClientSettings {
    pub(super) fn of(region: &Region, token: &Secret<String>, guard: Guard) -> Self {
        let token = Sha256::digest(token.expose().as_bytes()).into();
        Self { servers: region.servers.clone(), token, guard }
    }
}

pub(super) struct RegionClient {
    pub(super) settings: ClientSettings,
    pub(super) alerts: alerts::Cache,
    servers: Vec<Server>,
    token: HeaderValue,
    /// Index of the server that responded last, which is tried first.
    last: AtomicUsize,
}

struct Server {
    /// Without a trailing slash.
    base: String,
    client: Client,
}

impl RegionClient {
    pub(super) fn new(
        settings: ClientSettings,
        token: &Secret<String>,
        lookup: &Lookup,
    ) -> Result<Self, RegionError> {
        let no_token = || RegionError::new(ErrorKind::Secret, "");
        let token = token.expose().trim();
        let (ca_hash, ..) = api_token::split(token).ok_or_else(no_token)?;
        let authorization = HeaderValue::from_str(&format!("Bearer {token}"));
        let mut authorization = authorization.map_err(|_| no_token())?;
        authorization.set_sensitive(true);
        let pin = Pin::new(None, Some(ca_hash));
        let servers =
            settings.servers.iter().map(|base| Server::new(base, &pin, &settings.guard, lookup));
        let servers = servers.collect::<Result<_, _>>()?;
        Ok(Self {
            settings,
            alerts: alerts::Cache::default(),
            servers,
            token: authorization,
            last: AtomicUsize::new(0),
        })
    }

    /// The address of the server that responded last.
    pub(super) fn last_server(&self) -> Option<&str> {
        self.servers.get(self.last.load(Ordering::Relaxed)).map(|it| it.base.as_str())
    }

    /// The first successful response from a server. `query` is already encoded.
    pub(super) async fn get(&self, path: &str, query: &str) -> Result<Response, RegionError> {
        self.call(path, query, &[], |client, url| client.get(url)).await
    }

    /// `body` may reach more than one server, so the request must be idempotent.
    pub(super) async fn put<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &str,
        body: &Value,
    ) -> Result<T, RegionError> {
        let build = |client: &Client, url: String| client.put(url).json(body).timeout(PUT_TIMEOUT);
        read(path, self.call(path, query, &[], build).await?).await
    }

    /// A request for Prometheus' API. An error in the query itself is a response.
    pub(super) async fn query(
        &self,
        request: &http::Request<Bytes>,
    ) -> Result<Response, RegionError> {
        let build = |client: &Client, url: String| {
            let builder = client.request(request.method().clone(), url).timeout(QUERY_TIMEOUT);
            builder.headers(request.headers().clone()).body(request.body().clone())
        };
        let path = format!("/prometheus{}", request.uri().path());
        let accepted = [StatusCode::BAD_REQUEST, StatusCode::UNPROCESSABLE_ENTITY];
        self.call(&path, request.uri().query().unwrap_or_default(), &accepted, build).await
    }

    pub(super) async fn store_api(
        &self,
        method: &str,
        message: Bytes,
    ) -> Result<Response, RegionObstacle> {
        let build = |client: &Client, url: String| {
            let builder = client.post(url).header(CONTENT_TYPE, "application/x-protobuf");
            builder.body(message.clone()).timeout(QUERY_TIMEOUT)
        };
        let path = format!("/api/v1/store-api/{method}");
        self.call(&path, "", &[], build).await.map_err(obstacle::of_store_api)
    }

    /// A status in `accepted` counts as a success.
    async fn call(
        &self,
        path: &str,
        query: &str,
        accepted: &[StatusCode],
        build: impl Fn(&Client, String) -> RequestBuilder,
    ) -> Result<Response, RegionError> {
        let n_servers = self.servers.len();
        let last = self.last.load(Ordering::Relaxed);
        let mut first_error = None;
        for index in (0..n_servers).map(|next| (last + next) % n_servers) {
            let server = &self.servers[index];
            let url = format!("{}{path}?{query}", server.base);
            match self.send(server, build(&server.client, url), accepted).await {
                Ok(response) => {
                    self.last.store(index, Ordering::Relaxed);
                    return Ok(response);
                }
                Err(error) if error.is_server_specific() => {
                    first_error.get_or_insert(error);
                }
                Err(error) => return Err(error),
            }
        }
        Err(first_error
            .unwrap_or_else(|| RegionError::new(ErrorKind::Unreachable, "it has no address")))
    }

    async fn send(
        &self,
        server: &Server,
        request: RequestBuilder,
        accepted: &[StatusCode],
    ) -> Result<Response, RegionError> {
        server.check(&self.settings.guard)?;
        let request = request.header(AUTHORIZATION, self.token.clone());
        let response = request.send().await;
        let response = response.map_err(|error| RegionError::of_error(&server.base, error))?;
        match RegionError::of_status(&server.base, response.status()) {
            Some(error) if !accepted.contains(&response.status()) => {
                Err(with_problem(error, response).await)
            }
            _ => Ok(response),
        }
    }

    /// Reads a JSON response of limited size.
    pub(super) async fn read<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &str,
    ) -> Result<T, RegionError> {
        self.read_in(None, path, query).await
    }

    pub(super) async fn read_in<T: DeserializeOwned>(
        &self,
        language: Option<Language>,
        path: &str,
        query: &str,
    ) -> Result<T, RegionError> {
        let build = |client: &Client, url: String| match language {
            Some(language) => client.get(url).header(ACCEPT_LANGUAGE, language.as_str()),
            None => client.get(url),
        };
        read(path, self.call(path, query, &[], build).await?).await
    }
}

async fn read<T: DeserializeOwned>(path: &str, mut response: Response) -> Result<T, RegionError> {
    let mut body = Vec::new();
    while let Some(part) =
        response.chunk().await.map_err(|error| RegionError::of_error(path, error))?
    {
        if body.len() + part.len() > MAX_RESPONSE_BYTES {
            return Err(RegionError::new(
                ErrorKind::Broken,
                format!("{path}: more than {MAX_RESPONSE_BYTES} bytes"),
            ));
        }
        body.extend_from_slice(&part);
    }
    serde_json::from_slice(&body)
        .map_err(|error| RegionError::new(ErrorKind::Broken, format!("{path}: {error}")))
}

/// Adds the details of a Watchkeep problem response, if it is one.
async fn with_problem(error: RegionError, response: Response) -> RegionError {
    let problem: Value = read("", response).await.unwrap_or_default();
    let text = |value: &Value| {
        value.as_str().unwrap_or_default().chars().take(MAX_MESSAGE_CHARS).collect::<String>()
    };
    let items = problem["errors"].as_array().into_iter().flatten();
    let validation_errors =
        items.map(|item| (text(&item["path"]), text(&item["message"]))).collect();
    RegionError { validation_errors, ..error.with_message(&text(&problem["detail"])) }
}

impl Server {
    fn new(base: &str, pin: &Pin, guard: &Guard, lookup: &Lookup) -> Result<Self, RegionError> {
        let broken = |why: String| RegionError::new(ErrorKind::Broken, format!("{base}: {why}"));
        let url = Url::parse(base).map_err(|error| broken(error.to_string()))?;
        let tls = pin.config().map_err(|error| broken(error.to_string()))?;
        let set =
            |builder: ClientBuilder| builder.connect_timeout(CONNECT_TIMEOUT).timeout(TIMEOUT);
        let client = guard.client(&url, lookup, Some(tls), set);
        let client = client.map_err(|error| broken(error.to_string()))?;
        Ok(Self { base: base.trim_end_matches('/').to_owned(), client })
    }

    /// Literal IP addresses bypass the resolver and its check.
    fn check(&self, guard: &Guard) -> Result<(), RegionError> {
        let Ok(url) = Url::parse(&self.base) else { return Ok(()) };
        guard
            .check_literal_address(&url)
            .map_err(|refused| RegionError::new(ErrorKind::Blocked, refused.0.to_string()))
    }
}
