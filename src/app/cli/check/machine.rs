//! `watchkeep check --machine`.

use crate::{
    Common, Programs,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    up::UpArgs,
};
use serde_json::json;
use std::path::PathBuf;
use watchkeep_preflight::Finding;

pub(crate) fn findings(
    common: &Common,
    conf: Option<PathBuf>,
    cluster: &[String],
    programs: &Programs,
) -> Result<Vec<Finding>, Stop> {
    let conf = conf.or_else(|| std::env::var_os("WATCHKEEP_CONF").map(PathBuf::from));
    let flags = UpArgs { conf, data_dir: common.data_dir.clone(), ..UpArgs::default() };
    let others = if cluster.is_empty() { members(common) } else { cluster.to_vec() };
    (programs.preflight)(flags, &others)
}

/// The addresses of the cluster's members, if a node runs on this machine.
fn members(common: &Common) -> Vec<String> {
    let Some(client) = Client::of_node(&client::data_dir(common)) else { return Vec::new() };
    let Ok(status) = client::run(client.status()) else { return Vec::new() };
    status.nodes.into_iter().map(|node| node.address).collect()
}

pub(super) fn print(common: &Common, findings: &[Finding]) -> Outcome {
    let row = |finding: &Finding| {
        let result = if finding.is_good { "good" } else { "PROBLEM" };
        vec![finding.check.to_owned(), result.to_owned(), finding.message.clone()]
    };
    match common.output {
        Format::Json => output::json(&json!({ "findings": findings }))?,
        Format::Table => {
            let rows: Vec<_> = findings.iter().map(row).collect();
            output::line(&output::table(&["check", "result", "message"], &rows))?;
        }
    }
    Ok(if findings.iter().all(|finding| finding.is_good) { Exit::Done } else { Exit::Problems })
}
