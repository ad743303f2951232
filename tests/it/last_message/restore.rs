//! A backup holds an acknowledged alert, whose outage is long over when the backup is restored.

use crate::harness::{
    app::{App, TEAM, declare},
    site::{Site, program::ALERTING},
    write_private,
};
use std::fs;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_fires_after_a_restore_is_new() {
    let mut site = Site::builder().programs(ALERTING).start().await;
    let app = App::start("shop").await;
    declare(&site, &[&app]).await;
    app.fire().await;
    // A delivery that has no receipt in the backup would be sent again.
    app.wait_for_receipt(&site).await;
    app.acknowledge(&site).await;
    let paths = [
        site.dir().join("cluster.wkbackup"),
        write_private(&site.dir().join("passphrase"), "correct horse battery"),
        site.nodes[0].config.home.join("secret.key"),
    ];
    let [backup, passphrase, key] = paths.each_ref().map(|it| it.to_str().unwrap());
    site.cli(&["snapshot", "save", backup, "--passphrase-file", passphrase]).unwrap();
    app.mend();
    app.expect(TEAM, &["firing 1", "recovered 1"]).await;

    let mut config = site.nodes.remove(0).stop();
    fs::remove_dir_all(config.data()).unwrap();
    app.fail();
    config
        .cli(&["snapshot", "restore", backup, "--passphrase-file", passphrase, "--key-file", key])
        .unwrap();
    config.add_unpacked_programs();
    site.nodes.push(config.start());

    app.expect(TEAM, &["firing 1", "recovered 1", "replaced 1", "firing 2"]).await;
    app.wait_for_alert(&site, |it| it["state"] == "firing" && it["acknowledged"].is_null()).await;
    app.mend();
    app.expect(TEAM, &["firing 1", "recovered 1", "replaced 1", "firing 2", "recovered 2"]).await;
}
