//! The stages that can stop between a rule and people, and the texts of their warnings.

use serde::{Deserialize, Serialize};
use watchkeep_model::{language::Language, shard::RULE};
use watchkeep_text::t;

/// A stage that has stopped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "stage", rename_all = "snake_case")]
pub(super) enum Failure {
    /// No Prometheus of a shard evaluates its rules, or none reaches an Alertmanager.
    Prometheus {
        /// The component's name.
        component: String,
        /// Names of the nodes where it should run.
        nodes: Vec<String>,
    },
    /// No Alertmanager sends anything.
    Alertmanager,
    /// Messages are due, but none is being sent.
    Queue,
    /// No name can be resolved.
    Names {
        /// The channels that need DNS.
        channels: Vec<String>,
    },
    /// The endpoint of some channels accepts no connection.
    Channel {
        /// `host:port`
        #[serde(rename = "end")]
        endpoint: String,
        /// The channels that use it.
        channels: Vec<String>,
    },
    /// Critical alerts wait for a channel that does not accept them.
    Late {
        channel: String,
        /// The channel's display name.
        title: String,
    },
    /// A node reaches too few of the others.
    Nodes {
        from: String,
        /// Names of those that it does not reach.
        to: Vec<String>,
    },
}

/// The text of a warning.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct WarningText {
    /// What is wrong, or that it has recovered.
    pub(super) summary: String,
    /// The consequences, and what to do; empty for a recovery.
    pub(super) description: String,
}

impl Failure {
    /// Identifies a failure across checks and nodes.
    pub(super) fn key(&self) -> String {
        match self {
            Self::Prometheus { component, .. } => component.clone(),
            Self::Channel { endpoint, .. } => format!("{}{endpoint}", Self::CHANNEL),
            Self::Alertmanager => "alertmanager".to_owned(),
            Self::Queue => "queue".to_owned(),
            Self::Names { .. } => "dns".to_owned(),
            Self::Late { channel, .. } => Self::late(channel),
            Self::Nodes { .. } => "nodes".to_owned(),
        }
    }

    /// The prefix of the keys of unreachable endpoints.
    pub(super) const CHANNEL: &str = "channel/";

    /// The key for one channel's overdue alerts. It is per channel, so that one warning does not hide another.
    pub(super) fn late(channel: &str) -> String {
        format!("late/{channel}")
    }

    /// The value of the label `stage`.
    pub(super) const fn stage(&self) -> &'static str {
        match self {
            Self::Prometheus { .. } => "prometheus",
            Self::Alertmanager => "alertmanager",
            Self::Queue => "queue",
            Self::Names { .. } => "dns",
            Self::Channel { .. } => "channel",
            Self::Late { .. } => "late",
            Self::Nodes { .. } => "nodes",
        }
    }

    /// One unreachable service is only a warning, since other channels still work.
    pub(super) const fn severity(&self) -> &'static str {
        match self {
            Self::Channel { .. } => "warning",
            _ => "critical",
        }
    }

    /// The text of the warning, or of its recovery if `is_over`.
    pub(super) fn text(&self, language: Language, is_over: bool) -> WarningText {
        if is_over {
            WarningText { summary: self.recovery(language), description: String::new() }
        } else {
            WarningText { summary: self.summary(language), description: self.advice(language) }
        }
    }

    fn summary(&self, language: Language) -> String {
        match self {
            Self::Prometheus { component, .. } if component == RULE => {
                t!(language, heartbeat.rules).to_owned()
            }
            Self::Prometheus { .. } => t!(language, heartbeat.prometheus).to_owned(),
            Self::Alertmanager => t!(language, heartbeat.alertmanager).to_owned(),
            Self::Queue => t!(language, heartbeat.queue).to_owned(),
            Self::Names { .. } => t!(language, heartbeat.dns).to_owned(),
            Self::Channel { channels, .. } => {
                t!(language, heartbeat.channel, channels = all_of(language, channels))
            }
            Self::Late { title, .. } => t!(language, heartbeat.late, title),
            Self::Nodes { from, to } => {
                t!(language, heartbeat.nodes, from, to = all_of(language, to))
            }
        }
    }

    fn advice(&self, language: Language) -> String {
        match self {
            Self::Prometheus { component, nodes } if component == RULE => {
                t!(language, heartbeat.rules_advice, component, nodes = any_of(language, nodes))
            }
            Self::Prometheus { component, nodes } => t!(
                language,
                heartbeat.prometheus_advice,
                component,
                nodes = all_of(language, nodes)
            ),
            Self::Alertmanager => t!(language, heartbeat.alertmanager_advice).to_owned(),
            Self::Queue => t!(language, heartbeat.queue_advice).to_owned(),
            Self::Names { channels } => {
                t!(language, heartbeat.dns_advice, channels = all_of(language, channels))
            }
            Self::Channel { .. } => t!(language, heartbeat.channel_advice).to_owned(),
            Self::Late { .. } => t!(language, heartbeat.late_advice).to_owned(),
            Self::Nodes { .. } => t!(language, heartbeat.nodes_advice).to_owned(),
        }
    }

    fn recovery(&self, language: Language) -> String {
        match self {
            Self::Prometheus { component, .. } if component == RULE => {
                t!(language, heartbeat.rules_over).to_owned()
            }
            Self::Prometheus { .. } => t!(language, heartbeat.prometheus_over).to_owned(),
            Self::Alertmanager => t!(language, heartbeat.alertmanager_over).to_owned(),
            Self::Queue => t!(language, heartbeat.queue_over).to_owned(),
            Self::Names { .. } => t!(language, heartbeat.dns_over).to_owned(),
            Self::Channel { channels, .. } => {
                t!(language, heartbeat.channel_over, channels = all_of(language, channels))
            }
            Self::Late { title, .. } => t!(language, heartbeat.late_over, title),
            Self::Nodes { from, .. } => t!(language, heartbeat.nodes_over, from),
        }
    }
}

/// The most names that are listed.
const MAX_LISTED: usize = 5;

/// `a, b and c`
fn all_of(language: Language, names: &[String]) -> String {
    list(names, t!(language, common.name_separator), t!(language, common.and))
}

/// `a or b or c`
fn any_of(language: Language, names: &[String]) -> String {
    list(names, t!(language, common.or), t!(language, common.or))
}

/// A long list is cut off.
fn list(names: &[String], comma: &str, and: &str) -> String {
    match names {
        [] => "?".to_owned(),
        [only] => only.clone(),
        [first @ .., last] if names.len() <= MAX_LISTED => {
            format!("{}{and}{last}", first.join(comma))
        }
        many => format!("{} … ({})", many[..MAX_LISTED].join(comma), many.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(names: &[&str]) -> Vec<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    fn all() -> Vec<Failure> {
        let nodes = names(&["vm1", "vm2"]);
        let channels = names(&["chat"]);
        vec![
            Failure::Prometheus { component: "prometheus".into(), nodes: nodes.clone() },
            Failure::Alertmanager,
            Failure::Queue,
            Failure::Names { channels: channels.clone() },
            Failure::Channel { endpoint: "chat.example:443".into(), channels },
            Failure::Late { channel: "shop-chat".into(), title: "chat".into() },
            Failure::Nodes { from: "vm3".into(), to: nodes },
        ]
    }

    #[test]
    fn every_stage_has_a_warning_and_a_recovery_in_both_languages() {
        let words = ["Prometheus", "Alertmanager", "queue", "DNS", "chat", "chat", "vm3"];
        for (failure, word) in all().iter().zip(words) {
            for language in [Language::En, Language::Zh] {
                let begun = failure.text(language, false);
                let over = failure.text(language, true);
                assert_ne!(begun.summary, over.summary);
                assert!(!begun.description.is_empty() && over.description.is_empty());
                let named = begun.summary.contains(word) || word == "queue";
                assert!(named, "{}", begun.summary);
                // The address may come from a secret.
                assert!(!begun.summary.contains(":443") && !begun.description.contains(":443"));
            }
        }
    }

    #[test]
    fn failures_survive_a_json_round_trip() {
        for failure in all() {
            let text = serde_json::to_string(&failure).unwrap();
            assert_eq!(serde_json::from_str::<Failure>(&text).unwrap(), failure);
        }
    }

    #[test]
    fn a_long_list_shows_the_first_names_and_the_count() {
        assert_eq!(all_of(Language::En, &names(&["a", "b", "c"])), "a, b and c");
        assert_eq!(all_of(Language::Zh, &names(&["a", "b"])), "a、b");
        assert_eq!(all_of(Language::En, &names(&["a"; 9])), "a, a, a, a, a … (9)");
    }
}
