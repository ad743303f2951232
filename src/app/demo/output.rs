//! The demo's output: progress, the addresses to open, and a ready file for scripts.

use super::{
    error::DemoError,
    run::{self, Demo},
};
use serde_json::{Value, json};
use watchkeep_bundle::{catalog, manifest::ItemKind};

/// The first account's password, and an API token created with it.
pub(super) struct Credentials {
    pub(super) user_password: String,
    pub(super) token: String,
}

/// The programs that nodes can run, by their display names.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Programs {
    /// With their versions.
    running: Vec<String>,
    /// Components that are in no bundle.
    missing: Vec<String>,
}

impl Programs {
    /// From the response of `/api/v1/status`.
    pub(super) fn of(status: &Value) -> Result<Self, DemoError> {
        let components = status.get("components").and_then(Value::as_array);
        let text = |component: &Value, field: &str| {
            component.get(field).and_then(Value::as_str).unwrap_or_default().to_owned()
        };
        let mut running = Vec::new();
        let mut missing = Vec::new();
        for entry in catalog::entries()? {
            // One build may run as several components, such as `thanos_query`.
            let mut all = components.into_iter().flatten();
            match all.find(|component| text(component, "name").starts_with(entry.name.as_str())) {
                Some(component) => {
                    running.push(format!("{} {}", entry.title, text(component, "version")))
                }
                None if entry.kind == ItemKind::Component => missing.push(entry.title),
                None => {}
            }
        }
        Ok(Self { running, missing })
    }

    /// The lines for the terminal.
    fn summary(&self) -> String {
        let running = format!("  runs      {}\n", self.running.join(", "));
        if self.missing.is_empty() {
            return running;
        }
        let missing = self.missing.join(", ");
        format!("{running}  could run {missing}, too: see `watchkeep bundle build --help`\n")
    }
}

impl Demo {
    pub(super) fn write_ready_file(
        &self,
        ready: &[Value],
        admin: &Credentials,
        inbox_ready: bool,
    ) -> Result<(), DemoError> {
        let Some(path) = &self.options.ready_file else { return Ok(()) };
        let nodes: Vec<Value> = ready
            .iter()
            .map(|node| json!({"url": node.get("url"), "pid": node.get("pid"), "data_dir": node.get("data_dir")}))
            .collect();
        let mut document = json!({
            "nodes": nodes,
            "admin": {"user": "admin", "password": admin.user_password, "token": admin.token},
            "inbox": self.inbox.url(),
        });
        if inbox_ready && let Some(fields) = document.as_object_mut() {
            fields.insert("inbox_ready".into(), Value::Bool(true));
        }
        run::write(path, document.to_string().as_bytes(), 0o600)
    }

    pub(super) fn print(&self, ready: &[Value], password: &str, programs: &Programs) {
        let urls: Vec<&str> = ready.iter().map(|node| url_of(Some(node))).collect();
        let showcase = format!(
            "  website   {}  fails for three minutes of every thirty, first in about two\n  \
             history   the day before this start is made-up sample data\n",
            self.website()
        );
        let showcase = if self.options.is_minimal { "" } else { &showcase };
        progress(&format!(
            "ready\n\n  portal    {}\n  sign in   admin / {password}\n  inbox     {}\n  data      {}\n{showcase}{}\n  \
             Kill a node and watch nothing stop:  kill -9 {}\n  Ctrl-C stops everything and cleans up.\n",
            urls.join("  "),
            self.inbox.url(),
            self.options.dir.display(),
            programs.summary(),
            ready.last().and_then(|node| node.get("pid")).unwrap_or(&Value::Null),
        ));
    }
}

pub(super) fn url_of(node: Option<&Value>) -> &str {
    node.and_then(|node| node.get("url")).and_then(Value::as_str).unwrap_or_default()
}

/// Prints a progress message.
#[expect(clippy::print_stderr, reason = "the demo speaks to a person")]
pub(super) fn progress(text: &str) {
    eprintln!("demo: {text}");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_lists_running_and_missing_programs() {
        let component = |name: &str, version: &str| json!({"name": name, "version": version});
        let status = json!({"components": [
            component("prometheus", "3.5.0"), component("alertmanager", "0.28.1"), component("prometheus", "3.5.0"),
            component("node_exporter", "1.9.1"), component("thanos_query", "0.42.4"),
        ]});
        let programs = Programs::of(&status).unwrap();
        let running =
            ["Alertmanager 0.28.1", "Node exporter 1.9.1", "Prometheus 3.5.0", "Thanos 0.42.4"];
        assert_eq!(programs.running, running);
        assert_eq!(programs.missing, ["Garage", "Grafana"]);
        assert!(programs.summary().contains("could run Garage, Grafana, too"));
        let complete = Programs { missing: Vec::new(), ..programs };
        assert_eq!(complete.summary().lines().count(), 1);
    }
}
