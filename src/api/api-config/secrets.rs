//! `POST /api/v1/secrets/NAME/value`: sets a secret's value. Nothing reads it back.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::authorize::may_touch;
use watchkeep_base::redact::Secret;
use watchkeep_model::spec::RoleName;
use watchkeep_model::{Kind, Resource, Revision, audit::Verb, resource::Key};
use watchkeep_notify::secret::{SecretError, lacks_value};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{WriteError, command::Precondition};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps, SecretJson, parse_name},
    observed::Observed,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Write(Kind::Secret), routes!(set_secret))
}

/// What is observed of a secret.
#[derive(Debug, Serialize, Deserialize)]
pub struct ObservedSecret {
    pub has_value: bool,
}

/// A secret as it is read, with whether it has a value.
pub(super) fn view<'a>(
    deps: &Deps,
    secret: &'a Resource,
) -> Observed<ObservedSecret, &'a Resource> {
    let has_value = !lacks_value(&deps.store, secret);
    Observed { object: secret, observed: Some(ObservedSecret { has_value }) }
}

/// A secret's new value. Never printed.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SecretValue {
    /// 1 byte to 16 KiB.
    value: String,
}

/// Set a secret's value; it takes effect with the next message. It is never shown again.
#[utoipa::path(post, path = "/api/v1/secrets/{name}/value", tag = "secrets",
    params(("name" = String, Path, description = "Name of the secret")),
    request_body = SecretValue, responses((status = 204, description = "Set")))]
async fn set_secret(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    SecretJson(form): SecretJson<SecretValue>,
) -> Result<StatusCode, Problem> {
    set(&deps, &identity, &name, &Secret::new(form.value)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets a secret's value, if the client may.
pub(super) async fn set(
    deps: &Deps,
    identity: &Identity,
    name: &str,
    value: &Secret<String>,
) -> Result<(), Problem> {
    let (key, revision) = may_set(deps, identity, name)?;
    let unchanged = Precondition::Revision(key, revision);
    let (exists, put) = notifier::of(deps).put_secret(name, value, &identity.actor).map_err(
        |error| match error {
            SecretError::Missing(name) => Problem::missing(format!("secret {name}")),
            SecretError::Length => {
                let path = format!("secret/{name}/value");
                Problem::invalid(vec![ProblemItem::new(path, "WK-1005", error.to_string())])
            }
            other => Problem::internal(other.to_string()),
        },
    )?;
    let note = identity.note(Verb::SecretSet).about(format!("secret/{name}"));
    let changes = vec![put, (&note).into()];
    let written = deps.write(&identity.actor, "secret set", vec![exists, unchanged], changes).await;
    written.map_err(|error| match error {
        WriteError::Precondition(failed) if failed.position == 0 => {
            Problem::missing(format!("secret {name}"))
        }
        WriteError::Precondition(failed) => {
            Problem::changed(&format!("secret/{name}"), &revision.to_string(), failed.found)
        }
        other => other.into(),
    })?;
    tracing::info!(actor = identity.actor, name, "value of a secret was set");
    Ok(())
}

/// Checks that the client may set the secret. Returns its revision, so that the write can require that the owner has not
/// changed since.
pub(super) fn may_set(
    deps: &Deps,
    identity: &Identity,
    name: &str,
) -> Result<(Key, Revision), Problem> {
    let missing = || Problem::missing(format!("secret {name}"));
    let key = Key { kind: Kind::Secret, name: parse_name(Kind::Secret, name)? };
    let state = deps.unconfined_state();
    let object = state.get(Kind::Secret, name).ok_or_else(missing)?;
    let seals_backups =
        state.settings().backups.as_ref().is_some_and(|it| it.passphrase_secret == name);
    match may_touch(&state, &key, identity) {
        Ok(()) if seals_backups && !identity.access.is_everywhere(RoleName::Admin) => Err(
            Problem::forbidden(format!("secret {name} seals the backups: only an admin sets it")),
        ),
        Ok(()) => Ok((key, object.revision)),
        // Another project's secret is reported as missing.
        Err(_)
            if deps
                .visibility(identity)
                .state_for(Kind::Secret)
                .get(Kind::Secret, name)
                .is_none() =>
        {
            Err(missing())
        }
        Err(denial) => Err(denial.into()),
    }
}
