//! A machine becomes a host: with a token, once.

use super::identity_file::IdentityFile;
use anyhow::{anyhow, bail};
use std::{net::IpAddr, path::Path, time::Duration};
use tokio::time::{sleep, timeout};
use watchkeep_base::backoff::Backoff;
use watchkeep_model::Name;
use watchkeep_peer::{
    host::{Enrol, EnrolClient, Enrolled, HostCertificates, Proxy},
    join::NodeToken,
    resolve::Endpoint,
};

/// As whom a machine enrols.
#[derive(Debug, Clone)]
pub struct Who {
    /// What the host is to be called.
    pub name: Name,
    /// Address of its scrape port.
    pub listen: IpAddr,
    pub port: u16,
    /// The nodes cannot connect to it.
    pub outbound: bool,
    /// On its way to the nodes.
    pub proxy: Option<Proxy>,
}

/// Asks one node after the other until one has decided.
pub(super) async fn enrol(
    kept: &mut IdentityFile,
    who: &Who,
    nodes: &[Endpoint],
    token: NodeToken,
) -> anyhow::Result<HostCertificates> {
    let client = EnrolClient::new(token)?.through(who.proxy.clone());
    let ask = Enrol {
        name: who.name.to_string(),
        address: Some(who.listen).filter(|listen| !listen.is_unspecified() && !who.outbound),
        port: who.port,
        key: kept.key.public(),
        outbound: who.outbound,
    };
    let mut wait = Backoff::new(Duration::from_secs(1), Duration::from_secs(15));
    loop {
        for node in nodes {
            let reason = match client.ask(node, &ask).await {
                Ok(Enrolled::Welcome(papers)) => {
                    tracing::info!(%node, name = ask.name, "this host has enrolled");
                    kept.papers = Some(papers.clone());
                    kept.save()?;
                    return Ok(papers);
                }
                Ok(Enrolled::Refused { reason }) => bail!("{node} refuses this host: {reason}"),
                Ok(Enrolled::Wait { reason }) | Err(reason) => reason,
            };
            tracing::warn!(%node, reason, "not enrolled yet, trying again");
        }
        sleep(wait.next_wait()).await;
    }
}

/// Enrols the agent with this data directory, which nobody else uses now, unless it has before; `token`
/// is asked for only then. One that was off for so long that its certificate has ended comes back as the host
/// that it was.
///
/// # Errors
/// It was refused, or no node has decided for as long as `patience`.
pub async fn ensure_enrolled(
    data_dir: &Path,
    who: &Who,
    nodes: &[Endpoint],
    token: impl FnOnce() -> anyhow::Result<NodeToken>,
    patience: Duration,
) -> anyhow::Result<()> {
    let mut kept = IdentityFile::open(data_dir)?;
    if kept.papers.as_ref().is_some_and(|papers| !papers.is_over()) {
        return Ok(());
    }
    let token = token()?;
    let enrolled = timeout(patience, enrol(&mut kept, who, nodes, token)).await;
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    let nobody = |_| anyhow!("no node accepts this host at the moment; tried {}", names.join(", "));
    enrolled.map_err(nobody)??;
    Ok(())
}
