//! How a webhook signs in, by `http_config`: a header whose value is that of a secret.

use super::{
    super::passwords::is_hidden,
    reader::{Reader, below},
    receivers::{ChannelSecret, Receivers},
};
use data_encoding::BASE64;
use serde_json::{Map, Value};
use watchkeep_base::redact::Secret;
use watchkeep_model::Name;

/// Fields that are read here.
const LOGINS: [&str; 4] = ["basic_auth", "authorization", "bearer_token", "bearer_token_file"];
/// Fields that change nothing for a webhook that answers.
const USUAL: [&str; 2] = ["follow_redirects", "enable_http2"];

/// Whether an `http_config` has a login, a proxy, TLS settings or the like.
pub(super) fn changes_requests(config: Option<&Value>) -> bool {
    let mut fields = config.and_then(Value::as_object).into_iter().flatten();
    fields.any(|(field, value)| !value.is_null() && !USUAL.contains(&field.as_str()))
}

/// The secret with the value of `Authorization`, where there is a login. What else `http_config`
/// says is left out by name.
pub(super) fn authorization(
    reader: &mut Reader,
    (path, receiver): (&str, &str),
    config: Option<&Value>,
    receivers: &mut Receivers,
) -> Option<Name> {
    let path = below(path, "http_config");
    let fields = reader.map(&path, config)?;
    let others =
        fields.iter().filter(|(_, value)| !value.is_null()).map(|(field, _)| field.as_str());
    let others: Vec<&str> =
        others.filter(|field| !LOGINS.contains(field) && !USUAL.contains(field)).collect();
    if !others.is_empty() {
        reader.left_out(&path, format!("not imported: {}", others.join(", ")));
    }
    let value = header(reader, &path, fields)?;
    let wanted = ChannelSecret {
        of: if value.expose().is_empty() { path.clone() } else { value.expose().clone() },
        name: format!("webhook-{receiver}"),
        title: format!("Webhook: {receiver}"),
        what: "the header `Authorization`, such as `Bearer TOKEN`,".to_owned(),
    };
    Some(receivers.secret(reader, &path, wanted, Some(value)))
}

/// The whole header; empty where what it is made of is in another file.
fn header(reader: &mut Reader, path: &str, fields: &Map<String, Value>) -> Option<Secret<String>> {
    let mut text = |within: &str, fields: &Map<String, Value>, field: &str| {
        let path =
            if within.is_empty() { below(path, field) } else { format!("{path}/{within}/{field}") };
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
