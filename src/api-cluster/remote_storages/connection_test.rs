//! An empty write request to a storage elsewhere, as Prometheus would send it: the same login, headers and TLS.
//! It leaves nothing there. Only addresses are asked that the notifier may reach, too.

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
use watchkeep_health::remote::Meaning;
use watchkeep_model::{cluster::DeclaredState, spec::RemoteStorage};
use watchkeep_web::deps::Deps;

const TIMEOUT: Duration = Duration::from_secs(10);
/// Of the other side's own words, in characters.
const WORDS: usize = 300;
/// A message without series, as snappy writes it: its length alone.
const EMPTY: &[u8] = &[0];

/// How it went.
pub(super) struct TestOutcome {
    pub(super) meaning: Meaning,
    /// The other side's words, or what kept us from them.
    pub(super) said: String,
    pub(super) took_ms: u64,
}

pub(super) async fn attempt(deps: &Deps, state: &DeclaredState, it: &RemoteStorage) -> TestOutcome {
    let began = Instant::now();
    let (meaning, said) = match request(deps, state, it) {
        Err(why) => why,
        Ok(request) => match request.send().await {
            Err(error) => judge(&error.without_url()),
            Ok(answer) => {
                let status = answer.status();
                let words = words(answer).await;
                (Meaning::of_status(status.as_u16()), format!("{status} {words}"))
            }
        },
    };
    let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    TestOutcome { meaning, said: said.trim().to_owned(), took_ms }
}

/// Why there is no answer.
fn judge(error: &reqwest::Error) -> (Meaning, String) {
    if let Some(refused) = find::<BlockedAddress>(error) {
        return (Meaning::Inside, refused.to_string());
    }
    let said = ErrorChain(error).to_string();
    let meaning = match find::<ResolveError>(error) {
        Some(_) => Meaning::Name,
        None if error.is_timeout() => Meaning::Late,
        None => Meaning::of_words(&said),
    };
    (meaning, said)
}

/// The beginning of what it says.
async fn words(mut answer: Response) -> String {
    let first = answer.chunk().await.ok().flatten().unwrap_or_default();
    let text = String::from_utf8_lossy(&first);
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(WORDS).collect()
}

fn request(
    deps: &Deps,
    state: &DeclaredState,
    it: &RemoteStorage,
) -> Result<RequestBuilder, (Meaning, String)> {
    let refused = |why: String| (Meaning::Refused, why);
    let mut url = Url::parse(&it.url).map_err(|error| refused(error.to_string()))?;
    let host = url.host_str().unwrap_or_default().to_owned();
    let guard = Guard::of(state);
    guard.check_literal_address(&url).map_err(|error| (Meaning::Inside, error.to_string()))?;
    let tls = it.tls_config.clone().unwrap_or_default();
    let mut lookup = deps.lookup.clone();
    let mut named = None;
    if let Some(name) = tls.server_name.filter(|_| url.scheme() == "https") {
        // TLS asks for the name in the address: so that one is the certificate's, found where the other is.
        named = Some(url.port().map_or_else(|| host.clone(), |port| format!("{host}:{port}")));
        url.set_host(Some(&name)).map_err(|error| refused(error.to_string()))?;
        lookup = at(host, lookup);
    }
    let ca = tls.ca.as_deref().map(http_client::config_for).transpose().map_err(refused)?;
    let set = |builder: ClientBuilder| builder.http1_only().timeout(TIMEOUT);
    let client = guard.client(&url, &lookup, ca, set);
    let client = client.map_err(|error| refused(error.to_string()))?;
    let (kind, version) = match it.protocol {
        2 => ("application/x-protobuf;proto=io.prometheus.write.v2.Request", "2.0.0"),
        _ => ("application/x-protobuf", "0.1.0"),
    };
    let mut request = client
        .post(url)
        .header(CONTENT_TYPE, kind)
        .header(CONTENT_ENCODING, "snappy")
        .header("x-prometheus-remote-write-version", version)
        .body(EMPTY);
    if let Some(host) = named {
        request = request.header(HOST, host);
    }
    for (name, value) in &it.headers {
        request = request.header(name, value);
    }
    // Prometheus takes the white space around them away, too.
    let secret = |name: &str| {
        let value = (deps.secret_value)(name).map_err(|why| (Meaning::Login, why))?;
        Ok::<_, (Meaning, String)>(value.expose().trim().to_owned())
    };
    if let Some(login) = &it.basic_auth {
        let password = secret(&login.password_secret)?;
        request = request.basic_auth(&login.username, Some(password));
    }
    if let Some(login) = &it.authorization {
        let scheme = login.scheme.as_deref().unwrap_or("Bearer");
        let token = format!("{scheme} {}", secret(&login.credentials_secret)?);
        let token = HeaderValue::from_str(&token);
        let mut token = token.map_err(|_| {
            (Meaning::Login, "the token has characters that no header can have".to_owned())
        })?;
        token.set_sensitive(true);
        request = request.header(AUTHORIZATION, token);
    }
    Ok(request)
}

/// Finds the addresses of `host`, whatever name is asked for.
fn at(host: String, lookup: Lookup) -> Lookup {
    Arc::new(move |_: String| match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(ip) => ready(Ok(vec![ip])).boxed(),
        Err(_) => lookup(host.clone()),
    })
}
