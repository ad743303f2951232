//! What people are told while a cluster forms.

use super::record::Record;
use std::{
    collections::{BTreeMap, VecDeque},
    time::Instant,
};

/// One other entry of the list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerNote {
    pub entry: String,
    /// What is in its way; `None` = nothing.
    pub problem: Option<String>,
}

/// Where formation stands.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FormationStatus {
    /// One line, for instance `waiting for 10.0.0.3:8421: connection refused, 14 s`.
    pub text: String,
    /// All other entries, sorted.
    pub peers: Vec<PeerNote>,
    /// The last caller that was turned away, and why.
    pub turned_away: Option<String>,
    /// The cluster, once it is one.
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

/// Since when which entry has had which problem.
#[derive(Debug, Default)]
pub(super) struct Waiting {
    since: BTreeMap<String, (String, Instant)>,
}

impl Waiting {
    /// Takes the problems of one round, by entry, and says them with their age.
    pub(super) fn text(&mut self, problems: &[(String, String)], now: Instant) -> String {
        self.said("waiting for", problems, now)
    }

    /// The same, beginning with other words.
    pub(super) fn said(
        &mut self,
        beginning: &str,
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
        format!("{beginning} {}", parts.join("; "))
    }
}

/// What the log was told lately: the same trouble stands there once, not every second.
#[derive(Debug, Default)]
pub(super) struct LoggedStatus(VecDeque<String>);

impl LoggedStatus {
    /// A round says where it stands and why it failed, and both may take turns with another.
    const KEPT: usize = 4;

    /// Whether `text` says more than how many seconds have passed.
    pub(super) fn is_news(&mut self, text: &str) -> bool {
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
    fn seconds_that_pass_are_no_news_and_another_reason_is() {
        let mut told = LoggedStatus::default();
        let round = |told: &mut LoggedStatus, seconds: u32, reason: &str| {
            let why =
                format!("10.0.0.2: {reason}, {seconds} s; 10.0.0.3: silent for {seconds} s: wait");
            [told.is_news("joining the cluster"), told.is_news(&why)]
        };
        assert_eq!(round(&mut told, 9, "no route"), [true, true]);
        assert_eq!(round(&mut told, 10, "no route"), [false, false]);
        assert_eq!(round(&mut told, 11, "connection refused"), [false, true]);
    }
}
