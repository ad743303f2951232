//! A client: reads and writes through random nodes, and records the results.

use super::{
    history::{End, Exchange, Op, Seen, Swapped},
    node::Incarnation,
    rng::Rng,
    world::World,
};
use crate::{
    Store, WriteError,
    command::{Change, Command, Precondition},
    tests::{name, project},
};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};
use watchkeep_model::{Kind, UnixMs, label::Labels};

const N_KEYS: u64 = 3;
const DEADLINE: Duration = Duration::from_secs(2);

pub(super) struct Client {
    id: u32,
    world: Arc<World>,
    rng: Rng,
    n_writes: u32,
    /// The revision at which this client last saw each key; `None` if the key was absent.
    known: HashMap<String, Option<u64>>,
    /// An acknowledged write, to be sent again.
    acknowledged: Option<(String, Command, u64)>,
}

impl Client {
    pub(super) fn new(id: u32, world: Arc<World>, rng: Rng) -> Self {
        Self { id, world, rng, n_writes: 0, known: HashMap::new(), acknowledged: None }
    }

    pub(super) async fn run(mut self, until: Instant) {
        while Instant::now() < until {
            sleep(self.rng.millis(5..100)).await;
            let node = self.rng.index(self.world.nodes.len());
            let Some(incarnation) = self.world.nodes[node].incarnation() else { continue };
            let key = format!("k{}", self.rng.within(0..N_KEYS));
            let call_us = self.world.trace.micros();
            let (end, what, key) = match self.rng.within(0..100) {
                0..30 => self.read(&incarnation, key).await,
                30..65 => self.put(&incarnation, key).await,
                65..90 => self.swap(&incarnation, key).await,
                _ => match self.acknowledged.take() {
                    None => continue,
                    Some(write) => self.repeat(&incarnation, write).await,
                },
            };
            // A node that lost power meanwhile cannot have responded, so the outcome is unknown.
            let end = if incarnation.power.is_off() && end == End::Ok { End::Info } else { end };
            let op = Op {
                client: self.id,
                node,
                key,
                call_us,
                ret_us: self.world.trace.micros(),
                end,
                what,
            };
            self.learn(&op);
            self.world.trace.note(format_args!("client {op:?}"));
            self.world.history.lock().unwrap().push(op);
        }
    }

    fn learn(&mut self, op: &Op) {
        if op.end != End::Ok {
            return;
        }
        if let Some((_, revision)) = op.acknowledged() {
            self.known.insert(op.key.clone(), Some(revision));
        } else if let Exchange::Read(found) = &op.what {
            self.known.insert(op.key.clone(), found.as_ref().map(|seen| seen.revision));
        }
    }

    async fn read(&self, incarnation: &Incarnation, key: String) -> (End, Exchange, String) {
        let end = match incarnation.store.barrier(DEADLINE).await {
            Ok(_) => End::Ok,
            Err(_) => End::Info,
        };
        (end, Exchange::Read(seen(&incarnation.store, &key)), key)
    }

    async fn put(&mut self, incarnation: &Incarnation, key: String) -> (End, Exchange, String) {
        let (value, command) = self.command(&key, vec![]);
        let (end, revision) = match incarnation.store.write(command.clone(), DEADLINE).await {
            Ok(written) => {
                self.acknowledged = Some((key.clone(), command, written.index));
                (End::Ok, written.index)
            }
            Err(error) => (classify(&error), 0),
        };
        (end, Exchange::Put { value, revision }, key)
    }

    async fn swap(&mut self, incarnation: &Incarnation, key: String) -> (End, Exchange, String) {
        let expected = self.known.get(&key).copied().flatten();
        let guard = match expected {
            Some(revision) => {
                Precondition::Revision(project(&key), watchkeep_model::Revision(revision))
            }
            None => Precondition::Absent(project(&key)),
        };
        let (value, command) = self.command(&key, vec![guard]);
        let (end, outcome) = match incarnation.store.write(command, DEADLINE).await {
            Ok(written) => (End::Ok, Swapped::Done(written.index)),
            Err(WriteError::Precondition(_)) => {
                self.known.remove(&key);
                (End::Ok, Swapped::Lost)
            }
            Err(error) => (classify(&error), Swapped::Lost),
        };
        (end, Exchange::Swap { expected, value, outcome }, key)
    }

    async fn repeat(
        &self,
        incarnation: &Incarnation,
        (key, command, first): (String, Command, u64),
    ) -> (End, Exchange, String) {
        match incarnation.store.write(command, DEADLINE).await {
            Ok(written) => (End::Ok, Exchange::Repeat { first, again: written.index }, key),
            Err(_) => (End::Info, Exchange::Repeat { first, again: first }, key),
        }
    }

    /// A unique value, and the command that writes it.
    fn command(&mut self, key: &str, preconditions: Vec<Precondition>) -> (String, Command) {
        self.n_writes += 1;
        let value = format!("{}-{}", self.id, self.n_writes);
        let kind = Kind::Project;
        let labels = Labels::new();
        let spec = serde_json::json!({ "title": value });
        let command = Command {
            request: u128::from(self.rng.next()) << 64 | u128::from(self.rng.next()),
            actor: "simulated".to_owned(),
            why: String::new(),
            at: UnixMs(self.world.trace.micros() / 1000),
            preconditions,
            changes: vec![Change::Put { kind, name: name(key), labels, spec }],
        };
        (value, command)
    }
}

/// A write that was not acknowledged may have happened.
fn classify(error: &WriteError) -> End {
    if matches!(error, WriteError::Refused(_)) { End::Fail } else { End::Info }
}

/// A key as this node shows it.
pub(super) fn seen(store: &Store, key: &str) -> Option<Seen> {
    let state = store.state();
    let found = state.get(Kind::Project, key)?;
    let value = found.spec["title"].as_str().unwrap().to_owned();
    Some(Seen { value, revision: found.revision.0 })
}
