use super::super::launch::command;
use super::*;
use std::collections::BTreeMap;
use std::process::Child;

/// An idle process, and the watchdog arguments for it.
struct Watched {
    dir: tempfile::TempDir,
    child: Child,
    arguments: WatchdogArguments,
}

impl Watched {
    fn new(timeout: Duration) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let env = BTreeMap::<String, String>::new();
        let child = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        let arguments = WatchdogArguments {
            pid: child.id(),
            start_time: identity::start_time(child.id()).unwrap(),
            timeout,
            mark: dir.path().join("mark"),
            lock: dir.path().join("lock"),
            before: "/bin/true".into(),
            args: Vec::new(),
        };
        atomic_file::write(&arguments.mark, b"", 0o600).unwrap();
        Self { dir, child, arguments }
    }

    fn outcome(&self) -> Option<Verdict> {
        self.arguments.outcome(self.arguments.open_process().as_ref())
    }
}

impl Drop for Watched {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn a_running_successor_is_late_and_an_exited_one_has_died() {
    let mut late = Watched::new(Duration::from_millis(300));
    assert_eq!(late.outcome(), Some(Verdict::Late));
    late.child.kill().unwrap();
    late.child.wait().unwrap();
    assert_eq!(late.outcome(), Some(Verdict::Died), "its id is nobody's, or somebody else's");
}

#[test]
fn a_successor_that_has_proven_itself_is_left_alone() {
    let watched = Watched::new(Duration::from_secs(1000));
    cancel(&watched.arguments.mark).unwrap();
    assert_eq!(watched.outcome(), None);
    cancel(&watched.arguments.mark).unwrap();
}

#[test]
fn another_process_with_the_same_id_is_not_watched() {
    let watched = Watched::new(Duration::from_secs(1000));
    let other = WatchdogArguments {
        start_time: watched.arguments.start_time + 1,
        ..read_back(&watched.arguments)
    };
    assert!(watched.arguments.open_process().is_some() && other.open_process().is_none());
}

#[test]
fn a_lock_that_somebody_holds_is_seen() {
    let watched = Watched::new(Duration::ZERO);
    let lock = watched.dir.path().join("lock");
    assert!(!is_locked(&lock), "there is none");
    let held = File::create(&lock).unwrap();
    assert!(!is_locked(&lock));
    flock(&held, FlockOperation::NonBlockingLockExclusive).unwrap();
    assert!(is_locked(&lock));
}

#[test]
fn the_verdict_is_read_from_a_file_beside_the_mark() {
    let watched = Watched::new(Duration::ZERO);
    let mark = &watched.arguments.mark;
    assert_eq!(verdict(mark), None);
    for (text, read) in [(LATE, Verdict::Late), (DIED, Verdict::Died)] {
        atomic_file::write(&verdict_path(mark), text.as_bytes(), 0o600).unwrap();
        assert_eq!(verdict(mark), Some(read));
    }
    cancel(mark).unwrap();
    assert!(verdict(mark).is_none() && !mark.exists());
}

/// Round-trips the arguments through a command line.
fn read_back(arguments: &WatchdogArguments) -> WatchdogArguments {
    let seconds = arguments.timeout.as_secs();
    let numbers = [u64::from(arguments.pid), arguments.start_time, seconds].map(|n| n.to_string());
    let paths = [&arguments.mark, &arguments.lock, &arguments.before].map(OsString::from);
    let args = numbers.map(OsString::from).into_iter().chain(paths);
    WatchdogArguments::read(args.chain(arguments.args.iter().cloned())).unwrap()
}

#[test]
fn arguments_round_trip_and_incomplete_ones_are_rejected() {
    let watched = Watched::new(Duration::from_secs(20));
    let args = ["up", "--conf", "a b"].map(OsString::from).to_vec();
    let arguments = WatchdogArguments { args, ..read_back(&watched.arguments) };
    assert_eq!(read_back(&arguments), arguments);
    let few = ["1", "2", "3", "mark"].map(OsString::from);
    assert_eq!(WatchdogArguments::read(few.into_iter()), None);
}
