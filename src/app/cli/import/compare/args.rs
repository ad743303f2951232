//! The flags of the comparison, and the servers that they lead to.

use super::{Server, old_system::base_path, targets::is_local};
use crate::exit::Stop;
use clap::Args;
use reqwest::Url;
use std::path::{Path, PathBuf};

#[derive(Debug, Default, Args)]
pub(in crate::import) struct CompareArgs {
    /// Import no files, and compare the cluster with the Prometheus at this address
    #[arg(long, value_name = "URL")]
    pub(in crate::import) compare: Option<String>,
    /// File with USER:PASSWORD or a bearer token for that Prometheus
    #[arg(long, value_name = "FILE", requires = "compare")]
    compare_login_file: Option<PathBuf>,
    /// CA certificate of that Prometheus and its Alertmanager (PEM)
    #[arg(long, value_name = "FILE", requires = "compare")]
    compare_ca: Option<PathBuf>,
    /// Address of its Alertmanager, instead of the one that it reports
    #[arg(long, value_name = "URL", requires = "compare")]
    compare_alertmanager: Option<String>,
    /// File with the login for that Alertmanager
    #[arg(long, value_name = "FILE", requires = "compare_alertmanager")]
    compare_alertmanager_login_file: Option<PathBuf>,
    /// Copy the silences of the old Alertmanager while comparing
    #[arg(long, requires = "compare")]
    pub(super) bring_silences: bool,
}

fn parse(flag: &str, text: &str, port: u16) -> Result<Url, Stop> {
    let advice = match Url::parse(text).ok().filter(|it| matches!(it.scheme(), "http" | "https")) {
        Some(url) if url.username().is_empty() && url.password().is_none() => return Ok(url),
        Some(_) => format!("put the login into a file, and name it with {flag}-login-file"),
        None => format!("write the address like http://old:{port}"),
    };
    Err(Stop::Usage(format!("{flag}: {advice}")))
}

impl CompareArgs {
    fn url(&self) -> Result<Url, Stop> {
        parse("--compare", self.compare.as_deref().unwrap_or_default(), 9090)
    }

    pub(super) fn prometheus(&self) -> Result<(Url, Server), Stop> {
        // Reports a wrong flag before the comparison, and not after it.
        self.alertmanagers(&[])?;
        let url = self.url()?;
        let server =
            Server::old(&url, self.compare_login_file.as_deref(), self.compare_ca.as_deref())?;
        Ok((url, server))
    }

    /// Where to look for the old Alertmanager, in this order. `reported` is what the old Prometheus sends alerts to.
    pub(super) fn alertmanagers(&self, reported: &[Url]) -> Result<Vec<Server>, Stop> {
        let places = self.places(reported)?.into_iter();
        places.map(|(url, login)| Server::old(&url, login, self.compare_ca.as_deref())).collect()
    }

    /// Each address with its login file. That of Prometheus goes to no other host, and keeps its TLS.
    fn places(&self, reported: &[Url]) -> Result<Vec<(Url, Option<&Path>)>, Stop> {
        let prometheus = self.url()?;
        let mut urls = Vec::new();
        for url in reported {
            let mut base = url.clone();
            base.set_path(base_path(url));
            urls.extend((!is_local(url)).then(|| base.clone()));
            // A container usually publishes its port on the machine.
            if is_local(url) || url.domain().is_some_and(|it| !it.contains('.')) {
                base.set_host(prometheus.host_str())?;
                urls.push(base);
            }
        }
        if let Some(text) = &self.compare_alertmanager {
            urls = vec![parse("--compare-alertmanager", text, 9093)?];
        }
        let with_login = |url: Url| {
            let is_beside = url.host() == prometheus.host() && url.scheme() == prometheus.scheme();
            let shared = self.compare_login_file.as_deref().filter(|_| is_beside);
            (url, self.compare_alertmanager_login_file.as_deref().or(shared))
        };
        Ok(urls.into_iter().map(with_login).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_alertmanager_is_sought_on_the_old_machine_and_the_login_stays_there() {
        let compare = Some("https://old".into());
        let compare_login_file = Some("login".into());
        let args = CompareArgs { compare, compare_login_file, ..CompareArgs::default() };
        let reported = ["http://localhost:1", "https://am:2/x", "https://am.example"]
            .map(|it| Url::parse(&format!("{it}/api/v2/alerts")).unwrap());
        let places = args.places(&reported).unwrap();
        let places: Vec<_> = places.iter().map(|it| (it.0.as_str(), it.1.is_some())).collect();
        let expected = [
            ("http://old:1/", false),
            ("https://am:2/x", false),
            ("https://old:2/x", true),
            ("https://am.example/", false),
        ];
        assert_eq!(places, expected);
    }
}
