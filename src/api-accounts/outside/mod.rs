//! Asking those who vouch for people who have no account here: an OpenID provider, a directory.

pub(crate) mod connection_test;
pub(crate) mod ldap;
