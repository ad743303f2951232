//! `watchkeep bundle`: makes, checks and loads bundles. Everything here but `back` and `trust` works
//! without a node.

mod back;
mod build;
mod data;
mod embed;
mod inspect;
mod keys;

use super::{
    Common,
    exit::{Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use watchkeep_bundle::{Item, PublicKey, Trust};

/// `watchkeep bundle …`
#[derive(Debug, Args)]
pub(super) struct BundleArgs {
    #[command(subcommand)]
    command: BundleCommand,
}

#[derive(Debug, Subcommand)]
enum BundleCommand {
    /// Create a key pair for signing bundles
    Keygen(keys::KeygenArgs),
    /// Build a bundle of components
    Build(Box<build::BuildArgs>),
    /// Sign a bundle
    Sign(keys::SignArgs),
    /// Check the signature and content of a bundle
    Verify(inspect::VerifyArgs),
    /// Show what a bundle holds, whoever signed it
    Inspect(inspect::InspectArgs),
    /// Show what a node's data directory holds
    List(data::ListArgs),
    /// Load a bundle into a node's data directory, also while it runs
    Import(data::ImportArgs),
    /// Write what a node's data directory holds to a bundle
    Export(data::ExportArgs),
    /// Make one file with the binary and all programs, for sites without internet
    Embed(embed::EmbedArgs),
    /// Compare two bundles
    Diff(inspect::DiffArgs),
    /// Remove old versions from a node's data directory
    Prune(data::PruneArgs),
    /// Run an older version of a component on all nodes
    Back(back::BackArgs),
    /// Add a key to the ones the cluster trusts
    Trust(keys::TrustArgs),
}

/// Whose bundles are taken.
#[derive(Debug, Args)]
struct TrustFlags {
    /// Public key (wkpub1.…) or file with one, besides the release keys
    #[arg(long, env = "WATCHKEEP_TRUST", value_name = "KEY", value_delimiter = ',')]
    trust: Vec<String>,
    /// Accept a bundle without a signature (labs and tests only)
    #[arg(long, env = "WATCHKEEP_ALLOW_UNSIGNED")]
    allow_unsigned: bool,
}

impl TrustFlags {
    fn trust(&self) -> Result<Trust, Stop> {
        let keys = self.trust.iter().map(|key| PublicKey::from_text_or_file(key));
        let keys = keys.collect::<Result<_, _>>()?;
        Ok(Trust::release_and(keys, self.allow_unsigned))
    }
}

pub(super) fn run(common: &Common, args: BundleArgs) -> Outcome {
    match args.command {
        BundleCommand::Keygen(args) => keys::keygen(common, &args),
        BundleCommand::Build(args) => build::build(common, *args),
        BundleCommand::Sign(args) => keys::sign(&args),
        BundleCommand::Verify(args) => inspect::verify(common, &args),
        BundleCommand::Inspect(args) => inspect::inspect(common, &args),
        BundleCommand::List(args) => data::list(common, &args),
        BundleCommand::Import(args) => data::import(common, &args),
        BundleCommand::Export(args) => data::export(common, &args),
        BundleCommand::Embed(args) => embed::embed(&args),
        BundleCommand::Diff(args) => inspect::diff(common, &args),
        BundleCommand::Prune(args) => data::prune(common, &args),
        BundleCommand::Back(args) => back::back(common, &args),
        BundleCommand::Trust(args) => keys::trust(common, &args),
    }
}

/// Prints items as a table, or as JSON in the manifest's form.
fn print_items(common: &Common, items: &[Item]) -> std::io::Result<()> {
    if common.output == Format::Json {
        return output::json(&serde_json::json!({ "items": items }));
    }
    let rows: Vec<_> = items.iter().map(row).collect();
    output::line(&output::table(&COLUMNS, &rows))
}

const COLUMNS: [&str; 6] = ["name", "version", "arch", "size", "licence", "source"];

fn row(item: &Item) -> Vec<String> {
    let source = item.source.to_string();
    // A whole URL would take four lines.
    let host =
        source.split('/').nth(2).filter(|_| source.contains("://") && !crate::table::is_wide());
    vec![
        item.name.to_string(),
        item.version.clone(),
        item.arch.to_string(),
        format!("{:.1} MB", megabytes(item.size)),
        item.licence.clone(),
        item.origin().replace(&source, host.unwrap_or(&source)),
    ]
}

#[expect(clippy::cast_precision_loss, reason = "shown with one decimal")]
fn megabytes(bytes: u64) -> f64 {
    bytes as f64 / 1e6
}
