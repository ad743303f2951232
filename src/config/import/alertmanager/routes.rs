//! Converts the route tree to settings, routes and policies. An unsupported branch is left out entirely
//! and reported; its alerts then fall through to the following routes.

use super::{intervals::Intervals, names::Names, reader::Reader, receivers::Receivers, tree::Tree};
use crate::report::put;
use serde_json::{Value, json};
use watchkeep_admission::request::Put;
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    matcher::{Matcher, Op},
};
use watchkeep_render::routing::Timing;

/// After the routes and policies that people add with the default order.
const LAST_ORDER: usize = 10_000;

pub(super) fn convert(
    reader: &mut Reader,
    root: &Tree,
    receivers: &Receivers,
    intervals: &mut Intervals,
    state: &DeclaredState,
) -> Vec<Put> {
    let names = reader.names(&[Kind::Route, Kind::Policy]);
    let is_confined = !reader.set_up.projects.is_empty();
    let timing = root.timing.or(&Timing {
        group_by: Some(Vec::new()),
        group_wait: Some("30s".to_owned()),
        group_interval: Some("5m".to_owned()),
        repeat_interval: Some("4h".to_owned()),
    });
    let placeholder = receivers
        .any()
        .map(Name::to_string)
        .or_else(|| state.settings().alertmanager.default_receiver.clone());
    let has_receiver = placeholder.is_some();
    let mut converter =
        Converter { reader, receivers, intervals, names, placeholder, puts: Vec::new() };
    // The first receivers of a cluster also get its own alerts.
    if !is_confined || state.of(Kind::Receiver).next().is_none() {
        converter.settings(root, &timing, state);
    }
    if !has_receiver {
        converter.reader.note("route", "no receiver has a channel, so no route is needed");
        return converter.puts;
    }
    let inherited = if is_confined { timing } else { Timing::default() };
    for (n, branch) in root.children.iter().enumerate() {
        converter.branch(n, branch, &inherited);
    }
    if is_confined {
        converter.rest(root, &inherited);
    }
    converter.puts
}

struct Converter<'a> {
    reader: &'a mut Reader,
    receivers: &'a Receivers,
    intervals: &'a mut Intervals,
    names: Names,
    /// Any receiver, for a muted route that must name one.
    placeholder: Option<String>,
    puts: Vec<Put>,
}

impl Converter<'_> {
    fn settings(&mut self, root: &Tree, timing: &Timing, state: &DeclaredState) {
        let declared = state.get(Kind::Settings, "default");
        let mut spec = declared.map_or_else(|| json!({}), |settings| (*settings.spec).clone());
        let Timing { group_by, group_wait, group_interval, repeat_interval } = timing;
        let mut alertmanager = json!({"group_by": group_by, "group_wait": group_wait,
            "group_interval": group_interval, "repeat_interval": repeat_interval});
        // Null where the root notifies nobody: left out, the cluster would keep or choose a receiver.
        alertmanager["default_receiver"] = json!(self.receivers.object(&root.receiver));
        spec["alertmanager"] = alertmanager;
        if let Ok(name) = "default".parse() {
            self.puts.push(put(Kind::Settings, name, spec));
        }
    }

    fn branch(&mut self, n: usize, branch: &Tree, inherited: &Timing) {
        if branch.inexpressible {
            self.reader.left_out(&branch.path, "this route and all below it: see its matchers");
            return;
        }
        let (kind, spec) = if branch.children.is_empty() {
            (Kind::Route, self.line(branch, &[], inherited))
        } else {
            let Some(lines) = self.lines(branch) else { return };
            (Kind::Policy, self.policy(branch, inherited, lines))
        };
        self.declare(kind, &format!("route-{:03}-{}", n + 1, branch.receiver), (n + 1) * 10, spec);
    }

    /// The root of a confined tree. Alerts that a branch with `continue` has taken must not reach its receiver.
    fn rest(&mut self, root: &Tree, timing: &Timing) {
        let mut unless = Vec::new();
        let mut lines = Vec::new();
        for branch in root.children.iter().filter(|it| it.continue_ && !it.inexpressible) {
            match &branch.matchers[..] {
                [] => return,
                [only] => unless.push(negated(only)),
                several => lines.push(json!({
                    "title": "Already notified",
                    "matchers": several.iter().map(ToString::to_string).collect::<Vec<_>>(),
                    "receiver": self.placeholder,
                    "mute_time_intervals": [self.intervals.always()],
                })),
            }
        }
        let mut spec = self.line(root, &unless, timing);
        spec["title"] = json!("Everything else");
        if !lines.is_empty() {
            spec["lines"] = lines.into();
        }
        self.declare(Kind::Policy, &format!("route-rest-{}", root.receiver), LAST_ORDER, spec);
    }

    /// Adds a route or policy, confined to the projects of the set-up.
    fn declare(&mut self, kind: Kind, name: &str, order: usize, mut spec: Value) {
        let set_up = &self.reader.set_up;
        spec["order"] = json!(order);
        match (set_up.matcher(), kind) {
            (None, _) => {}
            (Some(_), Kind::Policy) => spec["projects"] = json!(set_up.projects),
            (Some(matcher), _) if matcher.op == Op::Equal => spec["project"] = json!(matcher.value),
            (Some(matcher), _) => {
                let own = spec["matchers"].as_array().cloned().unwrap_or_default();
                spec["matchers"] = own.into_iter().chain([json!(matcher.to_string())]).collect();
            }
        }
        self.puts.push(put(kind, self.names.allocate(name, "route"), spec));
    }

    /// A policy's time intervals also apply to its lines, unlike a route's to its children. So if the branch
    /// has any, they move to a final catch-all line.
    fn policy(&mut self, branch: &Tree, inherited: &Timing, mut lines: Vec<Value>) -> Value {
        let mut own = self.line(branch, &[], inherited);
        if own.get("mute_time_intervals").or(own.get("active_time_intervals")).is_some() {
            let mut last = json!({"title": "Everything else", "receiver": own["receiver"]});
            for field in ["mute_time_intervals", "active_time_intervals"] {
                if let Some(names) = own.as_object_mut().and_then(|own| own.remove(field)) {
                    last[field] = names;
                }
            }
            lines.push(last);
        }
        own["lines"] = json!(lines);
        own
    }

    /// Flattens the descendants of a branch into lines, children before their parent. `None` if unsupported.
    fn lines(&mut self, branch: &Tree) -> Option<Vec<Value>> {
        let mut lines = Vec::new();
        for child in &branch.children {
            if let Some(bad) = unsupported(child) {
                let (path, message) = bad;
                self.reader.left_out(&path, message);
                self.reader.left_out(&branch.path, "this route and all below it, for that reason");
                return None;
            }
            self.descend(child, &mut Vec::new(), &Timing::default(), &mut lines);
        }
        Some(lines)
    }

    fn descend(
        &mut self,
        tree: &Tree,
        above: &mut Vec<Matcher>,
        timing: &Timing,
        lines: &mut Vec<Value>,
    ) {
        let depth = above.len();
        let own = tree.timing.or(timing);
        above.extend(tree.matchers.iter().cloned());
        for child in &tree.children {
            self.descend(child, above, &own, lines);
        }
        above.truncate(depth);
        lines.push(self.line(tree, above, timing));
    }

    /// A route or line with its ancestors' matchers and its own. Time intervals are not inherited.
    fn line(&mut self, tree: &Tree, above: &[Matcher], timing: &Timing) -> Value {
        let matchers = above.iter().chain(&tree.matchers);
        let matchers: Vec<String> = matchers.map(ToString::to_string).collect();
        let mut mute = tree.mute.clone();
        let receiver = self.receivers.object(&tree.receiver).map(Name::to_string).or_else(|| {
            // To notify nobody, use any receiver and mute the route permanently.
            mute.push(self.intervals.always());
            self.placeholder.clone()
        });
        let mut spec = json!({ "receiver": receiver });
        let timing = tree.timing.or(timing);
        for (field, value) in [
            ("matchers", json!(matchers)),
            ("group_by", json!(timing.group_by)),
            ("group_wait", json!(timing.group_wait)),
            ("group_interval", json!(timing.group_interval)),
            ("repeat_interval", json!(timing.repeat_interval)),
            ("mute_time_intervals", json!(mute)),
            ("active_time_intervals", json!(tree.active)),
        ] {
            let empty_list = field != "group_by" && value.as_array().is_some_and(Vec::is_empty);
            if !value.is_null() && !empty_list {
                spec[field] = value;
            }
        }
        if tree.continue_ {
            spec["continue"] = json!(true);
        }
        spec
    }
}

fn negated(matcher: &Matcher) -> Matcher {
    let op = Op::of(!matcher.op.is_equal(), matcher.op.is_regex());
    Matcher::new(&matcher.name, op, &matcher.value)
}

/// The path and reason if `tree` cannot be flattened into lines. `continue` on a nested route or on
/// its parent would mean something else in a flat list.
fn unsupported(tree: &Tree) -> Option<(String, &'static str)> {
    if tree.inexpressible {
        return Some((tree.path.clone(), "its matchers are not supported here"));
    }
    if tree.children.is_empty() {
        return None;
    }
    let message =
        "`continue` at this depth is not supported: policies have one level of routing rules";
    if tree.continue_ {
        return Some((tree.path.clone(), message));
    }
    let continuing = tree.children.iter().find(|child| child.continue_);
    continuing
        .map(|child| (child.path.clone(), message))
        .or_else(|| tree.children.iter().find_map(unsupported))
}
