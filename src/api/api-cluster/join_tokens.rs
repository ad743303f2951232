//! `/api/v1/join-tokens`: tokens that let machines join the cluster as nodes, or enrol as hosts. The
//! secret is shown once, only its hash is kept.

use axum::http::StatusCode;
use data_encoding::{BASE32_NOPAD, HEXLOWER};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::net::IpAddr;
use watchkeep_access::{Identity, Policy};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_membership::rows;
use watchkeep_model::{
    Name, UnixMs,
    audit::Verb,
    spec::RoleName,
    standing::{HOST_ROLE, JoinToken, NODE_ROLE, token_text},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{Store, WriteError};
use watchkeep_web::{
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

const DAY_S: u64 = 24 * 3600;
const MAX_LIFETIME_S: u64 = 30 * DAY_S;
const MAX_USES: u32 = 1000;
const MAX_ADDRESSES: usize = 1000;
/// Nodes below this feature level ignore the addresses of a host's token.
const HOST_ADDRESSES_LEVEL: u32 = 4;
const HOST_PROJECT_LEVEL: u32 = 7;
/// An expired token is deleted after this time. Until then `token list` shows it.
const KEPT_MS: u64 = 30 * DAY_S * 1000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Admin), routes!(make, list))
        .add(Policy::Role(RoleName::Admin), routes!(revoke))
}

/// A join token to create.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewJoinToken {
    /// What its holder becomes: `node`, a member of the cluster, or `host`, a monitored machine.
    role: String,
    /// Seconds until it expires: a minute to 30 days.
    #[serde(default = "a_day")]
    expires_in_s: u64,
    /// How many machines it lets in: 1 to 1000.
    #[serde(default = "once")]
    uses: u32,
    /// Valid only for machines at these IP addresses; none = for any.
    #[serde(default)]
    addresses: Vec<String>,
    /// The project that hosts join, if it exists when they enrol. Ignored below feature level 7.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    project: Option<Name>,
}

const fn a_day() -> u64 {
    DAY_S
}

const fn once() -> u32 {
    1
}

/// A new join token. It is not shown again.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct MadeJoinToken {
    /// For `token revoke`.
    pub id: String,
    /// The token itself, for `up --token-file` or `agent --token-file`.
    pub token: String,
    /// RFC 3339.
    pub expires: String,
    /// How many machines it lets in.
    pub uses: u32,
}

/// One join token without its secret.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct JoinTokenLine {
    /// `formation` for what is kept of the formation token.
    pub id: String,
    /// What its holder becomes.
    pub role: String,
    /// Who made it.
    pub by: String,
    /// RFC 3339.
    pub created: String,
    /// RFC 3339.
    pub expires: String,
    /// Machines it still lets in; none = any number.
    pub uses_left: Option<u32>,
    /// Only for these addresses; empty = any.
    pub addresses: Vec<String>,
    /// `valid`, `used` or `expired`.
    pub state: String,
}

/// All join tokens.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct JoinTokens {
    /// By id.
    pub items: Vec<JoinTokenLine>,
}

/// Make a token that lets machines join as nodes or enrol as hosts; the response is the only time it is shown.
#[utoipa::path(post, path = "/api/v1/join-tokens", tag = "cluster", request_body = NewJoinToken,
    responses((status = 201, description = "Made", body = MadeJoinToken)))]
async fn make(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(new): Json<NewJoinToken>,
) -> Result<(StatusCode, axum::Json<MadeJoinToken>), Problem> {
    let addresses = check(&new)?;
    if new.role == HOST_ROLE && !addresses.is_empty() {
        check_level_for_addresses(&deps.store)?;
    }
    let id = BASE32_NOPAD.encode(&unguessable::bytes::<5>()).to_lowercase();
    let secret = unguessable::text::<24>();
    let created = now();
    let expires = UnixMs(now().0 + new.expires_in_s * 1000);
    let role = new.role.clone();
    let has_project = deps.store.state().meta.feature_level >= HOST_PROJECT_LEVEL;
    let token = JoinToken {
        role: new.role,
        hash: HEXLOWER.encode(&Sha256::digest(secret.as_bytes())),
        addresses,
        created,
        by: identity.actor.clone(),
        expires,
        uses_left: Some(new.uses),
        project: new.project.filter(|_| has_project).map(|it| it.to_string()),
    };
    let put = rows::put_token(&id, &token).map_err(|e| Problem::internal(e.to_string()))?;
    let pruning_time = deps.store.pruning_time()?;
    let expired = rows::tokens(&deps.store)?.into_iter();
    let expired = expired.filter(|(_, token)| pruning_time.since(token.expires) > KEPT_MS);
    let note = identity.note(Verb::JoinTokenMake).about(format!("join-token/{id}"));
    let additions = [put, (&note).into()];
    let changes = expired.map(|(id, _)| rows::delete_token(&id)).chain(additions).collect();
    deps.write(&identity.actor, "join token made", Vec::new(), changes).await?;
    tracing::info!(actor = identity.actor, id, "join token made");
    let made = MadeJoinToken {
        token: token_text(&(deps.ca_hash)(), &role, &id, &secret),
        id,
        expires: expires.to_string(),
        uses: new.uses,
    };
    Ok((StatusCode::CREATED, axum::Json(made)))
}

/// Fails while the cluster may have a node that ignores the addresses of a host's token.
fn check_level_for_addresses(store: &Store) -> Result<(), WriteError> {
    let level = store.state().meta.feature_level;
    // 0: the cluster is being formed by this binary.
    if level == 0 || level >= HOST_ADDRESSES_LEVEL {
        return Ok(());
    }
    let what = "a token that lets hosts in from certain addresses".to_owned();
    Err(WriteError::TooNew { what, needs: HOST_ADDRESSES_LEVEL, level })
}

/// Validates the request, and returns its addresses.
fn check(new: &NewJoinToken) -> Result<Vec<IpAddr>, Problem> {
    let mut errors = Vec::new();
    let mut addresses = Vec::new();
    let mut add_error = |field: &str, what: String| {
        errors.push(ProblemItem::new(field, "WK-1005", what));
    };
    if ![NODE_ROLE, HOST_ROLE].contains(&new.role.as_str()) {
        let known = format!("join tokens are for role `{NODE_ROLE}` or `{HOST_ROLE}`");
        add_error("role", format!("is `{}`: {known}", new.role));
    }
    if !(60..=MAX_LIFETIME_S).contains(&new.expires_in_s) {
        add_error("expires_in_s", format!("must be 60 to {MAX_LIFETIME_S} (30 days)"));
    }
    if !(1..=MAX_USES).contains(&new.uses) {
        add_error("uses", format!("must be 1 to {MAX_USES}"));
    }
    if new.addresses.len() > MAX_ADDRESSES {
        add_error("addresses", format!("must be at most {MAX_ADDRESSES}"));
    }
    for (at, text) in new.addresses.iter().take(MAX_ADDRESSES).enumerate() {
        match text.trim().parse::<IpAddr>() {
            Ok(address) => addresses.push(address.to_canonical()),
            Err(_) => {
                let shown: String = text.chars().take(80).collect();
                add_error(&format!("addresses/{at}"), format!("`{shown}` is not an IP address"));
            }
        }
    }
    if errors.is_empty() { Ok(addresses) } else { Err(Problem::invalid(errors)) }
}

/// All join tokens, without their secrets.
#[utoipa::path(get, path = "/api/v1/join-tokens", tag = "cluster",
    responses((status = 200, description = "All join tokens", body = JoinTokens)))]
async fn list(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<JoinTokens>, Problem> {
    let now = now();
    let line = |(id, token): (String, JoinToken)| JoinTokenLine {
        id,
        state: match (token.uses_left, token.expires <= now) {
            (Some(0), _) => "used",
            (_, true) => "expired",
            (_, false) => "valid",
        }
        .to_owned(),
        role: token.role,
        by: token.by,
        created: token.created.to_string(),
        expires: token.expires.to_string(),
        uses_left: token.uses_left,
        addresses: token.addresses.iter().map(ToString::to_string).collect(),
    };
    let items = rows::tokens(&deps.store)?.into_iter().map(line).collect();
    Ok(axum::Json(JoinTokens { items }))
}

/// Revoke a join token; it lets nobody in from now on.
#[utoipa::path(delete, path = "/api/v1/join-tokens/{id}", tag = "cluster",
    params(("id" = String, Path, description = "Id of the token")),
    responses((status = 204, description = "Revoked")))]
async fn revoke(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let missing = || Problem::missing(format!("join token {id}"));
    let (unchanged, _) = rows::token(&deps.store, &id)?.ok_or_else(missing)?;
    let note = identity.note(Verb::JoinTokenRevoke).about(format!("join-token/{id}"));
    let changes = vec![rows::delete_token(&id), (&note).into()];
    let why = "join token revoked";
    let written = deps.write(&identity.actor, why, vec![unchanged], changes.clone()).await;
    match written {
        Ok(_) => {}
        // It was used just now. It may have uses left, so revoke it without the precondition.
        Err(WriteError::Precondition(_)) => {
            deps.write(&identity.actor, why, Vec::new(), changes).await?;
        }
        Err(error) => return Err(error.into()),
    }
    tracing::info!(actor = identity.actor, id, "join token revoked");
    Ok(StatusCode::NO_CONTENT)
}
