//! The dead man's switch, with real programs. If one stops, people are notified once within two minutes, and once
//! more when it works again. The heartbeat alert itself appears in no list.

use crate::harness::{
    node::TIMEOUT,
    processes::pids,
    program,
    site::{Site, builder::Builder, program::ALERTING},
    wait::eventually,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    io::Write as _,
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};
use watchkeep_model::heartbeat::ALERT;

/// The promised limit, with the real timers. They add up to 80 s; the rest is margin for a slow machine.
const NOTIFY_WITHIN: Duration = Duration::from_secs(120);
/// An alert that no route leads to a receiver.
const STANDING: &str = "Standing";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_program_that_stops_is_named_within_two_minutes_and_again_when_it_works() {
    // Detecting each program takes the full timers, so both run at once, each on its own site.
    tokio::join!(
        async {
            let site = start(Site::builder()).await;
            lists_every_alert_but_the_heartbeat(&site).await;
            explains_why_nobody_was_notified(&site);
            notifies_a_message_of_a_script_once(&site).await;
            detects_a_stop_of(&site, "prometheus").await;
        },
        async { detects_a_stop_of(&start(Site::builder().second()).await, "alertmanager").await },
    );
}

/// Processes that are stopped with SIGSTOP until this is dropped.
struct Paused(Vec<Pid>);

impl Paused {
    fn all(home: &Path, program: &str) -> Self {
        let found = pids(home, program).into_iter();
        let paused =
            Self(found.map(|pid| Pid::from_raw(pid.try_into().unwrap()).unwrap()).collect());
        assert!(!paused.0.is_empty(), "no {program} runs");
        paused.signal(Signal::STOP);
        paused
    }

    fn signal(&self, signal: Signal) {
        for pid in &self.0 {
            let _ = kill_process(*pid, signal);
        }
    }
}

impl Drop for Paused {
    fn drop(&mut self) {
        self.signal(Signal::CONT);
    }
}

/// Returns once a heartbeat has passed through the site.
async fn start(builder: Builder) -> Site {
    let site = builder.programs(ALERTING).real_timers().start().await;
    declare_receiver(&site).await;
    calls_outside_while_all_is_well(&site).await;
    site
}

async fn detects_a_stop_of(site: &Site, program: &str) {
    let began = Instant::now();
    let paused = Paused::all(&site.nodes[0].config.home, program);
    let expected = |what: &str| (what.to_owned(), program.to_owned());
    has_notified(site, &[expected("alert.firing")]).await;
    println!("{program} was missed after {:.0?}", began.elapsed());
    drop(paused);
    has_notified(site, &[expected("alert.firing"), expected("alert.resolved")]).await;
}

/// No route leads to this receiver, so whatever it gets is about alerting itself.
async fn declare_receiver(site: &Site) {
    site.put_secret("outside", &format!("{}/hook/outside", site.inbox.url())).await;
    let settings = json!({
        "outgoing": {"allow": [site.inbox.addr.to_string()]},
        "prometheus": {"evaluation_interval": "2s"},
        "alertmanager": {"default_receiver": null},
        "heartbeat": {"address_secret": "outside", "method": "post"},
    });
    site.change_settings(settings).await;
    site.add_receiver("people").await;
    site.put("projects/shop", json!({})).await;
    let rules = json!([{"alert": STANDING, "expr": "vector(1)"}]);
    site.put("rule-groups/standing", json!({"project": "shop", "rules": rules})).await;
}

/// The node calls the external address once a heartbeat has passed through every stage.
async fn calls_outside_while_all_is_well(site: &Site) {
    eventually("a call to the address outside", TIMEOUT, || async {
        let messages = site.inbox.messages(0);
        let is_present = messages.iter().any(|message| message.receiver == "outside");
        if is_present { Ok(()) } else { Err(format!("{messages:?}")) }
    })
    .await;
}

async fn lists_every_alert_but_the_heartbeat(site: &Site) {
    for list in ["alerts", "alert-history", "observed/rules"] {
        let path = format!("/api/v1/{list}");
        eventually("the alert in each list", TIMEOUT, || async {
            let (status, found) = site.call("GET", &path, Value::Null).await?;
            let found = found.to_string();
            assert!(!found.contains(ALERT), "{path}: {found}");
            let is_present = status == 200 && found.contains(STANDING);
            if is_present { Ok(()) } else { Err(format!("{path}: {status} {found}")) }
        })
        .await;
    }
}

fn explains_why_nobody_was_notified(site: &Site) {
    let mut command = Command::new(program());
    command.args(["alert", "why", &format!("alertname={STANDING}")]);
    command.env("WATCHKEEP_SERVER", site.nodes[0].config.url());
    let run = command.env("WATCHKEEP_TOKEN", &site.token).output().unwrap();
    let stdout = String::from_utf8_lossy(&run.stdout).into_owned();
    assert_eq!(run.status.code(), Some(3), "{stdout}{}", String::from_utf8_lossy(&run.stderr));
    let stages = ["raises this alert", "it was firing since", "! no policy, route or team leads"];
    let positions = stages.map(|stage| stdout.find(stage));
    assert!(positions.iter().all(Option::is_some) && positions.is_sorted(), "{stdout}");
}

async fn notifies_a_message_of_a_script_once(site: &Site) {
    site.add_receiver("scripts").await;
    for _ in 0..2 {
        let mut command = Command::new(program());
        command.args(["notify", "scripts", "Backup done", "--key", "monday"]);
        command.env("WATCHKEEP_SERVER", site.nodes[0].config.url());
        command.env("WATCHKEEP_TOKEN", &site.token);
        let mut run = command.stdin(Stdio::piped()).spawn().unwrap();
        run.stdin.take().unwrap().write_all(b"db-1: 12 GB\n").unwrap();
        assert!(run.wait().unwrap().success());
    }
    eventually("the message of a script", TIMEOUT, || async {
        let messages = site.inbox.messages(0);
        let notified: Vec<_> = messages.iter().filter(|it| it.receiver == "scripts").collect();
        let [message] = notified.as_slice() else { return Err(format!("{notified:?}")) };
        let alert = &message.body["data"]["alerts"][0];
        assert_eq!(alert["labels"]["alertname"], "Backup done", "{message:?}");
        assert_eq!(alert["annotations"]["summary"], "db-1: 12 GB");
        Ok(())
    })
    .await;
}

/// Waits until people got exactly these notifications, as (type, stage).
async fn has_notified(site: &Site, wanted: &[(String, String)]) {
    eventually(&format!("{:?}", wanted.last()), NOTIFY_WITHIN, || async {
        let messages = site.inbox.messages(0);
        let to_people = messages.iter().filter(|message| message.receiver == "people");
        let notified: Vec<_> = to_people
            .map(|message| {
                let stage = &message.body["data"]["alerts"][0]["labels"]["stage"];
                let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
                (text(&message.body["type"]), text(stage))
            })
            .collect();
        assert!(wanted.starts_with(&notified), "{messages:?}");
        if notified.len() == wanted.len() { Ok(()) } else { Err(format!("{notified:?}")) }
    })
    .await;
}
