//! Measures each local disk when its use has entered another level, within a budget of time.

use super::{
    mounts::{FileSystem, Mounts},
    open_files::{self, allocated},
    owners::Owners,
    walk::Walk,
};
use crate::{
    Growth,
    rule::{
        DAY,
        disk::{Disk, Method, OpenFile, add_file},
        ladder::{Fill, Parts},
        sample::Moment,
    },
};
use serde::{Deserialize, Serialize};
use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
    time::Instant,
};

/// A disk with more inodes in use is not walked for its bytes.
const MAX_WALKED: f64 = 200_000.0;
/// One that is being walked may grow to this, since a change of the method loses its history.
const MAX_ENTRIES: u32 = 250_000;
/// Up to this many, its files are still counted once half of its inodes are in use.
const MAX_COUNTED: u32 = 5_000_000;
/// The share of the time that measuring may take, and what can be saved up for a disk that fills quickly.
const BUDGET_SHARE: f64 = 0.002;
const BUDGET_SECONDS: f64 = 60.0;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Disks {
    /// By mount point.
    disks: BTreeMap<String, Disk>,
    /// When a walk last found too many files, by mount point. btrfs does not say how many it has.
    overflows: BTreeMap<String, f64>,
    #[serde(skip)]
    in_memory: BTreeMap<String, InMemory>,
    #[serde(skip)]
    spent_seconds: f64,
    #[serde(skip)]
    last_round: f64,
}

/// A tmpfs.
#[derive(Default)]
struct InMemory {
    used: f64,
    parts: Parts,
}

#[derive(Clone, Default)]
pub(crate) struct Round {
    pub(crate) time: f64,
    pub(crate) findings: Vec<Growth>,
    /// The files in tmpfs.
    pub(crate) in_memory: Parts,
    pub(crate) has_measured: bool,
}

#[derive(Clone, Copy)]
struct Space {
    bytes: Fill,
    inodes: Fill,
}

/// Without the blocks that are reserved for root, as `df` counts.
fn space(mountpoint: &str) -> Option<Space> {
    let stat = rustix::fs::statvfs(mountpoint).ok()?;
    let bytes = |blocks: u64| blocks as f64 * stat.f_frsize as f64;
    let used = bytes(stat.f_blocks.saturating_sub(stat.f_bfree));
    let inodes = stat.f_files.saturating_sub(stat.f_ffree) as f64;
    Some(Space {
        bytes: Fill { used, capacity: used + bytes(stat.f_bavail) },
        inodes: Fill { used: inodes, capacity: stat.f_files as f64 },
    })
}

impl Disks {
    /// `memory` is that of the machine.
    pub(crate) fn round(&mut self, at: &Moment, memory: Fill, owners: &Owners) -> Round {
        let refill = (at.time - self.last_round).max(0.0) * BUDGET_SHARE;
        self.spent_seconds = (self.spent_seconds - refill).max(0.0);
        self.last_round = at.time;
        self.overflows.retain(|_, time| (at.time - *time).abs() < DAY);
        let mounts = Mounts::own();
        let all = mounts.disks().chain(mounts.in_memory());
        let devices: BTreeSet<&str> = all.map(|it| it.first().info.majmin.as_str()).collect();
        let open = LazyCell::new(|| open_files::scan(&mounts, &devices, owners));
        let open_on = |system: &FileSystem<'_>| {
            open.get(&system.first().info.majmin).cloned().unwrap_or_default()
        };
        let mut round = Round { time: at.time, ..Round::default() };
        let mut mounted = BTreeMap::new();
        for system in mounts.disks() {
            let mountpoint = system.first().path;
            let Some(space) = space(mountpoint).filter(|it| it.bytes.capacity > 0.0) else {
                continue;
            };
            let mut disk = self.disks.remove(mountpoint).unwrap_or_default();
            round.has_measured |= self.measure(&mut disk, at, space, &system, &mounts, &open_on);
            round.findings.extend(disk.findings(mountpoint, space.bytes, space.inodes));
            mounted.insert(mountpoint.to_owned(), disk);
        }
        self.disks = mounted;
        self.measure_in_memory(memory, &mounts, &open_on);
        round.in_memory = self.in_memory.values().flat_map(|it| it.parts.clone()).collect();
        round
    }

    /// Returns whether it was due, and within the budget.
    fn measure(
        &mut self,
        disk: &mut Disk,
        at: &Moment,
        Space { bytes, inodes }: Space,
        system: &FileSystem<'_>,
        mounts: &Mounts,
        open_on: &dyn Fn(&FileSystem<'_>) -> Vec<OpenFile>,
    ) -> bool {
        let mountpoint = system.first().path;
        let max_walked = if disk.method == Method::Walk { MAX_ENTRIES.into() } else { MAX_WALKED };
        let is_small = inodes.used <= max_walked && !self.overflows.contains_key(mountpoint);
        let is_counted =
            is_small || (inodes.capacity / 2.0..=MAX_COUNTED.into()).contains(&inodes.used);
        let needs_bytes = disk.bytes.is_due(at.time, bytes);
        let needs_inodes =
            is_counted && inodes.capacity > 0.0 && disk.inodes.is_due(at.time, inodes);
        for (ladder, fill) in [(&mut disk.bytes, bytes), (&mut disk.inodes, inodes)] {
            if !ladder.is_due(at.time, fill) {
                ladder.confirm(at.time);
            }
        }
        if !(needs_bytes || needs_inodes) || self.spent_seconds > BUDGET_SECONDS {
            return false;
        }
        let began = Instant::now();
        // btrfs has no limit.
        let least_inodes = if inodes.capacity > 0.0 { inodes.smallest_part() } else { f64::MAX };
        let walk = |least_bytes, max_entries: u32| {
            Walk::of(&system.roots(), mounts, least_bytes, least_inodes, max_entries.into())
        };
        if needs_bytes {
            // First, since the writer of a file may be about to end.
            let open = open_on(system);
            let walked = is_small.then(|| walk(Some(bytes.smallest_part()), MAX_ENTRIES));
            let (method, mut parts) = match walked {
                Some(Some(walked)) => {
                    if inodes.capacity > 0.0 {
                        disk.inodes.record(at, inodes, walked.inodes);
                    }
                    (Method::Walk, walked.bytes)
                }
                overflow => {
                    self.overflows.extend(overflow.map(|_| (mountpoint.to_owned(), at.time)));
                    (Method::OpenFiles, known_files(disk, &open, system, mounts))
                }
            };
            add_deleted(&mut parts, mountpoint, &open);
            disk.record_bytes(at, bytes, method, parts, &open);
        }
        if needs_inodes && disk.inodes.is_due(at.time, inodes) {
            let counted = walk(None, MAX_COUNTED).map(|it| it.inodes);
            disk.inodes.record(at, inodes, counted.unwrap_or_default());
        }
        self.spent_seconds += began.elapsed().as_secs_f64();
        true
    }

    fn measure_in_memory(
        &mut self,
        memory: Fill,
        mounts: &Mounts,
        open_on: &dyn Fn(&FileSystem<'_>) -> Vec<OpenFile>,
    ) {
        let least = memory.smallest_part();
        let mut before = std::mem::take(&mut self.in_memory);
        for system in mounts.in_memory().filter(|_| least > 0.0) {
            let mountpoint = system.first().path;
            let used = space(mountpoint).map_or(0.0, |it| it.bytes.used);
            let mut known = before.remove(mountpoint).unwrap_or_default();
            if (used - known.used).abs() >= least {
                known = InMemory::default();
                if used >= least && self.spent_seconds <= BUDGET_SECONDS {
                    let began = Instant::now();
                    let walk = Walk::of(
                        &system.roots(),
                        mounts,
                        Some(least),
                        f64::MAX,
                        MAX_ENTRIES.into(),
                    );
                    known = InMemory { used, parts: walk.map(|it| it.bytes).unwrap_or_default() };
                    add_deleted(&mut known.parts, mountpoint, &open_on(&system));
                    self.spent_seconds += began.elapsed().as_secs_f64();
                }
            }
            self.in_memory.insert(mountpoint.to_owned(), known);
        }
    }
}

fn add_deleted(parts: &mut Parts, mountpoint: &str, open: &[OpenFile]) {
    for file in open.iter().filter(|it| it.is_deleted) {
        add_file(parts, mountpoint, &file.path, file.bytes);
    }
}

/// The files that are open, and the large ones that were, for as long as they keep their names.
fn known_files(disk: &Disk, open: &[OpenFile], system: &FileSystem<'_>, mounts: &Mounts) -> Parts {
    let own = system.first();
    let is_here = |path: &&str| {
        mounts.holding(Path::new(path)).is_some_and(|it| it.info.majmin == own.info.majmin)
    };
    let open = open.iter().filter(|it| !it.is_deleted).map(|it| it.path.as_str());
    let paths: BTreeSet<&str> = disk.known_files().filter(is_here).chain(open).collect();
    let mut parts = Parts::new();
    for path in paths {
        let bytes = fs::symlink_metadata(path).map_or(0.0, |it| allocated(&it));
        add_file(&mut parts, own.path, path, bytes);
    }
    parts
}
