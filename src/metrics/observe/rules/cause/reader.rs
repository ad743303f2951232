//! Sends the queries about firings that have left to one replica.

use super::{
    Departures, MAX_WAIT_MS, before, condition,
    facts::{InputResults, Results, Sources},
    inputs::{Inputs, Usage},
    lookback_ms,
    plan::{Input, Plan, RecordingPath, Signals, Times, instance_matcher, instances_of, offset_ms},
    scope::{Scope, SeriesIndex},
};
use crate::{
    prometheus::{QueryError, Replica},
    rules::{
        SeenRules, definitions::Definitions, ending::is_template, missed, queries::RoundQueries,
    },
};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use watchkeep_base::clock::now;
use watchkeep_model::{
    UnixMs,
    fingerprint::Fingerprint,
    label::Labels,
    matcher::{Matcher, Op},
    monitor::Paused,
    promql,
};

/// The last evaluation of a replica that had each firing.
type History = HashMap<Fingerprint, UnixMs>;

pub(in crate::rules) struct Reader<'a> {
    pub(in crate::rules) queries: &'a RoundQueries<'a>,
    pub(in crate::rules) replica: Replica,
}

impl Reader<'_> {
    pub(super) async fn read(
        &self,
        departures: &Departures<'_>,
    ) -> Result<(Results, History), QueryError> {
        let history = self.history(departures).await?;
        Ok((self.results(departures, &history).await?, history))
    }

    /// The dead sources with the instances of `sources`.
    pub(super) async fn still_dead(&self, sources: &[&Labels]) -> BTreeSet<Labels> {
        if sources.is_empty() {
            return BTreeSet::new();
        }
        let query = Signals::of(self.queries.state).dead_sources(&instances_of(sources), now());
        self.labels(&query, now()).await.into_iter().flatten().collect()
    }

    /// It may be long after the last round that had them.
    async fn history(&self, departures: &Departures<'_>) -> Result<History, QueryError> {
        let Departures { at, last_seen, interval_ms, group, .. } = *departures;
        let until = at.min(UnixMs(last_seen.0 + MAX_WAIT_MS));
        let offset_ms = offset_ms(self.queries.state, group);
        // Its twin may have had it for longer.
        let range = until.since(last_seen) + interval_ms + lookback_ms() / 5;
        let name = Matcher::new("alertname", Op::Equal, &departures.rules[0].name);
        let query = format!("ALERTS{{{name},{}}}[{range}ms]", instances_of(&labels_of(departures)));
        let series = self.queries.series(self.replica, &query, before(until, offset_ms)).await?;
        let evaluations = missed::evaluations(series, self.queries.external);
        let last = departures.firings.iter().filter_map(|(alert, row)| {
            let held = UnixMs(evaluations.get(alert)?.1.last()?.0.0 + offset_ms);
            (row.since.since(held) <= interval_ms).then_some((*alert, held))
        });
        Ok(last.collect())
    }

    async fn results(
        &self,
        departures: &Departures<'_>,
        history: &History,
    ) -> Result<Results, QueryError> {
        let Departures { rules, group, relabelled, .. } = departures;
        let state = self.queries.state;
        let rule = rules[0];
        let firings = labels_of(departures);
        let held = history.values().copied().max().unwrap_or(departures.last_seen);
        let spread_ms =
            rule.keep_firing_ms + history.values().min().map_or(0, |it| held.since(*it));
        let times = Times { held, spread_ms, at: departures.at }
            .map(|it| before(it, offset_ms(state, group)));
        let expression = union(rules.iter().map(|it| &*it.query).collect());
        // With many thresholds, a rendered expression is too long for the parser.
        let declared = || union(Definitions::new(state).expressions(group, firings[0]));
        let tree = promql::read(&expression).or_else(|_| promql::read(&declared()));
        let tree = tree.map_err(|error| QueryError::Refused(error.to_string()))?;
        let scope = Scope::ALL.below_rule(&rule.labels).without(relabelled).without(["alertname"]);
        let scope = scope
            .without((!firings.iter().all(|it| it.contains_key("replica"))).then_some("replica"));
        let direct = Inputs::of(&tree, &Usage::new(scope.clone(), 0));

        let planned = self.plan(&direct, times, &firings).await?;
        let signals = Signals::of(state);
        let unread_signals = (!planned.iter().any(|it| signals.is_read_by(it))).then_some(&signals);
        let mut inputs = Vec::new();
        let mut has_lost = false;
        let paused = Paused::of(state);
        for input in planned {
            let queries =
                input.queries(&firings, relabelled, self.replica.ready_since, unread_signals);
            let Some(queries) = queries else { continue };
            let scope = &input.usage.scope;
            let at = input.times.at;
            let present = self.index(scope, &queries.present, at).await?;
            let lost = self.index(scope, &queries.lost, at).await?;
            let thin = self.optional(scope, queries.thin, at).await?.unwrap_or_default();
            let results = InputResults { present, lost, thin };
            let keys: BTreeSet<Labels> = firings.iter().map(|it| scope.select(it)).collect();
            let missing: Vec<&Labels> = keys.iter().flat_map(|it| results.missing(it)).collect();
            let sources = self.sources(&input, &signals, &missing).await?;
            let states: BTreeMap<_, _> =
                keys.iter().map(|it| (it.clone(), results.state(it, &sources, &paused))).collect();
            has_lost |= states.values().any(|it| it.is_lost);
            inputs.push((input, states));
        }

        let value = condition::value(&tree);
        let may_be_nan = value.as_ref().is_some_and(condition::may_be_nan);
        let value = value.and_then(|it| promql::print(&it).ok());
        let not_a_number =
            value.as_ref().filter(|_| may_be_nan).map(|it| format!("sgn({it}) * 0 != 0"));
        let active = rules.iter().flat_map(|it| it.active.values()).map(|it| it.labels.clone());
        let active = SeriesIndex::new(&scope, active);
        let templated = rule.labels.iter().filter(|(name, it)| is_template(it) && !scope.has(name));
        let templated = Scope::NONE.with(templated.map(|it| it.0)).with(["replica"]);
        Ok(Results {
            inputs,
            tests_absence: direct.tests_absence,
            active,
            templated,
            holding: self.index(&scope, &expression, times.at).await?,
            core: self.optional(&scope, condition::core(&expression), times.at).await?,
            values: self.optional(&scope, value.filter(|_| has_lost), times.at).await?,
            not_a_number: self.optional(&scope, not_a_number, times.at).await?.unwrap_or_default(),
        })
    }

    /// Reads recording rules by the names of the inputs, until they bring no new names.
    async fn plan(
        &self,
        direct: &Inputs,
        times: Times,
        firings: &[&Labels],
    ) -> Result<Vec<Input>, QueryError> {
        let mut names = BTreeSet::new();
        let mut recordings = SeenRules::default();
        loop {
            let mut plan = Plan {
                state: self.queries.state,
                recordings: &recordings,
                firings,
                inputs: Vec::new(),
            };
            plan.add(direct, times, &RecordingPath::default());
            let n_known = names.len();
            names.extend(plan.inputs.iter().filter_map(|it| it.selector.name.clone()));
            if names.len() == n_known {
                return Ok(plan.inputs);
            }
            recordings = self.queries.recordings(self.replica, &names).await?;
        }
    }

    async fn sources(
        &self,
        input: &Input,
        signals: &Signals,
        series: &[&Labels],
    ) -> Result<Sources, QueryError> {
        if series.is_empty() || input.is_recorded && !input.usage.scope.has("instance") {
            return Ok(Sources::default());
        }
        let names = series.iter().flat_map(|it| [it.get("instance"), it.get("sender")]);
        let instances = instance_matcher(&names.flatten().cloned().collect());
        let scope = Scope::NONE.with(["instance"]);
        let Times { held, at, .. } = input.times;
        // A rate leaves soon after the last push. A gauge that does so was deleted by that push.
        let held = if input.usage.window_ms > 0 {
            at.min(UnixMs(held.0 + lookback_ms() / 2))
        } else {
            held
        };
        let mut dead = self.labels(&signals.dead_sources(&instances, held), at).await?;
        dead.retain(|source| signals.interrupts(source, input));
        Ok(Sources {
            dead: SeriesIndex::new(&scope, dead),
            live: self.index(&scope, &format!("up{{{instances}}} == 1"), at).await?,
            dead_relays: match input.dead_relays(self.queries.state) {
                Some(query) => self.labels(&query, at).await?,
                None => Vec::new(),
            },
        })
    }

    async fn labels(&self, query: &str, at: UnixMs) -> Result<Vec<Labels>, QueryError> {
        Ok(self
            .queries
            .series(self.replica, query, at)
            .await?
            .into_iter()
            .map(|it| it.metric)
            .collect())
    }

    async fn index(
        &self,
        scope: &Scope,
        query: &str,
        at: UnixMs,
    ) -> Result<SeriesIndex, QueryError> {
        Ok(SeriesIndex::new(scope, self.labels(query, at).await?))
    }

    /// A variant of an expression can fail where the rule does not, as in a join that a filter made unique.
    async fn optional(
        &self,
        scope: &Scope,
        query: Option<String>,
        at: UnixMs,
    ) -> Result<Option<SeriesIndex>, QueryError> {
        let Some(query) = query else { return Ok(None) };
        match self.index(scope, &query, at).await {
            Err(QueryError::Refused(_)) => Ok(None),
            result => result.map(Some),
        }
    }
}

fn labels_of<'a>(departures: &Departures<'a>) -> Vec<&'a Labels> {
    departures.firings.iter().map(|(_, row)| &row.labels).collect()
}

/// The line breaks end comments.
fn union(expressions: Vec<&str>) -> String {
    format!("({}\n)", expressions.join("\n) or ("))
}
