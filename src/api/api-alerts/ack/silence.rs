//! `/ack?…&silence=4h`: silences the alert of a link for a while, in the name of its recipient. It is an ordinary
//! silence that matches all labels of this one alert.

use super::{LinkedAlert, NoAlert, read_error, resolve_link};
use jiff::{
    civil::time,
    tz::{Offset, TimeZone},
};
use watchkeep_access::Origin;
use watchkeep_admission::{Expect, Put, Request};
use watchkeep_base::clock::now;
use watchkeep_base::{error_chain::ErrorChain, unguessable};
use watchkeep_channel::format_time;
use watchkeep_model::{
    Kind, UnixMs,
    audit::Verb,
    cluster::DeclaredState,
    label::Labels,
    language::Language,
    resource::Declared,
    spec::{self, SilenceMatcher},
    wall_clock,
};
use watchkeep_notify::{
    content::link::zone,
    record::handling::{Act, ActionRequest, began},
};
use watchkeep_render::suppression::Suppression;
use watchkeep_text::t;
use watchkeep_web::deps::{Deps, WRITE_DEADLINE};

const HOUR_MS: u64 = 3_600_000;
/// The hour at which "until tomorrow" ends, as in the portal.
const MORNING: i8 = 9;

/// The durations that the page offers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Length {
    Hour,
    FourHours,
    Tomorrow,
}

impl Length {
    pub(super) const ALL: [Self; 3] = [Self::Hour, Self::FourHours, Self::Tomorrow];

    /// Its value in the query string.
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Hour => "1h",
            Self::FourHours => "4h",
            Self::Tomorrow => "tomorrow",
        }
    }

    fn end(self, now: UnixMs, zone: &TimeZone) -> UnixMs {
        match self {
            Self::Hour => UnixMs(now.0 + HOUR_MS),
            Self::FourHours => UnixMs(now.0 + 4 * HOUR_MS),
            Self::Tomorrow => {
                let (today, _) = wall_clock::to_local(zone, now);
                let tomorrow = today.tomorrow().unwrap_or(today);
                wall_clock::to_instant(zone, tomorrow, time(MORNING, 0, 0, 0))
            }
        }
    }
}

/// Silences the alert of `link`; one that is silenced already stays as it is.
pub(super) async fn put(
    deps: &Deps,
    origin: &Origin,
    link: &str,
    length: &str,
    language: Language,
) -> Result<(), NoAlert> {
    let length = Length::ALL.into_iter().find(|it| it.as_str() == length);
    let length = length.ok_or(NoAlert::Unknown)?;
    let LinkedAlert { episode, recipient, .. } = resolve_link(deps, link)?;
    let state = deps.unconfined_state();
    let now = now();
    let labels = &episode.alert.labels;
    if ends(&state, labels, now).is_some() {
        return Ok(());
    }
    let zone = display_zone(&state, language);
    let end = length.end(now, &zone);
    let silence = spec::Silence {
        matchers: labels.iter().map(matcher).collect(),
        starts_at: now.to_string(),
        ends_at: end.to_string(),
        comment: t!(language, ack.silenced_by, name = recipient.name),
    };
    let mut note = origin.note(&recipient.id, Verb::Change);
    note.via = Some("link".to_owned());
    let request = Request {
        puts: vec![declared(&silence, now)?],
        rows: vec![(&note).into()],
        actor: recipient.id.clone(),
        why: silence.comment.clone(),
        request: unguessable::id128(),
        at: now,
        ..Request::default()
    };
    let fingerprint = episode.alert.fingerprint;
    match deps.admission.submit(request, WRITE_DEADLINE).await {
        Ok(outcome) if outcome.written.is_some() => {}
        Ok(outcome) => {
            let errors = outcome.plan.errors;
            tracing::warn!(%fingerprint, ?errors, "alert not silenced by its link");
            return Err(NoAlert::Unavailable);
        }
        Err(error) => {
            let cause = ErrorChain(&error);
            tracing::warn!(%fingerprint, %cause, "alert not silenced by its link");
            return Err(NoAlert::Unavailable);
        }
    }
    // The other recipients see it as the latest comment on the alert.
    let text = t!(language, ack.silenced, until = format_time(end, language, Some(&zone)));
    let act = Act { by: recipient, at: now, request: ActionRequest::Comment, text };
    let mut note = origin.note(&act.by.id, Verb::AlertComment);
    note.via = Some("link".to_owned());
    if let Err(problem) =
        watchkeep_web_alerts::alert_action::put(deps, fingerprint, began(&episode.span), &act, note)
            .await
    {
        tracing::warn!(%fingerprint, code = problem.code, "nobody is told that an alert is silenced");
    }
    Ok(())
}

fn matcher((name, value): (&String, &String)) -> SilenceMatcher {
    SilenceMatcher { name: name.clone(), value: value.clone(), is_regex: false, is_equal: true }
}

/// Declares the silence under a unique name that contains the time.
fn declared(silence: &spec::Silence, now: UnixMs) -> Result<Put, NoAlert> {
    let digits: String = now.to_string().chars().filter(char::is_ascii_digit).take(12).collect();
    let (day, minute) = digits.split_at(8);
    let name = format!("s-{day}-{minute}-{:06x}", unguessable::id128() & 0xff_ffff);
    let declared = Declared {
        kind: Kind::Silence,
        name: name.parse().map_err(|_| read_error(format!("`{name}` is not a valid name")))?,
        labels: Labels::new(),
        spec: serde_json::to_value(silence).map_err(read_error)?,
    };
    Ok(Put { expect: Expect::Absent, ..Put::new(declared) })
}

/// The end of the last active silence that matches the labels; `None` if there is none.
fn ends(state: &DeclaredState, labels: &Labels, now: UnixMs) -> Option<UnixMs> {
    Suppression::at(state, now).silences(labels).map(|silence| silence.ends).max()
}

/// The same, formatted for the page.
pub(super) fn until(
    state: &DeclaredState,
    labels: &Labels,
    now: UnixMs,
    language: Language,
) -> Option<String> {
    let end = ends(state, labels, now)?;
    Some(format_time(end, language, Some(&display_zone(state, language))))
}

/// The site's time zone. If none is set, that of most readers of the language.
fn display_zone(state: &DeclaredState, language: Language) -> TimeZone {
    zone(state).unwrap_or(match language {
        Language::En => TimeZone::UTC,
        Language::Zh => TimeZone::fixed(Offset::constant(8)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tomorrow_is_the_next_morning_in_the_sites_zone() {
        // 23:30 in Shanghai, and the afternoon in UTC.
        let now = UnixMs::parse("2026-03-01T15:30:00Z").unwrap();
        let end = |zone| Length::Tomorrow.end(now, &wall_clock::zone(zone).unwrap()).to_string();
        assert_eq!(end("Asia/Shanghai"), "2026-03-02T01:00:00.000Z");
        assert_eq!(end(""), "2026-03-02T09:00:00.000Z");
        assert_eq!(Length::FourHours.end(now, &TimeZone::UTC).since(now), 4 * HOUR_MS);
    }
}
