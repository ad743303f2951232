//! Signing in through an OpenID provider, including one that misbehaves.

use super::provider::Provider;
use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use std::collections::HashMap;
use watchkeep_model::Kind;
use watchkeep_oidc::signer::Signer;
use watchkeep_web::testing::site::*;

const CALLBACK: &str = "/api/v1/session/oidc/callback";

struct Case {
    site: Site,
    provider: Provider,
}

/// A sign-in that one browser has started.
struct PendingSignIn {
    cookie: String,
    location: String,
}

async fn case() -> Case {
    let site = site().await;
    let provider = Provider::start().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Project, "bank", json!({})).await;
    let case = Case { site, provider };
    case.declare(json!([
        {"group": "shop-developers", "role": "developer", "scope": ["project=\"shop\""]}
    ]))
    .await;
    case
}

impl Case {
    async fn declare(&self, grants: Value) {
        let settings = json!({
            "outgoing": {"allow": [self.provider.address.to_string()]},
            "sign_in": {"oidc": {"issuer": self.provider.issuer(), "client_id": "wk",
                                 "client_secret": "oidc", "grants": grants}},
        });
        self.site.put(Kind::Settings, "default", settings).await;
    }

    async fn begin(&self, next: &str) -> PendingSignIn {
        let path = format!("/api/v1/session/oidc?next={next}");
        let request = Request::get(path).header("host", "mon1:8420").body(Body::empty()).unwrap();
        let response = send(&self.site.router, request).await;
        assert_eq!(response.status, StatusCode::SEE_OTHER);
        let cookie = response.header("set-cookie").split(';').next().unwrap().to_owned();
        PendingSignIn { cookie, location: response.header("location").to_owned() }
    }

    /// The browser returns to the callback with `query`.
    async fn callback(
        &self,
        router: &Router,
        cookie: &str,
        query: &HashMap<String, String>,
    ) -> TestResponse {
        let mut url = reqwest::Url::parse("http://mon1:8420").unwrap();
        url.query_pairs_mut().extend_pairs(query);
        let path = format!("{CALLBACK}?{}", url.query().unwrap_or_default());
        let request = Request::get(path).header("host", "mon1:8420").header("cookie", cookie);
        send(router, request.body(Body::empty()).unwrap()).await
    }

    /// The whole flow; returns the callback's response.
    async fn sign_in(&self) -> TestResponse {
        let pending = self.begin("/").await;
        let query = self.provider.authorize(&pending.location, "c1");
        self.callback(&self.site.router, &pending.cookie, &query).await
    }

    fn configure(&self, change: impl FnOnce(&mut super::provider::Behavior)) {
        change(&mut self.provider.behavior.lock().unwrap());
    }
}

/// The session cookie that a response sets, if any.
fn session(response: &TestResponse) -> Option<String> {
    let all = response.headers.get_all("set-cookie").iter();
    let text = |value: &axum::http::HeaderValue| value.to_str().unwrap().to_owned();
    let set = all.map(text).find(|set| set.starts_with("wk_session="))?;
    assert!(set.contains("HttpOnly") && set.contains("SameSite=Lax"), "{set}");
    Some(set.split(';').next().unwrap().to_owned())
}

fn assert_refused(response: &TestResponse, code: &str, why: &str) {
    assert_eq!(response.status, StatusCode::SEE_OTHER, "{why}");
    assert_eq!(response.header("location"), format!("/?refused={code}"), "{why}");
    assert_eq!(session(response), None, "{why}");
    assert!(response.header("set-cookie").starts_with("wk_oidc=;"), "{why}");
}

#[tokio::test]
async fn a_member_of_a_mapped_group_is_signed_in_within_its_scope() {
    let case = case().await;
    let pending = case.begin("/targets%3Fq=a").await;
    for part in ["scope=openid+profile+email", "response_type=code", "kept=1", "S256"] {
        assert!(pending.location.contains(part), "{}", pending.location);
    }
    let query = case.provider.authorize(&pending.location, "c1");
    let response = case.callback(&case.site.router, &pending.cookie, &query).await;
    assert_eq!(response.header("location"), "/targets?q=a");
    let cookie = session(&response).unwrap();
    let me = case.site.call(&cookie, "GET", "/api/v1/session", Value::Null).await.json();
    assert_eq!(me["user"], "oidc/alice");
    assert_eq!(me["title"], "Alice Liddell");
    assert_eq!((&me["role"], &me["everywhere"]), (&json!("developer"), &Value::Null));
    assert_eq!(me["projects"], json!(["shop"]));
    assert_eq!(me["sign_out_url"], format!("{}/end", case.provider.issuer()));
    let projects = case.site.call(&cookie, "GET", "/api/v1/projects", Value::Null).await.json();
    assert_eq!(projects["total"], 1, "{projects}");
    let out = case.site.call(&cookie, "DELETE", "/api/v1/session", Value::Null).await;
    assert_eq!(out.status, StatusCode::NO_CONTENT);
    let after = case.site.call(&cookie, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(after.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_user_without_a_mapped_group_is_refused() {
    let case = case().await;
    for groups in [json!(["chess"]), json!([]), json!("shop"), json!({"shop-developers": true})] {
        case.configure(|behavior| behavior.claims = json!({"groups": groups.clone()}));
        assert_refused(&case.sign_in().await, "WK-2027", &groups.to_string());
    }
}

#[tokio::test]
async fn any_node_accepts_the_callback() {
    let case = case().await;
    let other = closed();
    other.open(case.site.state.deps().unwrap().clone());
    let pending = case.begin("/").await;
    let query = case.provider.authorize(&pending.location, "c1");
    let response = case.callback(&service(&other), &pending.cookie, &query).await;
    assert!(session(&response).is_some(), "{:?}", response.headers);
}

#[tokio::test]
async fn a_callback_that_this_browser_did_not_start_is_refused() {
    let case = case().await;
    let pending = case.begin("/").await;
    let query = case.provider.authorize(&pending.location, "c1");
    let with = |name: &str, value: &str| {
        let mut query = query.clone();
        query.insert(name.to_owned(), value.to_owned());
        query
    };
    let without = |name: &str| {
        let mut query = query.clone();
        query.remove(name);
        query
    };
    let attackers = case.begin("/").await;
    let issuer_of_another = with("iss", "https://evil.example");
    let router = &case.site.router;
    for (why, cookie, query) in [
        ("login CSRF: no cookie", "", query.clone()),
        ("a cookie of another sign-in", attackers.cookie.as_str(), query.clone()),
        ("a forged cookie", "wk_oidc=e30=", query.clone()),
        ("another state", &pending.cookie, with("state", "guessed")),
        ("no state", &pending.cookie, without("state")),
        ("mix-up: another issuer", &pending.cookie, issuer_of_another),
        ("no issuer where one is promised", &pending.cookie, without("iss")),
        ("no code", &pending.cookie, without("code")),
        ("refused by the provider", &pending.cookie, with("error", "access_denied")),
    ] {
        assert_refused(&case.callback(router, cookie, &query).await, "WK-2029", why);
    }
    let double = format!("{CALLBACK}?code=a&code=b");
    let request = Request::get(double).header("cookie", &pending.cookie);
    let response = send(router, request.body(Body::empty()).unwrap()).await;
    assert_refused(&response, "WK-2029", "a parameter twice");
    // The unmodified callback still works, but only once.
    let response = case.callback(router, &pending.cookie, &query).await;
    assert!(session(&response).is_some());
    let replayed = case.callback(router, &pending.cookie, &query).await;
    assert_refused(&replayed, "WK-2028", "a code for the second time");
}

#[tokio::test]
async fn an_invalid_id_token_is_refused() {
    let case = case().await;
    for claims in [
        json!({"nonce": "of another sign-in"}),
        json!({"nonce": null}),
        json!({"iss": "https://evil.example"}),
        json!({"aud": "somebody else"}),
        json!({"exp": 1_700_000_000}),
        json!({"nbf": 4_000_000_000_u64}),
        json!({"preferred_username": "admin/../x"}),
        json!({"preferred_username": 7}),
    ] {
        case.configure(|behavior| behavior.claims = claims.clone());
        assert_refused(&case.sign_in().await, "WK-2028", &claims.to_string());
    }
    case.configure(|behavior| {
        behavior.claims = json!({});
        // Another key with the same key id.
        behavior.signer = Signer::p256("one");
    });
    assert_refused(&case.sign_in().await, "WK-2028", "a wrong signature");
}

#[tokio::test]
async fn keys_that_the_provider_changed_are_read_again_but_not_for_every_bad_token() {
    let case = case().await;
    assert!(session(&case.sign_in().await).is_some());
    case.configure(|behavior| {
        behavior.signer = Signer::ed25519("two");
        behavior.published = vec![behavior.signer.jwk()];
    });
    assert!(session(&case.sign_in().await).is_some());
    case.configure(|behavior| behavior.signer = Signer::ed25519("three"));
    for _ in 0..3 {
        assert_refused(&case.sign_in().await, "WK-2028", "a key that is not published");
    }
    assert_eq!(case.provider.behavior.lock().unwrap().n_keys_read, 2);
}

#[tokio::test]
async fn keys_are_read_again_when_a_signature_fails_and_the_key_id_is_missing_or_unchanged() {
    for named in [true, false] {
        let case = case().await;
        let publish = |behavior: &mut super::provider::Behavior| {
            behavior.signer = Signer::p256("one");
            let mut key = behavior.signer.jwk();
            if !named {
                key.as_object_mut().unwrap().remove("kid");
            }
            behavior.published = vec![key];
        };
        case.configure(publish);
        assert!(session(&case.sign_in().await).is_some());
        case.configure(publish);
        assert!(session(&case.sign_in().await).is_some(), "named: {named}");
        assert_eq!(case.provider.behavior.lock().unwrap().n_keys_read, 2);
    }
}

#[tokio::test]
async fn a_changed_mapping_applies_to_the_next_request() {
    let case = case().await;
    let cookie = session(&case.sign_in().await).unwrap();
    let me = || case.site.call(&cookie, "GET", "/api/v1/session", Value::Null);
    case.declare(json!([{"group": "shop-developers", "role": "viewer"}])).await;
    assert_eq!(me().await.json()["everywhere"], "viewer");
    case.declare(json!([{"group": "chess", "role": "viewer"}])).await;
    assert_eq!(me().await.status, StatusCode::UNAUTHORIZED);
    case.site.put(Kind::Settings, "default", json!({})).await;
    assert_eq!(me().await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn groups_from_userinfo_count_only_for_the_same_subject() {
    let case = case().await;
    case.configure(|behavior| {
        behavior.claims = json!({"groups": null});
        behavior.userinfo = json!({"sub": "248289761001", "groups": ["shop-developers"]});
    });
    assert!(session(&case.sign_in().await).is_some());
    case.configure(|behavior| {
        behavior.userinfo = json!({"sub": "1", "groups": ["shop-developers"]})
    });
    assert_refused(&case.sign_in().await, "WK-2028", "of somebody else");
}

#[tokio::test]
async fn the_callback_never_redirects_to_another_site() {
    let case = case().await;
    for next in ["//evil.example", "https:%2F%2Fevil.example", "/%5Cevil.example", "/%0d%0aX:y"] {
        let pending = case.begin(next).await;
        let query = case.provider.authorize(&pending.location, "c1");
        let response = case.callback(&case.site.router, &pending.cookie, &query).await;
        assert!(session(&response).is_some());
        assert_eq!(response.header("location"), "/", "{next}");
    }
}

#[tokio::test]
async fn local_accounts_sign_in_while_the_provider_is_unavailable() {
    let case = case().await;
    let address = "127.0.0.1:1";
    let issuer = format!("http://{address}");
    let settings = |allow: &[String]| {
        json!({
            "outgoing": {"allow": allow},
            "sign_in": {"oidc": {"issuer": issuer, "client_id": "wk", "grants": []}},
        })
    };
    for allow in [&[address.to_owned()][..], &[]] {
        case.site.put(Kind::Settings, "default", settings(allow)).await;
        let response = get(&case.site.router, "/api/v1/session/oidc").await;
        assert_refused(&response, "WK-2028", "nobody listens, or the address is not listed");
    }
    case.site.put(Kind::Settings, "default", json!({})).await;
    let response = get(&case.site.router, "/api/v1/session/oidc").await;
    assert_refused(&response, "WK-2028", "none is declared");
    let response = case.site.sign_in("vera", PASSWORD, "10.0.0.1").await;
    assert_eq!(response.status, StatusCode::CREATED);
}

#[tokio::test]
async fn an_external_user_has_preferences_but_no_access_to_an_account_of_the_same_name() {
    let case = case().await;
    let cookie = session(&case.sign_in().await).unwrap();
    let path = "/api/v1/session/language";
    let put = case.site.call(&cookie, "PUT", path, json!({"language": "zh"})).await;
    assert!(put.status.is_success(), "{}", String::from_utf8_lossy(&put.body));
    let me = case.site.call(&cookie, "GET", "/api/v1/session", Value::Null).await.json();
    assert_eq!(me["language"], "zh");
    let other = json!({"password": "a new long password", "current": "x"});
    let set = case.site.call(&cookie, "POST", "/api/v1/users/alice/password", other).await;
    assert_eq!(set.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn a_sign_in_renews_a_contact_unless_the_name_was_reassigned() {
    let case = case().await;
    for (subject, status) in [("248289761001", StatusCode::OK), ("other", StatusCode::FORBIDDEN)] {
        let expired = json!({"subject": subject, "groups": ["shop-developers"]});
        case.site
            .put(Kind::Contact, "alice", json!({"user": "oidc/alice", "external": expired}))
            .await;
        let cookie = session(&case.sign_in().await).unwrap();
        let own = case.site.call(&cookie, "GET", "/api/v1/session/contact", Value::Null).await;
        let state = case.site.store.state();
        let is_renewed = state.get(Kind::Contact, "alice").unwrap().spec["external"] != expired;
        assert_eq!((own.status, is_renewed), (status, status.is_success()), "{subject}");
    }
}
