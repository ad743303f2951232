//! One reading of a machine's processes, memory and CPU.

use super::ladder::Fill;
use crate::Consumer;

/// When a reading was taken.
#[derive(Debug, Clone, Default)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub(crate) struct Moment {
    pub(crate) time: f64,
    /// Changes with each boot.
    pub(crate) boot: String,
}

#[derive(Debug, Clone, Default)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub(crate) struct Sample {
    pub(crate) at: Moment,
    pub(crate) uptime: f64,
    pub(crate) memory: Fill,
    /// The memory in use that is neither a process's nor shared.
    pub(crate) kernel_bytes: f64,
    pub(crate) cores: f64,
    /// Of all cores since the boot, in seconds.
    pub(crate) cpu_time: Fill,
    /// Sorted by `pid`.
    pub(crate) processes: Vec<Process>,
    pub(crate) segments: Vec<Segment>,
}

#[derive(Debug, Clone)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub(crate) struct Process {
    pub(crate) pid: i32,
    pub(crate) parent: i32,
    /// Seconds after the boot.
    pub(crate) started: f64,
    pub(crate) program: String,
    pub(crate) consumer: Consumer,
    /// It has forked without running another program.
    pub(crate) is_forked: bool,
    /// Resident, and not shared.
    pub(crate) anonymous_bytes: f64,
    /// Its minor page faults, times the size of a page.
    pub(crate) faulted_bytes: f64,
    pub(crate) cpu_seconds: f64,
    /// Of the children that it has waited for.
    pub(crate) reaped_seconds: f64,
}

/// System V shared memory.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub(crate) struct Segment {
    pub(crate) creator: i32,
    pub(crate) bytes: f64,
}

impl Sample {
    pub(crate) fn process(&self, pid: i32) -> Option<&Process> {
        self.processes.get(self.processes.binary_search_by_key(&pid, |it| it.pid).ok()?)
    }

    /// A process of another sample, as it is in this one.
    pub(crate) fn same(&self, process: &Process) -> Option<&Process> {
        self.process(process.pid).filter(|it| it.started == process.started)
    }
}
