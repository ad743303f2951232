//! `/api/v1/recipients/options`: the people, rotations, teams and channels that a client can name.

use serde::Serialize;
use serde_json::json;
use watchkeep_admission::recipients::{KINDS, in_use, is_reachable, title};
use watchkeep_model::{Kind, level};
use watchkeep_web::{deps::off_runtime, error::Problem, extract::ScopedDeps};

/// The possible recipients.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientOptions {
    items: Vec<RecipientOption>,
    /// Whether the cluster's feature level lets receivers name people and teams.
    allows_people: bool,
}

/// A person, rotation, team or channel.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientOption {
    /// `KIND/NAME`.
    id: String,
    title: String,
    /// The only project that may use it; empty = all.
    project: String,
    /// It has no usable address.
    unreachable: bool,
    /// No alerts go to it.
    unused: bool,
}

/// The possible recipients, and which of them get no alerts.
#[utoipa::path(get, path = "/api/v1/recipients/options", tag = "alerts",
    responses((status = 200, description = "By kind and name", body = RecipientOptions)))]
pub(super) async fn recipient_options(
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<RecipientOptions>, Problem> {
    let state = deps.unconfined_state();
    let visible = deps.state();
    off_runtime(move || {
        let used = in_use(&state);
        let items = KINDS.into_iter().flat_map(|kind| visible.of(kind)).map(|it| RecipientOption {
            id: it.key().to_string(),
            title: title(&state, it.kind, it.name.as_str()),
            project: it.spec["project"].as_str().unwrap_or_default().to_owned(),
            unreachable: !is_reachable(&state, it.kind, it.name.as_str()),
            unused: !used.has(it.kind, it.name.as_str()),
        });
        let with_people = json!({"channels": [], "contacts": []});
        let allows_people =
            level::too_new(Kind::Receiver, &with_people, state.meta.feature_level).is_none();
        axum::Json(RecipientOptions { items: items.collect(), allows_people })
    })
    .await
}
