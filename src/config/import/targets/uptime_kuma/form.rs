//! One monitor of Uptime Kuma as the filled-in form of a pack.

use super::super::secrets::{has_secret, is_secret};
use crate::form::{get, list};
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_admission::{
    document::raw::{Raw, RawValue},
    validate::is_secretive_header,
};
use watchkeep_base::redact::Secret;
use watchkeep_pack::InputValue;

/// The range of a website check's interval.
const INTERVAL_SECONDS: (u64, u64) = (5, 240);

#[derive(Default)]
pub(super) struct PackForm {
    pub(super) pack: &'static str,
    pub(super) address: String,
    pub(super) values: BTreeMap<String, InputValue>,
    pub(super) secrets: BTreeMap<String, Secret<String>>,
    /// What works differently from now on.
    pub(super) notes: Vec<&'static str>,
}

impl PackForm {
    /// # Errors
    /// Why no pack can do the same check. It quotes no password.
    pub(super) fn of(monitor: &Raw) -> Result<Self, String> {
        if is_true(monitor, "upsideDown") {
            return Err("upside down mode is not supported".to_owned());
        }
        let required = |key: &str| text(monitor, key).ok_or_else(|| format!("it has no `{key}`"));
        let new = |pack, address| Self { pack, address, ..Self::default() };
        let kind = required("type")?;
        let mut form = match kind.as_str() {
            "http" | "keyword" | "json-query" => {
                let mut form = new("http", required("url")?);
                form.request(monitor)?;
                form.response(monitor, &kind)?;
                form.timing(monitor);
                form
            }
            "port" => new("tcp", with_port(&required("hostname")?, &required("port")?)),
            "ping" => new("icmp", required("hostname")?),
            "dns" => {
                let port = text(monitor, "port").unwrap_or_else(|| "53".to_owned());
                let mut form = new("dns", with_port(&required("dns_resolve_server")?, &port));
                form.set("query", Some(required("hostname")?));
                form.set("type", text(monitor, "dns_resolve_type"));
                form
            }
            _ => return Err(format!("monitors of the type `{kind}` are not supported")),
        };
        if !list(monitor, "conditions").is_empty() {
            return Err("conditions are not supported".to_owned());
        }
        let host = form.address.split_once("://").map_or(form.address.as_str(), |(_, rest)| rest);
        if ["localhost", "127.", "[::1]"].iter().any(|local| host.starts_with(local)) {
            form.notes
                .push("its address is now each node of Watchkeep: write the machine's address");
        }
        Ok(form)
    }

    fn request(&mut self, monitor: &Raw) -> Result<(), String> {
        let body = text(monitor, "body");
        if has_secret(&self.address) || body.as_deref().is_some_and(has_secret) {
            return Err("its URL or body has a password, and everybody can read a check".to_owned());
        }
        if text(monitor, "proxyId").is_some() {
            return Err("proxies are not supported".to_owned());
        }
        let method = text(monitor, "method").map(|method| method.to_uppercase());
        self.set("method", method.filter(|method| method != "GET"));
        self.set("insecure", is_true(monitor, "ignoreTls").then(|| "true".to_owned()));
        self.login(monitor)?;
        let mut headers = self.headers(monitor)?;
        let has_type = headers.iter().any(|line| line.to_lowercase().starts_with("content-type:"));
        if body.is_some() && !has_type {
            let media_type = match text(monitor, "httpBodyEncoding").as_deref() {
                Some("xml") => "text/xml; charset=utf-8",
                Some("form") => "application/x-www-form-urlencoded",
                _ => "application/json",
            };
            headers.push(format!("Content-Type: {media_type}"));
        }
        self.set("headers", (!headers.is_empty()).then(|| headers.join("\n")));
        self.set("body", body);
        Ok(())
    }

    fn login(&mut self, monitor: &Raw) -> Result<(), String> {
        // Early versions have no `authMethod`, and log in whenever there is a user.
        let is_early = crate::form::find(monitor, "authMethod").is_none();
        let early = (is_early && text(monitor, "basic_auth_user").is_some()).then_some("basic");
        match text(monitor, "authMethod").as_deref().or(early) {
            None => {}
            Some("basic") => {
                self.set("user", text(monitor, "basic_auth_user"));
                self.set_secret("password", text(monitor, "basic_auth_pass"));
            }
            Some("bearer") => self.set_secret("token", text(monitor, "bearer_token")),
            Some(method) => return Err(format!("the login by `{method}` is not supported")),
        }
        Ok(())
    }

    /// The headers as lines. A bearer token among them becomes a secret.
    fn headers(&mut self, monitor: &Raw) -> Result<Vec<String>, String> {
        let Some(json) = text(monitor, "headers") else { return Ok(Vec::new()) };
        let headers: BTreeMap<String, Value> =
            serde_json::from_str(&json).map_err(|_| "its headers are not a JSON object")?;
        let mut lines = Vec::new();
        for (name, value) in headers {
            let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            let token = value.strip_prefix("Bearer ");
            if token.is_some() && name.eq_ignore_ascii_case("authorization") {
                self.set_secret("token", token.map(str::to_owned));
            } else if is_secretive_header(&name) || is_secret(&name) {
                return Err(format!("`{name}` is a secret header, and everybody can read a check"));
            } else {
                lines.push(format!("{name}: {value}"));
            }
        }
        Ok(lines)
    }

    fn response(&mut self, monitor: &Raw, kind: &str) -> Result<(), String> {
        let codes = list(monitor, "accepted_statuscodes").iter().filter_map(|it| match &it.value {
            RawValue::Text(code) | RawValue::Bare(code) => Some(code.as_str()),
            _ => None,
        });
        let codes = codes.collect::<Vec<_>>().join(",");
        self.set("status", Some(codes).filter(|codes| !["", "200-299"].contains(&codes.as_str())));
        if kind == "keyword" {
            let field = if is_true(monitor, "invertKeyword") { "excludes" } else { "contains" };
            self.set(field, Some(text(monitor, "keyword").ok_or("it has no `keyword`")?));
        } else if kind == "json-query" {
            let query = text(monitor, "jsonPath").unwrap_or_default();
            let path = query.trim_start_matches("$.");
            let is_plain = path.chars().all(|c| c.is_alphanumeric() || matches!(c, '.' | '_'));
            if !is_plain || text(monitor, "jsonPathOperator").is_some_and(|it| it != "==") {
                return Err(
                    "a JSON check compares one field, such as db.status, with a value".into()
                );
            }
            self.set("json_path", Some(path.to_owned()));
            self.set(
                "json_value",
                Some(text(monitor, "expectedValue").ok_or("it expects no value")?),
            );
        }
        let is_plain = self.secrets.is_empty()
            && self.values.keys().all(|field| ["insecure", "status"].contains(&field.as_str()));
        let followed = text(monitor, "maxredirects").is_none_or(|count| count != "0");
        if followed && !is_plain {
            self.notes.push("this check follows no redirects: its URL must be the final one");
        } else if !followed && is_plain {
            self.notes.push("this check follows redirects, unless it accepts a 3xx status");
        }
        Ok(())
    }

    fn timing(&mut self, monitor: &Raw) {
        let number = |key| text(monitor, key)?.parse::<u64>().ok().filter(|number| *number > 0);
        if let Some(seconds) = number("interval") {
            let possible = seconds.clamp(INTERVAL_SECONDS.0, INTERVAL_SECONDS.1);
            if possible != seconds {
                self.notes.push("its interval becomes the nearest one from 5s to 4m");
            }
            self.set("interval", Some(format!("{possible}s")));
        }
        let retries =
            number("maxretries").zip(number("retryInterval").or_else(|| number("interval")));
        let delay = retries.map(|(count, seconds)| format!("{}s", count.saturating_mul(seconds)));
        self.set("alert_after", delay);
    }

    fn set(&mut self, field: &str, value: Option<String>) {
        self.values.extend(value.map(|value| (field.to_owned(), InputValue::One(value))));
    }

    fn set_secret(&mut self, field: &str, value: Option<String>) {
        self.secrets.extend(value.map(|value| (field.to_owned(), Secret::new(value))));
    }
}

fn text(monitor: &Raw, key: &str) -> Option<String> {
    get(monitor, key).filter(|text| !text.trim().is_empty())
}

/// Backups have SQLite's numbers for some truth values.
pub(super) fn is_true(monitor: &Raw, key: &str) -> bool {
    get(monitor, key).is_some_and(|text| text == "true" || text == "1")
}

fn with_port(host: &str, port: &str) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}
