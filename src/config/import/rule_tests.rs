//! A test file of promtool → a `rule-test` of the groups that its rule files became.

use super::{
    FileKind, ImportOptions,
    form::{Form, get},
    names,
    prometheus::{list, plain, text},
    report::FileRead,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// `files` has the files that were read before, by their position in the upload.
pub(super) fn read(
    name: &str,
    document: &Raw,
    files: &BTreeMap<usize, FileRead>,
    options: &ImportOptions,
    state: &DeclaredState,
) -> FileRead {
    let mut file = FileRead::new(name, FileKind::Rules, "");
    let mut groups = BTreeSet::new();
    for entry in list(document, "rule_files") {
        let pattern = text(entry).unwrap_or_default();
        let named = options.upload.named_by(&pattern, Form::Rules);
        let puts = named.iter().filter_map(|at| files.get(at)).flat_map(|file| &file.puts);
        let found: Vec<_> = puts.map(|put| put.declared.name.clone()).collect();
        if found.is_empty() {
            let message = format!("it tests {pattern}, whose rules are not part of this import");
            file.problem(entry.place.0, Code::MissingReference, message);
            return file;
        }
        groups.extend(found);
    }
    if let Some(order) = list(document, "group_eval_order").first() {
        let message = "group_eval_order is left out: the test evaluates groups by name";
        file.note(order.place.0, message);
    }
    let tests: Vec<Value> = list(document, "tests").iter().map(plain).collect();
    let mut spec = json!({"rule_groups": groups, "tests": tests});
    if let Some(interval) = get(document, "evaluation_interval") {
        spec["evaluation_interval"] = interval.into();
    }
    let stem = name.rsplit('/').next().unwrap_or_default().split('.').next().unwrap_or_default();
    let is_free = |text: &str| {
        let stored = state.get(Kind::RuleTest, text);
        stored.is_none_or(|stored| stored.spec["rule_groups"] == spec["rule_groups"])
    };
    let name = names::free(&[names::slug(stem), "rule-test".to_owned()], is_free);
    file.declare(Kind::RuleTest, name, spec, document.place);
    file
}
