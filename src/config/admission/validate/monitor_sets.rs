//! Maintenances and dependencies.

use super::{Code, Findings};
use crate::plan::{Action, Plan};
use serde::Deserialize as _;
use std::{cell::LazyCell, collections::BTreeMap, slice};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    dependency::{self, Graph},
    maintenance::Schedule,
    monitor::{self, Monitor},
    spec::{Dependency, Maintenance, Pause, StatusPage},
};

const MAX_MONITORS: usize = 10_000;
const MAX_EARLY_ENDS: usize = 1_000;

pub(super) fn maintenance(maintenance: &Maintenance, findings: &mut Findings) {
    monitors(&maintenance.monitors, findings);
    for (path, message) in Schedule::parse(maintenance).err().into_iter().flatten() {
        findings.spec(path, Code::BadValue, message);
    }
    if maintenance.ended_early.len() > MAX_EARLY_ENDS {
        findings.spec("ended_early", Code::BadValue, "at most 1000; remove the oldest");
    }
}

pub(super) fn dependency(
    name: &str,
    dependency: &Dependency,
    state: &DeclaredState,
    findings: &mut Findings,
) {
    monitors(&dependency.monitors, findings);
    if dependency.parent.is_empty() {
        findings.spec("parent", Code::BadValue, "name the monitor that the others depend on");
    } else if Graph::of(state).is_cycle(name, dependency) {
        let message = "the parent would depend on itself, directly or through other dependencies; \
                       remove it, or the monitor that it is behind, from this list";
        findings.spec("monitors", Code::BadValue, message);
    }
}

fn monitors(names: &[String], findings: &mut Findings) {
    if !(1..=MAX_MONITORS).contains(&names.len()) {
        findings.spec("monitors", Code::BadValue, "name 1 to 10000 monitors");
    }
}

pub(super) fn ids(ids: &BTreeMap<String, String>, found: &mut Findings) {
    if !ids.values().all(|id| crate::succession::is_id(id)) {
        found.spec("ids", Code::BadValue, "must be as it was exported, or left out");
    }
}

pub(super) fn pause(spec: &Pause, found: &mut Findings) {
    if !["host:", "target:", "exporter:", "job:"].iter().any(|it| spec.monitor.starts_with(it)) {
        found.spec("monitor", Code::BadValue, "must be an id from `watchkeep monitor list --wide`");
    }
}

/// Warnings about names that match no monitor. They are no errors, since discovery adds and removes monitors.
pub(crate) fn unmatched_monitors(plan: &Plan) -> Vec<String> {
    let all = LazyCell::new(|| monitor::all(&plan.candidate));
    let mut warnings = Vec::new();
    for object in plan.objects.iter().filter(|object| object.action != Action::Unchanged) {
        let Some(after) = &object.after else { continue };
        let named = match object.key.kind {
            Kind::Maintenance => Maintenance::deserialize(&after.spec)
                .map(|it| (it.project, vec![("monitors", it.monitors)])),
            Kind::Dependency => Dependency::deserialize(&after.spec).map(|it| {
                (it.project, vec![("parent", vec![it.parent]), ("monitors", it.monitors)])
            }),
            Kind::StatusPage => StatusPage::deserialize(&after.spec).map(|page| {
                let names: Vec<String> = page.services().map(|it| it.monitor.clone()).collect();
                (page.project, vec![("groups", names)])
            }),
            Kind::Pause => Pause::deserialize(&after.spec)
                .map(|it| (it.project, vec![("monitor", vec![it.monitor])])),
            _ => continue,
        };
        let Ok((project, fields)) = named else { continue };
        let place = project.as_ref().map(|it| format!(" of project `{it}`")).unwrap_or_default();
        let mut findings = Findings::of(&object.key);
        if let Ok(spec) = Dependency::deserialize(&after.spec)
            && dependency::parent(&all, &spec).is_none()
            && all.unmatched(project.as_deref(), slice::from_ref(&spec.parent)).is_empty()
        {
            let message = "several projects have a monitor of this name, so it has no effect; give the parent's id";
            findings.spec("parent", Code::MissingReference, message);
        }
        for (field, names) in fields {
            let unmatched = all.unmatched(project.as_deref(), &names);
            let Some(first) = unmatched.first() else { continue };
            let more = match unmatched.len() - 1 {
                0 => String::new(),
                count => format!(" (and {count} more)"),
            };
            let is_meant = |it: &&Monitor| {
                it.title == *first && project.as_deref().is_none_or(|own| own == it.project())
            };
            let message = match all.iter().find(is_meant) {
                Some(monitor) => format!(
                    "`{first}`{more} is a display name, which can change, so it has no effect here; write the id `{}`",
                    monitor.id
                ),
                None => format!(
                    "no monitor{place} is called `{first}`{more}; `watchkeep monitor list` has the names"
                ),
            };
            findings.spec(field, Code::MissingReference, message);
        }
        warnings.extend(findings.into_errors().iter().map(ToString::to_string));
    }
    warnings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Put, Request, plan};
    use serde_json::{Value, json};
    use watchkeep_model::{fixture, label::Labels, resource::Declared};

    /// In a site where `b:1` is behind `a:1`.
    fn planned(kind: Kind, spec: Value) -> Plan {
        let mut state = fixture::cluster(1);
        for (project, targets) in [("shop", json!(["a:1", "b:1"])), ("bank", json!(["vault:1"]))] {
            fixture::put(&mut state, Kind::Project, project, json!({}));
            let target =
                json!({"job": "app", "project": project, "targets": targets, "title": project});
            fixture::put(&mut state, Kind::Target, project, target);
        }
        fixture::put(
            &mut state,
            Kind::Dependency,
            "a",
            json!({"parent": "a:1", "monitors": ["b:1"]}),
        );
        let declared = Declared { kind, name: "x".parse().unwrap(), labels: Labels::new(), spec };
        plan(&state, &Request { puts: vec![Put::new(declared)], ..Request::default() })
    }

    fn errors(kind: Kind, spec: Value) -> Vec<String> {
        planned(kind, spec).errors.into_iter().map(|error| error.path).collect()
    }

    #[test]
    fn a_cycle_and_a_bad_schedule_are_refused() {
        let behind_b =
            |child| errors(Kind::Dependency, json!({"parent": "b:1", "monitors": [child]}));
        assert_eq!(behind_b("vault:1"), [""; 0]);
        assert_eq!(behind_b("a:1"), ["dependency/x/spec/monitors"]);
        assert_eq!(behind_b("b:1"), ["dependency/x/spec/monitors"]);
        let bad = json!({"monitors": [], "starts": "2026-01-01T10:00", "duration": "soon"});
        let paths = ["maintenance/x/spec/monitors", "maintenance/x/spec/duration"];
        assert_eq!(errors(Kind::Maintenance, bad), paths);
    }

    #[test]
    fn a_display_name_is_warned_of_with_the_id_to_write() {
        let spec = json!({"parent": "bank", "monitors": ["a:1"]});
        let warnings = unmatched_monitors(&planned(Kind::Dependency, spec));
        assert!(warnings[0].contains("write the id `target:bank"), "{warnings:?}");
    }

    #[test]
    fn a_monitor_of_another_project_is_warned_of_like_one_that_does_not_exist() {
        let warnings = |name: &str| {
            let spec = json!({"project": "shop", "monitors": ["a:1", name],
                "starts": "2026-01-01T10:00", "duration": "1h"});
            unmatched_monitors(&planned(Kind::Maintenance, spec))
        };
        assert_eq!(warnings("b:1"), [""; 0]);
        for name in ["vault:1", "bank", "typo"] {
            let expected = format!("no monitor of project `shop` is called `{name}`;");
            assert!(warnings(name)[0].contains(&expected), "{:?}", warnings(name));
        }
    }
}
