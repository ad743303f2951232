//! Settings of the object store, and of backups, which have the same kinds of places.

use super::{Code, FieldError, Findings, duration, sign_in};
use http::uri::Authority;
use std::{
    path::{Component, Path},
    time::Duration,
};
use watchkeep_model::duration::parse_duration;
use watchkeep_model::spec::{
    BackupSettings, S3Encryption, S3Place, Settings, SitePlace, StoragePlace, StorageRetention,
};

/// Thanos downsamples to five minutes from blocks of 40 hours, and to an hour from blocks of ten days.
/// Data deleted earlier would never be downsampled, so Thanos refuses shorter retentions.
const MIN_RAW: (Duration, &str) = (Duration::from_hours(40), "40h");
const MIN_DOWNSAMPLED: (Duration, &str) = (Duration::from_hours(240), "10d");
/// Queries use the object store for data older than six hours.
const MIN_LOCAL: (Duration, &str) = (Duration::from_hours(12), "12h");

/// The errors of a storage place that is not declared yet. Paths are relative to the settings.
#[must_use]
pub fn check_storage(declared: &StoragePlace) -> Vec<FieldError> {
    let mut findings = Findings::alone();
    place(declared, &mut findings);
    findings.into_errors()
}

pub(super) fn check(settings: &Settings, findings: &mut Findings) {
    if let Some(declared) = &settings.backups {
        backups(declared, findings);
    }
    let Some(storage) = &settings.storage else { return };
    place(&storage.place, findings);
    let StorageRetention { raw, five_minutes, one_hour } = &storage.retention;
    for (field, text, min) in [
        ("retention/raw", raw, MIN_RAW),
        ("retention/five_minutes", five_minutes, MIN_DOWNSAMPLED),
        ("retention/one_hour", one_hour, MIN_DOWNSAMPLED),
    ] {
        at_least(field, text.as_deref(), min, findings);
    }
    let local =
        at_least("local_retention", storage.local_retention.as_deref(), MIN_LOCAL, findings);
    let all = &settings.prometheus.retention_time;
    if let (Some(local), Ok(all_time)) = (local, parse_duration(all))
        && local > all_time
    {
        let message = format!("must not be above prometheus.retention_time ({all})");
        findings.spec("storage/local_retention", Code::Duration, message);
    }
}

fn backups(declared: &BackupSettings, findings: &mut Findings) {
    duration::check(findings, "backups/every", Some(&declared.every), Duration::from_mins(1));
    if !(1..=365).contains(&declared.keep) {
        findings.spec("backups/keep", Code::BadValue, "must be between 1 and 365");
    }
    match (&declared.directory, &declared.s3) {
        (Some(_), Some(_)) => {
            findings.spec("backups/directory", Code::BadValue, "set either `directory` or `s3`");
        }
        (Some(path), None) => directory("backups/directory", path, findings),
        (None, Some(place)) => s3("backups/s3", place, findings),
        (None, None) => {}
    }
}

fn place(declared: &StoragePlace, findings: &mut Findings) {
    match declared {
        StoragePlace::S3(place) => s3("storage/place", place, findings),
        StoragePlace::Directory(place) => {
            directory("storage/place/directory", &place.directory, findings);
        }
        StoragePlace::Site(place) => site(place, findings),
    }
}

fn at_least(
    field: &str,
    text: Option<&str>,
    (min, shown): (Duration, &str),
    findings: &mut Findings,
) -> Option<Duration> {
    let message = match parse_duration(text?) {
        Ok(time) if time >= min => return Some(time),
        Ok(_) => format!("must be at least {shown}"),
        Err(error) => error.to_string(),
    };
    findings.spec(format_args!("storage/{field}"), Code::Duration, message);
    None
}

fn s3(path: &str, place: &S3Place, findings: &mut Findings) {
    let mut bad = |field: &str, message: &str| {
        findings.spec(format_args!("{path}/{field}"), Code::BadValue, message);
    };
    if !is_endpoint(&place.endpoint) {
        bad("endpoint", "must be HOST or HOST:PORT, without https:// and without a path");
    }
    if !(3..=63).contains(&place.bucket.len()) || !is_plain(&place.bucket, b".-_") {
        bad("bucket", "must have 3 to 63 letters, digits, `.`, `-` and `_`");
    }
    if !is_folder(&place.prefix) {
        bad("prefix", "must be a folder like site-a/metrics, without / at its ends");
    }
    if place.region.is_empty() || !is_plain(&place.region, b"-_") {
        bad("region", "must be the name of a region, such as eu-central-1");
    }
    if place.access_key.is_empty() || !place.access_key.bytes().all(|b| b.is_ascii_graphic()) {
        bad("access_key", "must be the id of an access key; the secret one belongs to a secret");
    }
    match (place.encryption, &place.kms_key) {
        (Some(S3Encryption::Kms), None) => bad("kms_key", "sse-kms requires the id of a key"),
        (Some(S3Encryption::S3) | None, Some(_)) => bad("kms_key", "is only for sse-kms"),
        (Some(S3Encryption::Kms), Some(key)) if !is_plain(key, b"-_:/") || key.is_empty() => {
            bad("kms_key", "must be the id of a key, or its ARN");
        }
        _ => {}
    }
    sign_in::certificates(&format!("{path}/ca"), place.ca.as_deref(), findings);
}

fn site(place: &SitePlace, findings: &mut Findings) {
    if place.size_gib == 0 {
        let message = "must be at least 1: what each node gives of its disk";
        findings.spec("storage/place/size_gib", Code::BadValue, message);
    }
    if !matches!(place.copies, 1 | 3) {
        let message = "must be 3, or 1 on a single node";
        findings.spec("storage/place/copies", Code::BadValue, message);
    }
}

fn directory(path: &str, folder: &str, findings: &mut Findings) {
    let mut steps = Path::new(folder).components();
    let is_absolute = steps.next() == Some(Component::RootDir);
    let folders: Vec<Component<'_>> = steps.collect();
    let is_plain = folders.iter().all(|step| matches!(step, Component::Normal(_)));
    if !is_absolute || !is_plain || folders.is_empty() || folder.contains(char::is_control) {
        let message = "must be the absolute path of a folder, such as /srv/blocks";
        findings.spec(path, Code::BadValue, message);
    }
}

fn is_endpoint(text: &str) -> bool {
    let Ok(authority) = text.parse::<Authority>() else { return false };
    let is_whole = authority.host() == text || authority.port_u16().is_some();
    is_whole && !authority.host().is_empty() && !text.contains('@')
}

fn is_plain(text: &str, marks: &[u8]) -> bool {
    text.bytes().all(|b| b.is_ascii_alphanumeric() || marks.contains(&b))
}

fn is_folder(text: &str) -> bool {
    let is_step = |step: &str| !matches!(step, "" | "." | "..") && is_plain(step, b".-_");
    text.is_empty() || text.split('/').all(is_step)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::{Kind, resource::Key};

    /// The errors of `storage`, each as `path: message`.
    fn errors_of(storage: Value) -> Vec<String> {
        let settings: Settings = serde_json::from_value(json!({ "storage": storage })).unwrap();
        let key = Key { kind: Kind::Settings, name: "default".parse().unwrap() };
        let mut findings = Findings::of(&key);
        check(&settings, &mut findings);
        let base = format!("{key}/spec/storage/");
        let errors = findings.into_errors().into_iter();
        errors.map(|it| format!("{}: {}", it.path.replace(&base, ""), it.message)).collect()
    }

    fn s3(more: Value) -> Value {
        let mut place = json!({"type": "s3", "endpoint": "s3.example:9000", "bucket": "metrics",
            "access_key": "AK", "secret_key": "s3"});
        place.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        json!({ "place": place })
    }

    #[test]
    fn common_places_are_accepted() {
        for good in [
            s3(json!({})),
            s3(
                json!({"endpoint": "10.0.0.9", "prefix": "site-a/metrics", "region": "eu-central-1",
                "encryption": "sse-kms", "kms_key": "arn:aws:kms:eu-central-1:1:key/a-b"}),
            ),
            s3(json!({"endpoint": "[fd00::9]:9000", "insecure": true, "encryption": "sse-s3"})),
            json!({"place": {"type": "directory", "directory": "/srv/blocks"},
                "retention": {"raw": "30d", "five_minutes": "180d", "one_hour": "5y"},
                "local_retention": "2d"}),
        ] {
            assert_eq!(errors_of(good), Vec::<String>::new());
        }
    }

    #[test]
    fn each_error_has_a_path_and_a_hint() {
        for (place, expected) in [
            (
                json!({"endpoint": "https://s3.example"}),
                "place/endpoint: must be HOST or HOST:PORT",
            ),
            (json!({"endpoint": "s3.example/metrics"}), "place/endpoint: "),
            (json!({"endpoint": "me@s3.example"}), "place/endpoint: "),
            (json!({"endpoint": ""}), "place/endpoint: "),
            (json!({"bucket": "my bucket"}), "place/bucket: must have 3 to 63"),
            (json!({"prefix": "/a"}), "place/prefix: must be a folder"),
            (json!({"prefix": "a/../b"}), "place/prefix: "),
            (json!({"region": ""}), "place/region: "),
            (json!({"access_key": "A K"}), "place/access_key: "),
            (json!({"encryption": "sse-kms"}), "place/kms_key: sse-kms requires"),
            (json!({"kms_key": "k"}), "place/kms_key: is only for sse-kms"),
            (json!({"ca": "none"}), "place/ca: contains no certificate"),
        ] {
            let errors = errors_of(s3(place.clone()));
            assert!(errors.len() == 1 && errors[0].starts_with(expected), "{place}: {errors:?}");
        }
        for folder in ["blocks", "/", "/srv/../etc", ""] {
            let place = json!({"place": {"type": "directory", "directory": folder}});
            assert_eq!(errors_of(place).len(), 1, "{folder}");
        }
    }

    #[test]
    fn retention_must_outlast_downsampling() {
        let with = |more: Value| {
            let mut storage = s3(json!({}));
            storage.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            errors_of(storage)
        };
        let short = json!({"retention": {"raw": "1d", "five_minutes": "9d", "one_hour": "soon"}});
        let errors = with(short);
        assert_eq!(
            errors[..2],
            ["retention/raw: must be at least 40h", "retention/five_minutes: must be at least 10d"]
        );
        assert!(
            errors[2].starts_with("retention/one_hour: `soon` is not a duration"),
            "{errors:?}"
        );
        assert_eq!(
            with(json!({"local_retention": "6h"})),
            ["local_retention: must be at least 12h"]
        );
        let above = with(json!({"local_retention": "16d"}));
        assert_eq!(above, ["local_retention: must not be above prometheus.retention_time (15d)"]);
    }
}
