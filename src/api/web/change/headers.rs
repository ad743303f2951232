//! What the headers of a write carry: its author, reason and precondition, and the response's warnings.

use crate::error::Problem;
use axum::http::{HeaderMap, request::Parts};
use sha2::{Digest as _, Sha256};
use watchkeep_access::Identity;
use watchkeep_admission::{Expect, Request};
use watchkeep_base::{clock::now, unguessable};
use watchkeep_model::audit::{Note, Verb};

/// Maximum length of a change's reason, in characters.
const REASON_MAX_CHARS: usize = 500;

/// The author of a change, with the request id by which a retry is recognised.
#[derive(Debug, Clone)]
pub struct Author {
    pub identity: Identity,
    why: String,
    pub(super) request: u128,
    pub(super) has_key: bool,
}

impl Author {
    /// From the headers `Idempotency-Key` and `X-WK-Why` (percent-encoded).
    pub fn of(identity: Identity, parts: &Parts) -> Result<Self, Problem> {
        let key = header_text(&parts.headers, "idempotency-key")?;
        let why = header_text(&parts.headers, "x-wk-why")?.unwrap_or_default();
        let why = percent_encoding::percent_decode_str(why)
            .decode_utf8()
            .map_err(|_| Problem::malformed("X-WK-Why is not percent-encoded UTF-8"))?;
        let request = match key {
            None => unguessable::id128(),
            Some(key) => {
                let method = parts.method.as_str();
                request_id(&[&identity.actor, method, parts.uri.path(), key])
            }
        };
        Ok(Self { identity, why: reason(&why), request, has_key: key.is_some() })
    }

    /// The same author with a new request id, for another attempt after a concurrent write won.
    pub fn with_new_id(self) -> Self {
        Self { request: unguessable::id128(), has_key: false, ..self }
    }

    /// An empty request in this author's name. `why` is the reason unless the client gave one.
    pub fn request(&self, why: &str) -> Request {
        self.request_to(Verb::Change, why)
    }

    /// As [`Author::request`], with another audit verb.
    pub fn request_to(&self, verb: Verb, why: &str) -> Request {
        let why = if self.why.is_empty() { why.to_owned() } else { self.why.clone() };
        let note = Note { why: why.clone(), ..self.identity.note(verb) };
        Request {
            actor: self.identity.actor.clone(),
            rows: vec![(&note).into()],
            why,
            request: self.request,
            at: now(),
            ..Request::default()
        }
    }
}

/// Warnings for a response whose body has no place for them, percent-encoded. Proxies limit the size of headers.
pub fn warning_headers(warnings: &[String]) -> HeaderMap {
    const MAX_BYTES: usize = 3_000;
    const ENCODED: &percent_encoding::AsciiSet = &percent_encoding::CONTROLS.add(b'%').add(b',');
    let mut headers = HeaderMap::new();
    let mut n_bytes = 0;
    for warning in warnings {
        // A character takes at most twelve bytes, so the first warning always fits.
        let short: String = warning
            .chars()
            .take(if warning.is_ascii() { MAX_BYTES / 3 } else { MAX_BYTES / 12 })
            .collect();
        let encoded = percent_encoding::utf8_percent_encode(&short, ENCODED).to_string();
        n_bytes += encoded.len();
        if n_bytes <= MAX_BYTES
            && let Ok(value) = encoded.parse()
        {
            headers.append("x-wk-warning", value);
        }
    }
    headers
}

/// Strips control characters from a reason and truncates it.
pub fn reason(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(REASON_MAX_CHARS).collect()
}

/// The value of a header; `None` if it is absent or empty.
pub fn header_text<'h>(headers: &'h HeaderMap, name: &str) -> Result<Option<&'h str>, Problem> {
    let value = headers.get(name).map(axum::http::HeaderValue::to_str).transpose();
    let value = value.map_err(|_| Problem::malformed(format!("{name} must be ASCII text")))?;
    Ok(value.filter(|value| !value.is_empty()))
}

/// Derives a request id from `parts`, so that a retry gets the same one.
pub fn request_id(parts: &[&str]) -> u128 {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.len().to_be_bytes());
        hash.update(part.as_bytes());
    }
    let digest = hash.finalize();
    digest.iter().take(16).fold(0, |id, byte| (id << 8) | u128::from(*byte))
}

/// The precondition in `If-Match` or `If-None-Match`.
pub fn expectation(headers: &HeaderMap) -> Result<Expect, Problem> {
    if let Some(none) = header_text(headers, "if-none-match")? {
        return match none {
            "*" => Ok(Expect::Absent),
            _ => Err(Problem::malformed("If-None-Match on a change must be `*`")),
        };
    }
    match header_text(headers, "if-match")? {
        None | Some("*") => Ok(Expect::Any),
        Some(tag) => strip_tag(tag)
            .parse()
            .map(Expect::Revision)
            .map_err(|_| Problem::malformed("If-Match must be the ETag of the object")),
    }
}

/// The revision within an ETag, weak or not, quoted or not.
pub fn strip_tag(tag: &str) -> &str {
    tag.trim().trim_start_matches("W/").trim_matches('"')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_idempotency_key_is_bound_to_its_author_and_path() {
        let id = request_id(&["ann", "PUT", "/a", "k"]);
        assert_eq!(id, request_id(&["ann", "PUT", "/a", "k"]));
        for other in
            [["bob", "PUT", "/a", "k"], ["ann", "PUT", "/ak", ""], ["ann", "PUT", "/b", "k"]]
        {
            assert_ne!(id, request_id(&other));
        }
    }
}
