//! `watchkeep support`: writes one archive with what an outside supporter needs.
//!
//! Declared objects are only counted: people write tokens into addresses, headers and environments, and no list of
//! fields would catch all. For the same reason every URL in the archive ends after its host.

use super::{
    Common, Programs, api, check,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output, system,
};
use anyhow::Context as _;
use clap::Args;
use flate2::{Compression, write::GzEncoder};
use reqwest::Method;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::{self, Read as _, Seek as _},
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::Kind;

/// Below `/api/v1`.
const DOCUMENTS: [&str; 9] = [
    "status", "members", "level", "upgrade", "topology", "storage", "regions", "backups",
    "settings",
];
const LOG_LINES: &str = "2000";
const LOCAL_LOG_BYTES: u64 = 512 << 10;
const TIMEOUT: Duration = Duration::from_secs(20);

/// Flags of `support`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep support --out support.tar.gz

It has the state of the cluster, its settings, checks of this machine and the
ends of all logs; where the node is down, the logs of this machine. It names
machines, addresses and people, but has no secrets and no other declared object.")]
pub(super) struct SupportArgs {
    /// Archive to write
    #[arg(long, value_name = "FILE", default_value = "watchkeep-support.tar.gz")]
    out: PathBuf,
}

/// Texts by their paths in the archive, and the errors for those that could not be collected.
#[derive(Default)]
struct Archive {
    files: BTreeMap<String, String>,
    missing: Vec<String>,
}

impl Archive {
    fn add(&mut self, path: String, text: Result<String, Stop>) {
        match text {
            Ok(text) => drop(self.files.insert(path, text)),
            Err(Stop::Usage(reason)) => self.missing.push(format!("{path}: {reason}")),
            Err(Stop::Failed(error)) => self.missing.push(format!("{path}: {error:#}")),
        }
    }
}

pub(super) fn run(common: &Common, args: &SupportArgs, programs: &Programs) -> Outcome {
    let mut archive = Archive::default();
    let release = fs::read_to_string("/etc/os-release").unwrap_or_default();
    let kernel = fs::read_to_string("/proc/version").unwrap_or_default();
    let about = format!("watchkeep {}\n{}\n{kernel}{release}", super::version(), now());
    archive.add("about.txt".into(), Ok(about));
    if common.server.is_empty() {
        let findings = check::of_machine(common, None, &[], programs);
        archive
            .add("machine.json".into(), findings.map(|findings| format!("{:#}", json!(findings))));
        if system::has_service() {
            archive.add("journal.txt".into(), client::run(async { Ok(system::journal().await?) }));
        }
    }
    let collected =
        Client::new(common).and_then(|client| client::run(collect(&client, &mut archive)));
    if let Err(error) = collected {
        archive.add("the state of the cluster".into(), Err(error));
        local_logs(&client::data_dir(common).join("logs"), &mut archive);
    }
    for line in &archive.missing {
        output::note(&format!("left out: {}", line.lines().next().unwrap_or_default()));
    }
    if !archive.missing.is_empty() {
        archive.files.insert("left-out.txt".into(), archive.missing.join("\n"));
    }
    let shown = args.out.display();
    write(&args.out, &archive.files).with_context(|| format!("cannot write {shown}"))?;
    output::note(&format!(
        "wrote {shown} with {} files; look through it before you send it",
        archive.files.len()
    ));
    Ok(Exit::Done)
}

/// Fails if no node responds.
async fn collect(client: &Client, archive: &mut Archive) -> Result<(), Stop> {
    let get = async |path: &str| -> Result<String, Stop> {
        let response = client.send(Method::GET, path, |request| request.timeout(TIMEOUT)).await?;
        Ok(response.text().await?)
    };
    let status: api::Status = api::read(&serde_json::from_str(&get("/api/v1/status").await?)?)?;
    for name in DOCUMENTS {
        let text = get(&format!("/api/v1/{name}")).await;
        let pretty = |text: String| {
            serde_json::from_str::<Value>(&text).map_or(text, |it| format!("{it:#}"))
        };
        archive.add(format!("{name}.json"), text.map(pretty));
    }
    archive.add("metrics.txt".into(), get("/metrics").await);
    let mut counts = String::new();
    for kind in Kind::ALL {
        if let Ok(list) = client.objects(*kind).await {
            counts += &format!("{} {}\n", list.len(), kind.plural());
        }
    }
    archive.add("objects.txt".into(), Ok(counts));
    for api::NodeLine { id, name, .. } in &status.nodes {
        let components =
            status.components.iter().filter(|it| it.node == *id).map(|it| it.name.as_str());
        for log in components.chain(["watchkeep"]).collect::<BTreeSet<_>>() {
            let text = get(&format!(
                "/api/v1/logs/{}/{}?tail={LOG_LINES}",
                encode_segment(id),
                encode_segment(log)
            ))
            .await;
            archive.add(format!("logs/{}/{log}.log", name.replace(['/', ':'], "_")), text);
        }
    }
    Ok(())
}

fn local_logs(folder: &Path, archive: &mut Archive) {
    let end_of = |path: PathBuf| -> io::Result<String> {
        let mut file = File::open(path)?;
        let mut bytes = Vec::new();
        file.seek(io::SeekFrom::Start(file.metadata()?.len().saturating_sub(LOCAL_LOG_BYTES)))?;
        file.read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    };
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if Path::new(&name).extension().is_some_and(|ending| ending == "log") {
            archive.add(format!("logs/{name}"), end_of(entry.path()).map_err(Stop::from));
        }
    }
}

fn write(path: &Path, files: &BTreeMap<String, String>) -> io::Result<()> {
    let file = File::options().create(true).write(true).truncate(true).mode(0o600).open(path)?;
    let mut tar = tar::Builder::new(GzEncoder::new(file, Compression::default()));
    for (name, text) in files {
        let text = cut_urls(text);
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        header.set_mtime(now().0 / 1000);
        tar.append_data(&mut header, format!("watchkeep-support/{name}"), text.as_bytes())?;
    }
    tar.into_inner()?.finish()?.sync_all()
}

/// `https://ann:secret@chat.example/hooks/token?key=1` becomes `https://chat.example/…`.
fn cut_urls(text: &str) -> String {
    let mut parts = text.split("://");
    let mut cut = parts.next().unwrap_or_default().to_owned();
    // A URL in the query of another one ends with it.
    let mut is_inside = false;
    for part in parts {
        let end =
            part.find(|c: char| c.is_whitespace() || matches!(c, '"' | '\\' | '`' | '<' | '>'));
        let (url, rest) = part.split_at(end.unwrap_or(part.len()));
        if !is_inside {
            let (authority, path) = url.split_at(url.find(['/', '?', '#']).unwrap_or(url.len()));
            cut += &format!("://{}", authority.rsplit('@').next().unwrap_or_default());
            cut += if path.len() > 1 { "/…" } else { path };
        }
        is_inside = end.is_none();
        cut += rest;
    }
    cut
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_end_after_their_host() {
        for (text, expected) in [
            (
                "to https://ann:p@ss@chat.example/hooks/T0K?key=1 failed",
                "to https://chat.example/… failed",
            ),
            (r#"{"url":"http://a:9/","b":"x://c?t=1"}"#, r#"{"url":"http://a:9/","b":"x://c/…"}"#),
            (
                r#"Post \"http://a/p?to=http://u:p@b/T0K\": refused"#,
                r#"Post \"http://a/…\": refused"#,
            ),
            ("no address, é", "no address, é"),
        ] {
            assert_eq!(cut_urls(text), expected);
        }
    }
}
