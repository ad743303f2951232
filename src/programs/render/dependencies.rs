//! Dependencies: one alert for each parent that is down, and inhibitions by which it replaces the alerts of the parent
//! and of all behind it. `DESIGN.md` has the reasons for the times.

use super::{Context, File, RenderError, limits::rules::RuleLimits, rules, yaml};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    dependency::{ALERT, Graph, PARENT_LABEL, Parent, start_delay_ms},
    language::Language,
    matcher::{Matcher, Op},
    monitor::{Monitor, Paused, matcher_sets},
};
use watchkeep_pack::Packs;
use watchkeep_text::t;

/// Alertmanager's flag, up to its value.
pub const START_DELAY_FLAG: &str = "--dispatch.start-delay=";
/// Below the two minutes that the packs' alerts wait.
const FOR: &str = "1m";
pub(super) const SEVERITY: &str = "critical";
/// How long the alert outlasts the outage, so that the monitors behind it can recover.
const RECOVERY_MINUTES: usize = 3;

/// The matchers of one inhibition: source and target.
pub(super) type Inhibition = (Vec<String>, Vec<String>);

pub(super) fn with_parents<T>(
    state: &DeclaredState,
    read: impl FnOnce(&[Parent<'_>]) -> T,
) -> Option<T> {
    state.of(Kind::Dependency).next()?;
    let graph = Graph::of(state);
    let paused = Paused::of(state);
    let mut parents = graph.parents();
    // Its alert would go on inhibiting for minutes, and notify nobody.
    parents.retain(|it| !paused.contains(&it.monitor.id));
    (!parents.is_empty()).then(|| read(&parents))
}

/// `None` without parents. `version` is Prometheus' (major, minor).
pub(super) fn rule_file(
    context: &Context<'_>,
    version: (u32, u32),
) -> Result<Option<(String, File)>, RenderError> {
    let language = context.settings.language.unwrap_or_default();
    let rules = with_parents(context.state, |parents| {
        let packs = Packs::of(context.state);
        let limits = RuleLimits::of(context.state);
        parents
            .iter()
            .map(|it| rule(it, parents, &packs, &limits, language, version))
            .collect::<Vec<_>>()
    });
    let Some(rules) = rules else { return Ok(None) };
    // No declared group can have this name.
    let path = format!("{}/_dependencies.yml", rules::DIR);
    let bytes = yaml::file(&path, &json!({"groups": [{"name": "_dependencies", "rules": rules}]}))?;
    Ok(Some((path, File::new(bytes, None))))
}

fn rule(
    parent: &Parent<'_>,
    all: &[Parent<'_>],
    packs: &Packs,
    limits: &RuleLimits,
    language: Language,
    version: (u32, u32),
) -> Value {
    let mut expr = packs.down_expression(parent.monitor);
    let above: Vec<&str> = ancestors(parent, all).map(|it| it.monitor.id.as_str()).collect();
    if !above.is_empty() {
        // Both fail at once, and this one must not be the first to fire.
        let above = Matcher::any_of(PARENT_LABEL, &above);
        let projects: Vec<&str> = ancestors(parent, all).map(|it| it.monitor.project()).collect();
        let projects = Matcher::any_of("project", &projects);
        expr = format!(r#"{expr} unless on () ALERTS{{alertstate="pending",{above},{projects}}}"#);
    }
    limits.skip_unknown_targets(ALERT, &mut expr);
    let mut rule = json!({
        "alert": ALERT,
        "expr": expr,
        "for": FOR,
        "labels": {"severity": SEVERITY, PARENT_LABEL: parent.monitor.id},
        "annotations": {"summary": summary(parent, language)},
    });
    if version >= (2, 42) {
        // It has to outlast the alerts of the parents behind it.
        let depth = |it: &Parent<'_>| ancestors(it, all).count();
        let deepest = all.iter().filter(|it| is_above(parent, it)).map(depth).max();
        let levels = deepest.map_or(0, |deepest| deepest.saturating_sub(above.len()).max(1));
        rule["keep_firing_for"] = format!("{}m", RECOVERY_MINUTES + levels).into();
    }
    rule
}

fn is_above(upper: &Parent<'_>, lower: &Parent<'_>) -> bool {
    let id = &lower.monitor.id;
    upper.monitor.id != *id && upper.inhibited.binary_search_by_key(&id, |it| &it.id).is_ok()
}

pub(super) fn ancestors<'a, 'm>(
    parent: &'a Parent<'m>,
    all: &'a [Parent<'m>],
) -> impl Iterator<Item = &'a Parent<'m>> {
    all.iter().filter(move |other| is_above(other, parent))
}

fn summary(parent: &Parent<'_>, language: Language) -> String {
    // Annotations are templates, and the name is a user's text.
    let name = parent.monitor.title.replace('{', r#"{{ "{" }}"#);
    match parent.affected {
        1 => t!(language, alert.parent_of_one, name),
        n => t!(language, alert.parent_of_many, name, n),
    }
}

/// The source names the parent's project, so that no rule of another project can pose as it. A silenced alert
/// still inhibits, so a parent among `muted` gets no targets outside of its project.
pub(super) fn inhibitions(state: &DeclaredState, muted: &BTreeSet<String>) -> Vec<Inhibition> {
    let of_parent = |parent: &Parent<'_>, all: &[Parent<'_>]| -> Vec<Inhibition> {
        let id = &parent.monitor.id;
        let source = texts([
            Matcher::new("alertname", Op::Equal, ALERT),
            Matcher::new(PARENT_LABEL, Op::Equal, id),
            Matcher::new("project", Op::Equal, parent.monitor.project()),
        ]);
        // Two parents with the same series would otherwise inhibit each other.
        let twins = all.iter().filter(|it| it.monitor.identity().eq(parent.monitor.identity()));
        let twins = Matcher::any_of(
            PARENT_LABEL,
            &twins.map(|it| it.monitor.id.as_str()).collect::<Vec<_>>(),
        );
        let op = if twins.op == Op::Equal { Op::NotEqual } else { Op::NotRegex };
        let spared = Matcher::new(PARENT_LABEL, op, twins.value);
        let is_target =
            |it: &&Monitor| !muted.contains(id) || it.project() == parent.monitor.project();
        let targets = matcher_sets(parent.inhibited.iter().copied().filter(is_target)).into_iter();
        targets
            .map(|set| (source.clone(), texts(set.into_iter().chain([spared.clone()]))))
            .collect()
    };
    with_parents(state, |parents| parents.iter().flat_map(|it| of_parent(it, parents)).collect())
        .unwrap_or_default()
}

/// Keeps an Alertmanager that has started from notifying until it has received the parents' alerts again.
pub(super) fn start_delay(context: &Context<'_>, version: (u32, u32)) -> Option<String> {
    let seconds = start_delay_ms(context.state) / 1_000;
    (seconds > 0 && version >= (0, 30)).then(|| format!("{START_DELAY_FLAG}{seconds}s"))
}

fn texts(matchers: impl IntoIterator<Item = Matcher>) -> Vec<String> {
    matchers.into_iter().map(|matcher| matcher.to_string()).collect()
}
