//! Who would be notified of an alert with given labels, at any time, optionally with unsaved changes.

use super::{
    part::{From, Part},
    recipients::{OnCall, Person, ReachedChannel, Recipients},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::Arc;
use watchkeep_access::Identity;
use watchkeep_admission::{self as admission, FieldError, Request};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, label::Labels, spec};
use watchkeep_render::routing::{self, Explanation, MatchedRoute};
use watchkeep_scope::access::DIMENSIONS;
use watchkeep_web::{
    change,
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    lenient,
};
use watchkeep_web_alerts::apply;

/// An alert, an instant, and changes to assume.
#[derive(Debug, Clone, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Question {
    /// Labels of the alert. With `project`, the project's other labels are added where they are
    /// not given.
    #[serde(default)]
    labels: Labels,
    /// RFC 3339; none = now.
    #[serde(default)]
    at: Option<String>,
    /// Objects in the JSON format of `apply`, which are assumed to be written.
    #[serde(default)]
    changes: Vec<Value>,
}

/// Who would be notified.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Explained {
    /// The requested instant, RFC 3339.
    pub at: String,
    /// The alert's labels, including the project's.
    pub labels: Labels,
    /// Every route that matches the alert; at least one.
    pub told: Vec<ToldWay>,
    /// Inhibitions that suppress it while their source fires.
    pub inhibitions: Vec<HeldBack>,
    /// Names of the silences that match it at that instant.
    pub silences: Vec<String>,
    /// Nobody would be notified at that instant: no receiver, muted, outside hours or silenced.
    pub nobody: bool,
    /// All matching routes, in English.
    pub words: String,
}

/// One path from the root of the route tree to a receiver.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ToldWay {
    /// Its branches; the root only if nothing else matches the alert.
    #[serde(deserialize_with = "lenient::unread")]
    path: Vec<Part>,
    /// English: `policy Night shift → line Critical → receiver on-call`.
    pub words: String,
    /// The object that decides; none for the default receiver.
    #[serde(deserialize_with = "lenient::unread")]
    from: Option<From>,
    /// Who is notified; none = nobody.
    pub receiver: Option<String>,
    /// The display name; may be empty.
    pub receiver_title: String,
    /// Where the notification goes.
    pub channels: Vec<ReachedChannel>,
    /// The contacts behind the receiver, as far as they are declared.
    pub people: Vec<Person>,
    /// Who is on call at that instant; none = the receiver names no rotation.
    pub on_call: Option<OnCall>,
    /// The escalation steps, as long as nobody acknowledges the alert.
    pub steps: Vec<ToldStep>,
    /// The labels by which alerts are grouped.
    pub group_by: Vec<String>,
    /// Alertmanager duration.
    pub group_wait: String,
    /// Alertmanager duration.
    pub group_interval: String,
    /// Alertmanager duration.
    pub repeat_interval: String,
    /// Time intervals that mute it at that instant.
    pub muted_by: Vec<String>,
    /// The route's active time intervals, if that instant lies outside all of them.
    pub outside: Vec<String>,
    /// It would notify at that instant, apart from silences and inhibitions.
    pub active: bool,
}

/// An escalation step for an alert that nobody acknowledges.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ToldStep {
    /// The delay after the previous notification: `10m`.
    pub after: String,
    /// Name of the receiver, or `rotation/NAME` for whoever is on call.
    pub receiver: String,
    /// The display name; may be empty.
    pub receiver_title: String,
    /// The contacts behind the receiver, as far as they are declared.
    pub people: Vec<Person>,
    /// Who is on call at that instant; none = it names no rotation.
    pub on_call: Option<OnCall>,
}

/// An inhibition that can suppress the alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct HeldBack {
    /// Name of the inhibition.
    pub name: String,
    /// The display name; may be empty.
    pub title: String,
    /// Its condition, in English.
    pub words: String,
}

/// Who would be notified of an alert with these labels. Writes nothing.
#[utoipa::path(post, path = "/api/v1/routes/explain", tag = "alerts", request_body = Question,
    responses((status = 200, description = "All ways it takes", body = Explained)))]
pub(super) async fn routes_explain(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(request_body): Json<Question>,
) -> Result<axum::Json<Explained>, Problem> {
    if !deps.visible.holds_labels(&request_body.labels) {
        return Err(Problem::forbidden("`labels` must name a `project` in your scope"));
    }
    let at = match request_body.at.as_deref() {
        None => now(),
        Some(text) => UnixMs::parse(text)
            .map_err(|_| Problem::malformed("`at` must be an instant like 2026-01-31T15:00:00Z"))?,
    };
    // All routes decide who is notified, including those that the client may not see.
    let mut state = deps.unconfined_state();
    if !request_body.changes.is_empty() {
        let (mut request, errors) = apply::read_json(Value::Array(request_body.changes));
        request.at = at;
        // A change that the client may not write is not simulated either: it could reveal the objects that it refers to.
        deps.authorizer(&identity).authorize(&mut request)?;
        state = Arc::new(candidate(&deps, request, errors).await?);
    }
    if deps.visible.is_all() {
        return explain(&state, request_body.labels, at).map(axum::Json);
    }
    // Force the project's own dimensions: another project's would reveal who is notified there.
    let mut labels = request_body.labels;
    let project = labels.get("project").cloned().unwrap_or_default();
    labels.retain(|name, _| !DIMENSIONS.contains(&name.as_str()));
    labels.extend(state.project_labels(&project));
    let explained = explain(&state, labels, at)?;
    Ok(axum::Json(explained.confined(&deps.state())))
}

impl Explained {
    /// Removes the names of the objects that the client may not see.
    fn confined(mut self, visible: &DeclaredState) -> Self {
        let is_visible = |kind, name: &str| visible.get(kind, name).is_some();
        self.inhibitions.retain(|it| is_visible(Kind::Inhibition, &it.name));
        self.silences.retain(|name| is_visible(Kind::Silence, name));
        for route in &mut self.told {
            let steps = route.path.len();
            route.path.retain(|part| part.is_visible(visible));
            if route.path.len() < steps {
                route.words.clone_from(&route.receiver_title);
                route.from = None;
            }
            route.muted_by.retain(|name| is_visible(Kind::TimeInterval, name));
            route.outside.retain(|name| is_visible(Kind::TimeInterval, name));
            if route.receiver.as_deref().is_none_or(|name| !is_visible(Kind::Receiver, name)) {
                route.people.clear();
                route.channels.clear();
                route.on_call = None;
            }
            let is_step_visible = |step: &ToldStep| match step.receiver.split_once('/') {
                Some((_, rotation)) => is_visible(Kind::Rotation, rotation),
                None => is_visible(Kind::Receiver, &step.receiver),
            };
            for step in route.steps.iter_mut().filter(|step| !is_step_visible(step)) {
                step.people.clear();
                step.on_call = None;
            }
        }
        self.words = self.told.iter().map(|route| &*route.words).collect::<Vec<_>>().join("; ");
        self
    }
}

/// The state with the changes applied.
async fn candidate(
    deps: &Deps,
    request: Request,
    errors: Vec<FieldError>,
) -> Result<DeclaredState, Problem> {
    let state = deps.unconfined_state();
    let own = change::own_keys(&request);
    let planned = tokio::task::spawn_blocking(move || admission::plan(&state, &request));
    let mut plan = planned.await.map_err(|error| Problem::internal(error.to_string()))?;
    plan.errors.splice(0..0, errors);
    change::confine_errors(deps, &own, &mut plan.errors);
    if plan.errors.is_empty() { Ok(plan.candidate) } else { Err(change::refused(&plan.errors)) }
}

fn explain(state: &DeclaredState, mut labels: Labels, at: UnixMs) -> Result<Explained, Problem> {
    if let Some(project) = labels.get("project").cloned() {
        for (name, value) in state.project_labels(&project) {
            labels.entry(name).or_insert(value);
        }
    }
    let tree = routing::tree(state).map_err(|error| Problem::internal(error.to_string()))?;
    let explanation = routing::explain(state, &tree, &labels, at)
        .map_err(|error| Problem::internal(error.to_string()))?;
    Ok(explained(state, labels, at, &explanation))
}

fn explained(
    state: &DeclaredState,
    labels: Labels,
    at: UnixMs,
    explanation: &Explanation<'_>,
) -> Explained {
    let held_back = |it: &routing::MatchedInhibition| HeldBack {
        name: it.name.to_string(),
        title: it.title.clone(),
        words: it.description.clone(),
    };
    Explained {
        at: at.to_string(),
        labels,
        told: explanation.routes.iter().map(|route| matched_route(state, route, at)).collect(),
        inhibitions: explanation.inhibitions.iter().map(held_back).collect(),
        silences: explanation.silences.iter().map(ToString::to_string).collect(),
        nobody: explanation.notifies_nobody(),
        words: explanation.describe(),
    }
}

fn matched_route(state: &DeclaredState, route: &MatchedRoute<'_>, at: UnixMs) -> ToldWay {
    let branch = route.branch();
    let recipients = Recipients::of(state, branch.receiver.as_deref().unwrap_or_default(), at);
    let step = |step: &spec::PolicyStep| {
        let Recipients { title, people, on_call, .. } =
            Recipients::of_step(state, step.names(), at);
        let after = step.after.clone();
        let receiver = step.addressee();
        ToldStep { after, receiver, receiver_title: title, people, on_call }
    };
    let timing = route.timing.clone();
    let below_root = if route.path.len() > 1 { &route.path[1..] } else { &route.path };
    ToldWay {
        path: below_root.iter().map(|branch| Part::of(branch)).collect(),
        words: route.describe(),
        from: From::of(branch),
        receiver: branch.receiver.clone(),
        receiver_title: recipients.title,
        channels: recipients.channels,
        people: recipients.people,
        on_call: recipients.on_call,
        steps: branch.steps.iter().map(step).collect(),
        group_by: timing.group_by.unwrap_or_default(),
        group_wait: timing.group_wait.unwrap_or_default(),
        group_interval: timing.group_interval.unwrap_or_default(),
        repeat_interval: timing.repeat_interval.unwrap_or_default(),
        muted_by: route.muted_by.clone(),
        outside: route.outside.clone(),
        active: route.active(),
    }
}
