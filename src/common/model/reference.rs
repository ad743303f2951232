//! Finds the references from each declared object to others.

use super::{
    Kind,
    address_login::{EXPORTER_SETTINGS, Login},
    resource::Key,
    spec::RoleName,
};
use serde_json::Value;

/// One field that names another object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reference {
    /// Path below the spec: `channels/0`.
    pub path: String,
    /// The kind of the object that must exist.
    pub kind: Kind,
    /// Its name, as written.
    pub name: String,
}

impl Reference {
    /// `None` when the text is not even a name.
    #[must_use]
    pub fn key(&self) -> Option<Key> {
        Some(Key { kind: self.kind, name: self.name.parse().ok()? })
    }
}

/// The fields that refer to objects: the kind that has the field, its path in the spec (`*` = every item of a list or
/// field of a map), and the kind that it refers to.
const FIELDS: &[(Kind, &str, Kind)] = &[
    (Kind::Department, "owner", Kind::Contact),
    (Kind::Contact, "channels/*", Kind::Channel),
    (Kind::Team, "members/*", Kind::Contact),
    (Kind::Team, "receiver", Kind::Receiver),
    (Kind::Project, "department", Kind::Department),
    (Kind::Project, "owner", Kind::Contact),
    (Kind::Project, "team", Kind::Team),
    (Kind::Exporter, "project", Kind::Project),
    (Kind::Exporter, "secrets/*/secret", Kind::Secret),
    (Kind::Exporter, "asks/check/basic_auth/password_secret", Kind::Secret),
    (Kind::Exporter, "asks/check/authorization/credentials_secret", Kind::Secret),
    (Kind::ScrapeJob, "basic_auth/password_secret", Kind::Secret),
    (Kind::ScrapeJob, "authorization/credentials_secret", Kind::Secret),
    (Kind::ScrapeJob, "tls_config/key_secret", Kind::Secret),
    (Kind::Target, "job", Kind::ScrapeJob),
    (Kind::Target, "project", Kind::Project),
    (Kind::Target, "check/basic_auth/password_secret", Kind::Secret),
    (Kind::Target, "check/authorization/credentials_secret", Kind::Secret),
    (Kind::Target, "scrape/basic_auth/password_secret", Kind::Secret),
    (Kind::Target, "scrape/authorization/credentials_secret", Kind::Secret),
    (Kind::Source, "project", Kind::Project),
    (Kind::Source, "token_secret", Kind::Secret),
    (Kind::Source, "basic_auth/password_secret", Kind::Secret),
    (Kind::RemoteStorage, "basic_auth/password_secret", Kind::Secret),
    (Kind::RemoteStorage, "authorization/credentials_secret", Kind::Secret),
    (Kind::Region, "token_secret", Kind::Secret),
    (Kind::RuleGroup, "project", Kind::Project),
    (Kind::RuleTest, "rule_groups/*", Kind::RuleGroup),
    (Kind::Threshold, "project", Kind::Project),
    (Kind::Dashboard, "project", Kind::Project),
    (Kind::Secret, "project", Kind::Project),
    (Kind::Channel, "project", Kind::Project),
    (Kind::Channel, "address_secret", Kind::Secret),
    (Kind::Channel, "password_secret", Kind::Secret),
    (Kind::Channel, "token_secret", Kind::Secret),
    (Kind::Channel, "sign_secret", Kind::Secret),
    (Kind::Channel, "app_secret", Kind::Secret),
    (Kind::Channel, "key_secret", Kind::Secret),
    (Kind::Channel, "callback_secret", Kind::Secret),
    (Kind::Channel, "encrypt_secret", Kind::Secret),
    (Kind::Channel, "secret_headers/*", Kind::Secret),
    (Kind::Channel, "contacts/*", Kind::Contact),
    (Kind::Rotation, "project", Kind::Project),
    (Kind::Rotation, "contacts/*", Kind::Contact),
    (Kind::Rotation, "swaps/*/contact", Kind::Contact),
    (Kind::Rotation, "away/*/contact", Kind::Contact),
    (Kind::Receiver, "project", Kind::Project),
    (Kind::Receiver, "channels/*", Kind::Channel),
    (Kind::Receiver, "fallback/*", Kind::Channel),
    (Kind::Receiver, "contacts/*", Kind::Contact),
    (Kind::Receiver, "teams/*", Kind::Team),
    (Kind::Receiver, "rotation", Kind::Rotation),
    (Kind::Route, "project", Kind::Project),
    (Kind::Route, "receiver", Kind::Receiver),
    (Kind::Route, "active_time_intervals/*", Kind::TimeInterval),
    (Kind::Route, "mute_time_intervals/*", Kind::TimeInterval),
    (Kind::TimeInterval, "project", Kind::Project),
    (Kind::Policy, "projects/*", Kind::Project),
    (Kind::Policy, "departments/*", Kind::Department),
    (Kind::Policy, "receiver", Kind::Receiver),
    (Kind::Policy, "active_time_intervals/*", Kind::TimeInterval),
    (Kind::Policy, "mute_time_intervals/*", Kind::TimeInterval),
    (Kind::Policy, "lines/*/receiver", Kind::Receiver),
    (Kind::Policy, "lines/*/steps/*/receiver", Kind::Receiver),
    (Kind::Policy, "lines/*/steps/*/rotation", Kind::Rotation),
    (Kind::Policy, "lines/*/active_time_intervals/*", Kind::TimeInterval),
    (Kind::Policy, "lines/*/mute_time_intervals/*", Kind::TimeInterval),
    (Kind::StatusPage, "project", Kind::Project),
    (Kind::Maintenance, "project", Kind::Project),
    (Kind::Job, "project", Kind::Project),
    (Kind::Dependency, "project", Kind::Project),
    (Kind::Pause, "project", Kind::Project),
    (Kind::Settings, "alertmanager/default_receiver", Kind::Receiver),
    (Kind::Settings, "storage/place/secret_key", Kind::Secret),
    (Kind::Settings, "backups/passphrase_secret", Kind::Secret),
    (Kind::Settings, "backups/s3/secret_key", Kind::Secret),
    (Kind::Settings, "heartbeat/address_secret", Kind::Secret),
    (Kind::Settings, "daily_summary/receiver", Kind::Receiver),
    (Kind::Settings, "reports/*/receiver", Kind::Receiver),
    (Kind::Settings, "reports/*/projects/*", Kind::Project),
    (Kind::Settings, "sign_in/oidc/client_secret", Kind::Secret),
    (Kind::Settings, "sign_in/ldap/bind_password", Kind::Secret),
    (Kind::Settings, "sign_in/oidc/grants/*/role", Kind::Role),
    (Kind::Settings, "sign_in/ldap/grants/*/role", Kind::Role),
    (Kind::User, "role", Kind::Role),
    (Kind::User, "also/*/role", Kind::Role),
    (Kind::Token, "role", Kind::Role),
];

/// All references of an object of `kind`; a list field gives one for each item.
#[must_use]
pub fn references(kind: Kind, spec: &Value) -> Vec<Reference> {
    let mut references = Vec::new();
    for (_, pattern, to) in FIELDS.iter().filter(|(from, _, _)| *from == kind) {
        let mut add = |path: &str, name: &str| {
            if *to == Kind::Role && RoleName::of(name).is_some() {
                // A built-in role is not an object.
                return;
            }
            if matches!(kind, Kind::RuleGroup | Kind::Dashboard) && name.is_empty() {
                // An empty project means that it is shared.
                return;
            }
            references.push(Reference { path: path.to_owned(), kind: *to, name: name.to_owned() });
        };
        follow(spec, pattern, &mut String::new(), &mut add);
    }
    if kind == Kind::Exporter {
        references.extend(secrets_in_addresses(spec));
    }
    references
}

/// The secrets that stand for passwords in an exporter's flags and variables.
fn secrets_in_addresses(exporter: &Value) -> Vec<Reference> {
    let mut references = Vec::new();
    let mut add = |path: &str, text: &str| {
        for name in Login::all(text).filter_map(|it| it.secret()) {
            references.push(Reference {
                path: path.to_owned(),
                kind: Kind::Secret,
                name: name.to_string(),
            });
        }
    };
    for field in EXPORTER_SETTINGS {
        follow(&exporter[field], "*", &mut field.to_owned(), &mut add);
    }
    references
}

/// Calls `found` with the path and text of every string that `pattern` matches.
fn follow(value: &Value, pattern: &str, path: &mut String, found: &mut impl FnMut(&str, &str)) {
    let (step, rest) = pattern.split_once('/').unwrap_or((pattern, ""));
    let mut into = |key: &str, child: &Value| {
        let length = path.len();
        if length > 0 {
            path.push('/');
        }
        path.push_str(key);
        match child {
            Value::String(text) if rest.is_empty() => found(path, text),
            _ if rest.is_empty() => {}
            _ => follow(child, rest, path, found),
        }
        path.truncate(length);
    };
    match value {
        Value::Array(items) if step == "*" => {
            for (position, item) in items.iter().enumerate() {
                into(&position.to_string(), item);
            }
        }
        Value::Object(fields) if step == "*" => {
            for (name, child) in fields {
                into(name, child);
            }
        }
        Value::Object(fields) => {
            if let Some(child) = fields.get(step) {
                into(step, child);
            }
        }
        _ => {}
    }
}
