//! Sends an empty write request to a remote storage as Prometheus would, with the same credentials, headers and TLS. It
//! leaves nothing there. The guard for outgoing connections applies, as for the notifier.

use futures_util::{FutureExt as _, future::ready};
use reqwest::{
    ClientBuilder, RequestBuilder, Response, Url,
    header::{AUTHORIZATION, CONTENT_ENCODING, CONTENT_TYPE, HOST, HeaderValue},
};
use std::{
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::{
    error_chain::{ErrorChain, find},
    http_client,
};
use watchkeep_egress::outgoing::{BlockedAddress, Guard, Lookup, ResolveError};
use watchkeep_health::remote::Diagnosis;
use watchkeep_model::{cluster::DeclaredState, spec::RemoteStorage};
use watchkeep_web::deps::Deps;

const TIMEOUT: Duration = Duration::from_secs(10);
/// The most characters of the storage's message that are shown.
const MAX_MESSAGE_CHARS: usize = 300;
/// An empty `WriteRequest` in snappy's format: only its length.
const EMPTY: &[u8] = &[0];

pub(super) struct TestOutcome {
    pub(super) meaning: Diagnosis,
    /// The storage's message, or why there was no response.
    pub(super) message: String,
    pub(super) took_ms: u64,
}

pub(super) async fn attempt(
    deps: &Deps,
    state: &DeclaredState,
    storage: &RemoteStorage,
) -> TestOutcome {
    let began = Instant::now();
    let (meaning, message) = match request(deps, state, storage) {
        Err(why) => why,
        Ok(request) => match request.send().await {
            Err(error) => classify(&error.without_url()),
            Ok(response) => {
                let status = response.status();
                let body_excerpt = body_excerpt(response).await;
                (Diagnosis::of_status(status.as_u16()), format!("{status} {body_excerpt}"))
            }
        },
    };
    let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    TestOutcome { meaning, message: message.trim().to_owned(), took_ms }
}

/// Classifies a request that got no response.
fn classify(error: &reqwest::Error) -> (Diagnosis, String) {
    if let Some(refused) = find::<BlockedAddress>(error) {
        return (Diagnosis::ForbiddenAddress, refused.to_string());
    }
    let message = ErrorChain(error).to_string();
    let meaning = match find::<ResolveError>(error) {
        Some(_) => Diagnosis::Unresolved,
        None if error.is_timeout() => Diagnosis::Timeout,
        None => Diagnosis::of_message(&message),
    };
    (meaning, message)
}

/// The beginning of the response's body, on one line.
async fn body_excerpt(mut response: Response) -> String {
    let first = response.chunk().await.ok().flatten().unwrap_or_default();
    let text = String::from_utf8_lossy(&first);
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(MAX_MESSAGE_CHARS).collect()
}

fn request(
    deps: &Deps,
    state: &DeclaredState,
    storage: &RemoteStorage,
) -> Result<RequestBuilder, (Diagnosis, String)> {
    let refused = |why: String| (Diagnosis::Refused, why);
    let mut url = Url::parse(&storage.url).map_err(|error| refused(error.to_string()))?;
    let host = url.host_str().unwrap_or_default().to_owned();
    let guard = Guard::of(state);
    guard
        .check_literal_address(&url)
        .map_err(|error| (Diagnosis::ForbiddenAddress, error.to_string()))?;
    let tls = storage.tls_config.clone().unwrap_or_default();
    let mut lookup = deps.lookup.clone();
    let mut host_header = None;
    if let Some(name) = tls.server_name.filter(|_| url.scheme() == "https") {
        // TLS verifies the URL's host. So put the server name there, and resolve it to the original host's addresses.
        host_header =
            Some(url.port().map_or_else(|| host.clone(), |port| format!("{host}:{port}")));
        url.set_host(Some(&name)).map_err(|error| refused(error.to_string()))?;
        lookup = resolve_as(host, lookup);
    }
    let ca = tls.ca.as_deref().map(http_client::config_for).transpose();
    let ca = ca.map_err(|error| refused(error.to_string()))?;
    let set = |builder: ClientBuilder| builder.http1_only().timeout(TIMEOUT);
    let client = guard.client(&url, &lookup, ca, set);
    let client = client.map_err(|error| refused(error.to_string()))?;
    let (kind, version) = match storage.protocol {
        2 => ("application/x-protobuf;proto=io.prometheus.write.v2.Request", "2.0.0"),
        _ => ("application/x-protobuf", "0.1.0"),
    };
    let mut request = client
        .post(url)
        .header(CONTENT_TYPE, kind)
        .header(CONTENT_ENCODING, "snappy")
        .header("x-prometheus-remote-write-version", version)
        .body(EMPTY);
    if let Some(host) = host_header {
        request = request.header(HOST, host);
    }
    for (name, value) in &storage.headers {
        request = request.header(name, value);
    }
    // Prometheus trims secrets too.
    let secret = |name: &str| {
        let value = (deps.secret_value)(name)
            .map_err(|error| (Diagnosis::Unauthorized, error.to_string()))?;
        Ok::<_, (Diagnosis, String)>(value.expose().trim().to_owned())
    };
    if let Some(login) = &storage.basic_auth {
        let password = secret(&login.password_secret)?;
        request = request.basic_auth(&login.username, Some(password));
    }
    if let Some(login) = &storage.authorization {
        let scheme = login.scheme.as_deref().unwrap_or("Bearer");
        let token = format!("{scheme} {}", secret(&login.credentials_secret)?);
        let token = HeaderValue::from_str(&token);
        let mut token = token.map_err(|_| {
            (Diagnosis::Unauthorized, "the token has characters that no header can have".to_owned())
        })?;
        token.set_sensitive(true);
        request = request.header(AUTHORIZATION, token);
    }
    Ok(request)
}

/// A resolver that returns the addresses of `host` for any name.
fn resolve_as(host: String, lookup: Lookup) -> Lookup {
    Arc::new(move |_: String| match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(ip) => ready(Ok(vec![ip])).boxed(),
        Err(_) => lookup(host.clone()),
    })
}
