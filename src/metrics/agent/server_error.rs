//! Finds an exporter's own words for why it cannot read its server. They are shown to all who see its monitor.

use super::{
    exporter,
    programs::{Instance, Instances},
    redact,
};
use axum::body::{Body, to_bytes};
use futures_util::future::join_all;
use http::{Request, StatusCode};
use regex::Regex;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::LazyLock,
    time::Duration,
};
use tokio::{task::spawn_blocking, time::timeout};
use watchkeep_model::{
    duration::LONGEST_SCRAPE_INTERVAL,
    host::{ExporterReport, LOG_LINES},
};
use watchkeep_peer::local_http::LocalTarget;
use watchkeep_supervise as supervise;

const MAX_CHARS: usize = 200;
const MAX_METRICS_BYTES: usize = 32 << 20;
/// All that `redis_exporter` logs. The cause is a label of [`REDIS_ERROR`].
const REDIS_FAILS: &str = "Couldn't connect to redis instance";
const REDIS_ERROR: &str = "redis_exporter_last_scrape_error{";
const REDIS_TIMEOUT: Duration = Duration::from_secs(2);
pub(super) const TIMED_OUT: &str = "timed out: the server does not respond";
/// What an exporter gets after an error that has closed its connection.
const CONSEQUENCE: &str = "use of closed network connection";

/// `late` are those that wait for their server. Their logs have only the errors of earlier scrapes.
pub(super) async fn add(
    reports: &mut BTreeMap<String, ExporterReport>,
    instances: &Instances,
    late: &BTreeSet<String>,
) {
    let errors = join_all(instances.values().map(of).collect::<Vec<_>>()).await;
    for (name, error) in instances.keys().zip(errors) {
        if let Some(report) = reports.get_mut(name) {
            report.server_error =
                if late.contains(name) { Some(TIMED_OUT.to_owned()) } else { error };
        }
    }
}

pub(super) async fn of(instance: &Instance) -> Option<String> {
    // Only a declared exporter has a server.
    let log = instance.process.starts_with("exporter-").then(|| instance.log.clone())?;
    let mut error = in_log(&spawn_blocking(move || recent_lines(&log)).await.ok()??)?;
    if error.starts_with(REDIS_FAILS) {
        error = redis_cause(instance.port?).await.unwrap_or_else(|| REDIS_FAILS.to_owned());
    }
    shown(&error, instance)
}

/// Its first line without secrets, also without the login and the parameters of an address.
pub(super) fn shown(error: &str, instance: &Instance) -> Option<String> {
    static LOGIN: LazyLock<Option<Regex>> =
        LazyLock::new(|| Regex::new(r#"(://)\S*@|((?i-u:password)=).*|\?[^\s"=]+=[^\s"]*"#).ok());
    let error = redact::scrub(error, &instance.secrets);
    let line = LOGIN.as_ref()?.replace_all(error.lines().next()?, "$1$2");
    Some(line.chars().filter(|c| !c.is_control()).take(MAX_CHARS).collect())
}

/// Reduces the supervisor's report of an exit to the last line of the log, which has the cause.
pub(super) fn exit_cause(error: &str, instance: &Instance) -> String {
    // Before it is cut, since a secret may have several lines.
    let error = redact::scrub(error, &instance.secrets);
    let Some((exit, log)) = error.split_once("; its last words: ") else { return error };
    let last = log.lines().next_back().unwrap_or_default();
    format!("{exit}: {}", message(last).as_deref().unwrap_or(last))
}

/// `None` if the last scrape cannot have written any of them. Blocking.
fn recent_lines(log: &Path) -> Option<Vec<String>> {
    let age = log.metadata().ok()?.modified().ok()?.elapsed().unwrap_or_default();
    (age <= LONGEST_SCRAPE_INTERVAL).then(|| supervise::tail(log, LOG_LINES).ok())?
}

/// The shortest error of the last scrape, since the longer ones wrap it. An error that repeats is of an earlier scrape,
/// and what precedes a start's lines is of an earlier process.
fn in_log(lines: &[String]) -> Option<String> {
    let mut errors: Vec<String> = Vec::new();
    let is_info =
        |line: &str| field(line, "level").is_some_and(|it| it.eq_ignore_ascii_case("info"));
    for error in lines.iter().rev().take_while(|it| !is_info(it)).filter_map(|it| in_line(it)) {
        if errors.contains(&error) {
            break;
        }
        errors.push(error);
    }
    errors.into_iter().min_by_key(|it| (it.contains(CONSEQUENCE), it.len(), it.clone()))
}

/// Reads logfmt, and klog's `E0102 15:04:05.000000 1 file.go:9] text`.
fn in_line(line: &str) -> Option<String> {
    let Some(level) = field(line, "level") else {
        let rest = line.strip_prefix(['E', 'F'])?;
        let (_, text) = rest.strip_prefix(['0', '1'])?.split_once("] ")?;
        return Some(text.to_owned());
    };
    let is_error = ["error", "fatal"].iter().any(|it| level.eq_ignore_ascii_case(it));
    message(line).filter(|_| is_error)
}

fn message(line: &str) -> Option<String> {
    ["err", "error", "msg"].iter().find_map(|name| field(line, name))
}

fn field(line: &str, name: &str) -> Option<String> {
    let key = format!("{name}=");
    let value = line.strip_prefix(&key).or_else(|| Some(line.split_once(&format!(" {key}"))?.1))?;
    if value.starts_with('"') {
        return serde_json::Deserializer::from_str(value).into_iter::<String>().next()?.ok();
    }
    value.split(' ').next().map(str::to_owned)
}

async fn redis_cause(port: u16) -> Option<String> {
    let Ok(scraped) = timeout(REDIS_TIMEOUT, scrape(port, "/metrics")).await else {
        return Some(TIMED_OUT.to_owned());
    };
    let (_, metrics) = scraped.ok()?;
    let cause = field(metrics.lines().find_map(|line| line.strip_prefix(REDIS_ERROR))?, "err")?;
    // For a URL, it has only the error of a second attempt, which takes the scheme for a network.
    (!cause.is_empty() && !cause.contains("unknown network")).then_some(cause)
}

pub(super) async fn scrape(port: u16, path: &str) -> anyhow::Result<(StatusCode, String)> {
    let address = exporter::address(port);
    let prefix = path.to_owned();
    let target = LocalTarget { address, prefix, authorization: None, knows_callers: false };
    let (parts, body) = target.send(Request::new(Body::empty())).await?.into_parts();
    let body = to_bytes(body, MAX_METRICS_BYTES).await?;
    Ok((parts.status, String::from_utf8_lossy(&body).into_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DENIED: &str = r#"time=1 level=ERROR source=exporter.go:154 msg="Error opening connection to database" err="Error 1130: Host '192.0.2.1' is not allowed to connect to this MariaDB server""#;
    const NGINX: &str = r#"time=1 level=ERROR source=nginx.go:57 msg="error getting stats" error="expected 200 response, got 401""#;

    fn error(lines: &[&str]) -> Option<String> {
        let lines: Vec<String> = lines.iter().map(|it| (*it).to_owned()).collect();
        shown(&in_log(&lines)?, &Instance::default())
    }

    #[test]
    fn the_cause_is_read_from_each_format_without_a_login() {
        for (line, expected) in [
            (r#"level=ERROR err="Get \"http://a/s?auto&key=k\": EOF""#, r#"Get "http://a/s": EOF"#),
            (NGINX, "expected 200 response, got 401"),
            (r#"time="1" level=error msg="Redis INFO err: NOAUTH""#, "Redis INFO err: NOAUTH"),
            (r#"level=ERROR err="status 401: <html>\n<head>""#, "status 401: <html>"),
            (
                r#"level=ERROR err="parse \"postgresql://e:a%20b@db:x/\"""#,
                r#"parse "postgresql://db:x/""#,
            ),
            (
                r#"level=ERROR err="malformed dsn password='a b' port='1'""#,
                "malformed dsn password=",
            ),
            ("F0102 15:04:05.000000 7 kafka_exporter.go:9] no broker", "no broker"),
        ] {
            assert_eq!(error(&[line]).as_deref(), Some(expected));
        }
    }

    #[test]
    fn errors_of_earlier_scrapes_and_processes_are_ignored() {
        assert!(error(&[NGINX, DENIED, DENIED]).unwrap().starts_with("Error 1130: Host"));
        assert_eq!(error(&[NGINX, DENIED]), error(&[DENIED, NGINX]));
        assert_eq!(error(&[DENIED, "level=INFO msg=Listening", "level=WARN err=old"]), None);
    }

    #[test]
    fn the_reason_for_which_a_server_has_closed_the_connection_is_preferred() {
        let denied = r#"level=error msg="Couldn't set client name, err: DENIED Redis is running in protected mode because""#;
        let closed = format!(r#"level=error msg="Redis INFO err: {CONSEQUENCE}""#);
        assert!(error(&[denied, &closed]).unwrap().contains("protected mode"));
    }

    #[test]
    fn an_exit_is_explained_by_the_end_of_the_log() {
        let exit = "exited with code 1; its last words: level=INFO msg=Starting\n\
            level=INFO msg=\"Error parsing host config\" err=\"missing port\"";
        assert_eq!(exit_cause(exit, &Instance::default()), "exited with code 1: missing port");
    }
}
