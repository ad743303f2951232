//! The password with which the node authenticates to its own programs. It is generated once and stored
//! only in a file that the node and the programs can read.

use super::machine;
use anyhow::Context as _;
use http::HeaderValue;
use std::path::Path;
use watchkeep_base::basic_auth;
use watchkeep_model::process::{LOGIN_FILE, LOGIN_USER};
use watchkeep_peer::local_port::ensure_token;
use watchkeep_render as render;

/// The password in the forms that the node and the programs need.
pub(super) struct Login {
    /// The `Authorization` header for basic authentication; sensitive.
    pub(super) header: Option<HeaderValue>,
    /// The header for programs that take a token without a user name; sensitive.
    pub(super) token: Option<HeaderValue>,
    /// For rendering the programs' configuration.
    pub(super) facts: render::Login,
}

impl Login {
    /// Reads the password, or generates one. Blocking.
    ///
    /// # Errors
    /// The file cannot be read, written or used.
    pub(super) fn ensure(data_dir: &Path) -> anyhow::Result<Self> {
        let password_file = data_dir.join(LOGIN_FILE);
        let password = ensure_token(&password_file, machine::component_user(data_dir))?;
        let unusable = || {
            format!(
                "{} contains no password; remove it, and a new one is created",
                password_file.display()
            )
        };
        let header = basic_auth::header(LOGIN_USER, &password).with_context(unusable)?;
        let token = basic_auth::token(&password).with_context(unusable)?;
        let hash = basic_auth::hash(&password).with_context(unusable)?;
        Ok(Self {
            header: Some(header),
            token: Some(token),
            facts: render::Login { password_file, hash },
        })
    }
}
