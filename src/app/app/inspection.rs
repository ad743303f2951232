//! What `watchkeep install` has to know of this machine. Nothing is written.

use super::{first, machine::DataDir, member_marker, node, options::NodeOptions, ports};
use std::{net::IpAddr, path::Path};
use watchkeep_bundle::embed;
use watchkeep_cli::install::{Inspection, Membership};
use watchkeep_model::cluster::Ports;
use watchkeep_peer::{
    formation,
    identity::NodeDir,
    resolve::{self, Endpoint, OwnPlace, ResolveError},
    token::Token,
};
use watchkeep_upgrade::files::OWN;

/// `cluster` are the entries of `--cluster`. Those of the conf file may be outdated.
pub(super) async fn of(options: &NodeOptions, cluster: &[String]) -> anyhow::Result<Inspection> {
    let data_dir = &options.data_dir;
    let bundle = &options.bundle;
    let formation_token = match options.token_file.as_deref().map(Token::read) {
        Some(Ok(Token::Formation(token))) => Some(token.reveal().expose().clone()),
        _ => None,
    };
    let mut found = Inspection {
        data_dir: data_dir.clone(),
        admin: first::admin(options.first.as_ref()).to_string(),
        is_running: DataDir::is_taken(data_dir),
        founding_obstacle: member_marker::obstacle(&options.key_file, data_dir),
        has_programs: bundle.online || has_bundle(options) || embed::of(Path::new(OWN))?.is_some(),
        programs: ["prometheus", "alertmanager"]
            .into_iter()
            .filter(|it| !options.components.off.contains(*it))
            .map(str::to_owned)
            .collect(),
        formation_token,
        ports: options.ports,
        ..Inspection::default()
    };
    if data_dir.join("node.json").exists() {
        let dir = NodeDir::open(data_dir)?;
        found.problems.extend(dir.removed()?);
        found.membership = formation::committed(&dir)?.map(|record| Membership {
            members: record.members.iter().map(|it| it.address).collect(),
            cluster_id: record.cluster_id,
            version: None,
        });
    }
    if !found.is_running
        && let Err(error) = ports::bind(options).await
    {
        found.problems.push(error.to_string());
    }
    if !found.is_running && found.membership.is_none() {
        found
            .problems
            .extend(ports::taken_by_others(options).await.iter().map(ToString::to_string));
    }
    match own_address(options, cluster).await {
        Ok(address) => found.address = address,
        Err(ResolveError::NotListed { entries }) => found.problems.push(format!(
            "none of {entries} is this machine: list with --cluster the addresses at which the machines reach each other"
        )),
        Err(error) => found.problems.push(error.to_string()),
    }
    for finding in node::preflight(options, cluster).await.into_iter().filter(|it| !it.is_good) {
        let list = match finding.check {
            "ports" => &mut found.port_warnings,
            "address" | "clock" => &mut found.network_problems,
            // The programs of a member have taken their share.
            "disk" if found.membership.is_some() => &mut found.warnings,
            _ => &mut found.problems,
        };
        list.push(finding.message);
    }
    Ok(found)
}

fn has_bundle(options: &NodeOptions) -> bool {
    let mut files = std::fs::read_dir(&options.data_dir).into_iter().flatten().flatten();
    options.bundle.file.is_some()
        || files.any(|it| it.path().extension().is_some_and(|it| it == "wkb"))
}

async fn own_address(
    options: &NodeOptions,
    cluster: &[String],
) -> Result<Option<IpAddr>, ResolveError> {
    if cluster.is_empty() {
        return Ok(None);
    }
    let entries = Endpoint::parse_list(&cluster.join(","), Ports::default().peer)?;
    let own = OwnPlace {
        advertise: options.advertise.clone(),
        listen: Some(options.listen).filter(|it| !it.is_unspecified()),
        peer_port: options.ports.peer,
    };
    Ok(Some(resolve::find_self(&entries, &own).await?.1))
}
