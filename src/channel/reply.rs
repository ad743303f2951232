//! What an HTTP answer means for a delivery (RFC 9110; the rows "outbound" of the fault matrix).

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

/// How the HTTP client says that a proxy wants credentials before it leads to an `https` address. The error
/// has no public type.
const PROXY_IS_CLOSED: &str = "proxy authorization required";
/// Asked-for waits are honoured up to this.
const MAX_WAIT_MS: u64 = 3_600_000;
/// Wait after a 429 that names none.
const LIMITED_WAIT_MS: u64 = 60_000;

/// The outcome without timing.
pub(super) fn outcome(class: Class, reason: impl Into<String>) -> Outcome {
    let mut reason = reason.into();
    crate::alert::cut(&mut reason, 500);
    Outcome::new(class, reason)
}

/// Judges a complete answer.
pub(super) fn classify(status: StatusCode, headers: &HeaderMap, body: &[u8]) -> Outcome {
    let wait_ms = retry_after_ms(headers, UnixMs(now_unix_ms()));
    let http = format!("HTTP {}", status.as_u16());
    let told = |class, cause| Outcome::with_cause(class, cause, http.as_str());
    let judged = match status.as_u16() {
        202 => outcome(Class::Accepted, format!("accepted ({http})")),
        200..=299 if is_html(headers, body) => told(Class::Unknown, Cause::Foreign),
        200..=299 => refusal::classify(body)
            .unwrap_or_else(|| outcome(Class::Delivered, format!("delivered ({http})"))),
        300..=399 => told(Class::Rejected, Cause::Redirect),
        407 => told(Class::Rejected, Cause::Proxy),
        429 => Outcome {
            wait_ms: wait_ms.or(Some(LIMITED_WAIT_MS)),
            ..told(Class::Limited, Cause::TooMany)
        },
        408 | 425 => told(Class::Retry, Cause::Busy),
        500..=599 => Outcome { wait_ms, ..told(Class::Retry, Cause::Busy) },
        401 | 403 => told(Class::Rejected, Cause::Credentials),
        404 | 410 => told(Class::Rejected, Cause::Gone),
        // Feishu sends its rate limit with HTTP 400.
        _ => refusal::classify(body)
            .filter(|refusal| refusal.class == Class::Limited)
            .unwrap_or_else(|| told(Class::Rejected, Cause::Refused)),
    };
    Outcome { status: Some(status.as_u16()), ..judged }
}

/// Classifies a vendor's response by its status. Unlike a webhook's, a 4xx is final only if it says what is wrong.
pub(super) fn classify_vendor(reply: &Reply) -> Outcome {
    let judged = classify(reply.status, &reply.headers, b"");
    match judged.cause {
        Some(Cause::Refused) => Outcome { class: Class::Retry, ..judged },
        _ => judged,
    }
}

/// HTTP 5xx and 429 are temporary, whatever code comes with them. `None` if `ended` needs no correction.
pub(super) fn temporary_by_status(reply: &Reply, ended: &Outcome) -> Option<Outcome> {
    let is_temporary =
        reply.status.is_server_error() || reply.status == StatusCode::TOO_MANY_REQUESTS;
    let is_refusal = ended.class == Class::Rejected || ended.is_soft_refusal();
    (is_temporary && is_refusal).then(|| classify_vendor(reply).in_words(ended.said.as_str()))
}

/// Judges an exchange that broke. The address is kept out of the words: it may hold a secret.
pub(super) fn judge_error(error: reqwest::Error) -> Outcome {
    let error = error.without_url();
    if let Some(refused) = find::<BlockedAddress>(&error) {
        return forbidden(refused);
    }
    if let Some(unresolved) = find::<ResolveError>(&error) {
        return no_name(unresolved);
    }
    if error.is_builder() {
        let what = "the request cannot be built from the channel's settings";
        return outcome(Class::Rejected, what).because(Cause::Settings, what);
    }
    let root = root(&error);
    if root.contains(PROXY_IS_CLOSED) {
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

/// Nobody can be connected to at a host.
pub(super) fn no_way(why: &ConnectError) -> Outcome {
    match why {
        ConnectError::Refused(refused) => forbidden(refused),
        ConnectError::Unresolved(unresolved) => no_name(unresolved),
    }
}

fn no_name(unresolved: &ResolveError) -> Outcome {
    let told = outcome(Class::Retry, unresolved.to_string());
    told.because(Cause::NoName, unresolved.0.as_str())
}

/// Nobody may be sent there.
pub(super) fn forbidden(refused: &BlockedAddress) -> Outcome {
    outcome(Class::Rejected, refused.to_string()).because(Cause::Forbidden, refused.0.to_string())
}

/// `why` in the words of the operating system or the TLS library.
pub(super) fn no_connection(why: &str) -> Outcome {
    let cause = match why.to_ascii_lowercase() {
        // No service shows a certificate before its time.
        why if why.contains("certificate not valid yet") => Cause::Clock,
        why if why.contains("certificate") => Cause::Certificate,
        _ => Cause::NoConnection,
    };
    outcome(Class::Retry, format!("no connection: {why}")).because(cause, why)
}

/// The innermost cause: the operating system's or TLS library's words.
fn root(error: &(dyn Error + 'static)) -> String {
    let mut last = error;
    while let Some(next) = last.source() {
        last = next;
    }
    last.to_string()
}

/// Whether the other side's clock, as its answer says, is about an hour or more away from ours: signatures
/// are refused then, in the same words as with a wrong secret.
pub(super) fn is_other_time(headers: &HeaderMap, now: UnixMs) -> bool {
    const FAR_MS: u64 = 55 * 60_000;
    let date = headers.get(DATE).and_then(|value| value.to_str().ok());
    let parser = jiff::fmt::rfc2822::DateTimeParser::new();
    let there = date.and_then(|text| parser.parse_timestamp(text).ok());
    let there = there.and_then(|at| u64::try_from(at.as_millisecond()).ok());
    there.is_some_and(|there| there.abs_diff(now.0) >= FAR_MS)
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
            let judged = classify(StatusCode::from_u16(status).unwrap(), &HeaderMap::new(), b"");
            assert_eq!(judged.class, class, "{status}");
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
