//! A program that embeds a node through the library's documented API: its components run, and it shuts down cleanly.

use crate::harness::{
    bundle, home, needs, network::FIRST_NODE, node::TIMEOUT, processes::pids, service, unpacked,
    wait::eventually,
};
use serde_json::Value;
use std::{
    fs,
    io::{BufRead as _, BufReader},
    process::Stdio,
};
use watchkeep_demo::api::Api;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_program_with_a_node_inside_runs_its_components_and_ends_in_order() {
    let example = needs::path("WATCHKEEP_TEST_EMBEDDED", "the example `embedded`");
    let dir = home();
    let [data, key, conf] = ["data", "secret.key", "conf"].map(|name| dir.path().join(name));
    let text = format!(
        "data_dir = {data:?}\nkey_file = {key:?}\nlisten = \"{FIRST_NODE}\"\n[public]\ntls = \"off\"\n\
         [components]\noff = [\"alertmanager\"]\n[bundle]\nfile = {:?}\nallow_unsigned = true\n",
        bundle()
    );
    unpacked::provide(&bundle(), &data);
    fs::write(&conf, text).unwrap();
    let mut child =
        service(example).arg(&conf).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut portal = String::new();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut portal).unwrap();
    assert_eq!(portal.trim(), format!("http://{FIRST_NODE}:8420"));

    let password = fs::read_to_string(data.join("initial-admin-password")).unwrap();
    let api = Api::new(portal.trim()).unwrap();
    let token = api.make_token("admin", password.trim(), "test").await.unwrap();
    let api = api.with_token(token);
    let components = eventually("Prometheus to run", TIMEOUT, || async {
        let status = api.get("/api/v1/status").await.map_err(|error| error.to_string())?;
        let components = status["components"].as_array().cloned().unwrap_or_default();
        let is_ready = |it: &Value| it["name"] == "prometheus" && it["state"] == "ready";
        if components.iter().any(is_ready) { Ok(components) } else { Err(status.to_string()) }
    })
    .await;
    assert!(components.iter().all(|it| it["name"] != "alertmanager"), "{components:?}");

    // The example stops when its standard input is closed.
    drop(child.stdin.take());
    assert!(child.wait().unwrap().success());
    assert!(pids(dir.path(), "prometheus").is_empty(), "it left a program behind");
}
