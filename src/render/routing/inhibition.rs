//! Whose alerts an inhibition lets hold back whose: one answer for `alertmanager.yml` and for
//! whoever is told about it.

use watchkeep_model::{
    matcher::{Matcher, Op},
    re2,
    spec::Inhibition,
};

/// Says whose an alert is.
const PROJECT: &str = "project";

/// Labels that must be equal in both alerts: those declared, and `project` unless the source says
/// whose alerts hold others back.
#[must_use]
pub fn equal(inhibition: &Inhibition) -> Vec<String> {
    let mut equal = inhibition.equal.clone();
    if !equal.iter().any(|name| name == PROJECT) && !names_projects(&inhibition.source_matchers) {
        equal.push(PROJECT.to_owned());
    }
    equal
}

/// Whether the matchers say whose alerts they are about. Where they do not, an alert of any project
/// would hold back those of all: whoever may write a rule there could mute everybody.
fn names_projects(matchers: &[String]) -> bool {
    let names = |matcher: Matcher| match matcher.op {
        _ if matcher.name != PROJECT => false,
        Op::Equal => !matcher.value.is_empty(),
        Op::Regex => re2::alternatives(&matcher.value)
            .is_some_and(|names| !names.is_empty() && names.iter().all(|name| !name.is_empty())),
        Op::NotEqual | Op::NotRegex => false,
    };
    matchers.iter().filter_map(|text| Matcher::parse(text).ok()).any(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_matchers_that_name_them_say_of_which_projects_alerts_hold_others_back() {
        let names = |matcher: &str| names_projects(&["a=\"b\"".to_owned(), matcher.to_owned()]);
        assert!(names("project=\"base\"") && names("project=~\"base|net\""));
        for wide in [
            "project!=\"\"",
            "project=\"\"",
            "project=~\".+\"",
            "project=~\"base|\"",
            "project!~\"shop\"",
            "projects=\"base\"",
            "severity=\"critical\"",
        ] {
            assert!(!names(wide), "{wide}");
        }
    }
}
