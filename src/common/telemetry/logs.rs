//! Log set-up: `tracing` to standard error and the node's own copy, once per process.

use super::{log_file::Log, names::Named};
use tracing_subscriber::{EnvFilter, fmt, layer::SubscriberExt as _, util::SubscriberInitExt as _};

/// Hides Raft's warnings unless the filter names a target. It warns of every lost heartbeat, hundreds of
/// times a minute for one machine that is off; the node logs an absent member once instead.
const RAFT: &str = "openraft=error";

/// A part as users name it, and a further crate that belongs to it. A crate name also matches as a prefix.
const EXTRA_CRATES: [(&str, &str); 12] = [
    ("web", "api"),
    ("web::api", "api"),
    ("notify", "channel"),
    ("notify", "egress"),
    ("notify::channel", "channel"),
    ("admission", "import"),
    ("health", "replica"),
    ("health", "report"),
    ("app", "provision"),
    ("app", "preflight"),
    ("app", "membership::status"),
    ("history", "tsdb"),
];

/// Starts logging. `filter` is a level or a `tracing` filter; a bad one falls back to `info` and
/// says so. A second call in one process (tests) changes nothing.
pub fn start(filter: &str, json: bool) {
    let (parsed, bad) = match directives(filter).parse::<EnvFilter>() {
        Ok(parsed) => (parsed, None),
        Err(error) => (EnvFilter::new("info"), Some(error)),
    };
    let registry = tracing_subscriber::registry().with(parsed);
    let stderr = fmt::layer().with_writer(|| Named(Log)).with_ansi(false);
    let started = if json {
        registry.with(stderr.json().flatten_event(true)).try_init()
    } else {
        registry.with(stderr.with_target(false)).try_init()
    };
    if started.is_ok()
        && let Some(error) = bad
    {
        tracing::warn!(filter, %error, "log filter is not valid, using `info`");
    }
}

/// Users name a part as `watchkeep::store`, and its events come from the crate `watchkeep_store`.
fn directives(filter: &str) -> String {
    let mut all = Vec::new();
    for directive in filter.split(',') {
        let Some(path) = directive.trim().strip_prefix("watchkeep::") else {
            all.push(directive.to_owned());
            continue;
        };
        all.push(format!("watchkeep_{path}"));
        let (part, level) = path.split_at(path.find(['=', '[']).unwrap_or(path.len()));
        let others = EXTRA_CRATES.iter().filter(|(of, _)| *of == part);
        all.extend(others.map(|(_, name)| format!("watchkeep_{name}{level}")));
    }
    if !filter.contains('=') {
        all.push(RAFT.to_owned());
    }
    all.join(",")
}

#[cfg(test)]
mod tests {
    use super::*;
    use tracing::{Level, enabled, subscriber::with_default};

    #[test]
    fn a_filter_names_parts_as_the_conf_file_documents() {
        let filter = directives("info,watchkeep::store=debug,watchkeep::web=trace");
        let subscriber = tracing_subscriber::registry().with(EnvFilter::new(filter));
        with_default(subscriber, || {
            assert!(enabled!(target: "watchkeep_store::apply", Level::DEBUG));
            assert!(enabled!(target: "watchkeep_api_alerts::silences", Level::TRACE));
            assert!(enabled!(target: "watchkeep_peer", Level::INFO));
            assert!(!enabled!(target: "watchkeep_peer", Level::DEBUG));
        });
    }
}
