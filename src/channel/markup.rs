//! How a service has a message written that is one text, line by line.

use super::{
    links::Link,
    script::Script,
    text::{AlertText, MessageText},
};

/// What a service's markup is made of.
#[derive(Clone, Copy)]
pub(super) struct Markup {
    /// How labels of links are written.
    pub(super) script: Script,
    /// Makes a name stand out.
    pub(super) strong: fn(&str) -> String,
    /// Begins each text of an alert.
    pub(super) quote: &'static str,
    /// A link with this label, ready for the markup, and this address.
    pub(super) link: fn(&str, &str) -> String,
    /// Between two links.
    pub(super) between: &'static str,
}

impl Markup {
    /// For where no markup is read: each address stands in a line of its own.
    pub(super) const fn none(script: Script) -> Self {
        Self {
            script,
            strong: str::to_owned,
            quote: "",
            link: |label, url| format!("{label}: {url}"),
            between: "\n",
        }
    }

    /// `None` where there are none.
    pub(super) fn links(&self, links: &[Link]) -> Option<String> {
        let link = |link: &Link| (self.link)(&self.script.whole(&link.label), &link.url);
        let links: Vec<String> = links.iter().map(link).collect();
        (!links.is_empty()).then(|| links.join(self.between))
    }

    /// All but the headline; an empty line comes before each alert that stands apart under its name.
    pub(super) fn lines(&self, said: &AlertText) -> Vec<String> {
        let mut lines: Vec<String> = said.escalation.iter().cloned().collect();
        for alert in &said.alerts {
            if said.apart && !alert.name.is_empty() {
                lines.push(String::new());
            }
            lines.push(self.first_line(alert));
            lines.extend(alert.texts.iter().map(|text| format!("{}{text}", self.quote)));
            lines.extend(self.links(&alert.links));
        }
        if !said.apart {
            lines.extend(self.links(&said.links));
        }
        lines.extend(said.notes.iter().cloned());
        lines
    }

    /// Name and state.
    pub(super) fn first_line(&self, alert: &MessageText) -> String {
        match alert.name.as_str() {
            "" => alert.about.clone(),
            name => format!("{} {}", (self.strong)(name), alert.about),
        }
    }

    /// All of it, for below a title: what that says is not said again.
    pub(super) fn below_title(&self, said: &AlertText) -> String {
        match said.headline == said.title {
            true => self.lines(said).join("\n").trim_start().to_owned(),
            false => self.text(said),
        }
    }

    /// All of it, the headline made to stand out.
    pub(super) fn text(&self, said: &AlertText) -> String {
        let lines = [(self.strong)(&said.headline)].into_iter().chain(self.lines(said));
        lines.collect::<Vec<_>>().join("\n")
    }
}
