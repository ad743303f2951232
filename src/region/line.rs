//! The way to one region: its servers in turn, each known by the hash of the CA that the token carries,
//! as the command line does it. Like the notifier it reaches no address of this cluster's insides, unless
//! an admin has listed it.

use super::trouble::{Meaning, Trouble};
use reqwest::{
    Client, ClientBuilder, RequestBuilder, Response, Url,
    header::{AUTHORIZATION, HeaderValue},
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
use watchkeep_model::{api_token, spec::Region};
use watchkeep_peer::pin::Pin;

/// A server that takes no connection within this time is passed over.
const CONNECT: Duration = Duration::from_secs(2);
/// For one server's whole answer.
const TIMEOUT: Duration = Duration::from_secs(8);
/// A region checks what it is sent with its own programs.
const CHANGE: Duration = Duration::from_secs(40);
/// Of a region's own words, in characters.
const WORDS: usize = 500;
/// Longest answer that is read, in bytes.
const MOST: usize = 4 << 20;

/// What a line is made of: when any of it changes, another one is needed.
#[derive(PartialEq, Eq)]
pub(super) struct LineSettings {
    servers: Vec<String>,
    token: [u8; 32],
    guard: Guard,
}

impl LineSettings {
    pub(super) fn of(region: &Region, token: &Secret<String>, guard: Guard) -> Self {
        let token = Sha256::digest(token.expose().as_bytes()).into();
        Self { servers: region.servers.clone(), token, guard }
    }
}

/// The way to one region, with its connections.
pub(super) struct Line {
    pub(super) made: LineSettings,
    servers: Vec<Server>,
    token: HeaderValue,
    /// Which of them answered last: it is asked first.
    last: AtomicUsize,
}

struct Server {
    /// Without a slash at its end.
    base: String,
    client: Client,
}

impl Line {
    pub(super) fn new(
        made: LineSettings,
        token: &Secret<String>,
        lookup: &Lookup,
    ) -> Result<Self, Trouble> {
        let no_token = || Trouble::new(Meaning::Secret, "");
        let token = token.expose().trim();
        let (ca_hash, ..) = api_token::split(token).ok_or_else(no_token)?;
        let shown = HeaderValue::from_str(&format!("Bearer {token}"));
        let mut shown = shown.map_err(|_| no_token())?;
        shown.set_sensitive(true);
        let pin = Pin::new(None, Some(ca_hash));
        let servers = made.servers.iter().map(|base| Server::new(base, &pin, &made.guard, lookup));
        let servers = servers.collect::<Result<_, _>>()?;
        Ok(Self { made, servers, token: shown, last: AtomicUsize::new(0) })
    }

    /// The first good answer of a server. `query` is encoded.
    pub(super) async fn get(&self, path: &str, query: &str) -> Result<Response, Trouble> {
        self.call(path, query, |client, url| client.get(url)).await
    }

    /// The same for saying `body` anew as a whole, which may be said twice.
    pub(super) async fn put<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &str,
        body: &Value,
    ) -> Result<T, Trouble> {
        let fill = |client: &Client, url: String| client.put(url).json(body).timeout(CHANGE);
        read(path, self.call(path, query, fill).await?).await
    }

    async fn call(
        &self,
        path: &str,
        query: &str,
        fill: impl Fn(&Client, String) -> RequestBuilder,
    ) -> Result<Response, Trouble> {
        let (n_servers, last) = (self.servers.len(), self.last.load(Ordering::Relaxed));
        let mut first = None;
        for at in (0..n_servers).map(|next| (last + next) % n_servers) {
            let server = &self.servers[at];
            let url = format!("{}{path}?{query}", server.base);
            match self.ask(server, fill(&server.client, url)).await {
                Ok(answer) => {
                    self.last.store(at, Ordering::Relaxed);
                    return Ok(answer);
                }
                Err(trouble) if trouble.is_of_server() => {
                    first.get_or_insert(trouble);
                }
                Err(trouble) => return Err(trouble),
            }
        }
        Err(first.unwrap_or_else(|| Trouble::new(Meaning::Silent, "it has no address")))
    }

    async fn ask(&self, server: &Server, request: RequestBuilder) -> Result<Response, Trouble> {
        server.check(&self.made.guard)?;
        let request = request.header(AUTHORIZATION, self.token.clone());
        let answer = request.send().await;
        let answer = answer.map_err(|error| Trouble::of_error(&server.base, error))?;
        match Trouble::of_status(&server.base, answer.status()) {
            None => Ok(answer),
            Some(trouble) => Err(with_problem(trouble, answer).await),
        }
    }

    /// A JSON answer of bounded length.
    pub(super) async fn read<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &str,
    ) -> Result<T, Trouble> {
        read(path, self.get(path, query).await?).await
    }
}

async fn read<T: DeserializeOwned>(path: &str, mut answer: Response) -> Result<T, Trouble> {
    let mut body = Vec::new();
    while let Some(part) = answer.chunk().await.map_err(|error| Trouble::of_error(path, error))? {
        if body.len() + part.len() > MOST {
            return Err(Trouble::new(Meaning::Broken, format!("{path}: more than {MOST} bytes")));
        }
        body.extend_from_slice(&part);
    }
    serde_json::from_slice(&body)
        .map_err(|error| Trouble::new(Meaning::Broken, format!("{path}: {error}")))
}

/// What the region says is wrong, if it says so as Watchkeep does.
async fn with_problem(trouble: Trouble, response: Response) -> Trouble {
    let problem: Value = read("", response).await.unwrap_or_default();
    let text =
        |value: &Value| value.as_str().unwrap_or_default().chars().take(WORDS).collect::<String>();
    let errors = problem["errors"].as_array().into_iter().flatten();
    let mistakes = errors.map(|error| (text(&error["path"]), text(&error["message"]))).collect();
    Trouble { mistakes, ..trouble.explained(&text(&problem["detail"])) }
}

impl Server {
    fn new(base: &str, pin: &Pin, guard: &Guard, lookup: &Lookup) -> Result<Self, Trouble> {
        let broken = |why: String| Trouble::new(Meaning::Broken, format!("{base}: {why}"));
        let url = Url::parse(base).map_err(|error| broken(error.to_string()))?;
        let tls = pin.config().map_err(|error| broken(error.to_string()))?;
        let set = |builder: ClientBuilder| builder.connect_timeout(CONNECT).timeout(TIMEOUT);
        let client = guard.client(&url, lookup, Some(tls), set);
        let client = client.map_err(|error| broken(error.to_string()))?;
        Ok(Self { base: base.trim_end_matches('/').to_owned(), client })
    }

    /// Addresses that are written out are resolved by nobody.
    fn check(&self, guard: &Guard) -> Result<(), Trouble> {
        let Ok(url) = Url::parse(&self.base) else { return Ok(()) };
        guard
            .check_literal_address(&url)
            .map_err(|refused| Trouble::new(Meaning::Inside, refused.0.to_string()))
    }
}
