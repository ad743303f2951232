//! The settings that `install` writes into a node's conf file. Pure.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use toml_edit::{Array, DocumentMut, TomlError, table, value};

pub(crate) const CONF_FILE: &str = "/etc/watchkeep/watchkeep.toml";
pub(super) const TOKEN_FILE: &str = "/etc/watchkeep/token";

/// The same for all machines. It has no `Debug`, since a mirror's URL may have a login.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Setup {
    /// Empty for a cluster of one.
    pub(super) cluster: Vec<String>,
    pub(super) data_dir: Option<PathBuf>,
    pub(super) is_online: bool,
    pub(super) mirror: Option<String>,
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
}
