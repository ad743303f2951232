//! The hint that follows the error for an unknown project.

use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_scope::Projects;

/// Up to so many projects are all listed.
const MAX_LISTED: usize = 10;
const CLOSEST: usize = 3;
/// No name is longer.
const MAX_COMPARED_CHARS: usize = 64;

/// Lists the projects of `state` that are `visible`; of many, those whose names are closest to `name`.
#[must_use]
pub fn project_hint(name: &str, state: &DeclaredState, visible: &Projects) -> String {
    let names = state.of(Kind::Project).map(|project| project.name.as_str());
    let names: Vec<&str> = names.filter(|name| visible.holds(name)).collect();
    if names.is_empty() {
        return "you have no projects yet".to_owned();
    }
    if names.len() <= MAX_LISTED {
        return format!("your projects are: {}", names.join(", "));
    }
    let name = name.chars().take(MAX_COMPARED_CHARS).collect::<String>().to_lowercase();
    let mut scored: Vec<_> = names.iter().map(|it| (strsim::jaro(&name, it), *it)).collect();
    scored.sort_by(|a, b| b.0.total_cmp(&a.0));
    let closest: Vec<&str> = scored.iter().take(CLOSEST).map(|(_, name)| *name).collect();
    format!("the closest of your {} projects are: {}", names.len(), closest.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    #[test]
    fn few_projects_are_all_listed_and_of_many_the_closest() {
        let mut state = fixture::empty();
        assert_eq!(project_hint("shop", &state, &Projects::All), "you have no projects yet");
        for name in (0..20).map(|n| format!("app-{n}")).chain(["web-shop".to_owned()]) {
            fixture::put(&mut state, Kind::Project, &name, json!({}));
        }
        let hint = project_hint("Webshop", &state, &Projects::All);
        assert!(hint.starts_with("the closest of your 21 projects are: web-shop, "), "{hint}");
        let visible = Projects::only(["app-1", "app-2"]);
        assert_eq!(project_hint("webshop", &state, &visible), "your projects are: app-1, app-2");
    }
}
