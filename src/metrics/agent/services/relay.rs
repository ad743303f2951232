//! Gives an exporter a fixed address for a container: a port on loopback that leads to wherever the container is.
//! Exporters put their server's address into labels, so a changing one would start new series.

use super::Services;
use crate::{exporter, plan::Plan, programs};
use anyhow::Context as _;
use futures_util::future::join_all;
use reqwest::redirect::Policy;
use std::{collections::BTreeMap, io, net::SocketAddr, time::Duration};
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    task::{AbortHandle, JoinSet},
    time::{sleep, timeout},
};
use watchkeep_base::http_client;
use watchkeep_model::host::ContainerAddress;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// The scrape port waits for it.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const MAX_CONNECTIONS: usize = 64;

/// By the container's address, which is also the name of its port among the exporters'.
#[derive(Default)]
pub(crate) struct Relays(BTreeMap<String, Relay>);

struct Relay {
    port: u16,
    task: AbortHandle,
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Relays {
    /// The names of the ports that the plan needs. Replaces in `ports` those that another program has taken.
    pub(crate) fn port_names(&self, plan: &Plan, ports: &mut BTreeMap<String, u16>) -> Vec<String> {
        let assignments = plan.declared.iter().flat_map(BTreeMap::values);
        let names: Vec<String> =
            assignments.filter_map(|it| Some(it.container_address()?.to_string())).collect();
        ports.retain(|name, port| {
            !names.contains(name) || self.0.contains_key(name) || exporter::is_free(*port)
        });
        for name in &names {
            if !ports.contains_key(name)
                && let Some(port) = privileged_port(ports)
            {
                ports.insert(name.clone(), port);
            }
        }
        names
    }

    /// Runs the relays of the plan. Returns the plan with their addresses in place of the containers'.
    pub(crate) async fn follow(
        &mut self,
        plan: &Plan,
        ports: &BTreeMap<String, u16>,
        services: &Services,
    ) -> anyhow::Result<Plan> {
        self.0.retain(|name, relay| ports.get(name) == Some(&relay.port));
        let mut plan = plan.clone();
        let Some(assignments) = &mut plan.declared else { return Ok(plan) };
        for assignment in assignments.values_mut() {
            let Some(target) = assignment.container_address() else { continue };
            let name = target.to_string();
            let port = *ports.get(&name).context("no port is free")?;
            let local = exporter::address(port);
            if !self.0.contains_key(&name) {
                let listener = TcpListener::bind(local)
                    .await
                    .with_context(|| format!("cannot listen at {local} for {name}"))?;
                let task = tokio::spawn(serve(listener, services.clone(), target)).abort_handle();
                self.0.insert(name.clone(), Relay { port, task });
            }
            for value in
                assignment.parameters.values_mut().chain(assignment.environment.values_mut())
            {
                *value = value.replace(&name, &local.to_string());
            }
        }
        Ok(plan)
    }
}

/// Scrapes each relayed exporter and discards the result. Its connection ended with the previous agent, which
/// `postgres_exporter` notices only by reporting its server as down once.
pub(crate) async fn reconnect_exporters(plan: &Plan, ports: &BTreeMap<String, u16>) {
    let builder = http_client::local_builder().no_proxy().redirect(Policy::none());
    let Ok(client) = builder.timeout(RECONNECT_TIMEOUT).build() else { return };
    let targets = programs::table(plan, ports).exporters;
    let mut scrapes = Vec::new();
    for (name, assignment) in plan.declared.iter().flatten() {
        if assignment.container_address().is_some()
            && let Some(target) = targets.get(name)
            && (target.prefix.is_empty() || target.prefix.starts_with('/'))
        {
            scrapes.push(client.get(target.to_string()).send());
        }
    }
    join_all(scrapes).await;
}

/// Exporters outlive the agent. While it is away, any user could listen at a higher port and receive their passwords.
/// IANA has assigned none of these.
fn privileged_port(taken: &BTreeMap<String, u16>) -> Option<u16> {
    let mut ports = (914..=952).chain(954..=988);
    ports.find(|port| !taken.values().any(|it| it == port) && exporter::is_free(*port))
}

async fn serve(listener: TcpListener, services: Services, target: ContainerAddress) {
    let mut connections = JoinSet::new();
    loop {
        let Ok((client, _)) = listener.accept().await else {
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        while connections.try_join_next().is_some() {}
        if connections.len() < MAX_CONNECTIONS {
            connections.spawn(forward(client, services.clone(), target.clone()));
        }
    }
}

async fn forward(
    mut client: TcpStream,
    services: Services,
    target: ContainerAddress,
) -> io::Result<()> {
    services.refresh(&target.service).await;
    let addresses =
        services.inventory().service_addresses(&target.service).map_err(io::Error::other)?;
    let sockets = Vec::from_iter(addresses.into_iter().map(|it| SocketAddr::new(it, target.port)));
    let mut server = timeout(CONNECT_TIMEOUT, TcpStream::connect(&sockets[..])).await??;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    copy_bidirectional(&mut client, &mut server).await.map(drop)
}
