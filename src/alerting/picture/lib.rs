//! Draws graphs for messages: series over time, with an alert's threshold and the time when it fired. A server has no
//! browser, so we draw them ourselves, as small PNG images that are legible on a phone in light and dark themes. No I/O.
//!
//! A picture has no words to translate: only digits, units and label values. The message says the rest.

mod canvas;
mod clock;
mod font;
mod names;
mod scale;

pub use clock::Zone;
pub use scale::Unit;

use canvas::{Canvas, HEIGHT, Ink, Point, WIDTH};
use scale::Scale;
use std::{collections::BTreeMap, io};

/// The most series that can be told apart by their colours.
pub const MAX_SERIES: usize = Ink::SERIES.len();

/// Only this many of the latest points of a series are drawn; there are no pixels for more.
const MAX_POINTS: usize = 1_000;
/// This and the following sizes are in pixels.
const MARGIN: f64 = 16.0;
/// Between the axes and their labels.
const PADDING: f64 = 12.0;
/// The height of a row of the legend, which has two columns.
const LEGEND_ROW: f64 = 40.0;
/// The length of a colour sample in the legend.
const SAMPLE: f64 = 36.0;
/// Line widths.
const THIN: f64 = 2.0;
const MEDIUM: f64 = 3.0;
const THICK: f64 = 4.0;
/// A dash and the gap after it.
const DASH: [f64; 2] = [16.0, 12.0];

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Chart {
    /// The most relevant first. Beyond [`MAX_SERIES`], the rest are only counted.
    pub series: Vec<Series>,
    /// The number of further series that are not in `series`.
    pub more: usize,
    /// Unix seconds, like all times here.
    pub from_s: f64,
    pub to_s: f64,
    /// Points that are further apart than this are not joined.
    pub max_gap_s: f64,
    pub unit: Unit,
    /// The value at which the alert fires.
    pub threshold: Option<f64>,
    /// When the alert fired.
    pub fired_s: Option<f64>,
}

/// One line.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Series {
    /// The legend shows the labels that differ between series.
    pub labels: BTreeMap<String, String>,
    /// Times and values, in order.
    pub points: Vec<(f64, f64)>,
}

/// The plot area.
struct Area {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

/// Draws the chart as a PNG of fixed size.
pub fn draw(chart: &Chart, zone: Zone) -> io::Result<Vec<u8>> {
    let all = chart.series.len().saturating_add(chart.more);
    // The count of omitted series takes one entry of the legend.
    let n_shown = if all > MAX_SERIES { MAX_SERIES - 1 } else { MAX_SERIES };
    let shown: Vec<(&Series, Ink)> = chart.series.iter().zip(Ink::SERIES).take(n_shown).collect();
    let values = shown.iter().flat_map(|(series, _)| chart.points(series)).map(|(_, value)| value);
    let threshold = chart.threshold.filter(|value| value.is_finite());
    let scale = Scale::around(values.chain(threshold), chart.unit);
    let legend = legend(&shown, all);
    let mut canvas = Canvas::new();
    let area = Area::beside(&scale, threshold, zone, legend.len());
    area.axes(&mut canvas, chart, &scale, threshold, zone);
    for (series, ink) in &shown {
        let mut last: Option<(f64, Point)> = None;
        for (at, value) in chart.points(series) {
            let point = area.point(chart, &scale, at, value);
            let before = last.filter(|(before, _)| at - before <= chart.max_gap_s);
            // An isolated point becomes a dot.
            canvas.line(before.map_or(point, |(_, before)| before), point, THICK, *ink);
            last = Some((at, point));
        }
    }
    area.draw_legend(&mut canvas, &legend);
    canvas.png()
}

/// The entries of the legend; none for a single series.
fn legend(shown: &[(&Series, Ink)], all: usize) -> Vec<(String, Ink)> {
    if all < 2 {
        return Vec::new();
    }
    let labels: Vec<_> = shown.iter().map(|(series, _)| &series.labels).collect();
    let names = names::differing(&labels).into_iter().zip(shown);
    let mut legend: Vec<(String, Ink)> = names.map(|(name, (_, ink))| (name, *ink)).collect();
    if all > shown.len() {
        legend.push((format!("+{}", all - shown.len()), Ink::TEXT));
    }
    legend
}

impl Chart {
    /// The finite points of a series within the time span.
    fn points(&self, series: &Series) -> impl Iterator<Item = (f64, f64)> {
        let latest = series.points.len().saturating_sub(MAX_POINTS);
        let is_within = move |at: f64| self.from_s <= at && at <= self.to_s;
        let points = series.points[latest..].iter().copied();
        points.filter(move |(at, value)| is_within(*at) && value.is_finite())
    }
}

impl Area {
    /// The area that is left beside the axis labels and a legend of `n_names` entries.
    fn beside(scale: &Scale, threshold: Option<f64>, zone: Zone, n_names: usize) -> Self {
        let written = scale.ticks().chain(threshold).map(|value| scale.write(value));
        let widths = written.chain([zone.name()]).map(|text| font::width(&text));
        let width = length(WIDTH);
        let height = length(HEIGHT);
        let below = PADDING + font::HEIGHT + length(n_names.div_ceil(2)) * LEGEND_ROW;
        Self {
            left: MARGIN + widths.fold(0.0, f64::max).min(width / 3.0) + PADDING,
            right: width - MARGIN,
            top: MARGIN + font::HEIGHT + PADDING,
            bottom: height - MARGIN - below,
        }
    }

    fn point(&self, chart: &Chart, scale: &Scale, at: f64, value: f64) -> Point {
        let fraction = ((at - chart.from_s) / (chart.to_s - chart.from_s).max(1.0)).clamp(0.0, 1.0);
        let x = self.left + fraction * (self.right - self.left);
        Point { x, y: self.bottom - scale.position(value) * (self.bottom - self.top) }
    }

    fn axes(
        &self,
        canvas: &mut Canvas,
        chart: &Chart,
        scale: &Scale,
        threshold: Option<f64>,
        zone: Zone,
    ) {
        let from = chart.from_s;
        let to = chart.to_s;
        let height = |value: f64| self.point(chart, scale, from, value).y.round();
        let limit = threshold.map(height);
        for tick in scale.ticks() {
            let y = height(tick);
            self.horizontal_line(canvas, y, Ink::GRID);
            // Leave room for the label of the threshold.
            if limit.is_none_or(|limit| (limit - y).abs() > font::HEIGHT + 4.0) {
                self.value_label(canvas, &scale.write(tick), y, Ink::TEXT);
            }
        }
        let base = self.bottom + PADDING + font::HEIGHT;
        font::write(canvas, &zone.name(), MARGIN, base, Ink::TEXT);
        let free = MARGIN + font::width(&zone.name()) + PADDING;
        for tick in clock::ticks(from, to, zone) {
            let x = self.point(chart, scale, tick, scale.low).x.round();
            self.vertical_line(canvas, x, THIN, Ink::GRID);
            let time = clock::time(tick, zone);
            let half = font::width(&time) / 2.0;
            if x - half > free && x + half < length(WIDTH) {
                font::write(canvas, &time, x - half, base, Ink::TEXT);
            }
        }
        if let (Some(y), Some(value)) = (limit, threshold) {
            self.dashes(canvas, y);
            self.value_label(canvas, &scale.write(value), y, Ink::ALARM);
        }
        if let Some(fired) = chart.fired_s.filter(|at| from <= *at && *at <= to) {
            let x = self.point(chart, scale, fired, scale.low).x.round() + 0.5;
            self.vertical_line(canvas, x, MEDIUM, Ink::ALARM);
            let time = clock::time(fired, zone);
            let width = font::width(&time);
            let left = (x - width / 2.0).clamp(self.left, self.right - width);
            font::write(canvas, &time, left, self.top - PADDING, Ink::ALARM);
        }
    }

    fn horizontal_line(&self, canvas: &mut Canvas, y: f64, ink: Ink) {
        canvas.line(Point { x: self.left, y }, Point { x: self.right, y }, THIN, ink);
    }

    fn vertical_line(&self, canvas: &mut Canvas, x: f64, width: f64, ink: Ink) {
        canvas.line(Point { x, y: self.top }, Point { x, y: self.bottom }, width, ink);
    }

    fn dashes(&self, canvas: &mut Canvas, y: f64) {
        let y = y + 0.5;
        let [dash, gap] = DASH;
        let mut x = self.left;
        while x + dash < self.right {
            canvas.line(Point { x, y }, Point { x: x + dash, y }, MEDIUM, Ink::ALARM);
            x += dash + gap;
        }
    }

    /// Draws a label left of the value axis, centred on `y`.
    fn value_label(&self, canvas: &mut Canvas, text: &str, y: f64, ink: Ink) {
        let left = self.left - PADDING - font::width(text);
        font::write(canvas, text, left, y + font::HEIGHT / 2.0, ink);
    }

    /// Draws the legend at the bottom.
    fn draw_legend(&self, canvas: &mut Canvas, legend: &[(String, Ink)]) {
        let column = (length(WIDTH) - 2.0 * MARGIN) / 2.0;
        for (n, (name, ink)) in legend.iter().enumerate() {
            let x = MARGIN + length(n % 2) * column;
            let base = self.bottom + PADDING + font::HEIGHT + length(n / 2 + 1) * LEGEND_ROW;
            let y = base - font::HEIGHT / 2.0;
            let text = x + SAMPLE + PADDING;
            if *ink != Ink::TEXT {
                canvas.line(
                    Point { x: x + THICK, y },
                    Point { x: x + SAMPLE, y },
                    2.0 * THICK,
                    *ink,
                );
            }
            let name = font::fitted(name, column - SAMPLE - 3.0 * PADDING);
            font::write(canvas, &name, text, base, Ink::TEXT);
        }
    }
}

/// Converts a size or a count.
#[expect(clippy::cast_precision_loss, reason = "there are few")]
const fn length(n: usize) -> f64 {
    n as f64
}

#[cfg(any(test, feature = "test-util"))]
pub mod testing;
#[cfg(test)]
mod tests;
