//! Prometheus rule files.

use super::verdicts;
use serde_json::json;
use watchkeep_admission::{Request, plan, rules};
use watchkeep_model::{Kind, fixture};

fn ours(text: &str) -> Vec<String> {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "corpus", json!({}));
    let parsed = rules::import(text, "corpus", &state);
    let planned = plan(&state, &Request { puts: parsed.puts, ..Request::default() });
    parsed.errors.iter().chain(&planned.errors).map(ToString::to_string).collect()
}

#[test]
fn our_verdict_on_rule_files_is_promtools_but_for_the_table() {
    verdicts::compare("rules", 200, ours);
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn the_folders_of_rule_files_say_what_promtool_says() {
    verdicts::assert_folders_match_tool("rules", "promtool", &["check", "rules", "--lint=none"]);
}
