//! `POST /api/v1/receivers/NAME/test` and `POST /api/v1/channels/NAME/test`: send a test message.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::authorize::may_touch;
use watchkeep_channel::cause::Cause;
use watchkeep_model::{Kind, resource::Key};
use watchkeep_notify::sending::test_send::{TestAttempt, TestError, TestResult};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps, parse_name},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Write(Kind::Receiver), routes!(test_receiver))
        .add(Policy::Write(Kind::Channel), routes!(test_channel))
}

/// The results of a test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub(crate) struct ChannelTest {
    /// One for each channel and recipient.
    results: Vec<Answered>,
}

/// The result for one channel, or one recipient of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[schema(as = TestResult)]
struct Answered {
    /// Name of the channel.
    channel: String,
    /// Type of the channel.
    #[serde(rename = "type")]
    kind: String,
    /// The recipient; empty for channels that have none.
    to: String,
    /// The service accepted the message.
    ok: bool,
    /// Its response, or why there was none.
    answer: String,
    /// The class of a failure, as in receipts.
    #[serde(default)]
    cause: String,
    /// The service's own code and text within `answer`.
    #[serde(default)]
    said: String,
    /// Milliseconds.
    took_ms: u64,
}

impl From<TestResult> for Answered {
    fn from(result: TestResult) -> Self {
        let TestResult { channel, kind, to, ok, answer: response, cause, said, took_ms } = result;
        let cause = cause.map_or_else(String::new, Cause::as_text);
        Self { channel, kind, to, ok, answer: response, cause, said, took_ms }
    }
}

impl Answered {
    /// A client that may use a shared channel without seeing it learns only whether it works, not where it leads.
    fn confined(self, is_visible: bool) -> Self {
        if is_visible {
            return self;
        }
        let [to, response, cause, said] = Default::default();
        Self { to, answer: response, cause, said, ..self }
    }
}

/// Send a test over all channels of a receiver, and return each one's response. Leaves receipts.
#[utoipa::path(post, path = "/api/v1/receivers/{name}/test", tag = "alerts",
    params(("name" = String, Path, description = "Name of the receiver")),
    responses((status = 200, description = "How each channel answered", body = ChannelTest)))]
async fn test_receiver(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
) -> Result<axum::Json<ChannelTest>, Problem> {
    send_test(&deps, &identity, TestAttempt::Receiver(name)).await
}

/// Send a test over one channel, and return the service's response. Leaves a receipt.
#[utoipa::path(post, path = "/api/v1/channels/{name}/test", tag = "alerts",
    params(("name" = String, Path, description = "Name of the channel")),
    responses((status = 200, description = "How it answered", body = ChannelTest)))]
async fn test_channel(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
) -> Result<axum::Json<ChannelTest>, Problem> {
    send_test(&deps, &identity, TestAttempt::Channel(name)).await
}

async fn send_test(
    deps: &Deps,
    identity: &Identity,
    attempt: TestAttempt,
) -> Result<axum::Json<ChannelTest>, Problem> {
    let (kind, name) = match &attempt {
        TestAttempt::Receiver(name) => (Kind::Receiver, name),
        TestAttempt::Channel(name) => (Kind::Channel, name),
    };
    let key = Key { kind, name: parse_name(kind, name)? };
    let visibility = deps.visibility(identity);
    if visibility.state_for(kind).get(kind, key.name.as_str()).is_none() {
        return Err(Problem::missing(format!("{kind} `{name}`")));
    }
    may_touch(&deps.unconfined_state(), &key, identity)?;
    let results =
        notifier::of(deps).test(attempt, &identity.actor).await.map_err(|error| match error {
            TestError::Missing(what) => Problem::missing(what),
            other => {
                Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", other.to_string()).retry(2)
            }
        })?;
    let channels = visibility.state_for(Kind::Channel);
    let confined = |result: TestResult| {
        let is_visible = channels.get(Kind::Channel, &result.channel).is_some();
        Answered::from(result).confined(is_visible)
    };
    Ok(axum::Json(ChannelTest { results: results.into_iter().map(confined).collect() }))
}
