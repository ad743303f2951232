//! The product's name and logo, which a product that embeds it can replace. Both are shown before sign-in.

use super::{
    AppState,
    error::Problem,
    router::{GuardedRouter, no_such_path},
};
use crate::routes;
use axum::{
    extract::State,
    http::{HeaderValue, header},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use serde_json::json;
use std::{
    io,
    path::{Path, PathBuf},
    sync::Arc,
};
use watchkeep_access::Policy;
use watchkeep_base::logo::{CSP, mime};
use watchkeep_model::PRODUCT;

/// Path of the logo, relative to the portal.
const LOGO: &str = "brand/logo";
/// The icon link in the page's template, which is replaced.
const TEMPLATE: &str = "<link rel=\"icon\" href=\"./favicon.svg\" type=\"image/svg+xml\"";
const LOGO_MAX_BYTES: u64 = 256 << 10;
const NAME_MAX_CHARS: usize = 40;

/// Name and logo. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Brand {
    pub name: Arc<str>,
    logo: Option<Logo>,
}

#[derive(Debug, Clone)]
struct Logo {
    bytes: Bytes,
    mime: &'static str,
}

/// Why a name or a logo cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BrandError {
    /// The name does not fit where it is shown.
    #[error("[brand] name: it must be one line of 1 to {NAME_MAX_CHARS} characters")]
    Name,
    /// The logo's file cannot be read.
    #[error("[brand] logo: cannot read {path}")]
    Read { path: PathBuf, source: io::Error },
    /// The logo is too large, or neither SVG nor PNG.
    #[error("[brand] logo: {path} must be an SVG or PNG file of at most {} KiB", LOGO_MAX_BYTES >> 10)]
    Logo { path: PathBuf },
}

impl Default for Brand {
    fn default() -> Self {
        Self { name: PRODUCT.into(), logo: None }
    }
}

impl Brand {
    /// Checks the name and reads the logo that the conf file names. Blocking.
    pub fn read(name: Option<&str>, logo: Option<&Path>) -> Result<Self, BrandError> {
        let name = name.map_or(PRODUCT, str::trim);
        let is_printable = |name: &str| !name.is_empty() && !name.contains(char::is_control);
        if !is_printable(name) || name.chars().count() > NAME_MAX_CHARS {
            return Err(BrandError::Name);
        }
        Ok(Self { name: name.into(), logo: logo.map(Logo::read).transpose()? })
    }

    /// Whether a custom logo is set.
    pub const fn has_logo(&self) -> bool {
        self.logo.is_some()
    }

    /// Inserts the links to the icon and the manifest into the page's template.
    pub fn link(&self, template: &str) -> String {
        let (icon, mime) = self.icon();
        let links = format!(
            "<link rel=\"manifest\" href=\"./brand/manifest\" />\
             <link rel=\"icon\" href=\"./{icon}\" type=\"{mime}\""
        );
        template.replacen(TEMPLATE, &links, 1)
    }

    /// The icon's path and media type.
    fn icon(&self) -> (&'static str, &'static str) {
        self.logo.as_ref().map_or(("favicon.svg", "image/svg+xml"), |logo| (LOGO, logo.mime))
    }
}

impl Logo {
    fn read(path: &Path) -> Result<Self, BrandError> {
        let read = |source| BrandError::Read { path: path.to_owned(), source };
        let unusable = || BrandError::Logo { path: path.to_owned() };
        if std::fs::metadata(path).map_err(read)?.len() > LOGO_MAX_BYTES {
            return Err(unusable());
        }
        let bytes = Bytes::from(std::fs::read(path).map_err(read)?);
        let mime = mime(&bytes).ok_or_else(unusable)?;
        Ok(Self { bytes, mime })
    }
}

pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(logo)).add(Policy::Open, routes!(manifest))
}

/// The web app manifest, with which a browser installs the portal as an app.
#[utoipa::path(get, path = "/brand/manifest", tag = "portal",
    responses((status = 200, description = "Web application manifest", body = serde_json::Value,
        content_type = "application/manifest+json")))]
async fn manifest(State(state): State<AppState>) -> Response {
    let settings = state.settings();
    let brand = &settings.brand;
    let base_path = &settings.base_path;
    let (icon, mime) = brand.icon();
    let manifest = json!({
        "name": brand.name,
        "start_url": base_path,
        "scope": base_path,
        "display": "standalone",
        "icons": [{"src": format!("{base_path}{icon}"), "type": mime, "sizes": "any"}],
    });
    let kind = HeaderValue::from_static("application/manifest+json");
    ([(header::CONTENT_TYPE, kind)], manifest.to_string()).into_response()
}

/// The site's logo.
#[utoipa::path(get, path = "/brand/logo", tag = "portal",
    responses((status = 200, description = "SVG or PNG"),
        (status = 404, description = "The conf file names none")))]
async fn logo(State(state): State<AppState>) -> Result<Response, Problem> {
    let Some(logo) = &state.settings().brand.logo else {
        return Err(no_such_path("/brand/logo"));
    };
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static(logo.mime)),
        (header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(CSP)),
        (header::CACHE_CONTROL, HeaderValue::from_static("public, max-age=3600")),
    ];
    Ok((headers, logo.bytes.clone()).into_response())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_type_of_a_logo_is_detected_from_its_content() {
        assert_eq!(mime(b"\x89PNG\r\n\x1a\nrest"), Some("image/png"));
        assert_eq!(mime(b"<?xml version=\"1.0\"?>\n<svg/>"), Some("image/svg+xml"));
        for other in [&b"<html></html>"[..], b"GIF89a", b"<\xff<svg", b""] {
            assert_eq!(mime(other), None);
        }
    }

    #[test]
    fn a_name_is_one_line_that_fits_a_header() {
        let named = |name: &str| Brand::read(Some(name), None).map(|brand| brand.name.to_string());
        assert_eq!(named(" Acme 监控 ").unwrap(), "Acme 监控");
        for bad in ["", " ", "a\nb", &"a".repeat(41)] {
            assert!(named(bad).is_err(), "{bad:?}");
        }
        assert_eq!(&*Brand::read(None, None).unwrap().name, PRODUCT);
    }
}
