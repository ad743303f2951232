//! Remote storage: settings that promtool accepts but Prometheus fails on, and those that would expose a password.

use super::{
    Code, Findings, duration, matcher,
    notification::{check_certificates, check_url},
    scrape_job::relabel,
};
use serde_json::Value;
use std::{ops::RangeInclusive, time::Duration};
use watchkeep_model::spec::{BasicLogin, RemoteQueue, RemoteStorage, TokenLogin};

/// Prometheus sets them itself, and refuses a whole configuration that has one.
const RESERVED: [&str; 12] = [
    "host",
    "content-encoding",
    "content-length",
    "content-type",
    "user-agent",
    "connection",
    "keep-alive",
    "proxy-authenticate",
    "www-authenticate",
    "accept-encoding",
    "x-prometheus-remote-write-version",
    "x-prometheus-remote-read-version",
];
/// Suffixes of the names of headers that carry credentials.
const SECRETIVE: [&str; 7] =
    ["authorization", "cookie", "key", "password", "secret", "signature", "token"];
/// More would take the memory that Prometheus needs for itself.
const SHARDS: RangeInclusive<u32> = 1..=200;
const CAPACITY: RangeInclusive<u32> = 1..=1_000_000;
const SAMPLES: RangeInclusive<u32> = 1..=100_000;

pub(super) fn check(it: &RemoteStorage, findings: &mut Findings) {
    findings.check("url", Code::Url, check_url(&it.url));
    if let Some(read) = &it.read {
        findings.check("read/url", Code::Url, check_url(&read.url));
    }
    matcher::check(findings, "matchers", &it.matchers);
    for (position, rule) in it.write_relabel_configs.iter().enumerate() {
        let path = format!("write_relabel_configs/{position}");
        relabel(&path, &Value::Object(rule.clone()), findings);
    }
    for (name, value) in &it.headers {
        findings.check(format_args!("headers/{name}"), Code::BadValue, header(name, value));
    }
    login("", it.basic_auth.as_ref(), it.authorization.as_ref(), findings);
    if let Some(tls) = &it.tls_config {
        if let Some(ca) = &tls.ca {
            findings.check("tls_config/ca", Code::BadValue, check_certificates(ca));
        }
        if tls.server_name.as_ref().is_some_and(String::is_empty) {
            let message = "must not be empty; leave it out to use the name in `url`";
            findings.spec("tls_config/server_name", Code::BadValue, message);
        }
        let of_read = it.read.iter().map(|read| &read.url);
        if [&it.url].into_iter().chain(of_read).all(|url| url.starts_with("http://")) {
            let message = "has no effect on http://; write https://";
            findings.spec("tls_config", Code::BadValue, message);
        }
    }
    if !(1..=2).contains(&it.protocol) {
        findings.spec("protocol", Code::BadValue, "must be 1 or 2");
    }
    let min = Duration::from_secs(1);
    duration::check(findings, "remote_timeout", it.remote_timeout.as_deref(), min);
    if let Some(limits) = &it.queue_config {
        queue(limits, findings);
    }
}

/// Checks the fields `basic_auth` and `authorization`, whose paths begin with `prefix`.
pub(super) fn login(
    prefix: &str,
    basic: Option<&BasicLogin>,
    token: Option<&TokenLogin>,
    findings: &mut Findings,
) {
    let mut refuse = |field: &str, message: &str| {
        findings.spec(format_args!("{prefix}{field}"), Code::BadValue, message);
    };
    if basic.is_some() && token.is_some() {
        refuse("authorization", "cannot be used together with `basic_auth`; choose one");
    }
    if basic.is_some_and(|login| login.username.is_empty()) {
        refuse("basic_auth/username", "must not be empty");
    }
    if let Some(scheme) = token.and_then(|login| login.scheme.as_deref()) {
        let is_word = !scheme.is_empty() && scheme.bytes().all(|b| b.is_ascii_graphic());
        if !is_word || scheme.eq_ignore_ascii_case("basic") {
            let message =
                "must be one word, such as Bearer; for a user and password use `basic_auth`";
            refuse("authorization/type", message);
        }
    }
}

/// Whether a header carries credentials, by its name.
pub fn is_secretive_header(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    SECRETIVE.iter().any(|end| name.ends_with(end))
}

/// Checks a header that is stored in an object, where users can read it.
pub(super) fn public_header(name: &str, value: &str) -> Result<(), String> {
    if http::HeaderName::from_bytes(name.as_bytes()).is_err() {
        Err("not a header name".to_owned())
    } else if http::HeaderValue::from_str(value).is_err() {
        Err("not a header value: printable characters only".to_owned())
    } else if is_secretive_header(name) {
        Err("everybody who can read this object sees the headers: put the value into a secret and \
             name it in `basic_auth` or `authorization`"
            .to_owned())
    } else {
        Ok(())
    }
}

fn header(name: &str, value: &str) -> Result<(), String> {
    public_header(name, value)?;
    let known = name.to_ascii_lowercase();
    if RESERVED.contains(&known.as_str()) || known.starts_with("x-amz-") {
        Err("is set by Prometheus and cannot be declared".to_owned())
    } else {
        Ok(())
    }
}

/// promtool accepts any number, but some would crash Prometheus when it starts to send.
fn queue(it: &RemoteQueue, findings: &mut Findings) {
    for (field, value, allowed) in [
        ("capacity", it.capacity, CAPACITY),
        ("max_shards", it.max_shards, SHARDS),
        ("min_shards", it.min_shards, SHARDS),
        ("max_samples_per_send", it.max_samples_per_send, SAMPLES),
    ] {
        if let Some(value) = value.filter(|value| !allowed.contains(value)) {
            let min = allowed.start();
            let max = allowed.end();
            let message = format!("{value} is not between {min} and {max}");
            findings.spec(format_args!("queue_config/{field}"), Code::BadValue, message);
        }
    }
    let max = it.max_shards.unwrap_or(RemoteQueue::MAX_SHARDS);
    if it.min_shards.is_some_and(|min| min > max) {
        let message = format!("must not be above max_shards ({max})");
        findings.spec("queue_config/min_shards", Code::BadValue, message);
    }
    let mut given = |field: &str, text: Option<&str>, min: Duration| {
        duration::check(findings, &format!("queue_config/{field}"), text, min)
    };
    let short = Duration::from_millis(1);
    given("batch_send_deadline", it.batch_send_deadline.as_deref(), short);
    given("sample_age_limit", it.sample_age_limit.as_deref(), Duration::ZERO);
    let first = given("min_backoff", it.min_backoff.as_deref(), short);
    let longest = given("max_backoff", it.max_backoff.as_deref(), short);
    // Prometheus' defaults.
    let first = first.unwrap_or(Duration::from_millis(30));
    let longest = longest.unwrap_or(Duration::from_secs(5));
    if first > longest {
        let message = format!("must not be above max_backoff ({} s)", longest.as_secs_f64());
        findings.spec("queue_config/min_backoff", Code::Duration, message);
    }
}
