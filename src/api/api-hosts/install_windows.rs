//! How a Windows machine gets `windows_exporter`: the line to run there, its script, and the installer. As for hosts,
//! script and installer hold no secret. The script registers the machine through the pack's form, with an API token.

use super::install::download;
use axum::{
    http::header,
    response::{IntoResponse as _, Response},
};
use watchkeep_access::Policy;
use watchkeep_model::cluster::DeclaredState;
use watchkeep_web::{
    deps::{Deps, Program},
    error::Problem,
    extract::ScopedDeps,
    router::GuardedRouter,
    routes,
};

const SCRIPT: &str = include_str!("../../../conf/install-windows.ps1");

/// PowerShell 5.1 has no switch for certificates, and 7 runs the callback on a thread that cannot run script blocks.
const PIN_CLASS: &str = "public class WatchkeepPin{public static void Set(System.Net.HttpWebRequest r,string p){\
    r.ServerCertificateValidationCallback=(s,c,h,e)=>System.Convert.ToBase64String(\
    System.Security.Cryptography.SHA256.Create().ComputeHash(c.GetRawCertData()))==p;}}";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(windows_script)).add(Policy::Open, routes!(windows_installer))
}

/// The command line that installs it. Arguments appended to the line are passed to the script.
pub(super) fn line(url: &str, pin: Option<&str>, state: &DeclaredState) -> String {
    let members = state.members.values().filter(|member| !member.gone);
    let nodes: Vec<String> = members.map(|member| format!("'{}'", member.address)).collect();
    let url = url.trim_end_matches('/');
    let pin = pin.unwrap_or_default();
    let nodes = nodes.join(",");
    format!(
        "& {{$ErrorActionPreference='Stop';$u='{url}';$p='{pin}';Add-Type '{PIN_CLASS}';\
         [Net.ServicePointManager]::SecurityProtocol='Tls12';$r=[Net.WebRequest]::Create(\"$u/install/windows\");\
         $r.Proxy=$null;[WatchkeepPin]::Set($r,$p);\
         & ([scriptblock]::Create([IO.StreamReader]::new($r.GetResponse().GetResponseStream()).ReadToEnd())) \
         -Server $u -Pin $p @args}} -Nodes {nodes}"
    )
}

async fn installer(deps: &Deps) -> Result<Option<(Program, String)>, Problem> {
    let installer = deps.installer.for_windows().await;
    installer
        .map_err(|error| Problem::internal(format!("windows_exporter cannot be read: {error}")))
}

/// The script that installs `windows_exporter` and registers the machine; the portal shows the line that runs it.
#[utoipa::path(get, path = "/install/windows", tag = "hosts",
    responses((status = 200, description = "For PowerShell", body = String, content_type = "text/plain")))]
async fn windows_script(ScopedDeps(deps): ScopedDeps) -> Result<Response, Problem> {
    // A missing installer is reported by the script, since the command line would show only an HTTP status.
    let installer = installer(&deps).await?.map(|(program, version)| (program.sha256, version));
    let (sha256, version) = installer.unwrap_or_default();
    let script = SCRIPT.replace("@SHA256@", &sha256).replace("@VERSION@", &version);
    Ok(([(header::CACHE_CONTROL, "no-store")], script).into_response())
}

/// The installer of `windows_exporter`, from the cluster's bundles.
#[utoipa::path(get, path = "/install/windows_exporter.msi", tag = "hosts",
    responses((status = 200, description = "For x86-64", content_type = "application/octet-stream")))]
async fn windows_installer(ScopedDeps(deps): ScopedDeps) -> Result<Response, Problem> {
    let (program, _) =
        installer(&deps).await?.ok_or_else(|| Problem::missing("windows_exporter"))?;
    Ok(download(program))
}
