//! HTTP calls that involve secrets, such as a secret URL or a token. Secrets are scrubbed from the outcomes.

use super::{
    ChannelDeps, form_data,
    http::{Reply, Service, ServiceError, read_url},
    reply::{classify, outcome},
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use bytes::Bytes;
use reqwest::{Method, Url, header::CONTENT_TYPE};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
};
use watchkeep_base::redact::{Secret, scrub};
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{PRODUCT, secret::ReadSecretError};

/// Timeout of a whole [`call`].
const CALL_SECONDS: u32 = 20;
/// A part of a secret that has at least this length is scrubbed on its own as well.
const MIN_SECRET_PART: usize = 16;

/// One request.
pub(super) struct Call {
    pub(super) method: Method,
    pub(super) url: Url,
    /// `Authorization` and the like.
    pub(super) headers: Vec<(&'static str, String)>,
    /// JSON; null if there is no body, or a form.
    pub(super) body: Value,
    /// A field name and a PNG. If set, it is sent as a multipart form together with the fields of `body`.
    pub(super) picture: Option<(&'static str, Bytes)>,
    /// A URL-encoded form, sent instead of `body`.
    pub(super) form: Vec<(&'static str, String)>,
}

impl Call {
    /// A `POST` without extra headers.
    pub(super) const fn new(url: Url, body: Value) -> Self {
        let form = Vec::new();
        Self { method: Method::POST, url, headers: Vec::new(), body, picture: None, form }
    }

    pub(super) const fn get(url: Url) -> Self {
        let form = Vec::new();
        Self {
            method: Method::GET,
            url,
            headers: Vec::new(),
            body: Value::Null,
            picture: None,
            form,
        }
    }
}

/// The outcome when nothing was sent because the channel's settings are wrong.
pub(super) fn unusable(reason: String) -> Outcome {
    outcome(Class::Rejected, reason.as_str()).because(Cause::Settings, reason)
}

/// Sends an empty `POST` or `GET` to the URL that is stored in `secret`.
pub async fn call(deps: ChannelDeps<'_>, secret: &str, use_post: bool) -> Outcome {
    let caller = Caller::new(deps, CALL_SECONDS);
    let opened = match caller.open(&[secret]) {
        Ok(opened) => opened,
        Err(reason) => return unusable(reason),
    };
    let url = match opened.address(secret) {
        Ok(url) => url,
        Err(reason) => return unusable(reason),
    };
    let call = if use_post { Call::new(url, Value::Null) } else { Call::get(url) };
    let result = match caller.call(call).await {
        Ok(reply) => classify(reply.status, &reply.headers, &reply.body),
        Err(failure) => failure,
    };
    opened.scrub(result)
}

/// Calls one service.
pub(super) struct Caller {
    guard: Guard,
    lookup: Lookup,
    secrets: SecretValue,
    timeout_seconds: u32,
    product: Option<Arc<str>>,
    /// The origin called last, with its connection pool. The URL may be a secret, so it can change at any time.
    service: Mutex<Option<(String, Arc<Service>)>>,
}

impl Caller {
    pub(super) fn new(deps: ChannelDeps<'_>, timeout_seconds: u32) -> Self {
        let ChannelDeps { guard, lookup, secrets } = deps;
        let guard = guard.clone();
        let lookup = lookup.clone();
        let secrets = secrets.clone();
        let service = Mutex::default();
        Self { guard, lookup, secrets, timeout_seconds, product: None, service }
    }

    /// Overrides the product name.
    pub(super) fn with_product_name(self, product: Option<Arc<str>>) -> Self {
        Self { product, ..self }
    }

    /// The product name that we use towards services.
    pub(super) fn product(&self) -> Arc<str> {
        self.product.clone().unwrap_or_else(|| PRODUCT.into())
    }

    /// Reads the current values of secrets. The error is for people.
    pub(super) fn open(&self, names: &[&str]) -> Result<OpenSecrets, String> {
        OpenSecrets::of_secrets(&self.secrets, names)
    }

    /// The response, or the outcome of a failed exchange.
    pub(super) async fn call(&self, call: Call) -> Result<Reply, Outcome> {
        let service = self.service(&call.url).map_err(|error| unusable(error.to_string()))?;
        let mut request = service.request(call.method, call.url);
        for (name, value) in call.headers {
            request = request.header(name, value);
        }
        if let Some((name, png)) = &call.picture {
            let (kind, form) = form_data::write(&call.body, name, png);
            request = request.header(CONTENT_TYPE, kind).body(form);
        } else if !call.body.is_null() {
            let json = call.body.to_string();
            request = request.header(CONTENT_TYPE, "application/json").body(json);
        }
        if !call.form.is_empty() {
            request = request.form(&call.form);
        }
        service.exchange(request).await
    }

    fn service(&self, url: &Url) -> Result<Arc<Service>, ServiceError> {
        let server = url.origin().ascii_serialization();
        let mut last = self.service.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((known, service)) = last.as_ref()
            && *known == server
        {
            return Ok(service.clone());
        }
        let service = Service::new(url, self.timeout_seconds, &self.guard, &self.lookup)?;
        let service = Arc::new(service);
        *last = Some((server, service.clone()));
        Ok(service)
    }
}

/// The key of the access token in [`OpenSecrets`]. It is not a valid name of a secret.
const TOKEN: &str = "access token";

/// Decrypted secrets by name.
pub(super) struct OpenSecrets(BTreeMap<String, Secret<String>>);

impl OpenSecrets {
    /// Reads the current values. The error is for people.
    pub(super) fn of_secrets(secrets: &SecretValue, names: &[&str]) -> Result<Self, String> {
        let open = |&name: &&str| Ok((name.to_owned(), secrets(name)?));
        let values: Result<_, ReadSecretError> = names.iter().map(open).collect();
        values.map(Self).map_err(|error| error.to_string())
    }

    /// The value, trimmed of whitespace from copy and paste; empty if that secret was not opened.
    pub(super) fn of(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |value| value.expose().trim())
    }

    /// The access token, for services that issue them.
    pub(super) fn token(&self) -> &str {
        self.of(TOKEN)
    }

    pub(super) fn set_token(&mut self, token: Secret<String>) {
        self.0.insert(TOKEN.to_owned(), token);
    }

    /// The URL that is stored in a secret. The error is for people.
    pub(super) fn address(&self, name: &str) -> Result<Url, String> {
        let error = format!(
            "the value of secret `{name}` is not an address: copy the complete address that the \
             service shows, including https://"
        );
        read_url(self.of(name)).map_err(|_| error)
    }

    /// Removes these secrets from the texts of `result`.
    pub(super) fn scrub(&self, result: Outcome) -> Outcome {
        let mut sensitive: Vec<String> = Vec::new();
        for value in self.0.values() {
            let value = value.expose().trim();
            sensitive.push(value.to_owned());
            // In a URL or in `Bearer …`, only a part of the value is the secret.
            let parts = value.split(['/', '?', '&', '=', '#', ' ']);
            sensitive.extend(parts.filter(|part| part.len() >= MIN_SECRET_PART).map(str::to_owned));
        }
        let sensitive = Secret::new(sensitive);
        let secrets: Vec<&str> = sensitive.expose().iter().map(String::as_str).collect();
        let reason = scrub(&result.reason, &secrets);
        let detail = scrub(&result.detail, &secrets);
        Outcome { reason, detail, ..result }
    }
}
