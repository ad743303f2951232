//! `slack_configs`, `telegram_configs` and the other services that Watchkeep has a channel for.
//! The address or token becomes a secret. Message templates are not imported.

use super::{
    super::passwords::is_hidden,
    channels::Global,
    login,
    reader::{Reader, child_path},
    receivers::{ChannelSecret, Receivers},
};
use serde_json::{Map, Value, json};
use watchkeep_base::redact::Secret;

/// A service, with its field names in Alertmanager and in Watchkeep.
pub(super) struct Service {
    /// Its list in a receiver.
    pub(super) list: &'static str,
    /// `spec.type` here.
    kind: &'static str,
    /// Display name.
    title: &'static str,
    /// Alertmanager's field for the secret, in the entry and in `global`.
    theirs: [&'static str; 2],
    /// Our field that names the secret.
    ours: &'static str,
    /// Alertmanager's default for `send_resolved`.
    send_resolved: bool,
}

pub(super) static SERVICES: [Service; 7] = [
    Service {
        list: "slack_configs",
        kind: "slack",
        title: "Slack",
        theirs: ["api_url", "slack_api_url"],
        ours: "address_secret",
        send_resolved: false,
    },
    Service {
        list: "mattermost_configs",
        kind: "slack",
        title: "Mattermost",
        theirs: ["webhook_url", "mattermost_webhook_url"],
        ours: "address_secret",
        send_resolved: true,
    },
    Service {
        list: "msteamsv2_configs",
        kind: "teams",
        title: "Teams",
        theirs: ["webhook_url", ""],
        ours: "address_secret",
        send_resolved: true,
    },
    Service {
        list: "discord_configs",
        kind: "discord",
        title: "Discord",
        theirs: ["webhook_url", ""],
        ours: "address_secret",
        send_resolved: true,
    },
    Service {
        list: "telegram_configs",
        kind: "telegram",
        title: "Telegram",
        theirs: ["bot_token", "telegram_bot_token"],
        ours: "token_secret",
        send_resolved: true,
    },
    Service {
        list: "pagerduty_configs",
        kind: "pagerduty",
        title: "PagerDuty",
        theirs: ["routing_key", ""],
        ours: "token_secret",
        send_resolved: true,
    },
    Service {
        list: "wechat_configs",
        kind: "wecom-app",
        title: "WeCom",
        theirs: ["api_secret", "wechat_api_secret"],
        ours: "app_secret",
        send_resolved: false,
    },
];

const BY_APP: &str = "Watchkeep does not write with the token of an app: make an incoming webhook, and a \
                      channel of the type `slack`";
const OLD_EVENTS: &str = "`service_key` belongs to the Events API v1: add an integration of v2 in \
                          PagerDuty, and write its key as `routing_key`";

/// One entry of a service's list, and which of its fields have been imported.
struct Entry<'a> {
    reader: &'a mut Reader,
    path: &'a str,
    fields: &'a Map<String, Value>,
    global: &'a Global,
    imported: Vec<String>,
}

/// The channel spec for an entry; `None` if it is invalid or unsupported.
pub(super) fn channel(
    service: &Service,
    reader: &mut Reader,
    (path, receiver): (&str, &str),
    fields: &Map<String, Value>,
    global: &Global,
    receivers: &mut Receivers,
) -> Option<Value> {
    let [own, common] = service.theirs;
    let [own_file, common_file] = [own, common].map(|field| format!("{field}_file"));
    let imported = ["send_resolved".to_owned(), "http_config".to_owned(), own_file.clone()].into();
    let mut entry = Entry { reader, path, fields, global, imported };
    // The entry's own secret overrides the global one, even if it is in a separate file.
    let has_own = entry.own(own).is_some() || entry.own(&own_file).is_some();
    let secret = entry.text(own, if has_own { "" } else { common });
    let is_common = !has_own && (secret.is_some() || global.fields.contains_key(&common_file));
    let mut spec = json!({"type": service.kind});
    if let Err(why) = entry.add_service_fields(service.kind, secret.as_deref(), &mut spec) {
        entry.reader.left_out(path, why);
        return None;
    }
    if login::changes_requests(fields.get("http_config")) {
        let why = "proxy, login and TLS settings are not imported";
        entry.reader.left_out(&child_path(path, "http_config"), why);
    }
    if service.kind == "slack"
        && let Some(room) = entry.text("channel", "")
    {
        entry.slack_channel(&room, is_common && !receivers.is_first_room(service.list, &room));
    }
    entry.note_unused_fields();
    let reader = entry.reader;
    let resolved = fields.get("send_resolved");
    let resolved =
        reader.boolean(&child_path(path, "send_resolved"), resolved, service.send_resolved);
    spec["send_resolved"] = json!(resolved);
    let (kind, title) = (service.kind, service.title);
    let value = secret.as_deref().filter(|text| !is_hidden(text));
    let request = ChannelSecret {
        identity: value.unwrap_or(if is_common { common } else { path }).to_owned(),
        name: if is_common || receiver.to_lowercase().starts_with(kind) {
            kind.to_owned()
        } else {
            format!("{kind}-{receiver}")
        },
        title: if is_common { title.to_owned() } else { format!("{title}: {receiver}") },
        description: format!("`{own}`"),
    };
    spec[service.ours] = json!(receivers.secret(reader, path, request, secret.map(Secret::new)));
    Some(spec)
}

impl Entry<'_> {
    /// A non-empty field of the entry itself.
    fn own(&mut self, field: &str) -> Option<String> {
        let text = self.reader.text(&child_path(self.path, field), self.fields.get(field));
        text.filter(|text| !text.is_empty())
    }

    /// A field of the entry, or else the field `common` of `global`.
    fn text(&mut self, field: &str, common: &str) -> Option<String> {
        self.imported.push(field.to_owned());
        self.own(field).or_else(|| {
            let text =
                self.reader.text(&child_path("global", common), self.global.fields.get(common));
            text.filter(|text| !text.is_empty())
        })
    }

    /// Adds the service's own fields to `spec`, or returns why the entry is unsupported.
    fn add_service_fields(
        &mut self,
        kind: &str,
        secret: Option<&str>,
        spec: &mut Value,
    ) -> Result<(), &'static str> {
        match kind {
            "slack" => {
                let by_app = self.text("app_token", "slack_app_token").is_some();
                if secret.map_or(by_app, |url| url.contains("/api/chat.")) {
                    return Err(BY_APP);
                }
            }
            "telegram" => {
                spec["chat"] = self.text("chat_id", "").ok_or("it names no `chat_id`")?.into();
                let thread =
                    self.text("message_thread_id", "").and_then(|it| it.parse::<u32>().ok());
                if let Some(thread) = thread.filter(|thread| *thread > 0) {
                    spec["thread"] = thread.into();
                }
                self.server(spec, ["api_url", "telegram_api_url"], "");
            }
            "pagerduty" => {
                if secret.is_none() && self.own("service_key").is_some() {
                    return Err(OLD_EVENTS);
                }
                self.server(spec, ["url", "pagerduty_url"], "/v2/enqueue");
            }
            "wecom-app" => self.application(spec)?,
            _ => {}
        }
        Ok(())
    }

    /// A webhook of Slack posts to one channel, so a second channel for the same webhook is lost.
    fn slack_channel(&mut self, room: &str, shares_webhook: bool) {
        let path = child_path(self.path, "channel");
        let fact = "a webhook posts to the channel that it was made for";
        if shares_webhook {
            let advice = "make one for this channel, and put its address into a secret of its own";
            self.reader.left_out(&path, format!("{fact}: {advice}"));
        } else {
            self.reader.note(&path, format!("{fact}: check that this is {room}"));
        }
    }

    /// Adds the IDs and recipients of a WeCom application.
    fn application(&mut self, spec: &mut Value) -> Result<(), &'static str> {
        let company = self.text("corp_id", "wechat_api_corp_id").ok_or("it names no `corp_id`")?;
        let agent = self.text("agent_id", "").and_then(|it| it.parse::<u32>().ok());
        spec["corp_id"] = company.into();
        spec["agent_id"] = agent.ok_or("`agent_id` must be a number")?.into();
        let mut parts = |field: &str| -> Vec<String> {
            let text = self.text(field, "").unwrap_or_default();
            text.split('|').map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned).collect()
        };
        let (users, departments, tags) = (parts("to_user"), parts("to_party"), parts("to_tag"));
        if [&users, &departments, &tags].into_iter().flatten().any(|it| it.contains("{{")) {
            return Err("recipients from a template are not supported: name them");
        }
        let users: Vec<&str> = users.iter().map(|it| it.trim_start_matches('@')).collect();
        let numbers = |texts: &[String]| -> Result<Vec<u32>, &'static str> {
            let numbers = texts.iter().map(|text| text.parse::<u32>());
            numbers.collect::<Result<_, _>>().map_err(|_| "`to_party` and `to_tag` must be numbers")
        };
        let (departments, tags) = (numbers(&departments)?, numbers(&tags)?);
        if users.is_empty() && departments.is_empty() && tags.is_empty() {
            return Err("it names nobody: `to_user`, `to_party` or `to_tag` is needed");
        }
        spec["users"] = json!(users);
        spec["departments"] = json!(departments);
        spec["tags"] = json!(tags);
        self.server(spec, ["api_url", "wechat_api_url"], "/cgi-bin");
        Ok(())
    }

    /// Adds the service's base URL if the file has one, without the suffix `path`.
    fn server(&mut self, spec: &mut Value, [own, common]: [&str; 2], path: &str) {
        if let Some(url) = self.text(own, common) {
            let url = url.trim_end_matches('/');
            spec["url"] = url.strip_suffix(path).unwrap_or(url).into();
        }
    }

    /// Notes the fields that were not imported.
    fn note_unused_fields(&mut self) {
        let unused = self.fields.iter().filter(|(_, value)| !value.is_null());
        let unused = unused.map(|(field, _)| field.as_str());
        let unused: Vec<&str> = unused
            .filter(|field| !self.imported.iter().any(|imported| imported == field))
            .collect();
        if !unused.is_empty() {
            let message =
                format!("not imported: {}; Watchkeep writes its own text", unused.join(", "));
            self.reader.note(self.path, message);
        }
    }
}
