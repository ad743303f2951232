//! The passwords and tokens that Prometheus sends to targets and remote storages. Objects name secrets, and Prometheus'
//! configuration names files. Rendering never sees the values: the reconciler writes them into those files.

use crate::File;
use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeSet, path::Path};
use watchkeep_model::{Kind, cluster::DeclaredState, reference::references};

/// For each kind of login: its field, our field with the secret's name, and Prometheus' field with the file.
const LOGINS: [(&str, &str, &str); 3] = [
    ("basic_auth", "password_secret", "password_file"),
    ("authorization", "credentials_secret", "credentials_file"),
    ("tls_config", "key_secret", "key_file"),
];

/// The secrets that scrape jobs and remote storages use.
pub(super) fn used(state: &DeclaredState) -> BTreeSet<String> {
    let with_logins = state.of(Kind::ScrapeJob).chain(state.of(Kind::RemoteStorage));
    let used = with_logins.flat_map(|it| references(it.kind, &it.spec));
    used.filter(|reference| reference.kind == Kind::Secret).map(|secret| secret.name).collect()
}

/// The client certificates of all jobs, as files beside the configuration: promtool refuses a `key_file` without
/// a `cert_file`.
pub(super) fn client_certificates(state: &DeclaredState) -> impl Iterator<Item = (String, File)> {
    state.of(Kind::ScrapeJob).filter_map(|job| {
        let (path, pem) = client_certificate(job.spec["tls_config"].as_object()?)?;
        Some((path, File::new(pem, Some(job.key()))))
    })
}

/// The path of a job's client certificate, and its text.
fn client_certificate(tls: &Map<String, Value>) -> Option<(String, &str)> {
    let pem = tls.get("cert")?.as_str().filter(|_| tls.contains_key("key_secret"))?;
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(pem)[..8]);
    Some((format!("certificates/{hash}.pem"), pem))
}

/// Replaces the names of secrets in a job or storage by the paths of their files in `dir`.
pub(super) fn use_secret_files(job: &mut Map<String, Value>, dir: &Path) {
    if let Some(Value::Object(tls)) = job.get_mut("tls_config")
        && let Some((path, _)) = client_certificate(tls)
    {
        tls.remove("cert");
        tls.insert("cert_file".to_owned(), path.into());
    }
    for (login, secret, file) in LOGINS {
        let Some(Value::Object(login)) = job.get_mut(login) else { continue };
        if let Some(Value::String(name)) = login.remove(secret) {
            login.insert(file.to_owned(), json!(dir.join(name)));
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        fixture::{cluster, facts, put},
        render,
    };
    use serde_json::json;
    use watchkeep_model::{Kind, NodeId};

    #[test]
    fn a_job_names_the_files_of_its_secrets() {
        let mut state = cluster(1);
        let basic = json!({"basic_auth": {"username": "prom", "password_secret": "db"}});
        let bearer = json!({"authorization": {"credentials_secret": "api.token"}});
        put(&mut state, Kind::ScrapeJob, "db", basic);
        put(&mut state, Kind::ScrapeJob, "api", bearer);
        put(&mut state, Kind::ScrapeJob, "etcd", json!({"tls_config": {"key_secret": "etcd"}}));
        let facts = facts();
        let rendered = render(&state, NodeId(1), &facts).unwrap();
        let prometheus = &rendered.components["prometheus"];
        let text = std::str::from_utf8(&prometheus.files["prometheus.yml"].bytes).unwrap();
        for (secret, field) in
            [("db", "password_file"), ("api.token", "credentials_file"), ("etcd", "key_file")]
        {
            assert!(prometheus.secrets.contains(secret));
            let file = facts.secrets_dir.join(secret);
            assert!(text.contains(&format!("{field}: {}", file.display())), "{text}");
        }
        assert!(!text.contains("_secret"), "{text}");
    }
}
