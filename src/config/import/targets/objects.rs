//! Resolves the projects and jobs that a list names, and the defaults that its targets take from them.

use super::{super::names, declare::Declarer};
use serde_json::json;
use std::collections::BTreeSet;
use watchkeep_model::{Kind, Name, label::Labels, resource::Declared};

/// Default ports of exporters, by a substring of the job's name.
const DEFAULT_PORTS: [(&str, u16); 12] = [
    ("node", 9100),
    ("windows", 9182),
    ("mysql", 9104),
    ("redis", 9121),
    ("postgres", 9187),
    ("nginx", 9113),
    ("mongo", 9216),
    ("kafka", 9308),
    ("process", 9256),
    ("elastic", 9114),
    ("rabbit", 9419),
    ("memcached", 9150),
];

/// The error for a list without a project, if there are several.
pub(super) const NO_PROJECT: &str =
    "say which project these targets belong to: `--project NAME`, or a column `project`";

impl Declarer<'_> {
    /// The object that `text` names. A missing one is declared.
    pub(super) fn object(&mut self, kind: Kind, text: &str, line: u32) -> Result<Name, String> {
        let key = (kind, text.trim().to_owned());
        if let Some(found) = self.found.get(&key) {
            return found.clone();
        }
        let found = self.find(kind, &key.1, line);
        self.found.insert(key, found.clone());
        found
    }

    fn find(&mut self, kind: Kind, text: &str, line: u32) -> Result<Name, String> {
        let titled =
            |title: &str| self.state.of(kind).find(|it| it.spec["title"].as_str() == Some(title));
        let slug = names::slug(text);
        let stored = [text, &slug]
            .into_iter()
            .find_map(|name| self.state.get(kind, name))
            .or_else(|| titled(text));
        if let Some(stored) = stored {
            return Ok(stored.name.clone());
        }
        let name: Name = text.parse().or_else(|_| slug.parse()).map_err(|_| {
            format!(
                "there is no {kind} `{text}`, and this cannot be a name: declare one with this \
                 title first"
            )
        })?;
        let title = if kind == Kind::Project && name.as_str() != text {
            json!({ "title": text })
        } else {
            json!({})
        };
        let declared = Declared { kind, name: name.clone(), labels: Labels::new(), spec: title };
        self.add(declared, line);
        self.file.note(line, format!("{kind}/{name} is new"));
        Ok(name)
    }

    /// The project that an entry names, else that of the import, else the only one, else a new `default`.
    pub(super) fn project(&mut self, named: Option<&str>, line: u32) -> Result<Name, String> {
        let options = self.options;
        if let Some(project) = named.or(options.project.as_deref()) {
            return self.object(Kind::Project, project, line);
        }
        let mut all = self.state.of(Kind::Project);
        match (all.next(), all.next()) {
            (Some(only), None) => Ok(only.name.clone()),
            (None, _) => self.object(Kind::Project, "default", line),
            _ => Err(NO_PROJECT.to_owned()),
        }
    }

    pub(super) fn probes(&mut self, job: &str) -> bool {
        let state = self.state;
        *self
            .probing
            .entry(job.to_owned())
            .or_insert_with(|| watchkeep_admission::validate::probes(state, job))
    }

    /// The port from the options, else the one that all of the job's targets share, else its exporter's default.
    pub(super) fn default_port(&mut self, job: &str) -> Option<u16> {
        if let Some(port) = self.options.port.map(Some).or_else(|| self.ports.get(job).copied()) {
            return port;
        }
        let port = self.port_of_job(job);
        self.ports.insert(job.to_owned(), port);
        port
    }

    fn port_of_job(&self, job: &str) -> Option<u16> {
        let of_job = self.state.of(Kind::Target).filter(|it| it.spec["job"].as_str() == Some(job));
        let addresses = of_job.flat_map(|it| it.spec["targets"].as_array().into_iter().flatten());
        let ports: BTreeSet<u16> =
            addresses.filter_map(|it| it.as_str()?.rsplit_once(':')?.1.parse().ok()).collect();
        let by_name =
            || DEFAULT_PORTS.iter().find(|(part, _)| job.contains(part)).map(|(_, port)| *port);
        match ports.len() {
            1 => ports.first().copied(),
            _ => by_name(),
        }
    }
}
