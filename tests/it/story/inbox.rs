//! The servers behind the channels, and what has arrived there as the judge's messages.

use super::rules;
use crate::harness::network::SERVER;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_demo::inbox::{Inbox, Message as Webhook, Mode};
use watchkeep_story::{EndReason, Message, Ms, Receiver, Status, Subject};

/// One of these labels of an alert ends in the name of its monitor.
pub const MONITOR_LABELS: [&str; 3] = [rules::LABEL, "exporter", "instance"];

/// One for each channel, so that it can fail alone.
pub struct Inboxes(BTreeMap<Receiver, Inbox>);

impl Inboxes {
    pub async fn start() -> Self {
        let mut inboxes = BTreeMap::new();
        let address = format!("{SERVER}:0").parse().unwrap();
        for receiver in Receiver::all() {
            inboxes.insert(receiver, Inbox::start(address).await.unwrap());
        }
        Self(inboxes)
    }

    pub fn addresses(&self) -> Vec<String> {
        self.0.values().map(|it| it.addr.to_string()).collect()
    }

    pub fn url(&self, receiver: Receiver) -> String {
        format!("{}/hook/{}", self.0[&receiver].url(), receiver.name())
    }

    pub fn respond_with(&self, receiver: Receiver, status: u16) {
        self.0[&receiver].set_mode(Mode { status, delay_ms: 0 });
    }

    pub fn webhooks(&self) -> Vec<Webhook> {
        let mut all: Vec<_> = self.0.values().flat_map(|it| it.messages(0)).collect();
        all.sort_by_key(|it| it.at);
        all
    }

    /// `start` is the Unix time of the story's time 0.
    pub fn read(&self, start: Ms) -> Vec<Message> {
        self.webhooks().iter().flat_map(|hook| messages(hook, start)).collect()
    }
}

fn messages(hook: &Webhook, start: Ms) -> Vec<Message> {
    let at = hook.at.0.saturating_sub(start);
    let receiver = Receiver::named(&hook.receiver).unwrap();
    let message = |alert: &Value| {
        let subject = subject(&alert["labels"])?;
        let status = match (alert["status"].as_str(), alert["endReason"].as_str()) {
            (Some("firing"), _) => Status::Firing,
            (_, None) => Status::Resolved(EndReason::Recovered),
            (_, Some(reason)) => Status::Resolved(EndReason::parse(reason).unwrap()),
        };
        Some(Message {
            at,
            receiver,
            subject,
            episode: alert["episode"].as_u64().unwrap_or(0),
            status,
        })
    };
    let alerts = hook.body["data"]["alerts"].as_array().into_iter().flatten();
    alerts.filter_map(message).collect()
}

/// `None` for what is about the disks, memory and load of the machine that runs the test, and for what
/// the packs say of the sources of rules.
pub fn subject(labels: &Value) -> Option<Subject> {
    let label = |name: &str| labels[name].as_str().unwrap_or_default();
    let index =
        |name: &str| name.rsplit('/').next()?.strip_prefix('m')?.split('-').next()?.parse().ok();
    let revision = label("revision").parse().unwrap_or(0);
    let monitor = MONITOR_LABELS.into_iter().find_map(|name| index(label(name)));
    Some(match (label("alertname"), monitor) {
        ("WebsiteDown" | "CheckCritical" | "JobFailed", Some(monitor)) => {
            Subject::Monitor { monitor, revision }
        }
        (_, Some(monitor)) if !label(rules::LABEL).is_empty() => {
            Subject::Monitor { monitor, revision }
        }
        ("EndpointDown" | "ProbeFails" | "SenderRefused", _) => return None,
        ("DependencyDown", Some(parent)) => Subject::Dependency { parent },
        ("WatchkeepDiskFilling", _) => return None,
        ("WatchkeepTargetOverLimit", _) if label("project") == super::flood::PROJECT => {
            return None;
        }
        // The tests in `damage` count these notices.
        (name, _) if name.contains(" has repaired ") => return None,
        (name, _) if name.starts_with("Host") && name != "HostDown" => return None,
        (name, _) => Subject::Watchkeep(format!("{name} {}", label("instance"))),
    })
}
