//! The links of a message: acknowledge, details, runbook and graph. If space is short, the last ones are dropped
//! first. A URL is never cut.

use super::{
    text_format::{TextFormat, plain, utf16},
    words,
};
use crate::{
    alert::Status,
    message::{AlertView, Notification},
    order::sorted,
};
use reqwest::Url;
use watchkeep_model::language::Language;

/// Longest label of a link in a pushed message, in characters: buttons are small.
const MAX_LABEL: usize = 40;
/// The most runbooks below a list of alerts.
const MAX_RUNBOOKS: usize = 2;

const PLAIN: TextFormat = TextFormat { escape: plain, size: utf16 };

/// What a link is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LinkTarget {
    /// Acknowledges the alert in the name of the recipient.
    Acknowledge,
    /// The page of the alert's monitor, or else its own.
    Page,
    /// The annotation `runbook_url`.
    Runbook,
    /// The graph of the alert's series.
    Graph,
    /// All alerts, in the portal.
    List,
    /// A URL given by the sender of a pushed message.
    Elsewhere,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Link {
    pub(super) target: LinkTarget,
    /// For people, as plain text.
    pub(super) label: String,
    /// Without brackets, blanks and quotes.
    pub(super) url: String,
}

impl Link {
    /// `None` if `url` is not a usable web address.
    fn new(target: LinkTarget, url: &str, language: Language) -> Option<Self> {
        let label = words::link(language, target).to_owned();
        Some(Self { target, label, url: safe_url(url)? })
    }

    /// The signed ticket in an acknowledge link. It is all that an interactive button needs.
    pub(super) fn ticket(&self) -> Option<&str> {
        let ticket = self.url.split_once("/ack?t=").map(|(_, ticket)| ticket);
        ticket.filter(|_| self.target == LinkTarget::Acknowledge)
    }

    /// Whether it can be a button at a service that allows URLs of `max_len` characters. Several services reject
    /// the whole message if a host name has no dot.
    pub(super) fn fits_button(&self, max_len: usize) -> bool {
        let url = Url::parse(&self.url).ok();
        let host = url.as_ref().and_then(Url::host_str);
        self.url.len() <= max_len && host.is_some_and(|host| host.contains(['.', ':']))
    }
}

/// The links of an alert, the most useful first.
pub(super) fn of(alert: &AlertView, language: Language) -> Vec<Link> {
    if alert.extras.is_message {
        let named = |(title, url): (&str, &str)| {
            let link = Link::new(LinkTarget::Elsewhere, url, language)?;
            let label = PLAIN.cut(title, MAX_LABEL);
            Some(if label.is_empty() { link } else { Link { label, ..link } })
        };
        return crate::message::pushed_links(&alert.annotations).filter_map(named).collect();
    }
    let page = alert.extras.page_url.as_deref();
    let monitor = monitor_url(alert);
    let details = monitor.as_deref().or(page);
    // The alert's page draws only its own series, while Prometheus' link has all of the rule's.
    let graph = page.filter(|_| alert.extras.is_own).or(Some(alert.generator_url.as_str()));
    let urls = [
        (LinkTarget::Acknowledge, alert.extras.acknowledge_url.as_deref()),
        (LinkTarget::Page, details),
        (LinkTarget::Runbook, runbook_url(alert)),
        (LinkTarget::Graph, graph.filter(|_| graph != details)),
    ];
    urls.into_iter().filter_map(|(target, url)| Link::new(target, url?, language)).collect()
}

/// After an end without a recovery, the monitor may no longer exist.
fn monitor_url(alert: &AlertView) -> Option<String> {
    let monitor =
        alert.extras.monitor.as_ref().filter(|_| alert.ended_without_recovery().is_none())?;
    let (portal, _) = alert.extras.page_url.as_deref()?.rsplit_once("/alerts/")?;
    // Mail programs take a final colon for punctuation.
    let id =
        monitor.id.strip_suffix(':').map_or_else(|| monitor.id.clone(), |id| format!("{id}%3A"));
    Some(format!("{portal}/monitors/{id}"))
}

fn runbook_url(alert: &AlertView) -> Option<&str> {
    let url = alert.annotations.get("runbook_url")?;
    (alert.status == Status::Firing).then_some(url.as_str())
}

/// The runbooks of the worst alerts, each once. In a message about several rules, each names its rule.
pub(super) fn runbooks(data: &Notification, language: Language) -> Vec<Link> {
    let mut links: Vec<Link> = Vec::new();
    for alert in sorted(&data.alerts) {
        let link = runbook_url(alert).and_then(|url| Link::new(LinkTarget::Runbook, url, language));
        let Some(mut link) = link.filter(|new| links.iter().all(|it| it.url != new.url)) else {
            continue;
        };
        let name = words::name(alert, language);
        if data.alerts.iter().any(|it| words::name(it, language) != name) {
            link.label = PLAIN.cut(&words::with_remark(language, &link.label, name), MAX_LABEL);
        }
        links.push(link);
        if links.len() == MAX_RUNBOOKS {
            break;
        }
    }
    links
}

/// The link to the list of alerts, for a message about several. It is the parent path of an alert's page.
pub(super) fn list(data: &Notification, language: Language) -> Option<Link> {
    let page = data.alerts.iter().find_map(|alert| alert.extras.page_url.as_deref())?;
    let (list, _) = page.rsplit_once('/').filter(|_| data.alerts.len() > 1)?;
    Link::new(LinkTarget::List, list, language)
}

/// Escapes the characters that would end a link in markup. `None` if `url` is not a web address, or was truncated.
fn safe_url(url: &str) -> Option<String> {
    let url = Url::parse(url).ok().filter(|_| !url.ends_with('…'))?;
    if !matches!(url.scheme(), "http" | "https") {
        return None;
    }
    let mut text = url.as_str().to_owned();
    for (mark, escaped) in [('(', "%28"), (')', "%29"), ('|', "%7C"), ('\'', "%27")] {
        text = text.replace(mark, escaped);
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, linked, message, pushed};

    fn urls(alert: &AlertView) -> Vec<(LinkTarget, String)> {
        of(alert, Language::En).into_iter().map(|link| (link.target, link.url)).collect()
    }

    #[test]
    fn acknowledging_comes_first_then_the_page_then_the_graph() {
        let expected = [
            (LinkTarget::Acknowledge, "https://wk.example/ack?t=AAAA"),
            (LinkTarget::Page, "https://wk.example/alerts/00000000000000f1"),
            (LinkTarget::Graph, "http://node/graph?g0.expr=up%28%29&x=1"),
        ];
        let alert = linked(alert("DiskFull", "critical"));
        assert_eq!(urls(&alert), expected.map(|(target, url)| (target, url.to_owned())));
        let two = message(vec![alert.clone(), alert.clone()]);
        assert_eq!(list(&two.data, Language::En).unwrap().url, "https://wk.example/alerts");
        assert_eq!(list(&message(vec![alert]).data, Language::En), None);
    }

    #[test]
    fn invalid_or_truncated_urls_are_not_linked() {
        for url in ["", "javascript:alert(1)", "file:///etc/passwd", "http://node/graph?g0.expr=u…"]
        {
            let mut alert = alert("DiskFull", "critical");
            alert.generator_url = url.to_owned();
            assert!(urls(&alert).is_empty(), "{url}");
        }
    }

    #[test]
    fn a_pushed_message_has_its_own_links_and_labels() {
        let mut message = pushed("Backup done", "12 GB");
        let links = "Log: of 7 May: https://backup.example/42\nhttps://x.example/\nOdd: ftp://x";
        message.annotations.insert("description".to_owned(), links.to_owned());
        let links = of(&message, Language::En);
        let actual: Vec<_> = links.iter().map(|it| (it.label.as_str(), it.url.as_str())).collect();
        let expected =
            [("Log: of 7 May", "https://backup.example/42"), ("Open link", "https://x.example/")];
        assert_eq!(actual, expected);
    }

    #[test]
    fn a_button_needs_a_dotted_host_and_a_short_url() {
        let fits =
            |url: &str| Link::new(LinkTarget::Page, url, Language::En).unwrap().fits_button(40);
        assert!(fits("https://wk.example/alerts") && fits("https://10.0.0.1:8420/"));
        assert!(fits("https://[fd00::1]:8420/") && !fits("http://localhost:8420/"));
        assert!(!fits("https://wk.example/alerts/00000000000000f1"));
    }

    #[test]
    fn details_open_the_monitor_and_the_graph_is_on_the_page_of_the_alert() {
        let mut alert = linked(alert("DiskFull", "critical"));
        alert.annotations.insert("runbook_url".into(), "https://wiki.example/disk".into());
        alert.extras.is_own = true;
        assert_eq!(urls(&alert).len(), 3, "no second link to the same page");
        alert.extras.monitor =
            Some(crate::message::AlertMonitor { id: "host:db-1".into(), title: "Main".into() });
        let expected = [
            (LinkTarget::Page, "https://wk.example/monitors/host:db-1"),
            (LinkTarget::Runbook, "https://wiki.example/disk"),
            (LinkTarget::Graph, "https://wk.example/alerts/00000000000000f1"),
        ];
        assert_eq!(urls(&alert)[1..], expected.map(|(target, url)| (target, url.to_owned())));
    }

    #[test]
    fn a_link_does_not_end_in_a_colon() {
        let mut alert = linked(alert("RedisDown", "critical"));
        alert.extras.monitor = Some(crate::message::AlertMonitor {
            id: "exporter:cache:".into(),
            title: "Cache".into(),
        });
        assert_eq!(urls(&alert)[1].1, "https://wk.example/monitors/exporter:cache%3A");
    }
}
