//! Extractors whose rejections are problem documents.

use super::{
    AppState,
    deps::{Deps, off_runtime},
    error::Problem,
    guard::VisibleProjects,
    listener::body::TooSlow,
};
use axum::{
    body::Bytes,
    extract::{FromRequest, FromRequestParts, Request},
    http::{StatusCode, header, request::Parts},
};
use serde::de::DeserializeOwned;
use watchkeep_access::Identity;
use watchkeep_model::{Kind, Name};

/// The node's handles, confined to what the client may see. 503 before the cluster is formed.
pub struct ScopedDeps(pub Deps);

impl FromRequestParts<AppState> for ScopedDeps {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let deps = state.deps()?.clone();
        Ok(Self(match parts.extensions.get::<VisibleProjects>() {
            Some(VisibleProjects(projects)) => deps.confined(projects.clone()),
            None => deps,
        }))
    }
}

impl FromRequestParts<AppState> for Identity {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, _: &AppState) -> Result<Self, Problem> {
        parts.extensions.get().cloned().ok_or_else(|| Problem::sign_in("sign in first"))
    }
}

/// Query parameters; unknown ones are refused where the type says so.
pub struct Query<T>(pub T);

impl<T: DeserializeOwned> FromRequestParts<AppState> for Query<T> {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, _: &AppState) -> Result<Self, Problem> {
        axum::extract::Query::try_from_uri(&parts.uri)
            .map(|axum::extract::Query(value)| Self(value))
            .map_err(|rejection| Problem::bad_query(rejection.body_text()))
    }
}

/// Path parameters, percent-decoded.
pub struct Path<T>(pub T);

impl<T: DeserializeOwned + Send> FromRequestParts<AppState> for Path<T> {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        axum::extract::Path::from_request_parts(parts, state)
            .await
            .map(|axum::extract::Path(value)| Self(value))
            .map_err(|rejection| Problem::malformed(rejection.body_text()))
    }
}

/// The whole body, up to the limit of the route.
pub struct Raw(pub Bytes);

impl FromRequest<AppState> for Raw {
    type Rejection = Problem;
    async fn from_request(request: Request, state: &AppState) -> Result<Self, Problem> {
        Bytes::from_request(request, state).await.map(Self).map_err(|rejection| {
            if rejection.status() == StatusCode::PAYLOAD_TOO_LARGE {
                Problem::new(rejection.status(), "WK-2004", "the body is too large for this path")
            } else if TooSlow::is_in(&rejection) {
                let detail = "the body did not come in time";
                Problem::new(StatusCode::REQUEST_TIMEOUT, "WK-2013", detail)
            } else {
                Problem::malformed(rejection.body_text())
            }
        })
    }
}

/// A JSON object as body: 415 for another type, 400 with line, column and path for malformed text.
pub struct Json<T>(pub T);

impl<T: DeserializeOwned> FromRequest<AppState> for Json<T> {
    type Rejection = Problem;
    async fn from_request(request: Request, state: &AppState) -> Result<Self, Problem> {
        object(&json_body(request, state).await?).map(Self)
    }
}

/// As [`Json`], for a body that may hold a hundred thousand objects.
pub struct Large<T>(pub T);

impl<T: DeserializeOwned + Send + 'static> FromRequest<AppState> for Large<T> {
    type Rejection = Problem;
    async fn from_request(request: Request, state: &AppState) -> Result<Self, Problem> {
        let body = json_body(request, state).await?;
        off_runtime(move || object(&body)).await?.map(Self)
    }
}

/// The body of a request whose Content-Type is JSON.
async fn json_body(request: Request, state: &AppState) -> Result<Bytes, Problem> {
    let mime = media_type(request.headers());
    if mime != "application/json" {
        return Err(unsupported(&mime, "application/json"));
    }
    Raw::from_request(request, state).await.map(|Raw(body)| body)
}

/// Parses a JSON object: serde would also take a list for a struct, its values by the order of
/// the fields.
pub(crate) fn object<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    if body.trim_ascii_start().first() == Some(&b'[') {
        return Err(Problem::malformed("the body must be an object, not a list"));
    }
    json(body)
}

/// A JSON object that holds a secret. Errors give the position, and never repeat the input.
pub struct SecretJson<T>(pub T);

impl<T: DeserializeOwned> FromRequest<AppState> for SecretJson<T> {
    type Rejection = Problem;
    async fn from_request(request: Request, state: &AppState) -> Result<Self, Problem> {
        secret_object(&json_body(request, state).await?).map(Self)
    }
}

/// As [`object`], for a body with a secret: serde's errors would quote values and unknown fields.
pub fn secret_object<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    object(body).map_err(|_| {
        let position = serde_json::from_slice::<T>(body).err();
        let position = position.filter(|error| error.line() > 0);
        let position = position.map_or_else(String::new, |error| {
            format!(" (line {}, column {})", error.line(), error.column())
        });
        Problem::malformed(format!("the body is not what this path expects{position}"))
    })
}

/// Parses JSON; an error names the path of the field.
pub fn json<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let mut reader = serde_json::Deserializer::from_slice(body);
    let value = serde_path_to_error::deserialize(&mut reader).map_err(|error| {
        let path: String = error.path().to_string().chars().take(200).collect();
        let inner = error.into_inner();
        let at = if path == "." { String::new() } else { format!("{path}: ") };
        Problem::malformed(format!("{at}{inner}"))
    })?;
    reader.end().map_err(|error| Problem::malformed(error.to_string()))?;
    Ok(value)
}

/// Media type without parameters, in lower case; empty where there is none.
pub fn media_type(headers: &axum::http::HeaderMap) -> String {
    let text = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    text.unwrap_or_default().split(';').next().unwrap_or_default().trim().to_ascii_lowercase()
}

/// Whether this entry of `Accept-Encoding` accepts gzip.
pub fn is_gzip(part: &str) -> bool {
    let mut pieces = part.trim().split(';');
    pieces.next().is_some_and(|name| name.trim().eq_ignore_ascii_case("gzip"))
        && !pieces.any(|q| matches!(q.trim(), "q=0" | "q=0.0"))
}

/// 415.
pub fn unsupported(got: &str, wanted: &str) -> Problem {
    let got = if got.is_empty() { "no Content-Type" } else { got };
    let detail =
        format!("this path accepts {wanted}, not {}", got.chars().take(80).collect::<String>());
    Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "WK-2003", detail)
}

/// A query parameter that is `true`, `false` or absent.
pub fn flag(name: &str, text: Option<&str>) -> Result<bool, Problem> {
    match text {
        None | Some("false") => Ok(false),
        Some("true" | "") => Ok(true),
        Some(_) => Err(Problem::bad_query(format!("`{name}` must be true or false"))),
    }
}

/// Parses a name in a path. An invalid name is a 404, since no such object can exist.
pub fn parse_name(kind: Kind, text: &str) -> Result<Name, Problem> {
    text.parse().map_err(|error: watchkeep_model::name::NameError| {
        Problem::missing(format!("{kind} `{}`", error.text))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, serde::Deserialize)]
    struct Two {
        one: u8,
        two: Option<u8>,
    }

    #[test]
    fn a_list_is_not_accepted_as_an_object() {
        let read = object::<Two>(b" {\"one\": 1}").unwrap();
        assert_eq!((read.one, read.two), (1, None));
        for bad in ["[1, 2]", " \n[1,null]", "", "null", "1", "{\"one\":1} {}"] {
            assert!(object::<Two>(bad.as_bytes()).is_err(), "{bad}");
        }
    }

    #[test]
    fn an_error_does_not_repeat_the_secret() {
        for bad in
            ["{\"one\": \"s3cret\"}", "\"s3cret\"", "s3cret", "{\"s3cret\": 1, \"one\": \"x\"}"]
        {
            let problem = secret_object::<Two>(bad.as_bytes()).unwrap_err();
            assert!(!problem.detail.contains("s3cret"), "{}", problem.detail);
            assert!(problem.detail.contains("line 1, column"), "{}", problem.detail);
        }
    }
}
