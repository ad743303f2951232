//! Packs, the definitions of what can be monitored: MySQL, a website, a scheduled job. (Not to be confused with `bundle`,
//! the signed archives of programs, or `package`, Watchkeep's own deb, rpm and tarball.)
//!
//! One YAML file holds a whole pack: a form, the objects that are declared once it is filled in, rules with their tests,
//! a dashboard and a page of the manual. Those in `bundles/packs` are built in; others come in bundles, and are stored as
//! `pack-definition`.
//!
//! ```text
//! form ─► FormValues ─► declare ─► objects of this service (exporter, secret, target …)   labels pack, service
//!                               └► objects that all services of the pack share (rules …)   label  pack
//! objects of a service ─► recover ─► its form ─► edit ─► the objects, merged with what people changed in them
//! what listens on a host ─► found ─► packs that could monitor it, and what of their forms is known
//! ```
//!
//! A pack declares ordinary objects, which users can change like any other. Labels mark which ones belong together.
//! Rules and dashboards exist once for all services of a pack, so that a threshold is changed in one place. The rules'
//! tests are not declared as objects, since they would then refuse every changed threshold. A new definition is merged
//! with the objects that the old one made (`upgrade`). Of a built-in pack, a new release updates only the rules
//! (`shipped`).
//!
//! Pure. The API declares objects with it, and `cli` prints its pages.

mod address_login;
mod alerts;
mod annotation;
pub mod built_in;
mod check;
mod check_text;
mod coverage;
mod declare;
mod edit;
mod fill;
mod find;
mod first_step;
mod form;
mod frozen;
mod isolation;
mod liveness;
mod merge;
mod monitor;
mod outage;
mod packs;
mod pattern;
mod placement;
mod recover;
pub mod requests;
pub mod shipped;
mod translation;
mod upgrade;

pub use alerts::{ENDPOINT, MONITOR_KINDS, OfferedAlerts, PacksInUse, set_fallback};
pub use check_text::{CheckText, Unit};
pub use coverage::Coverage;
pub use declare::{Declaration, PACK, SERVICE};
pub use edit::{Edit, FormChange};
pub use find::{DetectedService, Product, found, is_packaged};
pub use first_step::{CommandValues, FirstStep, command_problem};
pub use form::{Field, FieldError, FieldKind, FormValues, InputValue};
pub use liveness::{FailedScrape, signal_of, without_poller_outages};
pub use monitor::{MonitorSpec, MonitorType, ScrapeTiming};
pub use outage::{MonitorSeries, Outage, PROBE_SUCCESS, surely_reported};
pub use packs::Packs;
pub use recover::StoredForm;
pub use translation::{Naming, Translated, Translations};
pub use upgrade::Upgrade;

use find::Finds;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_model::{Kind, Name, language::Text};

/// Everything to monitor one kind of thing.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pack {
    /// Equal to the file's name.
    pub name: Name,
    /// Empty for a built-in one.
    #[serde(default)]
    pub version: String,
    /// What is monitored.
    pub title: Text,
    /// What its monitors are, and when they are up.
    pub monitor: MonitorSpec,
    /// A short description of what it measures.
    pub about: Text,
    /// The form.
    #[serde(default)]
    pub fields: Vec<Field>,
    /// What gives the nodes access to the server. A line with `${node}` is repeated for each node's address.
    #[serde(default)]
    account: String,
    /// How to detect it on a host.
    #[serde(default)]
    finds: Option<Finds>,
    /// Objects of each service.
    #[serde(default)]
    own: Vec<Template>,
    /// Objects that its services share. They have no placeholders.
    #[serde(default)]
    shared: Vec<Template>,
    /// How its alerting rules read on a monitor's page, by the name of the alert.
    #[serde(default)]
    pub checks: BTreeMap<String, CheckText>,
    /// What to look at first, by the name of the alert.
    #[serde(default)]
    pub first_steps: BTreeMap<String, FirstStep>,
    /// Further ways in which applications count their requests.
    #[serde(default)]
    requests: Vec<requests::Convention>,
    /// Must be empty. Stored definitions may have the field.
    #[serde(default)]
    pub updates: Vec<Value>,
    /// Name of the dashboard that comes with the product, for packs that declare none.
    #[serde(default)]
    pub dashboard: Option<String>,
    /// promtool's tests of the rules, in English.
    #[serde(default)]
    pub tests: Vec<Value>,
    /// What to prepare, and what one gets: Markdown that begins with a title.
    pub manual: Text,
    /// SPDX expression, for the list of a bundle.
    #[serde(default)]
    pub licence: String,
}

/// An object with `${field}` in its texts.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Template {
    kind: Kind,
    name: String,
    #[serde(default)]
    spec: Value,
    /// The value of a secret. A list or mapping is written as JSON, which is valid YAML.
    #[serde(default)]
    value: Option<Value>,
    /// It is declared only if this field is filled in.
    #[serde(default)]
    when: Option<String>,
    /// It is declared only if this field is empty.
    #[serde(default)]
    unless: Option<String>,
}

impl Pack {
    /// Reads the spec of a `pack-definition`.
    ///
    /// # Errors
    /// It has another shape.
    pub fn from_spec(name: &Name, spec: &Value) -> serde_json::Result<Self> {
        Self::deserialize(Self::file(name, spec))
    }

    /// The content of the file that has this name and spec.
    #[must_use]
    pub fn file(name: &Name, spec: &Value) -> Value {
        let mut file = spec.clone();
        if let Some(fields) = file.as_object_mut() {
            fields.insert("name".to_owned(), name.as_str().into());
        }
        file
    }

    /// The exporter that hosts run for it; `None` if the service is, or can be, scraped directly.
    #[must_use]
    pub fn program(&self) -> Option<&str> {
        let is_optional = |object: &Template| {
            object.when.is_some() && self.own.iter().any(|it| it.unless == object.when)
        };
        let exporter = self.own.iter().find(|it| it.kind == Kind::Exporter && !is_optional(it))?;
        exporter.spec["program"].as_str()
    }

    /// Whether there can be only one service of it: its rules cover everything of its kind, and a second would repeat them.
    #[must_use]
    pub fn is_single(&self) -> bool {
        let is_about_one =
            |group: &Template| group.when.is_some() && group.spec.to_string().contains("${name}");
        self.own.iter().any(|object| object.kind == Kind::RuleGroup && !is_about_one(object))
    }

    /// Whether its form has no host or address that a service could be named after.
    #[must_use]
    pub fn needs_name(&self) -> bool {
        let is_place = |field: &Field| matches!(field.kind, FieldKind::Hosts | FieldKind::List);
        !self.is_single() && !self.fields.iter().any(is_place)
    }

    /// The spec of its shared scrape job, if that has this name.
    #[must_use]
    pub fn scrape_job(&self, name: &str) -> Option<&Value> {
        self.shared
            .iter()
            .find(|it| it.kind == Kind::ScrapeJob && it.name == name)
            .map(|it| &it.spec)
    }

    /// The field of this name.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&Field> {
        self.fields.iter().find(|field| field.name == name)
    }
}

#[cfg(test)]
mod tests;
