//! One connection to a directory: finds the user and their groups, and binds as them.

use crate::error::{INVALID_CREDENTIALS, LdapError};
use ldap3::{
    Ldap, LdapConnAsync, LdapConnSettings, Scope, SearchEntry, SearchOptions, StdStream,
    ldap_escape,
};
use std::{net::SocketAddr, sync::Arc};
use watchkeep_access::external::{ExternalIdentity, Provider, is_name};
use watchkeep_base::{http_client, redact::Secret};
use watchkeep_model::spec::LdapSettings;

/// The most groups that are read for one user.
const MAX_GROUPS: i32 = 1000;

/// The settings of a connection, and the password of `bind_dn`.
pub(super) struct LdapSession {
    pub(super) settings: LdapSettings,
    pub(super) bind: Option<Secret<String>>,
}

impl LdapSession {
    /// The user with this name and password. `None` if there is none, and always without a password.
    pub(super) async fn person(
        &self,
        to: SocketAddr,
        user: &str,
        password: Option<&Secret<String>>,
    ) -> Result<Option<ExternalIdentity>, LdapError> {
        let mut ldap = self.connect(to).await?;
        self.bind_service_account(&mut ldap).await?;
        let Some(entry) = self.search(&mut ldap, user).await? else { return Ok(None) };
        let groups = self.groups(&mut ldap, &entry).await?;
        // With an empty DN the bind would be anonymous.
        let Some(password) = password.filter(|_| !entry.dn.is_empty()) else {
            let _ = ldap.unbind().await;
            return Ok(None);
        };
        let bound = ldap.simple_bind(&entry.dn, password.expose()).await;
        let code = bound.map_err(|error| self.connection_error(error))?.rc;
        let _ = ldap.unbind().await;
        if code != 0 {
            if code != INVALID_CREDENTIALS {
                tracing::warn!(code, user, "the directory refused somebody's sign-in");
            }
            return Ok(None);
        }
        Ok(self.identity(entry, groups))
    }

    pub(super) async fn connect(&self, to: SocketAddr) -> Result<Ldap, LdapError> {
        // Set once per process; the application has done it before.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let io = |error: std::io::Error| self.connection_error(error);
        let stream = tokio::net::TcpStream::connect(to).await.map_err(io)?;
        let stream = stream.into_std().map_err(io)?;
        let mut options = LdapConnSettings::new()
            .set_starttls(self.settings.url.starts_with("ldap://"))
            .set_std_stream(StdStream::Tcp(stream));
        let public = || http_client::config(http_client::public_roots());
        let tls = match &self.settings.ca {
            Some(pem) => Some(
                http_client::config_for(pem)
                    .map_err(|why| LdapError::Settings(format!("ca: {why}")))?,
            ),
            None => http_client::has_no_authorities().then(public),
        };
        if let Some(tls) = tls {
            options = options.set_config(Arc::new(tls));
        }
        let opened = LdapConnAsync::with_settings(options, &self.settings.url).await;
        let (connection, ldap) = opened.map_err(|error| self.connection_error(error))?;
        tokio::spawn(async move {
            if let Err(error) = connection.drive().await {
                tracing::debug!(%error, "connection to the directory ended");
            }
        });
        Ok(ldap)
    }

    /// Binds as `bind_dn`, if the settings have one and its password. Returns whether they do.
    pub(super) async fn bind_service_account(&self, ldap: &mut Ldap) -> Result<bool, LdapError> {
        let (Some(dn), Some(secret)) = (&self.settings.bind_dn, &self.bind) else {
            return Ok(false);
        };
        let bound = ldap.simple_bind(dn, secret.expose()).await;
        match bound.map_err(|error| self.connection_error(error))?.rc {
            0 => Ok(true),
            code => Err(LdapError::Refused { operation: "the sign-in of bind_dn", code }),
        }
    }

    /// The entry of the user with this name; `None` unless there is exactly one.
    async fn search(&self, ldap: &mut Ldap, user: &str) -> Result<Option<SearchEntry>, LdapError> {
        let LdapSettings { base, user_attribute, group_attribute, filter, .. } = &self.settings;
        let filter = filter.as_deref().unwrap_or_default();
        let filter = format!("(&({user_attribute}={}){filter})", ldap_escape(user));
        let wanted = [user_attribute.as_str(), group_attribute, "displayName", "cn"];
        let mut found = self.entries(ldap, base, &filter, &wanted, 2).await?;
        match (found.pop(), found.is_empty()) {
            (Some(entry), true) => Ok(Some(entry)),
            (None, _) => Ok(None),
            (Some(_), false) => {
                tracing::warn!(user, "the directory has several people of that name");
                Ok(None)
            }
        }
    }

    async fn groups(&self, ldap: &mut Ldap, entry: &SearchEntry) -> Result<Vec<String>, LdapError> {
        let Some(base) = &self.settings.group_base else {
            let of = attribute(entry, &self.settings.group_attribute);
            return Ok(of.iter().flat_map(|dn| with_cn(dn)).collect());
        };
        let filter = groups_filter(entry, &self.settings.user_attribute);
        let found = self.entries(ldap, base, &filter, &["cn"], MAX_GROUPS).await?;
        Ok(found.iter().flat_map(|group| with_cn(&group.dn)).collect())
    }

    pub(super) async fn entries(
        &self,
        ldap: &mut Ldap,
        base: &str,
        filter: &str,
        attributes: &[&str],
        at_most: i32,
    ) -> Result<Vec<SearchEntry>, LdapError> {
        let limit = SearchOptions::new().sizelimit(at_most);
        let found =
            ldap.with_search_options(limit).search(base, Scope::Subtree, filter, attributes);
        let found = found.await.map_err(|error| self.connection_error(error))?;
        match found.1.rc {
            // `sizeLimitExceeded` comes with the entries found so far.
            0 | 4 => Ok(found.0.into_iter().map(SearchEntry::construct).collect()),
            // `noSuchObject`: the base does not exist.
            32 => Ok(Vec::new()),
            code => Err(LdapError::Refused { operation: "a search", code }),
        }
    }

    fn identity(&self, entry: SearchEntry, groups: Vec<String>) -> Option<ExternalIdentity> {
        // The directory's own value, in lower case, since it does not tell `Ann` from `ann`.
        let name = attribute(&entry, &self.settings.user_attribute).first()?.to_ascii_lowercase();
        let title = ["displayName", "cn"].iter().find_map(|name| attribute(&entry, name).first());
        Some(ExternalIdentity {
            provider: Provider::Ldap,
            source: self.settings.url.clone(),
            title: title.map(|title| title.chars().take(200).collect()).unwrap_or_default(),
            name: is_name(&name).then_some(name)?,
            groups,
            sign_out: None,
            subject: entry.dn,
        })
    }

    fn connection_error(&self, error: impl std::error::Error + Send + Sync + 'static) -> LdapError {
        LdapError::Connection { url: self.settings.url.clone(), source: Box::new(error) }
    }
}

/// The filter for the groups of a user. It uses the name in the entry, since the typed name may have matched another
/// spelling or another value of the attribute.
fn groups_filter(entry: &SearchEntry, user_attribute: &str) -> String {
    let dn = ldap_escape(entry.dn.as_str());
    let uid = attribute(entry, user_attribute).first();
    let uid = uid.map(|uid| format!("(memberUid={})", ldap_escape(uid.as_str())));
    format!("(|(member={dn})(uniqueMember={dn}){})", uid.unwrap_or_default())
}

/// The values of an attribute, whose name a directory may write in any letter case.
fn attribute<'e>(entry: &'e SearchEntry, name: &str) -> &'e [String] {
    let found = entry.attrs.iter().find(|(written, _)| written.eq_ignore_ascii_case(name));
    found.map_or(&[], |(_, values)| values)
}

/// A group's DN, and its common name if the DN starts with one.
fn with_cn(dn: &str) -> Vec<String> {
    let first = dn.split(',').next().unwrap_or_default();
    let cn = first.split_once('=').filter(|(name, value)| {
        name.trim().eq_ignore_ascii_case("cn") && !value.contains('\\') && !value.contains('+')
    });
    let cn = cn.map(|(_, value)| value.trim().to_owned());
    [Some(dn.to_owned()), cn].into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_are_found_by_the_name_of_the_entry_and_not_by_the_typed_one() {
        let attrs = [("UID".to_owned(), vec!["Ann*".to_owned(), "root".to_owned()])];
        let entry = |attrs| SearchEntry {
            dn: "uid=ann,ou=people".into(),
            attrs,
            bin_attrs: Default::default(),
        };
        let by_dn = "(member=uid=ann,ou=people)(uniqueMember=uid=ann,ou=people)";
        let filter = groups_filter(&entry(attrs.into()), "uid");
        assert_eq!(filter, format!("(|{by_dn}(memberUid=Ann\\2a))"));
        assert_eq!(groups_filter(&entry(Default::default()), "uid"), format!("(|{by_dn})"));
    }

    #[test]
    fn a_group_is_known_by_its_dn_and_its_common_name() {
        assert_eq!(with_cn("cn=shop,ou=groups"), ["cn=shop,ou=groups", "shop"]);
        assert_eq!(with_cn("CN = shop ,ou=groups"), ["CN = shop ,ou=groups", "shop"]);
        // A common name that could pass for another group's is not used.
        for dn in ["ou=root", "cn=root\\,x,ou=groups", "cn=root+uid=1,ou=groups"] {
            assert_eq!(with_cn(dn), [dn], "{dn}");
        }
    }

    #[test]
    fn names_cannot_change_a_filter() {
        assert_eq!(ldap_escape("*)(uid=*"), "\\2a\\29\\28uid=\\2a");
        for bad in ["*", "*)(uid=*", "a\0", "a)(|(x=*", "", "a b"] {
            assert!(!is_name(bad), "{bad}");
        }
    }
}
