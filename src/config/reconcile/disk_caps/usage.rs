//! Decides the cap of one Prometheus from what it holds and what is free. Pure.

use watchkeep_render::DiskCap;

pub(super) const MIB: u64 = 1 << 20;
pub(super) const DAY_MS: u64 = 86_400_000;
/// The write-ahead log alone may need this much.
const MIN_ROOM: u64 = 512 * MIB;

/// Sizes are in bytes.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Usage {
    /// Its limit on a disk without other files.
    pub(super) share: u64,
    /// Its part of the free space.
    pub(super) free: u64,
    pub(super) held: u64,
    /// The part of `held` that is in blocks.
    pub(super) in_blocks: u64,
    /// The time that the blocks cover.
    pub(super) covered_ms: u64,
}

impl Usage {
    /// What it may grow to, which its own growth does not change. A fifth is left for compactions, which copy blocks.
    fn room(&self) -> u64 {
        ((self.held + self.free) / 5 * 4).max(MIN_ROOM)
    }

    /// The cap that follows `current`. A change restarts a Prometheus before 3.11, so there is no cap until half of the
    /// room is used, and it moves in steps of at least a tenth.
    pub(super) fn cap(&self, current: Option<DiskCap>) -> Option<DiskCap> {
        let room = self.room();
        let is_reached = |bytes: u64| self.held >= bytes / 10 * 9;
        let current =
            current.map(|it| DiskCap { was_reached: it.was_reached || is_reached(it.bytes), ..it });
        // A cap that was reached is never lowered. A runaway log would otherwise take the space of each deleted block,
        // until the history is gone.
        let fits = |it: &DiskCap| it.bytes >= room / 3 * 2 && (it.bytes <= room || it.was_reached);
        let is_needed = room < self.share && self.held >= room / 2;
        let bytes = (room / 10 * 9).max(self.held);
        let new = DiskCap { bytes, was_reached: is_reached(bytes) };
        current.filter(fits).or(is_needed.then_some(new))
    }

    /// The time that will fit, if free space is what limits it. It takes a day of blocks to know the rate.
    pub(super) fn fitting_ms(&self, cap: Option<u64>) -> Option<u64> {
        let limit = cap.unwrap_or(self.room() / 10 * 9);
        if cap.unwrap_or(self.room()) >= self.share || self.covered_ms < DAY_MS {
            return None;
        }
        let for_blocks = limit.saturating_sub(self.held - self.in_blocks);
        let scaled = u128::from(for_blocks) * u128::from(self.covered_ms);
        u64::try_from(scaled.checked_div(self.in_blocks.into())?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn usage(held: u64, free: u64) -> Usage {
        Usage { share: 60_000 * MIB, held: held * MIB, free: free * MIB, ..Usage::default() }
    }

    #[test]
    fn the_cap_moves_in_steps_and_is_never_set_below_what_is_held() {
        for (case, held, free, current, expected) in [
            ("a disk of its own", 55_000, 40_000, None, None),
            ("new, on a full disk", 10, 0, None, None),
            ("far from its room", 1_000, 9_000, None, None),
            ("half of its room", 4_000, 6_000, None, Some(7_200)),
            ("others grow a little", 4_000, 5_200, Some(7_200), Some(7_200)),
            ("others grow much", 4_000, 2_000, Some(7_200), Some(4_320)),
            ("others fill the disk", 6_000, 0, Some(7_200), Some(6_000)),
            ("upgraded on a full disk", 9_000, 0, None, Some(9_000)),
            ("a compaction", 9_900, 0, Some(9_000), Some(9_000)),
            ("some room was made", 7_000, 8_000, Some(7_200), Some(10_800)),
            ("much room was made", 7_000, 50_000, Some(7_200), None),
        ] {
            let cap = usage(held, free)
                .cap(current.map(|it: u64| DiskCap { bytes: it * MIB, was_reached: false }));
            assert_eq!(cap.map(|it| it.bytes / MIB), expected, "{case}");
            assert_eq!(usage(held, free).cap(cap), cap, "{case}: it stays");
        }
    }

    #[test]
    fn a_runaway_file_does_not_take_the_history() {
        let cap = usage(9_000, 0).cap(None);
        assert_eq!(usage(5_000, 0).cap(cap), cap);
    }

    #[test]
    fn a_shorter_retention_is_known_before_there_is_a_cap() {
        let two_days =
            Usage { in_blocks: 1_000 * MIB, covered_ms: 2 * DAY_MS, ..usage(1_200, 8_800) };
        assert_eq!(two_days.fitting_ms(None), Some(14 * DAY_MS));
        assert_eq!(Usage { covered_ms: DAY_MS / 2, ..two_days }.fitting_ms(None), None);
        assert_eq!(Usage { free: 90_000 * MIB, ..two_days }.fitting_ms(None), None);
    }
}
