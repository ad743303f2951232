//! Garage's secrets, derived from the cluster's key. They are the same on every node, including a replacement, and
//! appear in no declared object.

use data_encoding::HEXLOWER;
use watchkeep_base::redact::Secret;
use watchkeep_peer::data_key::DataKey;
use watchkeep_render::garage::{KEY_FILE, RPC_SECRET_FILE};

/// An S3 access key.
pub struct AccessKey {
    pub id: String,
    pub secret: Secret<String>,
}

/// The key that Thanos uses.
#[must_use]
pub fn access_key(key: &DataKey) -> AccessKey {
    let id = key.derive("garage: id of the key of the bucket");
    // The format of Garage's own key ids.
    let id = format!("GK{}", HEXLOWER.encode(&id.expose()[..12]));
    AccessKey { id, secret: hex(key, "garage: key of the bucket") }
}

/// Names and contents of the secret files, which are stored next to the components' folders.
#[must_use]
pub fn files(key: &DataKey) -> [(&'static str, Secret<String>); 2] {
    let AccessKey { id, secret } = access_key(key);
    let text = format!(
        "[default]\naws_access_key_id = {id}\naws_secret_access_key = {}\n",
        secret.expose()
    );
    [(RPC_SECRET_FILE, hex(key, "garage: between nodes")), (KEY_FILE, Secret::new(text))]
}

fn hex(key: &DataKey, purpose: &str) -> Secret<String> {
    Secret::new(HEXLOWER.encode(key.derive(purpose).expose()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_stable_within_a_cluster_and_differ_between_clusters() {
        let key = DataKey::mint().unwrap();
        let other = DataKey::mint().unwrap();
        let [(_, rpc_secret), (_, bucket)] = files(&key);
        assert_eq!(rpc_secret.expose().len(), 64);
        let AccessKey { id, secret } = access_key(&key);
        assert_eq!((id.len(), secret.expose().len()), (26, 64));
        assert!(bucket.expose().contains(&id) && bucket.expose().contains(secret.expose()));
        assert!(!bucket.expose().contains(rpc_secret.expose()));
        assert_eq!(access_key(&key).id, id);
        assert_ne!(access_key(&other).id, id);
    }
}
