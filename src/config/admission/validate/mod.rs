//! The rules of each kind, beyond its shape. References between objects are `plan`'s.

mod accounts;
mod address;
mod alerting;
mod contacts;
mod dashboard;
mod dimensions;
pub mod duration;
mod exporter;
mod host;
mod http_check;
mod labels;
mod matcher;
mod monitor_sets;
pub mod notification;
mod pack;
mod phones;
mod regexp;
mod region;
mod remote_storage;
mod routing;
mod rule_group;
mod scrape_job;
mod settings;
mod shape;
mod sign_in;
mod source;
mod status_page;
mod storage;
mod target;
mod template;
mod threshold;
mod titles;

pub(super) use monitor_sets::unmatched_monitors;
pub(super) use phones::normalize_phones;
pub use remote_storage::is_secretive_header;
pub use routing::MIN_GROUP_INTERVAL;
pub(super) use rule_group::check_rule;
pub use scrape_job::is_forbidden_in_job;
pub(super) use shape::read;
pub use storage::check_storage;
pub use target::probes;
pub use target::steers_scrape;
pub use template::may_query as template_may_query;
pub(super) use template::prints_value;
pub(super) use threshold::warnings as threshold_warnings;
pub(super) use titles::new_title;

use super::{Code, FieldError, field_error::Findings};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::{Declared, Key},
    spec,
};

/// All errors of one object, on its own and against `state`, to which the whole batch has already been
/// applied.
pub(super) fn validate(declared: &Declared, state: &DeclaredState) -> Vec<FieldError> {
    let key = Key { kind: declared.kind, name: declared.name.clone() };
    let mut findings = Findings::of(&key);
    let found = &mut findings;
    let value = &declared.spec;
    match declared.kind {
        Kind::Department => with(value, found, no_further_checks::<spec::Department>),
        Kind::Team => with(value, found, no_further_checks::<spec::Team>),
        Kind::Contact => with(value, found, |contact: &spec::Contact, found| {
            contacts::contact(contact, state, found);
            contacts::account(declared.name.as_str(), contact, state, found);
        }),
        Kind::Project => with(value, found, dimensions::project),
        Kind::PackDefinition => pack::check(declared, state, found),
        Kind::Host => with(value, found, |it: &spec::Host, found| {
            host::check(it, &declared.labels, state, found);
        }),
        Kind::Exporter => with(value, found, |it: &spec::Exporter, found| {
            titles::of_addresses(&it.titles, found);
            monitor_sets::ids(&it.ids, found);
            exporter::check(declared.name.as_str(), it, state, found);
        }),
        Kind::ScrapeJob => with(value, found, |job: &spec::ScrapeJob, found| {
            scrape_job::check(declared.name.as_str(), job, state, found);
        }),
        Kind::Target => with(value, found, |it: &spec::Target, found| {
            titles::of_addresses(&it.titles, found);
            monitor_sets::ids(&it.ids, found);
            target::check(it, state, found);
            http_check::check(declared.name.as_str(), it, state, found);
        }),
        Kind::Job => with(value, found, |it: &spec::Job, found| {
            if it.host.as_ref().is_some_and(|it| it.parse::<watchkeep_model::Name>().is_err()) {
                found.spec("host", Code::BadValue, "must be the name of a host, such as db-1");
            }
            if let Err((path, message)) = watchkeep_model::job::Schedule::parse(it) {
                found.spec(path, Code::BadValue, message);
            }
        }),
        Kind::Source => with(value, found, source::check),
        Kind::RemoteStorage => with(value, found, remote_storage::check),
        Kind::Region => with(value, found, region::check),
        Kind::RuleGroup => with(value, found, |group: &spec::RuleGroup, found| {
            rule_group::check(group, state, found);
        }),
        Kind::RuleTest => with(value, found, rule_group::test),
        Kind::Threshold => with(value, found, |it, found| threshold::check(it, state, found)),
        Kind::Dashboard => dashboard::check(value, found),
        Kind::Secret => with(value, found, no_further_checks::<spec::Secret>),
        Kind::Channel => with(value, found, |it: &spec::Channel, found| {
            notification::channel(it, state, found);
        }),
        Kind::Rotation => with(value, found, contacts::rotation),
        Kind::Receiver => with(value, found, notification::receiver),
        Kind::Route => with(value, found, |route: &spec::Route, found| {
            routing::route(declared.name.as_str(), route, found);
        }),
        Kind::Policy => with(value, found, routing::policy),
        Kind::TimeInterval => with(value, found, routing::time_interval),
        Kind::Inhibition => with(value, found, routing::inhibition),
        Kind::Silence => with(value, found, alerting::silence),
        Kind::StatusPage => with(value, found, status_page::check),
        Kind::Maintenance => with(value, found, monitor_sets::maintenance),
        Kind::Pause => with(value, found, monitor_sets::pause),
        Kind::Dependency => with(value, found, |it: &spec::Dependency, found| {
            monitor_sets::dependency(declared.name.as_str(), it, state, found);
        }),
        Kind::Settings => with(value, found, |it: &spec::Settings, found| {
            settings::check(declared.name.as_str(), it, state, found);
        }),
        Kind::Role => with(value, found, |role: &spec::Role, found| {
            accounts::role(declared.name.as_str(), role, found);
        }),
        Kind::User => with(value, found, accounts::user),
        Kind::Token => with(value, found, alerting::token),
    }
    findings.into_errors()
}

/// For kinds that need no checks beyond deserialization.
const fn no_further_checks<T>(_: &T, _: &mut Findings) {}

/// Runs `check` on the typed spec, or records why it does not deserialize.
fn with<T: serde::de::DeserializeOwned>(
    value: &serde_json::Value,
    findings: &mut Findings,
    check: impl FnOnce(&T, &mut Findings),
) {
    if let Some(spec) = shape::read(value, findings) {
        check(&spec, findings);
    }
}
