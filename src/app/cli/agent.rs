//! `watchkeep agent`: runs on a monitored machine.

use clap::{Args, Subcommand};
use std::{net::IpAddr, path::PathBuf};

/// Flags of `watchkeep agent`. Nodes come from `--server`.
#[derive(Debug, Clone, Args)]
#[command(after_help = "Example:
  watchkeep token new --role host --uses 20 > host.token
      on a node: a token that lets twenty machines enrol
  watchkeep agent --server mon1,mon2,mon3 --token-file host.token
      on each of them; the token is needed the first time only
  watchkeep agent install --server mon1,mon2,mon3
      the same for good: it starts at boot from then on")]
pub struct AgentArgs {
    /// Instead of running: put it into place, or take it away
    #[command(subcommand)]
    pub command: Option<AgentCommand>,
    /// As which host
    #[command(flatten)]
    pub host: HostArgs,
    /// Level or filter of the agent's log: error, warn, info, debug
    #[arg(long, env = "WATCHKEEP_LOG", value_name = "FILTER", default_value = "info")]
    pub log: String,
}

/// As which host an agent enrols.
#[derive(Debug, Clone, Args)]
pub struct HostArgs {
    /// File with a token of role host, until this machine has enrolled
    #[arg(long, env = "WATCHKEEP_TOKEN_FILE", value_name = "FILE")]
    pub token_file: Option<PathBuf>,
    /// Name of this machine in Watchkeep [default: its host name]
    #[arg(long, env = "WATCHKEEP_NAME", value_name = "NAME")]
    pub name: Option<String>,
    /// Address at which the nodes reach this machine [default: all, and the one it
    /// is seen to come from]
    #[arg(long, env = "WATCHKEEP_LISTEN", value_name = "ADDRESS")]
    pub listen: Option<IpAddr>,
    /// Port at which the nodes scrape this machine
    #[arg(long, env = "WATCHKEEP_PORT", value_name = "PORT", default_value_t = 8422)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..))]
    pub port: u16,
    /// Enrol as a host that the nodes cannot connect to, as behind NAT: it is scraped
    /// through connections that it opens
    #[arg(long, env = "WATCHKEEP_OUTBOUND")]
    pub outbound: bool,
    /// HTTP proxy on the way to the nodes, such as `http://proxy:3128`; implies --outbound
    #[arg(long, env = "WATCHKEEP_PROXY", value_name = "URL", hide_env_values = true)]
    pub proxy: Option<String>,
    /// File with USER:PASSWORD for the proxy
    #[arg(long, env = "WATCHKEEP_PROXY_LOGIN_FILE", value_name = "FILE", requires = "proxy")]
    pub proxy_login_file: Option<PathBuf>,
}

/// `watchkeep agent …`
#[derive(Debug, Clone, Subcommand)]
pub enum AgentCommand {
    /// Put this program into place as the agent of this machine, and start it, now
    /// and at boot
    Install(InstallArgs),
    /// Let the agent read Docker or Podman, and monitor what runs in containers
    AllowContainers(AllowContainersArgs),
    /// Take the agent away from this machine, with all that it runs
    Uninstall(UninstallArgs),
}

/// Flags of `watchkeep agent install`.
#[derive(Debug, Clone, Args)]
#[command(after_help = "Examples:
  watchkeep agent install --server mon1,mon2,mon3
      asks for a token of role host, unless this machine has enrolled before
  watchkeep agent install --server mon1,mon2,mon3 --token-file host.token
      takes it from a file; run again it brings a newer program or other flags")]
pub struct InstallArgs {
    /// As which host
    #[command(flatten)]
    pub host: HostArgs,
    /// Let it read Docker or Podman [default: ask, if the token is asked for]
    #[arg(long)]
    pub containers: bool,
}

/// Flags of `watchkeep agent allow-containers`.
#[derive(Debug, Clone, Args)]
#[command(after_help = "Example:
  watchkeep agent allow-containers")]
pub struct AllowContainersArgs {
    /// Socket of the engine [default: Docker's, or else Podman's]
    #[arg(long, value_name = "FILE")]
    pub socket: Option<PathBuf>,
}

/// Flags of `watchkeep agent uninstall`.
#[derive(Debug, Clone, Args)]
#[command(after_help = "Example:
  watchkeep agent uninstall")]
pub struct UninstallArgs {}
