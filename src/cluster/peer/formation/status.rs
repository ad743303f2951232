//! The status that operators see while a cluster forms.

use super::record::Record;
use std::{
    collections::{BTreeMap, VecDeque},
    time::Instant,
};

/// One other entry of the list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerNote {
    pub entry: String,
    /// Why we are waiting for it, if we are.
    pub problem: Option<String>,
}

/// The progress of formation.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FormationStatus {
    /// One line, for instance `waiting for 10.0.0.3:8421: connection refused, 14 s`.
    pub text: String,
    /// All other entries, sorted.
    pub peers: Vec<PeerNote>,
    /// The last caller that was turned away, and why.
    pub turned_away: Option<String>,
    /// Set once the cluster is formed.
    pub cluster_id: Option<String>,
}

impl FormationStatus {
    pub(super) fn formed(record: &Record) -> Self {
        Self {
            text: format!("member of cluster {} ({})", record.cluster_name, record.cluster_id),
            cluster_id: Some(record.cluster_id.clone()),
            ..Self::default()
        }
    }
}

/// The problem of each entry, and since when it has had one.
#[derive(Debug, Default)]
pub(super) struct Waiting {
    since: BTreeMap<String, (String, Instant)>,
}

impl Waiting {
    /// Formats the problems of one round, each with its age.
    pub(super) fn text(&mut self, problems: &[(String, String)], now: Instant) -> String {
        self.text_with_prefix("waiting for", problems, now)
    }

    /// Like [`Self::text`], with another prefix.
    pub(super) fn text_with_prefix(
        &mut self,
        prefix: &str,
        problems: &[(String, String)],
        now: Instant,
    ) -> String {
        self.since.retain(|entry, _| problems.iter().any(|(other, _)| other == entry));
        let mut parts = Vec::new();
        for (entry, problem) in problems {
            let known = self
                .since
                .entry(entry.clone())
                .and_modify(|known| known.0.clone_from(problem))
                .or_insert_with(|| (problem.clone(), now));
            let seconds = now.saturating_duration_since(known.1).as_secs();
            parts.push(format!("{entry}: {problem}, {seconds} s"));
        }
        format!("{prefix} {}", parts.join("; "))
    }
}

/// The recently logged texts, so that a problem is logged once and not every second.
#[derive(Debug, Default)]
pub(super) struct LoggedStatus(VecDeque<String>);

impl LoggedStatus {
    /// Each round logs a status and a failure, and each of the two may alternate between two texts.
    const KEPT: usize = 4;

    /// Whether `text` is new, apart from its counts of seconds.
    pub(super) fn should_log(&mut self, text: &str) -> bool {
        let parts =
            text.split(" s").map(|part| part.trim_end_matches(|c: char| c.is_ascii_digit()));
        let timeless: String = parts.collect();
        if self.0.contains(&timeless) {
            return false;
        }
        self.0.push_front(timeless);
        self.0.truncate(Self::KEPT);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_age_counts_from_the_first_failure_of_a_peer() {
        let mut waiting = Waiting::default();
        let start = Instant::now();
        let problem = |text: &str| [("10.0.0.3:8421".to_owned(), text.to_owned())];
        waiting.text(&problem("no route"), start);
        let later = start + Duration::from_secs(14);
        assert_eq!(
            waiting.text(&problem("connection refused"), later),
            "waiting for 10.0.0.3:8421: connection refused, 14 s"
        );
        waiting.text(&[], later);
        assert!(waiting.text(&problem("connection refused"), later).ends_with(" 0 s"));
    }

    #[test]
    fn a_new_reason_is_logged_but_passing_seconds_are_not() {
        let mut logged = LoggedStatus::default();
        let round = |logged: &mut LoggedStatus, seconds: u32, reason: &str| {
            let why =
                format!("10.0.0.2: {reason}, {seconds} s; 10.0.0.3: silent for {seconds} s: wait");
            [logged.should_log("joining the cluster"), logged.should_log(&why)]
        };
        assert_eq!(round(&mut logged, 9, "no route"), [true, true]);
        assert_eq!(round(&mut logged, 10, "no route"), [false, false]);
        assert_eq!(round(&mut logged, 11, "connection refused"), [false, true]);
    }
}
