//! The wording of messages in each language. Names, labels and texts of alerts are not translated.

use super::{
    links::LinkTarget,
    text_format::{TextFormat, plain, shorten, utf16},
    times,
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Escalation, Notification},
};
use watchkeep_model::{firing::EndReason, language::Language};

/// Longest severity or name of a person, in characters.
const MAX_NAME: usize = 40;

const PLAIN: TextFormat = TextFormat { escape: plain, size: utf16 };

/// The things that a note can count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Counts {
    /// Alerts that have no room.
    Hidden,
    /// Notifications that are part of this one.
    Merged,
    /// Alerts that Alertmanager left out.
    LeftOut,
}

/// The name of an alert, or the title of a pushed message.
pub(super) fn name(alert: &AlertView, language: Language) -> &str {
    let named = alert.labels.get("alertname").map(String::as_str);
    named.filter(|name| !name.trim().is_empty()).unwrap_or(match language {
        Language::En => "alert",
        Language::Zh => "告警",
    })
}

/// The subject prefix of a test mail.
pub(super) const fn test(language: Language) -> &'static str {
    match language {
        Language::En => "[test] ",
        Language::Zh => "[测试] ",
    }
}

/// Only a recovery is called resolved.
pub(super) fn status(language: Language, alert: &AlertView) -> &'static str {
    let (english, chinese) = match (alert.status, alert.extras.end_reason) {
        (Status::Firing, _) => ("FIRING", "告警中"),
        (Status::Resolved, Some(EndReason::Replaced)) => ("REPLACED", "已被替代"),
        (Status::Resolved, Some(EndReason::Changed)) => ("CHANGED", "规则已改"),
        (Status::Resolved, Some(EndReason::Removed)) => ("REMOVED", "已移除"),
        (Status::Resolved, Some(EndReason::Paused)) => ("PAUSED", "已暂停"),
        (Status::Resolved, Some(EndReason::Gone)) => ("GONE", "不再上报"),
        (Status::Resolved, Some(EndReason::Unmatched)) => ("UNMATCHED", "不再适用"),
        (Status::Resolved, Some(EndReason::Recovered) | None) => ("RESOLVED", "已恢复"),
    };
    if language == Language::Zh { chinese } else { english }
}

/// An explanation of the alert's state, where its status alone would mislead.
pub(super) fn explanation(language: Language, alert: &AlertView) -> Option<&'static str> {
    let (english, chinese) = match alert.ended_without_recovery() {
        Some(EndReason::Replaced) => {
            ("still failing, now with another severity or other labels", "故障仍在，级别或标签已变")
        }
        Some(EndReason::Changed) => {
            ("its rule, threshold or monitor was changed", "规则、阈值或监控项已修改")
        }
        Some(EndReason::Removed) => ("its monitor or rule was removed", "监控项或规则已删除"),
        Some(EndReason::Paused) => {
            ("its monitor was paused, and may still be failing", "监控项已暂停，故障可能仍在")
        }
        Some(EndReason::Gone) => {
            ("no longer reported, and may still be failing", "指标不再上报，故障可能仍在")
        }
        Some(EndReason::Unmatched) => (
            "its rule no longer applies, and it may still be failing",
            "规则不再适用，故障可能仍在",
        ),
        _ if alert.extras.no_data => ("no data from its source", "来源没有数据"),
        _ => return None,
    };
    Some(if language == Language::Zh { chinese } else { english })
}

/// The alert whose status represents the whole message; `None` if there are only pushed messages.
pub(super) fn leading_alert(data: &Notification) -> Option<&AlertView> {
    let alerts = data.alerts.iter().filter(|alert| !alert.extras.is_message);
    alerts.min_by_key(|alert| (alert.status, alert.extras.end_reason))
}

/// Shown in place of a state for a pushed message.
pub(super) const fn message(language: Language) -> &'static str {
    match language {
        Language::En => "MESSAGE",
        Language::Zh => "消息",
    }
}

/// Whether a receiver's name means anything to a reader. Generated ones do not, and a channel's test has none.
pub(super) fn is_readable(receiver: &str) -> bool {
    let generated = ["who.", "then.", "subscriber/"];
    !receiver.is_empty() && !generated.iter().any(|prefix| receiver.starts_with(prefix))
}

/// The headline of a test.
pub(super) fn test_headline(language: Language, to: &str) -> String {
    match language {
        Language::En if !is_readable(to) => {
            "TEST: this is a test message; no alert is firing".to_owned()
        }
        Language::Zh if !is_readable(to) => "测试：这是一条测试消息，并没有告警".to_owned(),
        Language::En => format!("TEST: this is a test message to {to}; no alert is firing"),
        Language::Zh => format!("测试：有人请求向 {to} 发送消息，并没有告警"),
    }
}

/// The label `severity`. In Chinese the usual values are translated.
pub(super) fn severity(language: Language, alert: &AlertView) -> Option<String> {
    let label = alert.labels.get("severity").filter(|label| !label.trim().is_empty())?;
    Some(match (language, Severity::of(&alert.labels)) {
        (Language::Zh, Severity::Critical) => "严重".to_owned(),
        (Language::Zh, Severity::Info) => "提示".to_owned(),
        (Language::Zh, Severity::Warning) if label == "warning" => "警告".to_owned(),
        _ => PLAIN.cut(label, MAX_NAME),
    })
}

/// The severity of an alert while it fires, and then `resolved`.
pub(super) fn state(language: Language, alert: &AlertView) -> String {
    let severity = severity(language, alert).filter(|_| alert.status == Status::Firing);
    severity.unwrap_or_else(|| status(language, alert).to_lowercase())
}

/// `DiskFull on db-1`; the name alone without hosts.
pub(super) fn on(language: Language, name: &str, hosts: &str) -> String {
    match language {
        _ if hosts.is_empty() => name.to_owned(),
        Language::En => format!("{name} on {hosts}"),
        Language::Zh => format!("{name}（{hosts}）"),
    }
}

/// `subject: text`, unless there is no text.
pub(super) fn with_text(language: Language, subject: &str, text: &str) -> String {
    match language {
        _ if text.is_empty() => subject.to_owned(),
        Language::En => format!("{subject}: {text}"),
        Language::Zh => format!("{subject}：{text}"),
    }
}

/// `text (remark)`, unless there is no remark.
pub(super) fn with_remark(language: Language, text: &str, remark: &str) -> String {
    match language {
        _ if remark.is_empty() => text.to_owned(),
        Language::En => format!("{text} ({remark})"),
        Language::Zh => format!("{text}（{remark}）"),
    }
}

/// Joins host names.
pub(super) fn names(language: Language, names: impl IntoIterator<Item = String>) -> String {
    let names: Vec<String> = names.into_iter().collect();
    names.join(if language == Language::Zh { "、" } else { ", " })
}

pub(super) const fn semicolon(language: Language) -> &'static str {
    match language {
        Language::En => "; ",
        Language::Zh => "；",
    }
}

pub(super) const fn escalated(language: Language) -> &'static str {
    match language {
        Language::En => "escalated",
        Language::Zh => "已升级",
    }
}

/// Says who did not answer, and for how long.
pub(super) fn not_acknowledged(language: Language, escalation: &Escalation) -> String {
    let who: Vec<String> =
        escalation.notified.iter().map(|name| PLAIN.cut(name, MAX_NAME)).collect();
    let who = who.join(if language == Language::Zh { "、" } else { " or " });
    let (who, waited) = (shorten(&who, 3 * MAX_NAME), duration(language, escalation.waited_ms));
    match (language, who.is_empty()) {
        (Language::En, true) => format!("Not acknowledged for {waited}"),
        (Language::En, false) => format!("Not acknowledged by {who} for {waited}"),
        (Language::Zh, true) => format!("已有 {waited}无人确认"),
        (Language::Zh, false) => format!("已通知 {who}，{waited}无人确认"),
    }
}

/// `1 hour 5 minutes`, in words that can be read out. Seconds count only below a minute.
fn duration(language: Language, ms: u64) -> String {
    let (s, min) = (ms / 1_000, ms / 60_000);
    let units = [
        (min / 1_440, "day", "天"),
        (min / 60 % 24, "hour", "小时"),
        (min % 60, "minute", "分钟"),
        (if min == 0 { s.max(1) } else { 0 }, "second", "秒"),
    ];
    let largest = units.into_iter().skip_while(|(n, ..)| *n == 0).take(2).filter(|(n, ..)| *n > 0);
    let parts = largest.map(|(n, english, chinese)| match (language, n) {
        (Language::En, 1) => format!("1 {english}"),
        (Language::En, n) => format!("{n} {english}s"),
        (Language::Zh, n) => format!("{n} {chinese}"),
    });
    parts.collect::<Vec<_>>().join(" ")
}

/// The summary of an alert that is over.
pub(super) fn was(language: Language, summary: &str) -> String {
    match language {
        Language::En => format!("was: {summary}"),
        Language::Zh => format!("此前：{summary}"),
    }
}

/// How long the problem of a resolved alert lasted.
pub(super) fn lasted(language: Language, alert: &AlertView) -> Option<String> {
    let lasted = duration(language, alert.ends_at?.since(alert.since()));
    Some(match language {
        Language::En => format!("lasted {lasted}"),
        Language::Zh => format!("持续了 {lasted}"),
    })
}

pub(super) fn hosts(language: Language, n: usize) -> String {
    match language {
        Language::En => format!("{n} hosts"),
        Language::Zh => format!("{n} 台主机"),
    }
}

/// Counts the names that a headline does not list.
pub(super) fn other_kinds(language: Language, n: usize) -> String {
    match (language, n) {
        (Language::En, 1) => "1 other kind".to_owned(),
        (Language::En, n) => format!("{n} other kinds"),
        (Language::Zh, n) => format!("另有 {n} 种"),
    }
}

/// `2 resolved`, for alerts with the status of `first`.
pub(super) fn n_ended(language: Language, first: &AlertView, n: usize) -> String {
    let status = status(language, first).to_lowercase();
    match language {
        Language::En => format!("{n} {status}"),
        Language::Zh => format!("{n} 条{status}"),
    }
}

/// Ends a mail.
pub(super) fn footer(language: Language, data: &Notification) -> String {
    let (to, cluster) = (&data.receiver, &data.cluster);
    match language {
        Language::En if !is_readable(to) => format!("Sent by cluster {cluster}"),
        Language::Zh if !is_readable(to) => format!("由集群 {cluster} 发送"),
        Language::En => format!("Sent to {to} by cluster {cluster}"),
        Language::Zh => format!("由集群 {cluster} 发送给 {to}"),
    }
}

pub(super) fn alerts(language: Language, n: usize) -> String {
    match (language, n) {
        (Language::En, 1) => "1 alert".to_owned(),
        (Language::En, n) => format!("{n} alerts"),
        (Language::Zh, n) => format!("{n} 条告警"),
    }
}

pub(super) fn messages(language: Language, n: usize) -> String {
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

/// A note on alerts or notifications that are not shown.
pub(super) fn note(language: Language, counted: Counts, n: u64) -> String {
    match (language, counted) {
        (Language::En, Counts::Hidden) if n == 1 => "1 more alert is not shown".to_owned(),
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

/// Says that the sending node has no quorum.
pub(super) const fn local(language: Language) -> &'static str {
    match language {
        Language::En => "sent by a node that could not reach the others",
        Language::Zh => "由一个无法联系其他节点的节点发送",
    }
}

/// `since T, Ann Li is handling it`, or `lasted 14 minutes, over at T`; for a pushed message, sender and time.
pub(super) fn times(language: Language, alert: &AlertView) -> String {
    let time = |at| times::second(at, language, alert.extras.time_zone.as_ref());
    let began = time(alert.since());
    if alert.extras.is_message {
        let sender = alert.labels.get("sender").map(|text| PLAIN.cut(text, MAX_NAME));
        return list(language, sender.into_iter().chain([began]));
    }
    let (since, over) = since_and_over(language);
    let parts = match alert.ends_at {
        Some(at) => [lasted(language, alert), Some(format!("{over} {}", time(at)))],
        None => [Some(format!("{since} {began}")), handled(language, alert)],
    };
    let explanation = explanation(language, alert).map(str::to_owned);
    list(language, explanation.into_iter().chain(parts.into_iter().flatten()))
}

/// The words before the start time and before the end time of an alert.
pub(super) const fn since_and_over(language: Language) -> (&'static str, &'static str) {
    match language {
        Language::En => ("since", "over at"),
        Language::Zh => ("开始于", "结束于"),
    }
}

/// Joins the non-empty parts with commas.
pub(super) fn list(language: Language, parts: impl IntoIterator<Item = String>) -> String {
    let non_empty = parts.into_iter().filter(|part| !part.is_empty());
    non_empty.collect::<Vec<_>>().join(comma(language))
}

/// Says who has acknowledged the alert.
pub(super) fn handled(language: Language, alert: &AlertView) -> Option<String> {
    let name = PLAIN.cut(alert.extras.acknowledged_by.as_deref()?, MAX_NAME);
    Some(match language {
        Language::En => format!("{name} is handling it"),
        Language::Zh => format!("{name} 正在处理"),
    })
}

/// The value of an alert, and the threshold of its rule.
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

/// The alt text of a graph.
pub(super) const fn picture(language: Language) -> &'static str {
    match language {
        Language::En => "Graph of the last hour",
        Language::Zh => "最近一小时的图表",
    }
}

/// The label of a link.
pub(super) const fn link(language: Language, target: LinkTarget) -> &'static str {
    match (language, target) {
        (Language::En, LinkTarget::Acknowledge) => "Acknowledge",
        (Language::En, LinkTarget::Page) => "Details",
        (Language::En, LinkTarget::Runbook) => "Runbook",
        (Language::En, LinkTarget::Graph) => "Graph",
        (Language::En, LinkTarget::List) => "All alerts",
        (Language::En, LinkTarget::Elsewhere) => "Open link",
        (Language::Zh, LinkTarget::Acknowledge) => "确认",
        (Language::Zh, LinkTarget::Page) => "详情",
        (Language::Zh, LinkTarget::Runbook) => "处置手册",
        (Language::Zh, LinkTarget::Graph) => "图表",
        (Language::Zh, LinkTarget::List) => "全部告警",
        (Language::Zh, LinkTarget::Elsewhere) => "打开链接",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::alert;

    #[test]
    fn a_test_names_no_missing_or_generated_receiver() {
        for to in ["", "who.project.shop", "then.project.shop", "subscriber/mei"] {
            assert_eq!(
                test_headline(Language::En, to),
                "TEST: this is a test message; no alert is firing"
            );
        }
    }

    #[test]
    fn the_acknowledging_user_is_named_after_the_times() {
        let mut alert = alert("DiskFull", "critical");
        alert.extras.acknowledged_by = Some("Ann Li".to_owned());
        let expected = "since 2023-11-14 22:13:20 UTC, Ann Li is handling it";
        assert_eq!(times(Language::En, &alert), expected);
    }

    #[test]
    fn a_duration_has_its_two_largest_units() {
        for (seconds, expected) in
            [(45, "45 seconds"), (61, "1 minute"), (3_900, "1 hour 5 minutes"), (172_860, "2 days")]
        {
            assert_eq!(duration(Language::En, seconds * 1_000), expected);
        }
    }
}
