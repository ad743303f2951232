//! Builds a mail: headers that keep each alert in one thread, and a text and an HTML body.
//!
//! Message-ID is the delivery's ID, so that a duplicate is recognised. `References` names a root message for each
//! episode, which is never sent but lets mail clients build a thread. The subject changes with the state.

use super::super::{
    draft::{Draft, Entry},
    headline::{Headline, summary},
    links::{self, Link, LinkTarget},
    list::{Line, Role},
    measured::measured,
    text_format::shorten,
    words::{self, Counts},
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, FIRST_COMMAND, FIRST_STEP, Message, Notification, NotificationKind},
};
use mail_builder::{
    MessageBuilder,
    headers::{HeaderType, address::Address, content_type::ContentType, raw::Raw, text::Text},
    mime::MimePart,
};
use std::fmt::Write as _;
use watchkeep_base::{clock::now_unix_ms, mailbox::Mailbox};
use watchkeep_model::language::Language;
use watchkeep_text::t;

/// The most roots in `References`, to keep the header short.
const MAX_REFERENCES: usize = 20;
/// Up to this many alerts are shown in full; more become a list with a line for each.
const MAX_IN_FULL: usize = 10;
/// Longest subject, in characters.
const MAX_SUBJECT: usize = 150;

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
        data.alerts.iter().take(MAX_REFERENCES).map(|alert| root(alert, domain)).collect();
    if let (Some(first), false) = (roots.first().cloned(), data.test) {
        builder = builder.in_reply_to(first).references(roots);
    }
    let is_urgent = |alert: &AlertView| {
        alert.status == Status::Firing && Severity::of(&alert.labels) == Severity::Critical
    };
    if data.alerts.iter().any(is_urgent) {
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

/// The text and HTML alternatives, the latter with the picture.
fn content(message: &Message, language: Language) -> MimePart<'_> {
    let data = &message.data;
    let text = MimePart::new("text/plain", with_crlf(&text(data, language)));
    let mut html = MimePart::new("text/html", with_crlf(&html(data, language)));
    if let Some(png) = message.picture() {
        let inline = ContentType::new("inline").attribute("filename", "graph.png");
        let png = MimePart::new("image/png", &png[..]).header("Content-Disposition", inline);
        html = MimePart::new("multipart/related", vec![html, png.cid(content_id(data))]);
    }
    MimePart::new("multipart/alternative", vec![text, html])
}

/// Some servers take a bare CR or LF for a line break, and a dot after it for the end of the mail.
fn with_crlf(text: &str) -> String {
    text.replace('\r', "").replace('\n', "\r\n")
}

/// The ID by which the HTML refers to the picture.
fn content_id(data: &Notification) -> String {
    format!("{}.graph@watchkeep", data.id)
}

/// The ID of the thread of an episode. No message with this ID is ever sent.
fn root(alert: &AlertView, domain: &str) -> String {
    format!("episode.{}.{}@{domain}", alert.fingerprint, alert.episode)
}

/// `[critical] DiskFull on db-1: /data has 0.2 % free (shop)`
pub(crate) fn subject(data: &Notification, language: Language) -> String {
    let before = match data.about {
        _ if data.test => t!(language, message.test_prefix),
        NotificationKind::Repeat if data.status == Status::Firing => "Re: ",
        _ => "",
    };
    let Headline { state, text } = Headline::of(data, language, true);
    let text = shorten(&text, MAX_SUBJECT);
    let Some(state) = state else { return format!("{before}{text}") };
    let mut projects = data.alerts.iter().map(|alert| alert.labels.get("project"));
    let project = projects.next().flatten().filter(|first| projects.all(|it| it == Some(*first)));
    let project = project.map(|name| format!(" ({})", shorten(name, 63))).unwrap_or_default();
    format!("{before}[{state}] {text}{project}")
}

/// Prevents header injection by replacing control characters.
fn one_line(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// Notes on what is not shown, and the footer.
fn notes(data: &Notification, language: Language) -> Vec<String> {
    let counted = [
        (data.omitted, Counts::Hidden),
        (u64::from(data.merged), Counts::Merged),
        (data.truncated_alerts, Counts::LeftOut),
    ];
    let counted = counted.iter().filter(|(n, _)| *n > 0);
    let mut notes: Vec<String> =
        counted.map(|(n, what)| words::note(language, *what, *n)).collect();
    if data.local {
        notes.push(t!(language, message.without_quorum).to_owned());
    }
    notes.push(words::footer(language, data));
    notes
}

/// Keeps each alert either as a line or in full. Pushed messages are always in full, since their text is all they have.
fn draft(data: &Notification, language: Language) -> Draft<'_> {
    let is_listed = |alert: &AlertView| data.alerts.len() > MAX_IN_FULL && !alert.extras.is_message;
    let mut draft = Draft::of(data, language, false);
    draft.lines.retain(|it| is_listed(it.alert));
    draft.entries.retain(|it| !is_listed(it.alert));
    draft
}

fn closing_links(data: &Notification, language: Language) -> Vec<Link> {
    let runbooks =
        if data.alerts.len() > MAX_IN_FULL { links::runbooks(data, language) } else { Vec::new() };
    links::list(data, language).into_iter().chain(runbooks).collect()
}

/// The annotations of an alert, the summary first; for a pushed message, its text.
fn texts(entry: &Entry<'_>, language: Language) -> Vec<String> {
    let alert = entry.alert;
    let annotation = |name| entry.annotation(name).map(str::to_owned);
    let mut texts: Vec<String> = Vec::new();
    if let Some(text) = &alert.extras.text {
        texts.push(text.clone());
    } else if alert.extras.is_message {
        texts.extend(annotation("summary"));
    } else {
        let value = measured(alert, language);
        let is_shown_elsewhere = |name: &str| match name {
            "summary" | "description" | FIRST_STEP | FIRST_COMMAND => true,
            "value" | "threshold" if value.is_some() => true,
            "runbook_url" => {
                links::of(alert, language).iter().any(|it| it.target == LinkTarget::Runbook)
            }
            _ => entry.annotation(name).is_none_or(|text| Some(text.trim()) == summary(alert)),
        };
        let others = alert
            .annotations
            .iter()
            .filter(|(name, text)| !is_shown_elsewhere(name) && !text.trim().is_empty());
        texts.push(entry.summary.clone());
        if entry.has_details {
            texts.extend(value.clone().into_iter().chain(annotation("description")));
            texts.extend(others.map(|(name, text)| format!("{}: {text}", one_line(name))));
        }
        texts.extend(entry.first_step(language).into_iter().flatten());
        texts.push(one_line(&entry.labels(language)));
    }
    texts.extend(alert.extras.comment.clone());
    texts.retain(|text| !text.trim().is_empty());
    texts
}

pub(crate) fn text(data: &Notification, language: Language) -> String {
    let draft = draft(data, language);
    let mut text = format!("{}\r\n", one_line(&draft.headline));
    if let Some(escalation) = &draft.escalation {
        let _ = write!(text, "{escalation}\r\n");
    }
    for (n, line) in draft.lines.iter().enumerate() {
        let gap = if n == 0 { "\r\n" } else { "" };
        let start = match line.role {
            Role::Member(_) => "  -".to_owned(),
            Role::Single | Role::Heading => format!("- {}", one_line(line.name)),
        };
        let _ = write!(text, "{gap}{start} {}\r\n", one_line(&line.full));
    }
    for entry in &draft.entries {
        let name = one_line(entry.name);
        let first_line = format!("{name} {}", one_line(&entry.about));
        let _ = write!(text, "\r\n{}\r\n", first_line.trim_start());
        for paragraph in texts(entry, language) {
            let paragraph = paragraph.replace('\r', "").replace('\n', "\r\n    ");
            let _ = write!(text, "  {paragraph}\r\n");
        }
        for link in links::of(entry.alert, language) {
            let _ = write!(text, "  {}: {}\r\n", link.label, link.url);
        }
    }
    for link in closing_links(data, language) {
        let _ = write!(text, "\r\n{}: {}\r\n", link.label, link.url);
    }
    for note in notes(data, language) {
        let _ = write!(text, "\r\n{}\r\n", one_line(&note));
    }
    text
}

pub(super) fn html(data: &Notification, language: Language) -> String {
    let draft = draft(data, language);
    let mut html = format!(
        "<!doctype html><html lang=\"{}\"><body style=\"font-family:sans-serif;font-size:14px\">\
         <p style=\"font-size:16px\"><strong>{}</strong></p>",
        language.as_str(),
        escape(&draft.headline)
    );
    if let Some(escalation) = &draft.escalation {
        let _ = write!(html, "<p>{}</p>", escape(escalation));
    }
    html.extend(draft.lines.iter().map(|line| html_line(line, language)));
    html.extend(draft.entries.iter().map(|entry| html_block(entry, data, language)));
    html.push_str(&anchors(&closing_links(data, language)));
    for note in notes(data, language) {
        let _ = write!(html, "<p style=\"color:#495057\">{}</p>", escape(&note));
    }
    html.push_str("</body></html>");
    html
}

/// The line of an alert links to its details.
fn html_line(line: &Line<'_>, language: Language) -> String {
    let name = escape(line.name);
    let text = escape(&line.full);
    let page =
        links::of(line.alert, language).into_iter().find(|link| link.target == LinkTarget::Page);
    let linked = |html: &str| match &page {
        Some(page) => format!("<a href=\"{}\">{html}</a>", escape(&page.url)),
        None => html.to_owned(),
    };
    match line.role {
        Role::Single => format!("<div><b>{}</b> {text}</div>", linked(&name)),
        Role::Heading => format!("<div><b>{name}</b> {text}</div>"),
        Role::Member(_) => format!("<div>&emsp;{}</div>", linked(&text)),
    }
}

fn html_block(entry: &Entry<'_>, data: &Notification, language: Language) -> String {
    let alert = entry.alert;
    let colour = match alert.status {
        _ if alert.extras.is_message || alert.ended_without_recovery().is_some() => "#1c7ed6",
        Status::Firing => "#c92a2a",
        Status::Resolved => "#2b8a3e",
    };
    let mut html = format!(
        "<div style=\"border-left:4px solid {colour};padding:4px 12px;margin:12px 0\">\
         <p style=\"margin:4px 0\"><strong>{}</strong> {}</p>",
        escape(entry.name),
        escape(&entry.about)
    );
    for paragraph in texts(entry, language) {
        let style = match entry.annotation(FIRST_COMMAND) == Some(&paragraph) {
            true => ";padding:8px;background:#f1f3f5;color:#212529;font-family:monospace",
            false => "",
        };
        let paragraph = escape(&paragraph).replace('\n', "<br>");
        let _ = write!(html, "<p style=\"margin:4px 0{style}\">{paragraph}</p>");
    }
    if alert.extras.picture.is_some() {
        let id = content_id(data);
        let alt = t!(language, message.picture);
        let _ = write!(
            html,
            "<p style=\"margin:8px 0\"><img src=\"cid:{id}\" alt=\"{alt}\" width=\"600\" \
             style=\"max-width:100%;height:auto\"></p>"
        );
    }
    html + &anchors(&links::of(alert, language)) + "</div>"
}

/// The links on one line, with the acknowledge link styled as a button.
fn anchors(links: &[Link]) -> String {
    let anchor = |link: &Link| {
        let style = match link.target {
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
