//! A program that embeds a node through the library's documented API: its components run, and it shuts down cleanly.

use crate::harness::{
    bundle, home, needs,
    network::FIRST_NODE,
    node::{TIMEOUT, formation_token},
    processes::pids,
    service, unpacked,
    wait::eventually,
};
use serde_json::Value;
use std::{
    fs,
    io::{BufRead as _, BufReader},
    net::{TcpListener, TcpStream},
    path::Path,
    process::{Child, Stdio},
    time::Duration,
};
use watchkeep::embed::{Error, Node, Options};
use watchkeep_base::testing::repository_path;
use watchkeep_demo::api::Api;

fn conf(dir: &Path, more: &str) -> String {
    let [data, key] = ["data", "secret.key"].map(|name| dir.join(name));
    format!("data_dir = {data:?}\nkey_file = {key:?}\nlisten = \"{FIRST_NODE}\"\n{more}")
}

fn start_example(dir: &Path, more: &str, limit: Duration) -> Child {
    fs::write(dir.join("conf"), conf(dir, more)).unwrap();
    let mut command = service(needs::path("WATCHKEEP_TEST_EMBEDDED", "the example `embedded`"));
    command.arg(dir.join("conf")).arg(limit.as_secs().to_string());
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

/// Waits for the example to fail, without closing its standard input.
fn error_of(mut child: Child) -> String {
    let _stdin = child.stdin.take();
    let output = child.wait_with_output().unwrap();
    assert!(!output.status.success());
    String::from_utf8(output.stderr).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_program_with_a_node_inside_runs_its_components_and_ends_in_order() {
    let dir = home();
    let data = dir.path().join("data");
    let more = format!(
        "[public]\ntls = 'off'\n[components]\noff = ['alertmanager']\n\
         [bundle]\nfile = {:?}\nallow_unsigned = true\n",
        bundle()
    );
    unpacked::provide(&bundle(), &data);
    let mut child = start_example(dir.path(), &more, TIMEOUT);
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

#[tokio::test]
async fn waiting_for_a_node_ends_with_the_limit_a_stop_or_its_failure() {
    let dir = home();
    let without_peers = format!(
        "cluster = ['{FIRST_NODE}', '127.0.9.2', '127.0.9.3']\ntoken_file = {:?}\n",
        formation_token(dir.path(), "token")
    );
    let start = |limit| start_example(dir.path(), &without_peers, limit);
    let error = error_of(start(Duration::from_secs(1)));
    assert!(error.contains("NotReady(1s)"), "{error}");

    let mut child = start(TIMEOUT);
    let public = format!("{FIRST_NODE}:8420");
    eventually("the node to listen", TIMEOUT, || async {
        TcpStream::connect(&public).map(drop).map_err(|error| error.to_string())
    })
    .await;
    drop(child.stdin.take());
    let error = error_of(child);
    assert!(error.contains("it was stopped"), "{error}");

    let _taken = TcpListener::bind(&public).unwrap();
    let options = || Options::parse(&conf(dir.path(), &without_peers)).unwrap();
    assert!(matches!(Node::start(options()), Err(Error::Helper)));
    assert!(watchkeep::embed::helper().is_none());
    let node = Node::start(options()).unwrap();
    eventually("the node to fail", TIMEOUT, || async {
        node.has_ended().then_some(()).ok_or_else(String::new)
    })
    .await;
    let error = format!("{:?}", node.wait().unwrap_err());
    assert!(error.contains("8420"), "{error}");
}

#[test]
fn wrong_options_are_named() {
    let error = Options::parse("[ports]\npublik = 1\n").unwrap_err().to_string();
    assert!(error.contains("line 2") && error.contains("publik"), "{error}");
}

#[test]
fn the_manual_has_the_compiled_example_and_the_lines_of_our_own_manifest() {
    let read = |path| fs::read_to_string(repository_path(path)).unwrap();
    for page in ["assets/manual/embed.md", "assets/manual/zh/embed.md"].map(read) {
        assert!(page.contains(&read("tests/examples/embedded.rs")));
        let mut blocks = page.split("```").filter_map(|it| it.strip_prefix("toml\n"));
        for line in blocks.next().unwrap().lines().filter(|it| !it.starts_with("watchkeep")) {
            assert!(read("Cargo.toml").contains(&line.replace("../watchkeep/", "")), "{line}");
        }
        Options::parse(blocks.next().unwrap()).unwrap();
    }
}
