//! Revisions are log indexes, so they claim an order, which must agree with real time: an operation that starts after
//! a revision was returned never sees an older one. Also, a revision always has the same value.

use super::{
    super::history::{End, Exchange, Op, Swapped},
    Verdict,
};
use std::collections::HashMap;

/// Checks one key.
pub fn check(key: &str, ops: &[&Op]) -> Verdict {
    let mut verdict = Verdict::default();
    verdict.violations.extend(unique_values(key, ops));
    verdict.violations.extend(order(key, ops));
    verdict.violations.extend(ops.iter().filter_map(|op| single(key, op)));
    verdict.violations.extend(swaps(key, ops));
    verdict
}

/// One value for a revision, one revision for a value.
fn unique_values(key: &str, ops: &[&Op]) -> Vec<String> {
    let mut values = HashMap::new();
    let mut revisions = HashMap::new();
    let mut wrong = Vec::new();
    for op in ops {
        let seen = op.seen().map(|seen| (seen.value.as_str(), seen.revision));
        let Some((value, revision)) = seen.or(op.acknowledged()) else { continue };
        let known = *values.entry(revision).or_insert(value);
        let at = *revisions.entry(value).or_insert(revision);
        if known != value {
            wrong.push(format!("{key} at {revision} is both {known} and {value}"));
        }
        if at != revision {
            wrong.push(format!("{key} = {value} was written at {at} and again at {revision}"));
        }
    }
    wrong
}

/// The revision at which the operation saw the object. A lost swap reveals none.
fn observed_revision(op: &Op) -> Option<u64> {
    match (&op.what, op.end) {
        (Exchange::Read(found), End::Ok) => Some(found.as_ref().map_or(0, |seen| seen.revision)),
        _ => op.acknowledged().map(|(_, revision)| revision),
    }
}

/// No operation sees an older revision than one that was returned before its call.
fn order(key: &str, ops: &[&Op]) -> Vec<String> {
    let mut by_return: Vec<(&Op, u64)> =
        ops.iter().filter_map(|op| Some((*op, observed_revision(op)?))).collect();
    let by_call = by_return.clone();
    by_return.sort_by_key(|(op, _)| op.ret_us);
    let mut returned = by_return.into_iter().peekable();
    let mut newest: Option<(&Op, u64)> = None;
    let mut wrong = Vec::new();
    for (op, at) in by_call {
        while let Some(before) = returned.next_if(|(before, _)| before.ret_us < op.call_us) {
            if newest.is_none_or(|(_, newest)| newest < before.1) {
                newest = Some(before);
            }
        }
        let Some((before, revision)) = newest else { continue };
        if at < revision || (at == revision && op.acknowledged().is_some()) {
            wrong.push(format!("{key} went back from {revision} to {at}: {before:?} then {op:?}"));
        }
    }
    wrong
}

/// Checks what a single response must satisfy on its own.
fn single(key: &str, op: &Op) -> Option<String> {
    let good = match (&op.what, op.end) {
        (Exchange::Fresh { at_least, found }, End::Ok) => {
            found.as_ref().is_some_and(|seen| seen.revision >= *at_least)
        }
        (Exchange::Repeat { first, again }, End::Ok) => first == again,
        (Exchange::Swap { expected, outcome: Swapped::Done(at), .. }, End::Ok) => {
            *expected < Some(*at)
        }
        _ => true,
    };
    (!good).then(|| format!("{key}: {op:?} cannot be"))
}

/// No write may lie between the revision that a swap replaced and the swap itself.
fn swaps(key: &str, ops: &[&Op]) -> Vec<String> {
    let mut writes: Vec<u64> = ops
        .iter()
        .filter_map(|op| op.acknowledged().map(|w| w.1).or(op.seen().map(|seen| seen.revision)))
        .collect();
    writes.sort_unstable();
    writes.dedup();
    let lost = |op: &&&Op| match (&op.what, op.end) {
        (Exchange::Swap { expected, outcome: Swapped::Done(at), .. }, End::Ok) => {
            let before = writes.partition_point(|revision| revision < at);
            before.checked_sub(1).map(|index| writes[index]) != *expected
        }
        _ => false,
    };
    let describe = |op: &&Op| format!("{key}: an update was lost, somebody wrote before {op:?}");
    ops.iter().filter(lost).map(describe).collect()
}
