//! Requests to Grafana from Watchkeep's own admin account. Its cookie reads no metrics.

use super::keys;
use axum::http::{HeaderValue, Method, Request, Response, header};
use bytes::Bytes;
use serde_json::Value;
use watchkeep_render::grafana::{NAME, PERSON_COOKIE, ROLE_HEADER};
use watchkeep_replica as replica;
use watchkeep_web::{deps::Deps, error::Problem};

/// No account and no token can have this name.
const LOGIN: &str = "(watchkeep)";
/// Differs from the purpose of users' cookies, so that neither opens as the other.
const COOKIE_PURPOSE: &str = "grafana: service account";

pub(super) async fn get(deps: &Deps, target: &str) -> Result<Response<Bytes>, Problem> {
    send(deps, replica::get(target)).await
}

pub(super) async fn post(
    deps: &Deps,
    target: &str,
    body: &Value,
) -> Result<Response<Bytes>, Problem> {
    let mut request = replica::get(target);
    *request.method_mut() = Method::POST;
    *request.body_mut() = body.to_string().into();
    send(deps, request).await
}

/// Whether a query with this cookie comes from the service account.
pub(super) fn owns_cookie(deps: &Deps, cookie: &str) -> bool {
    deps.data_key.unseal(COOKIE_PURPOSE, cookie).is_ok()
}

async fn send(deps: &Deps, mut request: Request<Bytes>) -> Result<Response<Bytes>, Problem> {
    let sealed = deps.data_key.seal(COOKIE_PURPOSE, LOGIN.as_bytes());
    let sealed = sealed.map_err(|error| Problem::internal(error.to_string()))?;
    let cookie = HeaderValue::try_from(format!("{PERSON_COOKIE}={sealed}"));
    let headers = request.headers_mut();
    headers.insert(header::COOKIE, cookie.map_err(|error| Problem::internal(error.to_string()))?);
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(keys::user_header(&deps.data_key)?, HeaderValue::from_static(LOGIN));
    headers.insert(ROLE_HEADER, HeaderValue::from_static("Admin"));
    let (_, response) =
        replica::send(&deps.replicas(), &deps.unconfined_state(), NAME, &request).await?;
    Ok(response)
}
