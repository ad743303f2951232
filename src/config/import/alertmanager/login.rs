//! Converts the credentials in a webhook's `http_config` to a secret for the `Authorization` header.

use super::{
    super::passwords::is_hidden,
    reader::{Reader, child_path},
    receivers::{ChannelSecret, Receivers},
};
use data_encoding::BASE64;
use serde_json::{Map, Value};
use watchkeep_base::redact::Secret;
use watchkeep_model::Name;

/// Fields that are read here.
const LOGINS: [&str; 4] = ["basic_auth", "authorization", "bearer_token", "bearer_token_file"];
/// Fields that make no difference to a working webhook.
const IGNORED: [&str; 2] = ["follow_redirects", "enable_http2"];

/// Whether an `http_config` has a login, a proxy, TLS settings or the like.
pub(super) fn changes_requests(config: Option<&Value>) -> bool {
    let mut fields = config.and_then(Value::as_object).into_iter().flatten();
    fields.any(|(field, value)| !value.is_null() && !IGNORED.contains(&field.as_str()))
}

/// The secret for the `Authorization` header, if there are credentials. Other fields of `http_config`
/// are reported as left out.
pub(super) fn authorization(
    reader: &mut Reader,
    (path, receiver): (&str, &str),
    config: Option<&Value>,
    receivers: &mut Receivers,
) -> Option<Name> {
    let path = child_path(path, "http_config");
    let fields = reader.map(&path, config)?;
    let others =
        fields.iter().filter(|(_, value)| !value.is_null()).map(|(field, _)| field.as_str());
    let others: Vec<&str> =
        others.filter(|field| !LOGINS.contains(field) && !IGNORED.contains(field)).collect();
    if !others.is_empty() {
        reader.left_out(&path, format!("{}: put a proxy, or the authority of the server's certificate, into `outgoing` of the settings, and remove it here", others.join(", ")));
    }
    let value = header(reader, &path, fields)?;
    let request = ChannelSecret {
        identity: if value.expose().is_empty() { path.clone() } else { value.expose().clone() },
        name: format!("webhook-{receiver}"),
        title: format!("Webhook: {receiver}"),
        description: "the header `Authorization`, such as `Bearer TOKEN`,".to_owned(),
    };
    Some(receivers.secret(reader, &path, request, Some(value)))
}

/// The value of the header; empty if the credentials are in a separate file.
fn header(reader: &mut Reader, path: &str, fields: &Map<String, Value>) -> Option<Secret<String>> {
    let mut text = |within: &str, fields: &Map<String, Value>, field: &str| {
        let path = if within.is_empty() {
            child_path(path, field)
        } else {
            format!("{path}/{within}/{field}")
        };
        reader.text(&path, fields.get(field)).filter(|text| !text.is_empty() && !is_hidden(text))
    };
    let map = |field: &str| fields.get(field).and_then(Value::as_object);
    let value = if let Some(login) = map("basic_auth") {
        let user = text("basic_auth", login, "username").unwrap_or_default();
        let password = text("basic_auth", login, "password");
        password.map(|it| format!("Basic {}", BASE64.encode(format!("{user}:{it}").as_bytes())))
    } else if let Some(login) = map("authorization") {
        let scheme = text("authorization", login, "type").unwrap_or_else(|| "Bearer".to_owned());
        text("authorization", login, "credentials").map(|token| format!("{scheme} {token}"))
    } else if fields.keys().any(|field| field.starts_with("bearer_token")) {
        text("", fields, "bearer_token").map(|token| format!("Bearer {token}"))
    } else {
        return None;
    };
    Some(Secret::new(value.unwrap_or_default()))
}
