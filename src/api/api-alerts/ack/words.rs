//! The texts of the acknowledgement page, in each language.

use watchkeep_model::language::Language;

/// The texts without parameters.
pub(super) struct Words {
    pub(super) take: &'static str,
    pub(super) take_over: &'static str,
    pub(super) nobody: &'static str,
    pub(super) yours: &'static str,
    pub(super) silence: &'static str,
    pub(super) hour: &'static str,
    pub(super) four_hours: &'static str,
    pub(super) tomorrow: &'static str,
    pub(super) portal: &'static str,
    pub(super) over: &'static str,
    pub(super) over_more: &'static str,
    pub(super) unknown: &'static str,
    pub(super) unknown_more: &'static str,
    pub(super) not_now: &'static str,
    pub(super) not_now_more: &'static str,
}

pub(super) const fn words(language: Language) -> &'static Words {
    match language {
        Language::En => &Words {
            take: "Acknowledge",
            take_over: "Take over",
            nobody: "Nobody is handling this alert yet.",
            yours: "You are handling this alert. Nobody is notified again until it is resolved.",
            silence: "Silence this alert",
            hour: "1 hour",
            four_hours: "4 hours",
            tomorrow: "Until tomorrow",
            portal: "Open in the portal",
            over: "This alert is resolved",
            over_more: "There is nothing left to do.",
            unknown: "This link is not valid",
            unknown_more: "It may be incomplete: open it from the message again.",
            not_now: "This is not possible right now",
            not_now_more: "Try again in a moment.",
        },
        Language::Zh => &Words {
            take: "确认",
            take_over: "接手",
            nobody: "还没有人处理。",
            yours: "由你处理。恢复之前不会再重复通知任何人。",
            silence: "静默此告警",
            hour: "1 小时",
            four_hours: "4 小时",
            tomorrow: "到明天",
            portal: "在门户中打开",
            over: "此告警已恢复",
            over_more: "这里没有需要做的事了。",
            unknown: "此链接无效",
            unknown_more: "链接可能不完整：请从消息中重新打开。",
            not_now: "现在无法完成",
            not_now_more: "请稍后再试。",
        },
    }
}

/// Somebody else holds the alert.
pub(super) fn held_by_other(language: Language, name: &str) -> String {
    match language {
        Language::En => format!("{name} is handling this alert."),
        Language::Zh => format!("{name} 正在处理。"),
    }
}

pub(super) fn silenced(language: Language, until: &str) -> String {
    match language {
        Language::En => format!("Silenced until {until}."),
        Language::Zh => format!("已静默至 {until}。"),
    }
}

/// The comment of a silence made from a link.
pub(super) fn silenced_by(language: Language, name: &str) -> String {
    match language {
        Language::En => format!("Silenced from a message by {name}"),
        Language::Zh => format!("{name} 从消息中静默"),
    }
}

/// Says in whose name the buttons act.
pub(super) fn for_whom(language: Language, name: &str) -> String {
    match language {
        Language::En => format!("On behalf of {name}, who received the message."),
        Language::Zh => format!("以收到消息的 {name} 的名义。"),
    }
}

pub(super) fn severity(language: Language, label: &str) -> &str {
    match (language, label) {
        (Language::Zh, "critical") => "严重",
        (Language::Zh, "warning") => "警告",
        (Language::Zh, "info") => "提示",
        _ => label,
    }
}

pub(super) fn since(language: Language, time: &str, lasted: &str) -> String {
    match language {
        Language::En => format!("Since {time}, {lasted}"),
        Language::Zh => format!("开始于 {time}，{lasted}"),
    }
}

pub(super) fn minutes(language: Language, n: u64) -> String {
    match (language, n) {
        (Language::En, 1) => "for 1 minute".to_owned(),
        (Language::En, n) => format!("for {n} minutes"),
        (Language::Zh, n) => format!("已持续 {n} 分钟"),
    }
}

pub(super) fn hours(language: Language, n: u64) -> String {
    match language {
        Language::En => format!("for {n} hours"),
        Language::Zh => format!("已持续 {n} 小时"),
    }
}

pub(super) fn days(language: Language, n: u64) -> String {
    match language {
        Language::En => format!("for {n} days"),
        Language::Zh => format!("已持续 {n} 天"),
    }
}
