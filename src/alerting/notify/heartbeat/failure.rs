//! The stages that can stop between a rule and people, and the texts of their warnings.

use serde::{Deserialize, Serialize};
use watchkeep_model::{language::Language, shard::RULE};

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
        match (language, is_over) {
            (Language::En, true) => {
                WarningText { summary: self.recovery_en(), description: String::new() }
            }
            (Language::Zh, true) => {
                WarningText { summary: self.recovery_zh(), description: String::new() }
            }
            (Language::En, false) => self.warning_en(),
            (Language::Zh, false) => self.warning_zh(),
        }
    }

    fn warning_en(&self) -> WarningText {
        let (summary, description) = match self {
            Self::Prometheus { component, nodes } if component == RULE => (
                "Rules across targets are not evaluated: their alerts neither fire nor resolve".to_owned(),
                format!(
                    "They need every shard, and {RULE} on {}. `watchkeep status` and `watchkeep logs \
                     {RULE}` say what is missing.",
                    list(nodes, " or ")
                ),
            ),
            Self::Prometheus { component, nodes } => (
                "Prometheus does not evaluate rules: no alert can fire".to_owned(),
                format!(
                    "{component} should run on {}. `watchkeep status` and `watchkeep logs \
                     {component}` say what is wrong with it.",
                    list(nodes, " and ")
                ),
            ),
            Self::Alertmanager => (
                "Alertmanager does not send alerts: nobody is notified of what fires".to_owned(),
                "`watchkeep status` and `watchkeep logs alertmanager` say what is wrong with it. \
                 The portal shows what Prometheus finds."
                    .to_owned(),
            ),
            Self::Queue => (
                "The queue of notifications does not move: they are kept, but not sent".to_owned(),
                "`watchkeep logs watchkeep` says why. They go out once it moves again.".to_owned(),
            ),
            Self::Names { channels } => (
                "Names cannot be resolved (DNS): notifications do not go out".to_owned(),
                format!("This concerns {}. Check the name servers.", list(channels, " and ")),
            ),
            Self::Channel { channels, .. } => (
                format!("{} cannot be reached: nothing goes out there", list(channels, " and ")),
                "Nobody accepts a connection where it leads. Check the service and the network on \
                 the way to it; messages are sent again for up to a day, or until another channel \
                 takes over."
                    .to_owned(),
            ),
            Self::Late { title, .. } => (
                format!("A critical alert is not getting through to {title}"),
                "It has waited for more than two minutes; `watchkeep receipts` says why. It is sent \
                 again for up to a day, or until another channel takes over."
                    .to_owned(),
            ),
            Self::Nodes { from, to } => (
                format!("Node {from} does not reach {}", list(to, " and ")),
                "Too few nodes reach each other: alerts of this node come from itself alone, and \
                 nothing can be changed here. Check the network between the nodes."
                    .to_owned(),
            ),
        };
        WarningText { summary, description }
    }

    fn recovery_en(&self) -> String {
        match self {
            Self::Prometheus { component, .. } if component == RULE => {
                "Rules across targets are evaluated again".to_owned()
            }
            Self::Prometheus { .. } => "Prometheus evaluates rules again".to_owned(),
            Self::Alertmanager => "Alertmanager sends alerts again".to_owned(),
            Self::Queue => "The queue of notifications moves again".to_owned(),
            Self::Names { .. } => "Names can be resolved again (DNS)".to_owned(),
            Self::Channel { channels, .. } => {
                format!("{} can be reached again", list(channels, " and "))
            }
            // The waiting alerts may have been sent over a fallback.
            Self::Late { title, .. } => format!("No critical alert waits for {title} any more"),
            Self::Nodes { from, .. } => format!("Node {from} reaches the others again"),
        }
    }

    fn warning_zh(&self) -> WarningText {
        let (summary, description) = match self {
            Self::Prometheus { component, nodes } if component == RULE => (
                "跨目标的规则没有在评估，其告警既不会触发也不会恢复".to_owned(),
                format!(
                    "这些规则需要所有分片，以及 {} 上的 {RULE}。`watchkeep status` 和 `watchkeep logs {RULE}` \
                     会说明缺少什么。",
                    list(nodes, "、")
                ),
            ),
            Self::Prometheus { component, nodes } => (
                "Prometheus 没有在评估规则，不会触发任何告警".to_owned(),
                format!(
                    "{component} 应在 {} 上运行。`watchkeep status` 和 `watchkeep logs {component}` \
                     会说明原因。",
                    list(nodes, "、")
                ),
            ),
            Self::Alertmanager => (
                "Alertmanager 没有发送告警，触发的告警不会通知任何人".to_owned(),
                "`watchkeep status` 和 `watchkeep logs alertmanager` 会说明原因。Prometheus \
                 发现的问题仍可在门户中查看。"
                    .to_owned(),
            ),
            Self::Queue => (
                "通知队列停滞：通知已保存，但没有发出".to_owned(),
                "`watchkeep logs watchkeep` 会说明原因。队列恢复后，通知会照常发出。".to_owned(),
            ),
            Self::Names { channels } => (
                "无法解析域名（DNS），通知发不出去".to_owned(),
                format!("受影响的通知渠道：{}。请检查 DNS 服务器。", list(channels, "、")),
            ),
            Self::Channel { channels, .. } => (
                format!("无法连接 {}，经由它的通知发不出去", list(channels, "、")),
                "对方不接受连接。请检查该服务以及到它的网络；一天内会继续重试，有备用渠道时会改由备用渠道发送。"
                    .to_owned(),
            ),
            Self::Late { title, .. } => (
                format!("严重告警未能送达 {title}"),
                "告警已等待两分钟以上，`watchkeep receipts` 会说明原因。一天内会继续重试，有备用渠道时会改由备用渠道发送。"
                    .to_owned(),
            ),
            Self::Nodes { from, to } => (
                format!("节点 {from} 无法连接 {}", list(to, "、")),
                "能互相连接的节点不足半数：该节点只能自行发出告警，也无法在上面修改配置。请检查节点之间的网络。"
                    .to_owned(),
            ),
        };
        WarningText { summary, description }
    }

    fn recovery_zh(&self) -> String {
        match self {
            Self::Prometheus { component, .. } if component == RULE => {
                "跨目标的规则已恢复评估".to_owned()
            }
            Self::Prometheus { .. } => "Prometheus 已恢复评估规则".to_owned(),
            Self::Alertmanager => "Alertmanager 已恢复发送告警".to_owned(),
            Self::Queue => "通知队列已恢复".to_owned(),
            Self::Names { .. } => "域名解析（DNS）已恢复".to_owned(),
            Self::Channel { channels, .. } => format!("已能重新连接 {}", list(channels, "、")),
            Self::Late { title, .. } => format!("已没有严重告警在等待送达 {title}"),
            Self::Nodes { from, .. } => format!("节点 {from} 已能重新连接其他节点"),
        }
    }
}

/// The most names that are listed.
const MAX_LISTED: usize = 5;

/// `a, b and c`; a long list is cut off.
fn list(names: &[String], and: &str) -> String {
    let comma = if and == " and " { ", " } else { and };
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
        let (nodes, channels) = (names(&["vm1", "vm2"]), names(&["chat"]));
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
        assert_eq!(list(&names(&["a", "b", "c"]), " and "), "a, b and c");
        assert_eq!(list(&names(&["a", "b"]), "、"), "a、b");
        assert_eq!(list(&names(&["a"; 9]), " and "), "a, a, a, a, a … (9)");
    }
}
