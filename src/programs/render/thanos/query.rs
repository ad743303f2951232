//! Thanos Query reads from the sidecars of all replicas and from the object store, and merges the results.

use super::{BUILD, QUERY, labels, runs, server_tls, sources_with, store_of, uploads};
use crate::{
    Component, Context, File, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    prometheus::api,
    web_config, yaml,
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, net::SocketAddr, time::Duration};
use watchkeep_scope::paths::Path;

/// The list of its sources. It rereads the file by itself, so a change of members needs no restart.
const ENDPOINTS: &str = "endpoints.yml";

/// Runs on every node on which Thanos is installed.
pub(crate) static THANOS_QUERY: ComponentKind = ComponentKind {
    names: &[QUERY],
    build: BUILD,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[Port::on_loopback("thanos_query", |ports| &mut ports.thanos_query)],
    port: |ports, _| ports.thanos_query,
    api: API,
    control: &[],
    source_kinds: &[],
    is_on: |context, _, _| runs(context),
    add,
};

/// The paths that it serves better than a single Prometheus. Rules, alerts, targets and the like belong to each
/// Prometheus. For `series`, Query does not warn of unreachable replicas, and its `labels` would include our own.
const API: &[Path] = &[api::QUERY, api::QUERY_RANGE, api::LABEL_VALUES];

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    if !runs(context) {
        return Ok(());
    }
    let labels = labels::names(context).into_iter();
    let mut flags: Vec<_> = labels.map(|name| format!("--query.replica-label={name}")).collect();
    if uploads(context) {
        // The store may have only downsampled data for old times.
        flags.push("--query.auto-downsampling".to_owned());
    }
    let replicas = sources_with(context.state, super::rule::runs(context));
    let store = uploads(context).then(|| store_of(context.member));
    let instance = Instance {
        port: context.member.ports.thanos_query,
        flags,
        // A replica that hangs must not hold every graph up.
        source_timeout: "10s",
        sources: replicas.into_iter().map(|source| source.address).chain(store).collect(),
        server_name: context.component_server_name(),
    };
    let frame = Frame::sharing(context, BUILD, QUERY, &["thanos"]);
    rendered.add(frame, |frame| component(context, frame, instance))
}

/// What differs between the cluster's own Query and that over all regions.
pub(super) struct Instance {
    pub(super) port: u16,
    pub(super) flags: Vec<String>,
    pub(super) source_timeout: &'static str,
    pub(super) sources: Vec<SocketAddr>,
    /// In the certificates of the sources.
    pub(super) server_name: String,
}

pub(super) fn component(
    context: &Context<'_>,
    frame: &Frame<'_>,
    instance: Instance,
) -> Result<Component, RenderError> {
    let member = context.member;
    let listen = socket(member.loopback, instance.port);
    let live_dir = frame.home.join("endpoints");
    let interval = &context.settings.prometheus.evaluation_interval;
    let mut args = vec![
        "query".to_owned(),
        format!("--endpoint.sd-config-file={}", live_dir.join(ENDPOINTS).display()),
        "--endpoint.sd-config-reload-interval=5s".to_owned(),
    ];
    args.extend(instance.flags);
    args.extend([
        // Prometheus' own step of subqueries.
        format!("--query.default-evaluation-interval={interval}"),
        format!("--store.response-timeout={}", instance.source_timeout),
        "--web.disable-cors".to_owned(),
        format!("--http-address={listen}"),
        "--http-grace-period=5s".to_owned(),
        // Its gRPC port is unused, but cannot be switched off. So it gets any free port, with client certificates.
        format!("--grpc-address={}", socket(member.loopback, 0)),
        "--grpc-grace-period=1s".to_owned(),
        "--log.format=json".to_owned(),
    ]);
    args.extend(server_tls(context));
    args.extend(crate::prometheus::lookback_flag());
    let mut component = frame.component(Process {
        program: "thanos",
        args,
        memory_limit_bytes: (context.facts.memory_bytes / 8).max(512 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        start_timeout: Duration::from_mins(1),
        stop_grace: Duration::from_secs(15),
        order: 50,
    });
    let endpoints =
        yaml::file(ENDPOINTS, &endpoints(context, &instance.sources, &instance.server_name))?;
    component.live_files = BTreeMap::from([(ENDPOINTS.to_owned(), File::new(endpoints, None))]);
    component.live_dir = Some(live_dir);
    web_config::require_password_with_flag("--http.config", context, frame, &mut component)?;
    Ok(component)
}

/// The sources are strict, so that an unreachable one is named in responses and not forgotten after a while.
fn endpoints(context: &Context<'_>, sources: &[SocketAddr], server_name: &str) -> Value {
    let tls = &context.facts.component_tls;
    let endpoints: Vec<Value> = sources
        .iter()
        .map(|address| json!({"address": address.to_string(), "strict": true}))
        .collect();
    json!({
        "default_client_config": {
            "server_name": server_name,
            "tls_config": {
                "ca_file": tls.ca,
                "cert_file": tls.cert,
                "enabled": true,
                "key_file": tls.key,
            },
        },
        "endpoints": endpoints,
    })
}
