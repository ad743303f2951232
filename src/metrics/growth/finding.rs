//! What a machine reports. The names of fields are those of labels and metrics (`series`), which other releases read.
//! Each finding needs a number. Times are ages, so that the machine's clock does not matter.

use crate::Consumer;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "finding", rename_all = "snake_case")]
pub enum Finding {
    Growth(Growth),
    /// Of memory, up to the kill that the machine's lack of it has caused.
    GrowthBeforeKill(Growth),
    Kill(Kill),
    Change(Change),
    Outage(Outage),
    Usage(Usage),
}

/// Memory and disks are measured in bytes, CPU in cores.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Resource {
    Memory,
    Cpu,
    Disk,
    Inodes,
}

/// The one consumer that accounts for a rise.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Growth {
    pub resource: Resource,
    /// Of a disk.
    pub mountpoint: Option<String>,
    pub consumer: Consumer,
    /// Of a file, if there is exactly one.
    pub writer: Option<Consumer>,
    pub growth: f64,
    /// What it has now.
    pub amount: f64,
    /// Since it began to grow.
    pub seconds: f64,
}

/// A process that the kernel has killed for lack of memory.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Kill {
    /// The name of its program.
    #[serde(default)]
    pub victim: String,
    /// What it belonged to.
    pub consumer: Consumer,
    /// Whose own limit was reached; `None` if the machine ran out of memory.
    pub limit_of: Option<Consumer>,
    /// 0 if unknown.
    pub limit_bytes: f64,
}

/// What has changed since the last good start of a service that now fails to start.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// The service or container.
    pub consumer: Consumer,
    pub change: ChangeKind,
    /// The package or path.
    pub changed: Option<String>,
    /// The version or image.
    pub before: Option<String>,
    pub after: Option<String>,
    /// Since the last good start.
    pub seconds: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    Image,
    Package,
    Program,
    Configuration,
}

/// The last time that the machine gave no metrics.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Outage {
    pub outage: OutageKind,
    /// What had grown before a stall.
    pub consumer: Option<Consumer>,
    /// Of memory, when it began.
    pub available_ratio: f64,
    /// Since it began.
    pub seconds: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OutageKind {
    ShutDown,
    /// A power cut, a panic and a hypervisor's reset look alike.
    Reset,
    Unreachable,
    AgentStopped,
    Stalled,
}

/// One of the largest consumers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Usage {
    pub resource: Resource,
    pub consumer: Consumer,
    pub amount: f64,
    /// Of the machine's capacity.
    pub ratio: f64,
}
