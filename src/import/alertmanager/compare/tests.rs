//! The report against the real amtool: both files, the one that came and the one that is rendered of
//! what became of it, are asked about the same alerts.

use super::{super::*, Expected};
use std::path::Path;
use watchkeep_admission::{Request, plan};
use watchkeep_base::atomic_file;
use watchkeep_model::NodeId;
use watchkeep_render::{
    checkers::{self, amtool},
    fixture, render,
};

const SITE: &str = r#"
route:
  receiver: everybody
  routes:
  - matchers: [severity="critical", 'team=~"db|infra"']
    receiver: pager
    continue: true
  - match: {team: db}
    receiver: dba
    routes:
    - match_re: {severity: "info|none"}
      receiver: log
    - matchers: ['{tier=front,env!=test}']
      routes:
      - matchers: [country="de"]
        receiver: pager
  - matchers: [team="web"]
    routes:
    - matchers: [severity!~"info|none"]
      receiver: pager
receivers:
"#;

/// A branch that goes on from below another cannot be said here.
const MORE: &str = r#"
route:
  receiver: everybody
  routes:
  - matchers: [team="db"]
    receiver: dba
    routes:
    - matchers: [severity="critical"]
      routes: [{matchers: [country="de"], receiver: pager, continue: true}]
  - matchers: [team="web"]
    receiver: log
receivers:
"#;

/// The alerts that the report asks about, with the receivers' objects that the file has for them.
fn asked(text: &str) -> (Expected, receivers::Receivers) {
    let (value, places) = document::parse_one(text).unwrap();
    let fields = value.as_object().unwrap();
    let mut reader = Reader::new(places);
    let intervals = intervals::read(&mut reader, fields);
    let global = channels::global(&mut reader, None);
    let receivers = receivers::read(&mut reader, fields.get("receivers"), &global);
    let tree = Tree::read(&mut reader, fields.get("route"), &receivers, &intervals).unwrap();
    (Expected::of(&tree, &receivers), receivers)
}

fn write(dir: &Path, name: &str, bytes: &[u8]) -> std::path::PathBuf {
    let file = dir.join(name);
    atomic_file::write(&file, bytes, 0o644).unwrap();
    file
}

#[test]
fn the_report_says_of_every_alert_what_amtool_says() {
    let programs = checkers::programs();
    let program = programs.join("amtool");
    let mut n_different = 0;
    for text in [SITE, MORE] {
        let names = ["everybody", "pager", "dba", "log"];
        let hook =
            |name| format!("- {{name: {name}, webhook_configs: [{{url: 'http://x.example/'}}]}}\n");
        let text = text.to_owned() + &names.map(hook).concat();
        let before = fixture::cluster(1);
        let imported = alertmanager(&text, &before);
        assert!(imported.errors.is_empty(), "{:?}", imported.errors);
        let request = Request { puts: imported.puts, ..Request::default() };
        let after = plan(&before, &request).candidate;
        let rendered = render(&after, NodeId(1), &fixture::facts()).unwrap();
        let rendered = &rendered.components["alertmanager"].files["alertmanager.yml"];
        let dir = tempfile::tempdir().unwrap();
        let old = write(dir.path(), "old.yml", text.as_bytes());
        let new = write(dir.path(), "new.yml", &rendered.bytes);

        let (Expected(alerts), receivers) = asked(&text);
        let report = imported.compared.unwrap();
        assert_eq!(report.tried, alerts.len());
        let mut different = Vec::new();
        for (labels, expected) in alerts {
            let went = amtool(&program, &old, &labels);
            let went: Vec<String> = went
                .iter()
                .filter_map(|name| receivers.object(name))
                .map(ToString::to_string)
                .collect();
            assert_eq!(went, expected, "{labels:?}");
            let goes = amtool(&program, &new, &labels);
            if goes != went {
                different.push((went.join(", "), goes.join(", ")));
            }
        }
        assert_eq!(report.different.len(), different.len(), "{report:?} {different:?}");
        for (said, (went, goes)) in report.different.iter().zip(&different) {
            assert!(said.ends_with(&format!("went to {went}, and would go to {goes}")), "{said}");
        }
        n_different += different.len();
    }
    assert!(n_different > 0, "nothing that cannot be said was among them");
}
