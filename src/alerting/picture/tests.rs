//! Any data from Prometheus gives a valid picture.

use super::*;
use proptest::prelude::*;
use std::{
    f64::consts::PI,
    path::PathBuf,
    time::{Duration, Instant},
};
use watchkeep_base::atomic_file;

const UTC: Zone = Zone { offset_min: 0 };
const CHINA: Zone = Zone { offset_min: 480 };
/// 2023-11-14 22:13:20 UTC
const NOW: f64 = 1_700_000_000.0;
const ALARM: [u8; 3] = [0xe0, 0x31, 0x31];

/// A point every 15 seconds of the last hour, except where `value` returns `None`.
fn series(name: &str, value: impl Fn(f64) -> Option<f64>) -> Series {
    let points = (0..=240).map(f64::from).filter_map(|n| Some((n, value(n / 240.0)?)));
    Series {
        labels: [("instance".to_owned(), name.to_owned())].into(),
        points: points.map(|(n, value)| (NOW - 3_600.0 + n * 15.0, value)).collect(),
    }
}

fn chart(series: Vec<Series>) -> Chart {
    Chart { series, from_s: NOW - 3_600.0, to_s: NOW, max_gap_s: 20.0, ..Chart::default() }
}

/// Sample charts to look at after changing the drawing code.
fn samples() -> Vec<(&'static str, Chart, Zone)> {
    let full = series("db-1:9100", |at| Some(0.62 + 0.34 * at.powi(2)));
    let disk = Chart {
        unit: Unit::Share,
        threshold: Some(0.9),
        fired_s: Some(NOW - 300.0),
        ..chart(vec![full])
    };
    let wave = |n: u8| {
        let name = format!("shop-web-{n:02}.example.org:9100");
        let at = f64::from(n);
        series(&name, move |x| Some(2e9 + at * 3e8 + 4e8 * (x * PI * (at + 2.0)).sin()))
    };
    let memory = Chart {
        unit: Unit::Bytes,
        more: 3,
        threshold: Some(4e9),
        ..chart((0..9).map(wave).collect())
    };
    let down = |at: f64| (!(0.3..0.5).contains(&at)).then(|| f64::from(u8::from(at < 0.8)));
    let up = Chart {
        threshold: Some(0.0),
        fired_s: Some(NOW - 600.0),
        ..chart(vec![series("10.0.1.5:9100", down), series("机器01", |_| Some(1.0))])
    };
    vec![("disk", disk, CHINA), ("memory", memory, UTC), ("up", up, UTC)]
}

/// `WATCHKEEP_PICTURES=DIR scripts/test picture` saves them to `DIR`.
#[test]
fn pictures_are_whole_and_small() {
    let folder = std::env::var_os("WATCHKEEP_PICTURES").map(PathBuf::from);
    for (name, chart, zone) in samples() {
        let png = draw(&chart, zone).unwrap();
        let image = testing::read(&png).unwrap();
        assert_eq!((image.width, image.height), (1_200, 520));
        assert!(png.len() < 60_000, "{name} has {} bytes", png.len());
        assert!(image.pixels.contains(&ALARM), "{name} shows its threshold");
        if let Some(folder) = &folder {
            atomic_file::write(&folder.join(format!("{name}.png")), &png, 0o644).unwrap();
        }
    }
}

#[test]
fn gaps_are_not_joined_and_a_single_point_is_visible() {
    let ink = [0x18, 0x64, 0xab];
    let columns = |value: fn(f64) -> Option<f64>| {
        let image = testing::read(&draw(&chart(vec![series("a", value)]), UTC).unwrap()).unwrap();
        let is_drawn = |x: &usize| image.pixels.iter().skip(*x).step_by(1_200).any(|it| *it == ink);
        (0..1_200).filter(is_drawn).count()
    };
    let whole = columns(|_| Some(1.0));
    let broken = columns(|at| (!(0.25..0.75).contains(&at)).then_some(1.0));
    let odd = columns(|at| Some(if (0.25..0.75).contains(&at) { f64::NAN } else { 1.0 }));
    assert!((whole * 45 / 100..whole * 55 / 100).contains(&broken), "{broken} of {whole}");
    assert_eq!(broken, odd);
    assert!((2..9).contains(&columns(|at| (at == 0.5).then_some(1.0))));
    assert_eq!(columns(|_| None), 0);
}

fn any_value() -> impl Strategy<Value = f64> {
    prop_oneof![prop::num::f64::ANY, -10.0..10.0_f64]
}

fn any_series() -> impl Strategy<Value = Series> {
    let at = prop_oneof![any_value(), NOW - 4_000.0..NOW + 400.0];
    let points = prop::collection::vec((at, any_value()), 0..300);
    let labels = prop::collection::btree_map("[a-c]", "\\PC{0,200}", 0..3);
    (labels, points).prop_map(|(labels, points)| Series { labels, points })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn anything_is_drawn_in_bounded_time(
        series in prop::collection::vec(any_series(), 0..12),
        (from_s, to_s) in prop_oneof![Just((NOW - 3_600.0, NOW)), (any_value(), any_value())],
        (max_gap_s, threshold, fired) in (any_value(), any_value(), any_value()),
        unit in prop::sample::select(vec![
            Unit::Number, Unit::Share, Unit::Bytes, Unit::BytesPerSecond, Unit::Seconds,
            Unit::PerSecond, Unit::Celsius,
        ]),
        more in any::<usize>(),
    ) {
        let threshold = Some(threshold);
        let fired_s = Some(fired);
        let chart = Chart { series, more, from_s, to_s, max_gap_s, unit, threshold, fired_s };
        let began = Instant::now();
        let png = draw(&chart, UTC).unwrap();
        prop_assert!(testing::read(&png).is_some());
        // A debug build, on a machine that does much else.
        prop_assert!(began.elapsed() < Duration::from_secs(60));
    }
}
