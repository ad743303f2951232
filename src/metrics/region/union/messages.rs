//! The messages of Thanos' Store API (`pkg/store/storepb`, `pkg/info/infopb`). Fields that are not declared here are
//! dropped on the way, on purpose: limits, projections and sharding would apply before `region` is set.

use bytes::Bytes;
use prost::{DecodeError, Message, Oneof};
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, Op},
};

pub(super) const NAME: &str = "__name__";

/// A method of the Store API.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Method {
    Series,
    LabelNames,
    LabelValues,
}

impl Method {
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Series => "Series",
            Self::LabelNames => "LabelNames",
            Self::LabelValues => "LabelValues",
        }
    }
}

/// A request for any method of the Store API.
#[derive(Debug, Clone, PartialEq)]
pub struct Call {
    pub(super) method: Method,
    /// For [`Method::LabelValues`].
    pub(super) label: String,
    pub(super) selection: SeriesRequest,
}

impl Call {
    /// `None` for an unknown method or an invalid message.
    #[must_use]
    pub fn decode(method: &str, message: &[u8]) -> Option<Self> {
        let all = [Method::Series, Method::LabelNames, Method::LabelValues];
        let method = all.into_iter().find(|it| it.as_str() == method)?;
        let select =
            |start, end, matchers| SeriesRequest { start, end, matchers, ..Default::default() };
        let (label, selection) = match method {
            Method::Series => (String::new(), SeriesRequest::decode(message).ok()?),
            Method::LabelNames => {
                let it = LabelNamesRequest::decode(message).ok()?;
                (String::new(), select(it.start, it.end, it.matchers))
            }
            Method::LabelValues => {
                let it = LabelValuesRequest::decode(message).ok()?;
                (it.label, select(it.start, it.end, it.matchers))
            }
        };
        Some(Self { method, label, selection })
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let SeriesRequest { start, end, matchers, without_labels, .. } = self.selection.clone();
        match self.method {
            Method::Series => self.selection.encode_to_vec(),
            Method::LabelNames => {
                LabelNamesRequest { start, end, matchers, without_labels }.encode_to_vec()
            }
            Method::LabelValues => {
                let label = self.label.clone();
                LabelValuesRequest { label, start, end, matchers, without_labels }.encode_to_vec()
            }
        }
    }

    /// Whether the matchers on `label` hold for `value`.
    pub(super) fn selects(&self, label: &str, value: &str) -> bool {
        self.selection.matchers.iter().filter(|it| it.name == label).all(|it| it.matches(value))
    }
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct SeriesRequest {
    #[prost(int64, tag = "1")]
    pub(super) start: i64,
    #[prost(int64, tag = "2")]
    pub(super) end: i64,
    #[prost(message, repeated, tag = "3")]
    pub(super) matchers: Vec<LabelMatcher>,
    #[prost(int64, tag = "4")]
    pub(super) max_resolution: i64,
    #[prost(int32, repeated, tag = "5")]
    pub(super) aggregates: Vec<i32>,
    #[prost(bool, tag = "8")]
    pub(super) skip_chunks: bool,
    #[prost(string, repeated, tag = "14")]
    pub(super) without_labels: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
struct LabelNamesRequest {
    #[prost(int64, tag = "3")]
    start: i64,
    #[prost(int64, tag = "4")]
    end: i64,
    #[prost(message, repeated, tag = "6")]
    matchers: Vec<LabelMatcher>,
    #[prost(string, repeated, tag = "7")]
    without_labels: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
struct LabelValuesRequest {
    #[prost(string, tag = "1")]
    label: String,
    #[prost(int64, tag = "4")]
    start: i64,
    #[prost(int64, tag = "5")]
    end: i64,
    #[prost(message, repeated, tag = "7")]
    matchers: Vec<LabelMatcher>,
    #[prost(string, repeated, tag = "8")]
    without_labels: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct LabelMatcher {
    #[prost(int32, tag = "1")]
    op: i32,
    #[prost(string, tag = "2")]
    pub(super) name: String,
    #[prost(string, tag = "3")]
    value: String,
}

impl LabelMatcher {
    pub(super) fn matches(&self, value: &str) -> bool {
        let op = match self.op {
            0 => Op::Equal,
            1 => Op::NotEqual,
            2 => Op::Regex,
            _ => Op::NotRegex,
        };
        let labels = Labels::from([(self.name.clone(), value.to_owned())]);
        Matcher::new(&self.name, op, &self.value).test().is_ok_and(|it| it.holds(&labels))
    }
}

impl From<Matcher> for LabelMatcher {
    fn from(Matcher { name, op, value }: Matcher) -> Self {
        let op = match op {
            Op::Equal => 0,
            Op::NotEqual => 1,
            Op::Regex => 2,
            Op::NotRegex => 3,
        };
        Self { op, name, value }
    }
}

/// Thanos' `SeriesResponse`. Between clusters it carries the results of all methods.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Envelope {
    #[prost(oneof = "Item", tags = "1, 2, 100, 101")]
    pub(super) item: Option<Item>,
}

#[derive(Clone, PartialEq, Oneof)]
pub(super) enum Item {
    #[prost(message, tag = "1")]
    Series(Series),
    #[prost(string, tag = "2")]
    Warning(String),
    /// Ours: the name or value of a label.
    #[prost(bytes = "bytes", tag = "100")]
    Text(Bytes),
    /// Ours: the last item, since a proxy can make a broken response look complete.
    #[prost(bool, tag = "101")]
    End(bool),
}

impl Item {
    /// The items in one response message of `method`.
    pub(super) fn all_in(method: Method, message: Bytes) -> Result<Vec<Self>, DecodeError> {
        if method == Method::Series {
            return Ok(Envelope::decode(message)?.item.into_iter().collect());
        }
        let LabelsResponse { texts, warnings } = LabelsResponse::decode(message)?;
        let warnings = warnings.into_iter().map(Self::Warning);
        Ok(texts.into_iter().map(Self::Text).chain(warnings).collect())
    }
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct Series {
    #[prost(message, repeated, tag = "1")]
    pub(super) labels: Vec<Label>,
    /// Never decoded.
    #[prost(bytes = "bytes", repeated, tag = "2")]
    pub(super) chunks: Vec<Bytes>,
}

impl Series {
    /// Empty if it has none of this name.
    pub(super) fn label(&self, name: &str) -> &str {
        let label = self.labels.iter().find(|it| it.name == name.as_bytes());
        label.and_then(|it| str::from_utf8(&it.value).ok()).unwrap_or_default()
    }
}

/// An [`Envelope`] whose labels and chunks are only counted, which takes no memory.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Outline {
    #[prost(message, optional, tag = "1")]
    series: Option<SeriesOutline>,
}

#[derive(Clone, PartialEq, Message)]
struct SeriesOutline {
    #[prost(message, repeated, tag = "1")]
    labels: Vec<()>,
    #[prost(message, repeated, tag = "2")]
    chunks: Vec<()>,
}

impl Outline {
    /// `None` for an invalid message.
    pub(super) fn n_parts(message: &[u8]) -> Option<usize> {
        let series = Self::decode(message).ok()?.series.unwrap_or_default();
        Some(series.labels.len() + series.chunks.len())
    }
}

/// Bytes, since one invalid label must not cost a region all its series.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Label {
    #[prost(bytes = "bytes", tag = "1")]
    pub(super) name: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    pub(super) value: Bytes,
}

/// Both `LabelNamesResponse` and `LabelValuesResponse`.
#[derive(Clone, PartialEq, Message)]
pub(super) struct LabelsResponse {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    pub(super) texts: Vec<Bytes>,
    #[prost(string, repeated, tag = "2")]
    pub(super) warnings: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct InfoResponse {
    #[prost(string, tag = "2")]
    pub(super) component: String,
    #[prost(message, optional, tag = "3")]
    pub(super) store: Option<StoreInfo>,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct StoreInfo {
    #[prost(int64, tag = "1")]
    pub(super) start: i64,
    #[prost(int64, tag = "2")]
    pub(super) end: i64,
    #[prost(bool, tag = "5")]
    pub(super) strips_replica_labels: bool,
}
