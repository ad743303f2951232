//! Downloads with a sum known before. A file in the cache is named by its sum and compared whenever it is used. One
//! that breaks off stays as `SUM.partial`, and the next attempt continues there, also in another process.

use crate::{
    error::{BundleError, Result, io_error},
    sum,
};
use reqwest::{Client, Proxy, Response, StatusCode, Url, header, redirect};
use serde::Deserialize;
use std::{
    fs::{self, File},
    io::{self, Seek as _, Write as _},
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_base::{backoff::Backoff, error_chain::ErrorChain, http_client};

/// Attempts in a row that bring no new byte.
const ATTEMPTS: u32 = 3;
const MAX_REDIRECTS: usize = 10;
/// Nothing we bundle is larger than this.
const MAX_BYTES: u64 = 2 << 30;

/// Called with the bytes so far, and the total where the server states it.
pub type OnProgress<'a> = &'a (dyn Fn(u64, Option<u64>) + Sync);

/// The address of a mirror or a proxy. It may hold a password, so it is never printed.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct ServerUrl(Url);

impl TryFrom<String> for ServerUrl {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let url = Url::parse(&text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
        url.map(Self).ok_or("expected an address that begins with http:// or https://")
    }
}

impl std::fmt::Debug for ServerUrl {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&without_login(self.0.as_str()))
    }
}

/// How upstream is reached.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Network {
    /// Serves `https://HOST/PATH` as `MIRROR/HOST/PATH`.
    pub mirror: Option<ServerUrl>,
    /// `None` = that of `HTTPS_PROXY` and `HTTP_PROXY`, if any.
    pub proxy: Option<ServerUrl>,
}

impl Network {
    /// Where the archive with this upstream URL is downloaded from.
    pub(super) fn source_of(&self, url: &str) -> String {
        match (&self.mirror, url.split_once("://")) {
            (Some(ServerUrl(mirror)), Some((_, rest))) => {
                format!("{}/{rest}", mirror.as_str().trim_end_matches('/'))
            }
            _ => url.to_owned(),
        }
    }
}

/// Fetches over HTTP and HTTPS.
#[derive(Debug, Clone)]
pub(super) struct Downloads {
    client: Client,
    cache: PathBuf,
}

impl Downloads {
    pub(super) fn new(cache: &Path, network: &Network) -> Result<Self> {
        fs::create_dir_all(cache).map_err(io_error("create", cache))?;
        let client = client(network)
            .map_err(|error| BundleError::Build(format!("HTTP client: {}", error.without_url())))?;
        Ok(Self { client, cache: cache.to_owned() })
    }

    /// Downloads a file of at most `max_bytes` whose sum is not known. The caller must verify it.
    pub(super) async fn small(&self, url: &str, max_bytes: u64) -> Result<Vec<u8>> {
        let mut retries = Retries::new(url);
        loop {
            match self.read(url, max_bytes).await {
                Ok(bytes) => return Ok(bytes),
                Err(failure) => retries.wait(failure).await?,
            }
        }
    }

    async fn read(&self, url: &str, max_bytes: u64) -> Result<Vec<u8>, Failure> {
        let mut response = successful(self.client.get(url).send().await?)?;
        let mut bytes = Vec::new();
        while let Some(chunk) = response.chunk().await? {
            bytes.extend_from_slice(&chunk);
            within(bytes.len() as u64, max_bytes)?;
        }
        Ok(bytes)
    }

    /// A file with this sum, from the cache or from the first of `urls` that has it; returns its path.
    pub(super) async fn pinned(
        &self,
        urls: &[String],
        sha256: &str,
        size: Option<u64>,
        on_progress: OnProgress<'_>,
    ) -> Result<PathBuf> {
        let path = self.cache.join(sha256);
        let is_cached = || sum_of(&path).is_ok_and(|found| found == sha256);
        if is_cached() {
            return Ok(path);
        }
        let partial = path.with_extension("partial");
        let mut file = lock(&partial).await.map_err(io_error("create", &partial))?;
        // Another process may have finished it while we waited for the lock.
        if is_cached() {
            return Ok(path);
        }
        let mut outcome = Err(BundleError::Build("no address to fetch from".to_owned()));
        for url in urls {
            outcome = self.complete(url, &mut file, size, on_progress).await.map(|()| url);
            if !matches!(outcome, Err(BundleError::Fetch { not_found: true, .. })) {
                break;
            }
        }
        if outcome.is_err() && file.metadata().is_ok_and(|meta| meta.len() == 0) {
            let _ = fs::remove_file(&partial);
        }
        let url = outcome?;
        let found = sum_of(&partial).map_err(io_error("read", &partial))?;
        if found != sha256 {
            let _ = fs::remove_file(&partial);
            let what = without_login(url);
            let expected = sha256.to_owned();
            return Err(BundleError::WrongSum { what, expected, found });
        }
        fs::rename(&partial, &path).map_err(io_error("keep", &path))?;
        Ok(path)
    }

    /// Continues for as long as attempts get further than any before them.
    async fn complete(
        &self,
        url: &str,
        file: &mut File,
        size: Option<u64>,
        on_progress: OnProgress<'_>,
    ) -> Result<()> {
        let length = |file: &File| file.metadata().map_or(0, |meta| meta.len());
        let mut retries = Retries::new(url);
        let mut furthest = length(file);
        loop {
            let Err(failure) = self.append(url, file, size.unwrap_or(MAX_BYTES), on_progress).await
            else {
                return Ok(());
            };
            if length(file) > furthest {
                (retries, furthest) = (Retries::new(url), length(file));
            }
            retries.wait(failure).await?;
        }
    }

    async fn append(
        &self,
        url: &str,
        file: &mut File,
        max_bytes: u64,
        on_progress: OnProgress<'_>,
    ) -> Result<(), Failure> {
        let mut length = file.seek(io::SeekFrom::End(0))?;
        let mut request = self.client.get(url);
        if length > 0 {
            request = request.header(header::RANGE, format!("bytes={length}-"));
        }
        let response = request.send().await?;
        if length > 0 && response.status() == StatusCode::RANGE_NOT_SATISFIABLE {
            // Complete, or too long: the sum decides.
            return Ok(());
        }
        let mut response = successful(response)?;
        if response.status() != StatusCode::PARTIAL_CONTENT {
            file.set_len(0)?;
            length = file.seek(io::SeekFrom::Start(0))?;
        }
        let total = response.content_length().map(|rest| length.saturating_add(rest));
        while let Some(chunk) = response.chunk().await? {
            length += chunk.len() as u64;
            within(length, max_bytes)?;
            file.write_all(&chunk)?;
            on_progress(length, total);
        }
        Ok(())
    }
}

/// Opens a partial file once no other process writes to it.
async fn lock(path: &Path) -> io::Result<File> {
    loop {
        let file = File::options().create(true).truncate(false).write(true).open(path)?;
        let file = tokio::task::spawn_blocking(move || file.lock().map(|()| file)).await??;
        // The process before may have renamed or removed it.
        let inode = std::os::unix::fs::MetadataExt::ino;
        if fs::metadata(path)
            .is_ok_and(|now| file.metadata().is_ok_and(|it| inode(&it) == inode(&now)))
        {
            return Ok(file);
        }
    }
}

fn sum_of(path: &Path) -> io::Result<String> {
    Ok(sum::of_reader(&mut File::open(path)?)?.0)
}

fn without_login(url: &str) -> String {
    let Ok(mut url) = Url::parse(url) else { return url.to_owned() };
    let _ = url.set_username("").and_then(|()| url.set_password(None));
    url.into()
}

/// The pauses between attempts at one URL.
struct Retries<'a> {
    url: &'a str,
    left: u32,
    backoff: Backoff,
}

impl<'a> Retries<'a> {
    fn new(url: &'a str) -> Self {
        let backoff = Backoff::new(Duration::from_millis(500), Duration::from_secs(4));
        Self { url, left: ATTEMPTS, backoff }
    }

    /// Waits for the next attempt; an error if there is none.
    async fn wait(&mut self, failure: Failure) -> Result<()> {
        let Failure { reason, not_found, is_temporary, is_unreachable } = failure;
        self.left -= 1;
        if !is_temporary || self.left == 0 {
            let host = Url::parse(self.url).ok().and_then(|url| url.host_str().map(str::to_owned));
            return Err(match host.filter(|_| is_unreachable) {
                Some(host) => BundleError::Unreachable { host, reason },
                None => BundleError::Fetch { url: without_login(self.url), reason, not_found },
            });
        }
        tokio::time::sleep(self.backoff.next_wait()).await;
        Ok(())
    }
}

/// Why one attempt failed.
#[derive(Default)]
struct Failure {
    reason: String,
    not_found: bool,
    is_temporary: bool,
    is_unreachable: bool,
}

impl From<reqwest::Error> for Failure {
    fn from(error: reqwest::Error) -> Self {
        let is_temporary = !error.is_builder() && !error.is_redirect();
        let is_unreachable = error.is_connect();
        let chain = ErrorChain(&error.without_url()).to_string();
        let reason = match chain.rsplit_once("error: ").filter(|_| is_unreachable) {
            Some(_) if chain.contains("dns error") => "its name cannot be resolved".to_owned(),
            Some((_, cause)) => cause.to_owned(),
            None => chain,
        };
        Self { reason, not_found: false, is_temporary, is_unreachable }
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self { reason: format!("cannot write it: {error}"), ..Self::default() }
    }
}

fn within(bytes: u64, max_bytes: u64) -> Result<(), Failure> {
    if bytes <= max_bytes {
        return Ok(());
    }
    let reason = format!("it is longer than {max_bytes} bytes");
    Err(Failure { reason, ..Failure::default() })
}

fn successful(response: Response) -> Result<Response, Failure> {
    let status = response.status();
    if status.is_success() {
        return Ok(response);
    }
    Err(Failure {
        reason: format!("the server responded with {status}"),
        not_found: matches!(status, StatusCode::NOT_FOUND | StatusCode::GONE),
        is_temporary: status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS,
        is_unreachable: false,
    })
}

fn client(network: &Network) -> Result<Client, reqwest::Error> {
    let proxy = network.proxy.as_ref().map(|ServerUrl(url)| Proxy::all(url.clone())).transpose()?;
    // A list of sums is only trustworthy if every redirect stays on HTTPS.
    let no_downgrade = |attempt: redirect::Attempt<'_>| {
        let was_secure = attempt.previous().first().is_some_and(|url| url.scheme() == "https");
        if was_secure && attempt.url().scheme() != "https" {
            attempt.error("it leads from HTTPS to plain HTTP")
        } else if attempt.previous().len() > MAX_REDIRECTS {
            attempt.error("too many redirects")
        } else {
            attempt.follow()
        }
    };
    http_client::build(|builder| {
        let builder = builder
            .user_agent(concat!("watchkeep/", env!("CARGO_PKG_VERSION")))
            .redirect(redirect::Policy::custom(no_downgrade))
            .connect_timeout(Duration::from_secs(15))
            .read_timeout(Duration::from_secs(60));
        match &proxy {
            Some(proxy) => builder.proxy(proxy.clone().no_proxy(reqwest::NoProxy::from_env())),
            None => builder,
        }
    })
}
