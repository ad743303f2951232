//! What of the dashboards and folders in Grafana somebody may see. Grafana knows no projects: where it tells
//! of many, what is not theirs is taken out here, and only then cut into pages.

use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_access::Identity;
use watchkeep_dashboard::{
    built_in,
    uid::{of_built_in, uids},
};
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_scope::params;
use watchkeep_web::{deps::Deps, error::Problem};

/// So many Grafana tells of at once.
const MOST: usize = 5000;
/// And so many where nobody says how many.
const USUAL: usize = 1000;

/// What somebody may see.
pub(super) enum Visibility {
    /// All there is.
    All,
    /// What belongs to some projects.
    Part {
        /// Dashboards, as Grafana knows them.
        uids: BTreeSet<String>,
        /// With the projects, by which folders are called.
        state: Arc<DeclaredState>,
    },
}

impl Visibility {
    pub(super) fn by(identity: &Identity, deps: &Deps) -> Self {
        let sight = deps.visibility(identity);
        if sight.sees_all(Kind::Dashboard) {
            return Self::All;
        }
        let (whole, state) = (deps.unconfined_state(), sight.part(Kind::Dashboard));
        let declared = uids(whole.of(Kind::Dashboard));
        let everybodys = built_in::all().iter().map(|it| of_built_in(it.name));
        let everybodys = everybodys.filter(|uid| !declared.contains_key(uid)).collect::<Vec<_>>();
        let theirs = declared
            .into_iter()
            .filter(|(_, name)| state.get(Kind::Dashboard, name.as_str()).is_some());
        let uids = theirs.map(|(uid, _)| uid).chain(everybodys).collect();
        Self::Part { uids, state }
    }

    /// Whether there is such a dashboard for them.
    pub(super) fn has(&self, uid: &str) -> bool {
        match self {
            Self::All => true,
            Self::Part { uids, .. } => uids.contains(uid),
        }
    }

    /// Whether an item of Grafana's lists, or a folder, is theirs.
    pub(super) fn shows(&self, item: &Value) -> bool {
        let Self::Part { uids, state } = self else { return true };
        let first = |fields: &[&str]| {
            fields.iter().find_map(|field| item.pointer(field)).and_then(Value::as_str)
        };
        match first(&["/type", "/resource", "/kind"]) {
            Some("dash-db" | "dashboards" | "Dashboard") => {
                first(&["/uid", "/name"]).is_some_and(|uid| uids.contains(uid))
            }
            Some("dash-folder" | "folders" | "Folder") | None => first(&["/title", "/spec/title"])
                .is_some_and(|title| state.get(Kind::Project, title).is_some()),
            Some(_) => false,
        }
    }

    /// The tags of their dashboards among those `found`, and how many have each.
    pub(super) fn tags(&self, found: &Value) -> Value {
        let theirs = found.as_array().into_iter().flatten().filter(|item| self.shows(item));
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for tag in theirs.filter_map(|item| item["tags"].as_array()).flatten() {
            if let Some(tag) = tag.as_str() {
                *counts.entry(tag).or_default() += 1;
            }
        }
        counts.into_iter().map(|(term, count)| json!({"term": term, "count": count})).collect()
    }

    /// The part of a list that is theirs, whichever of Grafana's forms it has.
    pub(super) fn part(&self, mut answer: Value, page: Page) -> Value {
        let list = match &mut answer {
            Value::Array(list) => Some(list),
            Value::Object(fields) => {
                // They tell how many there are, and of what.
                for field in ["facets", "metadata", "totalHits"] {
                    fields.remove(field);
                }
                let field = if fields.contains_key("hits") { "hits" } else { "items" };
                fields.get_mut(field).and_then(Value::as_array_mut)
            }
            _ => None,
        };
        let Some(list) = list else { return Value::Null };
        list.retain(|item| self.shows(item));
        let n_all = list.len();
        *list = std::mem::take(list).into_iter().skip(page.skip).take(page.take).collect();
        if let Some(fields) = answer.as_object_mut().filter(|it| it.contains_key("hits")) {
            fields.insert("totalHits".to_owned(), n_all.into());
        }
        answer
    }
}

/// Which part of a list is asked for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Page {
    skip: usize,
    take: usize,
}

/// The query that asks for all of a list, and which part of it was asked for.
pub(super) fn whole(query: Option<&str>) -> Result<(String, Page), Problem> {
    let mut asked = params::read("the address", query.unwrap_or_default().as_bytes())
        .map_err(|refused| Problem::bad_query(refused.to_string()))?;
    let number = |name: &str| {
        let found = asked.iter().find(|(asked, _)| asked == name)?;
        found.1.parse::<usize>().ok().filter(|number| *number > 0)
    };
    let take = number("limit").unwrap_or(USUAL).min(MOST);
    let before = |page: usize| page.saturating_sub(1).saturating_mul(take);
    let skip = number("offset").or_else(|| number("page").map(before)).unwrap_or_default();
    asked.retain(|(name, _)| !["limit", "offset", "page", "continue"].contains(&name.as_str()));
    asked.push(("limit".to_owned(), MOST.to_string()));
    let asked: Vec<(&str, String)> =
        asked.iter().map(|(name, value)| (name.as_str(), value.clone())).collect();
    Ok((params::write(&asked), Page { skip, take }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn shop() -> Visibility {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        Visibility::Part { uids: ["web".to_owned()].into(), state: Arc::new(state) }
    }

    const ALL: Page = Page { skip: 0, take: 9 };

    #[test]
    fn lists_have_what_belongs_to_ones_projects() {
        let search = json!([
            {"type": "dash-folder", "uid": "f1", "title": "shop"},
            {"type": "dash-folder", "uid": "f2", "title": "bank"},
            {"type": "dash-db", "uid": "web", "title": "Web"},
            {"type": "dash-db", "uid": "vault", "title": "shop"},
            {"type": "library", "uid": "web", "title": "shop"},
        ]);
        let seen = shop().part(search.clone(), ALL);
        assert_eq!(seen, json!([search[0], search[2]]));
        let hits = json!({
            "totalHits": 3,
            "facets": {"tags": ["secret"]},
            "hits": [
                {"resource": "dashboards", "name": "vault", "title": "Vault"},
                {"resource": "dashboards", "name": "web", "title": "Web"},
                {"resource": "folders", "name": "f1", "title": "shop"},
            ],
        });
        let seen = shop().part(hits.clone(), Page { skip: 1, take: 1 });
        assert_eq!(seen, json!({"totalHits": 2, "hits": [hits["hits"][2]]}));
        let folders = json!({"items": [{"metadata": {"name": "f2"}, "spec": {"title": "bank"}}]});
        assert_eq!(shop().part(folders, ALL), json!({"items": []}));
        assert_eq!(shop().part(json!("anything else"), ALL), Value::Null);
    }

    #[test]
    fn pages_are_cut_of_what_is_left() {
        let of = |query: &str| whole(Some(query)).unwrap();
        let (query, page) = of("query=a%26b&limit=50&page=3");
        assert_eq!(
            (query.as_str(), page),
            ("query=a%26b&limit=5000", Page { skip: 100, take: 50 })
        );
        assert_eq!(of("offset=20&limit=10").1, Page { skip: 20, take: 10 });
        assert_eq!(whole(None).unwrap().1, Page { skip: 0, take: USUAL });
        assert!(whole(Some("a=1;limit=2")).is_err());
    }
}
