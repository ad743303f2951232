//! The stages of `notify` import each other only in the direction in which alerts flow.

use std::{fs, path::Path};

/// First to last. `start` and the root put them together.
const STAGES: [&str; 12] = [
    "intake",
    "heartbeat",
    "local",
    "episodes",
    "sending",
    "content",
    "audience",
    "metrics",
    "receipt",
    "secret",
    "record",
    "cluster",
];

/// The first segments of all paths that begin with `crate::`, outside of tests.
fn imports(path: &Path) -> Vec<String> {
    if path.to_string_lossy().contains("tests") {
        return Vec::new();
    }
    if path.is_dir() {
        return fs::read_dir(path).unwrap().flat_map(|it| imports(&it.unwrap().path())).collect();
    }
    let text = fs::read_to_string(path).unwrap_or_default();
    let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let code: Vec<&str> =
        code.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    code.join("").split("crate::").skip(1).flat_map(first_segments).collect()
}

/// Of `a::b;` that is `a`, and of `{a::{b, c}, d};` it is `a` and `d`.
fn first_segments(rest: &str) -> Vec<String> {
    let word = |text: &str| {
        text.trim_start().chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
    };
    if !rest.starts_with('{') {
        return vec![word(rest)];
    }
    let mut depth = 0;
    let mut segments = Vec::new();
    for (at, c) in rest.char_indices() {
        depth += i32::from(c == '{') - i32::from(c == '}');
        match (depth, c) {
            (0, _) => break,
            (1, '{' | ',') => segments.push(word(&rest[at + 1..])),
            _ => {}
        }
    }
    segments
}

#[test]
fn no_stage_of_the_notifier_imports_an_earlier_one() {
    let mut n_imports = 0;
    let mut wrong = Vec::new();
    for (position, stage) in STAGES.iter().enumerate() {
        let folder = watchkeep_base::testing::repository_path("src/alerting/notify").join(stage);
        let imports = [imports(&folder), imports(&folder.with_extension("rs"))].concat();
        n_imports += imports.len();
        let earlier = imports.into_iter().filter(|it| STAGES[..position].contains(&it.as_str()));
        wrong.extend(earlier.map(|it| format!("{stage} imports {it}")));
    }
    assert!(n_imports > 100 && wrong.is_empty(), "of {n_imports}: {wrong:?}");
}
