//! A hardened machine, on which root's umask is 077.

use crate::harness::{
    home,
    network::FIRST_NODE,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::Path,
    process::{Command, Output},
};

const STRICT: &str = "umask 077; exec \"$0\" \"$@\"";

fn strictly(words: &[&str], dir: &Path) -> Output {
    let mut command = Command::new("sh");
    command.args(["-c", STRICT]).arg(program()).args(words).current_dir(dir).output().unwrap()
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

async fn programs_run(node: &Node, token: &str) {
    eventually("all programs to be ready", TIMEOUT, || async {
        let (_, status) = node.call(token, "GET", "/api/v1/status", Value::Null).await?;
        let programs = status["components"].as_array().into_iter().flatten();
        let ready = programs.filter(|it| it["state"] == "ready").count();
        if ready == 4 { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn programs_start_under_a_strict_umask_and_a_damaged_directory_is_repaired() {
    let dir = home();
    let mut config = NodeConfig::new(&dir.path().join("n1"), FIRST_NODE);
    config.add_unpacked_programs();
    config.command = vec!["sh".into(), "-c".into(), STRICT.into(), program().into()];
    let data = config.data();
    let node = config.start();
    let token = admin_token(&[&node]).await;
    programs_run(&node, &token).await;
    let prometheus_yml = data.join("components/prometheus/config/prometheus.yml");
    assert_eq!(mode(&prometheus_yml), 0o644);

    // What an earlier release left behind: its secrets had modes of their own.
    let config = node.stop();
    let close = "chmod go= components-store components/tls/ca.pem components/*/ && \
                 chmod -R go= components/*/generations components/*/targets";
    assert!(Command::new("sh").args(["-c", close]).current_dir(&data).status().unwrap().success());
    let node = config.start();
    programs_run(&node, &token).await;
    assert_eq!(mode(&prometheus_yml), 0o644);
    node.put(&token, "scrape-jobs/checked-by-promtool", json!({})).await;
    for secret in
        ["state.redb", "tls/node.pem", "components/web.password", "components/tls/component.pem"]
    {
        assert_eq!(mode(&data.join(secret)) & 0o007, 0, "{secret}");
    }

    node.put(&token, "projects/shop", json!({})).await;
    node.put(&token, "jobs/backup", json!({"project": "shop", "schedule": "1d"})).await;
    let run = ["run", "--data-dir", "data", "--job", "backup", "--", "sh", "-c", "umask"];
    assert_eq!(strictly(&run, &node.config.home).stdout, b"0077\n");
    assert!(strictly(&["pack", "new", "own"], dir.path()).status.success());
    assert_eq!(mode(&dir.path().join("own")), 0o700);
}
