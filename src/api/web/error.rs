//! The only place where errors become HTTP: problem documents (`application/problem+json`) with a
//! stable code, each with a help page.
//!
//! A handler returns a [`Problem`]; the outermost middleware (`super::context`) adds `instance`
//! and `request_id` and writes the body, so that no error leaves without them.

use axum::{
    body::Body,
    http::{HeaderValue, Response, StatusCode, header},
    response::IntoResponse,
};
use watchkeep_access::AccessError;
use watchkeep_admission::authorize::Denial;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{Revision, language::Language};
use watchkeep_protocol::problem::{ProblemBody, ProblemItem};
use watchkeep_replica::QueryError;
use watchkeep_store::{StoreError, WriteError};
use watchkeep_text::codes;

/// The problem code for a missing or wrong second factor.
pub const CODE_NEEDED: &str = "WK-2026";

/// Why a request failed.
#[derive(Debug, Clone)]
pub struct Problem {
    /// HTTP status.
    pub status: StatusCode,
    /// One of [`codes::pages`].
    pub code: &'static str,
    /// Details of this occurrence, for the client.
    pub detail: String,
    /// Errors of individual fields.
    pub errors: Vec<ProblemItem>,
    /// `Retry-After`, seconds.
    pub retry_after: Option<u64>,
    /// Further details, for the log only.
    pub log: Option<String>,
}

impl Problem {
    #[must_use]
    pub fn new(status: StatusCode, code: &'static str, detail: impl Into<String>) -> Self {
        let detail = detail.into();
        Self { status, code, detail, errors: Vec::new(), retry_after: None, log: None }
    }

    /// 400: the request cannot be read.
    #[must_use]
    pub fn malformed(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "WK-2001", detail)
    }

    /// 400: a query parameter is not valid.
    #[must_use]
    pub fn bad_query(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "WK-2002", detail)
    }

    /// 404: no such object, node, component or revision.
    #[must_use]
    pub fn missing(what: impl std::fmt::Display) -> Self {
        Self::new(StatusCode::NOT_FOUND, "WK-2006", format!("there is no {what}"))
    }

    /// 401: not authenticated.
    #[must_use]
    pub fn sign_in(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::UNAUTHORIZED, "WK-2020", detail)
    }

    /// 401: the code of a second factor is required.
    #[must_use]
    pub fn code_needed(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::UNAUTHORIZED, CODE_NEEDED, detail)
    }

    /// 403: the role does not allow it.
    #[must_use]
    pub fn forbidden(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN, "WK-2022", detail)
    }

    /// 422 with the errors of individual fields.
    #[must_use]
    pub fn invalid(errors: Vec<ProblemItem>) -> Self {
        let detail = match errors.as_slice() {
            [one] => format!("{}: {}", one.path, one.message),
            many => format!("{} problems; nothing was written", many.len()),
        };
        Self { errors, ..Self::new(StatusCode::UNPROCESSABLE_ENTITY, "WK-2010", detail) }
    }

    /// 503: no running instance responded.
    #[must_use]
    pub fn no_replica(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2033", detail).retry(2)
    }

    /// 500: a bug. `log` goes to the log, never to the client.
    #[must_use]
    pub fn internal(log: impl Into<String>) -> Self {
        let detail =
            "Watchkeep failed to do this; the node's log has the details under the request ID";
        Self {
            log: Some(log.into()),
            ..Self::new(StatusCode::INTERNAL_SERVER_ERROR, "WK-2050", detail)
        }
    }

    /// Adds `Retry-After`.
    #[must_use]
    pub fn retry(mut self, seconds: u64) -> Self {
        self.retry_after = Some(seconds);
        self
    }

    /// 412 with both revisions, or 404 where the object is gone.
    #[must_use]
    pub fn changed(object: &str, wanted: &str, found: Option<Revision>) -> Self {
        let found = found.map_or_else(|| "it is gone".into(), |now| format!("it is at {now}"));
        let detail = format!("{object}: expected revision {wanted}, but {found}");
        Self::new(StatusCode::PRECONDITION_FAILED, "WK-2009", detail)
    }

    /// The document, as the client sees it.
    #[must_use]
    pub fn body(&self, instance: &str, request_id: &str, language: Language) -> ProblemBody {
        let page = codes::page(self.code).map(|page| page.of(language));
        ProblemBody {
            kind: format!("/help/{}", self.code),
            title: page.map_or("Problem", |page| page.title).into(),
            status: self.status.as_u16(),
            detail: watchkeep_telemetry::names::with_names(&self.detail),
            instance: instance.into(),
            code: self.code.into(),
            hint: page.map_or("", |page| page.advice).into(),
            errors: self.errors.clone(),
            request_id: request_id.into(),
        }
    }

    /// The complete response, with the problem document as its body.
    #[must_use]
    pub fn into_full_response(
        self,
        instance: &str,
        request_id: &str,
        language: Language,
    ) -> Response<Body> {
        let body = self.body(instance, request_id, language);
        let body = serde_json::to_vec(&body).unwrap_or_default();
        let mut response = Response::new(Body::from(body));
        *response.status_mut() = self.status;
        let headers = response.headers_mut();
        headers.insert(
            header::CONTENT_TYPE,
            HeaderValue::from_static("application/problem+json; charset=utf-8"),
        );
        if let Some(seconds) = self.retry_after {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}

/// Carries the problem outwards as an extension; `super::context` writes it.
impl IntoResponse for Problem {
    fn into_response(self) -> axum::response::Response {
        let mut response = self.status.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

impl From<AccessError> for Problem {
    fn from(error: AccessError) -> Self {
        match error {
            AccessError::UnknownToken | AccessError::ExpiredToken { .. } => {
                Self::sign_in(error.to_string())
            }
            AccessError::ScreenOnly
            | AccessError::Role { .. }
            | AccessError::NotEverywhere { .. }
            | AccessError::NoAccount { .. } => Self::forbidden(error.to_string()),
            AccessError::TooManyAttempts { seconds } => {
                Self::new(StatusCode::TOO_MANY_REQUESTS, "WK-2024", error.to_string())
                    .retry(seconds)
            }
            AccessError::Sealed { .. } => Self::internal(ErrorChain(&error).to_string()),
            AccessError::Store(error) => error.into(),
            AccessError::Write(error) => error.into(),
        }
    }
}

impl From<StoreError> for Problem {
    fn from(error: StoreError) -> Self {
        Self::internal(format!("reading the store: {error}"))
    }
}

impl From<QueryError> for Problem {
    fn from(why: QueryError) -> Self {
        match why {
            QueryError::Unavailable(why) => Self::no_replica(why),
            QueryError::InvalidResponse(why) => Self::internal(why),
        }
    }
}

impl From<WriteError> for Problem {
    /// A failed precondition becomes a plain conflict. Callers that know its meaning map it themselves.
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Precondition(failed) => {
                Self::new(StatusCode::PRECONDITION_FAILED, "WK-2009", failed.to_string())
            }
            WriteError::NoQuorum(why) => {
                Self::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", why).retry(2)
            }
            too_new @ WriteError::TooNew { .. } => {
                Self::new(StatusCode::CONFLICT, "WK-2012", too_new.to_string())
            }
            WriteError::Refused(why) => Self::new(StatusCode::PAYLOAD_TOO_LARGE, "WK-2004", why),
            closed @ WriteError::Closed => {
                Self::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", closed.to_string()).retry(2)
            }
        }
    }
}

impl From<Denial> for Problem {
    fn from(denial: Denial) -> Self {
        match denial {
            Denial::Access(error) => error.into(),
            Denial::Forbidden(detail) => Self::forbidden(detail),
            Denial::Invalid(errors) => Self::invalid(errors),
            Denial::Changed { key, expected, found } => {
                Self::changed(&key.to_string(), &expected.to_string(), found)
            }
            Denial::OwnRoute(_) => {
                Self::new(StatusCode::UNPROCESSABLE_ENTITY, "WK-2011", denial.to_string())
            }
            Denial::Store(error) => error.into(),
        }
    }
}
