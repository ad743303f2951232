//! A password goes to the server that it was set for.
//!
//! A channel names a server and the secret that is shown to it, and so do a remote storage, a source and a website check; a scrape job
//! shows one to all of its targets, and an exporter takes one to all of its hosts: whoever may change any of them could have any
//! password sent to a server of theirs. Where it is sent is therefore decided by those who know it: whoever
//! set the value, admins, and within a project its own people.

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

/// Fields of a scrape job that have no say in where its requests go.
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

/// Fields of a channel that have no say in where it leads. Secrets do not stand for each other.
const CHANNEL_FIELDS: [&str; 36] = [
    "title",
    "project",
    "send_resolved",
    "timeout_seconds",
    "daily_limit",
    "language",
    "location",
    "keyword",
    "mention",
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

/// Fields of an exporter that have no say in who gets its secrets.
const EXPORTER_FIELDS: [&str; 2] = ["title", "labels"];

/// Fields of a remote storage that have no say in where it is.
const STORAGE_FIELDS: [&str; 6] =
    ["title", "matchers", "write_relabel_configs", "protocol", "remote_timeout", "queue_config"];

/// Fields of a source that have no say in who is asked.
const SOURCE_FIELDS: [&str; 7] =
    ["title", "port", "interval", "project", "job", "prune", "max_removed"];

/// To whom a password is shown, and which: what a change of decides anew where it goes.
#[derive(PartialEq)]
struct Server {
    /// Whatever of the object decides who sees it.
    who: Value,
    secret: String,
}

impl Server {
    /// Of an object; targets are shown what their job is.
    fn of(kind: Kind, spec: &Value, jobs: &JobSecrets) -> Vec<Self> {
        match kind {
            Kind::Channel => Self::of_channel(spec),
            Kind::ScrapeJob => {
                let mut who = spec.clone();
                if let Some(fields) = who.as_object_mut() {
                    fields.retain(|field, _| !JOB_FIELDS.contains(&field.as_str()));
                }
                secrets_of(kind, spec).map(|secret| Self { who: who.clone(), secret }).collect()
            }
            Kind::Exporter | Kind::RemoteStorage | Kind::Source => {
                let harmless = match kind {
                    Kind::Exporter => &EXPORTER_FIELDS[..],
                    Kind::Source => &SOURCE_FIELDS[..],
                    _ => &STORAGE_FIELDS[..],
                };
                let mut who = spec.clone();
                if let Some(fields) = who.as_object_mut() {
                    fields.retain(|field, _| !harmless.contains(&field.as_str()));
                }
                // What it finds is shown what the jobs show that it names.
                let services = spec["services"].as_array().into_iter().flatten();
                let named = services.chain([&spec["job"]]).filter(|_| kind == Kind::Source);
                let by_jobs = named.filter_map(|job| jobs.get(job.as_str()?)).flatten().cloned();
                let secrets = secrets_of(kind, spec).chain(by_jobs);
                secrets.map(|secret| Self { who: who.clone(), secret }).collect()
            }
            // Labels steer requests, too.
            Kind::Target => {
                let of_job = spec["job"].as_str().and_then(|job| jobs.get(job));
                let secrets = of_job.into_iter().flatten().cloned().chain(secrets_of(kind, spec));
                secrets.map(|secret| Self { who: spec.clone(), secret }).collect()
            }
            _ => Vec::new(),
        }
    }

    /// One for each secret that a channel uses. An address that is a secret itself leads where whoever
    /// set it says.
    fn of_channel(spec: &Value) -> Vec<Self> {
        // With everything that need not be said.
        let whole = serde_json::from_value::<Channel>(spec.clone()).map(serde_json::to_value);
        let Ok(Ok(mut who)) = whole else { return Vec::new() };
        let secrets = references(Kind::Channel, &who).into_iter().filter(|reference| {
            reference.kind == Kind::Secret && reference.path != "address_secret"
        });
        let secrets: Vec<String> = secrets.map(|reference| reference.name).collect();
        if let Some(fields) = who.as_object_mut() {
            fields.retain(|field, _| !CHANNEL_FIELDS.contains(&field.as_str()));
        }
        secrets.into_iter().map(|secret| Self { who: who.clone(), secret }).collect()
    }
}

fn secrets_of(kind: Kind, spec: &Value) -> impl Iterator<Item = String> + use<> {
    let all = references(kind, spec).into_iter();
    all.filter(|reference| reference.kind == Kind::Secret).map(|secret| secret.name)
}

/// The secrets that the agent of a host gets for being called and labelled so, by `exporters`.
fn given_to_host(name: &str, labels: &Labels, exporters: &[Value]) -> Vec<Server> {
    let chosen = exporters.iter().filter(|spec| {
        let exporter: Option<Exporter> = serde_json::from_value((*spec).clone()).ok();
        exporter.is_some_and(|exporter| Choice::of(&exporter).holds(name, labels))
    });
    let secrets = chosen.flat_map(|spec| secrets_of(Kind::Exporter, spec));
    secrets.map(|secret| Server { who: name.into(), secret }).collect()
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
                // What is left of a deleted secret is no value of the next one.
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
            // Under another key it is another machine.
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
