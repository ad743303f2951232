//! Turns a service's errors into messages that say what to change.

use crate::Operation::{self, Delete, List, Read, Write};
use std::error::Error;
use watchkeep_model::spec::S3Place;

/// Services refuse requests if the clocks differ by more.
const SKEW_MS: u64 = 15 * 60 * 1000;
/// The most characters of a service's own message that are repeated.
const MAX_CHARS: usize = 200;

/// An error response.
pub(crate) struct Refusal<'a> {
    pub(crate) status: u16,
    /// How far our clock is ahead of the service's.
    pub(crate) ahead_ms: i64,
    pub(crate) body: &'a str,
}

impl Refusal<'_> {
    pub(crate) fn explain(&self, operation: Operation, place: &S3Place) -> String {
        let S3Place { endpoint, bucket, region, access_key, secret_key, .. } = place;
        let code = self.element("Code").unwrap_or_default();
        if code == "RequestTimeTooSkewed" || self.ahead_ms.unsigned_abs() > SKEW_MS {
            return self.clock_skew();
        }
        match code {
            "InvalidAccessKeyId" => format!("{endpoint} does not know the access key {access_key}"),
            "ExpiredToken" | "InvalidToken" | "TokenRefreshRequired" => format!(
                "access key {access_key} has expired: make a new one there, and set it and the value of secret `{secret_key}` here"
            ),
            "SignatureDoesNotMatch" => format!(
                "the value of secret `{secret_key}` is not the key that belongs to access key {access_key}"
            ),
            "NoSuchBucket" => format!("there is no bucket `{bucket}` at {endpoint}: make it there"),
            // Garage reports a full quota like this.
            "AccessDenied" if self.body.contains("quota") => {
                format!("{endpoint} has no space left for it")
            }
            "AccessDenied" | "AccessForbidden" => {
                let (verb, permission) = permission(operation);
                format!(
                    "access key {access_key} may not {verb} there: give it the right {permission}"
                )
            }
            "SlowDown" | "ServiceUnavailable" | "InternalError" => {
                format!("{endpoint} is busy or not well ({code}): try it again later")
            }
            "XMinioStorageFull" | "QuotaExceeded" | "XMinioAdminBucketQuotaExceeded" => {
                format!("{endpoint} has no space left for it")
            }
            _ => match self.element("Region") {
                Some(other) if other != region => {
                    format!("the bucket is in region {other}, not in {region}")
                }
                _ => self.fallback(place),
            },
        }
    }

    fn clock_skew(&self) -> String {
        let side = if self.ahead_ms < 0 { "behind" } else { "ahead of" };
        let seconds = self.ahead_ms.unsigned_abs() / 1000;
        format!("the clock of this node is {seconds} s {side} the service's: set the right time")
    }

    fn fallback(&self, S3Place { endpoint, insecure, .. }: &S3Place) -> String {
        let status = self.status;
        if (300..400).contains(&status) {
            return format!("{endpoint} redirects: use the endpoint of the bucket's region");
        }
        if *insecure && self.body.contains("HTTPS") {
            return format!("{endpoint} speaks TLS: remove `insecure`");
        }
        match (self.element("Code"), self.element("Message")) {
            (None, _) => format!("{endpoint} answers with status {status}, and not as S3 does"),
            (Some(code), message) => {
                let message: String = message.unwrap_or_default().chars().take(MAX_CHARS).collect();
                format!("{endpoint} refuses it: {code} {message}").trim_end().to_owned()
            }
        }
    }

    /// The text of an XML element; each occurs once in a response.
    fn element(&self, name: &str) -> Option<&str> {
        let (_, rest) = self.body.split_once(&format!("<{name}>"))?;
        rest.split_once("</").map(|(text, _)| text)
    }
}

/// The operation as a verb, and the permission that it needs.
const fn permission(operation: Operation) -> (&'static str, &'static str) {
    match operation {
        Read => ("read", "s3:GetObject"),
        Write => ("write", "s3:PutObject"),
        List => ("list objects", "s3:ListBucket"),
        Delete => ("delete", "s3:DeleteObject"),
    }
}

/// Explains why there was no response.
pub(crate) fn no_response(
    S3Place { endpoint, insecure, .. }: &S3Place,
    error: &reqwest::Error,
) -> String {
    if error.is_timeout() {
        return format!("{endpoint} does not answer in time");
    }
    let mut root: &dyn Error = error;
    while let Some(cause) = root.source() {
        root = cause;
    }
    no_connection(endpoint, *insecure, &root.to_string())
}

/// `why` is the message of the resolver, the operating system or the TLS library.
fn no_connection(endpoint: &str, insecure: bool, why: &str) -> String {
    if why.contains("certificate") {
        return format!("the certificate of {endpoint} is not trusted ({why}): set `ca`");
    }
    if !insecure && why.contains("InvalidContentType") {
        return format!(
            "{endpoint} does not speak TLS: use another port, or plain HTTP with `insecure`"
        );
    }
    format!("no connection to {endpoint}: {why}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::place;
    use serde_json::json;

    fn explain(operation: Operation, status: u16, ahead_ms: i64, body: &str) -> String {
        Refusal { status, ahead_ms, body }.explain(operation, &place(json!({})))
    }

    fn coded(operation: Operation, code: &str) -> String {
        let body = format!(
            "<?xml version=\"1.0\"?><Error><Code>{code}</Code><Message>No.</Message></Error>"
        );
        explain(operation, 403, 0, &body)
    }

    #[test]
    fn each_refusal_says_what_to_change() {
        for (operation, code, words) in [
            (Write, "InvalidAccessKeyId", "does not know the access key AK"),
            (Write, "SignatureDoesNotMatch", "the value of secret `s3` is not the key"),
            (Read, "ExpiredToken", "access key AK has expired: make a new one there"),
            (Write, "NoSuchBucket", "there is no bucket `metrics` at s3.example:9000"),
            (Write, "AccessDenied", "may not write there: give it the right s3:PutObject"),
            (List, "AccessDenied", "may not list objects there: give it the right s3:ListBucket"),
            (Write, "SlowDown", "try it again later"),
            (Write, "XMinioStorageFull", "no space left"),
            (Write, "Whatever", "refuses it: Whatever No."),
        ] {
            let message = coded(operation, code);
            assert!(message.contains(words), "{code}: {message}");
        }
    }

    #[test]
    fn a_clock_that_is_wrong_is_named_whatever_the_service_calls_it() {
        let skewed = "<Code>RequestTimeTooSkewed</Code>";
        assert!(explain(Write, 403, -1_200_000, skewed).contains("1200 s behind the service's"));
        let denied = "<Code>AccessDenied</Code>";
        assert!(explain(Write, 403, 3_600_000, denied).contains("3600 s ahead of the service's"));
    }

    #[test]
    fn another_region_and_a_server_that_is_not_s3_are_explained() {
        let malformed = "<Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region>";
        let message = explain(Write, 400, 0, malformed);
        assert_eq!(message, "the bucket is in region eu-west-1, not in us-east-1");
        assert!(explain(Write, 404, 0, "<html>").contains("status 404, and not as S3 does"));
        assert!(explain(Write, 307, 0, "").contains("redirects"));
        let plain = place(json!({"insecure": true}));
        let body = "Client sent an HTTP request to an HTTPS server.";
        let refusal = Refusal { status: 400, ahead_ms: 0, body };
        assert!(refusal.explain(Write, &plain).contains("remove `insecure`"));
    }

    #[test]
    fn a_connection_that_fails_says_what_to_change() {
        let message = no_connection("h:9", false, "invalid peer certificate: UnknownIssuer");
        assert!(message.ends_with("set `ca`"), "{message}");
        let corrupt = "received corrupt message of type InvalidContentType";
        assert!(no_connection("h:9", false, corrupt).contains("does not speak TLS"));
        let refused = "Connection refused (os error 111)";
        assert_eq!(no_connection("h:9", true, refused), format!("no connection to h:9: {refused}"));
    }
}
