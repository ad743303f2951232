//! Chooses the language of the portal's page. In order: the account's preference, the choice in this browser (a cookie
//! that the portal sets), the site's setting, `Accept-Language`, English.

use super::deps::Deps;
use axum::http::{HeaderMap, header};
use watchkeep_model::language::Language;
use watchkeep_text::LANGUAGES;

/// Written by the portal.
const COOKIE: &str = "wk_language";

/// The portal's language, for `<html lang>`.
pub fn of(account: Option<Language>, site: Option<Language>, headers: &HeaderMap) -> Language {
    let chosen = account.or_else(|| from_cookie(headers)).or(site);
    chosen.or_else(|| accepted(headers)).unwrap_or_default()
}

/// The site's language, if the settings have one.
pub fn of_site(deps: &Deps) -> Option<Language> {
    deps.unconfined_state().settings().language
}

/// The language of API responses: English unless `Accept-Language` asks for another. The site's setting and the cookie
/// must not change what a script reads.
pub fn of_response(headers: &HeaderMap) -> Language {
    accepted(headers).unwrap_or_default()
}

fn from_cookie(headers: &HeaderMap) -> Option<Language> {
    let texts = headers.get_all(header::COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut pairs = texts.flat_map(|text| text.split(';')).filter_map(|pair| pair.split_once('='));
    pairs.find_map(|(name, value)| (name.trim() == COOKIE).then(|| supported(value))?)
}

/// The supported language with the highest weight in `Accept-Language`; the first of those with equal weight.
#[must_use]
pub fn accepted(headers: &HeaderMap) -> Option<Language> {
    let text = headers.get(header::ACCEPT_LANGUAGE)?.to_str().ok()?;
    let mut best: Option<(f32, Language)> = None;
    for range in text.split(',') {
        let mut parts = range.split(';');
        let Some(language) = parts.next().and_then(supported) else { continue };
        let weight = parts.find_map(|part| part.trim().strip_prefix("q=")?.trim().parse().ok());
        let weight: f32 = weight.unwrap_or(1.0);
        if weight > 0.0 && best.is_none_or(|(known, _)| weight > known) {
            best = Some((weight, language));
        }
    }
    best.map(|(_, language)| language)
}

/// `zh` for `zh-Hans-CN`.
fn supported(tag: &str) -> Option<Language> {
    let base = tag.trim().split('-').next()?;
    LANGUAGES.into_iter().find(|language| base.eq_ignore_ascii_case(language.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_headers(cookie: &str, accept: &str) -> &'static str {
        let mut headers = HeaderMap::new();
        headers.insert(header::COOKIE, cookie.parse().unwrap());
        headers.insert(header::ACCEPT_LANGUAGE, accept.parse().unwrap());
        of(None, None, &headers).as_str()
    }

    #[test]
    fn the_cookie_wins_over_the_browser_and_english_is_the_default() {
        assert_eq!(of_headers("a=b; wk_language=zh", "en"), "zh");
        assert_eq!(of_headers("wk_language=en", "zh-CN"), "en");
        assert_eq!(of_headers("wk_language=\"<b>", "zh-CN,zh;q=0.9"), "zh");
        assert_eq!(of_headers("a=b", "fr, de;q=0.5"), "en");
        assert_eq!(of(None, None, &HeaderMap::new()), Language::En);
    }

    #[test]
    fn the_site_language_applies_unless_one_was_chosen() {
        let mut headers = HeaderMap::new();
        headers.insert(header::ACCEPT_LANGUAGE, "en".parse().unwrap());
        assert_eq!(of(None, Some(Language::Zh), &headers), Language::Zh);
        headers.insert(header::COOKIE, "wk_language=en".parse().unwrap());
        assert_eq!(of(None, Some(Language::Zh), &headers), Language::En);
    }

    #[test]
    fn the_account_preference_wins_over_the_cookie() {
        let mut headers = HeaderMap::new();
        headers.insert(header::COOKIE, "wk_language=en".parse().unwrap());
        assert_eq!(of(Some(Language::Zh), None, &headers), Language::Zh);
        assert_eq!(of(None, None, &headers), Language::En);
    }

    #[test]
    fn api_responses_ignore_the_cookie() {
        let mut headers = HeaderMap::new();
        headers.insert(header::COOKIE, "wk_language=zh".parse().unwrap());
        assert_eq!(of_response(&headers), Language::En);
        headers.insert(header::ACCEPT_LANGUAGE, "zh".parse().unwrap());
        assert_eq!(of_response(&headers), Language::Zh);
    }

    #[test]
    fn weights_in_accept_language_are_respected() {
        assert_eq!(of_headers("", "en;q=0.3, zh-TW;q=0.8"), "zh");
        assert_eq!(of_headers("", "fr, en;q=0.9, zh;q=0.8"), "en");
        assert_eq!(of_headers("", "zh;q=0, en;q=0.1"), "en");
    }
}
