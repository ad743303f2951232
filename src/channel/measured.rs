//! The value of an alert against its threshold. Alertmanager tells neither: the value is in the annotation
//! `value` where the rule writes one, the threshold in `threshold` or in the expression that the alert
//! links to.

use super::words;
use crate::message::{AlertView, expression};
use watchkeep_model::{
    language::Language,
    promql,
    threshold::{Threshold, split},
};

/// `value 0.952381, threshold > 0.9`; `None` unless both are known.
pub(super) fn measured(alert: &AlertView, language: Language) -> Option<String> {
    let text = |name| alert.annotations.get(name).map(|text| text.trim());
    let value = text("value").filter(|text| !text.is_empty())?;
    let threshold = match text("threshold").filter(|text| !text.is_empty()) {
        Some(threshold) => rounded(threshold),
        // An expression compares plain numbers: `95%` would stand beside `0.9`.
        None if value.parse::<f64>().is_ok() => compared(&alert.generator_url)?,
        None => return None,
    };
    Some(words::measured(language, &rounded(value), &threshold))
}

/// `> 0.9`
fn compared(generator_url: &str) -> Option<String> {
    let expression = expression(generator_url)?;
    // Of a size that can be taken apart: anybody may send alerts.
    promql::find(&expression).ok()?;
    let Threshold { op, value } = split(&expression).threshold?;
    Some(format!("{} {value}", op.as_str()))
}

/// Prometheus writes all digits of a number: six tell enough.
fn rounded(text: &str) -> String {
    let number = text.parse::<f64>().ok().filter(|number| number.is_finite());
    let short = number.and_then(|number| format!("{number:.5e}").parse::<f64>().ok());
    short.map_or_else(|| text.to_owned(), |number| number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::alert;

    fn said(annotations: &[(&str, &str)], url: &str) -> Option<String> {
        let mut alert = alert("DiskFull", "critical");
        let own = |(name, text): &(&str, &str)| ((*name).to_owned(), (*text).to_owned());
        alert.annotations = annotations.iter().map(own).collect();
        alert.generator_url = url.to_owned();
        measured(&alert, Language::En)
    }

    #[test]
    fn a_value_stands_against_what_the_rule_compares_it_with() {
        let url = "https://10.0.0.1:8420/prometheus/graph?g0.expr=used+%2F+size+%3E+0.9&g0.tab=1";
        let value = ("value", "0.9523809523809523");
        assert_eq!(said(&[value], url).unwrap(), "value 0.952381, threshold > 0.9");
        let both = [("value", "95%"), ("threshold", "90%")];
        assert_eq!(said(&both, "").unwrap(), "value 95%, threshold 90%");
    }

    #[test]
    fn one_of_them_alone_says_nothing() {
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
            assert_eq!(said(annotations, url), None, "{annotations:?} {url}");
        }
    }
}
