//! Containers of a real Docker and a real Podman: each fault is one firing and one resolved message, and nothing else is
//! notified. The waits of the rules are shortened. A script stands in for systemd; `systemd::containers` has the real one.

mod growth;
mod week;

use super::checks::DECLARED;
use crate::harness::{
    machine::{Machine, Running, runtime_on},
    needs,
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALL_PROGRAMS},
    wait::{always, eventually},
};
use std::{collections::BTreeMap, fs, time::Duration};
use watchkeep_demo::inbox::Inbox;

/// Ends at SIGTERM, as most services do.
const SERVICE: &str = "bb sh -c 'trap \"exit 143\" TERM; sleep 9999 & wait'";
const CGROUP: &str = "watchkeep-test";

#[test]
fn docker_containers_that_fail_are_notified_and_no_others() {
    story("docker");
}

#[test]
fn podman_containers_that_fail_are_notified_and_no_others() {
    story("podman");
}

struct Engine<'s> {
    site: &'s MachineSite,
    host: Machine,
    chat: Inbox,
    name: &'static str,
    daemon: Running,
}

fn story(name: &'static str) {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let site = runtime.block_on(
        Site::builder()
            .programs(ALL_PROGRAMS)
            .real_timers()
            .timers("lookback=20")
            .intervals(2, 2)
            .start_on_machines(),
    );
    let services = runtime_on(&site.node);
    let chat = runtime.block_on(services.spawn(Inbox::start("127.0.0.1:0".parse().unwrap())));
    runtime.block_on(async {
        let engine = Engine::start(&site, chat.unwrap().unwrap(), name).await;
        engine.monitor().await;
        engine.faults_fire_and_resolve().await;
        if name == "docker" {
            engine.a_failed_deployment_fires_and_the_next_resolves().await;
        }
    });
}

impl<'s> Engine<'s> {
    async fn start(site: &'s MachineSite, chat: Inbox, name: &'static str) -> Self {
        let programs = needs::path("WATCHKEEP_TEST_ENGINES", "Docker and Podman");
        let host = site.host("dock1", "10.0.0.11");
        fs::write(host.home.join("start.sh"), include_str!("../../data/engines/start.sh")).unwrap();
        let line = format!(
            "unshare -m -p -C -f --mount-proc --kill-child sh start.sh {name} {}",
            programs.display()
        );
        let daemon = host.start(&site.programs, &line);
        eventually("the engine", TIMEOUT, || async {
            let is_ready = host
                .run(&site.programs, "test -e /run/engine.ready -a -S /run/engine.sock")
                .status
                .success();
            if is_ready { Ok(()) } else { Err(host.log()) }
        })
        .await;
        Self { site, host, chat, name, daemon }
    }

    /// Runs a script in the engine's namespaces, in which `e` is its command line and `run` starts a container.
    fn try_script(&self, script: &str) -> std::process::Output {
        let name = self.name;
        let functions = format!(
            "set -e; export PATH=/usr/sbin:/usr/bin DOCKER_HOST=unix:///run/engine.sock
             e() {{ {name} \"$@\"; }}; run() {{ e run --network none --cgroup-parent /{CGROUP} \"$@\"; }}"
        );
        fs::write(self.host.home.join("script"), format!("{functions}\n{script}")).unwrap();
        let init = format!("$(pgrep -P {})", self.daemon.id());
        self.host.run(
            &self.site.programs,
            &format!("nsenter -t {init} -m -p -C sh -c \"$(cat script)\""),
        )
    }

    #[track_caller]
    fn script(&self, script: &str) {
        let output = self.try_script(script);
        assert!(output.status.success(), "{script}\n{output:?}");
    }

    async fn monitor(&self) {
        self.script(&format!(
            "run --name before -l com.docker.compose.oneoff=False bb false || true
             for name in killed stopped replaced recreated stuck; do run -d --name $name {SERVICE}; done
             run -d --name web --restart always {SERVICE}"
        ));
        fs::write(
            self.site.node.home.join("site.yaml"),
            DECLARED.replace("@CHAT@", &self.chat.addr.to_string()),
        )
        .unwrap();
        let check = "containers = '/run/engine.sock'\nmust_run = ['needed']\ninterval = '1s'\ntimeout = '20s'\n";
        fs::write(self.host.home.join("check"), check).unwrap();
        self.site.run(&self.host, "install -D -m 600 check /etc/watchkeep/checks/containers.toml");
        self.site.on_node(
            r"set -e; watchkeep apply -f site.yaml; watchkeep host add --ssh root@dock1; watchkeep monitor containers --host dock1
              for group in containers containers-unreadable; do
                watchkeep get rule-group $group | sed 's/for: [23]m/for: 15s/; s/\[5m\]/[30s]/' | watchkeep apply -f -
              done",
        );
        self.notified("needed", "has stopped", &["firing"]).await;
    }

    async fn faults_fire_and_resolve(&self) {
        // Docker forgets the stop before the agent's next read.
        self.script(match self.name {
            "docker" => "e stop stopped; curl -sf -X POST --unix-socket /run/engine.sock 'http://localhost/images/bb/tag?repo=busy&tag=[1-300]'",
            _ => "e stop stopped",
        });
        self.script(&format!(
            "run --name once bb false || true; run --rm bb false || true
             for round in 1 2 3 4 5; do e rm -f recreated; run -d --name recreated {SERVICE}; done
             kill -9 $(e inspect -f '{{{{.State.Pid}}}}' killed)
             e rm -f web; run -d --name web --restart always bb /bin/missing || true
             e rm -f replaced; run -d --name replaced bb /bin/missing || true
             echo failed >/run/unit.db.service; run --rm --name unit -l PODMAN_SYSTEMD_UNIT=db.service bb sh -c 'exit 4' || true
             for round in 1 2 3 4 5 6 7 8; do run --rm --name loop bb sh -c 'sleep 1; exit 3' || true; done"
        ));
        // Podman reads the figures without the container's monitor.
        let stuck = "pkill -SIGNAL -f \"^[^ ]*containerd-shim.*$(e inspect -f '{{.Id}}' stuck)\"";
        let mut faults = vec![
            ("needed", "has stopped"),
            ("killed", "has stopped (exit code 137)"),
            ("web", "has stopped"),
            ("replaced", "has stopped"),
            ("unit", "has stopped (exit code 4)"),
        ];
        if self.name == "docker" {
            self.script(&stuck.replace("SIGNAL", "STOP"));
            faults.push(("stuck", "is stuck or damaged"));
        }
        for (name, text) in &faults {
            self.notified(name, text, &["firing"]).await;
        }
        self.notified("loop", "keeps restarting (exit code 3)", &["firing", "resolved"]).await;
        self.a_mistake_in_the_file_ends_no_alert().await;

        self.site.run(&self.host, "systemctl restart watchkeep-agent");
        if self.name == "docker" {
            self.script(&stuck.replace("SIGNAL", "CONT"));
        }
        self.script(&format!(
            "e start killed; e rm -f web replaced; rm /run/unit.db.service
             for name in web needed; do run -d --name $name {SERVICE}; done"
        ));
        for (name, text) in &faults {
            self.notified(name, text, &["firing", "resolved"]).await;
        }
        let ends = ["killed", "replaced"].map(|name| self.messages()[name][1][2].clone());
        assert_eq!(ends, ["recovered", "gone"]);
        assert_eq!(self.messages().len(), faults.len() + 2, "{:#?}", self.messages());
        let figures = self.site.node.prometheus_query("container_memory_working_set_bytes > 0");
        assert!(figures.contains("recreated"), "{figures}");
    }

    async fn a_mistake_in_the_file_ends_no_alert(&self) {
        let file = "/etc/watchkeep/checks/containers.toml";
        self.site.run(&self.host, &format!("echo mistake >>{file}"));
        self.notified("", "are not read", &["firing"]).await;
        let before = self.messages();
        always(
            "no message, beyond the wait for a lost series",
            Duration::from_secs(25),
            || async {
                let now = self.messages();
                if now == before { Ok(()) } else { Err(format!("{now:#?}")) }
            },
        )
        .await;
        self.site.run(&self.host, &format!("sed -i /mistake/d {file}"));
        self.notified("", "are not read", &["firing", "resolved"]).await;
    }

    async fn a_failed_deployment_fires_and_the_next_resolves(&self) {
        let deploy = |command: &str| {
            let file = format!(
                "{{version: '2.4', services: {{api: {{image: bb, network_mode: none, cgroup_parent: /{CGROUP}, \
                 container_name: api, restart: always, stop_grace_period: 1s, command: [{command}]}}}}}}"
            );
            self.try_script(&format!("mkdir -p /tmp/shop; cd /tmp/shop; echo \"{file}\" >docker-compose.yml; docker-compose up -d"))
        };
        let n_earlier = self.messages().len();
        for command in ["sleep, '9998'", "sleep, '9999'"] {
            let output = deploy(command);
            assert!(output.status.success(), "{output:?}");
        }
        self.script("cd /tmp/shop; docker-compose run -T api false || true");
        assert!(!deploy("/bin/missing").status.success());
        self.notified("api", "has stopped (exit code 127)", &["firing"]).await;
        assert!(deploy("sleep, '9999'").status.success());
        self.notified("api", "has stopped", &["firing", "resolved"]).await;
        assert_eq!(self.messages().len(), n_earlier + 1, "{:#?}", self.messages());
    }

    /// Status, summary and end reason of each message, by container.
    fn messages(&self) -> BTreeMap<String, Vec<[String; 3]>> {
        let mut by_name: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for message in self.chat.messages(0) {
            for alert in message.body["data"]["alerts"].as_array().into_iter().flatten() {
                let text = |path| {
                    alert.pointer(path).and_then(|it| it.as_str()).unwrap_or_default().to_owned()
                };
                if text("/labels/job") == "agent_containers" {
                    by_name
                        .entry(text("/labels/name"))
                        .or_default()
                        .push(["/status", "/annotations/summary", "/endReason"].map(text));
                }
            }
        }
        by_name
    }

    async fn notified(&self, name: &str, text: &str, states: &[&str]) {
        eventually(&format!("{states:?} for {name}"), TIMEOUT, || async {
            let all = self.messages();
            let is_expected = |own: &Vec<[String; 3]>| {
                own.iter().map(|it| &it[0]).eq(states) && own[0][1].contains(text)
            };
            if all.get(name).is_some_and(is_expected) { Ok(()) } else { Err(format!("{all:#?}")) }
        })
        .await;
    }
}

impl Drop for Engine<'_> {
    fn drop(&mut self) {
        self.try_script(
            "pkill -CONT containerd-shim || true; e rm -f $(e ps -aq); pkill conmon || true",
        );
        // A control group can be removed only when its last process has ended.
        self.try_script(&format!(
            "timeout 30 sh -c 'while pgrep -x conmon; do sleep 0.1; done' || true
             find /sys/fs/cgroup -depth -type d -path '*/{CGROUP}*' -exec rmdir {{}} +"
        ));
        self.daemon.kill();
    }
}
