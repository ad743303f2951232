//! Which of Grafana's dashboards and folders a user may see. Grafana knows no projects, so its lists are fetched whole,
//! filtered here, and only then paged.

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
use watchkeep_render::grafana::project_of_folder;
use watchkeep_scope::params;
use watchkeep_web::{deps::Deps, error::Problem};

/// The largest page that Grafana returns.
pub(super) const MAX_LIMIT: usize = 5000;
/// Grafana's page size when the request gives none.
const DEFAULT_LIMIT: usize = 1000;

/// What a user may see in Grafana.
pub(super) enum Visibility {
    All,
    /// Only what belongs to some projects.
    Part {
        /// The uids of the visible dashboards.
        uids: BTreeSet<String>,
        /// The confined state. A folder is visible if its project is in it.
        state: Arc<DeclaredState>,
    },
}

impl Visibility {
    pub(super) fn by(identity: &Identity, deps: &Deps) -> Self {
        let visibility = deps.visibility(identity);
        if visibility.sees_all(Kind::Dashboard) {
            return Self::All;
        }
        let whole = deps.unconfined_state();
        let state = visibility.state_for(Kind::Dashboard);
        let declared = uids(whole.of(Kind::Dashboard));
        let built_in_uids = built_in::all().iter().map(|it| of_built_in(it.name));
        let built_in_uids =
            built_in_uids.filter(|uid| !declared.contains_key(uid)).collect::<Vec<_>>();
        let visible = declared
            .into_iter()
            .filter(|(_, name)| state.get(Kind::Dashboard, name.as_str()).is_some());
        let uids = visible.map(|(uid, _)| uid).chain(built_in_uids).collect();
        Self::Part { uids, state }
    }

    /// Whether the dashboard with this uid is visible.
    pub(super) fn has(&self, uid: &str) -> bool {
        match self {
            Self::All => true,
            Self::Part { uids, .. } => uids.contains(uid),
        }
    }

    /// Whether an item of Grafana's lists, or a folder, is visible.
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
                .is_some_and(|title| state.get(Kind::Project, project_of_folder(title)).is_some()),
            Some(_) => false,
        }
    }

    /// Filters and pages a list, in any of Grafana's formats.
    pub(super) fn filter_list(&self, mut response: Value, page: Page) -> Value {
        let list = match &mut response {
            Value::Array(list) => Some(list),
            Value::Object(fields) => {
                // These fields are computed from hidden items too.
                for field in ["facets", "maxScore", "metadata", "queryCost", "totalHits"] {
                    fields.remove(field);
                }
                let field = if fields.contains_key("hits") { "hits" } else { "items" };
                fields.get_mut(field).and_then(Value::as_array_mut)
            }
            _ => None,
        };
        let Some(list) = list else { return Value::Null };
        list.retain(|item| self.shows(item));
        // A score depends on how many dashboards of all projects have the word.
        for item in list.iter_mut().filter_map(Value::as_object_mut) {
            item.retain(|field, _| !["explain", "score"].contains(&field.as_str()));
        }
        let n_all = list.len();
        let tags = page.counts_tags.then(|| count_tags(list));
        *list = std::mem::take(list).into_iter().skip(page.skip).take(page.take).collect();
        if let Some(fields) = response.as_object_mut().filter(|it| it.contains_key("hits")) {
            fields.insert("totalHits".to_owned(), n_all.into());
            if let Some(terms) = tags {
                fields.insert(
                    "facets".to_owned(),
                    json!({"tags": {"field": "tags", "terms": terms}}),
                );
            }
        }
        response
    }
}

/// The tags of `items`, with their counts.
pub(super) fn count_tags(items: &[Value]) -> Value {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let tags = items.iter().filter_map(|item| item["tags"].as_array()).flatten();
    for tag in tags.filter_map(Value::as_str) {
        *counts.entry(tag).or_default() += 1;
    }
    counts.into_iter().map(|(term, count)| json!({"term": term, "count": count})).collect()
}

/// The requested part of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Page {
    skip: usize,
    take: usize,
    /// Whether the facet `tags` is requested, which covers all pages.
    counts_tags: bool,
}

/// Rewrites a query to request the whole list, and returns the page that it asked for.
pub(super) fn unpaged(query: Option<&str>) -> Result<(String, Page), Problem> {
    let mut pairs = params::read("the address", query.unwrap_or_default().as_bytes())
        .map_err(|refused| Problem::bad_query(refused.to_string()))?;
    let number = |name: &str| {
        let found = pairs.iter().find(|(key, _)| key == name)?;
        found.1.parse::<usize>().ok().filter(|number| *number > 0)
    };
    let take = number("limit").unwrap_or(DEFAULT_LIMIT).min(MAX_LIMIT);
    let before = |page: usize| page.saturating_sub(1).saturating_mul(take);
    let skip = number("offset").or_else(|| number("page").map(before)).unwrap_or_default();
    let counts_tags = pairs.iter().any(|(name, value)| name == "facet" && value == "tags");
    pairs.retain(|(name, _)| !["limit", "offset", "page", "continue"].contains(&name.as_str()));
    pairs.push(("limit".to_owned(), MAX_LIMIT.to_string()));
    let pairs: Vec<(&str, String)> =
        pairs.iter().map(|(name, value)| (name.as_str(), value.clone())).collect();
    Ok((params::write(&pairs), Page { skip, take, counts_tags }))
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

    const ALL: Page = Page { skip: 0, take: 9, counts_tags: false };

    #[test]
    fn lists_hold_only_items_of_the_users_projects() {
        let search = json!([
            {"type": "dash-folder", "uid": "f1", "title": "shop"},
            {"type": "dash-folder", "uid": "f2", "title": "bank"},
            {"type": "dash-db", "uid": "web", "title": "Web"},
            {"type": "dash-db", "uid": "vault", "title": "shop"},
            {"type": "library", "uid": "web", "title": "shop"},
        ]);
        let filtered = shop().filter_list(search.clone(), ALL);
        assert_eq!(filtered, json!([search[0], search[2]]));
        let hits = json!({
            "totalHits": 3,
            "facets": {"tags": ["secret"]},
            "hits": [
                {"resource": "dashboards", "name": "vault", "title": "Vault"},
                {"resource": "dashboards", "name": "web", "title": "Web"},
                {"resource": "folders", "name": "f1", "title": "shop"},
            ],
        });
        let filtered = shop().filter_list(hits.clone(), Page { skip: 1, take: 1, ..ALL });
        assert_eq!(filtered, json!({"totalHits": 2, "hits": [hits["hits"][2]]}));
        let folders = json!({"items": [{"metadata": {"name": "f2"}, "spec": {"title": "bank"}}]});
        assert_eq!(shop().filter_list(folders, ALL), json!({"items": []}));
        assert_eq!(shop().filter_list(json!("anything else"), ALL), Value::Null);
    }

    #[test]
    fn pages_are_cut_after_filtering() {
        let of = |query: &str| unpaged(Some(query)).unwrap();
        let (query, page) = of("query=a%26b&limit=50&page=3");
        assert_eq!(
            (query.as_str(), page),
            ("query=a%26b&limit=5000", Page { skip: 100, take: 50, ..ALL })
        );
        assert_eq!(of("offset=20&limit=10").1, Page { skip: 20, take: 10, ..ALL });
        assert_eq!(unpaged(None).unwrap().1, Page { skip: 0, take: DEFAULT_LIMIT, ..ALL });
        assert!(unpaged(Some("a=1;limit=2")).is_err());
    }
}
