//! The life of the programs on kernels that have no pidfd, or only a part of it.

use crate::harness::{
    kernel::Kernel,
    node::TIMEOUT,
    processes::pids,
    site::{Site, program::ALERTING},
    wait::eventually,
};

const KERNELS: [Kernel; 3] = [Kernel::Linux3_10, Kernel::Linux4_19, Kernel::Linux5_4];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn programs_are_started_restarted_adopted_and_stopped() {
    let builder = Site::builder().nodes(3).programs(ALERTING).fast_elections();
    let mut site = builder.start_with(|n, config| config.kernel = Some(KERNELS[n])).await;
    site.wait_until_ready(&[("prometheus", 2), ("alertmanager", 3)]).await;
    for n in 0..KERNELS.len() {
        let child = kill_and_await_successor(&site, n).await;
        let log = site.nodes[n].config.log();
        assert!(log.contains("ended by signal 9"), "{log}");

        site.kill(n);
        site.restart(n);
        eventually("the adoption", TIMEOUT, || async {
            let log = site.nodes[n].config.log();
            let is_adopted = |it: &str| it.contains("child adopted") && it.contains("alertmanager");
            if log.lines().any(is_adopted) { Ok(()) } else { Err(log) }
        })
        .await;
        assert_eq!(site.pids(n, "alertmanager"), child);
        kill_and_await_successor(&site, n).await;
    }
    for node in site.take_nodes::<3>() {
        assert_eq!(pids(&node.stop().home, ""), [0; 0]);
    }
}

async fn kill_and_await_successor(site: &Site, n: usize) -> Vec<u32> {
    let killed = site.pids(n, "alertmanager");
    site.kill_program(n, "alertmanager");
    eventually("a new Alertmanager", TIMEOUT, || async {
        site.nodes[n].config.program_json(9093, "/api/v2/status").await?;
        let running = site.pids(n, "alertmanager");
        if running.len() == 1 && running != killed {
            Ok(running)
        } else {
            Err(format!("{running:?}"))
        }
    })
    .await
}
