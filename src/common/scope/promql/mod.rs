//! Confines PromQL expressions by adding the scope's matcher to every selector.
//!
//! The text for Prometheus is printed from the tree, never spliced into the client's text. It is then parsed again:
//! every selector must have the matcher, and without the matchers the tree must equal the original ([`verify`]; that
//! check uses a short placeholder for a matcher that may name a thousand projects). Anything that promql-parser cannot
//! parse, parses differently from Prometheus, or drops is refused.
//!
//! The client's own matchers on `project` stay, and apply together with the scope's. The scope's matcher is left out of
//! a selector that already names one project of the scope, so confining twice changes nothing. `info()` reads series
//! that no selector names; `model::promql` refuses it, like all experimental functions.

#[cfg(test)]
mod tests;
mod verify;

use super::{Projects, Refusal, projects::LABEL};
use promql_parser::{
    label::{MatchOp, Matcher as QueryMatcher},
    parser::Expr,
};
use watchkeep_model::{
    matcher::{Matcher, Op},
    promql::{self, Fault, Unprintable},
};

/// The longest expression that is passed on, in bytes.
const MAX_EXPRESSION_BYTES: usize = 4 << 20;

/// The expression confined to `projects`. For [`Projects::All`] it is returned unchecked.
pub fn confine(expression: &str, projects: &Projects) -> Result<String, Fault> {
    confine_with(promql::read, expression, projects)
}

/// Like [`confine`], for what [`promql::read_query`] accepts.
pub fn confine_query(expression: &str, projects: &Projects) -> Result<String, Fault> {
    confine_with(promql::read_query, expression, projects)
}

type Parser = fn(&str) -> Result<Expr, Fault>;

fn confine_with(parser: Parser, expression: &str, projects: &Projects) -> Result<String, Fault> {
    match projects.matcher() {
        Some(matcher) => confined(&read(parser, expression)?, projects, &matcher),
        None => Ok(expression.to_owned()),
    }
}

/// Confines each selector of a `match[]` parameter. Without any, returns one for the whole scope.
pub fn confine_selectors(
    parameter: &str,
    selectors: &[String],
    projects: &Projects,
) -> Result<Vec<String>, Refusal> {
    let Some(matcher) = projects.matcher() else { return Ok(selectors.to_vec()) };
    if selectors.is_empty() {
        return Ok(vec![format!("{{{matcher}}}")]);
    }
    let confine =
        |text: &String| selector(text).and_then(|tree| confined(&tree, projects, &matcher));
    let refused = |fault| Refusal::Expression { parameter: parameter.to_owned(), fault };
    selectors.iter().map(|text| confine(text).map_err(refused)).collect()
}

fn confined(tree: &Expr, projects: &Projects, matcher: &Matcher) -> Result<String, Fault> {
    let placeholder = Matcher::new(LABEL, Op::Regex, "scope");
    verify::verify(&print(tree, &placeholder, &|_| false)?, tree, &placeholder)?;
    let own = matcher.to_string();
    let text = print(tree, matcher, &|given| {
        let names_one =
            given.name == LABEL && given.op == MatchOp::Equal && projects.holds(&given.value);
        names_one || promql::print_matcher(given) == own
    })?;
    if text.len() > MAX_EXPRESSION_BYTES {
        let reason = "the scope has too many projects for an expression of this size".to_owned();
        return Err(Fault { place: None, reason });
    }
    Ok(text)
}

/// Prints `tree` with `scope` as the first matcher of every selector, except those with a matcher that `is_confining`.
fn print(
    tree: &Expr,
    scope: &Matcher,
    is_confining: &dyn Fn(&QueryMatcher) -> bool,
) -> Result<String, Fault> {
    let scope = scope.to_string();
    let matchers = |given: &[QueryMatcher]| -> Vec<String> {
        let scope = (!given.iter().any(is_confining)).then(|| scope.clone());
        scope.into_iter().chain(given.iter().map(promql::print_matcher)).collect()
    };
    promql::print_with(tree, &matchers).map_err(|Unprintable { part }| Fault {
        place: None,
        reason: format!("{part} cannot be confined to a scope"),
    })
}

fn read(parser: Parser, expression: &str) -> Result<Expr, Fault> {
    let tree = parser(expression)?;
    match find_high_byte_escape(expression) {
        None => Ok(tree),
        Some(place) => {
            let reason = "a string with bytes that are not text cannot be confined to a scope";
            Err(Fault { place: Some(place), reason: reason.to_owned() })
        }
    }
}

fn selector(text: &str) -> Result<Expr, Fault> {
    let tree = read(promql::read_query, text)?;
    match &tree {
        Expr::VectorSelector(selector) if selector.at.is_none() && selector.offset.is_none() => {
            Ok(tree)
        }
        _ => Err(Fault { place: None, reason: "is not a series selector".to_owned() }),
    }
}

/// The position of the first string with an escaped byte of 0x80 or more. Prometheus reads that as one byte,
/// promql-parser as a character of two.
fn find_high_byte_escape(text: &str) -> Option<(usize, usize)> {
    let high = |string: &str| {
        let mut rest = string;
        while let Some(at) = rest.find('\\') {
            let escape = &rest.as_bytes()[at + 1..];
            if matches!(escape, [b'x', b'8'..=b'9' | b'a'..=b'f' | b'A'..=b'F', ..] | [b'2'..=b'7', ..])
            {
                return true;
            }
            rest = rest[at + 1..].get(1..).unwrap_or_default();
        }
        false
    };
    let tokens = promql::tokens(text);
    let found = tokens
        .into_iter()
        .find(|&(start, end)| text[start..].starts_with(['"', '\'']) && high(&text[start..end]))?;
    Some(promql::line_and_column(text, found.0))
}
