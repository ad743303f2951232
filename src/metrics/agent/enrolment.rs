//! Enrols a machine as a host, once, with a token.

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

/// The name and address that a machine enrols with.
#[derive(Debug, Clone)]
pub struct HostSettings {
    pub name: Name,
    /// Address of its scrape port.
    pub listen: IpAddr,
    pub port: u16,
    /// The nodes cannot connect to it.
    pub outbound: bool,
    /// For connections to the nodes.
    pub proxy: Option<Proxy>,
}

/// Tries the nodes in turn until one accepts or refuses.
pub(super) async fn enrol(
    stored: &mut IdentityFile,
    host_settings: &HostSettings,
    nodes: &[Endpoint],
    token: NodeToken,
) -> anyhow::Result<HostCertificates> {
    let client = EnrolClient::new(token)?.through(host_settings.proxy.clone());
    let request = Enrol {
        name: host_settings.name.to_string(),
        address: Some(host_settings.listen)
            .filter(|listen| !listen.is_unspecified() && !host_settings.outbound),
        port: host_settings.port,
        key: stored.key.public(),
        outbound: host_settings.outbound,
    };
    let mut backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(15));
    loop {
        for node in nodes {
            let reason = match client.enrol(node, &request).await {
                Ok(Enrolled::Welcome(certificates)) => {
                    tracing::info!(%node, name = request.name, "this host has enrolled");
                    stored.certificates = Some(certificates.clone());
                    stored.save()?;
                    return Ok(certificates);
                }
                Ok(Enrolled::Refused { reason }) => bail!("{node} refuses this host: {reason}"),
                Ok(Enrolled::Wait { reason }) => reason,
                Err(error) => error.to_string(),
            };
            tracing::warn!(%node, reason, "not enrolled yet, trying again");
        }
        sleep(backoff.next_wait()).await;
    }
}

/// Enrols the agent. The caller must have exclusive use of the data directory. A host that was deleted, or whose
/// certificate expired while it was off, keeps its identity. Fails if it is refused, or if no node decides within `limit`.
pub async fn enrol_with_token(
    data_dir: &Path,
    host_settings: &HostSettings,
    nodes: &[Endpoint],
    token: NodeToken,
    limit: Duration,
) -> anyhow::Result<()> {
    let mut stored = IdentityFile::open(data_dir)?;
    let enrolled = timeout(limit, enrol(&mut stored, host_settings, nodes, token)).await;
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    let timed_out =
        |_| anyhow!("no node accepts this host at the moment; tried {}", names.join(", "));
    enrolled.map_err(timed_out)??;
    Ok(())
}
