//! Restricts what users' Jinja templates may do.
//!
//! Anybody who may edit a receiver or a channel can write one, and it runs on the node that sends everybody's messages.
//! So it must finish at once: templates cannot define variables or repeat a text, have few filters, and can loop only
//! over the alerts, without nesting.

use minijinja::{Environment, Error, Template, UndefinedBehavior, filters};

/// An error in a template, or in rendering it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {reason}")]
pub struct Fault {
    /// In the template, from 1.
    pub line: usize,
    /// Shown to the user.
    pub reason: String,
}

impl From<Error> for Fault {
    fn from(error: Error) -> Self {
        let kind = error.kind();
        let reason = error.detail().map_or_else(|| kind.to_string(), |it| format!("{kind}: {it}"));
        Self { line: error.line().unwrap_or(1), reason }
    }
}

/// An environment with only the filters that every template may use.
pub(super) fn environment<'template>(missing: UndefinedBehavior) -> Environment<'template> {
    let mut environment = Environment::empty();
    environment.set_undefined_behavior(missing);
    environment.add_filter("default", filters::default);
    environment.add_filter("lower", filters::lower);
    environment.add_filter("trim", filters::trim);
    environment.add_filter("upper", filters::upper);
    environment
}

/// Checks a template before Jinja parses it. `over` is the only list that it may loop over.
pub(super) fn allowed(template: &str, max_bytes: usize, over: Option<&str>) -> Result<(), Fault> {
    let fault = |at: usize, reason: String| {
        let line = template[..at].matches('\n').count() + 1;
        Err(Fault { line, reason })
    };
    if template.len() > max_bytes {
        return fault(0, format!("the template is longer than {max_bytes} bytes"));
    }
    let mut at = 0;
    let mut is_in_loop = false;
    while let Some(found) = template[at..].find('{') {
        at += found;
        let rest = &template[at..];
        if let Some(comment) = rest.strip_prefix("{#") {
            at += comment.find("#}").map_or(rest.len(), |end| end + 4);
        } else if rest.starts_with("{{") || rest.starts_with("{%") {
            let (inside, size) = match tag(rest) {
                Ok(tag) => tag,
                Err((bad, c)) => {
                    return fault(at + bad, format!("`{c}` is not allowed between braces"));
                }
            };
            if is_go(inside) {
                let reason = "this is Go's syntax, as in Alertmanager; templates here are Jinja: \
                              write `labels.instance` for `.Labels.instance`, and `{% if … %}`";
                return fault(at, reason.to_owned());
            }
            if rest.starts_with("{%")
                && let Err(reason) = statement(inside, over, &mut is_in_loop)
            {
                return fault(at, reason);
            }
            at += size;
        } else {
            at += 1;
        }
    }
    Ok(())
}

/// Whether a word outside of strings begins as Go's fields and variables do: `.Labels`, `$labels`.
fn is_go(inside: &str) -> bool {
    let code = inside.split(['"', '\'']).next().unwrap_or_default();
    let mut words = code.trim_start_matches('-').split_whitespace();
    let is_field = |word: &str| {
        word.strip_prefix('.').is_some_and(|name| name.starts_with(char::is_uppercase))
    };
    words.any(|word| word.starts_with('$') || is_field(word))
}

/// Fails at the first unknown variable of `template`.
pub(super) fn check_variables(
    template: &Template<'_, '_>,
    is_known: impl Fn(&str) -> bool,
) -> Result<(), Fault> {
    let used = template.undeclared_variables(false);
    let Some(name) = used.iter().filter(|name| !is_known(name)).min() else { return Ok(()) };
    let before = template.source().split(name.as_str()).next().unwrap_or_default();
    Err(Fault { line: before.matches('\n').count() + 1, reason: format!("there is no `{name}`") })
}

/// The content and the total length of the tag that `text` begins with, or the position of a forbidden character.
/// Braces and backslashes are forbidden in its strings too, so the tag ends for Jinja where it ends here.
fn tag(text: &str) -> Result<(&str, usize), (usize, char)> {
    let mut quote = None;
    let mut last = ' ';
    for (at, c) in text.char_indices().skip(2) {
        match quote {
            _ if matches!(c, '{' | '*' | '\\') => return Err((at, c)),
            Some(open) if c == open => quote = None,
            None if matches!(c, '"' | '\'') => quote = Some(c),
            None if c == '}' && matches!(last, '}' | '%') => return Ok((&text[2..at - 1], at + 1)),
            _ => {}
        }
        last = c;
    }
    // It is not closed, which Jinja will report.
    Ok((&text[2..], text.len()))
}

/// Allows only conditions and simple loops. Other statements can run for ever, or load other templates.
fn statement(inside: &str, over: Option<&str>, is_in_loop: &mut bool) -> Result<(), String> {
    let inside = inside.trim_start_matches(['-', '+']).trim_start();
    let end = inside.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let word = &inside[..end.unwrap_or(inside.len())];
    match (word, over) {
        ("if" | "elif" | "else" | "endif", _) => Ok(()),
        ("endfor", Some(_)) => {
            *is_in_loop = false;
            Ok(())
        }
        ("for", Some(list)) => {
            let words = inside.trim_end_matches(['-', '+']).split_whitespace();
            let is_plain = match words.collect::<Vec<_>>()[..] {
                ["for", _, "in", of] => of == list,
                _ => false,
            };
            if std::mem::replace(is_in_loop, true) || !is_plain {
                return Err(format!(
                    "loops are written `for alert in {list}`, and none is within another"
                ));
            }
            Ok(())
        }
        (_, None) => Err(format!("`{word}` is not allowed: only if, elif, else and endif are")),
        (_, Some(_)) => {
            Err(format!("`{word}` is not allowed: only if, elif, else, endif, for and endfor are"))
        }
    }
}
