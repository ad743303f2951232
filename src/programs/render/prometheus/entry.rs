//! Renders the Prometheus that serves queries across several shards when there is no Thanos. It runs on every node,
//! has no targets and no rules, and reads the series of all shards by `remote_read`.
//!
//! ```text
//! 8420 /prometheus/ ─► this one ─┬► 8423 /shards/0/read ─► one Prometheus of shard 0
//!                                └► 8423 /shards/1/read ─► one Prometheus of shard 1
//! ```
//! The node chooses the replica of a pair anew for each request (`replica::remote_read`), so nothing here changes when one is
//! lost.

use super::{api, check, config::FILE};
use crate::{
    Component, Context, File, Reload, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    thanos, web_config, yaml,
};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_model::shard::Shard;

/// Its component name.
pub const NAME: &str = "prometheus_query";

/// The feature level from which every member runs it.
pub const LEVEL: u32 = 4;

/// On every node, where there are several shards and no Thanos.
pub(crate) static PROMETHEUS_QUERY: ComponentKind = ComponentKind {
    names: &[NAME],
    build: "prometheus",
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[Port::on_loopback("prometheus_query", |ports| &mut ports.prometheus_query)],
    port: |ports, _| ports.prometheus_query,
    // It has no labels, rules or targets of its own, and `remote_read` only returns series.
    api: &[api::QUERY, api::QUERY_RANGE],
    control: &[],
    source_kinds: &[],
    is_on: |context, _, _| runs(context),
    add,
};

/// The path from which it reads a shard, on the loopback port of its node.
#[must_use]
pub fn read_path(shard: Shard) -> String {
    format!("/shards/{}/read", shard.number())
}

/// The external labels of the shards. It queries for series without them, and strips them from the results.
pub fn stripped_labels() -> impl Iterator<Item = &'static str> {
    thanos::empty_labels().into_keys()
}

/// Whether it serves this API path.
#[must_use]
pub fn serves(path: &str) -> bool {
    PROMETHEUS_QUERY.api.iter().any(|known| known.path == path)
}

fn runs(context: &Context<'_>) -> bool {
    Shard::count(context.state) > 1 && !thanos::runs(context)
}

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    if !runs(context) {
        return Ok(());
    }
    let programs = &["prometheus", "promtool"];
    let frame = Frame::sharing(context, PROMETHEUS_QUERY.build, NAME, programs);
    rendered.add(frame, |frame| component(context, frame))
}

fn component(context: &Context<'_>, frame: &Frame<'_>) -> Result<Component, RenderError> {
    let listen = socket(context.member.loopback, context.member.ports.prometheus_query);
    let mut component = frame.component(Process {
        program: "prometheus",
        args: [
            frame.config_flag("--config.file", FILE),
            frame.data_flag("--storage.tsdb.path"),
            format!("--web.listen-address={listen}"),
            "--web.enable-lifecycle".to_owned(),
        ]
        .into_iter()
        .chain(super::log_flags(frame))
        .collect(),
        memory_limit_bytes: (context.facts.memory_bytes / 8).max(512 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        start_timeout: Duration::from_mins(1),
        stop_grace: Duration::from_secs(15),
        order: 50,
    });
    let config = yaml::file(FILE, &config(context))?;
    component.files.insert(FILE.to_owned(), File::new(config, None));
    component.checks.extend([check(frame), web_config::check(frame)]);
    web_config::require_password(context, frame, &mut component)?;
    component.reload = Some(Reload::at(&listen, "prometheus"));
    Ok(component)
}

fn config(context: &Context<'_>) -> Value {
    let own = context.member;
    let address = socket(own.loopback, own.ports.local);
    let read = |shard: Shard| {
        json!({
            "authorization": {"credentials_file": context.facts.local_token_file},
            "name": format!("shard-{}", shard.number()),
            // Otherwise it would skip remote data that is newer than its own, and it has none.
            "read_recent": true,
            "url": format!("http://{address}{}", read_path(shard)),
        })
    };
    json!({
        "global": {
            // The step of subqueries that name none.
            "evaluation_interval": context.settings.prometheus.evaluation_interval,
            "external_labels": thanos::empty_labels(),
        },
        "remote_read": Shard::all(context.state).map(read).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Placement,
        fixture::{cluster, facts, two_shards, with_thanos},
        render,
    };
    use watchkeep_model::NodeId;

    fn read(component: &Component) -> Value {
        serde_saphyr::from_slice(&component.files[FILE].bytes).unwrap()
    }

    #[test]
    fn every_node_reads_each_shard_once_where_there_is_no_thanos() {
        let state = two_shards();
        for (node, member) in &state.members {
            let rendered = render(&state, *node, &facts()).unwrap();
            assert!(rendered.missing.is_empty(), "{:?}", rendered.missing);
            let config = read(&rendered.components[NAME]);
            let local = socket(member.loopback, member.ports.local);
            for (position, path) in ["/shards/0/read", "/shards/1/read"].into_iter().enumerate() {
                let shard = &config["remote_read"][position];
                assert_eq!(shard["url"], format!("http://{local}{path}"));
                assert_eq!(shard["read_recent"], true);
                assert!(shard["authorization"]["credentials_file"].is_string());
            }
            assert_eq!(config["remote_read"].as_array().unwrap().len(), 2);
            for nothing in ["scrape_configs", "rule_files", "alerting", "remote_write"] {
                assert!(config.get(nothing).is_none(), "{nothing}");
            }
            let scraped = rendered.components.values().flat_map(|it| it.live_files.values());
            let mut scraped = scraped.map(|file| String::from_utf8_lossy(&file.bytes));
            let has_prometheus = Placement::of(&state).on(*node).next().is_some();
            assert_eq!(
                scraped.any(|it| it.contains("/components/prometheus_query")),
                has_prometheus
            );
        }
    }

    #[test]
    fn it_runs_only_with_several_shards_and_no_thanos() {
        for (state, facts) in [(two_shards(), with_thanos()), (cluster(3), facts())] {
            let rendered = render(&state, NodeId(1), &facts).unwrap();
            assert!(!rendered.components.contains_key(NAME));
        }
    }

    #[test]
    fn it_strips_all_external_labels_of_the_shards() {
        let state = two_shards();
        let rendered = |node| render(&state, node, &facts()).unwrap().components;
        let stripped = read(&rendered(NodeId(1))[NAME])["global"]["external_labels"].clone();
        for ((shard, _), node) in Placement::of(&state).prometheus {
            let config = read(&rendered(node)[shard.prometheus()]);
            let labels = config["global"]["external_labels"].as_object().unwrap();
            assert!(!labels.is_empty());
            assert!(labels.keys().all(|name| stripped[name] == ""), "{labels:?} {stripped}");
        }
    }

    #[test]
    fn it_serves_only_queries() {
        assert!(serves("/api/v1/query") && serves("/api/v1/query_range"));
        assert!(!serves("/api/v1/labels") && !serves("/federate"));
    }
}
