//! The clocks of a whole site jump, which it cannot tell from a long shutdown.

use crate::{
    harness::{
        clock::{self, DAY_S},
        node::TIMEOUT,
        site::{Site, program::ALERTING},
        wait::eventually,
    },
    story::agent::{self, Agent},
};
use serde_json::json;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_year_later_a_host_renews_its_certificate_and_an_admin_confirms_the_clock() {
    const YEAR_S: i32 = 365 * DAY_S;
    let site = Site::builder().programs(ALERTING).intervals(2, 2).start().await;
    site.add_receiver("admins").await;
    site.change_settings(json!({"alertmanager": {"default_receiver": "admins"}})).await;
    let token = site.cli(&["token", "new", "--role", "host"]).unwrap();
    let mut host = Agent::enrol(site.dir(), 0, token.as_bytes());
    let is_scraped = format!(r#"count(up{{instance="{}"}} == 1)"#, agent::name(0));
    site.wait_for_series(&is_scraped, 1).await;
    host.stop().await;

    clock::shift_node(&site.nodes[0], YEAR_S);
    let status = || String::from_utf8(site.nodes[0].config.run(&["status"]).stdout).unwrap();
    let names = async |text: &str| Some(status()).filter(|it| it.contains(text)).ok_or_else(status);
    eventually("the jump to be named", TIMEOUT, || names("WK-3210")).await;
    host.start();
    // A process can be shifted only after its last `exec`.
    eventually("the agent to listen", TIMEOUT, || async {
        tokio::net::TcpStream::connect(format!("{}.11:8422", crate::harness::network::NET))
            .await
            .map_err(|it| it.to_string())
    })
    .await;
    clock::shift(host.pid(), YEAR_S);
    eventually("the notice", TIMEOUT, || async {
        let alerts = json!(site.notified_alerts()).to_string();
        if alerts.contains("renewed its certificate late") { Ok(()) } else { Err(alerts) }
    })
    .await;
    super::prometheus::has_result(&site.nodes[0].config, &is_scraped).await;
    assert!(site.cli(&["audit", "--output", "json"]).unwrap().contains("renewed a certificate"));

    let confirm = |at_ms| site.cli(&["members", "confirm-clock", &UnixMs(at_ms).to_string()[..10]]);
    assert!(confirm(now_unix_ms()).is_err());
    confirm(now_unix_ms() + u64::from(YEAR_S.unsigned_abs()) * 1_000).unwrap();
    eventually("the site to be whole", TIMEOUT, || names("is healthy")).await;
}
