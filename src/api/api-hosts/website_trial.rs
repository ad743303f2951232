//! `POST /api/v1/websites/trial`: requests a page once, and says why a check of its text would fail.
//!
//! The prober reports only that it failed. It matches bytes as UTF-8, and follows no redirect while it reads the body.

use axum::http::header::{CONTENT_TYPE, LOCATION};
use encoding_rs::{Encoding, UTF_8};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Put, Request, authorize::may_touch};
use watchkeep_base::{error_chain::ErrorChain, http_client};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{Kind, label::Labels, resource::Declared};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_render::website_checks::status_codes;
use watchkeep_web::{
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// As for the prober.
const TIMEOUT: Duration = Duration::from_secs(5);
const MAX_BODY_BYTES: usize = 10_000_000;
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
    let invalid = |field: &str, message: String| {
        Problem::invalid(vec![ProblemItem::new(field, "WK-1005", message)])
    };
    let url = Url::parse(&trial.address).ok().filter(|it| matches!(it.scheme(), "http" | "https"));
    let url =
        url.ok_or_else(|| invalid("address", "must begin with https:// or http://".to_owned()))?;
    // A client may test only an address that it could also monitor.
    let visible = deps.state();
    let first_project = || visible.of(Kind::Project).next().map(|it| it.name.to_string());
    let project = Some(trial.project.clone()).filter(|it| !it.is_empty()).or_else(first_project);
    // The same parser as for the request decides where the login ends.
    let mut anonymous = url.clone();
    let has_login = url.password().is_some()
        && anonymous.set_password(None).and(anonymous.set_username("")).is_ok();
    let address = if has_login { anonymous.as_str() } else { &trial.address };
    let spec = json!({"job": "blackbox-http", "project": project.unwrap_or_default(), "targets": [address], "check": {}});
    let name = format!("trial-{:x}", watchkeep_base::unguessable::id128()).parse();
    let name = name.map_err(|error| Problem::internal(format!("{error}")))?;
    let put = Put::new(Declared { kind: Kind::Target, name, labels: Labels::new(), spec });
    let is_own = visible.of(Kind::Target).any(|it| {
        trial.repeats(&it.spec) && may_touch(&deps.unconfined_state(), &it.key(), &identity).is_ok()
    });
    if !is_own {
        deps.authorizer(&identity)
            .authorize(&mut Request { puts: vec![put], ..Request::default() })?;
    }
    let tls = (!trial.ca.trim().is_empty()).then(|| http_client::config_for(&trial.ca));
    let tls = tls.transpose().map_err(|error| invalid("ca", error.to_string()))?;
    let guard = Guard::of(&deps.unconfined_state());
    if let Err(blocked) = guard.check_literal_address(&url) {
        return Ok(axum::Json(found("blocked", &blocked.0)));
    }
    let result = async {
        let client = guard.client(&url, &deps.lookup, tls, |it| {
            it.timeout(TIMEOUT).danger_accept_invalid_certs(trial.insecure)
        })?;
        check_response(&trial, &url, client.get(url.clone()).send().await?).await
    };
    let result = result.await;
    Ok(axum::Json(
        result.unwrap_or_else(|error| found("unreachable", &ErrorChain(&error.without_url()))),
    ))
}

async fn check_response(
    trial: &WebsiteTrial,
    url: &Url,
    mut response: reqwest::Response,
) -> reqwest::Result<WebsiteTrialResult> {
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
        let target = location.filter(|_| status.is_redirection()).and_then(|it| url.join(&it).ok());
        return Ok(
            target.map_or_else(|| found("status", &status.as_u16()), |it| found("redirect", &it))
        );
    }
    let mut body = Vec::new();
    while body.len() < MAX_BODY_BYTES
        && let Some(chunk) = response.chunk().await?
    {
        body.extend_from_slice(&chunk);
    }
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
