//! The scenarios in which nodes are killed.

use super::*;
use crate::harness::demo::kill;
use std::{
    fs,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

const MANUAL_EDIT: &str = "\n# edited on the machine\n";
const RECORD: &str = "declared:after_kill";

fn config_file(pid: u32) -> String {
    let line = fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap();
    let file = line.split('\0').find_map(|word| word.strip_prefix("--config.file="));
    file.unwrap_or_else(|| panic!("no configuration in {line:?}")).to_owned()
}

impl Promises {
    pub(super) async fn a_killed_control_plane_leaves_its_programs_and_finds_them_again(&self) {
        let n = self.prometheus_node().await;
        let before = self.demo.processes(n, "prometheus");
        let alertmanagers = self.demo.processes(n, "alertmanager");
        assert!(!before.is_empty() && !alertmanagers.is_empty());
        let config = config_file(before[0]);
        fs::write(&config, fs::read_to_string(&config).unwrap() + MANUAL_EDIT).unwrap();
        tokio::join!(self.kill_and_await_return(n), self.declare_rule((n + 1) % 3));
        eventually("the rule that was declared meanwhile, and no manual edit", TIMEOUT, || async {
            let url = format!("http://127.0.0.{}:9090/api/v1/rules?type=record", n + 1);
            let response =
                self.demo.program_get(n + 1, &url).send().await.map_err(|e| e.to_string())?;
            let rules = response.text().await.map_err(|e| e.to_string())?;
            let is_edited = fs::read_to_string(&config).unwrap().contains(MANUAL_EDIT);
            if rules.contains(RECORD) && !is_edited {
                Ok(())
            } else {
                Err(format!("{is_edited} {rules}"))
            }
        })
        .await;
        eventually("the same processes to be supervised again", TIMEOUT, || async {
            let other = (n + 1) % 3;
            let status = self.demo.get(other, "/api/v1/status").await?;
            let components = status["components"].as_array().ok_or("no components")?;
            let pids: BTreeSet<u64> = components.iter().filter_map(|c| c["pid"].as_u64()).collect();
            let all_there =
                before.iter().chain(&alertmanagers).all(|pid| pids.contains(&u64::from(*pid)));
            if all_there { Ok(()) } else { Err(format!("{components:?}")) }
        })
        .await;
        assert_eq!(self.demo.processes(n, "prometheus"), before);
        assert_eq!(self.demo.processes(n, "alertmanager"), alertmanagers);
    }

    async fn declare_rule(&self, n: usize) {
        let spec =
            json!({"project": "web-shop", "rules": [{"record": RECORD, "expr": "vector(1)"}]});
        eventually("the rule to be accepted", TIMEOUT, || async {
            let (status, body) =
                self.demo.put(n, "rule-groups", "meanwhile", "rule-group", spec.clone()).await?;
            if status < 300 { Ok(()) } else { Err(body.to_string()) }
        })
        .await;
    }

    async fn prometheus_node(&self) -> usize {
        (0..3).find(|n| !self.demo.processes(*n, "prometheus").is_empty()).unwrap()
    }

    async fn kill_and_await_return(&self, n: usize) {
        let pid = eventually("a process id", TIMEOUT, || async {
            self.demo.node_pid(n).ok_or_else(|| "none".into())
        })
        .await;
        kill(pid);
        eventually("the node to be back", TIMEOUT, || async {
            match self.demo.node_pid(n) {
                Some(now) if now != pid => self.demo.get(n, "/api/v1/status").await.map(|_| ()),
                _ => Err("still the old one or none".into()),
            }
        })
        .await;
    }

    pub(super) async fn no_acknowledged_write_is_lost_while_nodes_are_killed(&self) {
        let acknowledged: Arc<Mutex<Vec<String>>> = Arc::default();
        let stop = AtomicBool::new(false);
        let n_refused = AtomicU64::new(0);
        let writing = async {
            let mut number = 0;
            while !stop.load(Ordering::SeqCst) {
                number += 1;
                let name = format!("written-{number}");
                let spec = json!({"title": name});
                // Writes go to each node in turn. One that is not acknowledged may or may not be stored.
                match self.demo.put(number % 3, "departments", &name, "department", spec).await {
                    Ok((200..=299, _)) => acknowledged.lock().unwrap().push(name),
                    _ => {
                        n_refused.fetch_add(1, Ordering::SeqCst);
                    }
                }
            }
        };
        let killing = async {
            for n in 0..3 {
                self.kill_and_await_return(n).await;
                self.an_alert_arrives(n).await;
            }
            // Once more with all its children.
            let pid = eventually("a process id", TIMEOUT, || async {
                self.demo.node_pid(0).ok_or_else(|| "none".into())
            })
            .await;
            let children = ["prometheus", "alertmanager", "exporter"]
                .map(|p| self.demo.processes(0, p))
                .concat();
            kill(pid);
            children.into_iter().for_each(kill);
            self.an_alert_arrives(3).await;
            eventually("the node to be back with its programs", TIMEOUT, || async {
                self.demo.get(0, "/api/v1/status").await?;
                if self.demo.processes(0, "alertmanager").len() == 1 {
                    Ok(())
                } else {
                    Err("no".into())
                }
            })
            .await;
            stop.store(true, Ordering::SeqCst);
        };
        tokio::join!(writing, killing);
        let acknowledged = acknowledged.lock().unwrap().clone();
        let n_refused = n_refused.load(Ordering::SeqCst);
        println!("{} writes acknowledged, {n_refused} not, four kills", acknowledged.len());
        assert!(acknowledged.len() > 50, "only {} writes were acknowledged", acknowledged.len());
        for n in 0..3 {
            eventually("every acknowledged write on every node", TIMEOUT, || async {
                let stored = self.departments(n).await?;
                let lost: Vec<_> =
                    acknowledged.iter().filter(|name| !stored.contains(*name)).collect();
                if lost.is_empty() { Ok(()) } else { Err(format!("node {n} lacks {lost:?}")) }
            })
            .await;
        }
    }

    async fn departments(&self, n: usize) -> Result<BTreeSet<String>, String> {
        let mut names = BTreeSet::new();
        let mut offset = 0;
        loop {
            let page =
                self.demo.get(n, &format!("/api/v1/departments?limit=500&offset={offset}")).await?;
            let items = page["items"].as_array().ok_or("no items")?;
            names.extend(
                items.iter().filter_map(|item| item["name"].as_str().map(ToOwned::to_owned)),
            );
            offset += items.len();
            if items.is_empty() || offset as u64 >= page["total"].as_u64().unwrap_or(0) {
                return Ok(names);
            }
        }
    }

    /// A new rule fires and its notification arrives.
    async fn an_alert_arrives(&self, number: usize) {
        let alert = format!("Arrives{number}");
        let spec = json!({"project": "web-shop", "rules": [{"alert": alert, "expr": "vector(1)"}]});
        eventually("the rule to be accepted", TIMEOUT, || async {
            let response = self
                .demo
                .put(
                    (number + 1) % 3,
                    "rule-groups",
                    &alert.to_lowercase(),
                    "rule-group",
                    spec.clone(),
                )
                .await?;
            if response.0 < 300 { Ok(()) } else { Err(response.1.to_string()) }
        })
        .await;
        eventually("its notification", TIMEOUT, || async {
            if self.notifications(&alert).await.is_empty() { Err(alert.clone()) } else { Ok(()) }
        })
        .await;
    }
}
