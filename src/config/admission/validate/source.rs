//! Sources: each type must have the fields that it needs, and no others.

use super::{
    Code, Findings, duration,
    notification::{check_certificates, check_url},
};
use std::time::Duration;
use watchkeep_model::{
    Name,
    spec::{RecordType, Source, SourceType},
};

/// More frequent pulls would burden the other system.
const MIN_INTERVAL: Duration = Duration::from_secs(5);

pub(super) fn check(it: &Source, findings: &mut Findings) {
    let is = |types: &[SourceType]| types.contains(&it.system);
    let consul = is(&[SourceType::Consul]);
    let dns = is(&[SourceType::Dns]);
    for (field, is_set, has_effect) in [
        ("url", it.url.is_some(), !dns),
        ("datacenter", it.datacenter.is_some(), consul),
        ("services", !it.services.is_empty(), consul),
        ("tags", !it.tags.is_empty(), consul),
        ("filter", it.filter.is_some(), consul),
        ("names", !it.names.is_empty(), dns),
        ("record", it.record.is_some(), dns),
        ("token_secret", it.token_secret.is_some(), !dns),
        ("basic_auth", it.basic_auth.is_some(), !dns),
        ("ca", it.ca.is_some(), !dns),
        ("imported", it.imported.is_some(), !is(&[SourceType::Json, SourceType::Csv])),
    ] {
        if is_set && !has_effect {
            findings.spec(field, Code::BadValue, "has no effect with this `type`; leave it out");
        }
    }
    match &it.url {
        Some(url) => findings.check("url", Code::Url, check_url(url)),
        None if !dns => findings.spec("url", Code::BadValue, "is needed with this `type`"),
        None => {}
    }
    if dns {
        names(it, findings);
    }
    if it.imported.is_some() && (it.project.is_none() || it.job.is_none()) {
        findings.spec("imported", Code::BadValue, "needs `project` and `job`");
    }
    if it.port == Some(0) {
        findings.spec("port", Code::BadValue, "must be 1 to 65535");
    }
    if it.token_secret.is_some() && it.basic_auth.is_some() {
        let message = "cannot be used together with `basic_auth`; choose one";
        findings.spec("token_secret", Code::BadValue, message);
    }
    if let Some(ca) = &it.ca {
        findings.check("ca", Code::BadValue, check_certificates(ca));
    }
    if let Some(job) = &it.job {
        let name = job.parse::<Name>().map(drop).map_err(|error| error.to_string());
        findings.check("job", Code::BadName, name);
    }
    duration::check(findings, "interval", Some(&it.interval), MIN_INTERVAL);
    if it.max_removed > 100 {
        findings.spec("max_removed", Code::BadValue, "must be 0 to 100 (percent)");
    }
}

fn names(it: &Source, findings: &mut Findings) {
    if it.names.is_empty() {
        findings.spec("names", Code::BadValue, "at least one name is required");
    }
    for (at, name) in it.names.iter().enumerate() {
        let is_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
        if name.is_empty() || name.len() > 253 || !name.chars().all(is_name) {
            findings.spec(format_args!("names/{at}"), Code::BadValue, "is not a name in DNS");
        }
    }
    if it.record.unwrap_or_default() != RecordType::Srv && it.port.is_none() {
        let message = "is needed: these records have addresses and no ports";
        findings.spec("port", Code::BadValue, message);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, resource::Key};

    fn error_paths(spec: Value) -> Vec<String> {
        let key = Key { kind: Kind::Source, name: "s".parse().unwrap() };
        let mut findings = Findings::of(&key);
        check(&serde_json::from_value(spec).unwrap(), &mut findings);
        let paths = findings.into_errors().into_iter().map(|error| error.path);
        paths.map(|path| path.trim_start_matches("source/s/spec/").to_owned()).collect()
    }

    #[test]
    fn each_type_has_what_it_needs_and_nothing_else() {
        let none: [&str; 0] = [];
        for (spec, expected) in [
            (json!({"type": "consul", "url": "http://consul:8500", "tags": ["a"]}), &none[..]),
            (json!({"type": "dns", "names": ["_http._tcp.example.com"]}), &none),
            (json!({"type": "dns", "names": ["db"], "record": "A"}), &["port"]),
            (json!({"type": "dns", "url": "http://x"}), &["url", "names"]),
            (json!({"type": "http-sd", "url": "http://x", "imported": {}}), &["imported"]),
            (json!({"type": "csv", "services": ["a"]}), &["services", "url"]),
            (json!({"type": "json", "url": "ftp://x", "interval": "1s"}), &["url", "interval"]),
            (
                json!({"type": "http-sd", "url": "http://x", "max_removed": 101, "port": 0}),
                &["port", "max_removed"],
            ),
        ] {
            assert_eq!(error_paths(spec.clone()), expected, "{spec}");
        }
    }
}
