//! Generated set-ups.

use super::{Import, site, sources};
use proptest::{prelude::*, sample::select, strategy::ValueTree as _, test_runner::TestRunner};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// A `prometheus.yml` and a list that its jobs share.
fn set_up() -> impl Strategy<Value = (String, String)> {
    let group = || {
        let addresses =
            vec!["a.example:9100", "a.example", "192.0.2.1:80", "'[2001:db8::1]:9100'", "B_1:1"];
        let labels = vec![
            "",
            "rack: 1.50",
            "job: Orders",
            "job: db",
            "instance: x, n: 007",
            "__scheme__: https, empty: ''",
            "__param_q: 'a b'",
            "environment: test",
            "__meta_x: m",
            "project: other",
        ];
        (prop::collection::vec(select(addresses), 1..3), select(labels)).prop_map(|(it, labels)| {
            format!("{{targets: [{}], labels: {{{labels}}}}}", it.join(", "))
        })
    };
    let groups =
        move || prop::collection::vec(group(), 1..3).prop_map(|it| format!("[{}]", it.join(", ")));
    let setting = select(vec![
        "",
        "scheme: https,",
        "scrape_interval: 5s,",
        "scrape_timeout: 3s,",
        "honor_labels: true,",
        "params: {q: [1, b]},",
        "file_sd_configs: [{files: ['*.json']}],",
    ]);
    let rule = select(vec![
        "*tier",
        "{source_labels: [job], target_label: was}",
        "{source_labels: [rack], target_label: job, regex: (.+)}",
        "{source_labels: [__address__], regex: 'a\\..*', action: drop}",
        "{source_labels: [__meta_x, __meta_filepath], target_label: from}",
        "{source_labels: [__address__], target_label: __param_target}, {target_label: __address__, replacement: 'p.example:1'}",
        "{target_label: system, replacement: shop}",
        "{action: labelmap, regex: __meta_(x)}",
    ]);
    let job = (setting, groups(), prop::collection::vec(rule, 0..3));
    let global =
        select(vec!["", "scrape_interval: 8s", "scrape_interval: 2m, scrape_timeout: 40s"]);
    let names =
        Just(vec!["db", "DB", "d b", "d-b", "db-orders", "数据库", "watchkeep"]).prop_shuffle();
    (global, prop::collection::vec(job, 3), names, groups()).prop_map(|(global, jobs, names, list)| {
        let mut lines = vec![
            format!("global: {{{global}}}\nscrape_configs:"),
            "- {job_name: first, relabel_configs: [&tier {target_label: tier, replacement: 2.0}]}".to_owned(),
        ];
        lines.extend(jobs.into_iter().zip(names).map(|((setting, groups, rules), name)| {
            let rules = rules.join(", ");
            format!("- {{job_name: {name}, {setting} static_configs: {groups}, relabel_configs: [{rules}]}}")
        }));
        (lines.join("\n"), list)
    })
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn generated_set_ups_arrive_the_same_and_a_second_import_changes_nothing() {
    let mut runner = TestRunner::deterministic();
    let is_long = std::env::var_os("WATCHKEEP_TEST_LONG").is_some_and(|it| !it.is_empty());
    let mut compared = 0;
    for _ in 0..if is_long { 60 } else { 6 } {
        let (config, list) = set_up().new_tree(&mut runner).unwrap().current();
        let files = sources(&[("list.json", &list), ("prometheus.yml", &config)]);
        let import = Import::new(&files, None, &site());
        let comparison = import.compare().await;
        let is_same = comparison.differences().count() + comparison.not_compared().count() == 0;
        assert!(
            is_same && import.problems().is_empty(),
            "{config}\n{list}\n{:?}\n{comparison:#?}",
            import.problems()
        );
        compared += comparison.targets.total;
        let objects = |state: &DeclaredState| -> Vec<_> {
            let all = state.of(Kind::ScrapeJob).chain(state.of(Kind::Target));
            all.map(|it| (it.key(), it.spec.clone())).collect()
        };
        let again = Import::new(&files, None, &import.after);
        assert_eq!(objects(&again.after), objects(&import.after), "{config}\n{list}");
    }
    assert!(compared > 20, "{compared}");
}
