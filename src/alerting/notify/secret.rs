//! Values of secrets. They are stored in private rows, encrypted with the cluster's data key, and decrypted only where
//! they are used. The API cannot read one back.
//!
//! A value belongs to one incarnation of its object: a secret that is deleted and created again under the same
//! name has no value until one is set, or the deletion is undone. Rows without an object are swept once an hour.

use crate::cluster::{Cluster, decode, encode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{error::Error, sync::Arc};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    cluster::DeclaredState,
    resource::{Declared, Key},
    secret::{Giver, ReadSecretError},
};
use watchkeep_store::{
    Store,
    command::{Change, Precondition, Space},
};

/// Longest value, in bytes.
pub const MAX_BYTES: usize = 16 << 10;

/// Encrypts and decrypts bytes, bound to a purpose. Implemented by the holder of the data key.
pub trait Seal: Send + Sync + 'static {
    /// Encrypts `plain` into a text that only [`Self::open`] with the same purpose decrypts.
    fn seal(&self, purpose: &str, plain: &[u8]) -> Result<String, SealError>;

    /// Decrypts a text from [`Self::seal`].
    fn open(&self, purpose: &str, sealed: &str) -> Result<Secret<Vec<u8>>, SealError>;

    /// A key for this purpose alone, the same on every node.
    fn derive(&self, purpose: &str) -> Secret<Vec<u8>>;
}

/// Why a [`Seal`] failed. The text never holds the value.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct SealError(Box<dyn Error + Send + Sync>);

impl SealError {
    /// Wraps the error of the key.
    pub fn new(error: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self(error.into())
    }
}

/// Why the value of a secret was not set.
#[derive(Debug, thiserror::Error)]
pub enum SecretError {
    /// There is no such object.
    #[error("there is no secret `{0}`; create it first")]
    Missing(String),
    /// Empty, or longer than [`MAX_BYTES`].
    #[error("the value must have 1 to {MAX_BYTES} bytes")]
    Length,
    /// Sealing failed.
    #[error("the value cannot be sealed: {0}")]
    Seal(SealError),
}

/// Row of [`Space::Secret`].
#[derive(Debug, Serialize, Deserialize)]
struct Row {
    v: u8,
    /// The creation time of the secret that this value belongs to.
    created: UnixMs,
    sealed: String,
    /// Who set it, and the secret's project at that time.
    #[serde(flatten)]
    giver: Giver,
}

/// Bytes of a row of [`Space::Secret`].
pub fn row(created: UnixMs, sealed: String, giver: Giver) -> Bytes {
    encode(&Row { v: 1, created, sealed, giver })
}

/// Whether a secret is known to have no value. Decrypts nothing.
#[must_use]
pub fn lacks_value(store: &Store, secret: &Resource) -> bool {
    store.row(Space::Secret, secret.name.as_str().as_bytes()).is_ok_and(|row| {
        let row = row.and_then(|(_, bytes)| decode::<Row>(&bytes, "secret"));
        row.is_none_or(|row| row.created != secret.created)
    })
}

/// The change that gives a `deleted` secret its value back, in the write that declares it again at the time `at`. `None`
/// if the value has been swept, or `may_have` refuses it.
#[must_use]
pub fn revived(
    store: &Store,
    deleted: &Resource,
    at: UnixMs,
    may_have: impl FnOnce(&Giver) -> bool,
) -> Option<Change> {
    let (_, bytes) = store.row(Space::Secret, deleted.name.as_str().as_bytes()).ok()??;
    let old = decode::<Row>(&bytes, "secret")
        .filter(|it| it.created == deleted.created && may_have(&it.giver))?;
    Some(Change::PutRow(
        Space::Secret,
        deleted.name.to_string().into(),
        row(at, old.sealed, old.giver),
    ))
}

/// Seals and opens values. Cheap to clone.
#[derive(Clone)]
pub struct Secrets {
    cluster: Arc<dyn Cluster>,
    seal: Arc<dyn Seal>,
}

impl Secrets {
    pub(super) fn new(cluster: Arc<dyn Cluster>, seal: Arc<dyn Seal>) -> Self {
        Self { cluster, seal }
    }

    /// The write that sets a value in the name of `by`.
    ///
    /// # Errors
    /// There is no such secret, or the value cannot be stored.
    pub fn put(
        &self,
        name: &str,
        value: &Secret<String>,
        by: &str,
    ) -> Result<(Precondition, Change), SecretError> {
        let missing = || SecretError::Missing(name.to_owned());
        let name: Name = name.parse().map_err(|_| missing())?;
        let state = self.cluster.state();
        let object = state.get(Kind::Secret, name.as_str()).ok_or_else(missing)?;
        let change = self.row((&name, &object.spec), object.created, value, by)?;
        Ok((Precondition::Exists(Key { kind: Kind::Secret, name }), change))
    }

    /// The change that gives a secret its first value, in the name of `by`. It belongs in the write that declares the
    /// secret at the time `at`.
    ///
    /// # Errors
    /// The value cannot be stored.
    pub fn first(
        &self,
        secret: &Declared,
        at: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError> {
        self.row((&secret.name, &secret.spec), at, value, by)
    }

    fn row(
        &self,
        (name, spec): (&Name, &Value),
        created: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError> {
        if value.expose().is_empty() || value.expose().len() > MAX_BYTES {
            return Err(SecretError::Length);
        }
        let sealed = self.seal.seal(&purpose(name.as_str()), value.expose().as_bytes());
        let sealed = sealed.map_err(SecretError::Seal)?;
        let project = spec.get("project").and_then(Value::as_str);
        let giver = Giver { actor: by.to_owned(), project: project.map(str::to_owned) };
        Ok(Change::PutRow(Space::Secret, name.to_string().into(), row(created, sealed, giver)))
    }

    /// A function that reads the current value of a secret.
    #[must_use]
    pub fn source(&self) -> SecretValue {
        let own = self.clone();
        Arc::new(move |name| own.value(name))
    }

    fn value(&self, name: &str) -> Result<Secret<String>, ReadSecretError> {
        let state = self.cluster.state();
        let object = state.get(Kind::Secret, name);
        let object = object.ok_or_else(|| ReadSecretError::Missing(name.to_owned()))?;
        let row = self.cluster.row(Space::Secret, name.as_bytes());
        let row = row
            .map_err(|error| ReadSecretError::Unreadable(error.into()))?
            .and_then(|(_, bytes)| decode::<Row>(&bytes, "secret"))
            .filter(|row| row.created == object.created)
            .ok_or_else(|| ReadSecretError::NoValue(name.to_owned()))?;
        let plain = self.seal.open(&purpose(name), &row.sealed);
        let plain = plain.map_err(|error| ReadSecretError::Unreadable(error.into()))?;
        let text = String::from_utf8(plain.expose().clone());
        text.map(Secret::new).map_err(|_| ReadSecretError::NotText(name.to_owned()))
    }
}

fn purpose(name: &str) -> String {
    format!("secret/{name}")
}

/// Re-encrypts a row of [`Space::Secret`] with `reseal`, which gets the purpose and the sealed value. `None` if the row
/// is damaged, or if `reseal` returns `None`.
///
/// # Errors
/// Those of `reseal`.
pub fn resealed<E>(
    key: &[u8],
    row: &[u8],
    reseal: impl FnOnce(&str, &str) -> Result<Option<String>, E>,
) -> Result<Option<Bytes>, E> {
    let Some((name, row)) = str::from_utf8(key).ok().zip(decode::<Row>(row, "secret")) else {
        return Ok(None);
    };
    Ok(reseal(&purpose(name), &row.sealed)?.map(|sealed| encode(&Row { sealed, ..row })))
}

/// Whether the row `key` belongs to no declared secret.
pub(super) fn is_orphan(state: &DeclaredState, key: &Bytes, row: &[u8]) -> bool {
    let object = std::str::from_utf8(key).ok().and_then(|name| state.get(Kind::Secret, name));
    let row = decode::<Row>(row, "secret");
    match (object, row) {
        (Some(object), Some(row)) => object.created != row.created,
        _ => true,
    }
}

#[cfg(test)]
mod tests;
