//! Targets as `file_sd` JSON: one file a scrape job (or pool of it), and one for our own
//! components.
//!
//! Prometheus watches these files: a new target needs no reload and works without us.

use super::{
    CENTRAL_JOB, Context, EXPORTERS_JOB, File, HOSTS_JOB, OWN_JOB, RenderError,
    blackbox_exporter::{ENCODED_ADDRESS, encoded_address},
    claims::Claims,
    known,
    process::socket,
    rules, share, spec, website_checks,
};
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Resource,
    cluster::{DeclaredState, Member},
    host::{self, Choice},
    label::Labels,
    shard::Shard,
    spec::{Asked, Exporter, HOST_EXPORTER, Host, Target},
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
    let claims = Claims::of(context.state);
    let mut entries: BTreeMap<String, Vec<Entry>> = BTreeMap::new();
    for job in context.state.of(Kind::ScrapeJob) {
        let pools = claims.pools(job.name.as_str()).map(|pool| (pool.name(), Vec::new()));
        let before = entries.len();
        entries.extend(pools);
        if entries.len() == before {
            entries.insert(job.name.as_str().to_owned(), Vec::new());
        }
    }
    entries.insert(OWN_JOB.to_owned(), own(context));
    let mut projects = Projects { state: context.state, labels: BTreeMap::new() };
    let mut on_hosts = hosts(context)?;
    if !on_hosts.is_empty() {
        on_hosts.extend(exporters(context, &mut projects)?);
        let (owned, shared): (Vec<_>, Vec<_>) =
            on_hosts.into_iter().partition(|entry| entry.labels.contains_key("project"));
        entries.insert(HOSTS_JOB.to_owned(), shared);
        if !owned.is_empty() {
            entries.insert(EXPORTERS_JOB.to_owned(), owned);
        }
    }
    let central = central(context, &mut projects)?;
    if !central.is_empty() {
        entries.insert(CENTRAL_JOB.to_owned(), central);
    }
    add_declared(context, &claims, &mut projects, &mut entries)?;
    entries.into_iter().map(|(job, entries)| write(&job, &entries)).collect()
}

/// Adds each declared target to the entries of its pool.
fn add_declared(
    context: &Context<'_>,
    claims: &Claims<'_>,
    projects: &mut Projects<'_>,
    entries: &mut BTreeMap<String, Vec<Entry>>,
) -> Result<(), RenderError> {
    let mut checked: BTreeMap<String, Vec<Target>> = BTreeMap::new();
    for website in website_checks::all(context.state) {
        if context.state.get(Kind::ScrapeJob, &website.target.job).is_some() {
            entries.entry(website_checks::pool_name(&website.target.job)).or_default();
        }
        for address in &website.target.targets {
            let target = Target { targets: Vec::new(), ..website.target.clone() };
            checked.entry(address.clone()).or_default().push(target);
        }
    }
    for resource in context.state.of(Kind::Target) {
        let Target { job, project, mut targets, mut labels, shard, check } = spec(resource)?;
        if job == OWN_JOB {
            continue;
        }
        let pool = if let Some(check) = check {
            labels.extend(website_checks::labels(context, resource.name.as_str(), &job, &check));
            website_checks::pool_name(&job)
        } else {
            // A plain probe would write to the same series as the check of its address.
            let is_same =
                |it: &Target| it.job == job && it.project == project && it.labels == labels;
            targets.retain(|it| !checked.get(it).is_some_and(|all| all.iter().any(is_same)));
            claims.pool_of(&job, &project)
        };
        if let Some(of_job) = entries.get_mut(&pool) {
            labels.extend(projects.labels(&project).clone());
            labels.extend(shard.map(|shard| (share::NAMED.to_owned(), shard.to_string())));
            of_job.extend(declared(context, targets, labels));
        }
    }
    Ok(())
}

/// The entries of a declared target: one for all its addresses, except those that need a label of their own.
fn declared(context: &Context<'_>, mut targets: Vec<String>, labels: Labels) -> Vec<Entry> {
    let mut entries = Vec::new();
    targets.retain(|address| {
        let Some(encoded) = encoded_address(context, address) else { return true };
        let mut labels = labels.clone();
        labels.insert(ENCODED_ADDRESS.to_owned(), encoded);
        entries.push(Entry { targets: vec![address.clone()], labels });
        false
    });
    entries.extend((!targets.is_empty()).then_some(Entry { targets, labels }));
    entries
}

/// The dimension labels of each project, looked up once instead of once a target.
struct Projects<'a> {
    state: &'a DeclaredState,
    labels: BTreeMap<String, Labels>,
}

impl Projects<'_> {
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

/// What every host with an agent runs, through the scrape ports. The series carry the exporter's name as
/// job.
fn hosts(context: &Context<'_>) -> Result<Vec<Entry>, RenderError> {
    let entry = |resource| {
        let labels = host::dimensions(resource, context.state);
        behind_port(resource, HOST_EXPORTER, HOST_EXPORTER, labels)
    };
    context.state.of(Kind::Host).map(entry).collect()
}

/// The declared exporters, one entry for each host that is to run one: one that does not is seen as down. And
/// one for each machine that it asks.
fn exporters(
    context: &Context<'_>,
    projects: &mut Projects<'_>,
) -> Result<Vec<Entry>, RenderError> {
    let mut entries = Vec::new();
    for resource in context.state.of(Kind::Exporter) {
        let exporter: Exporter = spec(resource)?;
        let (choice, name) = (Choice::of(&exporter), resource.name.as_str());
        let of_project = exporter.project.as_deref().map(|it| projects.labels(it).clone());
        let with = |dimensions: Labels| -> Labels {
            exporter.labels.clone().into_iter().chain(dimensions).collect()
        };
        for host in context.state.of(Kind::Host).filter(|host| choice.takes(host)) {
            // What has no project of its own is its machine's; what it asks is elsewhere.
            let inherited = || host::dimensions(host, context.state);
            let mut labels = with(of_project.clone().unwrap_or_else(inherited));
            labels.insert("exporter".to_owned(), name.to_owned());
            entries.push(behind_port(host, name, &exporter.program, labels)?);
            for address in exporter.asks.iter().flat_map(|asked| &asked.targets) {
                let labels = with(of_project.clone().unwrap_or_default());
                entries.push(asked(host, (name, &exporter), address, labels)?);
            }
        }
    }
    Ok(entries)
}

/// What the exporter `name` on a host says of another machine.
fn asked(
    host: &Resource,
    (name, exporter): (&str, &Exporter),
    address: &str,
    labels: Labels,
) -> Result<Entry, RenderError> {
    let mut entry = behind_port(host, &Asked::place(name), &exporter.program, labels)?;
    entry.labels.extend(about(name, exporter, address));
    entry.labels.insert("host".to_owned(), host.name.to_string());
    Ok(entry)
}

/// The labels by which an exporter is asked about another machine.
fn about(name: &str, exporter: &Exporter, address: &str) -> Labels {
    let params = exporter.asks.iter().flat_map(|asked| &asked.params);
    let params = params.map(|(param, value)| (format!("__param_{param}"), value.clone()));
    let own = [
        ("__param_target".to_owned(), address.to_owned()),
        ("instance".to_owned(), address.to_owned()),
        ("via".to_owned(), name.to_owned()),
    ];
    params.chain(own).collect()
}

/// The exporters of this very node: every one has the same, under the same labels.
fn central(context: &Context<'_>, projects: &mut Projects<'_>) -> Result<Vec<Entry>, RenderError> {
    let own = socket(context.member.address, context.member.ports.scrape);
    let mut entries = Vec::new();
    for resource in context.state.of(Kind::Exporter) {
        let exporter: Exporter = spec(resource)?;
        if !exporter.central {
            continue;
        }
        let name = resource.name.as_str();
        let mut add = |place: &str, more: Labels| {
            let mut labels = exporter.labels.clone();
            labels.extend(exporter.project.iter().flat_map(|it| projects.labels(it).clone()));
            labels.extend([
                ("__metrics_path__".to_owned(), format!("/exporters/{place}/metrics")),
                ("job".to_owned(), exporter.program.clone()),
            ]);
            labels.extend(more);
            entries.push(Entry { targets: vec![own.clone()], labels });
        };
        let itself = ["exporter", "instance"].map(|label| (label.to_owned(), name.to_owned()));
        add(name, itself.into());
        for address in exporter.asks.iter().flat_map(|asked| &asked.targets) {
            add(&Asked::place(name), about(name, &exporter, address));
        }
    }
    Ok(entries)
}

/// What the agent of a host has under `name`.
fn behind_port(
    resource: &Resource,
    name: &str,
    job: &str,
    mut labels: Labels,
) -> Result<Entry, RenderError> {
    let host: Host = spec(resource)?;
    let address = match host.address.parse() {
        Ok(address) => socket(address, host.port),
        // Admission lets none through.
        Err(_) => format!("{}:{}", host.address, host.port),
    };
    labels.extend([
        ("__metrics_path__".to_owned(), format!("/exporters/{name}/metrics")),
        ("instance".to_owned(), resource.name.to_string()),
        ("job".to_owned(), job.to_owned()),
    ]);
    Ok(Entry { targets: vec![address], labels })
}

/// One of them. A program of a further shard goes by the `name` of that of the first, so that rules
/// and graphs about it are about all, and has a label with the number of its shard.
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

/// One entry a line, so that a difference of two versions reads well.
fn write(job: &str, entries: &[Entry]) -> Result<(String, File), RenderError> {
    let file = file_name(job);
    let encode = |source: serde_json::Error| RenderError::Encode {
        file: format!("targets/{file}"),
        reason: source.to_string(),
    };
    let mut bytes = b"[".to_vec();
    for (position, entry) in entries.iter().enumerate() {
        bytes.extend_from_slice(if position == 0 { b"\n" } else { b",\n" });
        serde_json::to_writer(&mut bytes, entry).map_err(encode)?;
    }
    bytes.extend_from_slice(if entries.is_empty() { b"]\n" } else { b"\n]\n" });
    Ok((file, File::new(bytes, None)))
}

#[cfg(test)]
#[path = "targets_tests.rs"]
mod tests;
