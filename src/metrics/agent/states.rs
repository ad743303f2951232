//! The states of this host's exporters, for its report.

use super::{
    exporter,
    programs::{Instance, Instances},
    redact,
};
use std::{collections::BTreeMap, path::Path};
use watchkeep_base::{clock::now_unix_ms, selinux};
use watchkeep_model::{
    UnixMs,
    host::{ExporterReport, ExporterState, LOG_LINES},
    observed::{ProcessState, ProcessStatus},
};
use watchkeep_peer::port_clash;
use watchkeep_supervise as supervise;

/// The error text for a port that is taken.
const IN_USE: &str = "address already in use";

/// All processes of this host, by name.
pub(super) type Processes = BTreeMap<String, ProcessStatus>;

/// Remembers since when each exporter has been in its state, because a failing one is restarted repeatedly.
#[derive(Debug, Default)]
pub(super) struct States(BTreeMap<String, (ExporterState, UnixMs)>);

impl States {
    /// The reports, without logs. Blocking if a port is taken by another program.
    pub(super) fn reports(
        &mut self,
        instances: &Instances,
        processes: &Processes,
    ) -> BTreeMap<String, ExporterReport> {
        let now = UnixMs(now_unix_ms());
        self.0.retain(|name, _| instances.contains_key(name));
        let report = |(name, instance): (&String, &Instance)| {
            let process = processes.get(&instance.process);
            let state = state(instance, process);
            let known = self.0.get(name).filter(|(known, _)| *known == state).map(|known| known.1);
            let since = known.or_else(|| Some(process?.since)).unwrap_or(now);
            self.0.insert(name.clone(), (state, since));
            // For a running process, the error belongs to an earlier start.
            let is_over = state == ExporterState::Running;
            let failed = || process?.error.clone().filter(|_| !is_over);
            let error = instance.error.clone().or_else(failed);
            let error = error.map(|error| explained(error, instance, Path::new("/")));
            let report = ExporterReport {
                state,
                version: instance.version.clone(),
                since,
                port: instance.port,
                scraped: None,
                error: error.map(|error| redact::scrub(&error, &instance.secrets)),
                server_error: None,
                log: Vec::new(),
            };
            (name.clone(), report)
        };
        instances.iter().map(report).collect()
    }
}

fn state(instance: &Instance, process: Option<&ProcessStatus>) -> ExporterState {
    match process.map(|it| (it.state, it.error.is_some())) {
        _ if instance.is_check => ExporterState::Running,
        Some((ProcessState::Ready, _)) => ExporterState::Running,
        Some(
            (ProcessState::Unhealthy | ProcessState::BackOff, _) | (ProcessState::Starting, true),
        ) => ExporterState::Failing,
        None if instance.process.is_empty() => ExporterState::Waiting,
        _ => ExporterState::Starting,
    }
}

/// Without the ports of exporters that are known not to run: whatever listens there is another program.
pub(super) fn own_ports(
    ports: &BTreeMap<String, u16>,
    instances: &Instances,
    processes: &Processes,
) -> BTreeMap<String, u16> {
    let has_exited = |it: &ProcessStatus| {
        it.error.is_some() && matches!(it.state, ProcessState::BackOff | ProcessState::Starting)
    };
    let is_absent =
        |it: &Instance| it.process.is_empty() || processes.get(&it.process).is_some_and(has_exited);
    let mut ports = ports.clone();
    ports.retain(|name, _| !instances.get(name).is_some_and(is_absent));
    ports
}

/// The exporters that cannot start because another program has their port.
pub(super) fn displaced(instances: &Instances, processes: &Processes) -> Vec<String> {
    let is_lost = |instance: &Instance| {
        let port = instance.port?;
        let process = processes.get(&instance.process)?;
        let error = process.error.as_deref().filter(|error| error.contains(IN_USE))?;
        // An error for a different port is outdated.
        let is_own = error.contains(&format!(":{port}:"));
        // If the port is free again, the next start will get it.
        Some(process.state == ProcessState::BackOff && is_own && !exporter::is_free(port))
    };
    let lost = instances.iter().filter(|(_, instance)| is_lost(instance).unwrap_or(false));
    lost.map(|(name, _)| name.clone()).collect()
}

/// Adds what an exporter's error omits: who holds its port, or that SELinux denied something. `root` is `/` except in
/// tests.
fn explained(error: String, instance: &Instance, root: &Path) -> String {
    let holder = || port_clash::holder(exporter::address(instance.port?));
    if let Some(holder) = error.contains(IN_USE).then(holder).flatten() {
        return format!("its port is in use by {holder}: {error}");
    }
    if error.contains(selinux::FORBIDS_PROGRAM) {
        let label = selinux::labelling(&instance.programs);
        return format!("where SELinux forbids its program, `{label}` allows it: {error}");
    }
    selinux::advised(error, root)
}

/// Adds when each exporter was first scraped.
pub(super) fn add_scrapes(
    reports: &mut BTreeMap<String, ExporterReport>,
    scraped: &BTreeMap<String, UnixMs>,
) {
    for (name, report) in reports {
        report.scraped = scraped.get(name).copied();
    }
}

/// Adds the last lines of each log. Blocking.
pub(super) fn add_logs(reports: &mut BTreeMap<String, ExporterReport>, instances: &Instances) {
    for (name, report) in reports {
        let Some(instance) = instances.get(name).filter(|instance| !instance.process.is_empty())
        else {
            continue;
        };
        let lines = supervise::tail(&instance.log, LOG_LINES).unwrap_or_default();
        report.log = lines.iter().map(|line| redact::scrub(line, &instance.secrets)).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    fn process(state: ProcessState, since: u64, error: Option<&str>) -> Processes {
        let status = ProcessStatus {
            name: "exporter-mysql".into(),
            state,
            pid: None,
            restarts: 0,
            since: UnixMs(since),
            adopted: false,
            error: error.map(str::to_owned),
            failing: None,
        };
        [(status.name.clone(), status)].into()
    }

    #[test]
    fn a_restart_loop_counts_as_failing_since_the_first_failure() {
        let instance = Instance {
            process: "exporter-mysql".into(),
            port: Some(9104),
            secrets: vec!["hunter2".to_owned().into()],
            ..Instance::default()
        };
        let instances: Instances = [("mysql".to_owned(), instance)].into();
        let mut states = States::default();
        let mut observe = |processes| {
            let report = states.reports(&instances, &processes).remove("mysql").unwrap();
            (report.state, report.since.0, report.error)
        };
        let starting = ProcessState::Starting;
        let back_off = ProcessState::BackOff;
        assert_eq!(observe(process(starting, 5, None)), (ExporterState::Starting, 5, None));
        let denied = |who: &str| Some(format!("access denied for {who}"));
        let failed = process(back_off, 6, denied("hunter2").as_deref());
        assert_eq!(observe(failed), (ExporterState::Failing, 6, denied("<secret>")));
        let again = process(starting, 7, Some("x"));
        assert_eq!(observe(again), (ExporterState::Failing, 6, Some("x".into())));
        let ready = process(ProcessState::Ready, 8, Some("x"));
        assert_eq!(observe(ready), (ExporterState::Running, 8, None));
    }

    #[test]
    fn one_that_cannot_be_started_says_why() {
        let instance = Instance { error: Some("no bundle has it".into()), ..Instance::default() };
        let instances: Instances = [("mysql".to_owned(), instance)].into();
        let report =
            States::default().reports(&instances, &Processes::new()).remove("mysql").unwrap();
        assert_eq!(
            (report.state, report.error.as_deref()),
            (ExporterState::Waiting, Some("no bundle has it"))
        );
    }

    #[test]
    fn an_exporter_is_displaced_while_its_port_is_taken() {
        let instance = |port| Instance {
            process: "exporter-mysql".into(),
            port: Some(port),
            ..Instance::default()
        };
        let of = |port, state, error| {
            let instances: Instances = [("mysql".to_owned(), instance(port))].into();
            displaced(&instances, &process(state, 1, Some(error))).len()
        };
        // Below the ephemeral range.
        let mut ports = 20_000..30_000_u16;
        let bind = |port| std::net::TcpListener::bind(("127.0.0.1", port)).ok();
        let held = ports.find_map(bind).unwrap();
        let port = held.local_addr().unwrap().port();
        let taken =
            format!("its last words: listen tcp 127.0.0.1:{port}: bind: address already in use");
        assert_eq!(of(port, ProcessState::BackOff, &taken), 1);
        assert_eq!(of(port - 1, ProcessState::BackOff, &taken), 0);
        assert_eq!(of(port, ProcessState::Starting, &taken), 0);
        assert_eq!(of(port, ProcessState::BackOff, "no such flag"), 0);
        drop(held);
        assert_eq!(of(port, ProcessState::BackOff, &taken), 0, "it is free again");
    }

    #[test]
    fn the_process_that_holds_the_port_is_named() {
        let held = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let port = held.local_addr().unwrap().port();
        let instance = Instance { port: Some(port), ..Instance::default() };
        let message = explained("bind: address already in use".into(), &instance, Path::new("/"));
        assert!(message.contains(&format!("(process {})", std::process::id())), "{message}");
    }

    #[test]
    fn selinux_is_named_with_what_to_look_at_and_to_do() {
        let root = tempfile::tempdir().unwrap();
        let enforce = root.path().join("sys/fs/selinux/enforce");
        std::fs::create_dir_all(enforce.parent().unwrap()).unwrap();
        atomic_file::write(&enforce, b"1", 0o644).unwrap();
        let instance =
            Instance { programs: "/var/lib/agent/programs".into(), ..Instance::default() };
        let message = |error: &str| explained(error.into(), &instance, root.path());
        let launcher = format!("exit status 125; its last words: {}", selinux::FORBIDS_PROGRAM);
        let program = message(&launcher);
        for expected in [
            selinux::SHOW_DENIALS,
            "semanage fcontext -a -t bin_t '/var/lib/agent/programs(/.*)?'",
            "restorecon -R /var/lib/agent/programs",
        ] {
            assert!(program.contains(expected), "{program}");
        }
        let read = message("exit status 1; its last words: open /etc/x: permission denied");
        assert!(read.contains(selinux::SHOW_DENIALS) && !read.contains("semanage"), "{read}");
        assert_eq!(message("no such flag"), "no such flag");
    }

    #[test]
    fn the_port_of_an_exporter_that_does_not_run_is_not_its_own() {
        let ports = BTreeMap::from([("mysql".to_owned(), 9501)]);
        for (name, state, expected) in [
            ("", ProcessState::Ready, 0),
            ("exporter-mysql", ProcessState::BackOff, 0),
            ("exporter-mysql", ProcessState::Starting, 0),
            ("exporter-mysql", ProcessState::Ready, 1),
        ] {
            let instance = Instance { process: name.into(), ..Instance::default() };
            let instances: Instances = [("mysql".to_owned(), instance)].into();
            let own = own_ports(&ports, &instances, &process(state, 1, Some(IN_USE)));
            assert_eq!(own.len(), expected, "{name} {state:?}");
        }
    }
}
