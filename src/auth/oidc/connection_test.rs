//! Tests the first steps of a sign-in: the discovery document and the keys. Only a real sign-in can test the client's id
//! and secret.

use super::{Http, OidcError, ProviderMetadata};
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::spec::OidcSettings;

/// A provider whose discovery document can be used.
pub struct Discovered {
    http: Http,
    metadata: ProviderMetadata,
}

/// Reads the discovery document and checks its endpoints. It bypasses the cache, so that a draft does not replace the
/// declared provider there.
pub async fn discover(
    settings: &OidcSettings,
    guard: Guard,
    lookup: &Lookup,
) -> Result<Discovered, OidcError> {
    let http = Http::new(settings.ca.as_deref(), guard, lookup.clone())?;
    let metadata = ProviderMetadata::read(settings, &http).await?;
    http.url("authorization_endpoint", &metadata.document.authorization)?;
    http.url("token_endpoint", &metadata.document.token)?;
    Ok(Discovered { http, metadata })
}

impl Discovered {
    /// Checks that the provider's signing keys can be read.
    pub async fn check_keys(&self) -> Result<(), OidcError> {
        self.metadata.keys(&self.http, false).await.map(drop)
    }
}
