//! Regions: their addresses, and the series that are copied from them.

use super::{Code, Findings, duration, notification::check_url};
use promql_parser::parser::Expr;
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{promql, spec::Region};

/// One address per node is enough.
const MAX_SERVERS: usize = 16;
/// All selectors go into one URL.
const MAX_SELECTORS: usize = 50;

pub(super) fn check(it: &Region, findings: &mut Findings) {
    if it.servers.is_empty() {
        let message = "needs the address of at least one node there: https://mon1.example:8420";
        findings.spec("servers", Code::BadValue, message);
    }
    if it.servers.len() > MAX_SERVERS {
        findings.spec("servers", Code::BadValue, format!("at most {MAX_SERVERS} addresses"));
    }
    let mut known = BTreeSet::new();
    for (position, server) in it.servers.iter().enumerate() {
        findings.check(format_args!("servers/{position}"), Code::Url, address(server));
        if !known.insert(server.trim_end_matches('/')) {
            findings.spec(format_args!("servers/{position}"), Code::BadValue, "is there twice");
        }
    }
    if it.federate.len() > MAX_SELECTORS {
        findings.spec("federate", Code::BadValue, format!("at most {MAX_SELECTORS} selectors"));
    }
    for (position, text) in it.federate.iter().enumerate() {
        findings.check(format_args!("federate/{position}"), Code::PromQl, selector(text));
    }
    duration::check(findings, "interval", it.interval.as_deref(), Duration::from_secs(1));
}

fn address(text: &str) -> Result<(), String> {
    check_url(text).map_err(|error| error.to_string())?;
    match text.split_once(['?', '#']) {
        Some((address, _)) => Err(format!("write {address}: nothing may follow it")),
        None => Ok(()),
    }
}

fn selector(text: &str) -> Result<(), String> {
    match promql::read(text).map_err(|fault| fault.to_string())? {
        Expr::VectorSelector(it) if it.offset.is_none() && it.at.is_none() => Ok(()),
        _ => Err(r#"must select series and nothing else: {__name__=~"region:.+"}"#.to_owned()),
    }
}
