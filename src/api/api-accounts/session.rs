//! `/api/v1/session`: sign in, who am I, sign out.

use super::sign_in;
use axum::{
    extract::{Request, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use serde::{Deserialize, Serialize};
use std::net::{IpAddr, Ipv4Addr};
use watchkeep_access::{
    Identity, Policy, Via, account, device,
    policy::{self, Ownership},
    role_text, session,
};
use watchkeep_model::{
    Kind, audit::Verb, cluster::DeclaredState, language::Language, person::contact_of, spec,
};
use watchkeep_web::{
    AppState,
    auth::{self, DEVICE_COOKIE, RemoteAddress, STRICT_DEVICE_COOKIE, cookie},
    deps::Deps,
    error::{CODE_NEEDED, Problem},
    extract::{ScopedDeps, SecretJson},
    lenient,
    preferences::{Home, Preferences},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Open, routes!(sign_in))
        .add(Policy::SignedIn, routes!(who_am_i))
        .add(Policy::SignedIn, routes!(sign_out))
}

/// The credentials of a sign-in.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SignIn {
    /// Name of the account.
    pub(super) user: String,
    pub(super) password: String,
    /// Code of the second factor, if the account has one: `WK-2026` asks for it.
    #[serde(default)]
    pub(super) totp: Option<String>,
}

/// Who is signed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Session {
    /// As the history shows it.
    pub user: String,
    /// The display name.
    pub title: String,
    /// The highest role in any project: `viewer`, `developer`, `operator` or `admin`. A declared role counts as its base.
    /// `none` if the account's role has been deleted.
    pub role: String,
    /// The titles of its declared roles, or else their names.
    pub declared_roles: Vec<String>,
    /// Kinds whose objects it may change in at least one project.
    pub changes: Vec<String>,
    /// Kinds whose objects it may all change, including shared ones.
    pub changes_shared: Vec<String>,
    /// The role that is held everywhere; null = none: only `projects` can be seen.
    pub everywhere: Option<String>,
    /// Names of the projects that can be seen, where that is not everything.
    pub projects: Vec<String>,
    /// Chosen by the account for every browser: `en` or `zh`; null = what the browser asks for.
    #[schema(value_type = Option<String>)]
    #[serde(deserialize_with = "lenient::unread")]
    language: Option<Language>,
    /// The first page the account chose: `manager`, `developer` or `operations`; null = by role.
    #[schema(value_type = Option<String>)]
    #[serde(deserialize_with = "lenient::unread")]
    home: Option<Home>,
    /// The provider's sign-out page; null for a local account, and if the provider has none.
    pub sign_out_url: Option<String>,
}

impl Session {
    /// The language that the account has chosen. A client does not read it.
    #[must_use]
    pub const fn language(&self) -> Option<Language> {
        self.language
    }

    /// The session document of an identity.
    #[must_use]
    pub fn of(deps: &Deps, identity: &Identity) -> Self {
        let state = deps.unconfined_state();
        let title = state.spec::<spec::User>(&identity.actor).map(|user| user.title.clone());
        let Preferences { language, home } = Preferences::of(deps, identity);
        let outside = identity.external.as_deref();
        let title = outside.map(|person| person.title().to_owned()).or(title);
        let contact = contact_of(&state, &identity.actor).and_then(|it| it.spec::<spec::Contact>());
        let title = contact.map(|it| it.title.clone()).filter(|it| !it.is_empty()).or(title);
        Self {
            user: identity.actor.clone(),
            title: title.unwrap_or_default(),
            role: identity.access.highest().map_or("none", role_text).into(),
            declared_roles: declared_roles(&state, identity),
            changes: kinds(|kind| policy::writes_somewhere(&identity.access, kind)),
            changes_shared: kinds(|kind| {
                policy::writable(&identity.access, kind, Ownership::Shared).is_all()
            }),
            everywhere: identity.access.role_everywhere().map(|role| role_text(role).into()),
            projects: identity
                .access
                .visible()
                .names()
                .iter()
                .flat_map(|names| names.iter().cloned())
                .collect(),
            language,
            home,
            sign_out_url: outside.and_then(|person| person.sign_out().map(str::to_owned)),
        }
    }
}

fn kinds(wanted: impl Fn(Kind) -> bool) -> Vec<String> {
    let kinds = Kind::ALL.iter().copied().filter(|kind| wanted(*kind));
    kinds.map(|kind| kind.singular().to_owned()).collect()
}

fn declared_roles(state: &DeclaredState, identity: &Identity) -> Vec<String> {
    let user = state.spec::<spec::User>(&identity.actor).filter(|_| identity.via == Via::Session);
    let Some(user) = user else { return Vec::new() };
    let roles = [&user.role].into_iter().chain(user.also.iter().map(|grant| &grant.role));
    let title = |role: &spec::RoleRef| {
        let declared: &spec::Role = state.spec(role.name().as_str())?;
        Some(if declared.title.is_empty() {
            role.name().to_string()
        } else {
            declared.title.clone()
        })
    };
    let mut titles: Vec<String> = roles.filter_map(title).collect();
    titles.dedup();
    titles
}

/// Sign in: responds with the session cookie.
#[utoipa::path(post, path = "/api/v1/session", tag = "session", request_body = SignIn,
    responses((status = 201, description = "Signed in", body = Session)))]
async fn sign_in(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    // No cookie is at stake yet, but another site must not sign the browser in to an account of its own (login CSRF).
    if parts.headers.contains_key(header::ORIGIN) && auth::own_origin(&parts).is_err() {
        let detail = "the Origin header names another site";
        return Err(Problem::new(StatusCode::FORBIDDEN, "WK-2023", detail));
    }
    let from = source(&parts.extensions);
    let origin = watchkeep_web::origin::of(&parts);
    let headers = parts.headers.clone();
    let request = Request::from_parts(parts, body);
    let SecretJson(form) =
        <SecretJson<SignIn> as axum::extract::FromRequest<AppState>>::from_request(request, &state)
            .await?;
    // An unknown name is not audited: it may be a password that was typed into the wrong field.
    let audited_name = account(&deps.unconfined_state(), &form.user)
        .map_or_else(String::new, |_| form.user.clone());
    // Account names are lower case, and directories ignore case.
    let throttle_name = form.user.to_lowercase();
    let known = known_browser(&deps, &headers, &throttle_name)?;
    let has_no_code = form.totp.as_deref().is_none_or(str::is_empty);
    let (identity, id) = sign_in::open_session(&deps, form, (from, known), &origin)
        .await
        .inspect_err(|problem| {
            // Being asked for a code is not a refusal.
            if is_refusal(problem) && !(has_no_code && problem.code == CODE_NEEDED) {
                let note = origin.note(&audited_name, Verb::SignIn);
                state.refusals().add(note, problem.code, "POST /api/v1/session");
            }
        })?;
    let shown = axum::Json(Session::of(&deps, &identity));
    let lifetime_ms = session::lifetime_ms(&deps.unconfined_state(), identity.external.is_some());
    let mut cookies = set_cookie(&state, &id, lifetime_ms / 1000);
    remember_browser(&state, &deps, &throttle_name, &mut cookies)?;
    Ok((StatusCode::CREATED, cookies, shown).into_response())
}

/// The device cookie, if `user` has signed in with this browser before.
pub(super) fn known_browser(
    deps: &Deps,
    headers: &HeaderMap,
    user: &str,
) -> Result<Option<device::KnownDevice>, Problem> {
    let sealed = cookie(headers, STRICT_DEVICE_COOKIE).or_else(|| cookie(headers, DEVICE_COOKIE));
    Ok(device::recognize(&deps.store, &deps.data_key, sealed, user)?)
}

/// Adds the device cookie, which marks the browser as known for this account.
pub(super) fn remember_browser(
    state: &AppState,
    deps: &Deps,
    user: &str,
    cookies: &mut HeaderMap,
) -> Result<(), Problem> {
    let name = state.settings().device_cookie_name();
    let max_age = device::LIFETIME_MS / 1000;
    let sealed = device::issue(&deps.store, &deps.data_key, user)?;
    add_cookies(cookies, &set_named_cookie(state, name, &sealed, max_age));
    Ok(())
}

/// Appends the cookies of `more` to a response's headers.
pub(super) fn add_cookies(headers: &mut HeaderMap, more: &HeaderMap) {
    for cookie in more.get_all(header::SET_COOKIE) {
        headers.append(header::SET_COOKIE, cookie.clone());
    }
}

fn is_refusal(problem: &Problem) -> bool {
    use StatusCode as Status;
    matches!(problem.status, Status::UNAUTHORIZED | Status::FORBIDDEN | Status::TOO_MANY_REQUESTS)
}

pub(crate) fn source(extensions: &axum::http::Extensions) -> IpAddr {
    match extensions.get::<RemoteAddress>() {
        Some(RemoteAddress(address)) => *address,
        None => IpAddr::V4(Ipv4Addr::UNSPECIFIED),
    }
}

pub fn set_cookie(state: &AppState, value: &str, max_age: u64) -> HeaderMap {
    let name = state.settings().cookie_name();
    let base_path = &state.settings().base_path;
    // Grafana's port needs the cookie too, and is not below the portal's base path.
    let mut cookies = cookie_below(state, "/", name, value, max_age);
    if base_path != "/" {
        // Releases up to level 3 set it at the base path. Browsers would send that one first, and nobody could sign in again.
        add_cookies(&mut cookies, &cookie_below(state, base_path, name, "", 0));
    }
    cookies
}

/// A cookie for the portal's pages only; `max_age` in seconds, 0 deletes it.
pub(crate) fn set_named_cookie(
    state: &AppState,
    name: &str,
    value: &str,
    max_age: u64,
) -> HeaderMap {
    cookie_below(state, &state.settings().base_path, name, value, max_age)
}

fn cookie_below(state: &AppState, path: &str, name: &str, value: &str, max_age: u64) -> HeaderMap {
    let secure = if state.settings().tls { "; Secure" } else { "" };
    let text =
        format!("{name}={value}; Path={path}; HttpOnly; SameSite=Lax; Max-Age={max_age}{secure}");
    let mut headers = HeaderMap::new();
    if let Ok(value) = HeaderValue::from_str(&text) {
        headers.insert(header::SET_COOKIE, value);
    }
    headers
}

/// Who am I.
#[utoipa::path(get, path = "/api/v1/session", tag = "session",
    responses((status = 200, description = "Who is signed in", body = Session)))]
async fn who_am_i(ScopedDeps(deps): ScopedDeps, identity: Identity) -> axum::Json<Session> {
    axum::Json(Session::of(&deps, &identity))
}

/// Sign out: the session ends on every node.
#[utoipa::path(delete, path = "/api/v1/session", tag = "session",
    responses((status = 204, description = "Signed out")))]
async fn sign_out(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    if let Some(id) = cookie(&headers, state.settings().cookie_name())
        && identity.via == Via::Session
    {
        let close = session::close(id);
        let note = identity.note(Verb::SignOut);
        let note = note.about(format!("session/{}", session::handle(id)));
        let changes = vec![close, (&note).into()];
        deps.write(&identity.actor, "signed out", Vec::new(), changes).await?;
    }
    Ok((StatusCode::NO_CONTENT, set_cookie(&state, "", 0)).into_response())
}
