//! The output of a container, or of all containers of a Compose service, through the engine's API.
//!
//! Each read takes the lines of whole seconds that have passed, since Podman's timestamps have no fractions.

use super::{MAX_LINE_BYTES, Matches, Tail};
use crate::{
    checks::{
        Outcome,
        containers::engine::{Engine, Listing, describe},
        definition::Log,
    },
    services::container::Container,
};
use std::{ops::Range, path::Path, time::Duration};
use watchkeep_base::clock::now_unix_ms;

/// Without a number of last lines, Docker parses the whole log for each request. The next is tried if one is too small.
const LINE_LIMITS: [usize; 3] = [1_000, 20_000, 300_000];

impl Tail {
    pub(in crate::checks) async fn read_container(
        &mut self,
        socket: &Path,
        name: &str,
        may_be_missing: bool,
        log: &Log,
        timeout: Duration,
    ) -> Result<Outcome, String> {
        // A line gets its time a moment before it is stored.
        let until = (now_unix_ms() / 1000).saturating_sub(1);
        let seconds = *self.read_until.get_or_insert(until)..until;
        let read = async {
            let (engine, listed) = Engine::connect(socket, timeout).await?;
            let mut matches = self.matches.clone();
            let ids = ids_of(name, &engine, listed).await?;
            if ids.is_empty() && !may_be_missing {
                return Err("there is no such container".to_owned());
            }
            for id in ids {
                matches = add_matches(&engine, &id, &seconds, log, &matches).await?;
            }
            (self.matches, self.read_until) = (matches, Some(until));
            Ok::<_, String>(())
        };
        let result = read.await.map_err(|reason| format!("the log of {name}: {reason}"));
        self.matches.outcome(log, result)
    }
}

async fn ids_of(name: &str, engine: &Engine, listed: Vec<Listing>) -> Result<Vec<String>, String> {
    let mut ids = Vec::new();
    for listing in listed {
        if listing.name() == name {
            ids.push(listing.id);
        } else if listing.claimed_service().is_some_and(|it| it.eq_ignore_ascii_case(name)) {
            let container = engine.inspect_as::<Container>(&listing.id).await?;
            if container.is_some_and(|it| it.is_named(&name.to_lowercase())) {
                ids.push(listing.id);
            }
        }
    }
    Ok(ids)
}

async fn add_matches(
    engine: &Engine,
    id: &str,
    seconds: &Range<u64>,
    log: &Log,
    before: &Matches,
) -> Result<Matches, String> {
    let mut matches = before.clone();
    for limit in LINE_LIMITS {
        let Some(mut response) = engine.logs(id, seconds.start, limit).await? else { break };
        let mut splitter = LineSplitter::default();
        let mut n_lines = 0;
        matches.clone_from(before);
        while let Some(chunk) = response.chunk().await.map_err(describe)? {
            splitter.push(&chunk, |line| {
                n_lines += 1;
                if let Some((_, text)) = split_time(line).filter(|(at, _)| seconds.contains(at)) {
                    matches.count(log, text);
                }
            });
        }
        if n_lines < limit {
            break;
        }
    }
    Ok(matches)
}

fn split_time(line: &[u8]) -> Option<(u64, &[u8])> {
    let space = line.iter().position(|byte| *byte == b' ')?;
    let time: jiff::Timestamp = std::str::from_utf8(&line[..space]).ok()?.parse().ok()?;
    Some((time.as_second().try_into().ok()?, &line[space + 1..]))
}

/// Each line is a frame with a header of eight bytes, unless the container has a terminal.
#[derive(Default)]
struct LineSplitter {
    line: Vec<u8>,
    left_in_frame: u32,
}

impl LineSplitter {
    fn push(&mut self, chunk: &[u8], mut each: impl FnMut(&[u8])) {
        for &byte in chunk {
            if self.line.len() < MAX_LINE_BYTES {
                self.line.push(byte);
            }
            // A header begins with the number of its stream, a line with its time.
            if self.left_in_frame == 0 && self.line[0] <= 3 {
                if let Some(Ok(length)) = self.line.get(4..).map(<[u8; 4]>::try_from) {
                    self.left_in_frame = u32::from_be_bytes(length);
                    self.line.clear();
                }
                continue;
            }
            if byte == b'\n' || self.left_in_frame == 1 {
                each(self.line.strip_suffix(b"\n").unwrap_or(&self.line));
                self.line.clear();
            }
            self.left_in_frame = self.left_in_frame.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{super::tests::fatal_lines, *};
    use axum::{Json, Router, http::Uri, routing::get};
    use serde_json::json;

    #[test]
    fn lines_are_split_with_and_without_frames() {
        let framed = b"\x01\0\0\0\0\0\0\x0a123456789\n\x02\0\0\0\0\0\0\x03two".as_slice();
        for stream in [framed, b"123456789\ntwo\n".as_slice()] {
            let mut splitter = LineSplitter::default();
            let mut lines = Vec::new();
            for chunk in stream.chunks(3) {
                splitter.push(chunk, |it| lines.push(String::from_utf8_lossy(it).into_owned()));
            }
            assert_eq!(lines, ["123456789", "two"]);
        }
    }

    #[tokio::test]
    async fn each_new_line_of_a_busy_service_counts_once() {
        let logs = async |uri: Uri| {
            let limit: usize = uri.query().unwrap().rsplit('=').next().unwrap().parse().unwrap();
            let mut lines = vec!["1970-01-01T00:00:09.999999999Z FATAL old\n"];
            lines.extend(std::iter::repeat_n("1970-01-01T01:00:10+01:00 FATAL new\n", 1500));
            lines[lines.len().saturating_sub(limit)..].concat()
        };
        let labels = json!({"com.docker.compose.project": "shop", "com.docker.compose.service": "web",
            "com.docker.compose.container-number": "1"});
        let list =
            json!([{"Id": "1", "Labels": labels}, {"Id": "2", "Labels": labels}, {"Id": "3"}]);
        let named = |name: &str| Json(json!({"Name": name, "Config": {"Labels": labels}}));
        let routes = Router::new()
            .route("/containers/json", get(Json(list)))
            .route("/containers/1/json", get(named("/shop-web-1")))
            .route("/containers/2/json", get(named("/same-image")))
            .route("/containers/1/logs", get(logs))
            .route("/containers/2/logs", get(logs));
        let dir = tempfile::tempdir().unwrap();
        let socket = dir.path().join("engine.sock");
        let log = fatal_lines();
        tokio::spawn(
            axum::serve(tokio::net::UnixListener::bind(&socket).unwrap(), routes).into_future(),
        );
        let mut tail = Tail { read_until: Some(10), ..Tail::default() };
        let timeout = Duration::from_mins(1);
        let missing = tail.read_container(&socket, "web", false, &log, timeout).await;
        assert_eq!(missing.unwrap_err(), "the log of web: there is no such container");
        for _ in 0..2 {
            tail.read_container(&socket, "shop-web", false, &log, timeout).await.unwrap();
            assert_eq!(tail.matches.total, 1500);
        }
        Tail::default().read_container(&socket, "web", true, &log, timeout).await.unwrap();
    }
}
