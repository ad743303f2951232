//! Asks the nodes, for the installer, whether this machine is a host that they monitor. It only reads the data directory,
//! so the agent may be running.

use super::{
    HostSettings,
    identity_file::IdentityFile,
    plan::{CONFIRMATION, Confirmation},
    requests,
};
use anyhow::{Context as _, bail};
use axum::body::Body;
use http::{Request, StatusCode, header};
use std::{net::IpAddr, path::Path};
use watchkeep_peer::{host::HostClient, resolve::Endpoint};

/// What a node says of this machine.
#[derive(Debug)]
pub enum HostStatus {
    /// Under this name.
    Monitored(String),
    /// With the reason, and what to do.
    NotMonitored(String),
    /// It has never enrolled, or its host was deleted.
    Unknown,
}

/// Fails if no node responds. `addresses` are this machine's.
pub async fn host_status(
    data_dir: &Path,
    settings: &HostSettings,
    nodes: &[Endpoint],
    addresses: &[IpAddr],
) -> anyhow::Result<HostStatus> {
    let stored = IdentityFile::read(data_dir)?;
    let Some((key, Some(certificates))) =
        stored.map(|it| (it.key, it.certificates.filter(|it| !it.is_over())))
    else {
        return Ok(HostStatus::Unknown);
    };
    let client =
        HostClient::new(&certificates.identity(&key)?, &certificates.ca_hash()?, nodes.to_vec())?;
    let request = Request::post(CONFIRMATION).header(header::CONTENT_TYPE, "application/json");
    let request = request.body(Body::from(serde_json::to_vec(addresses)?))?;
    let client = client.through(settings.proxy.clone());
    let response = client.send(request).await?;
    match response.status() {
        StatusCode::GONE => return Ok(HostStatus::Unknown),
        // Release 0.3.0 lacks the route, but has checked that the host is declared.
        StatusCode::NOT_FOUND => return Ok(HostStatus::Monitored(settings.name.to_string())),
        StatusCode::SERVICE_UNAVAILABLE => bail!("the cluster has no quorum"),
        _ => {}
    }
    let Confirmation { name, problem } = serde_json::from_slice(&requests::read(response).await?)
        .context("a node's response cannot be read")?;
    Ok(problem.map_or(HostStatus::Monitored(name), HostStatus::NotMonitored))
}
