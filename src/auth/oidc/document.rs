//! A provider's discovery document and keys (OpenID Connect Discovery 1.0). They are cached for an hour. The keys are
//! also read again when none verifies a token, but at most once in ten seconds.

use super::{EndpointError, OidcError, http::Http, jws::Keys};
use serde::Deserialize;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Mutex;
use watchkeep_model::spec::OidcSettings;

const MAX_AGE: Duration = Duration::from_secs(3600);
const MIN_KEY_REFRESH: Duration = Duration::from_secs(10);

/// The fields of the discovery document that are used.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Document {
    issuer: String,
    #[serde(rename = "authorization_endpoint")]
    pub(super) authorization: String,
    #[serde(rename = "token_endpoint")]
    pub(super) token: String,
    jwks_uri: String,
    #[serde(default, rename = "userinfo_endpoint")]
    pub(super) userinfo: Option<String>,
    #[serde(default, rename = "end_session_endpoint")]
    pub(super) end_session: Option<String>,
    #[serde(default)]
    token_endpoint_auth_methods_supported: Vec<String>,
    /// RFC 9207: every authorisation response names its issuer.
    #[serde(default, rename = "authorization_response_iss_parameter_supported")]
    pub(super) names_itself: bool,
}

impl Document {
    /// Whether to send the client secret with Basic authentication, which is the default.
    pub(super) fn takes_basic(&self) -> bool {
        let methods = &self.token_endpoint_auth_methods_supported;
        methods.is_empty() || methods.iter().any(|method| method == "client_secret_basic")
    }
}

/// A provider's document and keys.
pub(crate) struct ProviderMetadata {
    issuer: String,
    /// The CA that was trusted when it was read.
    ca: Option<String>,
    read: Instant,
    pub(super) document: Document,
    keys: Mutex<CachedKeys>,
}

#[derive(Default)]
struct CachedKeys {
    keys: Option<Arc<Keys>>,
    /// When they were last read because no key verified a token.
    refreshed: Option<Instant>,
}

/// This node's cache of the declared provider's metadata.
#[derive(Default)]
pub struct Cache(Mutex<Slot>);

#[derive(Default)]
struct Slot {
    metadata: Option<Arc<ProviderMetadata>>,
    /// The time and text of the last failure.
    failed: Option<(Instant, String)>,
}

impl Cache {
    /// The cached metadata, or a fresh read if it is missing, expired or for other settings.
    pub(super) async fn get(
        &self,
        settings: &OidcSettings,
        http: &Http,
    ) -> Result<Arc<ProviderMetadata>, OidcError> {
        let requested = Instant::now();
        let mut slot = self.0.lock().await;
        if let Some(metadata) =
            slot.metadata.as_ref().filter(|metadata| metadata.is_valid_for(settings))
        {
            return Ok(Arc::clone(metadata));
        }
        // Requests that waited for a failed read share its error. Anybody can start a sign-in, so they must not queue up.
        if let Some((_, why)) = slot.failed.as_ref().filter(|(at, _)| *at >= requested) {
            return Err(OidcError::DiscoveryJustFailed(why.clone()));
        }
        match ProviderMetadata::read(settings, http).await {
            Ok(metadata) => {
                let metadata = Arc::new(metadata);
                *slot = Slot { metadata: Some(Arc::clone(&metadata)), failed: None };
                Ok(metadata)
            }
            Err(error) => {
                slot.failed = Some((Instant::now(), error.to_string()));
                Err(error)
            }
        }
    }
}

impl ProviderMetadata {
    fn is_valid_for(&self, settings: &OidcSettings) -> bool {
        self.issuer == settings.issuer && self.ca == settings.ca && self.read.elapsed() < MAX_AGE
    }

    pub(super) async fn read(settings: &OidcSettings, http: &Http) -> Result<Self, OidcError> {
        const ENDPOINT: &str = "openid-configuration";
        let issuer = settings.issuer.trim_end_matches('/');
        let url = http.url(ENDPOINT, &format!("{issuer}/.well-known/openid-configuration"))?;
        let mut document: Document = http.json(ENDPOINT, http.client(&url)?.get(url)).await?;
        if document.issuer != settings.issuer {
            let found = document.issuer.chars().take(200).collect();
            let source = EndpointError::OtherIssuer { found, declared: settings.issuer.clone() };
            return Err(OidcError::Endpoint { endpoint: ENDPOINT, source });
        }
        // It becomes a link in the portal, so drop it unless it is a valid URL.
        document.end_session =
            document.end_session.filter(|text| http.url("end_session_endpoint", text).is_ok());
        let issuer = settings.issuer.clone();
        let ca = settings.ca.clone();
        Ok(Self { issuer, ca, read: Instant::now(), document, keys: Mutex::default() })
    }

    /// The provider's keys. With `fresh` they are read again, unless that was just done.
    pub(super) async fn keys(&self, http: &Http, fresh: bool) -> Result<Arc<Keys>, OidcError> {
        const ENDPOINT: &str = "jwks_uri";
        let mut cached = self.keys.lock().await;
        let just_read = cached.refreshed.is_some_and(|at| at.elapsed() < MIN_KEY_REFRESH);
        if let Some(keys) = cached.keys.as_ref().filter(|_| !fresh || just_read) {
            return Ok(Arc::clone(keys));
        }
        let url = http.url(ENDPOINT, &self.document.jwks_uri)?;
        let keys: Arc<Keys> = Arc::new(http.json(ENDPOINT, http.client(&url)?.get(url)).await?);
        *cached = CachedKeys { keys: Some(Arc::clone(&keys)), refreshed: fresh.then(Instant::now) };
        Ok(keys)
    }
}
