//! The value axis: from one round number to another, in a suitable unit.

/// The unit of a chart's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Unit {
    /// Unknown.
    #[default]
    Number,
    /// A ratio, shown in per cent.
    Share,
    /// Written in powers of 1,024.
    Bytes,
    BytesPerSecond,
    /// From microseconds to days.
    Seconds,
    /// A rate of anything else.
    PerSecond,
    Celsius,
}

/// The approximate number of intervals between ticks.
const INTERVALS: f64 = 5.0;
/// Smaller magnitudes count as zero and larger ones are clamped, so that arithmetic cannot overflow.
const MIN_MAGNITUDE: f64 = 1e-300;
const MAX_MAGNITUDE: f64 = 1e300;
/// Values whose relative difference is smaller count as equal.
const TOLERANCE: f64 = 1e-6;

/// An axis with its ticks.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Scale {
    pub(super) low: f64,
    pub(super) high: f64,
    step: f64,
    /// Values are divided by this for their labels.
    size: f64,
    suffix: String,
}

impl Unit {
    /// Whether the axis starts at zero, however large the values are.
    const fn is_amount(self) -> bool {
        !matches!(self, Self::Number | Self::Celsius)
    }

    /// The divisor and the suffix for the labels of an axis that goes up to `max`.
    fn divisor_and_suffix(self, max: f64) -> (f64, String) {
        let sized = |sizes: &[(f64, &str)]| {
            let fits = sizes.iter().find(|(size, _)| max >= *size).or(sizes.last());
            fits.map_or((1.0, String::new()), |(size, name)| (*size, format!(" {name}")))
        };
        let bytes = || {
            sized(&[
                (1_024_f64.powi(4), "TiB"),
                (1_024_f64.powi(3), "GiB"),
                (1_024_f64.powi(2), "MiB"),
                (1_024.0, "KiB"),
                (1.0, "B"),
            ])
        };
        match self {
            Self::Number => si_prefix(max),
            Self::Share => (0.01, " %".to_owned()),
            Self::Bytes => bytes(),
            Self::BytesPerSecond => with(bytes(), "/s"),
            Self::Seconds => sized(&[
                (86_400.0, "d"),
                (3_600.0, "h"),
                (60.0, "min"),
                (1.0, "s"),
                (1e-3, "ms"),
                (1e-6, "µs"),
            ]),
            Self::PerSecond => with(si_prefix(max), "/s"),
            Self::Celsius => with(si_prefix(max), " °C"),
        }
    }
}

/// For plain numbers: `k`, `M`, `G` and `T`, and powers of ten outside their range.
fn si_prefix(max: f64) -> (f64, String) {
    match max {
        1e-3..1e4 => (1.0, String::new()),
        1e4..1e6 => (1e3, " k".to_owned()),
        1e6..1e9 => (1e6, " M".to_owned()),
        1e9..1e12 => (1e9, " G".to_owned()),
        1e12..1e15 => (1e12, " T".to_owned()),
        _ => {
            let power = max.log10().floor();
            (10_f64.powf(power), format!("e{power}"))
        }
    }
}

fn with((size, name): (f64, String), unit: &str) -> (f64, String) {
    (size, name + unit)
}

/// The smallest of 1, 2 or 5 times a power of ten that is at least `min`.
fn round_up(min: f64) -> f64 {
    let power = 10_f64.powf(min.log10().floor());
    let mut round = [1.0, 2.0, 5.0].into_iter().map(|times| times * power);
    // Allow for rounding errors.
    round.find(|round| *round >= min * (1.0 - TOLERANCE)).unwrap_or(10.0 * power)
}

impl Scale {
    /// An axis that covers all finite `values`; from 0 to 1 if there are none.
    pub(super) fn around(values: impl Iterator<Item = f64>, unit: Unit) -> Self {
        let finite = values.filter(|value| value.is_finite()).map(clamped);
        let ends = finite.fold(None, |ends: Option<(f64, f64)>, value| {
            Some(ends.map_or((value, value), |(low, high)| (low.min(value), high.max(value))))
        });
        let (mut low, mut high) = ends.unwrap_or((0.0, 1.0));
        if low > 0.0 && (unit.is_amount() || low < high / 2.0) {
            low = 0.0;
        } else if high < 0.0 && high > low / 2.0 {
            high = 0.0;
        }
        let max = low.abs().max(high.abs());
        if max < MIN_MAGNITUDE {
            (low, high) = (0.0, 1.0);
        } else if high - low < max * TOLERANCE {
            (low, high) = (low - max / 10.0, high + max / 10.0);
        }
        let (size, suffix) = unit.divisor_and_suffix(low.abs().max(high.abs()));
        let step = round_up((high - low) / size / INTERVALS) * size;
        let low = (low / step).floor() * step;
        let high = (high / step).ceil() * step;
        Self { low, high, step, size, suffix }
    }

    /// From the lowest to the highest.
    pub(super) fn ticks(&self) -> impl Iterator<Item = f64> {
        let first = (self.low / self.step).round();
        let ticks = (0..=8_u8).map(move |n| (first + f64::from(n)) * self.step);
        ticks.take_while(move |tick| *tick < self.high + self.step / 2.0)
    }

    /// The position of a value, from 0 at the bottom to 1 at the top.
    pub(super) fn position(&self, value: f64) -> f64 {
        ((clamped(value) - self.low) / (self.high - self.low)).clamp(0.0, 1.0)
    }

    /// `1.5 GiB`
    pub(super) fn write(&self, value: f64) -> String {
        // Rounds away noise after the ninth digit; adding 0.0 turns -0 into 0.
        let short = format!("{:.8e}", clamped(value) / self.size).parse::<f64>().unwrap_or(value);
        format!("{}{}", short + 0.0, self.suffix)
    }
}

/// Clamps a value to the range that can be drawn.
fn clamped(value: f64) -> f64 {
    if value.abs() < MIN_MAGNITUDE { 0.0 } else { value.clamp(-MAX_MAGNITUDE, MAX_MAGNITUDE) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticks(values: &[f64], unit: Unit) -> String {
        let scale = Scale::around(values.iter().copied(), unit);
        scale.ticks().map(|tick| scale.write(tick)).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn ticks_are_round_in_their_unit() {
        const GIB: f64 = 1_073_741_824.0;
        for (values, unit, expected) in [
            (&[0.2, 0.97][..], Unit::Share, "0 %, 20 %, 40 %, 60 %, 80 %, 100 %"),
            (&[0.5 * GIB, 3.4 * GIB], Unit::Bytes, "0 GiB, 1 GiB, 2 GiB, 3 GiB, 4 GiB"),
            (&[90.0, 600.0], Unit::Seconds, "0 min, 2 min, 4 min, 6 min, 8 min, 10 min"),
            (&[0.0, 1.0], Unit::Number, "0, 0.2, 0.4, 0.6, 0.8, 1"),
            (&[0.1, 0.35], Unit::Number, "0, 0.1, 0.2, 0.3, 0.4"),
            (&[12_000.0], Unit::PerSecond, "0 k/s, 5 k/s, 10 k/s, 15 k/s"),
            (&[-3.0, 4.0], Unit::Celsius, "-4 °C, -2 °C, 0 °C, 2 °C, 4 °C"),
            (&[2e-9, 7e-9], Unit::Number, "0e-9, 2e-9, 4e-9, 6e-9, 8e-9"),
        ] {
            assert_eq!(ticks(values, unit), expected);
        }
    }

    #[test]
    fn an_axis_covers_any_values() {
        for values in [
            &[][..],
            &[0.0],
            &[7.0, 7.0],
            &[f64::NAN, f64::INFINITY],
            &[f64::MIN, f64::MAX],
            &[f64::MIN_POSITIVE, 5e-324],
            &[1.0, 1.0 + f64::EPSILON],
            &[-1e300, 1e-300],
        ] {
            let scale = Scale::around(values.iter().copied(), Unit::Number);
            assert!(scale.high > scale.low && scale.step > 0.0, "{values:?}: {scale:?}");
            assert!((2..=8).contains(&scale.ticks().count()), "{values:?}: {scale:?}");
            for value in values.iter().filter(|value| value.is_finite()) {
                let position = scale.position(*value);
                assert!((0.0..=1.0).contains(&position), "{value} of {scale:?}: {position}");
            }
        }
    }
}
