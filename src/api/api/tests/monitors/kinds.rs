//! One monitor of each kind, in the project `shop`. `old` stands in its address, if it has one that can change.

use super::*;

pub(super) struct Example {
    pub(super) kind: &'static str,
    pub(super) object: Value,
    /// The same from another place.
    pub(super) elsewhere: Option<Value>,
}

/// The objects that the examples refer to.
pub(super) async fn prepare(site: &Site) {
    for (name, digit) in [("first", "1"), ("second", "2")] {
        site.put(
            Kind::Host,
            name,
            json!({"agent": digit.repeat(32), "address": format!("192.0.2.{digit}")}),
        )
        .await;
    }
    let rename = json!({"target_label": "job", "replacement": "Billing"});
    site.put(Kind::ScrapeJob, "billing", json!({"relabel_configs": [rename]})).await;
    let without_port =
        json!({"source_labels": ["__address__"], "regex": "(.+):.+", "target_label": "instance"});
    site.put(Kind::ScrapeJob, "short", json!({"relabel_configs": [without_port]})).await;
    // A developer may use such a job only where the project already does.
    for job in ["billing", "short"] {
        let spec = json!({"job": job, "project": "shop", "targets": ["other.example:80"]});
        site.put(Kind::Target, job, spec).await;
    }
}

pub(super) fn examples(name: &str) -> Vec<Example> {
    let address = format!("{name}.old.example:8080");
    let url = format!("https://{address}/");
    let exporter = |place: &str, mut spec: Value| {
        spec["project"] = "shop".into();
        match place {
            "nodes" => spec["central"] = true.into(),
            host => spec["hosts"] = json!([host]),
        }
        object("exporter", name, spec)
    };
    let scraped = |kind, job| Example {
        kind,
        object: target(name, "shop", job, &[&address]),
        elsewhere: None,
    };
    let probe = |kind, job: &str, address: &str| {
        let asks = json!({"path": "/probe", "job": job, "targets": [address]});
        let elsewhere = exporter("first", json!({"program": "blackbox_exporter", "asks": asks}));
        Example { kind, object: target(name, "shop", job, &[address]), elsewhere: Some(elsewhere) }
    };
    let exported = |kind, place, spec: &Value| Example {
        kind,
        object: exporter(place, spec.clone()),
        elsewhere: Some(exporter("second", spec.clone())),
    };
    let job = |kind, spec| Example { kind, object: object("job", name, spec), elsewhere: None };
    let redis = json!({"program": "redis_exporter", "environment": {"REDIS_ADDR": address}});
    let snmp = json!({"program": "snmp_exporter", "asks": {"path": "/snmp", "targets": [address]}});
    let container = json!({"program": "agent_application", "parameters": {"container": "old"}});
    let mut host = object("host", name, json!({"agent": "3".repeat(32), "address": "192.0.2.30"}));
    host["labels"] = json!({"project": "shop"});
    vec![
        probe("website", "blackbox-http", &url),
        probe("port", "blackbox-tcp", &address),
        Example { kind: "machine with an agent", object: host, elsewhere: None },
        scraped("machine", "node"),
        scraped("endpoint", "app"),
        exported("exporter on a host", "first", &redis),
        exported("exporter on the nodes", "nodes", &redis),
        exported("device", "nodes", &snmp),
        exported("container's service", "first", &container),
        job("job", json!({"project": "shop", "schedule": "1d"})),
        job("sender", json!({"project": "shop", "schedule": "5m", "push": {}})),
        scraped("imported target", "billing"),
        scraped("relabelled target", "short"),
    ]
}
