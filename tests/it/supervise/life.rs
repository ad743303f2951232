//! The life of a process: start, readiness, failure, stop.

use super::{Sandbox, TIMEOUT, eventually, idle, kill, ready, script, status, text};
use crate::harness::needs;
use std::time::Duration;
use watchkeep_model::observed::{ProcessState, ProcessStatus};
use watchkeep_model::process::{Probe, ProcessSpec, RunAs};
use watchkeep_supervise::{Config, LogLimits, SuperviseError, Supervisor, Timing, tail};

#[tokio::test]
async fn a_wanted_process_runs_detached_with_its_own_environment_and_log() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let spec = script("a", "env; readlink /proc/$$/fd/0; echo err >&2; exec sleep 1000");
    supervisor.apply(vec![spec]).unwrap();
    let pid = ready(&supervisor, "a").await;
    let log = supervisor.log_path("a");
    eventually("last line in the log", || text(&log).contains("err\n")).await;
    let logged = text(&log);
    assert!(logged.contains(&format!("WATCHKEEP_CHILD={}/a\n", sandbox.owner)), "{logged}");
    assert!(logged.contains("/dev/null\n") && !logged.contains("CARGO"), "{logged}");
    let stat = text(format!("/proc/{pid}/stat").as_ref());
    let fields: Vec<&str> = stat.rsplit(')').next().unwrap().split_whitespace().collect();
    assert_eq!(fields[2..4], [pid.to_string(), pid.to_string()], "own group and session");
    assert_eq!(tail(&log, 1).unwrap(), ["err"]);
    supervisor.stop_all().await.unwrap();
    assert!(sandbox.running().is_empty());
}

#[tokio::test]
async fn ready_is_when_the_probe_succeeds_and_unhealthy_when_it_fails() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let address = "127.0.0.1:8080";
    let url = format!("http://{address}/-/ready");
    let spec = ProcessSpec { ready: Probe::Http { url: url.clone(), login: None }, ..idle("a") };
    supervisor.apply(vec![spec]).unwrap();
    let starting = status(&supervisor, "a", |status| status.pid.is_some()).await;
    assert_eq!(starting.state, ProcessState::Starting);
    let server = serve(address).await;
    assert_eq!(ready(&supervisor, "a").await, starting.pid.unwrap());
    server.abort();
    let unhealthy =
        status(&supervisor, "a", |status| status.state == ProcessState::Unhealthy).await;
    assert!(unhealthy.error.unwrap().contains(&url));
    assert_eq!(unhealthy.pid, starting.pid, "it is not restarted for that");
    serve(address).await;
    ready(&supervisor, "a").await;
    supervisor.stop_all().await.unwrap();
}

/// Responds to everything with 200 until it is aborted.
async fn serve(address: &str) -> tokio::task::JoinHandle<()> {
    let listener = tokio::net::TcpListener::bind(address).await.unwrap();
    let router = axum::Router::new().fallback(|| async { "ready" });
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() })
}

#[tokio::test]
async fn one_that_exits_is_restarted_with_back_off_and_its_last_output_is_shown() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let spec = script("a", "echo starting up; echo no such flag >&2; exit 3");
    supervisor.apply(vec![spec]).unwrap();
    let failed = |n| {
        move |status: &ProcessStatus| status.state == ProcessState::BackOff && status.restarts >= n
    };
    let first = status(&supervisor, "a", failed(0)).await;
    let error = first.error.unwrap();
    assert!(error.contains("exited with code 3") && error.contains("no such flag"), "{error}");
    assert_eq!(first.pid, None);
    let later = status(&supervisor, "a", failed(3)).await.error.unwrap();
    assert!(later.contains("times in a row"), "{later}");
    assert_eq!(later.matches("no such flag").count(), 1, "only of its last life: {later}");
    let tried = |status: &ProcessStatus| status.state == ProcessState::Starting;
    let failing = status(&supervisor, "a", tried).await.failing.expect("it is not well yet");
    assert!(failing.times >= 4 && failing.why.contains("no such flag"), "{failing:?}");
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn back_off_grows_and_starts_over_after_a_healthy_period() {
    let sandbox = Sandbox::new();
    let timing = Timing {
        back_off_floor: Duration::from_millis(1),
        back_off_ceiling: Duration::from_secs(3600),
        healthy_after: Duration::from_millis(300),
        ..sandbox.config().timing
    };
    let supervisor = Supervisor::open(Config { timing, ..sandbox.config() }).await.unwrap();
    supervisor.apply(vec![idle("a")]).unwrap();
    // Each time it stays up for the healthy period, after which earlier failures are forgotten. So the back-off never
    // starts doubling towards an hour.
    let is_healthy =
        |status: &ProcessStatus| status.state == ProcessState::Ready && status.failing.is_none();
    let mut n_seen = 0;
    while n_seen < 5 {
        let pid = status(&supervisor, "a", is_healthy).await.pid.unwrap();
        kill(pid);
        let next =
            |status: &ProcessStatus| status.state == ProcessState::Ready && status.pid != Some(pid);
        // On a busy machine the error may be cleared before the test sees it.
        let Some(error) = status(&supervisor, "a", next).await.error else { continue };
        assert!(error.contains("signal 9") && !error.contains("in a row"), "{error}");
        n_seen += 1;
    }
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn a_program_that_cannot_be_started_says_why_and_the_others_run() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let missing = ProcessSpec { exe: "/no/such/program".into(), ..script("missing", "") };
    let good = ProcessSpec { order: 9, ..idle("good") };
    supervisor.apply(vec![missing, good]).unwrap();
    ready(&supervisor, "good").await;
    let down = status(&supervisor, "missing", |status| status.error.is_some()).await;
    assert!(down.error.unwrap().contains("cannot run /no/such/program"));
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn one_that_never_gets_ready_is_stopped_and_tried_again() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let spec = ProcessSpec {
        ready: Probe::Http { url: "http://127.0.0.1:1/".into(), login: None },
        start_timeout: Duration::from_millis(100),
        ..idle("a")
    };
    supervisor.apply(vec![spec]).unwrap();
    // An attempt that times out before its first probe returns cannot name the address.
    let again = status(&supervisor, "a", |status| {
        status.restarts >= 1 && status.error.as_ref().is_some_and(|it| it.contains("127.0.0.1:1"))
    });
    let error = again.await.error.unwrap();
    assert!(error.contains("not ready within"), "{error}");
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn higher_orders_stop_first_and_start_last() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let journal = sandbox.path().join("journal");
    let member = |name: &str, order| {
        let log_command = |what: &str| format!("echo {what} {name} >> {}", journal.display());
        let text = format!(
            "trap '{}; exit 0' TERM; {}; while :; do sleep 0.02; done",
            log_command("stop"),
            log_command("start")
        );
        // Ready only once it has spoken, so that the next order waits for that.
        ProcessSpec { order, ..script(name, &text) }
    };
    supervisor.apply(vec![member("c", 30), member("a", 10), member("b", 20)]).unwrap();
    for name in ["a", "b", "c"] {
        ready(&supervisor, name).await;
    }
    eventually("three starts", || text(&journal).lines().count() == 3).await;
    supervisor.stop_all().await.unwrap();
    let lines = text(&journal);
    let stops: Vec<&str> = lines.lines().filter(|line| line.starts_with("stop")).collect();
    assert_eq!(stops, ["stop c", "stop b", "stop a"], "{lines}");
    let states: Vec<_> = supervisor.statuses().borrow().values().map(|s| s.state).collect();
    assert_eq!(states, [ProcessState::Stopped; 3]);
}

#[tokio::test]
async fn a_start_waits_until_lower_orders_are_ready() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let address = "127.0.0.1:8080";
    let url = format!("http://{address}/");
    let low = ProcessSpec { ready: Probe::Http { url, login: None }, ..idle("low") };
    let high = ProcessSpec { order: 1, ..idle("high") };
    supervisor.apply(vec![high, low]).unwrap();
    status(&supervisor, "low", |status| status.pid.is_some()).await;
    assert!(!supervisor.statuses().borrow().contains_key("high"));
    serve(address).await;
    ready(&supervisor, "high").await;
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn one_that_ignores_sigterm_is_killed_after_its_grace_with_all_it_started() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    // The grandchild leaves the group and the session, but its environment still has the marker.
    let text = "trap '' TERM; setsid sleep 1000 & echo up; while :; do sleep 0.02; done";
    let spec = ProcessSpec { stop_grace: Duration::from_millis(200), ..script("a", text) };
    supervisor.apply(vec![spec]).unwrap();
    ready(&supervisor, "a").await;
    let log = supervisor.log_path("a");
    eventually("it runs", || super::text(&log).contains("up")).await;
    eventually("the grandchild runs", || sandbox.running().len() >= 2).await;
    supervisor.stop_all().await.unwrap();
    assert_eq!(sandbox.running(), Vec::<u32>::new());
}

#[tokio::test]
async fn a_changed_spec_restarts_that_process_alone_and_an_equal_one_nothing() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let a = idle("a");
    let b = idle("b");
    supervisor.apply(vec![a.clone(), b.clone()]).unwrap();
    let pids = (ready(&supervisor, "a").await, ready(&supervisor, "b").await);
    supervisor.apply(vec![a.clone(), b.clone()]).unwrap();
    supervisor.settled().await;
    // Changes that do not affect the running process do not restart it.
    let longer_grace = ProcessSpec { stop_grace: Duration::from_secs(1), order: 7, ..a.clone() };
    supervisor.apply(vec![longer_grace, b.clone()]).unwrap();
    supervisor.settled().await;
    assert_eq!((ready(&supervisor, "a").await, ready(&supervisor, "b").await), pids);
    let changed = ProcessSpec { generation: "2".into(), ..a };
    supervisor.apply(vec![changed, b]).unwrap();
    supervisor.settled().await;
    let restarted = status(&supervisor, "a", |s| s.state == ProcessState::Ready).await;
    assert_ne!(restarted.pid, Some(pids.0));
    assert_eq!(restarted.restarts, 1);
    assert_eq!(ready(&supervisor, "b").await, pids.1);
    supervisor.apply(vec![]).unwrap();
    supervisor.settled().await;
    assert!(supervisor.statuses().borrow().is_empty());
    assert!(sandbox.running().is_empty());
}

#[tokio::test]
async fn restart_gives_a_new_process_at_once() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    supervisor.apply(vec![idle("a")]).unwrap();
    let pid = ready(&supervisor, "a").await;
    supervisor.restart("a").unwrap();
    let renewed = |s: &ProcessStatus| s.state == ProcessState::Ready && s.pid != Some(pid);
    assert_eq!(status(&supervisor, "a", renewed).await.restarts, 1);
    let unknown = supervisor.restart("b").unwrap_err();
    assert!(matches!(unknown, SuperviseError::UnknownProcess { .. }));
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn a_bad_spec_is_refused_and_nothing_of_its_set_is_taken() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    supervisor.apply(vec![idle("a")]).unwrap();
    let pid = ready(&supervisor, "a").await;
    let relative = ProcessSpec { exe: "bin/sh".into(), ..script("b", "") };
    let named = ProcessSpec {
        ready: Probe::Http { url: "http://localhost:1/".into(), login: None },
        ..script("b", "")
    };
    for bad in [relative, named, script("../x", ""), script("b", "\0")] {
        assert!(matches!(supervisor.apply(vec![bad]), Err(SuperviseError::InvalidSpec { .. })));
    }
    assert!(supervisor.apply(vec![script("b", ""), script("b", "")]).is_err());
    supervisor.settled().await;
    assert_eq!(ready(&supervisor, "a").await, pid);
    supervisor.stop_all().await.unwrap();
    assert!(matches!(supervisor.apply(vec![]), Err(SuperviseError::Ended)));
}

#[tokio::test]
async fn a_long_log_is_rotated_while_its_writer_goes_on() {
    let sandbox = Sandbox::new();
    let config = Config {
        log_limits: LogLimits { max_bytes: 40_000, n_kept: 50 },
        timing: Timing { rotate_every: Duration::from_millis(5), ..sandbox.config().timing },
        ..sandbox.config()
    };
    let supervisor = Supervisor::open(config).await.unwrap();
    let log = supervisor.log_path("a");
    // Half way, the writer waits for a rotation: it could be done before the first one.
    let text = format!(
        "n=0; while [ $n -lt 20000 ]; do echo line $n; n=$((n+1))
         while [ $n = 10000 ] && [ $(wc -c <{}) -gt 40000 ]; do :; done; done; exec sleep 1000",
        log.display()
    );
    supervisor.apply(vec![script("a", &text)]).unwrap();
    eventually("the last line and the last rotation", || {
        let text = super::text(&log);
        text.ends_with("line 19999\n") && text.len() <= 40_000
    })
    .await;
    supervisor.stop_all().await.unwrap();
    let mut parts = vec![super::text(&log)];
    while let Ok(part) = std::fs::read_to_string(format!("{}.{}", log.display(), parts.len())) {
        parts.push(part);
    }
    assert!(parts.len() > 2, "{}", parts.len());
    let all: String = parts.into_iter().rev().collect();
    let expected: String = (0..20000).map(|n| format!("line {n}\n")).collect();
    assert!(all == expected, "{} bytes instead of {}", all.len(), expected.len());
}

#[tokio::test]
async fn a_storm_of_kills_leaves_no_zombie_and_no_descriptor_behind() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    supervisor.apply(vec![idle("a")]).unwrap();
    let mut pid = ready(&supervisor, "a").await;
    let n_open = || std::fs::read_dir("/proc/self/fd").unwrap().count();
    let mut dead = Vec::new();
    let before = n_open();
    for _ in 0..15 {
        kill(pid);
        dead.push(pid);
        let next = |s: &ProcessStatus| s.state == ProcessState::Ready && s.pid != Some(pid);
        pid = status(&supervisor, "a", next).await.pid.unwrap();
    }
    for pid in dead {
        let stat = text(format!("/proc/{pid}/stat").as_ref());
        assert!(!stat.contains(") Z "), "{stat}");
    }
    // Other tests run beside this one, but a leak of one descriptor for each restart would still show.
    eventually("descriptors are given back", || n_open() < before + 15).await;
    supervisor.stop_all().await.unwrap();
}

#[tokio::test]
async fn root_runs_a_child_as_another_user() {
    needs::root();
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let nobody = Some(RunAs { uid: 65534, gid: 65534 });
    let spec = ProcessSpec { run_as: nobody, ..script("a", "id -u; exec sleep 1000") };
    supervisor.apply(vec![spec]).unwrap();
    ready(&supervisor, "a").await;
    let log = supervisor.log_path("a");
    eventually("its user id", || text(&log) == "65534\n").await;
    tokio::time::timeout(TIMEOUT, supervisor.stop_all()).await.unwrap().unwrap();
}

#[tokio::test]
async fn protections_name_what_is_off() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let protections = supervisor.protections();
    assert_eq!(protections.len(), 4);
    assert!(protections.iter().all(|line| line.contains(": on") || line.contains(": off (")));
    assert_eq!(
        protections.contains(&"private mount namespaces: on".to_owned()),
        super::runner()
            .run(watchkeep_model::process::RunOnce {
                binds: vec![watchkeep_model::process::Bind {
                    source: sandbox.path().into(),
                    target: "/mnt".into()
                }],
                ..super::shell("true")
            })
            .await
            .is_ok(),
        "{protections:?}"
    );
}

/// The reconciler undoes a change when the program exits twice, and counts exits by these two fields.
#[tokio::test]
async fn a_restart_is_never_counted_while_the_process_still_backs_off() {
    let sandbox = Sandbox::new();
    let supervisor = sandbox.open().await;
    let statuses = supervisor.statuses();
    // A thread that polls: a task of this runtime would never run between two updates.
    let observer = tokio::task::spawn_blocking(move || {
        loop {
            let Some(status) = statuses.borrow().get("a").cloned() else { continue };
            let n_exits = status.failing.map_or(0, |failing| u64::from(failing.times));
            if status.state == ProcessState::BackOff {
                assert_eq!(n_exits, status.restarts + 1);
            }
            if n_exits >= 5 {
                return;
            }
        }
    });
    supervisor.apply(vec![script("a", "exit 1")]).unwrap();
    observer.await.unwrap();
    supervisor.stop_all().await.unwrap();
}
