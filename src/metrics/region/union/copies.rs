//! Counts once what a centre has copied from its regions. Pure.
//!
//! Copies have no mark, and a new label would change the results of existing queries. So they are recognised by the
//! labels that federation has always given them.

use super::{
    messages::{Call, Item, Method, NAME, Series},
    relabel::LABEL,
};
use promql_parser::parser::{Expr, VectorSelector};
use std::collections::{HashMap, HashSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    matcher::Matcher,
    monitor, promql,
    spec::{Region, RuleGroup},
};
use watchkeep_render::REGION_TOTALS;

/// Followed by the region's name, it is the `job` of copies that had none.
const JOB_PREFIX: &str = "watchkeep:region:";
/// The labels that a total gets when it is copied, besides `region`.
const ADDED: [&str; 2] = ["cluster", "job"];

/// What is copied from one region.
pub(super) struct Federation {
    name: String,
    /// The region's own name for itself, once it has responded.
    cluster: Option<String>,
    selectors: Vec<VectorSelector>,
}

impl Federation {
    pub(super) fn new(name: &str, region: &Region, cluster: Option<String>) -> Self {
        let selectors = region.selectors().filter_map(|text| match promql::read(text) {
            Ok(Expr::VectorSelector(selector)) => Some(selector),
            _ => None,
        });
        Self { name: name.to_owned(), cluster, selectors: selectors.collect() }
    }

    fn selects(&self, series: &Series) -> bool {
        self.selectors.iter().any(|selector| {
            let mut matchers = selector.matchers.matchers.iter();
            selector.name.as_deref().is_none_or(|name| name == series.label(NAME))
                && matchers.all(|it| it.is_match(series.label(&it.name)))
        })
    }
}

/// What this cluster scrapes and records itself.
#[derive(Default)]
pub(super) struct OwnSeries {
    instances_by_job: HashMap<String, HashSet<String>>,
    recorded: HashSet<String>,
}

impl OwnSeries {
    pub(super) fn of(state: &DeclaredState) -> Self {
        let mut own = Self::default();
        for monitor in monitor::all(state).iter() {
            let instances = own.instances_by_job.entry(monitor.label("job").to_owned());
            instances.or_default().insert(monitor.label("instance").to_owned());
        }
        let groups = state.of(Kind::RuleGroup).filter_map(|it| it.try_spec::<RuleGroup>().ok());
        own.recorded.extend(groups.flat_map(|it| &it.rules).filter_map(|it| it.record.clone()));
        own
    }

    pub(super) fn contains(&self, series: &Series) -> bool {
        let Some(instances) = self.instances_by_job.get(series.label("job")) else { return false };
        match series.label("instance") {
            "" => self.recorded.contains(series.label(NAME)),
            instance => instances.contains(instance),
        }
    }
}

pub(super) fn is_copy(
    federations: &[Federation],
    item: &Item,
    is_own: impl Fn(&Series) -> bool,
) -> bool {
    let Item::Series(series) = item else { return false };
    // Federation gives a series each of these that it lacks.
    if ADDED.iter().chain(&[LABEL]).any(|label| series.label(label).is_empty()) {
        return false;
    }
    let is_from = |region: &Federation| {
        let has_its_cluster = region.cluster.as_deref() == Some(series.label("cluster"));
        // A copy keeps a `cluster` of its own. It then looks like a series of the centre that has both labels.
        has_its_cluster || (series.label(LABEL) == region.name && !is_own(series))
    };
    series.label("job").starts_with(JOB_PREFIX)
        || federations.iter().any(|it| it.selects(series) && is_from(it))
}

/// The call for the copies of the built-in totals of `regions`, if `call` may select any. A region with shards stores no
/// totals, so only the centre has them.
pub(super) fn totals_request(call: &Call, regions: &[&str]) -> Option<Call> {
    let totals = REGION_TOTALS.map(|(name, _)| name);
    let is_selected = call.method == Method::Series
        && !regions.is_empty()
        && totals.iter().any(|name| call.selects(NAME, name))
        && ADDED.iter().all(|label| call.selects(label, ""));
    is_selected.then(|| {
        let jobs: Vec<String> = regions.iter().map(|name| format!("{JOB_PREFIX}{name}")).collect();
        let jobs: Vec<&str> = jobs.iter().map(String::as_str).collect();
        let mut call = call.clone();
        let matchers = &mut call.selection.matchers;
        matchers.retain(|it| !ADDED.contains(&it.name.as_str()));
        matchers.push(Matcher::any_of(NAME, &totals).into());
        matchers.push(Matcher::any_of("job", &jobs).into());
        call
    })
}

/// Gives a copied total the labels of its original, so that Thanos merges the two like replicas.
pub(super) fn as_original(item: Item) -> Option<Item> {
    let Item::Series(mut series) = item else { return None };
    series.labels.retain(|label| ADDED.iter().all(|name| label.name != name.as_bytes()));
    Some(Item::Series(series))
}
