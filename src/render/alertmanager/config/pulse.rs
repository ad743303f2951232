//! How often Alertmanager says again what fires. When people are told again is the notifier's
//! business, alert by alert: Alertmanager has one clock for a whole group, starts it anew with each
//! change in the group, and forgets it with its data (`--data.retention`, 120 h). So it speaks a
//! good deal more often than people are told, and the notifier misses no moment by much.

use crate::routing::Timing;
use watchkeep_model::duration::duration_ms;

/// It speaks this many times between two repeats.
const PARTS: u64 = 12;
/// But at least so often.
const RAREST_MS: u64 = 600_000;

/// `repeat_interval` of a branch with this timing, which has everything that is inherited.
pub(super) fn interval(timing: &Timing) -> Option<String> {
    let declared = timing.repeat_interval.as_ref()?;
    let Some(repeat) = duration_ms(declared) else { return Some(declared.clone()) };
    let group = timing.group_interval.as_deref().and_then(duration_ms).unwrap_or(0);
    let pulse = (repeat / PARTS).clamp(1_000, RAREST_MS).max(group);
    Some(if pulse < repeat { in_words(pulse) } else { declared.clone() })
}

fn in_words(ms: u64) -> String {
    match ms / 1_000 {
        seconds if seconds % 60 == 0 => format!("{}m", seconds / 60),
        seconds => format!("{seconds}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_speaks_more_often_than_people_are_told_and_not_more_often_than_it_looks() {
        for (group, repeat, wanted) in [
            ("1m", "4h", "10m"),
            ("1m", "30d", "10m"),
            ("1m", "1h", "5m"),
            ("1m", "5m", "1m"),
            ("7s", "5m", "25s"),
            ("30m", "12h", "30m"),
            ("5m", "2m", "2m"),
        ] {
            let timing = Timing {
                group_interval: Some(group.to_owned()),
                repeat_interval: Some(repeat.to_owned()),
                ..Timing::default()
            };
            assert_eq!(interval(&timing).as_deref(), Some(wanted), "{group} {repeat}");
        }
        assert_eq!(interval(&Timing::default()), None);
    }
}
