//! Calls to a service that know secrets: the address may be one, a token is another. What comes back
//! never repeats any.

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
use watchkeep_model::PRODUCT;

/// For a whole [`call`].
const CALL_SECONDS: u32 = 20;
/// Parts of a secret that are as long as this are secrets by themselves.
const TELLING: usize = 16;

/// One request.
pub(super) struct Call {
    pub(super) method: Method,
    pub(super) url: Url,
    /// `Authorization` and its like.
    pub(super) headers: Vec<(&'static str, String)>,
    /// Null = it has none, or a form.
    pub(super) body: Value,
    /// Sent in a form with the fields of the body: the name that it has there, and a PNG.
    pub(super) picture: Option<(&'static str, Bytes)>,
    /// What is sent as a form instead.
    pub(super) form: Vec<(&'static str, String)>,
}

impl Call {
    /// A `POST` without headers of its own.
    pub(super) const fn new(url: Url, body: Value) -> Self {
        let form = Vec::new();
        Self { method: Method::POST, url, headers: Vec::new(), body, picture: None, form }
    }

    /// A `GET`.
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

/// Nobody was called, since the channel has to be put right first.
pub(super) fn unusable(why: String) -> Outcome {
    outcome(Class::Rejected, why.as_str()).because(Cause::Settings, why)
}

/// Calls the address that a secret holds, with a `POST` or else a `GET`, and nothing in it.
pub async fn call(means: ChannelDeps<'_>, secret: &str, posts: bool) -> Outcome {
    let caller = Caller::new(means, CALL_SECONDS);
    let opened = match caller.open(&[secret]) {
        Ok(opened) => opened,
        Err(why) => return unusable(why),
    };
    let url = match opened.address(secret) {
        Ok(url) => url,
        Err(why) => return unusable(why),
    };
    let call = if posts { Call::new(url, Value::Null) } else { Call::get(url) };
    let told = match caller.call(call).await {
        Ok(reply) => classify(reply.status, &reply.headers, &reply.body),
        Err(broken) => broken,
    };
    opened.scrub(told)
}

/// Calls one service.
pub(super) struct Caller {
    guard: Guard,
    lookup: Lookup,
    secrets: SecretValue,
    timeout_seconds: u32,
    product: Option<Arc<str>>,
    /// The server called last, with the connections to it: a secret may name another one any time.
    service: Mutex<Option<(String, Arc<Service>)>>,
}

impl Caller {
    pub(super) fn new(means: ChannelDeps<'_>, timeout_seconds: u32) -> Self {
        let ChannelDeps { guard, lookup, secrets } = means;
        let (guard, lookup, secrets) = (guard.clone(), lookup.clone(), secrets.clone());
        let service = Mutex::default();
        Self { guard, lookup, secrets, timeout_seconds, product: None, service }
    }

    /// The same for a product of another name.
    pub(super) fn called(self, product: Option<Arc<str>>) -> Self {
        Self { product, ..self }
    }

    /// As what we speak to a service.
    pub(super) fn product(&self) -> Arc<str> {
        self.product.clone().unwrap_or_else(|| PRODUCT.into())
    }

    /// The values of secrets as they are now. The error is for people.
    pub(super) fn open(&self, names: &[&str]) -> Result<OpenSecrets, String> {
        OpenSecrets::of_secrets(&self.secrets, names)
    }

    /// The answer, or how the exchange broke.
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

/// Stands among the secrets; none can have this name.
const TOKEN: &str = "access token";

/// Values of secrets by their names.
pub(super) struct OpenSecrets(BTreeMap<String, Secret<String>>);

impl OpenSecrets {
    /// The values as they are now. The error is for people.
    pub(super) fn of_secrets(secrets: &SecretValue, names: &[&str]) -> Result<Self, String> {
        let open = |&name: &&str| Ok((name.to_owned(), secrets(name)?));
        names.iter().map(open).collect::<Result<_, String>>().map(Self)
    }

    /// Without the blanks that come with copying; empty when it was not asked for.
    pub(super) fn of(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |value| value.expose().trim())
    }

    /// What calls are made with where the service gives tokens.
    pub(super) fn token(&self) -> &str {
        self.of(TOKEN)
    }

    /// Another one from now on.
    pub(super) fn set_token(&mut self, token: Secret<String>) {
        self.0.insert(TOKEN.to_owned(), token);
    }

    /// The address that a secret holds. The error is for people.
    pub(super) fn address(&self, name: &str) -> Result<Url, String> {
        let wrong = format!(
            "the value of secret `{name}` is not an address: copy the complete address that the \
             service shows, including https://"
        );
        read_url(self.of(name)).map_err(|_| wrong)
    }

    /// `told` without what it repeats of them.
    pub(super) fn scrub(&self, told: Outcome) -> Outcome {
        let mut telling: Vec<String> = Vec::new();
        for value in self.0.values() {
            let value = value.expose().trim();
            telling.push(value.to_owned());
            // An address has its secret in a part, and so has `Bearer …`.
            let parts = value.split(['/', '?', '&', '=', '#', ' ']);
            telling.extend(parts.filter(|part| part.len() >= TELLING).map(str::to_owned));
        }
        let telling = Secret::new(telling);
        let secrets: Vec<&str> = telling.expose().iter().map(String::as_str).collect();
        let (reason, said) = (scrub(&told.reason, &secrets), scrub(&told.said, &secrets));
        Outcome { reason, said, ..told }
    }
}
