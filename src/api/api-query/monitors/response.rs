//! Monitors as the API shows them.

use super::{
    behind::Behind,
    figures::Figure,
    held_back::{HeldBackBy, ParentAlerts},
    outages::{acknowledged_first, handlers},
};
use serde::{Deserialize, Serialize};
use std::{collections::HashSet, time::Duration};
use watchkeep_admission::recipients::lacks_addresses;
use watchkeep_base::clock::now;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_health::{
    alert::KnownAlert,
    alert_text::AlertTexts,
    monitor::{
        MetricsError, Observation, Reason, Rules, Status, WatchingRule, day::Day, exit_error,
        history::History, job_detail, load::Usage, server_error, with_detail,
    },
    receivers,
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    language::Language,
    matcher::{Matcher, Op},
    monitor::addresses_pointer,
};
use watchkeep_pack::SERVICE;
use watchkeep_render::routing::{self, Matching};
use watchkeep_web::{deps::Deps, lenient, list::Page, open::Open};

/// After this time the states are sent without their history.
const HISTORY_TIMEOUT: Duration = Duration::from_secs(5);

/// A page of monitors.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(super) struct Monitors {
    /// Items, total, and the facets `state` and `type`.
    #[serde(flatten)]
    pub(super) page: Page<Monitor>,
    /// When Prometheus responded; none if none did.
    pub(super) as_of: Option<String>,
}

/// One thing that is watched.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Monitor {
    /// Unique, and kept through every edit.
    pub id: String,
    /// Thresholds, maintenances and dependencies may select it by this; not unique.
    pub name: String,
    /// The display name; not unique, and may change.
    pub title: String,
    /// What is scraped or probed; for an exporter, the host that runs it.
    pub address: String,
    /// Empty if it belongs to none.
    pub project: String,
    /// Name of the machine that it is, or runs on.
    pub machine: Option<String>,
    /// `machine`, `website`, `port`, `database`, `service`, `device`, `job` or `application`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The pack for this kind of monitor.
    pub pack: Option<String>,
    /// Its name among the services of that pack, if the pack declared it.
    pub service: Option<String>,
    pub source: MonitorSource,
    /// The labels of all its series.
    pub labels: Labels,
    /// Matchers that select its series.
    pub matchers: Vec<String>,
    /// `up`, `degraded` (up, with an alert, silenced or not), `down`, `maintenance`, `paused` or `unknown`.
    pub state: String,
    /// What its checks say, in the language of the request.
    pub reason: String,
    /// Why the last scrape failed, in Prometheus' words.
    pub error: Option<String>,
    /// RFC 3339.
    pub last_scrape: Option<String>,
    /// The worst first.
    pub alerts: Vec<MonitorAlert>,
    /// Names of the alerts that report it down; empty = no alert is set up.
    // `None` from older nodes, which does not mean that there is no such alert.
    #[schema(value_type = Vec<String>)]
    pub down_alerts: Option<Vec<String>>,
    /// Who gets those alerts; empty = nobody.
    pub notifies: Vec<MonitorReceiver>,
    /// The pack whose alerts would report it down while none does, or that has `offered_alerts`; for
    /// `POST /api/v1/packs/{pack}/alerts`.
    pub offered_pack: Option<String>,
    /// Alerts of its pack that it lacks: critical ones of a newer release, or all others if it was imported with rules.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub offered_alerts: Vec<String>,
    /// Share of the last day's observed time in which it was up, without maintenance; none without checks.
    pub availability: Option<f64>,
    /// The last day in half hours, the oldest first; empty if Prometheus does not respond.
    #[serde(deserialize_with = "lenient::unread")]
    day: Vec<MonitorBucket>,
    /// Of an application: the share of its requests that failed in the last five minutes.
    failed_share: Option<f64>,
    /// Only of machines.
    #[serde(deserialize_with = "lenient::unread")]
    usage: Option<MonitorUsage>,
    #[serde(deserialize_with = "lenient::unread")]
    maintenance: Option<MonitorMaintenance>,
    /// What keeps its alerts, or some of them, from being notified now.
    #[schema(value_type = Vec<HeldBackBy>)]
    pub held_back: Vec<Open<HeldBackBy>>,
    /// The monitor that it depends on and that is down, while this one is not up either.
    #[serde(deserialize_with = "lenient::unread")]
    behind: Option<MonitorParent>,
    /// How many monitors are behind it in that way.
    pub n_behind: usize,
}

impl Monitor {
    pub(super) fn set_figure(&mut self, figure: Figure) {
        match figure {
            Figure::Uptime(uptime) => self.availability = uptime,
            Figure::Usage(usage) => self.usage = usage.map(MonitorUsage::from),
        }
    }
}

/// A monitor that others depend on.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorParent {
    id: String,
    title: String,
}

/// The object that declares a monitor.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MonitorSource {
    /// `host`, `target` or `exporter`.
    pub kind: String,
    pub name: String,
    /// How many addresses it lists.
    pub addresses: usize,
}

/// An alert about a monitor.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MonitorAlert {
    pub fingerprint: String,
    pub name: String,
    pub severity: String,
    /// `firing`, `pending`, `silenced` or `inhibited`.
    pub state: String,
    /// May be empty.
    pub summary: String,
    /// RFC 3339.
    pub starts_at: String,
    /// RFC 3339: its first failed check, if that was before `starts_at`.
    pub failing_since: Option<String>,
}

/// A receiver of a monitor's alerts.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MonitorReceiver {
    pub receiver: String,
    pub title: String,
}

/// Half an hour.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorBucket {
    /// None without checks.
    availability: Option<f64>,
    /// A part of it was in maintenance.
    maintenance: bool,
}

/// What is in use, from 0 to 1.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorUsage {
    cpu: Option<f64>,
    memory: Option<f64>,
    /// Of the fullest file system.
    disk: Option<f64>,
}

impl From<Usage> for MonitorUsage {
    fn from(Usage { cpu, memory, disk }: Usage) -> Self {
        Self { cpu, memory, disk }
    }
}

/// The maintenance that a monitor is in.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorMaintenance {
    /// Empty if it is outside of your scope.
    name: String,
    /// RFC 3339.
    until: String,
}

/// Adds history and receivers, which cost too much for more than a page.
pub(super) async fn monitors(
    deps: &Deps,
    observation: &Observation,
    statuses: &[Status<'_>],
    (alerts, behind): (&[KnownAlert], &Behind<'_>),
    language: Language,
) -> Vec<Monitor> {
    let state = deps.unconfined_state();
    let replicas = deps.replicas();
    let history = History { replicas: &replicas, state: &state, catalog: &observation.catalog };
    // They only order the alerts, so the states are sent without them too.
    let handlers = handlers(deps, statuses).unwrap_or_default();
    let statuses: Vec<&Status<'_>> = statuses.iter().collect();
    let (days, usage, failed_shares) = tokio::join!(
        optional(history.day(&deps.store, &statuses, now())),
        optional(history.usage(&statuses)),
        optional(history.failed_shares(&statuses))
    );
    let mut days = days.into_iter();
    let mut usage = usage.into_iter();
    let mut failed_shares = failed_shares.into_iter();
    let tree = routing::tree(&state).ok();
    let matching = tree.as_ref().and_then(|tree| Matching::of(tree).ok());
    let seen = deps.state();
    let parents = ParentAlerts::among(alerts);
    let rules = Rules::of(state.clone());
    let texts = AlertTexts::of(&state);
    let offers = watchkeep_pack::OfferedAlerts::of(&state);
    let item = |status: &Status<'_>| {
        let past = (days.next().unwrap_or_default(), usage.next().flatten());
        let mut down = rules.reporting_down(status);
        down.retain(|rule| !rule.never);
        let offered = down.is_empty().then(|| rules.offered_pack(status)).flatten();
        let pack = status.pack.filter(|_| !down.is_empty());
        let further = pack.and_then(|it| {
            let withheld = Some(rules.withheld(status)).filter(|alerts| !alerts.is_empty());
            withheld.or_else(|| offers.0.get(it.name.as_str()).cloned())
        });
        let own = &status.entry.monitor;
        let ranked = acknowledged_first(&status.alerts, |it| handlers.contains_key(it));
        Monitor {
            reason: reason(deps, status, &texts, language),
            alerts: ranked.iter().map(|it| alert(it, &texts, language)).collect(),
            behind: behind
                .parent(&own.id)
                .map(|it| MonitorParent { id: it.id.clone(), title: it.title.clone() }),
            failed_share: failed_shares.next().flatten(),
            n_behind: behind.count(&own.id),
            notifies: matching.iter().flat_map(|it| notifies(&state, it, &down)).collect(),
            down_alerts: Some(down.into_iter().map(|rule| rule.alert).collect()),
            offered_pack: offered
                .or(pack.filter(|_| further.is_some()))
                .map(|it| it.name.to_string()),
            offered_alerts: further.unwrap_or_default(),
            maintenance: maintenance(&seen, status),
            held_back: parents.held_back(status).into_iter().map(Open::from).collect(),
            ..monitor(&state, status, past)
        }
    };
    statuses.into_iter().map(item).collect()
}

/// What the monitor's checks say. A quoted alert is translated, and a job or an exporter adds its own words.
pub(super) fn reason(
    deps: &Deps,
    status: &Status<'_>,
    texts: &AlertTexts,
    language: Language,
) -> String {
    let text = status.reason_text(language);
    let quoted = status.alerts.iter().find(|it| it.annotations.get("summary") == Some(&text));
    let text = quoted.map_or(text, |it| alert(it, texts, language).summary);
    let state = deps.unconfined_state();
    let monitor = &*status.entry.monitor;
    let live_nodes = || deps.replicas().live_nodes();
    let detail = match status.reason {
        Reason::ProbeFailed(failure) => {
            job_detail(&deps.store, &state, (monitor, failure), language)
        }
        Reason::ServerUnreachable => server_error(&deps.store, &state, &live_nodes(), monitor),
        Reason::ScrapeFailed => exit_error(&deps.store, &state, &live_nodes(), monitor),
        _ => None,
    };
    with_detail(language, &text, detail.as_deref())
}

/// The result of a query of the history; empty if it fails or takes too long.
pub(super) async fn optional<T: Default>(
    query: impl Future<Output = Result<T, MetricsError>>,
) -> T {
    let error = match tokio::time::timeout(HISTORY_TIMEOUT, query).await {
        Ok(Ok(results)) => return results,
        Ok(Err(error)) => ErrorChain(&error).to_string(),
        Err(elapsed) => elapsed.to_string(),
    };
    tracing::debug!(error, "the history of monitors could not be queried");
    T::default()
}

fn notifies(
    state: &DeclaredState,
    matching: &Matching<'_>,
    rules: &[WatchingRule],
) -> Vec<MonitorReceiver> {
    let mut seen = HashSet::new();
    let names =
        rules.iter().flat_map(|rule| rule.receivers(matching)).filter(|it| seen.insert(*it));
    let receiver = |name: &str| MonitorReceiver {
        receiver: name.to_owned(),
        title: receivers::title(state, name),
    };
    names.filter(|name| !lacks_addresses(state, name)).map(receiver).collect()
}

fn monitor(
    state: &DeclaredState,
    status: &Status<'_>,
    (day, usage): (Day, Option<Usage>),
) -> Monitor {
    let monitor = &status.entry.monitor;
    let labels = status.labels();
    let source = state.get(monitor.source.kind, monitor.source.name.as_str());
    let matcher = |name: &str| Some(Matcher::new(name, Op::Equal, labels.get(name)?).to_string());
    let buckets = day.buckets.iter().map(|bucket| MonitorBucket {
        availability: bucket.availability(),
        maintenance: bucket.maintenance_ms > 0,
    });
    Monitor {
        id: monitor.id.clone(),
        name: monitor.name.clone(),
        title: monitor.title.clone(),
        address: monitor.address.clone(),
        project: monitor.project().to_owned(),
        machine: monitor.machine.clone(),
        kind: status.monitor_type().as_str().into(),
        pack: status.pack.map(|pack| pack.name.to_string()),
        service: source.and_then(|object| object.labels.get(SERVICE).cloned()),
        source: MonitorSource {
            kind: monitor.source.kind.singular().into(),
            name: monitor.source.name.to_string(),
            addresses: source
                .and_then(|it| it.spec.pointer(addresses_pointer(&it.spec))?.as_array())
                .map_or(0, Vec::len),
        },
        labels: labels.clone(),
        matchers: monitor.identity().filter_map(|(name, _)| matcher(name)).collect(),
        state: status.state().as_str().into(),
        reason: String::new(),
        error: status.scrape.and_then(|scrape| scrape.error.clone()),
        last_scrape: status.scrape.and_then(|scrape| scrape.last_scrape.clone()),
        alerts: Vec::new(),
        down_alerts: Some(Vec::new()),
        notifies: Vec::new(),
        offered_pack: None,
        offered_alerts: Vec::new(),
        availability: day.sum.availability(),
        day: buckets.collect(),
        usage: usage.map(MonitorUsage::from),
        failed_share: None,
        maintenance: None,
        held_back: Vec::new(),
        behind: None,
        n_behind: 0,
    }
}

fn maintenance(seen: &DeclaredState, status: &Status<'_>) -> Option<MonitorMaintenance> {
    let (name, until) = status.maintenance?;
    let name = seen.get(Kind::Maintenance, name).map(|it| it.name.to_string()).unwrap_or_default();
    Some(MonitorMaintenance { name, until: until.to_string() })
}

fn alert(alert: &KnownAlert, texts: &AlertTexts, language: Language) -> MonitorAlert {
    let mut annotations = alert.annotations.clone();
    texts.rewrite(&alert.labels, &mut annotations, Some(language));
    MonitorAlert {
        fingerprint: alert.fingerprint.clone(),
        name: alert.name.clone(),
        severity: alert.severity.clone(),
        state: alert.state.as_str().to_owned(),
        summary: annotations.remove("summary").unwrap_or_default(),
        starts_at: alert.starts_at.clone(),
        failing_since: alert.failing_since.map(|at| at.to_string()),
    }
}
