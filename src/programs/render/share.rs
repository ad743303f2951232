//! Divides the targets among the shards by the hash of their addresses. So a target is on the same shard in every job,
//! and each shard can select its own without communication. A target may also be pinned to a shard.
//!
//! While the number of shards changes, what moves is scraped by the new shard and by the old one:
//!
//! ```text
//! old shard  node ┤ node@@moving ──────────────── ┤
//!                 ┤ node@@staying ─────────────── ┤ node ──►
//! new shard         node ─────────────────────────────────►
//! ```
//! Prometheus writes staleness markers for a target that leaves a pool, and a query over both shards would show them as
//! a gap. It writes none when a whole pool ends. So no target ever leaves a pool: pools with other names take over.
//!
//! Our own programs are not divided: each shard scrapes them all. They are few, and so rules about the whole cluster
//! work on every shard.

use super::Context;
use serde_json::{Map, Value, json};
use watchkeep_model::shard::{Shard, Spread};

/// Temporary labels. Prometheus drops those that begin with `__` after relabelling.
const HASH: &str = "__tmp_watchkeep_shard";
const HASH_BEFORE: &str = "__tmp_watchkeep_shard_before";
/// The label of a target that is pinned to a shard.
pub(super) const PINNED: &str = "__watchkeep_shard";
/// Ends the name of a pool with targets that move. No project has an empty name.
const MOVING: &str = "@@moving";
/// Ends the name of the pool with the targets that stay meanwhile.
const STAYING: &str = "@@staying";

/// Whether a pool of Prometheus has targets that another shard scrapes as well.
#[must_use]
pub fn is_moving(pool: &str) -> bool {
    pool.ends_with(MOVING)
}

/// The share of one shard.
pub(super) struct Share {
    shard: Shard,
    spread: Spread,
    has_pinned_targets: bool,
}

impl Share {
    pub(super) fn of(context: &Context<'_>, shard: Shard) -> Self {
        let spread = Spread::of(context.state);
        let has_pinned_targets = spread.scraping() > 1
            && crate::target_index::TargetIndex::of(context.state).names_shards;
        Self { shard, spread, has_pinned_targets }
    }

    /// This shard's scrape pools for a job. Our relabelling comes before the job's own, which may replace all addresses
    /// by that of a prober.
    pub(super) fn part_of(&self, job: Map<String, Value>) -> Vec<Value> {
        let number = self.shard.number();
        let wanted = self.spread.wanted;
        let mut parts = Vec::new();
        // If only one shard is left, it gets all targets, so none moves away from it.
        let leaves = |before: &u16| number < *before && (number > 0 || wanted > 1);
        let before = self.spread.before.filter(leaves);
        if let Some(before) = before {
            parts.push(relabelled(self.moving(before), renamed(job.clone(), MOVING)));
        }
        if number < wanted {
            let mut rules: Vec<Value> = before.map(|_| job_without(STAYING)).into_iter().collect();
            rules.extend(self.number_of(HASH, wanted));
            rules.extend((wanted > 1).then(|| self.is_mine("keep", HASH)));
            let job = if before.is_some() { renamed(job, STAYING) } else { job };
            parts.insert(0, relabelled(rules, job));
        }
        parts
    }

    /// The rules that keep the targets which move from this shard to another.
    fn moving(&self, before: u16) -> Vec<Value> {
        let mut rules = vec![job_without(MOVING)];
        rules.extend(self.number_of(HASH_BEFORE, before));
        rules.extend((before > 1).then(|| self.is_mine("keep", HASH_BEFORE)));
        rules.extend(self.number_of(HASH, self.spread.wanted));
        rules.extend((self.spread.wanted > 1).then(|| self.is_mine("drop", HASH)));
        rules
    }

    /// Puts the number of a target's shard into `label`, where there are several.
    fn number_of(&self, label: &str, n_shards: u16) -> Vec<Value> {
        if n_shards < 2 {
            return Vec::new();
        }
        let hashed = json!({"action": "hashmod", "modulus": n_shards,
            "source_labels": ["__address__"], "target_label": label});
        let pinned = || {
            json!({"source_labels": [PINNED], "regex": format!("([0-{}])", n_shards - 1),
                "target_label": label, "replacement": "$1"})
        };
        [hashed].into_iter().chain(self.has_pinned_targets.then(pinned)).collect()
    }

    fn is_mine(&self, action: &str, label: &str) -> Value {
        json!({"action": action, "regex": self.shard.number().to_string(), "source_labels": [label]})
    }
}

fn renamed(mut job: Map<String, Value>, ending: &str) -> Map<String, Value> {
    if let Some(Value::String(name)) = job.get_mut("job_name") {
        name.push_str(ending);
    }
    job
}

/// The rule that strips `ending` from the label `job`.
fn job_without(ending: &str) -> Value {
    json!({"source_labels": ["job"], "regex": format!("(.+){ending}"),
        "target_label": "job", "replacement": "$1"})
}

/// The job with `rules` before its own.
fn relabelled(mut rules: Vec<Value>, mut job: Map<String, Value>) -> Value {
    if rules.is_empty() {
        return Value::Object(job);
    }
    match job.remove("relabel_configs") {
        Some(Value::Array(declared)) => rules.extend(declared),
        // Not a list: promtool will report that.
        Some(other) => rules.push(other),
        None => {}
    }
    job.insert("relabel_configs".to_owned(), rules.into());
    Value::Object(job)
}

#[cfg(test)]
mod tests {
    use crate::{
        Placement,
        fixture::{put, two_shards, with_thanos},
        render,
    };
    use serde_json::{Value, json};
    use std::collections::{BTreeMap, BTreeSet};
    use watchkeep_model::{
        Kind, UnixMs,
        cluster::DeclaredState,
        shard::{Settled, Shard},
    };

    fn shards(state: &mut DeclaredState, wanted: u16, settled: u16, running: u16) {
        put(state, Kind::Settings, "default", json!({"prometheus": {"shards": wanted}}));
        state.meta.settled = Some(Settled { shards: settled, running, since: UnixMs(1) });
    }

    /// The relabelling of each pool of a job, by the shard that has it. Both replicas have the same.
    fn pools(state: &DeclaredState, job: &str) -> BTreeMap<(u16, String), Vec<Value>> {
        let mut pools = BTreeMap::new();
        for ((shard, _), node) in Placement::of(state).prometheus {
            let rendered = render(state, node, &with_thanos()).unwrap().components;
            let config = &rendered[shard.prometheus()].files["prometheus.yml"].bytes;
            let config: Value = serde_saphyr::from_slice(config).unwrap();
            for pool in config["scrape_configs"].as_array().into_iter().flatten() {
                let name = pool["job_name"].as_str().unwrap().to_owned();
                if crate::job_of_pool(&name) == job {
                    let rules = pool["relabel_configs"].as_array().cloned().unwrap_or_default();
                    pools.insert((shard.number(), name), rules);
                }
            }
        }
        pools
    }

    /// Whether relabelling keeps a target whose hash is `hash`. It simulates only the actions that this module uses.
    fn keeps(rules: &[Value], hash: u64, pinned: Option<u64>) -> bool {
        let mut labels = BTreeMap::from([("__address__".to_owned(), hash.to_string())]);
        labels.extend(pinned.map(|shard| (super::PINNED.to_owned(), shard.to_string())));
        for rule in rules {
            let source = rule["source_labels"][0].as_str().unwrap();
            let value = labels.get(source).cloned().unwrap_or_default();
            let regex = rule["regex"].as_str().unwrap_or("(.*)");
            let is_match = regex::Regex::new(&format!("^(?:{regex})$")).unwrap().is_match(&value);
            let target = || rule["target_label"].as_str().unwrap().to_owned();
            match rule["action"].as_str() {
                Some("hashmod") => {
                    let part = hash % rule["modulus"].as_u64().unwrap();
                    labels.insert(target(), part.to_string());
                }
                Some("keep") if !is_match => return false,
                Some("drop") if is_match => return false,
                None if is_match => drop(labels.insert(target(), value)),
                _ => {}
            }
        }
        true
    }

    #[test]
    fn a_restart_of_a_shard_that_no_longer_scrapes_waits_for_no_targets() {
        let mut state = two_shards();
        shards(&mut state, 1, 1, 2);
        let replicas = Placement::of(&state).prometheus.into_iter().map(|((shard, _), node)| {
            let rendered = render(&state, node, &with_thanos()).unwrap().components;
            let awaited = &rendered[shard.prometheus()].state;
            (shard.number(), matches!(awaited, Some(crate::ProgramState::Prometheus { .. })))
        });
        assert_eq!(replicas.collect::<BTreeSet<_>>(), [(0, true), (1, false)].into());
    }

    #[test]
    fn while_their_number_changes_each_target_is_scraped_by_its_old_and_its_new_shard() {
        for (before, wanted) in [(1, 2), (2, 3), (3, 2), (2, 1), (1, 3)] {
            let mut state = two_shards();
            shards(&mut state, wanted, before, before);
            let pools = pools(&state, "node");
            for hash in 0..12 {
                let has = |moving: bool| -> Vec<u64> {
                    let of = pools.iter().filter(|((_, name), _)| super::is_moving(name) == moving);
                    let kept = of.filter(|(_, rules)| keeps(rules, hash, None));
                    kept.map(|((shard, _), _)| u64::from(*shard)).collect()
                };
                let old = hash % u64::from(before);
                let new = hash % u64::from(wanted);
                assert_eq!(has(false), [new], "{before} to {wanted}: {hash}");
                let moves: Vec<u64> = (old != new).then_some(old).into_iter().collect();
                assert_eq!(has(true), moves, "{before} to {wanted}: {hash}");
            }
        }
    }

    #[test]
    fn a_retired_shard_keeps_running_without_targets_or_rules() {
        let mut state = two_shards();
        shards(&mut state, 1, 1, 2);
        let mut idle = BTreeSet::new();
        let placed = Placement::of(&state).prometheus;
        assert_eq!(placed.len(), 4);
        for ((shard, _), node) in placed {
            let rendered = render(&state, node, &with_thanos()).unwrap().components;
            let files = &rendered[shard.prometheus()].files;
            let config: Value = serde_saphyr::from_slice(&files["prometheus.yml"].bytes).unwrap();
            if config["scrape_configs"].as_array().is_none_or(Vec::is_empty) {
                assert!(!files.keys().any(|path| path.starts_with("rules/")), "{files:?}");
                idle.insert(shard.number());
            }
        }
        assert_eq!(idle, BTreeSet::from([1]));
        shards(&mut state, 1, 1, 1);
        assert_eq!(Shard::count(&state), 1);
    }

    #[test]
    fn a_pinned_target_is_on_its_shard_alone() {
        let mut state = two_shards();
        let target =
            json!({"job": "node", "project": "infra", "targets": ["10.9.9.9:1"], "shard": 1});
        put(&mut state, Kind::Target, "big", target);
        let pools = pools(&state, "node");
        for hash in 0..4 {
            let on = |pinned| -> Vec<u16> {
                let kept = pools.iter().filter(|(_, rules)| keeps(rules, hash, pinned));
                kept.map(|((shard, _), _)| *shard).collect()
            };
            assert_eq!(on(Some(1)), [1], "{hash}");
            assert_eq!(on(None), [u16::try_from(hash % 2).unwrap()]);
        }
    }

    #[test]
    fn each_pair_keeps_its_share_of_every_declared_job_and_all_of_our_own() {
        let state = two_shards();
        let mut kept = Vec::new();
        for ((shard, _), node) in Placement::of(&state).prometheus {
            let rendered = render(&state, node, &with_thanos()).unwrap().components;
            let config = &rendered[shard.prometheus()].files["prometheus.yml"].bytes;
            let config: Value = serde_saphyr::from_slice(config).unwrap();
            let [own, declared @ ..] = &config["scrape_configs"].as_array().unwrap()[..] else {
                panic!("{config}")
            };
            assert_eq!(own.get("relabel_configs"), None);
            for job in declared.iter().filter(|it| it["job_name"] != watchkeep_model::job::POOL) {
                let rules = job["relabel_configs"].as_array().unwrap();
                assert_eq!(
                    (&rules[0]["action"], &rules[0]["modulus"]),
                    (&"hashmod".into(), &2.into())
                );
                assert_eq!(rules.len(), if job["job_name"] == "probe" { 4 } else { 2 }, "{job}");
                kept.push(rules[1]["regex"].as_str().unwrap().to_owned());
            }
        }
        assert_eq!(kept.concat(), "00001111", "two jobs on two nodes each");
    }
}
