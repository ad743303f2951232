//! The disks of one node process: two in-memory files that lose power together.

use crate::tests::disk::{Op, Xorshift};
use redb::StorageBackend;
use std::{
    collections::VecDeque,
    io,
    sync::{Arc, Mutex},
};
use watchkeep_base::shutdown::Shutdown;

/// How many of its latest syncs a lying disk has not really written.
const FAKED_SYNCS: usize = 8;

/// How a node process ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    /// The process is killed: all its writes survive, synced or not.
    Killed,
    /// Power is lost: any part of the unsynced data may survive.
    PowerCut,
}

/// The power supply of both disks.
#[derive(Debug, Clone)]
pub(super) struct Power(Arc<Supply>);

#[derive(Debug)]
struct Supply {
    off: Shutdown,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Operations left until a scheduled power cut.
    ops_until_cut: Option<u64>,
    full: bool,
}

impl Power {
    pub(super) fn on() -> Self {
        Self(Arc::new(Supply { off: Shutdown::new(), state: Mutex::default() }))
    }

    pub(super) fn is_off(&self) -> bool {
        self.0.off.is_cancelled()
    }

    pub(super) fn cut(&self) {
        self.0.off.cancel();
    }

    /// Schedules a power cut during the `n`th operation from now.
    pub(super) fn cut_after(&self, n: u64) {
        self.0.state.lock().unwrap().ops_until_cut = Some(n);
    }

    /// From now on nothing can be written.
    pub(super) fn fill(&self) {
        self.0.state.lock().unwrap().full = true;
    }

    pub(super) fn was_full(&self) -> bool {
        self.0.state.lock().unwrap().full
    }

    pub(super) async fn gone(&self) {
        self.0.off.cancelled().await;
    }

    fn check(&self) -> io::Result<()> {
        if self.is_off() { Err(io::Error::other("the power is gone")) } else { Ok(()) }
    }

    /// Accounts for one writing operation, and fails if the disk is full or the power is off.
    fn count_write(&self) -> io::Result<()> {
        self.check()?;
        let mut state = self.0.state.lock().unwrap();
        if state.full {
            return Err(io::Error::new(io::ErrorKind::StorageFull, "the disk is full"));
        }
        if let Some(left) = &mut state.ops_until_cut {
            *left = left.saturating_sub(1);
            if *left == 0 {
                drop(state);
                self.cut();
                return self.check();
            }
        }
        Ok(())
    }
}

/// One file.
#[derive(Debug, Clone)]
pub(super) struct Disk {
    power: Power,
    content: Arc<Mutex<Content>>,
}

#[derive(Debug)]
struct Content {
    /// As the process sees it.
    current: Vec<u8>,
    /// As of the last sync.
    synced: Vec<u8>,
    unsynced: Vec<Op>,
    /// A lying disk's volatile cache, with one element per sync.
    cached: VecDeque<Vec<Op>>,
    lies: bool,
}

impl Disk {
    pub(super) fn with(data: Vec<u8>, power: &Power, lies: bool) -> Self {
        let current = data.clone();
        let unsynced = Vec::new();
        let cached = VecDeque::new();
        let content = Content { current, synced: data, unsynced, cached, lies };
        Self { power: power.clone(), content: Arc::new(Mutex::new(content)) }
    }

    /// The file's content after the process has ended.
    pub(super) fn content_after(&self, end: End, rng: &mut Xorshift) -> Vec<u8> {
        let content = self.content.lock().unwrap();
        if end == End::Killed {
            return content.current.clone();
        }
        let mut data = content.synced.clone();
        if content.lies {
            return data;
        }
        for op in &content.unsynced {
            op.perform_unsynced(&mut data, rng);
        }
        data
    }

    fn change(&self, op: Op) -> io::Result<()> {
        let result = self.power.count_write();
        let mut content = self.content.lock().unwrap();
        if result.is_ok() {
            op.perform(&mut content.current);
        }
        // The operation during which the power failed may have reached the disk too.
        if result.is_ok() || self.power.is_off() {
            content.unsynced.push(op);
        }
        result
    }
}

impl StorageBackend for Disk {
    fn len(&self) -> io::Result<u64> {
        self.power.check()?;
        Ok(self.content.lock().unwrap().current.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.power.check()?;
        let content = self.content.lock().unwrap();
        let offset = usize::try_from(offset).unwrap();
        let bytes = content.current.get(offset..offset + out.len());
        out.copy_from_slice(bytes.ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.change(Op::SetLen(usize::try_from(len).unwrap()))
    }

    fn sync_data(&self) -> io::Result<()> {
        self.power.count_write()?;
        let mut content = self.content.lock().unwrap();
        let Content { synced, unsynced, cached, lies, .. } = &mut *content;
        cached.push_back(std::mem::take(unsynced));
        let held = if *lies { FAKED_SYNCS } else { 0 };
        while cached.len() > held {
            for op in cached.pop_front().into_iter().flatten() {
                op.perform(synced);
            }
        }
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.change(Op::Write(usize::try_from(offset).unwrap(), data.to_vec()))
    }
}
