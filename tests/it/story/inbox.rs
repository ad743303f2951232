//! Reads the webhooks that have arrived as the judge's messages.

use serde_json::Value;
use watchkeep_demo::inbox::Inbox;
use watchkeep_story::{EndReason, Message, Ms, Project, Receiver, Status, Subject};

/// The names of the receivers.
pub fn receivers() -> impl Iterator<Item = (String, Receiver)> {
    let of_project = |it: Project| {
        [
            (it.name().to_owned(), Receiver::Team(it)),
            (format!("{}-step", it.name()), Receiver::Escalation(it)),
        ]
    };
    Project::ALL.into_iter().flat_map(of_project).chain([("admins".to_owned(), Receiver::Admins)])
}

/// `start` is the Unix time of the story's time 0.
pub fn read(inbox: &Inbox, start: Ms) -> Vec<Message> {
    let mut messages = Vec::new();
    for hook in inbox.messages(0) {
        let (_, receiver) = receivers().find(|(name, _)| *name == hook.receiver).unwrap();
        for alert in hook.body["data"]["alerts"].as_array().into_iter().flatten() {
            let Some(subject) = subject(&alert["labels"]) else { continue };
            let status = match (alert["status"].as_str(), alert["endReason"].as_str()) {
                (Some("firing"), _) => Status::Firing,
                (_, None) => Status::Resolved(EndReason::Recovered),
                (_, Some(reason)) => Status::Resolved(EndReason::parse(reason).unwrap()),
            };
            messages.push(Message {
                at: hook.at.0.saturating_sub(start),
                receiver,
                subject,
                status,
            });
        }
    }
    messages
}

/// `None` for what is about the disks, memory and load of the machine that runs the test.
pub fn subject(labels: &Value) -> Option<Subject> {
    let label = |name: &str| labels[name].as_str().unwrap_or_default();
    let index = |name: &str| {
        name.rsplit('/').next()?.strip_prefix('m')?.trim_end_matches("-step").parse().ok()
    };
    let revision = label("revision").parse().unwrap_or(0);
    Some(
        match (label("alertname"), index(label("exporter")).or_else(|| index(label("instance")))) {
            ("WebsiteDown" | "CheckCritical" | "JobFailed", Some(monitor)) => {
                Subject::Monitor { monitor, revision }
            }
            ("DependencyDown", Some(parent)) => Subject::Dependency { parent },
            ("WatchkeepDiskFilling", _) => return None,
            (name, _) if name.starts_with("Host") && name != "HostDown" => return None,
            (name, _) => Subject::Watchkeep(format!("{name} {}", label("instance"))),
        },
    )
}
