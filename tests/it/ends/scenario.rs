//! The terms in which the table is written. Times are seconds from the event.

use std::ops::Range;

/// Between scrapes, pushes and evaluations, unless a scenario says otherwise.
pub const INTERVAL: u32 = 3;
/// Further from the event than any run reaches.
pub const EVER: i32 = 9_999;

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Outcome {
    #[default]
    Open,
    Recovered,
    /// Recovered, without the wait for a lost series.
    AtOnce,
    Gone,
    Unmatched,
    Removed,
    Paused,
}

impl Outcome {
    /// An end as the history names it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Recovered | Self::AtOnce => "recovered",
            Self::Gone => "gone",
            Self::Unmatched => "unmatched",
            Self::Removed => "removed",
            Self::Paused => "paused",
        }
    }
}

/// A series before the event and after it.
#[derive(Clone, Copy)]
pub enum Values {
    Is(i64),
    Steps(i64, i64),
    Vanishes(i64),
    Appears(i64),
    /// By so much in a second.
    Grows(i64, i64),
    /// It grows until the event, and then has a fixed value or none.
    GrowsThen(i64, Option<i64>),
}

impl Values {
    /// `age` is the seconds since the sources started.
    pub fn at(self, second: f64, age: f64) -> Option<f64> {
        let (before, after) = match self {
            Self::Is(value) => (Some(value as f64), Some(value as f64)),
            Self::Steps(from, to) => (Some(from as f64), Some(to as f64)),
            Self::Vanishes(value) => (Some(value as f64), None),
            Self::Appears(value) => (None, Some(value as f64)),
            Self::Grows(from, to) => {
                (Some(from as f64 * age), Some(from as f64 * (age - second) + to as f64 * second))
            }
            Self::GrowsThen(rate, value) => (Some(rate as f64 * age), value.map(|it| it as f64)),
        };
        // Rounding errors would make a counter that stands still go back, which counts as a reset.
        (if second < 0.0 { before } else { after }).map(|it| (it * 1e3).round() / 1e3)
    }
}

/// How series reach Prometheus.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Via {
    #[default]
    Scrape,
    Federation,
    Pushgateway,
    Sender,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Declared {
    #[default]
    Always,
    UntilEvent,
    FromEvent,
}

/// A target, a relay or a sender.
#[derive(Clone, Default)]
pub struct Source {
    /// Each is a name, and at most one label: `x queue=a`.
    pub series: Vec<(&'static str, Values)>,
    pub via: Via,
    pub declared: Declared,
    pub interval: u32,
    pub down: Range<i32>,
    /// While it is down, scrapes time out.
    pub hangs: bool,
    /// Its samples land after an evaluation that is later than their timestamp.
    pub is_slow: bool,
    pub is_in_other_project: bool,
    /// From the event on.
    pub is_paused: bool,
}

pub fn has(series: &'static str, values: Values) -> Source {
    Source { series: vec![(series, values)], interval: INTERVAL, ..Source::default() }
}

impl Source {
    pub fn and(mut self, series: &'static str, values: Values) -> Self {
        self.series.push((series, values));
        self
    }

    pub fn via(self, via: Via) -> Self {
        Self { via, ..self }
    }

    pub fn every(self, interval: u32) -> Self {
        Self { interval, ..self }
    }

    pub fn down(self, down: Range<i32>) -> Self {
        Self { down, ..self }
    }

    pub fn dies(self) -> Self {
        self.down(0..EVER)
    }

    pub fn hangs(self) -> Self {
        Self { hangs: true, ..self.dies() }
    }

    pub fn slow(self) -> Self {
        Self { is_slow: true, ..self }
    }

    pub fn deleted(self) -> Self {
        Self { declared: Declared::UntilEvent, ..self }
    }

    pub fn paused(self) -> Self {
        Self { is_paused: true, ..self }
    }

    pub fn added(self) -> Self {
        Self { declared: Declared::FromEvent, ..self }
    }

    pub fn in_other_project(self) -> Self {
        Self { is_in_other_project: true, ..self }
    }
}

/// A rule that fires, its sources, and what should become of the firing after the event.
#[derive(Default)]
pub struct Scenario {
    /// Also that of its project and its rule group.
    pub name: &'static str,
    pub expression: &'static str,
    pub sources: Vec<Source>,
    pub right: Outcome,
    /// A wrong outcome that is a known limit.
    pub accepted: Option<Outcome>,
    pub not_before: i32,
    /// Further fields of the rule.
    pub fields: Vec<(&'static str, &'static str)>,
    pub query_offset: Option<&'static str>,
    /// Name and template of a label that the rule sets, and its value in the firing that is judged.
    pub label: Option<[&'static str; 3]>,
    /// The expression of a second rule with the same name, and another value of that label.
    pub namesake: Option<&'static str>,
    /// Name, expression and interval of each recording rule. They are one group, with the interval of the first.
    pub recordings: Vec<(&'static str, &'static str, u32)>,
    pub threshold: Option<i32>,
    pub is_shared: bool,
}

pub fn row<const N: usize>(
    name: &'static str,
    expression: &'static str,
    right: Outcome,
    sources: [Source; N],
) -> Scenario {
    Scenario { name, expression, right, sources: sources.into(), ..Scenario::default() }
}

impl Scenario {
    pub fn accept(self, outcome: Outcome) -> Self {
        Self { accepted: Some(outcome), ..self }
    }

    pub fn not_before(self, not_before: i32) -> Self {
        Self { not_before, ..self }
    }

    pub fn with(mut self, field: &'static str, value: &'static str) -> Self {
        self.fields.push((field, value));
        self
    }

    pub fn query_offset(self, offset: &'static str) -> Self {
        Self { query_offset: Some(offset), ..self }
    }

    pub fn label(self, name: &'static str, template: &'static str, judged: &'static str) -> Self {
        Self { label: Some([name, template, judged]), ..self }
    }

    pub fn namesake(self, expression: &'static str) -> Self {
        Self { namesake: Some(expression), ..self.label("slo", "checkout", "checkout") }
    }

    pub fn record(mut self, name: &'static str, expression: &'static str, interval: u32) -> Self {
        self.recordings.push((name, expression, interval));
        self
    }

    pub fn threshold(self, value: i32) -> Self {
        Self { threshold: Some(value), ..self }
    }

    pub fn shared(self) -> Self {
        Self { is_shared: true, ..self }
    }

    /// Each with the name of its object, which is also its instance.
    pub fn named_sources(&self) -> impl Iterator<Item = (String, &Source)> {
        self.sources
            .iter()
            .enumerate()
            .map(move |(n, source)| (format!("{}-{n}", self.name), source))
    }
}
