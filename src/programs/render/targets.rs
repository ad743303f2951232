//! Targets as `file_sd` JSON: one file a scrape job (or pool of it), and one for our own
//! components.
//!
//! Prometheus watches these files: a new target needs no reload and works without us.

mod declared;

use super::{
    CENTRAL_JOB, Context, EXPORTERS_JOB, File, HOSTS_JOB, OWN_JOB, RenderError, blackbox_exporter,
    host_probes, known, process::socket, rules, scrape_timing, spec,
};
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Resource,
    cluster::{DeclaredState, Member},
    host::{self, Choice},
    job,
    label::Labels,
    monitor::{self, Paused},
    shard::Shard,
    spec::{Exporter, HOST_EXPORTER, Host, RemoteTargets},
};

#[derive(Serialize)]
struct Entry {
    targets: Vec<String>,
    labels: Labels,
}

/// Name of a job's file in the live directory.
pub(super) fn file_name(job: &str) -> String {
    format!("{}.json", rules::file_stem(job))
}

/// One file for each scrape job, also for one without targets, and one for [`OWN_JOB`].
pub(super) fn files(context: &Context<'_>) -> Result<BTreeMap<String, File>, RenderError> {
    let mut files = declared::files(context)?;
    let is_valid = |it: &HostFiles| it.decodes_twice == blackbox_exporter::decodes_twice(context);
    let kinds = [&Paused::SOURCES[..], &[Kind::PackDefinition, Kind::Settings]].concat();
    let of_hosts = context.state.cached_if(&kinds, is_valid, |_| HostFiles::of(context))?;
    files.extend(of_hosts.files.clone());
    files.extend([write(context, OWN_JOB, own(context))?]);
    let central = central(context, &mut Projects::of(context.state))?;
    if !central.is_empty() {
        files.extend([write(context, CENTRAL_JOB, central)?]);
    }
    for pool in [job::POOL, job::SENDER_POOL] {
        let jobs = jobs(context, pool);
        if pool == job::POOL || !jobs.is_empty() {
            files.extend([write(context, pool, jobs)?]);
        }
    }
    Ok(files)
}

struct HostFiles {
    /// Addresses are encoded for this kind of prober.
    decodes_twice: bool,
    files: Vec<(String, File)>,
}

impl HostFiles {
    fn of(context: &Context<'_>) -> Result<Self, RenderError> {
        let decodes_twice = blackbox_exporter::decodes_twice(context);
        let mut on_hosts = hosts(context)?;
        if on_hosts.is_empty() {
            return Ok(Self { decodes_twice, files: Vec::new() });
        }
        on_hosts.extend(exporters(context, &mut Projects::of(context.state))?);
        let (owned, shared): (Vec<_>, Vec<_>) =
            on_hosts.into_iter().partition(|entry| entry.labels.contains_key("project"));
        let mut files = vec![write(context, HOSTS_JOB, shared)?];
        if !owned.is_empty() {
            files.push(write(context, EXPORTERS_JOB, owned)?);
        }
        Ok(Self { decodes_twice, files })
    }
}

/// The dimension labels of each project, looked up once instead of once a target.
struct Projects<'a> {
    state: &'a DeclaredState,
    labels: BTreeMap<String, Labels>,
}

impl<'a> Projects<'a> {
    const fn of(state: &'a DeclaredState) -> Self {
        Self { state, labels: BTreeMap::new() }
    }

    fn labels(&mut self, project: &str) -> &Labels {
        self.labels.entry(project.to_owned()).or_insert_with(|| self.state.project_labels(project))
    }
}

/// Every component of every member, gone ones too: a node that is down should be seen as down.
fn own(context: &Context<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for member in context.state.members.values() {
        let mut of_member = vec![entry(member, OWN_JOB, (OWN_JOB, Shard::FIRST))];
        for known in known::ALL {
            let here = known.each().filter(|(shard, _)| known.is_scraped(context, member, *shard));
            of_member.extend(here.map(|(shard, name)| entry(member, known.name(), (name, shard))));
        }
        of_member.sort_by(|a, b| a.labels["component"].cmp(&b.labels["component"]));
        entries.extend(of_member);
    }
    entries
}

/// The entries for the exporter that every host with an agent runs, reached through the scrape ports. Their series
/// have the exporter's name as job.
fn hosts(context: &Context<'_>) -> Result<Vec<Entry>, RenderError> {
    let entry = |resource| {
        let labels = host::dimensions(resource, context.state);
        host_entry(resource, HOST_EXPORTER, HOST_EXPORTER, labels)
    };
    context.state.of(Kind::Host).map(entry).collect()
}

/// The declared exporters: one entry for each host that should run one, so that a missing exporter shows as down, and
/// one for each remote machine that it queries.
fn exporters(
    context: &Context<'_>,
    projects: &mut Projects<'_>,
) -> Result<Vec<Entry>, RenderError> {
    let mut entries = Vec::new();
    for resource in context.state.of(Kind::Exporter) {
        let exporter: &Exporter = spec(resource)?;
        let choice = Choice::of(exporter);
        let name = resource.name.as_str();
        let of_project = exporter.project.as_deref().map(|it| projects.labels(it).clone());
        let timing = scrape_timing::labels(context.state, resource);
        let with = |dimensions: Labels| -> Labels {
            exporter.labels.clone().into_iter().chain(dimensions).collect()
        };
        for host in context.state.of(Kind::Host).filter(|host| choice.takes(host)) {
            let place = Some(host.name.as_str());
            let inherited = || exporter.inherited_labels(place, context.state);
            let dimensions = of_project.clone().unwrap_or_else(inherited);
            let series_host = exporter.series_host(place);
            let mut labels = with(dimensions.clone());
            labels.insert("exporter".to_owned(), name.to_owned());
            if exporter.asks.is_none() {
                labels.extend(timing.clone());
            } else {
                // The time is for its devices. That it is down itself must be known sooner.
                labels.retain(|name, _| !name.starts_with("__scrape_"));
            }
            let mut own = host_entry(host, name, &exporter.program, labels)?;
            own.labels.insert("instance".to_owned(), series_host.unwrap_or(name).to_owned());
            entries.push(own);
            for address in exporter.asks.iter().flat_map(|remote| &remote.targets) {
                let labels = with(dimensions.clone());
                let mut entry =
                    host_entry(host, &RemoteTargets::place(name), &exporter.program, labels)?;
                entry.labels.extend(remote_labels(context, (name, exporter), series_host, address));
                entry.labels.extend(timing.clone());
                entries.push(entry);
            }
        }
    }
    Ok(entries)
}

/// The labels that make an exporter query a remote machine.
fn remote_labels(
    context: &Context<'_>,
    (name, exporter): (&str, &Exporter),
    series_host: Option<&str>,
    address: &str,
) -> Labels {
    let params = exporter.asks.iter().flat_map(|remote| &remote.params);
    let params = params.map(|(param, value)| (format!("__param_{param}"), value.clone()));
    let own = [
        ("__param_target", address),
        ("instance", address),
        ("via", name),
        ("job", exporter.job()),
    ];
    let mut labels: Labels =
        params.chain(own.map(|(name, value)| (name.to_owned(), value.to_owned()))).collect();
    labels.extend(series_host.map(|host| ("host".to_owned(), host.to_owned())));
    if exporter.asks.as_ref().is_some_and(|remote| remote.job.is_some()) {
        labels.insert("__param_module".to_owned(), host_probes::MODULE.to_owned());
        let encoded = blackbox_exporter::encoded_address(context, address);
        labels.extend(encoded.map(|it| ("__param_target".to_owned(), it)));
    }
    labels
}

/// The exporters on this node. Every node runs the same ones, with the same labels.
fn central(context: &Context<'_>, projects: &mut Projects<'_>) -> Result<Vec<Entry>, RenderError> {
    let own = socket(context.member.address, context.member.ports.scrape);
    let mut entries = Vec::new();
    for resource in context.state.of(Kind::Exporter) {
        let exporter: &Exporter = spec(resource)?;
        if !exporter.central {
            continue;
        }
        let name = resource.name.as_str();
        let series_host = exporter.series_host(None);
        let of_project = exporter.project.as_deref().map(|it| projects.labels(it).clone());
        let dimensions =
            of_project.unwrap_or_else(|| exporter.inherited_labels(None, context.state));
        let mut add = |place: &str, more: Labels| {
            let mut labels = exporter.labels.clone();
            labels.extend(dimensions.clone());
            labels.extend([
                ("__metrics_path__".to_owned(), format!("/exporters/{place}/metrics")),
                ("job".to_owned(), exporter.program.clone()),
            ]);
            labels.extend(more);
            entries.push(Entry { targets: vec![own.clone()], labels });
        };
        let itself = [("exporter", name), ("instance", series_host.unwrap_or(name))]
            .map(|(label, value)| (label.to_owned(), value.to_owned()));
        let timing = scrape_timing::labels(context.state, resource);
        let own_timing = timing.clone().into_iter().filter(|_| exporter.asks.is_none());
        add(name, own_timing.chain(itself).collect());
        for address in exporter.asks.iter().flat_map(|remote| &remote.targets) {
            let labels = remote_labels(context, (name, exporter), series_host, address).into_iter();
            add(&RemoteTargets::place(name), labels.chain(timing.clone()).collect());
        }
    }
    Ok(entries)
}

/// Each Prometheus reads the state of jobs from its own node.
fn jobs(context: &Context<'_>, pool: &str) -> Vec<Entry> {
    let own = socket(context.member.address, context.member.ports.scrape);
    let entry = |object: &Resource| {
        let mut labels = monitor::of_job(object, context.state).labels;
        let path = format!("/exporters/{}/metrics", job::scrape_name(object.name.as_str()));
        labels.insert("__metrics_path__".to_owned(), path);
        Entry { targets: vec![own.clone()], labels }
    };
    context.state.of(Kind::Job).filter(|it| job::pool(&it.spec) == pool).map(entry).collect()
}

/// The entry for the exporter `name`, behind the scrape port of a host's agent.
fn host_entry(
    resource: &Resource,
    name: &str,
    job: &str,
    mut labels: Labels,
) -> Result<Entry, RenderError> {
    let host: &Host = spec(resource)?;
    let address = match host.address.parse() {
        Ok(address) => socket(address, host.port),
        // Not reached: admission accepts only IP addresses.
        Err(_) => format!("{}:{}", host.address, host.port),
    };
    // Shards go by the address, which many hosts share behind NAT. The job replaces it afterwards.
    let (address, tunnel) = match host.outbound {
        true => (host.agent.clone(), format!("{}{}", host::TUNNEL_PATH, host.agent)),
        false => (address, String::new()),
    };
    labels.extend([
        ("__metrics_path__".to_owned(), format!("{tunnel}/exporters/{name}/metrics")),
        ("instance".to_owned(), resource.name.to_string()),
        ("job".to_owned(), job.to_owned()),
    ]);
    Ok(Entry { targets: vec![address], labels })
}

/// The entry for one of our components. The programs of all shards have the same `name`, so that rules and graphs cover
/// them all. Those of further shards also get a label with the shard's number.
fn entry(member: &Member, name: &str, (component, shard): (&str, Shard)) -> Entry {
    let mut labels = Labels::from([
        ("__metrics_path__".to_owned(), format!("/components/{component}/metrics")),
        ("component".to_owned(), name.to_owned()),
        ("node".to_owned(), member.name.clone()),
    ]);
    if shard != Shard::FIRST {
        labels.insert("shard".to_owned(), shard.number().to_string());
    }
    Entry { targets: vec![socket(member.address, member.ports.scrape)], labels }
}

/// Leaves out what is paused. The file stays, even if empty: Prometheus would not end the series of a removed pool.
fn write(
    context: &Context<'_>,
    job: &str,
    mut entries: Vec<Entry>,
) -> Result<(String, File), RenderError> {
    let paused = Paused::of(context.state);
    entries.retain(|entry| !paused.owns(&entry.labels));
    Ok(list(job, &lines(job, &entries)?))
}

/// One entry a line, so that a difference of two versions reads well. Each begins with its separator.
fn lines(job: &str, entries: &[Entry]) -> Result<Vec<u8>, RenderError> {
    let encode = |source: serde_json::Error| RenderError::Encode {
        file: format!("targets/{}", file_name(job)),
        reason: source.to_string(),
    };
    let mut bytes = Vec::new();
    for entry in entries {
        bytes.extend_from_slice(b",\n");
        serde_json::to_writer(&mut bytes, entry).map_err(encode)?;
    }
    Ok(bytes)
}

fn list(job: &str, lines: &[u8]) -> (String, File) {
    let bytes = lines
        .strip_prefix(b",")
        .map_or_else(|| b"[]\n".to_vec(), |lines| [b"[", lines, b"\n]\n"].concat());
    (file_name(job), File::new(bytes, None))
}

#[cfg(test)]
#[path = "targets_tests.rs"]
mod tests;
