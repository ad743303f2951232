//! Machines that formed the cluster together: one loses its disk, and leaders are killed during a join.

use super::*;

/// Three machines that found a cluster.
async fn founded(net: &'static str) -> (Cluster, [Node; 3]) {
    let dir = home();
    let configs = NodeConfig::three(dir.path(), net).map(|mut config| {
        config.conf.push_str(FAST);
        config
    });
    let nodes = configs.map(NodeConfig::start);
    let admin = admin_token(&nodes.each_ref()).await;
    (Cluster { dir, net, admin }, nodes)
}

/// The formation token lets a listed address come back with an empty disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_founder_that_lost_its_disk_comes_back_with_the_formation_token() {
    let (cluster, [one, _two, three]) = founded("127.0.52").await;
    cluster.voters(&one, &[1, 2, 3]).await;
    cluster.put(&one, "before").await;
    let old = cluster.id(&one, 3).await;
    let config = three.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let back = config.start();
    cluster.refuses_with(&back, "it is replaced once it counts as dead").await;
    cluster.replaced(&one, 3, &old).await;
    cluster.voters(&one, &[1, 2, 3]).await;
    cluster.has(&back, "before").await;

    // Once revoked, it admits no one.
    let (status, _) = one
        .call(&cluster.admin, "DELETE", "/api/v1/join-tokens/formation", Value::Null)
        .await
        .unwrap();
    assert_eq!(status, 204);
    let config = back.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let refused = config.start();
    cluster.refuses_with(&refused, "unknown or revoked").await;
}

/// The current leader is killed with `kill -9` again and again while a machine joins.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_completes_although_leaders_are_killed() {
    let (cluster, [one, two, three]) = founded("127.0.55").await;
    cluster.put(&one, "before").await;
    let token = cluster.node_token(&one, "four.token", &[]);
    // Once it votes, the new node may be the leader, too.
    let mut nodes = [one, two, three, cluster.joiner(4, "n4", &[1, 2, 3], &token).start()];
    for pause in [100, 900, 1700, 2500] {
        let leader = cluster.leader(&nodes.each_ref()).await;
        tokio::time::sleep(Duration::from_millis(pause)).await;
        let doomed = &mut nodes[leader];
        kill_process(doomed.pid(), Signal::KILL).unwrap();
        doomed.ended().await;
        let config = doomed.config.clone();
        nodes[leader] = config.start();
    }
    cluster.voters(&nodes[0], &[1, 2, 3, 4]).await;
    cluster.put(&nodes[3], "after").await;
    for node in &nodes {
        cluster.has(node, "before").await;
        cluster.has(node, "after").await;
    }
}
