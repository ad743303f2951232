//! What the Garages and their clients know and nobody else, made from the cluster's key: the same on every
//! node, also on one that replaces another, and in no declared object.

use data_encoding::HEXLOWER;
use watchkeep_base::redact::Secret;
use watchkeep_peer::data_key::DataKey;
use watchkeep_render::garage::{KEY_FILE, RPC_SECRET_FILE};

/// A key of S3.
pub struct AccessKey {
    /// No secret.
    pub id: String,
    /// Opens the bucket.
    pub secret: Secret<String>,
}

/// That of Thanos.
#[must_use]
pub fn access_key(key: &DataKey) -> AccessKey {
    let id = key.derive("garage: id of the key of the bucket");
    // As Garage makes them.
    let id = format!("GK{}", HEXLOWER.encode(&id.expose()[..12]));
    AccessKey { id, secret: hex(key, "garage: key of the bucket") }
}

/// The files that programs read it from, by name, beside the folders of the components.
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
    fn every_node_has_the_same_and_other_clusters_have_others() {
        let (key, other) = (DataKey::mint().unwrap(), DataKey::mint().unwrap());
        let [(_, between), (_, bucket)] = files(&key);
        assert_eq!(between.expose().len(), 64);
        let AccessKey { id, secret } = access_key(&key);
        assert_eq!((id.len(), secret.expose().len()), (26, 64));
        assert!(bucket.expose().contains(&id) && bucket.expose().contains(secret.expose()));
        assert!(!bucket.expose().contains(between.expose()));
        assert_eq!(access_key(&key).id, id);
        assert_ne!(access_key(&other).id, id);
    }
}
