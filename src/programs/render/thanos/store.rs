//! Thanos Store serves the object store to its own node's Query. With one on each node, no query waits for another node,
//! and each reads a block only once.

use super::{BUILD, STORE, bucket, runs, server_tls};
use crate::{
    Component, Context, Missing, RenderError, Rendered,
    known::{ComponentKind, ControlRequest, Port},
    process::{Frame, MIB, Process, socket},
    web_config,
};
use std::time::Duration;

/// Runs on every node, if Thanos is installed and a storage is declared.
pub(crate) static THANOS_STORE: ComponentKind = ComponentKind {
    names: &[STORE],
    build: BUILD,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[
        Port::on_loopback("thanos_store_grpc", |ports| &mut ports.thanos_store_grpc),
        Port::on_loopback("thanos_store", |ports| &mut ports.thanos_store),
    ],
    port: |ports, _| ports.thanos_store,
    api: &[],
    control: &[
        ControlRequest { method: "GET", path: "/metrics", nodes_only: true },
        ControlRequest { method: "GET", path: "/api/v1/blocks", nodes_only: true },
    ],
    source_kinds: &[],
    is_on: |context, _, _| bucket::of(context).is_some(),
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    if context.settings.storage.is_some() && !runs(context) {
        let reason = "long-term storage needs Thanos; import a bundle with it";
        rendered.missing.push(Missing { name: STORE.to_owned(), reason: reason.to_owned() });
    }
    if bucket::of(context).is_none() {
        return Ok(());
    }
    let frame = Frame::sharing(context, BUILD, STORE, &["thanos"]);
    rendered.add(frame, |frame| component(context, frame))
}

fn component(context: &Context<'_>, frame: &Frame<'_>) -> Result<Component, RenderError> {
    let member = context.member;
    let listen = socket(member.loopback, member.ports.thanos_store);
    let memory_limit_bytes = (context.facts.memory_bytes / 8).max(512 * MIB);
    let mut args = vec![
        "store".to_owned(),
        frame.data_flag("--data-dir"),
        format!("--index-cache-size={}MB", memory_limit_bytes / 4 / MIB),
        format!("--chunk-pool-size={}MB", memory_limit_bytes / 4 / MIB),
        format!("--max-time=-{}h", super::STORE_LAG_HOURS),
        "--sync-block-duration=5m".to_owned(),
        // Most queries touch only a few of many blocks.
        "--store.enable-index-header-lazy-reader".to_owned(),
        // The list of blocks comes with web pages, which must not change any block.
        "--disable-admin-operations".to_owned(),
        format!("--http-address={listen}"),
        "--http-grace-period=5s".to_owned(),
        format!("--grpc-address={}", socket(member.loopback, member.ports.thanos_store_grpc)),
        "--grpc-grace-period=5s".to_owned(),
        "--log.format=json".to_owned(),
    ];
    args.extend(server_tls(context));
    let mut component = frame.component(Process {
        program: "thanos",
        args,
        memory_limit_bytes,
        ready_url: format!("http://{listen}/-/ready"),
        // It looks at every block first.
        start_timeout: Duration::from_mins(15),
        stop_grace: Duration::from_secs(15),
        order: 48,
    });
    if let Some(storage) = bucket::of(context) {
        bucket::connect(context, frame, storage, &mut component)?;
    }
    // A cluster that was restored from a backup shows what the one before has kept.
    bucket::select_blocks(frame, ".+", &mut component)?;
    web_config::require_password_with_flag("--http.config", context, frame, &mut component)?;
    Ok(component)
}
