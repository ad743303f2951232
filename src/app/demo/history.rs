//! A day of sample data in the `OpenMetrics` format, made up backwards from what each monitor reports now. Pure.

use std::{f64::consts::TAU, fmt::Write as _, ops::Range};
use watchkeep_model::label::Labels;

const DAY_SECONDS: u32 = 86_400;
/// The shortest window of a rate in the demo's graphs is 20 seconds, and needs two samples.
const FINE_STEP: u32 = 10;
const COARSE_STEP: u32 = 60;
/// Each series adds to the time that the demo takes to start.
const MAX_SERIES_PER_METRIC: usize = 3;
/// When the website was down, in minutes before the start.
const OUTAGES: [Range<u32>; 3] = [190..196, 540..565, 1_020..1_032];

/// How the past of a series is made up. `load` is between 0 and 1.
#[derive(Clone, Copy)]
enum Shape {
    /// A check that always passed.
    Up,
    /// A check that failed during the outages.
    Probe,
    Constant,
    /// The value, from today's and the load.
    Gauge(fn(f64, f64) -> f64),
    /// The increase per second, from the load.
    Counter(fn(f64) -> f64),
}

/// `None` for a series that gets no past.
fn shape(metric: &str, labels: &str) -> Option<Shape> {
    let is_external = !labels.contains(r#"device="lo""#);
    Some(match (metric, labels) {
        ("up", _) => Shape::Up,
        ("probe_success", _) => Shape::Probe,
        ("probe_duration_seconds", _) => Shape::Gauge(|now, load| now * (0.5 + load)),
        ("http_requests_total", r#"code="200",handler="/cart""#) => {
            Shape::Counter(|load| load.mul_add(10.0, 1.0))
        }
        ("http_requests_total", r#"code="200",handler="/checkout""#) => {
            Shape::Counter(|load| load.mul_add(5.0, 0.5))
        }
        ("node_cpu_seconds_total", r#"cpu="0",mode="idle""#) => {
            Shape::Counter(|load| load.mul_add(-0.6, 1.0))
        }
        ("node_cpu_seconds_total", r#"cpu="0",mode="user""#) => Shape::Counter(|load| load * 0.6),
        ("node_network_receive_bytes_total", _) if is_external => Shape::Counter(|load| load * 2e5),
        ("node_memory_MemAvailable_bytes", _) => {
            Shape::Gauge(|now, load| now * load.mul_add(-0.3, 1.0))
        }
        (
            "node_memory_MemTotal_bytes"
            | "node_filesystem_avail_bytes"
            | "node_filesystem_size_bytes"
            | "node_filesystem_readonly"
            | "node_uname_info",
            _,
        ) => Shape::Constant,
        _ => return None,
    })
}

/// Each monitor is given as the labels of its series and the text of one scrape. `now` is a Unix time in seconds.
pub(super) fn open_metrics(monitors: &[(Labels, String)], now: u64) -> String {
    let mut text = String::new();
    for ((labels, scrape), phase) in monitors.iter().zip(0_u8..) {
        let shared: Vec<_> =
            labels.iter().map(|(name, value)| format!("{name}={value:?}")).collect();
        let mut series: Vec<_> = scrape.lines().chain(["up 1"]).filter_map(parse).collect();
        series.sort_by_key(|(metric, ..)| *metric);
        let metrics = series.chunk_by(|a, b| a.0 == b.0);
        for (metric, own, shape, value) in
            metrics.flat_map(|it| it.iter().take(MAX_SERIES_PER_METRIC))
        {
            let comma = if own.is_empty() { "" } else { "," };
            let name = format!("{metric}{{{own}{comma}{}}}", shared.join(","));
            for (age, value) in past(*shape, *value, phase.into()).into_iter().rev() {
                let _ = writeln!(text, "{name} {value} {}", now - u64::from(age));
            }
        }
    }
    text + "# EOF\n"
}

/// The metric, labels, shape and value of a line that gets a past.
fn parse(line: &str) -> Option<(&str, &str, Shape, f64)> {
    let (series, value) = line.rsplit_once(' ')?;
    let (metric, labels) = series.trim_end_matches('}').split_once('{').unwrap_or((series, ""));
    Some((metric, labels, shape(metric, labels)?, value.parse().ok()?))
}

/// Ages in seconds and values, the newest first.
fn past(shape: Shape, today: f64, phase: f64) -> Vec<(u32, f64)> {
    let step = match shape {
        Shape::Up | Shape::Probe | Shape::Counter(_) => FINE_STEP,
        Shape::Constant | Shape::Gauge(_) => COARSE_STEP,
    };
    let mut value = today;
    let sample = |age: u32| {
        let load = load(age.into(), phase);
        value = match shape {
            Shape::Up | Shape::Constant => today,
            Shape::Probe => f64::from(!OUTAGES.iter().any(|it| it.contains(&(age / 60)))),
            Shape::Gauge(of) => of(today, load),
            Shape::Counter(rate) => rate(load).mul_add(-f64::from(step), value),
        };
        (age, value)
    };
    (1..=DAY_SECONDS / step).map(|n| n * step).map(sample).collect()
}

/// One wave over the day, and smaller ones on it. `phase` makes monitors differ.
fn load(age: f64, phase: f64) -> f64 {
    let waves = [(f64::from(DAY_SECONDS), 0.27), (7_900.0, 0.09), (1_130.0, 0.05), (370.0, 0.03)];
    let wave = |(period, height): (f64, f64)| (age / period).mul_add(TAU, phase).sin() * height;
    0.45 + waves.into_iter().map(wave).sum::<f64>()
}
