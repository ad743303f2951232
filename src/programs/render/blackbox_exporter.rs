//! The node's `blackbox_exporter`. It has one module for each kind of probe, and further modules that are generated
//! from the name by which a job or target requests them.
//!
//! | module | probes |
//! | --- | --- |
//! | `http_2xx`, `tcp_connect`, `icmp` | a page, a port, a machine |
//! | `certificate` | a port with TLS; the certificate is not verified, since only its expiry is of interest |
//! | `dns:A:www.shop.example` | a name server, for this record |
//! | `http_2xx@15s` | as the module before the `@`, and waits that long instead of 5 seconds |
//! | `check:TARGET` | the websites of that target: see [`website_checks`] |

use super::{
    CheckArgument, Component, Context, File, Reload, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    web_config, website_checks, yaml,
};
use serde_json::{Map, Value, json};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{Kind, cluster::DeclaredState, duration::duration_ms};

const CONFIG: &str = "blackbox.yml";
/// DNS record types that a module can query.
const RECORDS: [&str; 10] = ["A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT", "CAA"];

const NAME: &str = "blackbox_exporter";

/// From this version on the exporter percent-decodes its parameter `target` a second time.
const DECODES_TWICE: (u32, u32) = (0, 29);
/// Label of a target whose address would be changed by that: the address, encoded once more. Relabelling cannot
/// replace every occurrence of a character, so the target list brings it.
pub const ENCODED_ADDRESS: &str = "__encoded_address__";
const TARGET: &str = "__param_target";

/// Runs on every node on which it is installed.
pub(super) static BLACKBOX_EXPORTER: ComponentKind = ComponentKind {
    names: &[NAME],
    build: NAME,
    is_needed: true,
    is_singleton: false,
    knows_callers: false,
    ports: &[Port::on_loopback("blackbox_exporter", |ports| &mut ports.blackbox_exporter)],
    port: |ports, _| ports.blackbox_exporter,
    api: &[],
    control: &[],
    source_kinds: &[],
    is_on: |context, _, _| context.facts.builds.contains_key(NAME),
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    let frame = Frame::of(context, NAME, &[NAME]);
    rendered.add(frame, |frame| component(context, frame))
}

fn component(context: &Context<'_>, frame: &Frame<'_>) -> Result<Component, RenderError> {
    let listen = socket(context.member.loopback, context.member.ports.blackbox_exporter);
    let mut component = frame.component(Process {
        program: NAME,
        args: vec![
            frame.config_flag("--config.file", CONFIG),
            format!("--web.listen-address={listen}"),
            "--log.format=json".to_owned(),
        ],
        memory_limit_bytes: 128 * MIB,
        ready_url: format!("http://{listen}/-/healthy"),
        start_timeout: Duration::from_secs(30),
        stop_grace: Duration::from_secs(5),
        order: 20,
    });
    let checks = website_checks::modules(context, &mut component);
    component.files.insert(CONFIG.to_owned(), File::new(config(context.state, checks)?, None));
    component.checks.push(frame.check(
        "blackbox_exporter --config.check",
        NAME,
        vec![
            CheckArgument::Text("--config.check".to_owned()),
            CheckArgument::File { prefix: "--config.file=".to_owned(), path: CONFIG.to_owned() },
        ],
    ));
    web_config::require_password(context, frame, &mut component)?;
    component.reload = Some(Reload::at(&listen, NAME));
    Ok(component)
}

pub(super) fn decodes_twice(context: &Context<'_>) -> bool {
    context.facts.builds.get(NAME).is_some_and(|build| build.minor_version() >= DECODES_TWICE)
}

/// The value of [`ENCODED_ADDRESS`]; `None` where the address arrives unchanged.
pub(super) fn encoded_address(context: &Context<'_>, address: &str) -> Option<String> {
    let is_changed = address.contains(['%', '+']) && decodes_twice(context);
    is_changed.then(|| address.replace('%', "%25").replace('+', "%2B"))
}

/// Has a job send [`ENCODED_ADDRESS`] if it passes its targets' addresses, as they are, to this node's exporter at
/// `prober`. The step comes last, so that `instance` keeps the declared address.
pub(super) fn send_encoded(context: &Context<'_>, prober: &str, job: &mut Map<String, Value>) {
    let Some(rules) = job.get_mut("relabel_configs").and_then(Value::as_array_mut) else { return };
    let last = |label: &str| rules.iter().rfind(|rule| rule["target_label"] == label);
    let is_own = last("__address__").is_some_and(|rule| rule["replacement"] == prober);
    if is_own && last(TARGET).is_some_and(copies_address) && decodes_twice(context) {
        rules.push(
            json!({"regex": "(.+)", "source_labels": [ENCODED_ADDRESS], "target_label": TARGET}),
        );
    }
}

/// Whether a relabelling step only copies the address. Imported jobs spell out Prometheus' defaults.
fn copies_address(rule: &Value) -> bool {
    let is_default = |field: &str, defaults: &[&str]| {
        rule[field].as_str().is_none_or(|value| defaults.contains(&value))
    };
    rule["source_labels"] == json!(["__address__"])
        && is_default("action", &["replace"])
        && is_default("regex", &["(.*)", "(.+)"])
        && is_default("replacement", &["$1", "${1}"])
}

fn config(state: &DeclaredState, checks: Map<String, Value>) -> Result<Vec<u8>, RenderError> {
    let mut modules = json!({});
    for name in requested_modules(state)
        .into_iter()
        .chain(["http_2xx", "icmp", "tcp_connect"].map(str::to_owned))
    {
        if let Some(module) = module(&name) {
            modules[name] = module;
        }
    }
    for (name, module) in checks {
        modules[name] = module;
    }
    yaml::file(CONFIG, &json!({"modules": yaml::sorted(&modules)}))
}

/// The modules that jobs and targets name.
fn requested_modules(state: &DeclaredState) -> BTreeSet<String> {
    let of_jobs =
        state.of(Kind::ScrapeJob).filter_map(|job| job.spec["params"]["module"].as_array());
    let of_jobs = of_jobs.flatten().filter_map(Value::as_str);
    of_jobs
        .map(str::to_owned)
        .chain(crate::target_index::TargetIndex::of(state).modules.clone())
        .collect()
}

/// Whether the nodes' prober has a module of this name.
#[must_use]
pub fn has_module(name: &str) -> bool {
    module(name).is_some()
}

/// The `timeout` of a module. The exporter reads no days or weeks, so it is given in milliseconds.
pub(super) fn timeout(declared: Option<&str>) -> Option<String> {
    declared.map_or(Some("5s".to_owned()), |text| Some(format!("{}ms", duration_ms(text)?)))
}

pub(super) fn module(name: &str) -> Option<Value> {
    let (name, declared) = name.split_once('@').map_or((name, None), |(name, it)| (name, Some(it)));
    let mut module = match name {
        "http_2xx" => json!({"prober": "http", "http": {"preferred_ip_protocol": "ip4"}}),
        "icmp" => json!({"prober": "icmp", "icmp": {"preferred_ip_protocol": "ip4"}}),
        "tcp_connect" => json!({"prober": "tcp"}),
        "certificate" => json!({"prober": "tcp", "tcp": {"tls": true,
            "tls_config": {"insecure_skip_verify": true}, "preferred_ip_protocol": "ip4"}}),
        _ => dns_module(name)?,
    };
    module["timeout"] = timeout(declared)?.into();
    Some(module)
}

/// The module for `dns:RECORD:NAME`.
fn dns_module(name: &str) -> Option<Value> {
    let (record, query) = name.strip_prefix("dns:")?.split_once(':')?;
    let is_name = !query.is_empty()
        && query.len() <= 253
        && query.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_'));
    if !is_name || !RECORDS.contains(&record) {
        return None;
    }
    // A response without a record counts as a failure.
    let answer = json!({"fail_if_none_matches_regexp": [".*"]});
    let dns = json!({"query_name": query, "query_type": record, "validate_answer_rrs": answer,
        "preferred_ip_protocol": "ip4"});
    Some(json!({"prober": "dns", "dns": dns}))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn a_module_is_rendered_once_a_job_or_target_names_it() {
        let mut state = fixture::cluster(1);
        let modules = |state: &DeclaredState| {
            let text = config(state, Map::new()).unwrap();
            let config: Value = serde_saphyr::from_slice(&text).unwrap();
            config["modules"].as_object().unwrap().clone()
        };
        let usual = ["http_2xx", "icmp", "tcp_connect"];
        assert_eq!(modules(&state).keys().collect::<Vec<_>>(), usual);
        let job = json!({"metrics_path": "/probe", "params": {"module": ["certificate"]}});
        fixture::put(&mut state, Kind::ScrapeJob, "tls", job);
        for (name, module) in [
            ("web", "dns:A:www.shop.example"),
            ("odd", "dns:ANY:x"),
            ("none", "dns:A:"),
            ("yaml", "dns:A:a\nb: c"),
            ("own", "http_post"),
        ] {
            let spec = json!({"job": "tls", "project": "shop", "targets": ["10.0.0.2"],
                "labels": {"__param_module": module}});
            fixture::put(&mut state, Kind::Target, name, spec);
        }
        let modules = modules(&state);
        let more: Vec<&String> =
            modules.keys().filter(|name| !usual.contains(&name.as_str())).collect();
        assert_eq!(more, ["certificate", "dns:A:www.shop.example"]);
        assert_eq!(modules["dns:A:www.shop.example"]["dns"]["query_name"], "www.shop.example");
        assert_eq!(modules["certificate"]["tcp"]["tls"], true);
    }
}
