//! The sidecar: reads the series of the Prometheus beside it for Query, wherever that runs, and uploads
//! its blocks to the object store, where there is one.

use super::{BUILD, METRICS_ONLY, bucket, runs, server_tls};
use crate::{
    Component, Context, File, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    web_config, yaml,
};
use serde_json::json;
use std::time::Duration;
use watchkeep_model::shard::{self, Shard};

/// How it logs in at its Prometheus.
const CLIENT: &str = "prometheus-client.yml";

/// Runs beside each Prometheus, if Thanos is installed.
pub(crate) static THANOS_SIDECAR: ComponentKind = ComponentKind {
    names: &shard::SIDECARS,
    build: BUILD,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[
        Port::outward("thanos_grpc", |ports| &mut ports.thanos_grpc),
        Port::on_loopback("thanos_sidecar", |ports| &mut ports.thanos_sidecar),
    ],
    port: |ports, shard| shard.ports(ports).sidecar,
    api: &[],
    control: METRICS_ONLY,
    source_kinds: &[],
    is_on: |context, member, shard| runs(context) && context.placement.has(member.id, shard),
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    for (shard, _) in context.placement.on(context.member.id).filter(|_| runs(context)) {
        if rendered.components.contains_key(shard.prometheus()) {
            let frame = Frame::sharing(context, BUILD, shard.sidecar(), &["thanos"]);
            rendered.add(frame, |frame| component(context, frame, shard))?;
        }
    }
    Ok(())
}

fn component(
    context: &Context<'_>,
    frame: &Frame<'_>,
    shard: Shard,
) -> Result<Component, RenderError> {
    let member = context.member;
    let ports = shard.ports(&context.member.ports);
    let listen = socket(member.loopback, ports.sidecar);
    let mut args = vec![
        "sidecar".to_owned(),
        format!("--prometheus.url=http://{}", socket(member.loopback, ports.prometheus)),
        frame.config_flag("--prometheus.http-client-file", CLIENT),
        // It is ready as long as Prometheus responds to this request.
        "--prometheus.get_config_interval=5s".to_owned(),
        "--prometheus.get_config_timeout=5s".to_owned(),
        format!("--http-address={listen}"),
        "--http-grace-period=5s".to_owned(),
        format!("--grpc-address={}", socket(context.facts.listen, ports.grpc)),
        "--grpc-grace-period=5s".to_owned(),
        "--log.format=json".to_owned(),
    ];
    args.extend(server_tls(context));
    let mut component = frame.component(Process {
        program: "thanos",
        args,
        memory_limit_bytes: (context.facts.memory_bytes / 16).max(256 * MIB),
        ready_url: format!("http://{listen}/-/ready"),
        // As long as its Prometheus may take.
        start_timeout: Duration::from_mins(15),
        stop_grace: Duration::from_secs(15),
        order: 45,
    });
    let client = yaml::file(CLIENT, &json!({"basic_auth": web_config::login(context)}))?;
    component.files.insert(CLIENT.to_owned(), File::new(client, None));
    if let Some(storage) = bucket::of(context) {
        let blocks = context.facts.components_dir.join(shard.prometheus()).join("data");
        component.process.args.extend([
            format!("--tsdb.path={}", blocks.display()),
            format!("--shipper.meta-file-name={}", bucket::list_of_uploaded(storage)),
        ]);
        bucket::connect(context, frame, storage, &mut component)?;
    }
    web_config::require_password_with_flag("--http.config", context, frame, &mut component)?;
    Ok(component)
}
