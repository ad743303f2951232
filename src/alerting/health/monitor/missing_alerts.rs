//! The monitors that a write leaves without an outage alert. Pure.

use super::{Entry, OutageAlert, Rules, Status};
use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};
use watchkeep_admission::{Action, ObjectPlan};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    monitor::{self, Monitor},
};
use watchkeep_pack::Packs;

/// A monitor whose outage would raise no alert.
#[derive(Debug)]
pub struct Unalerted {
    pub monitor: Arc<Monitor>,
    /// The pack whose missing alerts would report it.
    pub offered_pack: Option<String>,
}

/// Those that had an alert `before`, or did not exist. It costs what the write touches, unless that takes something
/// from a rule.
#[must_use]
pub fn after_write(
    before: &Arc<DeclaredState>,
    after: &Arc<DeclaredState>,
    objects: &[ObjectPlan],
) -> Vec<Unalerted> {
    let changed: Vec<&ObjectPlan> =
        objects.iter().filter(|it| it.action != Action::Unchanged).collect();
    let reach = Reach::of(&changed, before, after);
    let touched = |state: &DeclaredState| -> Vec<Arc<Monitor>> {
        let own = changed.iter().flat_map(|it| monitor::of_source(state, &it.key));
        let mut found: Vec<_> = own.filter(|it| !reach.has(it)).map(Arc::new).collect();
        if !reach.0.is_empty() {
            found.extend(monitor::all(state).shared().iter().filter(|it| reach.has(it)).cloned());
        }
        found
    };
    let monitors = touched(after);
    if monitors.is_empty() {
        return Vec::new();
    }
    let packs = Packs::of(after);
    let rules = Rules::of(Arc::clone(after));
    let has_alert = |rules: &Rules, entry: &Entry| {
        rules.outage_alert(&Status::unchecked(entry)) == OutageAlert::Present
    };
    let entries = monitors.into_iter().map(|it| Entry::of(it, after, &packs));
    let mut lacking: Vec<Entry> = entries.filter(|it| !has_alert(&rules, it)).collect();
    if !lacking.is_empty() {
        let old_rules = Rules::of(Arc::clone(before));
        let mut old: HashMap<_, _> =
            touched(before).into_iter().map(|it| (it.id.clone(), it)).collect();
        lacking.retain(|entry| {
            old.remove(&entry.monitor.id)
                .is_none_or(|it| has_alert(&old_rules, &Entry::of(it, before, &packs)))
        });
    }
    let unalerted = |entry: Entry| Unalerted {
        offered_pack: rules.offered_pack(&Status::unchecked(&entry)).map(|it| it.name.to_string()),
        monitor: entry.monitor,
    };
    lacking.into_iter().map(unalerted).collect()
}

/// The projects in which a write can take the alert from monitors that it does not declare. `None` stands for all.
struct Reach<'a>(BTreeSet<Option<&'a str>>);

impl<'a> Reach<'a> {
    fn of(changed: &[&'a ObjectPlan], before: &DeclaredState, after: &DeclaredState) -> Self {
        let has_new_labels = |name: &str| before.project_labels(name) != after.project_labels(name);
        let project = |spec: &'a serde_json::Value| {
            spec["project"]
                .as_str()
                .filter(|it| !it.is_empty() && spec["read_all_projects"] != true)
        };
        let reach = |object: &&'a ObjectPlan| match (object.key.kind, &object.before, &object.after)
        {
            (Kind::RuleGroup | Kind::ScrapeJob, Some(old), _) => Some(project(&old.spec)),
            (Kind::Threshold, _, Some(new)) if new.spec["never"] == true => {
                Some(project(&new.spec))
            }
            // Rules may select by its labels.
            (Kind::Project, Some(old), _) if has_new_labels(old.name.as_str()) => {
                Some(Some(old.name.as_str()))
            }
            _ => None,
        };
        Self(changed.iter().filter_map(reach).collect())
    }

    fn has(&self, monitor: &Monitor) -> bool {
        self.0.iter().any(|it| it.is_none_or(|project| project == monitor.project()))
    }
}
