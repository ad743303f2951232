//! The first example on each pack's page, taken from its text. The network has no route out, and the hosts that the
//! examples name are only declared; `scripts/packs` has the real servers.

use super::chat::Chat;
use crate::harness::{
    node::TIMEOUT,
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use std::collections::BTreeSet;
use watchkeep_pack::{FieldKind, Pack, built_in};
use watchkeep_peer::host::HostKey;

fn example(page: &str) -> &str {
    page.lines().find(|line| line.starts_with("watchkeep monitor ")).expect("a page has an example")
}

/// Files take the place of the prompts for passwords.
fn with_passwords(pack: &Pack) -> String {
    let prompted = pack.fields.iter().filter(|it| it.kind == FieldKind::Secret && !it.advanced);
    let flags = prompted.map(|it| {
        format!(" --secret-file {}={}", it.name, if it.optional { "empty" } else { "password" })
    });
    example(&pack.manual.en).to_owned() + &flags.collect::<String>()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_example_of_each_pack_gives_monitors_that_notify() {
    let site = Site::builder().programs(ALL_PROGRAMS).start_on_machines().await;
    let _chat = Chat::open(&site).await;
    let packs = built_in::all();
    let lists = packs
        .iter()
        .filter_map(|pack| example(&pack.manual.en).split_once("--host ")?.1.split(' ').next());
    let names: BTreeSet<&str> = lists.flat_map(|list| list.split(',')).collect();
    let host = |(name, n): (&str, u8)| {
        let agent = HostKey::mint().unwrap().id();
        format!(
            "---\n{{kind: host, name: {name}, spec: {{address: 10.0.0.{n}, agent: '{agent}'}}}}\n"
        )
    };
    site.apply(&names.into_iter().zip(11..).map(host).collect::<String>()).await;
    site.on_node(": >empty; echo example >password");

    for pack in packs {
        assert_eq!(example(&pack.manual.zh), example(&pack.manual.en));
        site.on_node(&with_passwords(pack));
    }
    // The line for Windows is run on the machine, and the other two only have alerts.
    let names = packs.iter().map(|it| it.name.as_str());
    let expected: BTreeSet<&str> =
        names.filter(|it| !["windows", "endpoint", "requests"].contains(it)).collect();
    eventually("a monitor of each pack", TIMEOUT, || async {
        let list = site.node.json(&site.programs, "monitor list")?;
        let notifying = list["items"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|it| it["notifies"].to_string().contains("ops"));
        let found: BTreeSet<&str> = notifying.filter_map(|it| it["pack"].as_str()).collect();
        if found == expected { Ok(()) } else { Err(format!("{:?} in {list}", &expected - &found)) }
    })
    .await;
}
