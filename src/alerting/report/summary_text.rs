//! The title and text of the daily summary. Pure.

use crate::incidents::Incident;
use watchkeep_model::language::Language;
use watchkeep_text::t;

/// The number of rules that a summary lists.
const MAX_LINES: usize = 20;

pub(crate) fn title(language: Language, incidents: &[Incident]) -> String {
    let times: usize = incidents.iter().map(|it| it.times).sum();
    match times {
        0 => t!(language, report.daily_title_empty).to_owned(),
        n => t!(language, report.daily_title, n),
    }
}

/// The start of the period, then one line for each rule.
pub(crate) fn text(language: Language, since: &str, incidents: &[Incident]) -> String {
    let first = t!(language, report.since, since);
    let rules = list(language, incidents.iter().map(|it| line(language, it)).collect(), MAX_LINES);
    std::iter::once(first).chain(rules).collect::<Vec<_>>().join("\n")
}

/// The first `limit` lines, and a last one that counts the rest.
pub(crate) fn list(language: Language, lines: Vec<String>, limit: usize) -> Vec<String> {
    let omitted = lines.len().saturating_sub(limit);
    let more = (omitted > 0).then(|| t!(language, report.more, omitted));
    lines.into_iter().take(limit).chain(more).collect()
}

/// `HostDown on db-1 (shop): 42 min, handled by Ann`
pub(crate) fn line(language: Language, it: &Incident) -> String {
    let mut subject = match &it.instance {
        Some(instance) => t!(language, report.alert_on, alert = it.alert, instance),
        None => it.alert.clone(),
    };
    if it.times != 1 {
        subject = t!(language, report.times, subject, n = it.times);
    }
    if !it.project.is_empty() {
        subject = t!(language, common.with_remark, text = subject, remark = it.project);
    }
    let text = details(language, it).join(t!(language, common.comma));
    t!(language, common.with_text, subject, text)
}

/// The duration of an incident, whether it still fires, and who handled it.
fn details(language: Language, it: &Incident) -> Vec<String> {
    let is_single = it.times == 1;
    let duration = format_duration(language, it.longest_ms);
    let handlers: Vec<&str> = it.handlers.iter().map(String::as_str).collect();
    let mut parts = vec![if is_single { duration } else { t!(language, report.up_to, duration) }];
    match it.firing {
        0 => {}
        _ if is_single => parts.push(t!(language, report.still_firing).to_owned()),
        n => parts.push(t!(language, report.some_still_firing, n)),
    }
    if !handlers.is_empty() {
        let names = handlers.join(t!(language, common.name_separator));
        parts.push(t!(language, report.handled, names));
    }
    match it.unhandled {
        0 => {}
        _ if handlers.is_empty() => parts.push(t!(language, report.unhandled).to_owned()),
        n => parts.push(t!(language, report.some_unhandled, n)),
    }
    parts
}

/// A duration in its two largest units, such as `2 d 2 h`.
pub(crate) fn format_duration(language: Language, ms: u64) -> String {
    let minutes = (ms / 60_000).max(1);
    let nonzero = |n: u64| (n > 0).then_some(n);
    let units = [
        nonzero(minutes / 1_440).map(|n| t!(language, common.days_short, n)),
        nonzero(minutes / 60 % 24).map(|n| t!(language, common.hours_short, n)),
        nonzero(minutes % 60).map(|n| t!(language, common.minutes_short, n)),
    ];
    let largest = units.into_iter().skip_while(Option::is_none).take(2);
    largest.flatten().collect::<Vec<_>>().join(" ")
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
