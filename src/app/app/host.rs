//! `watchkeep agent`: turns its flags into a call of [`agent::run`], and installs and uninstalls it.

use super::{
    machine::{self, DataDir},
    metrics, node,
    options::{self, OptionsError},
    stop_signal::StopSignal,
};
use anyhow::{Context as _, anyhow, bail};
use std::{
    fs,
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::watch;
use watchkeep_agent::{
    self as agent, HostSettings, HostStatus, container_permission,
    install::{Machine, PROGRAM},
};
use watchkeep_base::{redact::Secret, selinux, text_file};
use watchkeep_cli::{agent::HostArgs, exit::Stop, output, terminal};
use watchkeep_model::{Name, cluster::Ports, standing::HOST_ROLE};
use watchkeep_peer::{
    host::Proxy,
    join::NodeToken,
    port_clash::{self, BindError},
    resolve::Endpoint,
};
use watchkeep_supervise::inherited_sockets::PersistentListeners;
use watchkeep_upgrade::{files::Files, host::AgentUpgrade};

/// For enrolling, and for the installed agent to start.
const TIMEOUT: Duration = Duration::from_secs(60);
const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(10);

/// The agent's validated flags.
pub(super) struct AgentSettings {
    token_file: Option<PathBuf>,
    proxy_login_file: Option<PathBuf>,
    data_dir: PathBuf,
    nodes: Vec<Endpoint>,
    host_settings: HostSettings,
}

impl AgentSettings {
    /// `servers` and `data_dir` are flags of every command.
    pub(super) fn new(
        args: HostArgs,
        servers: &[String],
        data_dir: Option<PathBuf>,
    ) -> Result<Self, Stop> {
        if servers.is_empty() {
            let text = "`--server` is missing: list the nodes, for example --server mon1,mon2,mon3";
            return Err(Stop::Usage(text.into()));
        }
        let nodes = servers.iter().map(|text| node(text)).collect::<Result<_, _>>()?;
        let name = match &args.name {
            Some(name) => name.parse().map_err(|error| Stop::Usage(format!("--name: {error}")))?,
            None => own_name().ok_or_else(|| {
                Stop::Usage(
                    "this machine's host name is not valid as the name of a host: set --name"
                        .into(),
                )
            })?,
        };
        let listen = args.listen.unwrap_or_else(|| {
            machine::address::default_listen(servers.iter().map(String::as_str))
        });
        let proxy_login_file = args.proxy_login_file.map(options::absolute).transpose();
        let proxy_login_file = proxy_login_file.map_err(failed)?;
        let proxy = args.proxy.map(|url| proxy(&url, proxy_login_file.as_deref())).transpose()?;
        let outbound = args.outbound || proxy.is_some();
        let host_settings = HostSettings { name, listen, port: args.port, outbound, proxy };
        let token_file = args.token_file;
        let data_dir = data_dir_of(data_dir)?;
        Ok(Self { token_file, proxy_login_file, data_dir, nodes, host_settings })
    }

    pub(super) async fn run(self, stop_signal: StopSignal) -> anyhow::Result<()> {
        let Self { token_file, data_dir, nodes, host_settings, .. } = self;
        let data = DataDir::take(&data_dir)?;
        let token = token_file.as_deref().map(NodeToken::read_for_host).transpose()?;
        let listen = host_settings.listen;
        let run_as = machine::component_user(&data.path);
        machine::ping::permit(run_as);
        let options = agent::Options {
            run_as,
            check_user: machine::plain_user(),
            secrets_dir: machine::secrets_dir(&data.path),
            data_dir: data.path.clone(),
            nodes,
            token,
            host_settings,
            metrics: metrics::of_agent(),
            addresses: Arc::new(move || machine::address::candidates(listen)),
        };
        tokio::spawn(node::cancel_probation_on_stop(stop_signal.clone(), data.path.clone()));
        let successor = stop_signal.clone();
        let follow = |nodes, port: watch::Receiver<PersistentListeners>| {
            let upgrade = AgentUpgrade {
                nodes,
                files: Files::new(&data.path, "agent"),
                data_dir: data.path.clone(),
                exec_into: Box::new(move |program, report| {
                    successor.exec_into(program, report.listeners_to_pass(&port.borrow()));
                }),
                own: None,
                refused: None,
            };
            upgrade.run()
        };
        let shutdown = stop_signal.shutdown.clone();
        Box::pin(agent::run(options, follow, shutdown, || stop_signal.stops_programs())).await
    }

    /// Enrols the host, installs the agent and starts it. Steps that are already done are skipped.
    pub(super) async fn install(self, with_containers: bool) -> anyhow::Result<()> {
        let machine = Machine::at(Path::new("/"));
        if !rustix::process::geteuid().is_root() {
            bail!("this requires root: run it with `sudo`");
        }
        if Path::new("/var/lib/watchkeep/node.json").exists() {
            bail!("this machine is a node of a cluster and already monitored; it needs no agent");
        }
        let findings = watchkeep_preflight::versions::findings().await;
        if let Some(problem) = findings.into_iter().find(|it| !it.is_good) {
            bail!(problem.message);
        }
        // If no node responds, the confirmation at the end says so.
        let is_new = matches!(self.host_status().await, Ok(HostStatus::Unknown));
        if is_new {
            self.enrol(&machine).await?;
        }
        // Scripts have a terminal, too. Only a typed token shows that a person is there.
        let about_containers =
            offer_containers(with_containers, is_new && self.token_file.is_none()).await;
        let program = fs::read("/proc/self/exe").context("cannot read this program")?;
        machine.put(&program, &self.settings())?;
        match machine.label(&self.data_dir).await {
            Ok(true) => output::note(&format!(
                "SELinux is on: the agent's programs got the label {}",
                selinux::PROGRAM
            )),
            Ok(false) => {}
            Err(error) => output::note(&format!(
                "warning: SELinux is on and may keep exporters from starting, since they could not \
                 be labelled as programs: {error:#}"
            )),
        }
        let name = &self.host_settings.name;
        let Some(manager) = machine.manager() else {
            bail!(
                "{name} has enrolled and the program is installed, but there is neither systemd \
                 nor OpenRC to start it. Have this machine's service manager run this line as \
                 root, now and at boot:\n\n    {}",
                self.line()
            );
        };
        let has_started = machine.start().await;
        if has_started.is_err() || !self.wait_until_listening().await {
            let cause = has_started.err().map(|it| format!(" ({it:#})")).unwrap_or_default();
            bail!("the agent does not keep running{cause}; see {}", machine.where_to_look());
        }
        let name = self.confirm().await?;
        output::line(&format!(
            "{name} is now a host; {} starts the agent at boot{about_containers}",
            manager.name()
        ))?;
        Ok(())
    }

    async fn host_status(&self) -> anyhow::Result<HostStatus> {
        let addresses = machine::address::candidates(self.host_settings.listen);
        agent::host_status(&self.data_dir, &self.host_settings, &self.nodes, &addresses).await
    }

    /// The host's name, once a node has confirmed that it is monitored. An agent takes a moment to serve its port.
    async fn confirm(&self) -> anyhow::Result<String> {
        let deadline = Instant::now() + CONFIRMATION_TIMEOUT;
        loop {
            let reason = match self.host_status().await {
                Ok(HostStatus::Monitored(name)) => return Ok(name),
                Ok(HostStatus::NotMonitored(reason)) => reason,
                Ok(HostStatus::Unknown) => {
                    "its host was deleted; run this again with a token".to_owned()
                }
                Err(error) => format!("no node confirms it: {error:#}"),
            };
            if Instant::now() >= deadline {
                bail!("the agent runs, but this machine is not monitored: {reason}");
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }

    async fn enrol(&self, machine: &Machine) -> anyhow::Result<()> {
        // The agent of a deleted host is started again and again.
        if machine.has_service() {
            machine.stop().await?;
        }
        let data = DataDir::take(&self.data_dir)?;
        let HostSettings { listen, port, .. } = self.host_settings;
        let address = SocketAddr::new(listen, port);
        if let Err(BindError::InUse { holder, .. }) = port_clash::bind(address, "scrape").await {
            bail!(
                "{address} is in use by {holder}: stop it, or choose another --port for the agent"
            );
        }
        let token = match &self.token_file {
            Some(file) => NodeToken::read_for_host(file)?,
            None => ask_token()?,
        };
        agent::enrol_with_token(&data.path, &self.host_settings, &self.nodes, token, TIMEOUT).await
    }

    /// The flags as environment variables.
    fn settings(&self) -> Vec<(&'static str, String)> {
        let nodes: Vec<String> = self.nodes.iter().map(ToString::to_string).collect();
        let mut settings = vec![
            ("WATCHKEEP_SERVER", nodes.join(",")),
            ("WATCHKEEP_NAME", self.host_settings.name.to_string()),
            ("WATCHKEEP_LISTEN", self.host_settings.listen.to_string()),
            ("WATCHKEEP_PORT", self.host_settings.port.to_string()),
            ("WATCHKEEP_DATA_DIR", self.data_dir.display().to_string()),
        ];
        settings.extend(
            self.host_settings.proxy.iter().map(|it| ("WATCHKEEP_PROXY", it.address.to_string())),
        );
        let login_file = self.proxy_login_file.iter().map(|file| file.display().to_string());
        settings.extend(login_file.map(|file| ("WATCHKEEP_PROXY_LOGIN_FILE", file)));
        settings
    }

    /// The shell command that starts the agent with these settings.
    fn line(&self) -> String {
        let settings = self.settings().into_iter();
        let settings: Vec<String> =
            settings.map(|(name, value)| format!("{name}={value}")).collect();
        format!("env {} {PROGRAM} agent", settings.join(" "))
    }

    /// Whether the scrape port opens in time.
    async fn wait_until_listening(&self) -> bool {
        let HostSettings { listen, port, .. } = self.host_settings;
        let own = if listen.is_unspecified() { Ipv4Addr::LOCALHOST.into() } else { listen };
        let listening = async {
            while tokio::net::TcpStream::connect((own, port)).await.is_err() {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        tokio::time::timeout(TIMEOUT, listening).await.is_ok()
    }
}

fn proxy(url: &str, login_file: Option<&Path>) -> Result<Proxy, Stop> {
    let proxy = Proxy::parse(url).map_err(|reason| Stop::Usage(format!("--proxy: {reason}")))?;
    let Some(file) = login_file else { return Ok(proxy) };
    let invalid = |reason: String| Stop::Usage(format!("{}: {reason}", file.display()));
    let text = fs::read(file).map_err(|error| invalid(error.to_string()))?;
    let text = text_file::decode(text).map_err(|error| invalid(error.to_string()))?;
    let login = text.lines().map(str::trim).find(|line| !line.is_empty());
    let login = login.filter(|line| line.contains(':'));
    let login = login.ok_or_else(|| invalid("it must hold USER:PASSWORD".into()))?;
    Ok(Proxy { login: Some(Secret::new(login.to_owned())), ..proxy })
}

/// Returns what the installer's last line adds about it. A machine without an engine still becomes a host.
async fn offer_containers(is_wanted: bool, may_ask: bool) -> String {
    let question = "May the agent read Docker or Podman here, to monitor what runs in containers?";
    let is_missing = container_permission::is_missing();
    if is_wanted || is_missing && may_ask && terminal::ask_yes(question).unwrap_or(false) {
        let error = container_permission::grant(None).await.err();
        error.map(|it| format!("; containers are not read: {it:#}")).unwrap_or_default()
    } else if is_missing {
        "; `watchkeep agent allow-containers` there lets it monitor containers".to_owned()
    } else {
        String::new()
    }
}

pub(super) async fn allow_containers(socket: Option<PathBuf>) -> anyhow::Result<()> {
    if !rustix::process::geteuid().is_root() {
        bail!("this requires root: run it with `sudo`");
    }
    container_permission::grant(socket).await?;
    let file = container_permission::file();
    output::line(&format!(
        "the agent may read the containers and connect to them; deleting {} ends that",
        file.display()
    ))?;
    Ok(())
}

fn ask_token() -> anyhow::Result<NodeToken> {
    let typed = terminal::ask_secret("Token of role host (from the portal): ").map_err(|_| {
        anyhow!(
            "there is no terminal to ask for a token: create one with `watchkeep token new --role \
             host` on a node, and pass its file with --token-file"
        )
    })?;
    Ok(NodeToken::parse_for(HOST_ROLE, typed.expose())?)
}

/// Removes the agent, its exporters and its data.
pub(super) async fn uninstall(data_dir: Option<PathBuf>) -> anyhow::Result<()> {
    let machine = Machine::at(Path::new("/"));
    if !rustix::process::geteuid().is_root() {
        bail!("this requires root: run it with `sudo`");
    }
    let settings = machine.settings();
    let known = settings.get("WATCHKEEP_DATA_DIR").map(PathBuf::from);
    let Ok(data_dir) = data_dir_of(data_dir.or(known)) else { bail!("set --data-dir") };
    if settings.is_empty() && !data_dir.exists() {
        output::line("no agent is installed here")?;
        return Ok(());
    }
    machine.stop().await?;
    if data_dir.exists() {
        let data = DataDir::take(&data_dir)?;
        // An agent that was killed has left its exporters running.
        agent::end_all(&data.path, &machine::secrets_dir(&data.path)).await?;
        fs::remove_dir_all(&data.path)
            .with_context(|| format!("cannot remove {}", data.path.display()))?;
    }
    machine.forget_label(&data_dir).await;
    let of_node = ["/var/lib/watchkeep/node.json", "/etc/systemd/system/watchkeep.service"];
    let is_node = of_node.iter().any(|it| Path::new(it).exists());
    machine.remove(is_node)?;
    output::line("the agent and its exporters were removed")?;
    if let Some(name) = settings.get("WATCHKEEP_NAME") {
        output::note(&format!(
            "the cluster still expects this host: run `watchkeep host retire {name}` on a node"
        ));
    }
    Ok(())
}

fn data_dir_of(given: Option<PathBuf>) -> Result<PathBuf, Stop> {
    let data_dir = given.map_or_else(options::agent_dir, Ok);
    data_dir.and_then(options::absolute).map_err(failed)
}

fn failed(error: OptionsError) -> Stop {
    Stop::Failed(error.into())
}

/// Parses an entry of `--server`. Accepts the portal's URL too, and replaces its port with the cluster port.
fn node(text: &str) -> Result<Endpoint, Stop> {
    let ports = Ports::default();
    let bare = text.trim().trim_start_matches("https://").trim_start_matches("http://");
    let found = Endpoint::parse(bare.trim_end_matches('/'), ports.peer);
    let found = found.map_err(|error| Stop::Usage(format!("--server: {error}")))?;
    let port = if found.port == ports.public { ports.peer } else { found.port };
    Ok(Endpoint { port, ..found })
}

fn own_name() -> Option<Name> {
    let system = rustix::system::uname();
    let hostname = system.nodename().to_string_lossy().to_ascii_lowercase();
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    let name: String = hostname.chars().map(|c| if is_allowed(c) { c } else { '-' }).collect();
    name.trim_matches(['.', '-', '_']).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_is_a_name_an_address_or_the_portal_url() {
        for (text, expected) in [
            ("mon1", "mon1:8421"),
            ("https://mon1:8420/", "mon1:8421"),
            ("10.0.0.1:9421", "10.0.0.1:9421"),
        ] {
            assert_eq!(node(text).ok().unwrap().to_string(), expected, "{text}");
        }
        assert!(node("https://").is_err());
    }

    #[test]
    fn this_machine_has_a_name() {
        assert!(own_name().is_some());
    }

    #[test]
    fn the_environment_of_the_service_matches_the_flags() {
        let args = HostArgs {
            token_file: None,
            name: Some("db-1".into()),
            listen: None,
            port: 9422,
            outbound: false,
            proxy: Some("http://proxy:3128".into()),
            proxy_login_file: None,
        };
        let servers = ["mon1".to_owned(), "10.0.0.2:9421".to_owned()];
        let settings = AgentSettings::new(args, &servers, Some("/srv/agent".into())).ok().unwrap();
        assert_eq!(
            settings.line(),
            "env WATCHKEEP_SERVER=mon1:8421,10.0.0.2:9421 WATCHKEEP_NAME=db-1 \
             WATCHKEEP_LISTEN=0.0.0.0 WATCHKEEP_PORT=9422 WATCHKEEP_DATA_DIR=/srv/agent \
             WATCHKEEP_PROXY=proxy:3128 /usr/local/bin/watchkeep agent"
        );
    }
}
