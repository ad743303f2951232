//! Compares the rules of each rule file with those of the groups that it became. promtool says whether the file was
//! in effect at all, and how many rules it has.

use super::{Program, Section, ToolError, Tools, tools::CONCURRENCY};
use crate::{
    FileRead,
    form::get,
    prometheus::{list, pairs, text},
};
use futures_util::{StreamExt as _, stream};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use watchkeep_admission::{
    document::raw::{self, Raw},
    rules::confinement::confine_expressions,
};
use watchkeep_model::{Kind, cluster::DeclaredState, duration::duration_ms};

/// Rule files of one import; each takes a run of promtool.
const MAX_FILES: usize = 200;

pub(super) async fn compare(
    files: &[FileRead],
    after: &DeclaredState,
    tools: &Tools<'_>,
    intended: &mut BTreeSet<String>,
) -> Section {
    let (mut section, mut compared, mut counts) = (Section::default(), Vec::new(), Vec::new());
    for (at, file) in files.iter().enumerate() {
        let Some(text) = &file.baseline.rule_file else { continue };
        if compared.len() == MAX_FILES {
            section
                .not_compared
                .push(format!("{}: this import has too many rule files", file.file));
            continue;
        }
        compared.push((at, file, text));
        counts.push(count(text, tools));
    }
    let counts: Vec<_> = stream::iter(counts).buffered(CONCURRENCY).collect().await;
    for ((at, file, text), count) in compared.into_iter().zip(counts) {
        let part = match count {
            Ok(total) => compare_file(file, text, total, after, intended),
            Err(why) => Section::not_compared(format!("{}: {why}", file.file)),
        };
        section.add(part, at);
    }
    section
}

async fn count(text: &str, tools: &Tools<'_>) -> Result<usize, ToolError> {
    const FILE: &str = "rules.yml";
    let args = ["check", "rules", "--lint=none", FILE];
    let output = tools.run(Program::Promtool, &args, &[(FILE, text)]).await?;
    let count =
        output.split_once("SUCCESS: ").and_then(|(_, it)| it.split(' ').next()?.parse().ok());
    count.ok_or_else(|| ToolError("promtool did not count its rules".to_owned()))
}

fn compare_file(
    file: &FileRead,
    text: &str,
    total: usize,
    after: &DeclaredState,
    intended: &mut BTreeSet<String>,
) -> Section {
    let mut section = Section { total, ..Section::default() };
    let documents = raw::parse(text).unwrap_or_default();
    for group in documents.first().map_or(&[][..], |it| list(it, "groups")) {
        let put = file.puts.iter().find(|put| put.places.at("") == Some(group.place));
        let stored = put.and_then(|put| after.get(Kind::RuleGroup, put.declared.name.as_str()));
        let rules = list(group, "rules");
        let Some(stored) = stored else {
            let name = get(group, "name").unwrap_or_default();
            let message = format!("group {name}: its {} rules will not be evaluated", rules.len());
            section.differs(group.place.0, message);
            continue;
        };
        let written: Vec<Value> = rules.iter().map(texts).collect();
        let mut expected = json!({"project": stored.spec["project"], "rules": written});
        confine_expressions(&mut expected);
        if expected["rules"] != json!(written) {
            let project = stored.spec["project"].as_str().unwrap_or_default();
            intended.insert(format!("rules get the matcher of project {project}"));
        }
        for (at, rule) in rules.iter().enumerate() {
            let (old, new) = (&expected["rules"][at], &stored.spec["rules"][at]);
            let fields = [old, new].into_iter().filter_map(Value::as_object).flat_map(Map::keys);
            match fields.into_iter().find(|key| !is_same(key, &old[*key], &new[*key])) {
                None => section.same += 1,
                Some(key) => {
                    let name =
                        get(rule, "alert").or_else(|| get(rule, "record")).unwrap_or_default();
                    let message = format!(
                        "rule {name}: `{key}` will be {} instead of {}",
                        new[key], old[key]
                    );
                    section.differs(rule.place.0, message);
                }
            }
        }
    }
    if section.same != total && section.differences.is_empty() {
        section
            .differs(0, format!("promtool finds {total} rules, and {} are imported", section.same));
    }
    section.same = section.same.min(total);
    section
}

/// A rule as Prometheus reads it: every value is a text.
fn texts(value: &Raw) -> Value {
    let fields = pairs(value).iter().map(|(key, value)| (key.clone(), texts(value)));
    match text(value) {
        Some(text) => text.into(),
        None => Value::Object(fields.filter(|(_, value)| *value != json!({})).collect()),
    }
}

fn is_same(field: &str, old: &Value, new: &Value) -> bool {
    let text = |value: &Value| value.as_str().unwrap_or_default().trim().to_owned();
    let filled = |map: &Value| {
        let mut map = map.as_object().cloned().unwrap_or_default();
        map.retain(|_, value| value != "");
        map
    };
    match field {
        "for" | "keep_firing_for" => {
            duration_ms(&text(old)).unwrap_or(0) == duration_ms(&text(new)).unwrap_or(0)
        }
        "labels" | "annotations" => filled(old) == filled(new),
        "disabled" => new != true,
        _ => text(old) == text(new),
    }
}
