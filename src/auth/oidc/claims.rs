//! Validates the claims of an ID token (OpenID Connect Core 1.0, 3.1.3.7), and reads the user's attributes.

use crate::EndpointError;
use serde_json::{Map, Value};
use subtle::ConstantTimeEq as _;
use watchkeep_model::spec::OidcSettings;

/// The allowed clock skew.
const LEEWAY_SECONDS: u64 = 60;
/// Longest subject, in bytes (the standard's own limit).
const MAX_SUBJECT: usize = 255;

/// Why the claims of an ID token are refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClaimError {
    #[error("it holds no claims")]
    NotAnObject,
    #[error("`iss` is another issuer than the declared one")]
    Issuer,
    #[error("`nonce` is not that of this sign-in")]
    Nonce,
    #[error("`sub` is missing or too long")]
    Subject,
    #[error("`aud` does not name this client")]
    Audience,
    #[error("`azp` names somebody else")]
    OtherParty,
    #[error("`aud` names others, too, and `azp` is missing")]
    PartyMissing,
    #[error("`{0}` is not a time")]
    NotATime(&'static str),
    #[error("`{0}` is missing")]
    Missing(&'static str),
    #[error("it expired {0} s ago")]
    Expired(u64),
    #[error("it is from the future: check the clocks")]
    NotYetValid,
    #[error("the claim `{0}` is not a name of 1 to 128 of a-z, 0-9 and ._@+-")]
    InvalidName(String),
}

/// The validated claims of a user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Claims {
    pub(super) subject: String,
    all: Map<String, Value>,
}

/// Checks issuer, audience, times and nonce at `at`, in seconds since 1970.
pub(super) fn check(
    payload: &Value,
    settings: &OidcSettings,
    nonce: &str,
    at: u64,
) -> Result<Claims, ClaimError> {
    let all = payload.as_object().ok_or(ClaimError::NotAnObject)?;
    let text = |name: &str| all.get(name).and_then(Value::as_str);
    if text("iss") != Some(settings.issuer.as_str()) {
        return Err(ClaimError::Issuer);
    }
    audience(all, &settings.client_id)?;
    times(all, at)?;
    let fits = text("nonce").is_some_and(|given| given.as_bytes().ct_eq(nonce.as_bytes()).into());
    if !fits {
        return Err(ClaimError::Nonce);
    }
    let subject = text("sub").filter(|sub| (1..=MAX_SUBJECT).contains(&sub.len()));
    let subject = subject.ok_or(ClaimError::Subject)?.to_owned();
    Ok(Claims { subject, all: all.clone() })
}

fn audience(all: &Map<String, Value>, client: &str) -> Result<(), ClaimError> {
    let is_us = |value: &Value| value.as_str() == Some(client);
    let (ours, others) = match all.get("aud") {
        Some(Value::Array(list)) => (list.iter().any(is_us), list.len() > 1),
        Some(one) => (is_us(one), false),
        None => (false, false),
    };
    if !ours {
        return Err(ClaimError::Audience);
    }
    match all.get("azp") {
        Some(party) if !is_us(party) => Err(ClaimError::OtherParty),
        None if others => Err(ClaimError::PartyMissing),
        _ => Ok(()),
    }
}

fn times(all: &Map<String, Value>, at: u64) -> Result<(), ClaimError> {
    let seconds = |name: &'static str| match all.get(name) {
        None => Ok(None),
        // Whole seconds; some providers write them with a fraction.
        Some(value) => value
            .as_u64()
            .map(Some)
            .or_else(|| value.as_f64().and_then(whole).map(Some))
            .ok_or(ClaimError::NotATime(name)),
    };
    let expires = seconds("exp")?.ok_or(ClaimError::Missing("exp"))?;
    let issued = seconds("iat")?.ok_or(ClaimError::Missing("iat"))?;
    if at >= expires.saturating_add(LEEWAY_SECONDS) {
        return Err(ClaimError::Expired(at - expires));
    }
    let latest = at + LEEWAY_SECONDS;
    if issued > latest || seconds("nbf")?.is_some_and(|from| from > latest) {
        return Err(ClaimError::NotYetValid);
    }
    Ok(())
}

fn whole(seconds: f64) -> Option<u64> {
    // Far beyond every date, and still exact.
    let fits = (0.0..1e15).contains(&seconds);
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "in range")]
    fits.then_some(seconds as u64)
}

impl Claims {
    /// Whether the name or the groups are missing, and must be read from the userinfo endpoint.
    pub(super) fn lacks(&self, settings: &OidcSettings) -> bool {
        [&settings.groups_claim, &settings.name_claim]
            .iter()
            .any(|name| !self.all.contains_key(*name))
    }

    /// Adds the claims from the userinfo endpoint, which must be of the same subject. Signed claims are not replaced.
    pub(super) fn add(&mut self, more: Map<String, Value>) -> Result<(), EndpointError> {
        if more.get("sub").and_then(Value::as_str) != Some(&self.subject) {
            return Err(EndpointError::OtherSubject);
        }
        for (name, value) in more {
            self.all.entry(name).or_insert(value);
        }
        Ok(())
    }

    /// A claim that is a text.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.all.get(name).and_then(Value::as_str)
    }

    /// A claim that is a list of texts, or one text.
    pub(super) fn texts(&self, name: &str) -> Vec<String> {
        match self.all.get(name) {
            Some(Value::Array(list)) => {
                list.iter().filter_map(|item| item.as_str().map(str::to_owned)).collect()
            }
            Some(Value::String(one)) => vec![one.clone()],
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
#[path = "claims_tests.rs"]
mod tests;
