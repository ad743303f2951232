//! Rule: evaluates the [groups that need all shards](crate::cross_target).
//!
//! It runs beside both replicas of the first shard. Without those no such rule can be evaluated anyway, so the pair adds
//! no way to fail, and moves with them.

use super::{BUILD, RULE, bucket, labels, server_tls};
use crate::{
    Component, Context, File, PROMETHEUS, ProgramState, Reload, RenderError, Rendered, Replica,
    cross_target, heartbeat,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    prometheus::{self, api},
    rules, web_config, yaml,
};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_model::{Kind, shard::Shard};

/// Where it sends its queries, on the loopback port of its node. Query itself can only tolerate any number of missing
/// replicas or none; this path fails if both of one shard are missing.
const QUERY_PREFIX: &str = "/shards/all";

pub(crate) static THANOS_RULE: ComponentKind = ComponentKind {
    names: &[RULE],
    build: BUILD,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[
        Port::on_loopback("thanos_rule", |ports| &mut ports.thanos_rule),
        Port::outward("thanos_rule_grpc", |ports| &mut ports.thanos_rule_grpc),
    ],
    port: |ports, _| ports.thanos_rule,
    api: &[api::RULES, api::ALERTS],
    control: &[],
    source_kinds: &[Kind::RuleGroup, Kind::Threshold],
    is_on: |context, member, _| context.placement.has(member.id, Shard::FIRST) && runs(context),
    add,
};

pub(super) fn runs(context: &Context<'_>) -> bool {
    cross_target::has_evaluator(context.state)
        || super::runs(context) && cross_target::may_have_series(context.state)
}

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    let first = context.placement.on(context.member.id).find(|(shard, _)| *shard == Shard::FIRST);
    let Some((_, replica)) = first.filter(|_| runs(context)) else {
        return Ok(());
    };
    let frame = Frame::sharing(context, BUILD, RULE, &["thanos"]);
    rendered.add(frame, |frame| component(context, frame, replica))
}

fn component(
    context: &Context<'_>,
    frame: &Frame<'_>,
    replica: Replica,
) -> Result<Component, RenderError> {
    let listen = socket(context.member.loopback, context.member.ports.thanos_rule);
    let mut component = frame.component(Process {
        program: "thanos",
        args: arguments(context, frame, replica, &listen),
        memory_limit_bytes: (context.facts.memory_bytes / 16).max(512 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        start_timeout: Duration::from_mins(15),
        stop_grace: Duration::from_mins(1),
        order: 52,
    });
    component.files = rules::files(context, rules::Evaluator::ThanosRule)?;
    if cross_target::has_evaluator(context.state) {
        component.files.extend(heartbeat::rule_file(context, RULE)?);
    }
    // The groups return to Prometheus with one shard, so promtool checks them.
    if let Ok(checker) = Frame::sharing(context, PROMETHEUS.build, RULE, &["promtool"]) {
        let list = json!({"rule_files": [rules::PATTERN]});
        let list = File::new(yaml::file(prometheus::CONFIG, &list)?, None);
        component.files.insert(prometheus::CONFIG.to_owned(), list);
        component.checks.push(prometheus::check(&checker));
    }
    if let Some(storage) = bucket::of(context) {
        let list = bucket::list_of_uploaded(storage);
        component.process.args.push(format!("--shipper.meta-file-name={list}"));
        bucket::connect(context, frame, storage, &mut component)?;
    }
    web_config::require_password_with_flag("--http.config", context, frame, &mut component)?;
    component.reload = Some(Reload::at(&listen, RULE));
    component.state = Some(ProgramState::Rules { url: format!("http://{listen}") });
    Ok(component)
}

/// It reloads only rule files, so all other configuration is in its arguments, where a change restarts it.
fn arguments(
    context: &Context<'_>,
    frame: &Frame<'_>,
    replica: Replica,
    listen: &str,
) -> Vec<String> {
    let member = context.member;
    let settings = &context.settings.prometheus;
    let query = json!([{
        "http_config": {"bearer_token_file": context.facts.local_token_file},
        "path_prefix": QUERY_PREFIX,
        "static_configs": [socket(member.loopback, member.ports.local)],
    }]);
    let alertmanagers: Vec<Value> =
        prometheus::alertmanagers(context).iter().map(alertmanager).collect();
    let mut args = vec![
        "rule".to_owned(),
        frame.data_flag("--data-dir"),
        frame.config_flag("--rule-file", rules::PATTERN),
        format!("--eval-interval={}", settings.evaluation_interval),
        format!("--tsdb.retention={}", settings.retention_time),
        // As in Prometheus: otherwise alerts with a short `for` are pending again after a restart.
        "--for-grace-period=0s".to_owned(),
        format!("--query.config={query}"),
        "--query.only-prometheus-params".to_owned(),
        format!("--alertmanagers.config={}", json!({"alertmanagers": alertmanagers})),
        format!("--alert.relabel-config={}", Value::from(labels::alert_relabeling(context))),
        format!("--alert.query-url={}/prometheus", member.url.trim_end_matches('/')),
        "--web.disable-cors".to_owned(),
        format!("--http-address={listen}"),
        "--http-grace-period=5s".to_owned(),
        format!("--grpc-address={}", socket(context.facts.listen, member.ports.thanos_rule_grpc)),
        "--grpc-grace-period=5s".to_owned(),
        "--log.format=json".to_owned(),
    ];
    let labels = labels::of_rule(context, replica).into_iter();
    args.extend(labels.map(|(name, value)| format!("--label={name}={}", Value::from(value))));
    args.extend(server_tls(context));
    args
}

/// An entry of Prometheus' `alertmanagers` in Thanos' format.
fn alertmanager(entry: &Value) -> Value {
    let mut client = json!({});
    if let Some(login) = entry.get("basic_auth") {
        client["basic_auth"] = login.clone();
    }
    if let Some(token) = entry.pointer("/authorization/credentials_file") {
        client["bearer_token_file"] = token.clone();
    }
    json!({
        "api_version": entry["api_version"],
        "http_config": client,
        "path_prefix": entry["path_prefix"].as_str().unwrap_or_default(),
        "scheme": entry["scheme"],
        "static_configs": entry["static_configs"][0]["targets"],
        "timeout": entry["timeout"],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixture, render};
    use watchkeep_model::{NodeId, UnixMs, shard::Settled};

    #[test]
    fn after_a_return_to_one_shard_it_only_keeps_its_series_and_is_not_missed() {
        let mut state = fixture::cluster(1);
        let rules = json!({"project": "web", "rules": [{"record": "all", "expr": "sum(up)"}]});
        fixture::put(&mut state, Kind::RuleGroup, "sum", rules);
        for (shards, evaluator) in [(2, RULE), (1, "prometheus")] {
            state.meta.settled = Some(Settled { shards, running: 2, since: UnixMs(0) });
            let all = render(&state, NodeId(1), &fixture::with_thanos()).unwrap().components;
            let with_group = all.values().filter(|it| it.files.contains_key("rules/sum.yml"));
            assert_eq!(with_group.map(|it| it.name.as_str()).collect::<Vec<_>>(), [evaluator]);
            let endpoints = &all[crate::thanos::QUERY].live_files["endpoints.yml"].bytes;
            assert!(
                all.contains_key(RULE) && str::from_utf8(endpoints).unwrap().contains(":10910")
            );
            assert_eq!(cross_target::has_evaluator(&state), shards == 2);
            let without_thanos = render(&state, NodeId(1), &fixture::facts()).unwrap();
            assert_eq!(without_thanos.missing.iter().any(|it| it.name == RULE), shards == 2);
        }
    }
}
