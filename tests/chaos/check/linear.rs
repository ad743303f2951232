//! The linearizability check: is there an order of one key's operations that respects real time and explains every
//! response?
//!
//! This is the search of Wing and Gong with Lowe's memoisation. Take any operation that was called before the
//! earliest remaining return, check that the register allows it, continue, and backtrack when stuck. The same set of
//! taken operations with the same content is never visited twice. An operation with unknown outcome may be taken at
//! any time after its call, or never.

use super::{
    super::history::{End, Exchange, Op, Swapped},
    Verdict,
};
use std::collections::{HashMap, HashSet};

/// The search gives up on a key after this many steps.
const STEPS_MAX: u64 = 4_000_000;

/// What an operation does to a register. Contents are numbered, and 0 means absent.
#[derive(Debug, Clone, Copy)]
enum Step {
    Read(u32),
    Put(u32),
    Swap { from: u32, to: u32 },
    Lost { from: u32 },
}

impl Step {
    /// The content afterwards; `None` = cannot have happened at `content`.
    fn apply(self, content: u32) -> Option<u32> {
        match self {
            Self::Read(found) => (found == content).then_some(content),
            Self::Put(to) => Some(to),
            Self::Swap { from, to } => (from == content).then_some(to),
            Self::Lost { from } => (from != content).then_some(content),
        }
    }
}

/// The call or the return of an operation.
#[derive(Clone, Copy)]
struct Event {
    step: usize,
    is_return: bool,
}

/// Checks one key, which is absent at first.
pub fn check(key: &str, ops: &[&Op]) -> Verdict {
    let (steps, events) = translate(ops);
    let mut verdict = Verdict::default();
    match Search::new(&steps, &events).run() {
        SearchResult::Order => {}
        SearchResult::Nothing { stuck_at } => {
            let op = steps[stuck_at].0;
            verdict.violations.push(format!("{key} is not linearizable: no order explains {op:?}"));
        }
        SearchResult::GaveUp => verdict.undecided.push(format!("{key}: {} operations", ops.len())),
    }
    verdict
}

/// Returns the steps, and their calls and returns in order of time. At equal times, calls come first.
fn translate<'o>(ops: &[&'o Op]) -> (Vec<(&'o Op, Step)>, Vec<Event>) {
    let mut contents = Contents::of(ops);
    let steps: Vec<(&Op, Step)> =
        ops.iter().filter_map(|op| Some((*op, contents.step(op)?))).collect();
    let mut ends = Vec::new();
    for (step, (op, _)) in steps.iter().enumerate() {
        ends.push((op.call_us, false, step));
        if op.end == End::Ok {
            ends.push((op.ret_us, true, step));
        }
    }
    ends.sort_unstable();
    let events = ends.into_iter().map(|(_, is_return, step)| Event { step, is_return }).collect();
    (steps, events)
}

/// Assigns numbers to values.
struct Contents<'o> {
    values: HashMap<&'o str, u32>,
    /// The value of each revision that some client has seen.
    revisions: HashMap<u64, &'o str>,
}

impl<'o> Contents<'o> {
    fn of(ops: &[&'o Op]) -> Self {
        let mut revisions = HashMap::new();
        for op in ops {
            revisions.extend(op.acknowledged().map(|(value, revision)| (revision, value)));
            revisions.extend(op.seen().map(|seen| (seen.revision, seen.value.as_str())));
        }
        Self { values: HashMap::new(), revisions }
    }

    fn number(&mut self, value: &'o str) -> u32 {
        let next = u32::try_from(self.values.len() + 1).unwrap();
        *self.values.entry(value).or_insert(next)
    }

    fn expected(&mut self, revision: Option<u64>) -> u32 {
        match revision {
            None => 0,
            Some(revision) => match self.revisions.get(&revision).copied() {
                Some(value) => self.number(value),
                None => u32::MAX,
            },
        }
    }

    fn step(&mut self, op: &'o Op) -> Option<Step> {
        match (&op.what, op.end) {
            (_, End::Fail) | (Exchange::Fresh { .. } | Exchange::Repeat { .. }, _) => None,
            (Exchange::Read(_), End::Info) => None,
            (Exchange::Read(found), End::Ok) => {
                Some(Step::Read(found.as_ref().map_or(0, |seen| self.number(&seen.value))))
            }
            (Exchange::Put { value, .. }, _) => Some(Step::Put(self.number(value))),
            (Exchange::Swap { expected, outcome: Swapped::Lost, .. }, End::Ok) => {
                Some(Step::Lost { from: self.expected(*expected) })
            }
            (Exchange::Swap { expected, value, .. }, _) => {
                let from = self.expected(*expected);
                Some(Step::Swap { from, to: self.number(value) })
            }
        }
    }
}

enum SearchResult {
    Order,
    Nothing { stuck_at: usize },
    GaveUp,
}

/// The remaining events form a doubly linked list over `events`. Its indexes are shifted by one, so that 0 is the
/// head.
struct Search<'s, 'o> {
    steps: &'s [(&'o Op, Step)],
    events: &'s [Event],
    next: Vec<usize>,
    previous: Vec<usize>,
    return_of: HashMap<usize, usize>,
    taken: Vec<u64>,
    n_returns: usize,
    content: u32,
    path: Vec<(usize, u32)>,
    seen: HashSet<(Vec<u64>, u32)>,
}

impl<'s, 'o> Search<'s, 'o> {
    fn new(steps: &'s [(&'o Op, Step)], events: &'s [Event]) -> Self {
        let n = events.len() + 1;
        let returns = events.iter().enumerate().filter(|(_, event)| event.is_return);
        let return_of: HashMap<usize, usize> =
            returns.map(|(index, event)| (event.step, index + 1)).collect();
        Self {
            steps,
            events,
            next: (1..=n).collect(),
            previous: (0..=n).map(|index| index.saturating_sub(1)).collect(),
            n_returns: return_of.len(),
            return_of,
            taken: vec![0; steps.len().div_ceil(64)],
            content: 0,
            path: Vec::new(),
            seen: HashSet::new(),
        }
    }

    fn run(mut self) -> SearchResult {
        let end = self.events.len() + 1;
        let mut index = self.next[0];
        let mut deepest = 0;
        let mut stuck_at = 0;
        for _ in 0..STEPS_MAX {
            if self.n_returns == 0 {
                return SearchResult::Order;
            }
            let event = (index < end).then(|| self.events[index - 1]);
            match event {
                Some(Event { step, is_return: false }) => {
                    index = if self.take(index, step) { self.next[0] } else { self.next[index] };
                }
                stuck => {
                    if let Some(event) = stuck
                        && self.path.len() >= deepest
                    {
                        (deepest, stuck_at) = (self.path.len(), event.step);
                    }
                    let Some(back) = self.backtrack() else {
                        return SearchResult::Nothing { stuck_at };
                    };
                    index = self.next[back];
                }
            }
        }
        SearchResult::GaveUp
    }

    /// Takes the step called at `index`, if the register allows it and this was not tried before.
    fn take(&mut self, index: usize, step: usize) -> bool {
        let Some(content) = self.steps[step].1.apply(self.content) else { return false };
        self.taken[step / 64] |= 1 << (step % 64);
        if !self.seen.insert((self.taken.clone(), content)) {
            self.taken[step / 64] &= !(1 << (step % 64));
            return false;
        }
        self.path.push((index, self.content));
        self.content = content;
        self.unlink(index);
        if let Some(&at) = self.return_of.get(&step) {
            self.unlink(at);
            self.n_returns -= 1;
        }
        true
    }

    /// Undoes the last step, and returns the index of its call.
    fn backtrack(&mut self) -> Option<usize> {
        let (index, content) = self.path.pop()?;
        let step = self.events[index - 1].step;
        if let Some(&at) = self.return_of.get(&step) {
            self.link(at);
            self.n_returns += 1;
        }
        self.link(index);
        self.taken[step / 64] &= !(1 << (step % 64));
        self.content = content;
        Some(index)
    }

    fn unlink(&mut self, index: usize) {
        let before = self.previous[index];
        let after = self.next[index];
        self.next[before] = after;
        self.previous[after] = before;
    }

    fn link(&mut self, index: usize) {
        let before = self.previous[index];
        let after = self.next[index];
        self.next[before] = index;
        self.previous[after] = index;
    }
}
