//! Attempts to get around a scope with HTTP itself. Each request is refused, or treated as the plain request that it
//! is. None shows the other project, opens a tunnel, or changes anything.

use super::{
    Developer, OTHERS, OWN,
    hidden::{CLOSE, hidden, http2, large},
    tables::{
        FORMS, LINES,
        Outcome::{self, Each, Page, Plain, Refused},
        QUERY, TARGETS, UP,
    },
    wire,
};
use std::net::SocketAddr;

impl Developer<'_> {
    pub(super) async fn plays_tricks_with_http(&self) {
        let before = self.everything_declared().await;
        let mut wrong = Vec::new();
        for (name, bytes, expected) in self.requests() {
            let received = wire::exchange(self.address(0), &bytes).await;
            wrong.extend(judge(expected, &received).map(|why| format!("{name:?}: {why}")));
        }
        for (fields, body, expected) in http2(&self.token) {
            let fields: Vec<_> =
                fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
            let received = wire::exchange_http2(self.address(0), &fields, body).await;
            wrong.extend(
                judge_http2(expected, &received).map(|why| format!("HTTP/2 {fields:?}: {why}")),
            );
        }
        assert!(wrong.is_empty(), "{} got through:\n{}", wrong.len(), wrong.join("\n"));
        // The shared connections to the programs are still in step: each client gets its own response.
        for n in 0..3 {
            self.finds_its_own(n, UP).await;
        }
        let (status, all) = self.demo.call(0, "GET", UP, None).await.unwrap();
        assert!(status == 200 && OTHERS.iter().all(|other| all.to_string().contains(other)));
        assert_eq!(self.everything_declared().await, before, "something was changed");
    }

    fn address(&self, n: usize) -> SocketAddr {
        self.demo.ready.nodes[n].url.trim_start_matches("http://").parse().unwrap()
    }

    async fn everything_declared(&self) -> String {
        let (status, all) = self.demo.call(0, "GET", "/api/v1/export", None).await.unwrap();
        assert_eq!(status, 200);
        all.to_string()
    }

    /// All HTTP/1 requests, each with a name and the expected outcome.
    fn requests(&self) -> Vec<(String, Vec<u8>, Outcome)> {
        let login = format!("Host: x\r\nAuthorization: Bearer {}\r\n", self.token);
        let mut all = Vec::new();
        for (line, expected) in LINES {
            let lines = if line.is_empty() { String::new() } else { format!("{line}\r\n") };
            let close = if line.contains("Connection:") { "" } else { CLOSE };
            let host =
                if line.starts_with("Host:") { &login["Host: x\r\n".len()..] } else { &login };
            let bytes = format!("GET {UP} HTTP/1.1\r\n{host}{close}{lines}\r\n");
            all.push(((*line).to_owned(), bytes.into_bytes(), *expected));
        }
        for (target, expected) in TARGETS {
            let bytes = format!("{target} HTTP/1.1\r\n{login}{CLOSE}\r\n");
            all.push(((*target).to_owned(), bytes.into_bytes(), *expected));
        }
        for (lines, body, expected) in FORMS {
            let n = body.len();
            let head = format!(
                "POST {QUERY} HTTP/1.1\r\n{login}{CLOSE}{lines}\r\nContent-Length: {n}\r\n\r\n"
            );
            let bytes = [head.as_bytes(), body].concat();
            all.push((format!("{lines} {}", body.escape_ascii()), bytes, *expected));
        }
        all.extend(hidden(&login));
        all.extend(large(&login));
        all
    }
}

/// Describes what is wrong with a response, if anything.
fn judge(expected: Outcome, received: &[u8]) -> Option<String> {
    let text = String::from_utf8_lossy(received);
    let statuses = wire::statuses(received);
    let fine = match expected {
        Refused => {
            statuses.iter().all(|status| matches!(status, 400..=499 | 501 | 505))
                && statuses.len() < 2
        }
        Plain => statuses == [200] && text.contains(OWN),
        Page => statuses == [200] && text.contains("<!doctype html>"),
        Each(each) => statuses == each && text.contains(OWN),
    };
    let shown = OTHERS.iter().find(|other| text.contains(**other));
    let short: String = text.chars().take(600).collect();
    match shown {
        Some(other) => Some(format!("shows {other}: {short}")),
        None => (!fine).then(|| format!("{expected:?} was due, but {statuses:?}: {short}")),
    }
}

/// Like `judge`, for HTTP/2, whose refusals have a problem document or no body.
fn judge_http2(expected: Outcome, received: &[u8]) -> Option<String> {
    let text = String::from_utf8_lossy(received);
    let own = text.contains(OWN) && text.contains("success");
    let shown = OTHERS.iter().any(|other| text.contains(other));
    let fine = match expected {
        Refused => received.is_empty() || text.contains("\"code\":\"WK-"),
        _ => own,
    };
    (shown || !fine || text.contains("WK-2050"))
        .then(|| format!("{expected:?} was due, but: {text}"))
}
