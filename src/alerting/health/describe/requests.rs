//! The summary of an alert about requests: the true share and the worst routes, which its rule does not know.

use super::reasons::Failure;
use crate::{
    monitor::with_detail,
    traffic::{Route, Traffic},
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    cluster::DeclaredState, job::SENDER_POOL, language::Language, title::printable,
};
use watchkeep_pack::{
    Packs,
    requests::{Conventions, FAILURE_ALERT},
};
use watchkeep_render::requests::APPLICATION;
use watchkeep_replica::Replicas;
use watchkeep_text::t;

/// The alert's own wait, so that no healthy time dilutes the share.
const MINUTES: u32 = 2;
/// For a service with fewer than `FEW_FAILURES` in that time.
const QUIET_MINUTES: u32 = 15;
const FEW_FAILURES: f64 = 4.0;
const MAX_ROUTES: usize = 3;
const MAX_NAME_CHARS: usize = 60;

/// Without data, the rule's summary stays.
pub(super) async fn add(replicas: &Replicas, state: &DeclaredState, failure: Failure<'_>) {
    let is_failing = failure.name() == FAILURE_ALERT;
    let Failure { labels, annotations, monitor, language, at } = failure;
    let packs = Packs::of(state);
    let conventions = Conventions::of(&packs);
    let at = at.unwrap_or_else(now);
    let traffic = Traffic {
        replicas,
        state,
        conventions: &conventions,
        labels,
        other_instances: &[],
        at,
        minutes: MINUTES,
    };
    let detail = match is_failing {
        true => Box::pin(failures(traffic, language)).await,
        false => slowness(&traffic, language).await,
    };
    let Some(detail) = detail else { return };
    let title = match labels.get(APPLICATION).filter(|_| monitor.label("job") == SENDER_POOL) {
        Some(pushed) => format!("{} ({})", printable(pushed, MAX_NAME_CHARS), monitor.title),
        None => monitor.title.clone(),
    };
    annotations.insert("summary".to_owned(), with_detail(language, &title, Some(&detail)));
}

async fn failures(mut traffic: Traffic<'_>, language: Language) -> Option<String> {
    let mut found = traffic.counter().await.ok()?;
    if found.as_ref().is_none_or(|(counter, _)| counter.failed < FEW_FAILURES) {
        traffic.minutes = QUIET_MINUTES;
        found = traffic.counter().await.ok()?;
    }
    let (counter, routes) = found.filter(|(counter, _)| counter.failed > 0.0)?;
    let share = percent(counter.failed_share());
    let requests = format!("{:.0}", counter.requests);
    let total = t!(language, alert.requests_failed, share, requests, minutes = traffic.minutes);
    let name = |it: &Route| printable(&it.name, MAX_NAME_CHARS);
    let worst: Vec<String> =
        routes.iter().filter(|it| it.failed > 0.0).take(MAX_ROUTES).map(name).collect();
    Some(match worst.is_empty() {
        true => total,
        false => t!(language, alert.requests_failed_at, total, routes = worst.join(", ")),
    })
}

async fn slowness(traffic: &Traffic<'_>, language: Language) -> Option<String> {
    let (route, factor) = traffic.slowest_route().await.ok()??;
    let route = printable(&route, MAX_NAME_CHARS);
    Some(t!(language, alert.route_slow, route, factor = format!("{factor:.1}")))
}

fn percent(share: f64) -> String {
    format!("{:.*}%", usize::from(share < 0.1), share * 100.0)
}
