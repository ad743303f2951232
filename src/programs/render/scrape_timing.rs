//! How often a monitor is scraped, and how long a scrape may take.
//!
//! A pack's timing is looked up when rendering, and not copied into its exporters. So it also reaches the services that
//! an earlier release has declared.

use serde_json::Value;
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    duration::duration_ms,
    host::CONTAINER_DOMAIN,
    label::Labels,
    monitor::{
        self, Monitor, SERVER_METRIC_PARAMETER, SERVER_PARAMETER, UNREADABLE_PARAMETER,
        UP_METRIC_PARAMETER,
    },
    spec::AGENT_PROGRAMS,
};
use watchkeep_pack::{PACK, Pack, Packs, SERVICE};

const INTERVAL: &str = "__scrape_interval__";
const TIMEOUT: &str = "__scrape_timeout__";

/// In milliseconds.
struct Timing {
    interval: u64,
    timeout: u64,
    /// The exporter gives up on a dead server within the timeout, so a longer read is a slow one.
    outlasts_exporter: bool,
}

impl Timing {
    /// Of a target or an exporter. Its labels win over its check, and that over its scrape job or pack.
    fn of(state: &DeclaredState, object: &Resource) -> Self {
        let settings = &state.settings().prometheus;
        let ms = |value: &Value| duration_ms(value.as_str()?);
        let spec = &*object.spec;
        let packs = Packs::of(state);
        let pack =
            object.labels.get(PACK).and_then(|name| packs.get(name)?.monitor.scrape.as_ref());
        let needed = pack.and_then(|it| duration_ms(&it.timeout));
        let job = spec["job"].as_str().and_then(|job| state.get(Kind::ScrapeJob, job));
        let usual = duration_ms(&settings.scrape_interval)
            .max(pack.and_then(|it| duration_ms(&it.interval)));
        let interval = ms(&spec["labels"][INTERVAL])
            .or_else(|| ms(&monitor::check_of(spec)["interval"]))
            .or_else(|| ms(&job?.spec["scrape_interval"]))
            .or(usual)
            .unwrap_or_default();
        let timeout =
            ms(&spec["labels"][TIMEOUT]).or(duration_ms(&settings.scrape_timeout).max(needed));
        // Prometheus drops a target whose timeout is above its interval.
        let timeout = timeout.unwrap_or_default().min(interval);
        Self { interval, timeout, outlasts_exporter: needed.is_some_and(|it| timeout >= it) }
    }
}

/// The scrape interval of a monitor, or else that of the settings.
#[must_use]
pub fn interval_ms(state: &DeclaredState, monitor: Option<&Monitor>) -> u64 {
    let source =
        monitor.map(|it| &it.source).filter(|it| matches!(it.kind, Kind::Target | Kind::Exporter));
    match source.and_then(|key| state.get(key.kind, key.name.as_str())) {
        Some(object) => Timing::of(state, object).interval,
        None => duration_ms(&state.settings().prometheus.scrape_interval).unwrap_or_default(),
    }
}

/// The intervals of all exporters.
pub(super) fn exporter_intervals_ms(state: &DeclaredState) -> impl Iterator<Item = u64> {
    state.of(Kind::Exporter).map(|it| Timing::of(state, it).interval)
}

/// The labels that make a server that hangs an outage. Most exporters wait longer for it than a scrape may take, which
/// would look like a fault of the exporter.
fn down_on_timeout(
    state: &DeclaredState,
    exporter: &Resource,
    may_be_slow: bool,
) -> Option<Labels> {
    let packs = Packs::of(state);
    let program = exporter.spec["program"].as_str()?;
    let pack = packs.of_job(program)?;
    // Probes and the agent's own checks have their own time limits, and counting processes waits for no server.
    let reads_server = exporter.spec["asks"].is_null()
        && !AGENT_PROGRAMS.contains(&program)
        && pack.monitor.program_label.is_none();
    let metric = pack.monitor.up.clone().filter(|_| reads_server)?;
    if !may_be_slow {
        return Some(Labels::from([(parameter(UP_METRIC_PARAMETER), metric)]));
    }
    Some(Labels::from([
        (parameter(SERVER_PARAMETER), server_address(pack, exporter)?),
        (parameter(SERVER_METRIC_PARAMETER), metric),
    ]))
}

/// Only a plain `host:port`: a URL may hold a password, and no name server knows a container.
fn server_address(pack: &Pack, exporter: &Resource) -> Option<String> {
    let form = pack.stored_form(exporter.labels.get(SERVICE)?, &[exporter]);
    let address = pack.address(&form.values)?;
    let is_plain = address.chars().all(|c| c.is_ascii_alphanumeric() || ".-_:[]".contains(c));
    (is_plain && !monitor::host_of(&address).ends_with(CONTAINER_DOMAIN)).then_some(address)
}

fn parameter(name: &str) -> String {
    format!("__param_{name}")
}

/// The labels that give the monitors of an exporter their timing, where it is not that of the settings, and that say what
/// a timeout means.
pub(super) fn labels(state: &DeclaredState, exporter: &Resource) -> Labels {
    let Timing { interval, timeout, outlasts_exporter } = Timing::of(state, exporter);
    let settings = &state.settings().prometheus;
    let mut labels = Labels::new();
    if [Some(interval), Some(timeout)]
        != [&settings.scrape_interval, &settings.scrape_timeout].map(|it| duration_ms(it))
    {
        labels.extend(
            [(INTERVAL, interval), (TIMEOUT, timeout)]
                .map(|(name, ms)| (name.to_owned(), format!("{ms}ms"))),
        );
    }
    if outlasts_exporter {
        labels.insert(parameter(UNREADABLE_PARAMETER), "1".to_owned());
    }
    labels.extend(down_on_timeout(state, exporter, outlasts_exporter).unwrap_or_default());
    labels
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn timing(pack: &str, own: Value) -> String {
        let mut state = fixture::empty();
        fixture::put(
            &mut state,
            Kind::Exporter,
            "x",
            json!({"program": format!("{pack}_exporter"), "labels": own}),
        );
        let mut exporter = state.get(Kind::Exporter, "x").unwrap().clone();
        exporter.labels.insert(PACK.to_owned(), pack.to_owned());
        labels(&state, &exporter).into_values().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_pack_times_its_own_exporters_and_their_labels_win() {
        assert_eq!(timing("kafka", json!({})), "1 60000ms 55000ms");
        assert_eq!(timing("redis", json!({})), "redis_up");
        assert_eq!(timing("kafka", json!({INTERVAL: "2m", TIMEOUT: "2m"})), "1 120000ms 120000ms");
    }

    #[test]
    fn with_less_time_than_the_pack_needs_a_timeout_is_an_outage() {
        assert_eq!(timing("kafka", json!({INTERVAL: "20s"})), "kafka_brokers 20000ms 20000ms");
    }
}
