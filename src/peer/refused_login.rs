//! `snmp_exporter` responds with 500 whatever has failed, and Prometheus keeps only the status. A refused login
//! becomes 403, so that the monitor can say what is wrong.

use axum::{
    body::{Body, to_bytes},
    response::{IntoResponse as _, Response},
};
use http::StatusCode;

const MAX_ERROR_BYTES: usize = 64 << 10;
/// The errors of SNMP version 3, as the exporter words them.
const REFUSALS: [&str; 6] = [
    "packet is not authentic",
    "unknown username",
    "wrong digest",
    "decryption error",
    "unknown security level",
    // authorizationError: the device requires encryption, for example.
    "Error Status 16",
];

pub(super) async fn mark(response: Response) -> Response {
    if response.status() != StatusCode::INTERNAL_SERVER_ERROR {
        return response;
    }
    let (mut parts, body) = response.into_parts();
    let Ok(body) = to_bytes(body, MAX_ERROR_BYTES).await else {
        return parts.status.into_response();
    };
    let text = String::from_utf8_lossy(&body);
    if text.contains("snmp_error") && REFUSALS.iter().any(|refusal| text.contains(refusal)) {
        parts.status = StatusCode::FORBIDDEN;
    }
    Response::from_parts(parts, Body::from(body))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_a_refused_snmp_login_changes_the_status() {
        let error = |cause: &str| {
            format!(r#"Desc{{fqName: "snmp_error"}}: error getting target 10.0.9.1: {cause}"#)
        };
        let refused = error("incoming packet is not authentic, discarding");
        for (status, body, expected) in [
            (500, refused.clone(), 403),
            (500, error("request timeout (after 3 retries)"), 500),
            (500, "another exporter: unknown username".to_owned(), 500),
            (500, refused.repeat(1_000), 500),
            (200, refused, 200),
        ] {
            let response = (StatusCode::from_u16(status).unwrap(), body).into_response();
            assert_eq!(mark(response).await.status(), expected);
        }
    }
}
