//! Signing in at an OpenID Connect provider: authorization code with PKCE.
//!
//! ```text
//! browser ─► begin: state, nonce and verifier in a sealed cookie ─► the provider's own page
//!    ▲                                                                      │
//!    └── session cookie ◄── finish: cookie, state, issuer ◄── code ◄────────┘
//!                              │ code + verifier ─► token endpoint ─► ID token: signature, claims
//! ```
//!
//! Nothing is stored before the provider has confirmed the user. The state of the sign-in is in the browser's cookie,
//! sealed with the cluster's key, so that any node can finish it. Signatures are checked with ring, which is in the
//! binary anyway: the OpenID crates bring another cryptography stack, part of which has an advisory without a fix.
//! Sources: OpenID Connect Core 1.0 (3.1.2, 3.1.3.7), RFC 7636, RFC 9207.

mod claims;
pub mod connection_test;
mod document;
mod error;
mod http;
mod jws;
mod pending;
#[cfg(any(test, feature = "test-util"))]
pub mod signer;

pub use claims::ClaimError;
pub use document::Cache;
pub use error::{EndpointError, OidcError};
pub use jws::JwsError;
pub use pending::{LIFETIME_MS, Pending, SealError, is_local};

use document::ProviderMetadata;
use http::Http;
use percent_encoding::{AsciiSet, CONTROLS};
use serde::Deserialize;
use serde_json::Value;
use std::{borrow::Cow, sync::Arc};
use watchkeep_access::external::{self, ExternalIdentity, Person, Provider, is_name};
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{
    cluster::DeclaredState,
    spec::{OidcSettings, SignInSettings},
};

/// The query parameters of the provider's callback.
#[derive(Debug, Default, Deserialize)]
pub struct CallbackQuery {
    code: Option<String>,
    state: Option<String>,
    iss: Option<String>,
    error: Option<String>,
}

/// The response of the token endpoint.
#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    #[serde(default)]
    access_token: Option<String>,
}

/// The client for one step of a sign-in, with the current settings.
pub struct Oidc {
    secret_value: SecretValue,
    sign_in: SignInSettings,
    settings: OidcSettings,
    http: Http,
    metadata: Arc<ProviderMetadata>,
}

impl Oidc {
    /// Reads the provider's discovery document, unless it is cached.
    pub async fn new(
        state: &DeclaredState,
        lookup: &Lookup,
        secret_value: &SecretValue,
        cache: &Cache,
    ) -> Result<Self, OidcError> {
        let sign_in = external::settings(state).clone();
        let settings = sign_in.oidc.clone().ok_or(OidcError::NotConfigured)?;
        let http = Http::new(settings.ca.as_deref(), Guard::of(state), lookup.clone())?;
        let metadata = cache.get(&settings, &http).await?;
        Ok(Self { secret_value: secret_value.clone(), sign_in, settings, http, metadata })
    }

    /// The URL of the provider's page that the browser is sent to.
    pub fn begin(&self, pending: &Pending) -> Result<String, OidcError> {
        let mut url =
            self.http.url("authorization_endpoint", &self.metadata.document.authorization)?;
        let mut scopes: Vec<&str> = self.settings.scopes.iter().map(String::as_str).collect();
        if !scopes.contains(&"openid") {
            scopes.insert(0, "openid");
        }
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.settings.client_id)
            .append_pair("redirect_uri", &pending.redirect)
            .append_pair("scope", &scopes.join(" "))
            .append_pair("state", &pending.state)
            .append_pair("nonce", &pending.nonce)
            .append_pair("code_challenge", &pending.challenge())
            .append_pair("code_challenge_method", "S256");
        Ok(url.into())
    }

    /// The issuer in the settings.
    pub fn issuer(&self) -> &str {
        &self.settings.issuer
    }

    /// Redeems the callback's code, and returns the user in the verified ID token.
    pub async fn finish(
        &self,
        pending: &Pending,
        callback: &CallbackQuery,
    ) -> Result<Person, OidcError> {
        let code = self.code(pending, callback)?;
        let tokens = self.exchange(pending, code).await?;
        let payload = self.verified(&tokens.id_token).await?;
        let at = watchkeep_base::clock::now().0 / 1000;
        let mut claims = claims::check(&payload, &self.settings, &pending.nonce, at)?;
        if let (Some(token), true) = (&tokens.access_token, claims.lacks(&self.settings)) {
            self.add_userinfo(&mut claims, token).await?;
        }
        self.person(&claims)
    }

    /// The callback's code, if it belongs to this browser's sign-in and comes from this provider.
    fn code<'a>(
        &self,
        pending: &Pending,
        callback: &'a CallbackQuery,
    ) -> Result<&'a str, OidcError> {
        let refused = |why: &str| Err(OidcError::Unfinished(why.to_owned()));
        pending.check(callback.state.as_deref(), &self.settings.issuer)?;
        match &callback.iss {
            Some(issuer) if *issuer != self.settings.issuer => {
                return refused("the answer comes from another provider");
            }
            None if self.metadata.document.names_itself => {
                return refused("the answer does not say which provider it comes from");
            }
            _ => {}
        }
        if let Some(error) = &callback.error {
            let error: String = error.chars().filter(char::is_ascii_graphic).take(80).collect();
            return refused(&format!("the provider says {error}"));
        }
        match callback.code.as_deref() {
            Some(code) if !code.is_empty() => Ok(code),
            _ => refused("the answer has no code"),
        }
    }

    async fn exchange(&self, pending: &Pending, code: &str) -> Result<Tokens, OidcError> {
        const ENDPOINT: &str = "token_endpoint";
        let url = self.http.url(ENDPOINT, &self.metadata.document.token)?;
        let id = self.settings.client_id.as_str();
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", &pending.redirect),
            ("code_verifier", pending.verifier()),
        ];
        let secret = self.settings.client_secret.as_deref().map(|name| (self.secret_value)(name));
        let secret = secret.transpose().map_err(OidcError::Secret)?;
        let mut request = self.http.client(&url)?.post(url);
        match &secret {
            Some(secret) if self.metadata.document.takes_basic() => {
                // RFC 6749, 2.3.1: both are form-encoded first.
                request = request.basic_auth(encoded(id), Some(encoded(secret.expose())));
            }
            Some(secret) => form.extend([("client_id", id), ("client_secret", secret.expose())]),
            None => form.push(("client_id", id)),
        }
        self.http.json(ENDPOINT, request.form(&form)).await
    }

    /// The payload of a token that the provider has signed. If no key verifies it, the keys are read again.
    async fn verified(&self, token: &str) -> Result<Value, OidcError> {
        let keys = self.metadata.keys(&self.http, false).await?;
        match keys.verify(token) {
            Err(error) if error.suggests_key_rotation() => {
                Ok(self.metadata.keys(&self.http, true).await?.verify(token)?)
            }
            result => Ok(result?),
        }
    }

    /// Adds the claims of the userinfo endpoint. Many providers return groups and names only there.
    async fn add_userinfo(
        &self,
        claims: &mut claims::Claims,
        token: &str,
    ) -> Result<(), OidcError> {
        const ENDPOINT: &str = "userinfo_endpoint";
        let Some(url) = &self.metadata.document.userinfo else { return Ok(()) };
        let url = self.http.url(ENDPOINT, url)?;
        let request = self.http.client(&url)?.get(url).bearer_auth(token);
        let more: serde_json::Map<String, Value> = self.http.json(ENDPOINT, request).await?;
        claims.add(more).map_err(|source| OidcError::Endpoint { endpoint: ENDPOINT, source })
    }

    fn person(&self, claims: &claims::Claims) -> Result<Person, OidcError> {
        let claim = &self.settings.name_claim;
        let name = claims.text(claim).filter(|name| is_name(name));
        let name = name.ok_or_else(|| ClaimError::InvalidName(claim.clone()))?;
        let groups = claims.texts(&self.settings.groups_claim);
        let shown = groups.join(", ").chars().take(500).collect();
        let identity = ExternalIdentity {
            provider: Provider::Oidc,
            source: self.settings.issuer.clone(),
            subject: claims.subject.clone(),
            name: name.to_owned(),
            title: claims.text("name").unwrap_or_default().chars().take(200).collect(),
            groups,
            sign_out: self.metadata.document.end_session.clone(),
        };
        let name = name.to_owned();
        Person::of(&self.sign_in, identity).ok_or(OidcError::Unmapped { name, groups: shown })
    }
}

/// The characters that form decoding would change, and the colon between id and secret.
const ESCAPED: AsciiSet = CONTROLS.add(b' ').add(b'%').add(b'+').add(b':');

/// Form-encodes as little as possible, since GitLab and authentik do not decode the client's id and secret.
fn encoded(text: &str) -> Cow<'_, str> {
    percent_encoding::utf8_percent_encode(text, &ESCAPED).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_characters_that_decoding_would_change_are_encoded() {
        for text in ["gloas-0a_b.c~d", "7f.apps.example", "Zm9v/YmFy==", "a&b=c;d!*'()"] {
            assert_eq!(encoded(text), text);
        }
        assert_eq!(encoded("a b+c%d:é"), "a%20b%2Bc%25d%3A%C3%A9");
    }
}
