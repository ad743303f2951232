//! A second Thanos Query, over a centre and its regions. Its only source is its own node, which reads all of them.

use super::{BUILD, REGIONS, REPLICA_LABELS, query, runs};
use crate::{
    Context, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::Frame,
    prometheus::api,
};
use std::net::SocketAddr;
use watchkeep_model::Kind;

/// Below it, a member may be of a release without this component, and would show as down.
const SCRAPED_LEVEL: u32 = 7;

/// Runs on every node of a centre on which Thanos is installed.
pub(crate) static THANOS_REGIONS: ComponentKind = ComponentKind {
    names: &[REGIONS],
    build: BUILD,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[Port::on_loopback("thanos_regions", |ports| &mut ports.thanos_regions)],
    port: |ports, _| ports.thanos_regions,
    api: &[api::QUERY, api::QUERY_RANGE, api::SERIES, api::LABEL_NAMES, api::LABEL_VALUES],
    control: &[],
    source_kinds: &[],
    is_on: |context, _, _| is_used(context) && context.state.meta.feature_level >= SCRAPED_LEVEL,
    add,
};

fn is_used(context: &Context<'_>) -> bool {
    runs(context) && context.state.of(Kind::Region).next().is_some()
}

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    if !is_used(context) {
        return Ok(());
    }
    let member = context.member;
    let mut flags = REPLICA_LABELS.map(|name| format!("--query.replica-label={name}")).to_vec();
    flags.extend([
        "--query.auto-downsampling".to_owned(),
        // Only this strategy sorts the series, which the node sends as they arrive.
        "--grpc.proxy-strategy=eager".to_owned(),
        // All selectors of a query wait for a silent region at the same time.
        "--query.max-concurrent-select=32".to_owned(),
    ]);
    let instance = query::Instance {
        port: member.ports.thanos_regions,
        flags,
        // The node has its own limits, and names the region that exceeds them.
        source_timeout: "0s",
        sources: vec![SocketAddr::new(member.address, member.ports.scrape)],
        server_name: member.address.to_string(),
    };
    let frame = Frame::sharing(context, BUILD, REGIONS, &["thanos"]);
    rendered.add(frame, |frame| query::component(context, frame, instance))
}

#[cfg(test)]
mod tests {
    use crate::{
        fixture::{cluster, facts, put, with_thanos},
        render,
        thanos::{QUERY, REGIONS},
    };
    use serde_json::json;
    use watchkeep_model::{Kind, NodeId};

    #[test]
    fn a_centre_gets_a_second_query_and_the_first_stays_as_it_is() {
        let mut state = cluster(1);
        let before = render(&state, NodeId(1), &with_thanos()).unwrap().components;
        assert!(!before.contains_key(REGIONS));
        put(
            &mut state,
            Kind::Region,
            "eu",
            json!({"servers": ["https://eu"], "token_secret": "eu"}),
        );
        let after = render(&state, NodeId(1), &with_thanos()).unwrap().components;
        assert_eq!(before[QUERY].process.args, after[QUERY].process.args);
        let reads_the_node = |name: &str| {
            String::from_utf8_lossy(&after[name].live_files["endpoints.yml"].bytes)
                .contains(":8422")
        };
        assert!(reads_the_node(REGIONS) && !reads_the_node(QUERY));
        assert!(!render(&state, NodeId(1), &facts()).unwrap().components.contains_key(REGIONS));
    }
}
