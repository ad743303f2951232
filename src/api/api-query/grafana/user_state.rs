//! A user's stars and preferences in Grafana. Its database is lost when it moves to another node. So each change is
//! copied to the store before the response is sent, and what Grafana lacks is restored before the user's next page.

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

/// The key in the account's data.
const DATA_KEY: &str = "grafana";
/// The row is replicated to all nodes, so keep it small.
const MAX_BYTES: usize = 32 * 1024;

/// Below this feature level, older nodes let users change things in Grafana without copying them.
const LEVEL: u32 = 4;

const STARRED: &str = "/api/search?type=dash-db&starred=true&limit=5000";
const STAR: &str = "/api/user/stars/dashboard/uid/";
const PREFERENCES: &str = "/api/user/preferences";
/// Prefixes of the same paths in the API that Grafana has since version 13.
const NEWER_STARS: &str = "/apis/collections.grafana.app/";
const NEWER_STAR: &str = "/update/dashboard.grafana.app/Dashboard/";
const NEWER_PREFERENCES: &str = "/apis/preferences.grafana.app/";
/// The preferences that can be written back in the form in which they are read.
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

/// A user's stars and preferences.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct UserState {
    /// The uids of dashboards.
    stars: BTreeSet<String>,
    preferences: Map<String, Value>,
    /// The copy may be incomplete, since it was made while the cluster had older binaries. Level 4.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_part: bool,
}

/// Copies what a request has just changed. A failure is returned to the user, since the change would be lost later.
pub(super) async fn copy(state: &AppState, call: &Call) -> Result<(), Problem> {
    let Some(changed) = StateChange::by(&call.parts.method, call.path()) else { return Ok(()) };
    let deps = state.deps()?;
    let Some(owner) = Owner::of(&deps.unconfined_state(), &call.visitor.identity) else {
        return Ok(());
    };
    // Of two concurrent changes one may be lost, which is fine, since a person changes one thing at a time.
    let stored = owner.read::<UserState>(&deps.store, DATA_KEY)?.map(|stored| stored.value);
    let user_state = match (stored, changed) {
        (Some(mut user_state), StateChange::Star { uid, is_set }) => {
            if is_set {
                user_state.stars.insert(uid)
            } else {
                user_state.stars.remove(&uid)
            };
            user_state
        }
        (Some(user_state), StateChange::Stars) => {
            UserState { stars: UserState::fetch(state, call).await?.stars, ..user_state }
        }
        (Some(user_state), StateChange::Preferences) => UserState {
            preferences: UserState::fetch(state, call).await?.preferences,
            ..user_state
        },
        (None, _) => UserState::fetch(state, call).await?,
    };
    let user_state = if user_state.is_part {
        user_state.merged(&UserState::fetch(state, call).await?)
    } else {
        user_state
    };
    user_state.save(deps, &owner, call).await
}

/// Restores the state of the user who opens a page. After a failure, the next page tries again.
pub(super) async fn restore(state: &AppState, call: &Call) {
    if let Err(problem) = try_restore(state, call).await {
        let cause = problem.log.as_ref().unwrap_or(&problem.detail);
        tracing::warn!(%cause, "Grafana did not get back somebody's stars and preferences");
    }
}

async fn try_restore(state: &AppState, call: &Call) -> Result<(), Problem> {
    let deps = state.deps()?;
    let declared = deps.unconfined_state();
    let Some(owner) = Owner::of(&declared, &call.visitor.identity) else { return Ok(()) };
    let in_grafana = UserState::fetch(state, call).await?;
    let Some(stored) = owner.read::<UserState>(&deps.store, DATA_KEY)? else {
        // No copy exists yet, so Grafana's state is the original.
        return match in_grafana == UserState::default() {
            true => Ok(()),
            false => in_grafana.save(deps, &owner, call).await,
        };
    };
    let mut stored = stored.value;
    if stored.is_part || declared.meta.feature_level < LEVEL {
        let merged = stored.clone().merged(&in_grafana);
        if merged != stored || declared.meta.feature_level >= LEVEL {
            merged.clone().save(deps, &owner, call).await?;
        }
        stored = merged;
    }
    let known = uids(declared.of(Kind::Dashboard));
    let is_built_in = |uid: &String| built_in::all().iter().any(|it| of_built_in(it.name) == *uid);
    stored.stars.retain(|uid| known.contains_key(uid) || is_built_in(uid));
    let call = call.new_request();
    for uid in in_grafana.stars.symmetric_difference(&stored.stars) {
        let method = if stored.stars.contains(uid) { Method::POST } else { Method::DELETE };
        // The status is ignored: Grafana may not have provisioned the dashboard yet.
        call.send(state, &method, &format!("{STAR}{uid}"), Bytes::new()).await?;
    }
    if in_grafana.preferences != stored.preferences {
        let body = Value::Object(stored.preferences).to_string();
        call.send(state, &Method::PUT, PREFERENCES, body.into()).await?;
    }
    Ok(())
}

/// What a request changes in a user's state.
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
    /// Reads the current state from Grafana.
    async fn fetch(state: &AppState, call: &Call) -> Result<Self, Problem> {
        let call = call.new_request();
        let (starred, preferences) =
            tokio::try_join!(call.read(state, STARRED), call.read(state, PREFERENCES))?;
        Ok(Self::read(&json_of(&starred)?, json_of(&preferences)?))
    }

    fn read(starred: &Value, preferences: Value) -> Self {
        let stars = starred.as_array().into_iter().flatten();
        let stars = stars.filter_map(|it| it["uid"].as_str().map(str::to_owned)).collect();
        let mut preferences = match preferences {
            Value::Object(fields) => fields,
            _ => Map::new(),
        };
        preferences.retain(|field, value| FIELDS.contains(&field.as_str()) && is_set_value(value));
        Self { stars, preferences, is_part: false }
    }

    /// Adds what Grafana has and was never copied. Removals there are unknown, so removed stars come back.
    fn merged(mut self, in_grafana: &Self) -> Self {
        self.stars.extend(in_grafana.stars.iter().cloned());
        if !in_grafana.preferences.is_empty() {
            self.preferences.clone_from(&in_grafana.preferences);
        }
        self
    }

    async fn save(mut self, deps: &Deps, owner: &Owner, call: &Call) -> Result<(), Problem> {
        self.is_part = deps.unconfined_state().meta.feature_level < LEVEL;
        if serde_json::to_vec(&self).is_ok_and(|row| row.len() > MAX_BYTES) {
            let detail = "there are too many starred dashboards to keep them; take some stars away";
            return Err(Problem::malformed(detail));
        }
        let put = owner.put(DATA_KEY, self, None);
        let why = "own things in Grafana changed";
        deps.write(&call.visitor.identity.actor, why, Vec::new(), vec![put]).await?;
        Ok(())
    }
}

/// Whether a preference has a value other than an empty one.
fn is_set_value(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => fields.values().any(is_set_value),
        _ => true,
    }
}

fn json_of(response: &http::Response<Bytes>) -> Result<Value, Problem> {
    if response.status().is_success() {
        return extract::json(response.body());
    }
    Err(Problem::internal(format!("Grafana answers with status {}", response.status())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_change_is_recognised_by_its_path() {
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
    fn empty_preferences_are_dropped() {
        let none = json!({"theme": "", "homeDashboardId": 0, "timezone": "", "weekStart": "",
            "navbar": {"bookmarkUrls": null}, "queryHistory": {"homeTab": ""}});
        assert_eq!(UserState::read(&json!([]), none), UserState::default());
        let some = json!({"theme": "dark", "homeDashboardId": 7, "homeDashboardUID": "web"});
        let user_state = UserState::read(&json!([{"uid": "web", "type": "dash-db"}]), some);
        assert_eq!(
            Value::Object(user_state.preferences),
            json!({"theme": "dark", "homeDashboardUID": "web"})
        );
        assert!(user_state.stars.contains("web"));
    }
}
