//! Stands in for Grafana in tests. It reads `grafana.ini` and the provisioning files, ends with the reason
//! where they say what the documentation of Grafana 13 does not name, and answers as much of Grafana's API as
//! the tests ask for. `tests/it/grafana.rs` makes a bundle of it.

#![allow(
    unreachable_pub,
    missing_docs,
    clippy::unwrap_used,
    clippy::print_stderr,
    clippy::disallowed_methods,
    reason = "a program for tests: what fails should say so loudly"
)]

mod database;
mod documented;
mod files;
mod ini;
mod provisioned;
mod server;

use ini::Settings;
use std::{env, fs, path::Path, process::ExitCode};

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let _ = rustls::crypto::ring::default_provider().install_default();
    match run().await {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("Error: ✗ {why}");
            ExitCode::FAILURE
        }
    }
}

async fn run() -> Result<(), String> {
    let mut arguments = env::args().skip(1);
    if arguments.next().as_deref() != Some("server") {
        return Err("only `grafana server` is known here".into());
    }
    let mut home = None;
    let mut config = None;
    for argument in arguments {
        match argument.trim_start_matches('-').split_once('=') {
            Some(("homepath", path)) => home = Some(path.to_owned()),
            Some(("config", path)) => config = Some(path.to_owned()),
            _ => return Err(format!("flag provided but not defined: {argument}")),
        }
    }
    let home = home.ok_or("--homepath is missing")?;
    let defaults = Path::new(&home).join("conf/defaults.ini");
    if !defaults.is_file() {
        return Err(format!("{} is missing: --homepath is not Grafana's", defaults.display()));
    }
    let config = config.ok_or("--config is missing")?;
    let settings = Settings::read(Path::new(&config))?;
    let data = settings.get("paths", "data")?;
    fs::create_dir_all(&data).map_err(|error| format!("{data}: {error}"))?;
    let database = Path::new(&data).join("grafana.db");
    let provisioning = settings.get("paths", "provisioning")?;
    let mut provisioned = provisioned::read(Path::new(&provisioning))?;
    provisioned.sources = database::provision(&database, provisioned.sources)
        .map_err(|error| format!("failed to connect to database: {error}"))?;
    server::run(settings, provisioned).await
}
