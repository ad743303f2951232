//! The node's password for its own programs: made once, in a file that they and we can read, and
//! in no other place but their memory and ours.

use super::machine;
use anyhow::Context as _;
use http::HeaderValue;
use std::path::Path;
use watchkeep_base::basic_auth;
use watchkeep_model::process::{LOGIN_FILE, LOGIN_USER};
use watchkeep_peer::local_port::ensure_token;
use watchkeep_render as render;

/// Both ends of it.
pub(super) struct Login {
    /// What we show; sensitive.
    pub(super) header: Option<HeaderValue>,
    /// The same for programs that want no user's name with it; sensitive.
    pub(super) token: Option<HeaderValue>,
    /// What the programs are told.
    pub(super) facts: render::Login,
}

impl Login {
    /// Reads it, or makes it where there is none. Blocking.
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
