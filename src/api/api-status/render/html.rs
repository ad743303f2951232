//! The page itself. Its links are relative, so that a proxy can serve it under any path.

use super::words;
use crate::view::{DAY_MS, Page, Service, Uptime};
use watchkeep_base::html::escape;
use watchkeep_health::monitor::State;
use watchkeep_model::{
    language::Language,
    spec::{NoteStatus, StatusNote},
};
use watchkeep_text::t;

pub(crate) const STYLE: &str = include_str!("page.css");

pub(crate) fn html(page: &Page, language: Language) -> String {
    let title = escape(&page.title);
    let summary = escape(&words::summary(language, page));
    let as_of = page.as_of.map_or_else(
        || t!(language, status.no_recent_check).to_owned(),
        |at| t!(language, status.as_of, time = words::time(language, at, &page.zone)),
    );
    let (current, earlier) = split_notes(page);
    let mut sections = notes(t!(language, status.updates), &current, page, language);
    sections += &maintenance(page, language);
    for group in &page.groups {
        let name =
            if group.name.is_empty() { t!(language, status.services) } else { group.name.as_str() };
        sections += &section(name, "ul", group.services.iter().map(|it| service(it, language)));
    }
    sections += &notes(t!(language, status.history), &earlier, page, language);
    let other = if language == Language::En { Language::Zh } else { Language::En };
    format!(
        r#"<!doctype html>
<html lang="{language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}: {summary}</title><link rel="icon" href="icon.svg?{state}" type="image/svg+xml">
<link rel="alternate" href="feed.atom?lang={language}" type="application/atom+xml"><style>{STYLE}</style></head>
<body><header>{logo}<h1>{title}</h1><a href="feed.atom?lang={language}">{subscribe}</a></header>
<main><div class="banner {state}">{icon}<div><h2 id="summary">{summary}</h2><p class="muted">{as_of}</p></div></div>
{sections}</main>
<footer><span>{zone_label}{zone}</span><a href="status.json">JSON</a><a href="?lang={other}" lang="{other}">{other_name}</a></footer>
</body></html>
"#,
        language = language.as_str(),
        other = other.as_str(),
        other_name = t!(other, status.language_name),
        state = page.state().as_str(),
        icon = icon(page.state()),
        logo = if page.has_logo { r#"<img src="logo" alt="">"# } else { "" },
        subscribe = t!(language, status.subscribe),
        zone_label = t!(language, status.time_zone),
        zone = page.zone.iana_name().unwrap_or("UTC"),
    )
}

/// The notes before the services, and the rest. Before them are the last update of an unresolved incident, and the
/// latest note for a day. More would push the services off the screen.
fn split_notes(page: &Page) -> (Vec<&StatusNote>, Vec<&StatusNote>) {
    let last_update = page.notes.iter().find(|it| it.status != NoteStatus::Info);
    let unresolved = last_update.filter(|it| it.status != NoteStatus::Resolved);
    let recent = page.notes.first().filter(|it| page.now.since(it.at) < DAY_MS);
    page.notes.iter().partition(|it| [unresolved, recent].contains(&Some(*it)))
}

/// Empty without items.
fn section(heading: &str, tag: &str, items: impl Iterator<Item = String>) -> String {
    let items: String = items.collect();
    if items.is_empty() {
        return items;
    }
    format!(r#"<h2>{}</h2><{tag} class="card">{items}</{tag}>"#, escape(heading))
}

fn notes(heading: &str, notes: &[&StatusNote], page: &Page, language: Language) -> String {
    let article = |note: &StatusNote| {
        format!(
            r#"<article><div class="row"><h3 class="state {}">{}</h3><span class="muted">{}</span></div><p>{}</p></article>"#,
            words::note(Language::En, note.status).to_lowercase(),
            words::note(language, note.status),
            words::time(language, note.at, &page.zone),
            escape(&note.text),
        )
    };
    section(heading, "div", notes.iter().copied().map(article))
}

fn maintenance(page: &Page, language: Language) -> String {
    let items = page.maintenance.iter().map(|(window, names)| {
        let stage = if window.contains(page.now) {
            t!(language, status.in_progress)
        } else {
            t!(language, status.planned)
        };
        let heading =
            heading(&names.join(t!(language, common.name_separator)), State::Maintenance, stage);
        let [from, until] =
            [window.start, window.end].map(|at| words::time(language, at, &page.zone));
        format!(r#"<li>{heading}<p class="muted">{from} – {until}</p></li>"#)
    });
    section(t!(language, status.maintenance), "ul", items)
}

fn heading(name: &str, state: State, label: &str) -> String {
    let name = escape(name);
    let class = state.as_str();
    let icon = icon(state);
    format!(
        r#"<div class="row"><h3>{name}</h3><span class="state {class}">{icon}{label}</span></div>"#
    )
}

fn service(service: &Service, language: Language) -> String {
    let mut bars = String::new();
    let mut outages = Vec::new();
    for (at, (date, uptime)) in service.days.iter().enumerate() {
        let date = words::date(language, *date);
        let mut state = day_state(*uptime);
        let mut tip = words::uptime(language, *uptime);
        // The record lags behind the present state.
        if at + 1 == service.days.len() && service.state == State::Down {
            state = State::Down;
            tip = t!(language, status.ongoing_outage).into();
        }
        if uptime.down_ms > 0 {
            let downtime = words::downtime(language, uptime.down_ms);
            tip = format!("{tip}\n{downtime}");
            outages.insert(
                0,
                format!(r#"<li class="row"><span>{date}</span><span>{downtime}</span></li>"#),
            );
        }
        bars += &format!("<i class=\"{}\" data-tip=\"{date}\n{tip}\"></i>", state.as_str());
    }
    // Tooltips are out of reach for keyboards and screen readers.
    let label = t!(language, status.days_with_outages, n = outages.len());
    let details = if outages.is_empty() {
        String::new()
    } else {
        format!("<details><summary>{label}</summary><ul>{}</ul></details>", outages.concat())
    };
    format!(
        r#"<li class="service">{}<div class="days" role="img" aria-label="{label}">{bars}</div>
<p class="row muted"><span>{}</span><b>{}</b><span>{}</span></p>{details}</li>"#,
        heading(&service.name, service.state, words::state(language, service.state)),
        t!(language, status.first_day),
        words::uptime(language, service.uptime()),
        t!(language, status.today),
    )
}

fn day_state(uptime: Uptime) -> State {
    match uptime.basis_points() {
        None => State::Unknown,
        Some(10_000) => State::Up,
        Some(points) if points >= 9_900 => State::Degraded,
        Some(_) => State::Down,
    }
}

fn icon(state: State) -> String {
    let (_, path) = super::symbol(state);
    format!(
        r#"<svg viewBox="0 0 24 24" aria-hidden="true"><circle cx="12" cy="12" r="12"/><path d="{path}"/></svg>"#
    )
}
