//! What it comes down to that a storage elsewhere does not take series: told by the status of its answer, or
//! by the words of Prometheus' log.

/// The other side of one request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Meaning {
    /// It takes series.
    Good,
    /// User, password or token is wrong, or may not write.
    Login,
    /// There is nothing that takes series at this address.
    Path,
    /// It takes no more for now.
    Busy,
    /// It is there and out of order.
    Broken,
    /// It sends to another address.
    Redirect,
    /// It refuses what is sent.
    Refused,
    /// Its name has no address.
    Name,
    /// Its certificate is not believed.
    Certificate,
    /// It took too long.
    Late,
    /// No connection.
    Silent,
    /// A node may not ask this address.
    Inside,
}

/// Before the status in Prometheus' words.
const STATUS: &str = "HTTP status ";

impl Meaning {
    /// Of the status of an answer.
    pub const fn of_status(status: u16) -> Self {
        match status {
            200..=299 => Self::Good,
            300..=399 => Self::Redirect,
            401 | 403 | 407 => Self::Login,
            404 | 405 | 410 => Self::Path,
            408 | 425 | 429 => Self::Busy,
            500..=599 => Self::Broken,
            _ => Self::Refused,
        }
    }

    /// Of what Prometheus or a TLS library says.
    pub fn of_words(words: &str) -> Self {
        let status = words.split_once(STATUS).and_then(|(_, rest)| rest.get(..3)?.parse().ok());
        if let Some(status) = status {
            return Self::of_status(status);
        }
        let words = words.to_ascii_lowercase();
        let has = |any: &[&str]| any.iter().any(|part| words.contains(part));
        if has(&["no such host", "server misbehaving", "name resolution"]) {
            Self::Name
        } else if has(&["x509", "certificate"]) {
            Self::Certificate
        } else if has(&["deadline exceeded", "timeout", "timed out"]) {
            Self::Late
        } else {
            Self::Silent
        }
    }

    /// For programs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Good => "good",
            Self::Login => "login",
            Self::Path => "path",
            Self::Busy => "busy",
            Self::Broken => "broken",
            Self::Redirect => "redirect",
            Self::Refused => "refused",
            Self::Name => "name",
            Self::Certificate => "certificate",
            Self::Late => "late",
            Self::Silent => "silent",
            Self::Inside => "inside",
        }
    }

    /// For people, with what becomes of samples meanwhile.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Good => "it takes series",
            Self::Login => {
                "it refuses the user, password or token; samples are lost until that is corrected"
            }
            Self::Path => {
                "nothing takes series at this address; samples are lost until it is corrected. A \
                 Prometheus needs --web.enable-remote-write-receiver"
            }
            Self::Busy => "it takes no more for now; samples wait and are sent again",
            Self::Broken => "it is out of order; samples wait and are sent again",
            Self::Redirect => "it sends to another address; write that one",
            Self::Refused => "it refuses what is sent; samples are lost",
            Self::Name => "its name has no address; samples wait",
            Self::Certificate => "its certificate is not trusted; samples wait",
            Self::Late => "it did not answer in time; samples wait and are sent again",
            Self::Silent => "no connection to it; samples wait and are sent again",
            Self::Inside => {
                "nodes do not ask loopback addresses or those of the cluster themselves; an admin \
                 can allow it in settings.outgoing.allow. Prometheus sends there all the same"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Meaning;

    #[test]
    fn the_words_of_prometheus_are_understood() {
        for (words, meaning) in [
            ("server returned HTTP status 401 Unauthorized: no org id", Meaning::Login),
            ("server returned HTTP status 404 Not Found: remote write receiver", Meaning::Path),
            ("server returned HTTP status 429 Too Many Requests: ", Meaning::Busy),
            ("server returned HTTP status 400 Bad Request: out of order", Meaning::Refused),
            ("server returned HTTP status 503 Service Unavailable", Meaning::Broken),
            ("Post \"http://far/\": dial tcp: lookup far: no such host", Meaning::Name),
            (
                "Post \"https://far/\": tls: failed to verify certificate: x509",
                Meaning::Certificate,
            ),
            ("Post \"http://far/\": context deadline exceeded", Meaning::Late),
            ("Post \"http://far/\": dial tcp 127.0.0.1:9: connection refused", Meaning::Silent),
            ("HTTP status", Meaning::Silent),
        ] {
            assert_eq!(Meaning::of_words(words), meaning, "{words}");
        }
    }
}
