//! Machines that formed the cluster together: one loses its disk, and those who lead are killed.

use super::*;

/// Three machines that found a cluster.
async fn founded(net: &'static str) -> (Story, [Node; 3]) {
    let dir = home();
    let configs = NodeConfig::three(dir.path(), net).map(|mut config| {
        config.conf.push_str(FAST);
        config
    });
    let nodes = configs.map(NodeConfig::start);
    let admin = admin_token(&nodes.each_ref()).await;
    (Story { dir, net, admin }, nodes)
}

/// The formation token is good for coming back with an empty disk, for the listed addresses.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_founder_that_lost_its_disk_comes_back_with_the_formation_token() {
    let (story, [one, _two, three]) = founded("127.0.52").await;
    story.voters(&one, &[1, 2, 3]).await;
    story.put(&one, "before").await;
    let old = story.id(&one, 3).await;
    let config = three.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let back = config.start();
    story.says(&back, "it is replaced once it counts as dead").await;
    story.replaced(&one, 3, &old).await;
    story.voters(&one, &[1, 2, 3]).await;
    story.has(&back, "before").await;

    // Revoked, it lets nobody in any more.
    let (status, _) = one
        .call(&story.admin, "DELETE", "/api/v1/join-tokens/formation", Value::Null)
        .await
        .unwrap();
    assert_eq!(status, 204);
    let config = back.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let refused = config.start();
    story.says(&refused, "unknown or revoked").await;
}

/// Whoever leads dies with `kill -9` again and again while a machine joins.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leaders_killed_while_a_machine_joins_change_nothing_about_its_end() {
    let (story, [one, two, three]) = founded("127.0.55").await;
    story.put(&one, "before").await;
    let token = story.node_token(&one, "four.token", &[]);
    // Once it votes, the new node may be the leader, too.
    let mut nodes = [one, two, three, story.joiner(4, "n4", &[1, 2, 3], &token).start()];
    for pause in [100, 900, 1700, 2500] {
        let leader = story.leader(&nodes.each_ref()).await;
        tokio::time::sleep(Duration::from_millis(pause)).await;
        let doomed = &mut nodes[leader];
        kill_process(doomed.pid(), Signal::KILL).unwrap();
        doomed.ended().await;
        let config = doomed.config.clone();
        nodes[leader] = config.start();
    }
    story.voters(&nodes[0], &[1, 2, 3, 4]).await;
    story.put(&nodes[3], "after").await;
    for node in &nodes {
        story.has(node, "before").await;
        story.has(node, "after").await;
    }
}
