//! Silences and tokens.

use super::{Code, Findings, accounts, labels, regexp};
use watchkeep_model::{
    UnixMs,
    label::Labels,
    matcher::{Matcher, Op},
    spec::{Silence, SilenceMatcher, Token},
};

pub(super) fn silence(silence: &Silence, findings: &mut Findings) {
    if silence.comment.trim().is_empty() {
        findings.spec("comment", Code::BadValue, "a comment is required: say why");
    }
    times(silence, findings);
    for (position, matcher) in silence.matchers.iter().enumerate() {
        let path = format!("matchers/{position}");
        findings.check(format_args!("{path}/name"), Code::Label, labels::name(&matcher.name));
        if matcher.is_regex {
            let outcome = regexp::check(&matcher.value);
            findings.check(format_args!("{path}/value"), Code::Regex, outcome);
        }
    }
    let selective = silence.matchers.iter().any(|matcher| !matches_nothing(matcher));
    if !selective {
        let message =
            "at least one matcher must not match the empty value, or everything would be silenced";
        findings.spec("matchers", Code::Matcher, message);
    }
    never_holds(&silence.matchers, findings);
}

/// All matchers must hold: one label cannot have two values.
fn never_holds(matchers: &[SilenceMatcher], findings: &mut Findings) {
    let is_exact = |it: &&SilenceMatcher| it.is_equal && !it.is_regex;
    for (position, matcher) in matchers.iter().enumerate() {
        let others = || matchers.iter().filter(is_exact).filter(|it| it.name == matcher.name);
        let is_first = others().next().is_some_and(|first| std::ptr::eq(first, matcher));
        let mut values: Vec<String> = others().map(|it| regex::escape(&it.value)).collect();
        values.dedup();
        if is_first && values.len() > 1 {
            let name = &matcher.name;
            let message = format!(
                "no alert has two values for `{name}`, so this would never match; write \
                 {name}=~\"{}\"",
                values.join("|")
            );
            findings.spec(format_args!("matchers/{position}"), Code::Matcher, message);
        }
    }
}

/// Whether it holds for an alert without the label; a broken pattern has its own error.
fn matches_nothing(matcher: &SilenceMatcher) -> bool {
    let op = Op::of(matcher.is_equal, matcher.is_regex);
    let test = Matcher::new(&matcher.name, op, &matcher.value).test();
    test.is_ok_and(|test| test.holds(&Labels::new()))
}

fn times(silence: &Silence, findings: &mut Findings) {
    let start = instant(&silence.starts_at);
    let end = instant(&silence.ends_at);
    if let (Ok(start), Ok(end)) = (&start, &end)
        && end <= start
    {
        findings.spec("endsAt", Code::BadValue, "must be after startsAt");
    }
    findings.check("startsAt", Code::BadValue, start.map(drop));
    findings.check("endsAt", Code::BadValue, end.map(drop));
}

pub(super) fn token(token: &Token, findings: &mut Findings) {
    if let Some(expires) = &token.expires {
        findings.check("expires", Code::BadValue, instant(expires).map(drop));
    }
    accounts::scope(findings, "scope", &token.scope);
}

/// RFC 3339.
fn instant(text: &str) -> Result<UnixMs, String> {
    UnixMs::parse(text).map_err(|_| {
        let shown: String = text.chars().take(40).collect();
        format!("`{shown}` is not a point in time; write it like 2026-01-31T15:00:00Z")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn errors(matchers: serde_json::Value) -> Vec<String> {
        let silence = json!({
            "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2036-01-01T00:00:00Z", "comment": "x",
            "matchers": matchers,
        });
        let mut findings = Findings::alone();
        super::silence(&serde_json::from_value(silence).unwrap(), &mut findings);
        findings.into_errors().into_iter().map(|error| error.message).collect()
    }

    #[test]
    fn one_label_with_two_values_is_refused_with_what_was_meant() {
        let of = |value: &str| json!({"name": "alertname", "value": value});
        let messages = errors(json!([of("DiskFull"), of("HostDown")]));
        assert_eq!(messages.len(), 1);
        assert!(messages[0].contains(r#"alertname=~"DiskFull|HostDown""#), "{messages:?}");
        for good in [
            json!([of("DiskFull"), of("DiskFull")]),
            json!([of("DiskFull"), {"name": "job", "value": "node"}]),
            json!([of("DiskFull"), {"name": "alertname", "value": "x", "isEqual": false}]),
        ] {
            assert_eq!(errors(good), [""; 0]);
        }
    }
}
