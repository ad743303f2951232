//! Searches everything that can be read in the test's cluster for the canaries.

use super::*;
use std::path::PathBuf;

impl Secrets {
    /// Searches the files below the nodes' homes, and the command lines and environments of their processes.
    pub(super) fn searches_the_machine(&self) -> Vec<Found> {
        let mut found = search::files(&self.site.dir().join("backup"), &self.canaries);
        let mut n_processes = 0;
        for node in &self.site.nodes {
            found.extend(search::files(&node.config.home, &self.canaries));
            let pids = search::process_tree(node.pid().as_raw_nonzero().get().unsigned_abs());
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

    /// Searches the error responses and the event streams.
    pub(super) fn searches_errors_and_events(&self) -> Vec<Found> {
        let errors = self.errors.iter().enumerate();
        let mut found: Vec<Found> = errors
            .flat_map(|(n, output_text)| {
                search::text(&format!("error {n}"), output_text, &self.canaries)
            })
            .collect();
        for (n, stream) in self.streams.iter().enumerate() {
            let events = String::from_utf8_lossy(&stream.lock().unwrap()).into_owned();
            // The first node's stream ended when it was restarted.
            assert!(events.contains("data:"), "node {n} told nothing: {events:?}");
            found.extend(search::text(&format!("events of node {n}"), &events, &self.canaries));
        }
        found
    }

    /// Searches the response to every `GET` of the API document (as admin), the programs' logs, and the output of
    /// commands.
    pub(super) async fn searches_every_response(&self) -> Vec<Found> {
        let document = self.site.get("/api/v1/openapi.json").await.unwrap();
        let mut found = Vec::new();
        let mut n_good = 0;
        for (n, path) in places::readable(&document).iter().enumerate() {
            // This stream never ends.
            if path == "/api/v1/events" {
                continue;
            }
            // The requests are spread over the nodes.
            let node = &self.site.nodes[n % self.site.nodes.len()];
            let (status, response) =
                node.call(&self.site.token, "GET", path, Value::Null).await.unwrap();
            n_good += usize::from(status == 200);
            found.extend(search::text(path, &response.to_string(), &self.canaries));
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
            let output_text = String::from_utf8_lossy(&[stdout, stderr].concat()).into_owned();
            found.extend(search::text(
                &format!("watchkeep {}", words.join(" ")),
                &output_text,
                &self.canaries,
            ));
        }
        found.extend(self.searches_the_support_archive());
        found
    }

    /// The archive is sent to outsiders, so not even declared values may be in it.
    fn searches_the_support_archive(&self) -> Vec<Found> {
        let archive = self.site.dir().join("support.tar.gz");
        let folder = self.site.dir().join("support");
        let output = self.run(&["support", "--out"], Some(&archive));
        assert!(output.status.success(), "{output:?}");
        let file = std::fs::File::open(archive).unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(file)).unpack(&folder).unwrap();
        let output_text = String::from_utf8_lossy(&output.stderr);
        let n_files = output_text
            .split(" with ")
            .nth(1)
            .and_then(|rest| rest.split(' ').next()?.parse::<usize>().ok());
        assert!(n_files > Some(15), "documents, and the logs of three nodes: {output_text}");
        search::files(&folder, &self.canaries)
    }
}
