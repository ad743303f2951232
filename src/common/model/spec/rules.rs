//! The specs of rule groups and of their unit tests.

use crate::{UnixMs, label::Labels};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// Spec of a `rule-group`: Prometheus' rule group without `name`, plus the project.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RuleGroup {
    /// Display name. For a group imported from a rule file, its original name if that is not a valid object name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project that owns it. Its rules read that project's series only, and their results
    /// get its dimension labels. Empty: rules for everybody, whose alerts keep the project of their series.
    #[serde(default)]
    pub project: String,
    /// Lets the rules of a project read the series of all projects; results from another project's
    /// series keep that project's labels. Only an operator for all projects can set it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub read_all_projects: bool,
    /// Prometheus duration; default is the global evaluation interval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<String>,
    /// Highest number of alerts or series a rule may produce; 0 = no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u64>,
    /// Prometheus duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub query_offset: Option<String>,
    /// Labels for all rules of the group.
    #[serde(default, skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Run in this order.
    pub rules: Vec<Rule>,
    /// In a pack's group: its outage alert leaves out the monitors that a rule of your own reports. Kept if left out;
    /// `null` removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fallback: Option<Fallback>,
    /// By project, the values of the label `job` whose monitors get only the outage alert from packs. An import sets it.
    /// Kept if left out; `null` removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces_packs: Option<JobsByProject>,
}

/// Values of the label `job`, by project.
pub type JobsByProject = BTreeMap<String, BTreeSet<String>>;

/// Part of [`RuleGroup`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Fallback {
    /// The group alerts only on monitors that were added after this time, in RFC 3339. None = on all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub since: Option<UnixMs>,
}

impl RuleGroup {
    /// The one project whose series it reads; `None` if it reads all.
    #[must_use]
    pub fn confined_to(&self) -> Option<&str> {
        (!self.project.is_empty() && !self.read_all_projects).then_some(&self.project)
    }
}

/// One rule: exactly one of `alert` and `record`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Rule {
    /// Name of the alert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alert: Option<String>,
    /// Name of the recorded series.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// `PromQL`.
    pub expr: String,
    /// Prometheus duration: pending this long before firing.
    #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
    pub for_: Option<String>,
    /// Prometheus duration: stays firing this long after the condition cleared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_firing_for: Option<String>,
    /// Labels of the alert or series.
    #[serde(default, skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Text of the alert.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// Kept, checked and tested, but not run.
    #[serde(default, skip_serializing_if = "is_false")]
    pub disabled: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
const fn is_false(value: &bool) -> bool {
    !*value
}

/// Spec of a `rule-test`: promtool's test file without `rule_files`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RuleTest {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Names of the rule groups under test, at least one.
    pub rule_groups: Vec<String>,
    /// Prometheus duration; promtool's default is 1 m.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evaluation_interval: Option<String>,
    /// The test cases, in the format of `tests` in a promtool test file; at least one.
    pub tests: Vec<Map<String, Value>>,
}
