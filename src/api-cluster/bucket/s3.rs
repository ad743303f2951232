//! A bucket as a place for blocks, asked as Thanos asks it. No redirects, no proxy of the environment, no
//! inside addresses but those that `settings.outgoing.allow` lists.

use super::{
    StorageStep,
    StorageTried::{self, Delete, List, Read, Secret, Write},
    TEXT, Trial, ensure, name, sign, words,
};
use reqwest::{Client, ClientBuilder, Method, Url, header::DATE};
use std::time::{Duration, Instant};
use watchkeep_base::{clock::now_unix_ms, http_client, redact};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{
    UnixMs,
    spec::{S3Encryption, S3Place},
};
use watchkeep_web::deps::Deps;

const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_BYTES: usize = 1 << 16;

/// Services that want the bucket in the host's name. The others take it in the path.
const BY_NAME: [&str; 4] =
    [".amazonaws.com", ".amazonaws.com.cn", ".aliyuncs.com", "storage.googleapis.com"];

pub(super) async fn attempt(deps: &Deps, place: &S3Place) -> Vec<StorageStep> {
    let mut trial = Trial::default();
    let began = Instant::now();
    let secret = match (deps.secret_value)(&place.secret_key) {
        Ok(secret) => secret,
        Err(why) => {
            trial.note(Secret, began, Err(why));
            return trial.0;
        }
    };
    trial.note(Secret, began, Ok(()));
    attempt_with(deps, place, secret, Guard::of(&deps.whole()), trial).await
}

/// The steps after its key is known.
pub(super) async fn attempt_with(
    deps: &Deps,
    place: &S3Place,
    secret: redact::Secret<String>,
    guard: Guard,
    mut trial: Trial,
) -> Vec<StorageStep> {
    let began = Instant::now();
    let bucket = match Bucket::new(deps, place, secret, guard) {
        Ok(bucket) => bucket,
        Err(why) => {
            trial.note(Write, began, Err(why));
            return trial.0;
        }
    };
    let key = match place.prefix.as_str() {
        "" => name(),
        prefix => format!("{prefix}/{}", name()),
    };
    let written = bucket.ask(Write, Method::PUT, &key, "").await;
    if !trial.note(Write, began, written.map(drop)) {
        return trial.0;
    }
    let began = Instant::now();
    let read = bucket.ask(Read, Method::GET, &key, "").await;
    let read = read.and_then(|body| ensure(body == TEXT, "it gives back something else"));
    if trial.note(Read, began, read) {
        let began = Instant::now();
        let query = sign::query(&[("list-type", "2"), ("max-keys", "1"), ("prefix", &key)]);
        let listed = bucket.ask(List, Method::GET, "", &query).await;
        let entry = format!("<Key>{key}</Key>");
        let listed = listed.and_then(|body| ensure(body.contains(&entry), "it does not list it"));
        trial.note(List, began, listed);
    }
    let began = Instant::now();
    let deleted = bucket.ask(Delete, Method::DELETE, &key, "").await;
    trial.note(Delete, began, deleted.map(drop));
    trial.0
}

struct Bucket<'a> {
    place: &'a S3Place,
    secret: redact::Secret<String>,
    client: Client,
    /// Where its objects are.
    url: Url,
}

impl<'a> Bucket<'a> {
    fn new(
        deps: &Deps,
        place: &'a S3Place,
        secret: redact::Secret<String>,
        guard: Guard,
    ) -> Result<Self, String> {
        let url = address(place)?;
        guard.check_written(&url).map_err(|error| error.to_string())?;
        let tls = place.ca.as_deref().map(http_client::config_for).transpose()?;
        let set = |builder: ClientBuilder| builder.timeout(TIMEOUT);
        let client = guard.client(&url, &deps.lookup, tls, set);
        let client = client.map_err(|error| error.to_string())?;
        Ok(Self { place, secret, client, url })
    }

    /// What it answers; why not, in words.
    async fn ask(
        &self,
        step: StorageTried,
        method: Method,
        key: &str,
        query: &str,
    ) -> Result<String, String> {
        let mut url = self.url.clone();
        url.set_path(&format!("{}{key}", self.url.path()));
        url.set_query(Some(query).filter(|query| !query.is_empty()));
        let is_written = method == Method::PUT;
        let body = if is_written { TEXT } else { "" };
        let (stamp, sum) = (sign::stamp(UnixMs(now_unix_ms())), sign::sum(body.as_bytes()));
        let mut headers = vec![
            ("host", host(&url)),
            ("x-amz-content-sha256", sum.clone()),
            ("x-amz-date", stamp.clone()),
        ];
        if is_written {
            headers.extend(encryption(self.place));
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
        // The client says the host itself.
        for (name, value) in headers.into_iter().skip(1) {
            request = request.header(name, value);
        }
        if is_written {
            request = request.body(body);
        }
        let lost = |error: reqwest::Error| words::lost(self.place, &error.without_url());
        let mut answer = request.send().await.map_err(lost)?;
        let status = answer.status();
        let date = answer.headers().get(DATE).and_then(|date| date.to_str().ok());
        let ahead_ms = date.map_or(0, |date| ahead_ms(date, now_unix_ms()));
        let mut said = Vec::new();
        while said.len() < MAX_BYTES
            && let Some(part) = answer.chunk().await.map_err(lost)?
        {
            said.extend_from_slice(&part);
        }
        let said = String::from_utf8_lossy(&said).into_owned();
        if status.is_success() {
            return Ok(said);
        }
        let refusal = words::Refusal { status: status.as_u16(), ahead_ms, said: &said };
        Err(redact::scrub(&refusal.told(step, self.place), &[secret]))
    }
}

fn address(place: &S3Place) -> Result<Url, String> {
    let S3Place { endpoint, bucket, .. } = place;
    let scheme = if place.insecure { "http" } else { "https" };
    let read = |text: String| Url::parse(&text).map_err(|error| format!("endpoint: {error}"));
    let url = read(format!("{scheme}://{endpoint}/{bucket}/"))?;
    let host = url.host_str().unwrap_or_default();
    // A certificate for all names below one says nothing of names below those.
    let has_name = place.insecure || !bucket.contains('.');
    if has_name && BY_NAME.iter().any(|end| host.ends_with(end)) {
        return read(format!("{scheme}://{bucket}.{endpoint}/"));
    }
    Ok(url)
}

/// As the client says it.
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

/// How far our clock is ahead of the one that says `date`.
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
    fn the_bucket_is_where_the_service_looks_for_it() {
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
