//! The picture of a graph, for messages: series over a span of time, with the value at which an alert fires
//! and when it did. Drawn here, since a server has no browser; PNG, small, and to be read on a phone, on
//! light and dark ground. Pure.
//!
//! It speaks no language: digits, units and what tells the series apart. All else is said beside it.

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

/// Series that can be told apart by their colours.
pub const MOST: usize = Ink::SERIES.len();

/// Points of a series that are drawn, the latest: there are no more pixels.
const POINTS: usize = 1_000;
/// Around everything, in pixels like all that follows.
const MARGIN: f64 = 16.0;
/// Between the axes and what is written beside them.
const APART: f64 = 12.0;
/// Of the legend, which has two columns.
const ROW: f64 = 40.0;
/// Shows the colour of a series.
const SAMPLE: f64 = 36.0;
/// Of lines.
const THIN: f64 = 2.0;
const MARK: f64 = 3.0;
const THICK: f64 = 4.0;
/// A dash and the gap after it.
const DASH: [f64; 2] = [16.0, 12.0];

/// What is drawn.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Chart {
    /// The most telling first: of more than [`MOST`] the rest is counted.
    pub series: Vec<Series>,
    /// Further ones that are not among them.
    pub more: usize,
    /// Unix seconds, as all times here.
    pub from_s: f64,
    /// Where it ends.
    pub to_s: f64,
    /// Between points that are farther apart there is a gap.
    pub joined_s: f64,
    /// What the values are.
    pub unit: Unit,
    /// The value at which the alert fires.
    pub threshold: Option<f64>,
    /// When it did.
    pub fired_s: Option<f64>,
}

/// One line.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Series {
    /// Those that others have not tell it from them.
    pub labels: BTreeMap<String, String>,
    /// Times and values, in order.
    pub points: Vec<(f64, f64)>,
}

/// Where the lines are.
struct Area {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

/// Draws it, as PNG.
///
/// # Errors
/// There is no room for the image: it is always of the same size.
pub fn draw(chart: &Chart, zone: Zone) -> io::Result<Vec<u8>> {
    let all = chart.series.len().saturating_add(chart.more);
    // Where some have to be counted, that takes the place of one.
    let n_shown = if all > MOST { MOST - 1 } else { MOST };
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
            let before = last.filter(|(before, _)| at - before <= chart.joined_s);
            // What stands alone is a dot.
            canvas.line(before.map_or(point, |(_, before)| before), point, THICK, *ink);
            last = Some((at, point));
        }
    }
    area.names(&mut canvas, &legend);
    canvas.png()
}

/// What there is to say of the series, if they have to be told apart.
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
    /// Those of a series that can be drawn.
    fn points(&self, series: &Series) -> impl Iterator<Item = (f64, f64)> {
        let latest = series.points.len().saturating_sub(POINTS);
        let is_within = move |at: f64| self.from_s <= at && at <= self.to_s;
        let points = series.points[latest..].iter().copied();
        points.filter(move |(at, value)| is_within(*at) && value.is_finite())
    }
}

impl Area {
    /// What the axes and a legend of so many names leave.
    fn beside(scale: &Scale, threshold: Option<f64>, zone: Zone, n_names: usize) -> Self {
        let written = scale.marks().chain(threshold).map(|value| scale.write(value));
        let widths = written.chain([zone.name()]).map(|text| font::width(&text));
        let (width, height) = (length(WIDTH), length(HEIGHT));
        let below = APART + font::HEIGHT + length(n_names.div_ceil(2)) * ROW;
        Self {
            left: MARGIN + widths.fold(0.0, f64::max).min(width / 3.0) + APART,
            right: width - MARGIN,
            top: MARGIN + font::HEIGHT + APART,
            bottom: height - MARGIN - below,
        }
    }

    fn point(&self, chart: &Chart, scale: &Scale, at: f64, value: f64) -> Point {
        let way = ((at - chart.from_s) / (chart.to_s - chart.from_s).max(1.0)).clamp(0.0, 1.0);
        let x = self.left + way * (self.right - self.left);
        Point { x, y: self.bottom - scale.place(value) * (self.bottom - self.top) }
    }

    fn axes(
        &self,
        canvas: &mut Canvas,
        chart: &Chart,
        scale: &Scale,
        threshold: Option<f64>,
        zone: Zone,
    ) {
        let (from, to) = (chart.from_s, chart.to_s);
        let height = |value: f64| self.point(chart, scale, from, value).y.round();
        let limit = threshold.map(height);
        for mark in scale.marks() {
            let y = height(mark);
            self.across(canvas, y, Ink::GRID);
            // The threshold says its own value.
            if limit.is_none_or(|limit| (limit - y).abs() > font::HEIGHT + 4.0) {
                self.beside_axis(canvas, &scale.write(mark), y, Ink::TEXT);
            }
        }
        let base = self.bottom + APART + font::HEIGHT;
        font::write(canvas, &zone.name(), MARGIN, base, Ink::TEXT);
        let free = MARGIN + font::width(&zone.name()) + APART;
        for mark in clock::marks(from, to, zone) {
            let x = self.point(chart, scale, mark, scale.low).x.round();
            self.upright(canvas, x, THIN, Ink::GRID);
            let time = clock::time(mark, zone);
            let half = font::width(&time) / 2.0;
            if x - half > free && x + half < length(WIDTH) {
                font::write(canvas, &time, x - half, base, Ink::TEXT);
            }
        }
        if let (Some(y), Some(value)) = (limit, threshold) {
            self.dashes(canvas, y);
            self.beside_axis(canvas, &scale.write(value), y, Ink::ALARM);
        }
        if let Some(fired) = chart.fired_s.filter(|at| from <= *at && *at <= to) {
            let x = self.point(chart, scale, fired, scale.low).x.round() + 0.5;
            self.upright(canvas, x, MARK, Ink::ALARM);
            let time = clock::time(fired, zone);
            let width = font::width(&time);
            let left = (x - width / 2.0).clamp(self.left, self.right - width);
            font::write(canvas, &time, left, self.top - APART, Ink::ALARM);
        }
    }

    fn across(&self, canvas: &mut Canvas, y: f64, ink: Ink) {
        canvas.line(Point { x: self.left, y }, Point { x: self.right, y }, THIN, ink);
    }

    fn upright(&self, canvas: &mut Canvas, x: f64, width: f64, ink: Ink) {
        canvas.line(Point { x, y: self.top }, Point { x, y: self.bottom }, width, ink);
    }

    fn dashes(&self, canvas: &mut Canvas, y: f64) {
        let (y, [dash, gap]) = (y + 0.5, DASH);
        let mut x = self.left;
        while x + dash < self.right {
            canvas.line(Point { x, y }, Point { x: x + dash, y }, MARK, Ink::ALARM);
            x += dash + gap;
        }
    }

    /// Left of the axis of values, in the middle of `y`.
    fn beside_axis(&self, canvas: &mut Canvas, text: &str, y: f64, ink: Ink) {
        let left = self.left - APART - font::width(text);
        font::write(canvas, text, left, y + font::HEIGHT / 2.0, ink);
    }

    /// The legend, below all else.
    fn names(&self, canvas: &mut Canvas, legend: &[(String, Ink)]) {
        let column = (length(WIDTH) - 2.0 * MARGIN) / 2.0;
        for (n, (name, ink)) in legend.iter().enumerate() {
            let x = MARGIN + length(n % 2) * column;
            let base = self.bottom + APART + font::HEIGHT + length(n / 2 + 1) * ROW;
            let y = base - font::HEIGHT / 2.0;
            let text = x + SAMPLE + APART;
            if *ink != Ink::TEXT {
                canvas.line(
                    Point { x: x + THICK, y },
                    Point { x: x + SAMPLE, y },
                    2.0 * THICK,
                    *ink,
                );
            }
            let name = font::fitted(name, column - SAMPLE - 3.0 * APART);
            font::write(canvas, &name, text, base, Ink::TEXT);
        }
    }
}

/// Of pixels, or of what is counted here.
#[expect(clippy::cast_precision_loss, reason = "there are few")]
const fn length(n: usize) -> f64 {
    n as f64
}

#[cfg(any(test, feature = "test-util"))]
pub mod testing;
#[cfg(test)]
mod tests;
