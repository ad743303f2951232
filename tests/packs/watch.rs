//! One pack, from a server that nobody monitors to the last of its alerts.

use crate::{
    case::{Case, Fault},
    chat::Chat,
    down::Views,
    harness::{
        machine::Machine, node::TIMEOUT, nodes::log_tail, site::machines::MachineSite,
        wait::eventually,
    },
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    time::{Duration, Instant},
};
use tokio::time::sleep;
use watchkeep_dashboard::built_in;
use watchkeep_model::language::Language;
use watchkeep_pack::{FieldKind, Pack};

/// How far rules look back here.
pub const SPAN: &str = "20s";
/// How long a run takes at most: what panels are asked for.
pub const RUN: &str = "20m";

/// Seconds for a script: some set two databases up, while others do the same.
const SCRIPT_S: u32 = 180;
/// Between two looks. Each starts some processes, and there are many who look.
const LOOK: Duration = Duration::from_secs(1);

const PRELUDE: &str = r#"run() { setsid "$@" >>out 2>&1 </dev/null & }
stop() { kill "$@" && while readlink "/proc/${!#}/exe"; do sleep 0.1; done; }"#;

pub struct Watch<'s> {
    pub site: &'s MachineSite,
    pub chat: &'s Chat,
    machine: Machine,
    address: String,
    pub pack: &'static Pack,
    pub case: Case,
}

impl<'s> Watch<'s> {
    /// A machine with the server on it.
    pub fn start(
        site: &'s MachineSite,
        chat: &'s Chat,
        pack: &'static Pack,
        case: Case,
        number: usize,
    ) -> Self {
        let address = format!("10.0.0.{number}");
        let machine = site.host(pack.name.as_str(), &address);
        // The machine has what the packages have, where they have it.
        let servers = std::env::var("WATCHKEEP_TEST_SERVERS")
            .expect("WATCHKEEP_TEST_SERVERS names no folder: run scripts/packs, which makes one");
        let there = format!(
            "mount -t overlay overlay -o 'lowerdir={servers}/usr:/usr' /usr && mount -t tmpfs none /usr/local"
        );
        site.run(&machine, &there);
        let watch = Self { site, chat, machine, address, pack, case };
        watch.script(&format!("set -e\n{}", watch.case.start));
        if let Some(script) = &watch.case.node {
            let home = watch.machine.home.display();
            site.on_node(&format!("HOST_HOME='{home}'\n{script}"));
        }
        if let Some(script) = &watch.case.busy {
            fs::write(watch.machine.home.join("busy.sh"), script).unwrap();
            watch.script("run bash -c 'while :; do bash busy.sh; sleep 0.3; done'");
        }
        watch
    }

    /// Runs a script on the machine. What it leaves behind goes on.
    pub fn script(&self, script: &str) {
        let server = format!("$WATCHKEEP_TEST_OTHER_SERVERS/{}", self.pack.name);
        let text =
            format!("export ADDRESS={} SERVER={server}\n{PRELUDE}\n{script}\n", self.address);
        fs::write(self.machine.home.join("script.sh"), text).unwrap();
        // Not to us: whatever goes on would keep our end open.
        let line = format!(
            "exec timeout --kill-after=5 {SCRIPT_S} bash script.sh >script.log 2>&1 </dev/null"
        );
        let status = self.machine.run(&self.site.programs, &line).status;
        let why = match status.code() {
            Some(0) => return,
            Some(124 | 137) => format!("not done after {SCRIPT_S} s"),
            _ => status.to_string(),
        };
        let log = self.file("script.log");
        let out = self.file("out");
        let log = log_tail(&log);
        let out = log_tail(&out);
        panic!("{}: {why}: {script}\n--- it said\n{log}\n--- its server\n{out}", self.pack.name);
    }

    /// In the machine's folder; empty if it is missing.
    pub fn file(&self, name: &str) -> String {
        fs::read_to_string(self.machine.home.join(name)).unwrap_or_default()
    }

    /// What is known of a pack that has failed.
    pub fn last_words(&self) -> String {
        let out = self.file("out");
        let [up, alerts] =
            ["up", "ALERTS"].map(|metric| asked(self.site, &self.of_machine(metric, "")));
        format!("Its targets: {up:?}\nIts alerts: {alerts:?}\n--- its server\n{}", log_tail(&out))
    }

    /// Asks Prometheus, not too often.
    pub async fn asks(&self, query: &str) -> Result<Vec<Value>, String> {
        sleep(LOOK).await;
        asked(self.site, query)
    }

    pub async fn whole(&self) {
        let found = self.found().await;
        self.monitor(&found);
        self.all_are_fired();
        if let Some(slow) = &self.case.slow {
            self.slow_is_not_down(slow).await;
        }
        self.scrape_often();
        self.answers().await;
        self.objects("rule-group").into_iter().for_each(|group| self.shorten(group));
        self.a_frozen_server_is_down().await;
        let (last, earlier) = self.case.faults.split_last().unwrap();
        for fault in earlier {
            self.fire(fault, async {}).await;
        }
        let views = Views::once_up(self.site, self.pack).await;
        self.history_has_it_up().await;
        self.first_commands_work().await;
        match last.fires.first() {
            Some(alert) => self.outage_is_notified(last, alert, &views).await,
            None => self.fire(last, views.all_say_down()).await,
        }
        if self.objects("exporter").iter().any(|it| it["spec"]["asks"].is_object()) {
            self.a_dead_host_is_no_downtime().await;
        }
        if self.pack.dashboard.is_none() {
            let dashboard = self.object("dashboard");
            let empty = empty_panels(self.site, &dashboard["spec"]);
            assert!(empty.is_empty(), "{}: panels without data: {empty:?}", self.pack.name);
        }
    }

    async fn a_frozen_server_is_down(&self) {
        let Some(processes) = &self.case.processes else {
            let is_covered = !self.pack.offers_central() || self.case.slow.is_some();
            assert!(is_covered, "{}: its case needs `processes`", self.pack.name);
            return;
        };
        Views::once_up(self.site, self.pack).await;
        let fault = Fault {
            fires: vec![self.pack.monitor.alert.clone()],
            reason: None,
            script: format!("echo {processes} >frozen; kill -STOP $(cat frozen)"),
            despite: None,
            undo: Some("kill -CONT $(cat frozen)".to_owned()),
        };
        self.fire(&fault, async {}).await;
        println!("{}: a frozen server is down", self.pack.name);
    }

    async fn outage_is_notified(&self, fault: &Fault, alert: &str, views: &Views<'_>) {
        let n_earlier = self.settled_messages(alert).await;
        let outage = async {
            views.all_say_down().await;
            self.messages_are(alert, n_earlier, &["firing"]).await;
        };
        self.fire(fault, outage).await;
        if fault.undo.is_some() {
            self.messages_are(alert, n_earlier, &["firing", "resolved"]).await;
        }
    }

    /// The status in each message about an alert of this pack.
    pub fn messages(&self, alert: &str) -> Vec<Value> {
        let is_it = |it: &Value| {
            it["labels"]["alertname"] == alert && it["labels"]["project"] == self.pack.name.as_str()
        };
        self.chat.alerts().into_iter().filter(is_it).map(|it| it["status"].clone()).collect()
    }

    /// Their number, once all that earlier faults have fired is resolved.
    async fn settled_messages(&self, alert: &str) -> usize {
        eventually("earlier alerts to be resolved", TIMEOUT, || async {
            let all = self.messages(alert);
            let is_firing = all.last().is_some_and(|it| it == "firing");
            if is_firing { Err(format!("{alert}: {all:?}")) } else { Ok(all.len()) }
        })
        .await
    }

    async fn messages_are(&self, alert: &str, n_earlier: usize, expected: &[&str]) {
        let messages = eventually("the messages", TIMEOUT, || async {
            let new = self.messages(alert).split_off(n_earlier);
            if new.len() >= expected.len() { Ok(new) } else { Err(format!("{alert}: {new:?}")) }
        })
        .await;
        assert_eq!(messages, expected, "{}: {alert}", self.pack.name);
        println!("{}: messages about {alert}: {expected:?}", self.pack.name);
    }

    /// A day's availability samples a count only every 15 seconds, which can miss a short life.
    async fn history_has_it_up(&self) {
        let monitor = &self.pack.monitor;
        let is_count = monitor.counts || monitor.program_label.is_some();
        let Some(metric) = monitor.up.as_deref().filter(|_| is_count) else { return };
        let query = format!("last_over_time(min({})[15s:15s]) > 0", self.of_machine(metric, ""));
        eventually("a sample that has it up", TIMEOUT, || async {
            if self.asks(&query).await?.is_empty() { Err(query.clone()) } else { Ok(()) }
        })
        .await;
    }

    /// What the node knows of the server by itself.
    async fn found(&self) -> BTreeMap<String, String> {
        let Some(expected) = &self.case.found else { return BTreeMap::new() };
        let filled = expected.iter().map(|(field, text)| (field.clone(), self.fill(text)));
        let expected: BTreeMap<String, String> = filled.collect();
        let name = self.pack.name.as_str();
        eventually("the node to find the server", TIMEOUT, || async {
            sleep(LOOK).await;
            let host = self.site.host_status(name)?;
            let found = host["observed"]["found"].as_array().cloned().unwrap_or_default();
            let it = found.iter().find(|it| it["pack"] == name);
            let is_it = it.is_some_and(|it| it["values"] == json!(expected));
            if is_it { Ok(()) } else { Err(format!("{name}: {host}, not {expected:?}")) }
        })
        .await;
        println!("{name}: found by itself");
        expected
    }

    fn fill(&self, text: &str) -> String {
        text.replace("${host}", &self.address)
    }

    /// Fills the form in, as the portal does.
    fn monitor(&self, found: &BTreeMap<String, String>) {
        let name = &self.pack.name;
        if name.as_str() == "node" {
            self.put_host_in_project();
        }
        let mut secrets = String::new();
        // Of an optional one that is empty, too: it would be asked for.
        for field in self.pack.fields.iter().filter(|field| field.kind == FieldKind::Secret) {
            let field = &field.name;
            let value = self.case.secrets.get(field).map_or("", String::as_str);
            let file = format!("{name}.{field}");
            fs::write(self.site.node.home.join(&file), value).unwrap();
            secrets.push_str(&format!(" --secret-file {field}={file}"));
        }
        for (n, service) in self.case.monitor.iter().enumerate() {
            let mut values = if n == 0 { found.clone() } else { BTreeMap::new() };
            for field in &self.pack.fields {
                if matches!(field.kind, FieldKind::Hosts | FieldKind::Project) && !field.advanced {
                    values.insert(field.name.clone(), name.to_string());
                }
            }
            let set = service.set.iter().map(|(field, text)| (field.clone(), self.fill(text)));
            values.extend(set);
            let read = |file| fs::read_to_string(self.machine.home.join(file)).unwrap();
            values.extend(service.files.iter().map(|(field, file)| (field.clone(), read(file))));
            let set: Vec<String> =
                values.iter().map(|(field, value)| format!(" --set '{field}={value}'")).collect();
            let called =
                service.name.as_ref().map(|name| format!(" --name {}-{name}", self.pack.name));
            let line = format!(
                "watchkeep monitor {name}{}{}{secrets}",
                called.unwrap_or_default(),
                set.concat()
            );
            self.site.on_node(&line);
        }
    }

    fn put_host_in_project(&self) {
        let name = self.pack.name.as_str();
        let spec = &self.site.host_status(name).unwrap()["spec"];
        self.apply(
            &json!({"kind": "host", "name": name, "labels": {"project": name}, "spec": spec}),
        );
    }

    pub fn apply(&self, document: &Value) {
        let file = format!("{}.yaml", self.pack.name);
        fs::write(self.site.node.home.join(&file), document.to_string()).unwrap();
        self.site.on_node(&format!("watchkeep apply -f {file}"));
    }

    /// Waits until what is monitored is scraped.
    async fn answers(&self) {
        let targets = self.objects("target");
        let n_services = self.objects("exporter").len() + targets.len();
        let job = self.pack.program().or_else(|| targets.first()?["spec"]["job"].as_str());
        let Some(job) = job else {
            Views::once_up(self.site, self.pack).await;
            return;
        };
        let up = format!("up{{job=\"{job}\"}} == 1");
        eventually("it to be scraped", TIMEOUT, || async {
            match self.asks(&up).await?.len() {
                n if n >= n_services => Ok(()),
                n => Err(format!("{}: {n} of {n_services}", self.pack.name)),
            }
        })
        .await;
    }

    /// Series of this machine.
    pub fn of_machine(&self, metric: &str, matchers: &str) -> String {
        let address = self.address.replace('.', "[.]");
        format!(
            "{metric}{{{matchers}instance=~\"{}|(.*[^0-9])?{address}([^0-9].*)?\"}}",
            self.pack.name
        )
    }

    /// Objects of a kind that the pack has declared.
    pub fn objects(&self, kind: &str) -> Vec<Value> {
        let line = format!("watchkeep get {kind} --label pack={} --output json", self.pack.name);
        let list = self.site.on_node(&line);
        let list: Value = serde_json::from_str(&list).unwrap();
        list["items"].as_array().unwrap().clone()
    }

    fn object(&self, kind: &str) -> Value {
        self.objects(kind).pop().unwrap_or_else(|| panic!("{}: no {kind}", self.pack.name))
    }

    /// Changes the rules in the store, as anybody may, so that they fire within seconds.
    pub fn shorten(&self, mut group: Value) {
        let spans = regex::Regex::new(r"\[\d+[smhd]\]").unwrap();
        for rule in group["spec"]["rules"].as_array_mut().unwrap() {
            rule.as_object_mut().unwrap().remove("for");
            let expr = rule["expr"].as_str().unwrap();
            let mut expr = spans.replace_all(expr, format!("[{SPAN}]")).into_owned();
            if let Some((from, to)) = rule["alert"].as_str().and_then(|it| self.case.edits.get(it))
            {
                assert!(expr.contains(from.as_str()), "{expr}");
                expr = expr.replace(from.as_str(), to);
            }
            rule["expr"] = expr.into();
        }
        let declared = json!({"kind": "rule-group", "name": group["name"], "labels": group["labels"],
            "spec": group["spec"]});
        self.apply(&declared);
    }

    /// `check` runs right after the fault's script.
    async fn fire(&self, fault: &Fault, check: impl Future<Output = ()>) {
        let firing = |alert: &str| {
            let matchers = format!("alertname=\"{alert}\",alertstate=\"firing\",");
            self.of_machine("ALERTS", &matchers)
        };
        let is_quiet = async |alert: &str| {
            let found = self.asks(&firing(alert)).await?;
            if found.is_empty() { Ok(()) } else { Err(format!("{alert}: {found:?}")) }
        };
        for alert in &fault.fires {
            eventually("all to be well", TIMEOUT, || is_quiet(alert)).await;
        }
        let began = Instant::now();
        self.script(&fault.script);
        check.await;
        for alert in &fault.fires {
            eventually("the alert", TIMEOUT, || async {
                // It may be over before somebody looks.
                let span = began.elapsed().as_secs() + 2;
                let fired = format!("max_over_time({}[{span}s])", firing(alert));
                match self.asks(&fired).await?.is_empty() {
                    true => Err(format!("{alert} does not fire")),
                    false => Ok(()),
                }
            })
            .await;
            println!("{}: {alert} fired", self.pack.name);
        }
        if let Some(reason) = &fault.reason {
            let line = format!("watchkeep monitor list --wide --project {}", self.pack.name);
            eventually("the reason", TIMEOUT, || async {
                sleep(LOOK).await;
                let table = self.site.on_node(&line);
                if table.contains(reason) { Ok(()) } else { Err(table) }
            })
            .await;
        }
        if let Some(script) = &fault.despite {
            self.outlasts(script, &fault.fires[0]).await;
        }
        let Some(script) = &fault.undo else { return };
        self.script(script);
        for alert in &fault.fires {
            eventually("the alert to resolve", TIMEOUT, || is_quiet(alert)).await;
            println!("{}: {alert} resolved", self.pack.name);
        }
    }

    async fn outlasts(&self, script: &str, alert: &str) {
        self.script(script);
        let firing =
            self.of_machine("ALERTS", &format!("alertname=\"{alert}\",alertstate=\"firing\","));
        let lasting = format!("{firing} and {firing} offset 40s");
        eventually("the alert to last", TIMEOUT, || async {
            let found = self.asks(&lasting).await?;
            if found.is_empty() { Err(lasting.clone()) } else { Ok(()) }
        })
        .await;
        let messages = self.messages(alert);
        assert!(!messages.is_empty() && messages.iter().all(|it| it == "firing"), "{messages:?}");
    }

    /// A rule that is added to a pack needs a fault.
    fn all_are_fired(&self) {
        let groups = self.objects("rule-group");
        let rules = groups.iter().flat_map(|group| group["spec"]["rules"].as_array().unwrap());
        let there: BTreeSet<&str> = rules.filter_map(|rule| rule["alert"].as_str()).collect();
        let fired = self.case.faults.iter().flat_map(|fault| &fault.fires);
        let known: BTreeSet<&str> =
            fired.chain(self.case.promtool.keys()).map(String::as_str).collect();
        assert_eq!(there, known, "{}", self.pack.name);
    }
}

/// The values that the node's Prometheus answers with.
fn asked(site: &MachineSite, query: &str) -> Result<Vec<Value>, String> {
    let answer = site.node.prometheus_query(query);
    let (_, body) = answer.split_once("\r\n\r\n").ok_or_else(|| format!("no answer: {answer}"))?;
    let body: Value = serde_json::from_str(body).map_err(|error| format!("{error}: {body}"))?;
    let result = body["data"]["result"].as_array();
    result.cloned().ok_or_else(|| format!("{query}: {body}"))
}

/// A dashboard that comes with the product.
pub fn built_in(name: &str) -> Value {
    let dashboard = built_in::all().iter().find(|it| it.name == name).unwrap();
    dashboard.model(Language::En)
}

/// Titles of the panels in which one of the lines had no value in all of the run.
pub fn empty_panels(site: &MachineSite, dashboard: &Value) -> Vec<String> {
    let has_data = |target: &Value| {
        let expr = target["expr"].as_str().unwrap();
        let expr = ["$project", "$instance"]
            .iter()
            .fold(expr.to_owned(), |expr, name| expr.replace(name, ".*"));
        let expr = expr.replace("$__rate_interval", "10s").replace("$__range", SPAN);
        let values = asked(site, &format!("max_over_time(({expr})[{RUN}:5s])"));
        let values = values.unwrap_or_else(|why| panic!("{expr}: {why}"));
        values.iter().any(|it| it["value"][1] != "NaN")
    };
    let panels = dashboard["panels"].as_array().unwrap().iter();
    let panels = panels.filter_map(|panel| Some((panel, panel["targets"].as_array()?)));
    let empty = panels.filter(|(_, targets)| !targets.iter().all(has_data));
    empty.map(|(panel, _)| panel["title"].as_str().unwrap_or_default().to_owned()).collect()
}
