//! Why a delivery failed: a few causes that stand for the hundreds of error codes that services have. The texts
//! here are for the API, the command line and logs; the portal has its own translations.

use serde::{Deserialize, Serialize};

/// Why a message was not accepted, or not yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Cause {
    /// The URL, or the robot or chat behind it, no longer exists.
    Gone,
    /// A token, key or password is wrong.
    Credentials,
    /// The signing secret is wrong.
    Signature,
    /// Our clock differs too much from the service's.
    Clock,
    /// The robot requires a keyword in every message.
    Keyword,
    /// Our IP address is not on the service's allowlist.
    Sender,
    /// A rate limit was hit.
    TooMany,
    TooLong,
    /// A temporary failure of the service.
    Busy,
    /// Rejected for any other reason.
    Refused,
    /// The service does not allow some words or links in the message.
    Content,
    /// The recipient does not exist or cannot be reached.
    Recipient,
    /// An administrator of the service has to grant a permission.
    Permission,
    /// The template or its variables were rejected.
    Template,
    /// The account has no credit or is blocked.
    Account,
    /// The chat has another id.
    Moved,
    /// The response came from something other than the service, such as a proxy.
    Foreign,
    /// The response is an HTTP redirect.
    Redirect,
    /// A proxy requires credentials.
    Proxy,
    /// The DNS lookup failed.
    NoName,
    NoConnection,
    /// The server's certificate is not trusted.
    Certificate,
    /// No response, or an incomplete one.
    NoAnswer,
    /// The egress guard blocks the address.
    Forbidden,
    /// The channel's settings are wrong.
    Settings,
    /// The sending node stopped before the result was known.
    Stopped,
    /// A cause written by a newer version.
    #[serde(other)]
    Other,
}

impl Cause {
    /// All but [`Self::Other`].
    pub const ALL: [Self; 26] = [
        Self::Gone,
        Self::Credentials,
        Self::Signature,
        Self::Clock,
        Self::Keyword,
        Self::Sender,
        Self::TooMany,
        Self::TooLong,
        Self::Busy,
        Self::Refused,
        Self::Content,
        Self::Recipient,
        Self::Permission,
        Self::Template,
        Self::Account,
        Self::Moved,
        Self::Foreign,
        Self::Redirect,
        Self::Proxy,
        Self::NoName,
        Self::NoConnection,
        Self::Certificate,
        Self::NoAnswer,
        Self::Forbidden,
        Self::Settings,
        Self::Stopped,
    ];

    /// For people: what happened, and what to do about it.
    #[must_use]
    pub const fn words(self) -> &'static str {
        match self {
            Self::Gone => {
                "nothing exists at this address (any more): the robot or its chat was removed, or \
                 the address is wrong; set it again"
            }
            Self::Credentials => "the token, key or password was rejected; set it again",
            Self::Signature => {
                "the signature was rejected; set its secret again, or check the clock if the \
                 secret is correct"
            }
            Self::Clock => "the clock of this node is wrong",
            Self::Keyword => "the robot requires a keyword; set it as `keyword`",
            Self::Sender => {
                "the service does not accept requests from this node's address; allow those of all \
                 nodes there"
            }
            Self::TooMany => "too many messages for the service",
            Self::TooLong => "the message is too long",
            Self::Busy => "the service is busy or out of order",
            Self::Refused | Self::Other => "the service rejected the message",
            Self::Content => "the service does not allow words or links in the message",
            Self::Recipient => "the recipient does not exist or cannot be reached from here",
            Self::Permission => {
                "the service does not permit this; its administrator has to allow it"
            }
            Self::Template => {
                "the template was rejected: it is not approved, or its variables are different"
            }
            Self::Account => "the account at the service has no credit left or is blocked",
            Self::Moved => "the chat has a new ID; set it again",
            Self::Foreign => {
                "the response did not come from the service: a proxy or sign-in page may have \
                 intercepted the message"
            }
            Self::Redirect => {
                "the address redirects, which is not followed; set the final address in the channel"
            }
            Self::Proxy => "a proxy requires credentials",
            Self::NoName => "the name cannot be resolved",
            Self::NoConnection => "no connection",
            Self::Certificate => "no connection: the server's certificate is not trusted",
            Self::NoAnswer => "no response in time; the message may have arrived",
            Self::Forbidden => "messages may not be sent to this address",
            Self::Settings => "a setting of the channel is missing or wrong",
            Self::Stopped => "the node stopped before the result was known",
        }
    }

    /// As in JSON; empty for [`Self::Other`].
    #[must_use]
    pub fn as_text(self) -> String {
        let text = serde_json::to_value(self).unwrap_or_default();
        text.as_str().filter(|_| self != Self::Other).unwrap_or_default().to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_portal_has_words_for_each_in_every_language() {
        for (language, texts) in [
            ("en", include_str!("../../../assets/ui/src/locales/en/core.json")),
            ("zh", include_str!("../../../assets/ui/src/locales/zh/core.json")),
        ] {
            let texts: serde_json::Value = serde_json::from_str(texts).unwrap();
            for cause in Cause::ALL {
                let text = texts["answer"][cause.as_text()].as_str();
                assert!(text.is_some_and(|text| !text.is_empty()), "{language}: {cause:?}");
            }
        }
    }

    #[test]
    fn a_cause_from_a_newer_version_is_read_and_has_no_text() {
        let cause: Cause = serde_json::from_str("\"struck_by_lightning\"").unwrap();
        assert_eq!((cause, cause.as_text()), (Cause::Other, String::new()));
        assert_eq!(Cause::TooMany.as_text(), "too_many");
    }
}
