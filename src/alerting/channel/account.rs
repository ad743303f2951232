//! Which channels share a rate limit and a callback. Services count per robot or account, however many channels use it.

use serde_json::Value;
use sha2::{Digest as _, Sha256};
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{Kind, cluster::DeclaredState, spec::ChannelKind};

/// The fields of any channel type that identify its robot or account.
const FIELDS: [&str; 10] = [
    "type", "url", "chat", "corp_id", "agent_id", "app_id", "key_id", "account", "host", "username",
];
/// Compared by value, since two secrets may hold the same one.
const SECRETS: [&str; 2] = ["address_secret", "token_secret"];

/// The robot or account behind a channel.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    /// The same for channels of the same account. It reveals no secret.
    pub id: String,
    /// Whether each recipient has a rate limit of its own.
    pub per_recipient: bool,
}

impl Account {
    /// The account of the channel with this `spec`.
    #[must_use]
    pub fn of(spec: &Value, secrets: &SecretValue) -> Self {
        let mut hash = Sha256::new();
        for field in FIELDS {
            hash.update(spec[field].to_string());
        }
        for name in SECRETS.iter().filter_map(|field| spec[field].as_str()) {
            let secret = secrets(name).ok();
            let value = secret.as_ref().map_or(name, |secret| secret.expose().trim());
            hash.update(bare_token(value));
        }
        // A mail provider limits the account that signs in; a site's own relay does not.
        let is_mail_account = spec["type"] == ChannelKind::Mail.as_str()
            && spec["username"].as_str().is_some_and(|name| !name.is_empty());
        let id =
            hash.finalize().iter().take(16).fold(0_u128, |id, byte| id << 8 | u128::from(*byte));
        Self { id: format!("{id:x}"), per_recipient: !is_mail_account }
    }

    /// The names of all channels on the account of the channel `name`, including that one. They must hold the same
    /// credentials, since any project can write the ID of another's account into a channel.
    #[must_use]
    pub fn channels<'s>(
        state: &'s DeclaredState,
        name: &str,
        secrets: &SecretValue,
    ) -> Vec<&'s str> {
        let Some(own) = state.get(Kind::Channel, name) else { return Vec::new() };
        let identity = |spec: &Value| {
            let secret = spec["app_secret"].as_str().or_else(|| spec["key_secret"].as_str())?;
            let digest = Sha256::digest(secrets(secret).ok()?.expose().trim());
            Some((Self::of(spec, secrets), digest))
        };
        let wanted = identity(&own.spec);
        state
            .of(Kind::Channel)
            .filter(|it| it.spec["type"] == own.spec["type"])
            .filter(|it| it.name == own.name || wanted.is_some() && identity(&it.spec) == wanted)
            .map(|it| it.name.as_str())
            .collect()
    }
}

/// A DingTalk robot is given by its token, or by its whole address.
pub(super) fn bare_token(secret: &str) -> &str {
    let Some((_, rest)) = secret.split_once("access_token=") else { return secret };
    rest.split_once('&').map_or(rest, |(token, _)| token)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_base::redact::Secret;

    fn account(spec: &Value) -> Account {
        let secrets: SecretValue = Arc::new(|name| {
            Ok(Secret::new(match name {
                "address" => "https://robot.example/send?access_token=abc".to_owned(),
                "token" => "abc\n".to_owned(),
                other => other.to_owned(),
            }))
        });
        Account::of(spec, &secrets)
    }

    #[test]
    fn channels_of_one_robot_have_one_account_whatever_their_secrets_are_called() {
        let robot = |secret: &str, mention: &str| {
            account(
                &json!({"type": "dingtalk-robot", "token_secret": secret, "mention": [mention]}),
            )
        };
        assert_eq!(robot("token", "a"), robot("address", "b"));
        assert_ne!(robot("token", "a"), robot("another", "a"));
    }

    #[test]
    fn a_mail_provider_limits_the_account_and_a_relay_each_recipient() {
        let relay = json!({"type": "mail", "host": "mail.example"});
        let provider = json!({"type": "mail", "host": "mail.example", "username": "alerts"});
        assert!(account(&relay).per_recipient && !account(&provider).per_recipient);
    }

    #[test]
    fn a_callback_covers_only_channels_with_the_credentials_of_its_account() {
        let mut declared = watchkeep_model::fixture::Declared::new();
        for secret in ["app", "app2", "guess"] {
            declared.put(Kind::Secret, secret, json!({}));
        }
        for (name, app, secret) in [
            ("ann", "wx1", "app"),
            ("bo", "wx1", "app2"),
            ("eve", "wx1", "guess"),
            ("far", "wx2", "app"),
        ] {
            let spec = json!({"type": "wechat", "app_id": app, "app_secret": secret, "template": "t", "to": ["o-1"]});
            declared.put(Kind::Channel, name, spec);
        }
        let secrets: SecretValue = Arc::new(|name| Ok(Secret::new(name.replace('2', ""))));
        let state = declared.state();
        assert_eq!(Account::channels(&state, "ann", &secrets), ["ann", "bo"]);
        assert_eq!(Account::channels(&state, "eve", &secrets), ["eve"]);
    }
}
