//! `watchkeep bundle embed`: one file with the binary and its programs.

use super::{
    super::{
        exit::{Exit, Outcome, Stop},
        output,
    },
    build::{self, DownloadFlags},
};
use anyhow::Context as _;
use clap::Args;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};
use watchkeep_bundle::{build::Origin, catalog, embed};
use watchkeep_upgrade::files::{self, Kind};

/// Flags of `bundle embed`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep bundle embed --out watchkeep-full
      downloads all programs; on machines without internet this file is enough
  watchkeep bundle embed --out watchkeep-full --with garage --without grafana
  watchkeep bundle embed components.wkb --out watchkeep-full
      the programs of a bundle instead")]
pub(super) struct EmbedArgs {
    /// Bundle to append [default: download the projects' own releases]
    bundle: Option<PathBuf>,
    /// Binary to write; may replace the old one
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Binary to start from; it may be for another architecture [default: this one]
    #[arg(long, value_name = "FILE", default_value = "/proc/self/exe", hide_default_value = true)]
    binary: PathBuf,
    /// Also download these: garage
    #[arg(long, value_name = "NAMES", value_delimiter = ',', conflicts_with = "bundle")]
    with: Vec<String>,
    /// Leave these out, such as grafana,thanos
    #[arg(long, value_name = "NAMES", value_delimiter = ',', conflicts_with = "bundle")]
    without: Vec<String>,
    /// Base URL of a mirror of upstream [env: WATCHKEEP_MIRROR]
    #[arg(long, value_name = "URL", conflicts_with = "bundle")]
    mirror: Option<String>,
    #[command(flatten)]
    downloads: DownloadFlags,
}

pub(super) fn embed(args: &EmbedArgs) -> Outcome {
    if let Some(bundle) = &args.bundle {
        embed::append(&args.binary, bundle, &args.out)?;
    } else {
        let bundle = args.out.with_extension("partial-bundle");
        download(args, &bundle)?;
        let appended = embed::append(&args.binary, &bundle, &args.out);
        fs::remove_file(&bundle)?;
        appended?;
    }
    let shown = args.out.display();
    let inside = embed::of(&args.out)?.with_context(|| format!("{shown} carries no bundle"))?;
    let names: Vec<&str> = inside.manifest().items.iter().map(|item| item.name.as_str()).collect();
    let megabytes = fs::metadata(&args.out)?.len().div_ceil(1_000_000);
    output::note(&format!("wrote {shown}, {megabytes} MB: Watchkeep with {}", names.join(", ")));
    Ok(Exit::Done)
}

fn download(args: &EmbedArgs, bundle: &Path) -> Result<(), Stop> {
    let binary = args.binary.display();
    let kind = files::kind(&args.binary).with_context(|| format!("cannot read {binary}"))?;
    let Kind::Program(Some(arch)) = kind else {
        return Err(Stop::Usage(format!("{binary} is not a program for x86-64 or arm64")));
    };
    let entries = catalog::entries_with(args.downloads.catalogue.as_deref())?;
    let all: Vec<&str> = entries.iter().map(|entry| entry.name.as_str()).collect();
    if let Some(name) = args.with.iter().chain(&args.without).find(|it| !all.contains(&it.as_str()))
    {
        return Err(Stop::Usage(format!("there is no `{name}`; there are {}", all.join(", "))));
    }
    let origin = Origin::Upstream(BTreeMap::new());
    let mut request =
        args.downloads.request(origin, arch, args.mirror.clone(), bundle.to_owned())?;
    let usual =
        entries.iter().filter(|entry| !entry.on_request).map(|entry| entry.name.to_string());
    request.only = usual.chain(args.with.clone()).filter(|it| !args.without.contains(it)).collect();
    if request.only.is_empty() {
        return Err(Stop::Usage("--without leaves no program".into()));
    }
    build::run(request).map(drop)
}
