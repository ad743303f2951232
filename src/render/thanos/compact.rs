//! Compact: makes few large blocks of many small ones in the object store, samples of five minutes and of
//! an hour of them, and deletes what is old.
//!
//! Two of them at once leave blocks of which neither is right. So it runs on the node that has its lease,
//! ends with that, and takes this cluster's blocks alone: also one that was restored from a backup only
//! reads what the cluster before it has kept.

use super::{BUILD, COMPACT, SHOWN, bucket};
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

/// On the node that has its lease, where a place is declared. It is scraped on all nodes, since what is
/// declared does not say where it runs; the others have nothing to say.
pub(crate) static THANOS_COMPACT: ComponentKind = ComponentKind {
    names: &[COMPACT],
    build: BUILD,
    is_needed: false,
    is_singleton: true,
    knows_callers: false,
    ports: &[Port::on_loopback("thanos_compact", |ports| &mut ports.thanos_compact)],
    port: |ports, _| ports.thanos_compact,
    api: &[],
    told: SHOWN,
    made_of: &[],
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
    bucket::choose(frame, &own, &mut component)?;
    web_config::guard_by("--http.config", context, frame, &mut component)?;
    Ok(component)
}
