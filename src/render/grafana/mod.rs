//! Grafana: everything that is special about it. It runs where a bundle brought it, on one node at a time,
//! and listens on loopback alone; people come through Watchkeep, which says who they are.
//!
//! ```text
//! 8430 of any node ─ who is it, what may they ─► Grafana ─ as that person ─► 8423 /query ─► Prometheus
//!                     └ a dashboard is saved: `dashboard` object ─► files ─┘
//! ```
//! Its database holds nothing that counts: dashboards are declared objects, stars and preferences are copied
//! as they are changed, and a node that takes over begins with an empty one.

pub mod dashboards;
mod provisioning;
mod settings;

pub use dashboards::{dashboards, dashboards_dir, take_link};

use super::{
    Context, File, RenderError, Rendered,
    known::{ComponentKind, ControlRequest, Port},
    process::{Frame, MIB, Process, socket},
    yaml,
};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};

/// Its name, as a component and as a build.
pub const NAME: &str = "grafana";

/// Where its database is on a machine whose components have this folder.
#[must_use]
pub fn database(components_dir: &Path) -> PathBuf {
    components_dir.join(NAME).join("data/grafana.db")
}

/// What Prometheus is called there, as in every dashboard.
pub const SOURCE: &str = "prometheus";

/// What below it leads from Grafana to the portal: `/watchkeep/alerts`.
pub const PORTAL: &str = "/watchkeep";

/// File beside the components' folders with the key that it seals passwords with.
pub const KEY_FILE: &str = "grafana.key";

/// File with the name of the header that says who somebody is. Whoever knows that name is believed, so it is
/// as secret as a password: other programs of the machine can be made to send requests, too.
pub const USER_HEADER_FILE: &str = "grafana.header";

/// What they are called besides.
pub const TITLE_HEADER: &str = "x-wk-title";

/// Their role: `Viewer`, `Editor` or `Admin`.
pub const ROLE_HEADER: &str = "x-wk-role";

/// The cookie that Grafana hands on with each query: for whom it asks.
pub const PERSON_COOKIE: &str = "wk_person";

/// All of it is for nodes, who know who asks.
const ALL: &[ControlRequest] =
    &[any("GET"), any("HEAD"), any("POST"), any("PUT"), any("PATCH"), any("DELETE")];

const fn any(method: &'static str) -> ControlRequest {
    ControlRequest { method, path: "/{any}", by_nodes_alone: true }
}

/// On the node that has its lease. Its metrics are not scraped: what is declared does not say where it
/// runs.
pub(super) static GRAFANA: ComponentKind = ComponentKind {
    names: &[NAME],
    build: NAME,
    is_needed: false,
    is_singleton: true,
    knows_callers: true,
    ports: &[
        Port::outward("grafana", |ports| &mut ports.grafana),
        Port::on_loopback("grafana_local", |ports| &mut ports.grafana_local),
    ],
    port: |ports, _| ports.grafana_local,
    api: &[],
    told: ALL,
    made_of: &[],
    is_on: |_, _, _| false,
    add,
};

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    if !context.facts.leads.contains(NAME) {
        return Ok(());
    }
    let frame = Frame::of(context, NAME, &[NAME]);
    rendered.add(frame, |frame| {
        let config_dir = frame.home.join("config");
        let mut component = frame.component(Process {
            program: NAME,
            args: vec![
                "server".to_owned(),
                format!("--homepath={}", home_path(frame).display()),
                frame.config_flag("--config", settings::FILE),
            ],
            // Since version 13 a dozen sources of data are programs of their own, and start with it.
            memory_limit_bytes: (context.facts.memory_bytes / 8).max(1536 * MIB),
            ready_url: format!("http://{}/api/health", listen(context)),
            // An empty database takes some hundred steps to make, on a slow disk.
            start_timeout: Duration::from_mins(5),
            stop_grace: Duration::from_secs(10),
            order: 60,
        });
        let settings = settings::text(context, &config_dir, &component.data_dir);
        let files = [
            (settings::FILE, settings.into_bytes()),
            (
                provisioning::SOURCES,
                yaml::file(provisioning::SOURCES, &provisioning::sources(context))?,
            ),
            (
                provisioning::DASHBOARDS,
                yaml::file(provisioning::DASHBOARDS, &provisioning::dashboards(context))?,
            ),
        ];
        let files = files.map(|(path, text)| (path.to_owned(), File::new(text, None)));
        component.files.extend(files);
        Ok(component)
    })
}

/// The unpacked release: `bin/grafana` needs what lies beside `bin`.
fn home_path<'f>(frame: &'f Frame<'_>) -> &'f Path {
    let program = frame.build.programs.get(NAME).and_then(|program| program.parent()?.parent());
    program.unwrap_or(Path::new("/"))
}

fn listen(context: &Context<'_>) -> String {
    socket(context.member.loopback, context.member.ports.grafana_local)
}

#[cfg(test)]
mod tests;
