//! Every place of the story that can be read, searched.

use super::*;
use std::path::PathBuf;

impl Story {
    /// Files below the nodes' homes, and what the kernel says of their processes.
    pub(super) fn searches_the_machine(&self) -> Vec<Found> {
        let mut found = search::files(&self.dir.path().join("backup"), &self.canaries);
        let mut n_processes = 0;
        for node in &self.nodes {
            found.extend(search::files(&node.config.home, &self.canaries));
            let pids = search::family(node.pid().as_raw_nonzero().get().unsigned_abs());
            n_processes += pids.len();
            for pid in pids {
                for part in ["cmdline", "environ"] {
                    let file = PathBuf::from(format!("/proc/{pid}/{part}"));
                    found.extend(search::file(&file, &self.canaries));
                }
            }
        }
        assert!(
            n_processes >= 8,
            "three nodes, their Alertmanagers, two Prometheus: {n_processes}"
        );
        found
    }

    /// Answers to what was wrong, and the streams of events.
    pub(super) fn searches_what_was_told_meanwhile(&self) -> Vec<Found> {
        let errors = self.errors.iter().enumerate();
        let mut found: Vec<Found> = errors
            .flat_map(|(n, said)| search::text(&format!("error {n}"), said, &self.canaries))
            .collect();
        for (n, stream) in self.streams.iter().enumerate() {
            let told = String::from_utf8_lossy(&stream.lock().unwrap()).into_owned();
            // That of the first node ended with it.
            assert!(told.contains("data:"), "node {n} told nothing: {told:?}");
            found.extend(search::text(&format!("events of node {n}"), &told, &self.canaries));
        }
        found
    }

    /// Every `GET` of the API document as admin, what the programs say of themselves, and what
    /// commands print.
    pub(super) async fn searches_every_answer(&self) -> Vec<Found> {
        let document = self.call("GET", "/api/v1/openapi.json", Value::Null).await.unwrap();
        let mut found = Vec::new();
        let mut n_good = 0;
        for (n, path) in places::readable(&document).iter().enumerate() {
            // It never ends.
            if path == "/api/v1/events" {
                continue;
            }
            // Any node answers; not each is asked each question.
            let node = &self.nodes[n % self.nodes.len()];
            let (status, answer) = node.call(&self.admin, "GET", path, Value::Null).await.unwrap();
            n_good += usize::from(status == 200);
            found.extend(search::text(path, &answer.to_string(), &self.canaries));
        }
        assert!(n_good > 50, "only {n_good} answers");
        for words in [
            &["export"][..],
            &["status"],
            &["members"],
            &["audit", "--limit", "1000"],
            &["session", "list"],
            &["token", "list"],
            &["user", "list"],
            &["history"],
            &["receipts"],
            &["logs", "alertmanager"],
            &["logs", "prometheus"],
        ] {
            let Output { stdout, stderr, .. } = self.run(words, None);
            let said = String::from_utf8_lossy(&[stdout, stderr].concat()).into_owned();
            found.extend(search::text(
                &format!("watchkeep {}", words.join(" ")),
                &said,
                &self.canaries,
            ));
        }
        found.extend(self.searches_the_support_archive());
        found
    }

    /// It leaves the site, so not even what is declared may be in it.
    fn searches_the_support_archive(&self) -> Vec<Found> {
        let (archive, folder) =
            (self.dir.path().join("support.tar.gz"), self.dir.path().join("support"));
        let output = self.run(&["support", "--out"], Some(&archive));
        assert!(output.status.success(), "{output:?}");
        let file = std::fs::File::open(archive).unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(file)).unpack(&folder).unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        let n_files = said
            .split(" with ")
            .nth(1)
            .and_then(|rest| rest.split(' ').next()?.parse::<usize>().ok());
        assert!(n_files > Some(15), "documents, and the logs of three nodes: {said}");
        search::files(&folder, &self.canaries)
    }
}
