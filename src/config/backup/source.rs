//! Finds the backup to restore: a file, or the newest one in a folder or a bucket.

use crate::file;
use anyhow::{Context as _, anyhow, bail};
use reqwest::Url;
use std::{
    fs::{self, File},
    io::Write as _,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::spec::S3Place;
use watchkeep_s3::{Access, Bucket, S3Error};

const FORM: &str =
    "the address of a bucket is s3://ENDPOINT/BUCKET/PREFIX, or http://… without TLS";

/// A bucket as an operator names it, since the cluster that had its settings is gone.
pub struct BucketSource {
    /// As `snapshot list` shows it, perhaps followed by the name of a backup.
    pub address: String,
    pub region: String,
    pub access_key: String,
    pub secret_key: Secret<String>,
    /// PEM.
    pub ca: Option<String>,
}

/// `path` itself, or the newest scheduled backup in that folder.
///
/// # Errors
/// It is a folder without one.
pub fn local(path: &Path) -> anyhow::Result<PathBuf> {
    let Ok(entries) = fs::read_dir(path) else { return Ok(path.to_owned()) };
    let name = newest(entries.flatten().filter_map(|it| it.file_name().into_string().ok()));
    Ok(path.join(name.with_context(|| format!("{} has no scheduled backup", path.display()))?))
}

fn newest(names: impl IntoIterator<Item = String>) -> Option<String> {
    let dated =
        names.into_iter().filter_map(|it| Some((file::parts(&it)?.1.to_owned(), it.clone())));
    dated.max().map(|(_, name)| name)
}

impl BucketSource {
    /// Downloads the backup into `folder`, and returns its path.
    ///
    /// # Errors
    /// The message is for the operator.
    pub async fn download(self, folder: &Path, lookup: &Lookup) -> anyhow::Result<PathBuf> {
        let url = Url::parse(&self.address.replacen("s3://", "https://", 1)).context(FORM)?;
        let (place, name) = self.place(&url)?;
        let guard = guard_allowing(&url, lookup).await;
        let bucket = Bucket::new(Access { place, secret: self.secret_key, guard }, lookup)?;
        let name = match name {
            Some(name) => name,
            None => newest(bucket.list("watchkeep-").await.map_err(|it| with_flags(&it))?)
                .with_context(|| format!("{} has no scheduled backup", self.address))?,
        };
        let path = folder.join(&name);
        let mut file = File::create(&path)?;
        let read = bucket.read::<anyhow::Error>(&name, |chunk| Ok(file.write_all(chunk)?)).await;
        read.map_err(|error| error.downcast_ref().map(with_flags).unwrap_or(error))?;
        Ok(path)
    }

    /// The bucket, and the backup if `url` names one.
    fn place(&self, url: &Url) -> anyhow::Result<(S3Place, Option<String>)> {
        let mut segments: Vec<&str> = url.path().split('/').filter(|it| !it.is_empty()).collect();
        let name = segments.pop_if(|it| it.ends_with(file::EXTENSION)).map(str::to_owned);
        let (bucket, prefix) = segments.split_first().context(FORM)?;
        if !matches!(url.scheme(), "http" | "https") || url.authority().contains('@') {
            bail!(FORM);
        }
        let place = S3Place {
            endpoint: url.authority().to_owned(),
            bucket: (*bucket).to_owned(),
            prefix: prefix.join("/"),
            region: self.region.clone(),
            access_key: self.access_key.clone(),
            secret_key: "--secret-key-file".to_owned(),
            ca: self.ca.clone(),
            encryption: None,
            kms_key: None,
            insecure: url.scheme() == "http",
        };
        Ok((place, name))
    }
}

/// The client's messages name the fields of the settings.
fn with_flags(error: &S3Error) -> anyhow::Error {
    anyhow!(
        "{error}\nhint: here `ca` is --bucket-ca, `region` is --region, and `insecure` is an address with http://"
    )
}

/// The machine's own operator has typed the address, so it may be a loopback one, such as a tunnel's.
async fn guard_allowing(url: &Url, lookup: &Lookup) -> Guard {
    let host = url.host_str().unwrap_or_default();
    let addresses = match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(address) => vec![address],
        Err(_) => lookup(host.to_owned()).await.unwrap_or_default(),
    };
    let port = url.port_or_known_default().unwrap_or_default();
    let own = addresses.into_iter().filter(IpAddr::is_loopback);
    own.map(|it| SocketAddr::new(it, port)).fold(Guard::default(), Guard::and)
}
