//! Compares the rules of each rule file with those of the groups that it became. promtool says whether the file was
//! in effect at all, and how many rules it has.

use super::{Program, Section, ToolError, Tools, tools::CONCURRENCY};
use crate::{
    FileRead,
    form::{get, list, pairs, text},
    rule_meaning::RuleContext,
};
use futures_util::{StreamExt as _, stream};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use watchkeep_admission::{
    document::raw::{self, Raw},
    rules::confinement::confine_expressions,
};
use watchkeep_model::{Kind, Name, cluster::DeclaredState, duration::duration_ms};

/// Rule files of one import; each takes a run of promtool.
const MAX_FILES: usize = 200;

/// A rule file that a `prometheus.yml` names.
#[derive(Clone)]
pub(crate) struct RuleBaseline {
    pub(crate) text: String,
    /// The objects that its groups became, by their place in the text.
    pub(crate) names: Vec<((u32, u32), Name)>,
    pub(crate) context: RuleContext,
}

pub(super) async fn compare(
    files: &[FileRead],
    after: &DeclaredState,
    tools: &Tools<'_>,
    intended: &mut BTreeSet<String>,
) -> Section {
    let mut section = Section::default();
    let mut compared = Vec::new();
    let mut counts = Vec::new();
    let files = files.iter().enumerate();
    for (at, file, baseline) in
        files.flat_map(|(at, file)| file.baseline.rule_files.iter().map(move |it| (at, file, it)))
    {
        if compared.len() == MAX_FILES {
            section
                .not_compared
                .push(format!("{}: this import has too many rule files", file.file));
            continue;
        }
        compared.push((at, file, baseline));
        counts.push(count(&baseline.text, tools));
    }
    let counts: Vec<_> = stream::iter(counts).buffered(CONCURRENCY).collect().await;
    for ((at, file, baseline), count) in compared.into_iter().zip(counts) {
        let part = match count {
            Ok(total) => compare_file(baseline, total, after, intended),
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
    RuleBaseline { text, names, context }: &RuleBaseline,
    total: usize,
    after: &DeclaredState,
    intended: &mut BTreeSet<String>,
) -> Section {
    let mut section = Section { total, ..Section::default() };
    let mut n_changed = 0;
    let documents = raw::parse(text).unwrap_or_default();
    for group in documents.first().map_or(&[][..], |it| list(it, "groups")) {
        let name = names.iter().find(|(place, _)| *place == group.place);
        let stored = name.and_then(|(_, name)| after.get(Kind::RuleGroup, name.as_str()));
        let rules = list(group, "rules");
        let Some(stored) = stored else {
            let name = get(group, "name").unwrap_or_default();
            let message = format!("group {name}: its {} rules will not be evaluated", rules.len());
            section.differs(group.place.0, message);
            continue;
        };
        let project = stored.spec["project"].as_str().unwrap_or_default();
        let mut expected = Map::from_iter([
            ("project".to_owned(), json!(project)),
            ("rules".to_owned(), rules.iter().map(texts).collect()),
        ]);
        let changes = context.apply(&mut expected, project);
        let mut expected = Value::Object(expected);
        confine_expressions(&mut expected);
        let matcher = context
            .set_up
            .matcher()
            .map_or_else(|| format!("project={project:?}"), |it| it.to_string());
        intended.insert(format!(
            "rules read only series with {matcher}, and alerts get the labels project and cluster"
        ));
        for (at, (rule, (name, changes))) in rules.iter().zip(changes).enumerate() {
            let old = &expected["rules"][at];
            let new = &stored.spec["rules"][at];
            let fields = [old, new].into_iter().filter_map(Value::as_object).flat_map(Map::keys);
            match fields.into_iter().find(|key| !is_same(key, &old[*key], &new[*key])) {
                // Notes name the rules of these two kinds.
                None if new["disabled"] == true => section.total = section.total.saturating_sub(1),
                None if changes.iter().any(|it| !it.keeps_meaning()) => n_changed += 1,
                None => section.same += 1,
                Some(key) => {
                    let message = format!(
                        "rule {name}: `{key}` will be {} instead of {}",
                        new[key], old[key]
                    );
                    section.differs(rule.place.0, message);
                }
            }
        }
    }
    let total = section.total;
    if section.same + n_changed != total && section.differences.is_empty() {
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
        "disabled" => (old == true) == (new == true),
        _ => text(old) == text(new),
    }
}
