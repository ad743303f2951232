//! Test files outside the repository, in the folder `WATCHKEEP_TEST_CASES`. The expected results are
//! listed here; a file that is not listed only has to be read without a panic.

use super::{
    FileKind, ImportOptions, Source, read,
    tests::{import_one, options, plan_file, shop},
};
use std::path::{Path, PathBuf};
use watchkeep_admission::{Request, plan};
use watchkeep_model::{Kind, cluster::DeclaredState, spec::Target};

/// Targets as `address label=value`, one after the other.
const TARGETS: [(&str, &[&str]); 16] = [
    ("02-space-port.txt", &["10.0.0.5:9100", "10.0.0.6:9100"]),
    ("04-one-line-list.txt", &["10.0.0.5:9100", "10.0.0.6:9100", "10.0.0.7:9100"]),
    ("08-file-sd.json", &["10.0.0.5:9100,10.0.0.6:9100 rack=a1"]),
    ("09-url.txt", &["10.0.0.5:9100"]),
    ("14-ipv6-csv.csv", &["[2001:db8::11]:9100 rack=a1", "10.0.0.5:9100 rack=a2"]),
    ("17-host-and-ip.csv", &["10.0.0.5:9100 hostname=web01", "10.0.0.6:9100 hostname=web02"]),
    ("20-zh-heads.csv", &["10.0.0.5:9100 datacenter=上海 hostname=web01"]),
    ("24-name-upper.csv", &["10.0.0.5:9100 name=Web-01", "10.0.0.6:9104 name=DB_01"]),
    ("26-semicolon-in-value.csv", &["10.0.0.5:9100 owner=ops; night", "10.0.0.6:9100 owner=ops"]),
    ("28-multiline-cell.csv", &["10.0.0.5:9100 note=two\nlines", "10.0.0.6:9100 note=one"]),
    ("32-port-excel.csv", &["10.0.0.5:9100 rack=a1", "10.0.0.6:9100 rack=a1"]),
    ("54-target-labels-col.csv", &["10.0.0.5:9100 env=prod rack=a1"]),
    ("targets-gbk.csv", &["10.0.0.5:9100 owner=李娜"]),
    ("paste-1.txt", &["10.9.0.5:9100"]),
    ("paste-two-jobs-1.csv", &["web.example:443"]),
    ("paste-two-jobs-2.csv", &["web.example:443"]),
];

/// Rules by the name of the first alert.
const RULES: [(&str, &str); 6] = [
    ("20-single-rule.yml", "HostOutOfMemory"),
    ("rules-a-mysql.yml", "MysqlDown"),
    ("rules-b-redis.yml", "RedisDown"),
    ("rules-env-label.yml", "A"),
    ("rules-gbk.yml", "磁盘将满"),
    ("rules-generic.yml", "HostIsGone"),
];

#[test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
fn external_cases_give_the_expected_objects() {
    let folder = watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES");
    let state = shop();
    for path in files(&folder) {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        let bytes = std::fs::read(&path).unwrap();
        let file = import_one(&name, &bytes, &state);
        if let Some((_, expected)) = TARGETS.iter().find(|(known, _)| *known == name) {
            assert_eq!((file.kind, &file.problems), (FileKind::Targets, &Vec::new()), "{name}");
            assert_eq!(targets(&state, &file.puts), *expected, "{name}");
        }
        if let Some((_, alert)) = RULES.iter().find(|(known, _)| *known == name) {
            assert_eq!((file.kind, &file.problems), (FileKind::Rules, &Vec::new()), "{name}");
            assert_eq!(file.puts[0].declared.spec["rules"][0]["alert"], *alert, "{name}");
        }
        let assert_reported = |word: &str| {
            let planned = plan(&state, &Request { puts: file.puts.clone(), ..Request::default() });
            let errors = planned.errors.iter().map(ToString::to_string);
            let problems = file.problems.iter().map(|it| it.message.clone());
            let all: Vec<String> = errors.chain(problems).collect();
            assert!(all.iter().any(|text| text.contains(word)), "{name}: {all:?}");
        };
        match name.as_str() {
            "15-colon.yml" => {
                ["JobMissing", "description", "quotes"].iter().for_each(|it| assert_reported(it))
            }
            "job-interval.yaml" => {
                ["ping", "scrape_interval", "15s"].iter().for_each(|it| assert_reported(it))
            }
            "mail-465.yaml" | "probe.yaml" => {
                let planned =
                    plan(&state, &Request { puts: file.puts.clone(), ..Request::default() });
                assert_eq!((planned.errors, &file.problems), (Vec::new(), &Vec::new()), "{name}");
                assert_ne!(file.kind, FileKind::Alertmanager, "{name}");
            }
            "alertmanager.yml" => {
                // Its webhook is on the old machine's loopback.
                assert_reported("--old-host");
                let options = ImportOptions { old_host: Some("10.0.0.9".into()), ..options() };
                let source = Source { name: name.clone(), bytes };
                let moved = read(&[source], &options, &state).remove(0);
                assert_eq!(moved.kind, FileKind::Alertmanager);
                plan_file(&moved, &state);
            }
            "address-twice.yaml" => assert!(file.notes[0].message.contains("scraped twice")),
            _ => {}
        }
        if name.contains("gbk") {
            assert!(file.encoding == "GB18030" && !file.notes.is_empty(), "{file:?}");
        }
    }
}

fn targets(state: &DeclaredState, puts: &[watchkeep_admission::Put]) -> Vec<String> {
    let planned = plan(state, &Request { puts: puts.to_vec(), ..Request::default() });
    assert_eq!(planned.errors, []);
    let targets = puts.iter().filter(|put| put.declared.kind == Kind::Target);
    let line = |put: &watchkeep_admission::Put| {
        let target: Target = serde_json::from_value(put.declared.spec.clone()).unwrap();
        let labels = target.labels.iter().map(|(name, value)| format!(" {name}={value}"));
        format!("{}{}", target.targets.join(","), labels.collect::<String>())
    };
    targets.map(line).collect()
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let mut files: Vec<PathBuf> =
        entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect();
    files.sort();
    files
}

#[test]
fn by_name_scrapes_the_host_name_instead_of_the_address() {
    let state = shop();
    let text = "ip,port,hostname\n10.0.0.5,9100,web01\n";
    let source = Source { name: "x".into(), bytes: text.into() };
    let options = ImportOptions { by_name: true, ..super::tests::options() };
    let puts = read(&[source], &options, &state).remove(0).puts;
    assert_eq!(targets(&state, &puts), ["web01:9100 ip=10.0.0.5"]);
    assert_eq!(
        targets(&state, &import_one("x", text.as_bytes(), &state).puts),
        ["10.0.0.5:9100 hostname=web01"]
    );
}
