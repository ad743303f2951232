//! Parses and writes Prometheus's text format, for metrics that pass through us. One invalid line would fail the whole
//! scrape, so they are parsed here and written again. Names use the classic character set.

use super::label::{Labels, is_label_name, is_metric_name};
use std::{collections::BTreeMap, fmt};

const TYPES: [&str; 5] = ["counter", "gauge", "histogram", "summary", "untyped"];

#[derive(Debug, Clone, PartialEq)]
pub struct Sample {
    pub name: String,
    pub labels: Labels,
    pub value: f64,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Exposition {
    /// By the name of a family.
    pub types: BTreeMap<String, &'static str>,
    pub samples: Vec<Sample>,
}

/// It never repeats the text, which may come from a file that its reader must not see.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {reason}")]
pub struct ParseError {
    pub line: usize,
    pub reason: String,
}

impl Exposition {
    /// Adds what `text` has.
    ///
    /// # Errors
    /// The first invalid line, or the one that makes more than `max_samples`.
    pub fn read(&mut self, text: &str, max_samples: usize) -> Result<(), ParseError> {
        for (at, line) in text.trim_start_matches('\u{feff}').lines().map(str::trim).enumerate() {
            let error = |reason: &str| ParseError { line: at + 1, reason: reason.to_owned() };
            if let Some(comment) = line.strip_prefix('#') {
                // Otherwise a file whose lines end with CR alone would be one comment.
                if comment.contains('\r') && !text.contains('\n') {
                    return Err(error("lines must end with LF or CRLF, not with CR alone"));
                }
                let mut words = comment.split_whitespace();
                if let (Some("TYPE"), Some(name), Some(kind)) =
                    (words.next(), words.next(), words.next())
                    && let Some(kind) = TYPES.iter().find(|it| **it == kind && is_metric_name(name))
                    && self.types.len() < max_samples
                {
                    self.types.insert(name.to_owned(), kind);
                }
            } else if !line.is_empty() {
                if self.samples.len() >= max_samples {
                    return Err(error(&format!("more than {max_samples} series")));
                }
                self.samples.push(sample(line).map_err(error)?);
            }
        }
        Ok(())
    }

    /// Names that end in `_total` are counters, all others gauges.
    pub fn add<const N: usize>(&mut self, name: &str, labels: [(&str, &str); N], value: f64) {
        let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
        self.types.entry(name.to_owned()).or_insert(kind);
        let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        self.samples.push(Sample { name: name.to_owned(), labels, value });
    }
}

fn sample(line: &str) -> Result<Sample, &'static str> {
    let (name, rest) = line.split_at(line.find(['{', ' ', '\t']).unwrap_or(line.len()));
    if !is_metric_name(name) {
        return Err("it does not begin with the name of a metric");
    }
    let (labels, rest) = match rest.trim_start().strip_prefix('{') {
        Some(rest) => labels(rest)?,
        None => (Labels::new(), rest),
    };
    let mut words = rest.split_whitespace();
    let value = words.next().and_then(|it| it.parse().ok());
    let value = value.ok_or("the value must be a number, with a point as its decimal separator")?;
    match words.next() {
        Some(_) => Err("nothing may follow the value, not even a timestamp"),
        None => Ok(Sample { name: name.to_owned(), labels, value }),
    }
}

/// Parses the labels after the opening brace. Also returns the text after the closing one.
fn labels(mut text: &str) -> Result<(Labels, &str), &'static str> {
    const FORM: &str = r#"labels must be written like {name="value",…}"#;
    let mut labels = Labels::new();
    loop {
        if let Some(rest) = text.trim_start().strip_prefix('}') {
            return Ok((labels, rest));
        }
        let (name, rest) = text.split_once('=').ok_or(FORM)?;
        let name = name.trim();
        let (value, rest) = quoted(rest.trim_start()).ok_or(FORM)?;
        if !is_label_name(name) || name.starts_with("__") {
            return Err("the name of a label is invalid");
        }
        if labels.insert(name.to_owned(), value).is_some() {
            return Err("a label is there twice");
        }
        let rest = rest.trim_start();
        text =
            rest.strip_prefix(',').or_else(|| rest.starts_with('}').then_some(rest)).ok_or(FORM)?;
    }
}

fn quoted(text: &str) -> Option<(String, &str)> {
    let mut value = String::new();
    let mut chars = text.strip_prefix('"')?.chars();
    loop {
        match chars.next()? {
            '"' => return Some((value, chars.as_str())),
            '\\' => match chars.next()? {
                'n' => value.push('\n'),
                plain @ ('\\' | '"') => value.push(plain),
                // As Prometheus reads it.
                other => value.extend(['\\', other]),
            },
            plain => value.push(plain),
        }
    }
}

impl fmt::Display for Exposition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.types.iter().try_for_each(|(name, kind)| writeln!(f, "# TYPE {name} {kind}"))?;
        for Sample { name, labels, value } in &self.samples {
            write!(f, "{name}{{")?;
            for (name, value) in labels {
                let escaped = value.replace('\\', r"\\").replace('"', r#"\""#).replace('\n', r"\n");
                write!(f, "{name}=\"{}\",", escaped.replace('\0', "\u{fffd}"))?;
            }
            writeln!(f, "}} {value}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection, prelude::*, test_runner::RngSeed};

    fn read(text: &str) -> Result<Exposition, ParseError> {
        let mut read = Exposition::default();
        read.read(text, 3).map(|()| read)
    }

    #[test]
    fn what_scripts_print_is_read() {
        let text = "\u{feff}# HELP a x\r\n# TYPE a counter\r\n\r\na 1e3\r\n b { x = \"C:\\d}\" , } +Inf\nc{}\t-2\n";
        let written = "# TYPE a counter\na{} 1000\nb{x=\"C:\\\\d}\",} inf\nc{} -2\n";
        assert_eq!(read(text).unwrap().to_string(), written);
    }

    #[test]
    fn lines_that_end_with_cr_are_not_taken_for_one_comment() {
        assert!(read("# TYPE a gauge\ra 1\r").unwrap_err().reason.contains("CR alone"));
    }

    #[test]
    fn a_wrong_line_is_named_and_not_repeated() {
        for (line, reason) in [
            ("secret 1,5", "decimal separator"),
            ("secret 1 1700000000", "timestamp"),
            ("secret{a=1} 1", "must be written like"),
            ("secret{a=\"1\",a=\"2\"} 1", "twice"),
            ("secret{__name__=\"up\"} 1", "invalid"),
            ("se-cret 1", "name of a metric"),
        ] {
            let error = read(&format!("a 1\n{line}")).unwrap_err().to_string();
            assert!(
                error.starts_with("line 2: ") && error.contains(reason) && !error.contains("cret"),
                "{error}"
            );
        }
        assert_eq!(read(&"a 1\n".repeat(9)).unwrap_err().to_string(), "line 4: more than 3 series");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn what_is_written_is_read_back(
            labels in collection::btree_map("[a-z][a-z_0-9]{0,5}", "[\"\\\\\n\r}{=, n世]{0,8}", 0..4),
            value in any::<f64>().prop_filter("a number", |it| !it.is_nan()),
        ) {
            let samples = vec![Sample { name: "a:b".into(), labels, value }];
            let written = Exposition { samples, ..Exposition::default() };
            prop_assert_eq!(read(&written.to_string()), Ok(written));
        }

        #[test]
        fn what_is_accepted_stays_the_same(text in "[a-c]{1,2}[{ ][a=\"\\\\,} 1世]{0,14}") {
            if let Ok(first) = read(&text) {
                prop_assert_eq!(read(&first.to_string()), Ok(first));
            }
        }
    }
}
