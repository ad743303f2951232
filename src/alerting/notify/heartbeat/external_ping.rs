//! Pings an external URL every minute while all is well, so that an outside service notices when the whole site
//! is down. Only the URL in the settings is ever called.

use super::PeriodicCheck;
use std::time::{Duration, Instant};
use watchkeep_channel::{
    ChannelDeps, {self as channel},
};
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    spec::{HeartbeatMethod, HeartbeatSettings, Settings},
};
use watchkeep_scope::owner;

const EVERY: Duration = Duration::from_secs(60);
/// Checks run at intervals, so allow a slightly early ping rather than wait for the next check.
const EARLY: Duration = Duration::from_secs(5);

/// State kept between checks.
#[derive(Debug, Default)]
pub(super) struct Memory {
    called: Option<Instant>,
}

impl Memory {
    /// Whether it is time to call again.
    fn is_due(&self, now: Instant) -> bool {
        self.called.is_none_or(|at| now.saturating_duration_since(at) + EARLY >= EVERY)
    }
}

impl PeriodicCheck {
    /// Pings if all is well and a ping is due.
    pub(super) async fn ping(&self, state: &DeclaredState, is_healthy: bool, memory: &mut Memory) {
        let Some(declared) =
            declared(state).filter(|_| is_healthy && memory.is_due(Instant::now()))
        else {
            return;
        };
        memory.called = Some(Instant::now());
        let guard = Guard::of(state);
        let deps = ChannelDeps { guard: &guard, lookup: &self.lookup, secrets: &self.secrets };
        let posts = declared.method == HeartbeatMethod::Post;
        let outcome = channel::call(deps, &declared.address_secret, posts).await;
        if !outcome.class.is_success() {
            let reason = outcome.reason;
            tracing::warn!(reason, "the heartbeat did not reach the address in the settings");
        }
    }
}

/// The heartbeat settings, unless their secret now belongs to a project.
fn declared(state: &DeclaredState) -> Option<HeartbeatSettings> {
    let settings = state.get(Kind::Settings, "default")?;
    let misused = owner::misused(Kind::Settings, "default", &settings.spec, state);
    let is_misused = misused.iter().any(|reference| reference.path.starts_with("heartbeat/"));
    settings.spec::<Settings>()?.heartbeat.clone().filter(|_| !is_misused)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::Declared;

    #[test]
    fn a_ping_is_due_once_a_minute_although_checks_are_not_exact() {
        let now = Instant::now();
        let after = |seconds| now + Duration::from_secs(seconds);
        let memory = Memory { called: Some(now) };
        assert!(Memory::default().is_due(now));
        assert!(!memory.is_due(after(50)) && memory.is_due(after(56)));
    }

    #[test]
    fn nobody_is_called_who_is_not_named_and_no_secret_of_a_project_is_used() {
        let mut declared = Declared::new();
        assert_eq!(super::declared(&declared.state()), None);
        let settings = json!({"heartbeat": {"address_secret": "checks", "method": "post"}});
        declared.put(Kind::Settings, "default", settings);
        declared.put(Kind::Secret, "checks", json!({}));
        let found = super::declared(&declared.state()).unwrap();
        assert_eq!((&*found.address_secret, found.method), ("checks", HeartbeatMethod::Post));
        declared.put(Kind::Secret, "checks", json!({"project": "shop"}));
        assert_eq!(super::declared(&declared.state()), None);
    }
}
