//! How the exporters do that were declared for this host, for its report.

use super::{
    exporter,
    programs::{Place, ProgramPlaces},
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

/// What a program says whose port somebody else has.
const IN_USE: &str = "address already in use";

/// All processes of this host, by name.
pub(super) type Processes = BTreeMap<String, ProcessStatus>;

/// Remembers since when each is as it is: one that fails is started again and again.
#[derive(Debug, Default)]
pub(super) struct States(BTreeMap<String, (ExporterState, UnixMs)>);

impl States {
    /// How they do, without their logs. Blocking where somebody else has a port.
    pub(super) fn look(
        &mut self,
        places: &ProgramPlaces,
        processes: &Processes,
    ) -> BTreeMap<String, ExporterReport> {
        let now = UnixMs(now_unix_ms());
        self.0.retain(|name, _| places.contains_key(name));
        let report = |(name, place): (&String, &Place)| {
            let process = processes.get(&place.process);
            let state = state(place, process);
            let known = self.0.get(name).filter(|(known, _)| *known == state).map(|known| known.1);
            let since = known.or_else(|| Some(process?.since)).unwrap_or(now);
            self.0.insert(name.clone(), (state, since));
            // Where it runs, that is how its last start ended.
            let is_over = state == ExporterState::Running;
            let failed = || process?.error.clone().filter(|_| !is_over);
            let error = place.trouble.clone().or_else(failed);
            let error = error.map(|error| explained(error, place, Path::new("/")));
            let report = ExporterReport {
                state,
                version: place.version.clone(),
                since,
                port: place.port,
                scraped: None,
                error: error.map(|error| redact::scrub(&error, &place.secrets)),
                log: Vec::new(),
            };
            (name.clone(), report)
        };
        places.iter().map(report).collect()
    }
}

fn state(place: &Place, process: Option<&ProcessStatus>) -> ExporterState {
    match process.map(|it| (it.state, it.error.is_some())) {
        _ if place.is_check => ExporterState::Running,
        Some((ProcessState::Ready, _)) => ExporterState::Running,
        Some(
            (ProcessState::Unhealthy | ProcessState::BackOff, _) | (ProcessState::Starting, true),
        ) => ExporterState::Failing,
        None if place.process.is_empty() => ExporterState::Waiting,
        _ => ExporterState::Starting,
    }
}

/// Those that cannot start since somebody else has their port.
pub(super) fn displaced(places: &ProgramPlaces, processes: &Processes) -> Vec<String> {
    let is_lost = |place: &Place| {
        let (port, process) = (place.port?, processes.get(&place.process)?);
        let error = process.error.as_deref().filter(|error| error.contains(IN_USE))?;
        // That of a start on another port is history.
        let is_own = error.contains(&format!(":{port}:"));
        // A port that is free again is as good as any: the next start will have it.
        Some(process.state == ProcessState::BackOff && is_own && !exporter::is_free(port))
    };
    let lost = places.iter().filter(|(_, place)| is_lost(place).unwrap_or(false));
    lost.map(|(name, _)| name.clone()).collect()
}

/// An exporter says that its port is taken, and not by whom; that it may not do something, and not why. `root` is
/// `/` but in tests.
fn explained(error: String, place: &Place, root: &Path) -> String {
    let holder = || port_clash::holder(exporter::address(place.port?));
    if let Some(holder) = error.contains(IN_USE).then(holder).flatten() {
        return format!("its port is in use by {holder}: {error}");
    }
    if error.contains(selinux::FORBIDS_PROGRAM) {
        let label = selinux::labelling(&place.programs);
        return format!("where SELinux forbids its program, `{label}` allows it: {error}");
    }
    selinux::advised(error, root)
}

/// When each was first scraped.
pub(super) fn add_scrapes(
    reports: &mut BTreeMap<String, ExporterReport>,
    scraped: &BTreeMap<String, UnixMs>,
) {
    for (name, report) in reports {
        report.scraped = scraped.get(name).copied();
    }
}

/// The ends of their logs. Blocking.
pub(super) fn add_logs(reports: &mut BTreeMap<String, ExporterReport>, places: &ProgramPlaces) {
    for (name, report) in reports {
        let Some(place) = places.get(name).filter(|place| !place.process.is_empty()) else {
            continue;
        };
        let lines = supervise::tail(&place.log, LOG_LINES).unwrap_or_default();
        report.log = lines.iter().map(|line| redact::scrub(line, &place.secrets)).collect();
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
    fn one_that_is_started_again_and_again_fails_since_the_first_time() {
        let place = Place {
            process: "exporter-mysql".into(),
            port: Some(9104),
            secrets: vec!["hunter2".to_owned().into()],
            ..Place::default()
        };
        let places: ProgramPlaces = [("mysql".to_owned(), place)].into();
        let mut states = States::default();
        let mut look = |processes| {
            let report = states.look(&places, &processes).remove("mysql").unwrap();
            (report.state, report.since.0, report.error)
        };
        let (starting, back_off) = (ProcessState::Starting, ProcessState::BackOff);
        assert_eq!(look(process(starting, 5, None)), (ExporterState::Starting, 5, None));
        let denied = |who: &str| Some(format!("access denied for {who}"));
        let failed = process(back_off, 6, denied("hunter2").as_deref());
        assert_eq!(look(failed), (ExporterState::Failing, 6, denied("<secret>")));
        let again = process(starting, 7, Some("x"));
        assert_eq!(look(again), (ExporterState::Failing, 6, Some("x".into())));
        let ready = process(ProcessState::Ready, 8, Some("x"));
        assert_eq!(look(ready), (ExporterState::Running, 8, None));
    }

    #[test]
    fn one_that_cannot_be_started_says_why() {
        let place = Place { trouble: Some("no bundle has it".into()), ..Place::default() };
        let places: ProgramPlaces = [("mysql".to_owned(), place)].into();
        let report = States::default().look(&places, &Processes::new()).remove("mysql").unwrap();
        assert_eq!(
            (report.state, report.error.as_deref()),
            (ExporterState::Waiting, Some("no bundle has it"))
        );
    }

    #[test]
    fn one_whose_port_is_lost_is_known_until_it_has_another() {
        let place =
            |port| Place { process: "exporter-mysql".into(), port: Some(port), ..Place::default() };
        let of = |port, state, error| {
            let places: ProgramPlaces = [("mysql".to_owned(), place(port))].into();
            displaced(&places, &process(state, 1, Some(error))).len()
        };
        // Such ports the system gives to nobody by itself.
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
    fn whoever_has_the_port_is_named() {
        let held = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let port = held.local_addr().unwrap().port();
        let place = Place { port: Some(port), ..Place::default() };
        let said = explained("bind: address already in use".into(), &place, Path::new("/"));
        assert!(said.contains(&format!("(process {})", std::process::id())), "{said}");
    }

    #[test]
    fn selinux_is_named_with_what_to_look_at_and_to_do() {
        let root = tempfile::tempdir().unwrap();
        let enforce = root.path().join("sys/fs/selinux/enforce");
        std::fs::create_dir_all(enforce.parent().unwrap()).unwrap();
        atomic_file::write(&enforce, b"1", 0o644).unwrap();
        let place = Place { programs: "/var/lib/agent/programs".into(), ..Place::default() };
        let said = |error: &str| explained(error.into(), &place, root.path());
        let launcher = format!("exit status 125; its last words: {}", selinux::FORBIDS_PROGRAM);
        let program = said(&launcher);
        for words in [
            selinux::SHOW_DENIALS,
            "semanage fcontext -a -t bin_t '/var/lib/agent/programs(/.*)?'",
            "restorecon -R /var/lib/agent/programs",
        ] {
            assert!(program.contains(words), "{program}");
        }
        let read = said("exit status 1; its last words: open /etc/x: permission denied");
        assert!(read.contains(selinux::SHOW_DENIALS) && !read.contains("semanage"), "{read}");
        assert_eq!(said("no such flag"), "no such flag");
    }
}
