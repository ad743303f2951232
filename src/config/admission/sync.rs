//! Syncs objects that another system (a CMDB, an inventory) reports periodically. They are merged field by field, so
//! that local changes survive. Pure.
//!
//! ```text
//! last report    ─┐
//! current report ─┼─► merged ─► new labels and spec
//! stored object  ─┘
//! ```
//!
//! The source owns a field as long as it has the value that the source last reported. Once a user has changed
//! it, it is left alone until the source reports the same value.

use super::{Delete, Expect, Put, rules::confinement};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    label::Labels,
    resource::{Declared, Key},
};

/// The key prefix for the records of a confined client's list, since an unconfined list may have the same name. No
/// name can start with it.
pub const CONFINED_PREFIX: &str = "projects:";

/// A source's report on one object. It makes no claim about fields that it omits.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SourceObject {
    /// Labels of the object.
    pub labels: Labels,
    /// Fields of its spec.
    pub spec: Map<String, Value>,
}

impl SourceObject {
    /// A report of all labels and fields.
    #[must_use]
    pub fn new(labels: &Labels, spec: &Value) -> Self {
        Self { labels: labels.clone(), spec: spec.as_object().cloned().unwrap_or_default() }
    }

    /// This rule group with its expressions confined to its project, as admission stores it.
    fn confined(&self) -> Self {
        let mut spec = Value::Object(self.spec.clone());
        confinement::confine_expressions(&mut spec);
        Self::new(&self.labels, &spec)
    }
}

/// The sync state of one object of a source.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SyncRecord {
    /// The source's last report.
    pub said: SourceObject,
    /// Whether the source created the object, which is then deleted when the source drops it.
    pub made: bool,
}

impl SyncRecord {
    /// The record with which a source takes over an object: as if it had reported the selected labels and fields.
    #[must_use]
    pub fn adopting(
        object: &Resource,
        owns_label: impl Fn(&str) -> bool,
        owns_field: impl Fn(&str) -> bool,
    ) -> Self {
        let mut said = SourceObject::new(&object.labels, &object.spec);
        said.labels.retain(|name, _| owns_label(name));
        said.spec.retain(|name, _| owns_field(name));
        Self { said, made: object.kind != Kind::Host }
    }
}

/// The changes that result from a source's list.
#[derive(Debug, Default, PartialEq)]
pub struct Changes {
    /// Objects to create or update.
    pub puts: Vec<Put>,
    /// Objects to delete.
    pub deletes: Vec<Delete>,
    /// The sync records that change; `None` deletes one.
    pub known: BTreeMap<Name, Option<SyncRecord>>,
    /// How many objects the source reported before and now omits.
    pub left_out: usize,
    /// How many more it omits that were already deleted.
    pub gone: usize,
    /// Fields that users have changed and that are kept: `host/db-1/labels/environment`; and rule groups and
    /// dashboards that others have declared: `rule-group/disks`.
    pub stays: Vec<String>,
    /// Hosts whose agents have not enrolled. Only enrolment creates a host.
    pub missing: Vec<Name>,
}

/// Compares a source's complete list of a kind with the records and the declared state. With `prune`, objects
/// that it omits are deleted if it created them; omitted hosts lose the fields that it set.
#[must_use]
pub fn changes(
    kind: Kind,
    state: &DeclaredState,
    known: &BTreeMap<Name, SyncRecord>,
    reported: &BTreeMap<Name, SourceObject>,
    prune: bool,
) -> Changes {
    let mut changes = Changes::default();
    for (name, current) in reported {
        let before = known.get(name);
        let exists = state.get(kind, name.as_str()).is_some();
        if !exists && kind == Kind::Host {
            changes.missing.push(name.clone());
            continue;
        }
        if exists && is_indivisible(kind) && !before.is_some_and(|it| it.made) {
            changes.stays.push(Key { kind, name: name.clone() }.to_string());
            continue;
        }
        let last = before.map(|it| it.said.clone()).unwrap_or_default();
        changes.put(kind, name, state, (&last, current));
        let made = !exists || before.is_some_and(|it| it.made);
        let record = SyncRecord { said: current.clone(), made };
        if before != Some(&record) {
            changes.known.insert(name.clone(), Some(record));
        }
    }
    let left_out = known.iter().filter(|(name, _)| prune && !reported.contains_key(*name));
    for (name, it) in left_out {
        changes.known.insert(name.clone(), None);
        let Some(stored) = state.get(kind, name.as_str()) else {
            changes.gone += 1;
            continue;
        };
        changes.left_out += 1;
        if it.made {
            let expect = Expect::Revision(stored.revision);
            changes.deletes.push(Delete { key: stored.key(), expect });
        } else if kind == Kind::Host {
            changes.put(kind, name, state, (&it.said, &SourceObject::default()));
        }
        // Otherwise a user declared it before the source reported it, and it stays as it is.
    }
    changes
}

/// Whether objects of a kind are indivisible, so that a source must not merge into those of others.
const fn is_indivisible(kind: Kind) -> bool {
    matches!(kind, Kind::RuleGroup | Kind::Dashboard)
}

impl Changes {
    /// Also stores the records of adopted objects that the list has left unchanged.
    #[must_use]
    pub fn with_adopted(mut self, adopted: BTreeMap<Name, SyncRecord>) -> Self {
        for (name, record) in adopted {
            self.known.entry(name).or_insert(Some(record));
        }
        self
    }

    /// Adds a put if the merged object differs from the stored one.
    fn put(
        &mut self,
        kind: Kind,
        name: &Name,
        state: &DeclaredState,
        (last, current): (&SourceObject, &SourceObject),
    ) {
        let stored = state.get(kind, name.as_str());
        let confined = stored.filter(|_| kind == Kind::RuleGroup).and_then(|stored| {
            // Admission confined the reported rules, which must not count as a user's change.
            let as_stored = last.confined();
            (as_stored.spec.get("rules") == stored.spec.get("rules"))
                .then(|| (as_stored, current.confined()))
        });
        let (last, current) =
            confined.as_ref().map_or((last, current), |(last, current)| (last, current));
        let (labels, spec, expect) = match stored {
            Some(stored) => {
                let Merged { labels, spec, kept } =
                    merge_object(last, current, &stored.labels, &stored.spec);
                let key = Key { kind, name: name.clone() };
                self.stays.extend(kept.iter().map(|field| format!("{key}/{field}")));
                if labels == stored.labels && spec == *stored.spec {
                    return;
                }
                (labels, spec, Expect::Revision(stored.revision))
            }
            None => (current.labels.clone(), current.spec.clone().into(), Expect::Absent),
        };
        let declared = Declared { kind, name: name.clone(), labels, spec };
        self.puts.push(Put { expect, ..Put::new(declared) });
    }
}

/// The result of merging one object.
struct Merged {
    labels: Labels,
    spec: Value,
    /// Fields that users have changed, and that are kept.
    kept: Vec<String>,
}

/// Three-way merge of the last report, the current one and the stored object.
fn merge_object(
    last: &SourceObject,
    current: &SourceObject,
    labels: &Labels,
    spec: &Value,
) -> Merged {
    let mut kept = Vec::new();
    let mut labels = labels.clone();
    for name in last.labels.keys().chain(current.labels.keys()) {
        let before = last.labels.get(name);
        let wanted = current.labels.get(name);
        match field_action(before, wanted, labels.get(name)) {
            FieldAction::Set(value) => {
                labels.insert(name.clone(), value.clone());
            }
            FieldAction::Remove => {
                labels.remove(name);
            }
            FieldAction::KeepLocal => kept.push(format!("labels/{name}")),
            FieldAction::Unchanged => {}
        }
    }
    let mut fields = spec.as_object().cloned().unwrap_or_default();
    for name in last.spec.keys().chain(current.spec.keys()) {
        let before = last.spec.get(name);
        let wanted = current.spec.get(name);
        match field_action(before, wanted, fields.get(name)) {
            FieldAction::Set(value) => {
                fields.insert(name.clone(), value.clone());
            }
            FieldAction::Remove => {
                fields.remove(name);
            }
            FieldAction::KeepLocal => kept.push(format!("spec/{name}")),
            FieldAction::Unchanged => {}
        }
    }
    kept.sort_unstable();
    kept.dedup();
    Merged { labels, spec: fields.into(), kept }
}

enum FieldAction<'a, T> {
    Set(&'a T),
    Remove,
    KeepLocal,
    Unchanged,
}

fn field_action<'a, T: PartialEq>(
    last: Option<&T>,
    wanted: Option<&'a T>,
    stored: Option<&T>,
) -> FieldAction<'a, T> {
    match wanted {
        wanted if wanted == stored => FieldAction::Unchanged,
        _ if stored != last => FieldAction::KeepLocal,
        Some(wanted) => FieldAction::Set(wanted),
        None => FieldAction::Remove,
    }
}

/// Whether a source may delete this many of its objects at once: up to `max_percent` of them, or one. It
/// may delete all of them only if the limit is 100, since an empty list is probably a fault.
#[must_use]
pub fn may_remove(removed: usize, all: usize, max_percent: u8) -> bool {
    let removes_all = removed > 0 && removed == all && max_percent < 100;
    let share = all.saturating_mul(max_percent.into()) / 100;
    !removes_all && removed <= share.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn report(labels: Value, spec: Value) -> SourceObject {
        SourceObject {
            labels: serde_json::from_value(labels).unwrap(),
            spec: serde_json::from_value(spec).unwrap(),
        }
    }

    fn merge(
        last: &SourceObject,
        current: &SourceObject,
        stored: &SourceObject,
    ) -> (SourceObject, Vec<String>) {
        let Merged { labels, spec, kept } =
            merge_object(last, current, &stored.labels, &stored.spec.clone().into());
        (SourceObject { labels, spec: serde_json::from_value(spec).unwrap() }, kept)
    }

    #[test]
    fn unchanged_fields_follow_the_source() {
        let last = report(json!({"environment": "test", "old": "x"}), json!({"title": "A"}));
        let current = report(json!({"environment": "production"}), json!({"title": "B"}));
        let stored = report(
            json!({"environment": "test", "old": "x", "role": "db"}),
            json!({"title": "A", "port": 1}),
        );
        let wanted = report(
            json!({"environment": "production", "role": "db"}),
            json!({"title": "B", "port": 1}),
        );
        assert_eq!(merge(&last, &current, &stored), (wanted.clone(), Vec::new()));
        // And again: nothing is to be done.
        assert_eq!(merge(&current, &current, &wanted), (wanted, Vec::new()));
    }

    #[test]
    fn changed_fields_stay_until_the_source_reports_the_same() {
        let first = report(json!({}), json!({"title": "A"}));
        let second = report(json!({}), json!({"title": "B"}));
        let own = report(json!({}), json!({"title": "mine"}));
        let kept = vec!["spec/title".to_owned()];
        assert_eq!(merge(&first, &second, &own), (own.clone(), kept.clone()));
        assert_eq!(merge(&second, &SourceObject::default(), &own), (own.clone(), kept.clone()));
        assert_eq!(merge(&second, &own, &own), (own.clone(), Vec::new()));
        assert_eq!(merge(&own, &first, &own), (first, Vec::new()));
        // A value from before the source's first report counts as a user's too.
        assert_eq!(merge(&SourceObject::default(), &second, &own), (own, kept));
    }

    fn names(puts: &[Put]) -> Vec<String> {
        puts.iter().map(|put| format!("{} {}", put.key(), put.declared.spec["targets"])).collect()
    }

    #[test]
    fn a_list_creates_updates_and_deletes_only_its_own_objects_idempotently() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Target, "a", json!({"targets": ["a:1"]}));
        fixture::put(&mut state, Kind::Target, "own", json!({"targets": ["own:1"]}));
        let of = |targets: &str| report(json!({}), json!({"targets": [targets]}));
        let name = |name: &str| -> Name { name.parse().unwrap() };
        let known = |it: SourceObject, made| SyncRecord { said: it, made };
        let before = BTreeMap::from([
            (name("a"), known(of("a:1"), true)),
            (name("gone"), known(of("gone:1"), true)),
        ]);
        let list = BTreeMap::from([(name("a"), of("a:2")), (name("b"), of("b:1"))]);
        let changes = changes(Kind::Target, &state, &before, &list, true);
        assert_eq!(names(&changes.puts), [r#"target/a ["a:2"]"#, r#"target/b ["b:1"]"#]);
        assert_eq!((changes.deletes.len(), changes.left_out, changes.gone), (0, 0, 1));
        let after = BTreeMap::from([
            (name("a"), known(of("a:2"), true)),
            (name("b"), known(of("b:1"), true)),
        ]);
        let records = changes.known.into_iter().filter_map(|(name, it)| Some((name, it?)));
        assert_eq!(records.collect::<BTreeMap<_, _>>(), after);

        fixture::put(&mut state, Kind::Target, "a", json!({"targets": ["a:2"]}));
        fixture::put(&mut state, Kind::Target, "b", json!({"targets": ["b:1"]}));
        let again = super::changes(Kind::Target, &state, &after, &list, true);
        assert_eq!(again, Changes::default());
        let empty = super::changes(Kind::Target, &state, &after, &BTreeMap::new(), true);
        let gone: Vec<_> = empty.deletes.iter().map(|it| it.key.to_string()).collect();
        assert_eq!(gone, ["target/a", "target/b"], "what people declared is not its business");
        let kept = super::changes(Kind::Target, &state, &after, &BTreeMap::new(), false);
        assert_eq!(kept, Changes::default());
    }

    #[test]
    fn a_source_neither_creates_nor_deletes_hosts() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Host, "db-1", json!({"title": "A", "address": "10.0.0.1"}));
        let name = |name: &str| -> Name { name.parse().unwrap() };
        let title = report(json!({}), json!({"title": "A"}));
        let list = BTreeMap::from([(name("db-1"), title.clone()), (name("db-2"), title.clone())]);
        let first = changes(Kind::Host, &state, &BTreeMap::new(), &list, true);
        assert_eq!((first.missing, first.puts.len()), (vec![name("db-2")], 0));
        let known = BTreeMap::from([(name("db-1"), SyncRecord { said: title, made: false })]);
        let left = changes(Kind::Host, &state, &known, &BTreeMap::new(), true);
        assert_eq!((left.deletes.len(), left.left_out), (0, 1));
        assert_eq!(left.puts[0].declared.spec, json!({"address": "10.0.0.1"}));
    }

    #[test]
    fn rules_of_others_are_left_alone() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::RuleGroup, "disks", json!({"rules": []}));
        let name: Name = "disks".parse().unwrap();
        let list = BTreeMap::from([(name.clone(), report(json!({}), json!({"interval": "1m"})))]);
        let own = changes(Kind::RuleGroup, &state, &BTreeMap::new(), &list, true);
        assert_eq!((own.puts.len(), own.stays), (0, vec!["rule-group/disks".to_owned()]));
        let made = SyncRecord { said: report(json!({}), json!({"rules": []})), made: true };
        let made = BTreeMap::from([(name, made)]);
        let changes = changes(Kind::RuleGroup, &state, &made, &list, true);
        assert_eq!(changes.puts[0].declared.spec, json!({"interval": "1m"}));
    }

    #[test]
    fn the_removal_limit_allows_one_but_never_all() {
        assert!(may_remove(0, 0, 20) && may_remove(1, 3, 20) && may_remove(20, 100, 20));
        assert!(!may_remove(21, 100, 20) && !may_remove(2, 3, 20));
        assert!(!may_remove(1, 1, 20) && may_remove(1, 1, 100) && may_remove(9, 9, 100));
    }
}
