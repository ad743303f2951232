//! Compares the channels that an alert reaches before and after the import. "Before" is amtool's result for the route
//! tree of the file, and "after" its result for the tree that is rendered from the declared state.

use super::{Program, Section, Tools, tools::CONCURRENCY};
use crate::alertmanager::{FileChannel, RouteProbe, SampleRoute};
use futures_util::future::try_join_all;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op},
    spec::Receiver,
};
use watchkeep_render::routing::{self, Branch, Matching};

/// Each alert costs one run of amtool.
const MAX_RUNS: usize = 200;
const CONFIG: &str = "routes.yml";

/// Alerts, each with the channels of the file that it reaches.
type Before<'p> = BTreeMap<&'p Labels, Vec<&'p FileChannel>>;

/// Compares every route of a file. `after` has what is going to be written.
pub async fn compare(probe: &RouteProbe, after: &DeclaredState, tools: &Tools<'_>) -> Section {
    let before = match before(probe, tools).await {
        Ok(before) => before,
        Err(reason) => return Section::not_compared(format!("routes: {reason}")),
    };
    let tree = routing::tree(after).ok();
    let Some(matching) = tree.as_ref().and_then(|tree| Matching::of(tree).ok()) else {
        return Section::not_compared("routes: the new route tree cannot be built".to_owned());
    };
    let effect_on = |alert: &Labels| {
        let mut labels = probe.set_up.alert_labels(alert);
        labels.extend(labels.get("project").map(|it| after.project_labels(it)).unwrap_or_default());
        effect(before.get(alert)?, &reached(&matching.paths(&labels), probe, after))
    };
    let effects: Vec<_> = probe.routes.iter().map(|it| effect_on(it.alert.as_ref()?)).collect();
    // A variant often ends at another route, whose difference is reported there.
    let mut reported: BTreeSet<String> = effects.iter().flatten().cloned().collect();
    let mut section = Section::default();
    let mut untried = Vec::new();
    for (route, own) in probe.routes.iter().zip(effects) {
        let Some(alert) = route.alert.as_ref().filter(|alert| before.contains_key(alert)) else {
            untried.push(route);
            continue;
        };
        section.total += 1;
        let found = own.map(|own| (alert, own)).or_else(|| {
            let mut variants = route.variants.iter().filter_map(|it| Some((it, effect_on(it)?)));
            variants.find(|(_, effect)| reported.insert(effect.clone()))
        });
        match found {
            None => section.same += 1,
            Some((alert, effect)) => {
                section
                    .differs(route.line.unwrap_or(0), format!("{} {effect}", alerts_with(alert)));
            }
        }
    }
    section.not_compared.extend(not_compared(&untried));
    section
}

/// Runs amtool for the alert of each route, and then for as many variants as the limit allows.
async fn before<'p>(probe: &'p RouteProbe, tools: &Tools<'_>) -> Result<Before<'p>, String> {
    let mut alerts: Vec<&Labels> = probe.routes.iter().filter_map(|it| it.alert.as_ref()).collect();
    alerts.extend(probe.routes.iter().flat_map(|it| &it.variants));
    let mut seen = BTreeSet::new();
    alerts.retain(|alert| seen.insert(*alert));
    alerts.truncate(MAX_RUNS);
    let mut before = Before::new();
    for chunk in alerts.chunks(CONCURRENCY) {
        let runs: Vec<_> = chunk.iter().map(|alert| run_amtool(probe, alert, tools)).collect();
        let channels = try_join_all(runs).await?;
        before.extend(chunk.iter().copied().zip(channels));
    }
    Ok(before)
}

async fn run_amtool<'p>(
    probe: &'p RouteProbe,
    alert: &Labels,
    tools: &Tools<'_>,
) -> Result<Vec<&'p FileChannel>, String> {
    // A quoted name cannot be taken for a flag, or for `@FILE`.
    let pairs: Vec<String> =
        alert.iter().map(|(name, value)| format!("{}={}", json!(name), json!(value))).collect();
    let mut args = vec!["config", "routes", "test", "--config.file", CONFIG];
    args.extend(pairs.iter().map(String::as_str));
    let files = [(CONFIG, probe.config.as_str())];
    let output = tools.run(Program::Amtool, &args, &files).await.map_err(|it| it.to_string())?;
    // It also prints warnings.
    let result = output.lines().find(|line| line.starts_with(|c: char| c.is_ascii_digit()));
    let mut channels = Vec::new();
    for position in result.unwrap_or_default().trim().split(',') {
        let receiver = position.parse().ok().and_then(|at: usize| probe.receivers.get(at));
        channels.extend(receiver.ok_or("amtool named no receiver")?);
    }
    Ok(channels)
}

/// The channels and rotations at the ends of these paths, as `KIND/NAME`.
fn reached(paths: &[Vec<&Branch>], probe: &RouteProbe, state: &DeclaredState) -> BTreeSet<String> {
    // amtool ignores time intervals, so those of the file count on neither side.
    let mutes_always = |name: &String| {
        let interval = state.get(Kind::TimeInterval, name);
        interval.is_some_and(|it| {
            it.spec["time_intervals"] == json!([{}]) && !probe.intervals.contains(&it.name)
        })
    };
    let mut reached = BTreeSet::new();
    for end in paths.iter().filter_map(|path| path.last()) {
        let receiver = end.receiver.as_deref().and_then(|name| state.spec::<Receiver>(name));
        if let Some(receiver) = receiver
            && !end.mute_time_intervals.iter().any(mutes_always)
        {
            reached.extend(receiver.channels.iter().map(|name| format!("channel/{name}")));
            reached.extend(receiver.contacts.iter().map(|name| format!("contact/{name}")));
            reached.extend(receiver.teams.iter().map(|name| format!("team/{name}")));
            reached.extend(receiver.rotation.iter().map(|name| format!("rotation/{name}")));
        }
    }
    reached
}

/// What changes for an alert, as the end of a sentence; `None` if nothing does.
fn effect(before: &[&FileChannel], after: &BTreeSet<String>) -> Option<String> {
    let key = |it: &&FileChannel| it.imported.as_ref().map(|name| format!("channel/{name}"));
    let expected: Option<BTreeSet<String>> = before.iter().map(key).collect();
    if expected.as_ref() != Some(after) {
        let before = names(before.iter().map(|it| it.title.clone()));
        let after = names(after.iter().cloned());
        return Some(format!("will reach {after}; before, they reached {before}"));
    }
    let incomplete: Vec<String> =
        before.iter().filter(|it| it.is_incomplete).filter_map(key).collect();
    (!incomplete.is_empty()).then(|| {
        format!("may not arrive as before: settings of {} are left out", names(incomplete))
    })
}

fn names(names: impl IntoIterator<Item = String>) -> String {
    let names: BTreeSet<String> = names.into_iter().collect();
    if names.is_empty() { "nobody".to_owned() } else { Vec::from_iter(names).join(", ") }
}

fn alerts_with(labels: &Labels) -> String {
    let pair = |(name, value): (&String, &String)| {
        if value.chars().all(|c| c.is_alphanumeric() || "-_.:/".contains(c)) {
            format!("{name}={value}")
        } else {
            Matcher::new(name, Op::Equal, value).to_string()
        }
    };
    if labels.is_empty() {
        return "alerts with none of the labels that routes match on".to_owned();
    }
    format!("alerts with {}", labels.iter().map(pair).collect::<Vec<_>>().join(", "))
}

fn not_compared(routes: &[&SampleRoute]) -> Option<String> {
    let (first, others) = routes.split_first()?;
    let others = match others.len() {
        0 => String::new(),
        count => format!(" and {count} more routes"),
    };
    Some(format!(
        "{}{others}: only the first {MAX_RUNS} routes are compared, and only if an alert is found \
         that their matchers accept",
        first.path
    ))
}

#[cfg(test)]
mod tests;
