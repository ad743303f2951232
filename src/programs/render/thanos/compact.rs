//! Thanos Compact merges small blocks in the object store, downsamples them to five minutes and one hour, and deletes
//! old ones.
//!
//! Two at once would corrupt blocks. So it runs only on the holder of its lease, stops when the lease ends, and touches
//! only this cluster's blocks. A cluster that was restored from a backup only reads those of its predecessor.

use super::{BUILD, COMPACT, METRICS_ONLY, bucket};
use crate::{
    Component, Context, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    web_config,
};
use std::time::Duration;
use watchkeep_model::{
    process::LEASE,
    spec::{StorageRetention, StorageSettings},
};

/// Runs on the holder of its lease, if a storage is declared. It is scraped on all nodes, since the declared state does
/// not say where it runs; the other nodes return no metrics.
pub(crate) static THANOS_COMPACT: ComponentKind = ComponentKind {
    names: &[COMPACT],
    build: BUILD,
    is_needed: false,
    is_singleton: true,
    knows_callers: false,
    ports: &[Port::on_loopback("thanos_compact", |ports| &mut ports.thanos_compact)],
    port: |ports, _| ports.thanos_compact,
    api: &[],
    control: METRICS_ONLY,
    source_kinds: &[],
    is_on: |context, _, _| bucket::of(context).is_some(),
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    let storage = bucket::of(context).filter(|_| context.facts.leads.contains(COMPACT));
    let Some(storage) = storage else { return Ok(()) };
    let frame = Frame::sharing(context, BUILD, COMPACT, &["thanos"]);
    rendered.add(frame, |frame| component(context, frame, storage))
}

fn component(
    context: &Context<'_>,
    frame: &Frame<'_>,
    storage: &StorageSettings,
) -> Result<Component, RenderError> {
    let member = context.member;
    let listen = socket(member.loopback, member.ports.thanos_compact);
    let StorageRetention { raw, five_minutes, one_hour } = &storage.retention;
    let retention = [("raw", raw), ("5m", five_minutes), ("1h", one_hour)];
    let retention = retention.into_iter().filter_map(|(resolution, time)| {
        Some(format!("--retention.resolution-{resolution}={}", time.as_ref()?))
    });
    let mut args = vec!["compact".to_owned(), "--wait".to_owned(), frame.data_flag("--data-dir")];
    args.extend(retention);
    args.extend([
        "--web.disable".to_owned(),
        "--disable-admin-operations".to_owned(),
        format!("--http-address={listen}"),
        "--http-grace-period=1s".to_owned(),
        "--log.format=json".to_owned(),
    ]);
    let mut component = frame.component(Process {
        program: "thanos",
        args,
        memory_limit_bytes: (context.facts.memory_bytes / 4).max(1024 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        start_timeout: Duration::from_mins(1),
        // One that has halted does not end by itself.
        stop_grace: Duration::from_secs(5),
        order: 55,
    });
    let lease = context.facts.lease_of(COMPACT).display().to_string();
    component.process.env.insert(LEASE.to_owned(), lease);
    bucket::connect(context, frame, storage, &mut component)?;
    let own = format!("{}/.+", context.state.meta.cluster_id);
    bucket::select_blocks(frame, &own, &mut component)?;
    web_config::require_password_with_flag("--http.config", context, frame, &mut component)?;
    Ok(component)
}
