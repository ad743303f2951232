//! Set-ups from `WATCHKEEP_TEST_SETUPS` run in a Prometheus 2 and, imported, in Watchkeep. `import --compare` is the judge.

use crate::harness::{
    bundle, home,
    machine::{self, Machine, Running, Wire},
    mirror, needs,
    node::TIMEOUT,
    wait::eventually,
};
use std::path::{Path, PathBuf};

/// A case, and the parts of the comparison's output. All of these still behave differently, which it has to report.
const DIFFERENT: [(&str, &[&str]); 3] = [
    (
        "03-rule-about-dropped-job",
        &["rule MonitorGone: fires only in Watchkeep", "the old Prometheus itself"],
    ),
    ("09-join-and-project-label", &["rule BigShare: no longer fires", "add it to `ignoring`"]),
    (
        "30-own-programs-share-instance",
        &["rule FilesNearLimit: fails", "Watchkeep's own machines and programs"],
    ),
];

struct Pair {
    node: Machine,
    old: Machine,
    programs: PathBuf,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_comparison_reports_what_behaves_differently_and_nothing_else() {
    let setups = needs::path("WATCHKEEP_TEST_SETUPS", "a folder of set-ups");
    let (wire, dir) = (Wire::lay(), home());
    let [node, old] = [("mon1", "10.0.0.1"), ("old", "10.0.0.2")]
        .map(|(name, at)| wire.machine(dir.path(), name, at));
    let pair = Pair { node, old, programs: machine::programs(dir.path()) };
    let _node = pair.start_node().await;

    let same = dir.path().join("same");
    let copy = format!(
        "cp -r {}/09-* {same}; sed -i 's/ignoring(instance)/on(job)/; s/BigShare/SameShare/; s/sales\\b/same/; s/same.txt/sales.txt/' {same}/in/*
         sed -i 's/sales_open/sales_open{{job=\"same\"}}/g' {same}/in/rules.yml",
        setups.display(),
        same = same.display()
    );
    pair.node.succeeds(&pair.programs, &copy);
    pair.compare(
        &same,
        0,
        &["No difference in 2 targets and 1 rule: safe to switch the old one off"],
    )
    .await;
    for (case, expected) in DIFFERENT {
        pair.compare(&setups.join(case), 3, expected).await;
    }
}

impl Pair {
    async fn start_node(&self) -> Running {
        for machine in [&self.node, &self.old] {
            machine.succeeds(&self.programs, "ip route add local 192.0.2.0/24 dev lo");
        }
        mirror::prepare_for_alertmanager(&self.node, &self.programs);
        let up = format!("watchkeep up --bundle {} --allow-unsigned", bundle().display());
        let running = self.node.start(&self.programs, &up);
        eventually("Prometheus to run", TIMEOUT, || async {
            let response = self.node.prometheus_query(&self.programs, "up");
            if response.contains("watchkeep") { Ok(()) } else { Err(self.node.log()) }
        })
        .await;
        self.node.succeeds(
            &self.programs,
            "echo '{kind: project, name: site, spec: {}}' | watchkeep apply -f -",
        );
        running
    }

    /// Runs the case on both sides, until the comparison has this exit code and these texts.
    async fn compare(&self, case: &Path, code: i32, expected: &[&str]) {
        let (programs, case) = (&self.programs, case.display());
        let prometheus = needs::path("WATCHKEEP_TEST_PROMETHEUS2", "a Prometheus 2");
        let serve = format!("python3 -m http.server 9201 --directory {case}/www");
        let old = format!(
            "{} --config.file={case}/in/prometheus.yml --storage.tsdb.path=$(mktemp -d -p .)",
            prometheus.display()
        );
        let _running = [(&self.node, &serve), (&self.old, &serve), (&self.old, &old)]
            .map(|(machine, line)| machine.start(programs, line));
        let plan =
            self.node.succeeds(programs, &format!("watchkeep import {case}/in --project site"));
        assert!(plan.contains("import --compare"), "{plan}");
        // Before the old server has evaluated its rules over scraped data, it would agree with anything.
        eventually("the old Prometheus to scrape and evaluate", TIMEOUT, || async {
            let query = "query=count_over_time(up[1h]) > 2";
            let output = self.old.run(
                programs,
                &format!(
                    "curl -s --noproxy '*' localhost:9090/api/v1/query --data-urlencode '{query}'"
                ),
            );
            if String::from_utf8_lossy(&output.stdout).contains("instance") {
                Ok(())
            } else {
                Err(self.old.log())
            }
        })
        .await;
        eventually(&format!("the comparison of {case}"), TIMEOUT, || async {
            let output = self.node.run(programs, "watchkeep import --compare http://10.0.0.2:9090");
            let text = String::from_utf8_lossy(&output.stdout);
            println!("{text}");
            let is_expected =
                output.status.code() == Some(code) && expected.iter().all(|it| text.contains(it));
            if is_expected { Ok(()) } else { Err(format!("{output:?}")) }
        })
        .await;
    }
}
