//! Prometheus: one replica of a shard's pair. Both replicas get the same scrape configuration and
//! rules and differ in the external label `replica` only, which alerts drop, so that the two
//! are one alert to Alertmanager. All shards get the same rules, except those that Thanos Rule evaluates.

pub(super) mod api;
mod config;
pub mod entry;
mod regions;
mod remote;
mod retention;
pub(super) mod scraping;

pub(super) use config::{FILE as CONFIG, alertmanagers};

use super::{
    Check, CheckArgument, Component, Context, File, ProgramState, Reload, RenderError, Rendered,
    Replica, dependencies, heartbeat,
    known::{ComponentKind, ControlRequest, Port},
    limits,
    placement::most_on_one,
    process::{Frame, MIB, Process, socket},
    region_rules, rules, secrets, targets, thanos, web_config,
};
use std::time::Duration;
use watchkeep_base::timings::Timings;
use watchkeep_model::{
    Kind,
    shard::{self, Shard},
};

/// One for each shard.
pub static PROMETHEUS: ComponentKind = ComponentKind {
    names: &shard::PROMETHEUS,
    build: "prometheus",
    is_needed: true,
    is_singleton: false,
    knows_callers: false,
    ports: &[
        Port::on_loopback("prometheus", |ports| &mut ports.prometheus),
        Port { count: shard::PORTS, ..Port::on_loopback("shards", |ports| &mut ports.shards) },
    ],
    port: |ports, shard| shard.ports(ports).prometheus,
    api: api::ALL,
    control: &[
        // The metrics with the most series, across all projects.
        ControlRequest { method: "GET", path: "/api/v1/status/tsdb", nodes_only: true },
        // The retention that is in effect, and the start of the head, for an import of blocks.
        ControlRequest { method: "GET", path: "/metrics", nodes_only: true },
        // The targets of a pool that is removed get no stale markers.
        ControlRequest { method: "GET", path: "/api/v1/scrape_pools", nodes_only: true },
        // Remote read for `entry`. The node chooses the replica that responds.
        ControlRequest { method: "POST", path: "/api/v1/read", nodes_only: true },
        // Pushed series, after a node has confined them to their project.
        ControlRequest { method: "POST", path: "/api/v1/write", nodes_only: true },
    ],
    source_kinds: &[
        Kind::RuleGroup,
        Kind::Threshold,
        Kind::ScrapeJob,
        Kind::RemoteStorage,
        Kind::Region,
    ],
    is_on: |context, member, shard| context.placement.has(member.id, shard),
    add,
};

/// Identifies one Prometheus of the cluster.
type Which = (Shard, Replica);

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    for which in context.placement.on(context.member.id) {
        let name = which.0.prometheus();
        let frame = Frame::sharing(context, PROMETHEUS.build, name, &["prometheus", "promtool"]);
        rendered.add(frame, |frame| component(context, frame, which))?;
    }
    Ok(())
}

fn component(
    context: &Context<'_>,
    frame: &Frame<'_>,
    which: Which,
) -> Result<Component, RenderError> {
    let ports = which.0.ports(&context.member.ports);
    let listen = socket(context.member.loopback, ports.prometheus);
    let version = frame.build.minor_version();
    let live_dir = frame.home.join("targets");
    let mut component = frame.component(Process {
        program: "prometheus",
        args: arguments(context, frame, which.0, &listen),
        memory_limit_bytes: (context.facts.memory_bytes / 2 / most_on_one(context.state))
            .max(256 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        // Replaying the log of a large head takes minutes.
        start_timeout: Duration::from_mins(15),
        stop_grace: Duration::from_mins(1),
        order: 40,
    });
    if which.0.scrapes(context.state) {
        component.files = rules::files(context, rules::Evaluator::Prometheus)?;
        component.files.extend(crate::requests::rule_file(context)?);
        component.files.extend(region_rules::rule_file(context)?);
        component.files.extend(dependencies::rule_file(context, version)?);
        component.files.extend(limits::rules::rule_file(context)?);
    }
    component.files.extend(heartbeat::rule_file(context, which.0.prometheus())?);
    let config = config::file(context, which, version, &live_dir)?;
    component.files.insert(config::FILE.to_owned(), File::new(config, None));
    component.files.extend(secrets::client_certificates(context.state));
    component.live_files = targets::files(context)?;
    component.live_dir = Some(live_dir);
    component.secrets_dir = Some(context.facts.secrets_dir.clone());
    component.secrets = secrets::used(context.state);
    crate::scrape_urls::add_secrets(context.state, &mut component);
    component.checks.extend([check(frame), web_config::check(frame)]);
    web_config::require_password(context, frame, &mut component)?;
    component.reload = Some(Reload::at(&listen, "prometheus"));
    let url = format!("http://{listen}");
    component.state = Some(if which.0.scrapes(context.state) {
        ProgramState::Prometheus {
            url,
            data_dir: frame.data_dir(),
            min_uptime: min_uptime(context),
        }
    } else {
        // It has no scrape pool, so a wait for its targets would never end.
        ProgramState::Rules { url }
    });
    // Else alerts with a `for` below ten minutes are pending once more after a restart, for all of
    // that time, and count as resolved meanwhile.
    component.process.start_args = vec!["--rules.alert.for-grace-period=0s".to_owned()];
    // An alert from the first seconds is sent before Prometheus has discovered the Alertmanagers, and by default again
    // only after a minute. This is just under two evaluations. It also shortens the time after which an Alertmanager
    // resolves an alert by itself, which matters only where the site's own one notifies.
    if !context.is_off(&super::ALERTMANAGER) {
        let seconds = Timings::get().resend_delay.as_secs();
        component.process.start_args.push(format!("--rules.alert.resend-delay={seconds}s"));
    }
    component.process.start_args.extend(lookback_flag());
    remote::limit_flush(context, &mut component);
    Ok(component)
}

/// Only tests change Prometheus' default.
pub(crate) fn lookback_flag() -> Option<String> {
    let lookback = Timings::get().lookback;
    (lookback != Timings::REAL.lookback)
        .then(|| format!("--query.lookback-delta={}s", lookback.as_secs()))
}

/// After a gap in one replica, Thanos Query skips the samples of the other for twice that gap: up to nine scrapes from
/// its beginning. A change of shards restarts both, and the second restart within that time would be a hole in graphs.
fn min_uptime(context: &Context<'_>) -> Duration {
    let is_changing =
        thanos::runs(context) && watchkeep_model::shard::Spread::of(context.state).before.is_some();
    let interval =
        watchkeep_model::duration::duration_ms(&context.settings.prometheus.scrape_interval);
    Duration::from_millis(interval.filter(|_| is_changing).unwrap_or(0)) * 10
}

/// promtool parses each rule file separately, and that takes nearly all of its time.
pub(super) fn check(frame: &Frame<'_>) -> Check {
    let check = frame.check(
        "promtool check config",
        "promtool",
        vec![
            CheckArgument::Text("check".to_owned()),
            CheckArgument::Text("config".to_owned()),
            CheckArgument::File { prefix: String::new(), path: config::FILE.to_owned() },
        ],
    );
    Check { independent_dir: Some(rules::DIR), ..check }
}

/// Prometheus 3.15 deprecates `--log.level`. The versions that may already run with it keep it, since any other
/// arguments would restart them at an upgrade of Watchkeep.
fn log_flags(frame: &Frame<'_>) -> impl Iterator<Item = String> + use<> {
    let level = (frame.build.minor_version() <= (3, 16)).then_some("--log.level=info");
    ["--log.format=json"].into_iter().chain(level).map(str::to_owned)
}

/// Watchkeep's proxy takes the path of the external URL away again, hence the route prefix.
fn arguments(context: &Context<'_>, frame: &Frame<'_>, shard: Shard, listen: &str) -> Vec<String> {
    let mut arguments = vec![
        frame.config_flag("--config.file", config::FILE),
        frame.data_flag("--storage.tsdb.path"),
        format!("--web.listen-address={listen}"),
        format!("--web.external-url={}/prometheus/", context.member.url.trim_end_matches('/')),
        "--web.route-prefix=/".to_owned(),
        "--web.enable-lifecycle".to_owned(),
    ];
    arguments.extend(log_flags(frame));
    if !retention::is_in_file(frame.build.minor_version()) {
        let time = retention::time(context, shard);
        let size = retention::size(context, shard);
        arguments.push(format!("--storage.tsdb.retention.time={time}"));
        arguments.push(format!("--storage.tsdb.retention.size={size}"));
    }
    if scraping::takes_pushes(context, shard) {
        arguments.push("--web.enable-remote-write-receiver".to_owned());
    }
    if thanos::uploads(context) {
        // Merged here before they are uploaded, blocks would be missing there.
        for bound in ["min", "max"] {
            arguments.push(format!("--storage.tsdb.{bound}-block-duration=2h"));
        }
    }
    arguments
}
