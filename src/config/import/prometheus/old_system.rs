//! Recognises the old Prometheus and its Alertmanagers among the targets. They will be switched off.

use super::{
    Reader, constant,
    job::Job,
    list,
    old_host::{host, is_local},
    rules, text,
};
use crate::form::find;
use watchkeep_admission::document::raw::Raw;

/// The usual names of their containers and jobs.
const PROGRAMS: [&str; 2] = ["prometheus", "alertmanager"];

/// The addresses of the old monitoring system.
#[derive(Debug, Clone, Default)]
pub struct OldSystem {
    old_host: Option<String>,
    addresses: Vec<String>,
}

impl OldSystem {
    /// `addresses` has `host:port` of each of its programs.
    #[must_use]
    pub fn new(old_host: Option<&str>, addresses: Vec<String>) -> Self {
        Self { old_host: old_host.map(str::to_owned), addresses }
    }

    /// A configuration names its Alertmanagers, but not its own port.
    pub(super) fn of(configuration: &Raw, old_host: Option<&str>) -> Self {
        let path = ["alertmanagers", "static_configs", "targets"];
        let alerting = Vec::from_iter(find(configuration, "alerting"));
        let targets = path
            .iter()
            .fold(alerting, |above, key| above.into_iter().flat_map(|it| list(it, key)).collect());
        let own = "localhost:9090".to_owned();
        Self::new(old_host, targets.into_iter().filter_map(text).chain([own]).collect())
    }

    /// Whether `host:port` is one of its programs, under any name of the old machine.
    #[must_use]
    pub fn contains(&self, address: &str) -> bool {
        self.addresses
            .iter()
            .any(|it| self.without_old_machine(it) == self.without_old_machine(address))
    }

    fn without_old_machine<'a>(&self, address: &'a str) -> &'a str {
        let host = host(address);
        let is_old =
            is_local(address) || PROGRAMS.contains(&host) || self.old_host.as_deref() == Some(host);
        address.strip_prefix(host).filter(|_| is_old).unwrap_or(address)
    }
}

impl Reader<'_> {
    pub(super) fn remove_old_system(&mut self, job: &mut Job) {
        let path = job.spec.get("metrics_path").and_then(|it| it.as_str()).unwrap_or("/metrics");
        let is_probe = rules(&job.spec)
            .iter()
            .any(|it| it["target_label"] == "__address__" && constant(it).is_some());
        let is_named = PROGRAMS.contains(&job.job_name.to_lowercase().as_str());
        let may_have_it =
            !is_probe && (path == "/metrics" || (is_named && path.ends_with("/metrics")));
        for group in &mut job.groups {
            let name = group.labels.get("job").unwrap_or(&job.job_name);
            for address in group
                .targets
                .extract_if(.., |it| may_have_it && self.globals.old_system.contains(it))
            {
                let note = format!(
                    "{address} was the old monitoring system itself: Watchkeep monitors its own programs"
                );
                self.file.note(group.line, note);
                let instance = group.labels.get("instance").cloned().unwrap_or(address);
                self.file.old_targets.removed.insert((name.clone(), instance));
            }
            let Some(kept) = group.targets.first() else { continue };
            self.file.old_targets.other_jobs.insert(name.clone());
            if is_named {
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
