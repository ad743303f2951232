//! `/help`: the manual, which is a page of the portal. `/help/WK-1234`: a short page for each code, in plain HTML, so
//! that it can be read when the portal fails. `/api/v1/codes`: their titles.

use super::assets;
use axum::{
    extract::{Request, State},
    http::{HeaderMap, HeaderValue, header},
    response::{Html, IntoResponse as _, Response},
};
use serde::Serialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_base::html::escape;
use watchkeep_model::language::Language;
use watchkeep_text::{
    codes::{self, PageText},
    t,
};
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, ScopedDeps},
    language, preferences,
    router::GuardedRouter,
    routes,
};

/// In place of a code: the list of all of them.
const ALL: &str = "codes";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let router = router.add(Policy::SignedIn, routes!(help)).add(Policy::Open, routes!(index));
    router.add(Policy::SignedIn, routes!(list_codes))
}

/// A code of an error or fault, in one line.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct CodeTitle {
    /// `WK-1234`; its page is `/help/WK-1234`.
    code: &'static str,
    /// What it means, in the language of `Accept-Language`.
    title: &'static str,
}

/// What the codes of errors and faults mean.
#[utoipa::path(get, path = "/api/v1/codes", tag = "document",
    responses((status = 200, description = "All of them, by code", body = Vec<CodeTitle>)))]
async fn list_codes(headers: HeaderMap) -> axum::Json<Vec<CodeTitle>> {
    let language = language::of_response(&headers);
    let title = |page: &codes::Page| CodeTitle { code: page.code, title: page.of(language).title };
    axum::Json(codes::pages().map(title).collect())
}

/// The help page of a code.
#[utoipa::path(get, path = "/help/{code}", tag = "document",
    params(("code" = String, Path, description = "`WK-1234`, or `codes` for the list of all")),
    responses((status = 200, description = "The page", body = String, content_type = "text/html")))]
async fn help(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
    Path(code): Path<String>,
) -> Result<Response, Problem> {
    let product = &state.settings().brand.name;
    let language = preferences::language(&deps, &identity, &headers, None);
    if code == ALL {
        return Ok(all(product, language));
    }
    let shown: String = code.chars().take(40).collect();
    let page = codes::page(&code).ok_or_else(|| Problem::missing(format!("help page {shown}")))?;
    Ok(document(page.code, &body(page, language), product, language))
}

/// The manual. The page asks for a sign-in if necessary.
#[utoipa::path(get, path = "/help", tag = "document",
    responses((status = 200, description = "The portal's page", body = String, content_type = "text/html")))]
async fn index(State(state): State<AppState>, request: Request) -> Response {
    assets::page_or_file(&state, request).await
}

fn all(product: &str, language: Language) -> Response {
    let line = |page: &codes::Page| {
        let title = escape(page.of(language).title);
        format!("<li><a href=\"{0}\">{0}</a> {title}</li>", page.code)
    };
    let list: String = codes::pages().map(line).collect();
    let title = t!(language, help.codes);
    document(title, &format!("<h1>{title}</h1><ul>{list}</ul>"), product, language)
}

fn body(page: &codes::Page, language: Language) -> String {
    let PageText { title, meaning, advice } = page.of(language);
    format!(
        "<h1>{}</h1><h2>{}</h2><p>{}</p><h2>{}</h2><p>{}</p>",
        t!(language, common.with_text, subject = page.code, text = escape(title)),
        t!(language, help.meaning),
        with_code(meaning),
        t!(language, help.advice),
        with_code(advice)
    )
}

/// Escapes the text, and wraps what is between backticks in `<code>`.
fn with_code(text: &str) -> String {
    let part = |(at, part): (usize, &str)| match at % 2 {
        0 => escape(part),
        _ => format!("<code>{}</code>", escape(part)),
    };
    text.split('`').enumerate().map(part).collect()
}

fn document(title: &str, body: &str, product: &str, language: Language) -> Response {
    let text = format!(
        "<!doctype html><html lang=\"{}\"><head><meta charset=\"utf-8\">\
         <title>{} · {}</title></head><body><main>{body}</main></body></html>",
        language.as_str(),
        escape(title),
        escape(product)
    );
    let policy = HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'");
    ([(header::CONTENT_SECURITY_POLICY, policy)], Html(text)).into_response()
}
