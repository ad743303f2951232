//! A small S3 client. A bucket is addressed as Thanos addresses it. No redirects, no proxy from the environment,
//! and no internal addresses except those in `settings.outgoing.allow`.

mod error;
mod explain;
pub mod sign;

pub use error::S3Error;

use Operation::{Delete, List, Read, Write};
use data_encoding::HEXLOWER;
use reqwest::{
    Body, Client, ClientBuilder, Method, RequestBuilder, Response, StatusCode, Url,
    header::{CONTENT_LENGTH, DATE},
};
use sha2::{Digest as _, Sha256};
use std::time::Duration;
use watchkeep_base::{clock::now_unix_ms, http_client, redact};
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::{
    UnixMs,
    spec::{S3Encryption, S3Place},
};

const TIMEOUT: Duration = Duration::from_secs(15);
/// For uploading or downloading a whole object.
const TRANSFER_TIMEOUT: Duration = Duration::from_mins(30);
/// The most bytes of a response that is read as text.
const MAX_BYTES: usize = 1 << 16;
/// Ends the listing of a service that never runs out of pages.
const MAX_LISTED: usize = 100_000;

/// Services that need the bucket in the host name (virtual-hosted style). The others take it in the path.
const VIRTUAL_HOSTED: [&str; 4] =
    [".amazonaws.com", ".amazonaws.com.cn", ".aliyuncs.com", "storage.googleapis.com"];

/// A bucket's settings, its secret key, and the guard for outgoing connections.
pub struct Access {
    pub place: S3Place,
    pub secret: redact::Secret<String>,
    pub guard: Guard,
}

/// What a request does, which decides the permission that it needs.
#[derive(Debug, Clone, Copy)]
enum Operation {
    Read,
    Write,
    List,
    Delete,
}

/// The body of a request, with what its signature needs.
pub struct Payload {
    pub body: Body,
    pub sha256: String,
    pub bytes: u64,
}

impl Payload {
    #[must_use]
    pub fn of(content: Vec<u8>) -> Self {
        Self { sha256: sign::sum(&content), bytes: content.len() as u64, body: content.into() }
    }
}

/// A client for one bucket.
pub struct Bucket {
    place: S3Place,
    secret: redact::Secret<String>,
    client: Client,
    /// The base URL of its objects.
    url: Url,
}

impl Bucket {
    pub fn new(Access { place, secret, guard }: Access, lookup: &Lookup) -> Result<Self, S3Error> {
        let url = address(&place)?;
        guard.check_literal_address(&url)?;
        let tls =
            place.ca.as_deref().map(http_client::config_for).transpose().map_err(S3Error::Ca)?;
        let set = |builder: ClientBuilder| builder.timeout(TIMEOUT);
        let client = guard.client(&url, lookup, tls, set).map_err(S3Error::Client)?;
        Ok(Self { place, secret, client, url })
    }

    fn key(&self, path: &str) -> String {
        match self.place.prefix.as_str() {
            "" => path.to_owned(),
            prefix => format!("{prefix}/{path}"),
        }
    }

    /// Writes the object `path` below the prefix.
    pub async fn put(&self, path: &str, payload: Payload) -> Result<(), S3Error> {
        let request = self.request(Method::PUT, &self.key(path), "", payload);
        self.text(Write, self.send(request.timeout(TRANSFER_TIMEOUT)).await?).await.map(drop)
    }

    /// The size of the object `path` below the prefix, if there is one.
    pub async fn size(&self, path: &str) -> Result<Option<u64>, S3Error> {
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
    pub async fn sha256(&self, path: &str) -> Result<String, S3Error> {
        let mut hasher = Sha256::new();
        self.read::<S3Error>(path, |chunk| {
            hasher.update(chunk);
            Ok(())
        })
        .await?;
        Ok(HEXLOWER.encode(&hasher.finalize()))
    }

    /// Passes the object `path` below the prefix to `consume`, chunk by chunk.
    pub async fn read<E: From<S3Error>>(
        &self,
        path: &str,
        mut consume: impl FnMut(&[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let request = self.request(Method::GET, &self.key(path), "", Payload::of(Vec::new()));
        let mut response = self.send(request.timeout(TRANSFER_TIMEOUT)).await?;
        if !response.status().is_success() {
            return self.text(Read, response).await.map(drop).map_err(E::from);
        }
        while let Some(chunk) = response.chunk().await.map_err(|error| self.no_response(error))? {
            consume(&chunk)?;
        }
        Ok(())
    }

    /// The objects below the prefix whose paths begin with `start`, sorted.
    pub async fn list(&self, start: &str) -> Result<Vec<String>, S3Error> {
        let mut paths: Vec<String> = Vec::new();
        while paths.len() < MAX_LISTED {
            let mut page = self.page(start, paths.last().map(|it| self.key(it))).await?;
            page.retain(|it| Some(it) > paths.last());
            if page.is_empty() {
                break;
            }
            paths.append(&mut page);
        }
        Ok(paths)
    }

    async fn page(&self, start: &str, after: Option<String>) -> Result<Vec<String>, S3Error> {
        let prefix = self.key(start);
        let mut query = vec![("list-type", "2"), ("max-keys", "100"), ("prefix", prefix.as_str())];
        query.extend(after.as_deref().map(|key| ("start-after", key)));
        let body = self.call(List, Method::GET, "", &sign::query(&query), "").await?;
        let keys =
            body.split("<Key>").skip(1).filter_map(|rest| Some(rest.split_once("</Key>")?.0));
        Ok(keys.filter_map(|key| Some(format!("{start}{}", key.strip_prefix(&prefix)?))).collect())
    }

    /// Removes the object `path` below the prefix.
    pub async fn delete(&self, path: &str) -> Result<(), S3Error> {
        self.call(Delete, Method::DELETE, &self.key(path), "", "").await.map(drop)
    }

    /// Writes a small object, with the short timeout.
    pub async fn put_text(&self, path: &str, text: &str) -> Result<(), S3Error> {
        self.call(Write, Method::PUT, &self.key(path), "", text).await.map(drop)
    }

    /// Reads a small object, with the short timeout.
    pub async fn get_text(&self, path: &str) -> Result<String, S3Error> {
        self.call(Read, Method::GET, &self.key(path), "", "").await
    }

    /// Whether a listing of the bucket shows the object `path`.
    pub async fn is_listed(&self, path: &str) -> Result<bool, S3Error> {
        let key = self.key(path);
        let query = sign::query(&[("list-type", "2"), ("max-keys", "1"), ("prefix", &key)]);
        let body = self.call(List, Method::GET, "", &query, "").await?;
        Ok(body.contains(&format!("<Key>{key}</Key>")))
    }

    /// Sends a small request, and returns the body of the response.
    async fn call(
        &self,
        operation: Operation,
        method: Method,
        key: &str,
        query: &str,
        content: &str,
    ) -> Result<String, S3Error> {
        let request = self.request(method, key, query, Payload::of(content.into()));
        self.text(operation, self.send(request).await?).await
    }

    fn request(&self, method: Method, key: &str, query: &str, payload: Payload) -> RequestBuilder {
        let mut url = self.url.clone();
        url.set_path(&format!("{}{key}", self.url.path()));
        url.set_query(Some(query).filter(|query| !query.is_empty()));
        let is_put = method == Method::PUT;
        let stamp = sign::stamp(UnixMs(now_unix_ms()));
        let sum = payload.sha256;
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

    fn no_response(&self, error: reqwest::Error) -> S3Error {
        let source = error.without_url();
        S3Error::NoResponse { message: explain::no_response(&self.place, &source), source }
    }

    async fn send(&self, request: RequestBuilder) -> Result<Response, S3Error> {
        request.send().await.map_err(|error| self.no_response(error))
    }

    /// The body of a successful response.
    async fn text(&self, operation: Operation, mut response: Response) -> Result<String, S3Error> {
        let status = response.status();
        let date = response.headers().get(DATE).and_then(|date| date.to_str().ok());
        let ahead_ms = date.map_or(0, |date| ahead_ms(date, now_unix_ms()));
        let mut body = Vec::new();
        while body.len() < MAX_BYTES
            && let Some(chunk) = response.chunk().await.map_err(|error| self.no_response(error))?
        {
            body.extend_from_slice(&chunk);
        }
        let body = String::from_utf8_lossy(&body).into_owned();
        if status.is_success() {
            return Ok(body);
        }
        let refusal = explain::Refusal { status: status.as_u16(), ahead_ms, body: &body };
        let message = refusal.explain(operation, &self.place);
        let message = redact::scrub(&message, &[self.secret.expose().trim()]);
        Err(S3Error::Refused { status, message })
    }
}

fn address(place: &S3Place) -> Result<Url, S3Error> {
    let S3Place { endpoint, bucket, .. } = place;
    let scheme = if place.insecure { "http" } else { "https" };
    let read = |text: String| Url::parse(&text).map_err(|error| S3Error::Endpoint(error.into()));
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
    use super::*;
    use serde_json::{Value, json};

    /// A bucket's settings, with the fields of `more`.
    pub(crate) fn place(more: Value) -> S3Place {
        let mut place = json!({
            "endpoint": "s3.example:9000", "bucket": "metrics", "access_key": "AK", "secret_key": "s3",
        });
        place.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        serde_json::from_value(place).unwrap()
    }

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
