//! Rewrites the expression in an alert's link (`generatorURL`). Prometheus puts the rendered expression there, which
//! names the monitors of every project that has a threshold. So rendering wraps the rule's original expression in two
//! markers, and it is extracted again before a user sees the link.

use super::Thresholds;
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use std::{borrow::Cow, ops::Range};
use watchkeep_model::label::Labels;

const PARAMETER: &str = "g0.expr=";
/// The markers of [`mark`] as Prometheus prints and encodes them.
const START: &str = "vector%280%29+%3E+1+or+%28";
const END: &str = "%29+or+vector%280%29+%3E+1";

/// Wraps `expression` in the markers, unless it has them. The result is the same, since the markers return no series.
pub(crate) fn mark(expression: &str) -> String {
    const MARKER: &str = "vector(0) > 1";
    if expression.contains(&format!("{MARKER} or (")) {
        return expression.to_owned();
    }
    // The line break ends a comment.
    let end = if expression.contains('#') { "\n" } else { "" };
    format!("{MARKER} or ({expression}{end}) or {MARKER}")
}

/// The encoded parts of [`one_for_each_alert`] in a link: before its labels, after them, and at the end.
const TOPK: [&str; 3] = ["topk+without+%28alertname", "%29+%281%2C+", "%29"];

/// Keeps one of each set of results of `expression` that differ only in `alertname` and these labels.
pub(crate) fn one_for_each_alert<'l>(
    expression: &str,
    labels: impl Iterator<Item = &'l String>,
) -> String {
    let labels: Vec<&str> = ["alertname"].into_iter().chain(labels.map(String::as_str)).collect();
    // The line break ends a comment.
    let end = if expression.contains('#') { "\n" } else { "" };
    format!("topk without ({}) (1, {expression}{end})", labels.join(", "))
}

/// Replaces the rendered expressions by the rules' original ones, in a link or in a JSON text with links.
#[must_use]
pub fn without_thresholds(text: &str) -> Cow<'_, str> {
    if !text.contains(START) && !text.contains(TOPK[0]) {
        return Cow::Borrowed(text);
    }
    let mut result = String::new();
    let mut rest = text;
    while let Some(range) = expression_in(rest) {
        let rendered = &rest[range.clone()];
        let original = rendered.split_once(START).and_then(|(_, rest)| rest.split_once(END));
        let inside_topk =
            || rendered.strip_prefix(TOPK[0])?.split_once(TOPK[1])?.1.strip_suffix(TOPK[2]);
        result.push_str(&rest[..range.start]);
        result.push_str(
            original.map(|(original, _)| original).or_else(inside_topk).unwrap_or(rendered),
        );
        rest = &rest[range.end..];
    }
    Cow::Owned(result + rest)
}

/// Takes a link with the rule's original expression, and puts in the number that applies to this alert. Also returns
/// whether that number is a threshold's. `None` if no threshold overrides this alert's rule.
#[must_use]
pub fn with_number(link: &str, labels: &Labels, thresholds: &Thresholds) -> Option<(String, bool)> {
    let range = expression_in(link)?;
    let encoded = link[range.clone()].replace('+', " ");
    let original = percent_decode_str(&encoded).decode_utf8().ok()?;
    let (expression, is_replaced) = thresholds.for_alert(&original, labels)?;
    let expression = utf8_percent_encode(&expression, NON_ALPHANUMERIC);
    Some((format!("{}{expression}{}", &link[..range.start], &link[range.end..]), is_replaced))
}

fn expression_in(text: &str) -> Option<Range<usize>> {
    let start = text.find(PARAMETER)? + PARAMETER.len();
    // Go writes `&` as `\u0026` in JSON.
    let length = text[start..].find(['&', '\\', '"']).unwrap_or(text.len() - start);
    Some(start..start + length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_lose_what_thresholds_added() {
        let rendered = format!("%28{START}a+%3C+10{END}%29+unless+%28a%7Bi%3D%22bank%22%7D%29");
        let json = |expression: &str| {
            format!(r#"["/graph?g0.expr={expression}\u0026g0.tab=1","/graph?g0.expr=up"]"#)
        };
        assert_eq!(without_thresholds(&json(&rendered)), json("a+%3C+10"));
        assert_eq!(without_thresholds(&format!("?g0.expr={rendered}&b")), "?g0.expr=a+%3C+10&b");
        for inner in ["a+%3C+10", &rendered] {
            let shared = format!("topk+without+%28alertname%2C+severity%29+%281%2C+{inner}%29");
            assert_eq!(without_thresholds(&json(&shared)), json("a+%3C+10"));
        }
    }
}
