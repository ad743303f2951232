//! `[first]`: the initial settings of a new cluster, for an unattended first start. They apply only
//! once, at formation.

use serde::Deserialize;
use std::path::PathBuf;
use watchkeep_access::password;
use watchkeep_base::redact::Secret;
use watchkeep_model::{Name, language::Language, wall_clock};

/// `[first]`
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct FirstConf {
    /// Name of the site.
    pub site: String,
    /// Language for users who have not chosen one; none = that of their browser.
    pub language: Option<Language>,
    /// The site's time zone, as `Asia/Shanghai`; empty = UTC.
    pub time_zone: String,
    /// Address of the portal as people reach it.
    pub public_url: Option<String>,
    /// Name of the first account; `admin` if not given.
    pub admin: Option<Name>,
    /// Hash of its password; none = a random password.
    pub password_hash: Option<PasswordHash>,
    /// File with that hash, instead.
    pub password_hash_file: Option<PathBuf>,
    /// File or folder with objects that are declared once the cluster is there.
    pub resources: Option<PathBuf>,
}

/// A password hash from the conf file. `Debug` hides it.
#[derive(Clone, Deserialize)]
#[serde(from = "String")]
pub struct PasswordHash(Secret<String>);

impl From<String> for PasswordHash {
    fn from(text: String) -> Self {
        Self(Secret::new(text))
    }
}

impl PartialEq for PasswordHash {
    fn eq(&self, other: &Self) -> bool {
        self.0.expose() == other.0.expose()
    }
}

impl std::fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("<secret>")
    }
}

impl PasswordHash {
    #[must_use]
    pub fn expose(&self) -> &str {
        self.0.expose().trim()
    }
}

impl FirstConf {
    /// Returns the invalid key and the reason.
    pub(super) fn check(&self) -> Result<(), (&'static str, String)> {
        wall_clock::zone(&self.time_zone).map_err(|error| ("time_zone", error.to_string()))?;
        if self.password_hash.is_some() && self.password_hash_file.is_some() {
            return Err(("password_hash_file", "give the hash or a file with it, not both".into()));
        }
        let hash = self.password_hash.as_ref().map(PasswordHash::expose);
        let checked = hash.map_or(Ok(()), password::check_hash);
        checked.map_err(|reason| ("password_hash", reason.to_string()))
    }

    /// Makes paths independent of the working directory.
    pub fn with_absolute_paths<E>(
        self,
        absolute: impl Fn(PathBuf) -> Result<PathBuf, E>,
    ) -> Result<Self, E> {
        let resolve = |path: Option<PathBuf>| path.map(&absolute).transpose();
        Ok(Self {
            password_hash_file: resolve(self.password_hash_file)?,
            resources: resolve(self.resources)?,
            ..self
        })
    }
}
