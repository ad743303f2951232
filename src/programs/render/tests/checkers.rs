//! The real promtool, amtool and `blackbox_exporter` check what is rendered.

use super::{Case, cases};
use crate::{
    CheckArgument, Component, NodeFacts,
    checkers::{programs, run, use_programs, write},
    render,
};
use std::{fs, path::Path};
use watchkeep_model::{Kind, NodeId};

/// The same facts with real programs, and with certificates that exist below `home`.
pub(super) fn real(mut facts: NodeFacts, home: &Path, programs: &Path) -> NodeFacts {
    facts.components_dir = home.to_owned();
    use_programs(&mut facts, programs);
    let tls = &mut facts.component_tls;
    for path in [
        &mut tls.cert,
        &mut tls.key,
        &mut tls.ca,
        &mut facts.local_token_file,
        &mut facts.login.password_file,
    ] {
        *path = home.join(path.file_name().unwrap());
        fs::File::create(path).unwrap();
    }
    facts
}

pub(super) fn install(component: &Component) {
    let live = component.live_dir.as_ref().map(|dir| (dir, &component.live_files));
    for (dir, files) in [(&component.config_dir, &component.files)].into_iter().chain(live) {
        write(dir, files);
    }
}

/// The installed promtool does not know the flags and keys of a newer Prometheus.
fn can_be_checked(component: &Component, upstream: bool) -> bool {
    !(upstream && component.name == "prometheus")
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn real_checkers_accept_what_is_rendered() {
    let programs = programs();
    let mut n_checks = 0;
    let without_thanos = Case {
        name: "shards-read",
        state: crate::fixture::two_shards(),
        facts: crate::fixture::facts(),
    };
    for case in cases().into_iter().chain([without_thanos]) {
        for node in case.state.members.keys() {
            let home = tempfile::tempdir().unwrap();
            let facts = real(case.facts.clone(), home.path(), &programs);
            let rendered = render(&case.state, *node, &facts).unwrap();
            for component in rendered.components.values() {
                install(component);
                if !can_be_checked(component, case.name.ends_with("upstream")) {
                    continue;
                }
                for check in &component.checks {
                    let output = run(&check.run_once(&component.config_dir));
                    assert!(output.status.success(), "{} {}: {output:?}", case.name, check.name);
                    n_checks += 1;
                }
            }
        }
    }
    assert!(n_checks >= 10);
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn real_checkers_refuse_an_unknown_scrape_option() {
    let programs = programs();
    let mut state = crate::fixture::cluster(1);
    let spec = serde_json::json!({"no_such_option": true});
    crate::fixture::put(&mut state, Kind::ScrapeJob, "bad", spec);
    let home = tempfile::tempdir().unwrap();
    let facts = real(crate::fixture::facts(), home.path(), &programs);
    let rendered = render(&state, NodeId(1), &facts).unwrap();
    let prometheus = &rendered.components["prometheus"];
    install(prometheus);
    let output = run(&prometheus.checks[0].run_once(&prometheus.config_dir));
    assert!(!output.status.success());
    assert!(String::from_utf8_lossy(&output.stderr).contains("no_such_option"));
}

#[test]
fn a_check_names_the_candidate_tree_and_not_the_live_one() {
    let case = cases().remove(0);
    let rendered = render(&case.state, NodeId(1), &case.facts).unwrap();
    let check = &rendered.components["blackbox_exporter"].checks[0];
    let run = check.run_once(Path::new("/candidate"));
    assert_eq!(run.args, ["--config.check", "--config.file=/candidate/blackbox.yml"]);
    assert!(matches!(check.arguments[0], CheckArgument::Text(_)));
}

/// Texts that YAML 1.1 or 1.2 reads as something else when they stand bare.
const TRICKY: [&str; 24] = [
    "yes",
    "off",
    "null",
    "~",
    "012",
    "0x1f",
    "1e3",
    "1_000",
    "12:30:45",
    "2026-01-01",
    "<<",
    "=",
    "- a",
    "a: b",
    "# b",
    " lead",
    "trail ",
    "tab\there",
    "two\nlines\n",
    "\n",
    "\u{85}next",
    "\u{feff}bom",
    "quote ' and \" and \\",
    "@%&*!|>`[]{},?é漢😀",
];

/// promtool compares what our YAML says with what JSON says.
#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn prometheus_reads_every_text_as_it_was_meant() {
    let programs = programs();
    let annotations: std::collections::BTreeMap<String, &str> =
        TRICKY.iter().enumerate().map(|(n, text)| (format!("a{n:02}"), *text)).collect();
    let rules =
        serde_json::json!([{"alert": "A", "expr": "vector(1)", "annotations": annotations}]);
    let mut state = crate::fixture::cluster(1);
    crate::fixture::put(&mut state, Kind::Project, "p", serde_json::json!({}));
    let group = serde_json::json!({"project": "p", "rules": rules});
    crate::fixture::put(&mut state, Kind::RuleGroup, "g", group);
    let home = tempfile::tempdir().unwrap();
    let facts = real(crate::fixture::facts(), home.path(), &programs);
    let rendered = render(&state, NodeId(1), &facts).unwrap();
    let prometheus = &rendered.components["prometheus"];
    install(prometheus);
    let test = serde_json::json!({
        "rule_files": ["rules/g.yml"],
        "tests": [{"interval": "1m", "alert_rule_test": [{
            "eval_time": "1m", "alertname": "A",
            "exp_alerts": [{"exp_labels": {"project": "p"}, "exp_annotations": annotations}],
        }]}],
    });
    // promtool reads it as YAML, to which this character is a line end unless escaped.
    let test = test.to_string().replace('\u{85}', "\\u0085");
    let file = prometheus.config_dir.join("test.json");
    watchkeep_base::atomic_file::write(&file, test.as_bytes(), 0o644).unwrap();
    let mut check = prometheus.checks[0].run_once(&prometheus.config_dir);
    check.args = vec!["test".into(), "rules".into(), file.display().to_string()];
    let output = run(&check);
    assert!(output.status.success(), "{output:?}");
}
