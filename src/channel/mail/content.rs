//! What a mail looks like: headers that keep one alert in one thread, text and HTML.
//!
//! Message-ID is the delivery's, so that a second copy is recognised. `References` names one root
//! for each episode told (never sent itself), and the subject's base is the same from firing to
//! resolved: mail programs thread by either.

use super::super::{
    links::{self, Link, LinkTarget},
    measured::measured,
    words::{self, Counts, name},
};
use crate::{
    alert::Status,
    message::{AlertView, Message, Notification, NotificationKind},
};
use mail_builder::{
    MessageBuilder,
    headers::{HeaderType, address::Address, content_type::ContentType, raw::Raw, text::Text},
    mime::MimePart,
};
use std::fmt::Write as _;
use watchkeep_base::{clock::now_unix_ms, mailbox::Mailbox};
use watchkeep_model::language::Language;

/// Roots named in `References`; more would make a header nobody reads.
const REFERENCES: usize = 20;
/// Alerts shown; the rest is counted.
pub(super) const SHOWN: usize = 50;
/// Longest subject, in characters.
const SUBJECT: usize = 150;

/// The mail for one recipient, as it is sent.
pub(super) fn mail(message: &Message, from: &Mailbox, to: &Mailbox, language: Language) -> Vec<u8> {
    let data = &message.data;
    let domain = from.email.domain();
    let mut builder = MessageBuilder::new()
        .from(address(from))
        .to(address(to))
        .header("Subject", free_text(&subject(data, language)))
        .message_id(format!("{}@{domain}", data.id))
        .date(now_unix_ms() / 1000)
        .header("Auto-Submitted", Raw::new("auto-generated"))
        .header("X-Watchkeep-Receiver", free_text(&data.receiver));
    let roots: Vec<String> =
        data.alerts.iter().take(REFERENCES).map(|alert| root(alert, domain)).collect();
    if let (Some(first), false) = (roots.first().cloned(), data.test) {
        builder = builder.in_reply_to(first).references(roots);
    }
    if data.status == Status::Firing && worst(data) == "critical" {
        builder =
            builder.header("Importance", Raw::new("high")).header("X-Priority", Raw::new("1"));
    }
    let mut mail = Vec::new();
    builder.body(content(message, language)).serialize(&mut mail);
    mail
}

fn address(mailbox: &Mailbox) -> Address<'_> {
    Address::new_address(mailbox.name.as_deref().map(one_line), mailbox.email.to_string())
}

/// ASCII stays readable however long it is, for filters that decode nothing.
fn free_text(text: &str) -> HeaderType<'static> {
    let text = one_line(text);
    if text.is_ascii() { Raw::new(text).into() } else { Text::new(text).into() }
}

/// Text or HTML, the second with its picture.
fn content(message: &Message, language: Language) -> MimePart<'_> {
    let data = &message.data;
    let text = MimePart::new("text/plain", whole_breaks(&text(data, language)));
    let mut html = MimePart::new("text/html", whole_breaks(&html(data, language)));
    if let Some(png) = message.picture() {
        let inline = ContentType::new("inline").attribute("filename", "graph.png");
        let png = MimePart::new("image/png", &png[..]).header("Content-Disposition", inline);
        html = MimePart::new("multipart/related", vec![html, png.cid(content_id(data))]);
    }
    MimePart::new("multipart/alternative", vec![text, html])
}

/// Some servers take either half of a line break for a whole one, and a dot behind it for the end of the mail.
fn whole_breaks(text: &str) -> String {
    text.replace('\r', "").replace('\n', "\r\n")
}

/// By which the text shows the picture.
fn content_id(data: &Notification) -> String {
    format!("{}.graph@watchkeep", data.id)
}

/// A message that was never sent, under which all mails of an episode hang.
fn root(alert: &AlertView, domain: &str) -> String {
    format!("episode.{}.{}@{domain}", alert.fingerprint, alert.episode)
}

/// The same base whatever the state; `Re:` is what threading ignores.
fn subject(data: &Notification, language: Language) -> String {
    let names = data.alerts.iter().map(|alert| name(alert, language));
    let names: std::collections::BTreeSet<&str> = names.collect();
    let mut subject = String::new();
    if data.test {
        subject.push_str(words::test(language));
    } else if data.about != NotificationKind::Firing {
        subject.push_str("Re: ");
    }
    let names = names.into_iter().collect::<Vec<_>>().join(", ");
    if words::standing(data).is_none() {
        // What programs say has the title that they give it.
        subject.push_str(&names);
        return one_line(&subject).chars().take(SUBJECT).collect();
    }
    let severity = worst(data);
    if !severity.is_empty() {
        let _ = write!(subject, "[{severity}] ");
    }
    subject.push_str(&names);
    if let Some(project) = data.alerts.first().and_then(|alert| alert.labels.get("project")) {
        let _ = write!(subject, " ({project})");
    }
    one_line(&subject).chars().take(SUBJECT).collect()
}

fn worst(data: &Notification) -> &str {
    let severities =
        || data.alerts.iter().filter_map(|alert| alert.labels.get("severity").map(String::as_str));
    ["critical", "error", "warning", "info"]
        .into_iter()
        .find(|wanted| severities().any(|severity| severity == *wanted))
        .or_else(|| severities().next())
        .unwrap_or_default()
}

/// No line break can end a header or forge another one.
fn one_line(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// What is not shown one by one.
fn notes(data: &Notification, language: Language) -> Vec<String> {
    let hidden = data.alerts.len().saturating_sub(SHOWN) as u64;
    let counted = [
        (hidden + data.omitted, Counts::Hidden),
        (u64::from(data.merged), Counts::Merged),
        (data.truncated_alerts, Counts::LeftOut),
    ];
    let counted = counted.iter().filter(|(n, _)| *n > 0);
    let mut notes: Vec<String> =
        counted.map(|(n, what)| words::note(language, *what, *n)).collect();
    if data.local {
        notes.push(words::local(language).to_owned());
    }
    notes
}

/// `FIRING DiskFull, critical, since 2026-11-21 12:00:00 UTC`; of a message its title, unless that is the
/// headline, who sent it and when.
fn first_line(alert: &AlertView, headline: &str, language: Language) -> String {
    let name = name(alert, language);
    if alert.ours.is_message {
        return words::line(language, &[if name == headline { "" } else { name }], alert);
    }
    let status = words::status(language, alert.status);
    format!("{status} {}", words::line(language, &[name], alert))
}

/// What the rule says of it, each with what it is called; of a message its text.
fn texts(alert: &AlertView, language: Language) -> Vec<String> {
    let comment = alert.ours.comment.clone();
    if let Some(text) = &alert.ours.text {
        return [text.clone()].into_iter().chain(comment).collect();
    }
    if alert.ours.is_message {
        return alert.annotations.get("summary").cloned().into_iter().collect();
    }
    let value = measured(alert, language);
    let is_said = |name: &str| value.is_some() && matches!(name, "value" | "threshold");
    let annotations = alert.annotations.iter().filter(|(name, _)| !is_said(name));
    let annotations = annotations.map(|(name, text)| format!("{}: {text}", one_line(name)));
    annotations.chain(value.clone()).chain(comment).collect()
}

/// Somebody else's text says what it wants of them.
const fn has_labels(alert: &AlertView) -> bool {
    !alert.ours.is_message && alert.ours.text.is_none()
}

fn labels(alert: &AlertView) -> String {
    let shown = alert.labels.iter().filter(|(name, _)| !matches!(name.as_str(), "alertname"));
    shown.map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ")
}

pub(super) fn text(data: &Notification, language: Language) -> String {
    let headline = words::headline(language, data);
    let mut text = format!("{}\r\n", one_line(&headline));
    for alert in data.alerts.iter().take(SHOWN) {
        let _ = write!(text, "\r\n{}\r\n", one_line(&first_line(alert, &headline, language)));
        for said in texts(alert, language) {
            let said = said.replace('\r', "").replace('\n', "\r\n    ");
            let _ = write!(text, "  {said}\r\n");
        }
        if has_labels(alert) {
            let _ = write!(text, "  {}{}\r\n", words::labels(language), one_line(&labels(alert)));
        }
        for link in links::of(alert, language) {
            let _ = write!(text, "  {}: {}\r\n", link.label, link.url);
        }
    }
    if let Some(all) = links::list(data, language) {
        let _ = write!(text, "\r\n{}: {}\r\n", all.label, all.url);
    }
    for note in notes(data, language) {
        let _ = write!(text, "\r\n{note}\r\n");
    }
    text
}

pub(super) fn html(data: &Notification, language: Language) -> String {
    let headline = words::headline(language, data);
    let mut html = format!(
        "<!doctype html><html lang=\"{}\"><body style=\"font-family:sans-serif;font-size:14px\">\
         <p><strong>{}</strong></p>",
        language.as_str(),
        escape(&headline)
    );
    for alert in data.alerts.iter().take(SHOWN) {
        let colour = match alert.status {
            _ if alert.ours.is_message => "#1c7ed6",
            Status::Firing => "#c92a2a",
            Status::Resolved => "#2b8a3e",
        };
        let _ = write!(
            html,
            "<div style=\"border-left:4px solid {colour};padding:4px 12px;margin:12px 0\">\
             <p style=\"margin:4px 0\"><strong>{}</strong></p>",
            escape(&first_line(alert, &headline, language))
        );
        for said in texts(alert, language) {
            let said = escape(&said).replace('\n', "<br>");
            let _ = write!(html, "<p style=\"margin:4px 0\">{said}</p>");
        }
        if has_labels(alert) {
            let labels = escape(&labels(alert));
            let _ = write!(html, "<p style=\"margin:4px 0;color:#495057\">{labels}</p>");
        }
        if alert.ours.picture.is_some() {
            let (id, said) = (content_id(data), words::picture(language));
            let _ = write!(
                html,
                "<p style=\"margin:8px 0\"><img src=\"cid:{id}\" alt=\"{said}\" width=\"600\" \
                 style=\"max-width:100%;height:auto\"></p>"
            );
        }
        html.push_str(&anchors(&links::of(alert, language)));
        html.push_str("</div>");
    }
    html.push_str(&anchors(links::list(data, language).as_slice()));
    for note in notes(data, language) {
        let _ = write!(html, "<p>{}</p>", escape(&note));
    }
    html.push_str("</body></html>");
    html
}

/// In one line, the one that acknowledges as a button.
fn anchors(links: &[Link]) -> String {
    let anchor = |link: &Link| {
        let style = match link.leads {
            LinkTarget::Acknowledge => {
                " style=\"display:inline-block;padding:6px 14px;border-radius:4px;\
                 background:#1864ab;color:#fff;text-decoration:none\""
            }
            _ => "",
        };
        format!("<a href=\"{}\"{style}>{}</a>", escape(&link.url), escape(&link.label))
    };
    let anchors: Vec<String> = links.iter().map(anchor).collect();
    match anchors.is_empty() {
        true => String::new(),
        false => format!("<p style=\"margin:8px 0\">{}</p>", anchors.join(" &nbsp; ")),
    }
}

fn escape(text: &str) -> String {
    watchkeep_base::html::escape(text).replace('\r', "")
}
