//! Sample alerts for the routes of a file. They are only inputs for the comparison; amtool decides
//! where each of them is routed.

use super::{reader::Reader, tree::Tree};
use regex_syntax::hir::{Class, Hir, HirKind};
use std::collections::BTreeMap;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, Test},
};

/// Routes that get samples. Each is checked against all routes before it.
const MAX_ROUTES: usize = 200;
/// Texts that are derived from one pattern.
const MAX_EXAMPLES: usize = 8;
/// Repetitions in a pattern are followed up to this length, in bytes.
const MAX_EXAMPLE_LENGTH: usize = 256;

/// One route of the file.
#[derive(Debug, Clone)]
pub(crate) struct SampleRoute {
    /// `route/routes/0`
    pub(crate) path: String,
    pub(crate) line: Option<u32>,
    /// An alert that ends at this route; none if no labels were found that its matchers accept.
    pub(crate) alert: Option<Labels>,
    /// Alerts that miss one of its matchers, and one that matches the next route as well.
    pub(crate) variants: Vec<Labels>,
}

/// A matcher, with values that are worth trying for its label.
struct Condition<'t> {
    matcher: &'t Matcher,
    test: Test,
    values: Vec<String>,
}

/// A route with its matchers compiled.
struct Node<'t> {
    tree: &'t Tree,
    conditions: Vec<Condition<'t>>,
    children: Vec<Self>,
}

/// A condition, and whether it has to hold.
type Requirement<'n> = (&'n Condition<'n>, bool);

/// All routes, the root first.
pub(super) fn of(root: &Tree, reader: &Reader) -> Vec<SampleRoute> {
    let mut routes = Vec::new();
    visit(&Node::of(root), (&[], &[]), None, &mut routes);
    for route in &mut routes {
        route.line = reader.line(&route.path);
    }
    routes
}

impl<'t> Node<'t> {
    fn of(tree: &'t Tree) -> Self {
        let condition = |matcher: &'t Matcher| {
            Some(Condition { matcher, test: matcher.test().ok()?, values: values(matcher) })
        };
        Self {
            tree,
            conditions: tree.matchers.iter().filter_map(condition).collect(),
            children: tree.children.iter().map(Self::of).collect(),
        }
    }

    fn matches(&self, labels: &Labels) -> bool {
        self.conditions.iter().all(|condition| condition.test.holds(labels))
    }

    fn requirements(&self) -> Vec<Requirement<'_>> {
        self.conditions.iter().map(|condition| (condition, true)).collect()
    }
}

/// `above`: the matchers on the way to the route. `earlier`: the routes that would take an alert first.
fn visit<'n>(
    node: &'n Node<'n>,
    (above, earlier): (&[Requirement<'n>], &[&'n Node<'n>]),
    next: Option<&'n Node<'n>>,
    routes: &mut Vec<SampleRoute>,
) {
    let own = [above, &node.requirements()].concat();
    let path = node.tree.path.clone();
    let mut route = SampleRoute { path, line: None, alert: None, variants: Vec::new() };
    let is_sampled = routes.len() < MAX_ROUTES;
    if is_sampled {
        let rivals: Vec<&Node<'_>> = earlier.iter().copied().chain(&node.children).collect();
        route.alert = alert(own.clone(), &rivals);
        for missed in above.len()..own.len() {
            let mut requirements = own.clone();
            requirements[missed].1 = false;
            route.variants.extend(alert(requirements, earlier));
        }
        let both = next.map(|next| [own.clone(), next.requirements()].concat());
        route.variants.extend(both.and_then(|both| alert(both, earlier)));
    }
    routes.push(route);
    let mut earlier = earlier.to_vec();
    for (at, child) in node.children.iter().enumerate() {
        visit(child, (&own, &earlier), node.children.get(at + 1), routes);
        if !child.tree.continue_ && routes.len() < MAX_ROUTES {
            earlier.push(child);
        }
    }
}

/// Labels that meet the requirements and avoid the `rivals`. A rival that cannot be avoided, such as
/// one without matchers, takes the alert: the route is unreachable then.
fn alert<'n>(mut requirements: Vec<Requirement<'n>>, rivals: &[&'n Node<'n>]) -> Option<Labels> {
    let mut labels = solve(&requirements)?;
    let mut rivals = rivals.to_vec();
    while let Some(at) = rivals.iter().position(|rival| rival.matches(&labels)) {
        let avoiding = rivals.remove(at).conditions.iter().find_map(|condition| {
            let more = [&requirements[..], &[(condition, false)]].concat();
            solve(&more).map(|labels| (more, labels))
        });
        if let Some(found) = avoiding {
            (requirements, labels) = found;
        }
    }
    Some(labels)
}

/// A value for each label, or no label where that is enough.
fn solve(requirements: &[Requirement<'_>]) -> Option<Labels> {
    let mut by_label: BTreeMap<&String, Vec<Requirement<'_>>> = BTreeMap::new();
    for requirement in requirements {
        by_label.entry(&requirement.0.matcher.name).or_default().push(*requirement);
    }
    let mut labels = Labels::new();
    for (name, of_label) in by_label {
        let values = of_label.iter().flat_map(|(it, _)| &it.values).map(String::as_str);
        let value = [""].into_iter().chain(values).chain(["other"]).find(|value| {
            let alone = Labels::from([(name.clone(), (*value).to_owned())]);
            of_label.iter().all(|(it, holds)| it.test.holds(&alone) == *holds)
        })?;
        if !value.is_empty() {
            labels.insert(name.clone(), value.to_owned());
        }
    }
    Some(labels)
}

fn values(matcher: &Matcher) -> Vec<String> {
    if !matcher.op.is_regex() {
        return vec![matcher.value.clone()];
    }
    regex_syntax::parse(&matcher.value).map(|pattern| examples(&pattern)).unwrap_or_default()
}

/// Texts that a pattern is likely to match.
fn examples(pattern: &Hir) -> Vec<String> {
    let mut texts = match pattern.kind() {
        HirKind::Empty | HirKind::Look(_) => vec![String::new()],
        HirKind::Literal(literal) => vec![String::from_utf8_lossy(&literal.0).into_owned()],
        HirKind::Class(Class::Unicode(class)) => {
            let has =
                |c: &char| class.iter().any(|range| (range.start()..=range.end()).contains(c));
            let first = class.iter().next().map(regex_syntax::hir::ClassUnicodeRange::start);
            ['x', '1'].into_iter().find(has).or(first).map(String::from).into_iter().collect()
        }
        HirKind::Class(Class::Bytes(_)) => Vec::new(),
        HirKind::Capture(group) => examples(&group.sub),
        HirKind::Repetition(repetition) => {
            let times = usize::try_from(repetition.min.max(1)).unwrap_or(usize::MAX);
            let parts = examples(&repetition.sub).into_iter();
            let short = parts.filter(|text| text.len().saturating_mul(times) <= MAX_EXAMPLE_LENGTH);
            let empty = (repetition.min == 0).then(String::new);
            short.map(|text| text.repeat(times)).chain(empty).collect()
        }
        HirKind::Alternation(choices) => choices.iter().flat_map(examples).collect(),
        HirKind::Concat(parts) => parts.iter().fold(vec![String::new()], |starts, part| {
            let ends = examples(part);
            let all =
                starts.iter().flat_map(|start| ends.iter().map(move |end| format!("{start}{end}")));
            all.take(MAX_EXAMPLES).collect()
        }),
    };
    texts.truncate(MAX_EXAMPLES);
    texts
}
