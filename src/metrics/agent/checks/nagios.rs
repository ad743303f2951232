//! Parses the output of a Nagios plugin: `text | 'label'=value[unit];warn;crit;min;max …`, with more data after a `|`
//! in a later line. Pure.

use super::{MAX_SERIES, Outcome, State};
use std::collections::BTreeSet;
use watchkeep_model::process::RunOutput;

const MAX_LABEL_BYTES: usize = 200;

pub(super) fn read(output: &RunOutput) -> Outcome {
    let (first, details) = output.stdout.split_once('\n').unwrap_or((&output.stdout, ""));
    let (text, data) = first.split_once('|').unwrap_or((first, ""));
    // A plugin that cannot start gives the reason only on stderr.
    let text = [text, output.stderr.lines().next().unwrap_or_default()].map(str::trim);
    let text = text.into_iter().find(|it| !it.is_empty());
    let mut outcome = match (output.code, text) {
        (Some(code @ 0..=3), _) => {
            let states = [State::Ok, State::Warning, State::Critical, State::Unknown];
            let state = states.into_iter().find(|it| *it as i32 == code).unwrap_or(State::Unknown);
            Outcome::new(state, text.map_or_else(|| ending(output), str::to_owned))
        }
        _ => {
            Outcome::new(State::Unknown, format!("{} {}", ending(output), text.unwrap_or_default()))
        }
    };
    let more = details.split_once('|').map_or("", |(_, more)| more);
    let mut known = BTreeSet::new();
    let values =
        items(data).chain(items(more)).filter_map(|(label, rest)| Some((label, value(rest)?)));
    for (label, (metric, value)) in values.take(MAX_SERIES) {
        if label.len() <= MAX_LABEL_BYTES && known.insert(label.clone()) {
            outcome.metrics.add(metric, [("label", &label)], value);
        }
    }
    outcome
}

pub(super) fn ending(output: &RunOutput) -> String {
    output.code.map_or_else(|| "it was killed.".to_owned(), |code| format!("exit code {code}."))
}

/// Each label, with what follows its `=`.
fn items(mut data: &str) -> impl Iterator<Item = (String, &str)> {
    std::iter::from_fn(move || {
        let text = data.trim_start();
        let (label, rest) = match text.strip_prefix('\'') {
            Some(quoted) => {
                quoted.split_once("'=").map(|(label, rest)| (label.replace("''", "'"), rest))?
            }
            None => text.split_once('=').map(|(label, rest)| (label.to_owned(), rest))?,
        };
        let (value, rest) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        data = rest;
        Some((label, value))
    })
}

/// The metric for the unit, and the value in base units. `None` for `U` and for unknown units.
fn value(text: &str) -> Option<(&'static str, f64)> {
    let text = text.split(';').next()?;
    let number = text.trim_end_matches(|c: char| c.is_alphabetic() || c == '%');
    let unit = &text[number.len()..];
    let number = number.parse::<f64>().ok()?;
    // The plugins' own KB and MB are binary, too.
    let power = ["B", "KB", "MB", "GB", "TB"]
        .iter()
        .position(|it| unit.replace('i', "").eq_ignore_ascii_case(it));
    let (metric, value) = match (unit, power) {
        (_, Some(power)) => {
            ("check_value_bytes", number * 1024_f64.powi(i32::try_from(power).ok()?))
        }
        ("", _) => ("check_value", number),
        ("s", _) => ("check_value_seconds", number),
        ("ms", _) => ("check_value_seconds", number / 1e3),
        ("us", _) => ("check_value_seconds", number / 1e6),
        ("%", _) => ("check_value_percent", number),
        ("c", _) => ("check_value_total", number),
        _ => return None,
    };
    Some((metric, value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};
    use watchkeep_model::exposition::Exposition;

    fn outcome(code: i32, stdout: &str, stderr: &str) -> Outcome {
        read(&RunOutput { code: Some(code), stdout: stdout.into(), stderr: stderr.into() })
    }

    #[test]
    fn values_are_read_from_all_lines_in_base_units() {
        let stdout = "DISK WARNING - full | /=2KiB;1:4;@1:2;0 'it''s a'=5ms;; lost=U odd=3furlongs\ndetail\nmore | n=7c\nn=8 p=9%\n";
        let read = outcome(1, stdout, "");
        assert_eq!((read.state, &*read.text), (State::Warning, "DISK WARNING - full"));
        let values: Vec<_> = read
            .metrics
            .samples
            .iter()
            .map(|it| (&*it.name, &*it.labels["label"], it.value))
            .collect();
        let expected = [
            ("check_value_bytes", "/", 2048.0),
            ("check_value_seconds", "it's a", 0.005),
            ("check_value_total", "n", 7.0),
            ("check_value_percent", "p", 9.0),
        ];
        assert_eq!(values, expected);
    }

    #[test]
    fn a_plugin_without_a_result_says_why() {
        assert_eq!(
            outcome(2, "", "Can't locate utils.pm\n"),
            Outcome::new(State::Critical, "Can't locate utils.pm")
        );
        assert_eq!(
            outcome(127, "", "not found"),
            Outcome::new(State::Unknown, "exit code 127. not found")
        );
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn any_output_gives_metrics_that_can_be_scraped(code in 0..5, stdout in "([a世'\"\\\\ |\n\0]{1,4}=?[0-9.eU-]{0,3}[µmsKiB%c;]{0,3} ?){0,6}") {
            prop_assert_eq!(Exposition::default().read(&outcome(code, &stdout, "").exposition(), 100), Ok(()));
        }
    }
}
