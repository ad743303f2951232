//! `watchkeep secret set`: the value comes from a file or standard input, never from an argument,
//! which every process list shows.

use super::{
    Common, account,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output,
};
use anyhow::{Context as _, anyhow};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::json;
use std::path::PathBuf;
use watchkeep_base::{redact::Secret, text_file};

/// `watchkeep secret …`
#[derive(Debug, Args)]
pub(super) struct SecretArgs {
    #[command(subcommand)]
    command: SecretCommand,
}

#[derive(Debug, Subcommand)]
enum SecretCommand {
    /// Set the value of a secret; it is never shown again
    Set(SetArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep secret set smtp --file password.txt
  pass show smtp | watchkeep secret set smtp

A secret that does not exist yet is created.")]
struct SetArgs {
    /// Name of the secret
    name: String,
    /// File with the value, instead of standard input; a final line break is dropped
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

pub(super) fn run(common: &Common, args: SecretArgs) -> Outcome {
    let SecretCommand::Set(args) = args.command;
    let value = read(&args)?;
    if value.expose().is_empty() {
        return Err(Stop::Failed(anyhow!("the value is empty: nothing was set")));
    }
    let client = Client::new(common)?;
    let path = format!("/api/v1/secrets/{}", encode_segment(&args.name));
    let exists = client::run(client.get(&path, &[])).is_ok();
    if !exists {
        let body = json!({ "spec": {} });
        let fill =
            |request: reqwest::RequestBuilder| request.json(&body).header("if-none-match", "*");
        client::run(client.send(Method::PUT, &path, fill))?;
    }
    let body = json!({ "value": value.expose() });
    let fill = |request: reqwest::RequestBuilder| request.json(&body);
    client::run(client.send(Method::POST, &format!("{path}/value"), fill))?;
    output::note(&format!("secret {} is set", args.name));
    Ok(Exit::Done)
}

fn read(args: &SetArgs) -> Result<Secret<String>, Stop> {
    let Some(path) = &args.file else {
        return account::ask_password(&format!("Value of {}: ", args.name));
    };
    let text = text_file::read(path).with_context(|| format!("cannot read {}", path.display()))?;
    let text = Secret::new(text);
    Ok(Secret::new(text.expose().strip_suffix('\n').unwrap_or(text.expose()).to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_the_same_whatever_saved_its_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("password.txt");
        let args = SetArgs { name: "smtp".to_owned(), file: Some(path.clone()) };
        for bytes in watchkeep_base::testing::as_windows_saves(" pässword \n") {
            watchkeep_base::atomic_file::write(&path, &bytes, 0o600).unwrap();
            let Ok(value) = read(&args) else { panic!("{bytes:?}") };
            assert_eq!(value.expose(), " pässword ");
        }
    }
}
