//! What this node's `/metrics` shows.

mod machine;

use super::status::StatusSource;
pub use machine::Machine;
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};
use watchkeep_admission::kept_fault;
use watchkeep_api_cluster::status::{STORAGE_FAILED, has_quorum};
use watchkeep_backup::schedule::Schedule;
use watchkeep_base::clock::now;
use watchkeep_discovery::rows::HELD;
use watchkeep_health::failing_rules::FailingRules;
use watchkeep_membership::status::ports::blocked_port;
use watchkeep_model::{label::Labels, observed::Fault};
use watchkeep_notify as notify;
use watchkeep_render::limits::Limits;
use watchkeep_store::Store;
use watchkeep_telemetry::metrics::{
    Family, Latency, Metrics, configs, processes, refusals, to_f64,
};

/// Returns a function that renders the node's `/metrics`.
#[must_use]
pub fn of(
    source: &StatusSource,
    machine: Machine,
    auth_failures: Arc<AtomicU64>,
    requests: &Latency,
) -> Arc<dyn Fn() -> String + Send + Sync> {
    let StatusSource { store, notify, .. } = source;
    let mut metrics = Metrics::default();
    metrics.view(build_info);
    metrics.view(own_process);
    let (supervisor, reports) = source.parts();
    metrics.view(move || processes(supervisor.statuses().borrow().values()));
    metrics.view(move || configs(reports.configs().iter()));
    let (_, refused) = source.parts();
    metrics.view(move || vec![refusals(refused.refusals())]);
    metrics.view(move || machine.families());
    metrics.view(move || {
        vec![Family::single(
            "watchkeep_credentials_refused",
            "Requests with a wrong password, token or certificate",
            true,
            to_f64(auth_failures.load(Ordering::Relaxed)),
        )]
    });
    let members = source.clone();
    metrics.view(move || vec![full_disks(&members), blocked_ports(&members)]);
    let lists = store.clone();
    metrics.view(move || vec![held_lists(&lists)]);
    let groups = store.clone();
    metrics.view(move || vec![failing_groups(&groups)]);
    let limits = store.clone();
    metrics.view(move || series_limits(&limits));
    let backups = store.clone();
    metrics.view(move || backup_age(&backups));
    let (_, timed) = source.parts();
    metrics.view(move || rendering(timed.timing.read()));
    let raft = store.raft();
    metrics.view(move || {
        let raft = raft.borrow();
        let gauge = |name, help, value| Family::single(name, help, false, value);
        vec![
            gauge(
                "watchkeep_raft_is_leader",
                "1 on the leader",
                f64::from(u8::from(raft.is_leader)),
            ),
            gauge(
                "watchkeep_raft_has_quorum",
                "1 while this node hears of a quorum, 0 when nothing can be changed from here",
                f64::from(u8::from(has_quorum(&raft))),
            ),
            gauge("watchkeep_raft_term", "Current term", to_f64(raft.term)),
            gauge("watchkeep_raft_last_log_index", "Last log index on disk", to_f64(raft.last_log)),
            gauge(
                "watchkeep_raft_last_applied_index",
                "Last applied log index",
                to_f64(raft.applied),
            ),
        ]
    });
    let status = source.clone();
    metrics.view(move || status.tasks.metrics(status.has_quorum()));
    metrics.histogram(
        "watchkeep_http_request_duration_seconds",
        "Time until the portal or the API responds",
        requests,
    );
    metrics.histogram(
        "watchkeep_raft_commit_duration_seconds",
        "Time until a write of this node is committed and applied",
        store.write_latency(),
    );
    metrics.histogram(
        "watchkeep_notify_attempt_duration_seconds",
        "Time that an attempt to deliver a message takes",
        &notify.attempt_latency,
    );
    let notify = Arc::clone(notify);
    metrics.view(move || notifier(&notify.snapshot()));
    Arc::new(move || metrics.text())
}

/// Returns a function that renders the agent's `/metrics`.
#[must_use]
pub fn of_agent() -> Arc<dyn Fn() -> String + Send + Sync> {
    let mut metrics = Metrics::default();
    metrics.view(build_info);
    metrics.view(own_process);
    Arc::new(move || metrics.text())
}

fn build_info() -> Vec<Family> {
    vec![Family {
        name: "watchkeep_build_info",
        help: "Always 1; the version of this binary",
        counter: false,
        samples: vec![(vec![("version", env!("CARGO_PKG_VERSION").to_owned())], 1.0)],
    }]
}

/// Uses the standard names of Prometheus's client libraries, so that existing dashboards work.
/// Empty if `/proc` cannot be read.
fn own_process() -> Vec<Family> {
    let stat = procfs::process::Process::myself().and_then(|own| own.stat());
    let Ok(stat) = stat else { return Vec::new() };
    let memory = stat.rss.saturating_mul(procfs::page_size());
    let ticks = stat.utime.saturating_add(stat.stime);
    vec![
        Family::single(
            "process_resident_memory_bytes",
            "Memory that this process has in use",
            false,
            to_f64(memory),
        ),
        Family::single(
            "process_cpu_seconds",
            "Processor time that this process has used",
            true,
            to_f64(ticks) / to_f64(procfs::ticks_per_second()),
        ),
    ]
}

/// In the last status of a node that has stopped for this reason.
pub(crate) const DISK_FULL: &str = "its disk is full";

/// `WatchkeepNodeDown` names the cause from it. A node that has stopped cannot report that itself.
fn full_disks(source: &StatusSource) -> Family {
    let state = source.store.state();
    let is_full = |it: &Fault| it.code == STORAGE_FAILED && it.message.contains(DISK_FULL);
    let stopped = source.board.all().into_iter().filter(|it| it.status.faults.iter().any(is_full));
    let names = stopped.filter_map(|it| Some(state.members.get(&it.status.id)?.name.clone()));
    Family {
        name: "watchkeep_member_disk_full",
        help: "1 for each member that has stopped because its disk is full",
        counter: false,
        samples: names.map(|name| (vec![("member", name)], 1.0)).collect(),
    }
}

fn blocked_ports(source: &StatusSource) -> Family {
    let state = source.store.state();
    let faults = source.notes.all();
    let sample = |name: &str| {
        (vec![("member", name.to_owned())], f64::from(blocked_port(&faults, name).unwrap_or(0)))
    };
    // A wiped machine is a member twice for a while.
    let names: BTreeSet<&str> = state.members.values().map(|it| it.name.as_str()).collect();
    Family {
        name: "watchkeep_member_blocked_port",
        help: "The first port at which this node cannot reach a member that runs, or 0",
        counter: false,
        samples: names.into_iter().map(sample).collect(),
    }
}

/// Covers both pulled and pushed lists: `source/cmdb`, `targets of cmdb`.
fn held_lists(store: &Store) -> Family {
    let faults = kept_fault::all(store).map(|(active, _)| active).unwrap_or_default();
    let held = faults.into_iter().filter(|fault| fault.code == HELD);
    Family {
        name: "watchkeep_list_held",
        help: "1 for each list that leaves out too much and changes nothing until somebody lets it pass",
        counter: false,
        samples: held.map(|fault| (vec![("list", fault.object)], 1.0)).collect(),
    }
}

/// `WatchkeepRulesFailing` turns the labels `group_…` into the dimensions of its alert.
fn failing_groups(store: &Store) -> Family {
    const LABELS: [&str; 6] = [
        "group_department",
        "group_project",
        "group_owner",
        "group_system",
        "group_module",
        "group_environment",
    ];
    let sample = |(group, project): (&str, Labels)| {
        let label =
            |name: &'static str| Some((name, project.get(name.strip_prefix("group_")?)?.clone()));
        let labels = LABELS.into_iter().filter_map(label).chain([("rule_group", group.to_owned())]);
        (labels.collect(), 1.0)
    };
    let failing = FailingRules::read(store);
    Family {
        name: "watchkeep_rule_group_failing",
        help: "1 for each rule group that has begun to fail to evaluate",
        counter: false,
        samples: failing.alerting(&store.state()).into_iter().map(sample).collect(),
    }
}

/// Nothing while the limits are being measured.
fn series_limits(store: &Store) -> Vec<Family> {
    let state = store.state();
    let Some(limits) = Limits::of(&state).filter(|it| !it.is_measuring()) else {
        return Vec::new();
    };
    let gauge = |name, help, value| Family::single(name, help, false, to_f64(value));
    vec![
        gauge("watchkeep_max_series", "Limit of series in each Prometheus", limits.total_series()),
        gauge(
            "watchkeep_max_target_series",
            "Default limit of series of a target",
            limits.target_series(),
        ),
    ]
}

/// Nothing without a schedule.
fn backup_age(store: &Store) -> Vec<Family> {
    let Ok(Some(schedule)) = Schedule::read(store) else { return Vec::new() };
    let seconds = |name, help, ms: u64| Family::single(name, help, false, to_f64(ms / 1000));
    let overdue = seconds(
        "watchkeep_backup_overdue_seconds",
        "For how long a scheduled backup has been due; 0 while none is",
        schedule.overdue_ms(now()),
    );
    let last = schedule.record.backups.first().map(|last| {
        let help = "When the newest scheduled backup was made";
        seconds("watchkeep_backup_last_success_timestamp_seconds", help, last.at.0)
    });
    last.into_iter().chain([overdue]).collect()
}

fn rendering((count, total_us, last_us): (u64, u64, u64)) -> Vec<Family> {
    let seconds = |us| to_f64(us) / 1e6;
    vec![
        Family::single("watchkeep_renders", "How often all was rendered", true, to_f64(count)),
        Family::single(
            "watchkeep_render_seconds",
            "Time spent on rendering",
            true,
            seconds(total_us),
        ),
        Family::single(
            "watchkeep_render_last_seconds",
            "Duration of the last rendering",
            false,
            seconds(last_us),
        ),
    ]
}

fn notifier(now: &notify::metrics::Snapshot) -> Vec<Family> {
    let counter = |name, help, value| Family::single(name, help, true, to_f64(value));
    vec![
        Family {
            name: "watchkeep_notify_webhooks",
            help: "Webhooks taken, by answer",
            counter: true,
            samples: now
                .webhooks
                .iter()
                .map(|(answer, n)| (vec![("answer", (*answer).to_owned())], to_f64(*n)))
                .collect(),
        },
        counter("watchkeep_notify_enqueued", "Deliveries queued by this node", now.enqueued),
        Family {
            name: "watchkeep_notify_attempts",
            help: "Attempts to deliver, by kind of channel and outcome",
            counter: true,
            samples: now
                .attempts
                .iter()
                .map(|((kind, outcome), n)| {
                    let labels = vec![
                        ("channel_kind", (*kind).to_owned()),
                        ("outcome", (*outcome).to_owned()),
                    ];
                    (labels, to_f64(*n))
                })
                .collect(),
        },
        counter("watchkeep_notify_failed", "Deliveries that ended as failed", now.failed),
        counter(
            "watchkeep_notify_unreported",
            "Failed deliveries without a fallback or a notice",
            now.unreported,
        ),
        Family::single(
            "watchkeep_notify_pending",
            "Deliveries waiting, on the leader",
            false,
            to_f64(now.pending),
        ),
        Family::single(
            "watchkeep_notify_oldest_pending_timestamp_seconds",
            "When the oldest waiting delivery came in; 0 = none waits",
            false,
            to_f64(now.oldest_pending_ms) / 1000.0,
        ),
    ]
}
