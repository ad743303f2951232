//! `node_exporter`: its flags on nodes and hosts, and the component of a node.
//!
//! Debian's build has other defaults than upstream's: it leaves out `/mnt`, `/media` and `/run`, queries systemd, and
//! reads a textfile directory. So every setting that our rules and graphs rely on is passed.

use super::{
    Component, Context, RenderError, Rendered,
    known::{ComponentKind, Port},
    process::{Frame, MIB, Process, socket},
    web_config,
};
use std::time::Duration;

const NAME: &str = "node_exporter";

/// Where Debian's package, and scripts that were written for it, put `*.prom` files.
pub const TEXTFILE_DIRECTORY: &str = "/var/lib/prometheus/node-exporter";
const EXCLUDED_MOUNT_POINTS: &str =
    "^/(dev|proc|sys|run/credentials/.+|var/lib/docker/.+|var/lib/containers/storage/.+)($|/)";
const EXCLUDED_FILE_SYSTEMS: &str = "^(autofs|binfmt_misc|bpf|cgroup2?|configfs|debugfs|devpts|devtmpfs|erofs|\
    fusectl|hugetlbfs|iso9660|mqueue|nsfs|overlay|proc|procfs|pstore|rpc_pipefs|securityfs|selinuxfs|squashfs|\
    sysfs|tracefs)$";

/// What a machine offers to collectors that would otherwise log an error at every scrape.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Sources {
    /// [`TEXTFILE_DIRECTORY`] exists.
    pub has_textfiles: bool,
    /// systemd runs, and the exporter's user may query it on the system bus.
    pub has_systemd: bool,
}

/// The flags of an exporter that listens at `listen`.
#[must_use]
pub fn arguments(listen: &str, sources: Sources) -> Vec<String> {
    let textfiles = if sources.has_textfiles { TEXTFILE_DIRECTORY } else { "" };
    let mut arguments = vec![
        format!("--web.listen-address={listen}"),
        "--log.format=json".to_owned(),
        format!("--collector.filesystem.mount-points-exclude={EXCLUDED_MOUNT_POINTS}"),
        format!("--collector.filesystem.fs-types-exclude={EXCLUDED_FILE_SYSTEMS}"),
        format!("--collector.textfile.directory={textfiles}"),
    ];
    let systemd: &[&str] = if sources.has_systemd {
        // Each unit is five series, so only services are included.
        &["--collector.systemd", r"--collector.systemd.unit-include=.+\.service"]
    } else {
        &["--no-collector.systemd"]
    };
    arguments.extend(systemd.iter().copied().map(str::to_owned));
    arguments
}

/// Runs on every node on which it is installed.
pub(super) static NODE_EXPORTER: ComponentKind = ComponentKind {
    names: &[NAME],
    build: NAME,
    is_needed: true,
    is_singleton: false,
    knows_callers: false,
    ports: &[Port::on_loopback("node_exporter", |ports| &mut ports.node_exporter)],
    port: |ports, _| ports.node_exporter,
    api: &[],
    control: &[],
    source_kinds: &[],
    is_on: |context, _, _| context.facts.builds.contains_key(NAME),
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    let frame = Frame::of(context, NAME, &[NAME]);
    rendered.add(frame, |frame| component(context, frame))
}

fn component(context: &Context<'_>, frame: &Frame<'_>) -> Result<Component, RenderError> {
    let listen = socket(context.member.loopback, context.member.ports.node_exporter);
    // The system bus refuses the components' user, which has no name.
    let sources = Sources { has_textfiles: context.facts.has_textfiles, has_systemd: false };
    let mut component = frame.component(Process {
        program: NAME,
        args: arguments(&listen, sources),
        memory_limit_bytes: 128 * MIB,
        ready_url: format!("http://{listen}/"),
        start_timeout: Duration::from_secs(30),
        stop_grace: Duration::from_secs(5),
        order: 10,
    });
    web_config::require_password(context, frame, &mut component)?;
    Ok(component)
}
