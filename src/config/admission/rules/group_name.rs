//! Object names for imported rule groups. A group's own name may be any text, while object names are
//! restricted and shared by all projects. So the name is derived, the same way each time.

use sha2::{Digest as _, Sha256};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, Name, Resource, cluster::DeclaredState};

/// Longest part of a group's own name that goes into a resource name.
const MAX_SLUG: usize = 100;

/// A unique object name for each group. A group that this project already has keeps its name, and
/// another project's name is never used.
pub(super) fn assign(groups: &[String], project: &str, state: &DeclaredState) -> Vec<Option<Name>> {
    let mut taken = BTreeSet::new();
    let mut names = vec![None; groups.len()];
    let is_exact = |group: &str| group.parse::<Name>().is_ok();
    // Groups whose own name is valid choose first, whatever the order in the file.
    for exact in [true, false] {
        for (position, group) in groups.iter().enumerate() {
            if is_exact(group) == exact {
                let name = choose(group, project, state, &taken);
                taken.extend(name.clone());
                names[position] = name;
            }
        }
    }
    names
}

fn choose(
    group: &str,
    project: &str,
    state: &DeclaredState,
    taken: &BTreeSet<Name>,
) -> Option<Name> {
    let slug = slug(group);
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(group)[..4]);
    let owner = if project.is_empty() { "all" } else { project };
    let candidates = [slug.clone(), format!("{owner}-{slug}"), format!("{owner}-{slug}-{hash}")];
    let find_in_project = |matches: &dyn Fn(&Resource) -> bool| {
        let mut stored = state.of(Kind::RuleGroup);
        stored.find(|it| of_project(it, project) && matches(it) && !taken.contains(&it.name))
    };
    let stored = find_in_project(&|it| it.name.as_str() == group)
        .or_else(|| find_in_project(&|it| is_titled(it, group)));
    if let Some(stored) = stored {
        return Some(stored.name.clone());
    }
    let mut names = candidates.iter().filter_map(|candidate| candidate.parse::<Name>().ok());
    names.find(|name| !taken.contains(name) && state.get(Kind::RuleGroup, name.as_str()).is_none())
}

fn of_project(group: &Resource, project: &str) -> bool {
    group.spec.get("project").and_then(|name| name.as_str()) == Some(project)
}

fn is_titled(group: &Resource, title: &str) -> bool {
    group.spec.get("title").and_then(|name| name.as_str()) == Some(title)
}

/// Reduces a text to the characters that an object name may have.
fn slug(text: &str) -> String {
    let mut slug = String::new();
    for c in text.chars().flat_map(char::to_lowercase) {
        let allowed = c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '.' | '_');
        if allowed && slug.len() < MAX_SLUG {
            slug.push(c);
        } else if !slug.ends_with('-') && slug.len() < MAX_SLUG {
            slug.push('-');
        }
    }
    let exact = text.parse::<Name>().is_ok();
    let slug = if exact { text.to_owned() } else { slug };
    let slug = slug.trim_matches(|c: char| !c.is_ascii_alphanumeric());
    if slug.is_empty() { "group".to_owned() } else { slug.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn names(groups: &[&str], state: &DeclaredState) -> Vec<String> {
        let groups: Vec<String> = groups.iter().map(ToString::to_string).collect();
        let names = assign(&groups, "shop", state);
        names.into_iter().map(|name| name.unwrap().to_string()).collect()
    }

    #[test]
    fn valid_names_are_kept_and_others_are_derived() {
        let state = fixture::cluster(1);
        assert_eq!(names(&["web", "Web Tier!", "主机"], &state), ["web", "web-tier", "group"]);
        // The group whose name is valid wins, whatever its position.
        assert_eq!(names(&["Web", "web"], &state), ["shop-web", "web"]);
        assert_eq!(names(&["a b", "a/b", "a+b"], &state), ["a-b", "shop-a-b", "shop-a-b-300273da"]);
    }

    #[test]
    fn a_group_of_another_project_is_never_taken_over() {
        let mut state = fixture::cluster(1);
        let group =
            |project: &str, title: &str| json!({"project": project, "title": title, "rules": []});
        fixture::put(&mut state, Kind::RuleGroup, "web", group("other", ""));
        assert_eq!(names(&["web"], &state), ["shop-web"]);
        fixture::put(&mut state, Kind::RuleGroup, "shop-web", group("shop", "web"));
        assert_eq!(names(&["web"], &state), ["shop-web"]);
        // Our group keeps its name after the other one is deleted.
        state.resources.clear();
        fixture::put(&mut state, Kind::RuleGroup, "shop-web", group("shop", "web"));
        assert_eq!(names(&["web"], &state), ["shop-web"]);
    }

    proptest! {
        #[test]
        fn any_texts_get_distinct_names(
            groups in proptest::collection::btree_set("\\PC{1,12}|[a-c -]{1,4}", 1..6),
        ) {
            let groups: Vec<String> = groups.into_iter().collect();
            let names = assign(&groups, "shop", &fixture::cluster(1));
            let different: BTreeSet<_> = names.iter().flatten().collect();
            prop_assert_eq!(different.len(), groups.len());
        }
    }
}
