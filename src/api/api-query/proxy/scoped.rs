//! Proxies the request of a confined client.

use super::destination::Destination;
use axum::http::{Method, Request, Response, StatusCode, header};
use bytes::Bytes;
use watchkeep_model::{Kind, NodeId};
use watchkeep_replica::with_warnings;
use watchkeep_scope::{
    Projects, Refusal,
    paths::ResponseFilter,
    request::{self, Call, ConfinedCall},
    responses,
};
use watchkeep_web::{deps::Deps, error::Problem};

/// A scope is resolved to the projects of this cluster, also for a query of its regions.
const NO_PROJECT: &str = "your scope matches no project of this cluster: a project of a region is \
                          visible only if it is also declared here";

/// Confines the call, sends it, and filters the response.
pub(super) async fn forward(
    deps: &Deps,
    destination: Destination<'_>,
    call: &Call<'_>,
    projects: &Projects,
) -> Result<(NodeId, Response<Bytes>), Problem> {
    let confined = request::confine(call, projects).map_err(refused)?;
    let request = build_request(&confined)?;
    let (node, response) = destination.send(deps, &request).await?;
    let state = deps.state();
    let is_visible = |name: &str| state.get(Kind::TimeInterval, name).is_some();
    let mut response = filter_response(response, &confined, projects, &is_visible)?;
    let reads_regions = !matches!(destination, Destination::Own(_));
    let sees_nothing = projects.names().is_some_and(|names| names.is_empty());
    if reads_regions && sees_nothing && response.status().is_success() {
        response = response.map(|body| with_warnings(body, &[NO_PROJECT.to_owned()]));
    }
    Ok((node, response))
}

/// The HTTP request for a confined call.
fn build_request(confined: &ConfinedCall) -> Result<Request<Bytes>, Problem> {
    let request = Request::builder().uri(&confined.target);
    let built = match &confined.form {
        None => request.method(Method::GET).body(Bytes::new()),
        Some(form) => request
            .method(Method::POST)
            .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
            .body(Bytes::from(form.clone())),
    };
    built.map_err(|error| Problem::internal(format!("a confined request is none: {error}")))
}

/// Filters a successful response. An error response is only about the request, and is passed on.
fn filter_response(
    response: Response<Bytes>,
    confined: &ConfinedCall,
    projects: &Projects,
    is_visible: &dyn Fn(&str) -> bool,
) -> Result<Response<Bytes>, Problem> {
    let hidden = || Problem::missing("such silence");
    match response.status() {
        // A hidden silence must look the same as a missing one.
        StatusCode::NOT_FOUND if confined.filter == ResponseFilter::Silence => return Err(hidden()),
        status if !status.is_success() => return Ok(response),
        _ => {}
    }
    let (parts, body) = response.into_parts();
    match responses::filter(confined.filter, &body, &confined.bounds, projects, is_visible) {
        Ok(Some(filtered)) => Ok(Response::from_parts(parts, filtered.into())),
        Ok(None) => Err(hidden()),
        Err(error) => Err(Problem::internal(format!("{}: {error}", confined.target))),
    }
}

fn refused(refusal: Refusal) -> Problem {
    let status = match refusal {
        Refusal::Unscoped(_) => StatusCode::FORBIDDEN,
        Refusal::NotAForm(_) => StatusCode::UNSUPPORTED_MEDIA_TYPE,
        _ => StatusCode::BAD_REQUEST,
    };
    Problem::new(status, "WK-2037", refusal.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_render::PROMETHEUS;
    use watchkeep_scope::paths;

    fn confined(path: &'static str, query: &str) -> ConfinedCall {
        let entry = paths::find(PROMETHEUS.api, path).unwrap();
        let call = Call { entry, path, query: Some(query), form: None };
        request::confine(&call, &Projects::only(["a"])).unwrap()
    }

    fn response(status: u16, body: &'static str) -> Response<Bytes> {
        Response::builder().status(status).body(Bytes::from_static(body.as_bytes())).unwrap()
    }

    #[test]
    fn nothing_a_client_sent_is_in_the_headers() {
        let request = build_request(&confined("/api/v1/query", "query=up")).unwrap();
        let names: Vec<_> = request.headers().keys().map(|name| name.as_str()).collect();
        assert_eq!((request.method(), names), (&Method::POST, vec!["content-type"]));
        let request = build_request(&confined("/federate", "match[]=up")).unwrap();
        assert_eq!((request.method(), request.headers().len()), (&Method::GET, 0));
        assert_eq!(request.uri(), "/federate?match%5B%5D=up%7Bproject%3D~%22a%22%7D");
    }

    #[test]
    fn a_response_is_filtered_or_withheld() {
        let alerts = confined("/api/v1/alerts", "");
        let projects = Projects::only(["a"]);
        let body = r#"{"status":"success","data":{"alerts":[{"labels":{"project":"b"}}]}}"#;
        let filtered = filter_response(response(200, body), &alerts, &projects, &|_| false)
            .unwrap()
            .into_body();
        assert_eq!(filtered, r#"{"status":"success","data":{"alerts":[]}}"#);
        let problem =
            filter_response(response(200, "<html>"), &alerts, &projects, &|_| false).unwrap_err();
        assert_eq!(problem.status, StatusCode::INTERNAL_SERVER_ERROR);
        assert!(!problem.detail.contains("html"));
    }

    #[test]
    fn each_refusal_has_its_status() {
        let status = |refusal| refused(refusal).status.as_u16();
        assert_eq!(status(Refusal::Unscoped("/x".into())), 403);
        assert_eq!(status(Refusal::NotAForm("text/plain".into())), 415);
        assert_eq!(status(Refusal::TooLong), 400);
    }
}
