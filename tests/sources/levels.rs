//! Everything new that the cluster stores must name a feature level. The current types are compared with what each
//! release knew, `tests/data/released/*/known.txt`.
//!
//! Whatever fails here would make a node of that release, in the same cluster, stop, skip a row or refuse an object.
//! To declare the level from which it may be written:
//!
//! - a kind, a key space: the number before its name;
//! - a field or a value of a spec: a line in `model::level::LATER`;
//! - a field or a value of a private row: `Level 4.` in the comment above it. Give a release's own level if its nodes
//!   can safely ignore the field; otherwise the code that writes it must check the level.

mod rows;

use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};
use watchkeep_admission::schema::schema;
use watchkeep_model::{
    Kind,
    level::{FEATURE_LEVEL, FIRST_RELEASE, LATER},
};
use watchkeep_store::command::Space;

/// The suffix of the line of a required field.
const REQUIRED: &str = " needed";

/// Everything that is stored, with its feature level if it names one.
type Known = BTreeMap<String, Option<u32>>;

fn current() -> Known {
    let mut known = Known::new();
    for kind in Kind::ALL {
        known.insert(format!("kind {kind}"), Some(kind.since_level()));
        for path in spec_paths(*kind) {
            let since = level_of(*kind, &path).unwrap_or_else(|| kind.since_level());
            let since = (since > FIRST_RELEASE).then_some(since);
            known.insert(format!("spec {kind} {path}"), since);
        }
    }
    for space in Space::ALL {
        let line = format!("space {} {space:?}", *space as u8);
        known.insert(line, Some(space.since_level()));
    }
    known.extend(rows::rows());
    known
}

fn level_of(kind: Kind, path: &str) -> Option<u32> {
    let path = path.trim_end_matches(REQUIRED);
    let covers = |all: &str| {
        // A path in `LATER` that names no variant applies to all variants.
        let is_of_all = path.starts_with('(') && !all.starts_with('(');
        let path = path.split_once(")/").filter(|_| is_of_all).map_or(path, |(_, of)| of);
        path.strip_prefix(all).is_some_and(|rest| matches!(rest.chars().next(), None | Some('/')))
    };
    // A variant may have gained a field after it was introduced.
    let all = LATER.iter().filter(|later| later.kind == kind && covers(later.path));
    all.map(|later| later.since).max()
}

/// Fields and values that a spec may have, as [`LATER`] writes them.
fn spec_paths(kind: Kind) -> BTreeSet<String> {
    let schema = schema(kind);
    let mut paths = BTreeSet::new();
    walk(&schema, &schema["properties"]["spec"], "", &mut Vec::new(), &mut paths);
    paths
}

fn walk<'a>(
    root: &'a Value,
    schema: &'a Value,
    at: &str,
    within: &mut Vec<&'a str>,
    paths: &mut BTreeSet<String>,
) {
    let join = |step: &str| if at.is_empty() { step.to_owned() } else { format!("{at}/{step}") };
    if let Some(name) = schema["$ref"].as_str() {
        let name = name.rsplit('/').next().unwrap();
        if !within.contains(&name) {
            within.push(name);
            walk(root, &root["$defs"][name], at, within, paths);
            within.pop();
        }
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        paths.insert(join(name));
        walk(root, field, &join(name), within, paths);
    }
    let required = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
    paths.extend(required.map(|name| format!("{}{REQUIRED}", join(name))));
    for inner in ["items", "additionalProperties"] {
        if schema[inner].is_object() {
            walk(root, &schema[inner], &join("*"), within, paths);
        }
    }
    let values = schema["enum"].as_array().into_iter().flatten().chain([&schema["const"]]);
    paths.extend(values.filter_map(Value::as_str).map(|value| join(&format!("={value}"))));
    for variant in
        ["allOf", "anyOf", "oneOf"].iter().filter_map(|of| schema[*of].as_array()).flatten()
    {
        let fields = variant["properties"].as_object().into_iter().flatten();
        let tag = fields.filter_map(|(name, field)| Some((name, field["const"].as_str()?))).next();
        match tag {
            Some((name, value)) => {
                let variant_at = join(&format!("({name}={value})"));
                paths.insert(variant_at.clone());
                walk(root, variant, &variant_at, within, paths);
            }
            None => walk(root, variant, at, within, paths),
        }
    }
}

/// Whether the line is of a field that was required, and is optional from a later level on.
fn may_be_absent(line: &str) -> bool {
    let field = line.strip_prefix("spec ").and_then(|line| line.strip_suffix(REQUIRED));
    let Some((kind, path)) = field.and_then(|field| field.split_once(' ')) else { return false };
    let (above, name) = path.rsplit_once('/').map_or(("", path), |(above, name)| (above, name));
    let absent = if above.is_empty() { format!("-{name}") } else { format!("{above}/-{name}") };
    LATER.iter().any(|later| later.kind.singular() == kind && later.path == absent)
}

/// Releases, and the highest feature level that each of them can read.
const RELEASES: &[(&str, u32)] = &[
    ("15dac02", FIRST_RELEASE),
    ("c4c2012", 3),
    ("2591dfb", 4),
    ("5aef0c9", 5),
    ("8f671f3", 6),
    ("b0dbd74", 7),
];

#[test]
fn whatever_came_after_a_release_names_its_feature_level() {
    let current = current();
    let mut wrong = Vec::new();
    for (release, level) in RELEASES {
        let path = format!("tests/data/released/{release}/known.txt");
        let path = watchkeep_base::testing::repository_path(&path);
        // `scripts/fix --bless` writes the list of a new release, and never changes an older one.
        if !path.exists() && std::env::var_os("BLESS").is_some() {
            let lines: String = current.keys().map(|what| format!("{what}\n")).collect();
            watchkeep_base::atomic_file::write(&path, lines.as_bytes(), 0o644).unwrap();
        }
        let known = fs::read_to_string(path).unwrap();
        let known: BTreeSet<&str> = known.lines().collect();
        let later = level + 1..=FEATURE_LEVEL;
        for (what, since) in &current {
            let is_row = what.starts_with("row ");
            let named =
                since.is_some_and(|since| later.contains(&since) || is_row && since == *level);
            if !known.contains(what.as_str()) && !named {
                wrong.push(format!("{what}: {release} does not know it, and it names no level"));
            }
            if known.contains(what.as_str()) && since.is_some_and(|since| since > *level) {
                wrong.push(format!("{what}: {release} knows it at level {level}"));
            }
        }
        let gone =
            known.iter().filter(|what| !current.contains_key(**what) && !may_be_absent(what));
        wrong.extend(gone.map(|what| format!("{what}: gone, but {release} may have stored it")));
    }
    assert!(
        wrong.is_empty(),
        "{}\nThe head of tests/sources/levels.rs says how to name a level.",
        wrong.join("\n")
    );
}
