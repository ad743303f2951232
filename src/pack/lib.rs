//! Packs: what it takes to monitor one kind of thing. `bundles/packs/NAME.yaml`, compiled in, has all of
//! it: a form, the objects that are declared once it is filled in, rules with their tests, a dashboard and
//! a page of the manual.
//!
//! ```text
//! form ─► Answers ─► declare ─► objects of this service (exporter, secret, target …)   labels pack, service
//!                            └► objects that all services of the pack share (rules …)   label  pack
//! what listens on a host ─► found ─► packs that could monitor it, and what of their forms is known
//! ```
//!
//! What is declared are ordinary objects: people change them like any other, and a label says what goes
//! together. Rules and dashboards are there once, for all that a pack monitors, so that a threshold is
//! changed in one place. Their tests stay with the product: as objects they would refuse every changed
//! threshold. A release that changes a pack's rules lists the changes under `updates`, for clusters that have them
//! already.
//!
//! Pure. `web` declares with it, `cli` prints its pages.

mod coverage;
mod declare;
mod fill;
mod find;
mod form;
mod monitor;
mod update;

pub use coverage::Coverage;
pub use declare::{Declaration, PACK, SERVICE};
pub use find::{DetectedService, Product, found, is_packaged};
pub use form::{Field, FieldError, FieldKind, FormValues, InputValue};
pub use monitor::{MonitorSpec, MonitorType, of_job};
pub use update::Update;

use find::Finds;
use serde::Deserialize;
use serde_json::Value;
use std::sync::LazyLock;
use watchkeep_model::{Kind, Name, language::Text};

macro_rules! files {
    ($($name:literal)*) => {
        [$(($name, include_str!(concat!("../../bundles/packs/", $name, ".yaml")))),*]
    };
}

/// In the order in which they are shown.
static FILES: &[(&str, &str)] = &files!(
    "node" "http" "tcp" "icmp" "dns" "certificate" "mysqld" "postgres" "redis" "nginx"
    "apache" "haproxy" "rabbitmq" "process" "systemd" "snmp"
);

/// Everything to monitor one kind of thing.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pack {
    /// Equal to the file's name.
    pub name: Name,
    /// What is monitored.
    pub title: Text,
    /// What its monitors are, and when they are up.
    pub monitor: MonitorSpec,
    /// What one learns of it.
    pub about: Text,
    /// What is to be filled in.
    #[serde(default)]
    pub fields: Vec<Field>,
    /// How it is known that a host runs it.
    #[serde(default)]
    finds: Option<Finds>,
    /// Objects of each service.
    #[serde(default)]
    own: Vec<Template>,
    /// Objects that its services share, as they are.
    #[serde(default)]
    shared: Vec<Template>,
    /// What clusters get that declared the pack with an earlier release.
    #[serde(default)]
    pub updates: Vec<Update>,
    /// Name of the dashboard that comes with the product, for packs that declare none.
    #[serde(default)]
    pub dashboard: Option<String>,
    /// promtool's tests of the rules, in English.
    #[serde(default)]
    pub tests: Vec<Value>,
    /// What to prepare, and what one gets: Markdown that begins with a title.
    pub manual: Text,
}

/// An object with `${field}` in its texts.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Template {
    kind: Kind,
    name: String,
    #[serde(default)]
    spec: Value,
    /// Of a secret: its value. What is no text becomes JSON, which is YAML.
    #[serde(default)]
    value: Option<Value>,
    /// Only where this field is filled in.
    #[serde(default)]
    when: Option<String>,
}

/// All of them.
#[must_use]
pub fn all() -> &'static [Pack] {
    static READ: LazyLock<Vec<Pack>> = LazyLock::new(|| {
        let read = |(name, text): &(&str, &str)| {
            // A test reads each of them.
            let pack = serde_saphyr::from_str(text);
            pack.inspect_err(|error| tracing::error!(%error, "bundles/packs/{name}.yaml")).ok()
        };
        FILES.iter().filter_map(read).collect()
    });
    &READ
}

/// The pack of this name.
#[must_use]
pub fn get(name: &str) -> Option<&'static Pack> {
    all().iter().find(|pack| pack.name.as_str() == name)
}

impl Pack {
    /// The program that hosts run for it; none where what is monitored answers by itself.
    #[must_use]
    pub fn program(&self) -> Option<&str> {
        let exporter = self.own.iter().find(|object| object.kind == Kind::Exporter)?;
        exporter.spec["program"].as_str()
    }

    /// Whether a service of it is a set of rules for everything of its kind, which a second one would repeat.
    #[must_use]
    pub fn is_single(&self) -> bool {
        self.own.iter().any(|object| object.kind == Kind::RuleGroup)
    }

    /// The field of this name.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&Field> {
        self.fields.iter().find(|field| field.name == name)
    }
}

#[cfg(test)]
mod tests;
