//! Fields and variants of the types that private rows hold, read from the sources: most are private
//! to the module that writes them.

use std::{collections::BTreeSet, fs};
use watchkeep_model::level::FIRST_RELEASE;

/// What a row is called here, the file of its type below `src`, and the type.
const ROWS: &[(&str, &str, &str)] = &[
    ("session-outside", "access/external.rs", "Person"),
    ("session-provider", "access/external.rs", "Provider"),
    ("own", "access/account_data.rs", "StoredValue"),
    ("second-factor", "access/second_factor.rs", "Row"),
    ("session", "access/session.rs", "Row"),
    ("session-grounds", "access/session.rs", "Grounds"),
    ("sign-in-count", "access/throttle.rs", "Count"),
    ("token-use", "access/token_use.rs", "Use"),
    ("built-in-rules", "admission/built_in/keeper.rs", "Delivered"),
    ("fault", "admission/kept_fault.rs", "KeptFault"),
    ("bundle", "bundle/library.rs", "Accepted"),
    ("bundle-arch", "bundle/manifest.rs", "Arch"),
    ("bundle-bind", "bundle/manifest.rs", "TreeBind"),
    ("bundle-description", "bundle/manifest.rs", "Description"),
    ("bundle-form", "bundle/catalog.rs", "Form"),
    ("bundle-install", "bundle/manifest.rs", "Install"),
    ("bundle-item", "bundle/manifest.rs", "Item"),
    ("bundle-left", "bundle/rollback.rs", "RolledBack"),
    ("bundle-kind", "bundle/manifest.rs", "ItemKind"),
    ("bundle-package", "bundle/manifest.rs", "DebianPackage"),
    ("bundle-source", "bundle/manifest.rs", "Source"),
    ("source-ask", "discovery/rows.rs", "PullRequest"),
    ("source-held", "discovery/rows.rs", "HeldRemoval"),
    ("source-pull", "discovery/rows.rs", "Pull"),
    ("job-clock", "job/clock.rs", "Clock"),
    ("job-group", "push/gateway/mod.rs", "Group"),
    ("job-report", "job/report.rs", "Report"),
    ("keys", "peer/replacement.rs", "Replacement"),
    ("keys-former", "peer/replacement.rs", "Former"),
    ("keys-other", "peer/replacement.rs", "Other"),
    ("keys-stage", "peer/replacement.rs", "Stage"),
    ("level", "membership/level.rs", "RollbackWindow"),
    ("level-binary", "membership/level.rs", "Binary"),
    ("member", "model/cluster.rs", "Member"),
    ("meta", "model/cluster.rs", "ClusterMeta"),
    ("ports", "model/cluster.rs", "Ports"),
    ("preferences-language", "model/language.rs", "Language"),
    ("join-token", "model/standing.rs", "JoinToken"),
    ("standing", "model/standing.rs", "Standing"),
    ("shards", "model/shard.rs", "Settled"),
    ("alert-status", "channel/alert.rs", "Status"),
    ("episode-alert", "channel/alert.rs", "Alert"),
    ("episode", "notify/record/episode.rs", "Episode"),
    ("episode-end", "model/firing.rs", "EndReason"),
    ("episode-told", "notify/record/episode.rs", "Notified"),
    ("daily-count", "notify/sending/daily_limit.rs", "Row"),
    ("delivering", "notify/sending/sender.rs", "Lease"),
    ("delivery", "notify/record/delivery.rs", "Delivery"),
    ("delivery-about", "channel/message.rs", "NotificationKind"),
    ("delivery-attempt", "notify/record/delivery.rs", "Attempt"),
    ("delivery-class", "channel/outcome.rs", "Class"),
    ("delivery-item", "channel/message.rs", "Item"),
    ("delivery-not-told", "notify/record/person.rs", "NotNotified"),
    ("delivery-outcome", "channel/outcome.rs", "Outcome"),
    ("delivery-person", "notify/record/person.rs", "InPerson"),
    ("delivery-why-not", "notify/record/person.rs", "WhyNot"),
    ("episode-span", "notify/record/episode.rs", "Span"),
    ("receipt", "notify/receipt/mod.rs", "Receipt"),
    ("receipt-alert", "notify/receipt/mod.rs", "Named"),
    ("receipt-state", "notify/receipt/mod.rs", "State"),
    ("secret", "notify/secret.rs", "Row"),
    ("secret-giver", "model/secret.rs", "Giver"),
    ("alert-head", "observe/rules/log.rs", "Head"),
    ("alert-fired", "observe/rules/log/fired.rs", "Fired"),
    ("alert-change", "observe/rules/log/row.rs", "Row"),
    ("alert-state", "observe/rules/observed.rs", "State"),
    ("alert-known", "observe/rules/track.rs", "TrackedAlert"),
    ("turn", "reconcile/lease.rs", "Row"),
    ("region-handed", "region/sync.rs", "SyncResult"),
    ("draft", "api-config/drafts.rs", "DraftContent"),
    ("preferences", "web/preferences.rs", "Preferences"),
    ("preferences-home", "web/preferences.rs", "Home"),
    ("service-check", "api-hosts/consul/checks.rs", "Check"),
    ("service-status", "api-hosts/consul/checks.rs", "Status"),
];

/// Sources that write rows. A new type of row is listed above, and its file here; a row
/// that the first release never reads may do without the former.
const WRITERS: &[&str] = &[
    "access/account_data.rs",
    "access/second_factor.rs",
    "access/session.rs",
    "access/throttle.rs",
    "access/token.rs",
    "access/token_use.rs",
    "access/wall.rs",
    "admission/built_in/keeper.rs",
    "admission/kept_fault.rs",
    "admission/pack_alerts/mod.rs",
    "admission/plan/command.rs",
    "admission/versions.rs",
    "agent/service/central.rs",
    "agent/service/deploy.rs",
    "agent/service/renew.rs",
    "agent/service/reports.rs",
    "api-accounts/users.rs",
    "api-cluster/first_steps.rs",
    "api-hosts/consul/checks.rs",
    "api-hosts/deployments.rs",
    "api-hosts/version_rollouts.rs",
    "app/boot.rs",
    "app/first.rs",
    "backup/restore.rs",
    "backup/schedule.rs",
    "discovery/found.rs",
    "discovery/rows.rs",
    "health/failing_rules.rs",
    "job/clock.rs",
    "job/report.rs",
    "provision/share.rs",
    "push/gateway/mod.rs",
    "membership/keys/mod.rs",
    "membership/keys/replacer.rs",
    "membership/level.rs",
    "membership/rows.rs",
    "notify/cluster/overlay.rs",
    "notify/sending/failing_template.rs",
    "notify/episodes/draft.rs",
    "notify/episodes/batch.rs",
    "notify/episodes/reconcile.rs",
    "notify/heartbeat/state.rs",
    "notify/heartbeat/warn.rs",
    "notify/intake/hand_over.rs",
    "notify/local/spool.rs",
    "notify/episodes/steps.rs",
    "notify/record/handling.rs",
    "notify/sending/updates.rs",
    "notify/secret.rs",
    "notify/sending/attempt.rs",
    "notify/sending/daily_limit.rs",
    "notify/sending/ending.rs",
    "notify/sending/group_commit.rs",
    "notify/sending/merge.rs",
    "notify/sending/notice.rs",
    "notify/sending/push.rs",
    "notify/sending/requeue.rs",
    "notify/sending/sender.rs",
    "notify/sending/test_send.rs",
    "notify/sending/undelivered.rs",
    "observe/rules/log/row.rs",
    "reconcile/lease.rs",
    "reconcile/safety/refused/two_leaders.rs",
    "reconcile/spread.rs",
    "region/sync.rs",
    "upgrade/rows.rs",
];

/// Types without parts of their own that change, and `Cause`, which reads what it does not know as one
/// of its own.
const PLAIN: &[&str] = &[
    "Arc",
    "BTreeMap",
    "BTreeSet",
    "Box",
    "Cause",
    "DeliveryId",
    "Fingerprint",
    "IpAddr",
    "Labels",
    "Map",
    "Name",
    "NodeId",
    "Option",
    "Revision",
    "String",
    "UnixMs",
    "Value",
    "Vec",
];

/// One field, variant or field of a variant.
struct Part {
    name: String,
    /// The level that the comment above it names.
    since: Option<u32>,
    /// Types that it names.
    types: Vec<String>,
}

/// Every part of every row, with the level that it names.
pub(super) fn rows() -> Vec<(String, Option<u32>)> {
    let root = watchkeep_base::testing::repository_path("src");
    let listed: BTreeSet<&str> =
        ROWS.iter().map(|(_, _, name)| *name).chain(PLAIN.iter().copied()).collect();
    let mut found = Vec::new();
    for (row, file, name) in ROWS {
        let text = fs::read_to_string(root.join(file)).unwrap_or_default();
        let parts = parts(&text, name);
        assert!(!parts.is_empty(), "{file} has no {name} any more: correct ROWS");
        for part in parts {
            let unlisted = part.types.iter().find(|inner| !listed.contains(inner.as_str()));
            assert_eq!(unlisted, None, "{row}.{} holds it: list that type in ROWS, too", part.name);
            // Written beside those of the first release: see `model::cluster`.
            let since = part.since.or((*name == "Ports").then_some(FIRST_RELEASE));
            found.push((format!("row {row} {}", part.name), since));
        }
    }
    found
}

/// The parts of a struct with named fields, or of an enum, as rustfmt writes them.
fn parts(text: &str, name: &str) -> Vec<Part> {
    let is_head = |line: &&str| {
        let line = unpublished(line);
        let rest = line.strip_prefix("struct ").or_else(|| line.strip_prefix("enum "));
        rest.and_then(|rest| rest.strip_prefix(name))
            .is_some_and(|rest| rest.starts_with([' ', '<']) && rest.ends_with('{'))
    };
    let body =
        text.lines().skip_while(|line| !is_head(line)).skip(1).take_while(|line| *line != "}");
    let (mut parts, mut variant, mut said) = (Vec::new(), String::new(), String::new());
    let mut is_kept = true;
    let mut renamed = None;
    for line in body {
        let (depth, code) = (line.len() - line.trim_start().len(), unpublished(line.trim_start()));
        if code.starts_with("///") {
            said.push_str(code);
            continue;
        }
        is_kept &= code != "#[serde(skip)]";
        if let Some((_, rest)) = code.split_once("rename = \"") {
            renamed = rest.split('"').next();
        }
        let end = code.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(code.len());
        let (word, rest) = code.split_at(end);
        let is_field = !word.is_empty() && rest.starts_with(": ");
        let is_variant = depth == 4 && !is_field && word.starts_with(char::is_uppercase);
        // A field is listed under its serialised name.
        let field = renamed.unwrap_or(word);
        let part = match depth {
            4 if is_variant => {
                word.clone_into(&mut variant);
                word.to_owned()
            }
            4 if is_field => field.to_owned(),
            8 if is_field && !variant.is_empty() => format!("{variant}.{field}"),
            _ => continue,
        };
        if std::mem::replace(&mut is_kept, true) {
            parts.push(Part { name: part, since: level(&said), types: types(rest) });
        }
        said.clear();
        renamed = None;
    }
    parts
}

fn unpublished(code: &str) -> &str {
    match code.strip_prefix("pub") {
        Some(rest) if rest.starts_with('(') => rest.split_once(") ").map_or(code, |(_, rest)| rest),
        Some(rest) => rest.trim_start(),
        None => code,
    }
}

/// Of `Level 3.` in a comment.
fn level(said: &str) -> Option<u32> {
    let (_, rest) = said.split_once("Level ")?;
    rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

fn types(text: &str) -> Vec<String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '_');
    // One letter is a parameter.
    words
        .filter(|it| it.starts_with(char::is_uppercase) && it.len() > 1)
        .map(str::to_owned)
        .collect()
}

#[test]
fn every_source_that_writes_rows_is_known() {
    let root = watchkeep_base::testing::repository_path("src");
    let mut folders = vec![root.clone()];
    let mut writers = BTreeSet::new();
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let file = path.strip_prefix(&root).unwrap().to_str().unwrap().to_owned();
            if file.contains("test") || file.starts_with("store") {
                continue;
            }
            if path.is_dir() {
                folders.push(path);
                continue;
            }
            let text = fs::read_to_string(&path).unwrap_or_default();
            let code = text.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
            if code.contains("PutRow(") {
                writers.insert(file);
            }
        }
    }
    let listed: BTreeSet<String> = WRITERS.iter().map(|file| (*file).to_owned()).collect();
    let unknown: Vec<&String> = writers.difference(&listed).collect();
    assert!(unknown.is_empty(), "{unknown:?}: see WRITERS in tests/sources/levels/rows.rs");
}

#[test]
fn parts_and_their_levels_are_read_as_they_are_written() {
    let text = "struct Rows {\n}\n/// X.\npub(crate) struct Row<T> {\n    /// A.\n    #[serde(default)]\n    \
                pub(super) a: Option<Kept>,\n    /// B. Level 3.\n    \
                #[serde(rename = \"b\")]\n    other: T,\n    \
                #[serde(skip)]\n    c: T,\n}\nenum E {\n    /// C.\n    C,\n    \
                /// D. Level 4.\n    D {\n        /// E.\n        e: u8,\n    },\n}\n";
    let read = |name: &str| {
        let parts = parts(text, name).into_iter();
        parts.map(|part| (part.name, part.since, part.types.join(" "))).collect::<Vec<_>>()
    };
    let part = |name: &str, since, types: &str| (name.to_owned(), since, types.to_owned());
    assert_eq!(read("Row"), [part("a", None, "Option Kept"), part("b", Some(3), "")]);
    assert_eq!(read("E"), [part("C", None, ""), part("D", Some(4), ""), part("D.e", None, "")]);
}
