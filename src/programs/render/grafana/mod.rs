//! Grafana. If it is installed, it runs on one node at a time and listens only on loopback. Users reach it through
//! Watchkeep, which authenticates them.
//!
//! ```text
//! 8430 of any node ─ sign-in and role check ───► Grafana ─ as that person ─► 8423 /query ─► Prometheus
//!                     └ a dashboard is saved: `dashboard` object ─► files ─┘
//! ```
//! Its database is disposable: dashboards are declared objects, stars and preferences are copied whenever they change,
//! and a node that takes over starts with an empty one.

pub mod dashboards;
mod provisioning;
mod settings;

pub use dashboards::{dashboards, dashboards_dir, folder_title, project_of_folder, take_link};
pub use provisioning::{is_own_source, source_uids};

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
/// The code of the fault of a Grafana that runs, but fails a query or lacks a dashboard.
pub const FAILS_CHECK: &str = "WK-3230";

/// The path of its database.
#[must_use]
pub fn database(components_dir: &Path) -> PathBuf {
    components_dir.join(NAME).join("data/grafana.db")
}

/// The uid of the Prometheus data source, which every dashboard uses.
pub const SOURCE: &str = "prometheus";

/// The path prefix under which Grafana's port redirects to the portal: `/watchkeep/alerts`.
pub const PORTAL: &str = "/watchkeep";

/// The file with the key that Grafana encrypts passwords with. It lies beside the components' folders.
pub const KEY_FILE: &str = "grafana.key";

/// The file with the name of the header that identifies the user. Grafana trusts any request with that header, so its
/// name is as secret as a password: other programs on the machine can be made to send requests, too.
pub const USER_HEADER_FILE: &str = "grafana.header";

/// The user's display name.
pub const TITLE_HEADER: &str = "x-wk-title";

/// The user's role: `Viewer`, `Editor` or `Admin`.
pub const ROLE_HEADER: &str = "x-wk-role";

/// The cookie that Grafana forwards with each query. It identifies the user.
pub const PERSON_COOKIE: &str = "wk_person";

/// The whole API is open to nodes only, since they authenticate the user.
const ALL: &[ControlRequest] =
    &[any("GET"), any("HEAD"), any("POST"), any("PUT"), any("PATCH"), any("DELETE")];

const fn any(method: &'static str) -> ControlRequest {
    ControlRequest { method, path: "/{any}", nodes_only: true }
}

/// Runs on the node that holds its lease. It is not scraped, since the declared state does not say which node that is.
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
    control: ALL,
    source_kinds: &[],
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
            // Since version 13, a dozen data sources are separate processes that start with it.
            memory_limit_bytes: (context.facts.memory_bytes / 8).max(1536 * MIB),
            ready_url: format!("http://{}/api/health", listen(context)),
            // Creating the database takes hundreds of migrations, perhaps on a slow disk.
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
