//! How commands reach a node: its own socket, or any node of a list over HTTP(S).
//!
//! It tries `--server`, then the socket in the data directory, then the saved `login`. A node that is unreachable, or
//! still starting, is skipped for the next one in the list.

mod login_file;

pub(super) use login_file::{Login, LoginFile};
pub(super) use watchkeep_peer::pin::Pin;

use super::{Common, api, exit::Stop};
use anyhow::{Context as _, anyhow};
use reqwest::{Method, RequestBuilder, Response, StatusCode};
use serde_json::Value;
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_access::token;
use watchkeep_base::{http_client, redact::Secret, text_file};
use watchkeep_model::{Kind, Resource};
use watchkeep_peer::ca;
use watchkeep_protocol::problem::ProblemBody;

/// A node that does not accept a connection within this time is skipped.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// The most items that the API returns in one page.
const PAGE_SIZE: &str = "1000";

/// The codes of a node that is starting or was removed. It has not acted on the request, so another node can be tried.
const NOT_IN_A_CLUSTER: [&str; 2] = ["WK-2031", "WK-2035"];

/// Adds the query, headers and body of a request.
type Fill<'a> = &'a dyn Fn(RequestBuilder) -> RequestBuilder;

/// How the client authenticates.
enum Credentials {
    /// The socket's peer credentials.
    Socket,
    /// `Authorization: Bearer`
    Token(Secret<String>),
    /// Session cookie of `login`.
    Cookie(Secret<String>),
    /// For signing in, and for addresses that hold their own key.
    Anonymous,
}

/// A connection to the cluster.
pub(super) struct Client {
    http: reqwest::Client,
    bases: Vec<String>,
    credentials: Credentials,
}

impl Client {
    /// Chooses server and credentials from the flags and the environment.
    ///
    /// # Errors
    /// Neither names a node or a login. The message lists the options.
    pub(super) fn new(common: &Common) -> Result<Self, Stop> {
        let logins = LoginFile::read()?;
        if common.server.is_empty() {
            let path = watchkeep_protocol::socket::path_for(&data_dir(common), own_uid());
            if common.token.is_some() {
                let text = "WATCHKEEP_TOKEN is only used with `--server URL` or WATCHKEEP_SERVER";
                if !path.exists() && logins.last().is_none() {
                    return Err(Stop::Usage(text.into()));
                }
                crate::output::note(&format!("warning: {text}, so it is ignored"));
            }
            if path.exists() {
                return Self::over_socket(path);
            }
            return match logins.last() {
                Some(login) => Self::with_login(common, login),
                None if common.data_dir.is_none() && crate::system::has_service() => Err(match own_uid() {
                    0 => Stop::Failed(anyhow!(not_running())),
                    _ => Stop::Usage("the node on this machine runs as root: use `sudo`, or sign in with `watchkeep login`".into()),
                }),
                None => Err(Stop::Usage(format!(
                    "no node found: there is no socket at {}, no `--server` and no `watchkeep \
                     login`",
                    path.display()
                ))),
            };
        }
        if let Some(text) = common.token.clone() {
            let pin = pin(common.ca.as_deref(), token::split(&text).map(|(hash, ..)| hash))?;
            let credentials = Credentials::Token(Secret::new(text));
            return Self::over_http(common.server.clone(), &pin, credentials);
        }
        match logins.of(&common.server) {
            Some(login) => Self::with_login(common, login),
            None => Err(Stop::Usage(
                "sign in first: `watchkeep login --server URL`, or set WATCHKEEP_TOKEN".into(),
            )),
        }
    }

    /// The node that runs with this data directory, if there is one.
    pub(super) fn of_node(data_dir: &Path) -> Option<Self> {
        let path = watchkeep_protocol::socket::path_for(data_dir, own_uid());
        path.exists().then(|| Self::over_socket(path).ok()).flatten()
    }

    /// Whether it uses the local node's socket.
    pub(super) fn is_local(&self) -> bool {
        matches!(self.credentials, Credentials::Socket)
    }

    fn over_socket(path: PathBuf) -> Result<Self, Stop> {
        let http = builder(&Pin::none())?.unix_socket(path).build()?;
        Ok(Self { http, bases: vec!["http://localhost".into()], credentials: Credentials::Socket })
    }

    fn with_login(common: &Common, login: &Login) -> Result<Self, Stop> {
        let pin = pin(common.ca.as_deref(), login.ca_hash.as_deref())?;
        let credentials = Credentials::Cookie(Secret::new(login.cookie.clone()));
        Self::over_http(login.servers.clone(), &pin, credentials)
    }

    /// A client without credentials.
    pub(super) fn anonymous(servers: Vec<String>, pin: &Pin) -> Result<Self, Stop> {
        Self::over_http(servers, pin, Credentials::Anonymous)
    }

    fn over_http(servers: Vec<String>, pin: &Pin, credentials: Credentials) -> Result<Self, Stop> {
        let bases = servers.iter().map(|server| base(server)).collect::<Result<_, _>>()?;
        Ok(Self { http: builder(pin)?.build()?, bases, credentials })
    }

    /// Sends a request to the first node that responds. `fill` adds its query, headers and body.
    ///
    /// # Errors
    /// No node is reachable, or the server refused.
    pub(super) async fn send(
        &self,
        method: Method,
        path: &str,
        fill: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Response, Stop> {
        self.send_to_any(method, path, &fill).await
    }

    /// Not generic, so that it is compiled once.
    async fn send_to_any(
        &self,
        method: Method,
        path: &str,
        fill: Fill<'_>,
    ) -> Result<Response, Stop> {
        let mut last = None;
        for base in &self.bases {
            let request = self.http.request(method.clone(), format!("{base}{path}"));
            match fill(self.authenticate(request, base)).send().await {
                Ok(response) if response.status().is_success() => {
                    for warning in response.headers().get_all("x-wk-warning") {
                        let text = percent_encoding::percent_decode(warning.as_bytes())
                            .decode_utf8_lossy();
                        crate::output::note(&format!("warning: {text}"));
                    }
                    return Ok(response);
                }
                Ok(response) => match problem(response).await {
                    Stop::Failed(error) if is_outside_cluster(&error) => last = Some(error),
                    refused => return Err(refused),
                },
                // Only a request that never arrived may be sent to another node.
                Err(error) if error.is_connect() && self.is_local() => {
                    let advice = not_running();
                    last =
                        Some(anyhow!("{advice} ({})", anyhow!(error.without_url()).root_cause()));
                }
                Err(error) if error.is_connect() => {
                    last =
                        Some(anyhow!(error.without_url()).context(format!("{base}: no response")));
                }
                Err(error) => {
                    return Err(Stop::Failed(anyhow!(error.without_url()).context(base.clone())));
                }
            }
        }
        Err(Stop::Failed(last.unwrap_or_else(|| anyhow!("no server given"))))
    }

    fn authenticate(&self, request: RequestBuilder, base: &str) -> RequestBuilder {
        match &self.credentials {
            Credentials::Socket | Credentials::Anonymous => request,
            Credentials::Token(token) => request.bearer_auth(token.expose()),
            Credentials::Cookie(cookie) => request
                .header("cookie", cookie.expose())
                .header("x-wk-request", "1")
                .header("origin", origin(base)),
        }
    }

    /// [`Client::send`] for a JSON response, outside of a runtime.
    pub(super) fn call(&self, method: Method, path: &str, fill: Fill<'_>) -> Result<Value, Stop> {
        run(async { Ok(self.send_to_any(method, path, fill).await?.json().await?) })
    }

    /// The cluster as the node sees it.
    pub(super) async fn status(&self) -> Result<api::Status, Stop> {
        api::read(&self.get("/api/v1/status", &[]).await?)
    }

    /// All objects of a kind.
    pub(super) async fn objects(&self, kind: Kind) -> Result<Vec<Resource>, Stop> {
        api::items(&self.all(&format!("/api/v1/{}", kind.plural()), &[]).await?)
    }

    /// The cluster's settings, if it has stored any.
    pub(super) async fn settings(&self) -> Result<Option<Resource>, Stop> {
        Ok(self.objects(Kind::Settings).await?.into_iter().next())
    }

    /// `GET` of a JSON document.
    ///
    /// # Errors
    /// As [`Client::send`].
    pub(super) async fn get(&self, path: &str, query: &[(&str, &str)]) -> Result<Value, Stop> {
        let response = self.send(Method::GET, path, |request| request.query(query)).await?;
        Ok(response.json().await?)
    }

    /// Fetches all pages of a list. Returns the first page, with the items of all.
    ///
    /// # Errors
    /// As [`Client::send`].
    pub(super) async fn all(&self, path: &str, query: &[(&str, &str)]) -> Result<Value, Stop> {
        let mut whole = Value::Null;
        let mut cursor: Option<String> = None;
        loop {
            let mut page_query = vec![("limit", PAGE_SIZE)];
            page_query.extend_from_slice(query);
            page_query.extend(cursor.as_deref().map(|cursor| ("cursor", cursor)));
            let mut json = self.get(path, &page_query).await?;
            let page: api::Page<Value> = api::read(&json)?;
            match api::sent_items(&mut whole) {
                Some(items) => items.extend(page.items),
                None => {
                    // The whole list has no next page.
                    json.get_mut("next").map(Value::take);
                    whole = json;
                }
            }
            cursor = page.next;
            if cursor.is_none() {
                return Ok(whole);
            }
        }
    }

    /// Sends a JSON body. An empty response becomes `null`.
    ///
    /// # Errors
    /// As [`Client::send`].
    pub(super) async fn change(
        &self,
        method: Method,
        path: &str,
        body: &Value,
    ) -> Result<Value, Stop> {
        let response = self.send(method, path, |request| request.json(body)).await?;
        let text = response.text().await?;
        if text.is_empty() { Ok(Value::Null) } else { Ok(serde_json::from_str(&text)?) }
    }
}

/// Trusts the CA in the PEM file of `--ca`, or else the one with this hash.
///
/// # Errors
/// The file is no certificate.
pub(super) fn pin(ca: Option<&Path>, hash: Option<&str>) -> Result<Pin, Stop> {
    let read = |path| {
        let pem = text_file::read_pem(path)?;
        ca::parse_certificate(&pem).map_err(anyhow::Error::from)
    };
    let ca = ca.map(read).transpose().context("reading the file of --ca")?;
    Ok(Pin::new(ca, hash))
}

fn builder(pin: &Pin) -> Result<reqwest::ClientBuilder, Stop> {
    Ok(http_client::with_tls(pin.config()?)
        .connect_timeout(CONNECT_TIMEOUT)
        .redirect(reqwest::redirect::Policy::none())
        .no_proxy()
        .user_agent(concat!("watchkeep/", env!("CARGO_PKG_VERSION"))))
}

/// The base URL of a server: `https://` by default, and no trailing slash.
fn base(server: &str) -> Result<String, Stop> {
    let text = if server.contains("://") { server.into() } else { format!("https://{server}") };
    let is_http = text.starts_with("https://") || text.starts_with("http://");
    if is_http && text.parse::<http::Uri>().is_ok() {
        return Ok(text.trim_end_matches('/').to_owned());
    }
    Err(Stop::Usage(format!("`{server}` is not a server: https://HOST:8420")))
}

/// Scheme, host and port of a base.
fn origin(base: &str) -> String {
    let (scheme, rest) = base.split_once("://").unwrap_or(("https", base));
    format!("{scheme}://{}", rest.split('/').next().unwrap_or_default())
}

/// Turns an error response into a message for the user.
async fn problem(response: Response) -> Stop {
    let status = response.status();
    let bytes = response.bytes().await.unwrap_or_default();
    let mut fields: serde_json::Map<_, _> = serde_json::from_slice(&bytes).unwrap_or_default();
    // Below `/prometheus/api`, `status` is the word `error` and not a number.
    fields.insert("status".to_owned(), status.as_u16().into());
    let Ok(problem) = serde_json::from_value::<ProblemBody>(fields.into()) else {
        return Stop::Failed(anyhow!("the server responded with {status}"));
    };
    let mut text = match problem.errors.len() {
        // Its detail repeats the one error.
        1 => problem.title.clone(),
        _ => format!("{}: {} ({})", problem.title, problem.detail, problem.code),
    };
    for item in &problem.errors {
        let line = item.line.map(|line| format!("line {line}: ")).unwrap_or_default();
        text.push_str(&format!("\n  {line}{}: {} ({})", item.path, item.message, item.code));
    }
    if !problem.hint.is_empty() {
        text.push_str(&format!("\nhint: {}", problem.hint));
    }
    if status == StatusCode::INTERNAL_SERVER_ERROR {
        text.push_str(&format!("\nrequest id: {}", problem.request_id));
    }
    Stop::Failed(Refused { code: problem.code, detail: problem.detail, text }.into())
}

fn is_outside_cluster(error: &anyhow::Error) -> bool {
    let refused = error.downcast_ref::<Refused>();
    refused.is_some_and(|refused| NOT_IN_A_CLUSTER.contains(&refused.code.as_str()))
}

/// An error response of the server.
#[derive(Debug, thiserror::Error)]
#[error("{text}")]
pub(super) struct Refused {
    /// `WK-1234`
    pub(super) code: String,
    pub(super) detail: String,
    text: String,
}

pub(super) fn is_refused(error: &anyhow::Error, code: &str) -> bool {
    error.downcast_ref::<Refused>().is_some_and(|refused| refused.code == code)
}

/// The data directory from the flags, or else the default for this user.
pub(super) fn data_dir(common: &Common) -> PathBuf {
    common.data_dir.clone().unwrap_or_else(|| default_data_dir(own_uid()))
}

fn not_running() -> String {
    let advice = match crate::system::has_service() {
        true => format!("`{}` says why", crate::system::SHOW_JOURNAL),
        false => "its log is in the data directory, and `watchkeep check --machine` shows whether the disk is full".into(),
    };
    format!("the node on this machine is not running: {advice}")
}

fn default_data_dir(uid: u32) -> PathBuf {
    if uid == 0 {
        let conf = std::fs::read_to_string(crate::install::CONF_FILE).unwrap_or_default();
        let conf = conf.parse::<toml_edit::DocumentMut>().unwrap_or_default();
        return conf
            .get("data_dir")
            .and_then(|it| it.as_str())
            .unwrap_or("/var/lib/watchkeep")
            .into();
    }
    let from = |name: &str| std::env::var_os(name).filter(|v| !v.is_empty()).map(PathBuf::from);
    let home = || from("HOME").unwrap_or_else(|| "/".into()).join(".local/share");
    from("XDG_DATA_HOME").unwrap_or_else(home).join("watchkeep")
}

pub(super) fn own_uid() -> u32 {
    rustix::process::getuid().as_raw()
}

/// Runs a client command on a small runtime of its own.
pub(super) fn run<T>(work: impl Future<Output = Result<T, Stop>>) -> Result<T, Stop> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .context("starting the runtime")?;
    // As a trait object, so that the scheduler is compiled once for each `T`, and not for each command.
    let work: std::pin::Pin<&mut dyn Future<Output = _>> = std::pin::pin!(work);
    runtime.block_on(work)
}

/// Percent-encodes one part of a path.
pub(super) fn encode_segment(text: &str) -> String {
    percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
}

#[cfg(test)]
mod tests;
