//! Nodes that run, but are wrong. Each fault prints a row: nodes, fault, what the status has named, time until whole.

mod prometheus;
mod time;
mod trial;

use crate::harness::{
    damage::{self, Harm},
    node::NodeConfig,
    site::Site,
};
use serde_json::json;
use std::fs;
use trial::Trial;

const STATE: &str = "state.redb";
const LOG: &str = "raft-log.redb";
/// What a node repairs without the others.
const LOCAL_FAULTS: [(&str, Harm); 7] = [
    ("spool.redb", Harm::Cut),
    ("spool.redb", Harm::Overwritten),
    ("node.json", Harm::Empty),
    ("blobs/items.json", Harm::Empty),
    ("prometheus", Harm::Cut),
    ("alertmanager", Harm::Cut),
    ("alertmanager", Harm::Deleted),
];

async fn is_repaired(trial: &mut Trial, node: usize, name: &str, harm: Harm) {
    trial.while_stopped(node, |config| damage::inflict(&config.data(), name, harm));
    let codes = trial.is_repaired(node, name, &format!("{name}: {harm:?}")).await;
    assert_eq!(codes.contains("WK-3200"), [STATE, LOG].contains(&name), "{codes:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_a_flipped_bit_rejoins_with_its_replica_and_metrics() {
    let mut trial = Trial::start(Site::builder().nodes(3)).await;
    let pair = trial.site.with_prometheus().await;
    prometheus::has_result(trial.config(pair[0]), "failing == 1").await;
    is_repaired(&mut trial, pair[0], STATE, Harm::FlippedBit).await;
    assert_eq!(trial.site.with_prometheus().await, pair);
    prometheus::has_result(trial.config(pair[0]), "max_over_time(failing[1h]) > failing").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_damage_to_the_store_is_repaired_from_the_others() {
    let mut trial = Trial::start(Site::builder().nodes(3)).await;
    let pair = trial.site.with_prometheus().await;
    let harms = [
        Harm::FlippedBit,
        Harm::Overwritten,
        Harm::Scattered,
        Harm::Cut,
        Harm::Empty,
        Harm::Deleted,
    ];
    for (turn, (name, harm)) in
        harms.into_iter().flat_map(|harm| [(LOG, harm), (STATE, harm)]).enumerate()
    {
        is_repaired(&mut trial, turn % 3, name, harm).await;
        // Or its disk would be suspect.
        fs::remove_dir_all(trial.config(turn % 3).data().join("repairs")).unwrap();
    }
    assert_eq!(trial.site.with_prometheus().await, pair);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_local_file_is_repaired_on_three_nodes() {
    let mut trial = Trial::start(Site::builder().nodes(3)).await;
    let node = trial.site.with_prometheus().await[0];
    for (name, harm) in LOCAL_FAULTS {
        is_repaired(&mut trial, node, name, harm).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_local_file_is_repaired_on_one_node_and_its_store_needs_a_backup() {
    let mut trial = Trial::start(Site::builder()).await;
    // Without the bundle, only the store knows which programs there are.
    trial.site.nodes[0].config.args = vec!["--allow-unsigned".into()];
    for (name, harm) in LOCAL_FAULTS {
        is_repaired(&mut trial, 0, name, harm).await;
    }
    let backup =
        trial.config(0).data().join("backups").join("watchkeep-main-20270101T030000.000Z.wkbackup");
    fs::create_dir_all(backup.parent().unwrap()).unwrap();
    let passphrase = crate::harness::write_private(
        &trial.site.dir().join("passphrase"),
        "correct horse battery\n",
    );
    trial
        .site
        .cli(&[
            "snapshot",
            "save",
            backup.to_str().unwrap(),
            "--passphrase-file",
            passphrase.to_str().unwrap(),
        ])
        .unwrap();
    trial.while_stopped(0, |config| damage::inflict(&config.data(), STATE, Harm::FlippedBit));
    assert!(!trial.site.nodes[0].ended().await.success());
    assert!(
        trial
            .config(0)
            .log()
            .contains(&format!("`watchkeep snapshot restore {} ", backup.display()))
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_contradicted_node_rejoins_and_a_suspect_disk_is_not_repaired() {
    let mut trial = Trial::start(Site::builder().nodes(3).timers("store_comparison=12")).await;
    trial.site.add_channel("spare").await;
    trial.site.on(2).get("/api/v1/channels/spare?consistency=strong").await.unwrap();
    trial.while_stopped(2, |config| damage::falsify(&config.data(), "channel/spare"));
    trial.is_repaired(2, STATE, "a wrong value with right checksums").await;
    is_repaired(&mut trial, 2, LOG, Harm::Empty).await;

    for words in ["further damage is not repaired", "its disk is suspect"] {
        trial.while_stopped(2, |config| damage::inflict(&config.data(), STATE, Harm::Cut));
        trial
            .site
            .get_until("/api/v1/status", |it| {
                it["faults"].to_string().contains(words)
                    && it["nodes"].as_array().unwrap().len() == 3
            })
            .await;
    }
    trial.site.put("projects/later", json!({})).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_node_keeps_its_files_and_programs_until_the_others_are_a_quorum() {
    let mut trial = Trial::start(Site::builder().nodes(3).real_timers()).await;
    let pair = trial.site.with_prometheus().await;
    let programs = trial.site.pids(pair[0], "prometheus");
    trial.site.kill(pair[1]);
    trial.site.kill(pair[0]);
    trial.while_stopped(pair[0], |config| damage::inflict(&config.data(), STATE, Harm::Cut));
    let survivor = trial.site.on(3 - pair[0] - pair[1]);
    survivor
        .get_until("/api/v1/status", |it| {
            it["faults"].to_string().contains("too few other nodes respond")
        })
        .await;
    assert_eq!(trial.site.pids(pair[0], "prometheus"), programs);
    assert!(!trial.config(pair[0]).data().join("repairs").exists());
    trial.site.restart(pair[1]);
    trial.is_repaired(pair[0], STATE, "state.redb: Cut, while another node is down").await;
}

async fn files_of_programs_are_replaced(n_nodes: usize) {
    let mut trial = Trial::start(Site::builder().nodes(n_nodes)).await;
    let node = trial.site.with_prometheus().await[0];
    let garble = |config: &NodeConfig, name: &str| {
        fs::write(config.data().join("components").join(name), [0xfe; 300]).unwrap()
    };
    for (name, subject) in [
        ("alertmanager/data/nflog", "alertmanager/nflog"),
        ("alertmanager/data/silences", "alertmanager/silences"),
        ("prometheus/data/chunks_head/000001", "prometheus"),
    ] {
        trial.while_stopped(node, |config| garble(config, name));
        trial.is_repaired(node, subject, name).await;
    }
    // These are made at each start, so there is nothing to report.
    let names = [
        "web.password",
        "local.token",
        "tls/component.pem",
        "../tls/node.pem",
        "../run/children.json",
    ];
    trial.while_stopped(node, |config| names.into_iter().for_each(|name| garble(config, name)));
    trial.change_canary();
    trial.until_whole(node).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_file_of_a_program_is_replaced_on_three_nodes() {
    files_of_programs_are_replaced(3).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_file_of_a_program_is_replaced_on_one_node() {
    files_of_programs_are_replaced(1).await;
}
