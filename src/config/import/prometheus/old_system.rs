//! Recognises the old Prometheus and its Alertmanagers among the targets. They will be switched off.

use super::{
    Reader, exporter,
    job::Job,
    list,
    old_host::{host, is_local},
    remote::authority,
    text,
};
use crate::form::find;
use serde_json::{Map, Value};
use watchkeep_admission::document::raw::Raw;
use watchkeep_model::label::Labels;

/// The usual names of their containers and jobs.
const PROGRAMS: [&str; 2] = ["prometheus", "alertmanager"];

/// The addresses of the old monitoring system.
#[derive(Debug, Clone, Default)]
pub struct OldSystem {
    old_host: Option<String>,
    pub(super) addresses: Vec<String>,
}

impl OldSystem {
    /// A configuration names its Alertmanagers, but not its own port.
    const PROMETHEUS: &str = "localhost:9090";

    /// `addresses` has `host:port` of each of its programs.
    #[must_use]
    pub fn new(old_host: Option<&str>, addresses: Vec<String>) -> Self {
        Self { old_host: old_host.map(str::to_owned), addresses }
    }

    pub(super) fn of(configuration: &Raw, old_host: Option<&str>) -> Self {
        let path = ["alertmanagers", "static_configs", "targets"];
        let alerting = Vec::from_iter(find(configuration, "alerting"));
        let targets = path
            .iter()
            .fold(alerting, |above, key| above.into_iter().flat_map(|it| list(it, key)).collect());
        let own = Self::PROMETHEUS.to_owned();
        Self::new(old_host, targets.into_iter().filter_map(text).chain([own]).collect())
    }

    /// Whether `host:port` is one of its programs, under any name of the old machine.
    #[must_use]
    pub fn contains(&self, address: &str) -> bool {
        self.addresses
            .iter()
            .any(|it| self.without_old_machine(it) == self.without_old_machine(address))
    }

    /// Whether a target reads the metrics of one of its programs. Another path suggests another program on that port.
    #[must_use]
    pub fn is_target(
        &self,
        (name, job): (&str, &Map<String, Value>),
        address: &str,
        labels: &Labels,
    ) -> bool {
        let own = labels.get("__metrics_path__").map(String::as_str);
        let path = own.or_else(|| job.get("metrics_path")?.as_str()).unwrap_or("/metrics");
        self.contains(address)
            && exporter(job).is_none()
            && (path == "/metrics" || (is_program(name) && path.ends_with("/metrics")))
    }

    fn without_old_machine<'a>(&self, address: &'a str) -> &'a str {
        let host = host(address);
        let is_old =
            is_local(address) || PROGRAMS.contains(&host) || self.old_host.as_deref() == Some(host);
        address.strip_prefix(host).filter(|_| is_old).unwrap_or(address)
    }
}

fn is_program(job: &str) -> bool {
    PROGRAMS.contains(&job.to_lowercase().as_str())
}

impl Reader<'_> {
    pub(super) fn remove_old_system(&mut self, job: &mut Job) {
        let system = &self.globals.old_system;
        for group in &mut job.groups {
            let name = group.labels.get("job").unwrap_or(&job.job_name);
            let is_old =
                |it: &mut String| system.is_target((&job.job_name, &job.spec), it, &group.labels);
            for address in group.targets.extract_if(.., is_old) {
                let note = format!(
                    "{address} was the old monitoring system itself: Watchkeep monitors its own programs"
                );
                self.file.note(group.line, note);
                let instance = group.labels.get("instance").cloned().unwrap_or(address);
                self.file.old_targets.removed.insert((name.clone(), instance));
            }
            self.file.old_targets.other_jobs.extend(group.targets.first().map(|_| name.clone()));
            // Probes, federation and other paths may lead to it, too.
            let servers =
                group.targets.iter().map(|it| authority(it).rsplit('@').next().unwrap_or_default());
            for kept in servers.filter(|it| is_program(&job.job_name) || system.contains(it)) {
                let note = format!(
                    "job {name}: {kept} stays a target; if it is part of the old monitoring system, delete it before \
                     you switch that off"
                );
                self.file.note(group.line, note);
            }
        }
        if !job.discovery.is_empty() {
            self.file.old_targets.other_jobs.insert(job.job_name.clone());
        }
    }
}
