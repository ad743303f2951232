//! A week on one host with a Compose stack, in minutes: deployments, rotations, a reboot, faults, a maintenance and the
//! retirement. The inbox gets one firing and one recovery for each fault, and nothing else.

use super::{CGROUP, DECLARED, Engine};
use crate::harness::{
    machine::runtime_on,
    needs,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use std::{fs, time::Duration};
use watchkeep_demo::inbox::Inbox;

/// The alert of each fault, and a part of its summary.
const FAULTS: [(&str, &str); 10] = [
    ("ContainerStopped", "shop_worker_1 on dock1 has stopped: it did not come back"),
    (
        "ContainerStopped",
        "shop_report_1 on dock1 has stopped (exit code 137): killed at its memory limit",
    ),
    ("ContainerUnhealthy", "shop_web_1"),
    ("PostgresDown", "dock1"),
    ("CheckCritical", "FATAL in the file"),
    ("CheckCritical", "FATAL in the container"),
    ("CheckUnknown", "audit.log: there is no such file"),
    ("HostDiskFull", "/var/lib/docker/volumes"),
    ("JobFailed", "backup"),
    ("JobLate", "sync"),
];
const LIFE_CYCLE: [&str; 2] = ["firing", "recovered"];

/// Longer than a group's interval.
const DELIVERY: Duration = Duration::from_secs(12);
/// The shortened `for` of the rules, which a deployment has to beat.
const RULE_WAIT: Duration = Duration::from_secs(40);

const FILES: &str = r#"set -e
truncate -s 24M disk; mkfs.ext4 -q -m 0 disk
mkdir -p /var/lib/docker/volumes /var/lib/shop; mount -o loop disk /var/lib/docker/volumes
echo 'FATAL a week ago' >/var/lib/shop/app.log; touch /var/lib/shop/audit.log
check() { printf '%s\npattern = "FATAL"\nhold = "25s"\ninterval = "2s"\n' "$2" >/etc/watchkeep/checks/$1.toml; }
check app 'log = "/var/lib/shop/app.log"'
check audit 'log = "/var/lib/shop/audit.log"'
check web 'container_log = "shop-web"'
printf '\ninterval = "3s"\n' >>/etc/watchkeep/checks/containers.toml"#;

const JOBS: &str = "
{kind: job, name: backup, spec: {project: default, schedule: 1d, host: dock1}}
---
{kind: job, name: sync, spec: {project: default, schedule: 5s, grace: 30s, host: dock1}}";

const CRON: &str = "setsid sh -c 'while sleep 3; do [ -e paused ] || watchkeep run --job sync -- true; done' >/dev/null 2>&1 &";

#[test]
fn the_inbox_of_a_week_holds_exactly_the_wanted_messages() {
    ["logrotate", "mkfs.ext4"].into_iter().for_each(needs::installed);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let site = runtime.block_on(
        Site::builder().programs(ALERTING).timers("services_found=2").start_on_machines(),
    );
    let services = runtime_on(&site.node);
    let chat = runtime.block_on(services.spawn(Inbox::start("127.0.0.1:0".parse().unwrap())));
    runtime.block_on(async {
        let week = Week(Engine::start(&site, chat.unwrap().unwrap(), "docker").await);
        week.monitor_services().await;
        week.monitor_logs_and_jobs().await;
        week.shorten_rules().await;
        week.deploy(2).await;
        week.rotate("create");
        week.run_a_one_shot_application().await;
        week.stays_at(&[], RULE_WAIT + DELIVERY).await;
        week.reboot();
        week.cause_faults().await;
        week.repair().await;
        week.rotate("create");
        week.maintain().await;
        week.retire().await;
    });
}

struct Week<'s>(Engine<'s>);

impl Week<'_> {
    async fn monitor_services(&self) {
        let Engine { site, chat, .. } = &self.0;
        let declared = DECLARED.replace("@CHAT@", &chat.addr.to_string());
        site.apply(&declared.replace(
            "1s, scrape_timeout: 1s, evaluation_interval: 1s",
            "5s, scrape_timeout: 5s, evaluation_interval: 2s",
        ))
        .await;
        self.0.script(include_str!("../../../data/engines/shop.sh"));
        site.on_node("watchkeep host add --ssh root@dock1");
        self.on_host("watchkeep agent allow-containers --socket /run/engine.sock");
        self.in_shop(r#"sh sql "CREATE USER exporter WITH PASSWORD 'correct-horse'; GRANT pg_monitor TO exporter""#);
        eventually("the offers", TIMEOUT, || async {
            let found = site.host_status("dock1")?["observed"]["found"].to_string();
            let has_all = ["containers", "shop-db", "shop-cache", "shop-proxy"]
                .iter()
                .all(|it| found.contains(it));
            if has_all { Ok(()) } else { Err(found) }
        })
        .await;
        site.on_node("umask 077; printf correct-horse >password; watchkeep monitor found --host dock1 --secret-file shop-db=password");
    }

    async fn monitor_logs_and_jobs(&self) {
        let site = self.0.site;
        self.on_host(FILES);
        site.on_node(
            "set -e; watchkeep monitor job --name backup
             for check in app audit web; do watchkeep monitor check --host dock1 --set check=$check; done",
        );
        site.apply(JOBS).await;
        site.on_node(CRON);
        self.all_services_are_up().await;
    }

    /// A match in a log fires at once, so that a repeated line would show. The machines share a kernel, so the node
    /// sees the host's kills, too.
    async fn shorten_rules(&self) {
        let seconds = RULE_WAIT.as_secs();
        for group in ["node", "containers", "check", "postgres", "redis", "nginx", "application"] {
            self.0
                .site
                .until_it_succeeds(&format!("watchkeep get rule-group {group} >rules.yaml"))
                .await;
            let file = self.0.site.node.home.join("rules.yaml");
            let mut rules = fs::read_to_string(file)
                .unwrap()
                .replace("watchkeep_limit_kills", r#"watchkeep_limit_kills{instance="dock1"}"#);
            if group == "check" {
                rules = rules.replace("for: 1m", "for: 0s");
            }
            for wait in ["for: 1m", "for: 2m", "for: 3m"] {
                rules = rules.replace(wait, &format!("for: {seconds}s"));
            }
            self.0.site.apply(&rules).await;
        }
    }

    /// Every container is replaced, and gets another address.
    async fn deploy(&self, subnet: u8) {
        self.in_shop(&format!(
            "docker-compose down; echo SUBNET={subnet} >.env; echo shop_release {subnet} >metrics; docker-compose up -d"
        ));
        self.has_series(&format!("shop_release == {subnet}")).await;
        self.all_services_are_up().await;
    }

    async fn run_a_one_shot_application(&self) {
        let nginx = "nginx -e stderr -c /shop/nginx.conf";
        self.in_shop(&format!(
            "e run -d --name import --network shop_default --cgroup-parent /{CGROUP} --user nobody \
               -v /usr:/usr:ro -v /tmp/shop:/shop --tmpfs /var/lib/nginx:uid=65534 \
               -l prometheus.io/scrape=true -l prometheus.io/port=8000 bb {nginx}"
        ));
        self.has_series(r#"watchkeep_check_up{container="import"} == 1"#).await;
        self.in_shop("kill -QUIT $(docker inspect -f '{{.State.Pid}}' import); docker wait import");
    }

    fn rotate(&self, method: &str) {
        let conf = format!("/var/lib/shop/app.log {{\nrotate 3\ncompress\n{method}\n}}\n");
        fs::write(self.0.host.home.join("rotate"), conf).unwrap();
        self.on_host("logrotate -f -s state rotate");
    }

    /// Of the two services without a restart policy, the worker is forgotten.
    fn reboot(&self) {
        self.0.site.power_off(&self.0.host);
        self.in_shop(
            r#"pid=$(cat /run/docker.pid); kill $pid
               timeout 60 sh -c "while kill -0 $pid || ! sh sql 'SELECT 1'; do sleep 0.5; done"
               docker start shop_report_1"#,
        );
        self.on_host("systemctl restart watchkeep-agent");
    }

    async fn cause_faults(&self) {
        self.0.site.on_node("touch paused; ! watchkeep run --job backup -- false");
        self.on_host(
            "echo 'FATAL in the file' >>/var/lib/shop/app.log; rm /var/lib/shop/audit.log",
        );
        self.rotate("copytruncate");
        self.on_host("! cat /dev/zero >/var/lib/docker/volumes/full");
        self.in_shop(
            r#"touch leak.report; rm healthy
               docker exec shop_web_1 sh -c 'echo FATAL in the container >/proc/1/fd/2'
               sh sql 'ALTER USER exporter NOLOGIN'
               sh sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'exporter'""#,
        );
        eventually("each fault to fire", TIMEOUT, || async {
            self.each_fault(|it| !it.is_empty())
        })
        .await;
        self.in_shop("docker restart shop_web_1 shop_report_1");
        always("that a restart heals nothing", 2 * DELIVERY, || async {
            let end = self.inbox().into_iter().find(|it| it.starts_with("recovered Container"));
            end.map_or(Ok(()), Err)
        })
        .await;
    }

    async fn repair(&self) {
        self.0.site.on_node("rm paused; watchkeep run --job backup -- true");
        self.on_host("touch /var/lib/shop/audit.log; rm /var/lib/docker/volumes/full");
        self.in_shop("rm leak.report; touch healthy; sh sql 'ALTER USER exporter LOGIN'; docker-compose up -d");
        eventually("each fault to end", TIMEOUT, || async { self.each_fault(|it| it.len() == 2) })
            .await;
    }

    async fn maintain(&self) {
        let alerts =
            r#"ALERTS{alertstate="firing",alertname=~"JobLate|RedisDown|ContainerStopped"}"#;
        self.0
            .site
            .on_node("watchkeep maintenance start dock1 --for 30m --name upgrade && touch paused");
        self.in_shop("docker-compose stop cache");
        self.has_series(&format!("count({alerts}) == 2")).await;
        self.stays_at(&LIFE_CYCLE, DELIVERY).await;
        // The stopped service is one alert.
        self.has_series(r#"absent(ALERTS{alertname="ContainerStopped"})"#).await;
        self.0.site.on_node("rm paused");
        self.deploy(3).await;
        self.has_series(&format!("absent({alerts})")).await;
        self.stays_at(&LIFE_CYCLE, DELIVERY).await;
        self.0.site.on_node("watchkeep maintenance end upgrade");
    }

    async fn retire(&self) {
        self.0.site.on_node("watchkeep host retire dock1 --yes && touch paused");
        self.0.site.power_off(&self.0.host);
        self.stays_at(&LIFE_CYCLE, RULE_WAIT + DELIVERY).await;
    }

    #[track_caller]
    fn on_host(&self, script: &str) {
        self.0.site.run(&self.0.host, script);
    }

    #[track_caller]
    fn in_shop(&self, script: &str) {
        self.0.script(&format!("cd /tmp/shop; {script}"));
    }

    async fn all_services_are_up(&self) {
        // The last are the engine, the application and three logs.
        for query in
            ["pg_up == 1", "redis_up == 1", "nginx_up == 1", "sum(watchkeep_check_up) == 5"]
        {
            self.has_series(query).await;
        }
    }

    async fn has_series(&self, query: &str) {
        eventually(query, TIMEOUT, || async {
            let response = self.0.site.node.prometheus_query(query);
            if response.contains(r#""value""#) { Ok(()) } else { Err(response) }
        })
        .await;
    }

    /// A line for each alert of each message: `firing` or the reason of its end, its name, and its summary.
    fn inbox(&self) -> Vec<String> {
        let messages = self.0.chat.messages(0);
        let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
        let lines = alerts.map(|alert| {
            let state = alert["endReason"].as_str().or(alert["status"].as_str());
            [state, alert["labels"]["alertname"].as_str(), alert["annotations"]["summary"].as_str()]
                .map(Option::unwrap_or_default)
                .join(" ")
        });
        lines.collect()
    }

    /// Tests the states that were notified for each fault. Panics at an unwanted message.
    fn each_fault(&self, is_expected: impl Fn(&[&str]) -> bool) -> Result<(), String> {
        let inbox = self.inbox();
        let mut states = vec![Vec::new(); FAULTS.len()];
        for line in &inbox {
            let fault =
                FAULTS.iter().position(|(alert, text)| line.contains(alert) && line.contains(text));
            let own = &mut states[fault.unwrap_or_else(|| panic!("unwanted: {line}"))];
            own.push(line.split(' ').next().unwrap());
            assert!(LIFE_CYCLE.as_slice().starts_with(own), "unwanted: {line}");
        }
        let other = FAULTS.iter().zip(&states).find(|(_, own)| !is_expected(own.as_slice()));
        other.map_or(Ok(()), |it| Err(format!("{it:?}")))
    }

    async fn stays_at(&self, states: &[&str], span: Duration) {
        always("no further message", span, || async { self.each_fault(|it| it == states) }).await;
    }
}

impl Drop for Week<'_> {
    fn drop(&mut self) {
        eprintln!("The week's inbox:\n{}", self.inbox().join("\n"));
    }
}
