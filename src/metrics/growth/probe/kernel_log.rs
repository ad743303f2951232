//! The kills in the kernel's log. Its counter came with Linux 4.13, and does not tell the machine from a limit.

use super::owners::Owners;
use crate::{
    Consumer,
    rule::memory::{Limit, LoggedKill},
};
use rustix::fs::{Mode, OFlags, makedev};
use std::{
    fs::{self, File},
    io::{ErrorKind, Read as _},
    mem,
    os::unix::fs::MetadataExt as _,
    path::Path,
};

const PATH: &str = "/dev/kmsg";
/// No record is longer.
const RECORD_BYTES: usize = 8_192;
/// Priorities from here on are of what programs have written into the log.
const FIRST_USER_PRIORITY: u32 = 8;

pub(crate) struct KernelLog {
    file: File,
    /// The number of the first record that has not been read.
    pub(crate) next: u64,
    report: Report,
}

/// The lines before a kill. The kernel leaves most of them out when kills are frequent.
#[derive(Default)]
struct Report {
    is_at_limit: bool,
    limit_bytes: f64,
    limit_cgroup: Option<String>,
    victim_cgroup: Option<String>,
}

impl KernelLog {
    /// Reads on from the record `next`, or else only new ones. `None` without the permission.
    pub(crate) fn open(next: Option<u64>, owners: &Owners) -> Option<Self> {
        // Containers have the console here, or /dev/null.
        fs::metadata(PATH).ok().filter(|it| it.rdev() == makedev(1, 11))?;
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let file = File::from(rustix::fs::open(PATH, flags, Mode::empty()).ok()?);
        let mut log = Self { file, next: next.unwrap_or(0), report: Report::default() };
        if next.is_none() {
            log.read(owners);
        }
        Some(log)
    }

    pub(crate) fn read(&mut self, owners: &Owners) -> Vec<LoggedKill> {
        let mut kills = Vec::new();
        let mut buffer = [0; RECORD_BYTES];
        loop {
            let record = match self.file.read(&mut buffer) {
                // Records were overwritten before they were read.
                Err(error) if error.kind() == ErrorKind::BrokenPipe => continue,
                Ok(0) | Err(_) => return kills,
                Ok(n) => String::from_utf8_lossy(&buffer[..n]),
            };
            if let Some((number, line)) = kernel_line(&record).filter(|it| it.0 >= self.next) {
                self.next = number + 1;
                kills.extend(self.report.read(line, owners));
            }
        }
    }
}

/// The number and text of `PRIORITY,NUMBER,TIME,FLAGS;TEXT`.
fn kernel_line(record: &str) -> Option<(u64, &str)> {
    let (head, text) = record.split_once(';')?;
    let mut fields = head.split(',');
    fields.next()?.parse::<u32>().ok().filter(|it| *it < FIRST_USER_PRIORITY)?;
    Some((fields.next()?.parse().ok()?, text.lines().next()?))
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

fn kilobytes(text: &str, start: &str) -> Option<f64> {
    Some(between(text, start, "kB")?.parse::<f64>().ok()? * 1024.0)
}

/// The log has `\x5c` for the backslash in a unit's name.
fn cgroup(text: &str) -> String {
    text.replace(r"\x5c", r"\")
}

impl Report {
    /// Lines are known by their start, since others have names that a user can choose.
    fn read(&mut self, line: &str, owners: &Owners) -> Option<LoggedKill> {
        self.is_at_limit |= line.starts_with("Memory cgroup out of memory");
        if line.starts_with("memory: usage ") {
            self.limit_bytes = kilobytes(line, "limit ").unwrap_or(0.0);
        } else if let Some(rest) = line.strip_prefix("Task in ") {
            // Up to Linux 4.20.
            let (victim, limit) = rest.split_once(" killed as a result of limit of ")?;
            self.victim_cgroup = Some(cgroup(victim));
            self.limit_cgroup = Some(cgroup(limit));
        } else if line.starts_with("oom-kill:") {
            self.victim_cgroup = between(line, "task_memcg=", ",task=").map(cgroup);
            self.limit_cgroup = between(line, "oom_memcg=", ",task_memcg=").map(cgroup);
        } else if ["Killed process", "Out of memory", "Memory cgroup out of memory"]
            .iter()
            .any(|it| line.starts_with(it))
        {
            let (_, victim) = line.split_once("Killed process ")?;
            return mem::take(self).kill(victim, owners);
        }
        None
    }

    /// `victim` is like `812 (mysqld) total-vm:9kB, anon-rss:8kB`. `None` for a kill outside of this machine.
    fn kill(self, victim: &str, owners: &Owners) -> Option<LoggedKill> {
        let machine = Path::new(&owners.machine);
        if self.victim_cgroup.as_ref().is_some_and(|it| !Path::new(it).starts_with(machine)) {
            return None;
        }
        let (pid, rest) = victim.split_once(" (")?;
        let (program, sizes) = rest.rsplit_once(')')?;
        let limit = |owner| Limit { owner, bytes: self.limit_bytes };
        let limit = match &self.limit_cgroup {
            Some(path) if path == "/" || machine.starts_with(path) => None,
            // A slice or a session, if it is no service.
            Some(path) => Some(limit(owners.of_cgroup(path).or_else(|| {
                path.rsplit('/').next().map(|name| Consumer::Service(name.to_owned()))
            }))),
            None => self.is_at_limit.then(|| limit(None)),
        };
        Some(LoggedKill {
            pid: pid.parse().ok()?,
            program: program.to_owned(),
            anonymous_bytes: kilobytes(sizes, "anon-rss:").unwrap_or(0.0),
            unit: self.victim_cgroup.and_then(|it| owners.of_cgroup(&it)),
            limit,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn kills(machine: &str, log: &str) -> Vec<String> {
        let owners = Owners::within(machine, Box::new(|_| None));
        let mut report = Report::default();
        let name = |it: Option<Consumer>| it.map_or("?".to_owned(), |it| it.name().to_owned());
        let kills = log.lines().filter_map(|line| report.read(line.trim(), &owners));
        let text = |it: LoggedKill| {
            let limit = it.limit.map(|it| format!(" at {} {}", name(it.owner), it.bytes));
            let limit = limit.unwrap_or_default();
            format!("{} {} of {} {}{limit}", it.pid, it.program, name(it.unit), it.anonymous_bytes)
        };
        kills.map(text).collect()
    }

    const AT_LIMIT: &str = "memory: usage 4kB, limit 4kB, failcnt 9
        oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=/,mems_allowed=0,oom_memcg=/a/q.service,task_memcg=/a/q.service,task=celery,pid=7,uid=0
        Memory cgroup out of memory: Killed process 7 (celery) total-vm:9kB, anon-rss:2kB, file-rss:0kB";

    #[test]
    fn old_and_new_kernels_say_who_was_killed_and_at_which_limit() {
        for (log, expected) in [
            (AT_LIMIT, "7 celery of q.service 2048 at q.service 4096"),
            (
                "oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=/,mems_allowed=0,global_oom,task_memcg=/a/db.service,task=x,pid=7,uid=0
                 Out of memory: Killed process 7 (a (b) c) total-vm:9kB, anon-rss:2kB, file-rss:0kB",
                "7 a (b) c of db.service 2048",
            ),
            (
                "Task in /a.slice/q.service killed as a result of limit of /a.slice
                 memory: usage 4kB, limit 4kB, failcnt 9
                 Memory cgroup out of memory: Kill process 7 (celery) score 999 or sacrifice child
                 Killed process 7 (celery), UID 0, total-vm:9kB, anon-rss:2kB, file-rss:0kB",
                "7 celery of q.service 2048 at a.slice 4096",
            ),
            (
                "Out of memory: Kill process 7 (java) score 9 or sacrifice child
                 Killed process 7 (java) total-vm:9kB, anon-rss:2kB, file-rss:0kB",
                "7 java of ? 2048",
            ),
            // The report is rate-limited.
            (AT_LIMIT.lines().last().unwrap(), "7 celery of ? 2048 at ? 0"),
        ] {
            assert_eq!(kills("", log), [expected]);
        }
    }

    #[test]
    fn in_a_container_its_limit_is_the_machine_and_its_neighbours_do_not_count() {
        assert_eq!(kills("/a/q.service", AT_LIMIT), ["7 celery of q.service 2048"]);
        assert_eq!(kills("/b", AT_LIMIT), [""; 0]);
    }

    #[test]
    fn only_the_kernel_reports_a_kill() {
        assert_eq!(kernel_line("3,12,999,-;text\n KEY=1\n"), Some((12, "text")));
        assert_eq!(kernel_line("11,13,999,-;Killed process 1 (x)\n"), None);
        assert_eq!(kills("", "Killed[9]: segfault, Killed process 1 (x)"), [""; 0]);
    }

    proptest! {
        #[test]
        fn any_name_of_a_program_is_read_whole(name in "[ -~]{1,15}") {
            let log = format!("Out of memory: Killed process 7 ({name}) total-vm:9kB, anon-rss:2kB");
            prop_assert_eq!(kills("", &log), [format!("7 {name} of ? 2048")]);
        }
    }
}
