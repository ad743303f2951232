//! The programs of this host: fetched by their sum, and running as the plan says.

use super::{
    exporter,
    plan::{Hidden, Order, Plan},
    talk,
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

/// See the module.
pub(super) struct Programs {
    data_dir: PathBuf,
    /// Files with secrets; in memory, where the machine has such a place.
    secrets_dir: PathBuf,
    /// User of the exporters; `None` = ours.
    run_as: Option<RunAs>,
    library: Library,
    /// Where it unpacks them.
    programs_dir: PathBuf,
    /// Nobody else has use for what is in the library.
    is_own_library: bool,
    pub(super) supervisor: Supervisor,
    /// The processes of those that were declared, as they were started last.
    started: BTreeMap<String, ProcessSpec>,
}

/// What became of an exporter that is to run here.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Place {
    /// Name of its process; empty where it has none.
    pub(super) process: String,
    /// Where that writes its log.
    pub(super) log: PathBuf,
    pub(super) version: String,
    pub(super) port: Option<u16>,
    /// The folder with its program, and with those of all others.
    pub(super) programs: PathBuf,
    /// Why it does not run as it was declared.
    pub(super) trouble: Option<String>,
    /// What its words may repeat.
    pub(super) secrets: Vec<Hidden>,
    /// It runs within the agent.
    pub(super) is_check: bool,
}

/// All of them, by name: no object has that of [`HOST_EXPORTER`](watchkeep_model::spec::HOST_EXPORTER).
pub(super) type ProgramPlaces = BTreeMap<String, Place>;

impl Programs {
    /// What an earlier life has left running goes on until the first [`Programs::run`].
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

    /// The same with the programs of a node, whose folder `library_dir` is.
    pub(super) async fn of_node(
        owner: &str,
        library_dir: PathBuf,
        data_dir: PathBuf,
        secrets_dir: PathBuf,
        run_as: Option<RunAs>,
    ) -> anyhow::Result<Self> {
        let programs_dir = library_dir.join(bundle::PROGRAMS);
        // What the plan names is vouched for by the nodes, whose certificates are checked.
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

    /// Ends all of them, and forgets their secrets.
    pub(super) async fn end(&self) -> anyhow::Result<()> {
        self.supervisor.stop_all().await?;
        forget_secrets(&self.secrets_dir)
    }

    /// Gets a build from the nodes, unless it is here.
    pub(super) async fn fetch(&self, item: &Item, nodes: &HostClient) -> anyhow::Result<()> {
        let library = self.library.clone();
        let wanted = item.sha256.clone();
        let here = tokio::task::spawn_blocking(move || library.items()).await??;
        if here.iter().any(|row| row.item.sha256 == wanted) {
            return Ok(());
        }
        let answer = talk::get(nodes, &blob::path(&item.sha256)).await?;
        let incoming = self.data_dir.join("blobs-incoming");
        tokio::fs::create_dir_all(&incoming).await?;
        let file = incoming.join(&item.sha256);
        let _ = tokio::fs::remove_file(&file).await;
        blob::receive(Body::new(answer.into_body()), &file, item.size)
            .await
            .with_context(|| format!("{item} arrived incomplete"))?;
        let (library, row) = (self.library.clone(), Accepted { item: item.clone(), signer: None });
        tokio::task::spawn_blocking(move || {
            // Its sum is compared there.
            let added = library.add_blob(row, &mut File::open(&file)?);
            fs::remove_file(&file)?;
            Ok::<_, anyhow::Error>(added?)
        })
        .await??;
        tracing::info!(exporter = %item.name, version = item.version, "exporter fetched");
        Ok(())
    }

    /// Makes what runs match `plan`. One that was declared and cannot be run as it was goes on as it
    /// is, and holds up no other.
    pub(super) async fn run(
        &mut self,
        plan: &Plan,
        ports: &BTreeMap<String, u16>,
    ) -> anyhow::Result<ProgramPlaces> {
        let (mut specs, mut places) = (Vec::new(), ProgramPlaces::new());
        for (name, item) in &plan.exporters {
            let (Some(item), Some(port)) = (item, ports.get(name)) else { continue };
            if let Some(obstacle) = self.obstacle(name).await? {
                let (version, trouble) = (item.version.clone(), Some(obstacle));
                places.insert(name.clone(), Place { version, trouble, ..Place::default() });
                continue;
            }
            let installed = self.installed(item).await?;
            let spec =
                exporter::of_machine(name, &installed, *port, self.run_as, exporter::sources());
            let spec = spec.with_context(|| format!("the build of {name} lacks its program"))?;
            let place = Place {
                process: spec.name.clone(),
                log: self.supervisor.log_path(&spec.name),
                version: item.version.clone(),
                port: Some(*port),
                programs: self.programs_dir.clone(),
                ..Place::default()
            };
            places.insert(name.clone(), place);
            specs.push(spec);
        }
        let mut started = BTreeMap::new();
        for (name, order) in plan.declared.iter().flatten() {
            let port = ports.get(name).copied();
            let mut place = Place {
                port,
                programs: self.programs_dir.clone(),
                trouble: order.trouble.clone(),
                secrets: order.secrets().cloned().collect(),
                is_check: order.check().is_some(),
                ..Place::default()
            };
            let mut spec = None;
            if let Some(item) = &order.item {
                place.version.clone_from(&item.version);
                spec = match self.ready(name, order, item, port).await {
                    Ok(spec) => Some(spec),
                    Err(error) => {
                        place.trouble = Some(format!("{error:#}"));
                        self.started.remove(name)
                    }
                };
            }
            if let Some(spec) = spec {
                place.process.clone_from(&spec.name);
                place.log = self.supervisor.log_path(&spec.name);
                specs.push(spec.clone());
                started.insert(name.clone(), spec);
            }
            places.insert(name.clone(), place);
        }
        self.started = started;
        self.supervisor.apply(specs)?;
        let (library, dir) = (self.library.clone(), self.secrets_dir.clone());
        let (read, prunes) = (self.files_of(plan, &places), self.is_own_library);
        tokio::task::spawn_blocking(move || {
            remove_others(&dir, &read);
            if prunes { library.prune(KEPT_VERSIONS).map(drop) } else { Ok(()) }
        })
        .await??;
        Ok(places)
    }

    /// The process of a declared exporter, once everything is there that it reads.
    async fn ready(
        &self,
        name: &str,
        order: &Order,
        item: &Item,
        port: Option<u16>,
    ) -> anyhow::Result<ProcessSpec> {
        let port = port.context("no port is free")?;
        if order.variables.values().any(|value| value.0.expose().contains('\0')) {
            bail!("a secret with a null byte cannot be passed in an environment variable");
        }
        let installed = self.installed(item).await?;
        let (user, dir) = (self.run_as, self.secrets_dir.as_path());
        let spec = exporter::declared(name, order, &installed, port, user, dir)
            .with_context(|| format!("the build of {} lacks its program", item.name))?;
        let reader = spec.run_as.map(|user| (user.uid, user.gid));
        for (_, file, value) in exporter::secret_files(dir, &spec.name, order, Some(&installed)) {
            private_file::write(&file, value.as_bytes(), reader)
                .with_context(|| format!("cannot write {}", file.display()))?;
        }
        Ok(spec)
    }

    async fn obstacle(&self, name: &str) -> anyhow::Result<Option<String>> {
        let (library, name) = (self.library.clone(), name.to_owned());
        Ok(tokio::task::spawn_blocking(move || library.obstacle(&name)).await??)
    }

    async fn installed(&self, item: &Item) -> anyhow::Result<Installed> {
        let (library, item) = (self.library.clone(), item.clone());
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

    fn files_of(&self, plan: &Plan, places: &ProgramPlaces) -> BTreeSet<PathBuf> {
        let orders = plan.declared.iter().flatten();
        let processes =
            orders.filter_map(|(name, order)| Some((&places.get(name)?.process, order)));
        let files = processes.flat_map(|(process, order)| {
            exporter::secret_files(&self.secrets_dir, process, order, None)
        });
        files.map(|(_, file, _)| file).collect()
    }
}

async fn supervisor(owner: &str, data_dir: &Path) -> Result<Supervisor, SuperviseError> {
    Supervisor::open(Config::new(owner, data_dir)).await
}

/// Ends what an earlier life of `owner` has left running.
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

/// Removes the files that nobody reads any more. What cannot be removed is left for the next time.
fn remove_others(dir: &Path, read: &BTreeSet<PathBuf>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        if !read.contains(&entry.path()) {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// What can be scraped here.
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
    for (name, order) in plan.declared.iter().flatten() {
        let path = order.parameters.get("web.telemetry-path");
        let path = path.map_or("/metrics", |path| path.trim_end_matches('/'));
        exporters.extend(target(name, path).map(|target| (name.clone(), target)));
        let asked = order.asks.as_ref().and_then(|path| target(name, path));
        exporters.extend(asked.map(|target| (RemoteTargets::place(name), target)));
    }
    ScrapeTable { exporters, ..ScrapeTable::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_that_asks_others_is_scraped_for_them_and_for_itself() {
        let order = Order { asks: Some("/snmp".to_owned()), ..Order::default() };
        let declared = Some(BTreeMap::from([("switches".to_owned(), order)]));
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
