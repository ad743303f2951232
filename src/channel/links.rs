//! Where a message leads: to acknowledging the alert, to its page, to the graph of what it watches. What
//! comes first is the last to go where there is little room, and no address is ever cut.

use super::{
    script::{Script, plain, utf16},
    words,
};
use crate::message::{AlertView, Notification};
use reqwest::Url;
use watchkeep_model::language::Language;

/// Longest label that a program gives, in characters: buttons are small.
const LABEL: usize = 40;

const PLAIN: Script = Script { put: plain, size: utf16 };

/// What a link is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LinkTarget {
    /// Whoever was told takes the alert.
    Acknowledge,
    /// The alert's page in the portal.
    Page,
    /// What the rule watches.
    Graph,
    /// All alerts, in the portal.
    List,
    /// Where the program that sends the message says.
    Elsewhere,
}

/// One address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Link {
    pub(super) leads: LinkTarget,
    /// For people, as plain text.
    pub(super) label: String,
    /// Without brackets, blanks and quotes.
    pub(super) url: String,
}

impl Link {
    /// `None` when `url` is no address that can be opened.
    fn new(leads: LinkTarget, url: &str, language: Language) -> Option<Self> {
        let label = words::link(language, leads).to_owned();
        Some(Self { leads, label, url: address(url)? })
    }

    /// What the link that takes an alert is signed with: enough for a button that does so where it stands.
    pub(super) fn ticket(&self) -> Option<&str> {
        let ticket = self.url.split_once("/ack?t=").map(|(_, ticket)| ticket);
        ticket.filter(|_| self.leads == LinkTarget::Acknowledge)
    }

    /// Whether it can be a button of a service that takes at most `longest` characters. Several refuse
    /// the whole message over a host whose name has no dot.
    pub(super) fn fits_button(&self, longest: usize) -> bool {
        let url = Url::parse(&self.url).ok();
        let host = url.as_ref().and_then(Url::host_str);
        self.url.len() <= longest && host.is_some_and(|host| host.contains(['.', ':']))
    }
}

/// Those of an alert, the most useful first.
pub(super) fn of(alert: &AlertView, language: Language) -> Vec<Link> {
    if alert.ours.is_message {
        let named = |(title, url): (&str, &str)| {
            let link = Link::new(LinkTarget::Elsewhere, url, language)?;
            let label = PLAIN.cut(title, LABEL);
            Some(if label.is_empty() { link } else { Link { label, ..link } })
        };
        return crate::message::pushed_links(&alert.annotations).filter_map(named).collect();
    }
    let urls = [
        (LinkTarget::Acknowledge, alert.ours.acknowledge_url.as_deref()),
        (LinkTarget::Page, alert.ours.page_url.as_deref()),
        (LinkTarget::Graph, Some(alert.generator_url.as_str())),
    ];
    urls.into_iter().filter_map(|(leads, url)| Link::new(leads, url?, language)).collect()
}

/// To all alerts, for a message that is about several. An alert's page lies below the list.
pub(super) fn list(data: &Notification, language: Language) -> Option<Link> {
    let page = data.alerts.iter().find_map(|alert| alert.ours.page_url.as_deref())?;
    let (list, _) = page.rsplit_once('/').filter(|_| data.alerts.len() > 1)?;
    Link::new(LinkTarget::List, list, language)
}

/// An address that ends no link early; `None` when it is none, or only its beginning was kept.
fn address(url: &str) -> Option<String> {
    let url = Url::parse(url).ok().filter(|_| !url.ends_with('…'))?;
    if !matches!(url.scheme(), "http" | "https") {
        return None;
    }
    let mut text = url.as_str().to_owned();
    for (mark, written) in [('(', "%28"), (')', "%29"), ('|', "%7C"), ('\'', "%27")] {
        text = text.replace(mark, written);
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, linked, message, pushed};

    fn urls(alert: &AlertView) -> Vec<(LinkTarget, String)> {
        of(alert, Language::En).into_iter().map(|link| (link.leads, link.url)).collect()
    }

    #[test]
    fn acknowledging_comes_first_then_the_page_then_the_graph() {
        let wanted = [
            (LinkTarget::Acknowledge, "https://wk.example/ack?t=AAAA"),
            (LinkTarget::Page, "https://wk.example/alerts/00000000000000f1"),
            (LinkTarget::Graph, "http://node/graph?g0.expr=up%28%29&x=1"),
        ];
        let alert = linked(alert("DiskFull", "critical"));
        assert_eq!(urls(&alert), wanted.map(|(leads, url)| (leads, url.to_owned())));
        let two = message(vec![alert.clone(), alert.clone()]);
        assert_eq!(list(&two.data, Language::En).unwrap().url, "https://wk.example/alerts");
        assert_eq!(list(&message(vec![alert]).data, Language::En), None);
    }

    #[test]
    fn what_is_no_whole_address_is_no_link() {
        for url in ["", "javascript:alert(1)", "file:///etc/passwd", "http://node/graph?g0.expr=u…"]
        {
            let mut alert = alert("DiskFull", "critical");
            alert.generator_url = url.to_owned();
            assert!(urls(&alert).is_empty(), "{url}");
        }
    }

    #[test]
    fn a_program_says_where_its_message_leads_and_how_that_is_called() {
        let mut message = pushed("Backup done", "12 GB");
        let links = "Log: of 7 May: https://backup.example/42\nhttps://x.example/\nOdd: ftp://x";
        message.annotations.insert("description".to_owned(), links.to_owned());
        let links = of(&message, Language::En);
        let said: Vec<_> = links.iter().map(|it| (it.label.as_str(), it.url.as_str())).collect();
        let wanted =
            [("Log: of 7 May", "https://backup.example/42"), ("Open link", "https://x.example/")];
        assert_eq!(said, wanted);
    }

    #[test]
    fn a_button_needs_a_host_with_a_dot_and_has_an_end() {
        let fits =
            |url: &str| Link::new(LinkTarget::Page, url, Language::En).unwrap().fits_button(40);
        assert!(fits("https://wk.example/alerts") && fits("https://10.0.0.1:8420/"));
        assert!(fits("https://[fd00::1]:8420/") && !fits("http://localhost:8420/"));
        assert!(!fits("https://wk.example/alerts/00000000000000f1"));
    }
}
