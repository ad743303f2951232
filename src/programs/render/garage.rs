//! Garage, an object store for sites that have none. It keeps Thanos' blocks on the nodes' own disks, each object on
//! three of them.
//!
//! ```text
//! sidecars, Store, Compact ─ S3 on loopback ─► Garage of this node ─ 3901 ─► Garages of the others
//! ```
//! The layout (which nodes hold what) and the bucket are not in the configuration file: [`watchkeep_garage`] sets them
//! up through the admin API.

use super::{
    Component, Context, File, RenderError, Rendered,
    known::{ComponentKind, ControlRequest, Port},
    process::{Frame, MIB, Process, socket},
};
use serde_json::json;
use std::{net::SocketAddr, path::Path, time::Duration};
use watchkeep_model::{
    cluster::Member,
    process::Probe,
    spec::{SitePlace, StoragePlace, StorageSettings},
};

/// Its name, as a component and as a build.
pub const NAME: &str = "garage";

/// The bucket of Thanos.
pub const BUCKET: &str = "watchkeep";

/// S3 clients have to name a region.
pub const REGION: &str = "garage";

/// The file with the secret that the Garages of a cluster share. It lies beside the components' folders.
pub const RPC_SECRET_FILE: &str = "garage.rpc";

/// The file with the bucket's access key, in the format of S3 clients. It lies in the same place.
pub const KEY_FILE: &str = "garage.s3";

const CONFIG: &str = "garage.toml";

/// The admin requests with which nodes set it up and read its health.
const ADMINISTRATION: &[ControlRequest] = &[
    by_nodes("GET", "/metrics"),
    by_nodes("GET", "/v2/GetNodeInfo"),
    by_nodes("GET", "/v2/GetClusterStatus"),
    by_nodes("GET", "/v2/GetClusterHealth"),
    by_nodes("GET", "/v2/GetClusterLayout"),
    by_nodes("GET", "/v2/GetClusterLayoutHistory"),
    by_nodes("GET", "/v2/GetKeyInfo"),
    by_nodes("GET", "/v2/GetBucketInfo"),
    by_nodes("POST", "/v2/ConnectClusterNodes"),
    by_nodes("POST", "/v2/UpdateClusterLayout"),
    by_nodes("POST", "/v2/ApplyClusterLayout"),
    by_nodes("POST", "/v2/RevertClusterLayout"),
    by_nodes("POST", "/v2/ClusterLayoutSkipDeadNodes"),
    by_nodes("POST", "/v2/LaunchRepairOperation"),
    by_nodes("POST", "/v2/ImportKey"),
    by_nodes("POST", "/v2/CreateBucket"),
    by_nodes("POST", "/v2/UpdateBucket"),
    by_nodes("POST", "/v2/AllowBucketKey"),
];

const fn by_nodes(method: &'static str, path: &'static str) -> ControlRequest {
    ControlRequest { method, path, nodes_only: true }
}

/// Runs on every node, if it is installed and the settings choose storage on the nodes.
pub(super) static GARAGE: ComponentKind = ComponentKind {
    names: &[NAME],
    build: NAME,
    is_needed: false,
    is_singleton: false,
    knows_callers: false,
    ports: &[
        Port::on_loopback("garage_s3", |ports| &mut ports.garage_s3),
        Port::outward("garage_rpc", |ports| &mut ports.garage_rpc),
        Port::on_loopback("garage_admin", |ports| &mut ports.garage_admin),
    ],
    port: |ports, _| ports.garage_admin,
    api: &[],
    control: ADMINISTRATION,
    source_kinds: &[],
    is_on: |context, _, _| declared(context).is_some() && context.facts.builds.contains_key(NAME),
    add,
};

/// The storage settings, if they choose the nodes' own disks.
#[must_use]
pub fn place(storage: Option<&StorageSettings>) -> Option<&SitePlace> {
    match &storage?.place {
        StoragePlace::Site(place) => Some(place),
        StoragePlace::S3(_) | StoragePlace::Directory(_) => None,
    }
}

/// Where a node's own programs find the bucket.
#[must_use]
pub fn s3_of(member: &Member) -> SocketAddr {
    SocketAddr::new(member.loopback, member.ports.garage_s3)
}

/// Where the other Garages reach this member's.
#[must_use]
pub fn rpc_of(member: &Member) -> SocketAddr {
    SocketAddr::new(member.address, member.ports.garage_rpc)
}

fn declared<'c>(context: &'c Context<'_>) -> Option<&'c SitePlace> {
    place(context.settings.storage.as_ref())
}

fn add(context: &Context<'_>, rendered: &mut Rendered) -> Result<(), RenderError> {
    let Some(place) = declared(context) else { return Ok(()) };
    let frame = Frame::of(context, NAME, &[NAME]);
    rendered.add(frame, |frame| Ok(component(context, frame, place)))
}

fn component(context: &Context<'_>, frame: &Frame<'_>, place: &SitePlace) -> Component {
    let admin = socket(context.member.loopback, context.member.ports.garage_admin);
    let mut component = frame.component(Process {
        program: NAME,
        args: vec![frame.config_flag("--config", CONFIG), "server".to_owned()],
        memory_limit_bytes: (context.facts.memory_bytes / 16).max(512 * MIB),
        ready_url: String::new(),
        start_timeout: Duration::from_mins(5),
        stop_grace: Duration::from_secs(15),
        // Before the programs that store in it.
        order: 35,
    });
    // It reports an error while too few peers are up, and a restart would not help. So any response counts.
    component.process.ready = Probe::Answers { url: format!("http://{admin}/health") };
    let quiet =
        [("NO_COLOR", "1"), ("RUST_LOG", "info,garage_api_common=warn,garage_api_admin=warn")];
    let quiet = quiet.map(|(name, value)| (name.to_owned(), value.to_owned()));
    component.process.env.extend(quiet);
    let text = config(context, &component.data_dir, &admin, place.copies);
    component.files.insert(CONFIG.to_owned(), File::new(text, None));
    component
}

/// Values are written as JSON strings, which are valid TOML. Garage cannot change the number of copies, so each number
/// has its own folders.
fn config(context: &Context<'_>, data_dir: &Path, admin: &str, copies: u8) -> String {
    let member = context.member;
    let facts = context.facts;
    let file = |name: &str| json!(facts.components_dir.join(name));
    let data = |name: &str| json!(data_dir.join(format!("{name}-{copies}")));
    let password = json!(facts.login.password_file);
    [
        format!("replication_factor = {copies}"),
        format!("metadata_dir = {}", data("metadata")),
        format!("data_dir = {}", data("blocks")),
        "db_engine = \"lmdb\"".to_owned(),
        // Prometheus deletes blocks once they are uploaded, so they must be on disk.
        "metadata_fsync = true".to_owned(),
        "data_fsync = true".to_owned(),
        "block_ram_buffer_max = \"128MiB\"".to_owned(),
        format!("rpc_bind_addr = {}", json!(socket(facts.listen, member.ports.garage_rpc))),
        format!("rpc_public_addr = {}", json!(rpc_of(member).to_string())),
        format!("rpc_secret_file = {}", file(RPC_SECRET_FILE)),
        // The files are readable by the programs' group, which Garage treats as world-readable.
        "allow_world_readable_secrets = true".to_owned(),
        "\n[s3_api]".to_owned(),
        format!("api_bind_addr = {}", json!(s3_of(member).to_string())),
        format!("s3_region = {}", json!(REGION)),
        "\n[admin]".to_owned(),
        format!("api_bind_addr = {}", json!(admin)),
        format!("admin_token_file = {password}"),
        format!("metrics_token_file = {password}"),
        "metrics_require_token = true\n".to_owned(),
    ]
    .join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        NodeFacts,
        fixture::{cluster, put, with_garage, with_thanos},
        render,
    };
    use serde_json::Value;
    use watchkeep_model::{Kind, NodeId, cluster::DeclaredState};

    fn with_site_storage(copies: u8) -> DeclaredState {
        let mut state = cluster(3);
        let place = json!({"type": "site", "size_gib": 20, "copies": copies});
        put(&mut state, Kind::Settings, "default", json!({"storage": {"place": place}}));
        state
    }

    fn config_of(state: &DeclaredState, facts: &NodeFacts) -> (toml::Table, String) {
        let components = render(state, NodeId(2), facts).unwrap().components;
        let text = String::from_utf8(components[NAME].files[CONFIG].bytes.to_vec()).unwrap();
        (text.parse().unwrap(), text)
    }

    #[test]
    fn each_node_has_one_that_only_its_own_programs_and_the_other_garages_reach() {
        let state = with_site_storage(3);
        let facts = with_garage();
        let (config, text) = config_of(&state, &facts);
        let member = &state.members[&NodeId(2)];
        assert_eq!(config["replication_factor"].as_integer(), Some(3));
        assert_eq!(config["rpc_public_addr"].as_str(), Some(&*format!("{}:3901", member.address)));
        for (part, port) in [("s3_api", 3900), ("admin", 3903)] {
            let address = format!("{}:{port}", member.loopback);
            assert_eq!(config[part]["api_bind_addr"].as_str(), Some(&*address));
        }
        assert!(!text.contains(&facts.login.hash), "{text}");
        let (single, _) = config_of(&with_site_storage(1), &facts);
        assert_ne!(single["metadata_dir"], config["metadata_dir"], "never one of another kind");
    }

    #[test]
    fn thanos_uses_the_local_garage_with_a_key_from_a_file() {
        let components =
            render(&with_site_storage(3), NodeId(1), &with_garage()).unwrap().components;
        let store = &components["thanos_store"];
        let config = str::from_utf8(&store.files["objstore.yml"].bytes).unwrap();
        let config: Value = serde_saphyr::from_str(config).unwrap();
        assert_eq!(config["config"]["endpoint"], "127.0.0.1:3900");
        assert_eq!(config["config"]["bucket"], BUCKET);
        assert_eq!(config["config"]["http_config"]["response_header_timeout"], "30s");
        let key = &store.process.env["AWS_SHARED_CREDENTIALS_FILE"];
        assert!(key.ends_with("components/garage.s3"), "{key}");
        assert!(components[NAME].process.order < store.process.order);
    }

    #[test]
    fn a_bundle_without_it_is_named() {
        let rendered = render(&with_site_storage(3), NodeId(1), &with_thanos()).unwrap();
        assert!(rendered.missing.iter().any(|it| it.name == NAME), "{:?}", rendered.missing);
        assert!(!rendered.components.contains_key(NAME));
    }
}
