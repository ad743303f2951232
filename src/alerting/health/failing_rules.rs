//! Rule groups that fail to evaluate. The leader reads the health of all rules and keeps the failing groups in a row,
//! from which every node shows the fault and exports the metric behind `WatchkeepRulesFailing`.

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_admission::built_in::{self, UNPROVEN_GROUPS};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, label::Labels, observed::Fault};
use watchkeep_observe::{
    prometheus::Prometheus,
    rules::observed::{self, ExternalLabels, RuleHealth, SeenRules},
};
use watchkeep_store::{
    Store,
    command::{Change, Command, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Row of [`Space::Cluster`]. Binaries that do not know it leave it alone.
const ROW: &str = "failing_rule_groups";
const MIN_INTERVAL: Duration = Duration::from_secs(5);
const MAX_INTERVAL: Duration = Duration::from_secs(60);
/// The interval is this many times what a reading takes, which grows with the number of rules.
const IDLE_FACTOR: u32 = 100;
const TIMEOUT: Duration = Duration::from_secs(10);
/// An error may print whole series.
const MAX_ERROR_CHARS: usize = 500;

/// The first rule of a group that fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Failure {
    rule: String,
    error: String,
    since: UnixMs,
}

/// The stored health of rule groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FailingRules {
    /// By group.
    failing: BTreeMap<String, Failure>,
    /// Groups from before the upgrade that have not been evaluated without an error since.
    unproven: BTreeSet<String>,
}

impl FailingRules {
    /// Empty if the store cannot be read.
    #[must_use]
    pub fn read(store: &Store) -> Self {
        Self { failing: row(store, ROW), unproven: row(store, UNPROVEN_GROUPS) }
    }

    /// One for each failing group.
    #[must_use]
    pub fn faults(&self, state: &DeclaredState) -> Vec<Fault> {
        let fault = |(name, Failure { rule, error, since }): (&String, &Failure)| {
            let advice = match error.starts_with("exceeded limit of") {
                true => {
                    ". Let it match fewer series, for example with `sum by`. The limit is the group's `limit`, or else the setting `prometheus.max_rule_alerts`"
                }
                false => "",
            };
            Some(Fault {
                code: "WK-1048".to_owned(),
                object: state.get(Kind::RuleGroup, name)?.key().to_string(),
                message: format!("its rule {rule} fails to evaluate: {error}{advice}"),
                since: *since,
            })
        };
        self.failing.iter().filter_map(fault).collect()
    }

    /// The failing groups that raise an alert, each with the labels of its project.
    #[must_use]
    pub fn alerting(&self, state: &DeclaredState) -> Vec<(&str, Labels)> {
        let names = self.failing.keys().filter(|name| !self.unproven.contains(*name));
        let with_labels = names.filter_map(|name| {
            let project = state.get(Kind::RuleGroup, name)?.spec["project"].as_str();
            let labels = project.filter(|it| !it.is_empty()).map(|it| state.project_labels(it));
            Some((name.as_str(), labels.unwrap_or_default()))
        });
        with_labels.collect()
    }

    /// Applies one reading of the rules' health, and returns the groups that failed in it. A group counts as failing only
    /// if it is also in `failed_before`, since a Prometheus that stops fails its rules once.
    fn update(
        &mut self,
        state: &DeclaredState,
        observed_rules: &SeenRules,
        failed_before: &BTreeSet<String>,
        now: UnixMs,
    ) -> BTreeSet<String> {
        let is_declared = |name: &String| state.get(Kind::RuleGroup, name).is_some();
        self.failing.retain(|name, _| is_declared(name));
        self.unproven.retain(is_declared);
        let mut failed = BTreeSet::new();
        for (name, group) in observed_rules.groups.iter().filter(|(name, _)| is_declared(name)) {
            if let Some(rule) = group.rules.iter().find(|rule| rule.health == RuleHealth::Failing) {
                failed.insert(name.clone());
                // The text of an error may change with every evaluation, which is not worth a write.
                let stored = self.failing.get(name);
                if failed_before.contains(name) && stored.is_none_or(|it| it.rule != rule.name) {
                    let since = stored.map_or(now, |it| it.since);
                    let error = rule.last_error.chars().take(MAX_ERROR_CHARS).collect();
                    self.failing
                        .insert(name.clone(), Failure { rule: rule.name.clone(), error, since });
                }
            } else if group.rules.iter().all(|rule| rule.health == RuleHealth::Ok) {
                self.failing.remove(name);
                self.unproven.remove(name);
            }
        }
        failed
    }
}

fn row<T: DeserializeOwned + Default>(store: &Store, key: &str) -> T {
    let row = store.row(Space::Cluster, key.as_bytes()).ok().flatten();
    row.and_then(|(_, row)| serde_json::from_slice(&row).ok()).unwrap_or_default()
}

/// The leader's task that reads the health of all rules and stores the failing groups.
pub struct RuleHealthCheck {
    pub store: Store,
    pub prometheus: Arc<dyn Prometheus>,
}

#[derive(Default)]
pub struct LastRound {
    took: Duration,
    /// The groups that failed in it.
    failed: BTreeSet<String>,
}

#[async_trait]
impl Task for RuleHealthCheck {
    type State = LastRound;

    async fn wait(&mut self, last: &mut LastRound) {
        tokio::time::sleep((last.took * IDLE_FACTOR).clamp(MIN_INTERVAL, MAX_INTERVAL)).await;
    }

    async fn round(&mut self, last: &mut LastRound) -> RoundResult {
        // The delivery of the built-in rules records which groups were there before an upgrade.
        if !built_in::is_delivered(&self.store) {
            return Ok(());
        }
        let began = Instant::now();
        let prometheus = &*self.prometheus;
        let external = ExternalLabels::default();
        let rules = observed::rules(prometheus, "?exclude_alerts=true", &external, TIMEOUT).await;
        if rules.responders.is_empty() {
            return Ok(());
        }
        last.took = began.elapsed();
        let stored = FailingRules::read(&self.store);
        let mut next = stored.clone();
        last.failed = next.update(&self.store.state(), &rules, &last.failed, now());
        if next != stored {
            self.write(&next).await?;
        }
        Ok(())
    }
}

impl RuleHealthCheck {
    async fn write(
        &self,
        next: &FailingRules,
    ) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        let put = |key: &'static str, row: Vec<u8>| {
            Change::PutRow(Space::Cluster, key.into(), row.into())
        };
        let changes = vec![
            put(ROW, serde_json::to_vec(&next.failing)?),
            put(UNPROVEN_GROUPS, serde_json::to_vec(&next.unproven)?),
        ];
        let command = Command::new("system", "health of rule groups", Vec::new(), changes)?;
        self.store.write(command, TIMEOUT).await?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;
    use watchkeep_observe::rules::observed::{SeenGroup, SeenRule};

    #[test]
    fn a_failing_group_is_a_fault_and_alerts_unless_it_has_failed_since_before_the_upgrade() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Project, "shop", json!({"environment": "test"}));
        for name in ["old", "new"] {
            fixture::put(
                &mut state,
                Kind::RuleGroup,
                name,
                json!({"project": "shop", "rules": []}),
            );
        }
        let mut health_state =
            FailingRules { unproven: ["old".to_owned()].into(), ..FailingRules::default() };
        let mut failed = BTreeSet::new();
        for (health, n_faults, alerting) in [
            (RuleHealth::Unknown, 0, &[][..]),
            (RuleHealth::Failing, 0, &[]),
            (RuleHealth::Failing, 2, &["new"]),
            // Prometheus has restarted.
            (RuleHealth::Unknown, 2, &["new"]),
            (RuleHealth::Ok, 0, &[]),
            (RuleHealth::Failing, 0, &[]),
            (RuleHealth::Failing, 2, &["new", "old"]),
        ] {
            let rule = |health| SeenRule { health, ..SeenRule::default() };
            let group = SeenGroup {
                interval_ms: 1,
                rules: [RuleHealth::Ok, health, health].map(rule).into(),
            };
            let groups = ["old", "new", "_heartbeat"].map(|name| (name.to_owned(), group.clone()));
            let rules = SeenRules { groups: groups.into(), ..SeenRules::default() };
            failed = health_state.update(&state, &rules, &failed, UnixMs(1));
            let names: Vec<&str> = health_state.alerting(&state).iter().map(|it| it.0).collect();
            assert_eq!(
                (health_state.faults(&state).len(), &*names),
                (n_faults, alerting),
                "{health:?}"
            );
        }
        assert_eq!(health_state.alerting(&state)[0].1["environment"], "test");
    }
}
