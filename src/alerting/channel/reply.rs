//! Classifies HTTP responses into outcomes of a delivery (RFC 9110; the rows "outbound" of the fault matrix).

use super::{http::Reply, refusal};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use reqwest::{
    StatusCode,
    header::{CONTENT_TYPE, DATE, HeaderMap, RETRY_AFTER},
};
use std::error::Error;
use watchkeep_base::{clock::now_unix_ms, error_chain::find};
use watchkeep_egress::outgoing::{BlockedAddress, ConnectError, ResolveError};
use watchkeep_model::UnixMs;

/// The HTTP client's error text when a proxy wants credentials for an `https` URL. The error has no public type.
const PROXY_AUTH_REQUIRED: &str = "proxy authorization required";
/// `Retry-After` is honoured up to this.
const MAX_WAIT_MS: u64 = 3_600_000;
/// The wait after a 429 without `Retry-After`.
const LIMITED_WAIT_MS: u64 = 60_000;

/// An outcome whose reason is cut to a safe length.
pub(super) fn outcome(class: Class, reason: impl Into<String>) -> Outcome {
    let mut reason = reason.into();
    crate::alert::cut(&mut reason, 500);
    Outcome::new(class, reason)
}

/// Classifies a complete response.
pub(super) fn classify(status: StatusCode, headers: &HeaderMap, body: &[u8]) -> Outcome {
    let wait_ms = retry_after_ms(headers, UnixMs(now_unix_ms()));
    let http = format!("HTTP {}", status.as_u16());
    let failure = |class, cause| Outcome::with_cause(class, cause, http.as_str());
    let classified = match status.as_u16() {
        202 => outcome(Class::Accepted, format!("accepted ({http})")),
        200..=299 if is_html(headers, body) => failure(Class::Unknown, Cause::Foreign),
        200..=299 => refusal::classify(body)
            .unwrap_or_else(|| outcome(Class::Delivered, format!("delivered ({http})"))),
        300..=399 => failure(Class::Rejected, Cause::Redirect),
        407 => failure(Class::Rejected, Cause::Proxy),
        429 => Outcome {
            wait_ms: wait_ms.or(Some(LIMITED_WAIT_MS)),
            ..failure(Class::Limited, Cause::TooMany)
        },
        408 | 425 => failure(Class::Retry, Cause::Busy),
        500..=599 => Outcome { wait_ms, ..failure(Class::Retry, Cause::Busy) },
        401 | 403 => failure(Class::Rejected, Cause::Credentials),
        404 | 410 => failure(Class::Rejected, Cause::Gone),
        // Feishu sends its rate limit with HTTP 400.
        _ => refusal::classify(body)
            .filter(|refusal| refusal.class == Class::Limited)
            .unwrap_or_else(|| failure(Class::Rejected, Cause::Refused)),
    };
    Outcome { status: Some(status.as_u16()), ..classified }
}

/// Classifies a vendor's response by its status. Unlike a webhook's, a 4xx is final only if it says what is wrong.
pub(super) fn classify_vendor(reply: &Reply) -> Outcome {
    let classified = classify(reply.status, &reply.headers, b"");
    match classified.cause {
        Some(Cause::Refused) => Outcome { class: Class::Retry, ..classified },
        _ => classified,
    }
}

/// HTTP 5xx and 429 are temporary, whatever code comes with them. `None` if `result` needs no correction.
pub(super) fn temporary_by_status(reply: &Reply, result: &Outcome) -> Option<Outcome> {
    let is_temporary =
        reply.status.is_server_error() || reply.status == StatusCode::TOO_MANY_REQUESTS;
    let is_refusal = result.class == Class::Rejected || result.is_soft_refusal();
    (is_temporary && is_refusal).then(|| classify_vendor(reply).with_detail(result.detail.as_str()))
}

/// Classifies a failed exchange. The URL is left out of the reason, since it may hold a secret.
pub(super) fn classify_error(error: reqwest::Error) -> Outcome {
    let error = error.without_url();
    if let Some(blocked) = find::<BlockedAddress>(&error) {
        return forbidden(blocked);
    }
    if let Some(unresolved) = find::<ResolveError>(&error) {
        return no_name(unresolved);
    }
    if error.is_builder() {
        let reason = "the request cannot be built from the channel's settings";
        return outcome(Class::Rejected, reason).because(Cause::Settings, reason);
    }
    let root = root(&error);
    if root.contains(PROXY_AUTH_REQUIRED) {
        return Outcome::with_cause(Class::Rejected, Cause::Proxy, "HTTP 407");
    }
    if error.is_connect() {
        return no_connection(&root);
    }
    if error.is_timeout() {
        return Outcome::with_cause(Class::Unknown, Cause::NoAnswer, "");
    }
    outcome(Class::Unknown, format!("{root}; the message may have arrived"))
        .because(Cause::NoAnswer, root)
}

/// The outcome when a host is blocked or cannot be resolved.
pub(super) fn unreachable_host(error: &ConnectError) -> Outcome {
    match error {
        ConnectError::Refused(blocked) => forbidden(blocked),
        ConnectError::Unresolved(unresolved) => no_name(unresolved),
    }
}

fn no_name(unresolved: &ResolveError) -> Outcome {
    let failure = outcome(Class::Retry, unresolved.to_string());
    failure.because(Cause::NoName, unresolved.0.to_string())
}

/// The outcome when the egress guard blocks the address.
pub(super) fn forbidden(blocked: &BlockedAddress) -> Outcome {
    outcome(Class::Rejected, blocked.to_string()).because(Cause::Forbidden, blocked.0.to_string())
}

/// `error` is the text from the operating system or the TLS library.
pub(super) fn no_connection(error: &str) -> Outcome {
    let cause = match error.to_ascii_lowercase() {
        // Services do not deploy certificates early, so our clock must be behind.
        error if error.contains("certificate not valid yet") => Cause::Clock,
        error if error.contains("certificate") => Cause::Certificate,
        _ => Cause::NoConnection,
    };
    outcome(Class::Retry, format!("no connection: {error}")).because(cause, error)
}

/// The text of the innermost error, from the operating system or the TLS library.
fn root(error: &(dyn Error + 'static)) -> String {
    let mut last = error;
    while let Some(next) = last.source() {
        last = next;
    }
    last.to_string()
}

/// Whether the `Date` header differs from our clock by about an hour or more. Services then reject signatures
/// with the same error as for a wrong secret.
pub(super) fn has_clock_skew(headers: &HeaderMap, now: UnixMs) -> bool {
    const MAX_SKEW_MS: u64 = 55 * 60_000;
    let date = headers.get(DATE).and_then(|value| value.to_str().ok());
    let parser = jiff::fmt::rfc2822::DateTimeParser::new();
    let server_time = date.and_then(|text| parser.parse_timestamp(text).ok());
    let server_time = server_time.and_then(|at| u64::try_from(at.as_millisecond()).ok());
    server_time.is_some_and(|server_time| server_time.abs_diff(now.0) >= MAX_SKEW_MS)
}

fn is_html(headers: &HeaderMap, body: &[u8]) -> bool {
    let typed = headers
        .get(CONTENT_TYPE)
        .and_then(|value| value.to_str().ok())
        .is_some_and(|value| value.trim_start().to_ascii_lowercase().starts_with("text/html"));
    let start = body.trim_ascii_start().get(..5).unwrap_or_default().to_ascii_lowercase();
    typed || matches!(start.as_slice(), b"<!doc" | b"<html")
}

/// `Retry-After` in milliseconds from `now`: seconds or a date; past dates are no wait.
fn retry_after_ms(headers: &HeaderMap, now: UnixMs) -> Option<u64> {
    let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    let wait = match text.parse::<u64>() {
        Ok(seconds) => seconds.saturating_mul(1000),
        Err(_) if !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit()) => MAX_WAIT_MS,
        Err(_) => {
            let date = jiff::fmt::rfc2822::DateTimeParser::new().parse_timestamp(text).ok()?;
            UnixMs(u64::try_from(date.as_millisecond()).unwrap_or(0)).since(now)
        }
    };
    Some(wait.min(MAX_WAIT_MS))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(name: &'static str, value: &'static str) -> HeaderMap {
        HeaderMap::from_iter([(
            reqwest::header::HeaderName::from_static(name),
            reqwest::header::HeaderValue::from_static(value),
        )])
    }

    #[test]
    fn retry_after_is_read_as_seconds_and_as_date_and_capped() {
        let now = UnixMs::parse("2026-11-21T12:00:00Z").unwrap();
        let wait = |value| retry_after_ms(&headers("retry-after", value), now);
        assert_eq!(wait("7"), Some(7_000));
        assert_eq!(wait("Sat, 21 Nov 2026 12:00:30 GMT"), Some(30_000));
        assert_eq!(wait("Sun, 06 Nov 1994 08:49:37 GMT"), Some(0));
        assert_eq!(wait("315360000"), Some(MAX_WAIT_MS));
        assert_eq!(wait("99999999999999999999999"), Some(MAX_WAIT_MS));
        assert_eq!(wait("soon"), None);
    }

    #[test]
    fn every_status_has_its_class() {
        for (status, class) in [
            (200, Class::Delivered),
            (202, Class::Accepted),
            (204, Class::Delivered),
            (301, Class::Rejected),
            (307, Class::Rejected),
            (400, Class::Rejected),
            (401, Class::Rejected),
            (404, Class::Rejected),
            (407, Class::Rejected),
            (408, Class::Retry),
            (410, Class::Rejected),
            (429, Class::Limited),
            (500, Class::Retry),
            (503, Class::Retry),
        ] {
            let classified =
                classify(StatusCode::from_u16(status).unwrap(), &HeaderMap::new(), b"");
            assert_eq!(classified.class, class, "{status}");
        }
        let too_fast = br#"{"code":9499,"msg":"too many request"}"#;
        let limited = classify(StatusCode::BAD_REQUEST, &HeaderMap::new(), too_fast);
        assert_eq!(limited.class, Class::Limited);
        let ok = StatusCode::OK;
        assert_eq!(classify(ok, &HeaderMap::new(), b" <!DOCTYPE html>").class, Class::Unknown);
        let html = headers("content-type", "text/html; charset=utf-8");
        assert_eq!(classify(ok, &html, b"").class, Class::Unknown);
        assert_eq!(classify(ok, &HeaderMap::new(), b"ok").class, Class::Delivered);
    }
}
