//! The lists of the declared scrape jobs.

use super::{Entry, Projects, lines, list};
use crate::{
    Build, Context, File, OWN_JOB, RenderError,
    blackbox_exporter::{BLACKBOX_EXPORTER, ENCODED_ADDRESS, encoded_address},
    claims::Claims,
    parts::Parts,
    scrape_urls, share, website_checks,
};
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Resource,
    label::Labels,
    monitor::{Paused, PlainProbes},
    spec::Target,
};

struct Lists {
    /// Addresses are encoded for its version.
    prober: Option<Build>,
    targets: Parts<Lines>,
    files: BTreeMap<String, File>,
}

/// One target's part of a list.
struct Lines {
    job: String,
    project: String,
    has_check: bool,
    /// That of a target with URLs.
    own_pool: Option<String>,
    has_pause: bool,
    /// A check of another target has one of its addresses.
    is_checked_elsewhere: bool,
    bytes: Vec<u8>,
}

/// One file for each pool, also without targets.
pub(super) fn files(context: &Context<'_>) -> Result<BTreeMap<String, File>, RenderError> {
    let state = context.state;
    let prober = context.facts.builds.get(BLACKBOX_EXPORTER.build);
    let has_same_prober = |lists: &Lists| lists.prober.as_ref() == prober;
    let render = |outdated: Option<&Lists>| {
        let mut projects = Projects::of(state);
        let paused = Paused::of(state);
        let plain = PlainProbes::of(state);
        let outdated = outdated.filter(|it| has_same_prober(it)).map(|it| &it.targets);
        // The lines of a target that has a pause or a check, or shares an address with a check, depend on other objects.
        let is_valid = |target: &Resource, it: &Lines| {
            !(it.has_pause
                || paused.addresses(&target.name).is_some()
                || it.has_check
                || it.is_checked_elsewhere
                || plain.addresses(&target.name).is_some())
        };
        let make = |target: &Resource| of_target(context, target, &plain, &paused, &mut projects);
        let targets = Parts::of(state, Kind::Target, outdated, is_valid, make)?;
        Ok(Lists { prober: prober.cloned(), files: join(context, &targets), targets })
    };
    let kinds = [&Paused::SOURCES[..], &[Kind::Settings]].concat();
    Ok(state.cached_if(&kinds, has_same_prober, render)?.files.clone())
}

fn of_target(
    context: &Context<'_>,
    resource: &Resource,
    plain: &PlainProbes,
    paused: &Paused,
    projects: &mut Projects<'_>,
) -> Result<Lines, RenderError> {
    let Target { job, project, mut targets, mut labels, shard, check, scrape, .. } = resource
        .parse_spec()
        .map_err(|source| RenderError::Spec { key: resource.key(), source })?;
    let skipped = paused.addresses(&resource.name);
    targets.retain(|address| skipped.is_none_or(|it| !it.contains(address)));
    if let Some(check) = &check {
        labels.extend(website_checks::labels(context, resource.name.as_str(), &job, check));
    }
    labels.extend(projects.labels(&project).clone());
    labels.extend(shard.map(|shard| (share::PINNED.to_owned(), shard.to_string())));
    let checked_elsewhere = plain.addresses(&resource.name);
    let mut all = Vec::new();
    if scrape.is_some() {
        let entry = |url: String| {
            let mut own = scrape_urls::labels(&url)?;
            own.insert("job".to_owned(), job.clone());
            own.extend(labels.clone());
            Some(Entry { targets: vec![url], labels: own })
        };
        all.extend(std::mem::take(&mut targets).into_iter().filter_map(entry));
    } else if let Some(addresses) = checked_elsewhere {
        let mut labels = labels.clone();
        PlainProbes::add_label(&mut labels);
        let shared = targets.extract_if(.., |it| addresses.contains(it.as_str())).collect();
        all = entries(context, shared, labels);
    }
    all.extend(entries(context, targets, labels));
    let bytes = lines(&job, &all)?;
    Ok(Lines {
        own_pool: scrape.map(|_| scrape_urls::pool_name(&job, resource.name.as_str())),
        job,
        project,
        has_check: check.is_some(),
        has_pause: skipped.is_some(),
        is_checked_elsewhere: checked_elsewhere.is_some(),
        bytes,
    })
}

/// The entries of a declared target: one for all its addresses, except those that need a label of their own.
fn entries(context: &Context<'_>, mut targets: Vec<String>, labels: Labels) -> Vec<Entry> {
    let mut entries = Vec::new();
    targets.retain(|address| {
        let Some(encoded) = encoded_address(context, address) else { return true };
        let mut labels = labels.clone();
        labels.insert(ENCODED_ADDRESS.to_owned(), encoded);
        entries.push(Entry { targets: vec![address.clone()], labels });
        false
    });
    entries.extend((!targets.is_empty()).then_some(Entry { targets, labels }));
    entries
}

fn join(context: &Context<'_>, targets: &Parts<Lines>) -> BTreeMap<String, File> {
    let claims = Claims::of(context.state);
    let mut pools: BTreeMap<String, Vec<u8>> = BTreeMap::new();
    for job in context.state.of(Kind::ScrapeJob) {
        let before = pools.len();
        pools.extend(claims.pools(job.name.as_str()).map(|pool| (pool.name(), Vec::new())));
        if pools.len() == before {
            pools.insert(job.name.to_string(), Vec::new());
        }
    }
    for job in website_checks::jobs(context.state) {
        pools.insert(website_checks::pool_name(job.name.as_str()), Vec::new());
    }
    for Lines { job, project, has_check, own_pool, bytes, .. } in
        targets.iter().filter(|it| it.job != OWN_JOB)
    {
        let pool = match own_pool {
            Some(name) => Some(pools.entry(name.clone()).or_default()),
            None if *has_check => pools.get_mut(&website_checks::pool_name(job)),
            None => pools.get_mut(&claims.pool_of(job, project)),
        };
        pool.into_iter().for_each(|pool| pool.extend_from_slice(bytes));
    }
    pools.iter().map(|(pool, lines)| list(pool, lines)).collect()
}
