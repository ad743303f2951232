//! The steps of an installation, as they run on each machine. Every one can be repeated.

use super::{
    Inspection, OWN_EXE, PROGRAM, label_program, parts,
    progress::NodeState,
    setup::{CONF_FILE, Setup, TOKEN_FILE},
};
use crate::{
    Programs, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output,
    ssh::session,
    system, umask,
    up::UpArgs,
};
use anyhow::{Context as _, anyhow};
use reqwest::Method;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{
    fs, io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::{atomic_file, clock::now_unix_ms, systemd};
use watchkeep_bundle::{embed, sum};
use watchkeep_package::{self as package, Layout};
use watchkeep_peer::reach;
use watchkeep_preflight::network;

/// How long a token for joining lasts.
const TOKEN_S: u64 = 24 * 3_600;

/// It has no `Debug`, since it may hold a token.
#[derive(Serialize, Deserialize)]
pub(super) enum Step {
    /// Changes nothing. Responds with an [`Inspection`].
    Inspect(Setup),
    /// Listens at those of these ports that are free, until the next such step.
    Listen(Vec<SocketAddr>),
    /// Responds with those that accept no connection.
    Connect(Vec<SocketAddr>),
    /// Installs, configures and starts the node. A member keeps its program and its list.
    Install { setup: Setup, token: Option<String> },
    /// Responds with a token for these machines to join.
    NewToken { data_dir: PathBuf, uses: usize },
    /// Responds with a [`NodeState`].
    State { data_dir: PathBuf },
}

/// The other end of a [`session`]: reads steps from standard input, and prints the result of each.
pub(crate) fn serve(programs: &Programs) -> Outcome {
    umask::reset();
    output::line(session::OK)?;
    let mut listeners = Vec::new();
    for line in io::stdin().lines().map_while(Result::ok).take_while(|it| it != session::EXIT) {
        // The parser's own error could quote a token.
        let step = serde_json::from_str(&line).map_err(|_| anyhow!("invalid request"))?;
        let result = run(step, programs, &mut listeners).map_err(|stop| match stop {
            Stop::Usage(text) => text,
            Stop::Failed(error) => format!("{error:#}"),
        });
        output::line(&format!("\n{}{}", json!(result), session::OK))?;
    }
    Ok(Exit::Done)
}

fn run(step: Step, programs: &Programs, listeners: &mut Vec<TcpListener>) -> Result<Value, Stop> {
    Ok(match step {
        Step::Listen(sockets) => {
            *listeners = sockets.into_iter().filter_map(listen).collect();
            Value::Null
        }
        Step::Connect(sockets) => client::run(async { Ok(json!(reach::closed(&sockets).await)) })?,
        Step::Inspect(setup) => json!(inspect(&setup, programs)?),
        Step::Install { setup, token } => {
            let is_member = (programs.inspect)(flags(&setup, &[]))?.membership.is_some();
            client::run(install(&setup, token, is_member))?;
            Value::Null
        }
        Step::NewToken { data_dir, uses } => client::run(async {
            let client = Client::of_node(&data_dir).context("its node is not running")?;
            let body = json!({"role": "node", "expires_in_s": TOKEN_S, "uses": uses});
            let made = client.change(Method::POST, "/api/v1/join-tokens", &body).await?;
            Ok(Value::from(api::read::<api::MadeJoinToken>(&made)?.token))
        })?,
        Step::State { data_dir } => json!(client::run(state(&data_dir))?),
    })
}

/// On all addresses, since the one that the others use may be translated.
fn listen(socket: SocketAddr) -> Option<TcpListener> {
    let any: IpAddr =
        if socket.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    TcpListener::bind(SocketAddr::new(any, socket.port())).ok()
}

fn flags(setup: &Setup, cluster: &[String]) -> UpArgs {
    UpArgs {
        cluster: cluster.to_vec(),
        token_file: Some(TOKEN_FILE.into()),
        data_dir: setup.data_dir.clone(),
        online: setup.is_online,
        ..UpArgs::default()
    }
}

fn inspect(setup: &Setup, programs: &Programs) -> Result<Inspection, Stop> {
    if !rustix::process::geteuid().is_root() {
        return Err(anyhow!("this requires root: run it with `sudo`").into());
    }
    if !systemd::is_running() {
        return Err(
            anyhow!("it has no systemd: have its service manager run `watchkeep up`").into()
        );
    }
    let mut found = (programs.inspect)(flags(setup, &setup.cluster))?;
    found.firewall_command = network::firewall_command(Path::new("/"), &found.ports);
    client::run(async {
        if found.is_running && !matches!(&*service_state().await?, "running" | "start-post") {
            found
                .problems
                .push("a node runs here outside of the service: stop it, as with Ctrl-C".into());
        }
        let Some((membership, client)) =
            found.membership.as_mut().zip(Client::of_node(&found.data_dir))
        else {
            return Ok(());
        };
        if let Ok(status) = client.status().await {
            membership.members =
                status.nodes.iter().filter_map(|it| it.address.parse().ok()).collect();
            let versions = status.nodes.iter().map(|it| it.version.as_str());
            membership.version = versions.filter(|it| !it.is_empty()).min().map(str::to_owned);
        }
        Ok(())
    })?;
    // Last, so that it is read as the response leaves.
    Ok(Inspection { clock_ms: now_unix_ms().cast_signed(), ..found })
}

async fn service_state() -> anyhow::Result<String> {
    // systemd before 230 has no `--value`.
    let state = system::run(&["systemctl", "show", "--property=SubState", "watchkeep"]);
    Ok(state.await?.trim().trim_start_matches("SubState=").to_owned())
}

async fn install(setup: &Setup, token: Option<String>, is_member: bool) -> Result<(), Stop> {
    let is_packaged =
        std::env::current_exe().is_ok_and(|own| own == Path::new("/usr/bin/watchkeep"));
    let root = Path::new("/");
    let mut parts = parts(Layout::Machine);
    let installed = root.join(PROGRAM);
    let adds_programs = is_member && adds_programs(&installed)?;
    if adds_programs || !(system::has_service() && (is_member || is_packaged)) {
        // Another version is a matter for `upgrade`.
        let keeps_program = is_member && installed.exists() && !adds_programs;
        parts.retain(|part| !(keeps_program && part.path.ends_with(PROGRAM)));
        package::put(root, &parts)?;
        label_program(root).await?;
    }
    // A member knows the others, and needs no token.
    let has_changed = match is_member {
        true => configure(&Setup { cluster: Vec::new(), ..setup.clone() }, None)?,
        false => configure(setup, token)?,
    };
    system::run(&["systemctl", "daemon-reload"]).await?;
    system::run(&["systemctl", "enable", "watchkeep"]).await?;
    // A node that is no member yet may run with the settings from before an interruption.
    let verb = if is_member && !adds_programs && !has_changed { "start" } else { "restart" };
    if system::run(&["systemctl", verb, "watchkeep"]).await.is_err() {
        return Err(anyhow!(failure().await).into());
    }
    Ok(())
}

/// Whether this file is the installed one with programs appended, as after downloads have failed.
fn adds_programs(installed: &Path) -> anyhow::Result<bool> {
    if !installed.exists() || embed::of(Path::new(OWN_EXE))?.is_none() {
        return Ok(false);
    }
    let (sha256, bytes) = sum::of_reader(&mut fs::File::open(installed)?)?;
    Ok((bytes, sha256) == embed::own_program()?)
}

/// Returns whether the conf file has changed. The token is written first, since the conf file names it.
fn configure(setup: &Setup, token: Option<String>) -> anyhow::Result<bool> {
    if let Some(token) = token {
        atomic_file::write(Path::new(TOKEN_FILE), format!("{token}\n").as_bytes(), 0o600)
            .with_context(|| format!("cannot write {TOKEN_FILE}"))?;
    }
    let before =
        fs::read_to_string(CONF_FILE).with_context(|| format!("cannot read {CONF_FILE}"))?;
    let after = setup.apply_to(&before).with_context(|| format!("cannot read {CONF_FILE}"))?;
    if after == before {
        return Ok(false);
    }
    // The address of a mirror or a proxy may have a login.
    let mode = if after.contains('@') {
        0o600
    } else {
        fs::metadata(CONF_FILE)?.permissions().mode() & 0o777
    };
    atomic_file::write(Path::new(CONF_FILE), after.as_bytes(), mode)
        .with_context(|| format!("cannot write {CONF_FILE}"))?;
    Ok(true)
}

async fn failure() -> String {
    let error = system::last_error().await.map(|it| format!(": {it}")).unwrap_or_default();
    format!("its node has stopped{error} (see `{}`)", system::SHOW_JOURNAL)
}

async fn state(data_dir: &Path) -> Result<NodeState, Stop> {
    if !matches!(&*service_state().await?, "running" | "start" | "start-post") {
        return Ok(NodeState::Down(failure().await));
    }
    let Some(client) = Client::of_node(data_dir) else {
        return Ok(NodeState::Starting("starting".into()));
    };
    let responses =
        async { Ok((client.status().await?, client.get("/api/v1/members", &[]).await?)) };
    let (status, members) = match responses.await {
        Ok(responses) => responses,
        Err(Stop::Usage(text)) => return Ok(NodeState::Starting(text)),
        Err(Stop::Failed(error)) => {
            // A node that joins has the same reason from each member.
            let first_reason = |it: &client::Refused| {
                let text = it.detail.trim_start_matches("the cluster is not formed yet: ");
                text.split("; ").next().map(str::to_owned)
            };
            let detail = error.downcast_ref().and_then(first_reason);
            return Ok(NodeState::Starting(detail.unwrap_or_else(|| "starting".into())));
        }
    };
    let members: api::Members = api::read(&members)?;
    let urls = members.items.iter().map(|it| it.url.as_str());
    let first_password = fs::read_to_string(data_dir.join("initial-admin-password")).ok();
    Ok(NodeState::Serving {
        portal: urls.min().unwrap_or_default().to_owned(),
        first_password: first_password.map(|it| it.trim().to_owned()),
        status: Box::new(status),
    })
}
