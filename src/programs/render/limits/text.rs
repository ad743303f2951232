//! How a target has reached a limit, in the words of its monitor, its alert and the status.

use watchkeep_model::{
    language::Language,
    limits::{Excess, LimitKind},
};
use watchkeep_text::t;

/// Such as "310,000 series, limit 50,000; most are `http_requests_total`, by `order_id`".
#[must_use]
pub fn describe(excess: &Excess, language: Language) -> String {
    let amount = with_commas(excess.amount);
    let limit = with_commas(excess.limit);
    let mut text = match excess.kind {
        LimitKind::Series => t!(language, limit.series, amount, limit),
        LimitKind::Response => t!(language, limit.response, limit),
        LimitKind::Churn => t!(language, limit.churn, amount, limit),
        LimitKind::Total => t!(language, limit.total, amount, limit),
    };
    text.extend(excess.metric.iter().map(|name| t!(language, limit.metric, name)));
    text.extend(excess.label.iter().map(|name| t!(language, limit.label, name)));
    text
}

/// Such as "310,000".
#[must_use]
pub fn with_commas(number: u64) -> String {
    match number / 1_000 {
        0 => number.to_string(),
        thousands => format!("{},{:03}", with_commas(thousands), number % 1_000),
    }
}
