//! Targets with `scrape`, whose addresses are URLs. Each has a scrape pool of its own, so that its login goes to no other.
//!
//! The URL is the label `instance`, since services behind one gateway differ only in their paths.

use super::{Component, Context, secrets, target_index::TargetIndex};
use serde_json::{Map, Value, json};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    label::Labels,
    reference::references,
    spec::{ScrapeOptions, ScrapeUrl, Target},
};
use watchkeep_scope::owner;

/// The only settings that the job of such a target may have.
pub const JOB_FIELDS: [&str; 5] = [
    "scrape_interval",
    "scrape_timeout",
    "fallback_scrape_protocol",
    "metric_name_validation_scheme",
    "metric_name_escaping_scheme",
];
/// Takes the place of `__address__`, by which monitors and shards find the target first.
const SERVER: &str = "__tmp_watchkeep_server";

pub(super) struct UrlTarget<'a> {
    object: &'a Resource,
    pub(super) job: &'a str,
    project: &'a str,
    options: ScrapeOptions,
}

pub(super) fn all(state: &DeclaredState) -> Vec<UrlTarget<'_>> {
    let read = |name: &watchkeep_model::Name| {
        let object = state.get(Kind::Target, name.as_str())?;
        let target: &Target = object.spec()?;
        let mut options = ScrapeOptions::clone(target.scrape.as_ref()?);
        // Admission refuses this, but two writes that were each valid alone can add up to it.
        if !owner::misused(Kind::Target, name.as_str(), &object.spec, state).is_empty() {
            options.basic_auth = None;
            options.authorization = None;
        }
        Some(UrlTarget { object, job: &target.job, project: &target.project, options })
    };
    TargetIndex::of(state).with_urls.iter().filter_map(read).collect()
}

/// No project's name has a colon, so it is no pool of [`super::claims`].
pub(super) fn pool_name(job: &str, target: &str) -> String {
    format!("{job}@:url:{target}")
}

/// The labels that make Prometheus request `url`.
pub(super) fn labels(url: &str) -> Option<Labels> {
    let ScrapeUrl { server, mut labels } = ScrapeUrl::parse(url).ok()?;
    labels.insert(SERVER.to_owned(), server);
    labels.insert("instance".to_owned(), url.to_owned());
    Some(labels)
}

pub(super) fn add_secrets(state: &DeclaredState, component: &mut Component) {
    for target in all(state).iter().filter(|it| it.has_login()) {
        let used = references(Kind::Target, &target.object.spec).into_iter();
        for secret in used.filter(|it| it.kind == Kind::Secret) {
            component.secret_projects.insert(secret.name.clone(), target.project.to_owned());
            component.secrets.insert(secret.name);
        }
    }
}

impl UrlTarget<'_> {
    pub(super) fn pool_name(&self) -> String {
        pool_name(self.job, self.object.name.as_str())
    }

    /// The settings of its pool, with those of its `job`.
    pub(super) fn pool(
        &self,
        context: &Context<'_>,
        job: &Map<String, Value>,
    ) -> Map<String, Value> {
        let mut tls = json!({"insecure_skip_verify": self.options.insecure_skip_verify});
        if let Some(ca) = &self.options.ca {
            tls["ca"] = json!(ca);
        }
        let own = [
            ("basic_auth", json!(self.options.basic_auth)),
            ("authorization", json!(self.options.authorization)),
            ("tls_config", tls),
            // Prometheus would take the login along.
            ("follow_redirects", json!(!self.has_login())),
            (
                "relabel_configs",
                json!([{"source_labels": [SERVER], "target_label": "__address__"}]),
            ),
        ];
        let mut pool = job.clone();
        pool.retain(|field, _| JOB_FIELDS.contains(&field.as_str()));
        let own = own.into_iter().filter(|(_, value)| !value.is_null());
        pool.extend(own.map(|(field, value)| (field.to_owned(), value)));
        secrets::use_secret_files(&mut pool, &context.facts.secrets_dir);
        pool
    }

    const fn has_login(&self) -> bool {
        self.options.basic_auth.is_some() || self.options.authorization.is_some()
    }
}
