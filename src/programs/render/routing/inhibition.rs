//! Confines inhibitions to one project. Both `alertmanager.yml` and the explanations of routing use this.

use watchkeep_model::{
    matcher::{Matcher, Op},
    re2,
    spec::Inhibition,
};

const PROJECT: &str = "project";

/// The labels that must be equal in source and target: the declared ones, and `project` unless the source matchers
/// name projects.
#[must_use]
pub fn equal(inhibition: &Inhibition) -> Vec<String> {
    let mut equal = inhibition.equal.clone();
    if !equal.iter().any(|name| name == PROJECT) && !names_projects(&inhibition.source_matchers) {
        equal.push(PROJECT.to_owned());
    }
    equal
}

/// Whether the matchers name specific projects. Otherwise an alert of any project could inhibit those of all others,
/// and anybody who may write a rule in one project could mute the whole site.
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
    fn only_matchers_with_explicit_names_count_as_naming_projects() {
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
