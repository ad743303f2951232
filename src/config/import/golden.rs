//! Golden test of the real-world files in `tests/data/import`. `expected.txt` there has the result for each.

use super::tests::{import_one, shop};
use std::fmt::Write as _;
use watchkeep_admission::{Put, Request, plan};
use watchkeep_model::{Kind, spec::Target};

#[test]
fn files_as_people_post_them() {
    let folder = watchkeep_base::testing::repository_path("tests/data/import");
    let expected = folder.join("expected.txt");
    let entries = std::fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path());
    let mut files: Vec<_> = entries.filter(|path| *path != expected).collect();
    files.sort();
    let state = shop();
    let mut text = String::new();
    for path in files {
        let name = path.file_name().unwrap().to_str().unwrap();
        let file = import_one(name, &std::fs::read(&path).unwrap(), &state);
        let kind = serde_json::to_value(file.kind).unwrap();
        writeln!(text, "{name}: {}, {}", kind.as_str().unwrap(), file.encoding).unwrap();
        for put in &file.puts {
            writeln!(text, "  {}{}", put.key(), summary(put)).unwrap();
        }
        for (word, findings) in [("problem", &file.problems), ("note", &file.notes)] {
            for it in findings {
                writeln!(text, "  {word} {}: {}", it.line.unwrap_or(0), it.message).unwrap();
            }
        }
        // The result must pass admission.
        let planned = plan(&state, &Request { puts: file.puts, ..Request::default() });
        assert_eq!(planned.errors, [], "{name}");
    }
    if std::env::var_os("BLESS").is_some() {
        watchkeep_base::atomic_file::write(&expected, text.as_bytes(), 0o644).unwrap();
    }
    let committed = std::fs::read_to_string(&expected).unwrap_or_default();
    assert!(committed == text, "expected.txt differs; bless with BLESS=1:\n{text}");
}

fn summary(put: &Put) -> String {
    if put.declared.kind != Kind::Target {
        return String::new();
    }
    let target: Target = serde_json::from_value(put.declared.spec.clone()).unwrap();
    let labels = target.labels.iter().map(|(name, value)| format!(" {name}={value}"));
    format!(" {} {}{}", target.job, target.targets.join(","), labels.collect::<String>())
}
