//! Feature levels record what each release can read. Nothing may be written that an older binary in the same cluster
//! would stop at, or skip.
//!
//! | level | since |
//! | --- | --- |
//! | 1 | commands of objects and rows |
//! | 2 | audit records, declared roles; the first release |
//! | 3 | what came after it: graphs, Grafana, Thanos, chat channels, hosts |
//! | 4 | sources, topologies, regions |
//! | 5 | daily limits of channels, rule groups that read all projects, thresholds, maintenance, dependencies, website checks, flexible on-call shifts, scheduled reports and backups, downloads, rules across targets with shards, replacement of the keys, packs from files, jobs, outbound hosts, pushed metrics, the order in which members joined; release 0.3.0 |
//! | 6 | titles of targets, the sentences of packs' checks, timeouts of probes; release 0.4.0 |
//! | 7 | pauses, status pages, people and their subscriptions, the record of availability, services in containers; release 0.5.0 |
//! | 8 | what came after 0.5.0 |
//!
//! Invariant: whatever came after a release names its level. Kinds and key spaces cannot be declared
//! without one; fields and values of specs are listed in [`LATER`], and `tests/sources/levels.rs`
//! fails when one is not. `store/check.rs` refuses what the cluster's level is too low for.

use super::Kind;
use serde_json::Value;
use std::fmt;

/// The highest level that this binary can apply. Unreleased features use it.
pub const FEATURE_LEVEL: u32 = 8;
/// The level of the first release. There is no older release to roll back to.
pub const FIRST_RELEASE: u32 = 2;
/// From this level on changes are audited.
pub const AUDIT_LEVEL: u32 = 2;
/// From this level on monitors keep their ids, and a pack's alerts are decided for each monitor.
pub const MONITOR_LEVEL: u32 = 8;

/// A field of a spec, or a value of one, that not every release knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Later {
    /// Level from which it may be used.
    pub since: u32,
    pub kind: Kind,
    /// The place in the spec, including everything below it: `retention`, `rules/*/for` (`*` is any item),
    /// `role/=auditor` (a value), `-owner` (a formerly required field is missing), `(type=webhook)/proxy` (only where
    /// `type` is `webhook`).
    pub path: &'static str,
}

/// Everything that came after the first release. A release that does not know one of them refuses the whole object.
pub const LATER: &[Later] = &[
    Later { since: 3, kind: Kind::RuleGroup, path: "-project" },
    Later { since: 3, kind: Kind::Policy, path: "lines/*/steps" },
    Later { since: 3, kind: Kind::Channel, path: "(type=dingtalk-robot)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=wecom-robot)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=feishu-robot)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=slack)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=telegram)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=teams)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=discord)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=ntfy)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=gotify)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=bark)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=pagerduty)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=syslog)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=exec)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=wecom-app)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=dingtalk-app)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=feishu-app)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=wechat)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=aliyun-sms)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=tencent-sms)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=twilio-sms)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=aliyun-voice)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=tencent-voice)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=twilio-voice)" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/format" },
    Later { since: 3, kind: Kind::Channel, path: "(type=mail)/picture" },
    Later { since: 3, kind: Kind::Contact, path: "channels" },
    Later { since: 3, kind: Kind::Contact, path: "quiet_hours" },
    Later { since: 3, kind: Kind::Receiver, path: "-channels" },
    Later { since: 3, kind: Kind::Receiver, path: "rotation" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/template" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/content_type" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/language" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/secret_headers" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/sign_secret" },
    Later { since: 3, kind: Kind::Channel, path: "(type=webhook)/success" },
    Later { since: 3, kind: Kind::Receiver, path: "template" },
    Later { since: 3, kind: Kind::ScrapeJob, path: "basic_auth/password_secret" },
    Later { since: 3, kind: Kind::ScrapeJob, path: "authorization/credentials_secret" },
    Later {
        since: 3,
        kind: Kind::ScrapeJob,
        path: "relabel_configs/*/replacement/=blackbox_exporter",
    },
    Later { since: 3, kind: Kind::Settings, path: "heartbeat" },
    Later { since: 3, kind: Kind::Settings, path: "daily_summary" },
    Later { since: 3, kind: Kind::Settings, path: "prometheus/shards" },
    Later { since: 3, kind: Kind::Settings, path: "public_url" },
    Later { since: 4, kind: Kind::Settings, path: "storage/place/(type=site)" },
    Later { since: 3, kind: Kind::Settings, path: "storage" },
    Later { since: 4, kind: Kind::Settings, path: "language" },
    Later { since: 4, kind: Kind::Settings, path: "time_zone" },
    Later { since: 3, kind: Kind::Token, path: "wall" },
    Later { since: 4, kind: Kind::Settings, path: "prometheus/shard_overlap" },
    Later { since: 4, kind: Kind::Settings, path: "virtual_ip" },
    Later { since: 4, kind: Kind::Target, path: "shard" },
    Later { since: 4, kind: Kind::Receiver, path: "fallback" },
    Later { since: 4, kind: Kind::Channel, path: "location" },
    Later { since: 4, kind: Kind::Settings, path: "outgoing/proxy" },
    Later { since: 4, kind: Kind::Settings, path: "outgoing/direct" },
    Later { since: 4, kind: Kind::Settings, path: "outgoing/ca" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=telegram)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=feishu-app)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=pagerduty)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=twilio-voice)/acknowledge" },
    Later { since: 4, kind: Kind::Channel, path: "(type=wecom-app)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=wechat)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=tencent-voice)/callback_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=bark)/encrypt_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/-address_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/token_secret" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/chat" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/url" },
    Later { since: 4, kind: Kind::Channel, path: "(type=slack)/picture" },
    Later { since: 4, kind: Kind::Channel, path: "(type=mail)/token_url" },
    Later { since: 4, kind: Kind::Channel, path: "(type=mail)/client_id" },
    Later { since: 4, kind: Kind::Channel, path: "(type=mail)/token_scope" },
    Later { since: 4, kind: Kind::Exporter, path: "central" },
    Later { since: 4, kind: Kind::Settings, path: "monitor" },
    Later { since: 5, kind: Kind::Channel, path: "daily_limit" },
    Later { since: 5, kind: Kind::Rotation, path: "length" },
    Later { since: 5, kind: Kind::Rotation, path: "weekdays" },
    Later { since: 5, kind: Kind::Rotation, path: "swaps/*/from_time" },
    Later { since: 5, kind: Kind::Rotation, path: "swaps/*/to_time" },
    Later { since: 5, kind: Kind::Rotation, path: "away/*/from_time" },
    Later { since: 5, kind: Kind::Rotation, path: "away/*/to_time" },
    Later { since: 5, kind: Kind::RuleGroup, path: "read_all_projects" },
    Later { since: 5, kind: Kind::ScrapeJob, path: "tls_config/key_secret" },
    Later { since: 5, kind: Kind::Target, path: "check" },
    Later { since: 5, kind: Kind::Settings, path: "reports" },
    Later { since: 5, kind: Kind::Settings, path: "backups" },
    Later { since: 5, kind: Kind::Settings, path: "bundles/online" },
    Later { since: 5, kind: Kind::Settings, path: "bundles/download" },
    Later { since: 5, kind: Kind::Host, path: "outbound" },
    Later { since: 6, kind: Kind::Target, path: "title" },
    Later { since: 6, kind: Kind::Target, path: "check/timeout" },
    Later { since: 6, kind: Kind::Exporter, path: "asks/job" },
    Later { since: 6, kind: Kind::Exporter, path: "asks/check" },
    Later { since: 6, kind: Kind::PackDefinition, path: "checks" },
    Later { since: 6, kind: Kind::PackDefinition, path: "monitor/scrape" },
    Later { since: 6, kind: Kind::PackDefinition, path: "own/*/unless" },
    Later { since: 7, kind: Kind::Settings, path: "developers_edit_targets" },
    Later { since: 7, kind: Kind::Settings, path: "public_status_pages" },
    Later { since: 7, kind: Kind::Exporter, path: "moved_from" },
    Later { since: 7, kind: Kind::Exporter, path: "moved_labels" },
    Later { since: 7, kind: Kind::Exporter, path: "program/=agent_application" },
    Later { since: 7, kind: Kind::PackDefinition, path: "account" },
    Later { since: 7, kind: Kind::PackDefinition, path: "finds/container" },
    Later { since: 8, kind: Kind::PackDefinition, path: "requests" },
    Later { since: 8, kind: Kind::PackDefinition, path: "fields/*/forbids" },
    Later { since: 7, kind: Kind::Job, path: "host" },
    Later { since: 7, kind: Kind::Contact, path: "wechat" },
    Later { since: 7, kind: Kind::Contact, path: "user" },
    Later { since: 7, kind: Kind::Contact, path: "external" },
    Later { since: 7, kind: Kind::Contact, path: "subscriptions" },
    Later { since: 7, kind: Kind::Receiver, path: "contacts" },
    Later { since: 7, kind: Kind::Receiver, path: "teams" },
    Later { since: 7, kind: Kind::Channel, path: "(type=wechat)/contacts" },
    Later { since: 7, kind: Kind::Channel, path: "(type=slack)/channel" },
    Later { since: 7, kind: Kind::Channel, path: "(type=telegram)/silent" },
    Later { since: 7, kind: Kind::Channel, path: "(type=pagerduty)/severity" },
    Later { since: 7, kind: Kind::Channel, path: "(type=pagerduty)/severity_label" },
    Later { since: 7, kind: Kind::Source, path: "imported" },
    Later { since: 8, kind: Kind::Channel, path: "findings" },
    Later { since: 8, kind: Kind::PackDefinition, path: "first_steps" },
    Later { since: 8, kind: Kind::Target, path: "ids" },
    Later { since: 8, kind: Kind::Target, path: "titles" },
    Later { since: 8, kind: Kind::Target, path: "scrape" },
    Later { since: 8, kind: Kind::Exporter, path: "ids" },
    Later { since: 8, kind: Kind::Exporter, path: "titles" },
    Later { since: 8, kind: Kind::Settings, path: "prometheus/max_series" },
    Later { since: 8, kind: Kind::Settings, path: "prometheus/max_target_series" },
    Later { since: 8, kind: Kind::Settings, path: "prometheus/max_rule_alerts" },
    Later { since: 8, kind: Kind::Settings, path: "prometheus/max_query_samples" },
    Later { since: 8, kind: Kind::RuleGroup, path: "fallback" },
    Later { since: 8, kind: Kind::RuleGroup, path: "replaces_packs" },
    Later { since: 8, kind: Kind::StatusPage, path: "groups/*/services/*/degraded_by_alerts" },
    Later { since: 8, kind: Kind::StatusPage, path: "groups/*/services/*/degraded_by_requests" },
];

impl fmt::Display for Later {
    /// For messages: `channel: type webhook, proxy`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |step: &str| match step.split_at_checked(1) {
            Some(("-", field)) => format!("without {field}"),
            Some(("=", value)) => format!("`{value}`"),
            Some(("(", _)) => step.trim_matches(['(', ')']).replace('=', " "),
            _ => step.to_owned(),
        };
        let steps: Vec<String> =
            self.path.split('/').filter(|step| *step != "*").map(word).collect();
        write!(f, "{}: {}", self.kind, steps.join(", "))
    }
}

/// The first thing in a spec that needs a level above `level`.
#[must_use]
pub fn too_new(kind: Kind, spec: &Value, level: u32) -> Option<&'static Later> {
    first(LATER, kind, spec, level)
}

fn first<'a>(later: &'a [Later], kind: Kind, spec: &Value, level: u32) -> Option<&'a Later> {
    later.iter().find(|it| it.kind == kind && it.since > level && has(spec, it.path))
}

/// Whether the spec has something at `path`.
fn has(value: &Value, path: &str) -> bool {
    let (step, rest) = path.split_once('/').unwrap_or((path, ""));
    let condition = step.strip_prefix('(').and_then(|step| step.strip_suffix(')')?.split_once('='));
    match value {
        Value::Null => false,
        _ if step.is_empty() => true,
        Value::Array(items) => step == "*" && items.iter().any(|item| has(item, rest)),
        Value::Object(fields) => match condition {
            Some((field, is)) => fields.get(field).is_some_and(|it| it == is) && has(value, rest),
            None if step == "*" => fields.values().any(|inner| has(inner, rest)),
            None => match step.strip_prefix('-') {
                Some(gone) => fields.get(gone).is_none_or(Value::is_null),
                None => fields.get(step).is_some_and(|inner| has(inner, rest)),
            },
        },
        Value::String(text) => step.strip_prefix('=') == Some(text),
        Value::Bool(_) | Value::Number(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_path_matches_only_what_is_set_there() {
        let spec = json!({"type": "webhook", "url": null, "lines": [{"to": "a"}, {"at": "night"}],
            "labels": {"x": {"deep": false}}});
        for there in
            ["", "type", "type/=webhook", "lines/*/at", "(type=webhook)/lines", "labels/*/deep"]
        {
            assert!(has(&spec, there), "{there}");
        }
        for missing in [
            "url",
            "typ",
            "-type",
            "labels/*/-deep",
            "type/=mail",
            "lines/at",
            "lines/*/by",
            "(type=mail)/lines",
        ] {
            assert!(!has(&spec, missing), "{missing}");
        }
    }

    #[test]
    fn a_field_is_too_new_below_its_level_and_only_for_its_kind() {
        let later = [Later { since: 7, kind: Kind::Channel, path: "proxy" }];
        let spec = json!({"proxy": "http://proxy"});
        let first = |kind, level| first(&later, kind, &spec, level);
        assert_eq!(first(Kind::Channel, 6), Some(&later[0]));
        assert_eq!(first(Kind::Channel, 7), None);
        assert_eq!(first(Kind::Receiver, 6), None);
        let display = |path| Later { path, ..later[0] }.to_string();
        assert_eq!(display("(type=webhook)/proxy"), "channel: type webhook, proxy");
        assert_eq!(display("lines/*/-to"), "channel: lines, without to");
        assert_eq!(display("tls/=none"), "channel: tls, `none`");
    }
}
