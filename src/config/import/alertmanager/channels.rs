//! Converts `global`, `webhook_configs` and `email_configs` to channels.

use super::{
    login,
    reader::{Reader, child_path},
    receivers::{ChannelSecret, Receivers},
};
use serde_json::{Map, Value, json};
use watchkeep_admission::{code::Code, validate::notification};
use watchkeep_base::redact::Secret;
use watchkeep_model::duration::parse_duration;

const GLOBAL: [&str; 42] = [
    "smtp_from",
    "smtp_hello",
    "smtp_smarthost",
    "smtp_auth_username",
    "smtp_auth_password",
    "smtp_auth_password_file",
    "smtp_auth_secret",
    "smtp_auth_secret_file",
    "smtp_auth_identity",
    "smtp_require_tls",
    "smtp_tls_config",
    "smtp_force_implicit_tls",
    "slack_api_url",
    "slack_api_url_file",
    "slack_app_token",
    "slack_app_token_file",
    "slack_app_url",
    "pagerduty_url",
    "opsgenie_api_key",
    "opsgenie_api_key_file",
    "opsgenie_api_url",
    "wechat_api_url",
    "wechat_api_secret",
    "wechat_api_secret_file",
    "wechat_api_corp_id",
    "victorops_api_key",
    "victorops_api_key_file",
    "victorops_api_url",
    "telegram_api_url",
    "telegram_bot_token",
    "telegram_bot_token_file",
    "webex_api_url",
    "rocketchat_token",
    "rocketchat_token_file",
    "rocketchat_token_id",
    "rocketchat_token_id_file",
    "rocketchat_api_url",
    "jira_api_url",
    "mattermost_webhook_url",
    "mattermost_webhook_url_file",
    "http_config",
    "resolve_timeout",
];
const WEBHOOK: [&str; 7] =
    ["send_resolved", "http_config", "url", "url_file", "max_alerts", "timeout", "payload"];
const MAIL: [&str; 18] = [
    "send_resolved",
    "to",
    "from",
    "hello",
    "smarthost",
    "auth_username",
    "auth_password",
    "auth_password_file",
    "auth_secret",
    "auth_secret_file",
    "auth_identity",
    "headers",
    "html",
    "text",
    "require_tls",
    "tls_config",
    "force_implicit_tls",
    "threading",
];

/// The `global` section: defaults for all channels.
pub(super) type Global = Map<String, Value>;

pub(super) fn global(reader: &mut Reader, value: Option<&Value>) -> Global {
    let empty = Map::new();
    let fields = reader.map("global", value).unwrap_or(&empty);
    reader.known_fields("global", fields, &GLOBAL);
    reader.duration("global/resolve_timeout", fields.get("resolve_timeout"));
    if login::changes_requests(fields.get("http_config")) {
        let message =
            "HTTP settings belong to the channel; proxy and TLS settings are not imported";
        reader.left_out("global/http_config", message);
    }
    let smarthost = reader.text("global/smtp_smarthost", fields.get("smtp_smarthost"));
    if let Some(address) = smarthost.filter(|it| !it.is_empty() && !it.contains(':')) {
        reader.bad("global/smtp_smarthost", format!("address {address}: missing port in address"));
    }
    reader.boolean("global/smtp_require_tls", fields.get("smtp_require_tls"), true);
    fields.clone()
}

/// Whether a field has any effect. Alertmanager's status page also prints those that are empty or off.
pub(super) fn is_set(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.values().any(is_set),
        Value::Null | Value::Bool(false) => false,
        other => other != "",
    }
}

/// The spec of a mail channel; `None` if the entry is invalid or unsupported.
pub(super) fn mail(
    reader: &mut Reader,
    path: &str,
    fields: &Map<String, Value>,
    global: &Global,
    receivers: &mut Receivers,
) -> Option<Value> {
    reader.known_fields(path, fields, &MAIL);
    let common = global.iter().filter_map(|(name, it)| Some((name.strip_prefix("smtp_")?, it)));
    // The entry's own password overrides the global one, even if it is in a separate file.
    let common =
        common.filter(|(name, _)| !fields.get(&format!("{name}_file")).is_some_and(is_set));
    let all = common.chain(fields.iter().map(|(name, it)| (name.as_str(), it)));
    let all = all.filter(|(_, it)| !it.is_null() && it.as_str() != Some(""));
    let fields: &Map<String, Value> =
        &all.map(|(name, it)| (name.to_owned(), it.clone())).collect();
    let mut text = |field: &str| reader.text(&child_path(path, field), fields.get(field));
    let [to, from, smarthost, username] =
        ["to", "from", "smarthost", "auth_username"].map(&mut text);
    let password = text("auth_password").or_else(|| text("auth_secret")).map(Secret::new);
    for (missing, message) in [
        (to.is_none(), "missing to address in email config"),
        (smarthost.is_none(), "no global SMTP smarthost set"),
        (from.is_none(), "no global SMTP from set"),
    ] {
        if missing {
            reader.bad(path, message);
        }
    }
    let to = to?;
    let from = from?;
    let (host, port) = server(reader, path, &smarthost?)?;
    if to.contains("{{") {
        reader.left_out(path, "recipients from a template are not supported: name them");
        return None;
    }
    let has = |field: &&str| fields.get(*field).is_some_and(is_set);
    // The recipients are those of `to`, whatever the headers say.
    for field in
        ["hello", "auth_identity", "headers", "html", "text", "threading"].into_iter().filter(has)
    {
        reader.note(&child_path(path, field), "not imported: Watchkeep writes its own emails");
    }
    let tls = tls(reader, path, fields, port);
    if tls != "none" && has(&"tls_config") {
        let why = "the certificate is always verified: remove this, also from `global`, and set `ca` of the channel";
        reader.left_out(&child_path(path, "tls_config"), why);
    }
    let send_resolved = "send_resolved";
    let mut spec = json!({
        "type": "mail", "host": host, "port": port, "from": from, "tls": tls,
        "to": to.split(',').map(str::trim).filter(|to| !to.is_empty()).collect::<Vec<_>>(),
        send_resolved: reader.boolean(&child_path(path, send_resolved), fields.get(send_resolved), false),
    });
    if username.is_some() && tls == "none" {
        reader.left_out(path, "the account is not imported: passwords are not sent without TLS");
    } else if let Some(username) = username {
        let account = format!("{username} at {host}");
        let request = ChannelSecret {
            name: format!("smtp-{username}"),
            title: format!("Mail: {account}"),
            description: format!("the password of {account}"),
            identity: account,
        };
        let secret = receivers.secret(reader, path, request, password);
        spec["password_secret"] = json!(secret);
        spec["username"] = json!(username);
    }
    Some(spec)
}

/// How the connection is protected; port 465 is TLS from the first byte.
fn tls(reader: &mut Reader, path: &str, fields: &Map<String, Value>, port: u16) -> &'static str {
    let mut boolean =
        |field: &str, default| reader.boolean(&child_path(path, field), fields.get(field), default);
    let starttls = boolean("require_tls", true);
    match (boolean("force_implicit_tls", port == 465), starttls) {
        (true, _) => "tls",
        (false, true) => "starttls",
        (false, false) => "none",
    }
}

/// Splits `smarthost` into host and port. Service names as ports and an empty host are not supported.
fn server(reader: &mut Reader, path: &str, smarthost: &str) -> Option<(String, u16)> {
    let Some((host, port)) = smarthost.rsplit_once(':') else {
        reader.bad(path, format!("address {smarthost}: missing port in address"));
        return None;
    };
    let host = host.trim_start_matches('[').trim_end_matches(']');
    match port.parse::<u16>() {
        Ok(port) if port > 0 && !host.is_empty() => Some((host.to_owned(), port)),
        _ => {
            reader.left_out(path, format!("`{smarthost}`: write host and port number"));
            None
        }
    }
}

/// The spec of a webhook channel; `None` if the entry is invalid or unsupported.
pub(super) fn webhook(
    reader: &mut Reader,
    (path, receiver): (&str, &str),
    fields: &Map<String, Value>,
    receivers: &mut Receivers,
) -> Option<Value> {
    reader.known_fields(path, fields, &WEBHOOK);
    let url = reader.text(&child_path(path, "url"), fields.get("url"));
    let file = reader.text(&child_path(path, "url_file"), fields.get("url_file"));
    if url.is_some() == file.is_some() {
        reader.bad(path, "exactly one of url and url_file must be configured");
        return None;
    }
    let Some(url) = url.filter(|it| !it.contains("{{")) else {
        reader.left_out(path, "a URL from a file or a template: write the URL itself");
        return None;
    };
    match notification::check_url(&url) {
        Ok(()) => {}
        Err(error) if url.contains('@') => {
            reader.left_out(path, error.to_string());
            return None;
        }
        Err(error) => {
            reader.error(&child_path(path, "url"), Code::Url, error.to_string());
            return None;
        }
    }
    if fields.get("payload").is_some_and(|it| !it.is_null()) {
        let message = "the body is Alertmanager's usual one, not this template";
        reader.left_out(&child_path(path, "payload"), message);
    }
    if fields.get("max_alerts").is_some_and(|it| it.as_u64() != Some(0)) {
        reader
            .note(&child_path(path, "max_alerts"), "not imported: a notification lists all alerts");
    }
    let resolved =
        reader.boolean(&child_path(path, "send_resolved"), fields.get("send_resolved"), true);
    // The existing endpoint expects Alertmanager's format.
    let mut spec = json!({
        "type": "webhook", "url": url, "format": "alertmanager", "send_resolved": resolved,
    });
    let login =
        login::authorization(reader, (path, receiver), fields.get("http_config"), receivers);
    if let Some(secret) = login {
        spec["secret_headers"] = json!({"Authorization": secret});
    }
    let timeout = reader.duration(&child_path(path, "timeout"), fields.get("timeout"));
    let timeout = timeout.and_then(|text| parse_duration(&text).ok());
    if let Some(timeout) = timeout.filter(|timeout| !timeout.is_zero()) {
        spec["timeout_seconds"] = json!(timeout.as_secs().clamp(1, 120));
    }
    Some(spec)
}
