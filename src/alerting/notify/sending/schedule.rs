//! The retry schedule of deliveries, and the notifier's other time limits.

use crate::{
    audience::recipients::FALLBACK_AFTER_MS, content::graph::DEADLINE, record::delivery::Delivery,
};
use std::time::Duration;
use watchkeep_channel::{
    cause::Cause,
    outcome::{Class, Outcome},
    {self as channel},
};
use watchkeep_egress::outgoing::NO_SUCH_NAME;
use watchkeep_model::UnixMs;

/// The notifier's time limits and bounds; tests use shorter ones.
#[derive(Debug, Clone)]
pub struct Tuning {
    /// The longest wait after the first failed attempt, the second, and so on; the last one repeats. The actual wait is
    /// a random fraction of it.
    pub waits: Vec<Duration>,
    /// A new leader waits this long before it retries what the previous one was sending.
    pub grace: Duration,
    /// Longest time for one write of the queue.
    pub write_deadline: Duration,
    /// After this long without quorum, a node stores incoming alerts in its spool.
    pub hold: Duration,
    /// How long a message waits for its picture. Each query to a replica of Prometheus gets half of it.
    pub picture: Duration,
    /// Attempts at once over one channel.
    pub per_channel: usize,
    /// Attempts at once.
    pub in_flight: usize,
    /// Near a service's rate limit, messages are spaced by this, so that each can carry more alerts.
    pub gather: Duration,
    /// Due deliveries of a failing channel that are merged into one.
    pub merge_failing: usize,
    /// Due deliveries of any channel that are merged into one.
    pub merge_any: usize,
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            waits: [5, 15, 30, 60, 120, 300, 600].map(Duration::from_secs).into(),
            grace: Duration::from_secs(2),
            write_deadline: Duration::from_secs(5),
            hold: Duration::from_secs(5),
            picture: DEADLINE,
            per_channel: 8,
            in_flight: 64,
            gather: Duration::from_secs(10),
            merge_failing: 10,
            merge_any: 200,
        }
    }
}

/// What to do after an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Next {
    /// It was delivered.
    Done,
    /// Retry at this time.
    Again(UnixMs),
    /// Give up.
    Fail,
}

/// How long a name that does not exist is retried. In a closed network it may come back.
const NO_NAME_MS: u64 = 3_600_000;

/// With the default waits these span 14 to 29 minutes: DingTalk blocks a robot for ten.
const MAX_SOFT_REFUSALS: usize = 9;
/// Attempts that may be billed, for each message.
const MAX_PAID_ATTEMPTS: usize = 3;
/// A paid channel leaves out the shortest waits, since it has so few attempts.
const PAID_FIRST_STEP: usize = 2;

/// Whether the service may have sent, and billed, the message.
pub(crate) fn may_be_billed(outcome: &Outcome) -> bool {
    let is_unreached = matches!(
        outcome.cause,
        Some(Cause::NoName | Cause::NoConnection | Cause::Certificate | Cause::Proxy)
    );
    !is_unreached && outcome.class != Class::Limited
}

fn is_exhausted(delivery: &Delivery) -> bool {
    let billed =
        delivery.attempts.iter().filter(|it| it.outcome.as_ref().is_none_or(may_be_billed));
    delivery.soft_refusals() >= MAX_SOFT_REFUSALS
        || channel::is_paid(&delivery.kind) && billed.count() >= MAX_PAID_ATTEMPTS
}

/// For how long its attempts have failed because the host name does not exist.
fn unresolved_ms(delivery: &Delivery, now: UnixMs) -> u64 {
    let is_unknown_name =
        |outcome: &Outcome| outcome.cause == Some(Cause::NoName) && outcome.detail == NO_SUCH_NAME;
    let latest = delivery.attempts.iter().rev();
    let failed = latest.take_while(|it| it.outcome.as_ref().is_some_and(is_unknown_name));
    failed.last().map_or(0, |first| now.since(first.at))
}

/// Whether it has a fallback, which shows in its short lifetime. A digest's lifetime may be a few minutes longer.
pub(crate) fn has_fallback(delivery: &Delivery) -> bool {
    delivery.expires_at.since(delivery.created) <= 2 * FALLBACK_AFTER_MS
}

/// Decides what to do after the latest attempt; `random` is in `[0, 1)`. Waiting for a rate limit postpones the expiry
/// by as much, so that limits never make a delivery fail, unless it has a fallback.
pub(crate) fn next(
    delivery: &mut Delivery,
    outcome: &Outcome,
    now: UnixMs,
    random: f64,
    waits: &[Duration],
) -> Next {
    let requested_wait = outcome.wait_ms.unwrap_or(0);
    match outcome.class {
        Class::Delivered | Class::Accepted => Next::Done,
        Class::Rejected => Next::Fail,
        Class::Limited if has_fallback(delivery) => {
            let at = UnixMs(now.0.saturating_add(requested_wait));
            if at > delivery.expires_at { Next::Fail } else { Next::Again(at) }
        }
        Class::Limited => {
            delivery.expires_at = UnixMs(delivery.expires_at.0.saturating_add(requested_wait));
            Next::Again(UnixMs(now.0.saturating_add(requested_wait)))
        }
        Class::Retry if unresolved_ms(delivery, now) >= NO_NAME_MS => Next::Fail,
        Class::Retry | Class::Unknown if is_exhausted(delivery) => Next::Fail,
        Class::Retry | Class::Unknown => {
            let step = usize::try_from(delivery.n_attempts.saturating_sub(1)).unwrap_or(usize::MAX);
            let is_paid = channel::is_paid(&delivery.kind) && may_be_billed(outcome);
            let step = if is_paid { step.saturating_add(PAID_FIRST_STEP) } else { step };
            // Short draws would use up a small number of attempts within seconds.
            let least = if is_paid || outcome.is_soft_refusal() { 0.5 } else { 0.02 };
            let longest = waits.get(step).or(waits.last()).copied().unwrap_or_default();
            let drawn = longest.mul_f64(random.clamp(least, 1.0)).as_millis();
            let wait = u64::try_from(drawn).unwrap_or(u64::MAX).max(requested_wait);
            let at = UnixMs(now.0.saturating_add(wait));
            if at > delivery.expires_at { Next::Fail } else { Next::Again(at) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::delivery::DeliveryId;
    use watchkeep_channel::message::NotificationKind;
    use watchkeep_model::NodeId;

    fn delivery() -> Delivery {
        Delivery {
            id: DeliveryId(1),
            created: UnixMs(0),
            receiver: "ops".into(),
            channel: "a".into(),
            kind: "webhook".into(),
            to: String::new(),
            about: NotificationKind::Firing,
            group_labels: Default::default(),
            items: Vec::new(),
            truncated_alerts: 0,
            merged: 0,
            omitted: 0,
            expires_at: UnixMs(3_600_000),
            next_at: UnixMs(0),
            n_attempts: 0,
            attempts: Vec::new(),
            local: false,
            person: None,
            changes: None,
        }
    }

    fn outcome(class: Class, wait_ms: Option<u64>) -> Outcome {
        Outcome { wait_ms, ..Outcome::new(class, "") }
    }

    #[test]
    fn waits_grow_to_the_last_and_end_with_the_schedule() {
        let mut delivery = delivery();
        let waits = Tuning::default().waits;
        let mut now = UnixMs(0);
        let mut attempts = 0;
        loop {
            delivery.begin(now, NodeId(1), 1);
            attempts += 1;
            match next(&mut delivery, &outcome(Class::Retry, None), now, 1.0, &waits) {
                Next::Again(at) => now = at,
                Next::Fail => break,
                Next::Done => panic!("a failed attempt is not done"),
            }
        }
        // 5 + 15 + 30 + 60 + 120 + 300 s, then every 600 s within the hour.
        assert_eq!((attempts, now), (12, UnixMs(3_530_000)));
    }

    /// Minutes until a delivery with a lifetime of a day is given up, if every attempt has this outcome.
    fn lasts(outcome: &Outcome) -> u64 {
        let waits = Tuning::default().waits;
        let mut delivery = Delivery { expires_at: UnixMs(24 * 3_600_000), ..delivery() };
        let mut now = UnixMs(0);
        loop {
            delivery.begin(now, NodeId(1), 1);
            delivery.end(outcome.clone());
            let Next::Again(at) = next(&mut delivery, outcome, now, 1.0, &waits) else { break };
            now = at;
        }
        now.0 / 60_000
    }

    #[test]
    fn a_name_that_does_not_exist_is_tried_for_an_hour_and_a_silent_resolver_for_a_day() {
        let unresolved = |detail: &str| Outcome::with_cause(Class::Retry, Cause::NoName, detail);
        let minutes = lasts(&unresolved(NO_SUCH_NAME));
        assert!((60..=70).contains(&minutes), "{minutes}");
        assert!(lasts(&unresolved("no answer within 5 s")) > 23 * 60);
    }

    /// The number of attempts over a channel of `kind` if all have this outcome, and the least seconds that they span.
    fn attempts(kind: &str, outcome: &Outcome) -> (u32, u64) {
        let waits = Tuning::default().waits;
        let mut delivery = Delivery { kind: kind.into(), ..delivery() };
        let mut now = UnixMs(0);
        loop {
            delivery.begin(now, NodeId(1), 1);
            delivery.end(outcome.clone());
            let Next::Again(at) = next(&mut delivery, outcome, now, 0.0, &waits) else { break };
            now = at;
        }
        (delivery.n_attempts, now.0 / 1_000)
    }

    #[test]
    fn an_unrecognized_refusal_is_retried_for_longer_than_a_robot_is_blocked() {
        assert_eq!(attempts("dingtalk-robot", &Outcome::unrecognized("999999")), (9, 865));
    }

    #[test]
    fn a_paid_message_has_three_attempts_that_may_be_billed() {
        let no_response = Outcome::with_cause(Class::Unknown, Cause::NoAnswer, "");
        let phone_off = Outcome::with_cause(Class::Retry, Cause::Recipient, "30003");
        for outcome in [Outcome::unrecognized("isv.NEW"), no_response, phone_off] {
            assert_eq!(attempts("aliyun-sms", &outcome), (3, 45), "{outcome:?}");
        }
        let no_network = Outcome::with_cause(Class::Retry, Cause::NoConnection, "");
        assert!(attempts("aliyun-sms", &no_network).1 > 3_500, "nothing was billed");
    }

    #[test]
    fn a_requested_wait_is_kept_and_a_rate_limit_postpones_the_expiry() {
        let mut delivery = delivery();
        delivery.begin(UnixMs(0), NodeId(1), 1);
        let retry = outcome(Class::Retry, Some(70_000));
        let waits = Tuning::default().waits;
        assert_eq!(
            next(&mut delivery, &retry, UnixMs(0), 0.1, &waits),
            Next::Again(UnixMs(70_000))
        );
        let limited = outcome(Class::Limited, Some(3_600_000));
        let now = UnixMs(3_000_000);
        let Next::Again(at) = next(&mut delivery, &limited, now, 0.1, &waits) else {
            panic!("a limit is no reason to give up")
        };
        assert_eq!((at, delivery.expires_at), (UnixMs(6_600_000), UnixMs(7_200_000)));
    }

    #[test]
    fn a_delivery_with_a_fallback_does_not_wait_for_a_long_rate_limit() {
        let after = |wait_ms| {
            let mut delivery = Delivery { expires_at: UnixMs(FALLBACK_AFTER_MS), ..delivery() };
            delivery.begin(UnixMs(0), NodeId(1), 1);
            let limited = outcome(Class::Limited, Some(wait_ms));
            next(&mut delivery, &limited, UnixMs(0), 0.1, &Tuning::default().waits)
        };
        assert_eq!(after(60_000), Next::Again(UnixMs(60_000)));
        assert_eq!(after(3_600_000), Next::Fail);
    }
}
