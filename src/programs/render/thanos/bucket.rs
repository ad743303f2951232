//! The object store's address and credentials, for the Thanos programs.
//!
//! The secret key is in no configuration. S3 clients read it from a file for each request, so a new value takes effect
//! at once, without a restart.

use super::labels;
use crate::{Component, Context, File, RenderError, SecretWrapper, garage, process::Frame, yaml};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::path::Path;
use watchkeep_model::spec::{S3Encryption, S3Place, StoragePlace, StorageSettings};

const FILE: &str = "objstore.yml";
const CA: &str = "objstore-ca.pem";
const SELECTOR: &str = "blocks.yml";

/// The variable that names the credentials file for S3 clients.
const KEY_FILE: &str = "AWS_SHARED_CREDENTIALS_FILE";
/// A dead address for the fallback to a credentials service. Otherwise they would query a cloud's metadata service.
const KEY_SERVICE: (&str, &str) = ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:0/");

/// The storage settings, if this node has the builds that they need.
pub(super) fn of<'c>(context: &'c Context<'_>) -> Option<&'c StorageSettings> {
    let has_all = |storage: &&StorageSettings| {
        let needs_garage = garage::place(Some(storage)).is_some();
        super::runs(context) && (!needs_garage || context.facts.builds.contains_key(garage::NAME))
    };
    context.settings.storage.as_ref().filter(has_all)
}

/// Configures a component to use the object store.
pub(super) fn connect(
    context: &Context<'_>,
    frame: &Frame<'_>,
    storage: &StorageSettings,
    component: &mut Component,
) -> Result<(), RenderError> {
    let ca = frame.home.join("config").join(CA);
    let text = yaml::file(FILE, &config(context, &storage.place, &ca))?;
    component.files.insert(FILE.to_owned(), File::new(text, None));
    component.process.args.push(frame.config_flag("--objstore.config-file", FILE));
    match &storage.place {
        StoragePlace::Directory(place) => component.shared_dir = Some((&place.directory).into()),
        StoragePlace::S3(place) => {
            let ca = place.ca.as_ref().map(|pem| (CA.to_owned(), File::new(pem.as_str(), None)));
            component.files.extend(ca);
            log_in(context, place, component);
        }
        StoragePlace::Site(_) => {
            set_key_file(&context.facts.components_dir.join(garage::KEY_FILE), component);
        }
    }
    Ok(())
}

fn config(context: &Context<'_>, place: &StoragePlace, ca: &Path) -> Value {
    let place = match place {
        StoragePlace::S3(place) => place,
        StoragePlace::Directory(place) => {
            return json!({"config": {"directory": place.directory}, "type": "FILESYSTEM"});
        }
        StoragePlace::Site(_) => {
            let endpoint = garage::s3_of(context.member).to_string();
            // Garage can hold a request that it sent to a node that has just died. The client would repeat it only
            // after two minutes.
            let config = json!({"bucket": garage::BUCKET, "endpoint": endpoint, "insecure": true,
                "http_config": {"response_header_timeout": "30s"}, "region": garage::REGION});
            return json!({"config": config, "type": "S3"});
        }
    };
    let mut config = json!({
        "bucket": place.bucket,
        "endpoint": place.endpoint,
        "insecure": place.insecure,
        "region": place.region,
    });
    if place.ca.is_some() {
        config["http_config"] = json!({"tls_config": {"ca_file": ca}});
    }
    match place.encryption {
        None => {}
        Some(S3Encryption::S3) => config["sse_config"] = json!({"type": "SSE-S3"}),
        Some(S3Encryption::Kms) => {
            config["sse_config"] = json!({"kms_key_id": place.kms_key, "type": "SSE-KMS"});
        }
    }
    json!({"config": config, "prefix": place.prefix, "type": "S3"})
}

fn log_in(context: &Context<'_>, place: &S3Place, component: &mut Component) {
    let dir = context.facts.secrets_of(&component.name);
    set_key_file(&dir.join(&place.secret_key), component);
    let around = SecretWrapper {
        before: format!(
            "[default]\naws_access_key_id = `{}`\naws_secret_access_key = `",
            place.access_key
        ),
        after: "`\n".to_owned(),
    };
    component.secret_wrappers.insert(place.secret_key.clone(), around);
    component.secrets.insert(place.secret_key.clone());
    component.secrets_dir = Some(dir);
}

fn set_key_file(file: &Path, component: &mut Component) {
    let (service, nowhere) = KEY_SERVICE;
    let env = [(KEY_FILE, file.display().to_string()), (service, nowhere.to_owned())];
    component.process.env.extend(env.map(|(name, value)| (name.to_owned(), value)));
}

/// Limits a component to the blocks whose origin matches, since others may use the same bucket.
pub(super) fn select_blocks(
    frame: &Frame<'_>,
    origin: &str,
    component: &mut Component,
) -> Result<(), RenderError> {
    let choice = json!([{"action": "keep", "regex": origin, "source_labels": [labels::ORIGIN]}]);
    component.files.insert(SELECTOR.to_owned(), File::new(yaml::file(SELECTOR, &choice)?, None));
    component.process.args.push(frame.config_flag("--selector.relabel-config-file", SELECTOR));
    Ok(())
}

/// The name of the file in which a sidecar lists the blocks that it has uploaded. It depends on the storage, so that a
/// new storage gets all blocks that are still on the disk.
#[must_use]
pub fn list_of_uploaded(storage: &StorageSettings) -> String {
    let place = match &storage.place {
        StoragePlace::S3(S3Place { endpoint, bucket, prefix, .. }) => {
            format!("s3 {endpoint} {bucket} {prefix}")
        }
        StoragePlace::Directory(place) => format!("directory {}", place.directory),
        StoragePlace::Site(place) => format!("site {}", place.copies),
    };
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(place)[..4]);
    format!("thanos.shipper.{hash}.json")
}

#[cfg(test)]
mod tests {
    use super::{
        super::{COMPACT, Placement, QUERY, STORE, Shard},
        *,
    };
    use crate::{
        NodeFacts, Rendered,
        fixture::{cluster, facts, leading_compact, put, two_shards, with_bucket, with_thanos},
        render,
    };
    use watchkeep_model::{Kind, NodeId, cluster::DeclaredState};

    fn with_storage() -> DeclaredState {
        let mut state = cluster(3);
        put(&mut state, Kind::Settings, "default", with_bucket());
        state
    }

    fn rendered(state: &DeclaredState, facts: &NodeFacts) -> Rendered {
        render(state, NodeId(1), facts).unwrap()
    }

    fn text(component: &Component, file: &str) -> String {
        String::from_utf8(component.files[file].bytes.to_vec()).unwrap()
    }

    #[test]
    fn every_program_gets_the_bucket_and_reads_the_key_from_a_file() {
        let components = rendered(&with_storage(), &leading_compact()).components;
        let programs = [Shard::FIRST.sidecar(), STORE, COMPACT].map(|name| &components[name]);
        for program in programs {
            let config: Value = serde_saphyr::from_str(&text(program, FILE)).unwrap();
            assert_eq!(config["type"], "S3");
            assert_eq!(
                (&config["prefix"], &config["config"]["bucket"]),
                (&json!("site-a"), &json!("metrics"))
            );
            assert_eq!(config["config"]["sse_config"]["type"], "SSE-S3");
            let ca = config["config"]["http_config"]["tls_config"]["ca_file"].as_str().unwrap();
            assert!(program.files.contains_key(ca.rsplit('/').next().unwrap()), "{ca}");

            let key = program.secrets_dir.as_ref().unwrap().join("store-key");
            assert_eq!(program.process.env[KEY_FILE], key.display().to_string());
            let SecretWrapper { before, after } = &program.secret_wrappers["store-key"];
            let file = format!("{before}SECRET{after}");
            assert!(file.contains("aws_access_key_id = `AKIA0`\n"), "{file}");
            assert!(file.ends_with("aws_secret_access_key = `SECRET`\n"), "{file}");
            let visible = format!("{config} {:?}", program.process.args);
            assert!(!visible.contains("AKIA0") && !visible.contains("store-key"), "{visible}");
        }
        let own: std::collections::BTreeSet<_> =
            programs.iter().map(|it| &it.secrets_dir).collect();
        assert_eq!(own.len(), 3, "what one no longer needs another one may");
    }

    #[test]
    fn one_node_compacts_only_this_clusters_blocks() {
        let state = with_storage();
        let components = rendered(&state, &leading_compact()).components;
        let compact = &components[COMPACT];
        assert!(
            text(compact, SELECTOR).contains("0011223344556677/.+"),
            "{}",
            text(compact, SELECTOR)
        );
        let has_argument = |arg: &str| compact.process.args.iter().any(|it| it == arg);
        assert!(
            has_argument("--retention.resolution-raw=30d")
                && has_argument("--retention.resolution-5m=180d")
        );
        assert!(!compact.process.args.iter().any(|it| it.contains("resolution-1h")), "for ever");
        assert!(compact.process.env.contains_key(watchkeep_model::process::LEASE));
        let others = rendered(&state, &with_thanos()).components;
        assert!(others.contains_key(STORE) && !others.contains_key(COMPACT));
    }

    #[test]
    fn each_prometheus_has_an_origin_of_its_own_that_query_takes_away() {
        let mut state = two_shards();
        let mut settings = with_bucket();
        settings["prometheus"] = json!({"shards": 2});
        put(&mut state, Kind::Settings, "default", settings);
        let mut origins = std::collections::BTreeSet::new();
        for node in state.members.keys() {
            let components = render(&state, *node, &with_thanos()).unwrap().components;
            for (shard, _) in Placement::of(&state).on(*node) {
                let prometheus = &components[shard.prometheus()];
                let config: Value =
                    serde_saphyr::from_str(&text(prometheus, "prometheus.yml")).unwrap();
                let labels = config["global"]["external_labels"].clone();
                assert_eq!(labels["watchkeep_origin"], format!("0011223344556677/{node}"));
                assert!(origins.insert(labels.to_string()), "{labels}");
                let query_args = &components[QUERY].process.args;
                for label in labels.as_object().unwrap().keys() {
                    assert!(
                        query_args.contains(&format!("--query.replica-label={label}")),
                        "{query_args:?}"
                    );
                }
            }
            let endpoints = &components[QUERY].live_files["endpoints.yml"].bytes;
            assert!(str::from_utf8(endpoints).unwrap().contains("127.0.0.1:10905"));
        }
        assert_eq!(origins.len(), 4);
    }

    #[test]
    fn prometheus_keeps_less_only_where_all_of_it_was_uploaded() {
        let state = with_storage();
        let node = *Placement::of(&state).prometheus.values().next().unwrap();
        let arguments = |facts: &NodeFacts| {
            let mut components = render(&state, node, facts).unwrap().components;
            components.remove("prometheus").unwrap().process.args
        };
        let time = |time: &str| format!("--storage.tsdb.retention.time={time}");
        let mut facts = with_thanos();
        let before = arguments(&facts);
        assert!(before.contains(&time("15d")), "{before:?}");
        assert!(before.contains(&"--storage.tsdb.max-block-duration=2h".to_owned()), "{before:?}");
        facts.uploaded.insert("prometheus".into());
        assert!(arguments(&facts).contains(&time("2d")));
    }

    #[test]
    fn without_thanos_nothing_changes_and_it_is_reported_missing() {
        let kept = rendered(&with_storage(), &facts());
        let missing = rendered(&cluster(3), &facts());
        assert_eq!(kept.components, missing.components);
        assert_eq!(kept.missing.iter().map(|it| &*it.name).collect::<Vec<_>>(), [STORE]);
        assert!(missing.missing.is_empty());
    }

    #[test]
    fn another_storage_gets_its_own_list_of_uploads() {
        let list = |storage: Value| list_of_uploaded(&serde_json::from_value(storage).unwrap());
        let mut bucket = with_bucket()["storage"].clone();
        let first = list(with_bucket()["storage"].clone());
        bucket["place"]["region"] = json!("eu-central-1");
        assert_eq!(list(bucket.clone()), first);
        bucket["place"]["prefix"] = json!("site-b");
        assert_ne!(list(bucket), first);
        let folder = json!({"place": {"type": "directory", "directory": "/srv/blocks"}});
        assert_ne!(list(folder), first);
    }
}
