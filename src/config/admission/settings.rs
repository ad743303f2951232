//! Completes a change of the settings, and warns of its consequences. Pure.
//!
//! The settings are one object, so a file with a few of them replaces all. Those in [`KEPT`] are
//! usually not set by that file, and losing them deletes metrics, or stops uploads, programs, backups or notifications.

use super::{
    plan::{Action, Plan},
    recipients,
    request::{Expect, Put, Request},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    resource::{Declared, Key},
    spec::Settings,
};

const NAME: &str = "default";
const STORAGE: &str = "/storage";
const TRUSTED_KEYS: &str = "/bundles/trusted_keys";
const DEFAULT_RECEIVER: &str = "/alertmanager/default_receiver";

/// Settings that stay when a write leaves them out, and how each is removed.
const KEPT: [(&str, &str); 9] = [
    (STORAGE, "`watchkeep storage remove`"),
    (TRUSTED_KEYS, "`trusted_keys: []`"),
    (DEFAULT_RECEIVER, "`default_receiver: null`"),
    ("/backups", "`backups: null`"),
    ("/bundles/online", "`online: false`"),
    ("/bundles/download", "`download: []`"),
    ("/prometheus/retention_time", "`watchkeep settings unset`"),
    ("/public_status_pages", "`public_status_pages: false`"),
    ("/developers_edit_targets", "`watchkeep settings unset`"),
];

/// Completes settings that are written without a revision, whose author may not know the stored
/// ones. Returns warnings about what is kept and what is reset.
pub(super) fn keep_omitted(state: &DeclaredState, put: &mut Put) -> Vec<String> {
    let key = put.key();
    let Some(stored) = state.get(key.kind, key.name.as_str()) else { return Vec::new() };
    if put.expect != Expect::Any {
        return Vec::new();
    }
    put.expect = Expect::Revision(stored.revision);
    let spec = &mut put.declared.spec;
    let mut warnings = Vec::new();
    let initial = Settings::of_new_cluster(state.meta.feature_level);
    for (pointer, removal) in KEPT {
        let value = stored.spec.pointer(pointer).filter(|value| is_set(value));
        if value.is_some_and(|it| insert(spec, pointer, it)) && value != initial.pointer(pointer) {
            let name = dotted(pointer);
            warnings
                .push(format!("{key}: `{name}` was left out and is kept; {removal} removes it"));
        }
    }
    let mut reset = Vec::new();
    omitted(&stored.spec, spec, "", &mut reset);
    if !reset.is_empty() {
        let names = reset.join("`, `");
        warnings.push(format!("{key}: left out, and so reset to the default: `{names}`"));
    }
    warnings
}

/// Makes the cluster's first shared receiver its default, if `plan` creates it and the settings do
/// not mention a default. Returns the warning that says so.
pub(super) fn set_default_receiver(
    state: &DeclaredState,
    plan: &Plan,
    request: &mut Request,
) -> Option<(Key, String)> {
    // The recipients of one machine must not get everything.
    let is_shared = |spec: &Value, labels: &Labels| {
        spec["project"].as_str().is_none_or(str::is_empty)
            && !labels.contains_key(recipients::LABEL)
    };
    let created = plan.objects.iter().filter(|object| object.action == Action::Create);
    let mut created = created.filter_map(|object| object.after.as_ref());
    let receiver =
        created.find(|it| it.kind == Kind::Receiver && is_shared(&it.spec, &it.labels))?;
    let key = Key { kind: Kind::Settings, name: NAME.parse().ok()? };
    if state.of(Kind::Receiver).any(|it| is_shared(&it.spec, &it.labels))
        || request.deletes.iter().any(|delete| delete.key == key)
    {
        return None;
    }
    let name = json!(receiver.name.as_str());
    if let Some(put) = request.puts.iter_mut().find(|put| put.key() == key) {
        insert(&mut put.declared.spec, DEFAULT_RECEIVER, &name).then_some(())?;
    } else {
        let stored = state.get(key.kind, NAME);
        let mut spec = stored.map_or_else(|| json!({}), |it| (*it.spec).clone());
        insert(&mut spec, DEFAULT_RECEIVER, &name).then_some(())?;
        let labels = stored.map(|it| it.labels.clone()).unwrap_or_default();
        let expect = stored.map_or(Expect::Absent, |it| Expect::Revision(it.revision));
        let declared = Declared { kind: key.kind, name: key.name.clone(), labels, spec };
        request.puts.push(Put { expect, ..Put::new(declared) });
    }
    let warning = format!(
        "receiver/{} becomes the default receiver: it is notified of every alert that no policy, \
         route or team takes",
        receiver.name
    );
    Some((key, warning))
}

/// Warns of long-term storage and trusted keys that a plan removes.
pub(super) fn losses(plan: &Plan) -> Vec<String> {
    let mut warnings = Vec::new();
    for object in plan.objects.iter().filter(|object| object.key.kind == Kind::Settings) {
        let Some(before) = object.before.as_ref().map(|before| &*before.spec) else { continue };
        let after = object.after.as_ref().map_or(&Value::Null, |after| &after.spec);
        let has_storage = |spec: &Value| spec.pointer(STORAGE).is_some_and(is_set);
        if has_storage(before) && !has_storage(after) {
            warnings.push(format!(
                "{}: long-term storage is removed. Nothing is uploaded any more, and queries no \
                 longer show the series that only it has. Its blocks are not deleted",
                object.key
            ));
        }
        warnings.extend(trusted_keys(before).difference(&trusted_keys(after)).map(|key| {
            format!(
                "{}: `bundles.trusted_keys` no longer contains {key}. Nodes that restart without \
                 `--trust` will not run the programs that this key signed",
                object.key
            )
        }));
    }
    warnings
}

/// Warns that a changed limit of series has no effect yet.
pub(super) fn delayed_limits(plan: &Plan) -> Option<String> {
    let since = plan.candidate.meta.usage.as_ref()?.measuring_since?;
    let object = plan.objects.iter().find(|it| it.key.kind == Kind::Settings)?;
    let before = object.before.as_ref().map_or(&Value::Null, |it| &it.spec["prometheus"]);
    let after = &object.after.as_ref()?.spec["prometheus"];
    ["max_series", "max_target_series"].iter().any(|it| before[it] != after[it]).then(|| {
        format!(
            "{}: the limits of series begin a day after {since}. Until then the cluster measures its scrape jobs, and each \
             keeps room for twice its largest target",
            object.key
        )
    })
}

fn trusted_keys(settings: &Value) -> BTreeSet<&str> {
    let keys = settings.pointer(TRUSTED_KEYS).and_then(Value::as_array);
    keys.into_iter().flatten().filter_map(Value::as_str).collect()
}

fn is_set(value: &Value) -> bool {
    !value.is_null() && value.as_array().is_none_or(|items| !items.is_empty())
}

/// Sets a value that is absent, and returns whether it did. A spec of the wrong shape is left to
/// validation.
fn insert(spec: &mut Value, pointer: &str, value: &Value) -> bool {
    if spec.pointer(pointer).is_some() {
        return false;
    }
    let mut place = spec;
    for name in pointer.split('/').skip(1) {
        let Some(fields) = place.as_object_mut() else { return false };
        place = fields.entry(name).or_insert_with(|| json!({}));
    }
    place.clone_from(value);
    true
}

/// Collects the names of the settings that `stored` has and `new` leaves out.
fn omitted(stored: &Value, new: &Value, pointer: &str, found: &mut Vec<String>) {
    let (Some(stored), Some(new)) = (stored.as_object(), new.as_object()) else { return };
    for (name, value) in stored.iter().filter(|(_, value)| is_set(value)) {
        let pointer = format!("{pointer}/{name}");
        match new.get(name) {
            Some(new) => omitted(value, new, &pointer, found),
            None => found.push(dotted(&pointer)),
        }
    }
}

fn dotted(pointer: &str) -> String {
    pointer.trim_start_matches('/').replace('/', ".")
}
