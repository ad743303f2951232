//! A receiver's Jinja template for the text of an alert.
//!
//! Users write these templates, and the node that sends all notifications renders them. So a template has
//! no loops, no assignments, no repetition and few filters: rendering is fast, and the output is about as
//! long as the template plus the inserted values.

pub use super::jinja::Fault;

use super::{
    jinja::{allowed, check_variables, environment},
    label::Labels,
};
use minijinja::{ErrorKind, UndefinedBehavior, context, value::Value};
use std::collections::BTreeMap;

/// Longest template, in bytes.
pub const LONGEST: usize = 2_000;
/// Inserted values are cut to this many characters.
const MAX_VALUE_CHARS: usize = 1_000;

/// The variables of a template.
#[derive(Debug, Clone, Copy)]
pub struct TemplateAlert<'a> {
    /// `firing` or `resolved`.
    pub status: &'a str,
    /// When it began, with its zone.
    pub since: &'a str,
    /// The alert's labels.
    pub labels: &'a Labels,
    /// The alert's annotations.
    pub annotations: &'a BTreeMap<String, String>,
}

/// Validates a template, and returns its first fault.
pub fn check(template: &str) -> Result<(), Fault> {
    allowed(template, LONGEST, None)?;
    // Values may be missing, but the filters, tests and functions that it uses must exist.
    let environment = environment(UndefinedBehavior::Chainable);
    let template = environment.template_from_str(template)?;
    check_variables(&template, |name| {
        ["status", "since", "labels", "annotations"].contains(&name)
    })?;
    match template.render(context! {}) {
        Err(error) if is_unknown(error.kind()) => Err(error.into()),
        _ => Ok(()),
    }
}

const fn is_unknown(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::UnknownFilter | ErrorKind::UnknownTest | ErrorKind::UnknownFunction)
}

/// Renders a template. A missing value is an error unless the template guards it with `if` or `default`. So is
/// blank output, because services reject empty messages.
pub fn fill(template: &str, alert: TemplateAlert<'_>) -> Result<String, Fault> {
    allowed(template, LONGEST, None)?;
    let TemplateAlert { status, since, labels, annotations } = alert;
    let labels = texts(labels);
    let annotations = texts(annotations);
    let variables = context! { status, since, labels, annotations };
    let environment = environment(UndefinedBehavior::SemiStrict);
    let filled = environment.template_from_str(template)?.render(variables)?;
    match filled.trim() {
        "" => Err(Fault { line: 1, reason: "it says nothing".to_owned() }),
        _ => Ok(filled),
    }
}

fn texts(of: &BTreeMap<String, String>) -> Value {
    let cut = |text: &str| text.chars().take(MAX_VALUE_CHARS).collect::<String>();
    Value::from_pairs(of.iter().map(|(name, text)| (name.as_str(), cut(text))))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filled(template: &str) -> Result<String, Fault> {
        let own = |(name, text): (&str, &str)| (name.to_owned(), text.to_owned());
        let labels = [("alertname", "DiskFull"), ("instance", "db-1")].map(own).into();
        let annotations = [("summary", "<b>95%</b>")].map(own).into();
        let since = "2023-11-14 22:13:20 UTC";
        fill(
            template,
            TemplateAlert { status: "firing", since, labels: &labels, annotations: &annotations },
        )
    }

    #[test]
    fn a_template_renders_the_values_of_the_alert() {
        for (template, expected) in [
            ("{{ labels.instance|upper }}: {{ annotations.summary }}", "DB-1: <b>95%</b>"),
            (
                "{% if status == \"firing\" %}since {{ since }}{% endif %}",
                "since 2023-11-14 22:13:20 UTC",
            ),
            ("{%- if annotations.runbook -%} x {%- else -%} none {%- endif -%}", "none"),
            ("{{ labels.job|default(\"-\") }}", "-"),
            ("**{{ labels.instance }}** {# {{ #}*", "**db-1** *"),
        ] {
            assert_eq!(filled(template), Ok(expected.to_owned()), "{template}");
            assert_eq!(check(template), Ok(()), "{template}");
        }
    }

    #[test]
    fn missing_and_misspelled_names_are_reported_with_their_line() {
        for template in
            ["a\n{{ labels.job }}", "a\n{{ lables.instance }}", "a\n{{ since|reverse }}"]
        {
            assert_eq!(filled(template).unwrap_err().line, 2, "{template}");
        }
        for template in ["a\nb {{ labels.", "a\n{{ since|reverse }}"] {
            assert_eq!(check(template).unwrap_err().line, 2, "{template}");
        }
    }

    #[test]
    fn a_misspelled_variable_and_gos_syntax_are_named() {
        for (template, words) in [
            ("{{ label.instance }}", "there is no `label`"),
            ("{{ .Labels.instance }}", "Go's syntax"),
            ("{{ range .Alerts }}", "Go's syntax"),
            ("{{ $labels.instance }}", "Go's syntax"),
        ] {
            assert!(check(template).unwrap_err().reason.contains(words), "{template}");
        }
        assert_eq!(check("{{ labels.price|default(\"5 $\") }}"), Ok(()));
    }

    #[test]
    fn loops_and_repetition_are_rejected() {
        for template in [
            "{{ \"x\" * 100000000 }}",
            "{{ \"}}\" * 100000000 }}",
            "{#}{{ ' #}{{ \"x\" * 100000000 }}{# ' }} #}",
            "{% for a in \"ab\" %}{% endfor %}",
            "{%-for a in \"ab\" %}{% endfor %}",
            "{%+ set a = since ~ since %}",
            "{%macro a() %}{{ a() }}{% endmacro %}",
            "{% include \"x\" %}",
            "{% raw %}{% endraw %}",
            &"x".repeat(LONGEST + 1),
        ] {
            assert!(check(template).is_err(), "{template}");
            assert!(filled(template).is_err(), "{template}");
        }
    }
}
