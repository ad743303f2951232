//! Installing the agent on a machine: the command line to run there, the script that it downloads, and the binary.
//!
//! The line comes from the portal and has the checksum of the script, which has that of the binary. So the machine needs
//! to trust no CA, and its curl need not pin keys, which 7.29 cannot. An upgrade changes the checksum, and the line
//! then relies on the node's pinned key. The script and the binary are public, since they hold no secret:
//! enrolling needs a token.

use axum::{
    Extension,
    body::Body,
    extract::State,
    http::{HeaderMap, Uri, header},
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{io::AsyncReadExt as _, time::timeout};
use tokio_util::io::ReaderStream;
use watchkeep_access::Policy;
use watchkeep_bundle::sum;
use watchkeep_model::{
    cluster::{DeclaredState, Member, Ports},
    spec::RoleName,
};
use watchkeep_web::{
    AppState,
    deps::{Deps, Program},
    error::Problem,
    extract::ScopedDeps,
    own_url::own_url,
    proxies::Scheme,
    router::GuardedRouter,
    routes,
};

/// How long a request waits for a new node to register itself as a member.
const JOIN_TIMEOUT: Duration = Duration::from_secs(10);

const SCRIPT: &str = include_str!("../../../conf/install-agent.sh");
const SCRIPT_PATH: &str = "install";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Admin), routes!(host_installer))
        .add(Policy::Open, routes!(install_script))
        .add(Policy::Open, routes!(install_program))
}

/// How to install the agent on a machine.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct HostInstaller {
    /// To be run on each machine. It asks for a token of role `host`, or takes its file with
    /// `--token-file`.
    pub line: String,
    /// Where agents reach the nodes, as `--server` takes them.
    pub servers: Vec<String>,
    /// The responding node's public key, for curl: `sha256//…`; none without TLS.
    pub pin: Option<String>,
    /// For PowerShell on a Windows machine, which gets `windows_exporter` instead of an agent. It asks for an API token.
    pub windows_line: String,
}

/// The line that makes a machine a host. It holds no secret.
#[utoipa::path(get, path = "/api/v1/host-installer", tag = "hosts",
    responses((status = 200, description = "The line and what it is made of", body = HostInstaller)))]
async fn host_installer(
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<HostInstaller>, Problem> {
    let state = deps.unconfined_state();
    let me = state.members.get(&deps.node).cloned();
    let (state, me) = match me {
        Some(me) => (state, me),
        None => wait_for_membership(&deps).await?,
    };
    let servers = servers(&state);
    let pin = deps.installer.pin();
    // An embedded node serves no script, and its other fields are still needed.
    let checksum = deps.installer.program().await.map(|it| checksum(&it)).unwrap_or_default();
    let line = line(&me.url, &checksum, pin.as_deref(), &servers);
    let certificate = deps.installer.certificate_pin();
    let windows_line = super::install_windows::line(&me.url, certificate.as_deref(), &state);
    Ok(axum::Json(HostInstaller { line, servers, pin, windows_line }))
}

/// Waits until this node is a member. A new node serves the portal a moment before it has registered itself.
async fn wait_for_membership(deps: &Deps) -> Result<(Arc<DeclaredState>, Member), Problem> {
    let mut changes = deps.store.changes();
    let is_member = |_: &u64| deps.unconfined_state().members.contains_key(&deps.node);
    let in_time = timeout(JOIN_TIMEOUT, changes.wait_for(is_member)).await.is_ok();
    let state = deps.unconfined_state();
    let me = state.members.get(&deps.node).filter(|_| in_time).cloned();
    let me = me.ok_or_else(|| Problem::no_replica("this node is still joining the cluster"))?;
    Ok((state, me))
}

fn servers(state: &DeclaredState) -> Vec<String> {
    let default_port = Ports::default().peer;
    let server = |member: &Member| match member.ports.peer == default_port {
        true => member.address.to_string(),
        false => SocketAddr::new(member.address, member.ports.peer).to_string(),
    };
    state.members.values().filter(|member| !member.gone).map(server).collect()
}

/// For any login shell. Further flags of `agent install` can be appended.
fn line(url: &str, checksum: &str, pin: Option<&str>, servers: &[String]) -> String {
    let url = url.trim_end_matches('/');
    let servers = servers.join(",");
    // Without TLS, curl would ignore the pin and succeed.
    let pin = pin.filter(|_| url.starts_with("https://"));
    let or_pinned = pin.map(|it| format!(" || get --pinnedpubkey {it}")).unwrap_or_default();
    let steps: [&str; 6] = [
        &format!("url={url}/{SCRIPT_PATH}"),
        r#"get() { s=$(curl -1gfsSk "$@" "$url") || s=$(curl -1gfsSk --noproxy "*" "$@" "$url"); }"#,
        "get || exit",
        r#"s=$(printf %s "$s" | sed /^url=/d)"#,
        &format!(
            r#"if printf %s "$s" | sha256sum | grep -q "^{checksum} "{or_pinned}; then eval "$s""#
        ),
        r#"else echo "wrong checksum: get a new line from the cluster" >&2; exit 1; fi"#,
    ];
    format!("sudo sh -c '{}' sh --server {servers}", steps.join("; "))
}

/// Of the script as the line runs it: without the address, which depends on how the machine reaches the node.
fn checksum(program: &Program) -> String {
    let script = script("", program);
    let lines: Vec<&str> = script.lines().filter(|it| !it.starts_with("url=")).collect();
    sum::of_bytes(lines.join("\n").as_bytes())
}

/// The script that makes a machine a host; the portal shows the line that runs it.
#[utoipa::path(get, path = "/install", tag = "hosts",
    responses((status = 200, description = "For `sh`", body = String, content_type = "text/x-shellscript")))]
async fn install_script(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    scheme: Option<Extension<Scheme>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let scheme = scheme.map(|Extension(scheme)| scheme);
    let url = own_url(&state, scheme, &uri, &headers).filter(|url| is_shell_safe(url));
    let url = url.ok_or_else(|| Problem::malformed("the request names no host"))?;
    let program = deps.installer.program().await.map_err(unreadable)?;
    let text = script(&format!("{url}{SCRIPT_PATH}"), &program);
    let headers = [
        (header::CONTENT_TYPE, "text/x-shellscript; charset=utf-8"),
        (header::CACHE_CONTROL, "no-store"),
    ];
    Ok((headers, text).into_response())
}

fn script(url: &str, program: &Program) -> String {
    SCRIPT
        .replace("@URL@", url)
        .replace("@SHA256@", &program.sha256)
        .replace("@ARCH@", program.arch)
}

/// Whether the URL is safe in a shell script. It comes from the client's Host header.
fn is_shell_safe(url: &str) -> bool {
    url.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._:/[]".contains(&byte))
}

fn unreadable(error: std::io::Error) -> Problem {
    Problem::internal(format!("the own program cannot be read: {error}"))
}

/// The program of this node, for machines that become hosts.
#[utoipa::path(get, path = "/install/watchkeep", tag = "hosts",
    responses((status = 200, description = "A Linux program", content_type = "application/octet-stream")))]
async fn install_program(ScopedDeps(deps): ScopedDeps) -> Result<Response, Problem> {
    deps.installer.program().await.map(download).map_err(unreadable)
}

pub(super) fn download(Program { file, bytes, .. }: Program) -> Response {
    let body = Body::from_stream(ReaderStream::with_capacity(file.take(bytes), 64 << 10));
    let mime = "application/octet-stream".to_owned();
    let headers = [(header::CONTENT_TYPE, mime), (header::CONTENT_LENGTH, bytes.to_string())];
    (headers, body).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    #[test]
    fn the_line_names_all_nodes() {
        let mut state = fixture::cluster(3);
        let third = state.members.values_mut().last().unwrap();
        third.ports.peer = 9421;
        let servers = servers(&state);
        assert_eq!(servers, ["10.0.0.1", "10.0.0.2", "10.0.0.3:9421"]);
        assert!(!line("http://a", "abc", Some("sha256//AbC="), &servers).contains("pinnedpubkey"));
        let line = line("https://[::1]:8420/", "abc", None, &servers[..2]);
        assert!(line.starts_with("sudo sh -c 'url=https://[::1]:8420/install; "), "{line}");
        assert!(line.ends_with("' sh --server 10.0.0.1,10.0.0.2"), "{line}");
    }

    #[test]
    fn no_host_header_reaches_a_shell_as_anything_but_an_address() {
        assert!(
            is_shell_safe("https://mon-1.lan:8420/") && is_shell_safe("http://[fd00::1]:8420/x/")
        );
        for bad in ["http://a'b/", "http://a;b/", "http://$(x)/", "http://a b/", "http://a\nb/"] {
            assert!(!is_shell_safe(bad), "{bad}");
        }
    }
}
