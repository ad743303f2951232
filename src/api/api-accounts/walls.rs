//! `/api/v1/wall-links`: links that show one page on a wall screen without a sign-in. `/api/v1/wall` tells such a
//! screen which page that is. A link is a `token`; `web::auth::wall` decides what it allows.

use axum::{extract::State, http::StatusCode};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy, Via, token, token_use, wall};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_dashboard::built_in;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    audit::Verb,
    cluster::DeclaredState,
    label::Labels,
    resource::Key,
    spec::{self, RoleName, Wall, WallPage},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::{Access, Projects, access};
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition, Space},
};
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    // A link gives others access, so a viewer may not create one.
    let developer = Policy::Within(RoleName::Developer);
    router
        .add(developer, routes!(list_wall_links, make_wall_link))
        .add(developer, routes!(end_wall_link))
        .add(Policy::Within(RoleName::Viewer), routes!(wall_view))
}

/// A link to create.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewWallLink {
    /// The name of the screen.
    title: String,
    /// `overview`, `dashboard/NAME` or, of one that comes with the product, `built-in/NAME`.
    #[schema(value_type = String)]
    page: WallPage,
    /// Matchers over the dimensions of projects, all of which must match. The link never shows more than the projects in
    /// which its creator is at least a developer; none = all of those.
    #[serde(default)]
    scope: Vec<String>,
    /// RFC 3339.
    expires: String,
}

/// A new link. Its token is not shown again.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct MadeWallLink {
    /// The token's name, with which the link is revoked.
    name: String,
    /// Belongs behind the `#` of the portal's page `/wall`, where no server and no log sees it.
    token: String,
    /// Where people reach the portal, if the settings say so.
    portal: Option<String>,
}

/// A wall link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WallLink {
    /// The token's name.
    pub name: String,
    /// Which screen it is for.
    pub title: String,
    /// `overview`, `dashboard/NAME`, `built-in/NAME`
    pub page: String,
    /// Matchers; none = all projects that its maker may show.
    pub scope: Vec<String>,
    /// Who made it.
    pub by: String,
    /// RFC 3339.
    pub created: String,
    /// RFC 3339.
    pub expires: Option<String>,
    /// Whether it still works: it has not expired, and its creator may still show the page.
    pub live: bool,
    /// Last use, at most an hour old; none = never.
    pub last: Option<String>,
    /// Addresses it came from, newest first, at most 8.
    pub from: Vec<String>,
}

/// Wall links.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WallLinks {
    /// By name.
    pub items: Vec<WallLink>,
}

/// What a screen shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct WallView {
    /// Which screen it is.
    title: String,
    /// `overview`, `dashboard/NAME`, `built-in/NAME`
    page: String,
    /// RFC 3339.
    expires: Option<String>,
    /// The responding node's version. The page reloads itself when that changes.
    version: String,
}

/// Wall links: one's own, or for an admin everybody's.
#[utoipa::path(get, path = "/api/v1/wall-links", tag = "tokens",
    responses((status = 200, description = "By name", body = WallLinks)))]
async fn list_wall_links(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<WallLinks>, Problem> {
    let state = deps.unconfined_state();
    let mine = state.of(Kind::Token).filter_map(|token| may_end(&state, token, &identity));
    let line = |(token, spec, wall): (&Resource, spec::Token, Wall)| {
        let name = token.name.as_str();
        let used = token_use::read(&deps.store, name)?.unwrap_or_default();
        Ok(WallLink {
            live: wall::is_live(&deps.store, &state, name, &spec)?,
            name: name.to_owned(),
            title: spec.title,
            page: wall.page.into(),
            scope: spec.scope,
            by: wall.maker,
            created: token.created.to_string(),
            expires: spec.expires,
            last: (used.last.0 > 0).then(|| used.last.to_string()),
            from: used.from,
        })
    };
    let items = mine.map(line).collect::<Result<_, Problem>>()?;
    Ok(axum::Json(WallLinks { items }))
}

/// Create a link that shows a page on a screen without a sign-in. Its token is shown only in this response.
#[utoipa::path(post, path = "/api/v1/wall-links", tag = "tokens", request_body = NewWallLink,
    responses((status = 201, description = "Made", body = MadeWallLink)))]
async fn make_wall_link(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(new): Json<NewWallLink>,
) -> Result<(StatusCode, axum::Json<MadeWallLink>), Problem> {
    let state = deps.unconfined_state();
    let maker = identity.actor.clone();
    let wall = Wall { page: new.page, since: wall::created_at(&state, &maker), maker };
    let spec = spec::Token {
        title: new.title.trim().to_owned(),
        role: RoleName::Viewer.into(),
        scope: new.scope,
        expires: Some(new.expires),
        wall: Some(wall.clone()),
    };
    let errors = validate(&deps, &state, &identity, &spec, &wall.page);
    if !errors.is_empty() {
        return Err(Problem::invalid(errors));
    }
    let name = format!("wall-{}", HEXLOWER.encode(&unguessable::bytes::<6>()));
    let (token, store_hash) = token::mint(&(deps.ca_hash)(), &name);
    let key =
        named(&name).ok_or_else(|| Problem::internal(format!("{name} is not a valid name")))?;
    let put = Change::Put {
        kind: key.kind,
        name: key.name.clone(),
        labels: Labels::new(),
        spec: serde_json::to_value(spec).map_err(|e| Problem::internal(e.to_string()))?,
    };
    let mut changes = vec![put, store_hash, (&identity.note(Verb::TokenMake)).into()];
    changes.extend(
        identity.external.as_deref().map(|person| wall::put_external_creator(&name, person)),
    );
    let absent = vec![Precondition::Absent(key)];
    deps.write(&identity.actor, "link of a screen made", absent, changes).await?;
    let token = token.expose().clone();
    let made = MadeWallLink { name, token, portal: state.settings().public_url.clone() };
    Ok((StatusCode::CREATED, axum::Json(made)))
}

/// Revoke a link, at once and on every node: one's own, or for an admin anybody's.
#[utoipa::path(delete, path = "/api/v1/wall-links/{name}", tag = "tokens",
    params(("name" = String, Path, description = "As in the list")),
    responses((status = 204, description = "Ended")))]
async fn end_wall_link(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    let state = deps.unconfined_state();
    let missing = || {
        let shown: String = name.chars().take(80).collect();
        Problem::missing(format!("link of a screen `{shown}`"))
    };
    let token = state.get(Kind::Token, &name);
    let (token, ..) = token.and_then(|it| may_end(&state, it, &identity)).ok_or_else(missing)?;
    let rows = [token::row_key(&name), token_use::row_key(&name), wall::row_key(&name)];
    let mut changes = vec![Change::Delete(token.key())];
    changes.extend(rows.map(|row| Change::DeleteRow(Space::Credential, row)));
    changes.push((&identity.note(Verb::TokenRevoke)).into());
    let exists = vec![Precondition::Exists(token.key())];
    match deps.write(&identity.actor, "link of a screen ended", exists, changes).await {
        Ok(_) => Ok(StatusCode::NO_CONTENT),
        // A concurrent request has deleted it.
        Err(WriteError::Precondition(_)) => Err(missing()),
        Err(error) => Err(error.into()),
    }
}

/// The page that the request's wall link shows.
#[utoipa::path(get, path = "/api/v1/wall", tag = "tokens",
    responses((status = 200, description = "What it shows", body = WallView)))]
async fn wall_view(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<WallView>, Problem> {
    let declared = deps.unconfined_state();
    let token = identity.actor.strip_prefix("token/").and_then(|id| declared.get(Kind::Token, id));
    let (_, spec, wall) =
        token.and_then(link).ok_or_else(|| Problem::missing("link of a screen in this request"))?;
    Ok(axum::Json(WallView {
        title: spec.title,
        page: wall.page.into(),
        expires: spec.expires,
        version: state.settings().version.clone(),
    }))
}

fn named(name: &str) -> Option<Key> {
    Some(Key { kind: Kind::Token, name: name.parse::<Name>().ok()? })
}

/// The token as a wall link, if it is one.
fn link(token: &Resource) -> Option<(&Resource, spec::Token, Wall)> {
    let spec: spec::Token = token.spec().cloned()?;
    let wall = spec.wall.clone()?;
    Some((token, spec, wall))
}

/// The same, but only if the client has created it or is an admin.
fn may_end<'t>(
    state: &DeclaredState,
    token: &'t Resource,
    identity: &Identity,
) -> Option<(&'t Resource, spec::Token, Wall)> {
    let is_admin = identity.access.is_everywhere(RoleName::Admin);
    let made = wall::created_at(state, &identity.actor);
    link(token)
        .filter(|(.., wall)| is_admin || (wall.maker == identity.actor && wall.since == made))
}

/// The errors in a new link.
fn validate(
    deps: &Deps,
    state: &DeclaredState,
    identity: &Identity,
    spec: &spec::Token,
    page: &WallPage,
) -> Vec<ProblemItem> {
    let mut errors = Vec::new();
    let mut add = |path: &str, code, message: String| {
        errors.push(ProblemItem::new(path, code, message));
    };
    if spec.title.is_empty() {
        add("title", "WK-1005", "which screen is it for?".to_owned());
    }
    match UnixMs::parse(spec.expires.as_deref().unwrap_or_default()) {
        Ok(end) if end > now() => {}
        Ok(_) => add("expires", "WK-1005", "is in the past".to_owned()),
        Err(error) => add("expires", "WK-1005", format!("is not RFC 3339: {error}")),
    }
    for (at, text) in spec.scope.iter().enumerate() {
        if let Err(error) = access::parse(text) {
            add(&format!("scope/{at}"), "WK-1021", error.to_string());
        }
    }
    match wall::shareable_projects(state, spec, &identity.access) {
        Some(projects) if shows(deps, state, page, &projects) => {}
        Some(_) => add("page", "WK-1010", "there is no such dashboard in this scope".to_owned()),
        // The invalid selector is already reported.
        None if spec.scope.iter().any(|text| access::parse(text).is_err()) => {}
        None => {
            let message = "selects no project in which you are at least developer";
            add("scope", "WK-1021", message.to_owned());
        }
    }
    errors
}

/// Whether the page exists for a reader of these projects.
fn shows(deps: &Deps, state: &DeclaredState, page: &WallPage, projects: &Projects) -> bool {
    match page {
        WallPage::Overview => true,
        WallPage::BuiltIn(name) => built_in::all().iter().any(|it| it.name == name.as_str()),
        WallPage::Dashboard(name) => {
            let screen = Identity::new("", Access::reading(projects.clone()), Via::Token);
            let dashboard = state.get(Kind::Dashboard, name.as_str());
            dashboard.is_some_and(|it| deps.visibility(&screen).sees(it))
        }
    }
}
