//! The conf file: this node's addresses, its peers and its directories. Everything else lives in the
//! store. Precedence: flag > environment `WATCHKEEP_…` > file > default; unknown keys are errors
//! that name line and key.

mod base_path;
mod first;
mod place;
#[cfg(test)]
mod samples_tests;

pub use base_path::{BasePath, InvalidBasePath};
pub use first::{FirstConf, PasswordHash};

use http::Uri;
use serde::Deserialize;
use std::{
    collections::BTreeSet,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
};
use watchkeep_base::text_file;
use watchkeep_model::cluster::Ports;
use watchkeep_provision::BundleConf;
use watchkeep_render::{ALERTMANAGER, known};
use watchkeep_web::proxies::Proxies;

/// The file as written, every key optional.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default, rename_all = "snake_case")]
pub struct ConfFile {
    /// Data directory.
    pub data_dir: Option<PathBuf>,
    /// Key file that seals secrets; outside the data directory.
    pub key_file: Option<PathBuf>,
    /// Address of all of the node's ports.
    pub listen: Option<IpAddr>,
    /// Address under which the others reach this node; `listen` if not given.
    pub advertise: Option<String>,
    /// All members, `host[:port]`.
    pub cluster: Vec<String>,
    /// File with the formation or join token.
    pub token_file: Option<PathBuf>,
    /// Raft timers.
    pub profile: ProfileName,
    /// Value of the `cluster` label of all series.
    pub cluster_name: Option<String>,
    /// Public port.
    pub public: PublicConf,
    /// Moves any port; 0 = any free one.
    pub ports: Ports,
    /// Logs.
    pub log: LogConf,
    /// What channels may do on this node.
    pub notify: NotifyConf,
    /// Where components come from.
    pub bundle: BundleConf,
    /// Which components run.
    pub components: ComponentsConf,
    /// Initial settings of a new cluster.
    pub first: Option<FirstConf>,
    /// Custom product name and logo.
    pub brand: BrandConf,
}

/// Raft timers by name.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProfileName {
    /// Rides out pauses of a second.
    #[default]
    Default,
    /// Fails over in about a second.
    Fast,
}

/// `[public]`
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct PublicConf {
    /// Whether the public port speaks TLS.
    pub tls: TlsMode,
    /// PEM file with an own certificate chain; with `key`.
    pub cert: Option<PathBuf>,
    /// PEM file with its key.
    pub key: Option<PathBuf>,
    /// Networks or addresses of proxies that are trusted to report the client's address.
    pub trusted_proxies: Proxies,
    /// Path prefix of the portal, behind a reverse proxy.
    pub base_path: BasePath,
    /// A further address that serves only the status pages.
    pub status_listen: Option<SocketAddr>,
}

/// TLS of the public port.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TlsMode {
    /// A certificate of the cluster CA, or the one given.
    #[default]
    On,
    /// Plain HTTP: behind a proxy, or in a lab.
    Off,
}

/// `[log]`
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LogConf {
    /// `error`, `warn`, `info`, `debug`, or a filter such as `info,watchkeep::store=debug`.
    pub level: String,
    /// `text` or `json`.
    pub format: LogFormat,
}

impl Default for LogConf {
    fn default() -> Self {
        Self { level: "info".into(), format: LogFormat::Text }
    }
}

/// How log lines look.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    /// For people.
    #[default]
    Text,
    /// For programs.
    Json,
}

/// `[notify]`
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NotifyConf {
    /// Folder of the programs that channels of type `exec` may run; none = they run nothing.
    pub programs: Option<PathBuf>,
}

/// `[components]`
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ComponentsConf {
    /// Components that do not run, because the site has its own.
    pub off: BTreeSet<String>,
    /// URLs of the site's own Alertmanagers, which get the alerts then.
    pub alertmanagers: Vec<String>,
}

impl ComponentsConf {
    /// Returns the invalid key and the reason.
    fn check(&self) -> Result<(), (&'static str, String)> {
        let known = known::builds();
        if let Some(name) = self.off.iter().find(|name| !known.contains(&name.as_str())) {
            return Err(("off", format!("there is no `{name}`; there are {}", known.join(", "))));
        }
        if !self.alertmanagers.is_empty() && !self.off.contains(ALERTMANAGER.build) {
            let reason = "Watchkeep's own runs: add \"alertmanager\" to `off`";
            return Err(("alertmanagers", reason.into()));
        }
        // The message omits the URL, which may contain a password or a token.
        if self.alertmanagers.iter().any(|url| url.contains(['@', '?'])) {
            let reason =
                "an address has neither an account nor a query: write it like http://10.0.0.5:9093";
            return Err(("alertmanagers", reason.into()));
        }
        let is_address = |text: &str| {
            let url = text.parse::<Uri>().ok();
            url.is_some_and(|url| matches!(url.scheme_str(), Some("http" | "https")))
        };
        match self.alertmanagers.iter().find(|url| !is_address(url)) {
            Some(url) => Err((
                "alertmanagers",
                format!("`{url}` is not an address like http://10.0.0.5:9093"),
            )),
            None => Ok(()),
        }
    }
}

/// `[brand]`
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct BrandConf {
    /// Replaces "Watchkeep" as the product's name.
    pub name: Option<String>,
    /// SVG or PNG file.
    pub logo: Option<PathBuf>,
}

/// Why a conf file was refused.
#[derive(Debug, thiserror::Error)]
pub enum ConfError {
    /// It cannot be read.
    #[error("cannot read the conf file {path}")]
    Read { path: PathBuf, source: std::io::Error },
    /// It is not valid; the text names line, column and key.
    #[error("{path}: {reason}")]
    Invalid { path: PathBuf, reason: InvalidConf },
}

/// Why the text of a conf file is invalid. It names line and key, and repeats no secret.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct InvalidConf(String);

impl ConfFile {
    /// Reads `path`. A missing file gives the defaults, unless `must_exist` is set.
    ///
    /// # Errors
    /// An unreadable or invalid file.
    pub fn read(path: &Path, must_exist: bool) -> Result<Self, ConfError> {
        match text_file::read(path) {
            Ok(text) => Self::parse(&text)
                .map_err(|reason| ConfError::Invalid { path: path.to_owned(), reason }),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound && !must_exist => {
                Ok(Self::default())
            }
            Err(source) => Err(ConfError::Read { path: path.to_owned(), source }),
        }
    }

    /// Parses TOML.
    ///
    /// # Errors
    /// The parser's message with line, column and key.
    pub fn parse(text: &str) -> Result<Self, InvalidConf> {
        let conf: Self =
            toml::from_str(text).map_err(|error| InvalidConf(place::without_secrets(&error)))?;
        if conf.public.cert.is_some() != conf.public.key.is_some() {
            return Err(InvalidConf("[public]: `cert` and `key` go together".into()));
        }
        if let Some(Err((key, reason))) = conf.first.as_ref().map(FirstConf::check) {
            return Err(InvalidConf(place::named(text, "first", key, &reason)));
        }
        if let Err((key, reason)) = conf.components.check() {
            return Err(InvalidConf(place::named(text, "components", key, &reason)));
        }
        Ok(conf)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shipped_file_is_the_defaults() {
        let shipped = ConfFile::parse(include_str!("../../../conf/watchkeep.toml")).unwrap();
        assert_eq!(shipped, ConfFile::default());
    }

    #[test]
    fn a_file_saved_by_a_windows_editor_is_read() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("watchkeep.toml");
        for bytes in watchkeep_base::testing::as_windows_saves(
            "cluster_name = \"Zürich\"\n[ports]\npublic = 1\n",
        ) {
            watchkeep_base::atomic_file::write(&path, &bytes, 0o600).unwrap();
            let conf = ConfFile::read(&path, true).unwrap();
            assert_eq!((conf.cluster_name.as_deref(), conf.ports.public), (Some("Zürich"), 1));
        }
    }

    #[test]
    fn unknown_keys_are_errors_that_name_line_and_key() {
        let error = ConfFile::parse("listen = \"127.0.0.1\"\n[ports]\npublik = 1\n")
            .unwrap_err()
            .to_string();
        assert!(error.contains("line 3") && error.contains("publik"), "{error}");
    }

    #[test]
    fn components_are_switched_off_by_their_names() {
        let parse = |lines: &str| ConfFile::parse(&format!("[components]\n{lines}"));
        let own = "off = [\"alertmanager\"]\nalertmanagers = [\"http://10.0.0.5:9093/am\"]\n";
        assert!(parse(own).is_ok() && parse("off = [\"thanos\", \"grafana\"]\n").is_ok());
        for (lines, named) in [
            ("off = [\"alert-manager\"]\n", ["line 2", "alertmanager"]),
            ("alertmanagers = [\"http://a:1\"]\n", ["line 2", "`off`"]),
            ("off = [\"alertmanager\"]\nalertmanagers = [\"a:1\"]\n", ["line 3", "http://"]),
        ] {
            let error = parse(lines).unwrap_err().to_string();
            assert!(named.iter().all(|word| error.contains(word)), "{error}");
        }
    }

    #[test]
    fn a_password_in_the_address_of_an_alertmanager_is_refused_and_not_repeated() {
        for url in ["http://ann:horse@10.0.0.5:9093", "http://10.0.0.5:9093/?token=horse"] {
            let lines = format!("off = [\"alertmanager\"]\nalertmanagers = [\"{url}\"]\n");
            let error = ConfFile::parse(&format!("[components]\n{lines}")).unwrap_err().to_string();
            assert!(error.contains("line 3") && error.contains("http://10.0.0.5:9093"), "{error}");
            assert!(!error.contains("horse"), "{error}");
        }
    }

    #[test]
    fn the_password_of_a_mirror_or_proxy_is_never_repeated() {
        let conf = ConfFile::parse("[bundle]\nproxy = \"http://ann:horse@proxy:3128\"\n").unwrap();
        let error = ConfFile::parse("[bundle]\nmirror = \"ftp://ann:horse@mirror\"\n")
            .unwrap_err()
            .to_string();
        assert!(error.contains("line 2") && error.contains("https://"), "{error}");
        assert!(!format!("{conf:?} {error}").contains("horse"), "{conf:?} {error}");
    }

    #[test]
    fn wrong_types_are_errors_that_name_the_line() {
        let error = ConfFile::parse("[ports]\npublic = \"x\"\n").unwrap_err().to_string();
        assert!(error.contains("line 2"), "{error}");
        let proxies = "[public]\ntrusted_proxies = [\n  \"10.0.0.0/8\",\n  \"10.0.0.0/40\",\n]\n";
        let error = ConfFile::parse(proxies).unwrap_err().to_string();
        assert!(error.contains("line 2") && error.contains("`10.0.0.0/40`"), "{error}");
        assert!(
            ConfFile::parse("[public]\ncert = \"a\"\n").unwrap_err().to_string().contains("`key`")
        );
    }
}
