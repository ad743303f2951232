//! The demo: real node processes with the standard ports on 127.0.0.1 and up, sample hosts, an
//! inbox. It applies the sample resources through the API, waits until everything works, prints
//! the addresses, and cleans up at the end.

use super::{
    error::DemoError,
    footprint::Footprint,
    inbox::Inbox,
    output::{Programs, progress},
    plan::{self, DemoNode},
    processes, shop,
};
use futures_util::future::BoxFuture;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::{
    fs,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
};
use watchkeep_base::{atomic_file, error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_bundle::{Installed, Library, Trust};
use watchkeep_model::process::RunAs;
use watchkeep_supervise::{self as supervise, Supervisor};

/// Where the inbox listens.
pub const INBOX: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8480);
/// Options from the command line.
#[derive(Debug, Clone)]
pub struct Options {
    /// 1 or 3.
    pub nodes: u8,
    /// The demo's folder. If it is missing, it is created, and removed at the end.
    pub dir: PathBuf,
    /// Written once everything works.
    pub ready_file: Option<PathBuf>,
    /// Bundle with the components, signed or not.
    pub bundle: PathBuf,
    /// Loopback network of nodes and sample hosts. Two demos on one machine need different ones.
    pub network: Ipv4Addr,
    /// Where the inbox listens: [`INBOX`].
    pub inbox: SocketAddr,
    /// A token made by `watchkeep token new --formation`.
    pub formation_token: watchkeep_base::redact::Secret<String>,
    /// This program.
    pub program: PathBuf,
    /// Only `sample.yaml` and two hosts: nothing fails, and there is no history. For tests.
    pub is_minimal: bool,
    /// The user that nodes run their programs as.
    pub component_user: Option<RunAs>,
}

pub(super) struct Demo {
    pub(super) options: Options,
    pub(super) nodes: Vec<DemoNode>,
    pub(super) supervisor: Supervisor,
    pub(super) inbox: Inbox,
    pub(super) shutdown: Shutdown,
}

/// Runs the demo until `shutdown`, then stops and removes everything it made.
///
/// # Errors
/// [`DemoError`]; everything is cleaned up then too.
pub fn run(options: Options, shutdown: Shutdown) -> BoxFuture<'static, Result<(), DemoError>> {
    Box::pin(async move {
        // Bind first: the port acts as a lock on the folder, in case another demo is running.
        let address = options.inbox;
        let started = Inbox::start(address).await;
        let inbox = started.map_err(|source| DemoError::Listen { address, source })?;
        let nodes = plan::nodes(options.nodes, &options.dir, options.network);
        let footprint = Footprint::begin(&options.dir, &nodes, options.ready_file.as_deref())?;
        let outcome = start_and_wait(options, nodes, inbox, shutdown).await;
        footprint.remove();
        outcome
    })
}

async fn start_and_wait(
    options: Options,
    nodes: Vec<DemoNode>,
    inbox: Inbox,
    shutdown: Shutdown,
) -> Result<(), DemoError> {
    let address = plan::shop(options.network);
    let shop = if options.is_minimal { None } else { Some(shop::start(address).await) };
    let _shop = shop.transpose().map_err(|source| DemoError::Listen { address, source })?;
    let bundle = options.bundle.clone();
    let library = options.dir.join("library");
    let is_minimal = options.is_minimal;
    let unpacked = tokio::task::spawn_blocking(move || unpack(&bundle, &library, is_minimal)).await;
    let unpacked =
        unpacked.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()))?;
    let config = supervise::Config::new(demo_owner(&options.dir), &options.dir);
    let supervisor = Supervisor::open(config).await?;
    let demo = Demo { options, nodes, supervisor, inbox, shutdown };
    let outcome = tokio::select! {
        started = demo.start(&unpacked) => match started {
            Ok(()) => { demo.shutdown.cancelled().await; Ok(()) }
            Err(error) => Err(error),
        },
        () = demo.shutdown.cancelled() => Ok(()),
    };
    demo.stop().await;
    outcome
}

/// The builds that the demo runs itself.
struct Unpacked {
    node_exporter: Installed,
    /// For its promtool; a minimal demo needs none.
    prometheus: Option<Installed>,
}

/// Unpacks into a library of the demo's own.
fn unpack(bundle: &Path, library: &Path, is_minimal: bool) -> Result<Unpacked, DemoError> {
    make_dir(library)?;
    let library = Library::open(library, Trust::release_and(Vec::new(), true))?;
    library.import(bundle, false)?;
    let install = |name: &'static str| {
        library.install(name)?.ok_or_else(|| DemoError::NoProgram(bundle.to_owned(), name))
    };
    Ok(Unpacked {
        node_exporter: install("node_exporter")?,
        prometheus: (!is_minimal).then(|| install("prometheus")).transpose()?,
    })
}

impl Demo {
    async fn start(&self, unpacked: &Unpacked) -> Result<(), DemoError> {
        let Options { network, is_minimal, .. } = self.options;
        let token_file = self.options.dir.join("formation.token");
        write(&token_file, self.options.formation_token.expose().as_bytes(), 0o600)?;
        let hosts = plan::hosts(network, is_minimal);
        let mut specs = processes::sample_hosts(&unpacked.node_exporter, &self.options.dir, hosts)?;
        if let Some(prometheus) = &unpacked.prometheus {
            progress("making up a day of sample data");
            self.supervisor.apply(specs.clone())?;
            self.backfill(prometheus).await?;
        }
        for node in &self.nodes {
            make_dir(&node.data_dir())?;
            let conf = node.conf(&self.nodes, &token_file, &self.options.bundle);
            write(&node.conf_file(), conf.as_bytes(), 0o644)?;
            specs.push(processes::node(&self.options.program, node));
        }
        self.supervisor.apply(specs)?;
        progress("starting the nodes");
        let ready = self.nodes_ready().await?;
        let (credentials, api) = self.sign_in(&ready).await?;
        progress("declaring the sample projects, targets, rules and routes");
        if is_minimal {
            api.apply(plan::with_addresses(plan::SAMPLE, network, self.inbox.addr)).await?;
        } else {
            self.declare_showcase(&api).await?;
        }
        self.wait("all components to be ready", || self.components_ready(&api)).await?;
        self.wait("both Prometheus to have scraped the sample hosts", || self.scraped(&api))
            .await?;
        self.write_ready_file(&ready, &credentials, false)?;
        let status = api.get("/api/v1/status").await?;
        self.print(&ready, &credentials.user_password, &Programs::of(&status)?);
        tokio::select! {
            () = self.inbox.arrived(1) => self.write_ready_file(&ready, &credentials, true)?,
            () = self.shutdown.cancelled() => {}
        }
        progress("the first alert has been delivered to the inbox");
        Ok(())
    }

    /// Stops everything, also the programs of a node that was killed and did not come back.
    async fn stop(self) {
        progress("stopping");
        if let Err(error) = self.supervisor.stop_all().await {
            tracing::warn!(error = %ErrorChain(&error), "not everything was stopped");
        }
        for node in &self.nodes {
            let Some(owner) = owner(&node.data_dir()) else { continue };
            let config = supervise::Config::new(owner, &node.data_dir());
            if let Ok(leftovers) = Supervisor::open(config).await {
                let _ = leftovers.stop_all().await;
            }
        }
    }
}

/// The supervisor's owner name, which distinguishes this demo's processes from another's.
fn demo_owner(dir: &Path) -> String {
    let hash = Sha256::digest(dir.as_os_str().as_encoded_bytes());
    format!("demo-{}", data_encoding::HEXLOWER.encode(&hash[..8]))
}

/// The owner name of a node's supervisor; see `app::node`.
fn owner(data_dir: &Path) -> Option<String> {
    let node: Value = serde_json::from_slice(&fs::read(data_dir.join("node.json")).ok()?).ok()?;
    Some(format!("node-{}", node.get("node_id")?.as_str()?))
}

pub(super) fn make_dir(path: &Path) -> Result<(), DemoError> {
    fs::create_dir_all(path).map_err(|source| DemoError::File { path: path.to_owned(), source })
}

pub(super) fn write(path: &Path, bytes: &[u8], mode: u32) -> Result<(), DemoError> {
    atomic_file::write(path, bytes, mode)
        .map_err(|source| DemoError::File { path: path.to_owned(), source })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_demo_that_cannot_start_leaves_nothing_behind() {
        let dir = tempfile::tempdir().unwrap();
        let bundle = dir.path().join("broken.wkb");
        write(&bundle, b"no bundle", 0o644).unwrap();
        let options = Options {
            nodes: 1,
            dir: dir.path().join("demo"),
            ready_file: None,
            bundle: bundle.clone(),
            network: Ipv4Addr::LOCALHOST,
            inbox: SocketAddr::new(INBOX.ip(), 0),
            formation_token: watchkeep_base::redact::Secret::new("unused".into()),
            program: "/nowhere".into(),
            is_minimal: true,
            component_user: None,
        };
        let error = run(options, Shutdown::new()).await.unwrap_err();
        assert!(error.to_string().contains("broken.wkb"), "{error}");
        let left: Vec<_> =
            fs::read_dir(dir.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
        assert_eq!(left, [bundle]);
    }
}
