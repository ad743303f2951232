//! Checks that Grafana does its job: it has our data sources, runs a query, and lists our dashboards. Its own
//! `/api/health` covers only its database.
//!
//! A failure is a fault, and the status shows Grafana as unhealthy. Restarts and routing follow the state of the process
//! alone, since the check may be wrong about a version of Grafana that it has never met.

use super::{call::QUERY_PATH, service, sources, visibility::MAX_LIMIT};
use axum::http::Response;
use bytes::Bytes;
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_dashboard::{built_in, uid};
use watchkeep_model::{
    Kind,
    observed::{ComponentStatus, ProcessState},
};
use watchkeep_render::grafana::{NAME, SOURCE, source_uids};
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_web::{deps::Deps, error::Problem};

const INTERVAL: Duration = Duration::from_secs(20);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// Failed checks in a row that make a fault. Grafana needs some time to load what has just been declared.
const FAILURES_FOR_FAULT: u32 = 3;
/// Earlier versions differ in how they list and query data sources. Only their dashboards are checked.
const FIRST_MAJOR_WITH_QUERY: u32 = 9;
const MAX_PAGES: usize = 20;
const MAX_NAMED_DASHBOARDS: usize = 5;
const MAX_ERROR_CHARS: usize = 200;

/// Checks the Grafana of this node, if it has one.
pub struct GrafanaCheck {
    pub deps: Deps,
    /// Sets or clears the fault.
    pub report: Box<dyn Fn(Option<String>) + Send + Sync>,
}

/// How many checks in a row have failed.
#[derive(Default)]
pub struct Failures {
    of_requests: u32,
    /// By uid. Each is counted by itself, so that a steady flow of new dashboards is no fault.
    of_dashboards: BTreeMap<String, u32>,
}

#[async_trait]
impl Task for GrafanaCheck {
    type State = Failures;

    async fn wait(&mut self, _: &mut Failures) {
        tokio::time::sleep(INTERVAL).await;
    }

    /// Never fails, since it is Grafana that has the fault, not this task.
    async fn round(&mut self, failures: &mut Failures) -> RoundResult {
        let Some(process) = ready_process(&self.deps) else {
            *failures = Failures::default();
            (self.report)(None);
            return Ok(());
        };
        match check(&self.deps, &process.version).await {
            Ok(missing) => {
                failures.of_requests = 0;
                (self.report)(dashboard_fault(&failures.count_missing(missing)));
            }
            Err(step) => {
                failures.of_requests += 1;
                if failures.of_requests >= FAILURES_FOR_FAULT {
                    (self.report)(Some(request_fault(&step, process.pid)));
                }
            }
        }
        Ok(())
    }
}

impl Failures {
    /// Returns the names of those that have been missing for long enough.
    fn count_missing(&mut self, mut missing: BTreeMap<String, String>) -> Vec<String> {
        self.of_dashboards.retain(|uid, _| missing.contains_key(uid));
        missing.retain(|uid, _| {
            let count = self.of_dashboards.entry(uid.clone()).or_default();
            *count += 1;
            *count >= FAILURES_FOR_FAULT
        });
        missing.into_values().collect()
    }
}

fn request_fault(step: &str, pid: Option<u32>) -> String {
    let restart =
        pid.map(|pid| format!("; `kill {pid}` on this node restarts it")).unwrap_or_default();
    format!("Grafana {step}. See `watchkeep logs grafana`{restart}")
}

fn dashboard_fault(names: &[String]) -> Option<String> {
    let named = names.chunks(MAX_NAMED_DASHBOARDS).next()?.join(", ");
    let more = match names.len().saturating_sub(MAX_NAMED_DASHBOARDS) {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    Some(format!(
        "Grafana has not loaded these dashboards: {named}{more}. Look for the file that it refuses in \
         `watchkeep logs grafana`, and correct or delete that dashboard in the portal"
    ))
}

/// A process in any other state is the supervisor's to report.
fn ready_process(deps: &Deps) -> Option<ComponentStatus> {
    let own = deps.cluster.nodes().into_iter().find(|node| node.status.id == deps.node)?;
    own.status.components.into_iter().find(|it| it.name == NAME && it.state == ProcessState::Ready)
}

/// The names of the missing dashboards by uid, or the first step that failed.
async fn check(deps: &Deps, version: &str) -> Result<BTreeMap<String, String>, String> {
    let major = version.split('.').next().and_then(|major| major.parse::<u32>().ok());
    if major.is_none_or(|major| major >= FIRST_MAJOR_WITH_QUERY) {
        check_sources(deps).await?;
        check_query(deps).await.map_err(|why| format!("cannot run a query: {why}"))?;
    }
    missing_dashboards(deps).await.map_err(|why| format!("does not list its dashboards: {why}"))
}

async fn check_sources(deps: &Deps) -> Result<(), String> {
    let listed = listed_uids(deps, sources::LIST_PATH).await;
    let listed = listed.map_err(|why| format!("does not list its data sources: {why}"))?;
    match source_uids(&deps.unconfined_state()).iter().find(|uid| !listed.contains(uid)) {
        Some(uid) => Err(format!("lacks the data source `{uid}`")),
        None => Ok(()),
    }
}

/// Takes the way of a panel's query: through the plugin, and with the cookie to our query endpoint.
async fn check_query(deps: &Deps) -> Result<(), String> {
    let query = json!({
        "refId": "A",
        "datasource": {"type": "prometheus", "uid": SOURCE},
        "expr": "1+1",
        "instant": true,
    });
    let request = json!({"from": "now-5m", "to": "now", "queries": [query]});
    let body = json_of(service::post(deps, QUERY_PATH, &request)).await?;
    // A frame has a column of times, and one of values.
    let value = body["results"]["A"]["frames"][0]["data"]["values"][1][0].as_f64();
    if value == Some(2.0) { Ok(()) } else { Err("its result for 1+1 is not 2".to_owned()) }
}

/// The query endpoint's response to the check. Prometheus is left out, so that its outage is not blamed on Grafana.
pub(super) fn query_response() -> Value {
    json!({"status": "success", "data": {"resultType": "scalar", "result": [now_unix_ms() / 1000, "2"]}})
}

async fn missing_dashboards(deps: &Deps) -> Result<BTreeMap<String, String>, String> {
    let mut missing = BTreeMap::new();
    missing
        .extend(built_in::all().iter().map(|it| (uid::of_built_in(it.name), it.name.to_owned())));
    let declared = uid::uids(deps.unconfined_state().of(Kind::Dashboard));
    missing.extend(declared.into_iter().map(|(uid, name)| (uid, name.to_string())));
    for page in 1..=MAX_PAGES {
        let target = format!("/api/search?type=dash-db&limit={MAX_LIMIT}&page={page}");
        let listed = listed_uids(deps, &target).await?;
        for uid in &listed {
            missing.remove(uid);
        }
        if listed.len() < MAX_LIMIT {
            break;
        }
    }
    Ok(missing)
}

async fn listed_uids(deps: &Deps, target: &str) -> Result<Vec<String>, String> {
    let body = json_of(service::get(deps, target)).await?;
    let items = body.as_array().ok_or("the response is not a list")?;
    Ok(items.iter().filter_map(|item| item["uid"].as_str()).map(str::to_owned).collect())
}

/// The body of a successful response, or else Grafana's own words for the error.
async fn json_of(
    request: impl Future<Output = Result<Response<Bytes>, Problem>>,
) -> Result<Value, String> {
    let response = tokio::time::timeout(REQUEST_TIMEOUT, request)
        .await
        .map_err(|_| format!("no response within {} seconds", REQUEST_TIMEOUT.as_secs()))?
        .map_err(|problem| problem.detail.to_string())?;
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    // A query that failed may come with the status 207.
    let query_error = body["results"]["A"]["error"].as_str();
    if response.status().is_success() && query_error.is_none() {
        return Ok(body);
    }
    let error = query_error.or(body["message"].as_str()).unwrap_or("no reason given");
    let error: String =
        error.chars().take_while(|it| !it.is_control()).take(MAX_ERROR_CHARS).collect();
    Err(format!("{error} (status {})", response.status().as_u16()))
}
