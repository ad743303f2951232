//! Tests the `target` parameter that Prometheus sends to `blackbox_exporter`. Newer versions of the exporter decode it
//! twice, so for the node's own exporter the rendered relabelling encodes it once more. The real promtool applies it.

use super::checkers::{install, real};
use crate::{
    checkers::{programs, run},
    fixture, render,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::{Kind, NodeId};

const PLAIN: &str = "https://shop.example/";
const SIGNED: &str = "https://shop.example/a%2Fb?q=c+d%20e&sig=%26";

/// Maps each target's `instance` to its `target` parameter, for this exporter version and this prober address.
fn target_parameters(version: &str, prober: &str) -> BTreeMap<String, String> {
    let mut state = fixture::cluster(1);
    let steps = json!([
        {"source_labels": ["__address__"], "target_label": "__param_target"},
        {"source_labels": ["__param_target"], "target_label": "instance"},
        {"target_label": "__address__", "replacement": prober},
    ]);
    fixture::put(&mut state, Kind::Project, "shop", json!({}));
    fixture::put(&mut state, Kind::ScrapeJob, "http", json!({"relabel_configs": steps}));
    let target = json!({"job": "http", "project": "shop", "targets": [PLAIN, SIGNED]});
    fixture::put(&mut state, Kind::Target, "shop", target);
    let home = tempfile::tempdir().unwrap();
    let mut facts = real(fixture::facts(), home.path(), &programs());
    facts.builds.get_mut("blackbox_exporter").unwrap().version = version.to_owned();
    let rendered = render(&state, NodeId(1), &facts).unwrap();
    let prometheus = &rendered.components["prometheus"];
    install(prometheus);
    let file = prometheus.config_dir.join("prometheus.yml");
    let config: Value = serde_saphyr::from_slice(&std::fs::read(&file).unwrap()).unwrap();
    let pools = config["scrape_configs"].as_array().unwrap();
    let has_login = pools.iter().any(|it| it["job_name"] == "http" && it["basic_auth"].is_object());
    assert_eq!(has_login, prober == "blackbox_exporter", "{config}");
    let mut check = prometheus.checks[0].run_once(&prometheus.config_dir);
    // promtool always waits for the full timeout.
    let command = ["check", "service-discovery", "--timeout=3s", file.to_str().unwrap(), "http"];
    check.args = command.map(str::to_owned).to_vec();
    let output = run(&check);
    let targets: Vec<Value> = serde_json::from_slice(&output.stdout).expect("a list of targets");
    let label = |target: &Value, name: &str| target["labels"][name].as_str().unwrap().to_owned();
    targets.iter().map(|it| (label(it, "instance"), label(it, "__param_target"))).collect()
}

fn expected(signed: &str) -> BTreeMap<String, String> {
    [(PLAIN, PLAIN), (SIGNED, signed)].map(|(from, to)| (from.to_owned(), to.to_owned())).into()
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn an_exporter_that_decodes_the_target_twice_gets_it_encoded_twice() {
    let encoded = "https://shop.example/a%252Fb?q=c%2Bd%2520e&sig=%2526";
    assert_eq!(target_parameters("0.29.1", "blackbox_exporter"), expected(encoded));
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn an_older_or_external_exporter_gets_the_target_unchanged() {
    assert_eq!(target_parameters("0.28.0-2", "blackbox_exporter"), expected(SIGNED));
    assert_eq!(target_parameters("0.29.1", "prober.example:9115"), expected(SIGNED));
}
