//! Takes a sample from `/proc`: two small files for each process.

use super::owners::Owners;
use crate::{
    Consumer,
    rule::{
        ladder::Fill,
        sample::{Moment, Process, Sample, Segment},
    },
};
use procfs::{
    CpuTime, Current as _, CurrentSI as _, KernelStats, Meminfo, ProcResult, SharedMemorySegments,
    Uptime, page_size, process, ticks_per_second,
};

const FORKED_WITHOUT_EXEC: u32 = 0x40;
const KERNEL_THREAD: u32 = 0x0020_0000;

/// The seconds since the boot, including a suspension.
pub(crate) fn uptime() -> f64 {
    Uptime::current().map_or(0.0, |it| it.uptime)
}

/// `before` is the last sample, if there is one.
pub(crate) fn sample(at: Moment, owners: &Owners, before: &Sample) -> ProcResult<Sample> {
    let memory = Meminfo::current()?;
    let shared = memory.shmem.unwrap_or(0);
    let estimate = (memory.mem_free + memory.buffers + memory.cached).saturating_sub(shared);
    let used = memory.mem_total.saturating_sub(memory.mem_available.unwrap_or(estimate));
    let kernel = KernelStats::current()?;
    let all = process::all_processes()?.flatten();
    let mut processes: Vec<Process> = all.filter_map(|it| read(&it, owners, before)).collect();
    processes.sort_by_key(|it| it.pid);
    let segments = SharedMemorySegments::current().map(|it| it.0).unwrap_or_default();
    let segments = segments.iter().map(|it| Segment { creator: it.cpid, bytes: it.rss as f64 });
    Ok(Sample {
        at,
        uptime: uptime(),
        memory: Fill { used: used as f64, capacity: memory.mem_total as f64 },
        kernel_bytes: used.saturating_sub(memory.anon_pages.unwrap_or(used) + shared) as f64,
        cores: kernel.cpu_time.len().max(1) as f64,
        cpu_time: cpu_time(&kernel.total),
        processes,
        segments: segments.collect(),
    })
}

/// As in the alert, all but idle time counts as used. No process accounts for waits and steal, so they mean silence.
fn cpu_time(time: &CpuTime) -> Fill {
    let others = [time.iowait, time.irq, time.softirq, time.steal].into_iter().flatten();
    let used = time.user + time.nice + time.system + others.sum::<u64>();
    Fill { used: seconds(used), capacity: seconds(used + time.idle) }
}

fn seconds(ticks: u64) -> f64 {
    ticks as f64 / ticks_per_second() as f64
}

/// `None` if it has just ended.
fn read(process: &process::Process, owners: &Owners, before: &Sample) -> Option<Process> {
    let stat = process.stat().ok()?;
    let started = seconds(stat.starttime);
    let mut pages = 0;
    let mut consumer = Some(Consumer::Kernel);
    if stat.flags & KERNEL_THREAD == 0 {
        let memory = process.statm().ok()?;
        pages = memory.resident.saturating_sub(memory.shared);
        // A new process may still be moved to its cgroup. An older one stays where it is.
        let is_settled = |it: &&Process| it.started == started && before.uptime - started > 5.0;
        consumer = match before.process(stat.pid).filter(is_settled) {
            Some(known) => Some(known.consumer.clone()).filter(Consumer::is_unit),
            None => owners.of_process(process),
        };
    }
    Some(Process {
        pid: stat.pid,
        parent: stat.ppid,
        started,
        consumer: consumer.unwrap_or_else(|| Consumer::Program(stat.comm.clone())),
        is_forked: stat.flags & FORKED_WITHOUT_EXEC != 0,
        anonymous_bytes: (pages * page_size()) as f64,
        faulted_bytes: stat.minflt as f64 * page_size() as f64,
        cpu_seconds: seconds(stat.utime + stat.stime),
        reaped_seconds: seconds((stat.cutime + stat.cstime).unsigned_abs()),
        program: stat.comm,
    })
}

pub(crate) fn program_path(pid: i32) -> Option<String> {
    let path = process::Process::new(pid).ok()?.exe().ok()?;
    Some(path.to_str()?.trim_end_matches(" (deleted)").to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_has_this_process_with_its_memory() {
        let held = std::hint::black_box(vec![1_u8; 32 << 20]);
        let owners = Owners::new(Box::new(|_| None));
        let sample = sample(Moment::default(), &owners, &Sample::default()).unwrap();
        let own = sample.process(std::process::id().cast_signed()).unwrap();
        assert!(own.anonymous_bytes >= held.len() as f64 * 0.9, "{own:?}");
        assert!(own.anonymous_bytes < sample.memory.capacity && own.started <= sample.uptime + 1.0);
    }
}
