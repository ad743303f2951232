//! Fetches this host's programs by checksum and runs them according to the plan.

use super::{
    exporter,
    plan::{Assignment, Plan, SecretValue},
    requests,
};
use anyhow::{Context as _, bail};
use axum::body::Body;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::ErrorKind,
    path::{Path, PathBuf},
};
use watchkeep_base::private_file;
use watchkeep_bundle::{self as bundle, Accepted, Installed, Item, Library, Trust};
use watchkeep_model::{
    process::{ProcessSpec, RunAs},
    spec::RemoteTargets,
};
use watchkeep_peer::{blob, host::HostClient, local_http::LocalTarget, scrape_port::ScrapeTable};
use watchkeep_supervise::{Config, SuperviseError, Supervisor};

/// Versions of an exporter that stay on the host.
const KEPT_VERSIONS: usize = 2;

pub(super) struct Programs {
    data_dir: PathBuf,
    /// For files with secrets; on tmpfs if the machine has one.
    secrets_dir: PathBuf,
    /// User of the exporters; `None` = ours.
    run_as: Option<RunAs>,
    library: Library,
    /// Where the library unpacks programs.
    programs_dir: PathBuf,
    /// The library is not shared with a node, so it may be pruned.
    is_own_library: bool,
    pub(super) supervisor: Supervisor,
    /// The specs with which declared exporters were last started.
    started: BTreeMap<String, ProcessSpec>,
}

/// How an exporter is set up on this host.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Instance {
    /// Name of its process; empty if it has none.
    pub(super) process: String,
    pub(super) log: PathBuf,
    pub(super) version: String,
    pub(super) port: Option<u16>,
    /// The folder that holds all programs.
    pub(super) programs: PathBuf,
    /// Why it does not run as declared.
    pub(super) error: Option<String>,
    /// Scrubbed from its output.
    pub(super) secrets: Vec<SecretValue>,
    /// It runs within the agent.
    pub(super) is_check: bool,
}

/// By name; no object may be named [`HOST_EXPORTER`](watchkeep_model::spec::HOST_EXPORTER).
pub(super) type Instances = BTreeMap<String, Instance>;

impl Programs {
    /// Processes left by an earlier run keep running until the first [`Programs::run`].
    pub(super) async fn open(
        owner: &str,
        data_dir: PathBuf,
        secrets_dir: PathBuf,
        run_as: Option<RunAs>,
    ) -> anyhow::Result<Self> {
        let own = data_dir.clone();
        let programs = Self::of_node(owner, own, data_dir, secrets_dir, run_as).await?;
        Ok(Self { is_own_library: true, ..programs })
    }

    /// Like [`Programs::open`], but uses a node's library in `library_dir`.
    pub(super) async fn of_node(
        owner: &str,
        library_dir: PathBuf,
        data_dir: PathBuf,
        secrets_dir: PathBuf,
        run_as: Option<RunAs>,
    ) -> anyhow::Result<Self> {
        let programs_dir = library_dir.join(bundle::PROGRAMS);
        // The nodes vouch for the plan's programs, and their certificates are verified.
        let library = move || Library::open(&library_dir, Trust::release_and(Vec::new(), true));
        let library = tokio::task::spawn_blocking(library).await??;
        let supervisor = supervisor(owner, &data_dir).await?;
        Ok(Self {
            data_dir,
            secrets_dir,
            run_as,
            library,
            programs_dir,
            is_own_library: false,
            supervisor,
            started: BTreeMap::new(),
        })
    }

    /// Stops all exporters and deletes their secrets.
    pub(super) async fn end(&self) -> anyhow::Result<()> {
        self.supervisor.stop_all().await?;
        forget_secrets(&self.secrets_dir)
    }

    /// Fetches a build from the nodes, unless it is already stored.
    pub(super) async fn fetch(&self, item: &Item, nodes: &HostClient) -> anyhow::Result<()> {
        let library = self.library.clone();
        let wanted = item.sha256.clone();
        let stored = tokio::task::spawn_blocking(move || library.items()).await??;
        if stored.iter().any(|row| row.item.sha256 == wanted) {
            return Ok(());
        }
        let response = requests::get(nodes, &blob::path(&item.sha256)).await?;
        let incoming = self.data_dir.join("blobs-incoming");
        tokio::fs::create_dir_all(&incoming).await?;
        let file = incoming.join(&item.sha256);
        let _ = tokio::fs::remove_file(&file).await;
        blob::receive(Body::new(response.into_body()), &file, item.size)
            .await
            .with_context(|| format!("{item} arrived incomplete"))?;
        let library = self.library.clone();
        let row = Accepted { item: item.clone(), signer: None };
        tokio::task::spawn_blocking(move || {
            // `add_blob` verifies the checksum.
            let added = library.add_blob(row, &mut File::open(&file)?);
            fs::remove_file(&file)?;
            Ok::<_, anyhow::Error>(added?)
        })
        .await??;
        tracing::info!(exporter = %item.name, version = item.version, "exporter fetched");
        Ok(())
    }

    /// Makes the running processes match `plan`. A declared exporter that cannot run as declared keeps running
    /// unchanged, and does not block the others.
    pub(super) async fn run(
        &mut self,
        plan: &Plan,
        ports: &BTreeMap<String, u16>,
    ) -> anyhow::Result<Instances> {
        let mut specs = Vec::new();
        let mut instances = Instances::new();
        for (name, item) in &plan.exporters {
            let (Some(item), Some(port)) = (item, ports.get(name)) else { continue };
            if let Some(obstacle) = self.obstacle(name).await? {
                let version = item.version.clone();
                let error = Some(obstacle);
                instances.insert(name.clone(), Instance { version, error, ..Instance::default() });
                continue;
            }
            let installed = self.installed(item).await?;
            let spec =
                exporter::of_machine(name, &installed, *port, self.run_as, exporter::sources());
            let spec = spec.with_context(|| format!("the build of {name} lacks its program"))?;
            let instance = Instance {
                process: spec.name.clone(),
                log: self.supervisor.log_path(&spec.name),
                version: item.version.clone(),
                port: Some(*port),
                programs: self.programs_dir.clone(),
                ..Instance::default()
            };
            instances.insert(name.clone(), instance);
            specs.push(spec);
        }
        let mut started = BTreeMap::new();
        for (name, assignment) in plan.declared.iter().flatten() {
            let port = ports.get(name).copied();
            let mut instance = Instance {
                port,
                programs: self.programs_dir.clone(),
                error: assignment.error.clone(),
                secrets: assignment.secrets().cloned().collect(),
                is_check: assignment.is_built_in(),
                ..Instance::default()
            };
            let mut spec = None;
            if let Some(item) = &assignment.item {
                instance.version.clone_from(&item.version);
                spec = match self.prepare(name, assignment, item, port).await {
                    Ok(spec) => Some(spec),
                    Err(error) => {
                        instance.error = Some(format!("{error:#}"));
                        self.started.remove(name)
                    }
                };
            }
            if let Some(spec) = spec {
                instance.process.clone_from(&spec.name);
                instance.log = self.supervisor.log_path(&spec.name);
                specs.push(spec.clone());
                started.insert(name.clone(), spec);
            }
            instances.insert(name.clone(), instance);
        }
        self.started = started;
        self.supervisor.apply(specs)?;
        let library = self.library.clone();
        let dir = self.secrets_dir.clone();
        let in_use = self.files_of(plan, &instances);
        let prunes = self.is_own_library;
        tokio::task::spawn_blocking(move || {
            remove_others(&dir, &in_use);
            if prunes { library.prune(KEPT_VERSIONS).map(drop) } else { Ok(()) }
        })
        .await??;
        Ok(instances)
    }

    /// Installs a declared exporter and writes its files. Returns its process spec.
    async fn prepare(
        &self,
        name: &str,
        assignment: &Assignment,
        item: &Item,
        port: Option<u16>,
    ) -> anyhow::Result<ProcessSpec> {
        let port = port.context("no port is free")?;
        if assignment.variables.values().any(|value| value.0.expose().contains('\0')) {
            bail!("a secret with a null byte cannot be passed in an environment variable");
        }
        let installed = self.installed(item).await?;
        let user = self.run_as;
        let dir = self.secrets_dir.as_path();
        let spec = exporter::declared(name, assignment, &installed, port, user, dir)
            .with_context(|| format!("the build of {} lacks its program", item.name))?;
        let reader = spec.run_as.map(|user| (user.uid, user.gid));
        for (_, file, value) in
            exporter::secret_files(dir, &spec.name, assignment, Some(&installed))
        {
            private_file::write(&file, value.as_bytes(), reader)
                .with_context(|| format!("cannot write {}", file.display()))?;
        }
        Ok(spec)
    }

    async fn obstacle(&self, name: &str) -> anyhow::Result<Option<String>> {
        let library = self.library.clone();
        let name = name.to_owned();
        Ok(tokio::task::spawn_blocking(move || library.obstacle(&name)).await??)
    }

    async fn installed(&self, item: &Item) -> anyhow::Result<Installed> {
        let library = self.library.clone();
        let item = item.clone();
        let installed = tokio::task::spawn_blocking(move || {
            let others = library.items()?.into_iter().map(|row| row.item.sha256);
            let others: BTreeSet<String> = others.filter(|sum| *sum != item.sha256).collect();
            let name = item.name.as_str();
            let library = library.without(others);
            if let Some(obstacle) = library.obstacle(name)? {
                bail!(obstacle);
            }
            library.install(name)?.with_context(|| format!("{name} is not here"))
        });
        installed.await?
    }

    fn files_of(&self, plan: &Plan, instances: &Instances) -> BTreeSet<PathBuf> {
        let assignments = plan.declared.iter().flatten();
        let processes = assignments
            .filter_map(|(name, assignment)| Some((&instances.get(name)?.process, assignment)));
        let files = processes.flat_map(|(process, assignment)| {
            exporter::secret_files(&self.secrets_dir, process, assignment, None)
        });
        files.map(|(_, file, _)| file).collect()
    }
}

async fn supervisor(owner: &str, data_dir: &Path) -> Result<Supervisor, SuperviseError> {
    Supervisor::open(Config::new(owner, data_dir)).await
}

/// Stops the processes that an earlier run of `owner` left behind.
pub(super) async fn end_all(
    owner: &str,
    data_dir: &Path,
    secrets_dir: &Path,
) -> anyhow::Result<()> {
    supervisor(owner, data_dir).await?.stop_all().await?;
    forget_secrets(secrets_dir)
}

fn forget_secrets(dir: &Path) -> anyhow::Result<()> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(error).with_context(|| format!("cannot remove {}", dir.display()))
        }
        _ => Ok(()),
    }
}

/// Removes the files that are no longer used. Failures are retried next time.
fn remove_others(dir: &Path, in_use: &BTreeSet<PathBuf>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        if !in_use.contains(&entry.path()) {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// The endpoints that can be scraped on this host.
pub(super) fn table(plan: &Plan, ports: &BTreeMap<String, u16>) -> ScrapeTable {
    let target = |name: &str, path: &str| {
        let address = exporter::address(*ports.get(name)?);
        let prefix = path.to_owned();
        Some(LocalTarget { address, prefix, authorization: None, knows_callers: false })
    };
    let mut exporters = BTreeMap::new();
    for name in plan.exporters.keys() {
        exporters.extend(target(name, "/metrics").map(|target| (name.clone(), target)));
    }
    for (name, assignment) in plan.declared.iter().flatten() {
        let path = assignment.parameters.get("web.telemetry-path");
        let path = path.map_or("/metrics", |path| path.trim_end_matches('/'));
        exporters.extend(target(name, path).map(|target| (name.clone(), target)));
        let probe_target = assignment.probe_path.as_ref().and_then(|path| target(name, path));
        exporters.extend(probe_target.map(|target| (RemoteTargets::place(name), target)));
    }
    ScrapeTable { exporters, ..ScrapeTable::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_probing_exporter_has_two_scrape_targets() {
        let assignment =
            Assignment { probe_path: Some("/snmp".to_owned()), ..Assignment::default() };
        let declared = Some(BTreeMap::from([("switches".to_owned(), assignment)]));
        let plan = Plan { declared, ..Plan::default() };
        let ports = BTreeMap::from([("switches".to_owned(), 9116)]);
        let found = table(&plan, &ports).exporters;
        let found: Vec<String> = found.iter().map(|(name, at)| format!("{name} {at}")).collect();
        assert_eq!(
            found,
            ["switches http://127.0.0.1:9116/metrics", "switches:asked http://127.0.0.1:9116/snmp"]
        );
        assert!(table(&plan, &BTreeMap::new()).exporters.is_empty());
    }
}
