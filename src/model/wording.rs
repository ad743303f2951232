//! What a receiver wants to be said of an alert: a template in Jinja's language.
//!
//! Whoever looks after a receiver writes one, and the node that sends everybody's messages fills it in. So
//! it has no loops, no variables of its own, nothing that repeats a text and few filters: what comes out is
//! about as long as the template and the texts that stand in it, and is there at once.

pub use super::jinja::Fault;

use super::{
    jinja::{allowed, check_variables, environment},
    label::Labels,
};
use minijinja::{ErrorKind, UndefinedBehavior, context, value::Value};
use std::collections::BTreeMap;

/// Longest template, in bytes.
pub const LONGEST: usize = 2_000;
/// Of a text that is filled in so many characters are taken.
const FILLED: usize = 1_000;

/// What a template knows of an alert, by these names.
#[derive(Debug, Clone, Copy)]
pub struct TemplateAlert<'a> {
    /// `firing` or `resolved`.
    pub status: &'a str,
    /// When it began, with its zone.
    pub since: &'a str,
    /// Identity.
    pub labels: &'a Labels,
    /// Text.
    pub annotations: &'a BTreeMap<String, String>,
}

/// Whether a template can be filled in at all.
///
/// # Errors
/// The first fault.
pub fn check(template: &str) -> Result<(), Fault> {
    allowed(template, LONGEST, None)?;
    // No alert has to fit it, but what it calls has to be there.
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

/// Fills it in. What the alert has not is a fault, unless the template asks for it with `if` or `default`; so is
/// a text without a word: services refuse empty messages, and nobody wants one.
///
/// # Errors
/// The first fault.
pub fn fill(template: &str, about: TemplateAlert<'_>) -> Result<String, Fault> {
    allowed(template, LONGEST, None)?;
    let TemplateAlert { status, since, labels, annotations } = about;
    let (labels, annotations) = (texts(labels), texts(annotations));
    let known = context! { status, since, labels, annotations };
    let environment = environment(UndefinedBehavior::SemiStrict);
    let filled = environment.template_from_str(template)?.render(known)?;
    match filled.trim() {
        "" => Err(Fault { line: 1, reason: "it says nothing".to_owned() }),
        _ => Ok(filled),
    }
}

fn texts(of: &BTreeMap<String, String>) -> Value {
    let cut = |text: &str| text.chars().take(FILLED).collect::<String>();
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
    fn a_template_says_what_the_alert_has() {
        for (template, wanted) in [
            ("{{ labels.instance|upper }}: {{ annotations.summary }}", "DB-1: <b>95%</b>"),
            (
                "{% if status == \"firing\" %}since {{ since }}{% endif %}",
                "since 2023-11-14 22:13:20 UTC",
            ),
            ("{%- if annotations.runbook -%} x {%- else -%} none {%- endif -%}", "none"),
            ("{{ labels.job|default(\"-\") }}", "-"),
            ("**{{ labels.instance }}** {# {{ #}*", "**db-1** *"),
        ] {
            assert_eq!(filled(template), Ok(wanted.to_owned()), "{template}");
            assert_eq!(check(template), Ok(()), "{template}");
        }
    }

    #[test]
    fn what_is_missing_or_misspelled_is_a_fault_in_its_line() {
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
    fn nothing_in_it_can_grow_or_go_on() {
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
