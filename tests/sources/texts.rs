//! What the build cannot see in `assets/texts`: keys that nothing uses, and English in place of Chinese.

use regex::Regex;
use std::{collections::BTreeSet, fs};
use watchkeep_base::testing::repository_path;

#[test]
fn every_text_is_used_and_translated() {
    let mut sources = String::new();
    super::codes::read(&repository_path("src"), &mut sources);
    let call = Regex::new(r"(?-u)\bt!\(\s*[\w.:]+,\s*(\w+\.\w+)").unwrap();
    let used: BTreeSet<String> = call.captures_iter(&sources).map(|it| it[1].to_owned()).collect();
    let chinese = Regex::new(r"(?m)^(\w+)\.zh = (.*)").unwrap();
    let placeholder = Regex::new(r"\{\w+\}").unwrap();
    let mut keys = BTreeSet::new();
    for file in fs::read_dir(repository_path("assets/texts")).unwrap().map(Result::unwrap) {
        let name = file.file_name().into_string().unwrap();
        let Some(area) = name.strip_suffix(".toml").filter(|it| *it != "codes") else { continue };
        for entry in chinese.captures_iter(&fs::read_to_string(file.path()).unwrap()) {
            let key = format!("{area}.{}", &entry[1]);
            let words = placeholder.replace_all(&entry[2], "");
            let is_english = words.is_ascii() && words.contains(char::is_alphabetic);
            assert!(!is_english, "{key} is not translated");
            keys.insert(key);
        }
    }
    let unused: Vec<_> = keys.symmetric_difference(&used).collect();
    assert!(unused.is_empty(), "{unused:?}");
}
