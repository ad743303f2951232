//! `/api/v1/history`: who changed what, when and why, with the diff.

pub(crate) mod revert;

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy, Visibility};
use watchkeep_admission::undo;
use watchkeep_model::{
    Kind, Resource, Revision, address_login::masked_spec, resource::Key, spec::RoleName,
};
use watchkeep_store::HistoryEntry;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    history::{reason, visible},
    list,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(history))
        .add(Policy::Within(RoleName::Viewer), routes!(one_revision))
        .add(Policy::WriteSome, routes!(revert::revert))
}

/// What happened to one object.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct HistoryLine {
    /// Revision of the change; several objects may share one.
    pub revision: String,
    pub at: String,
    pub actor: String,
    /// The reason; may be empty.
    pub why: String,
    /// Kind of the object.
    pub kind: String,
    pub name: String,
    /// `create`, `update` or `delete`.
    pub action: String,
    /// Unified diff of the object as YAML.
    pub diff: String,
    /// The client's roles allow undoing it.
    #[serde(default)]
    pub may_revert: bool,
}

/// A page of the history, newest first.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct History {
    /// Newest first.
    pub items: Vec<HistoryLine>,
    /// Pass it as `cursor` for the next page; absent at the end of the retained history.
    pub next: Option<String>,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct HistoryQuery {
    /// Text anywhere in object, author, reason or content.
    q: Option<String>,
    /// Only this kind.
    kind: Option<String>,
    /// Only objects of this name.
    name: Option<String>,
    /// Only changes by this account; `watchkeep` for automatic reverts.
    by: Option<String>,
    /// Only revisions below this one: `next` of the page before.
    before: Option<String>,
    /// The same as `before`.
    cursor: Option<String>,
    /// Items per page, 1 to 1000; a revision is never split across pages.
    limit: Option<String>,
}

/// Who changed what, newest first.
#[utoipa::path(get, path = "/api/v1/history", tag = "history", params(HistoryQuery),
    responses((status = 200, description = "Newest first", body = History)))]
async fn history(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<HistoryQuery>,
) -> Result<axum::Json<History>, Problem> {
    let (_, limit) = list::window(query.limit.as_deref(), None)?;
    let before = query.before.as_deref().or(query.cursor.as_deref());
    let before = before.map(revision).transpose()?;
    let filter = Filter::of(query, deps.visibility(&identity))?;
    let page = move || -> Result<History, Problem> {
        let store = &deps.store;
        let (entries, more) = match filter.one_object() {
            Some(key) => {
                let entries = store.history(Some(&key), before, limit)?;
                let more = entries.len() == limit;
                (entries, more)
            }
            None => store.history_where(before, limit, |entry| filter.matches(entry, &deps))?,
        };
        let next = entries.last().filter(|_| more).map(|last| last.revision.to_string());
        let matching = entries.iter().filter(|entry| filter.matches(entry, &deps));
        let items = matching.map(|entry| line(entry, &deps, &identity)).collect();
        Ok(History { items, next })
    };
    let page = tokio::task::spawn_blocking(page)
        .await
        .map_err(|error| Problem::internal(error.to_string()))??;
    Ok(axum::Json(page))
}

/// Selects the entries that were requested and that the client may see.
struct Filter {
    visibility: Visibility,
    kind: Option<Kind>,
    name: Option<String>,
    by: Option<String>,
    /// In lower case.
    text: Option<String>,
}

impl Filter {
    fn of(query: HistoryQuery, visibility: Visibility) -> Result<Self, Problem> {
        let kind = query.kind.as_deref().map(str::parse).transpose();
        let kind = kind
            .map_err(|e: watchkeep_model::kind::UnknownKind| Problem::bad_query(e.to_string()))?;
        let given = |text: Option<String>| text.filter(|text| !text.trim().is_empty());
        Ok(Self {
            visibility,
            kind,
            name: given(query.name),
            by: given(query.by),
            text: given(query.q).map(|text| text.trim().to_lowercase()),
        })
    }

    /// The key, if the request is for one object and nothing else. The store can look up its history without a scan.
    fn one_object(&self) -> Option<Key> {
        // For a confined client, the end of a page would reveal hidden entries.
        if !self.kind.is_some_and(|kind| self.visibility.sees_all(kind))
            || self.by.is_some()
            || self.text.is_some()
        {
            return None;
        }
        Some(Key { kind: self.kind?, name: self.name.as_deref()?.parse().ok()? })
    }

    fn matches(&self, entry: &HistoryEntry, deps: &Deps) -> bool {
        visible(entry, &self.visibility)
            && self.kind.is_none_or(|kind| kind == entry.key.kind)
            && self.name.as_deref().is_none_or(|name| name == entry.key.name.as_str())
            && self.by.as_deref().is_none_or(|by| by == entry.actor)
            && self.text.as_deref().is_none_or(|text| mentions(entry, text, deps))
    }
}

fn mentions(entry: &HistoryEntry, text: &str, deps: &Deps) -> bool {
    let has = |part: &str| part.to_lowercase().contains(text);
    has(&entry.key.to_string())
        || has(&entry.actor)
        || has(reason(entry, deps))
        || [&entry.before, &entry.after]
            .into_iter()
            .flatten()
            .any(|it| has(&masked_spec(it.kind, &it.spec).to_string()))
}

fn revision(text: &str) -> Result<Revision, Problem> {
    text.parse().map_err(|_| Problem::bad_query("`before` must be the `next` of a page"))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RevisionQuery {
    /// Another revision: returns the diff between the states after the two, from older to newer.
    against: Option<String>,
}

/// Everything one revision changed, or with `against` what differs between two.
#[utoipa::path(get, path = "/api/v1/history/{revision}", tag = "history",
    params(("revision" = String, Path, description = "A revision"), RevisionQuery),
    responses((status = 200, description = "Its changes", body = History)))]
async fn one_revision(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(text): Path<String>,
    Query(query): Query<RevisionQuery>,
) -> Result<axum::Json<History>, Problem> {
    let visibility = deps.visibility(&identity);
    let mut entries = visible_entries(&deps, &visibility, &text)?;
    if let Some(other) = query.against.as_deref() {
        // Both must exist, or the entries between them may have been pruned. Both must be visible, or the response would
        // reveal that another project made a change.
        visible_entries(&deps, &visibility, other)?;
        entries = between(&deps, &text, other)?;
        entries.retain(|entry| visible(entry, &visibility));
    }
    Ok(axum::Json(History {
        items: entries.iter().map(|entry| line(entry, &deps, &identity)).collect(),
        next: None,
    }))
}

/// What differs between the states after two revisions: one entry for each object, with author
/// and revision of its newest change.
fn between(deps: &Deps, one: &str, other: &str) -> Result<Vec<HistoryEntry>, Problem> {
    let number = |text: &str| text.parse::<Revision>().map_err(|_| no_revision(text));
    let one = number(one)?;
    let other = number(other)?;
    let mut net: BTreeMap<Key, HistoryEntry> = BTreeMap::new();
    // Newest first: an object's first entry has the author and the final state, its last one the initial state.
    for entry in deps.store.history_since(one.min(other))? {
        if entry.revision > one.max(other) {
            continue;
        }
        match net.get_mut(&entry.key) {
            Some(newer) => newer.before = entry.before,
            None => {
                net.insert(entry.key.clone(), entry);
            }
        }
    }
    let same = |entry: &HistoryEntry| match (&entry.before, &entry.after) {
        (None, None) => true,
        (Some(old), Some(new)) => old.spec == new.spec && old.labels == new.labels,
        _ => false,
    };
    Ok(net.into_values().filter(|entry| !same(entry)).collect())
}

fn no_revision(text: &str) -> Problem {
    Problem::missing(format!("revision {}", text.chars().take(40).collect::<String>()))
}

/// The visible entries of one revision; 404 if there are none.
fn visible_entries(
    deps: &Deps,
    visibility: &Visibility,
    text: &str,
) -> Result<Vec<HistoryEntry>, Problem> {
    let mut entries = entries_of(deps, text)?;
    entries.retain(|entry| visible(entry, visibility));
    if entries.is_empty() { Err(no_revision(text)) } else { Ok(entries) }
}

fn entries_of(deps: &Deps, text: &str) -> Result<Vec<HistoryEntry>, Problem> {
    let revision: Revision = text.parse().map_err(|_| no_revision(text))?;
    let entries = deps.store.history_of(revision)?;
    if entries.is_empty() { Err(no_revision(text)) } else { Ok(entries) }
}

fn line(entry: &HistoryEntry, deps: &Deps, identity: &Identity) -> HistoryLine {
    let action = match (&entry.before, &entry.after) {
        (None, _) => "create",
        (Some(_), Some(_)) => "update",
        (Some(_), None) => "delete",
    };
    HistoryLine {
        revision: entry.revision.to_string(),
        at: entry.at.to_string(),
        actor: entry.actor.clone(),
        why: reason(entry, deps).to_owned(),
        kind: entry.key.kind.to_string(),
        name: entry.key.name.to_string(),
        action: action.into(),
        diff: diff(entry.before.as_deref(), entry.after.as_deref()),
        may_revert: revert::is_allowed(entry, &deps.unconfined_state(), identity),
    }
}

/// Unified diff of two states of an object, as YAML without the server's fields.
#[must_use]
pub(crate) fn diff(before: Option<&Resource>, after: Option<&Resource>) -> String {
    let text = |object: Option<&Resource>| object.map(yaml).unwrap_or_default();
    let before = text(before);
    let after = text(after);
    watchkeep_base::diff::unified((&before, &after), None, None)
}

/// An object as a user would write it.
fn yaml(object: &Resource) -> String {
    let mut shown = undo::declared(object);
    shown.spec = masked_spec(shown.kind, &shown.spec);
    watchkeep_render::yaml::text(&shown).unwrap_or_default()
}
