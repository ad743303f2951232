//! Asking those who vouch for people who have no account here: an OpenID provider, a directory.

pub(crate) mod ldap;
pub mod oidc;
pub(crate) mod trial;
