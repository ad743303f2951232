//! Makes a readable excerpt from the end of a program's log. JSON lines are reduced to their message
//! and error, without times, source locations and stack traces. Pure.

use serde_json::{Map, Value};

/// The cause is at the end, after a start-up banner that can have dozens of lines.
const MAX_LINES: usize = 6;

/// The last lines of a log, up to `max_bytes`. If the last line alone is longer, its end.
pub(super) fn excerpt(log: &str, max_bytes: usize) -> String {
    let lines: Vec<String> = log.trim().lines().map(summarize).collect();
    let mut length = 0;
    let fits = lines.iter().rev().take(MAX_LINES).take_while(|line| {
        length += line.len() + 1;
        length <= max_bytes
    });
    match (fits.count(), lines.last()) {
        (0, Some(last)) => end(last, max_bytes).to_owned(),
        (n, _) => lines[lines.len() - n..].join("\n"),
    }
}

fn end(text: &str, max_bytes: usize) -> &str {
    let mut at = text.len().saturating_sub(max_bytes);
    while !text.is_char_boundary(at) {
        at += 1;
    }
    &text[at..]
}

/// A line's message and error. Only their first lines, because a stack trace may follow.
fn summarize(line: &str) -> String {
    let Ok(fields) = serde_json::from_str::<Map<String, Value>>(line) else {
        return line.to_owned();
    };
    let first_line = |names: [&str; 2]| {
        let text = names.iter().find_map(|name| fields.get(*name)?.as_str());
        text.and_then(|text| text.lines().next()).filter(|text| !text.is_empty())
    };
    match (first_line(["msg", "message"]), first_line(["err", "error"])) {
        (Some(what), Some(why)) => format!("{what}: {why}"),
        (Some(text), None) | (None, Some(text)) => text.to_owned(),
        (None, None) => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_lines_are_reduced_to_message_and_error() {
        let thanos = r#"{"caller":"http.go:71","level":"info","msg":"listening","ts":"2026-11-21T12:00:00Z"}
{"caller":"main.go:169","err":"listen tcp 127.0.0.1:10906: bind: address already in use\nserve HTTP\nmain.runStore\n\t/src/store.go:9","level":"error"}
{"time":"2026-11-21T12:00:00Z","level":"ERROR","msg":"cannot start","err":"no space"}
{"level":"error"}
Killed
"#;
        assert_eq!(
            excerpt(thanos, 1000),
            "listening\nlisten tcp 127.0.0.1:10906: bind: address already in use\n\
             cannot start: no space\n{\"level\":\"error\"}\nKilled"
        );
    }

    #[test]
    fn keeps_the_last_lines_or_the_end_of_a_long_one() {
        assert_eq!(excerpt("one\ntwo\nthree\n", 10), "two\nthree");
        assert_eq!(excerpt("one\nüüü\n", 3), "ü");
        assert_eq!(excerpt(&"x\n".repeat(50), 1000).lines().count(), MAX_LINES);
        assert_eq!(excerpt("\n", 10), "");
    }
}
