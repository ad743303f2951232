//! `cases/NAME.yaml`: how a server is set up, and what goes wrong with it.

use serde::Deserialize;
use std::{collections::BTreeMap, fs, path::Path};

/// Scripts are bash's and run in the home folder of the machine. `$ADDRESS` is its address; `$SERVER` is
/// what `scripts/packs` has made of a `conda.txt` or `pom.xml` in `tests/packs/NAME`; `run PROGRAM …`
/// starts something that goes on; `stop [SIGNAL] PID` returns once the process has ended.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// Debian's packages with the server, which `scripts/packs` unpacks.
    packages: Vec<String>,
    /// Sets the server up as the pack's page of the manual says.
    pub start: String,
    /// Run on the node, where `$HOST_HOME` is the machine's folder.
    #[serde(default)]
    pub node: Option<String>,
    /// Fields of the form that are known once the node has found the server; `${host}` is the machine's
    /// address. None = it is not looked for.
    #[serde(default)]
    pub found: Option<BTreeMap<String, String>>,
    /// Passwords of the form.
    #[serde(default)]
    pub secrets: BTreeMap<String, String>,
    /// What is monitored; the first with what was found.
    pub monitor: Vec<Service>,
    /// Prepares the shell for the commands of the first steps.
    #[serde(default)]
    pub client: Option<String>,
    /// What clients do, over and over.
    #[serde(default)]
    pub busy: Option<String>,
    /// Alerts whose threshold nobody reaches in a minute: what is replaced, and by what.
    #[serde(default)]
    pub edits: BTreeMap<String, (String, String)>,
    /// For a pack with a timing of its own.
    #[serde(default)]
    pub slow: Option<Slow>,
    /// The processes of the first monitor's server, as arguments of `kill`. They are frozen for a while.
    #[serde(default)]
    pub processes: Option<String>,
    /// In this order. The last one stops the server of the first monitor.
    pub faults: Vec<Fault>,
    /// Alerts that nothing real can fire here, with the reason: promtool's tests of the pack prove them.
    #[serde(default)]
    pub promtool: BTreeMap<String, String>,
}

/// Scripts that change how fast the server responds.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slow {
    /// A read takes longer than Prometheus' usual 10 seconds.
    pub busy: String,
    /// A read takes longer than the pack allows.
    pub too_slow: String,
    /// It drops every request.
    pub silent: String,
    pub undo: String,
}

/// One form that is filled in.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Service {
    #[serde(default)]
    pub name: Option<String>,
    #[serde(default)]
    pub set: BTreeMap<String, String>,
    /// Fields that get the content of a file in the machine's folder.
    #[serde(default)]
    pub files: BTreeMap<String, String>,
}

/// Something that goes wrong.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fault {
    /// Alerts that say so.
    pub fires: Vec<String>,
    /// What the list of monitors says meanwhile.
    #[serde(default)]
    pub reason: Option<String>,
    #[serde(rename = "do")]
    pub script: String,
    /// A later change that repairs nothing. The alerts must outlast it and the rules' windows.
    #[serde(default)]
    pub despite: Option<String>,
    /// After it the alerts must resolve. Empty for a fault that passes by itself.
    #[serde(default)]
    pub undo: Option<String>,
}

impl Case {
    pub fn read(pack: &watchkeep_model::Name) -> Self {
        let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/packs/cases");
        let text = fs::read_to_string(cases.join(format!("{pack}.yaml")));
        let text = text.unwrap_or_else(|error| panic!("{pack} has no case: {error}"));
        serde_saphyr::from_str(&text).unwrap_or_else(|error| panic!("{pack}.yaml: {error}"))
    }

    /// Which alerts were fired, and how.
    pub fn said(&self) -> String {
        let fired: Vec<&str> =
            self.faults.iter().flat_map(|fault| &fault.fires).map(String::as_str).collect();
        let mut said = format!("down everywhere; real faults for {}", fired.join(", "));
        for (alert, (from, to)) in &self.edits {
            said.push_str(&format!("; {alert} with `{to}` for `{from}`"));
        }
        for (alert, reason) in &self.promtool {
            said.push_str(&format!("; {alert} BY PROMTOOL ALONE ({reason})"));
        }
        said
    }
}
