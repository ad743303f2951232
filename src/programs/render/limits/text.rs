//! How a target has reached a limit, in the words of its monitor, its alert and the status.

use watchkeep_model::{
    language::Language,
    limits::{Excess, LimitKind},
};

/// Such as "310,000 series, limit 50,000; most are `http_requests_total`, by `order_id`".
#[must_use]
pub fn describe(excess: &Excess, language: Language) -> String {
    let pick = |en: String, zh: String| if language == Language::Zh { zh } else { en };
    let amount = with_commas(excess.amount);
    let limit = with_commas(excess.limit);
    let figures = match excess.kind {
        LimitKind::Series => pick(
            format!("{amount} series, limit {limit}"),
            format!("{amount} 条序列，上限 {limit}"),
        ),
        LimitKind::Response => {
            pick(format!("a response of more than {limit} MB"), format!("响应超过 {limit} MB"))
        }
        LimitKind::Churn => pick(
            format!("{amount} new series an hour, limit {limit}"),
            format!("每小时新增 {amount} 条序列，上限 {limit}"),
        ),
        LimitKind::Total => pick(
            format!(
                "{amount} series, in the project that grew most; the limit of all targets is {limit}"
            ),
            format!("{amount} 条序列，所属项目增长最多；所有目标的总上限为 {limit}"),
        ),
    };
    let metric = excess
        .metric
        .iter()
        .map(|it| pick(format!("; most are `{it}`"), format!("；多数是 `{it}`")));
    let label =
        excess.label.iter().map(|it| pick(format!(", by `{it}`"), format!("，来自标签 `{it}`")));
    std::iter::once(figures).chain(metric).chain(label).collect()
}

/// Such as "310,000".
#[must_use]
pub fn with_commas(number: u64) -> String {
    match number / 1_000 {
        0 => number.to_string(),
        thousands => format!("{},{:03}", with_commas(thousands), number % 1_000),
    }
}
