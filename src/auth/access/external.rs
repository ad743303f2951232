//! External users, whom an OpenID provider or an LDAP directory authenticates.
//!
//! They have no account here. Their session stores who they are, and those of their groups that were mapped when they
//! signed in. Their roles are read from the settings on every request, so removing a mapping ends their access at once.
//! History shows them as `oidc/NAME` and `ldap/NAME`; account names have no slash, so the two cannot collide.

use serde::{Deserialize, Serialize};
use watchkeep_model::{
    cluster::DeclaredState,
    spec::{GroupGrant, SignInSettings},
};
use watchkeep_scope::Access;

/// Longest name, in bytes.
const MAX_NAME: usize = 128;
/// Longest description of a user in the audit, in characters.
const MAX_AUDIT_TEXT: usize = 300;

/// Who authenticated the user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Provider {
    /// An OpenID provider.
    Oidc,
    /// A directory.
    Ldap,
}

impl Provider {
    /// Whether two names mean the same group. LDAP ignores case.
    fn is_same(self, one: &str, other: &str) -> bool {
        match self {
            Self::Oidc => one == other,
            Self::Ldap => one.eq_ignore_ascii_case(other),
        }
    }
}

/// An external user, as stored in a session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    provider: Provider,
    /// The issuer, or the directory's address: a session ends when the settings name another.
    source: String,
    /// The provider's id for them, which is never reused.
    subject: String,
    /// The user's name as the history shows it, without the provider.
    name: String,
    /// The display name.
    #[serde(default)]
    title: String,
    /// The user's groups, as far as the settings name them.
    groups: Vec<String>,
    /// The provider's sign-out URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sign_out: Option<String>,
}

/// A user as the provider reports them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExternalIdentity {
    pub provider: Provider,
    pub source: String,
    pub subject: String,
    pub name: String,
    pub title: String,
    pub groups: Vec<String>,
    pub sign_out: Option<String>,
}

impl Person {
    /// `None` when no group of theirs is mapped to a role.
    pub fn of(settings: &SignInSettings, identity: ExternalIdentity) -> Option<Self> {
        let ExternalIdentity { provider, source, subject, name, title, groups, sign_out } =
            identity;
        let mut groups: Vec<String> = mapping(settings, provider, &source)
            .iter()
            .filter(|grant| groups.iter().any(|group| provider.is_same(group, &grant.group)))
            .map(|grant| grant.group.clone())
            .collect();
        groups.sort();
        groups.dedup();
        let person = Self { provider, source, subject, name, title, groups, sign_out };
        (!person.groups.is_empty()).then_some(person)
    }

    /// The user's name in the history and the audit.
    pub fn actor(&self) -> String {
        match self.provider {
            Provider::Oidc => format!("oidc/{}", self.name),
            Provider::Ldap => format!("ldap/{}", self.name),
        }
    }

    /// The display name; may be empty.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Those of their groups that had a role when they signed in.
    pub fn groups(&self) -> &[String] {
        &self.groups
    }

    /// Their ID at an OpenID provider. Empty for LDAP, whose DN changes when a person moves to another unit.
    pub fn stable_subject(&self) -> &str {
        if self.provider == Provider::Oidc { &self.subject } else { "" }
    }

    /// Whether it is the same person. Names are not compared, since a provider may reassign them.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        let id = |it: &Self| (it.provider, it.source.clone(), it.subject.clone());
        id(self) == id(other)
    }

    /// The subject and the source, for the audit.
    pub fn audit_text(&self) -> String {
        let text = format!("subject {} of {}", self.subject, self.source);
        text.chars().filter(|c| !c.is_control()).take(MAX_AUDIT_TEXT).collect()
    }

    /// The provider's sign-out URL.
    pub fn sign_out(&self) -> Option<&str> {
        self.sign_out.as_deref()
    }

    /// Their access under the current settings; `None` if none of their groups is mapped any more.
    pub fn access(&self, state: &DeclaredState) -> Option<Access> {
        let grants = mapping(settings(state), self.provider, &self.source);
        let mut held = grants.iter().filter(|grant| self.groups.contains(&grant.group)).peekable();
        held.peek()?;
        Some(Access::of_grants(state, held.map(|grant| (&grant.role, grant.scope.as_slice()))))
    }
}

/// The settings as declared now.
pub fn settings(state: &DeclaredState) -> &SignInSettings {
    &state.settings().sign_in
}

/// How long their sessions last at most, in milliseconds.
pub(crate) fn session_ms(state: &DeclaredState) -> u64 {
    u64::from(settings(state).session_hours) * 3_600_000
}

/// The mapping from groups to roles. Empty unless `source` is the declared issuer or directory.
fn mapping<'s>(settings: &'s SignInSettings, provider: Provider, source: &str) -> &'s [GroupGrant] {
    let declared = match provider {
        Provider::Oidc => settings.oidc.as_ref().map(|oidc| (&oidc.issuer, &oidc.grants)),
        Provider::Ldap => settings.ldap.as_ref().map(|ldap| (&ldap.url, &ldap.grants)),
    };
    declared.filter(|(declared, _)| *declared == source).map_or(&[], |(_, grants)| grants)
}

/// Whether a name is safe to show in the history: only ASCII letters, digits and `._@+-`, which cannot be confused.
pub fn is_name(text: &str) -> bool {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._@+-".contains(&byte);
    (1..=MAX_NAME).contains(&text.len()) && text.bytes().all(allowed)
}

#[cfg(test)]
mod tests;
