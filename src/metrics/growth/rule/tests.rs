use super::{
    DAY, HOUR,
    cpu::Cpu,
    disk::{Disk, Method, OpenFile, add_file},
    kills::{self, Kills},
    ladder::{Fill, Ladder, Parts},
    memory::{self, Limit, LoggedKill},
    sample::{Moment, Process, Sample},
    starts::{GoodRuns, UnitState},
};
use crate::{Consumer, Resource};
use watchkeep_model::exposition::Exposition;

fn service(name: &str) -> Consumer {
    Consumer::Service(name.to_owned())
}

/// A machine with a capacity of 100. A name with a slash is a file.
#[derive(Default)]
struct Machine {
    ladder: Ladder,
    at: Moment,
}

impl Machine {
    /// After `seconds`, these have these amounts: `db=50 shop=5`.
    fn then(&mut self, seconds: f64, amounts: &str) -> &mut Self {
        self.at.time += seconds;
        let mut parts = Parts::new();
        let mut used = 0.0;
        for (name, amount) in amounts.split(' ').filter_map(|it| it.split_once('=')) {
            let amount: f64 = amount.parse().unwrap();
            used += amount;
            match name.contains('/') {
                true => add_file(&mut parts, "/", name, amount),
                false => _ = parts.insert(service(name), amount),
            }
        }
        self.ladder.record(&self.at, Fill { used, capacity: 100.0 }, parts);
        self
    }

    fn reboot(&mut self) -> &mut Self {
        self.at.boot.push('+');
        self.then(60.0, "")
    }

    fn named(&self) -> String {
        let found = self.ladder.find(Resource::Memory);
        found.map(|it| it.consumer.name().to_owned()).unwrap_or_default()
    }
}

fn named(steps: &[(f64, &str)]) -> String {
    let mut machine = Machine::default();
    steps.iter().for_each(|(seconds, amounts)| _ = machine.then(*seconds, amounts));
    machine.named()
}

#[test]
fn the_one_that_grew_is_named_and_not_the_largest() {
    for seconds in [60.0, 4.0 * DAY] {
        let mut machine = Machine::default();
        machine.then(0.0, "db=50 shop=5").then(seconds / 2.0, "db=50 shop=15");
        machine.then(seconds / 2.0, "db=52 shop=40");
        let found = machine.ladder.find(Resource::Memory).unwrap();
        assert_eq!(found.consumer, service("shop"));
        assert_eq!([found.growth, found.amount, found.seconds], [35.0, 40.0, seconds]);
    }
}

#[test]
fn without_one_clear_name_there_is_silence() {
    for (case, before, seconds, after) in [
        ("all grow", "a=20 b=20 c=20", HOUR, "a=30 b=30 c=30"),
        ("a small rise", "a=80 b=8", HOUR, "a=80 b=12"),
        ("months of creep", "a=40", 8.0 * DAY, "a=95"),
        ("another has shrunk", "a=70 b=5", HOUR, "a=40 b=50"),
        ("a successor", "/old=30 db=30", HOUR, "/new=38 db=42 web=15"),
    ] {
        assert_eq!(named(&[(0.0, before), (seconds, after)]), "", "{case}");
    }
}

#[test]
fn a_nightly_job_is_not_blamed_for_being_the_last_straw() {
    let mut machine = Machine::default();
    for leak in [3, 9, 15, 21] {
        machine.then(23.0 * HOUR, &format!("db=42 shop={leak}"));
        machine.then(HOUR, &format!("db=42 shop={leak} report=25"));
    }
    machine.then(23.0 * HOUR, "db=42 shop=27").then(HOUR, "db=42 shop=27 report=25");
    assert_eq!(machine.named(), "shop");
}

#[test]
fn whoever_comes_back_as_large_after_a_reboot_has_not_grown() {
    let mut machine = Machine::default();
    machine.then(0.0, "db=65 shop=28").reboot().then(60.0, "shop=28").then(60.0, "db=65 shop=28");
    assert_eq!(machine.named(), "");
}

#[test]
fn a_folder_is_named_unless_one_entry_accounts_for_it() {
    let before = (0.0, "/db/data=50 /var/log/a=2");
    assert_eq!(named(&[before, (HOUR, "/db/data=50 /var/log/a=40")]), "/var/log/a");
    assert_eq!(named(&[before, (HOUR, "/db/data=50 /var/log/a=20 /var/log/a.1=20")]), "/var/log/");
}

#[test]
fn a_finding_is_withdrawn_once_the_room_is_back_and_survives_being_saved() {
    let mut machine = Machine::default();
    machine.then(0.0, "db=50 shop=5").then(HOUR, "db=50 shop=45");
    machine.ladder =
        serde_json::from_str(&serde_json::to_string(&machine.ladder).unwrap()).unwrap();
    assert_eq!(machine.named(), "shop");
    assert_eq!(machine.then(15.0, "db=50 shop=5").named(), "");
}

#[test]
fn a_writer_is_named_if_it_is_the_only_one_and_has_written_most() {
    let find = |steps: &[(f64, &[&str])], is_deleted| {
        let mut disk = Disk::default();
        let mut fill = Fill::default();
        for &(bytes, writers) in steps {
            let mut parts = Parts::new();
            add_file(&mut parts, "/data", "/data/log", bytes);
            let writers = writers.iter().copied().map(service).collect();
            let open = [OpenFile { path: "/data/log".into(), bytes, is_deleted, writers }];
            fill = Fill { used: 50.0 + bytes, capacity: 100.0 };
            let at = Moment { time: bytes, ..Moment::default() };
            disk.record_bytes(&at, fill, Method::Walk, parts, &open);
        }
        assert_eq!(disk.findings("/data", Fill { used: 50.0, ..fill }, Fill::default()), []);
        let found = disk.findings("/data", fill, Fill::default()).remove(0);
        format!("{} {}", found.consumer.kind(), found.writer.as_ref().map_or("-", Consumer::name))
    };
    assert_eq!(find(&[(1.0, &[]), (50.0, &["web"])], true), "deleted_file web");
    assert_eq!(find(&[(1.0, &[]), (45.0, &["web"]), (50.0, &[])], false), "file web");
    assert_eq!(find(&[(1.0, &["web"]), (50.0, &[])], false), "file -");
    assert_eq!(find(&[(1.0, &["web"]), (50.0, &["web", "cron"])], false), "file -");
}

fn process(pid: i32, name: &str) -> Process {
    Process {
        pid,
        parent: 1,
        started: f64::from(pid),
        program: format!("{name}d"),
        consumer: service(name),
        is_forked: false,
        anonymous_bytes: 0.0,
        faulted_bytes: 0.0,
        cpu_seconds: 0.0,
        reaped_seconds: 0.0,
    }
}

fn sized(pid: i32, name: &str, anonymous_bytes: f64) -> Process {
    Process { anonymous_bytes, ..process(pid, name) }
}

fn sample(time: f64, used: f64, processes: Vec<Process>) -> Sample {
    Sample {
        at: Moment { time, ..Moment::default() },
        uptime: time,
        memory: Fill { used, capacity: 100.0 },
        cores: 1.0,
        processes,
        ..Sample::default()
    }
}

#[test]
fn a_fork_does_not_double_its_parent() {
    let mut ladder = Ladder::default();
    let cache = sized(2, "cache", 50.0);
    memory::record(&mut ladder, &sample(0.0, 55.0, vec![cache.clone()]), Parts::new());
    let fork = Process { pid: 4, parent: 2, is_forked: true, faulted_bytes: 1.0, ..cache.clone() };
    let processes = vec![cache, sized(3, "shop", 35.0), fork];
    memory::record(&mut ladder, &sample(60.0, 91.0, processes), Parts::new());
    assert_eq!(ladder.find(Resource::Memory).unwrap().consumer, service("shop"));
    assert_eq!(ladder.largest(Resource::Memory)[0].amount, 51.0);
}

#[test]
fn a_kill_names_its_victim_and_who_grew_unless_it_is_at_a_limit() {
    let mut ladder = Ladder::default();
    let db = sized(2, "db", 60.0);
    memory::record(&mut ladder, &sample(0.0, 62.0, vec![db.clone()]), Parts::new());
    let before = sample(60.0, 97.0, vec![db, sized(3, "shop", 35.0)]);
    memory::record(&mut ladder, &before, Parts::new());
    let logged = LoggedKill {
        pid: 2,
        program: "dbd".into(),
        anonymous_bytes: 60.0,
        unit: None,
        limit: None,
    };
    let (kill, growth) = memory::judge(&mut ladder, logged.clone(), &before, &before.at);
    assert_eq!((&kill.consumer, &kill.limit_of), (&service("db"), &None));
    assert_eq!(growth.as_ref().unwrap().consumer, service("shop"));
    let limit = Some(Limit { owner: None, bytes: 0.0 });
    let (at_limit, none) =
        memory::judge(&mut ladder, LoggedKill { limit, ..logged }, &before, &before.at);
    assert_eq!((&at_limit.limit_of, none), (&Some(service("db")), None));

    let mut kills = Kills::default();
    let counts = |kills: &Kills, now| {
        let mut metrics = Exposition::default();
        kills.write_counts(now, &mut metrics);
        metrics.samples.iter().map(|it| format!("{} {}", it.name, it.value)).collect::<Vec<_>>()
    };
    kills.add(at_limit.clone(), None, 0.0);
    kills.add(at_limit, None, 1.0);
    assert_eq!(counts(&kills, 2.0), ["watchkeep_limit_kills 2", "watchkeep_host_kills 0"]);
    kills.add(kill, growth, 100.0);
    let later = kills::RECENT + 2.0;
    assert_eq!(counts(&kills, later), ["watchkeep_limit_kills 0", "watchkeep_host_kills 1"]);
    assert_eq!(kills.findings(later).count(), 2);
}

#[test]
fn a_crash_loop_is_found_although_the_first_process_reaps_it() {
    let mut cpu = Cpu::default();
    let mut ladder = Ladder::default();
    let at = |n: i32| {
        let time = f64::from(n);
        let loops = f64::from((n - 12).max(0));
        let init = Consumer::Program("systemd".into());
        let mut processes = vec![
            Process { consumer: init, reaped_seconds: 0.45 * loops, ..process(1, "init") },
            Process { cpu_seconds: 0.5 * time, ..process(2, "db") },
        ];
        // Only some of its lives are sampled.
        let is_seen = n > 12 && n % 2 == 1;
        processes
            .extend(is_seen.then(|| Process { cpu_seconds: 0.02, ..process(100 + n, "shop") }));
        let cpu_time = Fill { used: 0.5 * time + 0.45 * loops, capacity: time };
        Sample { cpu_time, ..sample(time, 0.0, processes) }
    };
    (0..25).for_each(|n| cpu.record(&mut ladder, &at(n), &at(n + 1)));
    assert_eq!(ladder.find(Resource::Cpu).unwrap().consumer, service("shop"));
}

#[test]
fn a_service_fails_at_a_start_only_after_its_good_run() {
    let mut runs = GoodRuns::default();
    let running = sample(1000.0, 0.0, vec![process(10, "shop"), process(990, "new")]);
    runs.record(&running, 0.0, |_| None);
    assert_eq!(runs.ended(&running), [""; 0]);
    assert_eq!(runs.ended(&sample(2000.0, 0.0, vec![process(1990, "shop")])), ["shop"]);
    for (name, is_failing, started, boot, expected) in [
        ("shop", true, 1990.0, "", true),
        ("shop", true, 5.0, "next", true),
        ("shop", true, 9.0, "", false),
        ("shop", false, 1990.0, "", false),
        ("new", true, 1990.0, "", false),
    ] {
        let unit = UnitState { name: name.into(), is_failing, started };
        assert_eq!(runs.before_failure(&unit, boot).is_some(), expected, "{unit:?}");
    }
}

/// Real programs on a machine of 200 MB and a fraction of a core, with days compressed into seconds.
#[derive(serde::Deserialize)]
struct Recording {
    about: String,
    resource: Resource,
    guilty: Option<Consumer>,
    samples: Vec<Sample>,
}

#[test]
fn recorded_faults_name_the_guilty_or_nobody() {
    let path = watchkeep_base::testing::repository_path("tests/data/growth.jsonl");
    let text = std::fs::read_to_string(path).unwrap();
    assert!(text.lines().count() >= 15);
    for line in text.lines() {
        let Recording { about, resource, guilty, samples } = serde_json::from_str(line).unwrap();
        let mut ladder = Ladder::default();
        let mut cpu = Cpu::default();
        for pair in samples.windows(2) {
            match resource {
                Resource::Cpu => cpu.record(&mut ladder, &pair[0], &pair[1]),
                _ => memory::record(&mut ladder, &pair[1], Parts::new()),
            }
        }
        assert_eq!(ladder.find(resource).map(|it| it.consumer), guilty, "{about}");
    }
}
