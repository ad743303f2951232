//! Converts the route tree to settings, routes and policies. An unsupported branch is left out entirely
//! and reported; its alerts then fall through to the following routes.

use super::{
    intervals::Intervals,
    names::Names,
    reader::{Reader, put},
    receivers::Receivers,
    tree::Tree,
};
use serde_json::{Value, json};
use watchkeep_admission::request::Put;
use watchkeep_model::{Kind, cluster::DeclaredState, matcher::Matcher};
use watchkeep_render::routing::Timing;

pub(super) fn convert(
    reader: &mut Reader,
    root: Tree,
    receivers: &Receivers,
    intervals: &mut Intervals,
    state: &DeclaredState,
) -> Vec<Put> {
    let mut converter =
        Converter { reader, receivers, intervals, names: Names::default(), puts: Vec::new() };
    converter.settings(&root, state);
    for (n, branch) in root.children.iter().enumerate() {
        converter.branch(n, branch);
    }
    converter.puts
}

struct Converter<'a> {
    reader: &'a mut Reader,
    receivers: &'a Receivers,
    intervals: &'a mut Intervals,
    names: Names,
    puts: Vec<Put>,
}

impl Converter<'_> {
    /// The root route's settings, with Alertmanager's defaults.
    fn settings(&mut self, root: &Tree, state: &DeclaredState) {
        let declared = state.get(Kind::Settings, "default");
        let mut spec = declared.map_or_else(|| json!({}), |settings| (*settings.spec).clone());
        let or = |text: &Option<String>, default: &str| text.clone().unwrap_or(default.to_owned());
        let timing = &root.timing;
        let mut alertmanager = json!({
            "group_by": timing.group_by.clone().unwrap_or_default(),
            "group_wait": or(&timing.group_wait, "30s"),
            "group_interval": or(&timing.group_interval, "5m"),
            "repeat_interval": or(&timing.repeat_interval, "4h"),
        });
        // Null where the root notifies nobody: left out, the cluster would keep or choose a receiver.
        alertmanager["default_receiver"] = json!(self.receivers.object(&root.receiver));
        spec["alertmanager"] = alertmanager;
        if let Ok(name) = "default".parse() {
            self.puts.push(put(Kind::Settings, name, spec));
        }
    }

    fn branch(&mut self, n: usize, branch: &Tree) {
        if branch.inexpressible {
            self.reader.left_out(&branch.path, "this route and all below it: see its matchers");
            return;
        }
        let (kind, mut spec) = if branch.children.is_empty() {
            (Kind::Route, self.line(branch, &[], &Timing::default()))
        } else {
            let Some(lines) = self.lines(branch) else { return };
            (Kind::Policy, self.policy(branch, lines))
        };
        spec["order"] = json!((n + 1) * 10);
        let name = self.names.allocate(&format!("route-{:03}-{}", n + 1, branch.receiver), "route");
        self.puts.push(put(kind, name, spec));
    }

    /// A policy's time intervals also apply to its lines, unlike a route's to its children. So if the branch
    /// has any, they move to a final catch-all line.
    fn policy(&mut self, branch: &Tree, mut lines: Vec<Value>) -> Value {
        let mut own = self.line(branch, &[], &Timing::default());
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
        let receiver = self.receivers.object(&tree.receiver).cloned().or_else(|| {
            // To notify nobody, use any receiver and mute the route permanently.
            mute.push(self.intervals.always());
            self.receivers.any().cloned()
        });
        if receiver.is_none() {
            let message = "no receiver has a channel that is supported here";
            self.reader.left_out(&tree.path, message);
        }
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
