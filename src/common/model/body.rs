//! Custom bodies for webhooks: a Jinja template that is filled with a message.
//!
//! Values are escaped for the content type, so that an alert's name or summary cannot change the body's structure. A
//! missing value is left empty, since a message with a gap is better than none.

pub use super::jinja::Fault;

use super::jinja::{self, allowed};
use minijinja::{
    AutoEscape, Environment, ErrorKind, UndefinedBehavior, escape_formatter, value::Value,
};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::de::IgnoredAny;
use serde_json::{Value as Json, json};
use std::{
    borrow::Cow,
    io::{self, Write},
};

/// The default content type.
pub const USUAL: &str = "application/json";
const MAX_TEMPLATE_BYTES: usize = 4_000;
const MAX_BODY_BYTES: usize = 1 << 20;
/// The only list that a template may loop over.
const ALERTS: &str = "alerts";

/// How values are escaped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Escaping {
    /// Texts without their quotes; lists and objects as JSON.
    Json,
    Xml,
    Form,
    Plain,
}

impl Escaping {
    fn of(content_type: &str) -> Self {
        let kind = content_type.to_ascii_lowercase();
        match kind.split(';').next().unwrap_or_default().trim() {
            kind if kind.contains("json") => Self::Json,
            kind if kind.contains("xml") || kind.contains("html") => Self::Xml,
            "application/x-www-form-urlencoded" => Self::Form,
            _ => Self::Plain,
        }
    }
}

/// A sample message with one alert. It has every variable that templates may use.
#[must_use]
pub fn sample() -> Json {
    json!({
        "title": "FIRING: DiskFull",
        "text": "DiskFull critical db-1:9100\nThe disk is full.",
        "severity": "critical",
        "link": "https://watchkeep.example/alerts/2f1c9a60e5b7d384",
        "count": 1,
        "id": "msg_0193f5b2c0de4a7c9d1e2f3a4b5c6d7e",
        "cluster": "watchkeep",
        "receiver": "ops",
        "channel": "push",
        "status": "firing",
        "about": "firing",
        "group_labels": {"alertname": "DiskFull"},
        "local": false,
        "merged": 0,
        "omitted": 0,
        "truncated_alerts": 0,
        "test": true,
        "alerts": [{
            "fingerprint": "2f1c9a60e5b7d384",
            "episode": 1,
            "status": "firing",
            "labels": {"alertname": "DiskFull", "severity": "critical", "instance": "db-1:9100"},
            "annotations": {"summary": "The disk is full."},
            "startsAt": "2026-11-22T08:15:20Z",
            "endsAt": null,
            "generatorURL": "https://watchkeep.example/prometheus/graph",
            "truncated": false,
            "flags": [],
        }],
    })
}

/// Checks that a template can be filled in, and that the result fits its content type.
///
/// # Errors
/// The first fault.
pub fn check(template: &str, content_type: &str) -> Result<(), Fault> {
    allowed(template, MAX_TEMPLATE_BYTES, Some(ALERTS))?;
    let known = sample();
    let environment = environment(Escaping::of(content_type));
    let is_known = |name: &str| known.get(name).is_some();
    jinja::check_variables(&environment.template_from_str(template)?, is_known)?;
    fill(template, content_type, &known).map(drop)
}

/// Fills a template with the message in `context`.
///
/// # Errors
/// The first fault.
pub fn fill(template: &str, content_type: &str, context: &Json) -> Result<Vec<u8>, Fault> {
    allowed(template, MAX_TEMPLATE_BYTES, Some(ALERTS))?;
    let escaping = Escaping::of(content_type);
    let environment = environment(escaping);
    let template = environment.template_from_str(template)?;
    let mut body = Body(Vec::new());
    let filled = template.render_captured_to(value(context), &mut body).map(drop);
    filled.map_err(|error| match error.kind() {
        ErrorKind::WriteFailure => {
            let reason = format!("the body would be longer than {MAX_BODY_BYTES} bytes");
            Fault { line: error.line().unwrap_or(1), reason }
        }
        _ => error.into(),
    })?;
    let Body(body) = body;
    if body.trim_ascii().is_empty() {
        return Err(Fault { line: 1, reason: "it says nothing".to_owned() });
    }
    if escaping == Escaping::Json
        && let Err(error) = serde_json::from_slice::<IgnoredAny>(&body)
    {
        let reason = format!("what it makes is not JSON: {error}");
        return Err(Fault { line: error.line().max(1), reason });
    }
    Ok(body)
}

fn environment<'template>(escaping: Escaping) -> Environment<'template> {
    let mut environment = jinja::environment(UndefinedBehavior::Chainable);
    environment.add_filter("truncate", truncate);
    environment.set_auto_escape_callback(move |_| match escaping {
        Escaping::Json => AutoEscape::Json,
        Escaping::Xml => AutoEscape::Html,
        Escaping::Form | Escaping::Plain => AutoEscape::None,
    });
    environment.set_formatter(move |out, state, value| {
        if value.is_undefined() || value.is_none() {
            return Ok(());
        }
        match (escaping, value.as_str()) {
            (Escaping::Json, Some(text)) => {
                // Without its quotes, which the template has.
                let quoted = Json::from(text).to_string();
                out.write_str(&quoted[1..quoted.len() - 1])?;
            }
            (Escaping::Form, _) => {
                write!(out, "{}", utf8_percent_encode(&value.to_string(), NON_ALPHANUMERIC))?;
            }
            _ => escape_formatter(out, state, value)?,
        }
        Ok(())
    });
    environment
}

/// Shortens a text to `max_chars`, with an ellipsis.
fn truncate(text: Cow<'_, str>, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.into_owned();
    }
    text.chars().take(max_chars.saturating_sub(1)).chain(['…']).collect()
}

fn value(json: &Json) -> Value {
    match json {
        Json::Null => Value::from(()),
        Json::Bool(is) => Value::from(*is),
        Json::Number(number) => match number.as_i64() {
            Some(whole) => Value::from(whole),
            None => Value::from(number.as_f64().unwrap_or_default()),
        },
        Json::String(text) => Value::from(text.as_str()),
        Json::Array(items) => items.iter().map(value).collect(),
        Json::Object(fields) => {
            Value::from_pairs(fields.iter().map(|(name, below)| (name.as_str(), value(below))))
        }
    }
}

/// A buffer that refuses more than [`MAX_BODY_BYTES`].
struct Body(Vec<u8>);

impl Write for Body {
    fn write(&mut self, part: &[u8]) -> io::Result<usize> {
        if self.0.len() + part.len() > MAX_BODY_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.extend_from_slice(part);
        Ok(part.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filled(template: &str, content_type: &str) -> Result<String, Fault> {
        let context = json!({
            "title": "say \"hi\"\n<b>&</b>",
            "count": 2,
            "alerts": [{"labels": {"alertname": "A"}}, {"labels": {"alertname": "B", "job": "b"}}],
        });
        fill(template, content_type, &context).map(|body| String::from_utf8(body).unwrap())
    }

    #[test]
    fn values_are_escaped_for_the_content_type() {
        for (content_type, template, wanted) in [
            (USUAL, r#"{"a": "{{ title }}"}"#, r#"{"a": "say \"hi\"\n<b>&</b>"}"#),
            (
                "text/xml; charset=utf-8",
                "<a>{{ title|truncate(12) }}</a>",
                "<a>say &quot;hi&quot;\n&lt;b…</a>",
            ),
            (
                "application/x-www-form-urlencoded",
                "a={{ title }}&n={{ count }}",
                "a=say%20%22hi%22%0A%3Cb%3E%26%3C%2Fb%3E&n=2",
            ),
            ("text/plain", "**{{ title|upper }}**", "**SAY \"HI\"\n<B>&</B>**"),
        ] {
            assert_eq!(filled(template, content_type).as_deref(), Ok(wanted));
        }
    }

    #[test]
    fn loops_work_and_missing_values_are_empty() {
        let each = r#"[{% for it in alerts %}{"n": "{{ it.labels.alertname }}", "job": "{{ it.labels.job }}"}{% if not loop.last %}, {% endif %}{% endfor %}]"#;
        let wanted = r#"[{"n": "A", "job": ""}, {"n": "B", "job": "b"}]"#;
        assert_eq!(filled(each, USUAL).as_deref(), Ok(wanted));
        let labels = r#"{"all": {{ alerts[1].labels }}, "n": {{ count }}}"#;
        assert_eq!(
            filled(labels, USUAL).as_deref(),
            Ok(r#"{"all": {"alertname":"B","job":"b"}, "n": 2}"#)
        );
        for template in [each, labels.replace("[1]", "[0]").as_str()] {
            assert_eq!(check(template, USUAL), Ok(()), "{template}");
        }
    }

    #[test]
    fn an_invalid_template_is_a_fault_with_its_line() {
        for (template, why) in [
            ("{\n\"a\": \"{{ tittle }}\"}", "there is no `tittle`"),
            ("{\n\"a\": {{ title }}}", "is not JSON"),
            ("{\"a\": 1,\n}", "is not JSON"),
            ("{\n{{ title|reverse }}}", "unknown filter"),
            (
                "\n{% for a in alerts %}{% for b in alerts %}{% endfor %}{% endfor %}",
                "within another",
            ),
            ("\n{% for a in text %}{% endfor %}", "`for alert in alerts`"),
            ("\n{% for a in alerts recursive %}{% endfor %}", "`for alert in alerts`"),
            ("\n{{ \"x\" * 1000 }}", "`*` is not allowed"),
        ] {
            let fault = check(template, USUAL).unwrap_err();
            assert_eq!(fault.line, 2, "{template}: {fault}");
            assert!(fault.reason.contains(why), "{template}: {fault}");
        }
        assert!(check(" {# nothing #}", "text/plain").is_err());
    }

    #[test]
    fn the_size_of_a_body_is_limited() {
        let long = json!({"title": "x".repeat(MAX_BODY_BYTES / 2 + 1)});
        let fault = fill("{{ title }}{{ title }}", "text/plain", &long).unwrap_err();
        assert!(fault.reason.contains("longer than"), "{fault}");
    }
}
