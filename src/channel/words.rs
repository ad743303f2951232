//! What messages say in each language. Names, labels and texts of alerts stay as they are.

use super::{
    links::LinkTarget,
    script::{Script, plain, utf16},
    times,
};
use crate::{
    alert::Status,
    message::{AlertView, Notification},
};
use watchkeep_model::language::Language;

/// Longest severity or name of somebody that is said, in characters.
const BRIEF: usize = 40;

const PLAIN: Script = Script { put: plain, size: utf16 };

/// What a note counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Counts {
    /// Alerts that have no room.
    Hidden,
    /// Notifications that are part of this one.
    Merged,
    /// Alerts that Alertmanager left out.
    LeftOut,
}

/// Of an alert, or the title of a message.
pub(super) fn name(alert: &AlertView, language: Language) -> &str {
    let named = alert.labels.get("alertname").map(String::as_str);
    named.filter(|name| !name.trim().is_empty()).unwrap_or(match language {
        Language::En => "alert",
        Language::Zh => "告警",
    })
}

/// Begins the subject of a mail that somebody asked for.
pub(super) const fn test(language: Language) -> &'static str {
    match language {
        Language::En => "[test] ",
        Language::Zh => "[测试] ",
    }
}

/// Of an alert, or of all of them.
pub(super) const fn status(language: Language, status: Status) -> &'static str {
    match (language, status) {
        (Language::En, Status::Firing) => "FIRING",
        (Language::En, Status::Resolved) => "RESOLVED",
        (Language::Zh, Status::Firing) => "告警中",
        (Language::Zh, Status::Resolved) => "已恢复",
    }
}

/// Whether any of the alerts fires; `None` where there are only messages of programs.
pub(super) fn standing(data: &Notification) -> Option<Status> {
    data.alerts.iter().filter(|alert| !alert.ours.is_message).map(|alert| alert.status).min()
}

/// In place of the state of an alert.
pub(super) const fn message(language: Language) -> &'static str {
    match language {
        Language::En => "MESSAGE",
        Language::Zh => "消息",
    }
}

/// `FIRING: 2 alerts for ops (cluster lab)`; of a message that stands alone its title.
pub(super) fn headline(language: Language, data: &Notification) -> String {
    let (to, cluster) = (&data.receiver, &data.cluster);
    match (language, data.test, data.alerts.as_slice()) {
        (Language::En, true, _) => {
            return format!("TEST: this is a test message to {to}; no alert is firing");
        }
        (Language::Zh, true, _) => return format!("测试：有人请求向 {to} 发送消息，并没有告警"),
        (_, false, [only]) if only.ours.is_message => return name(only, language).to_owned(),
        _ => {}
    }
    let n_messages = data.alerts.iter().filter(|alert| alert.ours.is_message).count();
    let n_alerts = data.alerts.len() - n_messages;
    let counted =
        [(n_alerts, alerts(language, n_alerts)), (n_messages, messages(language, n_messages))];
    let counted = counted.into_iter().filter(|(n, _)| *n > 0).map(|(_, text)| text);
    let counted = counted.collect::<Vec<_>>().join(comma(language));
    let word = standing(data).map(|it| status(language, it));
    match language {
        Language::En => {
            let word = word.map(|word| format!("{word}: ")).unwrap_or_default();
            format!("{word}{counted} for {to} (cluster {cluster})")
        }
        Language::Zh => {
            let word = word.map(|word| format!("{word}：")).unwrap_or_default();
            format!("{word}{counted}，接收者 {to}（集群 {cluster}）")
        }
    }
}

fn alerts(language: Language, n: usize) -> String {
    match (language, n) {
        (Language::En, 1) => "1 alert".to_owned(),
        (Language::En, n) => format!("{n} alerts"),
        (Language::Zh, n) => format!("{n} 条告警"),
    }
}

fn messages(language: Language, n: usize) -> String {
    match (language, n) {
        (Language::En, 1) => "1 message".to_owned(),
        (Language::En, n) => format!("{n} messages"),
        (Language::Zh, n) => format!("{n} 条消息"),
    }
}

const fn comma(language: Language) -> &'static str {
    match language {
        Language::En => ", ",
        Language::Zh => "，",
    }
}

/// What is not shown one by one.
pub(super) fn note(language: Language, counted: Counts, n: u64) -> String {
    match (language, counted) {
        (Language::En, Counts::Hidden) => format!("{n} more alerts are not shown"),
        (Language::Zh, Counts::Hidden) => format!("另有 {n} 条告警未在此列出"),
        (Language::En, Counts::Merged) => {
            format!("{n} further notifications were merged into this one")
        }
        (Language::Zh, Counts::Merged) => format!("另有 {n} 条通知已并入本条"),
        (Language::En, Counts::LeftOut) => format!("{n} alerts were left out by Alertmanager"),
        (Language::Zh, Counts::LeftOut) => format!("Alertmanager 省略了 {n} 条告警"),
    }
}

/// Says that the sending node is on its own.
pub(super) const fn local(language: Language) -> &'static str {
    match language {
        Language::En => "sent by a node that could not reach the others",
        Language::Zh => "由一个无法联系其他节点的节点发送",
    }
}

/// `FIRING, critical, since T, over at T, Ann Li is handling it`, and of a message who sent it and when.
pub(super) fn line(language: Language, first: &[&str], alert: &AlertView) -> String {
    let label = |name| alert.labels.get(name).map(|text| PLAIN.cut(text, BRIEF));
    let mut parts: Vec<String> = first.iter().map(|&part| part.to_owned()).collect();
    let place = alert.ours.place.as_ref();
    let began = times::second(alert.starts_at, language, place);
    if alert.ours.is_message {
        parts.extend(label("sender"));
        parts.push(began);
    } else {
        let (since, over) = match language {
            Language::En => ("since", "over at"),
            Language::Zh => ("开始于", "结束于"),
        };
        parts.extend(label("severity"));
        parts.push(format!("{since} {began}"));
        let ended = alert.ends_at.map(|at| times::second(at, language, place));
        parts.extend(ended.map(|ended| format!("{over} {ended}")));
        parts.extend(handled(language, alert));
    }
    list(language, parts)
}

/// Those that say something, with commas.
pub(super) fn list(language: Language, parts: impl IntoIterator<Item = String>) -> String {
    let said = parts.into_iter().filter(|part| !part.is_empty());
    said.collect::<Vec<_>>().join(comma(language))
}

/// Says who has the alert.
pub(super) fn handled(language: Language, alert: &AlertView) -> Option<String> {
    let name = PLAIN.cut(alert.ours.acknowledged_by.as_deref()?, BRIEF);
    Some(match language {
        Language::En => format!("{name} is handling it"),
        Language::Zh => format!("{name} 正在处理"),
    })
}

/// What an alert has reached, and what its rule allows.
pub(super) fn measured(language: Language, value: &str, threshold: &str) -> String {
    match language {
        Language::En => format!("value {value}, threshold {threshold}"),
        Language::Zh => format!("当前值 {value}，阈值 {threshold}"),
    }
}

/// Before the labels.
pub(super) const fn labels(language: Language) -> &'static str {
    match language {
        Language::En => "labels: ",
        Language::Zh => "标签：",
    }
}

/// For whoever does not see the picture of a graph.
pub(super) const fn picture(language: Language) -> &'static str {
    match language {
        Language::En => "Graph of the last hour",
        Language::Zh => "最近一小时的图表",
    }
}

/// Names a link.
pub(super) const fn link(language: Language, leads: LinkTarget) -> &'static str {
    match (language, leads) {
        (Language::En, LinkTarget::Acknowledge) => "Acknowledge",
        (Language::En, LinkTarget::Page) => "Details",
        (Language::En, LinkTarget::Graph) => "Graph",
        (Language::En, LinkTarget::List) => "All alerts",
        (Language::En, LinkTarget::Elsewhere) => "Open link",
        (Language::Zh, LinkTarget::Acknowledge) => "确认",
        (Language::Zh, LinkTarget::Page) => "详情",
        (Language::Zh, LinkTarget::Graph) => "图表",
        (Language::Zh, LinkTarget::List) => "全部告警",
        (Language::Zh, LinkTarget::Elsewhere) => "打开链接",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message, pushed};
    use watchkeep_model::UnixMs;

    #[test]
    fn a_message_of_a_program_is_no_alert() {
        let said = |alerts| headline(Language::En, &message(alerts).data);
        let backup = || pushed("Backup done", "12 GB");
        let mut over = alert("DiskFull", "critical");
        over.status = Status::Resolved;
        assert_eq!(said(vec![backup()]), "Backup done");
        assert_eq!(said(vec![backup(), backup()]), "2 messages for ops (cluster lab)");
        let both = said(vec![backup(), over]);
        assert_eq!(both, "RESOLVED: 1 alert, 1 message for ops (cluster lab)");
        let mixed = message(vec![backup(), alert("DiskFull", ""), alert("NodeDown", "")]);
        let wanted = "告警中：2 条告警，1 条消息，接收者 ops（集群 lab）";
        assert_eq!(headline(Language::Zh, &mixed.data), wanted);
        let about = line(Language::En, &[], &backup());
        assert_eq!(about, "token/backup, 2023-11-14 22:13:20 UTC");
    }

    #[test]
    fn whoever_has_an_alert_is_named_after_its_times() {
        let mut alert = alert("DiskFull", "critical");
        alert.ours.acknowledged_by = Some("Ann Li".to_owned());
        let said = line(Language::En, &["FIRING"], &alert);
        let wanted = "FIRING, critical, since 2023-11-14 22:13:20 UTC, Ann Li is handling it";
        assert_eq!(said, wanted);
        alert.ends_at = Some(UnixMs(1_700_000_060_000));
        alert.ours.acknowledged_by = None;
        let said = line(Language::Zh, &[], &alert);
        let wanted = "critical，开始于 2023-11-15 06:13:20 UTC+8，结束于 2023-11-15 06:14:20 UTC+8";
        assert_eq!(said, wanted);
    }
}
