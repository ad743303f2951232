//! Calculates ranges such as `[5m * 2]`, which a recent Prometheus accepts and promql-parser 0.11 does not.

use super::{read, tokens};
use crate::duration::duration_ms;
use promql_parser::parser::{Expr, token};
use std::time::Duration;

/// The text with each calculated range or step replaced by its result. What has no result stays, for the parser to refuse.
pub(super) fn evaluated(text: &str, tokens: &[(usize, usize)]) -> String {
    let mut result = String::with_capacity(text.len());
    let mut copied = 0;
    let mut opened = None;
    for &(start, end) in tokens {
        match &text[start..end] {
            "[" => opened = Some(end),
            "]" => {
                let Some(opened) = opened.take() else { continue };
                let parts = text[opened..start]
                    .split(':')
                    .map(|it| duration(it).unwrap_or_else(|| it.to_owned()));
                result.push_str(&text[copied..opened]);
                result.push_str(&parts.collect::<Vec<_>>().join(":"));
                copied = start;
            }
            _ => {}
        }
    }
    result + &text[copied..]
}

fn duration(text: &str) -> Option<String> {
    if !text.contains(['+', '-', '*', '/', '%', '^', '(']) || text.contains('#') {
        return None;
    }
    let in_seconds =
        tokens(text).into_iter().map(|(start, end)| match duration_ms(&text[start..end]) {
            Some(ms) => Duration::from_millis(ms).as_secs_f64().to_string(),
            None => text[start..end].to_owned(),
        });
    let seconds = value(&read(&in_seconds.collect::<Vec<_>>().join(" ")).ok()?)?;
    let duration = Duration::try_from_secs_f64(seconds).ok()?;
    Some(format!("{}s{}ms", duration.as_secs(), duration.subsec_millis()))
}

fn value(tree: &Expr) -> Option<f64> {
    match tree {
        Expr::NumberLiteral(number) => Some(number.val),
        Expr::Paren(it) => value(&it.expr),
        Expr::Unary(it) => Some(-value(&it.expr)?),
        Expr::Binary(it) => {
            let left = value(&it.lhs)?;
            let right = value(&it.rhs)?;
            match it.op.id() {
                token::T_ADD => Some(left + right),
                token::T_SUB => Some(left - right),
                token::T_MUL => Some(left * right),
                token::T_DIV => Some(left / right),
                token::T_MOD => Some(left % right),
                token::T_POW => Some(left.powf(right)),
                _ => None,
            }
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use crate::promql::{read, read_query};
    use proptest::{prelude::*, test_runner::RngSeed};

    #[test]
    fn a_query_may_calculate_its_ranges() {
        for (query, expected) in [
            ("rate(x[5m*2])", "rate(x[10m])"),
            ("x[(1h - 30m) / 2 + 1]", "x[15m1s]"),
            ("x[30d*3:1s/4]", "x[90d:250ms]"),
            (r#"x{a="[1+1]"}[2^3:]"#, r#"x{a="[1+1]"}[8s:]"#),
        ] {
            assert_eq!(read_query(query).unwrap(), read(expected).unwrap());
        }
        for query in ["x[5m/0]", "x[1m-2m]", "x[5m*y]", "x[1y*1000]", "x[5m*]"] {
            assert!(read_query(query).is_err(), "{query}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn what_was_valid_keeps_its_meaning(query in r"x\[(5m|2|1e\+1|[-+*/:() \[\]é]){0,6}\]") {
            let calculated = read_query(&query);
            prop_assert!(read(&query).ok().is_none_or(|it| Ok(it) == calculated));
        }
    }
}
