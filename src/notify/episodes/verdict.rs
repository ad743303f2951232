//! Whether an Alertmanager is taken at its word. Pure.
//!
//! It tells what one replica of Prometheus told it last, and a replica may be wrong: one that was
//! cut off sees nothing of what it watches. So an end counts once no replica fires the alert any
//! more, and not while no replica responds that has caught up. And what comes from
//! a node that was without quorum a moment ago is news only if another replica sees it too, or its own
//! still does when it has looked again. What began before it was last over is asked for, too. In all
//! other cases one replica is enough, and one that does not answer has no say.

use super::{
    replica_alerts::ReplicaAlerts,
    rules::{Meaning, Merged},
};
use serde::{Deserialize, Serialize};
use watchkeep_channel::alert::{Alert, Status};
use watchkeep_model::{NodeId, UnixMs};

/// Parts of the link that our replicas put on their alerts. Nobody can be asked about those of others.
const OURS: [&str; 2] = ["/prometheus/", "?g0.expr="];

/// Longer than the usual `group_wait`.
const BELATED_MS: u64 = 45_000;

/// It comes from a node that was, or just has been, without quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubt {
    pub node: NodeId,
    /// For how long its replica is not taken at its word, in milliseconds.
    pub for_ms: u64,
    /// How much of that is for rules that look back on the time when it was cut off.
    #[serde(default)]
    pub gap_ms: u64,
}

impl Doubt {
    /// As it is for an alert that looks back for `memory_ms`; `None` = nobody can say.
    #[must_use]
    pub fn of(self, memory_ms: Option<u64>) -> Self {
        let unseen_ms = memory_ms.map_or(0, |memory_ms| self.gap_ms.saturating_sub(memory_ms));
        Self { for_ms: self.for_ms.saturating_sub(unseen_ms), ..self }
    }
}

/// What to do with one alert of a webhook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It is as the Alertmanager says.
    Believe,
    /// The replicas have to be asked first.
    Look,
    /// Nothing yet: it is asked again later.
    Wait,
    /// Nobody sees it but a node that saw nothing: recorded, and not told.
    Record,
}

/// On `alert`, whose merging gives `merged`; `is_news` if the receiver was not told of it yet.
/// `has_waited` if it was put off before. Without a `sight` nobody has looked.
#[must_use]
pub fn judge(
    alert: &Alert,
    merged: &Merged,
    is_news: bool,
    doubt: Option<Doubt>,
    has_waited: bool,
    sight: Option<&ReplicaAlerts>,
) -> Verdict {
    let fingerprint = alert.fingerprint;
    match (alert.status, doubt) {
        (Status::Resolved, _) if merged.meaning == Meaning::Stale && sight.is_none() => {
            Verdict::Look
        }
        (Status::Resolved, _) if merged.meaning == Meaning::Closed => {
            let end = merged.span.ends_at.unwrap_or(UnixMs(u64::MAX));
            // If it has waited for a replica, there is one, even if no heartbeat of it is recorded yet.
            let is_blind =
                |sight: &ReplicaAlerts| sight.is_blind || has_waited && sight.replicas.is_empty();
            match sight {
                None => Verdict::Look,
                Some(sight) if is_blind(sight) && is_ours(alert) => Verdict::Wait,
                Some(sight) if sight.goes_on(fingerprint, end) => Verdict::Wait,
                Some(_) => Verdict::Believe,
            }
        }
        // Its firing may be waiting. If the episode were closed now, another replica's firing would count as late.
        (Status::Resolved, Some(_)) if merged.meaning == Meaning::Unheard => match sight {
            None => Verdict::Look,
            Some(sight)
                if merged.span.ends_at.is_some_and(|end| sight.goes_on(fingerprint, end)) =>
            {
                Verdict::Wait
            }
            Some(_) => Verdict::Believe,
        },
        (Status::Firing, Some(doubt)) if is_news && is_ours(alert) => match sight {
            None => Verdict::Look,
            Some(sight) if sight.replicas.is_empty() => Verdict::Believe,
            // Its episode is over, so what a replica fires now is a later one and confirms nothing.
            Some(_) if merged.meaning == Meaning::Late => Verdict::Record,
            Some(sight) if sight.confirmed(fingerprint, doubt.node) => Verdict::Believe,
            Some(_) if doubt.for_ms > 0 => Verdict::Wait,
            Some(sight) if sight.fires(fingerprint) => Verdict::Believe,
            Some(_) => Verdict::Record,
        },
        (Status::Firing, None) if is_of_the_past(alert, merged) && is_ours(alert) => match sight {
            None => Verdict::Look,
            Some(sight) if sight.replicas.is_empty() || sight.fires(fingerprint) => {
                Verdict::Believe
            }
            Some(sight) if sight.is_blind => Verdict::Wait,
            Some(_) => Verdict::Record,
        },
        (Status::Firing, None) if is_belated(alert, merged) && is_ours(alert) => match sight {
            None => Verdict::Look,
            Some(sight) if sight.is_blind || sight.replicas.is_empty() => Verdict::Believe,
            Some(sight) if sight.settled_fires(fingerprint) => Verdict::Believe,
            Some(sight) if sight.fires(fingerprint) => Verdict::Wait,
            Some(_) if has_waited => Verdict::Record,
            Some(_) => Verdict::Believe,
        },
        _ => Verdict::Believe,
    }
}

/// It has fired for a while, and no Alertmanager has reported it. It may come from a node that has just returned,
/// whose Prometheus ran on with targets and rules that were removed meanwhile.
fn is_belated(alert: &Alert, merged: &Merged) -> bool {
    merged.meaning == Meaning::Opened && merged.span.seen_at.since(alert.starts_at) > BELATED_MS
}

/// It would be a new episode, and began before the last one ended. Either it fires on, or this
/// Alertmanager was not told of the end: a replica that is cut off or has just come back tells its own
/// Alertmanager alone.
fn is_of_the_past(alert: &Alert, merged: &Merged) -> bool {
    merged.meaning == Meaning::Opened && merged.span.floor.is_some_and(|end| alert.starts_at <= end)
}

fn is_ours(alert: &Alert) -> bool {
    OURS.iter().all(|part| alert.generator_url.contains(part))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::episodes::rules::{Assertion, Limits, merge};
    use watchkeep_channel::alert::Fingerprint;
    use watchkeep_model::label::Labels;

    const LIMITS: Limits = Limits { late_ms: 90_000, idle_ms: 30_000_000 };
    const A: NodeId = NodeId(1);
    const CUT: NodeId = NodeId(3);

    fn alert(status: Status, url: &str) -> Alert {
        Alert {
            fingerprint: Fingerprint(7),
            status,
            labels: Labels::new(),
            annotations: Labels::new(),
            starts_at: UnixMs(10_000),
            ends_at: (status == Status::Resolved).then_some(UnixMs(60_000)),
            generator_url: url.to_owned(),
            truncated: false,
            flags: Vec::new(),
        }
    }

    /// Who answered, and since when each of them fires the alert.
    fn sight(replicas: &[(NodeId, Option<u64>)]) -> ReplicaAlerts {
        let fires = |since: &Option<u64>| since.map(|at| (Fingerprint(7), UnixMs(at)));
        let replicas =
            replicas.iter().map(|(node, since)| (*node, fires(since).into_iter().collect()));
        ReplicaAlerts { replicas: replicas.collect(), ..ReplicaAlerts::default() }
    }

    fn over(sight: Option<&ReplicaAlerts>) -> Verdict {
        over_after(false, sight)
    }

    fn over_after(has_waited: bool, sight: Option<&ReplicaAlerts>) -> Verdict {
        let at = |ms| UnixMs(ms);
        let open = merge(None, Assertion::Firing { starts_at: at(10_000) }, at(11_000), LIMITS);
        let end = Assertion::Resolved { starts_at: at(10_000), ends_at: at(60_000) };
        let closed = merge(Some(&open.span), end, at(61_000), LIMITS);
        judge(
            &alert(Status::Resolved, "/prometheus/graph?g0.expr=up"),
            &closed,
            false,
            None,
            has_waited,
            sight,
        )
    }

    fn new(sight: Option<&ReplicaAlerts>, for_ms: u64, url: &str) -> Verdict {
        let fires = Assertion::Firing { starts_at: UnixMs(10_000) };
        let opened = merge(None, fires, UnixMs(11_000), LIMITS);
        let doubt = Some(Doubt { node: CUT, for_ms, gap_ms: 0 });
        judge(&alert(Status::Firing, url), &opened, true, doubt, false, sight)
    }

    #[test]
    fn nothing_is_over_while_a_replica_still_fires_it() {
        assert_eq!(over(None), Verdict::Look);
        assert_eq!(over(Some(&sight(&[(A, Some(9_000)), (CUT, None)]))), Verdict::Wait);
        assert_eq!(over(Some(&sight(&[(A, None), (CUT, None)]))), Verdict::Believe);
        // It fires again: the end before that was one.
        assert_eq!(over(Some(&sight(&[(A, Some(61_000))]))), Verdict::Believe);
    }

    #[test]
    fn nothing_is_over_while_only_replicas_answer_that_have_not_looked_again() {
        let blind =
            |replicas| ReplicaAlerts { unsettled: [A].into(), is_blind: true, ..sight(replicas) };
        assert_eq!(over(Some(&blind(&[(A, None)]))), Verdict::Wait);
        // It fires again, and what it was doing while nobody looked is not known.
        assert_eq!(over(Some(&blind(&[(A, Some(61_000))]))), Verdict::Wait);
    }

    #[test]
    fn an_end_that_waits_outlasts_a_power_cut_before_the_first_heartbeat() {
        assert_eq!(over_after(true, Some(&sight(&[]))), Verdict::Wait);
        assert_eq!(over_after(true, Some(&sight(&[(A, None)]))), Verdict::Believe);
        assert_eq!(over_after(false, Some(&sight(&[]))), Verdict::Believe, "none has ever run");
    }

    #[test]
    fn replica_that_is_down_holds_no_end_back() {
        assert_eq!(over(Some(&sight(&[(A, None)]))), Verdict::Believe);
    }

    #[test]
    fn what_only_a_node_saw_that_was_cut_off_is_told_if_it_still_does_after_looking_again() {
        let url = "http://10.0.0.3:8420/prometheus/graph?g0.expr=up";
        let (alone, gone) = (sight(&[(A, None), (CUT, Some(0))]), sight(&[(A, None), (CUT, None)]));
        assert_eq!(new(None, 9, url), Verdict::Look);
        assert_eq!([new(Some(&alone), 9, url), new(Some(&gone), 9, url)], [Verdict::Wait; 2]);
        assert_eq!(new(Some(&alone), 0, url), Verdict::Believe);
        assert_eq!(new(Some(&gone), 0, url), Verdict::Record);
        let both = sight(&[(A, Some(0)), (CUT, None)]);
        assert_eq!(new(Some(&both), 9, url), Verdict::Believe);
        let unsettled = ReplicaAlerts { unsettled: [A, CUT].into(), ..both };
        assert_eq!(new(Some(&unsettled), 9, url), Verdict::Wait);
        // Nobody can say that it is not so.
        assert_eq!(new(Some(&sight(&[])), 9, url), Verdict::Believe);
    }

    #[test]
    fn a_real_outage_right_after_a_false_alert_is_not_notified_as_resolved() {
        let url = "http://10.0.0.3:8420/prometheus/graph?g0.expr=up";
        let doubt = Some(Doubt { node: CUT, for_ms: 9, gap_ms: 0 });
        let verdict = |status, merged: &Merged, since| {
            let outage = sight(&[(A, Some(since)), (CUT, None)]);
            judge(&alert(status, url), merged, true, doubt, true, Some(&outage))
        };
        let end = Assertion::Resolved { starts_at: UnixMs(10_000), ends_at: UnixMs(60_000) };
        let unheard = merge(None, end, UnixMs(61_000), LIMITS);
        assert_eq!(verdict(Status::Resolved, &unheard, 59_000), Verdict::Wait);
        assert_eq!(verdict(Status::Resolved, &unheard, 60_500), Verdict::Believe);
        let firing = Assertion::Firing { starts_at: UnixMs(10_000) };
        let late = merge(Some(&unheard.span), firing, UnixMs(66_000), LIMITS);
        assert_eq!(verdict(Status::Firing, &late, 60_500), Verdict::Record);
    }

    #[test]
    fn an_alertmanager_that_missed_an_end_tells_nothing_new() {
        let url = "http://10.0.0.3:8420/prometheus/graph?g0.expr=up";
        let at = UnixMs;
        let open = merge(None, Assertion::Firing { starts_at: at(10_000) }, at(11_000), LIMITS);
        let end = Assertion::Resolved { starts_at: at(10_000), ends_at: at(60_000) };
        let closed = merge(Some(&open.span), end, at(61_000), LIMITS).span;
        let again = |starts_at, sight: Option<&ReplicaAlerts>| {
            let firing = Assertion::Firing { starts_at: at(starts_at) };
            let merged = merge(Some(&closed), firing, at(200_000), LIMITS);
            assert_eq!(merged.meaning, Meaning::Opened);
            let alert = Alert { starts_at: at(starts_at), ..alert(Status::Firing, url) };
            judge(&alert, &merged, true, None, false, sight)
        };
        assert_eq!(again(12_000, None), Verdict::Look);
        assert_eq!(again(12_000, Some(&sight(&[(A, None)]))), Verdict::Record);
        assert_eq!(again(12_000, Some(&sight(&[(A, Some(12_000))]))), Verdict::Believe);
        assert_eq!(again(12_000, Some(&sight(&[]))), Verdict::Believe);
        let blind = ReplicaAlerts { is_blind: true, ..sight(&[(A, None)]) };
        assert_eq!(again(12_000, Some(&blind)), Verdict::Wait);
        assert_eq!(again(170_000, None), Verdict::Believe, "it began after that");
    }

    #[test]
    fn what_only_a_returning_node_has_fired_for_a_while_waits_until_it_has_caught_up() {
        let belated = |has_waited, sight: &ReplicaAlerts| {
            let fires = Assertion::Firing { starts_at: UnixMs(10_000) };
            let opened = merge(None, fires, UnixMs(190_000), LIMITS);
            let alert = alert(Status::Firing, "http://10.0.0.3:8420/prometheus/graph?g0.expr=up");
            judge(&alert, &opened, true, None, has_waited, Some(sight))
        };
        let (alone, gone) = (sight(&[(A, None), (CUT, Some(0))]), sight(&[(A, None), (CUT, None)]));
        let returning = ReplicaAlerts { unsettled: [CUT].into(), ..alone.clone() };
        assert_eq!(belated(false, &returning), Verdict::Wait);
        assert_eq!(belated(true, &gone), Verdict::Record);
        assert_eq!(belated(true, &alone), Verdict::Believe, "it still fires");
        assert_eq!(belated(false, &gone), Verdict::Believe, "it may be of another Prometheus");
        let blind = ReplicaAlerts { is_blind: true, ..returning };
        assert_eq!(belated(false, &blind), Verdict::Believe, "no replica knows better");
    }

    #[test]
    fn who_was_cut_off_is_doubted_for_as_long_as_the_rule_sees_it() {
        let left =
            |for_ms, memory_ms| Doubt { node: CUT, for_ms, gap_ms: 60_000 }.of(memory_ms).for_ms;
        assert_eq!(left(74_000, None), 74_000);
        assert_eq!(left(74_000, Some(0)), 14_000);
        assert_eq!(left(74_000, Some(10_000)), 24_000);
        assert_eq!(left(74_000, Some(600_000)), 74_000);
        assert_eq!(left(20_000, Some(10_000)), 0);
    }

    #[test]
    fn alerts_that_are_not_of_our_replicas_are_believed() {
        assert_eq!(new(None, 9, "http://ci.example.org/build/7"), Verdict::Believe);
    }
}
