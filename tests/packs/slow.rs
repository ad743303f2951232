//! A server that is slow, too slow and silent, with the pack's own interval and timeout. It takes some minutes.

use crate::{case::Slow, down::Views, harness::wait::eventually, watch::Watch};
use serde_json::json;
use std::time::Duration;
use watchkeep_base::clock::now;

/// Three scrapes.
const TIMEOUT: Duration = Duration::from_mins(4);
const UNREADABLE: &str = "WatchkeepTargetUnreadable";

impl Watch<'_> {
    pub async fn slow_is_not_down(&self, slow: &Slow) {
        let name = &self.pack.name;
        let down = self.pack.monitor.alert.as_str();
        let on_node = |script: &str| self.site.on_node(script);
        self.script(&slow.busy);
        let [up, duration, unreadable] =
            ["up", "scrape_duration_seconds", "watchkeep_target_unreadable"]
                .map(|it| self.of_machine(it, ""));
        let query = format!("{duration} > 10 and {up} == 1 unless {unreadable}");
        eventually("a long scrape that succeeds", TIMEOUT, || async {
            if self.asks(&query).await?.is_empty() { Err(query.clone()) } else { Ok(()) }
        })
        .await;
        self.objects("rule-group").into_iter().for_each(|group| self.shorten(group));
        on_node(&format!(
            "watchkeep get rule-group watchkeep | sed '/alert: {UNREADABLE}/,/for:/s/for: 5m/for: 1s/' | watchkeep apply -f -"
        ));

        self.script(&slow.too_slow);
        self.has_messages(UNREADABLE, &["firing"]).await;
        let table = on_node(&format!("watchkeep monitor list --wide --project {name}"));
        assert!(table.contains("degraded") && table.contains("too slow to read"), "{table}");
        assert!(self.messages(down).is_empty(), "{name}: {:?}", self.chat.alerts());

        self.script(&slow.silent);
        self.has_messages(down, &["firing"]).await;
        assert_eq!(
            self.messages(UNREADABLE),
            ["firing"],
            "{name}: a dead device has not recovered"
        );

        self.script(&slow.undo);
        self.scrape_often();
        for alert in [down, UNREADABLE] {
            self.has_messages(alert, &["firing", "resolved"]).await;
        }
        println!("{name}: slow is quiet, too slow is a warning, and silent is down");
    }

    /// For devices, which a host polls.
    pub async fn a_dead_host_is_no_downtime(&self) {
        let name = self.pack.name.as_str();
        let down = self.pack.monitor.alert.as_str();
        let views = Views::once_up(self.site, self.pack).await;
        // The device and its exporter are scraped at different times, which the rule's `for` bridges.
        for mut group in self.objects("rule-group") {
            let rules = group["spec"]["rules"].as_array_mut().unwrap().iter_mut();
            rules.filter(|it| it["alert"] == down).for_each(|it| it["for"] = json!("10s"));
            let [name, labels, spec] = ["name", "labels", "spec"].map(|it| &group[it]);
            self.apply(
                &json!({"kind": "rule-group", "name": name, "labels": labels, "spec": spec}),
            );
        }
        let from = now();
        let messages = self.messages(down);
        self.site.plug(name, false);
        let query = format!(r#"max_over_time(up{{project="{name}",via!=""}}[30s]) == 0"#);
        eventually("half a minute of failed polls", TIMEOUT, || async {
            if self.asks(&query).await?.is_empty() { Err(query.clone()) } else { Ok(()) }
        })
        .await;
        self.site.plug(name, true);
        Views::once_up(self.site, self.pack).await;
        assert_eq!(self.messages(down), messages, "{name}");
        let report = views.availability(&from.to_string()).await;
        assert_eq!(report["down_seconds"], 0, "{name}: {report}");
        println!("{name}: a dead host is neither an alert nor downtime of its devices");
    }

    /// Replaces the pack's own timing, so that the other faults take seconds.
    pub fn scrape_often(&self) {
        for mut exporter in
            self.objects("exporter").into_iter().filter(|_| self.pack.monitor.scrape.is_some())
        {
            exporter["spec"]["labels"] = json!({"__scrape_interval__": "2s"});
            let [name, labels, spec] = ["name", "labels", "spec"].map(|it| &exporter[it]);
            self.apply(&json!({"kind": "exporter", "name": name, "labels": labels, "spec": spec}));
        }
    }

    async fn has_messages(&self, alert: &str, expected: &[&str]) {
        eventually(&format!("{expected:?} for {alert}"), TIMEOUT, || async {
            let all = self.messages(alert);
            if all == expected { Ok(()) } else { Err(format!("{all:?}")) }
        })
        .await;
    }
}
