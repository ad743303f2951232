//! `/api/v1/rules/check` and `/test`: validates and tests rules before they are saved.

use axum::extract::{FromRequest as _, State};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{self as admission, Code, Request, authorize::is_confined, rules};
use watchkeep_model::{
    Kind,
    metric::NoFacts,
    promql::may_be_newer,
    spec::{RoleName, RuleTest},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    change,
    error::Problem,
    extract::{Json, Raw, ScopedDeps, media_type},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let viewer = Policy::Within(RoleName::Viewer);
    // Running tests costs processor time.
    let tester = Policy::Write(Kind::RuleTest);
    router.add(viewer, routes!(check_rule)).add(tester, routes!(test_rules))
}

/// A rule to check.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RuleDraft {
    /// The project it is to belong to: its labels cannot be set by the rule.
    #[serde(default)]
    project: Option<String>,
    /// As in a `rule-group`.
    rule: Value,
}

/// The errors and warnings of a rule. Paths are relative to the rule; line and
/// column count within the text of the field.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct RuleChecked {
    /// These prevent saving.
    errors: Vec<ProblemItem>,
    /// These do not prevent saving.
    warnings: Vec<ProblemItem>,
}

/// Check one rule without saving it: `PromQL`, durations, labels, templates, and the metadata of the metrics that it
/// names.
#[utoipa::path(post, path = "/api/v1/rules/check", tag = "rules", request_body = RuleDraft,
    responses((status = 200, description = "What is wrong, if anything", body = RuleChecked)))]
async fn check_rule(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(draft): Json<RuleDraft>,
) -> Result<axum::Json<RuleChecked>, Problem> {
    let scope_errors = confinement_errors(&identity, &draft);
    let deps_for_check = deps.clone();
    let expr = draft.rule["expr"].as_str().unwrap_or_default().to_owned();
    let checked = tokio::task::spawn_blocking(move || {
        // The metadata covers all projects, so a confined client does not get it.
        let facts = if deps.visible.is_all() { deps.admission.facts() } else { &NoFacts };
        rules::check(&deps.state(), facts, draft.project.as_deref(), &draft.rule)
    });
    let mut checked = checked.await.map_err(|error| Problem::internal(error.to_string()))?;
    if deps_for_check.visible.is_all() && may_be_newer(&expr) {
        let newer = deps_for_check
            .admission
            .newer_promql(&deps_for_check.unconfined_state(), [expr].into())
            .await;
        checked.errors.retain(|error| newer.is_empty() || error.code != Code::PromQl);
    }
    let items =
        |found: &[admission::FieldError]| found.iter().map(change::item).collect::<Vec<_>>();
    let mut errors = items(&checked.errors);
    let is_new = |error: &ProblemItem| errors.iter().all(|known| known.path != error.path);
    let more: Vec<ProblemItem> = scope_errors.into_iter().filter(is_new).collect();
    errors.extend(more);
    Ok(axum::Json(RuleChecked { errors, warnings: items(&checked.warnings) }))
}

/// The errors that only a confined client would get when saving the rule.
fn confinement_errors(identity: &Identity, draft: &RuleDraft) -> Vec<ProblemItem> {
    const PATH_PREFIX: &str = "rule-group/draft/spec/rules/0/";
    let spec = json!({"project": draft.project, "rules": [draft.rule]});
    let object = json!({"kind": "rule-group", "name": "draft", "spec": spec});
    let object = admission::document::parse_value(object).ok();
    let Some(mut object) = object.filter(|_| is_confined(Kind::RuleGroup, identity)) else {
        return Vec::new();
    };
    let refused = watchkeep_admission::authorize::confine_rules(&mut object, None);
    let relative = |error: ProblemItem| {
        let path = error.path.strip_prefix(PATH_PREFIX)?.to_owned();
        Some(ProblemItem { path, ..error })
    };
    refused.into_iter().filter_map(relative).collect()
}

/// A unit test of rules; `tests` has promtool's format.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TestDraft {
    /// Names of the rule groups under test.
    rule_groups: Vec<String>,
    /// Prometheus duration; promtool's default is 1 m.
    #[serde(default)]
    evaluation_interval: Option<String>,
    /// In promtool's format.
    tests: Vec<Map<String, Value>>,
    /// Objects in the format of `/api/v1/apply` that apply only during the test, such as a rule group that is not saved
    /// yet.
    #[serde(default)]
    changes: Vec<Value>,
}

/// The result of a test.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct Tested {
    /// All expectations were met.
    passed: bool,
    /// The output of promtool.
    output: String,
}

/// Run a test of rules without saving it. Series and alerts carry the labels that the groups'
/// projects put on them.
#[utoipa::path(post, path = "/api/v1/rules/test", tag = "rules",
    request_body(content((TestDraft = "application/json"), (String = "application/yaml"))),
    responses((status = 200, description = "How it ended", body = Tested)))]
async fn test_rules(
    State(state): State<watchkeep_web::AppState>,
    ScopedDeps(deps): ScopedDeps,
    request: axum::extract::Request,
) -> Result<axum::Json<Tested>, Problem> {
    let draft = draft(&state, request).await?;
    let declared = candidate(&deps.state(), draft.changes)?;
    let test = RuleTest {
        title: String::new(),
        rule_groups: draft.rule_groups,
        evaluation_interval: draft.evaluation_interval,
        tests: draft.tests,
    };
    let missing = rules::unit_test::missing_groups(&declared, &test);
    if !missing.is_empty() {
        return Err(change::refused(&missing));
    }
    let outcome =
        deps.admission.test_rules(&declared, &test).await.map_err(change::submit_problem)?;
    let outcome = outcome.map_err(|error| Problem::no_replica(error.to_string()))?;
    Ok(axum::Json(Tested { passed: outcome.passed, output: outcome.output }))
}

/// The body as JSON, or as YAML: promtool's file with `rule_groups` in place of `rule_files`.
async fn draft(
    state: &watchkeep_web::AppState,
    request: axum::extract::Request,
) -> Result<TestDraft, Problem> {
    if !apply::YAML.contains(&media_type(request.headers()).as_str()) {
        return Json::from_request(request, state).await.map(|Json(draft)| draft);
    }
    let Raw(body) = Raw::from_request(request, state).await?;
    let text = apply::text(&body)?;
    let value =
        admission::document::value_of_yaml(&text).map_err(|error| change::refused(&[error]))?;
    TestDraft::deserialize(value).map_err(|error| Problem::malformed(error.to_string()))
}

/// The state with `changes` applied; an error if they are invalid.
fn candidate(
    state: &watchkeep_model::cluster::DeclaredState,
    changes: Vec<Value>,
) -> Result<watchkeep_model::cluster::DeclaredState, Problem> {
    let mut request = Request::default();
    let mut errors = Vec::new();
    for change in changes {
        match apply::read(change) {
            Ok(apply::Item::Put(put)) => request.puts.push(*put),
            Ok(apply::Item::Delete(delete)) => request.deletes.push(delete),
            Err(found) => errors.extend(found),
        }
    }
    // Only these kinds affect a test. Allowing others would let a client probe for objects that it cannot see.
    let puts = request.puts.iter().map(admission::Put::key);
    let mut keys = puts.chain(request.deletes.iter().map(|delete| delete.key.clone()));
    if let Some(key) = keys.find(|key| !matches!(key.kind, Kind::RuleGroup | Kind::RuleTest)) {
        let detail = format!("`changes` takes rule groups and rule tests, not {key}");
        return Err(Problem::malformed(detail));
    }
    let plan = admission::plan(state, &request);
    errors.extend(plan.errors);
    if errors.is_empty() { Ok(plan.candidate) } else { Err(change::refused(&errors)) }
}
