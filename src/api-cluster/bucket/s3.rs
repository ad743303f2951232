//! A bucket, addressed as Thanos addresses it. No redirects, no proxy from the environment, and no internal addresses
//! except those in `settings.outgoing.allow`.

use super::{
    StepLog, StorageStep,
    StorageTried::{self, Delete, List, Read, Secret, Write},
    TEXT, ensure, name, sign, words,
};
use data_encoding::HEXLOWER;
use reqwest::{
    Body, Client, ClientBuilder, Method, RequestBuilder, Response, StatusCode, Url,
    header::{CONTENT_LENGTH, DATE},
};
use sha2::{Digest as _, Sha256};
use std::time::{Duration, Instant};
use watchkeep_base::{clock::now_unix_ms, http_client, redact};
use watchkeep_egress::outgoing::Guard;
use watchkeep_history::replicas::FILE_TIMEOUT;
use watchkeep_model::{
    UnixMs,
    spec::{S3Encryption, S3Place},
};
use watchkeep_web::deps::Deps;

const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_BYTES: usize = 1 << 16;

/// Services that need the bucket in the host name (virtual-hosted style). The others take it in the path.
const VIRTUAL_HOSTED: [&str; 4] =
    [".amazonaws.com", ".amazonaws.com.cn", ".aliyuncs.com", "storage.googleapis.com"];

/// A bucket's settings, its secret key, and the guard for outgoing connections.
pub(super) struct Access {
    pub(super) place: S3Place,
    pub(super) secret: redact::Secret<String>,
    pub(super) guard: Guard,
}

impl Access {
    pub(super) fn of(deps: &Deps, place: &S3Place) -> Result<Self, String> {
        let secret = (deps.secret_value)(&place.secret_key)?;
        Ok(Self { place: place.clone(), secret, guard: Guard::of(&deps.unconfined_state()) })
    }
}

pub(super) async fn attempt(deps: &Deps, place: &S3Place) -> Vec<StorageStep> {
    let (mut log, began) = (StepLog::default(), Instant::now());
    let access = Access::of(deps, place);
    log.note(Secret, began, access.as_ref().map(drop).map_err(String::clone));
    match access {
        Ok(access) => attempt_with(deps, access, log).await,
        Err(_) => log.0,
    }
}

/// The steps after the secret key has been read.
pub(super) async fn attempt_with(
    deps: &Deps,
    access: Access,
    mut log: StepLog,
) -> Vec<StorageStep> {
    let began = Instant::now();
    let bucket = match Bucket::new(deps, access) {
        Ok(bucket) => bucket,
        Err(why) => {
            log.note(Write, began, Err(why));
            return log.0;
        }
    };
    let key = bucket.key(&name());
    let written = bucket.ask(Write, Method::PUT, &key, "").await;
    if !log.note(Write, began, written.map(drop)) {
        return log.0;
    }
    let began = Instant::now();
    let read = bucket.ask(Read, Method::GET, &key, "").await;
    let read = read.and_then(|body| ensure(body == TEXT, "it gives back something else"));
    if log.note(Read, began, read) {
        let began = Instant::now();
        let query = sign::query(&[("list-type", "2"), ("max-keys", "1"), ("prefix", &key)]);
        let listed = bucket.ask(List, Method::GET, "", &query).await;
        let entry = format!("<Key>{key}</Key>");
        let listed = listed.and_then(|body| ensure(body.contains(&entry), "it does not list it"));
        log.note(List, began, listed);
    }
    let began = Instant::now();
    let deleted = bucket.ask(Delete, Method::DELETE, &key, "").await;
    log.note(Delete, began, deleted.map(drop));
    log.0
}

/// The body of a request, with what its signature needs.
pub(crate) struct Payload {
    pub(crate) body: Body,
    pub(crate) sha256: String,
    pub(crate) bytes: u64,
}

impl Payload {
    pub(crate) fn of(content: Vec<u8>) -> Self {
        Self { sha256: sign::sum(&content), bytes: content.len() as u64, body: content.into() }
    }
}

pub(crate) struct Bucket {
    place: S3Place,
    secret: redact::Secret<String>,
    client: Client,
    /// The base URL of its objects.
    url: Url,
}

impl Bucket {
    pub(super) fn new(
        deps: &Deps,
        Access { place, secret, guard }: Access,
    ) -> Result<Self, String> {
        let url = address(&place)?;
        guard.check_literal_address(&url).map_err(|error| error.to_string())?;
        let tls = place.ca.as_deref().map(http_client::config_for).transpose()?;
        let set = |builder: ClientBuilder| builder.timeout(TIMEOUT);
        let client = guard.client(&url, &deps.lookup, tls, set);
        let client = client.map_err(|error| error.to_string())?;
        Ok(Self { place, secret, client, url })
    }

    fn key(&self, path: &str) -> String {
        match self.place.prefix.as_str() {
            "" => path.to_owned(),
            prefix => format!("{prefix}/{path}"),
        }
    }

    /// Writes the object `path` below the prefix.
    pub(crate) async fn put(&self, path: &str, payload: Payload) -> Result<(), String> {
        let request = self.request(Method::PUT, &self.key(path), "", payload);
        self.text(Write, self.send(request.timeout(FILE_TIMEOUT)).await?).await.map(drop)
    }

    /// The size of the object `path` below the prefix, if there is one.
    pub(crate) async fn size(&self, path: &str) -> Result<Option<u64>, String> {
        let request = self.request(Method::HEAD, &self.key(path), "", Payload::of(Vec::new()));
        let response = self.send(request).await?;
        if response.status() == StatusCode::NOT_FOUND {
            return Ok(None);
        }
        let size =
            response.headers().get(CONTENT_LENGTH).and_then(|it| it.to_str().ok()?.parse().ok());
        self.text(Read, response).await.map(|_| size)
    }

    /// The SHA-256 of the object `path` below the prefix, as it is read now.
    pub(crate) async fn sha256(&self, path: &str) -> Result<String, String> {
        let request = self.request(Method::GET, &self.key(path), "", Payload::of(Vec::new()));
        let mut response = self.send(request.timeout(FILE_TIMEOUT)).await?;
        if !response.status().is_success() {
            return self.text(Read, response).await;
        }
        let mut hasher = Sha256::new();
        while let Some(chunk) = response.chunk().await.map_err(|error| self.lost(error))? {
            hasher.update(&chunk);
        }
        Ok(HEXLOWER.encode(&hasher.finalize()))
    }

    /// The first hundred objects below the prefix whose paths begin with `start`, sorted.
    pub(crate) async fn list(&self, start: &str) -> Result<Vec<String>, String> {
        let prefix = self.key(start);
        let query = sign::query(&[("list-type", "2"), ("max-keys", "100"), ("prefix", &prefix)]);
        let body = self.ask(List, Method::GET, "", &query).await?;
        let keys =
            body.split("<Key>").skip(1).filter_map(|rest| Some(rest.split_once("</Key>")?.0));
        Ok(keys.filter_map(|key| Some(format!("{start}{}", key.strip_prefix(&prefix)?))).collect())
    }

    /// Removes the object `path` below the prefix.
    pub(crate) async fn delete(&self, path: &str) -> Result<(), String> {
        self.ask(Delete, Method::DELETE, &self.key(path), "").await.map(drop)
    }

    /// One step of a trial.
    async fn ask(
        &self,
        step: StorageTried,
        method: Method,
        key: &str,
        query: &str,
    ) -> Result<String, String> {
        let content = if method == Method::PUT { TEXT } else { "" };
        let request = self.request(method, key, query, Payload::of(content.into()));
        self.text(step, self.send(request).await?).await
    }

    fn request(&self, method: Method, key: &str, query: &str, payload: Payload) -> RequestBuilder {
        let mut url = self.url.clone();
        url.set_path(&format!("{}{key}", self.url.path()));
        url.set_query(Some(query).filter(|query| !query.is_empty()));
        let is_put = method == Method::PUT;
        let (stamp, sum) = (sign::stamp(UnixMs(now_unix_ms())), payload.sha256);
        let mut headers = vec![
            ("host", host(&url)),
            ("x-amz-content-sha256", sum.clone()),
            ("x-amz-date", stamp.clone()),
        ];
        if is_put {
            headers.extend(encryption(&self.place));
        }
        let signed = sign::Request {
            method: method.as_str(),
            path: url.path(),
            query,
            headers: &headers,
            body: &sum,
            stamp: &stamp,
            region: &self.place.region,
        };
        let secret = self.secret.expose().trim();
        let authorization = signed.authorization(&self.place.access_key, secret);

        let mut request = self.client.request(method, url).header("authorization", authorization);
        // reqwest sets the Host header itself.
        for (name, value) in headers.into_iter().skip(1) {
            request = request.header(name, value);
        }
        if is_put {
            request = request.header(CONTENT_LENGTH, payload.bytes).body(payload.body);
        }
        request
    }

    fn lost(&self, error: reqwest::Error) -> String {
        words::lost(&self.place, &error.without_url())
    }

    async fn send(&self, request: RequestBuilder) -> Result<Response, String> {
        request.send().await.map_err(|error| self.lost(error))
    }

    /// The body of a successful response; else the reason, in words.
    async fn text(&self, step: StorageTried, mut response: Response) -> Result<String, String> {
        let status = response.status();
        let date = response.headers().get(DATE).and_then(|date| date.to_str().ok());
        let ahead_ms = date.map_or(0, |date| ahead_ms(date, now_unix_ms()));
        let mut body = Vec::new();
        while body.len() < MAX_BYTES
            && let Some(chunk) = response.chunk().await.map_err(|error| self.lost(error))?
        {
            body.extend_from_slice(&chunk);
        }
        let body = String::from_utf8_lossy(&body).into_owned();
        if status.is_success() {
            return Ok(body);
        }
        let refusal = words::Refusal { status: status.as_u16(), ahead_ms, body: &body };
        Err(redact::scrub(&refusal.explain(step, &self.place), &[self.secret.expose().trim()]))
    }
}

fn address(place: &S3Place) -> Result<Url, String> {
    let S3Place { endpoint, bucket, .. } = place;
    let scheme = if place.insecure { "http" } else { "https" };
    let read = |text: String| Url::parse(&text).map_err(|error| format!("endpoint: {error}"));
    let url = read(format!("{scheme}://{endpoint}/{bucket}/"))?;
    let host = url.host_str().unwrap_or_default();
    // A wildcard certificate covers only one label, so a bucket with a dot must go in the path.
    let fits_certificate = place.insecure || !bucket.contains('.');
    if fits_certificate && VIRTUAL_HOSTED.iter().any(|end| host.ends_with(end)) {
        return read(format!("{scheme}://{bucket}.{endpoint}/"));
    }
    Ok(url)
}

/// The Host header that reqwest sends for this URL.
fn host(url: &Url) -> String {
    let host = url.host_str().unwrap_or_default();
    url.port().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"))
}

fn encryption(place: &S3Place) -> Vec<(&'static str, String)> {
    let how = |how: &str| ("x-amz-server-side-encryption", how.to_owned());
    match place.encryption {
        None => Vec::new(),
        Some(S3Encryption::S3) => vec![how("AES256")],
        Some(S3Encryption::Kms) => {
            let key = place.kms_key.clone().unwrap_or_default();
            vec![how("aws:kms"), ("x-amz-server-side-encryption-aws-kms-key-id", key)]
        }
    }
}

/// How far our clock is ahead of a response's `Date` header.
fn ahead_ms(date: &str, now: u64) -> i64 {
    let date = jiff::fmt::rfc2822::DateTimeParser::new().parse_timestamp(date);
    let now = i64::try_from(now).unwrap_or(i64::MAX);
    date.map_or(0, |date| now.saturating_sub(date.as_millisecond()))
}

#[cfg(test)]
mod tests {
    use super::{super::tests::place, *};
    use serde_json::json;

    #[test]
    fn the_bucket_is_in_the_path_or_the_host_as_the_service_needs() {
        for (more, url) in [
            (json!({}), "https://s3.example:9000/metrics/"),
            (json!({"insecure": true}), "http://s3.example:9000/metrics/"),
            (json!({"endpoint": "[fd00::9]:9000"}), "https://[fd00::9]:9000/metrics/"),
            (
                json!({"endpoint": "s3.eu-central-1.amazonaws.com"}),
                "https://metrics.s3.eu-central-1.amazonaws.com/",
            ),
            (
                json!({"endpoint": "s3.eu-central-1.amazonaws.com", "bucket": "a.b"}),
                "https://s3.eu-central-1.amazonaws.com/a.b/",
            ),
        ] {
            assert_eq!(address(&place(more)).unwrap().as_str(), url);
        }
        assert_eq!(host(&address(&place(json!({}))).unwrap()), "s3.example:9000");
        let usual = json!({"endpoint": "s3.example:443"});
        assert_eq!(host(&address(&place(usual)).unwrap()), "s3.example");
    }

    #[test]
    fn clocks_are_compared() {
        let now = UnixMs::parse("2026-11-21T12:00:00Z").unwrap().0;
        assert_eq!(ahead_ms("Sat, 21 Nov 2026 11:00:00 GMT", now), 3_600_000);
        assert_eq!(ahead_ms("Sat, 21 Nov 2026 12:00:30 GMT", now), -30_000);
        assert_eq!(ahead_ms("soon", now), 0);
    }
}
