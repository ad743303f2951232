//! A fake OpenID provider that can be made to misbehave. `tests/it` tests against a real one.

use axum::{
    Form, Json, Router,
    extract::State,
    http::{HeaderMap, StatusCode},
    routing::{get, post},
};
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, HashMap},
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use watchkeep_oidc::signer::Signer;

/// How the provider responds; tests change it.
pub(super) struct Behavior {
    pub(super) signer: Signer,
    pub(super) published: Vec<Value>,
    /// Overrides the claims of a valid token; null removes one.
    pub(super) claims: Value,
    pub(super) userinfo: Value,
    /// Whether it promises the `iss` parameter in callbacks.
    pub(super) supports_iss: bool,
    codes: BTreeMap<String, AuthorizationRequest>,
    /// How often the keys were requested.
    pub(super) n_keys_read: usize,
}

/// The parameters of an authorization request.
#[derive(Clone)]
pub(super) struct AuthorizationRequest {
    pub(super) params: HashMap<String, String>,
}

#[derive(Clone)]
pub(super) struct Provider {
    pub(super) address: SocketAddr,
    pub(super) behavior: Arc<Mutex<Behavior>>,
}

impl Provider {
    pub(super) async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let signer = Signer::p256("one");
        let behavior = Behavior {
            published: vec![Signer::ed25519("other").jwk(), signer.jwk()],
            signer,
            claims: json!({}),
            userinfo: Value::Null,
            supports_iss: true,
            codes: BTreeMap::new(),
            n_keys_read: 0,
        };
        let behavior = Arc::new(Mutex::new(behavior));
        let provider = Self { address: listener.local_addr().unwrap(), behavior };
        let router = Router::new()
            .route("/.well-known/openid-configuration", get(document))
            .route("/jwks", get(keys))
            .route("/token", post(token))
            .route("/userinfo", get(userinfo))
            .with_state(provider.clone());
        tokio::spawn(async move { axum::serve(listener, router).await });
        provider
    }

    pub(super) fn issuer(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Simulates a sign-in at the provider's page, and returns the query of the callback.
    pub(super) fn authorize(&self, location: &str, code: &str) -> HashMap<String, String> {
        let url = reqwest::Url::parse(location).unwrap();
        let params: HashMap<String, String> = url.query_pairs().into_owned().collect();
        let query = [("code", code), ("state", &params["state"]), ("iss", &self.issuer())]
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        self.behavior
            .lock()
            .unwrap()
            .codes
            .insert(code.to_owned(), AuthorizationRequest { params });
        query.into()
    }
}

async fn document(State(provider): State<Provider>) -> Json<Value> {
    let issuer = provider.issuer();
    Json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/authorize?kept=1"),
        "token_endpoint": format!("{issuer}/token"),
        "jwks_uri": format!("{issuer}/jwks"),
        "userinfo_endpoint": format!("{issuer}/userinfo"),
        "end_session_endpoint": format!("{issuer}/end"),
        "authorization_response_iss_parameter_supported":
            provider.behavior.lock().unwrap().supports_iss,
    }))
}

async fn keys(State(provider): State<Provider>) -> Json<Value> {
    let mut behavior = provider.behavior.lock().unwrap();
    behavior.n_keys_read += 1;
    Json(json!({ "keys": behavior.published }))
}

async fn userinfo(State(provider): State<Provider>, headers: HeaderMap) -> Json<Value> {
    assert_eq!(headers["authorization"], "Bearer at");
    Json(provider.behavior.lock().unwrap().userinfo.clone())
}

async fn token(
    State(provider): State<Provider>,
    headers: HeaderMap,
    Form(form): Form<HashMap<String, String>>,
) -> (StatusCode, Json<Value>) {
    let refused = |error: &str| (StatusCode::BAD_REQUEST, Json(json!({ "error": error })));
    let basic = format!("Basic {}", STANDARD.encode("wk:client%20secret"));
    if headers.get("authorization").is_none_or(|value| value != basic.as_str()) {
        return refused("invalid_client");
    }
    let mut behavior = provider.behavior.lock().unwrap();
    // A code works only once.
    let Some(request) = behavior.codes.remove(&form["code"]) else {
        return refused("invalid_grant");
    };
    let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(form["code_verifier"].as_bytes()));
    let is_valid = request.params["code_challenge"] == challenge
        && request.params["code_challenge_method"] == "S256"
        && request.params["redirect_uri"] == form["redirect_uri"]
        && form["grant_type"] == "authorization_code";
    if !is_valid {
        return refused("invalid_grant");
    }
    let at = watchkeep_base::clock::now_unix_ms() / 1000;
    let mut claims: Map<String, Value> = [
        ("iss", json!(provider.issuer())),
        ("aud", json!(request.params["client_id"])),
        ("sub", json!("248289761001")),
        ("nonce", json!(request.params["nonce"])),
        ("exp", json!(at + 300)),
        ("iat", json!(at)),
        ("preferred_username", json!("alice")),
        ("name", json!("Alice Liddell")),
        ("groups", json!(["shop-developers", "chess"])),
    ]
    .map(|(name, value)| (name.to_owned(), value))
    .into_iter()
    .collect();
    for (name, value) in behavior.claims.as_object().unwrap() {
        match value {
            Value::Null => claims.remove(name),
            value => claims.insert(name.clone(), value.clone()),
        };
    }
    let id_token = behavior.signer.sign(&Value::Object(claims));
    let response = json!({"id_token": id_token, "access_token": "at", "token_type": "Bearer"});
    (StatusCode::OK, Json(response))
}
