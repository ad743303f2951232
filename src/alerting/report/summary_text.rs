//! The title and text of the daily summary. Pure.

use crate::incidents::Incident;
use watchkeep_model::language::Language;

/// The number of rules that a summary lists.
const MAX_LINES: usize = 20;

pub(crate) fn title(language: Language, incidents: &[Incident]) -> String {
    let times: usize = incidents.iter().map(|it| it.times).sum();
    match (language, times) {
        (Language::En, 0) => "Daily summary: nothing was critical".to_owned(),
        (Language::En, 1) => "Daily summary: 1 critical alert".to_owned(),
        (Language::En, n) => format!("Daily summary: {n} critical alerts"),
        (Language::Zh, 0) => "每日摘要：没有严重告警".to_owned(),
        (Language::Zh, n) => format!("每日摘要：{n} 条严重告警"),
    }
}

/// The start of the period, then one line for each rule.
pub(crate) fn text(language: Language, since: &str, incidents: &[Incident]) -> String {
    let first = match language {
        Language::En => format!("Since {since}"),
        Language::Zh => format!("自 {since} 起"),
    };
    let rules = list(language, incidents.iter().map(|it| line(language, it)).collect(), MAX_LINES);
    std::iter::once(first).chain(rules).collect::<Vec<_>>().join("\n")
}

/// The first `limit` lines, and a last one that counts the rest.
pub(crate) fn list(language: Language, lines: Vec<String>, limit: usize) -> Vec<String> {
    let omitted = lines.len().saturating_sub(limit);
    let more = (omitted > 0).then(|| match language {
        Language::En => format!("and {omitted} more"),
        Language::Zh => format!("另有 {omitted} 项"),
    });
    lines.into_iter().take(limit).chain(more).collect()
}

/// `HostDown on db-1 (shop): 42 min, handled by Ann`
pub(crate) fn line(language: Language, it: &Incident) -> String {
    let what = match (language, &it.instance, it.times) {
        (Language::En, Some(instance), 1) => format!("{} on {instance}", it.alert),
        (Language::En, Some(instance), n) => format!("{} on {instance}, {n} times", it.alert),
        (Language::Zh, Some(instance), 1) => format!("{instance} {}", it.alert),
        (Language::Zh, Some(instance), n) => format!("{instance} {}，{n} 次", it.alert),
        (_, None, 1) => it.alert.clone(),
        (Language::En, None, n) => format!("{}, {n} times", it.alert),
        (Language::Zh, None, n) => format!("{}，{n} 次", it.alert),
    };
    let (open, close, comma) = match language {
        Language::En => (" (", "): ", ", "),
        Language::Zh => ("（", "）：", "，"),
    };
    let project = match it.project.as_str() {
        "" => close.trim_start_matches([')', '）']).to_owned(),
        project => format!("{open}{project}{close}"),
    };
    format!("{what}{project}{}", details(language, it).join(comma))
}

/// The duration of an incident, whether it still fires, and who handled it.
fn details(language: Language, it: &Incident) -> Vec<String> {
    let (is_single, duration) = (it.times == 1, format_duration(language, it.longest_ms));
    let handlers: Vec<&str> = it.handlers.iter().map(String::as_str).collect();
    let mut parts = vec![match language {
        _ if is_single => duration,
        Language::En => format!("up to {duration}"),
        Language::Zh => format!("最长 {duration}"),
    }];
    if it.firing > 0 {
        parts.push(match language {
            Language::En if is_single => "still firing".to_owned(),
            Language::En => format!("{} still firing", it.firing),
            Language::Zh if is_single => "仍在告警".to_owned(),
            Language::Zh => format!("{} 条仍在告警", it.firing),
        });
    }
    if !handlers.is_empty() {
        parts.push(match language {
            Language::En => format!("handled by {}", handlers.join(", ")),
            Language::Zh => format!("由 {} 处理", handlers.join("、")),
        });
    }
    if it.unhandled > 0 {
        parts.push(match language {
            Language::En if handlers.is_empty() => "handled by nobody".to_owned(),
            Language::En => format!("{} by nobody", it.unhandled),
            Language::Zh if handlers.is_empty() => "无人处理".to_owned(),
            Language::Zh => format!("{} 条无人处理", it.unhandled),
        });
    }
    parts
}

/// A duration in its two largest units, such as `2 d 2 h`.
pub(crate) fn format_duration(language: Language, ms: u64) -> String {
    let minutes = (ms / 60_000).max(1);
    let (hours, days) = (minutes / 60, minutes / 1_440);
    let (day, hour, minute) = match language {
        Language::En => ("d", "h", "min"),
        Language::Zh => ("天", "小时", "分钟"),
    };
    let parts = match (days, hours) {
        (0, 0) => [(minutes, minute), (0, "")],
        (0, _) => [(hours, hour), (minutes % 60, minute)],
        _ => [(days, day), (hours % 24, hour)],
    };
    let nonzero = parts.iter().filter(|(count, _)| *count > 0);
    nonzero.map(|(count, unit)| format!("{count} {unit}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60_000;

    fn one() -> Incident {
        Incident {
            alert: "HostDown".to_owned(),
            project: "shop".to_owned(),
            instance: Some("db-1".to_owned()),
            times: 1,
            longest_ms: 42 * MINUTE,
            firing: 0,
            handlers: ["Ann".to_owned()].into(),
            unhandled: 0,
        }
    }

    fn many() -> Incident {
        let handlers = ["Ann".to_owned(), "Bo".to_owned()].into();
        let longest_ms = 185 * MINUTE;
        Incident {
            instance: None,
            times: 12,
            longest_ms,
            firing: 2,
            handlers,
            unhandled: 5,
            ..one()
        }
    }

    #[test]
    fn a_rule_is_one_line_in_both_languages() {
        let unhandled =
            Incident { handlers: [].into(), unhandled: 1, project: String::new(), ..one() };
        for (it, en, zh) in [
            (
                one(),
                "HostDown on db-1 (shop): 42 min, handled by Ann",
                "db-1 HostDown（shop）：42 分钟，由 Ann 处理",
            ),
            (
                Incident { firing: 1, ..unhandled },
                "HostDown on db-1: 42 min, still firing, handled by nobody",
                "db-1 HostDown：42 分钟，仍在告警，无人处理",
            ),
            (
                many(),
                "HostDown, 12 times (shop): up to 3 h 5 min, 2 still firing, handled by Ann, Bo, 5 by nobody",
                "HostDown，12 次（shop）：最长 3 小时 5 分钟，2 条仍在告警，由 Ann、Bo 处理，5 条无人处理",
            ),
        ] {
            assert_eq!(line(Language::En, &it), en);
            assert_eq!(line(Language::Zh, &it), zh);
        }
    }

    #[test]
    fn the_title_counts_alerts_and_the_text_is_truncated() {
        assert_eq!(title(Language::En, &[one(), many()]), "Daily summary: 13 critical alerts");
        assert_eq!(title(Language::Zh, &[]), "每日摘要：没有严重告警");
        assert_eq!(text(Language::En, "2026-11-04 08:00 UTC", &[]), "Since 2026-11-04 08:00 UTC");
        let all: Vec<Incident> = std::iter::repeat_with(one).take(23).collect();
        let long = text(Language::En, "x", &all);
        assert_eq!(long.lines().count(), 22);
        assert_eq!(long.lines().last(), Some("and 3 more"));
    }

    #[test]
    fn times_have_their_two_largest_units() {
        for (minutes, en) in
            [(0, "1 min"), (60, "1 h"), (61, "1 h 1 min"), (1_440, "1 d"), (3_000, "2 d 2 h")]
        {
            assert_eq!(format_duration(Language::En, minutes * MINUTE), en);
        }
        assert_eq!(format_duration(Language::Zh, 3_000 * MINUTE), "2 天 2 小时");
    }
}
