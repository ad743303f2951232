//! `watchkeep bundle build`.

use super::super::{
    Common,
    exit::{Exit, Outcome, Stop},
    output,
};
use anyhow::Context as _;
use clap::{Args, ValueEnum};
use std::{collections::BTreeMap, path::PathBuf};
use watchkeep_bundle::{
    Arch, Bundle, Manifest,
    build::{self, DebianOptions, Network, Origin, Request, ServerUrl},
};

/// Flags of `bundle build`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep bundle build --from upstream --out components.wkb
      the projects' own releases, checked against the catalogue's sums
  watchkeep bundle build --from debian --only prometheus,alertmanager
      packages of the machine's Debian mirror; installs nothing
  watchkeep bundle build --from path --dir downloads --key release.key
      release archives that were downloaded before, signed at once")]
pub(super) struct BuildArgs {
    /// Where the programs come from
    #[arg(long, value_enum, value_name = "ORIGIN")]
    from: From,
    /// Bundle to write
    #[arg(long, value_name = "FILE", default_value = "watchkeep.wkb")]
    out: PathBuf,
    /// Components to include [default: all available]
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    only: Vec<String>,
    /// Machines to build for: amd64 or arm64 [default: this one's]
    #[arg(long, value_name = "ARCH")]
    arch: Option<Arch>,
    /// Version of a component: NAME=VERSION (upstream, path)
    #[arg(long, value_name = "NAME=VERSION")]
    component_version: Vec<String>,
    /// Directory with archives, component folders or programs (path)
    #[arg(long, value_name = "DIR", required_if_eq("from", "path"))]
    dir: Option<PathBuf>,
    /// Base URL of a Debian mirror [default: from the machine's apt sources], or of a mirror of upstream
    #[arg(long, value_name = "URL")]
    mirror: Option<String>,
    /// Keys of the mirror [default: from the machine's apt sources] (debian)
    #[arg(long, value_name = "FILE")]
    keyring: Option<PathBuf>,
    /// Suite [default: forky, else trixie] (debian)
    #[arg(long, value_name = "NAME")]
    suite: Option<String>,
    /// Accept an index that is past its Valid-Until (debian)
    #[arg(long, env = "WATCHKEEP_ALLOW_STALE_INDEX")]
    allow_stale_index: bool,
    /// Sign the bundle with the secret key in this file
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    #[command(flatten)]
    downloads: DownloadFlags,
}

/// Flags of all commands that download programs.
#[derive(Debug, Args)]
pub(super) struct DownloadFlags {
    /// Where downloads are kept [default: the user's cache folder]
    #[arg(long, env = "WATCHKEEP_CACHE", value_name = "DIR")]
    cache: Option<PathBuf>,
    /// Folder with own packs and catalogue entries (`watchkeep manual packs`)
    #[arg(long, env = "WATCHKEEP_CATALOGUE", value_name = "DIR")]
    pub(super) catalogue: Option<PathBuf>,
}

impl DownloadFlags {
    /// A request for everything that `origin` has. The upstream mirror is `mirror`, or else `WATCHKEEP_MIRROR`, which
    /// keeps a password out of process lists.
    pub(super) fn request(
        &self,
        origin: Origin,
        arch: Arch,
        mirror: Option<String>,
        out: PathBuf,
    ) -> Result<Request, Stop> {
        let mirror = mirror.or_else(|| std::env::var("WATCHKEEP_MIRROR").ok());
        let mirror = mirror.filter(|url| !url.is_empty()).map(ServerUrl::try_from).transpose();
        let mirror = mirror.map_err(|error| Stop::Usage(format!("the mirror: {error}")))?;
        let cache = self.cache.clone().map_or_else(default_cache, Ok)?.join("downloads");
        let network = Network { mirror, proxy: None };
        let catalogue = self.catalogue.clone();
        let packs = catalogue.as_deref().map(crate::pack::sources).transpose()?.unwrap_or_default();
        Ok(Request { origin, only: Vec::new(), arch, out, cache, network, catalogue, packs })
    }
}

/// Builds, with progress on the terminal.
pub(super) fn run(request: Request) -> Result<Manifest, Stop> {
    let runtime = tokio::runtime::Runtime::new().context("cannot start the runtime")?;
    Ok(runtime.block_on(build::build(request, &|line| output::note(line)))?)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum From {
    /// The projects' own releases
    Upstream,
    /// Packages of a Debian mirror
    Debian,
    /// The files in a directory
    Path,
}

pub(super) fn build(common: &Common, args: BuildArgs) -> Outcome {
    let key = args.key.as_deref().map(super::keys::read_secret_key).transpose()?;
    let out = args.out.clone();
    let manifest = run(request(args)?)?;
    if let Some(key) = key {
        Bundle::inspect(&out)?.sign_to(&key, &out)?;
    }
    super::print_items(common, &manifest.items)?;
    Ok(Exit::Done)
}

/// A flag that was given, but belongs to another origin.
fn misplaced(args: &BuildArgs) -> Option<&'static str> {
    let flags = [
        ("--dir", args.dir.is_some() && args.from != From::Path),
        ("--mirror", args.mirror.is_some() && args.from == From::Path),
        ("--keyring", args.keyring.is_some() && args.from != From::Debian),
        ("--suite", args.suite.is_some() && args.from != From::Debian),
        ("--component-version", !args.component_version.is_empty() && args.from == From::Debian),
    ];
    flags.into_iter().find_map(|(flag, is_misplaced)| is_misplaced.then_some(flag))
}

fn request(args: BuildArgs) -> Result<Request, Stop> {
    if let Some(flag) = misplaced(&args) {
        return Err(Stop::Usage(format!("{flag} has no effect with this --from")));
    }
    let versions = versions(&args.component_version)?;
    let arch = args.arch.unwrap_or_else(Arch::current);
    if arch == Arch::Any {
        return Err(Stop::Usage("specify the architecture: --arch amd64 or arm64".into()));
    }
    let mirror = args.mirror.clone().filter(|_| args.from == From::Upstream);
    let origin = match args.from {
        From::Upstream => Origin::Upstream(versions),
        From::Path => Origin::Path(args.dir.unwrap_or_default(), versions),
        From::Debian => Origin::Debian(DebianOptions {
            mirror: args.mirror,
            keyring: args.keyring,
            suite: args.suite,
            allow_stale_index: args.allow_stale_index,
            etc_apt: "/etc/apt".into(),
        }),
    };
    Ok(Request { only: args.only, ..args.downloads.request(origin, arch, mirror, args.out)? })
}

fn versions(pairs: &[String]) -> Result<BTreeMap<String, String>, Stop> {
    let split = |pair: &String| {
        pair.split_once('=')
            .map(|(name, version)| (name.to_owned(), version.to_owned()))
            .ok_or_else(|| Stop::Usage(format!("`{pair}` is not NAME=VERSION")))
    };
    pairs.iter().map(split).collect()
}

fn default_cache() -> Result<PathBuf, Stop> {
    let set = |name| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    set("XDG_CACHE_HOME")
        .or_else(|| set("HOME").map(|home| home.join(".cache")))
        .map(|cache| cache.join("watchkeep"))
        .ok_or_else(|| {
            Stop::Usage("HOME is not set: choose a folder for downloads with --cache".into())
        })
}
