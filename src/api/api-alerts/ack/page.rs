//! The page's HTML: no script, mobile first, light or dark as the device is set.

use super::silence::Length;
use axum::{
    http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header},
    response::{Html, IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use watchkeep_base::{html::escape, unguessable};
use watchkeep_model::language::Language;
use watchkeep_text::t;

const STYLE: &str = "\
:root{color-scheme:light dark;font:16px/1.5 system-ui,-apple-system,'Segoe UI','PingFang SC',\
'Microsoft YaHei','Noto Sans CJK SC',sans-serif}\
body{margin:0;background:#f1f3f5;color:#212529}\
main{max-width:30rem;margin:0 auto;padding:1.5rem 1rem}\
section{padding:1.25rem;background:#fff;border:1px solid #ced4da;border-radius:10px;\
overflow-wrap:anywhere}\
h1{margin:0;font-size:1.4rem;line-height:1.3}p{margin:.6rem 0 0}.quiet{color:#495057}\
button{width:100%;min-height:3rem;margin-top:1.25rem;font:inherit;font-weight:600;color:#fff;\
background:#1864ab;border:0;border-radius:8px;cursor:pointer}\
fieldset{display:flex;flex-wrap:wrap;gap:.5rem;margin:1.25rem 0 0;padding:0;border:0}\
legend{padding:0 0 .4rem}fieldset button{flex:1 1 auto;width:auto;margin:0;padding:0 .75rem;\
color:#1864ab;background:transparent;border:1px solid #1864ab}\
button:focus-visible,a:focus-visible{outline:3px solid #74c0fc;outline-offset:2px}a{color:#1864ab}\
@media(prefers-color-scheme:dark){body{background:#1a1b1e;color:#e9ecef}\
section{background:#242424;border-color:#495057}.quiet{color:#adb5bd}a{color:#74c0fc}\
fieldset button{color:#74c0fc;border-color:#74c0fc}}";

/// Why the page shows no alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NoAlert {
    /// The alert no longer fires.
    Resolved,
    /// The link's signature is not valid.
    Unknown,
    /// A temporary failure, such as a missing quorum.
    Unavailable,
}

/// The alert of the link.
pub(super) struct AlertView {
    /// The link's ticket.
    pub(super) link: String,
    /// The monitor's sentence, or else the rule's name.
    pub(super) title: String,
    pub(super) name: String,
    pub(super) severity: String,
    pub(super) place: String,
    pub(super) summary: String,
    pub(super) first_step: Option<String>,
    pub(super) first_command: Option<String>,
    pub(super) since: String,
    /// The recipient of the message.
    pub(super) recipient: String,
    /// Who has acknowledged it.
    pub(super) holder: Option<String>,
    /// The holder is the recipient.
    pub(super) held_by_recipient: bool,
    /// Until when it is silenced.
    pub(super) silenced: Option<String>,
    /// Path of its monitor's page in the portal, or else of its own.
    pub(super) portal: String,
}

impl NoAlert {
    pub(super) fn to_response(self, language: Language, product: &str) -> Response {
        let (status, title, more) = match self {
            Self::Resolved => {
                (StatusCode::GONE, t!(language, ack.resolved), t!(language, ack.resolved_advice))
            }
            Self::Unknown => {
                (StatusCode::NOT_FOUND, t!(language, ack.invalid), t!(language, ack.invalid_advice))
            }
            Self::Unavailable => (
                StatusCode::SERVICE_UNAVAILABLE,
                t!(language, ack.unavailable),
                t!(language, ack.unavailable_advice),
            ),
        };
        page(status, title, &muted_paragraph(more), language, product)
    }
}

impl AlertView {
    pub(super) fn to_response(&self, language: Language, product: &str) -> Response {
        page(StatusCode::OK, &self.title, &alert_body(self, language), language, product)
    }
}

fn page(
    status: StatusCode,
    title: &str,
    body: &str,
    language: Language,
    product: &str,
) -> Response {
    let nonce = STANDARD.encode(unguessable::bytes::<16>());
    let title = escape(title);
    let product = escape(product);
    let language = language.as_str();
    let text = format!(
        "<!doctype html><html lang=\"{language}\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\
         <meta name=\"robots\" content=\"noindex\"><title>{title} · {product}</title>\
         <style nonce=\"{nonce}\">{STYLE}</style></head>\
         <body><main><section><h1>{title}</h1>{body}</section></main></body></html>"
    );
    (status, headers(&nonce), Html(text)).into_response()
}

fn muted_paragraph(text: &str) -> String {
    format!("<p class=\"quiet\">{}</p>", escape(text))
}

fn alert_body(view: &AlertView, language: Language) -> String {
    let is_new = |text: &&str| !view.title.contains(*text);
    let lines = [view.summary.as_str(), view.since.as_str()].into_iter().filter(is_new);
    let mut body: String = lines.map(|line| format!("<p>{}</p>", escape(line))).collect();
    let facts = [view.severity.as_str(), view.place.as_str(), view.name.as_str()];
    let facts: Vec<&str> = facts.into_iter().filter(is_new).collect();
    body.push_str(&muted_paragraph(&facts.join(" · ")));
    if let Some(text) = &view.first_step {
        body.push_str(&format!("<p>{}</p>", escape(&t!(language, message.first_step, text))));
    }
    body.extend(view.first_command.iter().map(|it| format!("<p><code>{}</code></p>", escape(it))));
    let (who, button) = match &view.holder {
        _ if view.held_by_recipient => (t!(language, ack.yours).to_owned(), None),
        Some(name) => (
            t!(language, ack.held_by_other, name),
            Some((t!(language, ack.take_over), "&amp;over=1")),
        ),
        None => (t!(language, ack.nobody).to_owned(), Some((t!(language, ack.take), ""))),
    };
    body.push_str(&format!("<p role=\"status\"><strong>{}</strong></p>", escape(&who)));
    let link = escape(&view.link);
    if let Some((label, over)) = &button {
        body.push_str(&format!(
            "<form method=\"post\" action=\"?t={link}{over}\"><button>{label}</button></form>"
        ));
    }
    match &view.silenced {
        Some(until) => body.push_str(&muted_paragraph(&t!(language, ack.silenced, until))),
        None => body.push_str(&silence_buttons(&link, language)),
    }
    if button.is_some() || view.silenced.is_none() {
        body.push_str(&muted_paragraph(&t!(language, ack.for_whom, name = view.recipient)));
    }
    let portal = escape(&view.portal);
    body.push_str(&format!("<p><a href=\"{portal}\">{}</a></p>", t!(language, ack.portal)));
    body
}

/// A button for each duration of a silence.
fn silence_buttons(link: &str, language: Language) -> String {
    let button = |length: Length| {
        let label = match length {
            Length::Hour => t!(language, ack.hour),
            Length::FourHours => t!(language, ack.four_hours),
            Length::Tomorrow => t!(language, ack.tomorrow),
        };
        let length = length.as_str();
        format!("<button formaction=\"?t={link}&amp;silence={length}\">{label}</button>")
    };
    let buttons: String = Length::ALL.into_iter().map(button).collect();
    let legend = t!(language, ack.silence);
    format!("<form method=\"post\"><fieldset><legend>{legend}</legend>{buttons}</fieldset></form>")
}

/// Forbids scripts, framing and external resources, and keeps the URL from other sites.
fn headers(nonce: &str) -> HeaderMap {
    let policy = format!(
        "default-src 'none'; style-src 'nonce-{nonce}'; form-action 'self'; base-uri 'none'; \
         frame-ancestors 'none'"
    );
    let all: [(HeaderName, &str); 3] = [
        (header::CONTENT_SECURITY_POLICY, policy.as_str()),
        (header::CACHE_CONTROL, "no-store"),
        (header::REFERRER_POLICY, "same-origin"),
    ];
    let known = all
        .into_iter()
        .filter_map(|(name, value)| Some((name, HeaderValue::from_str(value).ok()?)));
    known.collect()
}
