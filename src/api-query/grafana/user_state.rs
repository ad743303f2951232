//! What Grafana keeps of somebody: the dashboards that they starred, and what they prefer. Its database stays
//! behind when it moves to another node. So each change is copied before it is answered, and before the next
//! page that they open there Grafana gets back what it does not have.

use super::call::Call;
use axum::http::{self, Method};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use watchkeep_access::account_data::Owner;
use watchkeep_dashboard::{
    built_in,
    uid::{of_built_in, uids},
};
use watchkeep_model::Kind;
use watchkeep_web::{AppState, auth, deps::Deps, error::Problem, extract};

/// Of the row, behind the account.
const PLACE: &str = "grafana";
/// A row goes to all nodes.
const MOST_BYTES: usize = 32 * 1024;

/// Nodes of older binaries let people change things in Grafana without a copy.
const LEVEL: u32 = 4;

const STARRED: &str = "/api/search?type=dash-db&starred=true&limit=5000";
const STAR: &str = "/api/user/stars/dashboard/uid/";
const PREFERENCES: &str = "/api/user/preferences";
/// The same in the API that Grafana has since version 13, by the beginning of the path.
const NEWER_STARS: &str = "/apis/collections.grafana.app/";
const NEWER_STAR: &str = "/update/dashboard.grafana.app/Dashboard/";
const NEWER_PREFERENCES: &str = "/apis/preferences.grafana.app/";
/// Of the preferences, those that are written as they are read.
const FIELDS: [&str; 8] = [
    "homeDashboardUID",
    "language",
    "navbar",
    "queryHistory",
    "regionalFormat",
    "theme",
    "timezone",
    "weekStart",
];

/// What somebody has there.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct UserState {
    /// Dashboards, as Grafana knows them.
    stars: BTreeSet<String>,
    preferences: Map<String, Value>,
    /// Grafana may have more: it was copied while the cluster had older binaries. Level 4.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_part: bool,
}

/// Copies what a request has just changed.
///
/// # Errors
/// It could not be kept, and would be gone one day.
pub(super) async fn copy(state: &AppState, call: &Call) -> Result<(), Problem> {
    let Some(changed) = StateChange::by(&call.parts.method, call.path()) else { return Ok(()) };
    let deps = state.deps()?;
    let Some(owner) = Owner::of(&deps.unconfined_state(), &call.visitor.identity) else {
        return Ok(());
    };
    // Of two changes at the same moment the later may undo the other one: people do one thing at a time.
    let kept = owner.read::<UserState>(&deps.store, PLACE)?.map(|kept| kept.value);
    let own = match (kept, changed) {
        (Some(mut own), StateChange::Star { uid, is_set }) => {
            if is_set {
                own.stars.insert(uid)
            } else {
                own.stars.remove(&uid)
            };
            own
        }
        (Some(own), StateChange::Stars) => {
            UserState { stars: UserState::there(state, call).await?.stars, ..own }
        }
        (Some(own), StateChange::Preferences) => {
            UserState { preferences: UserState::there(state, call).await?.preferences, ..own }
        }
        (None, _) => UserState::there(state, call).await?,
    };
    let own = if own.is_part { own.joined(&UserState::there(state, call).await?) } else { own };
    own.keep(deps, &owner, call).await
}

/// Gives Grafana back what it does not have of whoever opens a page. What cannot be given back now is at the
/// next one.
pub(super) async fn give_back(state: &AppState, call: &Call) {
    if let Err(problem) = given_back(state, call).await {
        let cause = problem.log.as_ref().unwrap_or(&problem.detail);
        tracing::warn!(%cause, "Grafana did not get back somebody's stars and preferences");
    }
}

async fn given_back(state: &AppState, call: &Call) -> Result<(), Problem> {
    let deps = state.deps()?;
    let declared = deps.unconfined_state();
    let Some(owner) = Owner::of(&declared, &call.visitor.identity) else { return Ok(()) };
    let there = UserState::there(state, call).await?;
    let Some(kept) = owner.read::<UserState>(&deps.store, PLACE)? else {
        // They have changed nothing since copies are made.
        return match there == UserState::default() {
            true => Ok(()),
            false => there.keep(deps, &owner, call).await,
        };
    };
    let mut kept = kept.value;
    if kept.is_part || declared.meta.feature_level < LEVEL {
        let joined = kept.clone().joined(&there);
        if joined != kept || declared.meta.feature_level >= LEVEL {
            joined.clone().keep(deps, &owner, call).await?;
        }
        kept = joined;
    }
    let known = uids(declared.of(Kind::Dashboard));
    let is_built_in = |uid: &String| built_in::all().iter().any(|it| of_built_in(it.name) == *uid);
    kept.stars.retain(|uid| known.contains_key(uid) || is_built_in(uid));
    let call = call.anew();
    for uid in there.stars.symmetric_difference(&kept.stars) {
        let method = if kept.stars.contains(uid) { Method::POST } else { Method::DELETE };
        // Grafana may not have read its dashboard yet.
        call.ask(state, &method, &format!("{STAR}{uid}"), Bytes::new()).await?;
    }
    if there.preferences != kept.preferences {
        let body = Value::Object(kept.preferences).to_string();
        call.ask(state, &Method::PUT, PREFERENCES, body.into()).await?;
    }
    Ok(())
}

/// What a request changes of it.
#[derive(Debug, PartialEq, Eq)]
enum StateChange {
    Star { uid: String, is_set: bool },
    Stars,
    Preferences,
}

impl StateChange {
    fn by(method: &Method, path: &str) -> Option<Self> {
        if auth::is_safe(method) {
            return None;
        }
        let is_newer = path.starts_with(NEWER_STARS);
        let newer = path.split_once(NEWER_STAR).filter(|_| is_newer).map(|(_, uid)| uid);
        if let Some(uid) = path.strip_prefix(STAR).or(newer) {
            return Some(Self::Star { uid: uid.to_owned(), is_set: method != Method::DELETE });
        }
        if is_newer || path.starts_with("/api/user/stars/") {
            return Some(Self::Stars);
        }
        let is_preference = path == PREFERENCES || path.starts_with(NEWER_PREFERENCES);
        is_preference.then_some(Self::Preferences)
    }
}

impl UserState {
    /// As Grafana has it now.
    async fn there(state: &AppState, call: &Call) -> Result<Self, Problem> {
        let call = call.anew();
        let (starred, preferences) =
            tokio::try_join!(call.read(state, STARRED), call.read(state, PREFERENCES))?;
        Ok(Self::read(&said(&starred)?, said(&preferences)?))
    }

    fn read(starred: &Value, preferences: Value) -> Self {
        let stars = starred.as_array().into_iter().flatten();
        let stars = stars.filter_map(|it| it["uid"].as_str().map(str::to_owned)).collect();
        let mut preferences = match preferences {
            Value::Object(fields) => fields,
            _ => Map::new(),
        };
        preferences.retain(|field, value| FIELDS.contains(&field.as_str()) && is_chosen(value));
        Self { stars, preferences, is_part: false }
    }

    /// With what Grafana has and nobody has copied. Nobody knows what was taken away there, so that comes back.
    fn joined(mut self, there: &Self) -> Self {
        self.stars.extend(there.stars.iter().cloned());
        if !there.preferences.is_empty() {
            self.preferences.clone_from(&there.preferences);
        }
        self
    }

    async fn keep(mut self, deps: &Deps, owner: &Owner, call: &Call) -> Result<(), Problem> {
        self.is_part = deps.unconfined_state().meta.feature_level < LEVEL;
        if serde_json::to_vec(&self).is_ok_and(|row| row.len() > MOST_BYTES) {
            let detail = "there are too many starred dashboards to keep them; take some stars away";
            return Err(Problem::malformed(detail));
        }
        let put = owner.put(PLACE, self, None);
        let why = "own things in Grafana changed";
        deps.write(&call.visitor.identity.actor, why, Vec::new(), vec![put]).await?;
        Ok(())
    }
}

/// Whether a preference is more than the absence of one.
fn is_chosen(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => fields.values().any(is_chosen),
        _ => true,
    }
}

fn said(answer: &http::Response<Bytes>) -> Result<Value, Problem> {
    if answer.status().is_success() {
        return extract::json(answer.body());
    }
    Err(Problem::internal(format!("Grafana answers with status {}", answer.status())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_change_is_known_by_its_address() {
        let by = |method: Method, path: &str| StateChange::by(&method, path);
        let star = |is_set| Some(StateChange::Star { uid: "web".into(), is_set });
        let newer = "/apis/collections.grafana.app/v1alpha1/namespaces/default/stars/user-u1";
        let newer_star = format!("{newer}/update/dashboard.grafana.app/Dashboard/web");
        for path in ["/api/user/stars/dashboard/uid/web", &newer_star] {
            assert_eq!(by(Method::POST, path), star(true), "{path}");
            assert_eq!(by(Method::DELETE, path), star(false), "{path}");
            assert_eq!(by(Method::GET, path), None, "{path}");
        }
        assert_eq!(by(Method::PUT, newer), Some(StateChange::Stars));
        assert_eq!(by(Method::PATCH, PREFERENCES), Some(StateChange::Preferences));
        for other in ["/api/user/helpflags/1", "/api/query-history", "/api/user/preferences2"] {
            assert_eq!(by(Method::PUT, other), None, "{other}");
        }
    }

    #[test]
    fn what_nobody_has_chosen_is_nothing() {
        let none = json!({"theme": "", "homeDashboardId": 0, "timezone": "", "weekStart": "",
            "navbar": {"bookmarkUrls": null}, "queryHistory": {"homeTab": ""}});
        assert_eq!(UserState::read(&json!([]), none), UserState::default());
        let some = json!({"theme": "dark", "homeDashboardId": 7, "homeDashboardUID": "web"});
        let own = UserState::read(&json!([{"uid": "web", "type": "dash-db"}]), some);
        assert_eq!(
            Value::Object(own.preferences),
            json!({"theme": "dark", "homeDashboardUID": "web"})
        );
        assert!(own.stars.contains("web"));
    }
}
