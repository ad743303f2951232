//! The routes for visitors. They only copy prepared bytes.

use crate::{
    prepared::{Content, File, PreparedPage, Published},
    render::STYLE,
};
use axum::{
    Router,
    extract::State,
    http::{HeaderMap, HeaderValue, StatusCode, Uri, header},
    middleware::map_response,
    response::{IntoResponse as _, Response},
};
use data_encoding::BASE64;
use serde::Deserialize;
use sha2::{Digest as _, Sha256};
use std::{
    sync::{Arc, LazyLock},
    time::Duration,
};
use tokio::time::{Instant, timeout_at};
use watchkeep_access::Policy;
use watchkeep_base::{clock::now, logo};
use watchkeep_model::{Kind, language::Language};
use watchkeep_web::{
    AppState,
    change::strip_tag,
    error::Problem,
    extract::{Path, Query, is_gzip},
    language,
    router::{GuardedRouter, no_such_path},
    routes,
};

/// How long a request waits for a page that has just changed.
const PREPARE_TIMEOUT: Duration = Duration::from_secs(5);

static PAGE_CSP: LazyLock<String> = LazyLock::new(|| {
    let style = BASE64.encode(&Sha256::digest(STYLE));
    format!(
        "default-src 'none'; style-src 'sha256-{style}'; img-src 'self'; base-uri 'none'; form-action 'none'"
    )
});

/// `Policy::Open` would look up credentials, and query the leader for unknown ones.
pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Link, routes!(public_page_redirect))
        .add(Policy::Link, routes!(public_page))
        .add(Policy::Link, routes!(public_page_file))
}

/// A server for the status pages and nothing else.
pub fn router(state: &AppState) -> Router {
    let router = routes(GuardedRouter::new(state)).finish(|| async { not_found() }).router;
    router.layer(map_response(|response: Response| std::future::ready(plain_not_found(response))))
}

/// The API's error refers to paths that this server does not have.
fn plain_not_found(mut response: Response) -> Response {
    if response.status() == StatusCode::NOT_FOUND {
        *response.body_mut() = "404 Not Found\n".into();
        let headers = response.headers_mut();
        headers.remove(header::CONTENT_LENGTH);
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    }
    response
}

fn not_found() -> Problem {
    no_such_path("this address")
}

fn not_ready() -> Problem {
    let detail = "this status page is not ready; try again in a moment";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-3131", detail).retry(5)
}

/// Other parameters are ignored, since shared links collect them.
#[derive(Deserialize)]
struct PageQuery {
    lang: Option<String>,
    service: Option<String>,
}

impl PageQuery {
    fn language(&self, headers: &HeaderMap) -> Language {
        match self.lang.as_deref() {
            Some("en") => Language::En,
            Some("zh") => Language::Zh,
            _ => language::of_response(headers),
        }
    }
}

/// Redirects to the status page, whose relative links need the final slash.
#[utoipa::path(get, path = "/public/{name}", tag = "status-pages",
    params(("name" = String, Path, description = "Name of the page")),
    responses((status = 308, description = "To the same path with a slash")))]
async fn public_page_redirect(
    State(state): State<AppState>,
    Path(name): Path<String>,
    uri: Uri,
) -> Result<Response, Problem> {
    find(&state, &name).await?;
    let query = uri.query().map(|it| format!("?{it}")).unwrap_or_default();
    Ok((StatusCode::PERMANENT_REDIRECT, [(header::LOCATION, format!("./{name}/{query}"))])
        .into_response())
}

/// A public status page.
#[utoipa::path(get, path = "/public/{name}/", tag = "status-pages",
    params(("name" = String, Path, description = "Name of the page"),
        ("lang" = Option<String>, Query, description = "`en` or `zh`; by default as in `Accept-Language`")),
    responses((status = 200, description = "HTML"), (status = 304, description = "Not modified")))]
async fn public_page(
    State(state): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<PageQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let page = find(&state, &name).await?;
    let content = page.get(&File::Html(query.language(&headers)), now()).ok_or_else(not_found)?;
    let own = [(header::CONTENT_SECURITY_POLICY, PAGE_CSP.as_str()), (header::REFRESH, "60")];
    Ok((own, respond(content, &headers)).into_response())
}

/// The JSON, feed, badges and images of a public status page.
#[utoipa::path(get, path = "/public/{name}/{file}", tag = "status-pages",
    params(("name" = String, Path, description = "Name of the page"),
        ("file" = String, Path, description = "`status.json`, `feed.atom`, `badge.svg`, `icon.svg` or `logo`"),
        ("service" = Option<String>, Query, description = "For a badge: the public name of the service"),
        ("lang" = Option<String>, Query, description = "`en` or `zh`; by default as in `Accept-Language`")),
    responses((status = 200, description = "The file"), (status = 304, description = "Not modified")))]
async fn public_page_file(
    State(state): State<AppState>,
    Path(path): Path<(String, String)>,
    Query(query): Query<PageQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (name, file) = path;
    let page = find(&state, &name).await?;
    let language = query.language(&headers);
    let file = match file.as_str() {
        "status.json" => File::Json,
        "feed.atom" => File::Feed(language),
        "badge.svg" => File::Badge(language, query.service.unwrap_or_default()),
        "icon.svg" => File::Icon,
        "logo" => File::Logo,
        _ => return Err(not_found()),
    };
    let content = page.get(&file, now()).ok_or_else(not_found)?;
    Ok(([(header::CONTENT_SECURITY_POLICY, logo::CSP)], respond(content, &headers)).into_response())
}

/// The page, if the declared state allows it at this moment.
async fn find(state: &AppState, name: &str) -> Result<Arc<PreparedPage>, Problem> {
    // The node's own explanation names the other members.
    let deps = state.deps().map_err(|_| not_ready())?;
    let mut pages = state.cache::<Published>().0.subscribe();
    let deadline = Instant::now() + PREPARE_TIMEOUT;
    loop {
        let page = pages.borrow_and_update().get(name).cloned();
        let declared = deps.store.state();
        if !declared.settings().public_status_pages
            || declared.get(Kind::StatusPage, name).is_none()
        {
            return Err(not_found());
        }
        if let Some(page) = page.filter(|it| it.is_valid(&declared)) {
            return Ok(page);
        }
        if !matches!(timeout_at(deadline, pages.changed()).await, Ok(Ok(()))) {
            return Err(not_ready());
        }
    }
}

fn respond(content: &Content, request: &HeaderMap) -> Response {
    let items = |name: header::HeaderName| {
        request.get(name).and_then(|it| it.to_str().ok()).unwrap_or_default().split(',')
    };
    let etag = format!("W/\"{}\"", content.hash);
    let headers = [
        (header::CONTENT_TYPE, content.mime),
        (header::ETAG, etag.as_str()),
        (header::CACHE_CONTROL, "no-cache"),
        (header::VARY, "Accept-Encoding, Accept-Language"),
    ];
    if items(header::IF_NONE_MATCH).any(|tag| strip_tag(tag) == content.hash) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    let gzip = content.gzip.as_ref().filter(|_| items(header::ACCEPT_ENCODING).any(is_gzip));
    let mut response = (headers, gzip.unwrap_or(&content.plain).clone()).into_response();
    if gzip.is_some() {
        response.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    response
}
