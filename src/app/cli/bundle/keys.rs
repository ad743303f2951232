//! `watchkeep bundle keygen · sign · trust`.

use super::super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::Context as _;
use clap::Args;
use serde_json::json;
use std::{
    fs::File,
    io::{Read as _, Write as _},
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::{atomic_file, redact::Secret, text_file};
use watchkeep_bundle::{Bundle, PublicKey, SecretKey, detached_signature};
use watchkeep_model::spec;

/// Flags of `bundle keygen`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle keygen --out release.key
      keep release.key secret; release.key.pub goes to every node as --trust")]
pub(super) struct KeygenArgs {
    /// File for the secret key; the public one is written beside it as FILE.pub
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Flags of `bundle sign`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle sign components.wkb --key release.key
      any other file is signed as well, in a FILE.sig beside it")]
pub(super) struct SignArgs {
    /// Bundle to sign; keeps the signatures it has
    bundle: PathBuf,
    /// File with the secret key
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Write the signed bundle there instead of replacing it
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

/// Flags of `bundle trust`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep bundle trust release.key.pub
      every node takes bundles that this key signed, from now on
  watchkeep bundle trust --remove release.key.pub
      new bundles of it are refused; what runs goes on")]
pub(super) struct TrustArgs {
    /// Public key (wkpub1.…) or file with one
    key: String,
    /// Remove the key instead
    #[arg(long)]
    remove: bool,
}

pub(super) fn keygen(common: &Common, args: &KeygenArgs) -> Outcome {
    let key = SecretKey::generate()?;
    let public = key.public();
    // Never overwrite a key: existing bundles may depend on it.
    let mut file = File::options()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(&args.out)
        .with_context(|| format!("cannot create {}", args.out.display()))?;
    file.write_all(key.to_text().expose().as_bytes())?;
    file.sync_all()?;
    let beside = PathBuf::from(format!("{}.pub", args.out.display()));
    atomic_file::write(&beside, format!("{public}\n").as_bytes(), 0o644)
        .with_context(|| format!("cannot write {}", beside.display()))?;
    match common.output {
        Format::Table => output::line(&public.to_string())?,
        Format::Json => output::json(
            &serde_json::json!({ "id": public.id(), "public_key": public.to_string() }),
        )?,
    }
    Ok(Exit::Done)
}

pub(super) fn sign(args: &SignArgs) -> Outcome {
    let key = read_secret_key(&args.key)?;
    if !detached_signature::is_bundle(&args.bundle)? {
        if args.out.is_some() {
            return Err(Stop::Usage(
                "--out is for bundles: other files are signed in FILE.sig".into(),
            ));
        }
        let signed = detached_signature::sign(&args.bundle, &key)?;
        output::note(&format!("{} is signed by {}", signed.display(), key.public().id()));
        return Ok(Exit::Done);
    }
    let out = args.out.as_ref().unwrap_or(&args.bundle);
    Bundle::inspect(&args.bundle)?.sign_to(&key, out)?;
    output::note(&format!("{} is signed by {}", out.display(), key.public().id()));
    Ok(Exit::Done)
}

pub(super) fn trust(common: &Common, args: &TrustArgs) -> Outcome {
    let key = PublicKey::from_text_or_file(&args.key)?;
    let client = Client::new(common)?;
    let added = client::run(add_to_settings(&client, &key, args.remove))?;
    match (added, args.remove) {
        (true, false) => output::note(&format!("the cluster trusts {} ({key})", key.id())),
        (false, false) => output::note(&format!("the cluster trusted {} already", key.id())),
        (true, true) => output::note(&format!("the cluster no longer trusts {}", key.id())),
        (false, true) => output::note(&format!("the cluster did not trust {}", key.id())),
    }
    Ok(Exit::Done)
}

/// Returns whether anything changed. Fails if the settings are changed concurrently, instead of overwriting them.
async fn add_to_settings(client: &Client, key: &PublicKey, remove: bool) -> Result<bool, Stop> {
    let object = client.settings().await?;
    let mut spec = object.as_ref().map_or_else(|| json!({}), |it| (*it.spec).clone());
    let text = key.to_string();
    let known = api::spec::<spec::Settings>(&spec)?.bundles.trusted_keys;
    let mut keys: Vec<String> = known.iter().filter(|k| **k != text).cloned().collect();
    if !remove {
        keys.push(text);
    }
    if keys.len() == known.len() {
        return Ok(false);
    }
    // Changed as JSON, so that the settings of a newer release stay.
    spec["bundles"]["trusted_keys"] = keys.into();
    let labels = object.as_ref().map(|it| it.labels.clone()).unwrap_or_default();
    let body = json!({"kind": "settings", "name": "default", "labels": labels, "spec": spec});
    let precondition = match object.map(|it| it.revision) {
        Some(revision) => ("if-match", format!("\"{revision}\"")),
        None => ("if-none-match", "*".to_owned()),
    };
    let what = if remove { "no longer trusted" } else { "trusted" };
    let why = format!("bundle key {} {what}", key.id());
    let fill = |request: reqwest::RequestBuilder| {
        request.header(precondition.0, &precondition.1).header("x-wk-why", &why).json(&body)
    };
    client.send(reqwest::Method::PUT, "/api/v1/settings/default", fill).await?;
    Ok(true)
}

/// The file's text is wiped from memory once the key is made of it.
pub(super) fn read_secret_key(path: &Path) -> anyhow::Result<SecretKey> {
    let what = path.display().to_string();
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(4096).read_to_end(&mut bytes));
    let text = read.and_then(|_| text_file::decode(bytes)).map(Secret::new);
    let text = text.with_context(|| format!("cannot read {what}"))?;
    Ok(SecretKey::parse(&what, text.expose())?)
}
