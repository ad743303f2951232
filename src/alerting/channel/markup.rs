//! Renders a message as a single text in a service's markup.

use super::{
    links::Link,
    text::{AlertText, MessageText},
    text_format::TextFormat,
};

/// The elements of a service's markup.
#[derive(Clone, Copy)]
pub(super) struct Markup {
    /// Escapes the labels of links.
    pub(super) text_format: TextFormat,
    /// Makes a name stand out.
    pub(super) strong: fn(&str) -> String,
    /// The prefix of each text of an alert.
    pub(super) quote: &'static str,
    /// Renders a link from an escaped label and a URL.
    pub(super) link: fn(&str, &str) -> String,
    pub(super) link_separator: &'static str,
}

impl Markup {
    /// For services without markup: each link is on a line of its own.
    pub(super) const fn none(text_format: TextFormat) -> Self {
        Self {
            text_format,
            strong: str::to_owned,
            quote: "",
            link: |label, url| format!("{label}: {url}"),
            link_separator: "\n",
        }
    }

    /// `None` if there are no links.
    pub(super) fn links(&self, links: &[Link]) -> Option<String> {
        let link = |link: &Link| (self.link)(&self.text_format.whole(&link.label), &link.url);
        let links: Vec<String> = links.iter().map(link).collect();
        (!links.is_empty()).then(|| links.join(self.link_separator))
    }

    /// Everything but the headline. A blank line precedes each named alert that has its own paragraph.
    pub(super) fn lines(&self, content: &MessageText) -> Vec<String> {
        let mut lines: Vec<String> = content.escalation.iter().cloned().collect();
        for alert in &content.alerts {
            if content.has_paragraphs && !alert.name.is_empty() {
                lines.push(String::new());
            }
            lines.push(self.first_line(alert));
            lines.extend(alert.texts.iter().map(|text| format!("{}{text}", self.quote)));
            lines.extend(self.links(&alert.links));
        }
        if !content.has_paragraphs {
            lines.extend(self.links(&content.links));
        }
        lines.extend(content.notes.iter().cloned());
        lines
    }

    /// Name and state.
    pub(super) fn first_line(&self, alert: &AlertText) -> String {
        match alert.name.as_str() {
            "" => alert.about.clone(),
            name => format!("{} {}", (self.strong)(name), alert.about),
        }
    }

    /// The body to go below a title. Omits the headline if it equals the title.
    pub(super) fn below_title(&self, content: &MessageText) -> String {
        match content.headline == content.title {
            true => self.lines(content).join("\n").trim_start().to_owned(),
            false => self.text(content),
        }
    }

    /// The whole message, with the headline in bold.
    pub(super) fn text(&self, content: &MessageText) -> String {
        let lines = [(self.strong)(&content.headline)].into_iter().chain(self.lines(content));
        lines.collect::<Vec<_>>().join("\n")
    }
}
