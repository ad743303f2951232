//! Runs the command of each first step against the real server, while that is healthy.

use crate::watch::{RUN, Watch};
use serde_json::{Value, from_value};
use watchkeep_model::{Resource, label::Labels};
use watchkeep_pack::CommandValues;

/// What a person's shell has, and the password that they would type. Finding nothing is no failure.
const SHELL: &str = r#"sudo() { "$@"; }
curl() { command curl --insecure "$@"; }
grep() { command grep "$@" || [ $? = 1 ]; }
mysql() { mariadb --no-defaults "${@/#-p/-p$PASSWORD}"; }"#;

impl Watch<'_> {
    /// After the faults, whose alerts have the labels that the commands need.
    pub async fn first_commands_work(&self) {
        let name = &self.pack.name;
        let mut objects = self.objects("exporter");
        if name.as_str() == "node" {
            objects.push(self.site.client.get("/api/v1/hosts/node").await.unwrap());
        }
        let objects: Vec<Resource> =
            objects.into_iter().map(|it| from_value(it).unwrap()).collect();
        for (alert, step) in &self.pack.first_steps {
            let Some(command) = &step.command else { continue };
            let labels = self.labels_of(alert).await;
            let source = labels.get("exporter").or(labels.get("instance"));
            let object = objects.iter().find(|it| source == Some(&it.name.to_string()));
            let values = CommandValues::of(&labels, object.map(|it| (self.pack, it)));
            let Some(command) = values.fill(command) else {
                println!("{name}: first step of {alert} NOT RUN, since it has not fired");
                continue;
            };
            let password = self.case.secrets.get("password").map_or("", String::as_str);
            let program = command.trim_start_matches("sudo ").split(' ').next().unwrap();
            self.script(&format!(
                "PASSWORD='{password}'\n{SHELL}\n{}
                 if ! type {program}; then echo 'NOT RUN, since there is no {program}' >verdict
                 elif {{ {command}; }}; then echo works >verdict; else exit 1; fi",
                self.case.client.as_deref().unwrap_or_default()
            ));
            println!("{name}: first step of {alert} {}", self.file("verdict").trim());
        }
    }

    /// Of its last firing, or else of the monitor.
    async fn labels_of(&self, alert: &str) -> Labels {
        let project = format!("project=\"{}\",", self.pack.name);
        let alerts = self.of_machine("ALERTS", &format!("alertname=\"{alert}\","));
        let mut found = self.asks(&format!("last_over_time({alerts}[{RUN}])")).await.unwrap();
        found.extend(self.asks(&self.of_machine("up", &project)).await.unwrap());
        found
            .first()
            .map(|it: &Value| from_value(it["metric"].clone()).unwrap())
            .unwrap_or_default()
    }
}
