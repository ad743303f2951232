//! Who has how much memory, and whom a kill has hit.

use super::{
    ladder::{Fill, Ladder, Parts, add},
    sample::{Moment, Process, Sample},
};
use crate::{Consumer, Growth, Kill, Resource};

/// `files` are those in tmpfs.
pub(crate) fn record(ladder: &mut Ladder, sample: &Sample, files: Parts) {
    let mut parts = files;
    for process in &sample.processes {
        add(&mut parts, &process.consumer, own_bytes(process, sample));
    }
    for segment in &sample.segments {
        let creator = sample.process(segment.creator).map(|it| &it.consumer);
        add(&mut parts, creator.unwrap_or(&Consumer::SharedMemory), segment.bytes);
    }
    add(&mut parts, &Consumer::Kernel, sample.kernel_bytes);
    ladder.record(&sample.at, sample.memory, parts);
}

/// A forked child shares its parent's pages. Its own are those beyond the parent's, or those that it has faulted in.
fn own_bytes(process: &Process, sample: &Sample) -> f64 {
    let bytes = process.anonymous_bytes;
    match sample.process(process.parent) {
        Some(parent) if process.is_forked && parent.consumer == process.consumer => {
            (bytes - parent.anonymous_bytes).max(bytes.min(process.faulted_bytes))
        }
        _ => bytes,
    }
}

/// A kill as the kernel's log has it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LoggedKill {
    pub(crate) pid: i32,
    pub(crate) program: String,
    pub(crate) anonymous_bytes: f64,
    /// Unknown under cgroup v1 without memory accounting for each service.
    pub(crate) unit: Option<Consumer>,
    /// `None` if the machine ran out of memory.
    pub(crate) limit: Option<Limit>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Limit {
    /// Unknown, like `bytes`, if the kernel has shortened its report.
    pub(crate) owner: Option<Consumer>,
    pub(crate) bytes: f64,
}

/// Judges a kill by the last sample before it, in which the victim gets the size that it died with.
pub(crate) fn judge(
    ladder: &mut Ladder,
    logged: LoggedKill,
    before: &Sample,
    at: &Moment,
) -> (Kill, Option<Growth>) {
    let victim = victim(&logged, before);
    let consumer = logged.unit.or_else(|| victim.map(|it| it.consumer.clone()));
    let consumer = consumer.unwrap_or_else(|| Consumer::Program(logged.program.clone()));
    let mut growth = None;
    // After a restart the ladder's last snapshot is older than any sample.
    let parts = ladder.parts().filter(|_| logged.limit.is_none() && !before.processes.is_empty());
    if let Some(mut parts) = parts.cloned() {
        let more = (logged.anonymous_bytes - victim.map_or(0.0, |it| it.anonymous_bytes)).max(0.0);
        add(&mut parts, &consumer, more);
        let fill = ladder.fill();
        ladder.record(at, Fill { used: fill.used + more, ..fill }, parts);
        growth = ladder.find(Resource::Memory);
    }
    let kill = Kill {
        victim: logged.program,
        limit_bytes: logged.limit.as_ref().map_or(0.0, |it| it.bytes),
        limit_of: logged.limit.map(|it| it.owner.unwrap_or_else(|| consumer.clone())),
        consumer,
    };
    (kill, growth)
}

/// In a PID namespace the kernel's id is not ours. Then its name will do, if only one consumer runs that program.
fn victim<'a>(logged: &LoggedKill, sample: &'a Sample) -> Option<&'a Process> {
    sample.process(logged.pid).filter(|it| it.program == logged.program).or_else(|| {
        let mut namesakes = sample.processes.iter().filter(|it| it.program == logged.program);
        let largest =
            namesakes.clone().max_by(|a, b| a.anonymous_bytes.total_cmp(&b.anonymous_bytes))?;
        namesakes.all(|it| it.consumer == largest.consumer).then_some(largest)
    })
}
