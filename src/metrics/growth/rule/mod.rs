//! Decides what to report. Pure. Times are seconds since 1970.

pub(crate) mod cpu;
pub(crate) mod disk;
pub(crate) mod kills;
pub(crate) mod ladder;
pub(crate) mod life;
pub(crate) mod memory;
pub(crate) mod sample;
pub(crate) mod starts;
#[cfg(test)]
mod tests;

pub(crate) const MINUTE: f64 = 60.0;
pub(crate) const HOUR: f64 = 60.0 * MINUTE;
pub(crate) const DAY: f64 = 24.0 * HOUR;
