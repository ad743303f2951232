//! The settings that `install` writes into a node's conf file. Pure.

use serde::{Deserialize, Serialize};
use std::{net::IpAddr, path::PathBuf};
use toml_edit::{Array, DocumentMut, TomlError, table, value};

pub(crate) const CONF_FILE: &str = "/etc/watchkeep/watchkeep.toml";
pub(super) const TOKEN_FILE: &str = "/etc/watchkeep/token";

/// The same for all machines. It has no `Debug`, since a URL may have a login.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Setup {
    /// Empty for a cluster of one.
    pub(super) cluster: Vec<String>,
    pub(super) data_dir: Option<PathBuf>,
    pub(super) is_online: bool,
    pub(super) mirror: Option<String>,
    pub(super) proxy: Option<String>,
    /// Used unless the machine has a proxy or a mirror, which is usually inside the site.
    pub(super) env_proxy: Option<String>,
    pub(super) without: Vec<String>,
}

impl Setup {
    /// The text of a conf file with these settings. Its other settings and comments stay.
    pub(super) fn apply_to(&self, conf: &str) -> Result<String, TomlError> {
        let mut conf: DocumentMut = conf.parse()?;
        if !self.cluster.is_empty() {
            conf["cluster"] = value(self.cluster.iter().collect::<Array>());
            conf["token_file"] = value(TOKEN_FILE);
        }
        if let Some(data_dir) = &self.data_dir {
            conf["data_dir"] = value(&*data_dir.to_string_lossy());
        }
        if self.is_online {
            conf["bundle"].or_insert(table())["online"] = value(true);
        }
        if let Some(mirror) = &self.mirror {
            conf["bundle"].or_insert(table())["mirror"] = value(mirror);
        }
        let has = |key: &str| conf.get("bundle").is_some_and(|it| it.get(key).is_some());
        let env_proxy = self.env_proxy.as_ref().filter(|_| !has("proxy") && !has("mirror"));
        if let Some(proxy) = self.proxy.as_ref().or(env_proxy) {
            conf["bundle"].or_insert(table())["proxy"] = value(proxy);
        }
        for name in &self.without {
            let off = conf["components"].or_insert(table())["off"].or_insert(value(Array::new()));
            if let Some(off) =
                off.as_array_mut().filter(|it| it.iter().all(|it| it.as_str() != Some(name)))
            {
                off.push(name);
            }
        }
        Ok(conf.to_string())
    }
}

/// The URL of the proxy in an environment variable, or why the machines cannot use it.
pub(super) fn usable_proxy(text: &str, is_for_others: bool) -> Result<String, &'static str> {
    let text = if text.contains("://") { text.to_owned() } else { format!("http://{text}") };
    let url = reqwest::Url::parse(&text).ok().filter(|it| matches!(it.scheme(), "http" | "https"));
    let url = url.ok_or("it is not an HTTP proxy")?;
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let is_loopback =
        host == "localhost" || host.parse::<IpAddr>().is_ok_and(|it| it.is_loopback());
    if is_loopback && is_for_others { Err("only this machine reaches it") } else { Ok(text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_settings_and_comments_stay_and_a_second_run_changes_nothing() {
        let setup = Setup {
            cluster: vec!["mon1".into(), "fd00::2".into()],
            is_online: true,
            without: vec!["grafana".into()],
            ..Setup::default()
        };
        let own = "# ours\nprofile = \"fast\"\ncluster = [\"old\"]\n[components]\noff = [\"thanos\"] # small\n";
        let expected = "# ours\nprofile = \"fast\"\ncluster = [\"mon1\", \"fd00::2\"]\n\
            token_file = \"/etc/watchkeep/token\"\n[components]\noff = [\"thanos\", \"grafana\"] # small\n\n\
            [bundle]\nonline = true\n";
        assert_eq!(setup.apply_to(own).unwrap(), expected);
        let shipped = setup.apply_to(include_str!("../../../../conf/watchkeep.toml")).unwrap();
        assert_eq!(setup.apply_to(&shipped).unwrap(), shipped);
    }

    #[test]
    fn the_proxy_of_the_environment_yields_to_the_flag_the_conf_file_and_a_mirror() {
        let setup = Setup { env_proxy: usable_proxy("env:3128", true).ok(), ..Setup::default() };
        assert_eq!(setup.apply_to("").unwrap(), "[bundle]\nproxy = \"http://env:3128\"\n");
        let with_flag = Setup { proxy: Some("http://flag".into()), ..setup.clone() };
        for own in ["[bundle]\nproxy = \"http://own\"\n", "[bundle]\nmirror = \"http://own\"\n"] {
            assert_eq!(setup.apply_to(own).unwrap(), own);
            assert!(with_flag.apply_to(own).unwrap().contains("proxy = \"http://flag\""));
        }
        assert!(usable_proxy("socks5://env", false).is_err());
        assert!(usable_proxy("[::1]:3128", true).is_err());
        assert!(usable_proxy("[::1]:3128", false).is_ok());
    }
}
