//! `slack_configs`, `telegram_configs` and the other services that Watchkeep has a channel for.
//! The address or token becomes a secret. Message templates are not imported.

use super::{
    super::{form::list, passwords::is_hidden},
    channels::{Global, is_set},
    login,
    reader::{Reader, child_path},
    receivers::{ChannelSecret, Receivers},
};
use serde_json::{Map, Value, json};
use watchkeep_admission::document::raw::Raw;
use watchkeep_base::redact::Secret;
use watchkeep_model::label::is_label_name;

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

/// The fields of these services that decide neither who is notified nor how urgently. Any other is imported or a problem.
const WORDING: &str = "actions app_url attachments author_icon author_link author_name avatar_url callback_id class \
    client client_url color component content description details fallback fields footer footer_icon group icon_emoji \
    icon_url image_url images link_names links message message_text message_type mrkdwn_in parse_mode pretext props \
    short_fields source text thumb_url timeout title title_link type username";

const OWN_ROOM: &str = ". With `--partial`, messages go to the webhook's own channel";
const OWN_SEVERITY: &str = ", or pass on a label: `{{ or .CommonLabels.severity \"warning\" }}`. With `--partial`, \
    events get the severity of their alert";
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
    let is_common = !has_own && (secret.is_some() || global.contains_key(&common_file));
    let mut spec = json!({"type": service.kind});
    if let Err(why) = entry.add_service_fields(service.kind, secret.as_deref(), &mut spec) {
        entry.reader.left_out(path, why);
        return None;
    }
    if login::changes_requests(fields.get("http_config")) {
        let why = "proxy, login and TLS settings are not imported";
        entry.reader.left_out(&child_path(path, "http_config"), why);
    }
    entry.report_other_fields(service.kind);
    let reader = entry.reader;
    let resolved = fields.get("send_resolved");
    let resolved =
        reader.boolean(&child_path(path, "send_resolved"), resolved, service.send_resolved);
    spec["send_resolved"] = json!(resolved);
    let kind = service.kind;
    let title = service.title;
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
            let text = self.reader.text(&child_path("global", common), self.global.get(common));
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
                match self.text("channel", "") {
                    Some(room) if room.contains("{{") => self.refuse_template("channel", OWN_ROOM),
                    Some(room) => spec["channel"] = room.into(),
                    None => {}
                }
            }
            "telegram" => {
                spec["chat"] = self.text("chat_id", "").ok_or("it names no `chat_id`")?.into();
                let thread =
                    self.text("message_thread_id", "").and_then(|it| it.parse::<u32>().ok());
                if let Some(thread) = thread.filter(|thread| *thread > 0) {
                    spec["thread"] = thread.into();
                }
                if matches!(
                    self.text("disable_notifications", "").as_deref(),
                    Some("true" | "yes" | "on")
                ) {
                    spec["silent"] = true.into();
                }
                self.server(spec, ["api_url", "telegram_api_url"], "");
            }
            "pagerduty" => {
                if self.own("service_key").or_else(|| self.own("service_key_file")).is_some() {
                    return Err(OLD_EVENTS);
                }
                // Alertmanager's default does not depend on the alert.
                if add_severity(self.text("severity", "").as_deref().unwrap_or("error"), spec)
                    .is_none()
                {
                    self.refuse_template("severity", OWN_SEVERITY);
                }
                self.server(spec, ["url", "pagerduty_url"], "/v2/enqueue");
            }
            "wecom-app" => self.application(spec)?,
            _ => {}
        }
        Ok(())
    }

    /// Reports a field whose template decides who is notified, or how urgently.
    fn refuse_template(&mut self, field: &str, otherwise: &str) {
        let why = format!(
            "its value is computed: write a route and a receiver for each value{otherwise}"
        );
        self.reader.left_out(&child_path(self.path, field), why);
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
        let users = parts("to_user");
        let departments = parts("to_party");
        let tags = parts("to_tag");
        if [&users, &departments, &tags].into_iter().flatten().any(|it| it.contains("{{")) {
            return Err("recipients from a template are not supported: name them");
        }
        let users: Vec<&str> = users.iter().map(|it| it.trim_start_matches('@')).collect();
        let numbers = |texts: &[String]| -> Result<Vec<u32>, &'static str> {
            let numbers = texts.iter().map(|text| text.parse::<u32>());
            numbers.collect::<Result<_, _>>().map_err(|_| "`to_party` and `to_tag` must be numbers")
        };
        let departments = numbers(&departments)?;
        let tags = numbers(&tags)?;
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

    /// Reports the fields that were not imported.
    fn report_other_fields(&mut self, kind: &str) {
        let mut wording = Vec::new();
        let is_pager = kind == "pagerduty";
        for (field, value) in
            self.fields.iter().filter(|it| is_set(it.1) && !self.imported.contains(it.0))
        {
            let why = if !WORDING.split(' ').any(|it| it == field) {
                "it may decide who is notified, or how urgently: remove it to import the channel without it"
            } else if is_chat(kind) && has_mention(&value.to_string()) {
                "a mention in a text: remove it here, and set `mention` of the channel after the import"
            } else {
                wording.push(field.as_str());
                continue;
            };
            self.reader.left_out(&child_path(self.path, field), why);
        }
        if !wording.is_empty() {
            let advice = if is_pager { ": check PagerDuty's rules that read these" } else { "" };
            let fields = wording.join(", ");
            self.reader.note(
                self.path,
                format!("not imported: {fields}; Watchkeep writes its own text{advice}"),
            );
        }
    }
}

/// Whether a line, or a value written as JSON, mentions a person or a group in the markup of any chat.
pub(crate) fn has_mention(json: &str) -> bool {
    let is_name = |rest: &str| {
        let is_html = ["DOCTYPE", "doctype", "font-face", "import ", "media "]
            .iter()
            .any(|it| rest.starts_with(it));
        !is_html && rest.starts_with(|c: char| c.is_alphabetic() || c == '{')
    };
    ["<@", "<at>", "tg://user", "@here", "@channel", "@everyone"].iter().any(|it| json.contains(it))
        || ["<!", " @", "\"@", "\\n@"].iter().any(|it| json.split(it).skip(1).any(is_name))
}

/// Whether a configuration loads template files, and has a chat in which their mentions would count.
pub(crate) fn has_chat_templates(config: &Raw) -> bool {
    let mut chats = SERVICES.iter().filter(|it| is_chat(it.kind));
    !list(config, "templates").is_empty()
        && chats
            .any(|chat| list(config, "receivers").iter().any(|it| !list(it, chat.list).is_empty()))
}

fn is_chat(kind: &str) -> bool {
    !["pagerduty", "wecom-app"].contains(&kind)
}

/// Adds PagerDuty's severity if it is a constant, a label, or a label with a default.
fn add_severity(text: &str, spec: &mut Value) -> Option<()> {
    let words = text.split(|c: char| c.is_whitespace() || "{}()|\"-".contains(c));
    let words: Vec<&str> = words.filter(|it| !["", "toLower"].contains(it)).collect();
    let (label, constant) = match words[..] {
        [constant] if !text.contains("{{") => (None, Some(constant)),
        [label] | ["index", ".Alerts", "0", label] => (Some(label), None),
        ["or", label, constant] | ["with", label, ".", "else", constant, "end"] => {
            (Some(label), Some(constant))
        }
        ["if", test, label, "else", constant, "end"] if test == label => {
            (Some(label), Some(constant))
        }
        _ => return None,
    };
    if let Some(label) = label {
        spec["severity_label"] =
            label.split_once("Labels.").filter(|it| is_label_name(it.1))?.1.into();
    }
    if let Some(constant) = constant {
        spec["severity"] = is_label_name(constant).then(|| constant.to_lowercase())?.into();
    }
    Some(())
}
