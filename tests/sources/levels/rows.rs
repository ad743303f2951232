//! Fields and variants of the types that private rows hold, read from the sources: most are private
//! to the module that writes them.

use std::{collections::BTreeSet, fs};
use watchkeep_model::level::FIRST_RELEASE;

/// What a row is called here, the file of its type below `src`, and the type.
const ROWS: &[(&str, &str, &str)] = &[
    ("session-outside", "auth/access/external.rs", "Person"),
    ("session-provider", "auth/access/external.rs", "Provider"),
    ("own", "auth/access/account_data.rs", "StoredValue"),
    ("second-factor", "auth/access/second_factor.rs", "Row"),
    ("session", "auth/access/session.rs", "Row"),
    ("session-grounds", "auth/access/session.rs", "Grounds"),
    ("sign-in-count", "auth/access/throttle.rs", "Count"),
    ("token-use", "auth/access/token_use.rs", "Use"),
    ("built-in-rules", "config/admission/built_in/keeper.rs", "Delivered"),
    ("fault", "config/admission/kept_fault.rs", "KeptFault"),
    ("bundle", "programs/bundle/library.rs", "Accepted"),
    ("bundle-arch", "programs/bundle/manifest.rs", "Arch"),
    ("bundle-bind", "programs/bundle/manifest.rs", "TreeBind"),
    ("bundle-description", "programs/bundle/manifest.rs", "Description"),
    ("bundle-form", "programs/bundle/catalog.rs", "Form"),
    ("bundle-install", "programs/bundle/manifest.rs", "Install"),
    ("bundle-item", "programs/bundle/manifest.rs", "Item"),
    ("bundle-left", "programs/bundle/rollback.rs", "RolledBack"),
    ("bundle-kind", "programs/bundle/manifest.rs", "ItemKind"),
    ("bundle-package", "programs/bundle/manifest.rs", "DebianPackage"),
    ("bundle-source", "programs/bundle/manifest.rs", "Source"),
    ("source-ask", "config/discovery/rows.rs", "PullRequest"),
    ("source-held", "config/discovery/rows.rs", "HeldRemoval"),
    ("source-pull", "config/discovery/rows.rs", "Pull"),
    ("job-clock", "metrics/job/clock.rs", "Clock"),
    ("job-group", "metrics/push/gateway/mod.rs", "Group"),
    ("job-report", "metrics/job/report.rs", "Report"),
    ("keys", "cluster/peer/replacement.rs", "Replacement"),
    ("keys-former", "cluster/peer/replacement.rs", "Former"),
    ("keys-other", "cluster/peer/replacement.rs", "Other"),
    ("keys-stage", "cluster/peer/replacement.rs", "Stage"),
    ("level", "cluster/membership/level.rs", "RollbackWindow"),
    ("level-binary", "cluster/membership/level.rs", "Binary"),
    ("member", "common/model/cluster.rs", "Member"),
    ("meta", "common/model/cluster.rs", "ClusterMeta"),
    ("usage", "common/model/limits.rs", "Usage"),
    ("usage-excess", "common/model/limits.rs", "Excess"),
    ("usage-kind", "common/model/limits.rs", "LimitKind"),
    ("ports", "common/model/cluster.rs", "Ports"),
    ("preferences-language", "common/model/language.rs", "Language"),
    ("join-token", "common/model/standing.rs", "JoinToken"),
    ("standing", "common/model/standing.rs", "Standing"),
    ("shards", "common/model/shard.rs", "Settled"),
    ("alert-status", "alerting/channel/alert.rs", "Status"),
    ("episode-alert", "alerting/channel/alert.rs", "Alert"),
    ("episode", "alerting/notify/record/episode.rs", "Episode"),
    ("episode-end", "common/model/firing.rs", "EndReason"),
    ("episode-told", "alerting/notify/record/episode.rs", "Notified"),
    ("daily-count", "alerting/notify/sending/daily_limit.rs", "Row"),
    ("delivering", "alerting/notify/sending/sender.rs", "Lease"),
    ("delivery", "alerting/notify/record/delivery.rs", "Delivery"),
    ("delivery-about", "alerting/channel/message.rs", "NotificationKind"),
    ("delivery-attempt", "alerting/notify/record/delivery.rs", "Attempt"),
    ("delivery-class", "alerting/channel/outcome.rs", "Class"),
    ("delivery-item", "alerting/channel/message.rs", "Item"),
    ("delivery-not-told", "alerting/notify/record/person.rs", "NotNotified"),
    ("delivery-outcome", "alerting/channel/outcome.rs", "Outcome"),
    ("delivery-person", "alerting/notify/record/person.rs", "InPerson"),
    ("delivery-why-not", "alerting/notify/record/person.rs", "WhyNot"),
    ("episode-span", "alerting/notify/record/episode.rs", "Span"),
    ("receipt", "alerting/notify/receipt/mod.rs", "Receipt"),
    ("receipt-alert", "alerting/notify/receipt/mod.rs", "Named"),
    ("receipt-state", "alerting/notify/receipt/mod.rs", "State"),
    ("secret", "alerting/notify/secret.rs", "Row"),
    ("secret-giver", "common/model/secret.rs", "Giver"),
    ("alert-head", "metrics/observe/rules/log.rs", "Head"),
    ("alert-fired", "metrics/observe/rules/log/fired.rs", "Fired"),
    ("alert-change", "metrics/observe/rules/log/row.rs", "Row"),
    ("alert-state", "metrics/observe/rules/observed.rs", "State"),
    ("alert-known", "metrics/observe/rules/track.rs", "TrackedAlert"),
    ("turn", "config/reconcile/lease.rs", "Row"),
    ("region-handed", "metrics/region/sync.rs", "SyncResult"),
    ("draft", "api/api-config/drafts.rs", "DraftContent"),
    ("preferences", "api/web/preferences.rs", "Preferences"),
    ("preferences-home", "api/web/preferences.rs", "Home"),
    ("service-check", "api/api-hosts/consul/checks.rs", "Check"),
    ("service-status", "api/api-hosts/consul/checks.rs", "Status"),
];

/// Sources that write rows. A new type of row is listed above, and its file here; a row
/// that the first release never reads may do without the former.
const WRITERS: &[&str] = &[
    "alerting/health/monitor/record/rows.rs",
    "auth/access/account_data.rs",
    "auth/access/second_factor.rs",
    "auth/access/session.rs",
    "auth/access/throttle.rs",
    "auth/access/token.rs",
    "auth/access/token_use.rs",
    "auth/access/wall.rs",
    "config/admission/built_in/keeper.rs",
    "config/admission/kept_fault.rs",
    "config/admission/pack_alerts/mod.rs",
    "config/admission/plan/command.rs",
    "config/admission/versions.rs",
    "metrics/agent/service/central.rs",
    "metrics/agent/service/deploy.rs",
    "metrics/agent/service/renew.rs",
    "metrics/agent/service/reports.rs",
    "api/api-accounts/users.rs",
    "api/api-cluster/first_steps.rs",
    "api/api-hosts/consul/checks.rs",
    "api/api-hosts/deployments.rs",
    "api/api-hosts/version_rollouts.rs",
    "app/app/boot.rs",
    "app/app/first.rs",
    "config/backup/restore.rs",
    "config/backup/schedule.rs",
    "config/discovery/found.rs",
    "config/discovery/rows.rs",
    "alerting/health/failing_rules.rs",
    "alerting/health/limits/mod.rs",
    "metrics/job/clock.rs",
    "metrics/job/report.rs",
    "config/provision/share.rs",
    "metrics/push/gateway/mod.rs",
    "cluster/membership/comparison.rs",
    "cluster/membership/rejoin.rs",
    "cluster/membership/keys/mod.rs",
    "cluster/membership/keys/replacer.rs",
    "cluster/membership/level.rs",
    "cluster/membership/rows.rs",
    "alerting/notify/cluster/overlay.rs",
    "alerting/notify/sending/failing_template.rs",
    "alerting/notify/episodes/draft.rs",
    "alerting/notify/episodes/batch.rs",
    "alerting/notify/episodes/reconcile.rs",
    "alerting/notify/heartbeat/state.rs",
    "alerting/notify/heartbeat/warn.rs",
    "alerting/notify/intake/hand_over.rs",
    "alerting/notify/local/spool.rs",
    "alerting/notify/episodes/steps.rs",
    "alerting/notify/record/handling.rs",
    "alerting/notify/sending/updates.rs",
    "alerting/notify/secret.rs",
    "alerting/notify/sending/attempt.rs",
    "alerting/notify/sending/daily_limit.rs",
    "alerting/notify/sending/ending.rs",
    "alerting/notify/sending/group_commit.rs",
    "alerting/notify/sending/merge.rs",
    "alerting/notify/sending/notice.rs",
    "alerting/notify/sending/push.rs",
    "alerting/notify/sending/requeue.rs",
    "alerting/notify/sending/sender.rs",
    "alerting/notify/sending/test_send.rs",
    "alerting/notify/sending/undelivered.rs",
    "metrics/observe/rules/log/row.rs",
    "config/admission/sync_export.rs",
    "config/reconcile/lease.rs",
    "config/reconcile/safety/refused/two_leaders.rs",
    "config/reconcile/spread.rs",
    "metrics/region/sync.rs",
    "cluster/upgrade/rows.rs",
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
    let mut parts = Vec::new();
    let mut variant = String::new();
    let mut said = String::new();
    let mut is_kept = true;
    let mut renamed = None;
    for line in body {
        let depth = line.len() - line.trim_start().len();
        let code = unpublished(line.trim_start());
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
            if file.contains("test") || file.starts_with("cluster/store") {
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
