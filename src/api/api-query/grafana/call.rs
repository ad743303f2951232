//! An authenticated request to Grafana, and how it is forwarded in the user's name.

use super::keys;
use axum::{
    extract::{FromRequest, Request},
    http::{self, HeaderMap, HeaderName, HeaderValue, Method, Uri, header, request::Parts},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use std::fmt::Write as _;
use watchkeep_access::{Identity, policy};
use watchkeep_api_accounts::session::Session;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_render::grafana::{NAME, PERSON_COOKIE, ROLE_HEADER, TITLE_HEADER};
use watchkeep_replica as replica;
use watchkeep_scope::Access;
use watchkeep_web::{AppState, auth::delegation, error::Problem, extract::Raw};

/// Where panels send their queries.
pub(super) const QUERY_PATH: &str = "/api/ds/query";

/// Request headers that are forwarded, besides those that identify the user.
const PASS_IN: [HeaderName; 6] = [
    header::ACCEPT,
    header::ACCEPT_ENCODING,
    header::ACCEPT_LANGUAGE,
    header::CONTENT_TYPE,
    header::IF_MODIFIED_SINCE,
    header::IF_NONE_MATCH,
];
/// Response headers that are forwarded. `Set-Cookie` is not: Grafana has no sessions here.
const PASS_OUT: [HeaderName; 10] = [
    header::CACHE_CONTROL,
    header::CONTENT_DISPOSITION,
    header::CONTENT_ENCODING,
    header::CONTENT_SECURITY_POLICY,
    header::CONTENT_TYPE,
    header::ETAG,
    header::EXPIRES,
    header::LAST_MODIFIED,
    header::VARY,
    header::X_FRAME_OPTIONS,
];

/// The authenticated user; put there by the gate only.
#[derive(Clone)]
pub(super) struct Visitor {
    pub(super) identity: Identity,
    /// The auth proxy headers that identify the user to Grafana.
    headers: HeaderMap,
}

impl Visitor {
    pub(super) fn new(
        state: &AppState,
        parts: &Parts,
        identity: Identity,
    ) -> Result<Self, Problem> {
        let deps = state.deps()?;
        let title = Session::of(deps, &identity).title;
        let cookie = format!("{PERSON_COOKIE}={}", delegation::seal(state, parts)?);
        let mut headers = HeaderMap::new();
        for (name, text) in [
            (keys::user_header(&deps.data_key)?, quoted_printable(&identity.actor)),
            (HeaderName::from_static(TITLE_HEADER), quoted_printable(&title)),
            (HeaderName::from_static(ROLE_HEADER), role(&identity.access).to_owned()),
            (header::COOKIE, cookie),
        ] {
            let value = HeaderValue::try_from(text);
            let mut value = value.map_err(|error| Problem::internal(error.to_string()))?;
            value.set_sensitive(true);
            headers.insert(name, value);
        }
        Ok(Self { identity, headers })
    }

    /// Grafana's settings, and data sources that were added by hand, are for admins.
    pub(super) fn is_admin(&self) -> bool {
        self.identity.access.is_everywhere(RoleName::Admin)
    }
}

/// The Grafana role that matches these rights.
fn role(access: &Access) -> &'static str {
    if access.is_everywhere(RoleName::Admin) {
        "Admin"
    } else if policy::writes_somewhere(access, Kind::Dashboard) {
        "Editor"
    } else {
        "Viewer"
    }
}

/// The encoding that Grafana expects in the auth proxy headers.
fn quoted_printable(text: &str) -> String {
    let mut quoted = String::new();
    for byte in text.bytes() {
        match byte {
            b'=' => quoted.push_str("=3D"),
            b' '..=b'~' => quoted.push(char::from(byte)),
            _ => {
                let _ = write!(quoted, "={byte:02X}");
            }
        }
    }
    quoted
}

/// A request with its whole body and its user.
pub(super) struct Call {
    pub(super) visitor: Visitor,
    pub(super) parts: Parts,
    pub(super) body: Bytes,
}

impl FromRequest<AppState> for Call {
    type Rejection = Problem;
    async fn from_request(request: Request, state: &AppState) -> Result<Self, Problem> {
        let (mut parts, body) = request.into_parts();
        if parts.uri.path().starts_with("/api") && parts.uri.path() != QUERY_PATH {
            // Some responses of the API are parsed here, so they must not be compressed. Those of queries never are parsed.
            parts.headers.remove(header::ACCEPT_ENCODING);
        }
        let visitor = parts.extensions.get::<Visitor>().cloned();
        let visitor = visitor.ok_or_else(|| Problem::sign_in("sign in first"))?;
        let Raw(body) = Raw::from_request(Request::from_parts(parts.clone(), body), state).await?;
        Ok(Self { visitor, parts, body })
    }
}

impl Call {
    pub(super) fn path(&self) -> &str {
        self.parts.uri.path()
    }

    /// A new request of the same user.
    pub(super) fn new_request(&self) -> Self {
        let mut parts = self.parts.clone();
        let json = HeaderValue::from_static("application/json");
        parts.headers = HeaderMap::from_iter([(header::CONTENT_TYPE, json)]);
        Self { visitor: self.visitor.clone(), parts, body: Bytes::new() }
    }

    /// Path and query.
    pub(super) fn target(&self) -> &str {
        self.parts.uri.path_and_query().map_or("/", |target| target.as_str())
    }

    /// Forwards the request unchanged.
    pub(super) async fn pass(&self, state: &AppState) -> Result<Response, Problem> {
        let method = &self.parts.method;
        let response = self.send(state, method, self.target(), self.body.clone()).await?;
        Ok(to_client(response))
    }

    /// Sends another request to Grafana as the same user.
    pub(super) async fn send(
        &self,
        state: &AppState,
        method: &Method,
        target: &str,
        body: Bytes,
    ) -> Result<http::Response<Bytes>, Problem> {
        let mut request = replica::get(target);
        *request.method_mut() = method.clone();
        *request.body_mut() = body;
        let headers = request.headers_mut();
        copy(&PASS_IN, &self.parts.headers, headers);
        headers.extend(self.visitor.headers.clone());
        let deps = state.deps()?;
        let (_, response) =
            replica::send(&deps.replicas(), &deps.unconfined_state(), NAME, &request).await?;
        Ok(response)
    }

    /// Sends a GET as the same user.
    pub(super) async fn read(
        &self,
        state: &AppState,
        target: &str,
    ) -> Result<http::Response<Bytes>, Problem> {
        self.send(state, &Method::GET, target, Bytes::new()).await
    }
}

/// Converts Grafana's response into ours.
pub(super) fn to_client(response: http::Response<Bytes>) -> Response {
    let (parts, body) = response.into_parts();
    let mut out = (parts.status, body).into_response();
    out.headers_mut().remove(header::CONTENT_TYPE);
    copy(&PASS_OUT, &parts.headers, out.headers_mut());
    if let Some(to) = parts.headers.get(header::LOCATION).and_then(local_redirect) {
        out.headers_mut().insert(header::LOCATION, to);
    }
    out
}

/// Reduces a `Location` to its path and query, so that Grafana can redirect only within this port.
pub(super) fn local_redirect(location: &HeaderValue) -> Option<HeaderValue> {
    let uri: Uri = location.to_str().ok()?.parse().ok()?;
    let target = uri.path_and_query()?.as_str();
    // Browsers read both as the start of a host name.
    let is_host = target.starts_with("//") || target.starts_with("/\\");
    HeaderValue::from_str(target).ok().filter(|_| target.starts_with('/') && !is_host)
}

fn copy(names: &[HeaderName], from: &HeaderMap, into: &mut HeaderMap) {
    for name in names {
        if let Some(value) = from.get(name) {
            into.insert(name.clone(), value.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_in_any_script_fit_a_header() {
        assert_eq!(quoted_printable("Ann Lee"), "Ann Lee");
        assert_eq!(quoted_printable("a=b\n王"), "a=3Db=0A=E7=8E=8B");
    }

    #[test]
    fn a_response_redirects_only_within_the_port_and_sets_no_cookie() {
        let to = |location: &str| {
            let response = http::Response::builder().status(302).header("location", location);
            let out = to_client(response.header("set-cookie", "a=b").body(Bytes::new()).unwrap());
            assert!(!out.headers().contains_key(header::SET_COOKIE));
            out.headers().get(header::LOCATION).map(|to| to.to_str().unwrap().to_owned())
        };
        assert_eq!(to("/d/abc?orgId=1").as_deref(), Some("/d/abc?orgId=1"));
        assert_eq!(to("https://mon1:8430/d/abc").as_deref(), Some("/d/abc"));
        for bad in ["//evil.example", "/\\evil.example", "/\t/evil.example", "javascript:1"] {
            assert_eq!(to(bad), None, "{bad}");
        }
    }
}
