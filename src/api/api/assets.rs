//! Serves the portal: its build is embedded, and its page is a template that is filled for every response.
//!
//! The build compresses files with gzip, which every browser accepts. Brotli is only accepted over TLS, so it would put
//! every file in the binary twice. Only `assets/*` has hashed names and may be cached for ever. A missing file is a 404
//! and never the page, since an old tab would run the page as a script. Files are at the top level or below `assets`; in
//! other paths a dot is part of an object's name, as in `/hosts/web-1.example.com`.

use axum::{
    extract::{OriginalUri, Request},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{Html, IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use rust_embed::RustEmbed;
use std::io::Read as _;
use watchkeep_access::{Policy, password};
use watchkeep_api_accounts::session::Session;
use watchkeep_api_query::grafana;
use watchkeep_base::unguessable;
use watchkeep_model::duration::duration_ms;
use watchkeep_web::error::Problem;
use watchkeep_web::{
    AppState, auth,
    extract::is_gzip,
    language,
    router::{GuardedRouter, no_such_path},
    routes,
};

#[derive(RustEmbed)]
#[folder = "../../../assets/dist"]
#[exclude = "manifest.json"]
#[exclude = ".stamp"]
struct Dist;

const CACHE_FOREVER: &str = "public, max-age=31536000, immutable";
const CACHE_ONE_HOUR: &str = "public, max-age=3600";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(asset))
}

/// A file of the portal.
#[utoipa::path(get, path = "/assets/{*file}", tag = "portal",
    params(("file" = String, Path, description = "Its path below `assets`")),
    responses((status = 200, description = "The file")))]
async fn asset(OriginalUri(uri): OriginalUri, headers: HeaderMap) -> Response {
    let path = uri.path();
    let name = path.find("/assets/").map_or("", |at| &path[at + 1..]);
    file(name, &headers, CACHE_FOREVER).unwrap_or_else(|| no_such_path(path).into_response())
}

/// The fallback for paths without a route: the portal's page, a file of its build, or 404.
pub(crate) async fn page_or_file(state: &AppState, request: Request) -> Response {
    let (parts, _) = request.into_parts();
    let path = parts.uri.path().to_owned();
    let name = path.trim_start_matches('/');
    if name.contains('.') && !name.contains('/') && name != "index.html" {
        return file(name, &parts.headers, CACHE_ONE_HOUR)
            .unwrap_or_else(|| no_such_path(&path).into_response());
    }
    let accept_header = parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    if accept_header.is_some_and(|accept| !accept.contains("text/html") && !accept.contains("*/*"))
    {
        return no_such_path(&path).into_response();
    }
    page(state, &parts)
}

fn page(state: &AppState, parts: &axum::http::request::Parts) -> Response {
    let nonce = STANDARD.encode(unguessable::bytes::<16>());
    let Some(template) = Dist::get("index.html") else {
        return Problem::internal("the portal's build has no index.html").into_response();
    };
    let text = fill(&String::from_utf8_lossy(&template.data), &nonce, state, parts);
    let mut response = Html(text).into_response();
    let headers = response.headers_mut();
    for (name, value) in page_headers(&nonce) {
        if let Ok(value) = HeaderValue::from_str(&value) {
            headers.insert(name, value);
        }
    }
    response
}

fn fill(
    template: &str,
    nonce: &str,
    state: &AppState,
    parts: &axum::http::request::Parts,
) -> String {
    let client = auth::identify(state, parts).ok().flatten();
    let session =
        client.zip(state.deps().ok()).map(|(identity, deps)| Session::of(deps, &identity));
    let chosen = session.as_ref().and_then(|session| session.language());
    let site = state.deps().ok().and_then(language::of_site);
    let template = state.settings().brand.link(template);
    template
        .replace("__WK_NONCE__", nonce)
        .replace("__WK_BASE__", &watchkeep_base::html::escape(&state.settings().base_path))
        .replace("__WK_PRODUCT__", &watchkeep_base::html::escape(&state.settings().brand.name))
        .replace("__WK_LANG__", language::of(chosen, site, &parts.headers).as_str())
        .replace("__WK_BOOT__", &boot(state, session.as_ref()))
}

/// The data that the portal needs first. Embedding it saves a round trip.
fn boot(state: &AppState, session: Option<&Session>) -> String {
    let settings = state.deps().map(|deps| deps.unconfined_state().settings().clone());
    let settings = settings.unwrap_or_default();
    let oidc = settings.sign_in.oidc.map(|oidc| serde_json::json!({ "title": oidc.title }));
    let brand = &state.settings().brand;
    let scrape_ms = duration_ms(&settings.prometheus.scrape_interval);
    let boot = serde_json::json!({
        "version": state.settings().version,
        "commit": watchkeep_base::commit::get(),
        "brand": { "name": brand.name, "logo": brand.has_logo() },
        "site": settings.site,
        "sign_in": { "contact": settings.sign_in.contact, "oidc": oidc },
        "session": session,
        "password_least": password::MIN_CHARS,
        "scrape_ms": scrape_ms,
        "grafana": state.deps().is_ok_and(grafana::is_available),
    });
    boot.to_string().replace('<', "\\u003c")
}

fn page_headers(nonce: &str) -> [(header::HeaderName, String); 6] {
    let policy = format!(
        "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-{nonce}'; \
         img-src 'self' data:; font-src 'self'; connect-src 'self'; worker-src 'self'; \
         manifest-src 'self'; frame-src 'self'; base-uri 'self'; form-action 'self'; \
         frame-ancestors 'none'"
    );
    let permissions = "accelerometer=(), camera=(), geolocation=(), gyroscope=(), magnetometer=(), \
                   microphone=(), payment=(), usb=()";
    [
        (header::CONTENT_SECURITY_POLICY, policy),
        (header::CACHE_CONTROL, "no-cache".into()),
        (header::REFERRER_POLICY, "same-origin".into()),
        (header::HeaderName::from_static("cross-origin-opener-policy"), "same-origin".into()),
        (header::HeaderName::from_static("permissions-policy"), permissions.into()),
        (header::VARY, "Accept-Encoding, Accept-Language, Cookie".into()),
    ]
}

/// A file of the build, compressed if the client accepts that.
fn file(name: &str, headers: &HeaderMap, cache: &'static str) -> Option<Response> {
    // `.gz` is an encoding of a file, not a file.
    if name.ends_with(".gz") || name == "index.html" {
        return None;
    }
    let accepted = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok());
    let accepts_gzip = accepted.is_some_and(|text| text.split(',').any(is_gzip));
    let compressed = accepts_gzip.then(|| Dist::get(&format!("{name}.gz"))).flatten();
    let is_compressed = compressed.is_some();
    let bytes = match compressed {
        Some(found) => found.data.into_owned(),
        None => plain(name)?,
    };
    let mut response = (StatusCode::OK, bytes).into_response();
    let out = response.headers_mut();
    out.insert(header::CONTENT_TYPE, HeaderValue::from_static(mime(name)));
    out.insert(header::CACHE_CONTROL, HeaderValue::from_static(cache));
    out.insert(header::VARY, HeaderValue::from_static("Accept-Encoding"));
    if is_compressed {
        out.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    Some(response)
}

/// The uncompressed file, for the rare client that does not accept gzip.
fn plain(name: &str) -> Option<Vec<u8>> {
    if let Some(found) = Dist::get(name) {
        return Some(found.data.into_owned());
    }
    let compressed = Dist::get(&format!("{name}.gz"))?;
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(&*compressed.data).read_to_end(&mut bytes).ok()?;
    Some(bytes)
}

fn mime(name: &str) -> &'static str {
    match name.rsplit('.').next().unwrap_or_default() {
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "html" => "text/html; charset=utf-8",
        "json" | "webmanifest" => "application/json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gzip_is_accepted_unless_its_weight_is_zero() {
        assert!(is_gzip(" gzip;q=0.9") && is_gzip("GZIP"));
        assert!(!is_gzip("gzip;q=0") && !is_gzip("br"));
    }

    #[test]
    fn path_traversal_finds_nothing() {
        let none = HeaderMap::new();
        for name in ["../Cargo.toml", "assets/../../Cargo.toml", "/etc/passwd", "index.html"] {
            assert!(file(name, &none, CACHE_ONE_HOUR).is_none(), "{name}");
        }
    }
}
