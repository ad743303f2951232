//! A password is sent only to the server that it was set for.
//!
//! Channels, remote storages, sources and website checks name a server and a secret to send to it. A scrape job
//! sends one to all its targets, and an exporter to all its hosts. Anyone who may change such an object could
//! redirect a password to their own server. So only these may change where a secret goes: the user who set its
//! value, admins, and for a project's secret the members of that project.

use super::Denial;
use crate::Put;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_access::Identity;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    host::Choice,
    label::Labels,
    reference::references,
    resource::Declared,
    secret::Giver,
    spec::{Channel, Exporter, RoleName},
};
use watchkeep_store::{Store, command::Space};

/// Fields of a scrape job that do not affect where its requests go.
const JOB_FIELDS: [&str; 8] = [
    "scrape_interval",
    "scrape_timeout",
    "honor_labels",
    "honor_timestamps",
    "metric_relabel_configs",
    "sample_limit",
    "label_limit",
    "target_limit",
];

/// Fields of a channel that do not affect its destination. Each secret is bound separately.
const CHANNEL_FIELDS: [&str; 40] = [
    "title",
    "project",
    "send_resolved",
    "timeout_seconds",
    "daily_limit",
    "findings",
    "language",
    "location",
    "keyword",
    "mention",
    "silent",
    "severity",
    "severity_label",
    "from",
    "to",
    "contacts",
    "password_secret",
    "token_secret",
    "sign_secret",
    "app_secret",
    "key_secret",
    "callback_secret",
    "acknowledge",
    "corp_id",
    "agent_id",
    "robot_code",
    "account",
    "app_id",
    "key_id",
    "users",
    "departments",
    "tags",
    "sign_name",
    "template",
    "params",
    "format",
    "content_type",
    "success",
    "region",
    "picture",
];

/// Fields of an exporter that do not affect who gets its secrets.
const EXPORTER_FIELDS: [&str; 4] = ["title", "titles", "ids", "labels"];

/// Fields of a remote storage that do not affect its destination.
const STORAGE_FIELDS: [&str; 6] =
    ["title", "matchers", "write_relabel_configs", "protocol", "remote_timeout", "queue_config"];

/// Fields of a source that do not affect which server is queried.
const SOURCE_FIELDS: [&str; 7] =
    ["title", "port", "interval", "project", "job", "prune", "max_removed"];

/// A secret and its destination. A change of either needs authorization.
#[derive(PartialEq)]
struct Server {
    /// The fields of the object that determine who receives the secret.
    destination: Value,
    secret: String,
}

impl Server {
    /// The pairs of an object. A target also receives the secrets of its job.
    fn of(kind: Kind, spec: &Value, jobs: &JobSecrets) -> Vec<Self> {
        match kind {
            Kind::Channel => Self::of_channel(spec),
            Kind::ScrapeJob => {
                let mut destination = spec.clone();
                if let Some(fields) = destination.as_object_mut() {
                    fields.retain(|field, _| !JOB_FIELDS.contains(&field.as_str()));
                }
                secrets_of(kind, spec)
                    .map(|secret| Self { destination: destination.clone(), secret })
                    .collect()
            }
            Kind::Exporter | Kind::RemoteStorage | Kind::Source => {
                let harmless = match kind {
                    Kind::Exporter => &EXPORTER_FIELDS[..],
                    Kind::Source => &SOURCE_FIELDS[..],
                    _ => &STORAGE_FIELDS[..],
                };
                let mut destination = spec.clone();
                if let Some(fields) = destination.as_object_mut() {
                    fields.retain(|field, _| !harmless.contains(&field.as_str()));
                }
                // A source's targets receive the secrets of the jobs that it names.
                let services = spec["services"].as_array().into_iter().flatten();
                let named = services.chain([&spec["job"]]).filter(|_| kind == Kind::Source);
                let by_jobs = named.filter_map(|job| jobs.get(job.as_str()?)).flatten().cloned();
                let secrets = secrets_of(kind, spec).chain(by_jobs);
                secrets.map(|secret| Self { destination: destination.clone(), secret }).collect()
            }
            // Nearly all fields count, because labels can redirect requests too.
            Kind::Target => {
                let of_job = spec["job"].as_str().and_then(|job| jobs.get(job));
                let secrets = of_job.into_iter().flatten().cloned().chain(secrets_of(kind, spec));
                let mut destination = spec.clone();
                if let Some(fields) = destination.as_object_mut() {
                    fields.retain(|field, _| !["title", "titles", "ids"].contains(&field.as_str()));
                }
                secrets.map(|secret| Self { destination: destination.clone(), secret }).collect()
            }
            _ => Vec::new(),
        }
    }

    /// One for each secret that a channel uses, except a secret address: the user who set that chose the
    /// destination.
    fn of_channel(spec: &Value) -> Vec<Self> {
        // Normalize, so that omitted defaults compare equal to explicit ones.
        let normalized = serde_json::from_value::<Channel>(spec.clone()).map(serde_json::to_value);
        let Ok(Ok(mut destination)) = normalized else { return Vec::new() };
        let secrets = references(Kind::Channel, &destination).into_iter().filter(|reference| {
            reference.kind == Kind::Secret && reference.path != "address_secret"
        });
        let secrets: Vec<String> = secrets.map(|reference| reference.name).collect();
        if let Some(fields) = destination.as_object_mut() {
            fields.retain(|field, _| !CHANNEL_FIELDS.contains(&field.as_str()));
        }
        secrets
            .into_iter()
            .map(|secret| Self { destination: destination.clone(), secret })
            .collect()
    }
}

fn secrets_of(kind: Kind, spec: &Value) -> impl Iterator<Item = String> + use<> {
    let all = references(kind, spec).into_iter();
    all.filter(|reference| reference.kind == Kind::Secret).map(|secret| secret.name)
}

/// The secrets that a host with this name and these labels gets through `exporters`.
fn given_to_host(name: &str, labels: &Labels, exporters: &[Value]) -> Vec<Server> {
    let chosen = exporters.iter().filter(|spec| {
        let exporter: Option<Exporter> = serde_json::from_value((*spec).clone()).ok();
        exporter.is_some_and(|exporter| Choice::of(&exporter).holds(name, labels))
    });
    let secrets = chosen.flat_map(|spec| secrets_of(Kind::Exporter, spec));
    secrets.map(|secret| Server { destination: name.into(), secret }).collect()
}

/// Scrape job → the secrets that it signs in with.
type JobSecrets = BTreeMap<String, Vec<String>>;

fn job_secrets(job: &Value) -> Vec<String> {
    secrets_of(Kind::ScrapeJob, job).collect()
}

/// Refuses objects by which a password would reach another server than before, unless their author may decide that.
pub(super) struct SecretBinding<'a> {
    store: &'a Store,
    state: &'a DeclaredState,
    actor: &'a str,
    jobs_before: JobSecrets,
    jobs_after: JobSecrets,
    exporters: Vec<Value>,
}

impl<'a> SecretBinding<'a> {
    /// `None` for admins, who may send any password anywhere.
    pub(super) fn new(
        store: &'a Store,
        state: &'a DeclaredState,
        puts: &[Put],
        identity: &'a Identity,
    ) -> Option<Self> {
        if identity.access.is_everywhere(RoleName::Admin) {
            return None;
        }
        let jobs = state.of(Kind::ScrapeJob);
        let jobs_before: JobSecrets =
            jobs.map(|job| (job.name.to_string(), job_secrets(&job.spec))).collect();
        let mut jobs_after = jobs_before.clone();
        for job in puts.iter().map(|put| &put.declared).filter(|it| it.kind == Kind::ScrapeJob) {
            jobs_after.insert(job.name.to_string(), job_secrets(&job.spec));
        }
        let exporters = state.of(Kind::Exporter).map(|it| (*it.spec).clone()).collect();
        Some(Self { store, state, actor: &identity.actor, jobs_before, jobs_after, exporters })
    }

    pub(super) fn check(&self, put: &Declared) -> Result<(), Denial> {
        let project = match put.kind {
            Kind::Channel | Kind::Exporter | Kind::Target => put.spec["project"].as_str(),
            _ => None,
        };
        for server in self.new_servers(put) {
            if self.state.get(Kind::Secret, &server.secret).is_none() {
                // The row of a deleted secret does not belong to a new one of the same name.
                continue;
            }
            let Some((_, row)) = self.store.row(Space::Secret, server.secret.as_bytes())? else {
                continue;
            };
            let giver = Giver::of(&row);
            let is_theirs = giver.project.is_some() && giver.project.as_deref() == project;
            if !is_theirs && giver.actor != self.actor {
                return Err(Denial::Forbidden(format!(
                    "{}/{} would show the value of secret/{} to another server: only the person \
                     who set that value or an admin can do this; or set the value again first",
                    put.kind, put.name, server.secret
                )));
            }
        }
        Ok(())
    }

    fn new_servers(&self, put: &Declared) -> Vec<Server> {
        let before = self.state.get(put.kind, put.name.as_str());
        let (mut servers, known) = if put.kind == Kind::Host {
            let given = |labels| given_to_host(put.name.as_str(), labels, &self.exporters);
            // A different agent key means a different machine.
            let same = before.filter(|it| it.spec["agent"] == put.spec["agent"]);
            (given(&put.labels), same.map(|it| given(&it.labels)))
        } else {
            let known = before.map(|it| Server::of(put.kind, &it.spec, &self.jobs_before));
            (Server::of(put.kind, &put.spec, &self.jobs_after), known)
        };
        let known = known.unwrap_or_default();
        servers.retain(|server| !known.contains(server));
        servers
    }
}
