//! The value of an alert and its threshold. Alertmanager sends neither: the value comes from the annotation
//! `value`, the threshold from the annotation `threshold` or from the expression in the generator URL.

use crate::message::{AlertView, expression};
use watchkeep_model::{
    language::Language,
    promql,
    threshold::{Threshold, split},
};
use watchkeep_text::t;

/// `value 0.952381, threshold > 0.9`; `None` unless both are known.
pub(super) fn measured(alert: &AlertView, language: Language) -> Option<String> {
    let text = |name| alert.annotations.get(name).map(|text| text.trim());
    let value = text("value").filter(|text| !text.is_empty())?;
    let threshold = match text("threshold").filter(|text| !text.is_empty()) {
        Some(threshold) => rounded(threshold),
        // An expression compares plain numbers: `95%` would stand beside `0.9`.
        None if value.parse::<f64>().is_ok() => threshold_from_url(&alert.generator_url)?,
        None => return None,
    };
    Some(t!(language, message.measured, value = rounded(value), threshold))
}

/// `> 0.9`
fn threshold_from_url(generator_url: &str) -> Option<String> {
    let expression = expression(generator_url)?;
    // Check that the expression is small enough to parse: alerts are untrusted input.
    promql::check(&expression).ok()?;
    let Threshold { op, value } = split(&expression).threshold?;
    Some(format!("{} {value}", op.as_str()))
}

/// Rounds to six significant digits; Prometheus writes all of them.
fn rounded(text: &str) -> String {
    let number = text.parse::<f64>().ok().filter(|number| number.is_finite());
    let short = number.and_then(|number| format!("{number:.5e}").parse::<f64>().ok());
    short.map_or_else(|| text.to_owned(), |number| number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::alert;

    fn measured_with(annotations: &[(&str, &str)], url: &str) -> Option<String> {
        let mut alert = alert("DiskFull", "critical");
        let own = |(name, text): &(&str, &str)| ((*name).to_owned(), (*text).to_owned());
        alert.annotations = annotations.iter().map(own).collect();
        alert.generator_url = url.to_owned();
        measured(&alert, Language::En)
    }

    #[test]
    fn the_value_is_shown_with_the_threshold_of_the_rule() {
        let url = "https://10.0.0.1:8420/prometheus/graph?g0.expr=used+%2F+size+%3E+0.9&g0.tab=1";
        let value = ("value", "0.9523809523809523");
        assert_eq!(measured_with(&[value], url).unwrap(), "value 0.952381, threshold > 0.9");
        let both = [("value", "95%"), ("threshold", "90%")];
        assert_eq!(measured_with(&both, "").unwrap(), "value 95%, threshold 90%");
    }

    #[test]
    fn nothing_is_shown_without_both_value_and_threshold() {
        let url = "http://node/graph?g0.expr=up+%3D%3D+0";
        let cases: [(&[(&str, &str)], &str); 7] = [
            (&[], url),
            (&[("value", "")], url),
            (&[("threshold", "90%")], url),
            (&[("value", "95%")], url),
            (&[("value", "1")], ""),
            (&[("value", "1")], "http://node/graph?g0.expr=absent(up)"),
            (&[("value", "1")], "http://node/graph?g0.expr=up+%3E"),
        ];
        for (annotations, url) in cases {
            assert_eq!(measured_with(annotations, url), None, "{annotations:?} {url}");
        }
    }
}
