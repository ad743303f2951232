//! What the routes for a pack's services share. A service is the set of objects that a pack declares for one monitored
//! thing; they are created together and removed together.

use super::pack_trial::LoginTrial;
use axum::response::{IntoResponse as _, Response};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::Identity;
use watchkeep_admission::{
    Outcome,
    packs::OfferedPacks,
    recipients::{Choice, Subject},
};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, UnixMs,
    audit::Verb,
    cluster::DeclaredState,
    language::Language,
    resource::{Declared, Key},
};
use watchkeep_notify::secret::SecretError;
use watchkeep_pack::{self as pack, MONITOR_KINDS, Pack};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::command::Change;
use watchkeep_web::{context::INDEX, deps::Deps, error::Problem, lenient};
use watchkeep_web_alerts::{
    apply::{self, Applied},
    notifier,
};

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct MonitorQuery {
    /// `true`: reports what would happen, and writes nothing.
    pub(super) dry_run: Option<String>,
    /// `en` or `zh`, for texts of alerts and graphs; else the account's, else the browser's.
    #[param(value_type = Option<String>)]
    pub(super) language: Option<Language>,
}

/// The result of adding or changing a service, or of its dry run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MonitorOutcome {
    /// Its id.
    pub service: String,
    /// With `try_login`, for an exporter on the nodes: the result from each node that would run it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub logins: Option<Vec<LoginTrial>>,
    /// The changed objects and the affected components.
    #[serde(flatten, deserialize_with = "lenient::object")]
    pub applied: Applied,
}

/// The choice of `recipients` for the first of `keys` that declares monitors.
pub(super) fn choices(
    mut keys: impl Iterator<Item = Key>,
    recipients: Option<Choice>,
) -> Vec<(Subject, Choice)> {
    let source = keys.find(|key| MONITOR_KINDS.contains(&key.kind));
    source.map(Subject::of).zip(recipients).into_iter().collect()
}

pub(super) async fn respond(
    deps: &Deps,
    service: &Name,
    dry_run: bool,
    outcome: Outcome,
    logins: Option<Vec<LoginTrial>>,
) -> Result<Response, Problem> {
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = apply::applied(deps, dry_run, index.clone(), outcome).await?;
    let body = axum::Json(MonitorOutcome { service: service.to_string(), logins, applied });
    Ok(match index {
        Some(index) => ([(INDEX, index)], body).into_response(),
        None => body.into_response(),
    })
}

pub(super) fn find<'p>(offered: &'p OfferedPacks, name: &str) -> Result<&'p Pack, Problem> {
    offered.packs.get(name).map(|pack| &**pack).ok_or_else(|| {
        let shown: String = name.chars().take(80).collect();
        Problem::missing(format!("pack `{shown}`"))
    })
}

pub(super) fn invalid_fields(errors: Vec<pack::FieldError>) -> Problem {
    let item = |it: pack::FieldError| {
        ProblemItem::new(format!("values/{}", it.field), "WK-1005", it.message)
    };
    Problem::invalid(errors.into_iter().map(item).collect())
}

/// The hosts that exporters are to run on and that do not exist: nothing would be monitored there.
pub(super) fn unknown_hosts(state: &DeclaredState, own: &[Declared]) -> Vec<ProblemItem> {
    let exporters = own.iter().filter(|it| it.kind == Kind::Exporter);
    let hosts = exporters.filter_map(|it| it.spec["hosts"].as_array()).flatten();
    let unknown = hosts.filter_map(Value::as_str).filter(|it| state.get(Kind::Host, it).is_none());
    let item = |name: &str| {
        let shown: String = name.chars().take(80).collect();
        let message = format!("there is no host `{shown}`: check the name, or add the host first");
        ProblemItem::new("values/hosts", "WK-1010", message)
    };
    unknown.map(item).collect()
}

/// The rows with the values of secrets among `own`, and notes that they were set. New ones are declared at the time `at`.
pub(super) fn secret_rows(
    deps: &Deps,
    (own, values): (&[Declared], &[(Name, Secret<String>)]),
    at: UnixMs,
    identity: &Identity,
) -> Result<Vec<Change>, Problem> {
    let mut rows = Vec::new();
    for (name, value) in values {
        let is_same = |it: &&Declared| it.kind == Kind::Secret && it.name == *name;
        let Some(secret) = own.iter().find(is_same) else { continue };
        let created =
            deps.unconfined_state().get(Kind::Secret, name.as_str()).map_or(at, |it| it.created);
        let row = notifier::of(deps).first_secret(secret, created, value, &identity.actor);
        rows.push(row.map_err(|error| match error {
            SecretError::Length => {
                let path = format!("secret/{name}/value");
                Problem::invalid(vec![ProblemItem::new(path, "WK-1005", error.to_string())])
            }
            other => Problem::internal(other.to_string()),
        })?);
        let note = identity.note(Verb::SecretSet).about(format!("secret/{name}"));
        rows.push((&note).into());
    }
    Ok(rows)
}
