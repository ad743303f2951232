//! `POST /api/v1/endpoints/trial`: requests a page of metrics once, and says what is recognised on it.

use crate::trial_request::{Failure, MAX_BODY_BYTES, TrialRequest, invalid, read_body};
use reqwest::{Response, StatusCode, Url, header::LOCATION};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use watchkeep_access::{Identity, Policy};
use watchkeep_model::{Kind, label::is_metric_name};
use watchkeep_pack::{Packs, requests::Conventions};
use watchkeep_web::{
    deps::off_runtime,
    error::Problem,
    extract::{ScopedDeps, SecretJson},
    open::Open,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Write(Kind::Target), routes!(try_endpoint))
}

/// A plain GET. Never printed.
#[derive(Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
struct EndpointTrial {
    /// `host:port`, or a URL, which may have a login.
    address: String,
    /// The monitor's; it decides which addresses the client may try. Empty = any of the client's.
    project: String,
    /// PEM.
    ca: String,
    insecure: bool,
}

/// What a scrape would find.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct EndpointTrialResult {
    #[schema(value_type = EndpointFinding)]
    pub finding: Open<EndpointFinding>,
    /// The counter of requests, the address of a redirect, the status code, or the error.
    pub detail: String,
    /// In the first 10 MB.
    pub n_series: usize,
}

/// `requests`: they are recognised. `metrics`: it has only others. `not_metrics`: it is another kind of page. `login`: that
/// is missing or wrong. `blocked`: nodes may not request the address themselves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum EndpointFinding {
    Requests,
    Metrics,
    NotMetrics,
    Login,
    Redirect,
    Status,
    Unreachable,
    Blocked,
}

impl EndpointFinding {
    fn with(self, detail: &impl ToString) -> EndpointTrialResult {
        EndpointTrialResult { finding: self.into(), detail: detail.to_string(), n_series: 0 }
    }
}

/// Try a metrics endpoint once.
#[utoipa::path(post, path = "/api/v1/endpoints/trial", tag = "packs", request_body = EndpointTrial,
    responses((status = 200, description = "The result", body = EndpointTrialResult)))]
async fn try_endpoint(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    SecretJson(trial): SecretJson<EndpointTrial>,
) -> Result<axum::Json<EndpointTrialResult>, Problem> {
    let scheme = if trial.address.contains("://") { "" } else { "http://" };
    let url = Url::parse(&format!("{scheme}{}", trial.address));
    let mut url = url.map_err(|_| {
        invalid("address", "must be like app:8080 or https://app/metrics".to_owned())
    })?;
    if url.path() == "/" {
        url.set_path("/metrics");
    }
    let request = TrialRequest {
        address: url.as_str(),
        project: &trial.project,
        ca: &trial.ca,
        insecure: trial.insecure,
        target: json!({"job": "endpoint-trial", "scrape": {}}),
    };
    let is_repeated = |target: &Value| {
        target["check"].is_null()
            && target["targets"]
                .as_array()
                .is_some_and(|all| all.iter().any(|it| *it == trial.address))
    };
    let page = match request.send(&deps, &identity, &is_repeated).await? {
        Ok(response) if response.status() == StatusCode::OK => read_body(response).await,
        Ok(response) => return Ok(axum::Json(refusal(&response))),
        Err(failure) => Err(failure),
    };
    let packs = Packs::of(&deps.unconfined_state());
    let result = match page {
        Ok(page) => off_runtime(move || recognise(&page, &Conventions::of(&packs))).await?,
        Err(Failure::Blocked(reason)) => EndpointFinding::Blocked.with(&reason),
        Err(Failure::Unreachable(error)) => EndpointFinding::Unreachable.with(&error),
    };
    Ok(axum::Json(result))
}

fn refusal(response: &Response) -> EndpointTrialResult {
    let status = response.status();
    let location = response.headers().get(LOCATION).filter(|_| status.is_redirection());
    match location.and_then(|it| response.url().join(it.to_str().ok()?).ok()) {
        Some(url) => EndpointFinding::Redirect.with(&url),
        None if [StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN].contains(&status) => {
            EndpointFinding::Login.with(&status.as_u16())
        }
        None => EndpointFinding::Status.with(&status.as_u16()),
    }
}

/// Nothing of the page is returned but the name of a metric.
fn recognise(page: &[u8], conventions: &Conventions<'_>) -> EndpointTrialResult {
    let is_cut = page.len() >= MAX_BODY_BYTES;
    let page = String::from_utf8_lossy(page);
    let page =
        page.rsplit_once('\n').filter(|_| is_cut).map_or(&*page, |(whole_lines, _)| whole_lines);
    let lines = || page.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'));
    if !lines().all(is_sample) {
        return EndpointFinding::NotMetrics.with(&"");
    }
    let result = match conventions.find_counter(page) {
        Some(counter) => EndpointFinding::Requests.with(&counter),
        None => EndpointFinding::Metrics.with(&""),
    };
    EndpointTrialResult { n_series: lines().count(), ..result }
}

fn is_sample(line: &str) -> bool {
    let (name, rest) = line.split_at(line.find(['{', ' ', '\t']).unwrap_or(line.len()));
    // An exemplar may follow the value, and has braces too.
    let mut after_labels = rest.split('}').skip(usize::from(rest.contains('{')));
    let has_value = after_labels
        .any(|it| it.split_whitespace().next().is_some_and(|it| it.parse::<f64>().is_ok()));
    // A name that is not plain stands in the braces.
    (is_metric_name(name) || line.starts_with("{\"")) && has_value
}

#[cfg(test)]
mod tests {
    use super::*;
    use EndpointFinding::{Metrics, NotMetrics, Requests};

    #[test]
    fn a_page_is_told_by_its_lines() {
        let packs = Packs::of(&watchkeep_model::fixture::cluster(1));
        for (page, finding, n_series) in [
            (
                "# HELP a\r\na 1\r\n\r\nhttp_requests_total{code=\"200\",path=\"/{id}\"} 2e3 17\r\n",
                Requests,
                2,
            ),
            ("a{b=\"c\"} NaN\n{\"a.b\"} +Inf\n", Metrics, 2),
            ("", Metrics, 0),
            ("<!doctype html>\n<p>1", NotMetrics, 0),
            ("{\"status\":\"UP\"}", NotMetrics, 0),
            ("OK", NotMetrics, 0),
        ] {
            let result = recognise(page.as_bytes(), &Conventions::of(&packs));
            assert_eq!((result.finding, result.n_series), (finding.into(), n_series), "{page}");
        }
    }
}
