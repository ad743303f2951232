//! A page as HTML, JSON, an Atom feed and badges. Pure.

mod html;
pub(crate) mod words;

pub(crate) use html::{STYLE, html};

use crate::view::{Page, Service, Uptime};
use serde_json::{Value, json};
use watchkeep_base::html::escape;
use watchkeep_health::monitor::State;
use watchkeep_model::language::Language;

pub(crate) fn document(page: &Page) -> String {
    let ratio = |uptime: Uptime| uptime.basis_points().map(|it| f64::from(it) / 10_000.0);
    let service = |service: &Service| {
        let days = service.days.iter().map(|(date, it)| {
            json!({"date": date.to_string(), "availability": ratio(*it), "down_seconds": it.down_ms.div_ceil(1000)})
        });
        json!({"name": service.name, "state": service.state.as_str(),
            "availability": ratio(service.uptime()), "days": Value::from_iter(days)})
    };
    let groups = page.groups.iter().map(|it| json!({"name": it.name, "services": Value::from_iter(it.services.iter().map(service))}));
    let maintenance = page.maintenance.iter().map(|(window, names)| {
        json!({"from": window.start, "until": window.end, "running": window.contains(page.now), "services": names})
    });
    let document = json!({"title": page.title, "state": page.state().as_str(), "as_of": page.as_of,
        "groups": Value::from_iter(groups), "maintenance": Value::from_iter(maintenance), "notes": page.notes});
    document.to_string()
}

/// The notes. Their ids are the same on every node.
pub(crate) fn feed(page: &Page, language: Language) -> String {
    let id = format!("urn:watchkeep:status:{}:{}", escape(&page.name), page.created.0);
    let entries = page.notes.iter().map(|note| {
        let first_line: String = note.text.chars().take_while(|c| *c != '\n').take(100).collect();
        format!(
            r#"<entry><id>{id}:{}</id><title>{}: {}</title><updated>{}</updated><link href="./"/><content type="text">{}</content></entry>"#,
            note.at.0, words::note(language, note.status), escape(&first_line), note.at, escape(&note.text),
        )
    });
    let entries: String = entries.collect();
    let title = escape(&page.title);
    let language = language.as_str();
    let updated = page.notes.first().map_or(page.created, |it| it.at);
    format!(
        r#"<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom" xml:lang="{language}"><id>{id}</id><title>{title}</title><updated>{updated}</updated>
<author><name>{title}</name></author><link href="./"/><link rel="self" href="feed.atom?lang={language}"/>{entries}</feed>
"#
    )
}

pub(crate) fn badge(service: &Service, language: Language) -> String {
    let name = escape(&service.name);
    let state = words::state(language, service.state);
    let left = label_width(&service.name);
    let right = label_width(state);
    let width = left + right;
    let name_x = left / 2;
    let state_x = left + right / 2;
    let (colour, _) = symbol(service.state);
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="20" role="img"><title>{name}: {state}</title>
<clipPath id="c"><rect width="{width}" height="20" rx="4"/></clipPath><g clip-path="url(#c)">
<rect width="{left}" height="20" fill="#323945"/><rect x="{left}" width="{right}" height="20" fill="{colour}"/></g>
<g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle">
<text x="{name_x}" y="14">{name}</text><text x="{state_x}" y="14">{state}</text></g></svg>"##
    )
}

/// An estimate in pixels, with padding: the font is the visitor's.
fn label_width(text: &str) -> usize {
    let width = |c: char| match c {
        'i' | 'j' | 'l' | ' ' | '.' => 4,
        'm' | 'M' | 'W' => 11,
        _ if c >= '\u{2e80}' => 12,
        _ if c.is_uppercase() => 8,
        _ => 7,
    };
    text.chars().map(width).sum::<usize>() + 12
}

/// The icon of the browser's tab.
pub(crate) fn favicon(state: State) -> String {
    let (colour, path) = symbol(state);
    format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24"><circle cx="12" cy="12" r="12" fill="{colour}"/>
<path d="{path}" fill="none" stroke="white" stroke-width="2.5" stroke-linecap="round"/></svg>"#
    )
}

/// A state's colour, and its shape as an SVG path.
const fn symbol(state: State) -> (&'static str, &'static str) {
    match state {
        State::Up => ("#12733f", "M7 12.5l3.5 3.5 6.5-7"),
        State::Down => ("#bb2525", "M8 8l8 8m0-8l-8 8"),
        State::Degraded => ("#8a5600", "M12 6.5V13m0 4v.01"),
        State::Maintenance => ("#205cc4", "M12 6.5V12l3.5 2.5"),
        State::Unknown => ("#59626f", "M9 9a3 3 0 1 1 4.5 2.6Q12 12.4 12 13.5m0 4v.01"),
        State::Paused => ("#59626f", "M9.5 8v8m5-8v8"),
    }
}
