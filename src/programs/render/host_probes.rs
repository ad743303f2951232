//! Websites and ports that a host checks: an exporter `blackbox_exporter` whose `asks` has a `job`.
//!
//! Such a check is an exporter and no target, at the cost of one process for each service. So it takes the right to run
//! programs on that host, and its password reaches the host like that of any exporter.

use super::{blackbox_exporter, website_checks};
use serde_json::{Value, json};
use watchkeep_base::redact::Secret;
use watchkeep_model::spec::RemoteTargets;

pub const PROGRAM: &str = "blackbox_exporter";
pub const PATH: &str = "/probe";
pub const CONFIG_FLAG: &str = "config.file";
pub const WEBSITE_JOB: &str = "blackbox-http";
pub const PORT_JOB: &str = "blackbox-tcp";
pub(super) const MODULE: &str = "watchkeep";

/// The exporter's configuration, with its password in it; `None` if its owner brings one.
///
/// # Errors
/// Those of `open`, which reads a secret by its name.
pub fn config<E>(
    remote: &RemoteTargets,
    open: impl Fn(&str) -> Result<Secret<String>, E>,
) -> Result<Option<String>, E> {
    let mut module = match remote.job.as_deref() {
        None => return Ok(None),
        Some(PORT_JOB) => blackbox_exporter::module("tcp_connect").unwrap_or_default(),
        Some(_) => website_checks::module(&remote.check.clone().unwrap_or_default()),
    };
    for (login, field) in [("/http/basic_auth", "password"), ("/http/authorization", "credentials")]
    {
        if let Some(Value::Object(login)) = module.pointer_mut(login)
            && let Some(Value::String(name)) = login.remove(&format!("{field}_secret"))
        {
            login.insert(field.to_owned(), open(&name)?.expose().as_str().into());
        }
    }
    Ok(Some(json!({"modules": {MODULE: module}}).to_string()))
}
