//! `POST /api/v1/websites/trial`: requests a page once, and says why a check of its text would fail.
//!
//! The prober reports only that it failed. It matches bytes as UTF-8, and follows no redirect while it reads the body.

use crate::trial_request::{Failure, TrialRequest, read_body};
use axum::http::header::{CONTENT_TYPE, LOCATION};
use encoding_rs::{Encoding, UTF_8};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use watchkeep_access::{Identity, Policy};
use watchkeep_model::Kind;
use watchkeep_render::website_checks::status_codes;
use watchkeep_web::{
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// A page names its encoding within this many bytes.
const HEAD_BYTES: usize = 2_048;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Write(Kind::Target), routes!(try_website))
}

/// A plain GET, with no login but that in the address.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
struct WebsiteTrial {
    address: String,
    /// The monitor's; it decides which addresses the client may try. Empty = any of the client's.
    project: String,
    /// Accepted status codes and ranges; none = 200 to 299.
    status: Vec<String>,
    contains: String,
    excludes: String,
    /// PEM.
    ca: String,
    insecure: bool,
}

impl WebsiteTrial {
    /// Whether a target checks this already. Other texts would reveal more of a page that may be another project's.
    fn repeats(&self, target: &Value) -> bool {
        let texts = [("contains", &self.contains), ("excludes", &self.excludes)];
        target["targets"].as_array().is_some_and(|all| all.iter().any(|it| *it == self.address))
            && texts
                .into_iter()
                .all(|(field, text)| text.is_empty() || target["check"][field] == *text)
    }
}

/// What the check would find.
#[derive(Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
struct WebsiteTrialResult {
    /// `up`, `redirect`, `status`, `encoding`, `missing`, `excluded`, `unreachable`, or `blocked` for an address that
    /// nodes may not request themselves.
    finding: &'static str,
    /// The address of a redirect, the status code, the page's encoding, or the error.
    detail: String,
}

fn found(finding: &'static str, detail: &impl ToString) -> WebsiteTrialResult {
    WebsiteTrialResult { finding, detail: detail.to_string() }
}

/// Try a website's check once.
#[utoipa::path(post, path = "/api/v1/websites/trial", tag = "packs", request_body = WebsiteTrial,
    responses((status = 200, description = "The result", body = WebsiteTrialResult)))]
async fn try_website(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(trial): Json<WebsiteTrial>,
) -> Result<axum::Json<WebsiteTrialResult>, Problem> {
    let request = TrialRequest {
        address: &trial.address,
        project: &trial.project,
        ca: &trial.ca,
        insecure: trial.insecure,
        target: json!({"job": "blackbox-http", "check": {}}),
    };
    let result = match request.send(&deps, &identity, &|it| trial.repeats(it)).await? {
        Ok(response) => check_response(&trial, response).await,
        Err(failure) => Err(failure),
    };
    Ok(axum::Json(result.unwrap_or_else(|failure| match failure {
        Failure::Blocked(reason) => found("blocked", &reason),
        Failure::Unreachable(error) => found("unreachable", &error),
    })))
}

async fn check_response(
    trial: &WebsiteTrial,
    response: reqwest::Response,
) -> Result<WebsiteTrialResult, Failure> {
    let header =
        |name| response.headers().get(name).and_then(|it| it.to_str().ok()).map(str::to_owned);
    let status = response.status();
    let location = header(LOCATION);
    let content_type = header(CONTENT_TYPE);
    let is_accepted = match &trial.status[..] {
        [] => status.is_success(),
        codes => {
            codes.iter().filter_map(|it| status_codes(it)).any(|it| it.contains(&status.as_u16()))
        }
    };
    if !is_accepted {
        let target = location
            .filter(|_| status.is_redirection())
            .and_then(|it| response.url().join(&it).ok());
        return Ok(
            target.map_or_else(|| found("status", &status.as_u16()), |it| found("redirect", &it))
        );
    }
    let body = read_body(response).await?;
    Ok(search(trial, &body, &content_type.unwrap_or_default()))
}

fn search(trial: &WebsiteTrial, body: &[u8], content_type: &str) -> WebsiteTrialResult {
    let page = String::from_utf8_lossy(body);
    if !page.contains(&trial.contains) {
        let head = String::from_utf8_lossy(&body[..body.len().min(HEAD_BYTES)]);
        let declared = charset(content_type).or_else(|| charset(&head));
        // Old Chinese pages often name no encoding.
        let encoding =
            declared.or_else(|| str::from_utf8(body).is_err().then_some(encoding_rs::GBK));
        return match encoding
            .filter(|it| *it != UTF_8 && it.decode(body).0.contains(&trial.contains))
        {
            Some(encoding) => found("encoding", &encoding.name()),
            None => found("missing", &""),
        };
    }
    found(
        if !trial.excludes.is_empty() && page.contains(&trial.excludes) {
            "excluded"
        } else {
            "up"
        },
        &"",
    )
}

fn charset(text: &str) -> Option<&'static Encoding> {
    let text = text.to_ascii_lowercase();
    let label = text.split_once("charset=")?.1.trim_start_matches(['"', '\'']);
    Encoding::for_label(label.split(['"', '\'', ';', ' ', '>', '/']).next()?.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_trial_repeats_a_monitor_only_with_its_address_and_text() {
        let target = json!({"targets": ["http://a/"], "check": {"contains": "OK"}});
        let repeats = |address: &str, text: &str| {
            WebsiteTrial {
                address: address.into(),
                contains: text.into(),
                ..WebsiteTrial::default()
            }
            .repeats(&target)
        };
        assert!(repeats("http://a/", "OK") && repeats("http://a/", ""));
        assert!(!repeats("http://a/", "secret") && !repeats("http://a/metrics", "OK"));
    }

    #[test]
    fn a_word_on_a_page_in_another_encoding_is_explained() {
        let trial = WebsiteTrial {
            contains: "欢迎".into(),
            excludes: "Error".into(),
            ..WebsiteTrial::default()
        };
        let gbk = |text: &str| encoding_rs::GBK.encode(text).0.into_owned();
        let big5 = encoding_rs::BIG5.encode("<meta charset='Big5'>中文").0;
        assert_eq!(
            search(&trial, &gbk("欢迎"), "text/html; charset=GB2312"),
            found("encoding", &"GBK")
        );
        assert_eq!(search(&trial, &gbk("欢迎光临"), "text/html"), found("encoding", &"GBK"));
        assert_eq!(search(&trial, &big5, ""), found("missing", &""));
        assert_eq!(search(&trial, "欢迎".as_bytes(), ""), found("up", &""));
        assert_eq!(search(&trial, "欢迎 Error".as_bytes(), ""), found("excluded", &""));
    }
}
