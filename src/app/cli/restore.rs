//! `watchkeep snapshot restore`. [`Programs::restore`] writes the data, and `install` makes a service of it.

use super::{
    Cli, Common, Programs, client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    snapshot::read_secret,
    up::UpArgs,
};
use anyhow::{Context as _, anyhow};
use clap::{Args, Parser as _};
use serde_json::json;
use std::path::PathBuf;
use watchkeep_backup::{restore::RestoredCluster, source::BucketSource};
use watchkeep_base::{systemd, text_file};

/// Flags of `snapshot restore`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep snapshot restore backups --passphrase-file backup.pass --install
      ends with a running service
  watchkeep snapshot restore s3://s3.example.com/backups/site-a \\
      --access-key ID --secret-key-file s3.key --passphrase-file backup.pass
      from a bucket; `watchkeep up` then starts the node

The restored cluster is a new one, with this machine as its only node.
To add nodes, run `watchkeep install --ssh THIS_MACHINE NEW_MACHINES`.")]
pub struct RestoreArgs {
    /// A backup, or a folder or bucket of scheduled ones: the newest is taken
    pub file: PathBuf,
    /// File with the passphrase, readable by its owner only
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: PathBuf,
    /// Also install and start the service
    #[arg(long, conflicts_with_all = ["conf", "key_file"])]
    install: bool,
    /// Download the programs from their projects' sites
    #[arg(long, requires = "install", conflicts_with_all = ["conf", "key_file"])]
    online: bool,
    /// Id of the bucket's access key
    #[arg(long, value_name = "ID", requires = "secret_key_file")]
    access_key: Option<String>,
    /// File with the bucket's secret key, readable by its owner only
    #[arg(long, value_name = "FILE", requires = "access_key")]
    secret_key_file: Option<PathBuf>,
    /// Region of the bucket [default: us-east-1]
    #[arg(long, value_name = "NAME", requires = "access_key")]
    region: Option<String>,
    /// CA certificate of the bucket's service (PEM) [default: the system's]
    #[arg(long, value_name = "FILE", requires = "access_key")]
    bucket_ca: Option<PathBuf>,
    /// Conf file of the node [default: /etc/watchkeep/watchkeep.toml]
    #[arg(long, env = "WATCHKEEP_CONF", value_name = "FILE")]
    pub conf: Option<PathBuf>,
    /// Key file that will seal secrets, outside the data directory
    #[arg(long, env = "WATCHKEEP_KEY_FILE", value_name = "FILE")]
    pub key_file: Option<PathBuf>,
}

impl RestoreArgs {
    /// `None` for a file or a folder.
    ///
    /// # Errors
    /// The flags do not fit the source, or a file cannot be read.
    pub fn bucket(&self) -> Result<Option<BucketSource>, Stop> {
        let address = self.file.to_str().filter(|it| it.contains("://"));
        match (address, self.access_key.as_ref().zip(self.secret_key_file.as_ref())) {
            (None, None) => Ok(None),
            (Some(address), Some((access_key, secret_key_file))) => {
                let ca = self.bucket_ca.as_deref().map(text_file::read_pem).transpose();
                Ok(Some(BucketSource {
                    address: address.to_owned(),
                    region: self.region.as_deref().unwrap_or("us-east-1").to_owned(),
                    access_key: access_key.clone(),
                    secret_key: read_secret(secret_key_file, "secret key")?,
                    ca: ca.context("cannot read the file of --bucket-ca")?,
                }))
            }
            _ => Err(Stop::Usage(
                "a bucket needs all of s3://ENDPOINT/BUCKET/PREFIX, --access-key and --secret-key-file".into(),
            )),
        }
    }
}

pub(super) fn run(common: &Common, args: &RestoreArgs, programs: Programs) -> Outcome {
    if args.install {
        check_machine(common, args, &programs)?;
    }
    let RestoredCluster { cluster_id, name, index, data_dir } =
        (programs.restore)(args, common.data_dir.clone())?;
    let restored = format!("restored cluster {name} as {cluster_id} into {}", data_dir.display());
    let words = install_words(common, args.online);
    let line = words.join(" ");
    if args.install {
        output::note(&restored);
        let outcome = super::run(common, Cli::try_parse_from(words)?.command, programs);
        let exit = super::finish(outcome);
        output::note(&match exit {
            Exit::Done => {
                "to add nodes, run `watchkeep install --ssh THIS_MACHINE NEW_MACHINES`".into()
            }
            _ => format!("the data is restored, so the command to repeat is `{line}`"),
        });
        return Ok(exit);
    }
    match common.output {
        Format::Table => output::note(&format!(
            "{restored}\n`{line}` starts it as a service, and `watchkeep up` in this terminal"
        )),
        Format::Json => output::json(
            &json!({"cluster_id": cluster_id, "name": name, "index": index, "data_dir": data_dir}),
        )?,
    }
    Ok(Exit::Done)
}

fn check_machine(common: &Common, args: &RestoreArgs, programs: &Programs) -> Result<(), Stop> {
    if client::own_uid() != 0 {
        return Err(anyhow!("--install requires root: run it with `sudo`").into());
    }
    if !systemd::is_running() {
        return Err(anyhow!(
            "--install requires systemd: omit it, and run `watchkeep up` afterwards"
        )
        .into());
    }
    let flags =
        UpArgs { data_dir: common.data_dir.clone(), online: args.online, ..UpArgs::default() };
    let found = (programs.inspect)(flags)?;
    let mut problems = found.problems;
    if !found.has_programs {
        problems.push(
            "neither a backup nor this file has Prometheus in it: add --online, or run the file that \
             `watchkeep bundle embed` writes"
                .into(),
        );
    }
    if !problems.is_empty() {
        return Err(anyhow!("{}\nnothing was changed", problems.join("\n")).into());
    }
    Ok(())
}

/// The command that installs a cluster of this one machine.
fn install_words(common: &Common, is_online: bool) -> Vec<String> {
    let program = std::env::args_os().next().unwrap_or_default().to_string_lossy().into_owned();
    let host = rustix::system::uname().nodename().to_string_lossy().into_owned();
    let mut words = vec![program, "install".to_owned()];
    words.push(if is_online { "--online".to_owned() } else { format!("--cluster={host}") });
    words.extend(common.data_dir.iter().map(|it| format!("--data-dir={}", it.display())));
    words
}
