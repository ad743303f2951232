//! The page itself. Its links are relative, so that a proxy can serve it under any path.

use super::Words;
use crate::view::{DAY_MS, Page, Service, Uptime};
use watchkeep_base::html::escape;
use watchkeep_health::monitor::State;
use watchkeep_model::{
    language::Language,
    spec::{NoteStatus, StatusNote},
};

pub(crate) const STYLE: &str = include_str!("page.css");

pub(crate) fn html(page: &Page, words: Words) -> String {
    let (title, summary) = (escape(&page.title), escape(&words.summary(page)));
    let as_of = page.as_of.map_or_else(
        || words.pick("No recent check", "暂无最近的检查结果").to_owned(),
        |at| format!("{} {}", words.pick("As of", "更新于"), words.time(at, &page.zone)),
    );
    let (current, earlier) = split_notes(page);
    let mut sections = notes(words.pick("Updates", "最新动态"), &current, page, words);
    sections += &maintenance(page, words);
    for group in &page.groups {
        let name = if group.name.is_empty() {
            words.pick("Services", "服务")
        } else {
            group.name.as_str()
        };
        sections += &section(name, "ul", group.services.iter().map(|it| service(it, words)));
    }
    sections += &notes(words.pick("History", "历史动态"), &earlier, page, words);
    let (other, other_name) = words.pick(("zh", "中文"), ("en", "English"));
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
        language = words.0.as_str(),
        state = page.state().as_str(),
        icon = icon(page.state()),
        logo = if page.has_logo { r#"<img src="logo" alt="">"# } else { "" },
        subscribe = words.pick("Subscribe", "订阅"),
        zone_label = words.pick("Time zone: ", "时区："),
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

fn notes(heading: &str, notes: &[&StatusNote], page: &Page, words: Words) -> String {
    let article = |note: &StatusNote| {
        format!(
            r#"<article><div class="row"><h3 class="state {}">{}</h3><span class="muted">{}</span></div><p>{}</p></article>"#,
            Words(Language::En).note(note.status).to_lowercase(),
            words.note(note.status),
            words.time(note.at, &page.zone),
            escape(&note.text),
        )
    };
    section(heading, "div", notes.iter().copied().map(article))
}

fn maintenance(page: &Page, words: Words) -> String {
    let items = page.maintenance.iter().map(|(window, names)| {
        let stage = if window.contains(page.now) {
            words.pick("In progress", "进行中")
        } else {
            words.pick("Planned", "计划中")
        };
        let heading = heading(&names.join(words.pick(", ", "、")), State::Maintenance, stage);
        let [from, until] = [window.start, window.end].map(|at| words.time(at, &page.zone));
        format!(r#"<li>{heading}<p class="muted">{from} – {until}</p></li>"#)
    });
    section(words.pick("Maintenance", "维护"), "ul", items)
}

fn heading(name: &str, state: State, label: &str) -> String {
    let (name, class, icon) = (escape(name), state.as_str(), icon(state));
    format!(
        r#"<div class="row"><h3>{name}</h3><span class="state {class}">{icon}{label}</span></div>"#
    )
}

fn service(service: &Service, words: Words) -> String {
    let (mut bars, mut outages) = (String::new(), Vec::new());
    for (at, (date, uptime)) in service.days.iter().enumerate() {
        let date = words.date(*date);
        let (mut state, mut tip) = (day_state(*uptime), words.uptime(*uptime));
        // The record lags behind the present state.
        if at + 1 == service.days.len() && service.state == State::Down {
            state = State::Down;
            tip = words.pick("Ongoing outage", "故障持续中").into();
        }
        if uptime.down_ms > 0 {
            let downtime = words.downtime(uptime.down_ms);
            tip = format!("{tip}\n{downtime}");
            outages.insert(
                0,
                format!(r#"<li class="row"><span>{date}</span><span>{downtime}</span></li>"#),
            );
        }
        bars += &format!("<i class=\"{}\" data-tip=\"{date}\n{tip}\"></i>", state.as_str());
    }
    // Tooltips are out of reach for keyboards and screen readers.
    let label =
        format!("{}{}", words.pick("Days with outages: ", "发生故障的天数："), outages.len());
    let details = if outages.is_empty() {
        String::new()
    } else {
        format!("<details><summary>{label}</summary><ul>{}</ul></details>", outages.concat())
    };
    format!(
        r#"<li class="service">{}<div class="days" role="img" aria-label="{label}">{bars}</div>
<p class="row muted"><span>{}</span><b>{}</b><span>{}</span></p>{details}</li>"#,
        heading(&service.name, service.state, words.state(service.state)),
        words.pick("90 days ago", "90 天前"),
        words.uptime(service.uptime()),
        words.pick("Today", "今天"),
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
