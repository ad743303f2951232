//! Classifies why a remote storage does not accept series, from an HTTP status or from an error message.

/// The outcome of one request to a remote storage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Diagnosis {
    /// It accepts series.
    Accepted,
    /// The user, password or token is wrong, or has no right to write.
    Unauthorized,
    /// The address is not a remote write endpoint.
    NotFound,
    /// It limits the rate of requests.
    Busy,
    /// It responds with a status of 500 or above.
    ServerError,
    /// It redirects to another address.
    Redirect,
    /// It refuses the samples.
    Refused,
    /// Its name cannot be resolved.
    Unresolved,
    /// Its certificate is not trusted.
    Certificate,
    /// It did not respond in time.
    Timeout,
    /// The connection failed.
    NoConnection,
    /// Nodes are not allowed to connect to this address.
    ForbiddenAddress,
}

/// Precedes the status code in Prometheus' error messages.
const STATUS: &str = "HTTP status ";

impl Diagnosis {
    /// Classifies an HTTP status code.
    pub const fn of_status(status: u16) -> Self {
        match status {
            200..=299 => Self::Accepted,
            300..=399 => Self::Redirect,
            401 | 403 | 407 => Self::Unauthorized,
            404 | 405 | 410 => Self::NotFound,
            408 | 425 | 429 => Self::Busy,
            500..=599 => Self::ServerError,
            _ => Self::Refused,
        }
    }

    /// Classifies an error message of Prometheus or of a TLS library.
    pub fn of_message(message: &str) -> Self {
        let status = message.split_once(STATUS).and_then(|(_, rest)| rest.get(..3)?.parse().ok());
        if let Some(status) = status {
            return Self::of_status(status);
        }
        let message = message.to_ascii_lowercase();
        let has = |any: &[&str]| any.iter().any(|part| message.contains(part));
        if has(&["no such host", "server misbehaving", "name resolution"]) {
            Self::Unresolved
        } else if has(&["x509", "certificate"]) {
            Self::Certificate
        } else if has(&["deadline exceeded", "timeout", "timed out"]) {
            Self::Timeout
        } else {
            Self::NoConnection
        }
    }

    /// As in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Accepted => "good",
            Self::Unauthorized => "login",
            Self::NotFound => "path",
            Self::Busy => "busy",
            Self::ServerError => "broken",
            Self::Redirect => "redirect",
            Self::Refused => "refused",
            Self::Unresolved => "name",
            Self::Certificate => "certificate",
            Self::Timeout => "late",
            Self::NoConnection => "silent",
            Self::ForbiddenAddress => "inside",
        }
    }

    /// A sentence for the user, which also says what happens to samples meanwhile.
    pub const fn explanation(self) -> &'static str {
        match self {
            Self::Accepted => "it takes series",
            Self::Unauthorized => {
                "it refuses the user, password or token; samples are lost until that is corrected"
            }
            Self::NotFound => {
                "nothing takes series at this address; samples are lost until it is corrected. A \
                 Prometheus needs --web.enable-remote-write-receiver"
            }
            Self::Busy => "it takes no more for now; samples wait and are sent again",
            Self::ServerError => "it is out of order; samples wait and are sent again",
            Self::Redirect => "it sends to another address; write that one",
            Self::Refused => "it refuses what is sent; samples are lost",
            Self::Unresolved => "its name has no address; samples wait",
            Self::Certificate => "its certificate is not trusted; samples wait",
            Self::Timeout => "it did not answer in time; samples wait and are sent again",
            Self::NoConnection => "no connection to it; samples wait and are sent again",
            Self::ForbiddenAddress => {
                "nodes do not ask loopback addresses or those of the cluster themselves; an admin \
                 can allow it in settings.outgoing.allow. Prometheus sends there all the same"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Diagnosis;

    #[test]
    fn error_messages_of_prometheus_are_classified() {
        for (message, diagnosis) in [
            ("server returned HTTP status 401 Unauthorized: no org id", Diagnosis::Unauthorized),
            (
                "server returned HTTP status 404 Not Found: remote write receiver",
                Diagnosis::NotFound,
            ),
            ("server returned HTTP status 429 Too Many Requests: ", Diagnosis::Busy),
            ("server returned HTTP status 400 Bad Request: out of order", Diagnosis::Refused),
            ("server returned HTTP status 503 Service Unavailable", Diagnosis::ServerError),
            ("Post \"http://far/\": dial tcp: lookup far: no such host", Diagnosis::Unresolved),
            (
                "Post \"https://far/\": tls: failed to verify certificate: x509",
                Diagnosis::Certificate,
            ),
            ("Post \"http://far/\": context deadline exceeded", Diagnosis::Timeout),
            (
                "Post \"http://far/\": dial tcp 127.0.0.1:9: connection refused",
                Diagnosis::NoConnection,
            ),
            ("HTTP status", Diagnosis::NoConnection),
        ] {
            assert_eq!(Diagnosis::of_message(message), diagnosis, "{message}");
        }
    }
}
