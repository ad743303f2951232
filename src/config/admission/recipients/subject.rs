//! What recipients are chosen for, and which alerts belong to it.

use super::title;
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    fingerprint::Fingerprint,
    label::{DIMENSIONS, Labels},
    matcher::Matcher,
    monitor::{self, IDENTITY, Monitor},
    resource::Key,
    spec::RuleGroup,
};
use watchkeep_pack::MONITOR_KINDS;

/// On the objects of a choice: `KIND/NAME` of its subject, or `rule-group/NAME/ALERT`.
pub(crate) const LABEL: &str = "recipients_of";
/// Leaves room in a name for the prefix and the hash.
const MAX_NAME_BYTES: usize = 200;

/// A project, an object that declares monitors, an alert of a project's rule group, or the settings for the default.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subject {
    pub key: Key,
    /// Empty unless it is a rule.
    pub alert: String,
}

/// The alerts of a subject.
#[derive(Debug, Clone, Default)]
pub struct Scope {
    pub title: String,
    /// An empty name stands for monitors without a project.
    pub projects: BTreeSet<String>,
    /// The labels that all its alerts have; an empty value for one that none has.
    pub labels: Labels,
    pub n_monitors: usize,
    pub(super) matchers: Vec<String>,
}

impl Subject {
    #[must_use]
    pub const fn of(key: Key) -> Self {
        Self { key, alert: String::new() }
    }

    /// Reads `KIND/NAME`, or `rule-group/NAME/ALERT`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.splitn(3, '/');
        let key = Key { kind: parts.next()?.parse().ok()?, name: parts.next()?.parse().ok()? };
        let alert = parts.next().unwrap_or_default().to_owned();
        (alert.is_empty() != (key.kind == Kind::RuleGroup)).then_some(Self { key, alert })
    }

    /// The default, and the subjects that have a policy.
    pub fn all(state: &DeclaredState) -> impl Iterator<Item = Self> {
        Self::parse("settings/default")
            .into_iter()
            .chain(state.of(Kind::Policy).filter_map(Self::of_policy))
    }

    pub(super) fn of_policy(policy: &Resource) -> Option<Self> {
        Self::parse(policy.labels.get(LABEL)?)
            .filter(|it| !it.is_default() && it.name() == policy.name.as_str())
    }

    /// The inverse of [`Self::parse`].
    #[must_use]
    pub fn id(&self) -> String {
        if self.alert.is_empty() {
            self.key.to_string()
        } else {
            format!("{}/{}", self.key, self.alert)
        }
    }

    #[must_use]
    pub fn is_default(&self) -> bool {
        self.key.kind == Kind::Settings
    }

    /// The name of its policy and of its first receiver.
    #[must_use]
    pub fn name(&self) -> String {
        format!("who.{}", self.stem())
    }

    /// The name of the receiver of its escalation step.
    #[must_use]
    pub fn step_name(&self) -> String {
        format!("then.{}", self.stem())
    }

    fn stem(&self) -> String {
        let kind = self.key.kind;
        let name = self.key.name.as_str();
        if self.alert.is_empty() && name.len() <= MAX_NAME_BYTES {
            return format!("{kind}.{name}");
        }
        let hash = Fingerprint::of(&Labels::from([(String::new(), self.id())]));
        format!("{kind}.{}.{hash}", name.get(..MAX_NAME_BYTES).unwrap_or(name))
    }

    /// `None` if there is no such subject.
    #[must_use]
    pub fn scope(&self, state: &DeclaredState) -> Option<Scope> {
        let kind = self.key.kind;
        let name = self.key.name.as_str();
        if self.is_default() {
            return (name == "default").then(Scope::default);
        }
        let object = state.get(kind, name)?;
        match kind {
            Kind::Project => Some(Scope::of_project(state, name)),
            Kind::RuleGroup => Scope::of_rule(state, object.spec()?, &self.alert),
            _ => MONITOR_KINDS.contains(&kind).then(|| Scope::of_monitors(state, object)).flatten(),
        }
    }
}

/// The narrower choice comes first. All come just before the default order, so what was put earlier on purpose stays so.
pub(super) const fn order(kind: Kind) -> i32 {
    match kind {
        Kind::Project => 99,
        Kind::RuleGroup => 98,
        _ => 97,
    }
}

impl Scope {
    /// The project that owns the objects of the choice; `None` if they are shared.
    #[must_use]
    pub fn project(&self) -> Option<&str> {
        self.projects
            .first()
            .map(String::as_str)
            .filter(|it| self.projects.len() == 1 && !it.is_empty())
    }

    #[must_use]
    pub fn of_project(state: &DeclaredState, project: &str) -> Self {
        let mut labels = Labels::from(DIMENSIONS.map(|name| (name.to_owned(), String::new())));
        labels.extend(state.project_labels(project));
        let title = title(state, Kind::Project, project);
        Self { title, projects: [project.to_owned()].into(), labels, ..Self::default() }
    }

    fn of_rule(state: &DeclaredState, group: &RuleGroup, alert: &str) -> Option<Self> {
        let rules = || group.rules.iter().filter(|rule| rule.alert.as_deref() == Some(alert));
        let mut labels = rules().next().filter(|_| !group.project.is_empty())?.labels.clone();
        labels.retain(|name, value| {
            !value.contains("{{") && rules().all(|it| it.labels.get(name) == Some(&*value))
        });
        labels.insert("alertname".to_owned(), alert.to_owned());
        let mut scope = Self::of_project(state, &group.project);
        scope.labels.extend(labels);
        let matchers = vec![Matcher::any_of("alertname", &[alert]).to_string()];
        Some(Self { title: alert.to_owned(), matchers, ..scope })
    }

    fn of_monitors(state: &DeclaredState, object: &Resource) -> Option<Self> {
        let all = monitor::all(state);
        let name = object.name.as_str();
        let monitors = declared_by(all.shared(), &object.key());
        let matchers = match object.kind {
            // Hosts come and go without a change of the exporter.
            Kind::Exporter if object.spec["asks"].is_null() => {
                vec![Matcher::any_of("exporter", &[name])]
            }
            Kind::Exporter => vec![Matcher::any_of("via", &[name])],
            _ if monitors.is_empty() => return None,
            _ => identity(monitors),
        };
        let projects =
            monitors.iter().map(|it| it.project()).chain(object.spec["project"].as_str());
        Some(Self {
            title: if let [only] = monitors {
                only.title.clone()
            } else {
                title(state, object.kind, name)
            },
            projects: projects.map(str::to_owned).collect(),
            labels: common_labels(monitors),
            n_monitors: monitors.len(),
            matchers: matchers.iter().map(ToString::to_string).collect(),
        })
    }
}

/// `all` is sorted by the kind and name of the sources.
fn declared_by<'m>(all: &'m [Arc<Monitor>], source: &Key) -> &'m [Arc<Monitor>] {
    let place =
        |key: &Key| (MONITOR_KINDS.iter().position(|kind| *kind == key.kind), key.name.clone());
    let rest = &all[all.partition_point(|it| place(&it.source) < place(source))..];
    &rest[..rest.partition_point(|it| it.source == *source)]
}

/// Selects the alerts that [`Monitor::owns`]. The monitors of one object differ only in `instance`.
fn identity(monitors: &[Arc<Monitor>]) -> Vec<Matcher> {
    let labels = monitors.iter().flat_map(|it| it.identity());
    // The policy's `projects` already has it.
    let labels = labels.filter(|(name, value)| *name != "project" || value.is_empty());
    let names: BTreeSet<&str> = labels.map(|(name, _)| name).collect();
    let matcher = |name: &str| {
        let values: BTreeSet<&str> = monitors.iter().map(|it| it.label(name)).collect();
        let values: Vec<&str> = values.into_iter().chain((name == "job").then_some("")).collect();
        Matcher::any_of(name, &values)
    };
    names.into_iter().map(matcher).collect()
}

fn common_labels(monitors: &[Arc<Monitor>]) -> Labels {
    let Some(first) = monitors.first() else { return Labels::new() };
    let names = first.labels.keys().map(String::as_str).chain(IDENTITY).chain(DIMENSIONS);
    let common = names.filter(|name| monitors.iter().all(|it| it.label(name) == first.label(name)));
    common.map(|name| (name.to_owned(), first.label(name).to_owned())).collect()
}
