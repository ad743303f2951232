//! The first line of a message, also used as mail subject and as title on a phone: severity, alert and host.

use super::{
    order::sorted,
    text_format::shorten,
    words::{self, name},
};
use crate::{
    alert::Status,
    message::{AlertView, Notification},
};
use watchkeep_model::{language::Language, monitor};
use watchkeep_text::t;

/// Longest name of an alert or a host, in characters.
const MAX_NAME: usize = 60;
/// Longest summary, in characters.
const MAX_SUMMARY: usize = 100;
/// Longest list of titles of pushed messages, in characters.
const MAX_TITLES: usize = 200;
/// Up to this many names, and hosts per name, are listed; more are only counted.
const MAX_LISTED: usize = 3;

/// `critical`, and `DiskFull on db-1: /data has 0.2 % free`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Headline {
    /// The worst severity, or "resolved". Pushed messages have none.
    pub(super) state: Option<String>,
    pub(super) text: String,
}

impl Headline {
    /// `with_summary` is false where a service has refused the alert's texts.
    pub(super) fn of(data: &Notification, language: Language, with_summary: bool) -> Self {
        let (messages, alerts): (Vec<&AlertView>, Vec<&AlertView>) =
            sorted(&data.alerts).into_iter().partition(|alert| alert.extras.is_message);
        let Some(worst) = alerts.first() else {
            let titles = messages.iter().map(|message| name(message, language).to_owned());
            return Self { state: None, text: shorten(&words::list(language, titles), MAX_TITLES) };
        };
        let mut by_status =
            alerts.chunk_by(|a, b| words::status(language, a) == words::status(language, b));
        let current = by_status.next().unwrap_or_default();
        let n_hidden = usize::try_from(data.omitted + data.truncated_alerts).unwrap_or_default();
        let text = match current {
            [only] if n_hidden == 0 => one(only, language, with_summary),
            current => several(current, n_hidden, language),
        };
        let ended = by_status.map(|same| words::n_ended(language, same[0], same.len()));
        let remarks = [
            is_escalated(data).then(|| t!(language, message.escalated).to_owned()),
            Some(words::list(language, ended)),
            (!messages.is_empty()).then(|| t!(language, message.messages, n = messages.len())),
        ];
        let remarks = words::list(language, remarks.into_iter().flatten());
        let text = words::with_remark(language, &text, &remarks);
        Self { state: Some(words::state(language, worst)), text }
    }

    /// `CRITICAL DiskFull on db-1: /data has 0.2 % free`
    pub(super) fn line(&self) -> String {
        match &self.state {
            Some(state) => format!("{} {}", state.to_uppercase(), self.text),
            None => self.text.clone(),
        }
    }
}

/// An escalation that has ended meanwhile is no longer one.
fn is_escalated(data: &Notification) -> bool {
    data.escalation.is_some() && data.status == Status::Firing
}

/// `Not acknowledged by ann for 15 minutes`
pub(super) fn escalation(data: &Notification, language: Language) -> Option<String> {
    let escalation = data.escalation.as_ref().filter(|_| is_escalated(data))?;
    Some(words::not_acknowledged(language, escalation))
}

/// The headline that `alert` would have alone. A pushed message has none.
pub(super) fn with_state(alert: &AlertView, language: Language) -> Option<String> {
    let headline =
        Headline { state: Some(words::state(language, alert)), text: one(alert, language, true) };
    (!alert.extras.is_message).then(|| headline.line())
}

fn one(alert: &AlertView, language: Language, with_summary: bool) -> String {
    let host = host(alert);
    let name = shorten(name(alert, language), MAX_NAME);
    if let Some(sentence) = sentence(alert).filter(|_| with_summary) {
        let sentence = shorten(without_finding(sentence, alert), MAX_SUMMARY);
        let host = host.filter(|host| !mentions_host(&sentence, host));
        let remark = [name].into_iter().chain(host.map(|host| shorten(host, MAX_NAME)));
        return words::with_remark(language, &sentence, &words::list(language, remark));
    }
    // The summary of a resolved alert describes what is over, and would read like an alarm.
    let is_current = alert.status == Status::Firing || host.is_none();
    // A receiver's template replaces the summary.
    let is_shown = with_summary && is_current && alert.extras.text.is_none();
    let summary = summary(alert).filter(|_| is_shown).unwrap_or_default();
    let summary = shorten(without_finding(summary, alert), MAX_SUMMARY);
    let host =
        host.filter(|host| !mentions_host(&summary, host)).map(|host| shorten(host, MAX_NAME));
    let subject = words::on(language, &name, &host.unwrap_or_default());
    words::with_text(language, &subject, &summary)
}

/// A headline would cut it in the middle of a name.
pub(super) fn without_finding<'a>(summary: &'a str, alert: &AlertView) -> &'a str {
    let rest = alert.extras.finding.as_ref().and_then(|it| summary.strip_suffix(it));
    rest.map_or(summary, |it| it.trim_end_matches([' ', '.', '。']))
}

/// `12 alerts: DiskFull on app-2, app-10; HostDown on 10 hosts`
fn several(alerts: &[&AlertView], n_hidden: usize, language: Language) -> String {
    let groups = by_name(alerts, language);
    let mut listed: Vec<String> = Vec::new();
    for (name, hosts) in groups.iter().take(MAX_LISTED) {
        let hosts = match hosts.len() {
            ..=MAX_LISTED => {
                words::names(language, hosts.iter().map(|host| shorten(host, MAX_NAME)))
            }
            n => t!(language, message.hosts, n),
        };
        let mut conditions = alerts
            .iter()
            .filter(|it| words::name(it, language) == *name)
            .map(|it| it.extras.condition.as_deref());
        let condition =
            conditions.next().flatten().filter(|first| conditions.all(|it| it == Some(*first)));
        let name = shorten(name, MAX_NAME);
        listed.push(match condition {
            Some(text) => {
                words::with_remark(language, &words::with_text(language, text, &hosts), &name)
            }
            None => words::on(language, &name, &hosts),
        });
    }
    if groups.len() > MAX_LISTED {
        listed.push(t!(language, message.other_kinds, n = groups.len() - MAX_LISTED));
    }
    let count = t!(language, message.alerts, n = alerts.len() + n_hidden);
    words::with_text(language, &count, &listed.join(t!(language, common.semicolon)))
}

/// Each name once, in the order of `alerts`, with each of its hosts once.
fn by_name<'a>(alerts: &[&'a AlertView], language: Language) -> Vec<(&'a str, Vec<&'a str>)> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for alert in alerts {
        let name = name(alert, language);
        match groups.iter_mut().find(|(known, _)| *known == name) {
            Some((_, hosts)) => {
                let new = host(alert).filter(|host| !hosts.contains(host));
                hosts.extend(new);
            }
            None => groups.push((name, host(alert).into_iter().collect())),
        }
    }
    groups
}

pub(super) fn summary(alert: &AlertView) -> Option<&str> {
    crate::message::summary(&alert.annotations)
}

/// `Checkout: HTTP 500`, for an alert whose summary can stand in for its name.
pub(super) fn sentence(alert: &AlertView) -> Option<&str> {
    summary(alert).filter(|_| alert.extras.has_stock_summary && alert.extras.text.is_none())
}

/// Where the alert is: the title of its monitor, or else a host or instance from its labels.
pub(super) fn place(alert: &AlertView) -> Option<&str> {
    alert
        .extras
        .monitor
        .as_ref()
        .map(|it| it.title.as_str())
        .or_else(|| monitor::place(&alert.labels))
}

/// [`place`] without a port.
pub(super) fn host(alert: &AlertView) -> Option<&str> {
    place(alert).map(without_port)
}

pub(super) fn without_port(address: &str) -> &str {
    match address.rsplit_once(':') {
        Some((host, port))
            if port.parse::<u16>().is_ok() && (!host.contains(':') || host.ends_with(']')) =>
        {
            host
        }
        _ => address,
    }
}

/// Whether `text` has `host` as a word: `db-10` does not name `db-1`.
fn mentions_host(text: &str, host: &str) -> bool {
    let continues = |c: char| c.is_ascii_alphanumeric() || c == '-';
    text.match_indices(host).any(|(at, _)| {
        !text[..at].ends_with(continues) && !text[at + host.len()..].starts_with(continues)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message, pushed};

    fn line(alerts: Vec<AlertView>) -> String {
        Headline::of(&message(alerts).data, Language::En, true).line()
    }

    #[test]
    fn the_host_is_named_once() {
        for (label, value, summary, expected) in [
            ("instance", "db-1:9100", "/ is full", "DiskFull on db-1: / is full"),
            ("instance", "db-1:9100", "/ on db-1 is full", "DiskFull: / on db-1 is full"),
            ("instance", "db-1:9100", "db-1的磁盘满了", "DiskFull: db-1的磁盘满了"),
            ("instance", "db-1:9100", "db-10 is away", "DiskFull on db-1: db-10 is away"),
            ("instance", "fd00::1", "", "DiskFull on fd00::1"),
            ("instance", "", "full", "DiskFull: full"),
            ("host", "store", "full", "DiskFull on store: full"),
        ] {
            let mut alert = alert("DiskFull", "critical");
            alert.labels.insert(label.into(), value.into());
            alert.annotations.insert("summary".into(), summary.into());
            assert_eq!(line(vec![alert]), format!("CRITICAL {expected}"));
        }
    }

    #[test]
    fn a_probe_is_named_by_its_target_and_not_by_the_host_that_sends_it() {
        let mut alert = alert("SwitchDown", "critical");
        let labels = [("instance", "switch-1"), ("host", "prober"), ("via", "switches")];
        alert.labels.extend(labels.map(|(name, value)| (name.to_owned(), value.to_owned())));
        alert.annotations.clear();
        assert_eq!(line(vec![alert]), "CRITICAL SwitchDown on switch-1");
    }

    #[test]
    fn an_all_clear_says_so_and_keeps_its_summary() {
        let mut clear = alert("WatchkeepAlertingBroken", "critical");
        clear.labels.remove("instance");
        clear.annotations.insert("summary".into(), "Alertmanager works again".into());
        clear.status = Status::Resolved;
        assert_eq!(line(vec![clear]), "RESOLVED WatchkeepAlertingBroken: Alertmanager works again");
    }

    #[test]
    fn an_end_is_left_out_beside_its_relapse() {
        let relapse = AlertView { episode: 2, ..alert("DiskFull", "critical") };
        let end = AlertView { episode: 1, status: Status::Resolved, ..relapse.clone() };
        assert_eq!(line(vec![end, relapse.clone()]), line(vec![relapse]));
    }

    #[test]
    fn only_a_recovery_is_called_resolved() {
        use watchkeep_model::firing::EndReason::{
            Changed, Gone, Paused, Recovered, Removed, Replaced, Unmatched,
        };
        let ended = |reason| {
            let mut alert = alert("DiskFull", "critical");
            alert.labels.insert("instance".into(), "db-1".into());
            (alert.status, alert.extras.end_reason) = (Status::Resolved, Some(reason));
            alert
        };
        for (reason, word) in [
            (Replaced, "REPLACED"),
            (Removed, "REMOVED"),
            (Changed, "CHANGED"),
            (Gone, "GONE"),
            (Unmatched, "UNMATCHED"),
            (Paused, "PAUSED"),
        ] {
            assert_eq!(line(vec![ended(reason)]), format!("{word} DiskFull on db-1"));
            assert!(words::explanation(Language::Zh, &ended(reason)).is_some());
        }
        assert_eq!(
            line(vec![ended(Recovered), ended(Replaced)]),
            "REPLACED DiskFull on db-1 (1 resolved)"
        );
    }

    #[test]
    fn a_pushed_message_is_not_counted_as_an_alert() {
        let backup = || pushed("Backup done", "12 GB");
        assert_eq!(line(vec![backup()]), "Backup done");
        assert_eq!(line(vec![backup(), pushed("Archive done", "")]), "Backup done, Archive done");
        let both = line(vec![backup(), alert("Odd", "")]);
        assert_eq!(both, "FIRING Odd on db-1: Odd is wrong (1 message)");
    }

    #[test]
    fn a_stock_sentence_leads_also_in_the_all_clear() {
        let mut alert = alert("WebsiteDown", "critical");
        alert.annotations.insert("summary".into(), "db-1: HTTP 500".into());
        alert.extras.has_stock_summary = true;
        assert_eq!(line(vec![alert.clone()]), "CRITICAL db-1: HTTP 500 (WebsiteDown)");
        alert.status = Status::Resolved;
        assert_eq!(line(vec![alert]), "RESOLVED db-1: HTTP 500 (WebsiteDown)");
    }

    #[test]
    fn the_annotation_message_stands_in_for_a_summary() {
        let mut alert = alert("DiskFull", "critical");
        alert.annotations = [("message".to_owned(), "full".to_owned())].into();
        assert_eq!(line(vec![alert]), "CRITICAL DiskFull on db-1: full");
    }
}
