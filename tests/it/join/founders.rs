//! Machines that formed the cluster together: one loses its disk, and leaders are killed during a join.

use super::*;

/// The formation token lets a listed address come back with an empty disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_founder_that_lost_its_disk_comes_back_with_the_formation_token() {
    let mut site = Site::builder().nodes(3).fast_elections().start().await;
    let [one, _two, three] = site.take_nodes();
    wait_for_voters(&site, &one, &[1, 2, 3]).await;
    put_department(&site, &one, "before").await;
    let old = member_id(&site, &one, 3).await;
    let config = three.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let back = config.start();
    refuses_with(&site, &back, "it is replaced once it counts as dead").await;
    wait_until_replaced(&site, &one, 3, &old).await;
    wait_for_voters(&site, &one, &[1, 2, 3]).await;
    has_department(&site, &back, "before").await;

    // Once revoked, it admits no one.
    let (status, _) = one
        .call(&site.token, "DELETE", "/api/v1/join-tokens/formation", Value::Null)
        .await
        .unwrap();
    assert_eq!(status, 204);
    let config = back.stop();
    fs::remove_dir_all(config.data()).unwrap();
    let refused = config.start();
    refuses_with(&site, &refused, "unknown or revoked").await;
}

/// The current leader is killed with `kill -9` again and again while a machine joins.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_completes_although_leaders_are_killed() {
    let mut site = Site::builder().nodes(3).fast_elections().start().await;
    let [one, two, three] = site.take_nodes();
    put_department(&site, &one, "before").await;
    let token = node_token(&site, &one, "four.token", &[]);
    // Once it votes, the new node may be the leader, too.
    let mut nodes = [one, two, three, joiner(&site, 4, "n4", &[1, 2, 3], &token).start()];
    for pause in [100, 900, 1700, 2500] {
        let leader = find_leader(&site, &nodes.each_ref()).await;
        tokio::time::sleep(Duration::from_millis(pause)).await;
        let doomed = &mut nodes[leader];
        kill_process(doomed.pid(), Signal::KILL).unwrap();
        doomed.ended().await;
        let config = doomed.config.clone();
        nodes[leader] = config.start();
    }
    wait_for_voters(&site, &nodes[0], &[1, 2, 3, 4]).await;
    put_department(&site, &nodes[3], "after").await;
    for node in &nodes {
        has_department(&site, node, "before").await;
        has_department(&site, node, "after").await;
    }
}
